//! Other names of major cities, so that "munich" finds events in Muenchen.

/// The local, English and German names of a city, in the form of [`crate::fold`]. Each is one word.
const NAMES: [&str; 35] = [
    "antwerpen antwerp anvers",
    "athina athens athen \u{3b1}\u{3b8}\u{3b7}\u{3bd}\u{3b1}",
    "beijing peking \u{5317}\u{4eac}",
    "beograd belgrade belgrad",
    "bruxelles brussels brussel",
    "bucuresti bucharest bukarest",
    "dusseldorf duesseldorf",
    "firenze florence florenz",
    "geneve geneva genf",
    "genova genoa genua",
    "goteborg gothenburg",
    "hannover hanover",
    "kobenhavn copenhagen kopenhagen",
    "koln cologne koeln",
    "krakow cracow krakau",
    "kyiv kiev kiew",
    "lisboa lisbon lissabon",
    "milano milan mailand",
    "moskva moscow moskau \u{43c}\u{43e}\u{441}\u{43a}\u{432}\u{430}",
    "mumbai bombay",
    "munchen munich muenchen",
    "napoli naples neapel",
    "nurnberg nuremberg nuernberg",
    "osaka \u{5927}\u{962a}",
    "praha prague prag",
    "roma rome rom",
    "seoul \u{c11c}\u{c6b8}",
    "sevilla seville",
    "shanghai \u{4e0a}\u{6d77}",
    "tokyo tokio \u{6771}\u{4eac}",
    "torino turin",
    "venezia venice venedig",
    "warszawa warsaw warschau",
    "wien vienna",
    "zurich zuerich",
];

/// All names of a city, if it is listed.
pub(crate) fn names(city: &str) -> impl Iterator<Item = &'static str> {
    let city = crate::fold(city);
    NAMES
        .into_iter()
        .find(|names| names.split(' ').any(|name| name == city))
        .into_iter()
        .flat_map(|names| names.split(' '))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_is_a_word_of_the_index() {
        NAMES
            .iter()
            .flat_map(|names| names.split(' '))
            .for_each(|name| assert_eq!(crate::fold(name), name));
    }
}

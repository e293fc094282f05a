//! Countries, as people write them.

use super::slug;

/// One line for each country: its code and its name.
const COUNTRIES: &str = include_str!("countries.tab");

/// Names of countries that differ from those in the table, as slugs.
const ALIASES: [(&str, &str); 27] = [
    ("AE", "u-a-e uae"),
    ("AT", "österreich"),
    ("BE", "belgique belgië belgien"),
    ("BR", "brasil"),
    ("CD", "democratic-republic-of-the-congo dr-congo"),
    ("CG", "republic-of-the-congo"),
    ("CH", "schweiz suisse svizzera"),
    ("CI", "ivory-coast cote-d-ivoire"),
    ("CV", "cabo-verde"),
    ("CZ", "czechia česko"),
    ("DE", "deutschland"),
    ("DK", "danmark"),
    ("ES", "españa"),
    ("GB", "u-k uk united-kingdom great-britain england scotland wales northern-ireland"),
    ("IT", "italia"),
    ("KP", "north-korea"),
    ("KR", "korea south-korea republic-of-korea"),
    ("MK", "macedonia"),
    ("MO", "macao"),
    ("NL", "nederland holland"),
    ("NO", "norge"),
    ("PL", "polska"),
    ("SE", "sverige"),
    ("TR", "türkiye turkiye"),
    ("US", "u-s-a u-s usa united-states-of-america"),
    ("VN", "viet-nam"),
    ("WS", "samoa"),
];

/// The code of a country that is given by its name or code. `None` also if several countries have
/// the name.
pub fn find_country(written: &str) -> Option<&'static str> {
    // The table writes "Trinidad & Tobago", "St Lucia" and "Myanmar (Burma)".
    let plain = |name: &str| {
        slug(name).trim_start_matches("the-").replace("-and-", "-").replace("saint-", "st-")
    };
    let wanted = plain(written);
    let whole = slug(written);
    let alias = ALIASES
        .iter()
        .find(|(_, names)| names.split(' ').any(|name| name == whole))
        .map(|(code, _)| *code);
    let countries = || COUNTRIES.lines().filter_map(|line| line.split_once('\t'));
    let by_code = countries().find(|(code, _)| code.eq_ignore_ascii_case(alias.unwrap_or(written)));
    let is_named = |name: &str| {
        plain(name) == wanted
            || name.split_once('(').is_some_and(|(short, _)| plain(short) == wanted)
    };
    let mut by_name = countries().filter(|(_, name)| is_named(name));
    by_code.or_else(|| by_name.next().filter(|_| by_name.next().is_none())).map(|(code, _)| code)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn countries_are_found_by_name_or_code() {
        let found = ["U.S.A.", "lithuania", "Trinidad and Tobago", "Myanmar", "de", "Congo", ""]
            .map(find_country);
        assert_eq!(found, [Some("US"), Some("LT"), Some("TT"), Some("MM"), Some("DE"), None, None]);
    }
}

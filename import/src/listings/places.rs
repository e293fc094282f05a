//! Countries and time zones of cities, as calendars write them. A country with one time zone needs no list of cities.

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::slug;

/// One line for each country: its code, its name and its time zones.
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

/// Countries with several time zones, of which one covers nearly all people.
const MAINLANDS: [(&str, &str); 8] = [
    ("BR", "America/Sao_Paulo"),
    ("CL", "America/Santiago"),
    ("CN", "Asia/Shanghai"),
    ("EC", "America/Guayaquil"),
    ("ES", "Europe/Madrid"),
    ("NZ", "Pacific/Auckland"),
    ("PT", "Europe/Lisbon"),
    ("UA", "Europe/Kyiv"),
];

/// A day in January and one in July 2026, in seconds since the Unix epoch. Zones that agree on both differ only in their history.
const SEASONS: [i64; 2] = [1_768_435_200, 1_784_073_600];

/// Time zones of the states of the USA.
const STATES: [(&str, &str); 7] = [
    ("CT DC DE FL GA IN KY MA MD ME MI NC NH NJ NY OH PA RI SC VA VT WV", "America/New_York"),
    ("AL AR IA IL KS LA MN MO MS ND NE OK SD TN TX WI", "America/Chicago"),
    ("CO ID MT NM UT WY", "America/Denver"),
    ("AZ", "America/Phoenix"),
    ("CA NV OR WA", "America/Los_Angeles"),
    ("AK", "America/Anchorage"),
    ("HI", "Pacific/Honolulu"),
];

/// Cities, as slugs, in countries with several time zones. A city that gives its name to a zone needs no entry.
const CITIES: [(&str, &str); 7] = [
    ("montreal montréal ottawa quebec québec", "America/Toronto"),
    ("calgary", "America/Edmonton"),
    ("canberra newcastle", "Australia/Sydney"),
    ("guadalajara", "America/Mexico_City"),
    ("las-palmas las-palmas-de-gran-canaria santa-cruz-de-tenerife tenerife gran-canaria lanzarote", "Atlantic/Canary"),
    ("ponta-delgada", "Atlantic/Azores"),
    ("funchal", "Atlantic/Madeira"),
];

/// A city with its country and time zone.
#[derive(Debug, PartialEq, Eq)]
pub struct City {
    pub name: String,
    pub country: &'static str,
    pub time_zone: &'static str,
}

/// A city as calendars write it ("San Jose, CA" in "U.S.A."). `None` if its time zone is not known here.
pub fn city(name: &str, country: &str) -> Option<City> {
    let (code, zones) = find_country(country)?;
    let (city, region) = name.rsplit_once(',').map_or((name, ""), |(city, region)| (city.trim(), region.trim()));
    let time_zone = if code == "US" && !region.is_empty() {
        STATES.iter().find(|(states, _)| has_word(states, region)).map(|(_, zone)| *zone)
    } else {
        zone_of_city(zones, &slug(city)).or_else(|| zone_of_country(code, zones))
    };
    Some(City { name: if code == "US" { city.to_owned() } else { name.to_owned() }, country: code, time_zone: time_zone? })
}

/// The code of a country that is given by its name or code, and its time zones with spaces between them.
pub fn find_country(written: &str) -> Option<(&'static str, &'static str)> {
    // The table writes "Trinidad & Tobago", "St Lucia" and "Myanmar (Burma)".
    let plain = |name: &str| slug(name).trim_start_matches("the-").replace("-and-", "-").replace("saint-", "st-");
    let wanted = plain(written);
    let alias = ALIASES.iter().find(|(_, names)| has_word(names, &slug(written))).map(|(code, _)| *code);
    let countries =
        || COUNTRIES.lines().filter_map(|line| line.split_once('\t')).filter_map(|(code, rest)| Some((code, rest.split_once('\t')?)));
    let by_code = countries().find(|(code, _)| code.eq_ignore_ascii_case(alias.unwrap_or(written)));
    let is_named = |name: &str| plain(name) == wanted || name.split_once('(').is_some_and(|(short, _)| plain(short) == wanted);
    by_code.or_else(|| countries().find(|(_, (name, _))| is_named(name))).map(|(code, (_, zones))| (code, zones))
}

fn zone_of_city(zones: &'static str, city: &str) -> Option<&'static str> {
    let listed = CITIES.iter().find(|(cities, zone)| has_word(cities, city) && has_word(zones, zone)).map(|(_, zone)| *zone);
    listed.or_else(|| zones.split(' ').find(|zone| zone.rsplit('/').next().is_some_and(|name| slug(name) == city)))
}

/// The time zone of a whole country, if its clocks (nearly) all show the same time.
fn zone_of_country(code: &str, zones: &'static str) -> Option<&'static str> {
    let offsets = |zone: &str| TimeZone::get(zone).ok().map(|zone| SEASONS.map(|at| zone.to_offset(Timestamp::constant(at, 0))));
    let mainland = MAINLANDS.iter().find(|(country, _)| *country == code).map(|(_, zone)| *zone);
    mainland.or_else(|| zones.split(' ').next().filter(|first| zones.split(' ').all(|zone| offsets(zone) == offsets(first))))
}

fn has_word(words: &str, wanted: &str) -> bool {
    words.split(' ').any(|word| word == wanted)
}

/// A place as the orchestra's archive writes it: "Manhattan, NY", "Seoul, KOREA". Boroughs count as their city.
pub fn location(text: &str) -> Option<City> {
    let (name, region) = text.rsplit_once(',')?;
    let (name, region) = (name.trim(), region.trim());
    // States come first, because many of their codes are also those of countries.
    let found = city(text, "US").or_else(|| city(name, region))?;
    let borough = ["Manhattan", "Brooklyn", "Queens", "Bronx", "Staten Island"].contains(&name) && region == "NY";
    Some(City { name: if borough { "New York".to_owned() } else { found.name }, ..found })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cities_have_time_zones() {
        let cases = [
            (city("San Jose, CA", "U.S.A."), "San Jose US America/Los_Angeles"),
            (city("St Julian's", "Malta"), "St Julian's MT Europe/Malta"),
            (city("Newcastle", "Australia"), "Newcastle AU Australia/Sydney"),
            (city("Bangkok", "Thailand"), "Bangkok TH Asia/Bangkok"),
            (city("Kaunas", "lithuania"), "Kaunas LT Europe/Vilnius"),
            (city("Arima", "Trinidad and Tobago"), "Arima TT America/Port_of_Spain"),
            (city("Mandalay", "Myanmar"), "Mandalay MM Asia/Yangon"),
            (city("Köln", "DE"), "Köln DE Europe/Berlin"),
            (city("Rosario", "Argentina"), "Rosario AR America/Argentina/Buenos_Aires"),
            (city("Las Palmas", "Spain"), "Las Palmas ES Atlantic/Canary"),
            (city("Mexico City", "Mexico"), "Mexico City MX America/Mexico_City"),
            (location("Queens, NY"), "New York US America/New_York"),
            (location("Vail, CO"), "Vail US America/Denver"),
            (location("Seoul, KOREA"), "Seoul KR Asia/Seoul"),
            (location("Incheon, South Korea"), "Incheon KR Asia/Seoul"),
        ];
        for (found, expected) in cases {
            let found = found.unwrap();
            assert_eq!(format!("{} {} {}", found.name, found.country, found.time_zone), expected);
        }
        for unknown in [city("Springfield", "U.S.A."), city("Paris, XX", "U.S.A."), city("Alice Springs", "Australia"), city("A", "")] {
            assert_eq!(unknown, None);
        }
        assert_eq!((location("Nowhere"), location("Here, There")), (None, None));
    }

    #[test]
    fn every_zone_exists() {
        let of_countries = COUNTRIES.lines().skip(1).flat_map(|line| line.rsplit('\t').next().unwrap().split(' '));
        for zone in of_countries.chain(MAINLANDS.into_iter().chain(STATES).chain(CITIES).map(|(_, zone)| zone)) {
            assert!(jiff::tz::TimeZone::get(zone).is_ok(), "{zone}");
        }
    }
}

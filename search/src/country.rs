//! Names of countries, so that "germany" finds events in DE.

/// Common names that differ from those in ISO 3166.
const EVERYDAY: [(&str, &str); 8] = [
    ("AE", "UAE"),
    ("CZ", "Czech Republic"),
    ("GB", "UK"),
    ("KR", "South Korea"),
    ("NL", "Holland"),
    ("RU", "Russia"),
    ("TR", "Turkey"),
    ("US", "USA"),
];

/// The names of the country with this ISO 3166 alpha-2 code. Codes themselves are not indexed,
/// because "DE" and "CAN" are also words. A text that is no code is returned unchanged.
pub(crate) fn words(code: &str) -> String {
    let Some(country) = rust_iso3166::from_alpha2(code) else { return code.to_owned() };
    let everyday = EVERYDAY.iter().find(|(known, _)| *known == code).map_or("", |(_, name)| name);
    format!("{} {everyday}", country.name)
}

#[cfg(test)]
mod tests {
    use super::words;

    #[test]
    fn a_country_is_found_by_its_names() {
        for (code, name) in [
            ("DE", "Germany"),
            ("US", "USA"),
            ("US", "United States"),
            ("GB", "UK"),
            ("KR", "South Korea"),
            ("TR", "Turkey"),
        ] {
            assert!(words(code).contains(name), "{code}: {}", words(code));
        }
        assert_eq!([words(""), words("Atlantis")], ["", "Atlantis"]);
    }
}

//! Every language has every text, and German has no English.

use std::collections::{BTreeMap, BTreeSet};

use boxoffice_api::pages::texts::translations;
use fluent_bundle::FluentArgs;

use super::{Language, Languages, Texts};

const FILE: &str = "mail.ftl";

/// Words of both languages.
const SHARED: &str = "a admin an api app april august authenticator bank code codes e in link \
                      links mail mails november pdf pdfs person qr september shop text ticket \
                      tickets url wallet webhook";

pub fn english() -> Texts {
    Texts::of("en").unwrap()
}

/// The variables of each text and attribute in a file.
fn outline(source: &str) -> BTreeMap<String, BTreeSet<&str>> {
    let mut found = BTreeMap::<String, BTreeSet<&str>>::new();
    let mut message = "";
    let mut id = String::new();
    for line in source.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let name = line.split('=').next().unwrap().trim();
        if line.starts_with(char::is_alphabetic) {
            message = name;
            id = name.to_owned();
        } else if name.starts_with('.') {
            id = format!("{message}{name}");
        }
        found
            .entry(id.clone())
            .or_default()
            .extend(line.split('$').skip(1).filter_map(|rest| rest.split([' ', '}']).next()));
    }
    found
}

/// All texts of a language, with each number up to 12 for all variables. That selects every month
/// and plural.
fn rendered(language: &str) -> String {
    let texts = Texts::of(language).unwrap();
    let files = translations(FILE);
    let outline = outline(&files["en"]);
    let mut all = String::new();
    for number in 1..=12_u8 {
        let args: FluentArgs<'_> = outline.values().flatten().map(|name| (*name, number)).collect();
        all.extend(outline.keys().map(|id| texts.format(id, &args) + "\n"));
    }
    all
}

#[track_caller]
pub fn assert_no_english(german: &str) {
    let words = |text: &str| -> BTreeSet<String> {
        text.split(|letter: char| !letter.is_alphabetic())
            .filter(|word| !word.is_empty())
            .map(str::to_lowercase)
            .collect()
    };
    assert_eq!(&(&words(german) & &words(&rendered("en"))) - &words(SHARED), BTreeSet::new());
}

#[test]
fn every_language_has_the_texts_and_variables_of_english() {
    let files = translations(FILE);
    assert!(
        translations("site.ftl").keys().all(|language| files.contains_key(language)),
        "a language of the shop has no {FILE}"
    );
    for (language, source) in &files {
        let own = outline(source);
        let original = outline(&files["en"]);
        original
            .keys()
            .chain(own.keys())
            .for_each(|id| assert_eq!(own.get(id), original.get(id), "{language}: {id}"));
        assert!(!rendered(language).contains('{'));
    }
}

#[test]
fn no_german_text_has_an_english_word() {
    assert_no_english(&rendered("de"));
    assert_eq!(
        ["Standing", "Rang"].map(|name| Texts::of("de").unwrap().section(name)),
        ["Stehplatz", "Rang"]
    );
}

#[test]
fn the_code_has_no_words_of_its_own_and_names_only_texts_that_exist() {
    let texts = english();
    let sources = [
        include_str!("../mail/notices.rs"),
        include_str!("../mail/incidents.rs"),
        include_str!("../mail/exchanges.rs"),
        include_str!("../service/mail/notices.rs"),
        include_str!("../tickets.rs"),
        include_str!("../tickets/pdf.rs"),
    ];
    let lines = sources
        .into_iter()
        .flat_map(|source| source.lines().take_while(|line| !line.ends_with("(test)]")));
    let code = lines.filter(|line| !line.trim().starts_with("//") && !line.contains(".expect("));
    for literal in code.flat_map(|line| line.split('"').skip(1).step_by(2)) {
        let own: String =
            literal.replace("\\n", "").replace("\\u", "").split(['{', '}']).step_by(2).collect();
        let is_name = own.starts_with(['/', '%'])
            || [
                ".subject",
                "name",
                "start",
                "facts",
                "charge_disputed",
                "payment_too_old",
                "boxoffice",
            ]
            .contains(&own.as_str());
        assert!(
            !own.contains(char::is_alphabetic) || is_name || texts.has(literal),
            "{literal:?} is no text of {FILE}"
        );
    }
}

#[test]
fn an_unknown_language_is_refused_with_the_known_ones() {
    let error = Texts::of("german").err().unwrap().to_string();
    assert!(
        error.starts_with("site.language = \"german\": write one of ") && error.contains("de, "),
        "{error}"
    );
}

#[test]
fn a_person_without_a_known_language_gets_that_of_the_house() {
    let languages = Languages::load("de").unwrap();
    let chosen = |tag: &str| languages.of(Language::parse(tag)).language();
    assert_eq!(["en", "EN-us"].map(chosen), ["en"; 2]);
    assert_eq!(["de", "xx", "", "english", "\u{e9}"].map(chosen), ["de"; 5]);
}

//! Results have names: no function of the product returns a tuple with a `bool`.

use super::source::{has_word, none, production_code, rust_files};

#[test]
fn no_function_returns_an_unnamed_bool() {
    let is_test = |path: &str| path.split(['/', '.']).any(|part| part == "tests");
    let product = rust_files().into_iter().filter(|(path, _)| !is_test(path));
    none(&complaints(&Vec::from_iter(product)));
}

#[test]
fn unnamed_bools_are_found() {
    for (code, count) in [
        ("fn f() -> (u8, bool) {}", 1),
        ("fn f() -> Result<(\n[u8; 2],\nOption<bool>,\n), E>;", 1),
        ("fn f() -> impl Iterator<Item = (bool, u8)> {}", 1),
        ("type Pair<T> = (T, bool); fn f() -> Pair<u8> {}", 1),
        ("type Pair = (u8, bool); fn f(pair: Pair) -> bool {}", 0),
        ("fn f() -> Result<(), bool> { g::<(u8, bool)>() }", 0),
        ("fn f(g: impl Fn() -> u8, pair: (u8, bool)) -> impl Fn(u8, bool) {}", 0),
    ] {
        assert_eq!(complaints(&[(String::new(), code.to_owned())]).len(), count, "{code}");
    }
}

/// Checks the return types of files, given as (path, text), and the aliases that these types use.
fn complaints(files: &[(String, String)]) -> Vec<String> {
    let files = Vec::from_iter(files.iter().map(|(path, text)| (path, production_code(text))));
    let aliases: Vec<&str> = files
        .iter()
        .flat_map(|(_, code)| code.split("type ").skip(1))
        .filter_map(|rest| rest.split_once('='))
        .filter(|(name, rest)| !name.contains('\n') && has_unnamed_bool(first_type(rest)))
        .filter_map(|(name, _)| name.split([' ', '<']).next())
        .collect();

    let mut found = Vec::new();
    for (path, code) in &files {
        for result in code.split("-> ").skip(1).map(first_type) {
            if has_unnamed_bool(result) || aliases.iter().any(|alias| has_word(result, alias)) {
                found.push(format!("{path}: return a struct or an enum instead of `{result}`"));
            }
        }
    }
    found
}

/// The type at the start of `code`.
fn first_type(code: &str) -> &str {
    let mut depth = 0;
    let end = code.find(|letter: char| {
        depth += i32::from("(<[".contains(letter)) - i32::from(")>]".contains(letter));
        depth < 0 || letter == '{' || (depth == 0 && ",;=".contains(letter))
    });
    code[..end.unwrap_or(code.len())].trim()
}

fn has_unnamed_bool(of_type: &str) -> bool {
    // After a name, as in `Fn(bool)`, a parenthesis starts parameters.
    of_type.match_indices('(').any(|(at, _)| {
        !of_type[..at].ends_with(char::is_alphanumeric)
            && has_word(first_type(&of_type[at..]), "bool")
    })
}

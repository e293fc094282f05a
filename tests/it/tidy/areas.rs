//! Layers in `node/src/service`. All areas add methods to one type, so the compiler lets any of
//! them call any other. This test reads imports, paths, fields and method calls instead.

use std::collections::{BTreeMap, BTreeSet};

use super::source::{none, production_code, read, root, rust_files};

const FOLDER: &str = "node/src/service/";

/// Each area, with the areas that it uses. Those must come before it.
const AREAS: &[(&str, &[&str])] = &[
    ("accounts", &[]),
    ("bundles", &[]),
    ("changes", &[]),
    ("media", &[]),
    ("payments", &[]),
    ("mail", &["accounts", "changes"]),
    ("tickets", &["payments"]),
    ("queue", &["payments"]),
    ("backup", &["payments"]),
    ("archive", &["backup", "queue"]),
    ("booking", &["accounts", "changes", "payments", "queue"]),
    ("catalog", &["archive", "booking", "media", "queue"]),
];
/// Everything above these may use them.
const BOTTOM: &[&str] = &["base", "views"];
/// These may use everything below them.
const TOP: &[&str] = &["cluster", "responder", "workers"];
/// The file that dispatches queries, and the module that responds to them: the only way upwards.
const DISPATCH: (&str, &str) = ("node/src/service/base/queries.rs", "responder");

/// All modules of the service, from the bottom.
fn modules() -> impl Iterator<Item = &'static str> {
    BOTTOM.iter().chain(AREAS.iter().map(|(area, _)| area)).chain(TOP).copied()
}

fn may_use(user: &str, used: &str) -> bool {
    let height = |name| modules().position(|module| module == name);
    let is_listed = AREAS.iter().any(|(area, uses)| *area == user && uses.contains(&used));
    user == used
        || (height(used) < height(user)
            && (is_listed || BOTTOM.contains(&used) || TOP.contains(&user)))
}

fn module_of(path: &str) -> Option<&str> {
    path.strip_prefix(FOLDER)?.split(['/', '.']).next()
}

fn is_in_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Names, `::`, and single other characters, without white space.
fn tokens(code: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    let mut rest = code.trim_start();
    while let Some(first) = rest.chars().next() {
        let bytes = match rest.find(|letter| !is_in_name(letter)) {
            _ if rest.starts_with("::") => 2,
            Some(0) => first.len_utf8(),
            end => end.unwrap_or(rest.len()),
        };
        tokens.push(&rest[..bytes]);
        rest = rest[bytes..].trim_start();
    }
    tokens
}

fn function_names(code: &str) -> impl Iterator<Item = &str> {
    code.split("fn ").skip(1).filter_map(|rest| rest.split(|letter| !is_in_name(letter)).next())
}

/// The top-level blocks of a formatted file, each with its `impl` line if that is for `Service`.
fn blocks(code: &str) -> impl Iterator<Item = (Option<&str>, &str)> {
    let is_header = |line: &&str| line.starts_with("impl ") && line.ends_with(" Service {");
    code.split_inclusive("\n}\n").map(move |block| (block.lines().find(is_header), block))
}

/// Where the methods of `Service` are.
struct Methods<'a> {
    /// An inherent method hides that of a trait with the same name.
    modules: BTreeMap<&'a str, &'a str>,
    /// The number of functions with each name in the workspace.
    namesakes: BTreeMap<&'a str, usize>,
}

impl<'a> Methods<'a> {
    fn of(files: &'a [(String, String)]) -> Self {
        let mut methods = Self { modules: BTreeMap::new(), namesakes: BTreeMap::new() };
        for (path, text) in files {
            function_names(text).for_each(|name| *methods.namesakes.entry(name).or_default() += 1);
            let Some(module) = module_of(path) else { continue };
            for (header, block) in blocks(text).filter(|(header, _)| header.is_some()) {
                for name in function_names(block) {
                    if header == Some("impl Service {") || !methods.modules.contains_key(name) {
                        methods.modules.insert(name, module);
                    }
                }
            }
        }
        methods
    }

    /// What a file uses of the service, as (module, name of the module or of its method). If no
    /// other function has a method's name, its calls are found whatever the receiver is called.
    fn used_by(&self, path: &str, text: &str) -> BTreeSet<(&'a str, &'a str)> {
        let to_service = "super::".repeat(path[FOLDER.len()..].split('/').count());
        let code = production_code(text).replace(&to_service, "service::");
        let module = |name: &str| modules().find(|module| *module == name).map(|one| (one, one));
        let mut used = BTreeSet::new();
        for (header, block) in blocks(&code) {
            let is_service = |receiver: &str| match receiver {
                "self" | "Self" => header.is_some(),
                _ => matches!(receiver, "service" | "Service"),
            };
            let tokens = tokens(block);
            for at in 0..tokens.len() {
                match tokens[at..] {
                    ["service", "::", "{", ref list @ ..] => {
                        let list = list.iter().take_while(|token| **token != ";");
                        used.extend(list.filter_map(|name| module(name)));
                    }
                    ["service", "::", name, ..] => used.extend(module(name)),
                    [receiver, ".", name, "(" | "::", ..] | [receiver, "::", name, ..] => {
                        let is_ours = is_service(receiver) || self.namesakes.get(name) == Some(&1);
                        let method = self.modules.get_key_value(name).filter(|_| is_ours);
                        used.extend(method.map(|(name, module)| (*module, *name)));
                    }
                    [receiver, ".", field, ..] if is_service(receiver) => {
                        used.extend(module(field));
                    }
                    _ => {}
                }
            }
        }
        used
    }

    fn complaints(&self, path: &str, text: &str) -> Vec<String> {
        let Some(own) = module_of(path) else { return Vec::new() };
        if !modules().any(|module| module == own) {
            return vec![format!("{path}: a new module: give it a layer in tidy/areas.rs")];
        }
        self.used_by(path, text)
            .into_iter()
            .filter(|(used, _)| !may_use(own, used) && (path, *used) != DISPATCH)
            .map(|(used, name)| {
                format!("{path}: uses `{name}`, but {own} may not use {used}: see ARCHITECTURE.md")
            })
            .collect()
    }
}

#[test]
fn areas_use_only_lower_layers() {
    let files = rust_files();
    let methods = Methods::of(&files);
    none(&files.iter().flat_map(|(path, text)| methods.complaints(path, text)).collect::<Vec<_>>());

    let is_area = |name: &str| name == "cluster" || AREAS.iter().any(|(area, _)| *area == name);
    let mut edges = BTreeSet::new();
    for (path, text) in &files {
        let Some(own) = module_of(path) else { continue };
        edges.extend(methods.used_by(path, text).into_iter().map(|(used, _)| (own, used)));
    }
    edges.retain(|(own, used)| own != used && is_area(own) && is_area(used));
    println!("{} edges between areas", edges.len());

    let architecture = read(&root().join("ARCHITECTURE.md"));
    for (area, uses) in AREAS.iter().filter(|(_, uses)| !uses.is_empty()) {
        let arrows = format!("{area} --> {}\n", uses.join(" & "));
        assert!(architecture.contains(&arrows), "ARCHITECTURE.md does not draw {arrows}");
        for used in *uses {
            assert!(edges.contains(&(*area, *used)), "{area} no longer uses {used}: delete that");
        }
    }
}

#[test]
fn a_planted_use_of_a_higher_layer_is_found() {
    let files = rust_files();
    let methods = Methods::of(&files);
    let complaints = |line: &str| {
        let text = format!("impl Service {{\n    fn planted() {{\n{line}\n    }}\n}}\n");
        methods.complaints("node/src/service/payments/planted.rs", &text)
    };
    for planted in [
        "self.problems();",
        "self\n    .publish_event(write, event);",
        "worker.service.get_hold(cx);",
        "renamed.recall_if_running(cx);",
        "Service::problems(self);",
        "events.map(Self::problems);",
        "self.catalog.search_index();",
        "use crate::service::catalog::venues::chunks;",
        "use crate::service::{Service, booking};",
        "super::super::queue::State::new();",
        // No higher, but not listed.
        "self.check_images(images);",
    ] {
        assert_eq!(complaints(planted).len(), 1, "{planted}");
    }
    none(&complaints("self.read(cx); self.frozen_sale(cx); self.replicas.catalog.read();"));
}

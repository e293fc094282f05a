//! Generates `docs/settings-reference.md` from the schema of [`Config`], in tests only. The derive
//! needs a schema for the type of every field, so a new section does not compile without one.

use std::path::Path;

use schemars::{JsonSchema, Schema, schema_for};

use super::{LISTS, variable_of};
use crate::file::Config;

const HEAD: &str = "\
# Settings reference

<!-- Generated from cluster-config/src: see \"Add a setting\" in CONTRIBUTING.md. -->

This page lists every setting of a node. [Settings](settings.md) explains how to set and check them.
`mail.from` is the key `from` in the section `[mail]` of the TOML file.
An [environment variable](settings.md#environment-variables) overrides the file. \
Write its value without quotes, and a list with commas.
";

struct Reference {
    root: Schema,
    /// A link to each section.
    contents: Vec<String>,
    text: String,
    mistakes: Vec<String>,
}

impl Reference {
    /// The page in Markdown, or all mistakes, each after the name of its setting.
    fn of<T: JsonSchema>() -> Result<String, Vec<String>> {
        let root = schema_for!(T);
        let mut page =
            Self { root: root.clone(), contents: vec![], text: String::new(), mistakes: vec![] };
        page.add_fields("", &root, true);
        if !page.mistakes.is_empty() {
            return Err(page.mistakes);
        }
        let contents = page.contents.join(", ");
        Ok(format!(
            "{HEAD}\nSections: {contents}.\n\n## Top level\n\
             In the file, these come before the first section.\n{}",
            page.text
        ))
    }

    /// Adds the required settings, then the others, then the sections, each sorted by name.
    fn add_fields(&mut self, prefix: &str, section: &Schema, has_variables: bool) {
        let shape = self.item(section);
        let shape = shape.as_value();
        if shape["additionalProperties"] != false || !shape["properties"].is_object() {
            self.mistakes.push(format!("{prefix}*: use a struct with deny_unknown_fields"));
            return;
        }
        let mut fields = Vec::new();
        for (name, field) in shape["properties"].as_object().unwrap() {
            let mut field = Schema::try_from(field.clone()).unwrap();
            if let Some(default) = section.as_value()["default"].get(name).filter(|v| !v.is_null())
            {
                field.insert("default".into(), default.clone());
            }
            let is_optional =
                !shape["required"].as_array().into_iter().flatten().any(|n| n == name);
            let is_section = kind(&self.item(&field)) == "object";
            fields.push(((is_section, is_optional, format!("{prefix}{name}")), field));
        }
        fields.sort_by(|a, b| a.0.cmp(&b.0));

        for ((is_section, is_optional, key), field) in fields {
            let description = self.description(&key, &field);
            let is_list = kind(&self.resolve(&field)) == "array";
            if is_section {
                let title = if is_list { format!("`[[{key}]]`") } else { format!("`[{key}]`") };
                self.contents.push(format!("[{key}](#{})", key.replace('.', "")));
                self.text += &format!("\n## {title}\n{description}\n");
                self.add_fields(&format!("{key}."), &field, has_variables && !is_list);
                continue;
            }

            let value = &field.as_value()["default"];
            let (description, default) = match description.split_once(" Default: ") {
                Some((rest, derived)) if value.is_null() => (rest, format!("Default: {derived}")),
                _ if !value.is_null() => (&*description, format!("Default: `{value}`.")),
                _ if is_optional => (&*description, "Not set by default.".into()),
                _ if prefix.is_empty() || !has_variables => (&*description, "**Required.**".into()),
                _ => (&*description, "**Required** if you use this section.".into()),
            };
            if description.contains("Default:") {
                self.mistakes.push(format!("{key}: remove the default from its comment"));
            }
            if is_list && has_variables && !LISTS.contains(&&*key) {
                self.mistakes.push(format!("{key}: add it to LISTS, or its variable cannot work"));
            }
            let variable = match has_variables {
                true => format!("Variable: `{}`", variable_of(&key)),
                false => "Only in the file".into(),
            };
            let values = self.values(&field);
            self.text +=
                &format!("\n### `{key}`\n{description}\n\nType: {values}. {default} {variable}.\n");
        }
    }

    /// The field's own doc comment, in one line. That of its type does not count.
    fn description(&mut self, key: &str, field: &Schema) -> String {
        let text = field.as_value()["description"].as_str().unwrap_or_default();
        if text.trim().is_empty() {
            self.mistakes.push(format!("{key}: describe it in a doc comment"));
        } else if text.contains("`None`") || text.split('`').step_by(2).any(|t| t.contains('[')) {
            self.mistakes.push(format!("{key}: write for operators, without links or `None`"));
        }
        text.replace('\n', " ")
    }

    /// The allowed values, or else the name of the type.
    fn values(&self, field: &Schema) -> String {
        let shape = self.resolve(field);
        let variants = shape.as_value()["oneOf"].as_array().into_iter().flatten();
        let mut names = Vec::new();
        for variant in variants.chain([shape.as_value()]) {
            let plain = variant["enum"].as_array().into_iter().flatten();
            names.extend(plain.chain(variant.get("const")).map(|name| format!("`{name}`")));
            assert!(variant.get("properties").is_none(), "cannot list the fields of {variant}");
        }
        names.sort();
        match kind(&shape) {
            _ if !names.is_empty() => names.join(" or "),
            "array" => {
                format!("list of {}", self.values(&self.item(field)).replace("string", "strings"))
            }
            "boolean" => "`true` or `false`".into(),
            name @ ("string" | "integer") => name.into(),
            _ => panic!("cannot name the type of {field:?}"),
        }
    }

    /// The schema of a field's type, without an `Option` around it.
    fn resolve(&self, field: &Schema) -> Schema {
        let value = field.as_value();
        let inner = match value["$ref"].as_str() {
            Some(path) => self.root.pointer(path).unwrap(),
            None if value["anyOf"][1]["type"] == "null" => &value["anyOf"][0],
            None => return field.clone(),
        };
        self.resolve(inner.try_into().unwrap())
    }

    /// As [`Self::resolve`], and without a list around it.
    fn item(&self, field: &Schema) -> Schema {
        let shape = self.resolve(field);
        shape.get("items").map(|item| self.resolve(item.try_into().unwrap())).unwrap_or(shape)
    }
}

/// The JSON type, other than `null`; empty if the schema names none.
fn kind(schema: &Schema) -> &str {
    let types = &schema.as_value()["type"];
    types.as_str().or(types[0].as_str()).unwrap_or_default()
}

#[test]
fn the_page_matches_the_settings() {
    let fresh = Reference::of::<Config>().unwrap();
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/settings-reference.md");
    if std::env::var_os("UPDATE_SETTINGS").is_some() {
        std::fs::write(&path, &fresh).unwrap();
    }
    assert!(
        std::fs::read_to_string(path).is_ok_and(|kept| kept == fresh),
        "docs/settings-reference.md is outdated: run \
         UPDATE_SETTINGS=1 cargo test --workspace --lib sources::reference"
    );
}

#[test]
#[allow(dead_code, reason = "only the schemas are read")]
fn planted_mistakes_are_found() {
    #[derive(JsonSchema)]
    #[serde(deny_unknown_fields)]
    struct Planted {
        bare: u32,
        /// Default: 3.
        #[serde(default)]
        count: u32,
        /// See [`Config`].
        link: bool,
        /// Described.
        list: Vec<String>,
        /// Described.
        map: std::collections::BTreeMap<String, u32>,
        section: Option<Section>,
    }

    /// The comment of a type describes no field.
    #[derive(JsonSchema)]
    #[serde(deny_unknown_fields)]
    struct Section {
        node: crate::ids::NodeId,
    }

    assert_eq!(
        Reference::of::<Planted>().unwrap_err(),
        [
            "bare: describe it in a doc comment",
            "link: write for operators, without links or `None`",
            "list: add it to LISTS, or its variable cannot work",
            "count: remove the default from its comment",
            "map.*: use a struct with deny_unknown_fields",
            "section: describe it in a doc comment",
            "section.node: describe it in a doc comment",
        ]
    );
}

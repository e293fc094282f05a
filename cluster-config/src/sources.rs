//! Reads the settings from a file and from the environment, which overrides the file. Every mistake
//! names its setting, says where that was set, and what to write instead.
//!
//! The variable of a setting is its name in capitals after `BOXOFFICE_`, with two underscores for
//! each dot: `BOXOFFICE_LIMITS__PROXIES`.

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;

use config::{Environment, File, FileFormat};
use toml::{Table, Value};

use crate::file::Config;
use crate::ids::NodeId;

const PREFIX: &str = "BOXOFFICE_";

/// Variables with the prefix that are not settings: those of the command line, and those of builds
/// and tests. Any other unknown variable is a mistake, so that a typing error is not silently
/// ignored.
const OF_COMMANDS: [&str; 9] = [
    "ACCEPT_BROKEN_INVARIANTS",
    "CONFIG",
    "CONTEXT",
    "CONTEXTS",
    "ENDPOINT",
    "JOIN_TOKEN",
    "LOG",
    "RAISE_FEATURE_LEVEL",
    "TOKEN",
];
const OF_TOOLS: [&str; 9] = [
    "BIN",
    "COMMIT",
    "CRASH",
    "DRAWINGS",
    "PLANTED",
    "RACES",
    "REQUIRE",
    "TEST_DIR",
    "TEST_LOG_DIR",
];

/// The settings that are lists. In a variable, commas separate their items.
const LISTS: [&str; 8] = [
    "allowed_origins",
    "beacon.endpoints",
    "limits.exempt",
    "limits.metrics_readers",
    "limits.proxies",
    "payment.live_without",
    "payment.methods",
    "payment.webhook_secret_files",
];

/// The settings without a default, and what to write.
pub const REQUIRED: [(&str, &str); 7] = [
    ("cluster", "write the cluster's name"),
    ("node", "write this node's number"),
    ("data_dir", "write the directory for this node's data, such as /var/lib/boxoffice"),
    ("http", "write the address on which to listen for clients, such as 0.0.0.0:7480"),
    ("peer", "write the address on which to listen for other nodes, such as 0.0.0.0:7580"),
    ("secret_file", "name the file with the cluster's secret"),
    ("members", "list the first nodes under [[members]], as `boxoffice cluster init` does"),
];

/// The settings that earlier versions had, and what to do instead.
const REMOVED: [(&str, &str); 1] =
    [("site.logo_url", "delete it, and upload the logo in the console, under \"Brand\"")];

/// All mistakes in a configuration.
#[derive(Debug, thiserror::Error)]
pub struct ConfigError(pub Vec<String>);

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the configuration has {} mistake(s):", self.0.len())?;
        self.0.iter().try_for_each(|mistake| write!(f, "\n  - {mistake}"))
    }
}

/// Whether an environment variable with this name counts as a setting.
pub fn is_setting(variable: &str) -> bool {
    variable
        .strip_prefix(PREFIX)
        .is_some_and(|rest| !OF_COMMANDS.contains(&rest) && !OF_TOOLS.contains(&rest))
}

/// The environment variable of a setting such as `limits.proxies`.
pub fn variable_of(setting: &str) -> String {
    format!("{PREFIX}{}", setting.replace('.', "__").to_uppercase())
}

fn setting_of(variable: &str) -> String {
    variable[PREFIX.len()..].replace("__", ".").to_lowercase()
}

/// A configuration file, and the environment variables that override it.
#[derive(Clone, Debug)]
pub struct Sources {
    /// The file's path, for messages and for the relative paths in it.
    file: String,
    text: String,
    variables: BTreeMap<String, String>,
}

impl Sources {
    /// `environment` has names and values. Empty variables count as not set.
    pub fn new(
        file: &str,
        text: &str,
        environment: impl IntoIterator<Item = (String, String)>,
    ) -> Self {
        let variables = environment
            .into_iter()
            .filter(|(name, value)| is_setting(name) && !value.is_empty())
            .collect();
        Self { file: file.to_owned(), text: text.to_owned(), variables }
    }

    /// The names of the variables that override the file.
    pub fn variables(&self) -> impl Iterator<Item = &str> {
        self.variables.keys().map(String::as_str)
    }

    /// The checked configuration.
    ///
    /// # Errors
    /// All missing or invalid values at once. A syntax error, an unknown name or a wrong type is
    /// reported alone.
    pub fn config(&self) -> Result<Config, ConfigError> {
        let table = self.table()?;
        let is_missing = |name: &str| {
            !table.contains_key(name) && !self.variables.contains_key(&variable_of(name))
        };
        let missing = REQUIRED
            .iter()
            .filter(|(name, _)| is_missing(name))
            .map(|(name, advice)| format!("{name}: missing: {advice}"));
        let odd_values =
            self.variables.iter().filter_map(|(name, value)| odd_value(&setting_of(name), value));
        self.refuse(missing.chain(self.odd_names(&table)).chain(odd_values).collect())?;
        let mut config = self.merge().map_err(|error| self.explain(vec![self.describe(error)]))?;
        let mut mistakes = Vec::new();
        if let Ok(read) = Value::try_from(&config) {
            compare_types("", &table.into(), &read, &mut mistakes);
        }
        mistakes.extend(config.mistakes());
        self.refuse(mistakes)?;
        let node = config.node.0.to_string();
        let certificates = config.tls.peers.iter_mut();
        for path in certificates
            .flat_map(|files| [&mut files.certificate, &mut files.key])
            .chain([&mut config.data_dir])
        {
            *path = path.to_string_lossy().replace("{node}", &node).into();
        }

        let values = self.variables.values().flat_map(|value| value.split(','));
        let from_variables: Vec<_> =
            values.map(|value| value.replace("{node}", &node).into()).collect();
        config.resolve_paths(
            Path::new(&self.file).parent().unwrap_or(Path::new("")),
            &from_variables,
        );
        Ok(config)
    }

    /// The configuration of the node that the file names. If it is a file for all nodes, which
    /// names none, those of all its members.
    ///
    /// # Errors
    /// As [`Sources::config`].
    pub fn configs(&self) -> Result<Vec<Config>, ConfigError> {
        let table = self.table()?;
        if table.contains_key("node") {
            return Ok(vec![self.config()?]);
        }
        let of_node = |node: NodeId| {
            let mut sources = self.clone();
            sources.variables.insert(variable_of("node"), node.0.to_string());
            sources.config()
        };
        of_node(NodeId(1))?.members.iter().map(|member| of_node(member.node)).collect()
    }

    /// Adds to each mistake where its setting was set, or can be set. A mistake starts with the
    /// name of a setting or of a section.
    pub fn explain(&self, mistakes: Vec<String>) -> ConfigError {
        let table = Value::from(self.table().unwrap_or_default());
        let explain = |mistake: String| {
            let setting = mistake.split([' ', ':', '[']).next().unwrap_or_default();
            let is_part = |name: &String| {
                name == setting
                    || name.strip_prefix(setting).is_some_and(|rest| rest.starts_with('.'))
            };
            let mut places: Vec<&str> =
                self.variables().filter(|variable| is_part(&setting_of(variable))).collect();
            let in_file = setting.split('.').try_fold(&table, |value, name| value.get(name));
            if in_file.is_some_and(|value| places.is_empty() || value.is_table()) {
                places.push(&self.file);
            }
            match setting {
                _ if !places.is_empty() => format!("{mistake} (from {})", places.join(" and ")),
                "members" | "tls.peers" => format!("{mistake} (set it in {})", self.file),
                _ => format!("{mistake} (set it in {}, or as {})", self.file, variable_of(setting)),
            }
        };
        ConfigError(mistakes.into_iter().map(explain).collect())
    }

    fn refuse(&self, mistakes: Vec<String>) -> Result<(), ConfigError> {
        if mistakes.is_empty() { Ok(()) } else { Err(self.explain(mistakes)) }
    }

    fn table(&self) -> Result<Table, ConfigError> {
        // The library's own text repeats the line, which may have a secret.
        self.text.parse().map_err(|error: toml::de::Error| {
            let line = 1 + self
                .text
                .bytes()
                .take(error.span().unwrap_or_default().start)
                .filter(|byte| *byte == b'\n')
                .count();
            ConfigError(vec![format!(
                "line {line} of {} is not valid TOML: {}",
                self.file,
                error.message()
            )])
        })
    }

    /// Finds the names that the library would misread as paths, and variables for the members,
    /// which have no place in the environment.
    fn odd_names(&self, table: &Table) -> Vec<String> {
        let is_odd = |name: &str| {
            name.is_empty()
                || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
        };
        let settings = self.variables().map(setting_of);
        let (members, others): (Vec<_>, Vec<_>) =
            settings.partition(|name| name.split('.').next() == Some("members"));
        let odd = others
            .iter()
            .filter(|name| name.split('.').any(is_odd))
            .chain(table.keys().filter(|name| is_odd(name)));
        let members = members.iter().map(|name| {
            format!("{name}: cannot be a variable: write [[members]] in {}", self.file)
        });
        odd.map(|name| format!("{name}: no such setting: remove it")).chain(members).collect()
    }

    fn merge(&self) -> Result<Config, config::ConfigError> {
        let source = |variables| {
            Environment::with_prefix("BOXOFFICE")
                .prefix_separator("_")
                .separator("__")
                .source(Some(variables))
        };
        let (mut lists, values): (config::Map<_, _>, _) = self
            .variables
            .clone()
            .into_iter()
            .partition(|(name, _)| LISTS.contains(&setting_of(name).as_str()));
        lists
            .values_mut()
            .for_each(|list| *list = list.split(',').map(str::trim).collect::<Vec<_>>().join(","));

        // Other values stay text until their type is known, so that a shop named 007 keeps its
        // name.
        let builder = config::Config::builder()
            .add_source(File::from_str(&self.text, FileFormat::Toml))
            .add_source(source(values));
        builder
            .add_source(source(lists).try_parsing(true).list_separator(","))
            .build()?
            .try_deserialize()
    }

    /// The library's error as a mistake. It never repeats the value of an unknown setting, which
    /// may be a secret.
    fn describe(&self, error: config::ConfigError) -> String {
        let (setting, message) = match error {
            config::ConfigError::NotFound(setting) => {
                return format!("{setting}: missing: its section needs it");
            }
            config::ConfigError::Type { key, unexpected, expected, .. } => {
                (key, format!("found {unexpected}: write {expected}"))
            }
            config::ConfigError::At { error, key, .. } => (key, error.to_string()),
            other => (None, other.to_string()),
        };
        let setting = setting.unwrap_or_default();
        let Some((name, known)) = message
            .strip_prefix("unknown field `")
            .and_then(|rest| rest.split_once("`, expected "))
        else {
            let advice = match message.split_once(", expected ") {
                Some((_, "a sequence")) => "write a list, such as [\"a\", \"b\"]",
                Some((_, expected)) if expected.starts_with("struct ") => {
                    "this is a section: set the settings in it"
                }
                _ => &message,
            };
            return format!("{setting}: {advice}");
        };
        let full = if setting.is_empty() { name.to_owned() } else { format!("{setting}.{name}") };
        if let Some((_, advice)) = REMOVED.iter().find(|(removed, _)| *removed == full) {
            return format!("{full}: this setting was removed: {advice}");
        }

        let is_variable = self.variables().any(|variable| setting_of(variable) == full);
        let section =
            name.split_once('_').filter(|(section, _)| known.contains(&format!("`{section}`")));
        let advice = if known.contains(&format!("`{name}_file`")) {
            format!("secrets stay in files: name its file in {full}_file")
        } else if is_variable
            && setting.is_empty()
            && (name.starts_with("port") || name.contains("service_") || name.contains("_port"))
        {
            "Kubernetes creates such variables for Services: set enableServiceLinks: \
             false in the pod"
                .to_owned()
        } else if let Some((section, rest)) = section.filter(|_| is_variable) {
            format!(
                "two underscores follow the name of a section: write {}",
                variable_of(&full.replace(name, &format!("{section}.{rest}")))
            )
        } else {
            format!("write {}", known.replace('`', ""))
        };
        format!("{full}: no such setting: {advice}")
    }
}

/// The mistake if a variable has what a shell would have removed or expanded. Some environment
/// files pass that on.
fn odd_value(setting: &str, value: &str) -> Option<String> {
    const QUOTES: [char; 4] = ['"', '\'', '\u{201c}', '\u{201d}'];
    let is_path = ["dir", "_file", "_files", ".ca", ".certificate", ".key"]
        .iter()
        .any(|end| setting.ends_with(end));
    let advice = if (value.starts_with(QUOTES) && (is_path || value.ends_with(QUOTES)))
        || (is_path && value.contains('"'))
    {
        "remove the quotes from the value"
    } else if value.trim() != value {
        "remove the spaces or line breaks around the value"
    } else if is_path && (value.starts_with('~') || value.contains('$') || value.contains(" #")) {
        "write the full path, without ~, variables or a comment"
    } else {
        return None;
    };
    Some(format!("{setting}: {advice}"))
}

/// Finds values of the file that the library has converted to another type, such as 1.5 to 2, or 2
/// to true.
fn compare_types(setting: &str, written: &Value, read: &Value, found: &mut Vec<String>) {
    match (written, read) {
        (Value::Table(written), Value::Table(read)) => {
            for (name, (written, read)) in
                written.iter().filter_map(|(name, value)| Some((name, (value, read.get(name)?))))
            {
                compare_types(
                    format!("{setting}.{name}").trim_start_matches('.'),
                    written,
                    read,
                    found,
                );
            }
        }
        (Value::Array(written), Value::Array(read)) => {
            written
                .iter()
                .zip(read)
                .for_each(|(written, read)| compare_types(setting, written, read, found));
        }
        _ if written.same_type(read) => {}
        _ => found
            .push(format!("{setting} = {written}: write a value of the type {}", read.type_str())),
    }
}

#[cfg(test)]
mod reference;
#[cfg(test)]
mod tests;

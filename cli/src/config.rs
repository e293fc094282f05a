//! `boxoffice config`: validates configuration files, and prints them with their defaults.

use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::Context as _;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::sources::{REQUIRED, variable_of};
use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};

use super::terminal::output::{Output, flatten, table};
use boxoffice_node::backup::location::Location;
use boxoffice_node::cluster::certificates;
use boxoffice_node::process::settings;
use boxoffice_node::upgrade::first_level;

/// Works with configuration files.
#[derive(Subcommand)]
pub enum ConfigCommand {
    /// Validate a configuration file, the variables that override it, and the files that they name.
    #[command(after_help = "Example:\n  boxoffice config check --config /etc/boxoffice/node.toml")]
    Check(CheckArgs),
    /// Print all settings with their defaults. Of secrets, only the file names are shown.
    #[command(
        after_help = "Examples:\n  boxoffice config show --config node.toml\n  boxoffice config \
                      show --config node.toml -o json"
    )]
    Show(ShowArgs),
}

/// Arguments of `config check`.
#[derive(Args)]
pub struct CheckArgs {
    #[command(flatten)]
    file: FileArgs,
    /// Accept data of feature level 1 or 2, as `serve` does with this option.
    #[arg(long, env = crate::serve::RAISE_VARIABLE)]
    raise_feature_level: bool,
}

#[derive(Args)]
pub struct FileArgs {
    /// The node's configuration file.
    #[arg(long, env = "BOXOFFICE_CONFIG", value_name = "FILE")]
    config: PathBuf,
}

/// Arguments of `config show`.
#[derive(Args)]
pub struct ShowArgs {
    #[command(flatten)]
    file: FileArgs,
    /// How to print the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    output: Output,
}

/// Runs a command.
///
/// # Errors
/// When the file cannot be read, or a node would not start with it.
pub fn run(command: ConfigCommand) -> anyhow::Result<ExitCode> {
    match command {
        ConfigCommand::Check(args) => check(&args),
        ConfigCommand::Show(args) => show(&args),
    }
}

fn check(args: &CheckArgs) -> anyhow::Result<ExitCode> {
    let path = &args.file.config;
    let config = settings::for_this_machine(&settings::sources(path)?)?;
    crate::traces::check_environment()?;
    // systemd runs this before every start. So only what `serve` refuses may fail here.
    let mut notes = boxoffice_node::start::check(&config)?;
    crate::convert::steps::check_data(path, &config)?;
    first_level::check_consent(&config.data_dir, args.raise_feature_level)?;
    notes.extend(certificates::check(&config).unwrap_or_else(|error| vec![format!("{error:#}")]));
    if let Err(error) = Location::of_config(&config.backup, &config.data_dir) {
        notes.push(format!("backups will fail: {error:#}"));
    }
    for note in notes {
        eprintln!("note: {note}");
    }
    eprintln!(
        "{} is valid: node {} of cluster {}, {} members",
        path.display(),
        config.node.0,
        config.cluster,
        config.members.len()
    );
    Ok(ExitCode::SUCCESS)
}

fn show(args: &ShowArgs) -> anyhow::Result<ExitCode> {
    let sources = settings::sources(&args.file.config)?;
    let config = serde_json::to_value(sources.config()?)?;
    let default = defaults(&config)?;
    let variables = sources.variables().collect::<Vec<_>>();
    let required = REQUIRED.map(|(name, _)| name);
    if args.output != Output::Table {
        let defaults = without(&default, &required);
        args.output.print_json(&json!({
            "object": "config",
            "values": config,
            "defaults": defaults,
            "variables": variables,
        }));
        return Ok(ExitCode::SUCCESS);
    }

    let rows: Vec<Vec<String>> = lines(&config)
        .into_iter()
        .map(|(name, value)| {
            let is_required = required.contains(&name.split('.').next().unwrap_or_default());
            let usual = lines(&default)
                .into_iter()
                .find(|(other, _)| *other == name)
                .map(|(_, usual)| usual);
            let usual = match usual {
                _ if is_required => "(required)".to_owned(),
                Some(usual) if usual == value => String::new(),
                other => other.unwrap_or_default(),
            };
            let variable =
                Some(variable_of(&name)).filter(|variable| variables.contains(&variable.as_str()));
            vec![name, value, usual, variable.unwrap_or_default()]
        })
        .collect();
    print!("{}", table(&["key", "value", "default, if different", "set by variable"], &rows));
    Ok(ExitCode::SUCCESS)
}

/// The configuration that has only the required settings of `config`.
fn defaults(config: &Value) -> anyhow::Result<Value> {
    let required: Map<String, Value> =
        REQUIRED.iter().map(|(name, _)| ((*name).to_owned(), config[*name].clone())).collect();
    let default: Config =
        serde_json::from_value(required.into()).context("cannot compute the defaults")?;
    Ok(serde_json::to_value(default)?)
}

/// The settings as names and values. Those of members have names such as `members.1.peer`.
fn lines(config: &Value) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for (name, value) in config.as_object().into_iter().flatten() {
        match value.as_array() {
            Some(items) if name == "members" => {
                items.iter().for_each(|item| {
                    flatten(&format!("members.{}", item["node"]), item, &mut found)
                });
            }
            _ => flatten(name, value, &mut found),
        }
    }
    found
}

fn without(value: &Value, names: &[&str]) -> Value {
    let members =
        value.as_object().into_iter().flatten().filter(|(name, _)| !names.contains(&name.as_str()));
    members.map(|(name, value)| (name.clone(), value.clone())).collect::<Map<_, _>>().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn omitted_settings_have_defaults() {
        let text = include_str!("../../cluster-config/examples/one-node.toml");
        let config = serde_json::to_value(Config::parse(text).unwrap()).unwrap();
        let names: Vec<String> =
            lines(&defaults(&config).unwrap()).into_iter().map(|(name, _)| name).collect();
        for name in ["raft.heartbeat_ms", "members.1.peer", "secret_file", "groups.events"] {
            assert!(names.iter().any(|known| known == name), "{name} in {names:?}");
        }
    }
}

//! Reads a node's configuration from its file and this process's environment.

use std::path::Path;

use anyhow::Context;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::sources::Sources;

/// The file at `path` and the environment, not yet checked.
///
/// # Errors
/// When the file cannot be read.
pub fn sources(path: &Path) -> anyhow::Result<Sources> {
    let text = std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    let environment = std::env::vars_os().map(|(name, value)| (name.to_string_lossy().into(), value.to_string_lossy().into()));
    Ok(Sources::new(&path.display().to_string(), &text, environment))
}

/// The configuration at `path`, with the settings of the environment.
///
/// # Errors
/// When it cannot be read or is not valid. The error lists all mistakes.
pub fn read(path: &Path) -> anyhow::Result<Config> {
    Ok(sources(path)?.config()?)
}

/// The configuration of a node that is to run on this machine.
///
/// # Errors
/// When it is not valid, or names files that cannot be read. The error lists all mistakes.
pub fn for_this_machine(sources: &Sources) -> anyhow::Result<Config> {
    let config = sources.config()?;
    let unreadable = config.files().into_iter().filter_map(|(setting, file)| {
        let error = std::fs::read(file).err()?;
        let advice = if setting == "secret_file" { "; `boxoffice secret` prints a new secret" } else { "" };
        Some(format!("{setting} = {file:?}: {error}: name a file that this user can read{advice}"))
    });
    let mistakes: Vec<String> = unreadable.collect();
    if mistakes.is_empty() { Ok(config) } else { Err(sources.explain(mistakes).into()) }
}

//! Reads a node's configuration from its file and this process's environment.

use std::path::Path;

use anyhow::Context;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::sources::Sources;
use rustix::fs::Access;

/// The file at `path` and the environment, not yet checked.
///
/// # Errors
/// When the file cannot be read.
pub fn sources(path: &Path) -> anyhow::Result<Sources> {
    let text =
        std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    let environment = std::env::vars_os()
        .map(|(name, value)| (name.to_string_lossy().into(), value.to_string_lossy().into()));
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
/// When it is not valid, or its files or its data directory cannot be used. The error lists all
/// mistakes.
pub fn for_this_machine(sources: &Sources) -> anyhow::Result<Config> {
    let config = sources.config()?;
    let mut mistakes = file_errors(&config);
    mistakes.extend(data_dir_error(&config.data_dir));
    if mistakes.is_empty() { Ok(config) } else { Err(sources.explain(mistakes).into()) }
}

/// What is wrong with each file that the settings name, and how to correct it. Blocks.
pub fn file_errors(config: &Config) -> Vec<String> {
    let files = config.files().into_iter();
    files.filter_map(|(setting, file)| file_error(config, &setting, file)).collect()
}

fn file_error(config: &Config, setting: &str, file: &Path) -> Option<String> {
    let content = match std::fs::read_to_string(file) {
        Ok(content) => content,
        Err(error) => {
            // Anything else may be the secret itself, in place of its file's name.
            let is_path = file.is_absolute() || file.parent().is_some_and(Path::is_dir);
            let value = if is_path { format!(" = {file:?}") } else { String::new() };
            let advice = if setting == "secret_file" {
                "; `boxoffice secret` prints a new secret"
            } else {
                ""
            };
            return Some(format!(
                "{setting}{value}: {error}: name a file that this user can read{advice}"
            ));
        }
    };
    let is_stripe = config
        .payment
        .base_url
        .as_deref()
        .is_some_and(|url| url.starts_with("https://api.stripe.com"));
    let is_live = config.payment.has_live_key();
    let starts: &[&str] = match setting {
        "payment.key_file" if is_stripe && is_live => &["sk_live_", "rk_live_"],
        "payment.key_file" if is_stripe => &["sk_test_", "rk_test_"],
        "payment.webhook_secret_files" if is_stripe => &["whsec_"],
        _ => return None,
    };
    let fits = starts.iter().any(|start| content.trim().starts_with(start));
    (!fits).then(|| {
        format!(
            "{setting} = {file:?}: wrong key: put in the one from Stripe that starts with {}",
            starts[0]
        )
    })
}

/// The mistake if the directory cannot be written, or else created.
fn data_dir_error(dir: &Path) -> Option<String> {
    let nearest = dir.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."));
    let is_usable = nearest.is_dir() && rustix::fs::access(nearest, Access::WRITE_OK).is_ok();
    (!is_usable).then(|| {
        format!(
            "data_dir = {dir:?}: this user cannot write there: create the directory, and give it \
             to this user"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_must_have_the_right_secrets_which_are_never_shown() {
        let config =
            Config::parse(include_str!("../../../cluster-config/examples/three-nodes.toml"))
                .unwrap();
        let file = tempfile::NamedTempFile::new().unwrap();
        let error = |setting: &str, content: &str| {
            std::fs::write(file.path(), content).unwrap();
            file_error(&config, setting, file.path())
        };
        assert_eq!(
            [
                error("payment.key_file", "sk_live_1\n"),
                error("payment.webhook_secret_files", "whsec_1")
            ],
            [None, None]
        );

        for wrong in ["sk_test_hunter2", "whsec_hunter2"] {
            assert!(
                error("payment.key_file", wrong)
                    .is_some_and(|said| said.contains("sk_live_") && !said.contains("hunter2"))
            );
        }
        assert!(
            !file_error(&config, "payment.key_file", Path::new("sk_live_hunter2"))
                .unwrap()
                .contains("hunter2")
        );
        assert!(
            data_dir_error(&file.path().join("data")).is_some()
                && data_dir_error(&file.path().with_extension("new")).is_none()
        );
    }
}

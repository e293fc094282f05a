//! The files and directories that a configuration names, and where they are looked for.

use std::path::{Path, PathBuf};

use crate::file::Config;

impl Config {
    /// Makes relative paths relative to `dir`, the directory of the configuration. The name of a
    /// file that is not there stays as it was written, so that error messages can tell it from a
    /// secret that was pasted in its place. The paths in `from_variables` stay relative to the
    /// working directory, like those of a command line.
    pub(crate) fn resolve_paths(&mut self, dir: &Path, from_variables: &[PathBuf]) {
        for file in self
            .files_mut()
            .into_iter()
            .filter(|file| !from_variables.contains(file) && dir.join(file).exists())
        {
            *file = dir.join(&*file);
        }
        let folders = [&mut self.backup.dir, &mut self.mail.dir, &mut self.media.dir]
            .into_iter()
            .flatten()
            .chain([&mut self.data_dir]);
        for folder in folders.filter(|folder| !from_variables.contains(folder)) {
            *folder = dir.join(&*folder);
        }
    }

    /// Replaces each missing file by one of the same name beside the configuration at `path`. That
    /// is where `cluster init` writes them, on a machine that is not a node.
    pub fn find_files_beside(&mut self, path: &Path) {
        for file in self.files_mut().into_iter().filter(|file| !file.exists()) {
            if let Some(beside) = file
                .file_name()
                .map(|name| path.with_file_name(name))
                .filter(|beside| beside.exists())
            {
                *file = beside;
            }
        }
    }

    fn files_mut(&mut self) -> Vec<&mut PathBuf> {
        let mut files = vec![&mut self.secret_file];
        files.extend(
            [
                &mut self.backup.key_file,
                &mut self.mail.smtp_password_file,
                &mut self.payment.key_file,
            ]
            .into_iter()
            .flatten(),
        );
        files.extend(&mut self.payment.webhook_secret_files);
        files.extend(
            self.tls
                .peers
                .iter_mut()
                .flat_map(|peers| [&mut peers.ca, &mut peers.certificate, &mut peers.key]),
        );
        files.extend(
            self.tls
                .clients
                .iter_mut()
                .flat_map(|clients| [&mut clients.certificate, &mut clients.key]),
        );
        files.extend(
            self.wallet.iter_mut().flat_map(|wallet| [&mut wallet.certificate, &mut wallet.key]),
        );
        let buckets = self.backup.s3.iter_mut().chain(&mut self.media.s3);
        files.extend(
            buckets.flat_map(|bucket| [&mut bucket.access_key_file, &mut bucket.secret_key_file]),
        );
        files
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_file_is_found_from_any_working_directory() {
        let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples");
        let there = dir.join("one-node.toml");
        for written in ["one-node.toml", "/etc/nowhere/one-node.toml"] {
            let mut config = Config {
                data_dir: "data".into(),
                ..Config::parse(include_str!("../examples/three-nodes.toml")).unwrap()
            };
            config.files_mut().into_iter().for_each(|file| *file = written.into());
            config.resolve_paths(&dir, &[]);
            assert_eq!(
                (config.secret_file == there, &config.data_dir),
                (!written.starts_with('/'), &dir.join("data"))
            );
            config.find_files_beside(&dir.join("three-nodes.toml"));
            assert!(config.files().iter().all(|(_, file)| *file == there), "{:?}", config.files());
        }
    }
}

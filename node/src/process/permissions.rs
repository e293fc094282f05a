//! Keeps data, backups and keys from the other users of a machine.

use std::fs::Metadata;
use std::os::unix::fs::MetadataExt;

use boxoffice_cluster_config::file::Config;
use rustix::fs::{FileType, Mode};

/// The permissions of a file's group and of all other users.
const OTHERS: u32 = 0o077;

/// Makes every file and directory that this process and its children create accessible only to
/// their owner.
pub fn create_privately() {
    rustix::process::umask(Mode::RWXG | Mode::RWXO);
}

/// If standard output is a file, tries to make it accessible only to its owner. The shell created
/// it, with its own mask.
pub fn print_privately() {
    let out = std::io::stdout();
    if rustix::fs::fstat(&out)
        .is_ok_and(|stat| FileType::from_raw_mode(stat.st_mode) == FileType::RegularFile)
    {
        let _ = rustix::fs::fchmod(&out, Mode::RUSR | Mode::WUSR);
    }
}

/// The existing keys and directories of a configuration that other users have access to, each as
/// its path and its mode.
pub fn exposed(config: &Config) -> Vec<String> {
    let Config { backup, mail, media, payment, tls, .. } = config;
    let mut paths = vec![&config.secret_file, &config.data_dir];
    paths.extend(
        [&backup.dir, &backup.key_file, &mail.dir, &mail.smtp_password_file, &payment.key_file]
            .into_iter()
            .flatten(),
    );
    paths.extend(&payment.webhook_secret_files);
    paths.extend(config.wallet.as_ref().map(|wallet| &wallet.key));
    paths.extend(backup.s3.iter().chain(&media.s3).map(|bucket| &bucket.secret_key_file));
    paths.extend(
        tls.peers
            .iter()
            .map(|peers| &peers.key)
            .chain(tls.clients.iter().map(|clients| &clients.key)),
    );
    let modes = paths
        .into_iter()
        .filter_map(|path| Some((path, path.metadata().ok().filter(is_exposed)?.mode() & 0o777)));
    modes.map(|(path, mode)| format!("{} has mode {mode:03o}", path.display())).collect()
}

/// Root may share a file with this process through its group, as Kubernetes does with secrets.
fn is_exposed(file: &Metadata) -> bool {
    let group = rustix::process::getegid();
    let is_shared_with_us = file.uid() == 0 && file.gid() == group.as_raw() && !group.is_root();
    file.mode() & OTHERS & !(if is_shared_with_us { 0o070 } else { 0 }) != 0
}

#[cfg(test)]
mod tests {
    use std::fs::{self, Permissions};
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn keys_and_directories_that_others_can_read_are_named() {
        let dir = tempfile::tempdir().unwrap();
        let mut config =
            Config::parse(include_str!("../../../cluster-config/examples/one-node.toml")).unwrap();
        let secret = dir.path().join("secret");
        let key = dir.path().join("backup.key");
        config.data_dir = dir.path().into();
        config.secret_file = secret.clone();
        config.backup.key_file = Some(key.clone());
        let with_modes = |modes: [u32; 3]| {
            for (path, mode) in [secret.as_path(), &key, dir.path()].into_iter().zip(modes) {
                let _ = fs::write(path, "");
                fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
            }
            exposed(&config)
        };
        assert_eq!(with_modes([0o600, 0o600, 0o700]), [""; 0]);

        let expected = [
            format!("{} has mode 755", dir.path().display()),
            format!("{} has mode 640", key.display()),
        ];
        assert_eq!(with_modes([0o600, 0o640, 0o755]), expected);
    }
}

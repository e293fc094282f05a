//! Checks of this machine as the node of a configuration: the files it names, the disk, the limits.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;
use std::time::{Duration, Instant};

use boxoffice_cluster_config::file::Config;
use boxoffice_raft::disk::{Disk, RealDisk};
use rustix::process::{Resource, getrlimit};

use super::{Check, FILES_ADVICE, FILES_FAIL, FILES_WARN, Finding, Verdict};
use boxoffice_node::process::settings;

const HERE: &str = "this machine";
/// Free space on the disk of the data directory, in GiB.
const FREE_WARN_GIB: f64 = 10.0;
const FREE_FAIL_GIB: f64 = 1.0;
/// The slowest of `SYNCS` small writes with a sync, in milliseconds.
const SYNC_WARN_MS: f64 = 20.0;
const SYNC_FAIL_MS: f64 = 200.0;
const SYNCS: u32 = 20;

/// Runs all checks.
pub fn check_machine(path: &Path) -> Vec<Finding> {
    let config =
        match settings::sources(path).and_then(|sources| settings::for_this_machine(&sources)) {
            Ok(config) => config,
            Err(error) => {
                return vec![Finding::new(
                    Verdict::Fail,
                    Check::Configuration,
                    HERE,
                    format!("{error:#}"),
                    "correct it",
                )];
            }
        };
    let mut findings =
        vec![configuration(&config, path), permissions(&config), certificates(&config)];
    let advice = "name only your own addresses";
    findings.extend(
        config
            .limits
            .warnings()
            .into_iter()
            .map(|detail| Finding::new(Verdict::Warn, Check::Networks, HERE, detail, advice)),
    );
    findings.extend(disk(&config.data_dir));
    findings.push(folders(&config));
    findings.push(files());
    findings.push(super::deliveries::check_mail_server(&config, HERE));
    findings
}

fn configuration(config: &Config, path: &Path) -> Finding {
    match boxoffice_node::start::check(config) {
        Ok(_) => Finding::new(
            Verdict::Ok,
            Check::Configuration,
            HERE,
            format!("{} is valid, node {}", path.display(), config.node.0),
            "",
        ),
        Err(error) => Finding::new(
            Verdict::Fail,
            Check::Configuration,
            HERE,
            format!("{error:#}"),
            "correct the configuration, then run `boxoffice config check`",
        ),
    }
}

fn permissions(config: &Config) -> Finding {
    match boxoffice_node::process::permissions::exposed(config) {
        exposed if exposed.is_empty() => Finding::new(
            Verdict::Ok,
            Check::Permissions,
            HERE,
            "only the owner can read keys and data",
            "",
        ),
        exposed => Finding::new(
            Verdict::Warn,
            Check::Permissions,
            HERE,
            exposed.join("; "),
            "other users have access; run chmod go= on each",
        ),
    }
}

fn certificates(config: &Config) -> Finding {
    match boxoffice_node::cluster::certificates::check(config) {
        Ok(notes) if notes.is_empty() => Finding::new(
            Verdict::Ok,
            Check::Certificates,
            HERE,
            "valid for at least 30 days, or not used",
            "",
        ),
        Ok(notes) => Finding::new(
            Verdict::Warn,
            Check::Certificates,
            HERE,
            notes.join("; "),
            "run `boxoffice cluster cert renew`",
        ),
        Err(error) => Finding::new(
            Verdict::Fail,
            Check::Certificates,
            HERE,
            format!("{error:#}"),
            "run `boxoffice cluster cert renew`",
        ),
    }
}

fn disk(data: &Path) -> Vec<Finding> {
    if !data.is_dir() {
        return vec![Finding::new(
            Verdict::Warn,
            Check::Disk,
            HERE,
            "the data directory does not exist yet",
            "the node creates it at its first start",
        )];
    }

    let free = match RealDisk.free_bytes(data) {
        Ok(bytes) => {
            let gib = bytes as f64 / f64::from(1 << 30);
            let verdict = Verdict::above(-gib, -FREE_WARN_GIB, -FREE_FAIL_GIB);
            Finding::new(
                verdict,
                Check::FreeSpace,
                HERE,
                format!("{gib:.0} GiB"),
                "free some space: with a full disk, the node takes no bookings",
            )
        }
        Err(error) => Finding::new(
            Verdict::Fail,
            Check::FreeSpace,
            HERE,
            error.to_string(),
            "check the permissions of the data directory",
        ),
    };
    let synced = match slowest_sync(data) {
        Ok(took) => {
            let ms = took.as_secs_f64() * 1000.0;
            let detail = format!("{ms:.1} ms for the slowest of {SYNCS} syncs");
            Finding::new(
                Verdict::above(ms, SYNC_WARN_MS, SYNC_FAIL_MS),
                Check::DiskSync,
                HERE,
                detail,
                "use a faster disk: every booking waits for a sync",
            )
        }
        Err(error) => Finding::new(
            Verdict::Fail,
            Check::DiskSync,
            HERE,
            error.to_string(),
            "check the permissions of the data directory",
        ),
    };
    vec![free, synced]
}

/// Checks the folders outside the data directory. A node runs without them, but stores no images,
/// e-mails or backups.
fn folders(config: &Config) -> Finding {
    if let Some(Err(error)) = config
        .backup
        .dir
        .as_ref()
        .map(|dir| boxoffice_node::backup::disk::check(dir, &config.data_dir))
    {
        return Finding::new(
            Verdict::Fail,
            Check::Folders,
            HERE,
            format!("backup.dir: {error:#}"),
            "mount its disk, or create the folder",
        );
    }

    let named = [
        ("media.dir", &config.media.dir),
        ("mail.dir", &config.mail.dir),
        ("backup.dir", &config.backup.dir),
    ];
    let broken = named.into_iter().filter_map(|(name, dir)| {
        let error = try_write(dir.as_ref()?).err()?;
        Some(format!("{name}: {error}"))
    });
    match broken.collect::<Vec<_>>() {
        broken if broken.is_empty() => {
            Finding::new(Verdict::Ok, Check::Folders, HERE, "writable, or not used", "")
        }
        broken => Finding::new(
            Verdict::Warn,
            Check::Folders,
            HERE,
            broken.join("; "),
            "give the node's user write permission",
        ),
    }
}

fn try_write(dir: &Path) -> io::Result<()> {
    let path = dir.join(format!("doctor-{}.tmp", std::process::id()));
    File::create_new(&path)?;
    fs::remove_file(&path)
}

/// Writes to a small file `SYNCS` times, with a sync after each write. Returns the slowest.
fn slowest_sync(data: &Path) -> io::Result<Duration> {
    let path = data.join(format!("doctor-{}.tmp", std::process::id()));
    let written = write_and_sync(&path);
    let _ = fs::remove_file(&path);
    written
}

fn write_and_sync(path: &Path) -> io::Result<Duration> {
    let mut file = File::create_new(path)?;
    let mut slowest = Duration::ZERO;
    for _ in 0..SYNCS {
        let begun = Instant::now();
        file.write_all(&[0; 4096])?;
        file.sync_data()?;
        slowest = slowest.max(begun.elapsed());
    }
    Ok(slowest)
}

fn files() -> Finding {
    // A node raises its own limit to this maximum.
    let most = getrlimit(Resource::Nofile).maximum;
    let verdict =
        most.map_or(Verdict::Ok, |most| Verdict::above(-(most as f64), -FILES_WARN, -FILES_FAIL));
    let detail = most.map_or_else(|| "no limit".to_owned(), |most| format!("limit {most}"));
    Finding::new(verdict, Check::OpenFiles, HERE, detail, FILES_ADVICE)
}

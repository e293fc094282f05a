//! The refusals of data of 0.2.0-dev, with the steps that convert it. Commands are the lines that
//! begin with five spaces. They run unedited in a POSIX shell, once their variables are set.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use anyhow::{anyhow, bail};
use boxoffice_cluster_config::backup::Backup;
use boxoffice_cluster_config::file::Config;
use boxoffice_cluster_config::shell::quote;
use boxoffice_node::backup::reading::Stored;
use boxoffice_node::backup::restore::format_time;
use boxoffice_node::backup::target::Target;
use boxoffice_node::convert::{OldData, Origin, Writer, origin_of_backup};
use boxoffice_node::process::settings;

const OLD: &str = "\"${OLD:?}\"";
const CONFIGS: &str = "\"${CONFIGS:?}\"";
const FIRST_CONFIG: &str = "\"${CONFIGS%%,*}\"";
const SET_CONFIGS: &str =
    "Set CONFIGS to the configuration files of all nodes, one for each, comma separated.";
const INSTALL: &str = "Put the files of the folder n1 into an empty data_dir of node 1, and so \
    on, as `ops/install --restore` does.";
/// Where a data directory keeps its earlier files. `ops/install` leaves folders of such names.
const KEPT: &str = "old-0.2.0-dev";

/// The first step. `commit` is the one that wrote the data, if that is known.
fn stop_and_set_old(commit: Option<&str>) -> String {
    let which = match commit {
        Some(commit) => format!("By its layout, that is commit {commit}"),
        None => "That is commit b9bdde1e or, only if you never ran that, 99ab8576".into(),
    };
    format!(
        "Stop all nodes. Set OLD to the path of the 0.2.0-dev binary that wrote the data. \
         {which}. `scripts/previous-release COMMIT` builds it."
    )
}

/// A node whose configuration is on this machine.
#[derive(Clone)]
struct Node {
    file: PathBuf,
    config: Config,
}

/// A call of `backup verify` or `backup restore`.
pub struct Call<'a> {
    /// The options that name the location of the backups.
    pub place: String,
    pub settings: Backup,
    pub restore: Option<Restore<'a>>,
}

/// The arguments of a restore, which the old binary gets too.
pub struct Restore<'a> {
    pub into: &'a [PathBuf],
    pub out: Option<&'a Path>,
    /// The data directories that it writes.
    pub dirs: Vec<&'a Path>,
    pub until_us: Option<u64>,
    /// Each with whether it is set.
    pub flags: [(&'static str, bool); 2],
}

impl Restore<'_> {
    fn options(&self) -> String {
        let mut words = vec![format!("--into {}", quote_list(self.into.iter()))];
        words.extend(self.out.map(|out| format!("--out {}", quote_path(out))));
        words.extend(self.flags.iter().filter(|flag| flag.1).map(|flag| flag.0.into()));
        words.join(" ")
    }
}

/// Refuses a data directory of 0.2.0-dev, as `serve` does.
///
/// # Errors
/// The steps.
pub fn check_data(file: &Path, config: &Config) -> anyhow::Result<()> {
    let old = OldData::find(config).filter(|old| old.origin.is_certain);
    old.map_or(Ok(()), |old| Err(explain(old.into(), file)))
}

/// Adds the steps to an error, if it refuses data of 0.2.0-dev. `file` is the node's configuration.
pub fn explain(error: anyhow::Error, file: &Path) -> anyhow::Error {
    let Some(old) = error.downcast_ref::<OldData>() else { return error };
    let nodes = nodes_beside(file, old);
    let steps = match old.origin.writer {
        Writer::Restore => {
            let mut steps = Steps::default();
            steps.step("Convert it, and the directories of the other nodes:");
            steps.run(&format!("{} convert data {}", this_binary(), quote_path(&old.dir)));
            steps.activate(&quote_path(file), Loss::None);
            steps.text
        }
        writer => steps_for_nodes(&nodes, writer, old.commit),
    };
    if old.origin.is_certain {
        anyhow!("{old}, so it needs a conversion. Nothing was changed. The steps:\n{steps}")
    } else {
        anyhow!("{}\n\n{old}. If it did:\n{steps}", error.root_cause())
    }
}

/// Refuses a backup that only 0.2.0-dev can restore.
///
/// # Errors
/// The steps, or why the backup cannot be read.
pub async fn check_backup(target: &Target, stored: &Stored, call: Call<'_>) -> anyhow::Result<()> {
    let Call { place, settings, restore } = call;
    let until_us = restore.as_ref().and_then(|restore| restore.until_us);
    let origin = origin_of_backup(target, stored, until_us.unwrap_or(stored.head.until_us));
    let Some(Origin { writer, is_certain }) = origin.await? else { return Ok(()) };
    let place = format!("{place} --cluster-id {}", stored.cluster_id);
    let copy = format!("{} convert last-backup --old {OLD} {place} --to rescue", this_binary());
    let from_copy = format!("--from rescue{}", key_option(&settings));

    let mut steps = Steps::default();
    steps.step(&stop_and_set_old(None));
    let (into, dirs, config) = match &restore {
        Some(restore) => {
            let dirs = Vec::from_iter(restore.dirs.iter().copied().map(quote_path));
            (restore.options(), dirs.join(" "), quote_path(&restore.into[0]))
        }
        None => {
            steps.note(SET_CONFIGS);
            (format!("--into {CONFIGS} --out restored"), "restored/n*".into(), FIRST_CONFIG.into())
        }
    };
    if writer == Writer::Both {
        steps.step(LAST_BACKUP);
        steps.run(&copy);
        steps.run(&format!("{OLD} backup restore {from_copy} {into}"));
    } else {
        let until = until_us.map_or(String::new(), |at| format!(" --until {}", format_time(at)));
        steps.step("Let the old binary restore the backup:");
        steps
            .run(&format!("{OLD} backup restore {place} --backup {}{until} {into}", stored.backup));
        steps.note(&format!(
            "If it finds other digests or an unknown entry, OLD is the wrong commit, or 0.2.0-rc.1 \
             has extended the backup. Only in the latter case, run `{copy}`, restore with \
             `{from_copy}`, and activate with --accept-lost-sales."
        ));
    }

    steps.step("Convert the result:");
    steps.run(&format!("{} convert data {dirs}", this_binary()));
    if restore.is_none_or(|restore| restore.out.is_some()) {
        steps.step(INSTALL);
    }
    let is_cut = writer == Writer::Both || until_us.is_some();
    steps.activate(&config, if is_cut { Loss::Expected } else { Loss::None });

    let backup = stored.backup;
    let found = if is_certain {
        "has data of 0.2.0-dev, which this build cannot replay. Nothing was changed. To restore it"
    } else {
        "does not fit this build. If 0.2.0-rc.1 raised its feature level, restore it with that \
         version. If 0.2.0-dev did"
    };
    bail!("{backup} {found}:\n{}", steps.text)
}

const LAST_BACKUP: &str = "0.2.0-rc.1 has written to this data, and neither version can replay all \
    of it. So restore the last backup of 0.2.0-dev, which loses all later sales. If 0.2.0-rc.1 has \
    sold for long, read docs/convert.md first.";

/// `nodes` is empty unless all of them are on this machine.
fn steps_for_nodes(nodes: &[Node], writer: Writer, commit: Option<&str>) -> String {
    let mut steps = Steps::default();
    steps.step(&stop_and_set_old(commit));
    let (configs, first, work, from_copies) = match nodes.first() {
        Some(first) => {
            steps.note("Run the commands as the node's user, with its BOXOFFICE_ variables.");
            let work = format!("{}/", quote_path(&first.config.data_dir.join(KEPT)));
            (quote_list(nodes.iter().map(|node| &node.file)), quote_path(&first.file), work, "")
        }
        None => {
            steps.note("Copy their data directories to copies/n1, copies/n2... on one machine.");
            steps.note(SET_CONFIGS);
            let variable = "BOXOFFICE_DATA_DIR='copies/n{node}' ";
            (CONFIGS.into(), FIRST_CONFIG.into(), String::new(), variable)
        }
    };

    let this = this_binary();
    let copy = format!("{this} convert last-backup --old {OLD} --config {first} --to {work}rescue");
    let copy = format!("{from_copies}{copy}");
    let key = match nodes.first() {
        Some(first) => key_option(&first.config.backup),
        None => " ${KEY:+--key-file \"$KEY\"}".into(),
    };
    let restore = format!("{OLD} backup restore --from {work}rescue");
    let into = format!("--into {configs} --out {work}restored");
    if writer == Writer::Both {
        steps.step(LAST_BACKUP);
        if nodes.is_empty() {
            steps.note("If the backups are encrypted, set KEY to the file with their key.");
        }
        steps.run(&copy);
        steps.run(&format!("{restore}{key} {into}"));
    } else {
        steps.step("Let the old binary replay its logs. This loses nothing:");
        let create = format!("backup create --offline --config {configs} --to {work}rescue");
        steps.run(&format!("{from_copies}{OLD} {create}"));
        steps.run(&format!("{restore} {into}"));
        steps.note(
            "If it meets an unknown entry, check OLD. If 0.2.0-rc.1 ran, see docs/convert.md.",
        );
    }

    steps.step("Convert the result:");
    steps.run(&format!("{this} convert data {work}restored/n*"));
    if nodes.is_empty() {
        steps.step(INSTALL);
    } else {
        steps.step(&format!("Install it. The old files stay in {KEPT}, until you delete them:"));
        nodes.iter().for_each(|node| steps.install(node, &work));
    }
    steps.activate(&first, if writer == Writer::Both { Loss::Expected } else { Loss::None });
    steps.text
}

/// Whether the restored cluster lacks sales that its backups have.
#[derive(PartialEq, Eq)]
enum Loss {
    None,
    Expected,
}

#[derive(Default)]
struct Steps {
    text: String,
    count: usize,
}

impl Steps {
    fn step(&mut self, text: &str) {
        self.count += 1;
        _ = write!(self.text, "\n{}. {text}", self.count);
    }

    fn note(&mut self, text: &str) {
        _ = write!(self.text, "\n   {text}");
    }

    fn run(&mut self, command: &str) {
        _ = write!(self.text, "\n     {command}");
    }

    /// The data directory itself stays, because it may be a mount point.
    fn install(&mut self, node: &Node, work: &str) {
        let dir = quote_path(&node.config.data_dir);
        let kept = format!("{KEPT}/data");
        let names = Vec::from_iter(state_files(node).iter().map(quote)).join(" ");
        let restored = format!("{work}restored/n{}", node.config.node.0);
        self.run(&format!(
            "(cd {dir} && test -e {restored}/converted && mkdir -p {KEPT} && mkdir {kept} && \
             mv {names} {kept} && cp -R {restored}/. . && sync)"
        ));
    }

    fn activate(&mut self, config: &str, loss: Loss) {
        self.step(
            "Start all nodes with this build and `serve --raise-feature-level`. A restore makes a \
             new cluster, with a new id and new backups. Tickets and keys stay valid, pages renew \
             their sessions, and the change feed starts again. It is on standby: it sells, pays \
             and mails nothing until you activate it.",
        );
        self.step(
            "Check the prices of events with scarcity, which now counts their presales too. Then \
             list the payments whose orders are lost:",
        );
        let accept = if loss == Loss::Expected { " --accept-lost-sales" } else { "" };
        let this = this_binary();
        self.run(&format!("{this} backup activate --config {config}{accept} --dry-run"));
        self.step(
            "Only if you expect that list: refund them, which cannot be undone, open the sales, \
             and compare the money with the provider:",
        );
        self.run(&format!("{this} backup activate --config {config}{accept} --yes"));
        self.run(&format!("{this} check payments --config {config}"));
    }
}

/// All nodes of the cluster, if their configurations are in the folder of this one, and their data
/// is on this machine. Otherwise none.
fn nodes_beside(file: &Path, old: &OldData) -> Vec<Node> {
    let read = |file: PathBuf| Some(Node { config: settings::read(&file).ok()?, file });
    let Some(own) = read(file.into()) else { return Vec::new() };
    let folder = Path::new(&absolute(file)).with_file_name("");
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let files = files.filter(|other| other.extension().is_some_and(|ending| ending == "toml"));
    let others: Vec<Node> = files.filter_map(read).collect();

    let find = |id| {
        if own.config.node == id {
            return Some(own.clone());
        }
        let mut found = others.iter().filter(|Node { config, .. }| {
            (&config.cluster, config.node) == (&own.config.cluster, id)
                && config.data_dir != own.config.data_dir
                && config.data_dir.join("identity").exists()
        });
        found.next().filter(|_| found.next().is_none()).cloned()
    };
    old.nodes.iter().copied().map(find).collect::<Option<_>>().unwrap_or_default()
}

/// What is in a data directory, without backups, e-mails and whatever else the settings name.
fn state_files(Node { file, config }: &Node) -> Vec<String> {
    let mut named: Vec<&Path> = config.files().into_iter().map(|(_, file)| file).collect();
    named.push(file);
    named
        .extend([&config.backup.dir, &config.mail.dir].into_iter().flatten().map(PathBuf::as_path));
    named.extend(config.media.dir.as_deref());
    let named: Vec<PathBuf> = named.iter().filter_map(|path| path.canonicalize().ok()).collect();

    let entries = std::fs::read_dir(&config.data_dir).into_iter().flatten().flatten();
    let entries = entries.filter(|entry| {
        let path = entry.path().canonicalize();
        !path.is_ok_and(|path| named.iter().any(|named| named.starts_with(&path)))
    });
    let mut names: Vec<String> =
        entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.retain(|name| {
        !name.starts_with("old-") && !["backups", "mail", "lost+found"].contains(&name.as_str())
    });
    names.sort();
    names
}

fn key_option(settings: &Backup) -> String {
    settings
        .key_file
        .as_ref()
        .map_or(String::new(), |key| format!(" --key-file {}", quote_path(key)))
}

fn this_binary() -> String {
    std::env::current_exe().map_or("boxoffice".into(), |path| quote_path(&path))
}

fn absolute(path: &Path) -> String {
    std::path::absolute(path).unwrap_or_else(|_| path.into()).display().to_string()
}

/// The absolute path, as one word of a shell.
pub fn quote_path(path: &Path) -> String {
    quote(absolute(path))
}

fn quote_list<'a>(paths: impl Iterator<Item = &'a PathBuf>) -> String {
    quote(Vec::from_iter(paths.map(|path| absolute(path))).join(","))
}

//! Containers without a container engine. Each has its own network and mounts, a read-only root
//! with this machine's programs and the binary under test, and the user, environment and entry
//! point of the Dockerfile. No image is built.

use std::fs;
use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use boxoffice_tests::budget::{Load, Permit, permit};
use boxoffice_tests::{binary, requirements};
use serde_json::Value;
use tempfile::TempDir;

use super::{Daemon, output, shipped, wait_until};

/// Builds the root directory in the current one. Lines with `bind SOURCE TARGET MODE` follow.
const ROOT: &str = r#"
for dir in usr dev proc; do mkdir $dir && mount --rbind /$dir $dir; done
for dir in bin sbin lib lib64; do ln -s usr/$dir $dir; done
mount -t tmpfs -o mode=755 tmpfs usr/local
bind() {
  if [ -d "$1" ]; then mkdir -p ".$2"; else mkdir -p ".${2%/*}" && touch ".$2"; fi
  mount --bind -o "$3" "$1" ".$2"
}
"#;

/// The arguments of each instruction of this kind in the last stage of the Dockerfile.
pub fn instructions(kind: &str) -> Vec<String> {
    let text = shipped("Dockerfile").replace("\\\n", "");
    let stage = text.rsplit("\nFROM ").next().unwrap_or_default();
    stage
        .lines()
        .filter_map(|line| Some(line.strip_prefix(kind)?.strip_prefix(' ')?.to_owned()))
        .collect()
}

/// The words of an instruction that ends with a list, such as `ENTRYPOINT`.
pub fn words_of(kind: &str) -> Vec<String> {
    let text = instructions(kind).remove(0);
    serde_json::from_str(&text[text.find('[').expect("a list")..]).expect("a list of words")
}

/// The documents of a YAML file, with their merges applied.
pub fn yaml(path: &str) -> Vec<Value> {
    let read = |text: &str| {
        let mut value: serde_yaml_ng::Value = serde_yaml_ng::from_str(text).expect("YAML");
        // Each call resolves one level.
        (0..2).for_each(|_| value.apply_merge().expect("valid merges"));
        serde_json::to_value(value).expect("JSON")
    };
    shipped(path).split("\n---\n").map(read).collect()
}

/// A private network with its containers' files.
pub struct Engine {
    bridge: Daemon,
    folder: TempDir,
    _permit: Arc<Permit>,
}

/// What a container is made of.
#[derive(Clone)]
pub struct Spec {
    /// Source, target, and whether it is read-only.
    pub mounts: Vec<(PathBuf, String, bool)>,
    /// Each as `NAME=value`. Later ones win.
    pub environment: Vec<String>,
    pub user: u32,
}

impl Spec {
    /// What the Dockerfile says.
    pub fn of_image() -> Self {
        let user = instructions("USER")[0]
            .split(':')
            .next()
            .and_then(|user| user.parse().ok())
            .expect("a numeric user");
        assert_ne!(user, 0);

        let target =
            instructions("COPY")[0].rsplit(' ').next().expect("the binary's path").to_owned();
        // A build for tests reads the pages from the source tree, by exactly this path.
        let pages = binary::source_tree().join("api/../web/src");
        let mounts = vec![
            (binary::boxoffice().to_owned(), target, true),
            (pages.clone(), pages.display().to_string(), true),
        ];
        let mut environment = instructions("ENV");

        // Few groups and slow timers, because the nodes share this machine.
        environment.extend(
            ["GROUPS__EVENTS=1", "GROUPS__USERS=1", "RAFT__ELECTION_MAX_MS=1500"]
                .map(|rest| format!("BOXOFFICE_{rest}")),
        );
        Self { mounts, environment, user }
    }
}

pub struct Container {
    /// A script that runs its arguments in the container.
    pub launcher: PathBuf,
    main: Option<Daemon>,
    _network: Daemon,
}

impl Engine {
    /// `None` if this machine cannot run containers. The test is skipped then.
    pub fn new() -> Option<Self> {
        let is_root = fs::metadata("/proc/self").is_ok_and(|own| own.uid() == 0);
        if !is_root
            || !["ip", "nsenter", "setpriv", "curl"].into_iter().all(requirements::has_program)
        {
            requirements::skip("root", "containers need root, iproute2, util-linux and curl");
            return None;
        }
        let permit = permit(Load::Light);
        let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
        fs::create_dir(folder.path().join("root")).expect("a folder");
        let bridge = network(folder.path());
        configure(&bridge, "ip link add bridge0 type bridge; ip link set bridge0 up");
        let engine = Self { bridge, folder, _permit: permit };
        engine.set_names([]);
        Some(engine)
    }

    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Sets the names that all containers can resolve, each with its address.
    pub fn set_names(&self, names: impl IntoIterator<Item = (String, String)>) {
        let lines: String =
            names.into_iter().map(|(name, address)| format!("{address} {name}\n")).collect();
        fs::write(self.folder().join("hosts"), lines).expect("a file");
    }

    /// The directory of a volume. A new one gets this owner and group.
    pub fn volume(&self, name: &str, [owner, group]: [u32; 2], mode: u32) -> PathBuf {
        let dir = self.folder().join(format!("volume-{name}"));
        if fs::create_dir(&dir).is_ok() {
            chown(&dir, Some(owner), Some(group)).expect("root can");
            fs::set_permissions(&dir, std::os::unix::fs::PermissionsExt::from_mode(mode))
                .expect("root can");
        }
        dir
    }

    /// Creates a container with this address in a /24, but starts no process.
    pub fn create(&self, name: &str, address: &str, spec: &Spec) -> Container {
        let network = network(self.folder());
        let pid = network.child.id();
        let folder = self.folder().display();
        configure(
            &self.bridge,
            &format!(
                "ip link add v{pid} type veth peer name eth0 netns {pid}; ip link set v{pid} \
                 master bridge0 up"
            ),
        );
        configure(
            &network,
            &format!(
                "ip address add {address}/24 dev eth0; ip link set eth0 up; ip link set lo up"
            ),
        );
        let hosts = (self.folder().join("hosts"), "/etc/hosts".to_owned(), true);
        let bind = |(source, target, is_read_only): &(PathBuf, String, bool)| {
            format!(
                "bind '{}' '{target}' {}\n",
                source.display(),
                if *is_read_only { "ro" } else { "rw" }
            )
        };
        let binds: String = spec.mounts.iter().chain([&hosts]).map(bind).collect();
        let user = spec.user;
        let variables =
            spec.environment.iter().map(|pair| format!("'{pair}' ")).collect::<String>();
        let script = format!(
            "[ \"${{INSIDE:-}}\" ] || INSIDE=1 exec nsenter --net --target {pid} unshare --mount \
             sh \"$0\" \"$@\"\n\
             set -eu; umask 022; mount -t tmpfs -o mode=755 tmpfs '{folder}/root'; cd \
             '{folder}/root'\n{ROOT}{binds}mount -o remount,ro .\n\
             exec chroot . setpriv --reuid {user} --regid {user} --clear-groups --no-new-privs \
             --pdeathsig KILL env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin {variables}\"$@\"\n"
        );
        let launcher = self.folder().join(format!("{name}.sh"));
        fs::write(&launcher, script).expect("a file");
        Container { launcher, main: None, _network: network }
    }
}

/// A process that only keeps a new network namespace alive.
fn network(folder: &Path) -> Daemon {
    let mut command = Command::new("unshare");
    command.args(["--net", "sleep", "infinity"]);
    let mut holder = Daemon::start(command, &folder.join("network.log"));
    let namespace = |pid: &str| fs::read_link(format!("/proc/{pid}/ns/net")).ok();
    wait_until("a network namespace", || {
        holder.assert_running();
        namespace(&holder.child.id().to_string()) != namespace("self")
    });
    holder
}

fn configure(network: &Daemon, script: &str) {
    output(Command::new("nsenter").args([
        "--net",
        "--target",
        &network.child.id().to_string(),
        "sh",
        "-ec",
        script,
    ]));
}

impl Container {
    pub fn command(&self, words: &[impl AsRef<std::ffi::OsStr>]) -> Command {
        let mut command = Command::new("sh");
        command.arg(&self.launcher).args(words);
        command
    }

    /// Starts the main process. Dropping the container sends it SIGTERM, and waits for its end.
    pub fn start(&mut self, words: &[String]) {
        self.main = Some(Daemon::start(self.command(words), &self.launcher.with_extension("log")));
    }

    /// Runs a script in the container, which must succeed. Returns its output.
    #[track_caller]
    pub fn run(&self, script: &str) -> String {
        output(&mut self.command(&["sh", "-euc", script]))
    }

    /// Repeats a script until it succeeds. The main process must not exit meanwhile.
    #[track_caller]
    pub fn wait_for(&mut self, script: &str) {
        wait_until(script, || {
            self.main.iter_mut().for_each(Daemon::assert_running);
            self.command(&["sh", "-euc", script]).output().expect("it runs").status.success()
        });
    }

    /// Puts an event with this name on sale at a base URL, and buys a ticket. The container must
    /// have a node's configuration.
    pub fn sell(&mut self, base: &str, name: &str) {
        let event = serde_json::json!({
            "name": name,
            "starts_local": "2031-05-01T21:00",
            "allow_overlap": true,
            "currency": "EUR",
            "prices": 0,
            "plan": {"standing": {"capacity": 9}},
            "venue": {"name": name, "city": "Berlin", "time_zone": "Europe/Berlin"},
        });
        self.wait_for(&format!(
            r#"auth="Authorization: Bearer $(boxoffice token --role coordinator)"
            post() {{ curl -fsS "{base}$1" -H "$auth" -H 'Content-Type: application/json' \
                -H "Idempotency-Key: {name}" -d "$2"; }}
            event=$(post /event '{event}' | grep -om1 'evt_[0-9a-z]*' | head -1)
            hold=$(post /event/$event/hold '{{"best": {{"quantity": 1}}}}' \
                | grep -o 'hld_[0-9a-z]*' | head -1)
            post /event/$event/hold/$hold/pay '{{}}' | grep -q tkt_"#
        ));
    }
}

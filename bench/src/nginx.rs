//! Runs nginx with the shipped `ops/nginx.conf` in front of local nodes.

use std::net::TcpStream;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};

const SHIPPED: &str = include_str!("../../ops/nginx.conf");
const START_MAX: Duration = Duration::from_secs(30);

/// The shipped file for these nodes (`host:port`), with all paths in `dir`. The ports on which it
/// listens are unchanged.
pub fn config(dir: &str, nodes: &[String]) -> String {
    let for_nodes = |line: &str| {
        if line.contains("10.0.0.1:") {
            nodes.iter().map(|node| line.replace("10.0.0.1:7480", node)).collect()
        } else if line.contains("10.0.0.") {
            String::new()
        } else {
            line.to_owned()
        }
    };
    let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
        .map(|kind| format!("{kind}_temp_path {dir}/{kind};"));
    String::from_iter(SHIPPED.split_inclusive('\n').map(for_nodes))
        .replace("/run", dir)
        .replace("/etc/nginx", dir)
        .replace("/var/lib/nginx", dir)
        .replace("/var/log/nginx/error.log", "stderr")
        .replace("user www-data", "daemon off; user root")
        .replace("\nhttp {", &format!("\nhttp {{ {}", paths.concat()))
}

/// It stops with this process, however that ends.
pub struct Nginx {
    /// `host:port`, without TLS.
    pub address: String,
    shell: Child,
}

impl Nginx {
    /// Fails unless nginx is installed.
    pub fn check_installed() -> anyhow::Result<()> {
        let found = Command::new("nginx").arg("-v").output();
        found.map(drop).context("cannot run nginx: install it, and add /usr/sbin to PATH")
    }

    /// Starts it in a new directory, and waits until it listens.
    pub fn start(dir: &Path, nodes: &[String], ports: [u16; 2]) -> anyhow::Result<Self> {
        let [address, redirect] = ports.map(|port| format!("127.0.0.1:{port}"));
        let site = config(&dir.to_string_lossy(), nodes)
            .replace("listen 443 ssl http2", &format!("listen {address}"))
            .replace("listen 80", &format!("listen {redirect}"))
            .replace("listen [::]", "# listen [::]")
            .replace(" ssl_", " # ssl_");
        std::fs::create_dir(dir)?;
        std::fs::write(dir.join("nginx.conf"), site)?;
        let script = r#"nginx -e stderr -c "$PWD/nginx.conf" >log 2>&1 & read _; kill $!; wait"#;
        let shell = Command::new("sh")
            .args(["-c", script])
            .current_dir(dir)
            .stdin(Stdio::piped())
            .spawn()?;
        let nginx = Self { address, shell };
        let since = Instant::now();
        while TcpStream::connect(&nginx.address).is_err() {
            ensure!(since.elapsed() < START_MAX, "nginx did not start: see {}/log", dir.display());
            std::thread::sleep(Duration::from_millis(25));
        }
        Ok(nginx)
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        // This closes its input first.
        let _ = self.shell.wait();
    }
}

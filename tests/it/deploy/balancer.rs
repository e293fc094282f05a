//! HAProxy, nginx and Caddy with the files in `ops/`. Only addresses and paths are changed.

use std::fs;
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::process::Command;

use boxoffice_tests::http::Client;
use boxoffice_tests::ports::free_ports;
use boxoffice_tests::{binary, requirements};
use boxoffice_tls::issue::{Existing, Folder, Validity};
use tempfile::TempDir;

use super::{Daemon, replace, shipped, wait_until};

pub struct Balancer {
    pub(super) daemon: Daemon,
    /// `host:port` without TLS, and with it.
    pub http: String,
    pub https: String,
    /// The CA of its certificate.
    pub ca: PathBuf,
    _folder: TempDir,
}

/// Whether `haproxy`, `nginx` or `caddy` is installed. If not, the test is skipped.
pub fn is_installed(program: &str) -> bool {
    let is_there = requirements::has_program(program);
    if !is_there {
        requirements::skip(
            program,
            &format!("install {program}, and add its folder (/usr/sbin) to PATH"),
        );
    }
    is_there
}

impl Balancer {
    /// Starts `haproxy`, `nginx` or `caddy` in front of three nodes, given as `host:port`.
    pub fn start(program: &str, nodes: &[String]) -> Self {
        let folder = tempfile::tempdir_in(binary::scratch()).expect("a folder");
        let dir = folder.path().display().to_string();
        let ports = free_ports(2).expect("ports");
        let [http, https] = [0, 1].map(|index| format!("127.0.0.1:{}", ports[index]));
        let issuer = Folder::at(folder.path(), "balancer");
        issuer.make_ca(Validity::days(2), Existing::Keep).expect("a CA");
        issuer
            .make_node(1, &["127.0.0.1".into()], Validity::days(2), Existing::Keep)
            .expect("a certificate");
        let own = issuer.node(1).own;
        let certificate = format!("{dir}/tickets.pem");
        fs::write(
            &certificate,
            [own.certificate, own.key].map(|file| fs::read(file).expect("a file")).concat(),
        )
        .expect("a file");
        let has_ipv6 = TcpListener::bind("[::1]:0").is_ok();

        // Without IPv6, a second IPv4 address takes its place.
        let [http6, https6] = [0, 1].map(|index| {
            format!("{}:{}", if has_ipv6 { "[::1]" } else { "127.0.0.2" }, ports[index])
        });
        let mut command = Command::new(program);
        if program == "haproxy" {
            let site =
                replace(&shipped("ops/haproxy.cfg"), ":80,[::]:80", &format!("{http},{http6}"));
            fs::write(
                format!("{dir}/haproxy.cfg"),
                replace(&site, ":443,[::]:443", &format!("{https},{https6}")),
            )
            .expect("a file");
            command
                .args(["-db", "-f", &format!("{dir}/haproxy.cfg")])
                .env("CERTIFICATE", &certificate)
                .env("UNPRIVILEGED", "1");
            command.envs(["NODE1", "NODE2", "NODE3"].into_iter().zip(nodes));
        } else if program == "caddy" {
            let ours =
                format!("https://{https}, https://{https6} {{\n\ttls {certificate} {certificate}");
            let site = replace(&shipped("ops/Caddyfile"), "tickets.example.net {", &ours);
            let site = replace(&site, "\n{\n", "\n{\n\tadmin off\n\tauto_https off\n");
            fs::write(format!("{dir}/Caddyfile"), replace(&site, "127.0.0.1:7480", &nodes[0]))
                .expect("a file");
            command.arg("run").current_dir(&dir).env("HOME", &dir);
        } else {
            let mut site = replace(
                &boxoffice_bench::nginx::config(&dir, nodes),
                "listen 80",
                &format!("listen {http}"),
            );
            site = replace(&site, "listen 443", &format!("listen {https}"));
            site = replace(&replace(&site, "[::]:80", &http6), "[::]:443", &https6);
            fs::write(format!("{dir}/nginx.conf"), site).expect("a file");
            command.args(["-e", "stderr", "-c", &format!("{dir}/nginx.conf")]);
        }

        let mut daemon = Daemon::start(command, &folder.path().join("log"));
        wait_until("the balancer to listen", || {
            daemon.assert_running();
            [&https, &https6].iter().all(|address| TcpStream::connect(address.as_str()).is_ok())
        });
        Self { daemon, http, https, ca: issuer.ca().certificate, _folder: folder }
    }

    pub fn url(&self) -> String {
        format!("https://{}", self.https)
    }

    /// A client without a token.
    pub fn client(&self) -> Client {
        Client::trusting(&self.url(), &self.ca)
    }
}

//! The commands of docs/production.md lead to a sold ticket. Here its three machines are ports on
//! loopback, and the sandbox provider, moto and a local mail server stand in for the real ones.

use std::fs;
use std::path::Path;
use std::process::Command;

use boxoffice_bench::mail_server::MailServer;
use boxoffice_tests::budget::{Load, permit};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::moto::Moto;
use boxoffice_tests::ports::free_ports;
use boxoffice_tests::provider::Provider;
use boxoffice_tests::shop::{self, Terms};
use boxoffice_tests::{binary, people};
use serde_json::json;

use super::balancer::{self, Balancer};
use super::{Daemon, is_ok, output, replace, shell};
use crate::cli::dev::shell_blocks;

/// The guide's commands that run `boxoffice`, each on one line. Those for a node run here too.
fn commands() -> Vec<String> {
    let script = shell_blocks("docs/production.md")
        .concat()
        .replace("\\\n", "")
        .replace("ssh root@10.0.0.1 runuser -u boxoffice -- ", "");
    let ours = script.lines().filter(|line| line.starts_with("boxoffice "));
    ours.map(|line| line.replace("/etc/boxoffice/node.toml", "arena/n1/node.toml")).collect()
}

/// The guide's `cluster init`, for this machine.
fn local_init(init: &str, nodes: &[String], [public, smtp, provider, s3]: [&str; 4]) -> String {
    let mut init = replace(init, "--config-dir /etc/boxoffice --data-dir /var/lib/boxoffice", "");
    for ((number, http), peer) in (1..).zip(nodes).zip(free_ports(3).expect("ports")) {
        init = replace(
            &init,
            &format!("--node 10.0.0.{number}"),
            &format!("--node 127.0.0.1:{peer},http://{http}"),
        );
    }

    let changes = [
        ("--proxy 10.0.0.1", "--proxy 127.0.0.1".to_owned()),
        ("https://tickets.example.net", public.to_owned()),
        ("--s3-region eu-central-1", format!("--s3-region us-east-1 --s3-endpoint {s3}")),
        (
            "smtps://mail.example.net --smtp-user tickets --smtp-password-file smtp-password",
            smtp.to_owned(),
        ),
        ("pk_live_...", "pk_live_sandbox".to_owned()),
        ("--payment stripe", format!("--payment stripe --payment-url {provider}")),
    ];
    changes.iter().fold(init, |init, (from, to)| replace(&init, from, to))
}

/// Few groups, because the nodes share this machine.
const GROUPS: [(&str, &str); 2] =
    [("BOXOFFICE_GROUPS__EVENTS", "1"), ("BOXOFFICE_GROUPS__USERS", "1")];

fn serve(folder: &Path, node: u64, balancer: &Balancer) -> Daemon {
    let mut serve = Command::new(binary::boxoffice());
    serve.arg("serve").env("BOXOFFICE_CONFIG", folder.join(format!("arena/n{node}/node.toml")));
    serve.envs(GROUPS).env("BOXOFFICE_RAFT__ELECTION_MAX_MS", "1500");
    serve.env("SSL_CERT_FILE", &balancer.ca);
    Daemon::start(serve, &folder.join(format!("log{node}")))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "long campaign"]
async fn the_production_guide_leads_to_a_sold_ticket() {
    if !balancer::is_installed("haproxy") {
        return;
    }
    let _permit = permit(Load::Light);
    let scratch = tempfile::tempdir_in(binary::scratch()).expect("a folder");
    let folder = scratch.path();
    let mail = MailServer::start(0).await.expect("a mail server");
    let Some(moto) = Moto::start(folder).await else { return };
    let s3 = moto.create_bucket("tickets").await.endpoint.expect("an address");
    let nodes: Vec<String> =
        free_ports(3).expect("ports").iter().map(|port| format!("127.0.0.1:{port}")).collect();
    let provider = Provider::start(&folder.join("provider"), Vec::new()).expect("a provider");
    let secrets =
        [("stripe-key", provider.key()), ("stripe-webhook-secret", provider.webhook_secret())];
    for (name, secret) in
        secrets.into_iter().chain([("s3-access-key", "id"), ("s3-secret-key", "key")])
    {
        fs::write(folder.join(name), secret).expect("a file");
    }
    let balancer = Balancer::start("haproxy", &nodes);
    let [init, bootstrap, admin_link, doctor, status, schedule, payments] =
        commands().try_into().expect("the guide has these commands");

    output(&mut shell(
        folder,
        &local_init(&init, &nodes, [&balancer.url(), &mail.url(), &provider.url(), &s3]),
    ));
    let daemons = [1, 2, 3].map(|node| serve(folder, node, &balancer));
    output(&mut shell(folder, &bootstrap));
    let link = output(&mut shell(folder, &admin_link));
    assert!(link.starts_with(&balancer.url()), "{link}");

    let visitor = balancer.client();
    shop::eventually("the shop", TIMEOUT, async || {
        (visitor.get("/readyz").await.status == 200).then_some(())
    })
    .await;
    let admin = json!({
        "token": people::token(&link, "claim"),
        "email": "boss@example.net",
        "name": "Boss",
        "password": people::PASSWORD,
    });
    let _ = visitor.post("/admin/claim", &admin).await.expect(201);
    let admin = people::as_person(
        &visitor,
        &people::log_in(&visitor, "boss@example.net", people::PASSWORD).await.expect(201),
    );
    let event =
        shop::put_on_sale(&people::enrol(&admin).await.0, &Terms::free(4).priced(2500)).await;
    let order = shop::buy(&people::guest(&visitor, "ada@example.net").await, &event, 0).await;
    assert_eq!(
        (&order["state"], provider.ledger().await.len()),
        (&json!("confirmed"), 1),
        "{order}"
    );
    let has_ticket = |message: &String| {
        message.contains("To: ada@example.net") && message.contains(&balancer.url())
    };
    shop::eventually("the e-mail with the ticket", TIMEOUT, async || {
        mail.messages().iter().any(has_ticket).then_some(())
    })
    .await;

    // Its verdict on the disk depends on this machine.
    let report = shop::eventually("the first backup", TIMEOUT, async || {
        let report = output(&mut shell(folder, &format!("{doctor} --all || true")));
        report.contains("last full one").then_some(report)
    })
    .await;
    for check in ["first sale", "payment keys", "mail server", "permissions", "certificates"] {
        assert!(is_ok(&report, check), "{check}:\n{report}");
    }
    // The payment may not be captured yet, which is exit code 9.
    output(&mut shell(folder, &format!("{status}\n{schedule}\n{payments} || [ $? = 9 ]")));
    let fourth = add_node(folder, &balancer).await;
    let alerts = mail.messages().into_iter().filter(|email| email.contains("To: help@"));
    assert_eq!(alerts.collect::<Vec<_>>(), [""; 0]);
    drop((daemons, fourth));
    restore_elsewhere(folder);
}

/// The folder of a further node needs no changes.
async fn add_node(folder: &Path, balancer: &Balancer) -> Daemon {
    let ports = free_ports(2).expect("ports");
    let (peer, http) = (ports[0], format!("http://127.0.0.1:{}", ports[1]));
    let add = format!("boxoffice cluster add --peer 127.0.0.1:{peer} --http {http} 2>&1");
    let mut add = shell(folder, &add);
    let said = output(add.env("BOXOFFICE_CONFIG", "arena/n1/node.toml"));
    assert!(said.contains("other values for: groups.") && said.contains("Prometheus"), "{said}");

    let fourth = serve(folder, 4, balancer);
    let reached = folder.join("arena/n4/data/reached-url");
    shop::eventually("the new node", TIMEOUT, async || {
        let is_ready = Client::at(&http).try_get("/readyz").await.ok()?.status == 200;
        (is_ready && reached.exists()).then_some(())
    })
    .await;
    fourth
}

/// Runs the restores of docs/emergencies.md on the operator's machine, where no file is at the path
/// that the configurations name. tests/deploy/emergencies runs the other commands too.
fn restore_elsewhere(folder: &Path) {
    let laptop = folder.join("laptop");
    fs::create_dir_all(laptop.join("copies")).expect("it is new");
    fs::rename(folder.join("arena"), laptop.join("arena")).expect("it is moved");
    output(&mut shell(&laptop, "for n in 1 2 3; do mv arena/n$n/data copies/n$n; done"));
    let mut blocks = shell_blocks("docs/emergencies.md");
    blocks.retain(|block| block.contains("backup restore") && !block.contains("$BACKUP"));
    assert_eq!(blocks.len(), 3, "from one node, from all nodes, and from the backup");
    for block in blocks {
        let ours: Vec<&str> = block.lines().filter(|line| line.contains(" backup ")).collect();
        let said = output(shell(&laptop, &ours.join("\n")).envs(GROUPS));
        assert!(
            said.contains("for nodes [1, 2, 3]") && laptop.join("restored/n3/identity").exists()
        );
        output(&mut shell(&laptop, "rm -rf restored rescue"));
    }
}

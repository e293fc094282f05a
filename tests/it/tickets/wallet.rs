//! Wallet files, as OpenSSL, Python and KDE's itinerary extractor read them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options, has_program, skip};
use boxoffice_tests::http::{Client, TIMEOUT, new_key};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms};
use boxoffice_tls::files::KeyFiles;
use boxoffice_tls::wallet::WalletCertificate;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::scan::{SOON, at_second};
use crate::bundles::Season;

/// A root, an intermediate certificate, and the request for a Pass Type ID certificate.
const AUTHORITY: &str = "
    new='openssl req -newkey rsa:2048 -nodes'
    $new -x509 -days 900 -subj /CN=Root -keyout root.key -out root.pem
    $new -subj /CN=Intermediate -keyout ca.key -out ca.csr
    echo basicConstraints=CA:TRUE >ca.ext
    openssl x509 -req -in ca.csr -CA root.pem -CAkey root.key -set_serial 1 -days 900 \
        -extfile ca.ext -out ca.pem
    $new -subj /UID=pass.net.example/CN=Tickets/OU=TEAM123456 -keyout own.key -out own.csr";

/// Unpacks and verifies `ticket.pkpass`. OpenSSL gets only the root, so the signature must have the
/// intermediate certificate.
const VERIFY: &str = r#"
python3 - <<END
import hashlib, json, zipfile
file = zipfile.ZipFile("ticket.pkpass")
assert all(entry.compress_type == zipfile.ZIP_DEFLATED for entry in file.infolist())
names = set(file.namelist()) - {"manifest.json", "signature"}
hashes = {name: hashlib.sha1(file.read(name)).hexdigest() for name in names}
assert hashes == json.loads(file.read("manifest.json"))
assert file.read("icon.png")[1:4] == b"PNG"
file.extractall()
END
openssl cms -verify -binary -inform DER -in signature -content manifest.json -CAfile root.pem >&2
openssl cms -cmsout -print -inform DER -in signature | grep -q signingTime
cat pass.json"#;

/// A folder with a chain like Apple's in `chain.pem`, and its key in `own.key`.
pub struct Chain(TempDir);

impl Chain {
    pub fn new() -> Self {
        let chain = Self(tempfile::tempdir().expect("a folder"));
        chain.run(AUTHORITY);
        chain.renew(365);
        chain
    }

    fn renew(&self, days: u32) {
        self.run(&format!(
            "openssl x509 -req -in own.csr -CA ca.pem -CAkey ca.key -set_serial 2 -days {days} \
             -out own.pem; cat own.pem ca.pem >new.pem; mv new.pem chain.pem"
        ));
    }

    /// The settings with which a node signs with it.
    pub fn environment(&self) -> Vec<(&'static str, String)> {
        vec![
            ("BOXOFFICE_WALLET__CERTIFICATE", self.path("chain.pem").display().to_string()),
            ("BOXOFFICE_WALLET__KEY", self.path("own.key").display().to_string()),
        ]
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Returns what a shell script prints.
    pub fn run(&self, script: &str) -> Vec<u8> {
        let output = Command::new("sh").args(["-ec", script]).current_dir(&self.0).output();
        let output = output.expect("a shell");
        assert!(output.status.success(), "{script}: {}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    }

    /// Saves the wallet file of the ticket at this path, verifies it, and returns its JSON.
    pub async fn download(&self, holder: &Client, ticket: &str) -> Value {
        let response = holder.request("GET", &format!("{ticket}.pkpass")).send().await;
        let response = response.expect("a response");
        assert_eq!(response.headers()["content-type"], "application/vnd.apple.pkpass");
        assert!(response.headers().contains_key("content-length"), "Safari needs it");
        let bytes = response.bytes().await.expect("a body");
        fs::write(self.path("ticket.pkpass"), bytes).expect("the file can be written");
        serde_json::from_slice(&self.run(VERIFY)).expect("JSON")
    }

    /// The reservation that KDE finds in the last download.
    fn extract(&self, extractor: &Path) -> Value {
        let found = self.run(&format!("{} ticket.pkpass", extractor.display()));
        serde_json::from_slice::<Value>(&found).expect("JSON")[0].take()
    }
}

fn find_extractor() -> Option<PathBuf> {
    let folders = fs::read_dir("/usr/lib").ok()?.flatten();
    let mut places = folders.flat_map(|folder| {
        [5, 6].map(|kf| folder.path().join(format!("libexec/kf{kf}/kitinerary-extractor")))
    });
    places.find(|place| place.is_file())
}

#[test]
#[ignore = "long campaign"]
fn files_that_cannot_sign_are_refused_with_the_reason() {
    if !has_program("openssl") {
        return skip("openssl", "install openssl");
    }
    let chain = Chain::new();
    chain.run(
        "openssl rsa -in own.key -traditional -out pkcs1.key
         openssl pkey -in own.key -aes128 -passout pass:secret -out locked.key
         cat ca.pem own.pem >reversed.pem; cat own.pem root.pem >other.pem",
    );
    for (certificate, key, expected) in [
        ("chain.pem", "own.key", "accepted"),
        ("chain.pem", "pkcs1.key", "accepted"),
        ("chain.pem", "ca.key", "does not match"),
        ("chain.pem", "locked.key", "an unencrypted RSA key"),
        ("own.pem", "own.key", "append that of CN=Intermediate"),
        ("other.pem", "own.key", "append that of CN=Intermediate"),
        ("reversed.pem", "own.key", "put the Pass Type ID certificate first"),
    ] {
        let files = KeyFiles { certificate: chain.path(certificate), key: chain.path(key) };
        let opened = WalletCertificate::open(files);
        let said = opened.map_or_else(|error| error.to_string(), |_| "accepted".into());
        assert!(said.contains(expected), "{certificate}, {key}: {said}");
    }
}

#[tokio::test]
#[ignore = "long campaign"]
async fn other_programs_accept_a_wallet_file_and_its_code_admits() {
    let has_tools = has_program("openssl") && has_program("python3");
    let Some(extractor) = find_extractor().filter(|_| has_tools) else {
        return skip("kitinerary", "install libkpimitinerary-bin, openssl and python3");
    };
    let chain = Chain::new();
    let options = Options { nodes: 1, environment: chain.environment(), ..Options::default() };
    let cluster = Cluster::start(options).expect("a cluster");
    let staff = cluster.client(1, Role::Coordinator);
    let start = at_second(SOON);
    let terms = Terms { name: "Tosca".into(), more: json!({"starts_at": start}), ..Terms::free(4) };
    let event = shop::put_on_sale(&staff, &terms).await;
    let (ada, email) = people::confirmed(&cluster, &cluster.anonymous_client(1), "ada").await;
    let ticket = path_of(&shop::buy(&ada, &event, 0).await);
    let shown = ada.get(&ticket).await.expect(200);
    assert_eq!(shown["has_wallet_file"], true);

    let first = chain.download(&ada, &ticket).await;
    assert_eq!(first["passTypeIdentifier"], "pass.net.example");
    assert_eq!(first["teamIdentifier"], "TEAM123456");
    assert_eq!(first["serialNumber"], shown["id"]);
    assert_eq!(first["barcodes"][0]["message"], shown["code"]);
    assert_eq!(first.get("expirationDate"), None);

    let _ = ada.post(&format!("{ticket}/reissue"), &json!({})).await.expect(204);
    let message = cluster.email_with(&email, "has a new QR code").await.expect("an e-mail");
    assert!(message.contains("add them again") && !message.contains("pkpass"), "{message}");
    assert_eq!(chain.download(&ada, &ticket).await["serialNumber"], first["serialNumber"]);
    let found = chain.extract(&extractor);
    assert_eq!(found["reservationFor"]["name"], "Tosca", "{found}");
    let moment = |text: &str| text.parse::<jiff::Timestamp>().expect("a moment");
    assert_eq!(found["reservationFor"]["startDate"].as_str().map(moment), Some(moment(&start)));
    let token = found["reservedTicket"]["ticketToken"].as_str();
    let code = token.and_then(|token| token.strip_prefix("qrCode:")).expect("a QR code");

    // The file from before a postponement admits. That from before the reissue does not.
    let later = json!({"starts_at": at_second(SOON + 600)});
    let _ = staff.post(&format!("/event/{event}/postpone"), &later).await.expect(200);
    let message = cluster.email_with(&email, "New date: Tosca").await.expect("an e-mail");
    assert!(message.contains("add them again"), "{message}");
    for (code, status) in [(&shown["code"], 409), (&json!(code), 200)] {
        let scan = json!({"code": code, "gate": "North", "nonce": new_key(), "event": event});
        let reply = staff.send(staff.request("POST", "/scan").json(&scan)).await;
        let _ = reply.expect("a response").expect(status);
    }

    let _ = cluster.client(1, Role::Admin).patch("/brand", &json!({"name": "Globe"})).await;
    let named = chain.download(&ada, &ticket).await;
    assert_eq!([&named["organizationName"], &named["logoText"]], ["Globe"; 2]);

    assert_eq!(staff.get(&format!("{ticket}.pkpass")).await.status, 404, "somebody else's");
    check_offered_and_void(&staff, &ada, &event).await;
    check_bundle(&staff, &chain, &ada).await;
    check_expiry(&cluster, &chain, &ada, &ticket).await;
}

/// The path of an order's first ticket.
fn path_of(order: &Value) -> String {
    format!("/user/ticket/{}", order["tickets"][0].as_str().expect("a ticket"))
}

async fn check_offered_and_void(staff: &Client, holder: &Client, event: &str) {
    let offered = path_of(&shop::buy(holder, event, 1).await);
    let _ = holder.post(&format!("{offered}/transfer"), &json!({"to": "bob@example.org"})).await;
    let order = shop::buy(holder, event, 2).await;
    let refund = format!("/order/{}/refund", shop::id(&order));
    let _ = staff.post(&refund, &json!({"reason": "Ill."})).await.expect(201);
    for (ticket, reason) in [(offered, "offered"), (path_of(&order), "void")] {
        let refusal = holder.get(&format!("{ticket}.pkpass")).await.problem(409, "wrong_state");
        assert_eq!(refusal["reason"], reason);
        assert_eq!(holder.get(&ticket).await.expect(200).get("has_wallet_file"), None);
    }
}

async fn check_bundle(staff: &Client, chain: &Chain, holder: &Client) {
    let season = Season::on_sale(staff).await;
    let own = path_of(&shop::buy(holder, &season.bundle, 0).await);
    assert_eq!(holder.get(&own).await.expect(200).get("has_wallet_file"), None);
    let of_date = format!("/user/ticket/{}", shop::id(&season.tickets(holder).await[0]));
    assert!(chain.download(holder, &of_date).await.to_string().contains("The Season"));
}

async fn check_expiry(cluster: &Cluster, chain: &Chain, holder: &Client, ticket: &str) {
    let operator = cluster.client(1, Role::Operator);
    let await_problem = async |words: &str, is_expected: bool| {
        shop::eventually(words, TIMEOUT, async || {
            let problems = operator.get("/status").await.expect(200)["problems"].to_string();
            (problems.contains(words) == is_expected).then_some(())
        })
        .await;
    };
    chain.renew(29);
    await_problem("wallet.certificate expires in 2", true).await;
    chain.download(holder, ticket).await;

    chain.renew(0);
    await_problem("no wallet files", true).await;
    cluster.stop(1).expect("the node stops");
    cluster.spawn(1).expect("the node starts");
    cluster.wait_ready().expect("the node is ready with an expired certificate");
    assert_eq!(holder.get(ticket).await.expect(200).get("has_wallet_file"), None);
    assert_eq!(holder.get(&format!("{ticket}.pkpass")).await.status, 404);

    chain.renew(31);
    await_problem("wallet_certificate", false).await;
    chain.download(holder, ticket).await;
}

//! Accounts: registration, log-in, links in e-mails. Apart from `shop`, only this file knows the
//! request bodies of these calls.

use boxoffice_ledger::command::Role;
use serde_json::{Value, json};

use crate::cluster::Cluster;
use crate::http::{Client, Reply, new_key};

/// The initial password of every account.
pub const PASSWORD: &str = "correct horse battery";

/// An account.
#[derive(Clone, Debug)]
pub struct Person {
    pub email: String,
    pub id: String,
}

/// A new e-mail address.
pub fn new_email(name: &str) -> String {
    format!("{name}-{}@example.com", new_key())
}

/// Creates an account.
pub async fn register(client: &Client, name: &str) -> Person {
    let email = new_email(name);
    let account = client
        .post("/user", &json!({"email": email, "name": name, "password": PASSWORD}))
        .await
        .expect(201);
    Person { id: crate::shop::id(&account), email }
}

/// Creates an account with the role of a coordinator, and logs in.
pub async fn organiser(cluster: &Cluster, node: u64) -> (Client, Person) {
    with_role(cluster, node, "coordinator").await
}

/// Creates an account with this role, and logs in.
pub async fn with_role(cluster: &Cluster, node: u64, role: &str) -> (Client, Person) {
    let visitor = cluster.anonymous_client(node);
    let person = register(&visitor, "olga").await;
    let admin = cluster.client(node, Role::Admin);
    let _ =
        admin.post(&format!("/user/{}/role", person.id), &json!({"role": role})).await.expect(200);
    (as_person(&visitor, &log_in(&visitor, &person.email, PASSWORD).await.expect(201)), person)
}

/// Logs in and requests a refresh token.
pub async fn log_in(client: &Client, email: &str, password: &str) -> Reply {
    client.post("/session", &json!({"email": email, "password": password, "refresh": true})).await
}

/// The same client with the access token of a log-in.
///
/// # Panics
/// When the response has no access token.
pub fn as_person(client: &Client, session: &Value) -> Client {
    client.with_token(
        session["access_token"].as_str().unwrap_or_else(|| panic!("no token in {session}")),
    )
}

/// The same client as a new guest with this e-mail address.
pub async fn guest(client: &Client, email: &str) -> Client {
    as_person(
        client,
        &client.post("/user/guest", &serde_json::json!({"email": email})).await.expect(201),
    )
}

/// The same client with a new account whose e-mail address is confirmed, and that address.
pub async fn confirmed(cluster: &Cluster, client: &Client, name: &str) -> (Client, String) {
    let email = register(client, name).await.email;
    let person = as_person(client, &log_in(client, &email, PASSWORD).await.expect(201));
    confirm(cluster, &person, &email).await;
    (person, email)
}

/// The cookie that identifies a known device after a log-in.
///
/// # Panics
/// When the response does not set it.
pub fn device(log_in: &Reply) -> String {
    let mut cookies = log_in
        .headers
        .get_all("set-cookie")
        .iter()
        .filter_map(|value| value.to_str().ok()?.split(';').next());
    cookies
        .rfind(|cookie| cookie.starts_with("boxoffice_device="))
        .expect("a cookie for the device")
        .to_owned()
}

/// Creates an account with a confirmed address, and without a session.
pub async fn register_confirmed(cluster: &Cluster, name: &str) -> Person {
    let (client, email) = confirmed(cluster, &cluster.anonymous_client(1), name).await;
    let id = crate::shop::id(&client.get("/user").await.expect(200));
    let _ = client.delete("/session").await.expect(204);
    Person { email, id }
}

/// Confirms an account's e-mail address, or changes it to a new one, with the link that is sent
/// there.
pub async fn confirm(cluster: &Cluster, person: &Client, email: &str) {
    // An earlier account with the address may have got a link, too.
    let links = || cluster.emails_to(email).into_iter().filter_map(|one| token(&one, "email"));
    let earlier = links().count();
    let asked = person
        .post("/user/email", &serde_json::json!({"email": email, "password": PASSWORD}))
        .await;
    assert_eq!(asked.status, 202, "{}", asked.text);
    let newest = async || (links().count() > earlier).then(|| links().next()).flatten();
    let token = crate::shop::eventually("the link", crate::http::TIMEOUT, newest).await;
    let _ =
        person.post("/user/email/confirm", &serde_json::json!({"token": token})).await.expect(200);
}

/// The token of the link that `boxoffice user admin-link` prints.
///
/// # Panics
/// When the command fails.
pub fn first_admin_token(cluster: &Cluster) -> String {
    let mut command = std::process::Command::new(crate::binary::boxoffice());
    let output = command
        .args(["user", "admin-link", "--config"])
        .arg(cluster.config(1))
        .output()
        .expect("the command runs");
    token(&String::from_utf8_lossy(&output.stdout), "claim")
        .unwrap_or_else(|| panic!("no link: {output:?}"))
}

/// Exchanges a refresh token.
pub async fn refresh(client: &Client, session: &Value) -> Reply {
    client.post("/session/refresh", &json!({"refresh_token": session["refresh_token"]})).await
}

/// The token of the link in the newest e-mail to an address. `kind` is the part of the URL before
/// it.
///
/// # Panics
/// When there is no e-mail with such a link.
pub async fn link(cluster: &Cluster, address: &str, kind: &str) -> String {
    let message = cluster
        .email_with(address, &format!("/#/{kind}/"))
        .await
        .unwrap_or_else(|error| panic!("{error}"));
    token(&message, kind).unwrap_or_else(|| panic!("no link to {kind} in {message}"))
}

/// The token of the first link of this kind in a text.
pub fn token(text: &str, kind: &str) -> Option<String> {
    let (_, rest) = text.split_once(&format!("/#/{kind}/"))?;
    Some(rest.split_whitespace().next()?.split('/').next()?.to_owned())
}

/// The code of a key from `POST /user/totp`, this many time steps from now.
pub fn totp_code(key: &Value, steps: u64) -> String {
    let generator =
        totp_rs::Totp::from_url(key["uri"].as_str().expect("a link")).expect("apps can read it");
    generator
        .generate(std::time::UNIX_EPOCH.elapsed().expect("it is past").as_secs() + 30 * steps)
        .to_string()
}

/// Sets up a second factor. Returns the session's new client, and the key.
pub async fn enrol(person: &Client) -> (Client, Value) {
    let key = person.post("/user/totp", &json!({"password": PASSWORD})).await.expect(200);
    (
        as_person(
            person,
            &person
                .post("/user/totp/confirm", &json!({"code": totp_code(&key, 0)}))
                .await
                .expect(200),
        ),
        key,
    )
}

//! "A CDN for media": every node serves an image that was uploaded at one of them, in smaller sizes
//! on request, even after that node is gone. The web page loads images only from the configured
//! host.

use std::io::Cursor;

use boxoffice_cluster_config::media::Media;
use boxoffice_ledger::command::Role;
use boxoffice_tests::cluster::{Cluster, Options};
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people;
use boxoffice_tests::shop::{self, Terms};
use image::{DynamicImage, ImageFormat, RgbImage};
use reqwest::Response;
use serde_json::{Value, json};

const CDN: &str = "https://cdn.example/pictures";

pub fn picture(width: u32, height: u32, format: ImageFormat) -> Vec<u8> {
    let pixels = RgbImage::from_fn(width, height, |x, y| image::Rgb([x as u8, y as u8, 128]));
    let mut bytes = Cursor::new(Vec::new());
    DynamicImage::from(pixels).write_to(&mut bytes, format).expect("it can be encoded");
    bytes.into_inner()
}

async fn upload(client: &Client, kind: &str, bytes: Vec<u8>) -> (u16, Value) {
    let response = client
        .request("POST", "/media")
        .header("Content-Type", kind)
        .body(bytes)
        .send()
        .await
        .expect("a response");
    (response.status().as_u16(), response.json().await.expect("JSON"))
}

/// Uploads an image. Repeats the request while too few nodes store their copy in time.
pub async fn uploaded(client: &Client, kind: &str, bytes: Vec<u8>) -> Value {
    shop::eventually("an image is taken", TIMEOUT, async || {
        let (status, stored) = upload(client, kind, bytes.clone()).await;
        assert!(matches!(status, 201 | 503 | 504), "{status} {stored}");
        (status == 201).then_some(stored)
    })
    .await
}

/// The response of a node. Repeats the request after server errors.
async fn get(cluster: &Cluster, node: u64, path: &str) -> Response {
    shop::eventually(&format!("node {node} answers {path}"), TIMEOUT, async || {
        let response =
            Client::at(&cluster.url(node)).request("GET", path).send().await.expect("a response");
        (response.status().as_u16() < 500).then_some(response)
    })
    .await
}

/// The width of an image that a node serves, and its media type.
pub async fn shown(cluster: &Cluster, node: u64, path: &str) -> (u32, String) {
    let response = get(cluster, node, path).await;
    assert_eq!(response.status().as_u16(), 200, "node {node}: {path}");
    let kind = response.headers()["content-type"].to_str().expect("text").to_owned();
    let bytes = response.bytes().await.expect("a body");
    (image::load_from_memory(&bytes).expect("an image").width(), kind)
}

/// Uploads that are not images, or have another format than they claim.
async fn lies_are_noticed(staff: &Client) {
    let (status, problem) =
        upload(staff, "image/png", b"<html><script>alert(1)</script></html>".to_vec()).await;
    assert_eq!((status, &problem["errors"][0]["code"]), (422, &json!("not_an_image")), "{problem}");
    let (status, problem) = upload(staff, "text/html", picture(8, 8, ImageFormat::Png)).await;
    assert_eq!((status, &problem["code"]), (415, &json!("unsupported_media_type")));

    // A header that claims 60,000 x 60,000 pixels, with a correct checksum.
    let mut bomb = picture(8, 8, ImageFormat::Png);
    bomb[16..33].copy_from_slice(&[0, 0, 0xea, 0x60, 0, 0, 0xea, 0x60, 8, 2, 0, 0, 0, 0, 0, 0, 0]);
    let sum = crc(&bomb[12..29]).to_be_bytes();
    bomb[29..33].copy_from_slice(&sum);
    let (status, problem) = upload(staff, "image/png", bomb).await;
    assert_eq!(
        (status, &problem["errors"][0]["code"]),
        (422, &json!("too_many_pixels")),
        "{problem}"
    );
    let stored = uploaded(staff, "image/png", picture(64, 32, ImageFormat::Jpeg)).await;
    assert_eq!(stored["media_type"], "image/jpeg", "what it is, is judged by its content");
}

/// The CRC-32 checksum of PNG.
fn crc(bytes: &[u8]) -> u32 {
    let step = |crc: u32, _| if crc & 1 == 1 { crc >> 1 ^ 0xedb8_8320 } else { crc >> 1 };
    !bytes.iter().fold(u32::MAX, |crc, byte| (0..8).fold(crc ^ u32::from(*byte), step))
}

#[tokio::test]
async fn an_image_survives_the_loss_of_its_first_node() {
    let media = Media { base_url: Some(CDN.into()), ..Media::default() };
    let cluster =
        Cluster::start(Options { media, ..Options::default() }).expect("the cluster starts");
    let staff = cluster.client(1, Role::Coordinator);
    lies_are_noticed(&staff).await;

    // Node 3 is down during the upload.
    cluster.kill(3);
    let stored = uploaded(&staff, "image/webp", picture(900, 450, ImageFormat::WebP)).await;
    assert_eq!(
        (&stored["width"], &stored["media_type"]),
        (&json!(900), &json!("image/jpeg")),
        "{stored}"
    );
    let id = stored["id"].as_str().expect("an id");
    let path = format!("/media/{id}");
    assert_eq!(stored["url"], format!("{CDN}{path}"));
    assert_eq!(shown(&cluster, 2, &path).await, (900, "image/jpeg".into()));
    cluster.spawn(3).expect("node 3 starts");
    cluster.wait_ready().expect("node 3 is ready");
    assert_eq!(
        shown(&cluster, 3, &format!("{path}?width=320")).await,
        (320, "image/jpeg".into()),
        "it gets what it lacks"
    );

    // An event can refer to the image, but not to one that does not exist.
    let more = json!({"images": [id]});
    let event = shop::put_on_sale(&staff, &Terms { more, ..Terms::free(5) }).await;
    let event = staff.get(&format!("/event/{event}")).await.expect(200);
    assert_eq!(event["images"], json!([{"id": id, "url": format!("{CDN}{path}")}]));
    let body = json!({"images": [format!("img_{}", "ab".repeat(32))]});
    let version = event["version"].as_u64().expect("a version");
    let own = format!("/event/{}", event["id"].as_str().expect("an id"));
    let change =
        staff.request("PATCH", &own).header("If-Match", format!("\"{version}\"")).json(&body);
    let problem = staff.send(change).await.expect("a response").body;
    assert_eq!(
        (&problem["errors"][0]["pointer"], &problem["errors"][0]["code"]),
        (&json!("/images/0"), &json!("no_such_image"))
    );
    let poster = get(&cluster, 2, event["poster"].as_str().expect("a poster")).await;
    assert_eq!(poster.headers()["content-type"], "image/svg+xml");

    // The page may load images only from the configured host.
    let page = get(&cluster, 2, "/").await;
    let policy = page.headers()["content-security-policy"].to_str().expect("text");
    assert!(policy.contains("img-src 'self' data: https://cdn.example;"), "{policy}");

    // The node that accepted the upload is killed. The others serve the image, and without a
    // majority they refuse uploads.
    cluster.kill(1);
    for node in [2, 3] {
        assert_eq!(shown(&cluster, node, &path).await.0, 900, "node {node}");
        assert_eq!(shown(&cluster, node, &format!("{path}?width=640")).await.0, 640, "node {node}");
    }
    let missing = get(&cluster, 2, &format!("/media/img_{}", "cd".repeat(32))).await;
    assert_eq!(missing.status().as_u16(), 404, "what nobody has is not found");
    let staff = cluster.client(2, Role::Coordinator);
    uploaded(&staff, "image/png", picture(40, 40, ImageFormat::Png)).await; // A majority is enough.
    cluster.kill(3);
    let refused =
        shop::eventually("an upload without a majority is refused", TIMEOUT, async || {
            let (status, problem) =
                upload(&staff, "image/png", picture(41, 41, ImageFormat::Png)).await;
            assert!(matches!(status, 503 | 504), "{status} {problem}");
            (problem["code"] == "no_quorum").then_some(problem)
        });
    assert_eq!(refused.await["status"], 503);
    assert_eq!(shown(&cluster, 2, &path).await.0, 900, "looking goes on");
}

#[tokio::test]
#[ignore = "long campaign"]
async fn the_brand_reaches_the_cached_pages_of_other_nodes_and_e_mails() {
    let environment = vec![("BOXOFFICE_MAIL__FROM", "tickets@example.net".into())];
    let options = Options { environment, ..Options::default() };
    let cluster = Cluster::start(options).expect("the cluster starts");
    let admin = cluster.client(1, Role::Admin);
    let event = shop::put_on_sale(&admin, &Terms::free(2)).await;
    let pages = [format!("/e/{event}"), format!("/event/{event}/wait"), "/sw.js".into()];
    let wait_for_pages = async |text: &str, is_shown: bool| {
        for path in &pages {
            shop::eventually(&format!("{path} follows the brand"), TIMEOUT, async || {
                let page = get(&cluster, 2, path).await.text().await.expect("text");
                (page.contains(text) == is_shown).then_some(())
            })
            .await;
        }
    };
    wait_for_pages("/static/brand-", false).await;

    let image = uploaded(&admin, "image/png", picture(80, 40, ImageFormat::Png)).await;
    let change = async |body: Value| {
        admin.send(admin.request("PATCH", "/brand").json(&body)).await.expect("a response")
    };
    for name in [" ", "two\nlines", &"x".repeat(61)] {
        change(json!({"name": name})).await.problem(422, "validation_failed");
    }
    let documents = ["/", &pages[0], &pages[1]];
    let wait_for_titles = async |name: &str| {
        for path in documents {
            shop::eventually(&format!("{path} is called {name}"), TIMEOUT, async || {
                let page = get(&cluster, 2, path).await.text().await.expect("text");
                page.contains(&format!("{name}</title>")).then_some(())
            })
            .await;
        }
    };
    wait_for_titles("boxoffice").await;
    for name in ["Rose", "Globe"] {
        assert_eq!(change(json!({"name": format!(" {name} ")})).await.expect(200)["name"], name);
        wait_for_titles(name).await;
    }
    let manifest = get(&cluster, 2, "/static/brand-0/manifest.json").await;
    assert!(manifest.text().await.expect("text").contains(r#""name":"Globe""#));

    change(json!({"color": "red"})).await.problem(422, "validation_failed");
    change(json!({"color": "#FFE600"})).await.expect(200);
    let brand = change(json!({"logo": image["id"]})).await.expect(200);
    let logo = brand["logo_url"].as_str().expect("a path");
    wait_for_pages(logo, true).await;
    assert_eq!(shown(&cluster, 2, logo).await, (240, "image/png".into()));
    let styles = get(&cluster, 2, &logo.replace("logo.png", "colors.css")).await;
    assert!(styles.text().await.expect("text").contains("--brand: #ffe600; --on-brand: #000000"));
    let outdated = get(&cluster, 2, "/static/brand-0/logo.png").await;
    assert_eq!(outdated.headers()["cache-control"], "no-store");

    let guest = people::guest(&cluster.anonymous_client(2), "fan@example.org").await;
    shop::buy(&guest, &event, 0).await;
    let message = cluster.email_to("fan@example.org").await.expect("the ticket");
    assert_eq!(message.matches("Content-Type: image/png").count(), 2, "the code and the logo");
    assert!(message.contains("From: Globe <"), "{message}");

    change(json!({"name": null, "color": null, "logo": null})).await.expect(200);
    wait_for_titles("boxoffice").await;
    wait_for_pages("/static/brand-", false).await;
}

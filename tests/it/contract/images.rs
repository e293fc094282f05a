//! The scripted calls of images: upload, use in an event, and the poster of an event without
//! images.

use std::io::Cursor;

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::Client;
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::{Value, json};

use super::ask::Ask;
use super::script::Script;

impl Script<'_, '_> {
    pub async fn images(&mut self, venue: &str) {
        let staff = self.coordinator.clone();
        let visitor = self.visitor.clone();
        let image = self.upload(&staff).await;
        for width in ["320", "1280"] {
            self.call(&visitor, "getMedia", &[("hash", &image), ("width", width)], Value::Null)
                .await;
        }

        let admin = self.cluster.client(1, Role::Admin);
        let brand = json!({"name": "Globe", "color": "#c8102e", "logo": image});
        self.call(&admin, "changeBrand", &[], brand).await;
        self.call(&visitor, "getBrand", &[], Value::Null).await;
        let none = json!({"name": null, "color": null, "logo": null});
        self.call(&admin, "changeBrand", &[], none).await;

        let terms = Terms { more: json!({"images": [image]}), ..Terms::free(40) };
        let event =
            id(&self.call(&staff, "createEvent", &[], shop::event_body(venue, &terms)).await);
        self.call(&visitor, "getEvent", &[("id", &event)], Value::Null).await;
        let tag = self.tag.clone();
        self.call(
            &staff,
            "changeEvent",
            &[("id", &event), ("If-Match", &tag)],
            json!({"images": []}),
        )
        .await;
        for id in ["getPoster", "getPosterPreview"] {
            self.call(&visitor, id, &[("id", &event)], Value::Null).await;
        }
    }

    /// Uploads a small image. Returns its id.
    async fn upload(&mut self, who: &Client) -> String {
        let mut bytes = Cursor::new(Vec::new());
        image::DynamicImage::new_rgb8(400, 20)
            .write_to(&mut bytes, image::ImageFormat::Png)
            .expect("it can be encoded");
        let operation = self.checker.rules.operation("uploadMedia");
        let mut ask = Ask::new(operation);
        ask.headers.push(("Content-Type".into(), "image/png".into()));
        ask.body = Some(bytes.into_inner());
        let response =
            self.checker.send_checked(who, operation, &ask).await.expect("well-formed HTTP");
        assert!(response.is_success(), "{} {}", response.status, response.json());
        let image = id(&response.json());
        self.pool.entry("img_".into()).or_default().push(image.clone());
        image
    }
}

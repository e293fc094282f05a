//! The change feed and webhooks.

use serde_json::json;

use crate::backend::Replayed;
use crate::change_message::ChangeOut;
use crate::error::Code::{ChangesGone, NotFound, VersionMismatch, WrongState};
use crate::json::{DeliveryOut, ListOut, ReplayBody, WebhookBody, WebhookOut, WebhookPatchBody};
use crate::openapi::operation::{Operation, delete, get, patch, post};
use crate::openapi::schemas::{SchemaOf, answer, body};

pub fn operations() -> Vec<Operation> {
    let mut all = vec![changes()];
    all.extend(webhooks());
    all
}

fn changes() -> Operation {
    let events: SchemaOf = |_| json!({"type": "string", "description": "The changes as server-sent events. `Last-Event-ID` resumes them."});
    get("/changes", "getChanges", "Read the change feed")
        .says(
            "One change per line. Coordinators see the changes of their own events, operators see all changes. The changes of each \
             group are in order. To continue, set `after` to the id of the last change of each group. A change can be delivered more \
             than once, always with the same id.",
        )
        .local()
        .answers(200, "The changes. `Link` leads to the next page.")
        .media("application/x-ndjson", answer::<ChangeOut>)
        .media("text/event-stream", events)
        .paged()
        .refused(&[ChangesGone, NotFound])
}

fn webhooks() -> Vec<Operation> {
    vec![
        post("/webhook", "createWebhook", "Create a webhook")
            .says(
                "Sends future changes to a URL, signed as specified by Standard Webhooks. Delivery is at least once, and in order for \
                 each event. Failed deliveries are retried for three days. The secret is returned only in this response.",
            )
            .takes(body::<WebhookBody>, json!({"url": "https://shop.example/changes", "types": ["order.confirmed"]}))
            .gives(201, "The webhook, with its secret.", answer::<WebhookOut>)
            .written()
            .located()
            .refused(&[NotFound, WrongState]),
        get("/webhook", "listWebhooks", "List webhooks").gives(200, "The webhooks.", answer::<ListOut<WebhookOut>>).read(),
        get("/webhook/{id}", "getWebhook", "Retrieve a webhook").gives(200, "The webhook.", answer::<WebhookOut>).read(),
        patch("/webhook/{id}", "changeWebhook", "Update a webhook")
            .says("`active: true` also resumes a webhook that was disabled after three days of failures.")
            .takes(body::<WebhookPatchBody>, json!({"active": false}))
            .gives(200, "The webhook.", answer::<WebhookOut>)
            .written()
            .refused(&[VersionMismatch]),
        delete("/webhook/{id}", "deleteWebhook", "Delete a webhook")
            .answers(204, "The webhook is deleted.")
            .with("Boxoffice-Revision", true),
        post("/webhook/{id}/rotate", "rotateWebhook", "Rotate the secret of a webhook")
            .says("For one day, messages are also signed with the previous secret. The new secret is returned only in this response.")
            .gives(200, "The webhook, with its secret.", answer::<WebhookOut>)
            .written(),
        post("/webhook/{id}/test", "testWebhook", "Send a test message").gives(200, "The result.", answer::<Replayed>),
        post("/webhook/{id}/replay", "replayWebhook", "Resend changes")
            .says("`after` resends all changes of a group after this one. `change` resends one change immediately.")
            .takes(body::<ReplayBody>, json!({"after": "chg_3_81263_0"}))
            .gives(200, "The result.", answer::<Replayed>)
            .refused(&[ChangesGone]),
        get("/webhook/{id}/delivery", "listDeliveries", "List the deliveries of a webhook")
            .gives(200, "The latest deliveries, newest first.", answer::<ListOut<DeliveryOut>>)
            .read(),
    ]
}

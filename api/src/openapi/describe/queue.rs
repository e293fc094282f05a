//! Queues and waiting lists.

use serde_json::json;

use crate::backend::QueueProof;
use crate::error::Code::{
    AdmissionRequired, EmailUnconfirmed, Forbidden, JoinAgain, LimitReached, NotYourTurn, PaymentInProgress, Restoring, SaleNotOn,
    WrongState,
};
use crate::json::{
    BeaconBody, BypassBody, ListOut, QueueBody, QueueCodeOut, QueueDrawOut, QueueEntryOut, QueueOut, QueuePassBody, QueuePassOut,
    QueuePlaceOut, QueueReasonBody, QueueSessionOut, QueueStatusOut, WaitlistBody, WaitlistEntryOut,
};
use crate::openapi::operation::{Operation, delete, get, post};
use crate::openapi::schemas::{SchemaOf, answer, body};

const PASS: &[(&str, bool, &str)] = &[("Boxoffice-Pass", true, "The pass from POST /event/{id}/queue/pass.")];

pub fn operations() -> Vec<Operation> {
    let mut all = people();
    all.extend(pages());
    all.extend(draw());
    all.extend(staff());
    all.extend(waitlist());
    all
}

fn people() -> Vec<Operation> {
    vec![
        get("/event/{id}/queue", "getQueue", "Retrieve the state of a queue")
            .says(
                "The response is the same for everyone, changes at most once per second, and is signed. Poll it, and enter when your \
                 position is below `threshold`.",
            )
            .local()
            .gives(200, "The queue.", answer::<QueueOut>)
            .tagged(),
        post("/event/{id}/queue/pass", "createQueuePass", "Prove who you are")
            .says(
                "Returns a pass, which the client keeps. The proof is one of these, if the queue accepts it: the caller's account \
                 (without a body), `email`, `work` or `partner`. With `email` alone, a code is mailed to the address; repeat the \
                 request with this `code`. The same person always gets the same place in the queue.",
            )
            .takes(body::<QueuePassBody>, json!({"email": "ada@example.com"}))
            .gives(200, "The pass.", answer::<QueuePassOut>)
            .gives(202, "The code is mailed.", answer::<QueueCodeOut>)
            .refused(&[EmailUnconfirmed, Forbidden]),
        post("/event/{id}/queue", "joinQueue", "Join a queue")
            .says("Anyone who is in the queue gets their place again, so the request can be repeated.")
            .header(PASS)
            .gives(200, "The place in the queue.", answer::<QueuePlaceOut>)
            .refused(&[SaleNotOn, WrongState]),
        post("/event/{id}/queue/enter", "enterQueue", "Enter from a queue")
            .says(
                "Starts the time in which the caller can hold seats, and returns a pass for these holds. The request can be repeated, also \
                 from another device. With a pass for an e-mail address, the caller's account must have this address.",
            )
            .header(PASS)
            .gives(200, "The session.", answer::<QueueSessionOut>)
            .refused(&[NotYourTurn, JoinAgain, SaleNotOn, WrongState, AdmissionRequired]),
    ]
}

fn pages() -> Vec<Operation> {
    let html: SchemaOf = |_| json!({"type": "string", "contentMediaType": "text/html"});
    vec![
        get("/event/{id}/wait", "getWaitingPage", "Open the waiting page")
            .says(
                "The document is the same for everyone and all events, so that caches can serve it. A link can contain a proof of identity \
                 behind `#`: `email` and `code`, or `name` and `signature` of a partner.",
            )
            .local()
            .answers(200, "The web page.")
            .media("text/html", html)
            .packed()
            .tagged(),
        get("/event/{id}/wait/plain", "getPlainWaitingPage", "Open the waiting page for browsers without JavaScript")
            .says("A cookie identifies the person. The page reloads itself.")
            .local()
            .answers(200, "The web page.")
            .media("text/html", html),
        post("/event/{id}/wait/plain", "joinOnWaitingPage", "Join a queue without JavaScript")
            .says("The form of the waiting page, with `email` and `code`. Programs should use POST /event/{id}/queue.")
            .uploads(&["application/x-www-form-urlencoded"])
            .answers(200, "The web page.")
            .media("text/html", html),
    ]
}

fn draw() -> Vec<Operation> {
    let ids: SchemaOf = |_| json!({"type": "string", "description": "16 bytes for each id."});
    vec![
        get("/event/{id}/queue/draw", "getQueueDraw", "Retrieve the terms and the draw of a queue")
            .says("With the join list, everyone can recompute the position of everyone from this.")
            .local()
            .gives(200, "The terms and the draw.", answer::<QueueDrawOut>),
        get("/event/{id}/queue/tile/{tile}", "getQueueTile", "Retrieve a part of the join list")
            .says("The ids of 65,536 people, in the order in which they joined. The last tile has fewer.")
            .local()
            .answers(200, "The ids.")
            .media("application/octet-stream", ids),
        get("/event/{id}/queue/proof/{number}", "getQueueProof", "Retrieve the proof for a place in the join list")
            .says(
                "Leads from the person with this number to the root, as in RFC 9162. Once early joining has ended, the proof for someone \
                 who joined early is about the list at that time.",
            )
            .local()
            .gives(200, "The proof.", answer::<QueueProof>),
        get("/event/{id}/queue/entry", "listQueueEntries", "List the people who entered")
            .says("In order, with the threshold at that moment, so that everyone can check that nobody entered too early.")
            .gives(200, "A page of entries.", answer::<ListOut<QueueEntryOut>>)
            .read()
            .paged(),
    ]
}

fn staff() -> Vec<Operation> {
    let controls = [
        ("/event/{id}/queue/pause", "pauseQueue", "Pause a queue", "Nobody enters. People who have entered can hold seats and pay."),
        ("/event/{id}/queue/resume", "resumeQueue", "Resume a paused queue", ""),
        ("/event/{id}/queue/drain", "drainQueue", "Let everyone enter", "Cannot be undone."),
    ];
    let described = controls.map(|(path, id, summary, text)| {
        post(path, id, summary)
            .says(text)
            .takes(body::<QueueReasonBody>, json!({"reason": "The doors open in five minutes."}))
            .answers(204, "Done.")
            .written()
            .refused(&[WrongState])
    });
    let mut all = vec![
        post("/event/{id}/queue/create", "createQueue", "Create a queue")
            .says("From then on, only people who entered from the queue can hold seats. Existing holds stay.")
            .takes(body::<QueueBody>, json!({"closes_at": "2031-04-01T09:50:00+02:00", "active_max": 20_000, "rate_max": 1_000}))
            .gives(201, "The terms of the queue.", answer::<QueueDrawOut>)
            .written()
            .located()
            .refused(&[SaleNotOn, WrongState]),
    ];
    all.extend(described);
    all.extend([
        post("/event/{id}/queue/bypass", "bypassQueue", "Let a person bypass the queue")
            .says(
                "For people who cannot wait or be quick. They have three times the usual session, and get the code for their pass by \
                 e-mail.",
            )
            .takes(body::<BypassBody>, json!({"email": "ada@example.com", "reason": "Needs an assistant."}))
            .answers(204, "The person can join and enter at once.")
            .written()
            .refused(&[WrongState]),
        post("/event/{id}/queue/beacon", "enterQueueBeacon", "Enter the value of the public beacon")
            .says(
                "Performs the draw. Use the first value that was published at least 60 seconds after early joining was closed. The nodes \
                 fetch the value of `drand quicknet` themselves, so it is only needed if `beacon_late` says so. It is the `randomness` at \
                 `beacon_url`.",
            )
            .takes(body::<BeaconBody>, json!({"value": "07ab"}))
            .answers(204, "The draw is done.")
            .written()
            .refused(&[WrongState]),
        get("/event/{id}/queue/status", "getQueueStatus", "Retrieve a queue as staff see it")
            .gives(200, "Numbers of people, and the key for partners.", answer::<QueueStatusOut>)
            .read(),
    ]);
    all
}

fn waitlist() -> Vec<Operation> {
    vec![
        post("/event/{id}/waitlist", "joinWaitlist", "Join the waiting list of an event")
            .says(
                "For buyers who find nothing on sale. Seats that come back are held for 30 minutes for the first person on the list who \
                 can use them. They get an e-mail, and can pay this hold like any other. If the event has a queue, its positions are the \
                 order, and people without one follow. As long as seats are on sale, only people who entered from the queue can join. \
                 Anyone who is on the list can join again to change the number of seats or the price, and keeps their place.",
            )
            .header(&[("Boxoffice-Pass", false, "The pass from POST /event/{id}/queue/pass, for the caller's position in the queue.")])
            .takes(body::<WaitlistBody>, json!({"quantity": 2, "max_price": 5000}))
            .gives(200, "The caller's entry in the list.", answer::<WaitlistEntryOut>)
            .written()
            .refused(&[AdmissionRequired, LimitReached, SaleNotOn, Restoring, WrongState]),
        get("/event/{id}/waitlist", "getWaitlistEntry", "Retrieve the caller's entry in a waiting list")
            .gives(200, "The entry, with the seats that are held for the caller.", answer::<WaitlistEntryOut>)
            .read(),
        delete("/event/{id}/waitlist", "leaveWaitlist", "Leave a waiting list")
            .says("Releases the seats that are held for the caller.")
            .answers(204, "The caller is not on the list any more.")
            .with("Boxoffice-Revision", true)
            .refused(&[PaymentInProgress, WrongState]),
        get("/user/waitlist", "listWaitlists", "List the caller's waiting lists")
            .says("Events whose sale is over are left out, unless seats are held for the caller.")
            .gives(200, "The caller's entries.", answer::<ListOut<WaitlistEntryOut>>),
    ]
}

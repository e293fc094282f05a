//! The scripted calls of promo codes, allocations, prices, guests, queues and waiting lists.

use boxoffice_ledger::command::Role;
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{self, PASSWORD, as_person, new_email, token};
use boxoffice_tests::queue;
use boxoffice_tests::shop::{self, Terms, id};
use serde_json::{Value, json};

use super::ask::Ask;
use super::script::Script;
use crate::booking::reservation_links::token_of;
use crate::bundles::Season;
use crate::tickets::scan::at_second;

const SEATS: u32 = 40;

impl Script<'_, '_> {
    async fn send_list(
        &mut self,
        staff: &Client,
        id: &str,
        parameters: &[(&str, &str)],
        file: &[u8],
    ) -> Value {
        let operation = self.checker.rules.operation(id);
        let mut ask = Ask::new(operation);
        for (name, text) in parameters {
            let known = operation.parameters.iter().find(|parameter| parameter["name"] == *name);
            ask.put(known.expect("a parameter"), text);
        }
        ask.headers.push(("Content-Type".into(), "text/csv".into()));
        ask.body = Some(file.to_vec());
        let response =
            self.checker.send_checked(staff, operation, &ask).await.expect("well-formed HTTP");
        assert!(response.is_success(), "{id}: {}", response.json());
        response.json()
    }

    /// Imports into a date, and a list of subscribers for its bundle.
    async fn move_in(&mut self, Season { staff, dates, bundle }: &Season) {
        let file = b"order,status,email,name,row,seat,price,code\n\
            A1,paid,a@example.org,Ada,1,7,39,old-1\nA2,canceled,,,1,8,39,\n";
        self.send_list(staff, "previewOrderList", &[], file).await;
        let path = [("id", dates[0].as_str()), ("dry_run", "false")];
        assert_eq!(self.send_list(staff, "importOrders", &path, file).await["added"], 1);
        let later = b"order,row,seat,price\nA3,1,8,39\n";
        let lacking = self.send_list(staff, "importOrders", &path[..1], later).await;
        assert_eq!(lacking["missing_count"], 1);
        for operation in [
            "countImportedBuyers",
            "mailImportedTickets",
            "recordImportedDebtsPaid",
            "getReport",
            "listDoorTickets",
        ] {
            self.call(staff, operation, &path[..1], Value::Null).await;
        }
        let list = b"name,row,seat\nAda,1,2\nBob,1,8\n";
        let renewals = self.send_list(staff, "renewListed", &[("id", bundle)], list).await;
        assert_eq!([&renewals["reserved"], &renewals["skipped_count"]], [1, 1]);
    }

    /// A bundle with the loan of a date, a subscriber's tickets, and their renewal.
    pub async fn bundles(&mut self) {
        let season = Season::on_sale(&self.coordinator).await;
        let Season { staff, dates, bundle } = &season;
        let visitor = self.visitor.clone();
        let (ada, _) = people::confirmed(self.cluster, &visitor, "ada").await;
        let order = id(&shop::buy(&ada, bundle, 0).await);
        let ticket = id(&season.tickets(&ada).await[1]);
        self.call(staff, "giveBack", &[("id", bundle)], json!({"seats": [3]})).await;
        for (operation, event) in [("getBundle", bundle), ("listLoans", &dates[0])] {
            self.call(staff, operation, &[("id", event)], Value::Null).await;
            self.call(staff, "getEvent", &[("id", event)], Value::Null).await;
        }
        self.call(&visitor, "listLentPlaces", &[("id", &dates[0])], Value::Null).await;
        let _ = shop::change(staff, &dates[2], &json!({"min_age": 18})).await.expect(200);
        self.call(staff, "listDifferences", &[("id", bundle)], Value::Null).await;

        let all_dates = [("id", ticket.as_str()), ("all_dates", "true")];
        self.call(staff, "replaceCode", &all_dates[..1], Value::Null).await;
        self.call(staff, "replaceCode", &all_dates, Value::Null).await;
        self.call(&ada, "offerTicket", &all_dates, json!({"to": new_email("bob")})).await;
        self.call(&ada, "withdrawOffer", &all_dates, Value::Null).await;
        self.call(staff, "refundOrder", &[("id", &order)], json!({"dates": [dates[1]]})).await;

        let next = Season::on_sale(staff).await;
        self.move_in(&next).await;
        let next = next.bundle;
        let path = [("id", next.as_str())];
        self.call(staff, "previewRenewals", &[path[0], ("from", bundle)], Value::Null).await;
        let renewals = json!({"from": bundle, "expires_at": at_second(1_800)});
        self.call(staff, "renewBundle", &path, renewals).await;
        let list = self.call(staff, "listReservations", &path, Value::Null).await;
        let token = token_of(&list["data"][0]);
        self.call(&visitor, "lookUpReservation", &path, json!({"token": token})).await;
        self.call(&ada, "createHold", &path, json!({"reservation_link": token, "seats": [0]}))
            .await;
    }

    /// Promo codes and allocations of an event, and holds with a code.
    pub async fn promos(&mut self, venue: &str) {
        let staff = self.coordinator.clone();
        let buyer = self.buyer.clone();
        let event = self.on_sale(venue, Terms::free(SEATS).priced(1000)).await;
        let path = [("id", event.as_str())];
        let aside = json!({"name": "Fans", "action": "add", "seats": [4, 5, 6]});
        self.call(&staff, "allocate", &path, aside).await;
        self.call(&staff, "listAllocations", &path, Value::Null).await;
        for code in [
            json!({"code": "TENTH", "percent_bps": 1000, "uses_max": 500}),
            json!({"code": "FANS", "allocation": "Fans"}),
            json!({"code": "CLUB", "personal": true}),
        ] {
            self.call(&staff, "createPromo", &path, code).await;
        }
        self.call(&staff, "listPromos", &path, Value::Null).await;
        let personal = [path[0], ("promo", "CLUB")];
        self.call(&staff, "createMemberLinks", &personal, json!({"members": ["ada"]})).await;
        let members = b"Name;E-mail\nJ\xF6rg;joerg@example.org";
        assert_eq!(self.send_list(&staff, "previewMemberList", &[], members).await["column"], 2);
        self.call(&buyer, "getCode", &[path[0], ("code", "FANS")], Value::Null).await;
        let code = [path[0], ("promo", "TENTH")];
        self.call(&buyer, "createHold", &path, json!({"seats": [1], "promo": "TENTH"})).await;
        self.call(&buyer, "createHold", &path, json!({"best": {"quantity": 1}, "promo": "FANS"}))
            .await;
        self.call(&staff, "copyPromo", &code, json!({"codes": ["tenth-a", "tenth-b"]})).await;
        self.call(&staff, "getPromo", &code, Value::Null).await;
        self.call(
            &staff,
            "changePromo",
            &code,
            json!({"active": false, "uses_max": null, "tickets_max": 9}),
        )
        .await;
        self.call(&staff, "getPromo", &code, Value::Null).await;
    }

    /// An event with tiers, and then with scarcity: reads, changes and previews its prices.
    pub async fn prices(&mut self, venue: &str) {
        let staff = self.coordinator.clone();
        let visitor = self.visitor.clone();
        let until = dated("YYYY-04-01T10:00:00Z");
        let early = json!({"name": "Early bird", "places": 1, "until": until, "price": 1000});
        let tiers = json!([{"type": "tiers", "tiers": [early, {"price": 1200}]}]);
        let event = self
            .on_sale(
                venue,
                Terms { more: json!({"pricing": tiers}), ..Terms::free(SEATS).priced(1000) },
            )
            .await;
        let path = [("id", event.as_str())];
        let buyer = self.buyer.clone();
        self.call(&buyer, "createHold", &path, json!({"seats": [1], "expect_total": 1000})).await;
        self.call(&visitor, "getPrices", &path, Value::Null).await;
        let change = json!({
            "level": 0,
            "policy": {"type": "fixed"},
            "reason": "The rest stays at this price.",
        });
        self.call(&staff, "changePrice", &path, change).await;
        let policy = json!({"type": "scarcity", "floor": 800, "ceiling": 1200});
        let change = json!({"level": 0, "price": 1000, "policy": policy, "reason": "Slow sales."});
        self.call(&staff, "changePrice", &path, change).await;
        self.call(&staff, "previewPrices", &path, json!({"level": 0, "pace": "popular"})).await;
        self.call(&visitor, "listPriceChanges", &path, Value::Null).await;
        let sales = json!([
            {"at": dated("YYYY-03-01T10:00:00Z"), "sold": 0},
            {"at": dated("YYYY-03-02T10:00:00Z"), "sold": 2},
        ]);
        self.call(&staff, "previewPrices", &path, json!({"level": 0, "sales": sales})).await;
        self.call(&visitor, "getSeats", &path, Value::Null).await;
    }

    /// Guests: one becomes an account, and two are erased.
    pub async fn guests(&mut self, venue: &str) {
        let visitor = self.visitor.clone();
        let event = self.on_sale(venue, Terms::free(SEATS)).await;
        let link = self.guest(&event, &new_email("gus")).await;
        self.call(&visitor, "openGuestLink", &[], json!({"token": link})).await;
        self.call(&visitor, "claimGuest", &[], json!({"token": link, "password": PASSWORD})).await;

        // A guest can be erased once the refund of their tickets has reached their account.
        let cluster = self.cluster;
        let email = new_email("lea");
        let order = self.order(&people::guest(&visitor, &email).await, &event).await;
        let link = json!({"token": people::link(cluster, &email, "guest").await});
        let staff = self.coordinator.clone();
        self.call(&staff, "refundOrder", &[("id", &id(&order))], json!({})).await;
        let operation = self.checker.rules.operation("eraseGuestByLink");
        let mut ask = Ask::new(operation);
        ask.body = Some(link.to_string().into_bytes());
        shop::eventually("the erasure", TIMEOUT, async || {
            let response = self.checker.send_checked(&visitor, operation, &ask).await;
            response.expect("well-formed HTTP").is_success().then_some(())
        })
        .await;
        let idle = self.call(&visitor, "openGuest", &[], json!({"email": new_email("ida")})).await;
        let admin = cluster.client(1, Role::Admin);
        self.call(&admin, "eraseGuest", &[("id", &id(&idle["user"]))], Value::Null).await;
    }

    /// Buys as a guest. Returns the token from the e-mailed link.
    async fn guest(&mut self, event: &str, email: &str) -> String {
        let visitor = self.visitor.clone();
        let session = self.call(&visitor, "openGuest", &[], json!({"email": email})).await;
        let guest = as_person(&visitor, &session);
        self.order(&guest, event).await;
        let cluster = self.cluster;
        shop::eventually("the e-mail with the link", TIMEOUT, async || {
            token(&cluster.email_to(email).await.ok()?, "guest")
        })
        .await
    }

    /// The queue of an event: somebody joins, enters, and holds a seat.
    pub async fn queues(&mut self, venue: &str) {
        let staff = self.coordinator.clone();
        let visitor = self.visitor.clone();
        let buyer = self.buyer.clone();
        let event = self.on_sale(venue, Terms::free(SEATS)).await;
        let path = [("id", event.as_str())];
        let terms = json!({
            "closes_at": dated("YYYY-04-01T09:50:00Z"),
            "identities": ["mail", "partner"],
            "active_max": 100,
            "rate_max": 10,
        });
        self.call(&staff, "createQueue", &path, terms).await;
        let status = self.call(&staff, "getQueueStatus", &path, Value::Null).await;
        let proof = queue::proof(status["partner_key"].as_str().expect("a key"), "fan 17");
        let pass = self.call(&visitor, "createQueuePass", &path, proof).await;
        let pass = [path[0], ("Boxoffice-Pass", pass["pass"].as_str().expect("a pass"))];
        self.call(&visitor, "joinQueue", &pass, Value::Null).await;
        self.call(&visitor, "getQueueTile", &[path[0], ("tile", "0")], Value::Null).await;
        self.call(&visitor, "getQueueProof", &[path[0], ("number", "0")], Value::Null).await;
        let reason = json!({"reason": "There are enough seats."});
        self.call(&staff, "changeQueue", &path, json!({"rate_max": 500})).await;
        for step in ["pauseQueue", "resumeQueue", "drainQueue"] {
            self.call(&staff, step, &path, reason.clone()).await;
        }
        self.call(
            &staff,
            "bypassQueue",
            &path,
            json!({"email": new_email("ida"), "reason": "Needs an assistant."}),
        )
        .await;
        let session = self.call(&buyer, "enterQueue", &pass, Value::Null).await;
        let session = [path[0], ("Boxoffice-Pass", session["pass"].as_str().expect("a pass"))];
        self.call(&buyer, "createHold", &session, json!({"best": {"quantity": 1}})).await;
        let inside = self.call(&staff, "listQueueInside", &path, Value::Null).await;
        self.call(
            &staff,
            "voidQueuePlaces",
            &path,
            json!({"people": [inside["data"][0]["person"]], "reason": "A bot."}),
        )
        .await;
        for seen in [
            "getQueue",
            "getQueueDraw",
            "listQueueEntries",
            "getWaitingPage",
            "getPlainWaitingPage",
            "joinOnWaitingPage",
        ] {
            self.call(&visitor, seen, &path, Value::Null).await;
        }
        self.call(&staff, "removeQueue", &path, Value::Null).await;
    }

    /// The waiting list of an event: somebody joins, is offered seats, and leaves.
    pub async fn waitlists(&mut self, venue: &str) {
        let buyer = self.buyer.clone();
        let fan = self.cluster.client(1, Role::Customer);
        let event = self.on_sale(venue, Terms::free(SEATS)).await;
        let path = [("id", event.as_str())];
        let seats: Vec<u32> = (0..SEATS).collect();
        let hold = id(&self.call(&buyer, "createHold", &path, json!({"seats": seats})).await);
        self.call(&fan, "joinWaitlist", &path, json!({"quantity": 2})).await;
        let tout = self.cluster.new_token(Role::Customer);
        let staff = self.cluster.client(1, Role::Coordinator);
        self.call(&fan.with_token(&tout.token), "joinWaitlist", &path, json!({"quantity": 1}))
            .await;
        self.call(&staff, "removeWaitingBuyer", &[path[0], ("user", &tout.user)], Value::Null)
            .await;
        self.call(&buyer, "releaseHold", &[path[0], ("hold", &hold)], Value::Null).await;
        self.call(&fan, "getWaitlistEntry", &path, Value::Null).await;
        self.call(&fan, "listWaitlists", &[], Value::Null).await;
        self.call(&fan, "leaveWaitlist", &path, Value::Null).await;
    }

    async fn on_sale(&mut self, venue: &str, terms: Terms) -> String {
        let staff = self.coordinator.clone();
        id(&self.call(&staff, "createEvent", &[], shop::event_body(venue, &terms)).await)
    }
}

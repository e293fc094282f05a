//! The scripted calls of an organiser's evening: drafts, the box office, sales records and
//! stewards.

use boxoffice_ledger::command::Role;
use boxoffice_tests::http::TIMEOUT;
use boxoffice_tests::people::new_email;
use boxoffice_tests::shop::{self, id};
use serde_json::{Value, json};

use super::script::Script;
use crate::tickets::scan::at_second;

impl Script<'_, '_> {
    pub async fn console(&mut self) {
        let staff = self.coordinator.clone();
        let layout =
            self.call(&staff, "createLayout", &[], json!({"standing": {"capacity": 2}})).await;
        let mut body = json!({
            "name": "Club Night",
            "starts_at": shop::in_an_hour(),
            "currency": "EUR",
            "prices": 2000,
            "plan": layout["id"],
            "venue": {"name": "Cellar", "city": "Bern", "time_zone": "Europe/Zurich"},
            "draft": true,
            "series": "club",
            "tax_ppm": 190_000,
            "ticket_types": [{"name": "Child", "percent_bps": 5000, "gate_note": "Under 14"}],
        });
        let draft = id(&self.call(&staff, "createEvent", &[], body.clone()).await);
        self.call(&staff, "listManagedEvents", &[], Value::Null).await;
        self.call(&staff, "deleteDraft", &[("id", &draft)], Value::Null).await;
        body["draft"] = false.into();
        let event = id(&self.call(&staff, "createEvent", &[], body).await);
        let path = [("id", event.as_str())];
        self.call(&staff, "setCapacity", &path, json!({"capacity": 3})).await;
        let first = id(&self
            .call(&staff, "createHold", &path, json!({"best": {"quantity": 3}, "in_person": true}))
            .await);
        let reservation = [path[0], ("hold", first.as_str())];
        let places = |count: u32| json!([{"area": 0, "quantity": count}]);
        let caller = json!({"name": "Ida M\u{fc}ller", "expires_at": at_second(1_800)});
        self.call(&staff, "createReservation", &reservation, caller).await;
        let later = json!({"expires_at": at_second(2_400)});
        self.call(&staff, "extendReservation", &reservation, later).await;
        assert_eq!(
            id(&self
                .call(&staff, "listReservations", &[path[0], ("q", "mueller")], Value::Null)
                .await["data"][0]),
            first
        );
        self.call(&staff, "releaseReservation", &reservation, json!({"areas": places(1)})).await;
        let hold = id(&self
            .call(&staff, "createHold", &path, json!({"areas": places(2), "reservation": first}))
            .await);
        let hold = [path[0], ("hold", hold.as_str())];
        self.call(&staff, "setTicketTypes", &hold, json!({"ticket_types": [null, "Child"]})).await;
        let order = self
            .call(
                &staff,
                "payHold",
                &hold,
                json!({"in_person": "cash", "name": "Ida", "email": new_email("ida")}),
            )
            .await;
        let ticket = order["tickets"][1].clone();
        let order = id(&order);
        self.call(&staff, "searchOrders", &[("q", &order)], Value::Null).await;
        self.call(&staff, "printOrder", &[("id", &order)], Value::Null).await;
        let resend = async || {
            (staff.post(&format!("/order/{order}/resend"), &json!({})).await.status == 202)
                .then_some(())
        };
        shop::eventually("the order reaches its buyer", TIMEOUT, resend).await;
        self.call(&staff, "resendOrder", &[("id", &order)], Value::Null).await;

        let token =
            self.call(&staff, "createGateToken", &[path[0], ("name", "North")], Value::Null).await;
        let steward = staff.with_token(token["token"].as_str().expect("a token"));
        self.call(
            &steward,
            "scanTicket",
            &[],
            json!({"ticket": ticket, "event": event, "gate": "North", "nonce": "console"}),
        )
        .await;
        self.call(&steward, "listDoorTickets", &path, Value::Null).await;
        let of_ticket = [("id", ticket.as_str().expect("an id"))];
        self.call(&staff, "getEventTicket", &of_ticket, Value::Null).await;
        self.call(&staff, "getTakings", &[], Value::Null).await;
        self.call(&staff, "getJournal", &[], Value::Null).await;
        for read in [
            "listEventOrders",
            "listEventTickets",
            "getReport",
            "getShares",
            "getOffSale",
            "listWaitingBuyers",
            "getSale",
        ] {
            self.call(&staff, read, &path, Value::Null).await;
        }
        let admin = self.cluster.client(1, Role::Admin);
        for export in ["exportTickets", "exportMovements", "exportCapacities"] {
            self.call(&admin, export, &path, Value::Null).await;
        }
        self.call(&admin, "exportCustomers", &[], Value::Null).await;
        self.call(&steward, "undoScan", &path, json!({"ticket": ticket, "gate": "North"})).await;

        let gate = [("key", "club"), ("name", "South")];
        let known = self.call(&steward, "getGate", &path, Value::Null).await;
        let body = json!({"name": "South", "sections": [known["sections"][0]["name"]]});
        self.call(&staff, "setSeriesGate", &gate[..1], body).await;
        self.call(&staff, "createSeriesGateToken", &gate, Value::Null).await;
        self.call(&staff, "getSeriesGate", &gate[..1], Value::Null).await;
        self.call(&staff, "getScanReport", &path, Value::Null).await;
        self.call(&staff, "closeSeriesGate", &gate, Value::Null).await;
    }
}

//! The scripted calls of accounts: the first admin, registration, sessions, API keys, roles; and of
//! a node's status.

use boxoffice_ledger::command::Role;
use boxoffice_tests::dates::dated;
use boxoffice_tests::http::{Client, TIMEOUT};
use boxoffice_tests::people::{
    PASSWORD, as_person, first_admin_token, link, new_email, token, totp_code, with_role,
};
use boxoffice_tests::shop::{self, id};
use serde_json::{Value, json};

use super::script::Script;

const OTHER_PASSWORD: &str = "a better one than that";

impl Script<'_, '_> {
    /// Pages, public keys, and the state of the node.
    pub async fn nodes(&mut self) {
        let visitor = self.visitor.clone();
        let operator = self.cluster.client(1, Role::Operator);
        for id in [
            "getDocs",
            "getOpenApi",
            "getJwks",
            "getTicketKeys",
            "getHealth",
            "getReadiness",
            "getReadReadiness",
            "getClaim",
        ] {
            self.call(&visitor, id, &[], Value::Null).await;
        }
        self.call(&visitor, "getProblem", &[("code", "not_found")], Value::Null).await;
        self.call(&operator, "getStatus", &[], Value::Null).await;
        let trail = self.call(&operator, "getAudit", &[], Value::Null).await;
        let group = trail["groups"][0].to_string();
        self.call(&operator, "getAudit", &[("group", &group), ("limit", "1")], Value::Null).await;
        self.call(&operator, "getDigest", &[("group", "0")], Value::Null).await;
        let asked = self.call(&operator, "requestBackup", &[], Value::Null).await;
        self.call(&operator, "getBackups", &[], Value::Null).await;
        self.call(
            &operator,
            "getBackup",
            &[("id", asked["id"].as_str().expect("an id"))],
            Value::Null,
        )
        .await;
        for group in ["0", "1"] {
            self.call(&operator, "checkGroup", &[("group", group)], Value::Null).await;
            self.call(
                &operator,
                "getLog",
                &[("group", group), ("from", "1"), ("limit", "5")],
                Value::Null,
            )
            .await;
        }
        self.call(&operator, "listLedgerPayments", &[("limit", "1")], Value::Null).await;
        self.call(&operator, "listProviderPayments", &[], Value::Null).await;
    }

    /// The first admin, and an account from its registration to its last log-out.
    pub async fn accounts(&mut self) {
        let visitor = self.visitor.clone();
        let cluster = self.cluster;
        let timeout = TIMEOUT;
        let claim = first_admin_token(cluster);
        let root = json!({
            "token": claim,
            "email": new_email("root"),
            "name": "Root",
            "password": PASSWORD,
        });
        self.call(&visitor, "claimCluster", &[], root).await;
        let (email, ada) = self.account("ada").await;
        self.call(&ada, "getUser", &[], Value::Null).await;
        self.sessions(&email, &ada).await;
        let key = json!({
            "name": "Shop",
            "scopes": ["book", "tickets"],
            "expires_at": dated("YYYY-01-01T00:00:00Z"),
        });
        let key = self.call(&ada, "createKey", &[], key).await;
        self.call(&ada, "listKeys", &[], Value::Null).await;
        self.call(&ada, "revokeKey", &[("id", &id(&key))], Value::Null).await;
        let change = json!({"old_password": PASSWORD, "password": OTHER_PASSWORD});
        let session = self.call(&ada, "changePassword", &[], change).await;
        let ada = as_person(&self.visitor, &session);
        let next = new_email("ada-moved");
        let mut account = Value::Null;
        // The first address is confirmed too, or it would get no link to undo the change.
        for address in [&email, &next] {
            let request = json!({"email": address, "password": OTHER_PASSWORD});
            self.call(&ada, "requestEmailChange", &[], request).await;
            let mailed = link(self.cluster, address, "email").await;
            account = self.call(&ada, "changeEmail", &[], json!({"token": mailed})).await;
        }
        self.call(&visitor, "requestPasswordReset", &[], json!({"email": next})).await;
        let mailed = shop::eventually("the link to reset", timeout, async || {
            token(&cluster.email_to(&next).await.ok()?, "reset")
        })
        .await;
        self.call(&visitor, "resetPassword", &[], json!({"token": mailed, "password": PASSWORD}))
            .await;
        let session =
            self.call(&visitor, "logIn", &[], json!({"email": next, "password": PASSWORD})).await;
        self.call(&as_person(&self.visitor, &session), "logOut", &[("all", "true")], Value::Null)
            .await;
        let mailed = link(self.cluster, &email, "undo").await;
        self.call(
            &visitor,
            "undoEmailChange",
            &[],
            json!({"token": mailed, "password": OTHER_PASSWORD}),
        )
        .await;
        let admin = self.cluster.client(1, Role::Admin);
        self.call(&admin, "setRole", &[("id", &id(&account))], json!({"role": "gate"})).await;
        let (seller, person) = with_role(cluster, 1, "seller").await;
        let key = self.call(&seller, "beginTotp", &[], json!({"password": PASSWORD})).await;
        let session =
            self.call(&seller, "confirmTotp", &[], json!({"code": totp_code(&key, 0)})).await;
        let seller = as_person(&seller, &session);
        self.call(&seller, "stepUp", &[], json!({"code": totp_code(&key, 1)})).await;
        for operation in ["removeTotp", "suspendUser", "unsuspendUser"] {
            self.call(&admin, operation, &[("id", &person.id)], Value::Null).await;
        }
        self.call(&admin, "setStaffRole", &[], json!({"email": email, "role": "gate"})).await;
        self.call(&admin, "listStaff", &[("limit", "1")], Value::Null).await;
        let (_, leaving) = self.account("lea").await;
        self.call(&leaving, "updateUser", &[], json!({"name": "Lea Ving"})).await;
        self.call(&leaving, "exportUser", &[], Value::Null).await;
        self.call(&leaving, "eraseUser", &[], json!({"password": PASSWORD})).await;
    }

    async fn sessions(&mut self, email: &str, person: &Client) {
        let visitor = self.visitor.clone();
        let other = self
            .call(
                &visitor,
                "logIn",
                &[],
                json!({"email": email, "password": PASSWORD, "refresh": true}),
            )
            .await;
        self.call(
            &visitor,
            "refreshSession",
            &[],
            json!({"refresh_token": other["refresh_token"]}),
        )
        .await;
        self.call(person, "listSessions", &[], Value::Null).await;
        self.call(person, "endSession", &[("id", &id(&other))], Value::Null).await;
    }

    /// Registers an account and logs in. Returns its e-mail address and a client.
    pub async fn account(&mut self, name: &str) -> (String, Client) {
        let visitor = self.visitor.clone();
        let email = new_email(name);
        self.call(
            &visitor,
            "register",
            &[],
            json!({"email": email, "name": name, "password": PASSWORD}),
        )
        .await;
        let session =
            self.call(&visitor, "logIn", &[], json!({"email": email, "password": PASSWORD})).await;
        (email, as_person(&visitor, &session))
    }
}

//! Accounts and API keys.

use serde_json::json;

use crate::backend::KeyView;
use crate::error::Code::{BadCredentials, EmailTaken, LinkOver, NotFound, VersionMismatch, WrongState};
use crate::json::{
    AccountOut, EmailBody, EmailChangeOut, EmailConfirmBody, KeyBody, ListOut, PasswordBody, PasswordResetOut, RegisterBody, ResetBody,
    ResetConfirmBody, RoleBody, SessionOut,
};
use crate::openapi::operation::{Operation, delete, get, post};
use crate::openapi::schemas::{answer, body};

pub fn operations() -> Vec<Operation> {
    let mut all = accounts();
    all.extend(secrets());
    all.extend(keys());
    all
}

fn accounts() -> Vec<Operation> {
    vec![
        post("/user", "register", "Create an account")
            .says("Common passwords are refused with the field error `too_common`.")
            .takes(body::<RegisterBody>, json!({"email": "ada@example.com", "name": "Ada", "password": "correct horse battery"}))
            .gives(201, "The account.", answer::<AccountOut>)
            .written()
            .located()
            .refused(&[EmailTaken]),
        get("/user", "getUser", "Retrieve the caller's account")
            .gives(200, "The account.", answer::<AccountOut>)
            .read()
            .refused(&[NotFound]),
        post("/user/{id}/role", "setRole", "Change the role of an account")
            .takes(body::<RoleBody>, json!({"role": "coordinator"}))
            .gives(200, "The account.", answer::<AccountOut>)
            .written()
            .refused(&[WrongState]),
    ]
}

fn secrets() -> Vec<Operation> {
    vec![
        post("/user/password", "changePassword", "Change the password")
            .says("All other access to the account ends: sessions, API keys, mailed links and unconfirmed changes of the e-mail address.")
            .takes(body::<PasswordBody>, json!({"old_password": "correct horse battery", "password": "staple battery horse"}))
            .gives(200, "A new access token. Earlier ones can no longer make changes.", answer::<SessionOut>)
            .written()
            .with("Set-Cookie", true)
            .refused(&[BadCredentials, NotFound, VersionMismatch]),
        post("/user/password/reset", "askPasswordReset", "Request a password reset")
            .says(
                "Mails a link to set a new password. Guests get a link to their tickets instead. The response is the same whether or \
                 not the account exists.",
            )
            .takes(body::<ResetBody>, json!({"email": "ada@example.com"}))
            .gives(202, "The link is mailed if the account exists.", answer::<PasswordResetOut>),
        post("/user/password/reset/confirm", "resetPassword", "Set a new password with a mailed link")
            .takes(body::<ResetConfirmBody>, json!({"token": "from-the-link", "password": "staple battery horse"}))
            .answers(204, "The password is changed, and all sessions are ended.")
            .with("Boxoffice-Revision", true)
            .refused(&[LinkOver, VersionMismatch]),
        post("/user/email", "askEmailChange", "Request a change of the e-mail address")
            .says(
                "Mails a confirmation link to the new address. Send the current address to confirm that one. Guests have no password: \
                 they can correct a mistyped address in the session that bought the tickets.",
            )
            .takes(body::<EmailBody>, json!({"email": "ada@new.example", "password": "correct horse battery"}))
            .gives(200, "The guest's address is changed, and the tickets are mailed to it.", answer::<SessionOut>)
            .gives(202, "The confirmation link is mailed.", answer::<EmailChangeOut>)
            .refused(&[BadCredentials, NotFound, WrongState]),
        post("/user/email/confirm", "changeEmail", "Confirm an e-mail address with a mailed link")
            .says(
                "Confirms the current address, or changes it to the new one. Only accounts with a confirmed address can accept offered \
                 tickets.",
            )
            .takes(body::<EmailConfirmBody>, json!({"token": "from-the-link"}))
            .gives(200, "The account.", answer::<AccountOut>)
            .refused(&[LinkOver, EmailTaken, WrongState, NotFound]),
    ]
}

fn keys() -> Vec<Operation> {
    vec![
        post("/key", "createKey", "Create an API key")
            .says("The key is returned only in this response. The cluster stores its hash.")
            .takes(body::<KeyBody>, json!({"name": "Gate 7", "scopes": ["scan"], "expires_at": "2031-01-01T00:00:00Z"}))
            .gives(201, "The API key.", answer::<KeyView>)
            .written()
            .located()
            .refused(&[WrongState, NotFound]),
        get("/key", "listKeys", "List the caller's API keys")
            .gives(200, "The API keys.", answer::<ListOut<KeyView>>)
            .read()
            .refused(&[NotFound]),
        delete("/key/{id}", "revokeKey", "Revoke an API key")
            .says("The key stops working on all nodes within five seconds.")
            .answers(204, "The key is revoked.")
            .with("Boxoffice-Revision", true),
    ]
}

//! Sessions.

use serde_json::json;

use crate::backend::SessionView;
use crate::error::Code::{BadCredentials, CrossSite, NotFound};
use crate::json::{ListOut, LoginBody, RefreshBody, SessionOut};
use crate::openapi::operation::{Operation, delete, get, post};
use crate::openapi::schemas::{answer, body};

pub fn operations() -> Vec<Operation> {
    vec![
        post("/session", "logIn", "Log in")
            .says("The refresh token is set as a cookie that scripts cannot read. With `refresh: true`, it is in the response instead.")
            .takes(body::<LoginBody>, json!({"email": "ada@example.com", "password": "correct horse battery"}))
            .gives(201, "The session, with its first access token.", answer::<SessionOut>)
            .with("Set-Cookie", true)
            .refused(&[BadCredentials]),
        get("/session", "listSessions", "List the caller's sessions")
            .gives(200, "The sessions.", answer::<ListOut<SessionView>>)
            .read()
            .refused(&[NotFound]),
        delete("/session", "logOut", "Log out")
            .says(
                "Ends the current session. With `all=true`, ends all access to the account: sessions, API keys, mailed links and \
                 unconfirmed changes of the e-mail address.",
            )
            .cookie("refresh")
            .answers(204, "The session is ended.")
            .with("Set-Cookie", true)
            .with("Boxoffice-Revision", false)
            .refused(&[NotFound]),
        post("/session/refresh", "refreshSession", "Refresh the access token")
            .says("A refresh token works once, and the response contains the next one. If a token is used twice, its session ends.")
            .cookie("refresh")
            .takes(body::<RefreshBody>, json!({}))
            .gives(200, "A new access token.", answer::<SessionOut>)
            .with("Set-Cookie", true)
            .refused(&[CrossSite]),
        delete("/session/{id}", "endSession", "End one of the caller's sessions")
            .answers(204, "The session is ended.")
            .with("Boxoffice-Revision", true),
    ]
}

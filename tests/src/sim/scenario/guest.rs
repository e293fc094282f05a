//! A guest opens a session and ends it. Each step goes to any node, so it is often a command or a
//! query to another shard.

use boxoffice_api::backend::{Caller, Failure, Freshness, Grant, TokenStatus, Visitor};

use crate::sim::client::context;
use crate::sim::rng::Rng;
use crate::sim::world::World;

/// The session must be over if its end was acknowledged, and valid if its end definitely failed.
/// `None` if a step has no known outcome.
pub async fn visit(world: &World, rng: &Rng) -> Option<()> {
    let cx = context(rng, Freshness::Local);
    let email = format!("guest{}@example.com", rng.next());
    let opened = world.ask(rng.pick(&world.up())?, |backend| async move {
        backend.open_guest(cx, &email, "Guest".to_owned(), Visitor::default()).await
    });
    let opened = opened.await?.ok()?;
    let account = opened.account;
    let session = opened.session;
    let caller = Caller { user: account.user, role: account.role };
    let grant = Grant {
        caller,
        version: Some(account.version),
        session: Some(session),
        scopes: None,
        factor_at: None,
        email_confirmed: None,
    };

    let cx = context(rng, Freshness::Local);
    let node = rng.pick(&world.up())?;
    let ended = world
        .read(node, |backend| async move {
            backend.end_session(cx, caller.user, session).await.map(drop)
        })
        .await?;
    let (expected, violation) = match &ended {
        Ok(()) => (TokenStatus::Over, "lost_ack"),
        Err(Failure::Unknown) => return None,
        Err(_) => (TokenStatus::Good, "refused_but_done"),
    };
    let cx = context(rng, Freshness::Local);
    let asked = rng.pick(&world.up())?;
    let status = world
        .read(asked, |backend| async move { backend.confirmed_token_status(cx, &grant).await })
        .await?
        .ok()?;
    if status != expected {
        world.trace.violation(
            violation,
            format!(
                "the end of {session} at node {node} got {ended:?}, but node {asked} \
                 says {status:?}"
            ),
        );
    }
    Some(())
}

//! Tests of sessions, passwords, e-mails, API keys and the cluster's identity: a table of cases,
//! random commands.

use alloc::string::ToString;
use alloc::vec;

use proptest::prelude::*;

use super::*;
use crate::command::{
    AccessCommand, ClusterCommand, Delivery, EmailCommand, GuestCommand, KeyCommand,
    PasswordCommand, Scope, Scopes, SessionCommand, Totp,
};
use crate::ids::SecretHash;
use crate::ids::{KeyId, RequestId, SessionId};

pub(super) fn hash(name: &str) -> SecretHash {
    let mut hash = [0; 32];
    hash[..name.len()].copy_from_slice(name.as_bytes());
    SecretHash(hash)
}

pub(super) fn parse(line: &Line<'_>, step: u64) -> AccountCommand {
    let request = Request {
        id: RequestId(line.number("r", 1000 + step).into()),
        fingerprint: line.number("fingerprint", 1),
    };
    let id = |key: &str| u128::from(line.number(key, 0));
    let user = UserId(id("user"));
    let session = SessionId(id("session"));
    let secret = |key: &str| hash(line.text(key).unwrap_or("t"));
    let version = line.number("version", 0) as u32;
    let change = line.number("change", 0) as u32;
    let password = || line.repeated("hash", "$new");
    let email = || line.repeated("email", "new@b");
    let of_session = |command| AccountCommand::Session { user, command };
    let of_password = |command| AccountCommand::Password { user, command };
    let of_email = |command| AccountCommand::Email { user, command };
    match line.verb {
        "open" => of_session(SessionCommand::Open {
            totp_step: line.text("step").map(|_| line.number("step", 0)),
            session,
            version,
            token: secret("token"),
            address: line.repeated("address", "192.0.2.1"),
            agent: line.repeated("agent", "Browser"),
        }),
        "rotate" => {
            of_session(SessionCommand::Rotate { session, old: secret("old"), new: secret("new") })
        }
        "end" => of_session(SessionCommand::End { session }),
        "end-all" => of_session(SessionCommand::EndAll { request }),
        "set" => of_password(PasswordCommand::Set {
            request,
            version,
            hash: password(),
            keep: line.text("session").is_some().then_some(session),
        }),
        "rehash" => of_password(PasswordCommand::Rehash { version, hash: password() }),
        "ask-reset" => of_password(PasswordCommand::AskReset {
            token: secret("token"),
            email: line.repeated("email", "a@b"),
        }),
        "reset" => of_password(PasswordCommand::Reset {
            request,
            token: secret("token"),
            hash: password(),
        }),
        "ask" => of_email(EmailCommand::Ask { email: email(), token: secret("token") }),
        "confirm" => of_email(EmailCommand::Confirm { token: secret("token") }),
        "reserve" => of_email(EmailCommand::Reserve { email: email(), change }),
        "switch" => of_email(EmailCommand::Switch { change }),
        "abandon" => of_email(EmailCommand::Abandon { change }),
        "release" => of_email(EmailCommand::Release { email: email(), change }),
        "own" => of_email(EmailCommand::Own { email: email() }),
        "expire" => of_email(EmailCommand::Expire),
        "undo" => {
            of_email(EmailCommand::Undo { request, link: line.number("link", 0), hash: password() })
        }
        "key" => {
            let scopes = if line.text("scopes").is_some() {
                Scopes::default()
            } else {
                [Scope::Book, Scope::Scan].into_iter().collect()
            };
            let expires_at =
                line.text("until_s").map(|_| Timestamp(line.number("until_s", 0) * 1_000_000));
            let name = line.repeated("name", "Gate 4");
            let secret = secret("token");
            let key = KeyId(id("key"));
            AccountCommand::Key {
                user,
                command: KeyCommand::Create { request, key, name, secret, scopes, expires_at },
            }
        }
        "revoke" => AccountCommand::Key {
            user,
            command: KeyCommand::Revoke { key: KeyId(id("key")), actor: UserId(id("actor")) },
        },
        "claim" => AccountCommand::Cluster(ClusterCommand::Claim { user }),
        "enrol" => {
            let totp = Totp { seed: line.number("seed", 1), used_step: line.number("step", 0) };
            AccountCommand::Access { user, command: AccessCommand::EnrolTotp { totp, session } }
        }
        "use-totp" => AccountCommand::Access {
            user,
            command: AccessCommand::UseTotp { step: line.number("step", 0) },
        },
        "remove-totp" => AccountCommand::Access {
            user,
            command: AccessCommand::RemoveTotp { request, actor: UserId(9) },
        },
        "suspend" | "unsuspend" => {
            let command = AccessCommand::Suspend {
                request,
                actor: UserId(id("actor")),
                is_suspended: line.verb == "suspend",
            };
            AccountCommand::Access { user, command }
        }
        "set-role" => {
            let role = match line.text("role") {
                Some("admin") => Role::Admin,
                Some("seller") => Role::Seller,
                Some("customer") => Role::Customer,
                _ => Role::Gate,
            };
            AccountCommand::SetRole {
                request,
                user,
                role,
                actor: UserId(id("actor")),
                email: line.text("email").map(Into::into),
            }
        }
        _ => super::guests::parse(line, step)
            .or_else(|| super::joining::parse(line))
            .or_else(|| super::forgetting::parse(line))
            .or_else(|| super::questions::parse(line, step))
            .or_else(|| super::moving_in::parse(line, step))
            .or_else(|| super::erasure::parse(line, step))
            .unwrap_or_else(|| command(line, step)),
    }
}

fn show(ledger: &AccountLedger, line: &Line<'_>, at: Timestamp) -> Option<String> {
    let user = UserId(line.number("user", 0).into());
    Some(match line.verb {
        "sessions" => {
            let account = ledger.user(user)?;
            let live =
                account.sessions.iter().filter(|session| account.session(session.id, at).is_some());
            live.map(|session| session.id.0.to_string()).collect::<Vec<_>>().join(" ")
        }
        "version" => ledger.user(user)?.version.to_string(),
        "password" => ledger.user(user)?.password_hash.clone(),
        "email" => ledger.user(user)?.email.to_string(),
        "address-since" => ledger.user(user)?.address_since.0.to_string(),
        "undoable" => ledger
            .user(user)?
            .undoable_changes(at)
            .map(|former| &*former.email)
            .collect::<Vec<_>>()
            .join(" "),
        "reserved" => ledger
            .user(user)?
            .former_addresses
            .iter()
            .map(|former| &*former.email)
            .collect::<Vec<_>>()
            .join(" "),
        "pointer" => ledger
            .pointer(line.text("email")?)
            .map_or("none".into(), |pointer| format!("{} {}", pointer.user.0, pointer.change)),
        "moving" => ledger
            .pending_email_changes()
            .map(|user| user.0.to_string())
            .collect::<Vec<_>>()
            .join(" "),
        "has-key" => ledger
            .user(user)?
            .key(hash(line.text("token")?), at)
            .map_or("none".into(), |key| format!("{:?}", key.scopes)),
        "audit" => ledger
            .audit()
            .entries()
            .iter()
            .map(|entry| format!("{:?}", entry.action))
            .collect::<Vec<_>>()
            .join(" "),
        "known" => {
            if ledger.user(user).is_some() {
                "yes".into()
            } else {
                "no".into()
            }
        }
        _ => return view(ledger, line),
    })
}

pub(super) struct Bench {
    pub(super) ledger: AccountLedger,
    pub(super) at: u64,
    step: u64,
}

impl Bench {
    pub(super) fn new() -> Self {
        Self::with(AccountLedger::fresh())
    }

    pub(super) fn with(ledger: AccountLedger) -> Self {
        Self { ledger, at: 0, step: 0 }
    }

    pub(super) fn run(&mut self, line: &Line<'_>) -> String {
        if line.verb == "wait" {
            self.at += line.number("s", 0) * 1_000_000;
            return String::new();
        }
        if let Some(seen) = show(&self.ledger, line, Timestamp(self.at)) {
            return seen;
        }
        if line.verb == "move" {
            return self.change_address(line);
        }
        self.step += 1;
        self.at += 1;
        let mut command = parse(line, self.step);
        if let (AccountCommand::Email { command: EmailCommand::Undo { link, .. }, .. }, Some(to)) =
            (&mut command, line.text("to"))
        {
            *link = self.link_mailed_to(to);
        }
        if let AccountCommand::Deliver { records } = &mut command {
            for record in records {
                if let Delivery::Order(order) = record {
                    order.confirmed_at = Timestamp(self.at);
                }
            }
        }

        let reply = apply_recorded(&mut self.ledger, Timestamp(self.at), &command, &mut vec![]);
        self.ledger.check_invariants().unwrap();
        words(&reply)
    }

    /// All steps of a change of the address, up to the first that is refused.
    fn change_address(&mut self, line: &Line<'_>) -> String {
        let user = UserId(line.number("user", 0).into());
        let email = line.repeated("email", "");
        let token = hash("move");
        let change = self.ledger.user(user).unwrap().email_changes + 1;
        let ask = EmailCommand::Ask { email: email.clone(), token };
        let reserve = EmailCommand::Reserve { email, change };
        for command in
            [ask, EmailCommand::Confirm { token }, reserve, EmailCommand::Switch { change }]
        {
            self.at += 1;
            let reply = apply_recorded(
                &mut self.ledger,
                Timestamp(self.at),
                &AccountCommand::Email { user, command },
                &mut vec![],
            );
            self.ledger.check_invariants().unwrap();
            if reply.outcome != AccountOutcome::Done {
                return words(&reply);
            }
        }
        "done".into()
    }

    /// The newest link to undo a change that this address got; 0 if it got none.
    fn link_mailed_to(&self, address: &str) -> u64 {
        let notices = self
            .ledger
            .notices()
            .all()
            .map(|queued| &queued.notice)
            .filter(|notice| notice.to.as_deref() == Some(address));
        notices.fold(0, |last, notice| {
            if let NoticeKind::EmailChanged { link, .. } = notice.news { link } else { last }
        })
    }
}

#[test]
fn the_table_of_identity() {
    let table = include_str!("../../../tests/tables/identity.txt");
    assert!(tables::run("identity.txt", table, Bench::new, |bench, line| bench.run(line)) > 90);
}

#[test]
fn the_old_address_can_undo_a_change() {
    let table = include_str!("../../../tests/tables/undo_email.txt");
    assert!(tables::run("undo_email.txt", table, Bench::new, |bench, line| bench.run(line)) > 60);
}

/// These lines cover all commands. The random tests choose from them.
const IDENTITY: [&str; 37] = [
    "register user=1 email=a@b",
    "register user=2 email=c@d role=coordinator",
    "open user=1 session=5 token=a",
    "open user=1 session=6 token=b",
    "open user=2 session=7 token=c",
    "rotate user=1 session=5 old=a new=a2",
    "rotate user=1 session=5 old=a2 new=a3",
    "rotate user=1 session=6 old=x new=y",
    "end user=2 session=7",
    "end-all user=2",
    "set user=1 version=0 session=5",
    "set user=1 version=1 hash=$third",
    "rehash user=1 version=1 hash=$again",
    "ask-reset user=1 token=r",
    "ask-reset user=2 token=q email=c@d",
    "reset user=1 token=r hash=$reset",
    "ask user=1 email=e@f token=m",
    "confirm user=1 token=m",
    "reserve user=1 email=e@f change=1",
    "switch user=1 change=1",
    "ask user=1 email=g@h token=n",
    "confirm user=1 token=n",
    "reserve user=1 email=g@h change=2",
    "switch user=1 change=2",
    "release user=1 email=e@f change=2",
    "expire user=1",
    "undo user=1 link=5",
    "abandon user=2 change=1",
    "ask user=2 email=k@l token=o",
    "confirm user=2 token=o",
    "key user=1 key=50 token=k",
    "key user=1 key=51 token=l until_s=9000",
    "revoke user=1 key=51 actor=2",
    "claim user=2",
    "set-role user=1 role=gate actor=2",
    "set-role user=1 role=admin actor=2",
    "open user=1 session=8 token=z version=5",
];

fn commands_of_identity() -> Vec<AccountCommand> {
    tables::commands(&IDENTITY, parse)
}

pub(super) fn with_request(command: &mut AccountCommand, new: Request) {
    match command {
        AccountCommand::Register { request, .. }
        | AccountCommand::SetRole { request, .. }
        | AccountCommand::Rename { request, .. }
        | AccountCommand::SetAnswers { request, .. }
        | AccountCommand::Session { command: SessionCommand::EndAll { request }, .. }
        | AccountCommand::Password {
            command: PasswordCommand::Set { request, .. } | PasswordCommand::Reset { request, .. },
            ..
        }
        | AccountCommand::Email { command: EmailCommand::Undo { request, .. }, .. }
        | AccountCommand::Key { command: KeyCommand::Create { request, .. }, .. }
        | AccountCommand::Guest { command: GuestCommand::Claim { request, .. }, .. } => {
            *request = new
        }
        _ => {}
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(96))]

    #[test]
    fn random_commands_of_identity_keep_the_invariants_and_replay_to_the_same_digest(
        steps in proptest::collection::vec(
            (0..IDENTITY.len(), 0_u64..60, 0_u64..400_000_000),
            1..150,
        ),
        cut in 0_usize..150,
    ) {
        check_random(&commands_of_identity(), steps, cut, super::audited::wrapped);
    }
}

#[test]
fn identity_survives_encoding() {
    let outcomes = [
        AccountOutcome::SessionEnded,
        AccountOutcome::VersionRaised { version: 7 },
        AccountOutcome::KeyCreated { key: KeyId(1 << 90) },
    ];
    check_round_trips::<AccountLedger>(
        "identity",
        &commands_of_identity(),
        &outcomes,
        &ledger_after(&commands_of_identity()),
    );
}

#[test]
fn a_new_session_replaces_the_one_unused_the_longest() {
    let mut ledger = AccountLedger::fresh();
    ledger.apply(Timestamp(0), &commands_of_identity()[0], &mut vec![]);
    for number in 0..SESSIONS_MAX as u64 + 3 {
        let session = SessionId(number.into());
        let token = hash(&number.to_string());
        let command = SessionCommand::Open {
            session,
            version: 0,
            token,
            address: String::new(),
            agent: String::new(),
            totp_step: None,
        };
        ledger.apply(
            Timestamp(1 + number),
            &AccountCommand::Session { user: UserId(1), command },
            &mut vec![],
        );
    }

    let account = ledger.user(UserId(1)).unwrap();
    assert_eq!(account.sessions.len(), SESSIONS_MAX);
    assert_eq!(account.sessions[0].id, SessionId(3));
}

#[test]
fn secrets_are_not_printed() {
    let printed = format!("{:?}", commands_of_identity()[2]);
    assert!(printed.contains("SecretHash(..)"), "{printed}");
}

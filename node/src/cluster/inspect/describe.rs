//! Describes log entries: the name of each command, and the ids that it concerns. Hashes,
//! passwords, tokens, e-mail and IP addresses and people's names are left out, so that every
//! operator may see the log.

use std::fmt::{self, Write as _};

use boxoffice_api::backend::{CommandDetail, CommandView, EntryKind, EntryView};
use boxoffice_api::wire::{Named, Rfc3339};
use boxoffice_cluster_config::groups::GroupKind;
use boxoffice_ledger::accounts::AccountLedger;
use boxoffice_ledger::catalog::CatalogLedger;
use boxoffice_ledger::command::{
    AccountCommand, ArchiveCommand, Audited, BundleAction, CatalogCommand, Choice, Delivery,
    PaymentCommand, QueueCommand, SeatCommand,
};
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::questions::Occasion;
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::model::webhooks::WebhookCommand;
use boxoffice_ledger::seats::SeatLedger;
use boxoffice_ledger::time::Timestamp;
use boxoffice_raft::entries::{Content, LogEntry};
use bytes::Bytes;

/// Names and values.
type Pairs = Vec<(&'static str, String)>;

/// Describes an entry of a group of this kind.
pub fn entry(kind: GroupKind, entry: LogEntry) -> EntryView {
    let LogEntry { index, term, node, content } = entry;
    let blank = EntryView {
        index,
        term,
        leader: node,
        kind: Named(EntryKind::Blank),
        ..EntryView::default()
    };
    match content {
        Content::Blank => blank,
        Content::Membership { voters, nodes } => EntryView {
            kind: Named(EntryKind::Membership),
            voters: Some(voters),
            nodes: Some(nodes),
            ..blank
        },
        Content::Batch { stamp, commands } => {
            let commands = Some(commands.iter().map(|bytes| command(kind, bytes)).collect());
            EntryView {
                kind: Named(EntryKind::Batch),
                at: Some(Rfc3339(Timestamp(stamp.at_us))),
                commands,
                ..blank
            }
        }
    }
}

fn command(kind: GroupKind, bytes: &Bytes) -> CommandView {
    let decoded = match kind {
        GroupKind::Catalog => {
            CatalogLedger::decode_command(bytes).map(|command| of_catalog(&command))
        }
        GroupKind::Events => SeatLedger::decode_command(bytes).map(|command| of_seats(&command)),
        GroupKind::Users => {
            AccountLedger::decode_command(bytes).map(|command| of_accounts(&command))
        }
    };
    decoded.unwrap_or_else(|error| view("unreadable".into(), vec![("reason", error.to_string())]))
}

fn of_catalog(command: &CatalogCommand) -> CommandView {
    let about = match command {
        CatalogCommand::Audited(audited) => return of_audited(audited, of_catalog),
        CatalogCommand::PlanChunk(chunk) => {
            vec![("plan", chunk.hash.to_string()), ("offset", chunk.offset.to_string())]
        }
        CatalogCommand::PutVenue { venue, .. } => {
            vec![("venue", venue.id.to_string()), ("version", venue.version.to_string())]
        }
        CatalogCommand::PutPerformer { performer, .. } => {
            vec![
                ("performer", performer.id.to_string()),
                ("version", performer.version.to_string()),
            ]
        }
        CatalogCommand::PutEvent { event, .. } => {
            vec![("event", event.id.to_string()), ("version", event.version.to_string())]
        }
        CatalogCommand::Provisioned { event, .. }
        | CatalogCommand::DeleteEvent { event, .. }
        | CatalogCommand::Exported { event: Some(event), .. } => {
            vec![("event", event.to_string())]
        }
        CatalogCommand::ChangeGate { series, gate, .. } => {
            vec![("series", series.clone()), ("gate", gate.clone())]
        }
        CatalogCommand::Summaries(lines) => vec![("events", lines.len().to_string())],
        CatalogCommand::Views(lines) => vec![("events", lines.len().to_string())],
        CatalogCommand::Webhook(command) => return nested("webhook", command, of_webhook(command)),
        CatalogCommand::Raise(level) => vec![("level", level.0.to_string())],
        _ => Vec::new(),
    };
    named(command, about)
}

fn of_webhook(command: &WebhookCommand) -> Pairs {
    let webhook = match command {
        WebhookCommand::Put { webhook, .. } => webhook.id,
        WebhookCommand::Rotate { webhook, .. }
        | WebhookCommand::Delete { webhook, .. }
        | WebhookCommand::Seek { webhook, .. }
        | WebhookCommand::Gone { webhook, .. }
        | WebhookCommand::Defer { webhook, .. }
        | WebhookCommand::MarkNotified { webhook, .. } => *webhook,
        WebhookCommand::Report(report) => report.webhook,
    };
    vec![("webhook", webhook.to_string())]
}

fn of_seats(command: &SeatCommand) -> CommandView {
    let about = match command {
        SeatCommand::Audited(audited) => return of_audited(audited, of_seats),
        SeatCommand::PlanChunk(chunk) => {
            vec![("plan", chunk.hash.to_string()), ("offset", chunk.offset.to_string())]
        }
        SeatCommand::CreateEvent { event, plan, .. } => {
            vec![("event", event.to_string()), ("plan", plan.to_string())]
        }
        SeatCommand::SetSale { event, action, .. } => {
            vec![("event", event.to_string()), ("action", variant(action))]
        }
        SeatCommand::Hold { event, hold, user, choice, .. } => {
            vec![
                ("event", event.to_string()),
                ("hold", hold.to_string()),
                ("user", user.to_string()),
                ("choice", choice_text(choice)),
            ]
        }
        SeatCommand::Extend { event, hold, .. }
        | SeatCommand::Release { event, hold, .. }
        | SeatCommand::SetTypes { event, hold, .. } => {
            vec![("event", event.to_string()), ("hold", hold.to_string())]
        }
        SeatCommand::PayBegin { event, hold, user, order, attempt, .. } => vec![
            ("event", event.to_string()),
            ("hold", hold.to_string()),
            ("user", user.to_string()),
            ("order", order.to_string()),
            ("attempt", attempt.to_string()),
        ],
        SeatCommand::Confirm { event, order, attempt, .. }
        | SeatCommand::PayFail { event, order, attempt, .. }
        | SeatCommand::PayUnknown { event, order, attempt }
        | SeatCommand::Captured { event, order, attempt } => {
            vec![
                ("event", event.to_string()),
                ("order", order.to_string()),
                ("attempt", attempt.to_string()),
            ]
        }
        SeatCommand::Payment(money) => return named(money, of_money(money)),
        SeatCommand::Void { event, tickets, .. } => {
            vec![("event", event.to_string()), ("tickets", joined(tickets))]
        }
        SeatCommand::Block { event, seats, action, .. } => {
            vec![
                ("event", event.to_string()),
                ("action", variant(action)),
                ("seats", seats.len().to_string()),
            ]
        }
        SeatCommand::Reservation { id, action, .. } => {
            return nested("reservation", action, vec![("hold", id.to_string())]);
        }
        SeatCommand::Ticket { event, action, .. } => {
            return nested("ticket", action, of_ticket(*event, action));
        }
        SeatCommand::Queue(command) => return nested("queue", command, of_queue(command)),
        SeatCommand::Promo { event, action, .. } => {
            return nested("promo", action, vec![("event", event.to_string())]);
        }
        SeatCommand::Reprice { event, level, version, .. } => {
            vec![
                ("event", event.to_string()),
                ("level", level.0.to_string()),
                ("version", version.to_string()),
            ]
        }
        SeatCommand::SetPolicy { event, level, policy, .. } => {
            vec![
                ("event", event.to_string()),
                ("level", level.0.to_string()),
                ("policy", variant(policy)),
            ]
        }
        SeatCommand::SetTerms { event, terms, .. } => {
            vec![("event", event.to_string()), ("version", terms.version.to_string())]
        }
        SeatCommand::ExpireReservations { event, .. } => vec![("event", event.to_string())],
        SeatCommand::SetDates { event, dates, .. } => {
            vec![("event", event.to_string()), ("version", dates.version.to_string())]
        }
        SeatCommand::SetCapacity { event, capacity, .. } => {
            vec![("event", event.to_string()), ("capacity", capacity.to_string())]
        }
        SeatCommand::Bundle { event, action } => return named(action, of_bundle(*event, action)),
        SeatCommand::Import { event, action } => {
            return nested("import", action, vec![("event", event.to_string())]);
        }
        SeatCommand::Archive(command) => return named(command, of_archive(command)),
        SeatCommand::OutboxAck { acks } => vec![("targets", acks.len().to_string())],
        SeatCommand::Raise(level) => vec![("level", level.0.to_string())],
        _ => Vec::new(),
    };
    named(command, about)
}

fn of_bundle(event: EventId, action: &BundleAction) -> Pairs {
    let mut about = vec![("event", event.to_string())];
    match action {
        BundleAction::Lend { bundle, .. }
        | BundleAction::Reduce { bundle, .. }
        | BundleAction::Issue { bundle, .. }
        | BundleAction::EndLoan { bundle, .. }
        | BundleAction::BlocksReported { bundle, .. }
        | BundleAction::ReportShortage { bundle }
        | BundleAction::CancellationReported { bundle } => {
            about.push(("bundle", bundle.to_string()))
        }
        BundleAction::Lent { date, .. }
        | BundleAction::Reduced { date, .. }
        | BundleAction::Issued { date, .. }
        | BundleAction::DateBlocked { date, .. }
        | BundleAction::LoanEnded { date }
        | BundleAction::DateCancelled { date } => about.push(("date", date.to_string())),
        BundleAction::Renew { .. } | BundleAction::GiveBack { .. } | BundleAction::Stop => {}
    }
    about
}

fn of_archive(command: &ArchiveCommand) -> Pairs {
    match command {
        ArchiveCommand::Archive { event, file, .. } => {
            vec![("event", event.to_string()), ("file", file.id.to_string())]
        }
        ArchiveCommand::Recall { event, file, offset, .. } => {
            vec![
                ("event", event.to_string()),
                ("file", file.to_string()),
                ("offset", offset.to_string()),
            ]
        }
        ArchiveCommand::Fence => Vec::new(),
    }
}

fn of_money(command: &PaymentCommand) -> Pairs {
    let (event, mut about) = match command {
        PaymentCommand::Note { event, order, attempt, .. }
        | PaymentCommand::Queue { event, order, attempt }
        | PaymentCommand::Voided { event, order, attempt }
        | PaymentCommand::CaptureFailed { event, order, attempt, .. } => {
            (event, vec![("order", order.to_string()), ("attempt", attempt.to_string())])
        }
        PaymentCommand::Refund { event, order, refund, tickets, .. } => (
            event,
            vec![
                ("order", order.to_string()),
                ("refund", refund.to_string()),
                ("tickets", joined(tickets)),
            ],
        ),
        PaymentCommand::CloseDebt { event, order, refund, .. }
        | PaymentCommand::RefundRefused { event, order, refund, .. } => {
            (event, vec![("order", order.to_string()), ("refund", refund.to_string())])
        }
        PaymentCommand::SellInPerson { event, hold, order, .. } => {
            (event, vec![("hold", hold.to_string()), ("order", order.to_string())])
        }
        PaymentCommand::RepeatRefunds { event, orders, .. } => {
            (event, vec![("orders", joined(orders))])
        }
        PaymentCommand::RefundNext { event, limit, .. } => {
            (event, vec![("limit", limit.to_string())])
        }
        PaymentCommand::RefundsReported { event, order, .. }
        | PaymentCommand::RefundReplaced { event, by: order, .. }
        | PaymentCommand::EndExchange { event, order, .. }
        | PaymentCommand::Dispute { event, order, .. } => {
            (event, vec![("order", order.to_string())])
        }
    };
    about.insert(0, ("event", event.to_string()));
    about
}

fn of_queue(command: &QueueCommand) -> Pairs {
    let mut about = vec![("event", command.event().to_string())];
    match command {
        QueueCommand::Join { people, .. } => about.push(("people", people.len().to_string())),
        QueueCommand::Enter { number, user, .. } => {
            about.extend([("number", number.to_string()), ("user", user.to_string())])
        }
        QueueCommand::Control { action, .. } => about.push(("action", variant(action))),
        QueueCommand::JoinWaitlist { user, quantity, .. } => {
            about.extend([("user", user.to_string()), ("quantity", quantity.to_string())])
        }
        QueueCommand::LeaveWaitlist { user, .. } => about.push(("user", user.to_string())),
        _ => {}
    }
    about
}

fn of_ticket(event: EventId, action: &TicketAction) -> Pairs {
    let mut about = vec![("event", event.to_string())];
    match action {
        TicketAction::SetGate { gate, .. }
        | TicketAction::SetGateSections { gate, .. }
        | TicketAction::AddScanner { gate, .. } => about.push(("gate", gate.clone())),
        TicketAction::Scan(scan) => {
            about.extend(scan.claim.map(|claim| ("ticket", claim.ticket.to_string())))
        }
        TicketAction::Offer { ticket, user, .. }
        | TicketAction::Withdraw { ticket, user, .. }
        | TicketAction::Reissue { ticket, user, .. }
        | TicketAction::Claim { ticket, user, .. } => {
            about.extend([("ticket", ticket.to_string()), ("user", user.to_string())]);
        }
        TicketAction::Decline { ticket, .. } | TicketAction::UndoScan { ticket, .. } => {
            about.push(("ticket", ticket.to_string()))
        }
        TicketAction::ReissueAll { tickets, user, .. } => {
            about.extend(tickets.iter().map(|ticket| ("ticket", ticket.to_string())));
            about.push(("user", user.to_string()));
        }
        TicketAction::ChangeSeats(change) => {
            about.extend(change.tickets.first().map(|ticket| ("ticket", ticket.to_string())));
            about.push(("tickets", change.tickets.len().to_string()));
        }
        TicketAction::EraseReasons { order } => about.push(("order", order.to_string())),
    }
    about
}

fn of_accounts(command: &AccountCommand) -> CommandView {
    match command {
        AccountCommand::Audited(audited) => of_audited(audited, of_accounts),
        AccountCommand::Register { user, role, .. }
        | AccountCommand::SetRole { user, role, .. } => {
            named(command, vec![("user", user.to_string()), ("role", variant(role))])
        }
        AccountCommand::Deliver { records } => {
            let count =
                |kind: fn(&&Delivery) -> bool| records.iter().filter(kind).count().to_string();
            let tickets = count(|record| matches!(record, Delivery::Ticket(_)));
            let orders = count(|record| matches!(record, Delivery::Order(_)));
            named(command, vec![("tickets", tickets), ("orders", orders)])
        }
        AccountCommand::Access { user, command } => {
            nested("access", command, vec![("user", user.to_string())])
        }
        AccountCommand::Session { user, command } => {
            nested("session", command, vec![("user", user.to_string())])
        }
        AccountCommand::Password { user, command } => {
            nested("password", command, vec![("user", user.to_string())])
        }
        AccountCommand::Email { user, command } => {
            nested("email", command, vec![("user", user.to_string())])
        }
        AccountCommand::Guest { user, command } => {
            nested("guest", command, vec![("user", user.to_string())])
        }
        AccountCommand::Key { user, command } => {
            nested("key", command, vec![("user", user.to_string())])
        }
        AccountCommand::Erasure { user, command } => {
            nested("erasure", command, vec![("user", user.to_string())])
        }
        AccountCommand::Forget { unneeded, needed, .. } => named(
            command,
            vec![("unneeded", unneeded.len().to_string()), ("needed", needed.len().to_string())],
        ),
        AccountCommand::Rename { user, .. } | AccountCommand::SetLanguage { user, .. } => {
            named(command, vec![("user", user.to_string())])
        }
        AccountCommand::SetAnswers { set, .. } => {
            let occasion = match set.key.occasion {
                Occasion::Checkout(hold) => ("hold", hold.to_string()),
                Occasion::Transfer(ticket) => ("ticket", ticket.to_string()),
            };
            named(command, vec![("user", set.key.user.to_string()), occasion])
        }
        AccountCommand::ReviewAnswers { ordered, unneeded } => named(
            command,
            vec![("ordered", ordered.len().to_string()), ("unneeded", unneeded.len().to_string())],
        ),
        AccountCommand::Import(command) => nested("import", command, Vec::new()),
        AccountCommand::Cluster(command) => nested("cluster", command, Vec::new()),
        AccountCommand::Denied { actor, what, times, .. } => named(
            command,
            vec![("user", actor.to_string()), ("what", what.clone()), ("times", times.to_string())],
        ),
        AccountCommand::MailFailed { failures } => {
            named(command, vec![("emails", failures.len().to_string())])
        }
        AccountCommand::WebhookDisabled { user, webhook, .. } => {
            named(command, vec![("user", user.to_string()), ("webhook", webhook.to_string())])
        }
        _ => named(command, Vec::new()),
    }
}

fn choice_text(choice: &Choice) -> String {
    match choice {
        Choice::Chosen { seats, areas } => {
            let places: u64 = areas.iter().map(|(_, count)| u64::from(*count)).sum();
            format!("{} seats, {places} places", seats.len())
        }
        Choice::Best { quantity, .. } => format!("best {quantity}"),
    }
}

fn joined(ids: &[impl fmt::Display]) -> String {
    ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}

/// Describes an audited command, with its caller.
fn of_audited<C>(audited: &Audited<C>, of: impl Fn(&C) -> CommandView) -> CommandView {
    let mut view = of(&audited.command);
    view.about.push(CommandDetail { name: "asked_by", value: audited.actor.to_string() });
    view
}

fn named(command: &impl fmt::Debug, about: Pairs) -> CommandView {
    view(variant(command), about)
}

fn nested(kind: &str, command: &impl fmt::Debug, about: Pairs) -> CommandView {
    view(format!("{kind}_{}", variant(command)), about)
}

fn view(name: String, about: Pairs) -> CommandView {
    CommandView {
        name,
        about: about.into_iter().map(|(name, value)| CommandDetail { name, value }).collect(),
    }
}

/// The name of an enum's variant in snake case. Only the first word of the `Debug` output is used,
/// and none of its values.
fn variant(value: &impl fmt::Debug) -> String {
    struct Word(String);
    impl fmt::Write for Word {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            for letter in text.chars() {
                if !letter.is_ascii_alphanumeric() {
                    return Err(fmt::Error);
                }
                if letter.is_ascii_uppercase() && !self.0.is_empty() {
                    self.0.push('_');
                }
                self.0.push(letter.to_ascii_lowercase());
            }
            Ok(())
        }
    }
    let mut word = Word(String::new());

    // The error only marks the end of the word.
    let _ = write!(word, "{value:?}");
    word.0
}

#[cfg(test)]
mod tests {
    use super::*;
    use boxoffice_ledger::command::{HoldBounds, PasswordCommand, Role, SessionCommand};
    use boxoffice_ledger::ids::SecretHash;
    use boxoffice_ledger::ids::{EventId, HoldId, Request, RequestId, SessionId, UserId};

    const REQUEST: Request = Request { id: RequestId(1), fingerprint: 2 };

    fn text(view: &CommandView) -> String {
        let about: Vec<String> = view
            .about
            .iter()
            .map(|CommandDetail { name, value }| format!("{name}={value}"))
            .collect();
        format!("{} {}", view.name, about.join(" ")).trim_end().to_owned()
    }

    fn view<M: Machine>(kind: GroupKind, command: &M::Command) -> String {
        text(&super::command(kind, &M::encode_command(command).into()))
    }

    #[test]
    fn commands_are_named_with_their_ids() {
        let event = EventId(1);
        let hold = HoldId(2);
        let user = UserId(3);
        let choice = Choice::Best {
            quantity: 2,
            section: None,
            max_price: None,
            split: false,
            accessible: false,
        };
        let held = SeatCommand::Hold {
            request: REQUEST,
            event,
            hold,
            user,
            choice,
            expect_total: None,
            promo: Some("SECRET".into()),
            bounds: HoldBounds::default(),
            replaces: None,
        };
        assert_eq!(
            view::<SeatLedger>(GroupKind::Events, &held),
            format!("hold event={event} hold={hold} user={user} choice=best 2")
        );

        let asked = Audited {
            actor: user,
            address: "192.0.2.7".into(),
            version: None,
            command: Box::new(SeatCommand::Payment(PaymentCommand::RefundNext {
                event,
                limit: 9,
                step: 0,
            })),
        };
        let asked = SeatCommand::Audited(asked);
        assert_eq!(of_seats(&asked).name, "refund_next");
        assert_eq!(
            of_seats(&asked).about.last(),
            Some(&CommandDetail { name: "asked_by", value: user.to_string() })
        );
        assert_eq!(view::<SeatLedger>(GroupKind::Events, &SeatCommand::Pulse), "pulse");
        assert_eq!(
            view::<CatalogLedger>(
                GroupKind::Catalog,
                &CatalogCommand::Provisioned { event, terms: 0, summary: None }
            ),
            format!("provisioned event={event}")
        );
        assert!(
            text(&super::command(GroupKind::Users, &Bytes::from_static(b"?")))
                .starts_with("unreadable reason=")
        );
    }

    #[test]
    fn secrets_and_personal_data_are_left_out() {
        let user = UserId(3);
        let register = AccountCommand::Register {
            request: REQUEST,
            user,
            email: "ada@example.org".into(),
            name: "Ada".into(),
            password_hash: "$argon2id$secret".into(),
            role: Role::Customer,
            language: None,
        };
        assert_eq!(
            view::<AccountLedger>(GroupKind::Users, &register),
            format!("register user={user} role=customer")
        );

        let command = SessionCommand::Open {
            totp_step: None,
            session: SessionId(4),
            version: 0,
            token: SecretHash([7; 32]),
            address: "192.0.2.7".into(),
            agent: "curl".into(),
        };
        let open = AccountCommand::Session { user, command };
        assert_eq!(
            view::<AccountLedger>(GroupKind::Users, &open),
            format!("session_open user={user}")
        );

        let command = PasswordCommand::Rehash { version: 1, hash: "$argon2id$secret".into() };
        assert_eq!(
            of_accounts(&AccountCommand::Password { user, command }).name,
            "password_rehash"
        );
    }
}

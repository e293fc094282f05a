//! One line of a table, as text: a command or a query.
//!
//! Commands: `hold A1 A2 Floor*3 user=1 id=h1 [expect=N] [round=N]`,
//! `hold best=4 [section=S] [max=N] [split] [accessible] ...`, `extend|release h1 user=1`,
//! `pay h1 user=1 [order=o1] [attempt=p1] [expect=N]`, `confirm o1 p1 N`,
//! `fail|unknown|captured o1 p1`,
//! `void o1/0 ... [user=1] [block]`, `block|unblock|kill A1 ...`, `open|pause|resume|close|cancel`,
//! `ack 1=3`, `pulse`, `scan in|out o1/0 epoch=1 gate=North [nonce=n1] [doors=0s-100s]
//! [offline=5s]`, `offer o1/0 user=1 to=b@x`, `withdraw|reissue o1/0 user=1`, `claim o1/0
//! user=2 email=b@x`, and those of `money.rs`, `promo.rs`, `price.rs`, `queue.rs` and `staff.rs`.
//!
//! `offer`, `withdraw`, `claim` and `reissue` take `all=first|quiet`, their role among the commands
//! for all dates of a bundle.
//!
//! `reserve h1 user=9 name=Ada [expires=9s]` makes a hold a reservation, and `unreserve h1 A1`
//! releases seats. `hold ... reservation=h1` uses its link, unless it has `office=yes`. `expire
//! [until=9s]` releases those whose time is over.
//!
//! In `scan`, `bad` instead of a ticket is an invalid code, and `elsewhere` makes it a code of
//! another event. Without `nonce` the scan is a new one. `hand` is a scan without a code, and
//! `day=100s` is when its day began.
//!
//! Every command takes `at=10s` (default: one second after the previous command), `key=k1`
//! (default: a new key) and `body=2`. The actor is `user=1`, `staff=1`, or by default the system.
//! `times=5` at the end of a line runs it five times; the last reply counts.
//!
//! `buy A1 Floor*3 [id=h1] [user=1]` is a hold and its payment. `worker` takes a price step, if
//! one is due.
//!
//! `audited` before a command records it in the audit trail. `node hold ...` is a hold that arrives
//! at a node: its reply, or `to the log`.
//!
//! `hold ... replaces=o1/0+o1/1` begins an exchange, `replace o2 [doors=9s]` refunds the old
//! tickets, and `replaced o2` records that reply. Their queries are `exchangeable replaces=o1/0
//! user=1`, `exchanges` and `settled`. `reseat A2 Floor*1 tickets=o1/0+o1/1 user=1 [until=9s]
//! [block=yes]` is a change of seats, and `places o1` shows its result. `raise [to=2]` raises the
//! feature level, by default to the newest.
//!
//! Queries: `round`, `ticket o1/0`, `gates`, `conflicts`, `dead`, `row A`, `counts`, `section S`,
//! `area Floor`, `has user=1`, `see h1`, `promos`, `allocations`, `price 0`, `history 0`, `due`,
//! `order o1`, `outbox 1`, `changes`, `attempts`, `refunds o1`, `asking`, `progress`, `deadline`,
//! `from`, `packed`, `waiting`, `pace`, `position p1 number=0`, `session user=1`,
//! `waitlist user=1`, `end h1`.

use boxoffice_ledger::command::{
    BlockAction, BundleAction, Choice, HoldBounds, ReservationAction, SaleAction, SeatCommand,
};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{
    AttemptId, EventId, Hex, HoldId, OrderId, Request, RequestId, Slot, TicketId, UserId,
};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::bundles::Places;
use boxoffice_ledger::model::change::Change;
use boxoffice_ledger::model::orders::{Actor, Exchange};
use boxoffice_ledger::model::origin::Origin;
use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex, SectionIndex};
use boxoffice_ledger::model::promos::PromoAction;
use boxoffice_ledger::model::tickets::{
    AllDates, Claim, Direction, Doors, Scan, SeatChange, TicketAction,
};
use boxoffice_ledger::outcome::{Rejection, Reply, SeatOutcome};
use boxoffice_ledger::seats::{EventSale, RefundRequest, SeatLedger};
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::house::{SLOT, START, apply_recorded, audited, event};
use crate::{price, promo, queue, render, staff};

#[derive(Clone)]
pub struct Script {
    pub ledger: SeatLedger,
    /// That of the last command.
    pub outcome: SeatOutcome,
    pub at: Timestamp,
    /// The event that lines are about. See `dates.rs`.
    pub event: EventId,
    next_key: u128,
    changes: Vec<Change>,
}

/// The words of a line: `name=value` pairs, and the rest in order.
pub struct Words<'a> {
    pub plain: Vec<&'a str>,
    pub named: Vec<(&'a str, &'a str)>,
}

impl<'a> Words<'a> {
    pub fn of(line: &'a str) -> Self {
        let (named, plain) =
            line.split_whitespace().partition::<Vec<_>, _>(|word| word.contains('='));
        Self { plain, named: named.iter().map(|word| word.split_once('=').unwrap()).collect() }
    }

    pub fn get(&self, name: &str) -> Option<&'a str> {
        self.named.iter().find(|(known, _)| *known == name).map(|(_, value)| *value)
    }

    pub fn number(&self, name: &str) -> Option<u64> {
        self.get(name)
            .map(|value| value.parse().unwrap_or_else(|_| panic!("{name}={value} is no number")))
    }

    pub fn event(&self) -> EventId {
        crate::dates::event_of(self.number("on").unwrap_or(0))
    }

    pub fn has(&self, word: &str) -> bool {
        self.plain.contains(&word)
    }
}

pub fn number(name: &str) -> u128 {
    name.trim_start_matches(|letter: char| letter.is_alphabetic())
        .parse()
        .unwrap_or_else(|_| panic!("{name} is no name"))
}

pub fn hold_id(name: &str) -> HoldId {
    if let Some((order, bundle)) = name.split_once('@') {
        let bundle = crate::dates::event_of(bundle.parse().unwrap());
        if order.starts_with('u') {
            return HoldId::of_subscriber(user_id(number(order) as u64), bundle);
        }
        return HoldId::of_renewal(TicketId::of_order(order_id(order), 0), bundle);
    }
    HoldId::new(1, if name.starts_with('x') { Slot::new(8) } else { SLOT }, number(name))
}

pub fn order_id(name: &str) -> OrderId {
    if let Some((order, date)) = name.split_once('@') {
        return OrderId::of_date(order_id(order), crate::dates::event_of(date.parse().unwrap()));
    }
    OrderId::for_tickets(
        1,
        if name.starts_with('x') { Slot::new(8) } else { SLOT },
        number(name) << 16,
    )
}

pub fn attempt_id(name: &str) -> AttemptId {
    AttemptId::new(1, SLOT, number(name))
}

pub fn user_id(number: u64) -> UserId {
    UserId::new(1, Slot::new(number as u16), number.into())
}

pub fn ticket_id(name: &str) -> TicketId {
    let (order, ordinal) = name.split_once('/').unwrap();
    TicketId::of_order(order_id(order), ordinal.parse().unwrap())
}

pub fn seat(sale: &EventSale, name: &str) -> SeatIndex {
    if let Some(number) = name.strip_prefix('#') {
        return SeatIndex(number.parse().unwrap());
    }
    let (section, place) = name.split_once(':').unwrap_or((&sale.plan().sections[0].name, name));
    let row = place.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let label = format!("{section}-{row}-{}", &place[row.len()..]);
    sale.plan_index().find(&label).unwrap_or_else(|| panic!("no seat {label}"))
}

pub fn area(sale: &EventSale, name: &str) -> AreaIndex {
    let place = sale.plan().areas.iter().position(|area| area.name == name);
    AreaIndex(
        place.map_or_else(
            || name.trim_start_matches("area#").parse().unwrap(),
            |place| place as u16,
        ),
    )
}

fn section(sale: &EventSale, name: &str) -> SectionIndex {
    let place = sale.plan().sections.iter().position(|section| section.name == name);
    SectionIndex(
        place.map_or_else(|| name.trim_start_matches('#').parse().unwrap(), |place| place as u16),
    )
}

impl Script {
    pub fn new(ledger: SeatLedger) -> Self {
        Self {
            ledger,
            outcome: SeatOutcome::Done,
            at: START,
            event: event(),
            next_key: 1000,
            changes: Vec::new(),
        }
    }

    pub fn sale(&self) -> &EventSale {
        self.ledger.event(self.event).unwrap()
    }

    /// Runs a line and returns its reply as text.
    pub fn run(&mut self, line: &str) -> String {
        if let Some((line, times)) = line.split_once(" times=") {
            return (0..times.parse().unwrap()).map(|_| self.run(line)).last().unwrap_or_default();
        }
        if let Some(hold) = line.strip_prefix("node ") {
            return self.at_node(&Words::of(hold));
        }
        if let Some(choice) = line.strip_prefix("buy ") {
            return self.buy(choice);
        }
        if line.starts_with("worker") {
            return self.run_price_worker(&Words::of(line));
        }

        let words = Words::of(line.trim_start_matches("audited "));
        if let Some(reply) = self.ask(&words) {
            return reply;
        }
        let command = self.parse(line, &words);
        let reply = self.apply(line, &command);
        render::reply(self.sale(), &reply)
    }

    /// Also advances the clock to the line's time.
    pub fn parse(&mut self, line: &str, words: &Words<'_>) -> SeatCommand {
        self.advance(words);
        let command = self.command(words);
        if line.starts_with("audited ") { audited(user_id(9), command) } else { command }
    }

    pub fn advance(&mut self, words: &Words<'_>) {
        self.at = words.get("at").map_or(self.at.plus(Millis::from_secs(1)), moment);
    }

    /// Holds, pays and confirms, all at the line's time.
    fn buy(&mut self, choice: &str) -> String {
        let words = Words::of(choice);
        let id = words.get("id").map_or(self.next_key, number);
        let user = words.number("user").unwrap_or(1);
        let date = words.number("on").unwrap_or(0);
        let reply = self.run(&format!("hold {choice} user=1 id=h{id}"));
        let SeatOutcome::Hold(hold) = &self.outcome else { return reply };
        let total = hold.total;
        let at = render::time(self.at);
        let mut reply = self.run(&format!("pay h{id} user={user} at={at} on={date}"));
        if total > 0 {
            reply = self.run(&format!("confirm o{id} p1 {total} at={at} on={date}"));
        }
        if reply.starts_with("confirmed") { format!("paid {total}") } else { reply }
    }

    /// Takes the first price step that is due, and returns its changes.
    fn run_price_worker(&mut self, words: &Words<'_>) -> String {
        self.advance(words);
        let Some(step) = price::due_step(&self.ledger, self.event, self.at) else {
            return "nothing".into();
        };
        assert_eq!(self.apply("worker", &step).outcome, SeatOutcome::Done);
        self.changes.retain(|change| matches!(change, Change::Price { .. }));
        self.run("changes")
    }

    /// Also checks the encodings and the invariants.
    pub fn apply(&mut self, line: &str, command: &SeatCommand) -> Reply<SeatOutcome> {
        self.changes.clear();
        let bytes = SeatLedger::encode_command(command);
        assert_eq!(SeatLedger::decode_command(&bytes), Ok(command.clone()));

        let reply = apply_recorded(&mut self.ledger, self.at, command, &mut self.changes);
        assert_eq!(SeatLedger::decode_reply(&SeatLedger::encode_reply(&reply)), Ok(reply.clone()));
        self.ledger.check_invariants().unwrap_or_else(|what| panic!("after {line:?}: {what}"));
        self.outcome = reply.outcome.clone();
        reply
    }

    /// What a node does with a hold before it goes to the log.
    fn at_node(&mut self, words: &Words<'_>) -> String {
        let SeatCommand::Hold { request, event, choice, promo, bounds, .. } = self.command(words)
        else {
            panic!("only holds")
        };
        let now = words.get("at").map_or(self.ledger.now(), |at| moment(at).into());
        let decided = self.ledger.decided_hold(
            request,
            event,
            &choice,
            bounds.sale_round.filter(|_| promo.is_none()),
            now,
        );
        decided.map_or_else(|| "to the log".into(), |reply| render::reply(self.sale(), &reply))
    }

    pub fn ask(&self, words: &Words<'_>) -> Option<String> {
        let sale = self.sale();
        let name = words.plain.get(1).copied().unwrap_or_default();
        Some(match words.plain[0] {
            "row" => {
                let (part, row) =
                    name.split_once(':').unwrap_or((&sale.plan().sections[0].name, name));
                let place = sale
                    .plan_index()
                    .place(sale.plan_index().find(&format!("{part}-{row}-1")).unwrap())
                    .unwrap();
                let index = sale.plan_index();
                let seats: Vec<u32> = (0..index.seat_count())
                    .filter(|&seat| index.place(SeatIndex(seat)).unwrap().row == place.row)
                    .collect();
                render::row(sale, seats[0]..seats[0] + seats.len() as u32)
            }
            "round" => self
                .ledger
                .sale_round(self.event, self.ledger.now())
                .map_or_else(|| "none".into(), |round| round.to_string()),
            "counts" => render::counts(sale.totals()),
            "section" => render::counts(sale.section_counts()[usize::from(section(sale, name).0)]),
            "area" => render::counts(sale.area_counts()[usize::from(area(sale, name).0)]),
            "has" => {
                let count = sale.user_count(user_id(words.number("user").unwrap()));
                format!("held={} owned={}", count.held, count.owned)
            }
            "see" => sale
                .hold(hold_id(name), self.ledger.now())
                .map_or_else(|| "nothing".into(), |hold| render::info(sale, &hold)),
            "end" => format!("{:?}", sale.hold(hold_id(name), self.ledger.now()).unwrap().end),
            "order" => sale
                .order(order_id(name))
                .map_or_else(|| "nothing".into(), |view| render::order(&view)),
            "outbox" => {
                let records = self.ledger.outbox_records(name.parse().unwrap(), 100);
                let texts: Vec<String> = records
                    .iter()
                    .map(|(number, record)| format!("{number} {}", render::delivery(record)))
                    .collect();
                texts.join("; ")
            }
            "changes" => self
                .changes
                .iter()
                .map(|change| render::change(sale, change))
                .collect::<Vec<_>>()
                .join(", "),
            "attempts" => {
                let open = self.ledger.open_attempts(100, 100);
                open.iter().map(render::open_attempt).collect::<Vec<_>>().join(" ")
            }
            "ticket" => sale.ticket_state(ticket_id(name), self.ledger.at()).map_or_else(
                || "nothing".into(),
                |state| {
                    let record = sale.ticket(ticket_id(name)).unwrap();
                    format!("{state:?} epoch={} {}", record.epoch, render::user_name(record.user))
                },
            ),
            "gates" => render::gates(sale, words.get("day").map_or(Timestamp(0), moment)),
            "conflicts" => render::conflicts(sale),
            "dead" => render::dead(sale),
            "deadline" => self
                .ledger
                .next_deadline()
                .map_or_else(|| "none".into(), |due| render::time(self.ledger.now().moment(due))),
            "from" => format!("{:?}", sale.from_price()),
            "refunds" => sale
                .order(order_id(name))
                .map_or_else(|| "nothing".into(), |view| render::refunds(sale, &view.order)),
            "asking" => self
                .ledger
                .open_refunds(100)
                .iter()
                .map(render::open_refund)
                .collect::<Vec<_>>()
                .join(" "),
            "progress" => format!("{:?}", sale.refund_progress()),
            "promos" => render::promos(sale),
            "allocations" => render::allocations(sale),
            "price" => price::view(&sale.price_view(price::level(name)).unwrap()),
            "ends" => price::tier_ends(&sale.price_view(price::level(name)).unwrap()),
            "left" => price::left(sale, price::level(name)),
            "entered" => price::entered(sale, price::level(name)),
            "history" => price::history(sale, price::level(name)),
            "due" => sale
                .due_steps(self.ledger.at(), self.ledger.feature_level())
                .map(|due| format!("{} {}", due.level.0, render::time(due.at)))
                .collect::<Vec<_>>()
                .join("; "),
            "waiting" => sale.queue().map_or_else(|| "nothing".into(), queue::view),
            "pace" => {
                sale.admission_limit(self.ledger.at()).map_or("nothing", Into::into).to_owned()
            }
            "position" => {
                let position = sale
                    .queue()
                    .unwrap()
                    .position(queue::person(name), words.number("number").unwrap());
                position.map_or_else(|| "unknown".into(), |position| format!("{position:016x}"))
            }
            "session" => {
                let session = sale.queue().and_then(|queue| {
                    queue.session(user_id(words.number("user").unwrap()), self.ledger.now())
                });
                session.map_or_else(|| "nothing".into(), |session| render::session(&session))
            }
            "waitlist" => {
                let entry =
                    sale.waitlist_entry(user_id(words.number("user").unwrap()), self.ledger.now());
                entry.map_or_else(|| "nothing".into(), |entry| render::waitlist(sale, &entry))
            }
            "exchanges" => self.ledger.open_exchanges(100).len().to_string(),
            "settled" => format!("{:?}", sale.check_settled(self.ledger.at())),
            "exchangeable" => format!("{:?}", self.quote(words).map(|old| old.refund())),
            "places" => render::places(sale, order_id(name)),
            "packed" => Hex(&sale.packed_states()).to_string(),
            _ => return staff::ask(&self.ledger, words),
        })
    }

    fn command(&mut self, words: &Words<'_>) -> SeatCommand {
        let names = &words.plain[1..];
        let event = words.event();
        let request = self.request(words);
        let attempt = |place: usize| attempt_id(names[place]);
        match words.plain[0] {
            "hold" => SeatCommand::Hold {
                request,
                event,
                hold: hold_id(words.get("id").unwrap()),
                user: user_id(words.number("user").unwrap()),
                choice: self.choice(words),
                expect_total: words.number("expect"),
                promo: words.get("promo").map(repeated),
                bounds: bounds(words),
                replaces: words.get("replaces").map(|_| self.quote(words).unwrap().into()),
            },
            "extend" => {
                SeatCommand::Extend { request, event, hold: hold_id(names[0]), actor: actor(words) }
            }
            "release" => SeatCommand::Release {
                request,
                event,
                hold: hold_id(names[0]),
                actor: actor(words),
            },
            "pay" => SeatCommand::PayBegin {
                request,
                event,
                hold: hold_id(names[0]),
                user: user_id(words.number("user").unwrap()),
                order: words
                    .get("order")
                    .map_or(OrderId::for_tickets(1, SLOT, number(names[0]) << 16), raw_order),
                attempt: attempt_id(words.get("attempt").unwrap_or("p1")),
                method: words.get("method").map_or_else(|| "tok".into(), repeated),
                expect_total: words.number("expect"),
            },
            "confirm" => {
                let authorized = names[2].parse().unwrap();
                let reference = words.get("ref").map_or_else(String::new, repeated);
                SeatCommand::Confirm {
                    event,
                    order: order_id(names[0]),
                    attempt: attempt(1),
                    authorized,
                    reference,
                    card: words.number("card"),
                    tender: words.get("by").map(|name| name.parse().unwrap()),
                }
            }
            "fail" => {
                let code = words.get("code").map_or_else(|| "declined".into(), repeated);
                SeatCommand::PayFail { event, order: order_id(names[0]), attempt: attempt(1), code }
            }
            "unknown" => {
                SeatCommand::PayUnknown { event, order: order_id(names[0]), attempt: attempt(1) }
            }
            "captured" => {
                SeatCommand::Captured { event, order: order_id(names[0]), attempt: attempt(1) }
            }
            "void" => SeatCommand::Void {
                request,
                event,
                tickets: names
                    .iter()
                    .filter(|name| name.contains('/'))
                    .map(|name| ticket_id(name))
                    .collect(),
                actor: actor(words),
                reason: words.get("reason").map_or_else(|| "because".into(), repeated),
                block: words.has("block"),
            },
            "block" | "unblock" | "kill" => SeatCommand::Block {
                request,
                event,
                seats: names.iter().map(|name| seat(self.sale(), name)).collect(),
                action: block_action(words.plain[0]),
                reason: words.get("reason").unwrap_or("because").into(),
            },
            "queue" => SeatCommand::Queue(queue::command(words, request)),
            "open" | "pause" | "resume" | "close" | "cancel" => {
                let action = sale_move(words.plain[0]);
                SeatCommand::SetSale { request, event, action, coming_dates: None }
            }
            "ack" => ack(words),
            "scan" => SeatCommand::Ticket {
                request,
                event,
                action: TicketAction::Scan(scan(words, self.next_key)),
            },
            "gate" => SeatCommand::Ticket { request, event, action: set_gate(words) },
            "offer" | "withdraw" | "claim" | "reissue" => {
                SeatCommand::Ticket { request, event, action: give(words) }
            }
            "reserve" | "unreserve" | "prolong" => SeatCommand::Reservation {
                request,
                event,
                id: hold_id(names[0]),
                action: self.reservation(words),
            },
            "expire" => SeatCommand::ExpireReservations {
                event,
                until: words.get("until").map_or(self.at, moment),
            },
            "giveback" => {
                let places = self.places(names, words);
                SeatCommand::Bundle { event, action: BundleAction::GiveBack { request, places } }
            }
            "replace" | "replaced" => self.exchange_step(words),
            "reseat" => SeatCommand::Ticket { request, event, action: self.seat_change(words) },
            "raise" => SeatCommand::Raise(
                words.number("to").map_or(FeatureLevel::newest(), |to| FeatureLevel(to as u32)),
            ),
            "pulse" => SeatCommand::Pulse,
            "reprice" | "policy" | "dates" => price::command(self.sale(), words, request),
            "code" | "codecopy" | "codeset" | "codeoff" | "codeon" | "aside" | "putback" => {
                SeatCommand::Promo { request, event, action: self.promo(words) }
            }
            _ => staff::command(self.sale(), words, request),
        }
    }

    fn exchange_step(&self, words: &Words<'_>) -> SeatCommand {
        let mut open = self.ledger.open_exchanges(100).into_iter();
        let open = open.find(|open| open.order == order_id(words.plain[1])).unwrap();
        SeatCommand::Payment(match words.plain[0] {
            "replace" => open.refund(moment(words.get("doors").unwrap_or("999999s"))),
            _ => open.end(&self.outcome).unwrap(),
        })
    }

    fn quote(&self, words: &Words<'_>) -> Result<Exchange, Rejection> {
        let tickets: Vec<_> = words.get("replaces").unwrap().split('+').map(ticket_id).collect();
        let wanted =
            RefundRequest::of_buyer(user_id(words.number("user").unwrap()), &tickets, None, 0);
        self.sale().quote_exchange(&wanted, moment("1000s"), self.ledger.now())
    }

    fn seat_change(&self, words: &Words<'_>) -> TicketAction {
        let Places { seats, areas } = self.places(&words.plain[1..], words);
        TicketAction::ChangeSeats(SeatChange {
            tickets: words.get("tickets").unwrap().split('+').map(ticket_id).collect(),
            seats,
            areas,
            actor: actor(words),
            until: moment(words.get("until").unwrap_or("1000s")),
            block: words.get("block").map(|_| true),
        })
    }

    fn promo(&self, words: &Words<'_>) -> PromoAction {
        if words.plain[0].starts_with("code") {
            return promo::action(words);
        }
        let Places { seats, areas } = self.places(&words.plain[2..], words);
        promo::allocate(words, seats, areas)
    }

    /// `reserve h1 user=9 name=Ada`, `prolong h1 expires=9s`, or `unreserve h1 A1 Floor*2`.
    fn reservation(&self, words: &Words<'_>) -> ReservationAction {
        if words.plain[0] == "prolong" {
            return ReservationAction::Extend { expires_at: moment(words.get("expires").unwrap()) };
        }
        if let Some(name) = words.get("name").map(repeated) {
            return ReservationAction::Create {
                seller: user_id(words.number("user").unwrap()),
                name,
                note: String::new(),
                expires_at: words.get("expires").map(moment),
            };
        }
        let Places { seats, areas } = self.places(&words.plain[2..], words);
        ReservationAction::Release { seats, areas }
    }

    fn request(&mut self, words: &Words<'_>) -> Request {
        self.next_key += 1;
        let id = RequestId(words.get("key").map_or(self.next_key, number));
        Request { id, fingerprint: words.number("body").unwrap_or(1) }
    }

    fn choice(&self, words: &Words<'_>) -> Choice {
        let sale = self.sale();
        if let Some(quantity) = words.number("best") {
            return Choice::Best {
                quantity: quantity as u32,
                section: words.get("section").map(|name| section(sale, name)),
                max_price: words.number("max"),
                split: words.has("split"),
                accessible: words.has("accessible"),
            };
        }
        let Places { seats, areas } = self.places(&words.plain[1..], words);
        Choice::Chosen { seats, areas }
    }

    /// In the order of their names.
    pub fn places(&self, names: &[&str], words: &Words<'_>) -> Places {
        let sale = self.sale();
        let (areas, seats) = names.iter().partition::<Vec<&str>, _>(|name| name.contains('*'));
        let areas = areas.iter().map(|text| {
            let (name, count) = text.split_once('*').unwrap();
            (area(sale, name), count.parse().unwrap())
        });
        let many = words.number("from").zip(words.number("many")).unwrap_or_default();
        let run = (many.0..many.0 + many.1).map(|number| SeatIndex(number as u32));
        Places {
            areas: areas.collect(),
            seats: seats.iter().map(|name| seat(sale, name)).chain(run).collect(),
        }
    }
}

fn ack(words: &Words<'_>) -> SeatCommand {
    let acks = words.named.iter().filter(|(target, _)| target.parse::<u32>().is_ok());
    let acks = acks.map(|(target, upto)| (target.parse().unwrap(), upto.parse().unwrap()));
    SeatCommand::OutboxAck { acks: acks.collect() }
}

fn block_action(word: &str) -> BlockAction {
    match word {
        "block" => BlockAction::Block,
        "unblock" => BlockAction::Unblock,
        _ => BlockAction::Kill,
    }
}

fn sale_move(word: &str) -> SaleAction {
    match word {
        "open" => SaleAction::Open,
        "pause" => SaleAction::Pause,
        "resume" => SaleAction::Resume,
        "close" => SaleAction::Close,
        _ => SaleAction::Cancel,
    }
}

/// `10s` or `45d` after the start of the test.
pub fn moment(text: &str) -> Timestamp {
    let (count, unit_ms) = match text.strip_suffix('d') {
        Some(days) => (days, 86_400_000.0),
        None => (text.strip_suffix('s').unwrap(), 1000.0),
    };
    START.plus(Millis((count.parse::<f64>().unwrap() * unit_ms) as u64))
}

pub fn scan(words: &Words<'_>, next_key: u128) -> Scan {
    let (open, close) = words.get("doors").unwrap_or("0s-100000s").split_once('-').unwrap();
    Scan {
        gate: words.get("gate").map_or_else(|| "North".into(), repeated),
        nonce: words.get("nonce").map_or(next_key, number) as u64,
        direction: if words.plain[1] == "out" { Direction::Out } else { Direction::In },
        claim: (words.plain[2] != "bad").then(|| Claim {
            event: if words.has("elsewhere") { EventId(1) } else { words.event() },
            ticket: ticket_id(words.plain[2]),
            epoch: words.number("epoch").unwrap_or(1) as u32,
        }),
        doors: Doors { open: moment(open), close: moment(close) },
        offline_at: words.get("offline").map(moment),
        by: words.number("by").map(user_id),
        day_began: words.get("day").map_or(Timestamp(0), moment),
        is_by_hand: words.has("hand"),
        is_refused: words.has("refused"),
        series: staff::series_grant(words),
        shared_code: None,
    }
}

fn set_gate(words: &Words<'_>) -> TicketAction {
    let users = words.get("users").map_or_else(Vec::new, |list| {
        list.split('+').map(|user| user_id(number(user) as u64)).collect()
    });
    TicketAction::SetGate { gate: repeated(words.plain[1]), users, is_closed: words.has("closed") }
}

/// `until=600s` is the end of the sale. `guest=7` is the network address of a guest, and
/// `confirmed=7` that of an account with a confirmed e-mail address. Each address has its own
/// network, unless `net=3` names one. `office=yes` is a hold of the box office.
pub fn bounds(words: &Words<'_>) -> HoldBounds {
    let number = |name| words.number(name).unwrap_or(0);
    HoldBounds {
        sales_end: words.get("until").map(moment),
        origin: words
            .number("guest")
            .or(words.number("confirmed"))
            .map(|address| Origin::new(words.number("net").unwrap_or(address), address)),
        is_confirmed: words.get("confirmed").is_some(),
        least_total: number("least"),
        total_step: number("step"),
        most_total: number("most"),
        sale_round: words.number("round"),
        is_in_person: words.get("office").is_some(),
        reservation: words.get("reservation").map(hold_id),
        proof: promo::proof(words),
    }
}

fn give(words: &Words<'_>) -> TicketAction {
    let ticket = ticket_id(words.plain[1]);
    let user = user_id(words.number("user").unwrap());
    let email = |name| words.get(name).map_or_else(String::new, repeated);
    let all_dates = words
        .get("all")
        .map(|role| if role == "first" { AllDates::First } else { AllDates::Quiet });
    match words.plain[0] {
        "offer" => {
            TicketAction::Offer { ticket, user, to: email("to"), is_silent: false, all_dates }
        }
        "reissue" if words.plain.len() > 2 => {
            let tickets = words.plain[1..].iter().map(|name| ticket_id(name)).collect();
            TicketAction::ReissueAll { tickets, user, all_dates }
        }
        "reissue" => TicketAction::Reissue { ticket, user, all_dates },
        "withdraw" => TicketAction::Withdraw { ticket, user, all_dates },
        _ => TicketAction::Claim { ticket, user, email: email("email"), all_dates },
    }
}

pub fn actor(words: &Words<'_>) -> Actor {
    match (words.number("user"), words.number("staff")) {
        (Some(user), _) => Actor::User(user_id(user)),
        (_, Some(user)) => Actor::Staff(user_id(user)),
        _ => Actor::System,
    }
}

/// `o1`, or `raw5` for an id whose ticket bits are 5.
pub fn raw_order(name: &str) -> OrderId {
    if name.starts_with("raw") { OrderId(order_id("o1").0 | number(name)) } else { order_id(name) }
}

/// `long300` gives 300 letters. Any other text stays as it is.
pub fn repeated(text: &str) -> String {
    text.strip_prefix("long")
        .map_or_else(|| text.to_string(), |count| "x".repeat(count.parse().unwrap()))
}

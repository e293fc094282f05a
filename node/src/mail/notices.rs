//! E-mails about orders, refunds, tickets and events, with the event, its date, the seats and the
//! amount.

use boxoffice_api::backend::{EventView, SaleStage, TicketView};
use boxoffice_api::pages::palette::{self, Colors};
use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::accounts::{Account, AccountLedger, Notice, NoticeKind};
use boxoffice_ledger::command::{Deadline, EventStatus, OrderRecord, Role};
use boxoffice_ledger::ids::{OrderId, TicketId};
use boxoffice_ledger::model::backup::LostOrder;
use boxoffice_ledger::model::orders::{Actor, Order, Refund, order_of};
use boxoffice_ledger::model::plan::Plan;
use boxoffice_ledger::model::tickets::{Reentry, TicketRecord};
use boxoffice_ledger::money::Money;
use boxoffice_ledger::outcome::HoldInfo;
use boxoffice_ledger::states::RefundState;
use boxoffice_ledger::time::Timestamp;
use fluent_bundle::FluentArgs;

use super::amounts::{self, Included};
use super::{Button, Compose, Email, MailedTicket, bundles, exchanges};
use crate::brand::Brand;
use crate::texts::{Texts, args};
use crate::tickets::{Printed, Symbol, pdf, png};

/// The id of an e-mail's text, its own variables, and the lines that follow it.
pub(super) type Content = (&'static str, FluentArgs<'static>, String);

/// The refund that an e-mail reports, and those of its order before it.
#[derive(Clone, Copy)]
pub(super) struct NewRefund<'a> {
    pub new: &'a Refund,
    pub earlier: &'a [Refund],
}

impl<'a> NewRefund<'a> {
    /// A notice without a position is about the newest refund that fits its amount.
    fn of(news: &NoticeKind, sold: Option<&'a Order>) -> Option<Self> {
        let NoticeKind::Refunded { amount, position, .. } = *news else { return None };
        let refunds = &sold?.refunds;
        let newest = || refunds.iter().rposition(|one| amount == 0 || one.amount == amount);
        let position = position.map(|position| position as usize).or_else(newest)?;
        Some(Self { new: refunds.get(position)?, earlier: &refunds[..position] })
    }

    /// Whether it returns tickets or dates, and pays nothing for them.
    fn is_return_for_nothing(self) -> bool {
        self.new.amount == 0 && self.new.by != Actor::System && !self.new.is_free_amount()
    }
}

/// The e-mail about what an account holds; `None` when there is no recipient, or another e-mail has
/// the same news. `tickets` is the link to their tickets. `sold` is the order of a refund or an
/// exchange, from the event's group. `other` is the other event of that exchange, or the bundle
/// that the order comes from.
pub fn render(
    texts: &Texts,
    notice: &Notice,
    ledger: &AccountLedger,
    event: &EventView,
    tickets: &str,
    sold: Option<&Order>,
    other: Option<&EventView>,
) -> Option<Email> {
    let account = ledger.user(notice.user)?;
    let is_cancelled = is_cancelled(event);
    let with_receipt = |id: &'static str, order: OrderId| -> Option<Content> {
        Some((
            id,
            FluentArgs::new(),
            ordered(texts, ledger, event, &ledger.order(notice.user, order)?),
        ))
    };
    let with_ticket = |id: &'static str, ticket: TicketId| -> Content {
        let place = ledger
            .ticket(notice.user, ticket)
            .map(|ticket| place(texts, event, &ticket))
            .unwrap_or_default();
        (id, FluentArgs::new(), format!("{}\n{place}", facts(texts, event)))
    };
    let message = organiser_message(texts, event, &notice.news);
    let refund = NewRefund::of(&notice.news, sold);
    let (id, args, lines) = match notice.news {
        NoticeKind::Ordered(order) => match sold.and_then(exchanges::replaced) {
            Some(old) => {
                let (id, args, receipt) = with_receipt("ordered-exchange", order)?;
                let dates = exchanges::dates(texts, other, Some(event));
                (id, args, dates + &exchanges::amounts(texts, event, old) + &receipt)
            }
            None if event.event.bundle().is_some() => with_receipt("ordered-bundle", order)?,
            None if ledger.order(notice.user, order)?.bundle.is_some() => {
                bundles::date_tickets(texts, event)
            }
            None => with_receipt("ordered", order)?,
        },
        NoticeKind::Refunded { .. } if sold.is_some_and(|sold| sold.bundle.is_some()) => {
            bundles::date_cancelled(texts, ledger, event, other?, sold?)?
        }
        NoticeKind::Refunded { amount: 0, .. }
            if !is_cancelled
                && refund.is_some_and(|one| bundles::is_free_cancellation(one.new)) =>
        {
            return None;
        }
        NoticeKind::Refunded { order, amount, tax, position } => {
            // A payout at the box office, or of a debt, comes after the e-mail about the
            // cancellation.
            let is_payout = sold.is_some_and(|sold| sold.in_person.is_some())
                || refund.is_some_and(|one| one.new.is_free_amount() && !one.earlier.is_empty());
            let is_cancelled = is_cancelled && !(amount > 0 && is_payout);
            let order = ledger.order(notice.user, order)?;
            let tax = &Included::in_refund(&order, tax, sold, position);
            let own = ledger.tickets_in(notice.user, order.id);
            let receipt =
                texts.format("receipt-number", &args!(receipt = order.receipt.to_string()));
            if let Some(refund) =
                sold.and_then(|sold| exchanges::refund(sold, amount)).filter(|_| !is_cancelled)
            {
                let outcome = exchanges::outcome(texts, event, &order, &own, refund, tax, sold);
                let dates = exchanges::dates(texts, Some(event), other);
                ("refunded-exchanged", args!(outcome), dates + &receipt)
            } else {
                let is_unpaid =
                    order.total > 0 && refund.is_some_and(NewRefund::is_return_for_nothing);
                let back = if is_unpaid {
                    texts.get("back-nothing")
                } else {
                    money_back(texts, &order, amount, tax, sold, refund)
                };
                let outcome = returned(texts, event, &own, refund, back);
                let id = match (is_cancelled, is_unpaid) {
                    (true, _) => "refunded-cancelled",
                    (false, true) => "returned",
                    (false, false) => "refunded",
                };
                let lines = bundles::returns(texts, event, refund) + &facts(texts, event);
                (id, args!(outcome), format!("{lines}\n{receipt}"))
            }
        }
        NoticeKind::RefundFailed { amount, .. } => {
            let amount = texts.money(Money { amount, currency: event.event.terms.currency });
            ("refund-failed", args!(amount, back = debt(texts, sold)?), facts(texts, event))
        }
        NoticeKind::PaymentFailed(order) => with_receipt("payment-failed", order)?,
        NoticeKind::ExchangeRefused(order) => with_receipt("exchange-refused", order)?,
        NoticeKind::ChargedBack(order) => with_receipt("charged-back", order)?,
        NoticeKind::Received(ticket) => with_ticket("received", ticket),
        NoticeKind::NewCode(ticket) => with_ticket("new-code", ticket),
        NoticeKind::SeatsChanged(order) => {
            with_places(texts, "seats-changed", event, &ledger.tickets_in(notice.user, order))
        }
        NoticeKind::NewCodes(order) => {
            with_places(texts, "new-codes", event, &ledger.tickets_in(notice.user, order))
        }
        NoticeKind::Imported(order) => {
            with_places(texts, "imported", event, &ledger.tickets_in(notice.user, order))
        }
        NoticeKind::Given(ticket) => with_ticket("given", ticket),
        NoticeKind::OfferDeclined(ticket) => with_ticket("offer-declined", ticket),
        NoticeKind::Lost(ticket) => {
            with_ticket(if is_cancelled { "lost-cancelled" } else { "lost" }, ticket)
        }
        // A cancellation has its own notice, and so has a later start.
        NoticeKind::Changed { .. } if is_cancelled => return None,
        NoticeKind::Changed { known_start, starts_at, is_waiting, topics }
            if topics.has_details && starts_at == event.event.starts_at =>
        {
            changed(texts, event, known_start, is_waiting)
        }
        NoticeKind::Changed { is_waiting: false, .. } if !message.is_empty() => {
            ("announced", FluentArgs::new(), facts(texts, event))
        }
        // The service composes the other e-mails.
        _ => return None,
    };
    let lines = lines + &losses(texts, notice, ledger, event);
    let mut email = about_event(texts, account.email.to_string(), event, id, args);
    email.text += &message;
    Some(with_link(texts, email, account, event, lines, tickets))
}

/// Ends an e-mail with these lines, and the link to the tickets.
fn with_link(
    texts: &Texts,
    email: Email,
    account: &Account,
    event: &EventView,
    lines: String,
    tickets: &str,
) -> Email {
    let link = texts.format(link_text(account), &args!(link = tickets));
    let button = Some(Button { label: texts.get("view-tickets"), url: tickets.to_owned() });
    // The e-mails of a bundle have no codes, and their list of dates fills a phone's screen.
    let [first, second] =
        if event.event.bundle().is_some() { [link, lines] } else { [lines, link] };
    Email { text: format!("{}\n{first}\n\n{second}\n", email.text), button, ..email }
}

/// The id of the text around the link to a user's tickets.
pub fn link_text(account: &Account) -> &'static str {
    match account.joined {
        _ if account.role != Role::Guest || account.is_taken_over() => "tickets-link",
        Some(_) => "joined-guest-link",
        None => "guest-link",
    }
}

/// The paragraph with the announcement, or with the reason for a cancellation; empty if this e-mail
/// has none.
pub fn organiser_message(texts: &Texts, view: &EventView, news: &NoticeKind) -> String {
    let text = match news {
        _ if is_cancelled(view) => view.event.cancel_reason.as_str(),
        NoticeKind::Changed { topics, .. }
            if topics.announcement != view.event.announcement_hash() =>
        {
            ""
        }
        NoticeKind::Changed { .. }
        | NoticeKind::Ordered(_)
        | NoticeKind::Received(_)
        | NoticeKind::SeatsChanged(_)
        | NoticeKind::Imported(_)
        | NoticeKind::NewCodes(_)
        | NoticeKind::NewCode(_) => &view.event.announcement,
        _ => "",
    };
    if text.is_empty() {
        String::new()
    } else {
        format!("\n{}\n{text}\n", texts.get("from-organiser"))
    }
}

/// An e-mail whose text also gets the event's `name`, `start` and `facts` as variables.
pub fn about_event(
    texts: &Texts,
    to: String,
    event: &EventView,
    id: &str,
    mut args: FluentArgs<'_>,
) -> Email {
    args.set("name", event.event.name.clone());
    args.set("start", start(texts, event));
    args.set("facts", facts(texts, event));
    texts.email(to, id, &args)
}

/// The e-mail about an order that a restore has lost. `event` is `None` if that is lost too.
pub fn order_lost(
    texts: &Texts,
    to: String,
    order: &LostOrder,
    event: Option<&EventView>,
    shop: &str,
) -> Email {
    let amount = texts.money(Money { amount: order.total, currency: order.currency });
    let order = order.id.to_string();
    let Some(event) = event else {
        return texts.email(to, "order-lost", &args!(amount, order, link = shop, facts = ""));
    };
    let link = format!("{shop}/e/{}", event.event.id);
    texts.email(
        to,
        "order-lost-for-event",
        &args!(amount, order, link, name = &event.event.name, facts = facts(texts, event) + "\n"),
    )
}

/// The e-mail about seats that are held for a buyer on the waiting list.
pub fn seats_held(
    texts: &Texts,
    to: String,
    event: &EventView,
    hold: &HoldInfo,
    link: &str,
) -> Email {
    let count = hold.seats.len() as u64
        + hold.areas.iter().map(|(_, count)| u64::from(*count)).sum::<u64>();
    let total = texts.money(Money { amount: hold.total, currency: hold.currency });
    about_event(
        texts,
        to,
        event,
        "seats-held",
        args!(count, total, link, until = deadline(texts, event, hold.expires_at)),
    )
}

/// The e-mail to a person on a waiting list whose offer was revoked.
pub fn seats_revoked(texts: &Texts, to: String, event: &EventView) -> Email {
    let why = texts.get(if is_cancelled(event) { "revoked-cancelled" } else { "revoked-off-sale" });
    about_event(texts, to, event, "seats-revoked", args!(why))
}

/// The sale is cancelled first. If the node crashes then, the catalog shows the event as cancelled
/// only after another request.
pub fn is_cancelled(event: &EventView) -> bool {
    event.event.status == EventStatus::Cancelled
        || event.sale.as_ref().is_some_and(|sale| sale.stage == SaleStage::Cancelled)
}

/// Lists all that the holder still has of these tickets, also those that kept their seats.
fn with_places(
    texts: &Texts,
    id: &'static str,
    event: &EventView,
    tickets: &[TicketRecord],
) -> Content {
    let kept = tickets.iter().filter(|ticket| !ticket.void && !ticket.moved);
    let places = Vec::from_iter(kept.map(|ticket| place(texts, event, ticket))).join("\n");
    (id, FluentArgs::new(), format!("{}\n\n{places}", facts(texts, event)))
}

/// A change of an event. `known_start` is the start that the recipient knew.
fn changed(texts: &Texts, event: &EventView, known_start: Timestamp, is_waiting: bool) -> Content {
    let args = args!(
        before = date(texts, event, known_start),
        stays = texts.get(if is_waiting { "stays-waiting" } else { "stays-valid" })
    );
    if event.event.is_undated {
        return ("postponed", args, facts(texts, event));
    }
    let id = if known_start == event.event.starts_at { "changed" } else { "new-date" };
    (id, args, format!("{}\n{}", facts(texts, event), details(texts, event)))
}

/// What ticket holders rely on, besides the [`facts`].
fn details(texts: &Texts, view: &EventView) -> String {
    let event = &view.event;
    let entry = &view.event.terms.entry;
    let with: Vec<&str> = view.performers.iter().map(|performer| performer.name.as_str()).collect();
    let admits = match entry.reentry {
        Reentry::None => texts.format("entry-times", &args!(times = 1_u32)),
        Reentry::OutThenIn => texts.get("entry-out-then-in"),
        Reentry::Daily => texts.get("entry-daily"),
        Reentry::Times(times) => texts.format("entry-times", &args!(times)),
    };
    let transfer = match event.known_deadline(Deadline::Transfers) {
        _ if !entry.transfer => texts.get("transfer-never"),
        Some(until) => texts.format("transfer-until", &args!(until = deadline(texts, view, until))),
        None => texts.get("transfer-always"),
    };
    let dated = |id: &str, at: Timestamp| texts.format(id, &args!(at = date(texts, view, at)));
    let lines = [
        (!with.is_empty()).then(|| texts.format("performers", &args!(names = with.join(", ")))),
        Some(dated("doors-open", event.doors().open)),
        event.chosen_doors_close().map(|at| dated("doors-close", at)),
        event.min_age.map(|age| texts.format("min-age", &args!(age))),
        Some(texts.format("entry", &args!(admits, transfer))),
    ];
    Vec::from_iter(lines.into_iter().flatten()).join("\n")
}

/// What happens to the buyer's money.
fn money_back(
    texts: &Texts,
    order: &OrderRecord,
    amount: u64,
    included: &Included,
    sold: Option<&Order>,
    refund: Option<NewRefund<'_>>,
) -> String {
    let money = |amount| texts.money(Money { amount, currency: order.currency });
    let (is_in_person, owed) =
        sold.map_or((false, 0), |sold| (sold.in_person.is_some(), sold.owed()));
    let is_imported = sold.is_some_and(|sold| sold.import.is_some());
    // The refund of a cancelled event is not part of `amount` if the provider cannot pay it.
    let unpaid = sold.and_then(|sold| {
        sold.refunds.iter().rfind(|refund| refund.by == Actor::System && refund.amount > 0)
    });
    let paid = included.after(texts, Money { amount, currency: order.currency });
    let has_failed = |refund: &Refund| refund.state == RefundState::Failed;
    match (amount, unpaid) {
        (0, _) if order.total == 0 => texts.get("back-free"),
        (0, Some(refund)) if has_failed(refund) && debt(texts, sold).is_none() => String::new(),
        (0, Some(refund)) if is_in_person => {
            let id = if is_imported { "back-imported-owed" } else { "back-collect" };
            texts.format(id, &args!(amount = money(refund.amount.max(owed))))
        }
        (0, Some(refund)) if &*refund.code == "charge_disputed" => texts.get("back-disputed"),
        (0, Some(refund)) if &*refund.code == "payment_too_old" => {
            texts.format("back-by-hand", &args!(amount = money(owed)))
        }
        (0, _) => texts.get("back-nothing"),
        _ if !is_in_person && refund.is_some_and(|refund| has_failed(refund.new)) => {
            failure(texts, money(amount), sold)
        }
        _ if is_in_person && owed > 0 => {
            texts.format("back-partly", &args!(amount = paid, owed = money(owed)))
        }
        _ if is_imported => texts.format("back-imported", &args!(amount = paid)),
        _ => texts.format(
            if is_in_person { "back-in-person" } else { "back-online" },
            &args!(amount = paid),
        ),
    }
}

/// The sentence about what a failed refund leaves open; `None` if that is settled by now.
fn debt(texts: &Texts, sold: Option<&Order>) -> Option<String> {
    match sold {
        Some(sold) if sold.withheld() > 0 => Some(texts.get("back-disputed")),
        Some(sold) if sold.owed() == 0 => None,
        _ => Some(texts.get("back-owed")),
    }
}

/// Takes the place of the promise of a refund that has failed by now. Empty if it was made up for.
pub(super) fn failure(texts: &Texts, amount: String, sold: Option<&Order>) -> String {
    let text = debt(texts, sold).map(|back| texts.format("refund-failed", &args!(amount, back)));
    text.unwrap_or_default()
}

/// What a refund does to the tickets of its order. `back` is a sentence about the money.
fn returned(
    texts: &Texts,
    event: &EventView,
    tickets: &[TicketRecord],
    refund: Option<NewRefund<'_>>,
    back: String,
) -> String {
    // The cancellation has not reached this order yet, so its tickets only look valid.
    if is_cancelled(event) && tickets.iter().any(|one| !one.void && !one.moved) {
        return back;
    }
    let earlier = refund.map_or(&[][..], |refund| refund.earlier);
    let was_void = |ticket: &TicketRecord| {
        earlier.iter().any(|refund| refund.tickets.contains(&order_of(ticket.id).1))
    };
    let is_all_valid = tickets.iter().all(|ticket| !ticket.void && !ticket.moved);
    let is_only_money = refund.is_some_and(|refund| refund.new.is_free_amount());
    let has_dates = refund.is_some_and(|refund| refund.new.returned.is_some());
    let summary = if has_dates && tickets.iter().all(|ticket| !ticket.void) {
        Some("returned-some-dates")
    } else if is_all_valid && earlier.iter().all(Refund::is_free_amount) {
        Some("returned-none")
    } else if is_all_valid || is_only_money {
        Some("returned-no-more")
    } else {
        tickets.iter().all(|ticket| ticket.void && !was_void(ticket)).then_some("returned-all")
    };
    if let Some(id) = summary {
        return texts.format(id, &args!(back));
    }

    let line = |ticket: &TicketRecord| {
        let state = match (ticket.void, ticket.moved) {
            (true, _) if was_void(ticket) => "state-returned-earlier",
            (true, _) => "state-returned",
            (false, true) => "state-transferred",
            (false, false) => "state-valid",
        };
        texts.format(state, &args!(place = place(texts, event, ticket)))
    };
    format!(
        "{}\n\n{}",
        texts.format("returned-some", &args!(back)),
        Vec::from_iter(tickets.iter().map(line)).join("\n")
    )
}

/// A paragraph for the receipt of an order that has lost tickets since; empty for any other.
fn losses(texts: &Texts, notice: &Notice, ledger: &AccountLedger, event: &EventView) -> String {
    let NoticeKind::Ordered(order) = notice.news else { return String::new() };
    let tickets = ledger.tickets_in(notice.user, order);
    let lost = tickets.iter().filter(|ticket| ticket.void || ticket.moved).map(|ticket| {
        let state = if ticket.void { "state-returned" } else { "state-transferred" };
        format!("\n{}", texts.format(state, &args!(place = place(texts, event, ticket))))
    });
    let lines = String::from_iter(lost);
    if lines.is_empty() { lines } else { format!("\n{lines}") }
}

/// The receipt of an order. The footer of its e-mail names the seller.
pub fn ordered(
    texts: &Texts,
    ledger: &AccountLedger,
    event: &EventView,
    order: &OrderRecord,
) -> String {
    let OrderRecord { id, receipt, confirmed_at: at, .. } = *order;
    let day = texts.day(at, event.event.past_zone_at(at).unwrap_or(&event.venue.time_zone));
    let args = args!(receipt = receipt.to_string(), day, order = id.to_string());
    format!("{}\n\n{}", purchase(texts, ledger, event, order), texts.format("receipt", &args))
}

/// The event, tickets and prices of an order. An imported one has no more: its receipt, with the
/// day of the purchase, is that of the other system.
pub fn purchase(
    texts: &Texts,
    ledger: &AccountLedger,
    event: &EventView,
    order: &OrderRecord,
) -> String {
    let OrderRecord { id, user, discount, currency, .. } = *order;
    let money = |amount| texts.money(Money { amount, currency });
    let line =
        |ticket: &TicketRecord| format!("{}: {}", place(texts, event, ticket), money(ticket.price));
    let mut lines = vec![facts(texts, event)];
    lines.extend(
        event
            .event
            .organiser
            .as_ref()
            .map(|who| texts.format("organiser", &args!(name = &*who.name, email = &*who.email))),
    );
    if event.event.bundle().is_some() {
        lines.extend([String::new(), bundles::dates(texts, event)]);
    }
    lines.push(String::new());
    lines.extend(ledger.tickets_in(user, id).iter().map(line));
    lines.push(amounts::total(texts, order));
    lines
        .extend((discount > 0).then(|| texts.format("discount", &args!(amount = money(discount)))));
    lines.join("\n")
}

/// Whether e-mails about an offer may quote what its account typed. Anybody can register with any
/// name and address. Guests make offers only with their mailed link.
fn may_quote(account: &Account) -> bool {
    account.email_confirmed || account.role == Role::Guest
}

/// Who offers a ticket, for the start of a sentence. The recipient has proved nothing, so the
/// sender is named only if the ticket or another order of theirs `is_paid`.
pub fn sender(texts: &Texts, account: &Account, is_paid: bool) -> String {
    // Mail programs would turn such a word into a link.
    let is_link = |word: &str| word.trim_end_matches('.').contains(['.', ':', '/', '@']);
    if !(may_quote(account) && is_paid) {
        texts.get("unnamed-sender")
    } else if account.name.is_empty() || account.name.split(' ').any(is_link) {
        account.email.to_string()
    } else {
        format!("{} ({})", account.name, account.email)
    }
}

/// The same for the address to which the account offered it.
pub fn receiver(texts: &Texts, account: &Account, to: &str) -> String {
    if may_quote(account) { to.to_owned() } else { texts.get("unnamed-receiver") }
}

/// A ticket for an e-mail; `None` if it has no code. Drawing takes a while, so call this in the
/// background.
pub fn mailed(
    texts: &Texts,
    view: TicketView,
    plan: &Plan,
    site: &Site,
    brand: &Brand,
) -> Option<MailedTicket> {
    let symbol = &Symbol::of(view.code.as_ref()?)?;
    let page = pdf::draw(&[Printed::of(texts, &view, plan, symbol)?], site, brand)?;
    let event = view.event?;
    Some(MailedTicket {
        event: event.event.name.clone(),
        when_and_where: format!("{}, {}", start(texts, &event), event.venue.name),
        place: place(texts, &event, &view.ticket),
        name: view.name,
        colors: Colors::of(palette::of(&event.event)),
        png: png::draw(symbol)?,
        pdf: page,
    })
}

/// Name, dates and venue of an event.
pub(super) fn facts(texts: &Texts, event: &EventView) -> String {
    let venue = &event.venue;
    let city = if venue.city.is_empty() { String::new() } else { format!(", {}", venue.city) };
    let address = venue.address.as_ref().map(|address| format!("\n{address}")).unwrap_or_default();
    let end = event.event.ends_at().filter(|_| !event.event.is_undated && event.dates.is_empty());
    let when = match end {
        Some(end) => {
            let ends = texts.format("ends", &args!(at = date(texts, event, end)));
            format!("{}\n{ends}", date(texts, event, event.event.starts_at))
        }
        None => start(texts, event),
    };
    format!("{}\n{when}\n{}{city}{address}", event.event.name, venue.name)
}

/// When an event is. A cancelled one gets no new date, so people recognise it by its old one.
pub fn start(texts: &Texts, event: &EventView) -> String {
    if event.event.is_undated && !is_cancelled(event) {
        texts.get("no-date")
    } else {
        texts.span(&event.event, &event.venue.time_zone)
    }
}

/// A moment in the local time of the event's venue.
fn date(texts: &Texts, event: &EventView, at: Timestamp) -> String {
    texts.moment(at, &event.venue.time_zone)
}

/// The same with the zone's name: the recipient may be elsewhere.
fn deadline(texts: &Texts, event: &EventView, at: Timestamp) -> String {
    texts.moment_with_zone(at, &event.venue.time_zone)
}

/// Section, row and seat of a ticket, and its type.
pub(super) fn place(texts: &Texts, event: &EventView, ticket: &TicketRecord) -> String {
    let name = seat_name(texts, &ticket.section, &ticket.row, &ticket.seat_name);
    name + &ticket
        .type_name(&event.event.terms)
        .map(|name| format!(" ({name})"))
        .unwrap_or_default()
}

/// Row and seat are empty for a place in an area.
pub(super) fn seat_name(texts: &Texts, section: &str, row: &str, seat: &str) -> String {
    let parts = [("place-row", row), ("place-seat", seat)].into_iter();
    let parts = parts.filter(|(_, name)| !name.is_empty());
    let parts: String =
        parts.map(|(id, name)| format!(", {}", texts.format(id, &args!(name)))).collect();
    format!("{}{parts}", texts.section(section))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use boxoffice_ledger::command::Event;

    use super::*;
    use crate::texts::tests::{assert_no_english, english};
    use crate::tickets::tests::{child_ticket, venue};

    fn view(event: Event) -> EventView {
        EventView {
            event: Arc::new(event),
            venue: Arc::new(venue()),
            performers: Vec::new(),
            sale: None,
            media_base: "".into(),
            dates: Vec::new(),
            bundles: Vec::new(),
        }
    }

    /// The subject and text about a change.
    fn news(texts: &Texts, event: &EventView, known_start: Timestamp) -> (String, String) {
        let (id, args, lines) = changed(texts, event, known_start, false);
        let email = about_event(texts, String::new(), event, id, args);
        (email.subject, email.text + &lines)
    }

    #[test]
    fn news_in_german_has_german_dates() {
        let (subject, text) =
            news(&Texts::of("de").unwrap(), &view(child_ticket().1), Timestamp(0));
        assert_eq!(subject, "Neuer Termin: Tosca, Donnerstag, 1. Juli 2027, 21:30 Uhr");
        assert_no_english(&text);
    }

    #[test]
    fn a_notice_reports_its_announcement_after_a_move_but_not_after_a_replacement() {
        let event = Event { announcement: "Bring a coat.".into(), ..child_ticket().1 };
        let topics = boxoffice_ledger::command::Topics {
            has_details: false,
            announcement: event.announcement_hash(),
        };
        let news = NoticeKind::Changed {
            known_start: Timestamp(0),
            starts_at: Timestamp(0),
            is_waiting: false,
            topics,
        };
        assert!(
            organiser_message(&english(), &view(event.clone()), &news).contains("Bring a coat.")
        );
        assert_eq!(
            organiser_message(
                &english(),
                &view(Event { announcement: "Other".into(), ..event }),
                &news
            ),
            ""
        );
    }

    #[test]
    fn a_ticket_is_named_with_its_type() {
        let (ticket, event) = child_ticket();
        let event = view(event);
        assert_eq!(place(&english(), &event, &ticket), "Stalls, row 12, seat 7 (Child)");
        assert_eq!(
            place(&english(), &event, &TicketRecord { ticket_type: None, ..ticket }),
            "Stalls, row 12, seat 7"
        );
    }

    #[test]
    fn the_facts_of_a_festival_have_both_dates() {
        let (_, mut event) = child_ticket();
        event.set_duration(Some(boxoffice_ledger::time::Millis::from_mins(48 * 60)));
        let facts = facts(&english(), &view(event));
        assert!(facts.contains("1 July 2027, 21:30\nEnds: Saturday, 3 July 2027"), "{facts}");
    }

    #[test]
    fn an_event_without_a_date_is_postponed_and_later_has_a_new_date() {
        let (_, mut event) = child_ticket();
        let known_start = event.starts_at;
        event.is_undated = true;
        let undated = view(event.clone());
        let (subject, text) = news(&english(), &undated, known_start);
        assert_eq!(subject, "Postponed: Tosca, Thursday, 1 July 2027, 21:30");
        assert!(text.contains("does not take place on Thursday, 1 July 2027, 21:30"), "{text}");
        assert!(
            facts(&english(), &undated).contains("to be announced")
                && !facts(&english(), &undated).contains("2027")
        );

        event.move_start(Timestamp(known_start.0 + 86_400_000_000), |_| None);
        let (subject, text) = news(&english(), &view(event), known_start);
        assert_eq!(subject, "New date: Tosca, Friday, 2 July 2027, 21:30");
        assert!(
            text.contains("Friday, 2 July 2027, 21:30") && !text.contains("to be announced"),
            "{text}"
        );
    }
}

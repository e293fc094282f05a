//! What buyers do.

use boxoffice_ledger::ids::UserId;
use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::states::{HoldState, SeatState};

use super::{BUYERS, Turn, payments};
use crate::render::{hold_name, order_name, seat_name};
use crate::script::{order_id, ticket_id, user_id};

pub(super) fn buy(turn: &mut Turn<'_>) -> Option<()> {
    let user = turn.pick(BUYERS);
    let count = turn.pick([1, 2, 2, 3]);
    let has = turn.sale().user_count(user_id(user));
    let limit = turn.sale().terms().per_user_limit;
    if limit > 0 && has.held + has.owned + count > limit && !turn.one_in(5) {
        return None;
    }
    check_out(turn, user, count as usize, "")
}

pub(super) fn exchange(turn: &mut Turn<'_>) -> Option<()> {
    turn.sale().terms().exchange.as_ref()?;
    let order = turn.order(is_returnable)?;
    let tickets = turn.tickets(order);
    turn.date = turn.rng.choice(turn.theatre.dates.created())?;
    check_out(
        turn,
        number_of(order.user)?,
        tickets.len(),
        &format!("replaces={}", tickets.join("+")),
    )
}

/// Online, or at the counter. Some of the chosen seats are the buyer's own, or off sale.
pub(super) fn change_seats(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(Order::has_valid_ticket)?;
    let tickets = turn.tickets(order);
    let sale = turn.sale();
    let mut seats: Vec<_> =
        tickets.iter().filter_map(|name| sale.ticket(ticket_id(name))?.seat).collect();
    let seated = seats.len();
    let state = turn.pick([SeatState::Available, SeatState::Available, SeatState::Blocked]);
    let all = (0..sale.plan_index().seat_count()).map(SeatIndex);
    seats.extend(all.filter(|seat| sale.seat_state(*seat) == Some(state)));
    turn.rng.shuffle(&mut seats);

    let mut places: Vec<_> = seats[..seated].iter().map(|seat| seat_name(sale, *seat)).collect();
    places.extend((seated < tickets.len()).then(|| format!("Floor*{}", tickets.len() - seated)));
    let buyer = number_of(order.user).filter(|_| !turn.one_in(3));
    let staff = turn.pick(["staff=9", "staff=9 block=yes"]);
    let actor = buyer.map_or_else(|| staff.into(), |user| format!("user={user}"));
    let until = turn.start();
    turn.request(format!(
        "reseat {} tickets={} {actor} until={until}s",
        places.join(" "),
        tickets.join("+")
    ));
    Some(())
}

pub(super) fn return_to_hold(turn: &mut Turn<'_>) -> Option<()> {
    let now = turn.theatre.dates.ledger(turn.date).now();
    let holds = turn.theatre.books.quotes.keys().filter_map(|id| turn.sale().hold(*id, now));
    let active: Vec<_> = holds
        .filter(|hold| hold.state == HoldState::Active && hold.hold.made_at_ms() == 1)
        .collect();
    let hold = turn.rng.choice(active)?;
    let user = number_of(hold.user)?;
    let name = hold_name(hold.hold);
    match turn.pick(["extend", "release", "types", "pay", "pay"]) {
        "pay" => pay(turn, &name, user),
        "types" => choose_types(turn, &name, user, hold.tickets?.len()),
        verb => turn.request(format!("{verb} {name} user={user}")),
    }
    Some(())
}

pub(super) fn refund(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(is_returnable)?;
    let user = number_of(order.user)?;
    let tickets = if turn.one_in(5) { String::new() } else { turn.tickets(order).join(" ") };
    turn.request(format!(
        "refund {} {tickets} user={user} id=r{} until={}s",
        order_name(order.id),
        turn.number,
        turn.start()
    ));
    payments::follow_up(turn, order.id, 1);
    Some(())
}

pub(super) fn transfer(turn: &mut Turn<'_>) -> Option<()> {
    let order = turn.order(Order::has_valid_ticket)?;
    let ticket = turn.tickets(order).pop()?;
    let record = turn.sale().ticket(ticket_id(&ticket))?;
    let user = number_of(record.user)?;
    if record.offer.is_none() {
        if turn.one_in(4) {
            let all = turn.tickets(order).join(" ");
            turn.request(format!(
                "reissue {} user={user}",
                if all.is_empty() { ticket } else { all }
            ));
            return Some(());
        }
        turn.request(format!("offer {ticket} user={user} to=friend@x"));
    }
    match turn.rng.u8(..3) {
        0 => turn.request(format!("withdraw {ticket} user={user}")),
        1 => turn.request(format!("claim {ticket} user={} email=friend@x", user % 3 + 1)),
        _ => (),
    }
    Some(())
}

pub(super) fn wait_for_seats(turn: &mut Turn<'_>) -> Option<()> {
    let user = turn.sale().waiting_users().next().and_then(number_of).unwrap_or(turn.pick(BUYERS));
    match turn.sale().waitlist_entry(user_id(user), turn.theatre.dates.ledger(turn.date).now()) {
        None => join_waitlist(turn, user)?,
        Some(entry) if entry.offer.is_some() && !turn.one_in(4) => {
            pay(turn, &format!("offer{}", turn.number), user)
        }
        Some(_) => turn.request(format!("queue leave user={user}")),
    }
    Some(())
}

pub(super) fn choose_types(turn: &mut Turn<'_>, hold: &str, user: u64, count: usize) {
    let mut types = vec![turn.pick(["full", "full", "Child"])];
    if turn.sale().bundle().is_some() && turn.one_in(2) {
        types[0] = "Club";
    }
    types.extend((1..count).map(|_| turn.pick(["Child", "Flat", "Baby", "Baby", "Carer"])));
    turn.request(format!("types {hold} {} user={user}", types.join(" ")));
}

pub(super) fn code(turn: &mut Turn<'_>) -> String {
    let codes: Vec<_> =
        turn.sale().promos().map(|(promo, _)| format!("promo={}", promo.code)).collect();
    if !turn.sale().has_opened(turn.theatre.dates.now()) {
        return "promo=FANS".into();
    }
    turn.rng.choice(codes).filter(|_| turn.one_in(3)).unwrap_or_default()
}

pub(super) fn number_of(user: UserId) -> Option<u64> {
    BUYERS.into_iter().find(|number| user_id(*number) == user)
}

/// Only a full house has a waiting list, so the counter holds all that is free for a moment.
fn join_waitlist(turn: &mut Turn<'_>, user: u64) -> Option<()> {
    let mut free =
        turn.seats(turn.sale().section_counts()[0].available as usize, SeatState::Available)?;
    let standing = turn.sale().area_counts()[0].available;
    free.extend((standing > 0).then(|| format!(" Floor*{standing}")));
    let count = turn.pick([1, 2]);
    turn.request(format!("hold {free} user=9 id=h{} office=yes", turn.number));
    turn.request(format!("queue wait user={user} best={count}"));
    turn.request(format!("release h{} user=9", turn.number));
    Some(())
}

fn check_out(turn: &mut Turn<'_>, user: u64, count: usize, replaces: &str) -> Option<()> {
    let hold = format!("h{}", turn.number);
    let places =
        if turn.one_in(8) { format!("best={count} expect=10000") } else { turn.places(count)? };
    let code = code(turn);
    let is_personal = ["promo=FANS", "promo=CLASS"].contains(&code.as_str());
    let link =
        if is_personal { turn.pick(["link=m1", "link=m1", "link=m1", "link=m2", ""]) } else { "" };
    turn.request(format!("hold {places} user={user} id={hold} {replaces} {code} {link}"));
    if turn.one_in(3) {
        choose_types(turn, &hold, user, count);
    }
    if !turn.one_in(6) {
        pay(turn, &hold, user);
    }
    Some(())
}

pub(super) fn pay(turn: &mut Turn<'_>, hold: &str, user: u64) {
    turn.request(format!("pay {hold} user={user} attempt=p{}", turn.number));
    payments::follow_up(turn, order_id(hold), 3);
}

fn is_returnable(order: &Order) -> bool {
    order.has_valid_ticket() && order.in_person.is_none()
}

//! Chooses what happens next. It reads the sale, so that most actions succeed. Each seed has its
//! own mix of moves, so that rare ones meet.

mod bundles;
mod buyers;
mod imports;
mod payments;
mod reservations;
mod staff;

use boxoffice_ledger::model::orders::Order;
use boxoffice_ledger::model::plan::SeatIndex;
use boxoffice_ledger::seats::EventSale;
use boxoffice_ledger::states::SeatState;
use fastrand::Rng;

use super::ACTIONS_PER_SEED;
use super::checks::Checked;
use super::theatre::{Action, Theatre};
use crate::dates::{BUNDLES, DATES, Date};
use crate::house::START;
use crate::render::{seat_name, ticket_name};

pub const BUYERS: [u64; 3] = [1, 2, 3];

/// The old codes are `c1` up to this number. They are few, so that rows compete for them.
pub const OLD_CODES: u8 = 6;

/// Adds actions to a turn. `None` = it found nothing to act on.
type Move = fn(&mut Turn<'_>) -> Option<()>;

/// Each with its usual weight.
const MOVES: [(usize, Move); 24] = [
    (6, buyers::buy),
    (8, buyers::exchange),
    (4, buyers::change_seats),
    (4, buyers::return_to_hold),
    (5, buyers::refund),
    (3, buyers::transfer),
    (2, buyers::wait_for_seats),
    (2, staff::sell),
    (4, reservations::next),
    (1, staff::exchange),
    (6, staff::refund),
    (5, staff::close_debt),
    (2, staff::scan),
    (2, staff::change_terms),
    (2, staff::change_prices),
    (2, staff::change_seating),
    (1, staff::interrupt),
    (4, imports::import),
    (2, imports::use_imported),
    (8, payments::work),
    (4, payments::repeat),
    (8, payments::incident),
    (1, payments::pay_out),
    (2, payments::pass_time),
];

pub struct Generator {
    rng: Rng,
    has_bundles: bool,
}

struct Turn<'a> {
    theatre: &'a Theatre,
    rng: &'a mut Rng,
    /// A date or a bundle.
    date: Date,
    /// Whether it acts only on orders that the date has issued for bundles.
    is_from_bundle: bool,
    /// Names the hold, order, attempt or refund that the turn makes.
    number: usize,
    actions: Vec<Action>,
}

impl Generator {
    pub fn new(seed: u64) -> Self {
        Self { rng: Rng::with_seed(seed), has_bundles: seed % 2 == 1 }
    }

    /// Plays a season, from the opening to the cancellation of all dates, and notes its actions.
    pub fn play(&mut self, theatre: &mut Theatre, played: &mut Vec<Action>) -> Checked {
        let mut moves: Vec<Move> = vec![buyers::buy; 4];
        for (weight, next) in MOVES {
            moves.extend(vec![next; weight * self.rng.choice([0, 1, 1, 3]).unwrap()]);
        }
        if self.has_bundles {
            moves.extend(bundles::MOVES.into_iter().flat_map(|(weight, next)| vec![next; weight]));
            bundles::OPENING.into_iter().try_for_each(|next| self.turn(next, theatre, played))?;
        } else {
            self.turn(staff::open_season, theatre, played)?;
        }
        for _ in 0..10 * ACTIONS_PER_SEED {
            if played.len() < ACTIONS_PER_SEED {
                let is_upgraded = theatre.is_at_first_level() && self.rng.usize(..60) == 0;
                let next = if is_upgraded {
                    staff::finalize_upgrade
                } else {
                    *self.rng.choice(&moves).unwrap()
                };
                self.turn(next, theatre, played)?;
            }
        }
        let end = if self.has_bundles { bundles::end_season } else { staff::end_season };
        self.turn(end, theatre, played)
    }

    fn turn(&mut self, next: Move, theatre: &mut Theatre, played: &mut Vec<Action>) -> Checked {
        // Most turns are about one date, so that they meet.
        let date = if self.rng.bool() { DATES[0] } else { self.rng.choice(DATES).unwrap() };
        let mut turn = Turn {
            theatre,
            rng: &mut self.rng,
            date,
            is_from_bundle: false,
            number: played.len(),
            actions: Vec::new(),
        };
        if self.has_bundles && turn.one_in(2) {
            bundles::choose_bundle(&mut turn);
        }
        next(&mut turn);
        turn.actions.into_iter().try_for_each(|action| {
            played.push(action.clone());
            theatre.act(&action)
        })
    }
}

impl<'a> Turn<'a> {
    fn request(&mut self, line: impl AsRef<str>) {
        let words: Vec<_> = line.as_ref().split_whitespace().collect();
        self.actions.push(Action::Request(self.date, words.join(" ")));
    }

    fn sale(&self) -> &'a EventSale {
        self.theatre.dates.sale(self.date)
    }

    /// In seconds.
    fn start(&self) -> u64 {
        self.theatre.dates.start(self.date).since(START).0 / 1000
    }

    fn one_in(&mut self, count: u32) -> bool {
        self.rng.u32(..count) == 0
    }

    fn pick<T, const N: usize>(&mut self, options: [T; N]) -> T {
        self.rng.choice(options).unwrap()
    }

    /// Prefers the oldest, so that much happens to one order.
    fn order(&mut self, fits: impl Fn(&Order) -> bool) -> Option<&'a Order> {
        let count = self.pick([1, usize::MAX]);
        let all =
            self.sale().orders().filter(|order| !self.is_from_bundle || order.bundle.is_some());
        let orders: Vec<_> = all.filter(|order| fits(order)).take(count).collect();
        self.rng.choice(orders)
    }

    /// The names of one or more valid tickets. The order must have one.
    fn tickets(&mut self, order: &Order) -> Vec<String> {
        let valid = order.tickets().filter(|(_, ticket)| !ticket.void);
        let mut names: Vec<_> = valid.map(|(id, _)| ticket_name(id)).collect();
        self.rng.shuffle(&mut names);
        names.truncate(self.pick([1, 1, 2, 3]));
        names
    }

    fn seats(&mut self, count: usize, state: SeatState) -> Option<String> {
        let sale = self.sale();
        let all = (0..sale.plan_index().seat_count()).map(SeatIndex);
        let names: Vec<_> = all
            .filter(|seat| sale.seat_state(*seat) == Some(state))
            .map(|seat| seat_name(sale, seat))
            .collect();
        Some(names.get(..count)?.join(" "))
    }

    /// Free seats, standing places, or both.
    fn places(&mut self, count: usize) -> Option<String> {
        let standing = self.pick([0, 0, 1, count]);
        let seats = self.seats(count - standing, SeatState::Available)?;
        Some(if standing == 0 { seats } else { format!("{seats} Floor*{standing}") })
    }
}

//! The model of a ticket: its owner, its offer, whether it was used, and the operations that each
//! state allows.

use crate::wgl::Model;

/// The state of a ticket. People are identified by numbers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ticket {
    pub owner: u64,
    /// Raised by each step of a transfer. A code is valid only in its epoch.
    pub epoch: u64,
    /// The person to whom it is offered.
    pub offered: Option<u64>,
    /// Whether it has admitted somebody.
    pub used: bool,
}

/// Why an operation is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The ticket does not belong to the person, or is not offered to them.
    NotTheirs,
    /// The state of the ticket does not allow it.
    State,
}

/// Why a gate refuses a code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GateRefusal {
    /// The ticket was transferred after the code was issued.
    Transferred,
    /// The ticket was used before.
    Used,
}

/// An operation on a ticket, with its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Act {
    /// `.0` offered it to `.1`.
    Offer(u64, u64),
    /// The offer of `.0` was refused.
    OfferRefused(u64, Refusal),
    /// The owner withdrew the offer.
    Withdraw(u64),
    /// The withdrawal was refused.
    WithdrawRefused(u64, Refusal),
    /// The person accepted the offer.
    Accept(u64),
    /// The acceptance was refused: the ticket is not offered to the person.
    AcceptRefused(u64),
    /// A gate admitted the code of this epoch.
    Admitted(u64),
    /// A gate refused the code of this epoch.
    NotAdmitted(u64, GateRefusal),
    /// The owner saw this epoch, whether the ticket is offered, and whether it was used.
    Seen(u64, u64, bool, bool),
    /// The person saw that the ticket is not theirs.
    NotSeen(u64),
}

/// The rules of a ticket, starting with its sale.
#[derive(Clone, Copy, Debug)]
pub struct TicketModel {
    pub buyer: u64,
    /// The epoch after the sale.
    pub epoch: u64,
}

impl Model for TicketModel {
    type State = Ticket;
    type Act = Act;

    fn start(&self) -> Ticket {
        Ticket { owner: self.buyer, epoch: self.epoch, offered: None, used: false }
    }

    fn step(&self, ticket: &Ticket, act: &Act) -> Option<Ticket> {
        let moved = |owner: u64, offered: Option<u64>| Ticket {
            owner,
            epoch: ticket.epoch + 1,
            offered,
            used: ticket.used,
        };
        let is_good = |epoch: u64| epoch == ticket.epoch && ticket.offered.is_none();
        let same = || ticket.clone();
        match *act {
            Act::Offer(by, to) => (ticket.owner == by && ticket.offered.is_none() && !ticket.used)
                .then(|| moved(by, Some(to))),
            Act::OfferRefused(by, Refusal::NotTheirs)
            | Act::WithdrawRefused(by, Refusal::NotTheirs) => (ticket.owner != by).then(same),
            Act::OfferRefused(by, Refusal::State) => {
                (ticket.owner == by && (ticket.used || ticket.offered.is_some())).then(same)
            }
            Act::Withdraw(by) => {
                (ticket.owner == by && ticket.offered.is_some()).then(|| moved(by, None))
            }
            Act::WithdrawRefused(by, Refusal::State) => {
                (ticket.owner == by && ticket.offered.is_none()).then(same)
            }
            Act::Accept(by) => (ticket.offered == Some(by)).then(|| moved(by, None)),
            Act::AcceptRefused(by) => (ticket.offered != Some(by)).then(same),
            Act::Admitted(epoch) => {
                (is_good(epoch) && !ticket.used).then(|| Ticket { used: true, ..same() })
            }
            Act::NotAdmitted(epoch, GateRefusal::Transferred) => {
                (!is_good(epoch) && epoch <= ticket.epoch).then(same)
            }
            Act::NotAdmitted(epoch, GateRefusal::Used) => {
                (is_good(epoch) && ticket.used).then(same)
            }
            Act::Seen(by, epoch, offered, used) => {
                let is_so = (ticket.owner, ticket.epoch, ticket.offered.is_some(), ticket.used)
                    == (by, epoch, offered, used);
                is_so.then(same)
            }
            Act::NotSeen(by) => (ticket.owner != by).then(same),
        }
    }
}

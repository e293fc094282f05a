//! Tickets as people use them: a signed code in a QR symbol, as SVG for screens, as PNG for
//! e-mails, and as a PDF page for printers.
//!
//! ```text
//!  pass       content of a code, in 53 bytes
//!  keys       signing keys, derived from the cluster's secret
//!  base45     compact text encoding for QR
//!  qr         the QR symbol
//!  svg, pdf   drawings of a ticket
//!  wallet     the signed file for a phone's wallet
//!  map        seating plan around the seat
//!  font       fonts of the PDF
//! ```
//! Everything here is a pure function of its arguments. Whether a ticket admits is decided by the
//! event's group.

mod base45;
mod font;
pub mod keys;
mod map;
pub mod old_code;
pub mod pass;
pub mod pdf;
pub mod png;
mod qr;
pub mod svg;
pub mod wallet;

use boxoffice_api::backend::{EventView, TicketView};
use boxoffice_ledger::command::{Event, Venue};
use boxoffice_ledger::model::orders::Receipt;
use boxoffice_ledger::model::plan::Plan;
use boxoffice_ledger::model::tickets::TicketRecord;
use boxoffice_ledger::time::Timestamp;

use crate::texts::{Texts, args};
pub use qr::Symbol;

/// Everything that a printed ticket shows.
pub struct Printed<'a> {
    pub texts: &'a Texts,
    pub ticket: &'a TicketRecord,
    /// The name on the ticket, if its event asks for names.
    pub name: Option<&'a str>,
    /// The name of the bundle for which it was issued.
    pub bundle: Option<&'a str>,
    /// The receipt number of its order, or of its bundle's.
    pub receipt: Option<Receipt>,
    /// The gates to go to, if only some admit it.
    pub gates: &'a [String],
    pub event: &'a Event,
    pub venue: &'a Venue,
    /// The seating plan.
    pub plan: &'a Plan,
    /// The QR symbol of its code.
    pub symbol: &'a Symbol,
}

impl<'a> Printed<'a> {
    /// `None` if the ticket's event is unknown.
    pub fn of(
        texts: &'a Texts,
        view: &'a TicketView,
        plan: &'a Plan,
        symbol: &'a Symbol,
    ) -> Option<Self> {
        let EventView { event, venue, .. } = view.event.as_ref()?;
        Some(Self {
            texts,
            ticket: &view.ticket,
            name: view.name.as_deref(),
            bundle: view.bundle.as_ref().map(|bundle| bundle.name.as_str()),
            receipt: view.receipt,
            gates: &view.gates,
            event,
            venue,
            plan,
            symbol,
        })
    }

    /// Section, row and seat in one line.
    fn place(&self) -> String {
        let ticket = self.ticket;
        if ticket.seat.is_some() {
            self.texts.format(
                "ticket-seated",
                &args!(section = &*ticket.section, row = &*ticket.row, seat = &*ticket.seat_name),
            )
        } else {
            self.texts.format("ticket-standing", &args!(area = self.texts.section(&ticket.section)))
        }
    }

    /// The label for the gates, and their names; `None` if every gate admits the ticket.
    fn entrance(&self) -> Option<(&'static str, String)> {
        let label = if self.gates.len() > 1 { "ticket-gates" } else { "ticket-gate" };
        (!self.gates.is_empty()).then(|| (label, self.gates.join(", ")))
    }

    /// The start in the venue's local time, and the last day if there are several.
    fn starts(&self) -> String {
        if self.event.is_undated {
            self.texts.get("no-date")
        } else {
            let start = self.moment(self.event.starts_at);
            self.texts.span_from(start, self.event, &self.venue.time_zone)
        }
    }

    /// A moment in the venue's local time, with the abbreviation of its zone.
    fn moment(&self, at: Timestamp) -> String {
        self.texts.moment_with_zone(at, &self.venue.time_zone)
    }
}

#[cfg(test)]
pub mod tests;

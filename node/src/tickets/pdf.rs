//! A ticket as an A4 page for printers: the ticket itself at the top, with its code on a stub, and
//! notes below it. All text is black or grey on white, and the colour carries no information. The
//! page states no tax, because the e-mail about the order is the receipt.
//!
//! Each text has limited room and shrinks to fit, so a ticket never needs a second page.

mod canvas;

use boxoffice_api::color::Color;
use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::money::Money;
use boxoffice_ledger::time::Timestamp;

use super::Printed;
use super::font::{HEADLINE, TEXT};
use super::map::{Excerpt, around};
use crate::brand::Brand;
use crate::texts::{Texts, args};
use canvas::{Canvas, Column, Style};

/// The edges of the ticket.
const LEFT: f32 = 40.0;
const RIGHT: f32 = 555.0;
const TOP: f32 = 40.0;
const MAIN: Column = Column { x: 62.0, y: 66.0, width: 280.0 };
const PERFORATION: f32 = 362.0;
const STUB: Column = Column { x: 382.0, y: 66.0, width: 153.0 };

const TITLE: Style = Style { font: &HEADLINE, size: 38.0, leading: 1.06, grey: 0.0, lines: 2 };
const PLACE: Style = Style { size: 30.0, lines: 1, ..TITLE };
const HEADING: Style = Style { size: 14.0, leading: 1.25, ..TITLE };
const BODY: Style = Style { font: &TEXT, size: 9.5, leading: 1.38, grey: 0.0, lines: 2 };
const LABEL: Style = Style { size: 9.0, grey: 0.35, lines: 1, ..BODY };
const SMALL: Style = Style { size: 7.5, ..LABEL };
const RULE: Color = Color([160; 3]);

/// One PDF with a page for each ticket; `None` without tickets. No text makes it fail.
pub fn draw(tickets: &[Printed<'_>], site: &Site, brand: &Brand) -> Option<Vec<u8>> {
    let first = tickets.first()?;
    let mut canvas = Canvas::new(brand.paper_logo().cloned());
    for printed in tickets {
        let mut main = MAIN;
        if brand.paper_logo().is_some() {
            canvas.logo(&mut main);
        } else {
            canvas.text(&mut main, Style { size: 16.0, lines: 1, ..HEADING }, &site.name);
        }
        event(&mut canvas, &mut main, printed);
        let stub_end = stub(&mut canvas, printed);
        let end = place(&mut canvas, (main.y + 16.0).max(stub_end - 40.0).max(232.0), printed);
        let accent = brand.accent(printed.event);
        let bottom = frame(&mut canvas, end, accent);
        notes(&mut canvas, bottom + 26.0, printed, site, accent);
        canvas.end_page();
    }
    let texts = first.texts;
    let has_many_dates = tickets.iter().any(|other| other.event.id != first.event.id);
    let name = first.bundle.filter(|_| has_many_dates).unwrap_or(&first.event.name);
    let title = texts.format("ticket-title", &args!(name, place = first.place()));
    canvas.finish(&title, &texts.language())
}

/// What, when and where.
fn event(canvas: &mut Canvas, column: &mut Column, printed: &Printed<'_>) {
    column.y = (column.y + 16.0).max(112.0);
    canvas.text(column, TITLE, &printed.event.name);
    column.y += 7.0;
    // The last day of a festival gets its own line.
    for line in printed.starts().split_inclusive('–') {
        canvas.text(column, HEADING, line.trim());
    }
    column.y += 2.0;
    for line in doors(printed) {
        canvas.text(column, Style { lines: 1, ..BODY }, &line);
    }

    let venue = printed.venue;
    let address = venue.address.as_deref().unwrap_or_default();
    let city = if address.contains(venue.city.as_str()) { "" } else { venue.city.as_str() };
    let parts = [venue.name.as_str(), address, city].into_iter().filter(|part| !part.is_empty());
    canvas.text(column, BODY, &Vec::from_iter(parts).join(", "));
}

/// When the doors open. When they close is shown only if the organiser has chosen that.
pub(super) fn doors(printed: &Printed<'_>) -> Vec<String> {
    let Printed { texts, event, venue, .. } = *printed;
    if event.is_undated {
        return Vec::new();
    }
    let zone = &venue.time_zone;
    let line = |id: &str, at: Timestamp| {
        let is_first_day = texts.day(at, zone) == texts.day(event.starts_at, zone);
        let at = if is_first_day { texts.time(at, zone) } else { texts.moment(at, zone) };
        texts.format(id, &args!(at))
    };
    let mut lines = vec![line("doors-open", event.doors().open)];
    lines.extend(event.chosen_doors_close().map(|at| line("doors-close", at)));
    lines
}

/// Section, row and seat, side by side, and then the gates. Returns the position below them.
fn place(canvas: &mut Canvas, y: f32, printed: &Printed<'_>) -> f32 {
    const GAP: f32 = 22.0;
    let Printed { texts, ticket, .. } = *printed;
    let section = texts.section(&ticket.section);
    let seated = [
        ("ticket-section", section.as_str()),
        ("ticket-row", ticket.row.as_str()),
        ("ticket-seat", ticket.seat_name.as_str()),
    ];
    let standing = [("ticket-area", section.as_str())];
    let fields = if ticket.seat.is_some() { &seated[..] } else { &standing[..] };

    // Row and seat get the room that they need, and the section at most the rest.
    let needed = |value: &str, most: f32| (PLACE.width(value) + 1.0).max(32.0).min(most);
    let others: f32 = fields[1..].iter().map(|(_, value)| needed(value, 66.0) + GAP).sum();
    let mut x = MAIN.x;
    for (at, (label, value)) in fields.iter().enumerate() {
        let width = needed(value, if at == 0 { MAIN.width - others } else { 66.0 });
        let mut column = Column { x, y, width };
        canvas.text(&mut column, LABEL, &texts.get(label));
        // A smaller text in one line keeps the baseline of its neighbours.
        let scale = ((width - 0.5) / PLACE.width(value)).min(1.0);
        let size = if scale > 0.5 { PLACE.size * scale } else { PLACE.size };
        column.y += 0.85 * (PLACE.size - size);
        canvas.text(&mut column, Style { size, ..PLACE }, value);
        x += width + GAP;
    }

    let mut column = Column { y: y + 44.0, ..MAIN };
    if let Some((label, names)) = printed.entrance() {
        column.y += 6.0;
        canvas.text(&mut column, LABEL, &texts.get(label));
        canvas.text(&mut column, HEADING, &names);
    }
    column.y
}

/// What a steward checks: the code, the name, the type, the price and the receipt number. Returns
/// the position below.
fn stub(canvas: &mut Canvas, printed: &Printed<'_>) -> f32 {
    let mut column = STUB;
    canvas.symbol(&mut column, printed.symbol);
    if let Some(name) = printed.name {
        canvas.text(&mut column, Style { size: 17.0, leading: 1.15, ..HEADING }, name);
        column.y += 2.0;
    }
    for line in type_and_price(printed) {
        canvas.text(&mut column, BODY, &line);
    }
    if let Some(receipt) = printed.receipt {
        let line = printed.texts.format("receipt-number", &args!(receipt = receipt.to_string()));
        canvas.text(&mut column, BODY, &line);
    }
    column.y
}

pub(super) fn type_and_price(printed: &Printed<'_>) -> Vec<String> {
    let Printed { texts, ticket, event, .. } = *printed;
    let kind = ticket.type_name(&event.terms).map(|name| texts.format("ticket-type", &args!(name)));
    let price = texts.money(Money { amount: ticket.price, currency: ticket.currency });
    let price = match printed.bundle {
        Some(name) => texts.format("ticket-bundle", &args!(name)),
        None if ticket.price == 0 => texts.get("ticket-free"),
        None => texts.format("ticket-price", &args!(price)),
    };
    kind.into_iter().chain([price]).collect()
}

/// The ticket's outline, perforation and colour, around texts that reach down to `end`. Returns the
/// position of its lower edge.
fn frame(canvas: &mut Canvas, end: f32, accent: Color) -> f32 {
    let bottom = end + 44.0;
    let corners = [(LEFT, TOP), (LEFT, bottom), (RIGHT, bottom), (RIGHT, TOP), (LEFT, TOP)];
    canvas.line(RULE, 0.6, &corners);
    canvas.dotted_line(RULE, 1.3, 5.0, [(PERFORATION, TOP + 15.0), (PERFORATION, end + 10.0)]);

    // A colour that is nearly white would leave the ticket without its upper edge.
    let is_pale = accent.contrast(Color::WHITE) < 1.15;
    let accent = if is_pale { accent.on(Color::WHITE).line } else { accent };
    canvas.line(accent, 6.0, &[(LEFT - 0.3, TOP + 2.5), (RIGHT + 0.3, TOP + 2.5)]);
    // Rows of seats, as on the posters.
    let pitch = (RIGHT - LEFT) / 102.0;
    for (first, above, diameter) in [(2.0, 25.0, 2.2), (3.0, 17.5, 3.6), (2.0, 9.0, 5.2)] {
        let ends = [first, 100.5].map(|at: f32| (LEFT + pitch * at, bottom - above));
        canvas.dotted_line(accent, diameter, 2.0 * pitch, ends);
    }
    bottom
}

/// Everything below the ticket.
fn notes(canvas: &mut Canvas, y: f32, printed: &Printed<'_>, site: &Site, accent: Color) {
    let Printed { texts, ticket, event, .. } = *printed;
    let full = Column { y, width: STUB.x + STUB.width - MAIN.x, ..MAIN };
    let excerpt = around(printed.plan, ticket);
    let mut column = if excerpt.is_some() { Column { y, ..MAIN } } else { full };
    if !event.announcement.is_empty() {
        heading(canvas, &mut column, texts.get("from-organiser").trim_end_matches(':'));
        canvas.text(&mut column, Style { lines: 8, ..BODY }, &event.announcement);
        column.y += 14.0;
    }
    heading(canvas, &mut column, &texts.get("ticket-terms-title"));
    for text in texts.get("ticket-terms").lines() {
        canvas.text(&mut column, Style { size: 9.0, ..BODY }, text);
        column.y += 3.0;
    }
    let mut beside = Column { y, ..STUB };
    if let Some(excerpt) = excerpt {
        map(canvas, &mut beside, texts, &excerpt, accent);
    }
    small_print(canvas, Column { y: column.y.max(beside.y) + 12.0, ..full }, printed, site);
}

fn heading(canvas: &mut Canvas, column: &mut Column, text: &str) {
    canvas.text(column, HEADING, text);
    column.y += 3.0;
}

/// The surrounding seats, the ticket's own, and the direction of the stage. The page has the same
/// orientation as the plan.
fn map(canvas: &mut Canvas, column: &mut Column, texts: &Texts, excerpt: &Excerpt, accent: Color) {
    heading(canvas, column, &texts.get("ticket-map"));
    // At the edge of a hall, a part of the excerpt's square is empty.
    let tip = excerpt.towards.map(|(right, down)| (0.5 + 0.3 * right, 0.5 + 0.3 * down));
    let points = || excerpt.seats.iter().chain(&tip).chain([&excerpt.place]);
    let left = points().map(|point| point.0).fold(1.0, f32::min) - 0.03;
    let top = points().map(|point| point.1).fold(1.0, f32::min) - 0.04;
    let bottom = points().map(|point| point.1).fold(0.0, f32::max) + 0.08;
    let Column { x, y, width: side } = *column;
    let on_page = |(right, down): (f32, f32)| (x + (right - left) * side, y + (down - top) * side);
    let seats = Vec::from_iter(excerpt.seats.iter().copied().map(on_page));
    canvas.dots(Color([200; 3]), 2.0 * excerpt.radius * side, &seats);
    column.y += (bottom - top) * side;

    let own = on_page(excerpt.place);
    if let Some(((right, down), tip)) = excerpt.towards.zip(tip.map(on_page)) {
        let barb =
            |turn: f32| (tip.0 - 5.0 * right - turn * down, tip.1 - 5.0 * down + turn * right);
        canvas.line(Color::BLACK, 1.1, &[own, tip]);
        canvas.line(Color::BLACK, 1.1, &[barb(3.5), tip, barb(-3.5)]);
        canvas.text(column, SMALL, &texts.get("ticket-map-arrow"));
    }
    let mark = accent.on(Color::WHITE).line;
    for (color, diameter) in [(Color::BLACK, 12.0), (Color::WHITE, 9.8), (mark, 7.0)] {
        canvas.dots(color, diameter, &[own]);
    }
}

/// The ids, the organiser and the seller.
fn small_print(canvas: &mut Canvas, mut column: Column, printed: &Printed<'_>, site: &Site) {
    const SEPARATOR: &str = " \u{b7} ";
    let Printed { texts, ticket, event, .. } = *printed;
    canvas.line(RULE, 0.4, &[(column.x, column.y), (column.x + column.width, column.y)]);
    column.y += 8.0;
    let ids = [
        site.name.clone(),
        texts.format("ticket-id", &args!(id = ticket.id.to_string(), issue = ticket.epoch)),
        texts.format("ticket-order", &args!(id = ticket.order.to_string())),
    ];
    canvas.text(&mut column, Style { lines: 2, ..SMALL }, &ids.join(SEPARATOR));
    let organiser = event
        .organiser
        .iter()
        .map(|who| texts.format("organiser", &args!(name = &*who.name, email = &*who.email)));
    let parties = Vec::from_iter(organiser.chain(texts.seller_lines(site)));
    canvas.text(&mut column, Style { lines: 5, ..SMALL }, &parties.join(SEPARATOR));
    if canvas.has_replacements() {
        canvas.text(&mut column, SMALL, &texts.get("ticket-replacement"));
    }
}

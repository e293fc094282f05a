//! A ticket as an A4 page for printers. It has no images: the code is drawn as shapes, so that it
//! is sharp at any size. It states no tax, because the e-mail about the order is the receipt.

use std::collections::BTreeMap;
use std::io::Write as _;

use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::model::tickets::Doors;
use boxoffice_ledger::money::Money;
use flate2::Compression;
use flate2::write::ZlibEncoder;
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Str, TextStr};

use super::font::{BOLD, Font, PLAIN, Subset};
use super::map::{Excerpt, around};
use super::qr::Symbol;
use super::{Printed, type_name};
use crate::texts::{Texts, args};

const PAGE: (f32, f32) = (595.0, 842.0);
const LEFT: f32 = 56.0;
const RIGHT: f32 = PAGE.0 - LEFT;

/// One PDF with a page for each ticket; `None` without tickets. No text makes it fail.
pub fn draw(tickets: &[Printed<'_>], site: &Site) -> Option<Vec<u8>> {
    let mut document = Document { content: Content::new(), fonts: BTreeMap::new() };
    let pages: Vec<Content> = tickets.iter().map(|ticket| document.page(ticket, site)).collect();
    document.finish(tickets.first()?, pages)
}

/// A PDF while it is drawn.
struct Document {
    /// The current page.
    content: Content,
    /// The letters so far, by the name of their font.
    fonts: BTreeMap<&'static str, Subset>,
}

impl Document {
    fn page(&mut self, printed: &Printed<'_>, site: &Site) -> Content {
        // A long announcement makes the code and the map smaller.
        let side = (self.header(printed, &site.name) - 350.0).min(230.0);
        self.symbol(printed.symbol, LEFT, 350.0, side);
        if let Some(excerpt) = around(printed.plan, printed.ticket) {
            self.map(printed.texts, &excerpt, RIGHT - 210.0, 360.0, side - 20.0);
        }
        self.footer(printed, &printed.texts.seller_lines(site));
        std::mem::replace(&mut self.content, Content::new())
    }

    /// Returns the position below it.
    fn header(&mut self, printed: &Printed<'_>, house: &str) -> f32 {
        self.content.set_fill_gray(0.1);
        self.line(&BOLD, fit(house, 13.0, RIGHT - LEFT), LEFT, 804.0, house);
        let y = self.paragraph(&BOLD, 24.0, 772.0, &printed.event.name);
        let y = self.paragraph(&PLAIN, 13.0, y + 4.0, &printed.starts());
        let venue = printed.venue;
        let place: Vec<&str> = [&*venue.name, &venue.city, &venue.country]
            .into_iter()
            .filter(|part| !part.is_empty())
            .collect();
        let y = self.paragraph(&PLAIN, 13.0, y, &place.join(", "));
        let y =
            venue.address.as_ref().map_or(y, |address| self.paragraph(&PLAIN, 10.0, y, address));
        self.rule(y);
        self.place(printed, y - 26.0);
        let mut y = y - 76.0;
        if !printed.event.announcement.is_empty() {
            let text =
                format!("{} {}", printed.texts.get("from-organiser"), printed.event.announcement);
            for line in wrap(&BOLD, &text, 10.0, RIGHT - LEFT, 8) {
                self.line(&BOLD, 10.0, LEFT, y, &line);
                y -= 13.0;
            }
        }
        y
    }

    /// Section, row and seat, large.
    fn place(&mut self, printed: &Printed<'_>, y: f32) {
        let ticket = printed.ticket;
        let section = printed.texts.section(&ticket.section);
        let fields = if ticket.seat.is_some() {
            vec![
                ("ticket-section", section.as_str()),
                ("ticket-row", ticket.row.as_str()),
                ("ticket-seat", ticket.seat_name.as_str()),
            ]
        } else {
            vec![("ticket-area", section.as_str())]
        };
        let column = (RIGHT - LEFT) / fields.len() as f32;
        for (number, (label, value)) in fields.into_iter().enumerate() {
            let x = LEFT + column * number as f32;
            self.content.set_fill_gray(0.4);
            self.line(&PLAIN, 10.0, x, y, &printed.texts.get(label));
            self.content.set_fill_gray(0.0);
            let size = fit(value, 22.0, column - 12.0);
            self.line(&BOLD, size, x, y - 25.0, value);
        }
    }

    fn symbol(&mut self, symbol: &Symbol, x: f32, y: f32, side: f32) {
        // The quiet zone has two modules within the square. The rest is outside, where the page is
        // empty.
        let unit = side / (symbol.width + 4) as f32;
        // Whole numbers are short, and quick to write.
        self.content.save_state().set_fill_gray(0.0).transform([
            unit,
            0.0,
            0.0,
            -unit,
            x + 2.0 * unit,
            y + side - 2.0 * unit,
        ]);
        symbol.runs().for_each(|run| {
            _ = self.content.rect(run.x as f32, run.y as f32, run.length as f32, 1.0)
        });
        self.content.fill_nonzero().restore_state();
    }

    /// The surrounding seats, the ticket's own place, and the direction of the stage. The page has
    /// the same orientation as the plan.
    fn map(&mut self, texts: &Texts, excerpt: &Excerpt, x: f32, y: f32, side: f32) {
        self.content.set_stroke_gray(0.75).set_line_width(0.8).rect(x, y, side, side).stroke();
        let on_page = |(right, down): (f32, f32)| (x + right * side, y + (1.0 - down) * side);
        self.content.set_fill_gray(0.72);
        let radius = excerpt.radius * side;
        let whole = |share: f32| (share * 1000.0).round();
        self.content.save_state().transform([
            side / 1000.0,
            0.0,
            0.0,
            -side / 1000.0,
            x - radius,
            y + side + radius,
        ]);
        let size = whole(2.0 * excerpt.radius);
        excerpt.seats.iter().for_each(|&(right, down)| {
            _ = self.content.rect(whole(right), whole(down), size, size)
        });
        self.content.fill_nonzero().restore_state();
        let (cx, cy) = on_page(excerpt.place);
        self.content.set_fill_rgb(0.8, 0.05, 0.15);
        circle(&mut self.content, cx, cy, (radius * 1.9).max(3.5));
        self.content.fill_nonzero();
        self.content.set_stroke_rgb(0.8, 0.05, 0.15).set_line_width(1.4);
        circle(&mut self.content, cx, cy, (radius * 3.2).max(7.0));
        self.content.stroke();
        if let Some((right, down)) = excerpt.towards {
            let far = side * 0.42;
            let from = (cx + right * (radius * 3.2).max(7.0), cy - down * (radius * 3.2).max(7.0));
            let to = (cx + right * far, cy - down * far);
            arrow(&mut self.content, from, to);
        }
        self.content.set_fill_gray(0.4);
        let caption = if excerpt.towards.is_some() { "ticket-map-arrow" } else { "ticket-map" };
        self.line(&PLAIN, 8.5, x, y - 12.0, &texts.get(caption));
    }

    fn footer(&mut self, printed: &Printed<'_>, seller: &[String]) {
        self.rule(326.0);
        self.content.set_fill_gray(0.1);
        let mut y = 304.0;
        for text in details(printed).iter().chain(seller) {
            y = self.paragraph(&PLAIN, 10.0, y, text);
        }
        self.rule(y);
        self.line(&BOLD, 10.5, LEFT, y - 20.0, &printed.texts.get("ticket-terms-title"));
        y -= 37.0;
        for text in printed.texts.get("ticket-terms").lines() {
            y = self.paragraph(&PLAIN, 9.5, y, text);
        }
        if self.fonts.values().any(Subset::has_replacements) {
            self.content.set_fill_gray(0.4);
            self.paragraph(&PLAIN, 8.5, y - 6.0, &printed.texts.get("ticket-replacement"));
        }
    }

    /// Draws a text in one or two lines, and returns the position of the next line.
    fn paragraph(&mut self, font: &'static Font, size: f32, mut y: f32, text: &str) -> f32 {
        for line in wrap(font, text, size, RIGHT - LEFT, 2) {
            self.line(font, size, LEFT, y, &line);
            y -= size + 4.0;
        }
        y
    }

    fn line(&mut self, font: &'static Font, size: f32, x: f32, y: f32, text: &str) {
        let bytes = self.fonts.entry(font.name).or_insert_with(|| Subset::new(font)).encode(text);
        self.content
            .begin_text()
            .set_font(Name(font.name.as_bytes()), size)
            .next_line(x, y)
            .show(Str(&bytes))
            .end_text();
    }

    fn rule(&mut self, y: f32) {
        self.content
            .set_stroke_gray(0.8)
            .set_line_width(0.8)
            .move_to(LEFT, y)
            .line_to(RIGHT, y)
            .stroke();
    }

    /// Writes the PDF file, with the language and the title of one ticket.
    fn finish(self, printed: &Printed<'_>, contents: Vec<Content>) -> Option<Vec<u8>> {
        let mut pdf = Pdf::new();
        let mut next = Ref::new(1);
        let [catalog, pages, info] = [(); 3].map(|()| next.bump());
        let fonts = self.fonts.iter().map(|(name, subset)| {
            Some((Name(name.as_bytes()), subset.embed(&mut pdf, &mut next)?))
        });
        let fonts: Vec<_> = fonts.collect::<Option<_>>()?;
        let mut root = pdf.catalog(catalog);
        root.pages(pages).lang(TextStr(&printed.texts.language()));
        root.viewer_preferences().display_doc_title(true);
        root.finish();
        let kids: Vec<Ref> = contents.iter().map(|_| next.bump()).collect();
        pdf.pages(pages).kids(kids.iter().copied()).count(kids.len() as i32);
        for (page, content) in kids.into_iter().zip(contents) {
            let stream = next.bump();
            let mut leaf = pdf.page(page);
            leaf.media_box(Rect::new(0.0, 0.0, PAGE.0, PAGE.1)).parent(pages).contents(stream);
            leaf.resources().fonts().pairs(fonts.iter().copied());
            leaf.finish();
            let mut encoder = ZlibEncoder::new(Vec::new(), Compression::fast());
            encoder.write_all(&content.finish()).ok()?;
            pdf.stream(stream, &encoder.finish().ok()?).filter(Filter::FlateDecode);
        }
        let title = printed
            .texts
            .format("ticket-title", &args!(name = &printed.event.name, place = printed.place()));
        pdf.document_info(info).title(TextStr(&title)).creator(TextStr("boxoffice"));
        Some(pdf.finish())
    }
}

/// The lines below the code.
pub(super) fn details(printed: &Printed<'_>) -> Vec<String> {
    let Printed { texts, ticket, event, .. } = *printed;
    let mut lines = Vec::new();
    if !event.is_undated {
        let Doors { open, close } = event.doors();
        lines.push(texts.format("doors-open", &args!(at = printed.moment(open))));
        lines.push(texts.format("doors-close", &args!(at = printed.moment(close))));
    }
    lines.extend(type_name(ticket, event).map(|name| texts.format("ticket-type", &args!(name))));
    let price = texts.money(Money { amount: ticket.price, currency: ticket.currency });
    lines.push(
        texts.format(if ticket.price == 0 { "ticket-free" } else { "ticket-price" }, &args!(price)),
    );
    lines.push(texts.format("ticket-id", &args!(id = ticket.id.to_string(), issue = ticket.epoch)));
    lines.push(texts.format("ticket-order", &args!(id = ticket.order.to_string())));
    lines.extend(
        event
            .organiser
            .as_ref()
            .map(|who| texts.format("organiser", &args!(name = &*who.name, email = &*who.email))),
    );
    lines
}

/// Approximates a circle with four Bezier curves.
fn circle(content: &mut Content, x: f32, y: f32, radius: f32) {
    let bend = radius * 0.552_284_8;
    content.move_to(x + radius, y);
    content.cubic_to(x + radius, y + bend, x + bend, y + radius, x, y + radius);
    content.cubic_to(x - bend, y + radius, x - radius, y + bend, x - radius, y);
    content.cubic_to(x - radius, y - bend, x - bend, y - radius, x, y - radius);
    content.cubic_to(x + bend, y - radius, x + radius, y - bend, x + radius, y);
    content.close_path();
}

fn arrow(content: &mut Content, from: (f32, f32), to: (f32, f32)) {
    let dx = to.0 - from.0;
    let dy = to.1 - from.1;
    let length = dx.hypot(dy).max(0.01);
    let ux = dx / length * 6.0;
    let uy = dy / length * 6.0;
    content.move_to(from.0, from.1).line_to(to.0, to.1).stroke();
    content.move_to(to.0 - ux - uy * 0.6, to.1 - uy + ux * 0.6).line_to(to.0, to.1);
    content.line_to(to.0 - ux + uy * 0.6, to.1 - uy - ux * 0.6).stroke();
}

/// The largest font size up to `size` at which a bold text is at most `room` wide.
fn fit(text: &str, size: f32, room: f32) -> f32 {
    let needed = BOLD.width(text) * size;
    if needed > room { size * room / needed } else { size }
}

/// Breaks a text between words into lines of at most `room`. If it needs more than `most` lines,
/// the last one ends with an ellipsis.
fn wrap(font: &Font, text: &str, size: f32, room: f32, most: usize) -> Vec<String> {
    let fits = |line: &str| font.width(line) * size <= room;
    let mut lines: Vec<String> = vec![String::new()];
    let mut width = 0.0;
    for word in text.split_whitespace() {
        let last = lines.last_mut().expect("there is always a line");
        let space = if last.is_empty() { "" } else { " " };
        width += font.width(space) + font.width(word);
        if width * size <= room || last.is_empty() {
            last.extend([space, word]);
        } else {
            lines.push(word.to_owned());
            width = font.width(word);
        }
    }

    let cut = lines.len() > most;
    lines.truncate(most);
    let count = lines.len();
    for (number, line) in lines.iter_mut().enumerate() {
        let more = cut && number + 1 == count;
        if more || !fits(line) {
            while !line.is_empty() && !fits(&format!("{line}\u{2026}")) {
                line.pop();
            }
            line.push('\u{2026}');
        }
    }
    lines
}

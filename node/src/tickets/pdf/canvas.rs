//! Draws text and shapes on A4 pages, and writes the PDF file. Lengths are in points, and positions
//! count from the top left corner.

use std::collections::BTreeMap;
use std::io::Write as _;

use boxoffice_api::color::Color;
use flate2::Compression;
use flate2::write::ZlibEncoder;
use pdf_writer::types::LineCapStyle;
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Settings, Str, TextStr};

use crate::brand::PaperLogo;
use crate::tickets::font::{Font, Subset};
use crate::tickets::qr::Symbol;

const WIDTH: f32 = 595.0;
const HEIGHT: f32 = 842.0;
const LOGO: Name<'static> = Name(b"Logo");
/// A text that does not fit at this font size is cut off.
const SIZE_MIN: f32 = 6.0;

#[derive(Clone, Copy)]
pub struct Style {
    pub font: &'static Font,
    /// The font size of a text that fits.
    pub size: f32,
    /// The distance between lines, in font sizes.
    pub leading: f32,
    /// From 0 (black) to 1 (white).
    pub grey: f32,
    /// The most lines at `size`. A longer text gets a smaller font and the same room.
    pub lines: u8,
}

impl Style {
    /// The width of a text in one line.
    pub fn width(self, text: &str) -> f32 {
        self.font.for_text(text).width(text) * self.size
    }
}

/// A place where texts follow one below the other.
#[derive(Clone, Copy)]
pub struct Column {
    pub x: f32,
    /// The top of the next text.
    pub y: f32,
    pub width: f32,
}

pub struct Canvas {
    /// The current page.
    content: Content,
    pages: Vec<Content>,
    /// The letters so far, by the name of their font.
    fonts: BTreeMap<&'static str, Subset>,
    logo: Option<PaperLogo>,
}

impl Canvas {
    pub fn new(logo: Option<PaperLogo>) -> Self {
        Self { content: blank_page(), pages: Vec::new(), fonts: BTreeMap::new(), logo }
    }

    pub fn end_page(&mut self) {
        self.pages.push(std::mem::replace(&mut self.content, blank_page()));
    }

    /// Whether a text so far had a letter that no font has.
    pub fn has_replacements(&self) -> bool {
        self.fonts.values().any(Subset::has_replacements)
    }

    /// Draws a paragraph, and moves the column below it.
    pub fn text(&mut self, column: &mut Column, style: Style, text: &str) {
        let font = style.font.for_text(text);
        let longest_word = text.split_whitespace().map(|word| font.width(word)).fold(0.1, f32::max);
        let lines_at = |size: f32| (f32::from(style.lines) * (style.size / size)) as usize;
        let mut size = style.size.min((column.width - 0.1) / longest_word).max(SIZE_MIN);
        let mut lines = wrap(font, text, column.width / size);
        while size > SIZE_MIN && lines.len() > lines_at(size) {
            size = (size * 0.94).max(SIZE_MIN);
            lines = wrap(font, text, column.width / size);
        }
        cut_off(font, &mut lines, column.width / size, lines_at(size));

        let subset = self.fonts.entry(font.name).or_insert_with(|| Subset::new(font));
        self.content.set_fill_gray(style.grey);
        for line in lines {
            self.content
                .begin_text()
                .set_font(Name(font.name.as_bytes()), size)
                .set_text_matrix([1.0, 0.0, 0.0, -1.0, column.x, column.y + 0.85 * size])
                .show(Str(&subset.encode(&line.text)))
                .end_text();
            column.y += size * style.leading;
        }
    }

    /// Draws the logo, if there is one, with 360 pixels per inch. Moves the column below it.
    pub fn logo(&mut self, column: &mut Column) {
        let Some(logo) = &self.logo else { return };
        let [width, height] = [logo.width, logo.height].map(|pixels| pixels as f32 / 5.0);
        column.y += height;
        self.content.save_state().transform([width, 0.0, 0.0, -height, column.x, column.y]);
        self.content.x_object(LOGO).restore_state();
    }

    /// Draws a QR symbol as shapes, so that it is sharp at any size, and moves the column below its
    /// quiet zone. The caller leaves the other three sides empty.
    pub fn symbol(&mut self, column: &mut Column, symbol: &Symbol) {
        let unit = column.width / symbol.width as f32;
        // Whole numbers are short, and quick to write.
        self.content.save_state().transform([unit, 0.0, 0.0, unit, column.x, column.y]);
        self.content.set_fill_gray(0.0);
        for run in symbol.runs() {
            self.content.rect(run.x as f32, run.y as f32, run.length as f32, 1.0);
        }
        self.content.fill_nonzero().restore_state();
        column.y += column.width + 5.0 * unit;
    }

    pub fn dots(&mut self, color: Color, diameter: f32, centres: &[(f32, f32)]) {
        // A very short line with round ends, in tenths of a point, is much shorter than a circle.
        self.pen(color, diameter * 10.0).set_line_cap(LineCapStyle::RoundCap);
        self.content.transform([0.1, 0.0, 0.0, 0.1, 0.0, 0.0]);
        for &(x, y) in centres {
            let [x, y] = [x, y].map(|length| (length * 10.0).round());
            self.content.move_to(x, y).line_to(x + 1.0, y);
        }
        self.content.stroke().restore_state();
    }

    /// Draws a dot at the start of a straight line, and then one every `pitch` before its end.
    pub fn dotted_line(&mut self, color: Color, diameter: f32, pitch: f32, ends: [(f32, f32); 2]) {
        let [from, to] = ends;
        self.pen(color, diameter).set_line_cap(LineCapStyle::RoundCap);
        self.content.set_dash_pattern([0.1, pitch - 0.1], 0.0);
        self.content.move_to(from.0, from.1).line_to(to.0, to.1).stroke().restore_state();
    }

    pub fn line(&mut self, color: Color, width: f32, points: &[(f32, f32)]) {
        let Some((&(x, y), rest)) = points.split_first() else { return };
        self.pen(color, width).move_to(x, y);
        for &(x, y) in rest {
            self.content.line_to(x, y);
        }
        self.content.stroke().restore_state();
    }

    /// Saves the graphics state, which the caller restores.
    fn pen(&mut self, color: Color, width: f32) -> &mut Content {
        let [red, green, blue] = color.0.map(|channel| f32::from(channel) / 255.0);
        self.content.save_state().set_stroke_rgb(red, green, blue).set_line_width(width)
    }

    /// The file with the pages that have ended; `None` if a font cannot be embedded.
    pub fn finish(self, title: &str, language: &str) -> Option<Vec<u8>> {
        let mut pdf = Pdf::with_settings(Settings { pretty: false });
        let mut next = Ref::new(1);
        let [catalog, pages, info] = [(); 3].map(|()| next.bump());
        let fonts = self.fonts.iter().map(|(name, subset)| {
            Some((Name(name.as_bytes()), subset.embed(&mut pdf, &mut next)?))
        });
        let fonts: Vec<_> = fonts.collect::<Option<_>>()?;
        let logo = self.logo.as_ref().map(|logo| {
            let id = next.bump();
            let mut image = pdf.image_xobject(id, &logo.samples);
            image.width(logo.width as i32).height(logo.height as i32).bits_per_component(8);
            image.color_space().device_rgb();
            image.filter(Filter::FlateDecode);
            (LOGO, id)
        });

        let mut root = pdf.catalog(catalog);
        root.pages(pages).lang(TextStr(language));
        root.viewer_preferences().display_doc_title(true);
        root.finish();
        let kids: Vec<Ref> = self.pages.iter().map(|_| next.bump()).collect();
        pdf.pages(pages).kids(kids.iter().copied()).count(kids.len() as i32);
        for (page, content) in kids.into_iter().zip(self.pages) {
            let stream = next.bump();
            let mut leaf = pdf.page(page);
            leaf.media_box(Rect::new(0.0, 0.0, WIDTH, HEIGHT)).parent(pages).contents(stream);
            let mut resources = leaf.resources();
            resources.fonts().pairs(fonts.iter().copied());
            resources.x_objects().pairs(logo);
            resources.finish();
            leaf.finish();
            let mut encoder = ZlibEncoder::new(Vec::new(), Compression::fast());
            encoder.write_all(&content.finish()).ok()?;
            pdf.stream(stream, &encoder.finish().ok()?).filter(Filter::FlateDecode);
        }
        pdf.document_info(info).title(TextStr(title)).creator(TextStr("boxoffice"));
        Some(pdf.finish())
    }
}

fn blank_page() -> Content {
    let mut content = Content::new();
    content.transform([1.0, 0.0, 0.0, -1.0, 0.0, HEIGHT]);
    content
}

#[derive(Default)]
struct Line {
    text: String,
    /// In font sizes.
    width: f32,
}

/// Breaks a text between words into lines of at most `room` font sizes. A longer word gets its own
/// line.
fn wrap(font: &Font, text: &str, room: f32) -> Vec<Line> {
    let space = font.width(" ");
    let mut lines = vec![Line::default()];
    for word in text.split_whitespace() {
        let last = lines.last_mut().expect("there is always a line");
        let width = font.width(word);
        if last.text.is_empty() {
            *last = Line { text: word.to_owned(), width };
        } else if last.width + space + width <= room {
            last.text.extend([" ", word]);
            last.width += space + width;
        } else {
            lines.push(Line { text: word.to_owned(), width });
        }
    }
    lines
}

/// Keeps at most `most` lines of `room` font sizes. An ellipsis shows where text is missing.
fn cut_off(font: &Font, lines: &mut Vec<Line>, room: f32, most: usize) {
    let has_more = lines.len() > most;
    lines.truncate(most);
    for (number, Line { text, width }) in lines.iter_mut().enumerate() {
        if *width > room || (has_more && number + 1 == most) {
            while !text.is_empty() && font.width(&format!("{text}\u{2026}")) > room {
                text.pop();
            }
            text.push('\u{2026}');
            *width = font.width(text);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tickets::font::TEXT;

    #[test]
    fn lines_break_between_words_and_an_ellipsis_marks_what_is_missing() {
        let room = TEXT.width("oo oo\u{2026}") + 0.01;
        let shown = |text: &str| {
            let mut lines = wrap(&TEXT, text, room);
            cut_off(&TEXT, &mut lines, room, 2);
            Vec::from_iter(lines.into_iter().map(|line| line.text))
        };
        assert_eq!(shown(""), [""]);
        assert_eq!(shown("oo  oo\noo"), ["oo oo", "oo"]);
        assert_eq!(shown("oo oo oo oo oo"), ["oo oo", "oo oo\u{2026}"]);
        assert_eq!(shown("oooooooooo oo"), ["oooo\u{2026}", "oo"]);
    }
}

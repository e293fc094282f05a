//! Draws text and shapes on A4 pages, and writes the PDF file. Lengths are in points, and positions
//! count from the top left corner.

use std::collections::BTreeMap;
use std::io::Write as _;

use boxoffice_api::color::Color;
use flate2::Compression;
use flate2::write::ZlibEncoder;
use pdf_writer::types::LineCapStyle;
use pdf_writer::{Content, Filter, Finish, Name, Pdf, Rect, Ref, Str, TextStr};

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
        while size > SIZE_MIN
            && wrap(font, text, size, column.width, usize::MAX).len() > lines_at(size)
        {
            size = (size * 0.94).max(SIZE_MIN);
        }

        let subset = self.fonts.entry(font.name).or_insert_with(|| Subset::new(font));
        self.content.set_fill_gray(style.grey);
        for line in wrap(font, text, size, column.width, lines_at(size)) {
            self.content
                .begin_text()
                .set_font(Name(font.name.as_bytes()), size)
                .set_text_matrix([1.0, 0.0, 0.0, -1.0, column.x, column.y + 0.85 * size])
                .show(Str(&subset.encode(&line)))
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
        let mut pdf = Pdf::new();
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

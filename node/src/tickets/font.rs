//! The fonts of a PDF, which `scripts/vendor-pdf-fonts` makes. A PDF embeds only the letters that
//! it shows. There is no shaping, so the fonts have no scripts that need it.

use std::hash::{DefaultHasher, Hash, Hasher};

use pdf_writer::types::{CidFontType, FontFlags, SystemInfo, UnicodeCmap};
use pdf_writer::{Finish, Name, Pdf, Rect, Ref, Str};
use subsetter::GlyphRemapper;

/// The typeface of the shop. It has only Latin letters.
pub static TEXT: Font = Font {
    name: "Archivo",
    file: include_bytes!("../../fonts/Archivo.ttf"),
    glyphs: include_bytes!("../../fonts/Archivo.glyphs"),
    fallback: Some(&PLAIN),
};
pub static HEADLINE: Font = Font {
    name: "Archivo-Headline",
    file: include_bytes!("../../fonts/Archivo-Headline.ttf"),
    glyphs: include_bytes!("../../fonts/Archivo-Headline.glyphs"),
    fallback: Some(&BOLD),
};
pub static PLAIN: Font = Font {
    name: "DejaVuSansCondensed",
    file: include_bytes!("../../fonts/DejaVuSansCondensed.ttf"),
    glyphs: include_bytes!("../../fonts/DejaVuSansCondensed.glyphs"),
    fallback: None,
};
pub static BOLD: Font = Font {
    name: "DejaVuSansCondensed-Bold",
    file: include_bytes!("../../fonts/DejaVuSansCondensed-Bold.ttf"),
    glyphs: include_bytes!("../../fonts/DejaVuSansCondensed-Bold.glyphs"),
    fallback: None,
};

/// Texts name glyphs by their numbers in the embedded font.
const IDENTITY: SystemInfo<'static> =
    SystemInfo { registry: Str(b"Adobe"), ordering: Str(b"Identity"), supplement: 0 };

pub struct Font {
    pub name: &'static str,
    file: &'static [u8],
    /// The fields of a [`Glyph`] for each letter, ascending, as three big-endian numbers of 16
    /// bits.
    glyphs: &'static [u8],
    fallback: Option<&'static Font>,
}

#[derive(Default)]
struct Glyph {
    letter: char,
    id: u16,
    /// In thousandths of the font size.
    width: u16,
}

impl Font {
    /// This font, or its fallback if it lacks a letter of the text.
    pub fn for_text(&'static self, text: &str) -> &'static Self {
        let lacks = |letter: char| !letter.is_whitespace() && self.find(letter).is_none();
        self.fallback.filter(|_| text.chars().any(lacks)).unwrap_or(self)
    }

    /// The width of a text at a font size of 1.
    pub fn width(&self, text: &str) -> f32 {
        text.chars().map(|letter| f32::from(self.glyph(letter).width)).sum::<f32>() / 1000.0
    }

    fn glyph(&self, letter: char) -> Glyph {
        self.find(letter)
            .or_else(|| {
                self.find(if letter.is_whitespace() { ' ' } else { char::REPLACEMENT_CHARACTER })
            })
            .unwrap_or_default()
    }

    fn find(&self, letter: char) -> Option<Glyph> {
        let (rows, _) = self.glyphs.as_chunks::<6>();
        let field = |row: &[u8; 6], at: usize| u16::from_be_bytes([row[at], row[at + 1]]);
        let code = u16::try_from(letter).ok()?;
        // The first rows are those of ASCII, from the space on.
        let row = match rows.get(usize::from(code).wrapping_sub(32)) {
            Some(row) if field(row, 0) == code => row,
            _ => &rows[rows.binary_search_by_key(&code, |row| field(row, 0)).ok()?],
        };
        Some(Glyph { letter, id: field(row, 2), width: field(row, 4) })
    }
}

/// The letters of a font that one PDF shows.
pub struct Subset {
    font: &'static Font,
    numbers: GlyphRemapper,
    /// In the order of their numbers in the subset, which count from 1.
    glyphs: Vec<Glyph>,
}

impl Subset {
    pub fn new(font: &'static Font) -> Self {
        Self { font, numbers: GlyphRemapper::new(), glyphs: Vec::new() }
    }

    /// Adds the letters of a text, and returns the bytes that show it.
    pub fn encode(&mut self, text: &str) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(2 * text.len());
        for letter in text.chars() {
            let glyph = self.font.glyph(letter);
            let number = self.numbers.remap(glyph.id);
            if usize::from(number) > self.glyphs.len() {
                self.glyphs.push(glyph);
            }
            bytes.extend(number.to_be_bytes());
        }
        bytes
    }

    /// Whether a text had a letter that the font lacks.
    pub fn has_replacements(&self) -> bool {
        self.glyphs.iter().any(|glyph| glyph.letter == char::REPLACEMENT_CHARACTER)
    }

    /// Writes the font with ids from `next`, and returns its id.
    pub fn embed(&self, pdf: &mut Pdf, next: &mut Ref) -> Option<Ref> {
        let [font, descendant, descriptor, file, letters] = [(); 5].map(|()| next.bump());
        let name = format!("{}+{}", self.tag(), self.font.name);
        let name = Name(name.as_bytes());
        pdf.type0_font(font)
            .base_font(name)
            .encoding_predefined(Name(b"Identity-H"))
            .descendant_font(descendant)
            .to_unicode(letters);
        let mut glyphs = pdf.cid_font(descendant);
        glyphs
            .subtype(CidFontType::Type2)
            .base_font(name)
            .system_info(IDENTITY)
            .font_descriptor(descriptor);
        glyphs.cid_to_gid_map_predefined(Name(b"Identity"));
        glyphs.widths().consecutive(1, self.glyphs.iter().map(|glyph| f32::from(glyph.width)));
        glyphs.finish();
        let mut metrics = pdf.font_descriptor(descriptor);
        metrics
            .name(name)
            .flags(FontFlags::SYMBOLIC)
            .bbox(Rect::new(-963.0, -463.0, 1778.0, 1233.0))
            .italic_angle(0.0);
        metrics.ascent(928.0).descent(-236.0).cap_height(729.0).stem_v(90.0).font_file2(file);
        metrics.finish();
        let subset = subsetter::subset(self.font.file, 0, &self.numbers).ok()?;

        // Compression would double the time that a PDF takes, and save little.
        pdf.stream(file, &subset).pair(Name(b"Length1"), subset.len() as i32);
        // With this map, people can copy the text or have it read aloud.
        let mut map = UnicodeCmap::new(Name(b"Letters"), IDENTITY);
        self.glyphs.iter().zip(1_u16..).for_each(|(glyph, number)| map.pair(number, glyph.letter));
        pdf.stream(letters, &map.finish());
        Some(font)
    }

    /// Six capital letters that tell subsets apart, for programs that merge PDFs.
    fn tag(&self) -> String {
        let mut hasher = DefaultHasher::new();
        self.numbers.hash(&mut hasher);
        Hasher::finish(&hasher).to_le_bytes()[..6]
            .iter()
            .map(|byte| char::from(b'A' + byte % 26))
            .collect()
    }
}

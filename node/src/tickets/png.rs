//! A ticket's code as a PNG, for e-mails: mail programs do not show SVG.

use png::{BitDepth, Compression, Encoder, Filter};

use super::qr::{Run, Symbol};
use super::svg::QUIET;

/// Width and height of a module, in pixels. A pixel is a bit, so each row of a module is a byte.
const MODULE: usize = 8;

/// The PNG; `None` if the encoder fails.
pub fn draw(symbol: &Symbol) -> Option<Vec<u8>> {
    let modules = symbol.width + 2 * QUIET;
    let mut rows = vec![vec![u8::MAX; modules]; modules];
    symbol.runs().for_each(|Run { x, y, length }| rows[y + QUIET][x + QUIET..][..length].fill(0));
    let pixels = rows.iter().flat_map(|row| [row.as_slice(); MODULE]).collect::<Vec<_>>().concat();
    let mut png = Vec::new();
    let side = u32::try_from(modules * MODULE).ok()?;
    let mut encoder = Encoder::new(&mut png, side, side);
    encoder.set_depth(BitDepth::One);
    encoder.set_compression(Compression::Fast);
    encoder.set_filter(Filter::Up);
    encoder.write_header().ok()?.write_image_data(&pixels).ok()?;
    Some(png)
}

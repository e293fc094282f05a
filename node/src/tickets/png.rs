//! A ticket's code as a PNG, for e-mails: mail programs do not show SVG.

use image::codecs::png::PngEncoder;
use image::{ExtendedColorType, ImageEncoder};

use super::qr::Symbol;
use super::svg::QUIET;

/// Width and height of a module, in pixels.
const MODULE: usize = 8;

/// The PNG; `None` if the code is too long for a symbol.
pub fn draw(code: &str) -> Option<Vec<u8>> {
    let symbol = Symbol::of(code)?;
    let side = (symbol.width + 2 * QUIET) * MODULE;
    let mut pixels = vec![u8::MAX; side * side];
    for (x, y, length) in symbol.runs() {
        for row in pixels.chunks_mut(side).skip((y + QUIET) * MODULE).take(MODULE) {
            row[(x + QUIET) * MODULE..][..length * MODULE].fill(0);
        }
    }
    let (mut png, side) = (Vec::new(), u32::try_from(side).ok()?);
    PngEncoder::new(&mut png).write_image(&pixels, side, side, ExtendedColorType::L8).ok()?;
    Some(png)
}

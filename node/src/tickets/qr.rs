//! The QR symbol of a code.

use qrcodegen::{Mask, QrCode, QrCodeEcc, QrSegment, Version};

/// A mask breaks up patterns in the data. A code is mostly ids and a signature, which have none, so
/// rating all eight masks would take most of the time and make it no easier to scan.
const MASK: u8 = 2;

/// A square of dark and light modules, without the quiet zone around it.
pub struct Symbol {
    /// Modules per side.
    pub width: usize,
    dark: Vec<bool>,
}

/// Dark modules next to each other in a row.
pub struct Run {
    pub x: usize,
    pub y: usize,
    pub length: usize,
}

impl Symbol {
    /// The symbol of a text, which stays readable when about 15 % of its area is damaged. `None`
    /// when the text is too long.
    pub fn of(text: &str) -> Option<Self> {
        let code = QrCode::encode_segments_advanced(
            &QrSegment::make_segments(text),
            QrCodeEcc::Medium,
            Version::MIN,
            Version::MAX,
            Some(Mask::new(MASK)),
            false,
        )
        .ok()?;
        let width = code.size();
        let dark = (0..width * width).map(|at| code.get_module(at % width, at / width)).collect();
        Some(Self { width: width as usize, dark })
    }

    /// Runs of dark modules. These are fewer shapes than single modules, and leave no thin lines
    /// between them.
    pub fn runs(&self) -> impl Iterator<Item = Run> + '_ {
        self.dark.chunks(self.width).enumerate().flat_map(|(y, row)| {
            let mut x = 0;
            std::iter::from_fn(move || {
                x += row[x..].iter().position(|dark| *dark)?;
                let length = row[x..].iter().take_while(|dark| **dark).count();
                x += length;
                Some(Run { x: x - length, y, length })
            })
        })
    }
}

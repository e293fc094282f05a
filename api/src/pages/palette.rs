//! The colours of events. Shapes and large titles have a contrast of at least 3:1 to the
//! background.

use boxoffice_ledger::command::{Event, Palette};
use schemars::JsonSchema;
use serde::Serialize;
use strum::VariantArray;

use crate::color::Color;
use crate::wire::Text;

/// The palette of an event: the organiser's choice, or else one by the hash of its name.
pub fn of(event: &Event) -> Palette {
    let by_name = || {
        Palette::VARIANTS[usize::from(blake3::hash(event.name.as_bytes()).as_bytes()[0])
            % Palette::VARIANTS.len()]
    };
    event.palette.unwrap_or_else(by_name)
}

/// The colours of a palette, each as `#rrggbb`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Colors {
    /// The background.
    #[schemars(with = "String")]
    pub background: Text<Color>,
    /// For drawings on the background.
    #[schemars(with = "String")]
    pub shape: Text<Color>,
    /// For text on the background.
    #[schemars(with = "String")]
    pub text: Text<Color>,
}

impl Colors {
    pub fn of(palette: Palette) -> Self {
        let colors = match palette {
            Palette::Vermilion => [0xEF4D26, 0xF7EDE2, 0x1B1B1E],
            Palette::Petrol => [0x0B3C49, 0xF0C808, 0xFFF1D0],
            Palette::Indigo => [0x2B2A6B, 0xFF9BAA, 0xFFF4E4],
            Palette::Forest => [0x0E6B4F, 0xF5B700, 0xF3F0E6],
            Palette::Black => [0x141414, 0xD7F205, 0xFFFFFF],
            Palette::Wine => [0x74193A, 0xF6A58F, 0xFBEFE6],
            Palette::Cobalt => [0x1E4DD8, 0xFFB39C, 0xF4F1EA],
            Palette::Rose => [0xEBB3CF, 0xC1121F, 0x2B0A18],
        };
        let [background, shape, text] = colors.map(|rgb: u32| Text(Color::from(rgb)));
        Self { background, shape, text }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_and_shapes_stand_out_in_every_palette() {
        for &palette in Palette::VARIANTS {
            let Colors { background, shape, text } = Colors::of(palette);
            assert!(
                background.0.contrast(text.0) >= 4.5 && background.0.contrast(shape.0) >= 3.0,
                "{palette:?}"
            );
        }
    }
}

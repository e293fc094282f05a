//! Colours, and what is readable on them.

use std::fmt;
use std::str::FromStr;

/// The contrast that WCAG 2 asks of shapes and of the edges of controls.
const SHAPE_CONTRAST: f32 = 3.0;

/// Red, green and blue, in sRGB. It is written and parsed as `#rrggbb`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Color(pub [u8; 3]);

/// A colour as it is used on one background.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shades {
    /// For buttons and bands.
    pub fill: Color,
    /// For text on `fill`, with a contrast of at least 4.5:1.
    pub text: Color,
    /// For edges and marks, with a contrast of at least 3:1 to the background.
    pub line: Color,
}

impl Color {
    pub const WHITE: Self = Self([u8::MAX; 3]);
    pub const BLACK: Self = Self([0; 3]);
    /// The shop's text in light mode.
    pub const TEXT: Self = Self([0x15, 0x13, 0x0f]);
    /// The lightest background of the shop in dark mode.
    pub const DARK_PAPER: Self = Self([0x1d, 0x1b, 0x18]);

    /// Black or white, whichever is easier to read on this colour.
    pub fn ink(self) -> Self {
        if self.contrast(Self::WHITE) >= self.contrast(Self::BLACK) {
            Self::WHITE
        } else {
            Self::BLACK
        }
    }

    /// Readable shades of this colour on a background. The fill is the colour itself, so that
    /// people recognise it. The line is only as much darker or lighter as it must be.
    pub fn on(self, ground: Self) -> Shades {
        let ink = ground.ink();
        let mut steps = (0..=u8::MAX).step_by(5).map(|share| self.mix(ink, share));
        let line = steps.find(|line| line.contrast(ground) >= SHAPE_CONTRAST).unwrap_or(ink);
        Shades { fill: self, text: self.ink(), line }
    }

    /// This colour below another that covers `share` 255ths of it.
    pub fn mix(self, other: Self, share: u8) -> Self {
        let share = u16::from(share);
        Self(std::array::from_fn(|at| {
            ((u16::from(self.0[at]) * (255 - share) + u16::from(other.0[at]) * share) / 255) as u8
        }))
    }

    /// From 1 to 21, as WCAG 2 defines it.
    pub fn contrast(self, other: Self) -> f32 {
        let one = self.luminance() + 0.05;
        let other = other.luminance() + 0.05;
        one.max(other) / one.min(other)
    }

    fn luminance(self) -> f32 {
        let linear = |channel: u8| match f32::from(channel) / 255.0 {
            dark if dark <= 0.04045 => dark / 12.92,
            light => ((light + 0.055) / 1.055).powf(2.4),
        };
        let [red, green, blue] = self.0;
        0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue)
    }
}

impl From<u32> for Color {
    fn from(rgb: u32) -> Self {
        let [_, red, green, blue] = rgb.to_be_bytes();
        Self([red, green, blue])
    }
}

impl FromStr for Color {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        text.strip_prefix('#')
            .filter(|hex| hex.len() == 6 && hex.bytes().all(|digit| digit.is_ascii_hexdigit()))
            .and_then(|hex| u32::from_str_radix(hex, 16).ok())
            .map(Self::from)
            .ok_or("must be # and six hexadecimal digits, such as #c8102e")
    }
}

impl fmt::Display for Color {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [red, green, blue] = self.0;
        write!(f, "#{red:02x}{green:02x}{blue:02x}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn contrast_has_the_published_values() {
        for (color, expected) in [("#000000", 21.0), ("#767676", 4.54), ("#0000FF", 8.59)] {
            let contrast = color.parse::<Color>().unwrap().contrast(Color::WHITE);
            assert!((contrast - expected).abs() < 0.01, "{color}: {contrast}");
        }
    }

    #[test]
    fn every_color_is_readable_in_light_and_dark_mode() {
        for at in 0..18_u32.pow(3) {
            let color = Color([at / 324, at / 18 % 18, at % 18].map(|step| step as u8 * 15));
            for ground in [Color::WHITE, Color::DARK_PAPER] {
                let Shades { fill, text, line } = color.on(ground);
                assert!(text.contrast(fill) >= 4.5, "{text} on {fill}");
                assert!(line.contrast(ground) >= 3.0, "{line} on {ground}");
                assert!(line == color || line.contrast(ground) < 3.5, "{line} for {color}");
            }
        }
    }

    #[test]
    fn only_six_digits_are_a_color() {
        for text in ["", "red", "#fff", "c8102e", "#+8102e", "#c8102e;", "#c8102e80"] {
            assert!(text.parse::<Color>().is_err(), "{text}");
        }
    }
}

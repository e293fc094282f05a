//! Draws a poster for an event without an image: arcs of seats around a stage, in the event's
//! colours. It has no text, so it needs no font. It depends only on the event's name and palette,
//! so every node draws the same one.

use std::f32::consts::PI;
use std::fmt::Write;
use std::sync::{LazyLock, OnceLock};

use boxoffice_ledger::command::{Event, Palette};
use bytes::Bytes;
use image::codecs::png::PngEncoder;
use image::{ExtendedColorType, ImageEncoder};
use strum::VariantArray;

use super::palette::{self, Colors};
use crate::color::Color;

/// Width and height of the SVG, in its own units.
const PORTRAIT: (u16, u16) = (800, 1000);
/// Width and height of the PNG in pixels, as link previews prefer them.
const PREVIEW: (u16, u16) = (1200, 630);
/// The possible positions of the stage, as shares of the width.
const STAGES: [f32; 4] = [0.2, 0.4, 0.6, 0.8];
const STAGE_RADIUS: f32 = 150.0;
const SEAT_RADIUS: f32 = 19.0;
/// The distance between the centres of neighbouring seats, and between rows.
const SEAT_PITCH: f32 = 54.0;
const ROW_PITCH: f32 = 66.0;
const ROWS: u8 = 11;

#[derive(Clone, Copy)]
pub struct Poster {
    palette: Palette,
    /// An index of [`STAGES`].
    stage: usize,
}

#[derive(Default)]
struct Drawings {
    svg: OnceLock<Bytes>,
    png: OnceLock<Bytes>,
}

struct Disc {
    x: f32,
    y: f32,
    radius: f32,
    color: Color,
}

impl Poster {
    pub fn of(event: &Event) -> Self {
        Self {
            palette: palette::of(event),
            stage: usize::from(blake3::hash(event.name.as_bytes()).as_bytes()[1]) % STAGES.len(),
        }
    }

    /// The poster as SVG, without scripts or references.
    pub fn svg(self) -> Bytes {
        self.drawings().svg.get_or_init(|| self.draw_svg().into()).clone()
    }

    /// The poster as PNG, for link previews. The first call is CPU-bound.
    pub fn png(self) -> Bytes {
        self.drawings().png.get_or_init(|| self.draw_png()).clone()
    }

    /// There are few different posters, so each is drawn once.
    fn drawings(self) -> &'static Drawings {
        static ALL: LazyLock<[[Drawings; STAGES.len()]; Palette::VARIANTS.len()]> =
            LazyLock::new(Default::default);
        &ALL[self.palette as usize][self.stage]
    }

    fn draw_svg(self) -> String {
        let (width, height) = PORTRAIT;
        let background = Colors::of(self.palette).background.0;
        let mut svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" \
             width=\"{width}\" height=\"{height}\"><rect width=\"{width}\" height=\"{height}\" \
             fill=\"{background}\"/>"
        );
        for Disc { x, y, radius, color } in self.discs(PORTRAIT) {
            let _ = write!(
                svg,
                "<circle cx=\"{x:.0}\" cy=\"{y:.0}\" r=\"{radius}\" fill=\"{color}\"/>"
            );
        }
        svg + "</svg>"
    }

    fn draw_png(self) -> Bytes {
        let width = usize::from(PREVIEW.0);
        let height = usize::from(PREVIEW.1);
        let background = Colors::of(self.palette).background.0.0;
        let mut pixels = background.repeat(width * height);
        for Disc { x, y, radius, color } in self.discs(PREVIEW) {
            let span = |centre: f32, end: usize| {
                (centre - radius - 1.0) as usize..((centre + radius + 2.0) as usize).min(end)
            };
            for (column, row) in
                span(y, height).flat_map(|row| span(x, width).map(move |column| (column, row)))
            {
                // The share of the pixel that the disc covers, for a smooth edge.
                let cover =
                    (radius + 0.5 - (column as f32 - x).hypot(row as f32 - y)).clamp(0.0, 1.0);
                for (below, above) in pixels[(row * width + column) * 3..].iter_mut().zip(color.0) {
                    *below = (f32::from(*below) * (1.0 - cover) + f32::from(above) * cover).round()
                        as u8;
                }
            }
        }

        let mut png = Vec::new();
        let written = PngEncoder::new(&mut png).write_image(
            &pixels,
            PREVIEW.0.into(),
            PREVIEW.1.into(),
            ExtendedColorType::Rgb8,
        );
        written.expect("the pixels have this size, and a Vec accepts every write");
        png.into()
    }

    /// The stage at the bottom edge, and the seats that are visible in a picture of this size.
    fn discs(self, (width, height): (u16, u16)) -> Vec<Disc> {
        let colors = Colors::of(self.palette);
        let width = f32::from(width);
        let bottom = f32::from(height);
        let centre = width * STAGES[self.stage];
        let mut discs =
            vec![Disc { x: centre, y: bottom, radius: STAGE_RADIUS, color: colors.text.0 }];
        for row in 1..=ROWS {
            let distance = STAGE_RADIUS + ROW_PITCH * f32::from(row);
            let seats = (PI * distance / SEAT_PITCH).round();
            discs.extend((0..=seats as u16).map(|seat| {
                let (sin, cos) = (PI * f32::from(seat) / seats).sin_cos();
                Disc {
                    x: centre + distance * cos,
                    y: bottom - distance * sin,
                    radius: SEAT_RADIUS,
                    color: colors.shape.0,
                }
            }));
        }
        discs.retain(|disc| {
            disc.x > -disc.radius && disc.x < width + disc.radius && disc.y > -disc.radius
        });
        discs
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_preview_shows_the_stage_and_seats_on_the_ground() {
        let Colors { background, shape, text } = Colors::of(Palette::Petrol);
        let picture = image::load_from_memory(&Poster { palette: Palette::Petrol, stage: 0 }.png())
            .unwrap()
            .into_rgb8();
        assert_eq!(picture.dimensions(), (1200, 630));
        let seen = [(1199, 0), (240, 600), (456, 629)].map(|(x, y)| picture.get_pixel(x, y).0);
        assert_eq!(seen, [background, text, shape].map(|color| color.0.0));
    }
}

//! The square icon of browser tabs, home screens and wallets.

use boxoffice_api::color::Color;
use image::RgbaImage;

use super::logo;

/// The seats of `web/src/icon.svg`, in a square of 32.
const SEATS: [(f32, f32); 5] =
    [(7.0, 13.0), (16.0, 10.0), (25.0, 13.0), (11.0, 22.0), (21.0, 22.0)];
const SEAT_RADIUS: f32 = 3.0;

/// The logo on white, or on the house's colour if it is too light. Without a logo, five seats.
pub fn draw(logo: Option<RgbaImage>, color: Option<Color>, side: u32) -> RgbaImage {
    let color = color.unwrap_or(Color::TEXT);
    let Some(logo) = logo else { return seats(color, side) };
    let mut grounds = [Color::WHITE, color, Color::TEXT].into_iter();
    let ground = grounds.find(|&ground| logo::is_visible(&logo, ground)).unwrap_or(Color::WHITE);
    // Phones round the corners.
    let inner = side * 5 / 6;
    logo::centered(&logo::fit(logo, inner, inner), ground, side, side)
}

fn seats(ground: Color, side: u32) -> RgbaImage {
    let unit = side as f32 / 32.0;
    let ink = ground.ink();
    RgbaImage::from_fn(side, side, |x, y| {
        let distances = SEATS.iter().map(|&(right, down)| {
            (x as f32 + 0.5 - right * unit).hypot(y as f32 + 0.5 - down * unit)
        });
        let cover = SEAT_RADIUS * unit + 0.5 - distances.fold(f32::MAX, f32::min);
        logo::pixel_of(ground.mix(ink, (cover.clamp(0.0, 1.0) * 255.0) as u8))
    })
}

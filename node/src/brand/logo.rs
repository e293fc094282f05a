//! Prepares a logo for the catalog, and keeps it visible on any background. All of it is CPU-bound.

use boxoffice_api::color::Color;
use boxoffice_ledger::model::brand::LOGO_BYTES_MAX;
use image::imageops::FilterType;
use image::{DynamicImage, Rgba, RgbaImage};

/// The heights that a stored logo may have, in pixels. It may be twice as wide. The last size fits
/// into the catalog even without compression.
const HEIGHTS: [u32; 6] = [360, 280, 220, 170, 120, 70];
/// With less contrast, a part of a logo counts as hidden.
const CONTRAST_MIN: f32 = 2.0;
/// The share of a logo's rows or columns that may be hidden, such as those of a white border.
const HIDDEN_MAX: f32 = 0.15;

/// An image of the media library as a PNG without margins, of at most [`LOGO_BYTES_MAX`]. `None`
/// if it is blank.
pub fn normalize(stored: &[u8]) -> Option<Vec<u8>> {
    let shrink = |logo: RgbaImage, height: u32| {
        let is_larger = logo.width() > 2 * height || logo.height() > height;
        if is_larger { fit(logo, 2 * height, height) } else { logo }
    };
    let largest = shrink(trim(decode(stored)?)?, HEIGHTS[0]);
    let mut files = HEIGHTS.iter().filter_map(|&height| encode(&shrink(largest.clone(), height)));
    files.find(|png| png.len() <= LOGO_BYTES_MAX)
}

/// Cuts off transparent margins. Of white ones, a little stays, as a frame on dark pages.
fn trim(logo: RgbaImage) -> Option<RgbaImage> {
    let is_opaque = is_opaque(&logo);
    let is_drawn = |&[red, green, blue, alpha]: &[u8; 4]| {
        alpha > 8 && (!is_opaque || red < 240 || green < 240 || blue < 240)
    };
    let mut columns = logo.width()..0;
    let mut rows = logo.height()..0;
    for (y, row) in (0_u32..).zip(logo.as_raw().as_chunks::<4>().0.chunks(logo.width() as usize)) {
        let Some(first) = row.iter().position(is_drawn) else { continue };
        let last = row.iter().rposition(is_drawn)?;
        columns = columns.start.min(first as u32)..columns.end.max(last as u32 + 1);
        rows = rows.start.min(y)..y + 1;
    }

    let height = rows.end.checked_sub(rows.start)?;
    let frame = if is_opaque { height / 10 } else { 0 };
    let left = columns.start.saturating_sub(frame);
    let top = rows.start.saturating_sub(frame);
    let whole = DynamicImage::from(logo);
    Some(whole.crop_imm(left, top, columns.end + frame - left, rows.end + frame - top).into_rgba8())
}

/// The logo as it is, if it can be seen on `ground`. Otherwise, a logo in one shade of grey becomes
/// black or white, and any other gets a black or white plate.
pub(super) fn visible_on(mut logo: RgbaImage, ground: Color) -> RgbaImage {
    if is_visible(&logo, ground) {
        return logo;
    }
    let ink = ground.ink();
    if is_one_grey(&logo) {
        logo.pixels_mut().for_each(|pixel| pixel.0[..3].copy_from_slice(&ink.0));
        return logo;
    }

    let [on_white, on_black] = [Color::WHITE, Color::BLACK].map(|plate| hidden_share(&logo, plate));
    let plate = if on_white <= on_black { Color::WHITE } else { Color::BLACK };
    let margins = logo.height() / 3;
    centered(&logo, plate, logo.width() + margins, logo.height() + margins)
}

/// An opaque logo brings its own background.
pub(super) fn is_visible(logo: &RgbaImage, ground: Color) -> bool {
    is_opaque(logo) || hidden_share(logo, ground) <= HIDDEN_MAX
}

/// The share of the logo's rows, or of its columns, in which nothing stands out from `ground`. So
/// black lettering beside a red mark counts as hidden on black, and that inside the mark does not.
fn hidden_share(logo: &RgbaImage, ground: Color) -> f32 {
    let mut columns: Vec<Option<bool>> = vec![None; logo.width() as usize];
    let mut rows: Vec<Option<bool>> = vec![None; logo.height() as usize];
    for (x, y, pixel) in logo.enumerate_pixels().filter(|(_, _, pixel)| is_solid(pixel)) {
        let is_seen = Some(color_of(pixel).contrast(ground) >= CONTRAST_MIN);
        for line in [&mut columns[x as usize], &mut rows[y as usize]] {
            *line = is_seen.max(*line);
        }
    }
    let share = |lines: &[Option<bool>]| {
        let hidden = lines.iter().filter(|line| **line == Some(false)).count();
        hidden as f32 / lines.iter().flatten().count().max(1) as f32
    };
    share(&columns).max(share(&rows))
}

fn is_one_grey(logo: &RgbaImage) -> bool {
    let solid = || logo.pixels().filter(|pixel| is_solid(pixel));
    let channels = || solid().flat_map(|pixel| color_of(pixel).0);
    channels().max().zip(channels().min()).is_some_and(|(most, least)| most - least < 48)
}

fn is_opaque(logo: &RgbaImage) -> bool {
    logo.as_raw().as_chunks::<4>().0.iter().all(|pixel| pixel[3] == u8::MAX)
}

fn is_solid(pixel: &Rgba<u8>) -> bool {
    pixel.0[3] >= 128
}

fn color_of(&Rgba([red, green, blue, _]): &Rgba<u8>) -> Color {
    Color([red, green, blue])
}

pub(super) fn pixel_of(Color([red, green, blue]): Color) -> Rgba<u8> {
    Rgba([red, green, blue, u8::MAX])
}

/// Scales a logo up or down to fit a box.
pub(super) fn fit(mut logo: RgbaImage, width: u32, height: u32) -> RgbaImage {
    // With premultiplied alpha, so that the colour of transparent pixels leaves no fringe.
    scale_colors(&mut logo, |channel, alpha| channel * alpha / 255);
    let mut logo =
        DynamicImage::from(logo).resize(width, height, FilterType::Triangle).into_rgba8();
    scale_colors(&mut logo, |channel, alpha| (channel * 255 / alpha.max(1)).min(255));
    logo
}

fn scale_colors(pixels: &mut [u8], scale: fn(u16, u16) -> u16) {
    for [red, green, blue, alpha] in pixels.as_chunks_mut::<4>().0 {
        let alpha = u16::from(*alpha);
        *red = scale(u16::from(*red), alpha) as u8;
        *green = scale(u16::from(*green), alpha) as u8;
        *blue = scale(u16::from(*blue), alpha) as u8;
    }
}

/// The logo in the middle of an opaque rectangle.
pub(super) fn centered(logo: &RgbaImage, ground: Color, width: u32, height: u32) -> RgbaImage {
    let left = width.saturating_sub(logo.width()) / 2;
    let top = height.saturating_sub(logo.height()) / 2;
    let above = |x: u32, y: u32| {
        let y = y.checked_sub(top).filter(|y| *y < logo.height())?;
        logo.get_pixel_checked(x.checked_sub(left)?, y)
    };
    RgbaImage::from_fn(width, height, |x, y| {
        pixel_of(above(x, y).map_or(ground, |pixel| ground.mix(color_of(pixel), pixel.0[3])))
    })
}

/// Only for files that a node has encoded.
pub(super) fn decode(file: &[u8]) -> Option<RgbaImage> {
    image::load_from_memory(file).ok().map(DynamicImage::into_rgba8)
}

pub(super) fn encode(pixels: &RgbaImage) -> Option<Vec<u8>> {
    let mut file = Vec::new();
    let mut encoder = png::Encoder::new(&mut file, pixels.width(), pixels.height());
    encoder.set_color(png::ColorType::Rgba);
    encoder.set_compression(png::Compression::Balanced);
    encoder.write_header().ok()?.write_image_data(pixels.as_raw()).ok()?;
    Some(file)
}

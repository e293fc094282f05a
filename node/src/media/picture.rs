//! Checks uploaded images and re-encodes them. This is CPU-bound: never do it on an async thread.
//!
//! The format is detected from the content, not from a name or media type. The dimensions are read
//! from the header before anything is decoded. Only the pixels are kept, in sRGB: metadata from
//! cameras and programs, such as locations, names or hidden payloads, is dropped.

use std::io::Cursor;

use boxoffice_api::backend::ImageType;
use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::PngEncoder;
use image::imageops::FilterType;
use image::metadata::Orientation;
use image::{DynamicImage, ImageDecoder, ImageError, ImageFormat, ImageReader, Limits};
use strum::IntoStaticStr;

use super::color::ToSrgb;
use super::jpeg;

/// Maximum number of pixels of an upload: enough for a camera with 64 megapixels.
const PIXELS_MAX: u64 = 70_000_000;
/// Maximum width and height of an upload, in pixels.
const UPLOAD_SIDE_MAX: u32 = 20_000;
/// Memory for decoding: 70 million pixels with transparency, and some working space.
const DECODE_BYTES_MAX: u64 = 300 * 1024 * 1024;
/// Maximum width and height of a stored image, in pixels.
const SIDE_MAX: u32 = 2560;
/// Maximum size of a stored image.
pub const KEPT_BYTES_MAX: usize = 16 * 1024 * 1024;
/// Larger images are scaled down with a faster algorithm of lower quality.
const QUICK_PIXELS: u64 = 8_000_000;
/// Out of 100.
const JPEG_QUALITY: u8 = 86;

/// A re-encoded image.
#[derive(Debug)]
pub struct Picture {
    pub bytes: Vec<u8>,
    /// `image/jpeg` or `image/png`.
    pub media_type: ImageType,
    /// In pixels.
    pub width: u32,
    /// In pixels.
    pub height: u32,
}

/// Why an upload is refused. Each message follows the words "Request body:".
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Fault {
    /// It is not a JPEG, PNG or WebP.
    #[error("is not a JPEG, PNG or WebP image: export it as one of these")]
    NotAnImage,
    #[error(
        "is too large an image: scale it down to at most {PIXELS_MAX} pixels, and \
         {UPLOAD_SIDE_MAX} per side"
    )]
    TooManyPixels,
    /// It cannot be decoded.
    #[error("is a damaged or incomplete image: export it again")]
    #[strum(serialize = "damaged_image")]
    Damaged,
    /// The re-encoded image is too large to store.
    #[error("has more than {KEPT_BYTES_MAX} bytes after re-encoding: scale it down")]
    TooLarge,
}

impl From<ImageError> for Fault {
    fn from(error: ImageError) -> Self {
        if matches!(error, ImageError::Limits(_)) { Self::TooManyPixels } else { Self::Damaged }
    }
}

/// The media type of a stored image; `None` for any other content.
pub fn media_type(kept: &[u8]) -> Option<ImageType> {
    match image::guess_format(kept).ok()? {
        ImageFormat::Jpeg => Some(ImageType::Jpeg),
        ImageFormat::Png => Some(ImageType::Png),
        _ => None,
    }
}

/// Re-encodes an upload: upright, in sRGB, at most 2,560 pixels wide and high, as JPEG, or as PNG
/// if it has transparent pixels.
pub fn reencode(upload: &[u8]) -> Result<Picture, Fault> {
    let (mut drawn, orientation, to_srgb) = decode(upload)?;
    let width = drawn.width();
    let height = drawn.height();
    if width.max(height) > SIDE_MAX {
        let scaled = |side: u32| {
            (u64::from(side) * u64::from(SIDE_MAX) / u64::from(width.max(height))).max(1) as u32
        };
        drawn = scale(&drawn, scaled(width), scaled(height));
    }
    // After scaling, because there are fewer pixels.
    if let Some(to_srgb) = to_srgb {
        drawn = to_srgb.apply(drawn).ok_or(Fault::Damaged)?;
    }
    drawn.apply_orientation(orientation);
    encode(&drawn)
}

/// Scales a stored image down to this width; `None` when it is not wider.
pub fn scale_down(kept: &[u8], width: u32) -> Result<Option<Picture>, Fault> {
    let (drawn, ..) = decode(kept)?;
    if drawn.width() <= width {
        return Ok(None);
    }
    let height =
        (u64::from(drawn.height()) * u64::from(width) / u64::from(drawn.width())).max(1) as u32;
    encode(&scale(&drawn, width, height)).map(Some)
}

/// The pixels in the colours of the file, and the conversion that they need.
fn decode(file: &[u8]) -> Result<(DynamicImage, Orientation, Option<ToSrgb>), Fault> {
    let format = image::guess_format(file).map_err(|_invalid| Fault::NotAnImage)?;
    if !matches!(format, ImageFormat::Jpeg | ImageFormat::Png | ImageFormat::WebP) {
        return Err(Fault::NotAnImage);
    }

    let mut reader = ImageReader::with_format(Cursor::new(file), format);
    let mut limits = Limits::default();
    limits.max_image_width = Some(UPLOAD_SIDE_MAX);
    limits.max_image_height = Some(UPLOAD_SIDE_MAX);
    limits.max_alloc = Some(DECODE_BYTES_MAX);
    reader.limits(limits);
    let mut decoder = reader.into_decoder()?;
    let (width, height) = decoder.dimensions();
    if u64::from(width) * u64::from(height) > PIXELS_MAX || decoder.total_bytes() > DECODE_BYTES_MAX
    {
        return Err(Fault::TooManyPixels);
    }
    if format == ImageFormat::Jpeg && !jpeg::is_complete(file) {
        return Err(Fault::Damaged);
    }

    // Without a readable orientation, the image is upright as it is.
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    let profile = decoder.icc_profile().ok().flatten();
    let color = decoder.color_type();
    let to_srgb = profile
        .and_then(|profile| ToSrgb::new(&profile, color.has_alpha()))
        .filter(|to_srgb| to_srgb.fits(color.has_color()));
    let takes_inks = to_srgb.as_ref().is_some_and(ToSrgb::takes_inks);
    if takes_inks && let Some(inks) = jpeg::inks(file) {
        return Ok((inks.into(), orientation, to_srgb));
    }

    let drawn = DynamicImage::from_decoder(decoder)?;
    let drawn = if drawn.color().has_alpha() {
        drawn.into_rgba8().into()
    } else {
        drawn.into_rgb8().into()
    };
    Ok((drawn, orientation, to_srgb.filter(|_| !takes_inks)))
}

fn scale(drawn: &DynamicImage, width: u32, height: u32) -> DynamicImage {
    if u64::from(drawn.width()) * u64::from(drawn.height()) > QUICK_PIXELS {
        drawn.thumbnail_exact(width, height)
    } else {
        drawn.resize_exact(width, height, FilterType::Triangle)
    }
}

fn encode(drawn: &DynamicImage) -> Result<Picture, Fault> {
    let mut bytes = Vec::new();
    let see_through =
        drawn.as_rgba8().filter(|pixels| pixels.pixels().any(|pixel| pixel.0[3] < u8::MAX));
    let media_type = match see_through {
        Some(pixels) => {
            pixels.write_with_encoder(PngEncoder::new(&mut bytes))?;
            ImageType::Png
        }
        None => {
            drawn
                .to_rgb8()
                .write_with_encoder(JpegEncoder::new_with_quality(&mut bytes, JPEG_QUALITY))?;
            ImageType::Jpeg
        }
    };
    if bytes.len() > KEPT_BYTES_MAX {
        return Err(Fault::TooLarge);
    }
    Ok(Picture { bytes, media_type, width: drawn.width(), height: drawn.height() })
}

#[cfg(test)]
mod tests {
    use image::codecs::webp::WebPEncoder;
    use image::{GrayImage, ImageEncoder, Luma, Rgb, RgbImage, Rgba, RgbaImage};
    use moxcms::ColorProfile;

    use super::*;

    fn photo(width: u32, height: u32) -> RgbImage {
        RgbImage::from_fn(width, height, |x, y| Rgb([(x % 256) as u8, (y % 256) as u8, 90]))
    }

    fn jpeg(image: &RgbImage) -> Vec<u8> {
        let mut bytes = Vec::new();
        image.write_with_encoder(JpegEncoder::new(&mut bytes)).unwrap();
        bytes
    }

    fn png(image: &DynamicImage) -> Vec<u8> {
        let mut bytes = Vec::new();
        image.write_with_encoder(PngEncoder::new(&mut bytes)).unwrap();
        bytes
    }

    /// A JPEG with an EXIF block that says "rotated by 90 degrees" and contains a location.
    fn turned(image: &RgbImage) -> Vec<u8> {
        let mut exif =
            b"Exif\0\0II*\0\x08\0\0\0\x01\0\x12\x01\x03\0\x01\0\0\0\x06\0\0\0\0\0\0\0".to_vec();
        exif.extend_from_slice(b"GPS 52.5200 13.4050");
        let plain = jpeg(image);
        let length = (exif.len() as u16 + 2).to_be_bytes();
        [&plain[..2], &[0xff, 0xe1], &length, &exif, &plain[2..]].concat()
    }

    #[test]
    fn uploads_are_stored_upright_and_without_metadata() {
        let upload = turned(&photo(80, 40));
        assert!(upload.windows(3).any(|bytes| bytes == b"GPS"));
        let kept = reencode(&upload).unwrap();
        assert_eq!((kept.width, kept.height, kept.media_type), (40, 80, ImageType::Jpeg));
        assert!(
            !kept.bytes.windows(3).any(|bytes| bytes == b"GPS")
                && !kept.bytes.windows(4).any(|bytes| bytes == b"Exif")
        );
        assert_eq!(reencode(&upload).unwrap().bytes, kept.bytes, "the same every time");
        assert_eq!(media_type(&kept.bytes), Some(ImageType::Jpeg));
    }

    #[test]
    fn transparency_is_kept_and_large_images_are_scaled_down() {
        let glass = RgbaImage::from_pixel(3000, 100, Rgba([1, 2, 3, 100]));
        let kept = reencode(&png(&glass.clone().into())).unwrap();
        assert_eq!((kept.width, kept.height, kept.media_type), (2560, 85, ImageType::Png));
        let solid = RgbaImage::from_pixel(64, 64, Rgba([1, 2, 3, 255]));
        assert_eq!(reencode(&png(&solid.into())).unwrap().media_type, ImageType::Jpeg);
        let mut webp = Vec::new();
        photo(64, 32).write_with_encoder(WebPEncoder::new_lossless(&mut webp)).unwrap();
        assert_eq!(reencode(&webp).unwrap().width, 64);
        let half = scale_down(&kept.bytes, 1280).unwrap().unwrap();
        assert_eq!((half.width, half.height, half.media_type), (1280, 42, ImageType::Png));
        assert!(scale_down(&half.bytes, 1280).unwrap().is_none());
    }

    /// Asserts the colour of the first pixel that is stored for an upload, within the error of
    /// JPEG.
    fn assert_stored_as(upload: &[u8], expected: [u8; 3]) {
        let stored = image::load_from_memory(&reencode(upload).unwrap().bytes)
            .unwrap()
            .into_rgb8()
            .get_pixel(0, 0)
            .0;
        assert!(
            stored.iter().zip(expected).all(|(stored, expected)| stored.abs_diff(expected) <= 4),
            "{stored:?} is not {expected:?}"
        );
    }

    #[test]
    fn colors_are_converted_to_srgb() {
        let with_profile = |image: DynamicImage, profile: Vec<u8>| {
            let mut bytes = Vec::new();
            let mut encoder = PngEncoder::new(&mut bytes);
            encoder.set_icc_profile(profile).unwrap();
            image.write_with_encoder(encoder).unwrap();
            bytes
        };
        let blue = || DynamicImage::from(RgbImage::from_pixel(8, 8, Rgb([131, 141, 192])));
        let linear_gray = || ColorProfile::new_gray_with_gamma(1.0).encode().unwrap();
        assert_stored_as(
            &with_profile(blue(), ColorProfile::new_pro_photo_rgb().encode().unwrap()),
            [117, 160, 210],
        );
        assert_stored_as(
            &with_profile(GrayImage::from_pixel(8, 8, Luma([128])).into(), linear_gray()),
            [188; 3],
        );
        for unusable in [b"no profile".to_vec(), linear_gray()] {
            assert_stored_as(&with_profile(blue(), unusable), [131, 141, 192]);
        }

        // Magenta, with a minimal CMYK profile. The expected value is that of Little CMS. Without
        // the profile, it is 255, 55, 255.
        assert_stored_as(include_bytes!("samples/inks.jpg"), [230, 93, 149]);
    }

    #[test]
    fn a_truncated_jpeg_is_refused_also_if_it_has_a_thumbnail() {
        let plain = jpeg(&photo(200, 200));
        let thumbnail = jpeg(&photo(8, 8));
        let whole = [
            &plain[..2],
            &[0xff, 0xed],
            &(thumbnail.len() as u16 + 2).to_be_bytes(),
            &thumbnail,
            &plain[2..],
        ]
        .concat();
        assert!(reencode(&[&whole[..], b"a video that a phone appended"].concat()).is_ok());

        for missing in [1, 100, plain.len() / 2] {
            assert_eq!(
                reencode(&whole[..whole.len() - missing]).unwrap_err(),
                Fault::Damaged,
                "{missing}"
            );
        }
    }

    #[test]
    fn files_that_are_not_images_are_refused() {
        for text in [
            &b""[..],
            b"<html><script>alert(1)</script>",
            b"%PDF-1.7",
            b"GIF89a\x01\0\x01\0",
            b"<svg xmlns='x'/>",
        ] {
            assert_eq!(reencode(text).unwrap_err(), Fault::NotAnImage);
        }

        let whole = png(&photo(64, 64).into());
        assert_eq!(reencode(&whole[..whole.len() / 2]).unwrap_err(), Fault::Damaged);
        for place in (0..whole.len()).step_by(97) {
            let mut bad = whole.clone();
            bad[place] ^= 0x55;
            let _ = reencode(&bad); // The result does not matter, as long as it does not panic.
        }
    }

    #[test]
    fn a_decompression_bomb_is_refused_by_its_header() {
        // A PNG whose header claims far more pixels than its data has.
        let mut bomb = png(&photo(8, 8).into());
        for (width, height) in [(60_000_u32, 60_000_u32), (19_000, 19_000), (1, 3_000_000)] {
            bomb[16..20].copy_from_slice(&width.to_be_bytes());
            bomb[20..24].copy_from_slice(&height.to_be_bytes());
            let sum = crc(&bomb[12..29]).to_be_bytes();
            bomb[29..33].copy_from_slice(&sum);
            assert_eq!(reencode(&bomb).unwrap_err(), Fault::TooManyPixels, "{width}x{height}");
        }
        // The size of a phone's photo passes, and fails only because the data is missing.
        bomb[16..24].copy_from_slice(&[8064_u32.to_be_bytes(), 6048_u32.to_be_bytes()].concat());
        let sum = crc(&bomb[12..29]).to_be_bytes();
        bomb[29..33].copy_from_slice(&sum);
        assert_eq!(reencode(&bomb).unwrap_err(), Fault::Damaged);
    }

    /// The CRC-32 of a PNG chunk.
    fn crc(bytes: &[u8]) -> u32 {
        let step = |crc: u32, byte: &u8| {
            (0..8).fold(crc ^ u32::from(*byte), |crc, _| {
                if crc & 1 == 1 { crc >> 1 ^ 0xedb8_8320 } else { crc >> 1 }
            })
        };
        !bytes.iter().fold(u32::MAX, step)
    }
}

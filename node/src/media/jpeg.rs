//! What the `image` crate does not tell about a JPEG: whether it is complete, and the inks of one
//! that was made for print.

use image::RgbaImage;
use zune_jpeg::JpegDecoder;
use zune_jpeg::zune_core::bytestream::ZCursor;
use zune_jpeg::zune_core::colorspace::ColorSpace;
use zune_jpeg::zune_core::options::DecoderOptions;

/// Whether the file has the marker that ends an image. Decoders fill the missing part of a
/// truncated file with grey.
pub fn is_complete(mut file: &[u8]) -> bool {
    while let Some(marker) = file.iter().position(|byte| *byte == 0xff) {
        let skipped = match file[marker + 1..] {
            [0xd9, ..] => return true,
            // Padding, an escaped 0xff in the image data, and the markers that have no length.
            [0xff | 0x00 | 0x01 | 0xd0..=0xd8, ..] => 1,
            // A segment may contain a thumbnail with its own end.
            [_, high, low, ..] => 2 + usize::from(u16::from_be_bytes([high, low])),
            _ => return false,
        };
        file = file.get(marker + skipped..).unwrap_or_default();
    }
    false
}

/// The amounts of cyan, magenta, yellow and black, as four channels. `None` if the file has other
/// channels or is damaged. The caller must have checked its dimensions.
pub fn inks(file: &[u8]) -> Option<RgbaImage> {
    let options = DecoderOptions::default()
        .set_strict_mode(false)
        .set_max_width(usize::MAX)
        .set_max_height(usize::MAX);
    let mut decoder = JpegDecoder::new_with_options(ZCursor::new(file), options);
    decoder.decode_headers().ok()?;
    let info = decoder.info()?;
    let space = decoder.input_colorspace()?;
    if info.components != 4 {
        return None;
    }
    decoder.set_options(options.jpeg_set_out_colorspace(space));
    let mut samples = decoder.decode().ok()?;

    // Adobe's convention, which all programs follow: the samples are inverted, and YCCK encodes the
    // first three inks as if they were RGB.
    for pixel in samples.as_chunks_mut::<4>().0 {
        *pixel =
            if space == ColorSpace::YCCK { from_ycck(*pixel) } else { pixel.map(|sample| !sample) };
    }
    RgbaImage::from_raw(info.width.into(), info.height.into(), samples)
}

/// Source: ITU-T T.871, section 7.
fn from_ycck([luma, blue, red, black]: [u8; 4]) -> [u8; 4] {
    let luma = f32::from(luma);
    let blue = f32::from(blue) - 128.0;
    let red = f32::from(red) - 128.0;
    let cyan = luma + 1.402 * red;
    let magenta = luma - 0.344_136 * blue - 0.714_136 * red;
    let yellow = luma + 1.772 * blue;
    [cyan.round() as u8, magenta.round() as u8, yellow.round() as u8, !black]
}

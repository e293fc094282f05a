//! Converts images to sRGB. Stored images have no colour profile, and browsers show those as sRGB.

use std::sync::Arc;

use image::{DynamicImage, RgbImage, RgbaImage};
use moxcms::{
    ColorProfile, DataColorSpace, Layout, RenderingIntent, Transform8BitExecutor, TransformOptions,
};

/// The conversion from an image's own colours.
pub struct ToSrgb {
    space: DataColorSpace,
    has_alpha: bool,
    transform: Arc<Transform8BitExecutor>,
}

impl ToSrgb {
    /// The conversion for an ICC profile. `None` if the profile cannot be used: browsers then
    /// ignore it too.
    pub fn new(profile: &[u8], has_alpha: bool) -> Option<Self> {
        let profile = ColorProfile::new_from_slice(profile).ok()?;
        let (from, to) = match (profile.color_space, has_alpha) {
            (DataColorSpace::Rgb, false) => (Layout::Rgb, Layout::Rgb),
            (DataColorSpace::Rgb, true) => (Layout::Rgba, Layout::Rgba),
            (DataColorSpace::Gray, false) => (Layout::Gray, Layout::Rgb),
            (DataColorSpace::Gray, true) => (Layout::GrayAlpha, Layout::Rgba),
            (DataColorSpace::Cmyk, false) => (Layout::Rgba, Layout::Rgb),
            _ => return None,
        };
        let with_intent = |rendering_intent| {
            let options = TransformOptions { rendering_intent, ..TransformOptions::default() };
            profile.create_transform_8bit(from, &ColorProfile::new_srgb(), to, options).ok()
        };
        let transform = with_intent(RenderingIntent::Perceptual)
            .or_else(|| with_intent(RenderingIntent::RelativeColorimetric))?;
        Some(Self { space: profile.color_space, has_alpha, transform })
    }

    /// Whether it converts from CMYK. The image must then have the inks as its four channels.
    pub fn takes_inks(&self) -> bool {
        self.space == DataColorSpace::Cmyk
    }

    /// Whether the profile can describe an image that has colours, or one that has none.
    pub fn fits(&self, has_color: bool) -> bool {
        has_color != (self.space == DataColorSpace::Gray)
    }

    pub fn apply(&self, image: DynamicImage) -> Option<DynamicImage> {
        let width = image.width();
        let height = image.height();
        let source = match (self.space, self.has_alpha) {
            (DataColorSpace::Gray, false) => image.into_luma8().into_raw(),
            (DataColorSpace::Gray, true) => image.into_luma_alpha8().into_raw(),
            _ => image.into_bytes(),
        };
        let mut converted =
            vec![0; width as usize * height as usize * if self.has_alpha { 4 } else { 3 }];
        self.transform.transform(&source, &mut converted).ok()?;
        match self.has_alpha {
            true => RgbaImage::from_raw(width, height, converted).map(Into::into),
            false => RgbImage::from_raw(width, height, converted).map(Into::into),
        }
    }
}

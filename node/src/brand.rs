//! The name, the logo and the colour of the house, and the images that are derived from them. Each
//! image is drawn once, at its first use. That is CPU-bound, so ask for it on a blocking thread.

mod icon;
pub mod logo;

use std::collections::HashMap;
use std::io::Write as _;
use std::sync::{Arc, OnceLock};

use boxoffice_api::backend::{BrandImage, BrandView};
use boxoffice_api::color::Color;
use boxoffice_api::pages::palette::{self, Colors};
use boxoffice_ledger::command::Event;
use boxoffice_ledger::model::brand::BrandRecord;
use bytes::Bytes;
use flate2::Compression;
use flate2::write::ZlibEncoder;
use image::{DynamicImage, RgbaImage};
use parking_lot::Mutex;

/// One version of the brand. The default has no name, logo or colour.
#[derive(Default)]
pub struct Brand {
    record: Option<Arc<BrandRecord>>,
    view: BrandView,
    /// The code chooses all sizes and backgrounds, so there are only a few.
    pngs: Mutex<HashMap<BrandImage, Arc<OnceLock<Option<Bytes>>>>>,
    on_paper: OnceLock<Option<PaperLogo>>,
}

/// The logo on white, for e-mails and PDFs. It is opaque, because some mail programs darken the
/// background.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PaperLogo {
    /// In pixels; at most 600.
    pub width: u32,
    /// In pixels; at most 168.
    pub height: u32,
    pub png: Bytes,
    /// Red, green and blue of each pixel, compressed with zlib.
    pub samples: Bytes,
}

impl Brand {
    pub fn new(record: Arc<BrandRecord>) -> Self {
        // Another release may draw the same brand differently.
        let mut hasher = blake3::Hasher::new();
        let release = env!("CARGO_PKG_VERSION");
        hasher.update(format!("{release} {:?} {:?}", record.color, record.name).as_bytes());
        let mut version = [0; 8];
        hasher.update(&record.logo).finalize_xof().fill(&mut version);
        let view = BrandView {
            version: u64::from_le_bytes(version),
            name: record.name.as_deref().map(Arc::from),
            color: record.color.map(Color),
            has_logo: !record.logo.is_empty(),
        };
        Self { record: Some(record), view, ..Self::default() }
    }

    pub fn record(&self) -> Option<&Arc<BrandRecord>> {
        self.record.as_ref()
    }

    pub fn view(&self) -> &BrandView {
        &self.view
    }

    /// The colour of a ticket: that of the house, or else that of its event.
    pub fn accent(&self, event: &Event) -> Color {
        self.view.color.unwrap_or_else(|| Colors::of(palette::of(event)).background.0)
    }

    /// The logo in a box of this many pixels, visible on `ground`; `None` without a logo.
    pub fn logo_png(&self, ground: Color, width: u32, height: u32) -> Option<Bytes> {
        self.draw_once(BrandImage::Logo { ground, width, height }, || {
            Some(logo::fit(logo::visible_on(self.logo()?, ground), width, height))
        })
    }

    /// An opaque square of this many pixels, also without a logo; `None` if the encoder fails.
    pub fn icon_png(&self, side: u32) -> Option<Bytes> {
        self.draw_once(BrandImage::Icon { side }, || {
            Some(icon::draw(self.logo(), self.view.color, side))
        })
    }

    /// An image if it is already drawn. This does not block.
    pub fn drawn(&self, image: BrandImage) -> Option<Bytes> {
        self.pngs.lock().get(&image)?.get()?.clone()
    }

    /// `None` without a logo.
    pub fn paper_logo(&self) -> Option<&PaperLogo> {
        let draw = || {
            let fitted = logo::fit(logo::visible_on(self.logo()?, Color::WHITE), 600, 168);
            let (width, height) = fitted.dimensions();
            let opaque = logo::centered(&fitted, Color::WHITE, width, height);
            let png = logo::encode(&opaque)?.into();
            let mut encoder = ZlibEncoder::new(Vec::new(), Compression::default());
            encoder.write_all(DynamicImage::from(opaque).into_rgb8().as_raw()).ok()?;
            Some(PaperLogo { width, height, png, samples: encoder.finish().ok()?.into() })
        };
        self.on_paper.get_or_init(draw).as_ref()
    }

    fn logo(&self) -> Option<RgbaImage> {
        logo::decode(&self.record.as_ref()?.logo)
    }

    fn draw_once(
        &self,
        image: BrandImage,
        draw: impl FnOnce() -> Option<RgbaImage>,
    ) -> Option<Bytes> {
        let cell = Arc::clone(self.pngs.lock().entry(image).or_default());
        cell.get_or_init(|| logo::encode(&draw()?).map(Bytes::from)).clone()
    }
}

#[cfg(test)]
mod tests;

//! Any logo fits into the catalog, and can be seen on any background.

use boxoffice_cluster_config::site::Site;
use boxoffice_ledger::model::brand::LOGO_BYTES_MAX;
use image::Rgba;

use super::*;

const RED: Color = Color([220, 20, 40]);
const YELLOW: Color = Color([255, 230, 0]);

/// A mark and a word of 20 x 20 pixels each, with a gap and margins that are transparent.
fn upload(mark: Color, word: Color) -> Vec<u8> {
    let pixels = RgbaImage::from_fn(90, 50, |x, y| match (x, y) {
        (10..30, 5..25) => logo::pixel_of(mark),
        (50..70, 5..25) => logo::pixel_of(word),
        _ => Rgba([0; 4]),
    });
    logo::encode(&pixels).unwrap()
}

/// The contrast between the word and the gap.
fn contrast(png: &[u8], ground: Color) -> f32 {
    let drawn = logo::decode(png).unwrap();
    let [word, gap] = [8, 5].map(|tenths| {
        let [red, green, blue, alpha] =
            drawn.get_pixel(drawn.width() * tenths / 10, drawn.height() / 2).0;
        ground.mix(Color([red, green, blue]), alpha)
    });
    word.contrast(gap)
}

#[test]
fn black_white_and_mixed_logos_are_visible_on_every_background() {
    for word in [Color::BLACK, Color::WHITE, YELLOW] {
        for mark in [word, RED] {
            for ground in [Color::WHITE, Color::DARK_PAPER, Color([128; 3]), YELLOW, RED] {
                let logo = logo::normalize(&upload(mark, word)).unwrap();
                let record = BrandRecord { color: Some(ground.0), logo, name: None };
                let brand = Brand::new(Arc::new(record));
                for png in [brand.logo_png(ground, 60, 20), brand.icon_png(40)] {
                    assert!(contrast(&png.unwrap(), ground) >= 2.0, "{mark} {word} on {ground}");
                }
            }
        }
    }
}

#[test]
fn a_visible_logo_loses_only_its_margins() {
    let stored = logo::decode(&logo::normalize(&upload(RED, Color::BLACK)).unwrap()).unwrap();
    assert_eq!(stored.dimensions(), (60, 20));
    assert_eq!(logo::visible_on(stored.clone(), Color::WHITE), stored);
}

#[test]
fn noise_fits_into_the_catalog_and_a_blank_image_is_no_logo() {
    let mut noise = RgbaImage::new(200, 100);
    blake3::Hasher::new().finalize_xof().fill(&mut noise);
    let file = logo::encode(&noise).unwrap();
    assert!(file.len() > LOGO_BYTES_MAX);
    assert!(logo::normalize(&file).unwrap().len() <= LOGO_BYTES_MAX);

    for blank in [0, u8::MAX] {
        let file = logo::encode(&RgbaImage::from_pixel(9, 9, Rgba([blank; 4]))).unwrap();
        assert_eq!(logo::normalize(&file), None);
    }
}

#[test]
fn the_name_replaces_the_setting_and_outdates_cached_pages() {
    let settings = Site { name: "Arena".into(), ..Site::default() };
    let views = [None, Some("Globe"), Some("Rose")].map(|name| {
        let record = BrandRecord { name: name.map(str::to_owned), ..BrandRecord::default() };
        Brand::new(Arc::new(record)).view().clone()
    });
    assert_eq!(views.each_ref().map(|view| view.site(&settings).name), ["Arena", "Globe", "Rose"]);
    assert!(views[0].version != views[1].version && views[1].version != views[2].version);
}

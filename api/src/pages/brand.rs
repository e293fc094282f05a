//! The brand in pages: a style sheet, logos, icons and a manifest below `/static/brand-{version}/`.
//! Like the other static files, they are cached for good, unless the node has another version.

use axum::http::{HeaderValue, header};
use axum::response::Response;
use boxoffice_cluster_config::site::Site;
use serde::Serialize;
use serde_json::json;

use crate::backend::{BrandImage, BrandView};
use crate::color::{Color, Shades};
use crate::endpoint::response::{HttpResult, with_media_type};
use crate::http::error::HttpProblem;
use crate::http::headers;
use crate::state::AppState;

/// The start of the paths of all these files.
pub const PREFIX: &str = "/static/brand-";

/// The logo for light and for dark mode.
#[derive(Serialize)]
pub struct LogoUrls {
    pub light: String,
    pub dark: String,
}

impl BrandView {
    pub(crate) fn is_set(&self) -> bool {
        self.name.is_some() || self.has_logo || self.color.is_some()
    }

    pub(crate) fn url(&self, file: &str) -> String {
        format!("{PREFIX}{:016x}/{file}", self.version)
    }

    pub(crate) fn logo(&self) -> Option<LogoUrls> {
        self.has_logo
            .then(|| LogoUrls { light: self.url("logo.png"), dark: self.url("logo-dark.png") })
    }

    /// The URLs that the service worker stores.
    pub(crate) fn offline_files(&self) -> Vec<String> {
        let logos = ["logo.png", "logo-dark.png"].into_iter().filter(|_| self.has_logo);
        logos.chain(self.color.map(|_| "colors.css")).map(|file| self.url(file)).collect()
    }
}

/// The response to a GET of a path that starts with [`PREFIX`].
pub async fn respond(app: &AppState, path: &str) -> HttpResult<Response> {
    let brand = app.backend.local_brand();
    let file = path.rsplit('/').next().unwrap_or_default();
    let mut response = match file {
        "colors.css" => {
            with_media_type("text/css; charset=utf-8", brand.color.map(styles).unwrap_or_default())
        }
        "manifest.json" => {
            with_media_type("application/manifest+json", manifest(&brand, &app.config.site))
        }
        _ => {
            let image = image(file).ok_or_else(|| HttpProblem::not_found("file"))?;
            with_media_type("image/png", app.backend.brand_image(image).await?)
        }
    };
    // The brand can change while an image is drawn.
    let caching = if path != brand.url(file) || brand != app.backend.local_brand() {
        HeaderValue::from_static("no-store")
    } else if file == "manifest.json" {
        // It may have the name from the settings, which the version does not cover.
        HeaderValue::from_static("public, max-age=86400")
    } else {
        headers::CACHE_FOREVER
    };
    response.headers_mut().insert(header::CACHE_CONTROL, caching);
    Ok(response)
}

fn image(file: &str) -> Option<BrandImage> {
    let logo = |ground| BrandImage::Logo { ground, width: 480, height: 120 };
    Some(match file {
        "logo.png" => logo(Color::WHITE),
        "logo-dark.png" => logo(Color::DARK_PAPER),
        "icon-64.png" => BrandImage::Icon { side: 64 },
        "icon-192.png" => BrandImage::Icon { side: 192 },
        "icon-512.png" => BrandImage::Icon { side: 512 },
        _ => return None,
    })
}

fn styles(color: Color) -> String {
    let [light, dark] = [Color::WHITE, Color::DARK_PAPER].map(|ground| {
        let Shades { fill, text, line } = color.on(ground);
        format!(":root {{ --brand: {fill}; --on-brand: {text}; --brand-line: {line}; }}")
    });
    format!("{light}\n@media screen and (prefers-color-scheme: dark) {{ {dark} }}\n")
}

fn manifest(brand: &BrandView, settings: &Site) -> String {
    let icons = [192, 512].map(|side| {
        let src = brand.url(&format!("icon-{side}.png"));
        json!({"src": src, "sizes": format!("{side}x{side}"), "type": "image/png"})
    });
    let color = brand.color.unwrap_or(Color::WHITE).to_string();
    // On iOS, a standalone app would have its own storage, without the saved tickets.
    json!({
        "name": brand.site(settings).name,
        "start_url": "/",
        "display": "browser",
        "theme_color": color,
        "icons": icons,
    })
    .to_string()
}

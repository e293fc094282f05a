//! The name, the logo and the colour of the house.

use axum::extract::State;
use boxoffice_ledger::model::brand::BRAND_NAME_CHARS_MAX;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::backend::{BrandInput, BrandView, Context, WriteContext};
use crate::color::Color;
use crate::endpoint::extract::Json;
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{ADMIN, NO_SCOPE, PUBLIC, Routes};
use crate::http::check::Check;
use crate::http::json::{clearable, nullable};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;

pub fn routes(routes: &mut Routes) {
    routes
        .get("/brand", PUBLIC, NO_SCOPE, show)
        .summary("getBrand", "Retrieve the name, the logo and the colour")
        .response(200, "The brand.")
        .read();
    routes
        .patch("/brand", ADMIN, NO_SCOPE, change)
        .summary("changeBrand", "Update the name, the logo and the colour")
        .description(
            "They appear in the shop, on its icon and the waiting page, in e-mails and on \
             tickets. A field that is left out stays as it is, and `null` removes it.",
        )
        .request(json!({"name": "Arena", "color": "#c8102e"}))
        .response(200, "The brand.")
        .written();
}

async fn show(State(app): State<App>, pages: PageReader, cx: Context) -> JsonResult<BrandOut> {
    let render = async {
        let found = app.backend.read_brand(cx).await?;
        Ok(JsonResponse::read(&found, BrandOut::new(&found.value)))
    };
    pages.json(Source::Catalog, Key::file("brand"), render).await
}

async fn change(
    State(app): State<App>,
    write: WriteContext,
    Json(body): Json<BrandBody>,
) -> JsonResult<BrandOut> {
    let mut check = Check::default();
    let name = body.name.map(|text| Some(check.line("/name", &text?, BRAND_NAME_CHARS_MAX)));
    let color = body.color.map(|text| {
        text?.parse::<Color>().map_err(|why| check.add_problem("/color", "invalid", why)).ok()
    });
    let logo = body.logo.map(|text| check.id("/logo", &text?));
    check.done()?;
    let done = app.backend.change_brand(write, BrandInput { name, color, logo }).await?;
    Ok(JsonResponse::written(&done, BrandOut::new(&done.value)))
}

/// A change of the name, the logo or the colour.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct BrandBody {
    /// What the house is called. It takes the place of the setting `site.name`.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, length(min = 1, max = BRAND_NAME_CHARS_MAX))]
    name: Option<Option<String>>,
    /// Any colour, as `#rrggbb`. Text on it is black or white, whichever is easier to read.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable, pattern("^#[0-9A-Fa-f]{6}$"))]
    color: Option<Option<String>>,
    /// The id of an image from POST /media, ideally a PNG with a transparent background. Its
    /// margins are cut off, and it is scaled down to at most 720 x 360 pixels and 44 KiB.
    #[serde(default, deserialize_with = "nullable")]
    #[schemars(transform = clearable)]
    logo: Option<Option<String>>,
}

/// The name, the logo and the colour of the house.
#[derive(Serialize, JsonSchema)]
struct BrandOut {
    #[schemars(extend("const" = "brand"))]
    object: &'static str,
    /// What the house is called. If absent, the setting `site.name` applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// As `#rrggbb`.
    #[serde(skip_serializing_if = "Option::is_none")]
    color: Option<String>,
    /// The path of the logo as a PNG for light backgrounds. It changes with the brand.
    #[serde(skip_serializing_if = "Option::is_none")]
    logo_url: Option<String>,
    /// The same for dark backgrounds.
    #[serde(skip_serializing_if = "Option::is_none")]
    dark_logo_url: Option<String>,
}

impl BrandOut {
    fn new(brand: &BrandView) -> Self {
        Self {
            object: "brand",
            name: brand.name.as_deref().map(str::to_owned),
            color: brand.color.map(|color| color.to_string()),
            logo_url: brand.has_logo.then(|| brand.url("logo.png")),
            dark_logo_url: brand.has_logo.then(|| brand.url("logo-dark.png")),
        }
    }
}

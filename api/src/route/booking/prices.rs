//! The current prices of an event, and their history. `price_policy` sets the rules by which they
//! change.

use axum::extract::State;
use boxoffice_ledger::ids::EventId;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{Policy, Trail};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::backend::{Context, PricePosition, PricesView, Revision, SaleStage};
use crate::endpoint::extract::{Number, Paging, Path, Query};
use crate::endpoint::response::{JsonResponse, JsonResult};
use crate::endpoint::{NO_SCOPE, PUBLIC, Routes};
use crate::http::json::{
    self, ListOut, MoneyOut, Named, PriceChangeOut, PricePolicyOut, Rfc3339, Text, TierOutlookOut,
    money,
};
use crate::pages::page_cache::Key;
use crate::pages::page_response::{PageReader, Source};
use crate::state::App;
use crate::wire::{CurrencyCode, decimals};

pub fn routes(routes: &mut Routes) {
    routes
        .get("/event/{id}/price", PUBLIC, NO_SCOPE, show)
        .summary("getPrices", "Retrieve the prices of an event")
        .description(
            "For each price level: the current price, the price policy, and the lowest and highest \
             price that it allows. Prices are public as soon as the event is published, and are \
             the same for every caller. Holds keep the price at which they were created.",
        )
        .response(200, "The prices.")
        .read();
    routes
        .get("/event/{id}/price/history", PUBLIC, NO_SCOPE, history)
        .summary("listPriceChanges", "List the price changes of an event")
        .description(
            "Each change includes the inputs of its calculation, so that anyone can verify it. \
             Changes are ordered by level, then oldest first. The last 2,000 changes of each level \
             are kept. `history_from` in the prices is the state before them, and GET /changes has \
             older changes.",
        )
        .response(200, "A page of changes.")
        .read()
        .paged();
}

async fn show(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(event): Path<EventId>,
) -> JsonResult<PricesOut<'static>> {
    let render = async {
        let found = app.backend.prices(cx, event).await?;
        Ok(JsonResponse::read(&found, PricesOut::new(&found.value)).cacheable())
    };
    pages.json(Source::Sale(event), Key::event(("prices", event)), render).await
}

#[derive(Deserialize, JsonSchema)]
struct HistoryQuery {
    /// Filter by price level, given by its index.
    level: Option<Number<u16>>,
}

async fn history(
    State(app): State<App>,
    pages: PageReader,
    cx: Context,
    Path(event): Path<EventId>,
    Query(query): Query<HistoryQuery>,
    paging: Paging,
) -> JsonResult<ListOut<PriceChangeOut>> {
    let level = query.level.map(|level| LevelIndex(level.0));
    let after = paging.position(parse_cursor)?;
    let render = async {
        let found = app.backend.price_history(cx, event, level, after, paging.limit).await?;
        let data = found
            .value
            .changes
            .iter()
            .map(|(level, change)| PriceChangeOut::new(*level, change, found.value.currency))
            .collect();
        let next = found.value.next.map(|(level, version)| format!("price-{}-{version}", level.0));
        Ok(JsonResponse::read(&found, json::list(data, next.clone()))
            .next_page(&paging, next.as_deref()))
    };
    let key = Key::query(("price history", event, level, after, paging.limit));
    pages.json(Source::Sale(event), key, render).await
}

fn parse_cursor(text: &str) -> Option<PricePosition> {
    let (level, version) = text.strip_prefix("price-")?.split_once('-')?;
    Some((LevelIndex(level.parse().ok()?), version.parse().ok()?))
}

/// The prices of an event.
#[derive(Serialize, JsonSchema)]
pub struct PricesOut<'a> {
    #[schemars(extend("const" = "prices"))]
    object: &'static str,
    event: Text<EventId>,
    sale: Named<SaleStage>,
    /// Currency of all amounts, including those in policies.
    currency: Text<CurrencyCode>,
    /// Decimal places of the currency.
    decimals: u32,
    levels: Vec<LevelPriceOut<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revision: Option<Text<Revision>>,
}

/// The price of a level.
#[derive(Serialize, JsonSchema)]
struct LevelPriceOut<'a> {
    level: u16,
    name: &'a str,
    price: MoneyOut,
    /// What staff last set, before any policy moved it. It is the base of a `scarcity` policy.
    /// With `tiers`, it is the price of the current tier, which only a new `policy` changes.
    entered_price: MoneyOut,
    /// `entered_price`, or with `tiers` the highest. A bundle's default weights use it.
    regular_price: MoneyOut,
    /// Increases with each change, from 0.
    version: u32,
    /// Lowest price that the policy allows.
    floor: MoneyOut,
    /// Highest price that the policy allows.
    ceiling: MoneyOut,
    policy: PricePolicyOut,
    /// Index of the current tier, from 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    tier: Option<u16>,
    #[serde(flatten)]
    outlook: TierOutlookOut,
    taken: u32,
    free: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    changed_at: Option<Rfc3339>,
    /// The next step is not before this time.
    #[serde(skip_serializing_if = "Option::is_none")]
    next_step_at: Option<Rfc3339>,
    /// The state before the oldest change in the history.
    history_from: TrailOut,
}

#[derive(Serialize, JsonSchema)]
struct TrailOut {
    version: u32,
    price: u64,
    policy: PricePolicyOut,
}

impl<'a> PricesOut<'a> {
    pub fn new(view: &'a PricesView) -> Self {
        let trail = |trail: &Trail| TrailOut {
            version: trail.version,
            price: trail.price,
            policy: PricePolicyOut::new(&trail.policy),
        };
        let amount = |amount| money(amount, view.currency);
        let levels = view.levels.iter().map(|(name, level)| LevelPriceOut {
            level: level.level.0,
            name,
            price: amount(level.price),
            entered_price: amount(level.entered_price),
            regular_price: amount(level.policy.regular_price(level.entered_price)),
            version: level.version,
            floor: amount(level.bounds.min),
            ceiling: amount(level.bounds.max),
            policy: PricePolicyOut::new(&level.policy),
            tier: matches!(level.policy, Policy::Tiers(_)).then_some(level.tier),
            outlook: TierOutlookOut::new(Some(&level.outlook)),
            taken: level.taken,
            free: level.free,
            changed_at: level.changed_at.map(Rfc3339),
            next_step_at: level.next_step_at.map(Rfc3339),
            history_from: trail(&level.root),
        });
        let event = Text(view.event);
        let currency = Text(CurrencyCode(view.currency));
        let decimals = decimals(view.currency);
        Self {
            object: "prices",
            event,
            sale: Named(view.stage),
            currency,
            decimals,
            levels: levels.collect(),
            revision: None,
        }
    }

    /// Adds the revision that wrote the prices.
    pub fn at(mut self, revision: Revision) -> Self {
        self.revision = Some(Text(revision));
        self
    }
}

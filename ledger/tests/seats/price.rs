//! Prices that change, as text.
//!
//! Policies: `fixed`, `tiers:5=5000,3=6000,rest=7000`,
//! `demand:0s=0,100s=10000/floor=100/ceiling=200/step=10/every=10/gain=10000/band=2000` (missing
//! parts are as in [`demand`]), `scarcity:base=4000/floor=2000/ceiling=8000/unit=100/0s=0,9d=500`
//! (see [`scarcity`]). A tier can have a name and an end: `Early/5/100s=5000`, `100s=5000`.
//!
//! Commands: `reprice 0 [version=N] [from=N]` (default: the current version and price),
//! `policy 0 fixed [price=N] [reason=because]`,
//! `dates v=1 start=90d [end=80d] [undated] [moved=10s:20s+30s:40s]`.
//!
//! Queries: `ends 0` (the times of the tiers), `entered 0` (the price that staff entered, and that
//! of a copy), `left 0` (the places that the tiers have left, and what the public sees).

use boxoffice_ledger::command::SeatCommand;
use boxoffice_ledger::ids::{EventId, Request};
use boxoffice_ledger::machine::Machine;
use boxoffice_ledger::model::plan::LevelIndex;
use boxoffice_ledger::model::pricing::{
    CurvePoint, Demand, Policy, PriceCause, PriceChange, PriceRange, SaleDates, Scarcity, Tier,
    TierLeft, default_unit,
};
use boxoffice_ledger::seats::{EventSale, PriceView, SeatLedger};
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::render;
use crate::script::{Words, moment, repeated};

/// The target is to sell everything within 1,000 seconds. The gain is 1.
pub fn demand() -> Demand {
    Demand {
        curve: vec![
            CurvePoint { at: moment("0s"), sold_bps: 0 },
            CurvePoint { at: moment("1000s"), sold_bps: 10_000 },
        ],
        floor: 4000,
        ceiling: 6000,
        step_max: 500,
        interval: Millis::from_secs(10),
        gain_bps: 10_000,
        band_bps: 2000,
        unit: 1,
    }
}

pub fn policy(text: &str) -> Policy {
    let (kind, rest) = text.split_once(':').unwrap_or((text, ""));
    match kind {
        "fixed" => Policy::Fixed,
        "tiers" => Policy::Tiers(rest.split(',').map(tier).collect()),
        "scarcity" => Policy::Scarcity(scarcity(rest)),
        "demand" => {
            let mut demand = demand();
            for part in rest.split('/').filter(|part| !part.is_empty()) {
                let (name, value) = part.split_once('=').unwrap();
                match name {
                    "floor" => demand.floor = value.parse().unwrap(),
                    "ceiling" => demand.ceiling = value.parse().unwrap(),
                    "step" => demand.step_max = value.parse().unwrap(),
                    "every" => demand.interval = Millis::from_secs(value.parse().unwrap()),
                    "gain" => demand.gain_bps = value.parse().unwrap(),
                    "unit" => demand.unit = value.parse().unwrap(),
                    "band" => demand.band_bps = value.parse().unwrap(),
                    _ => demand.curve = part.split(',').map(point).collect(),
                }
            }
            Policy::Demand(demand)
        }
        other => panic!("no such policy: {other}"),
    }
}

fn tier(text: &str) -> Tier {
    let (parts, price) = text.split_once('=').unwrap();
    let mut tier = Tier::new(0, price.parse().unwrap());
    for part in parts.split('/').filter(|part| *part != "rest") {
        match part.parse() {
            Ok(places) => tier.places = places,
            Err(_) if part.starts_with(char::is_numeric) => tier.until = Some(moment(part)),
            Err(_) => tier.name = Some(repeated(part)),
        }
    }
    tier
}

/// Without parts, it is the default policy for a price of 40 and a ceiling of 80.
pub fn scarcity(text: &str) -> Scarcity {
    let text = text.replace('/', " ");
    let words = Words::of(&text);
    let base = words.number("base").unwrap_or(4000);
    let floor = words.number("floor");
    let ceiling = words.number("ceiling").unwrap_or(8000);
    let curve = text.split(' ').filter(|part| part.starts_with(char::is_numeric));
    Scarcity {
        base,
        floor,
        ceiling,
        unit: words.number("unit").unwrap_or(default_unit(floor.unwrap_or(base), ceiling)),
        curve: curve.flat_map(|curve| curve.split(',')).map(point).collect(),
    }
}

fn point(text: &str) -> CurvePoint {
    let (at, sold) = text.split_once('=').unwrap();
    CurvePoint { at: moment(at), sold_bps: sold.parse().unwrap() }
}

pub fn level(text: &str) -> LevelIndex {
    LevelIndex(text.parse().unwrap())
}

pub fn command(sale: &EventSale, words: &Words<'_>, request: Request) -> SeatCommand {
    if words.plain[0] == "dates" {
        return set_dates(words);
    }
    let event = words.event();
    let level = level(words.plain[1]);
    if words.plain[0] == "policy" {
        let text = words.plain.get(2).map_or_else(|| words.get("is").unwrap(), |text| *text);
        let reason = words.get("reason").map_or_else(|| "because".into(), repeated);
        let price = words.number("price");
        return SeatCommand::SetPolicy {
            request,
            event,
            level,
            policy: policy(text),
            reason,
            price,
        };
    }

    let now = sale.price_view(level).map_or((0, 0), |view| (view.version, view.price));
    let version = words.number("version").map_or(now.0, |version| version as u32);
    SeatCommand::Reprice { event, level, version, from: words.number("from").unwrap_or(now.1) }
}

pub fn set_dates(words: &Words<'_>) -> SeatCommand {
    let start = moment(words.get("start").unwrap());
    let is_undated = words.has("undated");
    let dates = SaleDates {
        version: words.number("v").unwrap(),
        start,
        zone: "UTC".into(),
        is_undated,
        sales_end: (!is_undated).then(|| words.get("end").map_or(start, moment)),
    };
    let moves = words.get("moved").unwrap_or_default().split_terminator('+');
    let moved = moves
        .map(|text| text.split_once(':').unwrap())
        .map(|(old, new)| (moment(old), moment(new)));
    SeatCommand::SetDates { event: words.event(), dates, moved: moved.collect() }
}

/// What the worker would propose first at this time.
pub fn due_step(ledger: &SeatLedger, event: EventId, now: Timestamp) -> Option<SeatCommand> {
    let due =
        ledger.event(event)?.due_steps(now, ledger.feature_level()).find(|due| due.at <= now)?;
    Some(SeatCommand::Reprice { event, level: due.level, version: due.version, from: due.from })
}

pub fn tier_ends(view: &PriceView) -> String {
    let Policy::Tiers(tiers) = &view.policy else { return "nothing".into() };
    tiers.iter().filter_map(|tier| tier.until).map(render::time).collect::<Vec<_>>().join(" ")
}

pub fn left(sale: &EventSale, level: LevelIndex) -> String {
    let outlook = sale.price_view(level).unwrap().outlook;
    let tiers = outlook.remaining.iter().map(|TierLeft { places, price }| {
        places.map_or(format!("rest={price} "), |places| format!("{places}={price} "))
    });
    let summary = sale.summary();
    assert_eq!(outlook.opening_price.unwrap_or(sale.prices()[0]), summary.prices[0]);
    format!("{}public={}", tiers.collect::<String>(), summary.from_price.unwrap_or(0))
}

/// The price of a level's place after so many others of one hold.
pub fn of_place(view: &PriceView, before: u32) -> u64 {
    let tiers = view.outlook.remaining.iter();
    let mut places =
        tiers.flat_map(|tier| (0..tier.places.unwrap_or(u32::MAX)).map(|_| tier.price));
    places.nth(before as usize).unwrap_or(view.price)
}

pub fn entered(sale: &EventSale, level: LevelIndex) -> String {
    let copied = sale.current_terms().prices[usize::from(level.0)];
    format!("{} copy={copied}", sale.price_view(level).unwrap().entered_price)
}

/// A level's price, its bounds, and its taken places.
pub fn view(view: &PriceView) -> String {
    let tier = if view.policy.into_str() == "tiers" {
        format!(" tier={}", view.tier)
    } else {
        String::new()
    };
    let PriceRange { min: low, max: high } = view.bounds;
    format!(
        "{} {} version={} bounds={low}-{high}{tier} taken={} free={}",
        view.policy.into_str(),
        view.price,
        view.version,
        view.taken,
        view.free
    )
}

/// The changes of a level's price that are still kept.
pub fn history(sale: &EventSale, level: LevelIndex) -> String {
    sale.price_changes(level, 0, usize::MAX).iter().map(change).collect::<Vec<_>>().join("; ")
}

pub fn change(change: &PriceChange) -> String {
    let why = match &change.cause {
        PriceCause::Demand(inputs) => {
            let sold = inputs.sold;
            let held = inputs.held;
            format!(
                "sold={sold}-{} held={held} smooth={} of={}",
                inputs.sold_before,
                inputs.smooth(),
                inputs.capacity
            )
        }
        PriceCause::TierExhausted { tier, taken } => format!("exhausted tier={tier} taken={taken}"),
        PriceCause::TierReopened { tier, taken } => format!("reopened tier={tier} taken={taken}"),
        PriceCause::TierEnded { tier, taken } => format!("ended tier={tier} taken={taken}"),
        PriceCause::Rescheduled { .. } => "rescheduled".into(),
        PriceCause::Scarcity => {
            let inputs = change.scarcity.unwrap();
            format!("sold={} of={}", inputs.sold, inputs.capacity)
        }
        PriceCause::Policy { policy, taken, reason, .. } => {
            format!("{} taken={taken} {reason}", policy.into_str())
        }
    };
    format!("{} {}: {}->{} {why}", change.version, render::time(change.at), change.from, change.to)
}

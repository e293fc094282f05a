//! Price calculations: known steps, and properties that hold for all inputs.

use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use proptest::prelude::*;

use super::*;

const START: u64 = 1_790_000_000_000_000;

fn seconds(after: u64) -> Timestamp {
    Timestamp(START + after * 1_000_000)
}

/// The curve rises from 0 to 100 % in 1,000 seconds, and the gain is 1.
fn demand() -> Demand {
    Demand {
        curve: vec![
            CurvePoint { at: seconds(0), sold_bps: 0 },
            CurvePoint { at: seconds(1000), sold_bps: 10_000 },
        ],
        floor: 4000,
        ceiling: 9000,
        step_max: 500,
        interval: Millis::from_secs(10),
        gain_bps: 10_000,
        band_bps: 2000,
        unit: 1,
    }
}

fn inputs(sold: u32, held: u32) -> Inputs {
    Inputs {
        capacity: 1000,
        sold,
        sold_before: 0,
        since: seconds(0),
        held,
        smoothed_held_before: 0,
        carry: 0,
    }
}

fn scarcity() -> Scarcity {
    Scarcity { base: 4000, floor: None, ceiling: 8000, unit: 100, curve: Vec::new() }
}

fn days(after: u64) -> Timestamp {
    seconds(after * 86_400)
}

/// 500 places are on sale for 90 days.
fn sold_on(day: u64, sold: u32) -> ScarcityInputs {
    ScarcityInputs {
        capacity: 500,
        sold,
        clock: days(day),
        progress: SaleProgress::opening(days(0)),
        ends_at: Some(days(90)),
    }
}

fn sale(price: u64, capacity: u32) -> SimulatedSale {
    SimulatedSale { price, capacity, opens_at: days(0), ends_at: Some(days(90)) }
}

fn early_until(day: u64, late_price: u64) -> Policy {
    let early = Tier { until: Some(days(day)), ..Tier::new(0, 4000) };
    Policy::Tiers(vec![early, Tier::new(0, late_price)])
}

#[test]
fn a_curve_is_straight_between_its_points() {
    let mut demand = demand();
    demand.curve.insert(1, CurvePoint { at: seconds(400), sold_bps: 5000 });
    let targets: Vec<u64> =
        [0, 100, 400, 700, 1000, 9000].map(|after| demand.target(seconds(after))).to_vec();
    assert_eq!(targets, [0, 125_000, 500_000, 750_000, 1_000_000, 1_000_000]);
    assert_eq!(demand.target(Timestamp(0)), 0);
    assert_eq!(Demand { curve: Vec::new(), ..demand }.target(seconds(5)), 0);
}

#[test]
fn known_steps() {
    let step = |price, after, inputs: &Inputs| demand().step(price, seconds(after), inputs).price;
    // On the curve; 5 % ahead; 50 % ahead, limited to 20 % by the band and to 500 by the largest
    // step; behind; far behind.
    assert_eq!(step(5000, 100, &inputs(100, 0)), 5000);
    assert_eq!(step(5000, 100, &inputs(150, 0)), 5250);
    assert_eq!(step(5000, 100, &inputs(600, 0)), 5500);
    assert_eq!(step(5000, 100, &inputs(60, 0)), 4800);
    assert_eq!(step(5000, 900, &inputs(100, 0)), 4500);

    // The price stays within floor and ceiling.
    assert_eq!((step(8900, 100, &inputs(600, 0)), step(4100, 900, &inputs(0, 0))), (9000, 4000));
    // A quarter of the held places counts at once.
    assert_eq!(step(5000, 100, &inputs(100, 40)), 5050);
    // Ahead of the curve without sales since the previous step: no rise. Behind the curve, the
    // price falls anyway.
    let idle = |sold| Inputs { sold_before: sold, ..inputs(sold, 0) };
    assert_eq!((step(5000, 100, &idle(300)), step(5000, 100, &idle(60))), (5000, 4800));
    // No places on sale.
    assert_eq!(step(5000, 100, &Inputs { capacity: 0, ..inputs(600, 9) }), 5000);
}

#[test]
fn held_places_count_gradually() {
    let mut smoothed_held_before = 0;
    let smooth: Vec<u64> = (0..5)
        .map(|round| {
            let inputs = Inputs {
                held: if round < 3 { 8 } else { 0 },
                smoothed_held_before,
                ..inputs(0, 0)
            };
            smoothed_held_before = inputs.smooth();
            smoothed_held_before
        })
        .collect();
    assert_eq!(smooth, [2000, 3500, 4625, 3468, 2601]);
}

#[test]
fn tiers_are_taken_in_order() {
    let start = &TierStart::default();
    let tiers = [Tier::new(10, 1), Tier::new(5, 2), Tier::new(0, 3)];
    assert_eq!(
        [0, 9, 10, 14, 15, u32::MAX].map(|taken| tier_of(&tiers, start, taken)),
        [0, 0, 1, 1, 2, 2]
    );
    assert_eq!((tier_of(&tiers[..2], start, 99), tier_of(&[], start, 5)), (1, 0));
    assert_eq!(tier_of(&[Tier::new(u32::MAX, 1), Tier::new(u32::MAX, 2)], start, u32::MAX), 1);
}

#[test]
fn faults_have_a_pointer() {
    let pointer = |policy: Policy| policy.invalid_field(Some(5000)).map(|field| field.pointer);
    let of = |change: fn(&mut Demand)| {
        let mut demand = demand();
        change(&mut demand);
        pointer(Policy::Demand(demand)).unwrap_or_default()
    };
    let tiers = |tiers: &[(u32, u64)]| {
        pointer(Policy::Tiers(
            tiers.iter().map(|&(places, price)| Tier::new(places, price)).collect(),
        ))
        .unwrap_or_default()
    };
    assert_eq!((pointer(Policy::Fixed), pointer(Policy::Demand(demand()))), (None, None));
    assert_eq!(of(|demand| demand.floor = 0), "/floor");
    assert_eq!(of(|demand| demand.floor = 5001), "/floor");
    assert_eq!(of(|demand| demand.ceiling = 3999), "/ceiling");
    assert_eq!(of(|demand| demand.ceiling = u64::MAX), "/ceiling");
    assert_eq!(of(|demand| demand.unit = 501), "/unit");
    assert_eq!(of(|demand| demand.step_max = 0), "/step_max");
    assert_eq!(of(|demand| demand.interval = Millis(999)), "/interval_s");
    assert_eq!(of(|demand| demand.interval = Millis(u64::MAX)), "/interval_s");
    assert_eq!(of(|demand| demand.gain_bps = 0), "/gain_bps");
    assert_eq!(of(|demand| demand.band_bps = 10_001), "/band_bps");
    assert_eq!(of(|demand| demand.curve.clear()), "/curve");
    assert_eq!(of(|demand| demand.curve[1].sold_bps = 10_001), "/curve/1/sold_bps");
    assert_eq!(of(|demand| demand.curve[0].sold_bps = 10_000), "");
    assert_eq!(of(|demand| demand.curve.reverse()), "/curve/1/at");
    assert_eq!(
        of(|demand| demand.curve.push(CurvePoint { at: seconds(2000), sold_bps: 1 })),
        "/curve/2/sold_bps"
    );
    assert_eq!(tiers(&[]), "/tiers");
    assert_eq!(tiers(&[(0, 5000)]), "");
    assert_eq!(tiers(&[(5, 5000), (0, 6000)]), "");
    assert_eq!(tiers(&[(5, 4000), (0, 6000)]), "/tiers/0/price");
    assert_eq!(tiers(&[(5, 5000), (5, 6000)]), "/tiers/1/places");
    assert_eq!(tiers(&[(0, 5000), (0, 6000)]), "/tiers/0/places");
    assert_eq!(tiers(&[(5, 5000), (0, u64::MAX)]), "/tiers/1/price");

    let many = |policies: &[Policy]| {
        invalid_policies_field(policies, &[5000, 1]).map(|field| field.pointer)
    };
    assert_eq!(many(&[]), None);
    assert_eq!(many(&[Policy::Fixed]), Some(String::new()));
    assert_eq!(many(&[Policy::Fixed, Policy::Demand(demand())]), Some(String::from("/1/floor")));
}

/// The price changes of a level whose policy was replaced.
fn changes() -> Vec<PriceChange> {
    let tiers = Policy::Tiers(vec![Tier::new(10, 5300), Tier::new(0, 5600)]);
    let step = inputs(150, 0);
    let change = |version, after, from, to, cause| PriceChange {
        version,
        at: seconds(after),
        from,
        to,
        cause,
        scarcity: None,
        tier_start: None,
    };
    vec![
        change(1, 100, 5000, 5250, PriceCause::Demand(step)),
        change(
            2,
            110,
            5250,
            5300,
            PriceCause::Policy { policy: tiers, taken: 9, reason: String::new(), price: None },
        ),
        change(3, 120, 5300, 5600, PriceCause::TierExhausted { tier: 1, taken: 12 }),
        change(4, 130, 5600, 5300, PriceCause::TierReopened { tier: 0, taken: 3 }),
    ]
}

fn walk(changes: &[PriceChange]) -> Result<Trail, String> {
    let mut trail = Trail { version: 0, price: 5000, policy: Policy::Demand(demand()) };
    changes.iter().try_for_each(|change| trail.check(change))?;
    Ok(trail)
}

#[test]
fn a_trail_explains_every_price() {
    assert_eq!(walk(&changes()).map(|trail| (trail.version, trail.price)), Ok((4, 5300)));
    type Corruption = fn(&mut PriceChange);
    let wrong: [(usize, Corruption); 8] = [
        (0, |change| change.to += 1),
        (0, |change| change.version = 7),
        (0, |change| change.from -= 1),
        (0, |change| change.at = seconds(9)),
        (0, |change| change.cause = PriceCause::TierReopened { tier: 0, taken: 0 }),
        (1, |change| change.to = 5250),
        (2, |change| change.cause = PriceCause::TierExhausted { tier: 1, taken: 9 }),
        (3, |change| change.cause = PriceCause::Demand(Inputs::default())),
    ];
    for (place, hurt) in wrong {
        let mut changes = changes();
        hurt(&mut changes[place]);
        assert!(walk(&changes).is_err(), "{place}");
    }
}

#[test]
fn a_simulation_follows_the_tiers_of_a_sale() {
    let point = |after, sold| SalePoint { at: seconds(after), sold, held: 0 };
    let tiers = Policy::Tiers(vec![Tier::new(10, 50), Tier::new(0, 80)]);
    let tiered = simulate(
        &tiers,
        &sale(50, 100),
        &[point(0, 0), point(1, 10), point(2, 15), point(3, 5)],
        0,
    );
    assert_eq!(
        (tiered.revenue, tiered.prices.iter().map(|one| one.price).collect::<Vec<_>>()),
        (10 * 50 + 5 * 80, vec![50, 80, 50])
    );
    assert_eq!(simulate(&tiers, &sale(50, 100), &[], 5), Simulation::default());

    let late = simulate(&tiers, &sale(50, 100), &[point(0, 15)], 100);
    assert_eq!((late.revenue, late.prices.len(), late.prices[0].price), (10 * 50 + 5 * 80, 1, 80));
}

#[test]
fn a_price_by_scarcity_is_round_unless_it_is_the_base_or_a_bound() {
    let odd = Scarcity { base: 3990, floor: Some(1950), ceiling: 7950, ..scarcity() };
    let prices = [(0, 0), (0, 5), (0, 10), (0, 499), (45, 0), (90, 499), (999, 0)]
        .map(|(day, sold)| odd.price(3990, &sold_on(day, sold)));
    assert_eq!(prices, [3990, 3990, 4100, 7950, 3000, 7950, 1950]);

    let bounds = [(4000, 8000), (400, 800), (4000, 4040), (20, 40)];
    assert_eq!(bounds.map(|(floor, ceiling)| default_unit(floor, ceiling)), [100, 50, 10, 1]);
}

#[test]
fn an_invalid_policy_by_scarcity_names_its_field() {
    let of = |change: fn(&mut Scarcity)| {
        let mut scarcity = scarcity();
        change(&mut scarcity);
        let invalid = Policy::Scarcity(scarcity).invalid_field(None);
        invalid.map(|field| field.pointer).unwrap_or_default()
    };
    assert_eq!(of(|scarcity| scarcity.ceiling = 4000), "");
    assert_eq!(of(|scarcity| scarcity.base = 0), "/type");
    assert_eq!(of(|scarcity| scarcity.ceiling = 3999), "/ceiling");
    assert_eq!(of(|scarcity| scarcity.ceiling = u64::MAX), "/ceiling");
    assert_eq!(of(|scarcity| scarcity.floor = Some(0)), "/floor");
    assert_eq!(of(|scarcity| scarcity.floor = Some(4001)), "/floor");
    assert_eq!(of(|scarcity| scarcity.unit = 0), "/unit");
    assert_eq!(of(|scarcity| scarcity.curve = demand().curve.repeat(2)), "/curve/2/at");
}

#[test]
fn a_preview_shows_a_slow_an_expected_and_a_popular_sale() {
    let ranges = |policy: Policy| {
        [Pace::Slow, Pace::Expected, Pace::Popular].map(|pace| {
            let course = pace.course(&policy, 500, days(0), days(90));
            let run = simulate(&policy, &sale(4000, 500), &course, 3000);
            let prices = || run.prices.iter().map(|one| one.price);
            (run.sold, prices().min().unwrap(), prices().max().unwrap())
        })
    };
    assert_eq!(
        ranges(Policy::Scarcity(scarcity())),
        [(250, 4000, 4000), (500, 4000, 8000), (500, 4000, 8000)]
    );
    assert_eq!(ranges(early_until(10, 5000))[0], (250, 4000, 5000));

    // An expected sale keeps the base until it reaches the 5 % that the plan keeps.
    let policy = Policy::Scarcity(scarcity());
    let course = Pace::Expected.course(&policy, 500, days(0), days(90));
    assert_eq!(simulate(&policy, &sale(4000, 500), &course, 3000).prices[1].sold, 476);
}

#[test]
fn a_preview_moves_the_price_during_a_presale() {
    let sale = SimulatedSale { opens_at: days(10), ..sale(4000, 500) };
    let point = |day, sold| SalePoint { at: days(day), sold, held: 0 };
    let policy = Policy::Scarcity(scarcity());
    let run = simulate(&policy, &sale, &[point(0, 0), point(5, 100)], 3000);
    assert_eq!(run.prices.last().unwrap().price, 5000);
}

/// A level switches to scarcity, and then to tiers whose time moves.
fn dated_changes() -> Vec<PriceChange> {
    let set = |policy| PriceCause::Policy { policy, taken: 0, reason: String::new(), price: None };
    let change = |version, day, from, to, cause| PriceChange {
        version,
        at: days(day),
        from,
        to,
        cause,
        scarcity: None,
        tier_start: None,
    };
    vec![
        PriceChange {
            scarcity: Some(sold_on(0, 50)),
            ..change(1, 0, 5000, 4400, set(Policy::Scarcity(scarcity())))
        },
        PriceChange {
            scarcity: Some(sold_on(45, 250)),
            ..change(2, 45, 4400, 6000, PriceCause::Scarcity)
        },
        change(3, 46, 6000, 4000, set(early_until(50, 5000))),
        change(4, 47, 4000, 4000, PriceCause::Rescheduled { policy: early_until(60, 5000) }),
        PriceChange {
            tier_start: Some(TierStart { tier: 1, taken: 250, sold: None }),
            ..change(5, 60, 4000, 5000, PriceCause::TierEnded { tier: 1, taken: 250 })
        },
    ]
}

#[test]
fn a_forged_change_by_scarcity_or_time_is_noticed() {
    assert_eq!(walk(&dated_changes()).map(|trail| trail.price), Ok(5000));
    type Forgery = fn(&mut PriceChange);
    let forgeries: &[(usize, Forgery)] = &[
        (0, |change| change.to = 4000),
        (0, |change| change.scarcity = None),
        (0, |change| change.cause = PriceCause::Scarcity),
        (1, |change| change.to += 100),
        (1, |change| change.scarcity = None),
        (1, |change| change.scarcity = Some(sold_on(45, 240))),
        (1, |change| change.scarcity = Some(sold_on(50, 250))),
        (1, |change| change.scarcity.as_mut().unwrap().ends_at = None),
        (1, |change| change.cause = PriceCause::Rescheduled { policy: early_until(60, 5000) }),
        (3, |change| change.to = 5000),
        (3, |change| change.cause = PriceCause::Rescheduled { policy: early_until(60, 9000) }),
        (3, |change| change.cause = PriceCause::Rescheduled { policy: Policy::Fixed }),
        (4, |change| change.to = 4000),
        (4, |change| change.at = days(59)),
        (4, |change| change.tier_start = None),
        (4, |change| change.tier_start = Some(TierStart { tier: 9, taken: 0, sold: None })),
        (4, |change| change.cause = PriceCause::TierReopened { tier: 0, taken: 0 }),
    ];
    for (number, &(place, forge)) in forgeries.iter().enumerate() {
        let mut changes = dated_changes();
        forge(&mut changes[place]);
        assert!(walk(&changes[..=place]).is_err(), "{number}");
    }
}

fn any_demand() -> impl Strategy<Value = Demand> {
    let curve = prop::collection::vec(
        (any::<u64>(), any::<u32>())
            .prop_map(|(at, sold_bps)| CurvePoint { at: Timestamp(at), sold_bps }),
        0..5,
    );
    (curve, any::<(u64, u64, u64, u64)>(), any::<(u32, u32, u64)>()).prop_map(
        |(curve, (floor, ceiling, step_max, interval), (gain, band, unit))| Demand {
            curve,
            floor,
            ceiling,
            step_max,
            interval: Millis(interval),
            gain_bps: gain,
            band_bps: band,
            unit,
        },
    )
}

fn any_inputs() -> impl Strategy<Value = Inputs> {
    any::<(u32, u32, u32, u64, u32, u64, i64)>().prop_map(
        |(capacity, sold, sold_before, since, held, smoothed_held_before, carry)| Inputs {
            capacity,
            sold,
            sold_before,
            since: Timestamp(since),
            held,
            smoothed_held_before,
            carry,
        },
    )
}

proptest! {
    #[test]
    fn a_price_by_scarcity_never_panics_or_exceeds_its_ceiling(
        (base, floor, ceiling, unit) in any::<(u64, Option<u64>, u64, u64)>(),
        (capacity, sold, current) in any::<(u32, u32, u64)>(),
        times in any::<[u64; 3]>(),
        elapsed_ppm in any::<u64>(),
    ) {
        let [clock, at, end] = times.map(Timestamp);
        let progress = SaleProgress { at, elapsed_ppm };
        let inputs = ScarcityInputs { capacity, sold, clock, progress, ends_at: Some(end) };
        let scarcity = Scarcity { base, floor, ceiling, unit, curve: Vec::new() };
        prop_assert!(scarcity.price(current, &inputs) <= ceiling);
    }

    #[test]
    fn the_share_of_time_that_has_passed_never_falls(
        changes in prop::collection::vec((0..40_u64, prop::option::of(0..400_u64)), 1..12),
    ) {
        let mut progress = SaleProgress::opening(days(0));
        let mut day = 0;
        for (wait, end) in changes {
            day += wait;
            let next = progress.advanced_to(days(day), end.map(days));
            prop_assert!((progress.elapsed_ppm..=PPM).contains(&next.elapsed_ppm));
            progress = next;
        }
    }

    #[test]
    fn a_step_never_panics(
        demand in any_demand(),
        inputs in any_inputs(),
        price in any::<u64>(),
        at in any::<u64>(),
    ) {
        let step = demand.step(price, Timestamp(at), &inputs);
        prop_assert!(step.share <= PPM && step.target <= PPM);
        let policy = Policy::Demand(demand);
        let _ = (policy.bounds(price), policy.opening_price(price));
        let trail_policy = policy.clone();
        let mut trail = Trail { version: u32::MAX, price, policy };
        let point = |at, sold, held| SalePoint { at: Timestamp(at), sold, held };
        let ends = [point(0, inputs.sold, inputs.held), point(at, 0, 9)];
        let sale = sale(price, inputs.capacity);
        prop_assert!(simulate(&trail_policy, &sale, &ends, 50).prices.len() <= 52);
        let change = PriceChange {
            version: 0,
            at: Timestamp(at),
            from: price,
            to: price,
            cause: PriceCause::Demand(inputs),
            scarcity: None,
            tier_start: None,
        };
        prop_assert!(trail.check(&change).is_err());
    }

    #[test]
    fn a_step_is_within_its_bounds_and_its_size(
        inputs in any_inputs(),
        price in 4000_u64..=9000,
        after in 0_u64..2000,
        step_max in 1_u64..2000,
        gain_bps in 1_u32..=super::demand::GAIN_MAX,
        unit in 1_u64..300,
    ) {
        let demand = Demand { step_max, gain_bps, unit, ..demand() };
        let step = demand.step(price, seconds(after), &inputs);
        prop_assert!((4000..=9000).contains(&step.price));
        prop_assert!(step.price.abs_diff(price) <= step_max);
        prop_assert!(step.price == price || step.price.is_multiple_of(unit));
        prop_assert!(step.carry.unsigned_abs() < unit);
        let scarcity = Policy::Scarcity(demand.to_scarcity(step.price));
        prop_assert_eq!(scarcity.invalid_field(Some(step.price)), None);
        // More sales never lower the price, and equal inputs give equal prices.
        let more = Inputs { sold: inputs.sold.saturating_add(1), ..inputs };
        prop_assert!(demand.step(price, seconds(after), &more).price >= step.price);
        prop_assert_eq!(demand.step(price, seconds(after), &inputs), step);
    }

    #[test]
    fn one_account_changes_the_share_by_at_most_its_weight(
        sold in 0_u32..900,
        held in 0_u32..90,
        smoothed_held_before in 0_u64..90_000,
    ) {
        let quiet = Inputs { held, smoothed_held_before, ..inputs(sold, 0) };
        let loud = Inputs { held: held + HELD_WEIGHT, ..quiet };
        prop_assert!(loud.share() - quiet.share() <= u64::from(HELD_WEIGHT) * PPM / 1000);
    }
}

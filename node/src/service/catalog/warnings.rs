//! Warnings about a stored event: deadlines, tiers and presale codes that leave buyers no time,
//! price policies that may cost the house money, and bundles that do not fit their dates.

use boxoffice_api::backend::{Context, Difference, Problem};
use boxoffice_ledger::command::{Deadline, Event, EventStatus};
use boxoffice_ledger::time::{Millis, Timestamp};

use crate::service::Service;
use crate::service::views::price_warnings::policy_warning;
use crate::service::views::sale_dates::tier_ends;

/// Each deadline with the code of its warning.
const DEADLINES: [(Deadline, &str); 4] = [
    (Deadline::Sale, "no_time_for_sale"),
    (Deadline::Transfers, "no_time_for_transfers"),
    (Deadline::Refunds, "no_time_for_refunds"),
    (Deadline::Exchanges, "no_time_for_exchanges"),
];

/// The least time in which a bundle's first date can sell the seats that come back.
const SINGLE_SALE_MIN: Millis = Millis::from_mins(24 * 60);

impl Service {
    /// `old` is the event before the change. The change is stored, so codes are left out if the
    /// event's group does not respond.
    pub(super) async fn event_warnings(
        &self,
        cx: Context,
        old: Option<&Event>,
        new: &Event,
    ) -> Vec<Problem> {
        let mut warnings = Vec::new();
        if new.status == EventStatus::Cancelled {
            return warnings;
        }
        let now = self.clock();
        let old = old.filter(|old| old.status == EventStatus::Published);
        for (deadline, code) in DEADLINES {
            // A deadline that has simply passed is no mistake.
            let had_passed = old.is_some_and(|old| {
                old.leaves_no_time(deadline, now)
                    && old.deadline(deadline) == new.deadline(deadline)
            });
            if new.leaves_no_time(deadline, if had_passed { Timestamp(0) } else { now }) {
                let detail = "this deadline has passed, or passes before the sale opens".into();
                warnings.push(Problem { pointer: deadline.pointer().into(), code, detail });
            }
        }

        if self.has_tier_without_time(cx, old, new).await {
            let detail = "a price tier has ended, or ends before the sale opens".into();
            warnings.push(Problem { pointer: "/pricing".into(), code: "no_time_for_tier", detail });
        }
        if old.is_some_and(|old| old.terms.opens_by_hand || old.terms.opens_at > Some(now))
            && let Ok(sale) = self.ask_event(cx, new.id).current_terms(new.id).await
        {
            let codes = sale.value.codes_without_presale;
            warnings.extend(codes.iter().map(|code| Problem {
                pointer: "/on_sale_at".into(),
                code: "no_presale",
                detail: format!(
                    "the code {code} lets nobody buy early: change it or switch it off"
                ),
            }));
        }
        warnings.extend(self.policy_warnings(cx, old, new).await);
        warnings.extend(self.until_warnings(old, new));
        warnings.extend(self.reservations_warning(cx, old, new).await);
        warnings.extend(self.differences_of(new).iter().map(Difference::warning));
        warnings
    }

    /// Subscribers and callers rely on the deadline that they were told.
    async fn reservations_warning(
        &self,
        cx: Context,
        published: Option<&Event>,
        new: &Event,
    ) -> Option<Problem> {
        let before = published?.reservations_end();
        let until = Some(new.reservations_end()).filter(|until| *until < before)?;
        let sale = self.ask_event(cx, new.id).current_terms(new.id).await.ok()?;
        let (pointer, code, detail) = match new.bundle() {
            Some(_) => (
                "/bundle/until",
                "renewals_cut_short",
                "open reservations now end sooner: subscribers are mailed, but callers are not",
            ),
            None => (
                "/starts_at",
                "reservations_cut_short",
                "the doors now close before the deadline of open reservations: tell their callers",
            ),
        };
        let warning = Problem { pointer: pointer.into(), code, detail: detail.into() };
        (sale.value.reserved_until? > until).then_some(warning)
    }

    /// About the `until` of a bundle, or of those that have this date.
    fn until_warnings(&self, published: Option<&Event>, new: &Event) -> Vec<Problem> {
        let now = self.clock();
        let catalog = self.replicas.catalog.read();
        let bundles =
            if new.bundle().is_some() { vec![new] } else { catalog.bundles_of(new.id).collect() };
        let mut warnings = Vec::new();
        for bundle in bundles.into_iter().filter(|one| one.status != EventStatus::Cancelled) {
            let Some(until) = bundle.bundle().map(|terms| terms.until).filter(|at| *at > now)
            else {
                continue;
            };
            let mut dates = catalog.dates_of(bundle);
            dates.retain(|date| date.status != EventStatus::Cancelled);
            let Some(first) = dates.iter().min_by_key(|date| date.expected_start()) else {
                continue;
            };
            let name = format!("the bundle \"{}\" ({})", bundle.name, bundle.id);

            if [bundle.id, first.id].contains(&new.id)
                && until.plus(SINGLE_SALE_MIN) > first.sales_end()
            {
                let detail = format!(
                    "the first date has under a day to sell the seats that {name} does not: set an \
                     earlier `until`, or give places back in time"
                );
                warnings.push(Problem {
                    pointer: "/bundle/until".into(),
                    code: "no_time_for_single_tickets",
                    detail,
                });
            }
            let was_first = |old: &Event| old.expected_start() < first.expected_start();
            if new.id != bundle.id && published.is_some_and(was_first) {
                let detail = format!("{name} still stops selling at its `until`: move that too");
                warnings.push(Problem {
                    pointer: "/starts_at".into(),
                    code: "bundle_ends_early",
                    detail,
                });
            }
        }
        warnings
    }

    /// The policies of a published event are in its sale. They were checked when they were set, so
    /// they are checked again only if other people may now refund.
    async fn policy_warnings(
        &self,
        cx: Context,
        published: Option<&Event>,
        new: &Event,
    ) -> Vec<Problem> {
        let policies = match published {
            None => new.terms.pricing.clone(),
            Some(old) if old.terms.refunds.who != new.terms.refunds.who => {
                let sale = self.ask_event(cx, new.id).current_terms(new.id).await;
                sale.map(|sale| sale.value.terms.pricing).unwrap_or_default()
            }
            Some(_) => Vec::new(),
        };
        let warning = |(level, policy)| {
            policy_warning(policy, &new.terms.refunds, format!("/pricing/{level}"))
        };
        policies.iter().enumerate().filter_map(warning).collect()
    }

    /// A published event is checked only if its sale gets shorter.
    async fn has_tier_without_time(
        &self,
        cx: Context,
        published: Option<&Event>,
        new: &Event,
    ) -> bool {
        let terms = match published {
            None => new.terms.clone(),
            Some(old)
                if new.starts_at < old.starts_at || new.terms.opens_at > old.terms.opens_at =>
            {
                let Ok(sale) = self.ask_event(cx, new.id).current_terms(new.id).await else {
                    return false;
                };
                self.with_moved_tiers(new, sale.value.terms)
            }
            Some(_) => return false,
        };
        // Renewals and presales buy before the opening, so a tier can end with it on purpose.
        let opens_at = new.terms.opens_at.filter(|_| new.bundle().is_none());
        tier_ends(&terms).any(|until| until <= self.clock() || Some(until) < opens_at)
    }
}

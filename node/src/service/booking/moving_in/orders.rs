//! Imports the orders of a file: first their guests, then the orders, and then the names. A dry run
//! applies the same commands to a copy of the sale.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use boxoffice_api::backend::{
    BackendResult, Context, Failure, OrderImport, OrderImportReport, Read, Revision, WriteContext,
};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::command::{EventStatus, ImportAction, SeatCommand};
use boxoffice_ledger::feature_level::FeatureLevel;
use boxoffice_ledger::ids::{EventId, OrderId, UserId};
use boxoffice_ledger::model::orders::{ImportResult, ListedOrder};
use boxoffice_ledger::outbox::target_of;
use boxoffice_ledger::outcome::{Rejection, SeatOutcome};
use boxoffice_ledger::seats::SeatLedger;

use super::comparison::{Comparison, known_ticket};
use super::matching::Matched;
use super::names;
use crate::new_id;
use crate::service::Service;
use crate::service::base::writes::{audited, refused};

/// The commands after which an import waits for its deliveries, because those of other events
/// stand in the same line.
const BATCHES_AHEAD_MAX: usize = 50;
/// The same for the rows of one slot of users, which has all orders of an address, such as the
/// counter's. A slot gets only one command in each round of deliveries.
const SLOT_ROWS_AHEAD_MAX: usize = 1_000;

impl Service {
    pub(super) async fn import_sold(
        &self,
        write: WriteContext,
        event: EventId,
        OrderImport { orders: file, keys, choices, is_dry_run, void_missing }: OrderImport,
    ) -> BackendResult<Read<OrderImportReport>> {
        let cx = write.cx;
        let known = self.event_to_manage(cx, write.caller, event).await?;
        if known.status == EventStatus::Draft {
            let detail = "a draft takes no import: publish it without opening its sale".into();
            let revision = self.fresh(cx, CATALOG).await?.0;
            return refused(Rejection::WrongState { detail }, revision, false);
        }
        let Read { value: sale, mut revision, age_ms } = self.frozen_sale(cx, event).await?;
        sale.check_takes_import().map_err(|refusal| Failure::Rejected(refusal, revision))?;
        let keys = sale.new_old_keys(&keys).map_err(|why| Failure::Rejected(why, revision))?;

        let question = known.name_question();
        let Matched { file, readdressed } = self.match_rows(cx, &sale, file, question).await?;
        let before =
            Arc::new(Comparison { sale, file, readdressed, doors_open: known.doors().open });
        let plan = Arc::clone(&before);
        let compare = move || {
            let sets = question.map(|question| names::listed(&plan.sale, question, &plan.file));
            (plan.needs_fourth_level(), plan.missing(), sets.unwrap_or_default())
        };
        let (needs_fourth_level, missing, sets) = self.scan_sale(cx.renewed(), compare).await?;
        if needs_fourth_level {
            self.check_supported(cx.renewed(), FeatureLevel::FOURTH).await?;
        }
        if void_missing.is_some_and(|most| missing.len() > most) {
            let count = missing.len();
            let detail = format!("the file lacks {count} tickets by now: repeat the dry run");
            return refused(Rejection::WrongState { detail }, revision, false);
        }
        let renamed = self.renamed_tickets(cx, sets).await?;
        let dropped = void_missing.map(|_| missing.clone()).unwrap_or_default();
        let buyers = self.buyers_of(cx, &before, is_dry_run).await?;
        let (plan, now) = (Arc::clone(&before), self.times(self.event_group(event)));
        let batches = move || plan.sale.import_batches(plan.listed(&buyers, &dropped), now);
        let batches = self.scan_sale(cx.renewed(), batches).await?;
        let batches = Arc::new(batches.map_err(|why| Failure::Rejected(why, revision))?);

        let (results, after) = if is_dry_run {
            let (sale, batches) = (Arc::clone(&before.sale), Arc::clone(&batches));
            let tried =
                self.scan_sale(cx.renewed(), move || sale.try_import(&batches, now)).await?;
            let (results, after) = tried.map_err(|refusal| Failure::Rejected(refusal, revision))?;
            (results, Arc::new(after))
        } else {
            if !keys.is_empty() {
                self.write_import(cx, event, ImportAction::Keys(Vec::from_iter(keys))).await?;
            }
            let is_remembered = before.sale.import_choices().eq(BTreeSet::from_iter(&choices));
            if !is_remembered && self.cluster_level() >= FeatureLevel::FOURTH {
                self.write_import(cx, event, ImportAction::Choices(choices)).await?;
            }
            let results = self.write_batches(write, event, &batches, &mut revision).await?;
            let after = self.frozen_sale(cx.renewed(), event).await?.value;
            if let Some(question) = question {
                let (sale, plan) = (Arc::clone(&after), Arc::clone(&before));
                let sets = move || names::listed(&sale, question, &plan.file);
                self.store_names(cx, self.scan_sale(cx.renewed(), sets).await?).await?;
            }
            (results, after)
        };
        let finish = move || {
            let mut report = OrderImportReport { missing, ..OrderImportReport::default() };
            before.add_results(&mut report, &batches, &results);
            before.add_changes(&mut report, &after, &renamed);
            report
        };
        Ok(Read { value: self.scan_sale(cx.renewed(), finish).await?, revision, age_ms })
    }

    /// The buyer of each paid row, in the order of the file. A dry run creates none.
    async fn buyers_of(
        &self,
        cx: Context,
        Comparison { sale, file, readdressed, .. }: &Comparison,
        is_dry_run: bool,
    ) -> BackendResult<Vec<UserId>> {
        let mut new = BTreeMap::new();
        let mut buyers = Vec::new();
        for order in file {
            for row in &order.paid {
                let known = known_ticket(sale, &order.number, row.position);
                let known = known.filter(|(_, id)| !readdressed.contains(id));
                buyers.push(known.map(|(order, _)| order.user).ok_or_else(|| {
                    let key = self.guest_key(sale.id(), &order.number, &row.buyer);
                    new.entry(key).or_insert(&row.buyer);
                    key
                }));
            }
            tokio::task::consume_budget().await;
        }
        let guests = if is_dry_run { BTreeMap::new() } else { self.open_guests(cx, new).await? };
        let guest = |key| guests.get(&key).copied().unwrap_or(key);
        Ok(buyers.into_iter().map(|known| known.unwrap_or_else(guest)).collect())
    }

    async fn write_import(
        &self,
        cx: Context,
        event: EventId,
        action: ImportAction,
    ) -> BackendResult<()> {
        let command = SeatCommand::Import { event, action };
        let applied =
            self.write::<SeatLedger>(cx.renewed(), self.event_group(event), &command).await?;
        match applied.outcome {
            SeatOutcome::Done => Ok(()),
            _ => Err(applied.failure()),
        }
    }

    async fn write_batches(
        &self,
        write: WriteContext,
        event: EventId,
        batches: &[Vec<ListedOrder>],
        revision: &mut Revision,
    ) -> BackendResult<Vec<ImportResult>> {
        let mut results = Vec::new();
        for run in runs(batches) {
            for orders in run {
                let WriteContext { cx, caller, .. } = write.renewed();
                let seed = OrderId::for_tickets(new_id::now_ms(), event.slot(), new_id::entropy());
                let action =
                    ImportAction::Orders { staff: caller.user, seed, orders: orders.clone() };
                let command = audited(cx, caller, SeatCommand::Import { event, action });
                let group = self.event_group(event);
                let applied =
                    self.write::<SeatLedger>(cx, group, &SeatCommand::Audited(command)).await?;
                let SeatOutcome::Imported(result) = &applied.outcome else {
                    return Err(applied.failure());
                };
                results.push(result.clone());
                *revision = applied.revision;
            }
            self.ask_event(write.renewed().cx, event).await_deliveries().await?;
        }
        Ok(results)
    }
}

/// Divides commands into the runs after which an import waits for its deliveries.
fn runs(batches: &[Vec<ListedOrder>]) -> Vec<&[Vec<ListedOrder>]> {
    let (mut count, mut by_slot) = (0, BTreeMap::<u32, usize>::new());
    let ends_run = |orders: &Vec<ListedOrder>| {
        count += 1;
        for row in orders.iter().flat_map(|order| &order.paid) {
            *by_slot.entry(target_of(row.buyer)).or_default() += 1;
        }
        let is_crowded = by_slot.values().any(|rows| *rows >= SLOT_ROWS_AHEAD_MAX);
        let is_last = count == BATCHES_AHEAD_MAX || is_crowded;
        if is_last {
            count = 0;
            by_slot.clear();
        }
        is_last
    };
    batches.split_inclusive(ends_run).collect()
}

#[cfg(test)]
mod tests {
    use boxoffice_ledger::ids::Slot;
    use boxoffice_ledger::model::orders::{ListedTicket, TicketPlace};
    use boxoffice_ledger::model::plan::AreaIndex;

    use super::*;

    /// The lengths of the runs of 60 commands, whose buyers are in this many slots.
    fn run_lengths(slots: u16) -> Vec<usize> {
        let row = |nth: u16| ListedTicket {
            position: nth.into(),
            buyer: UserId::new(0, Slot::new(nth % slots), 1),
            place: TicketPlace::Area(AreaIndex(0)),
            price: 0,
            ticket_type: None,
            codes: Vec::new(),
            shared_code: None,
            is_unpaid: None,
            last_scan: None,
        };
        let order = ListedOrder { paid: (0..200).map(row).collect(), ..ListedOrder::default() };
        runs(&vec![vec![order]; 60]).into_iter().map(<[_]>::len).collect()
    }

    #[test]
    fn an_import_waits_sooner_if_its_orders_have_one_address() {
        assert_eq!(run_lengths(200), [50, 10]);
        assert_eq!(run_lengths(1), [5; 12]);
    }
}

//! Changes the gates of events and series, and decides who may work there.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use boxoffice_api::backend::{
    BackendResult, Caller, Context, EventView, Failure, Freshness, GateDate, GateOwner, Read,
    SeriesGateView, WriteContext, Written,
};
use boxoffice_api::wire::{Rfc3339, Text};
use boxoffice_cluster_config::groups::CATALOG;
use boxoffice_ledger::catalog::{CatalogLedger, SeriesDate};
use boxoffice_ledger::command::{CatalogCommand, Event, EventStatus, Role, SeatCommand};
use boxoffice_ledger::ids::{EventId, UserId};
use boxoffice_ledger::model::gates::{Gate, GateAccess, GateChange, SeriesGrant};
use boxoffice_ledger::model::tickets::TicketAction;
use boxoffice_ledger::outcome::StateReason;

use crate::service::Service;
use crate::service::base::access::check_role;
use crate::service::base::context::linearizable;
use crate::service::base::input::invalid;
use crate::service::base::writes::audited;

/// How long a scan waits for the shard of an account.
const ACCOUNT_TIME: Duration = Duration::from_millis(300);

/// An event at which the caller may work.
pub(super) struct DoorEvent {
    pub view: EventView,
    /// The account that a gate must list; `None` for sellers and higher roles.
    pub by: Option<UserId>,
    pub series_gates: Arc<[Gate]>,
}

impl DoorEvent {
    /// What the series' gate of this name allows the caller; `None` if there is no such gate.
    pub fn series_grant(&self, name: &str) -> Option<SeriesGrant> {
        let gate = self.series_gates.iter().find(|gate| &*gate.name == name)?;
        Some(SeriesGrant { access: gate.access(self.by), sections: gate.sections.clone() })
    }

    /// Whether the series has a gate of this name at which the caller may scan.
    pub fn may_scan_series(&self, name: &str) -> bool {
        self.series_grant(name).is_some_and(|grant| grant.access == GateAccess::Scan)
    }
}

impl Service {
    /// Writes one change to the event's group, or for a series to the catalog.
    pub(super) async fn change_gate(
        &self,
        write: WriteContext,
        owner: &GateOwner,
        gate: String,
        change: GateChange,
    ) -> BackendResult<Written<()>> {
        let WriteContext { cx, caller, request } = write;
        check_role(caller, Role::Coordinator)?;
        if let GateChange::SetSections(Some(names)) = &change {
            let check = |catalog: &CatalogLedger| check_sections(catalog, owner, names);
            self.read(linearizable(cx), &self.replicas.catalog, check).await?.value?;
        }
        match owner.clone() {
            GateOwner::Event(event) => {
                let known = self.event_to_manage(cx, caller, event).await?;
                self.check_has_gates(cx, &known).await?;
                let action = action_of(gate, change);
                self.staff_write(write, event, SeatCommand::Ticket { request, event, action }).await
            }
            GateOwner::Series(series) => {
                let command = CatalogCommand::ChangeGate { request, series, gate, change };
                let command = CatalogCommand::Audited(audited(cx, caller, command));
                let applied = self.write::<CatalogLedger>(cx, CATALOG, &command).await?;
                self.wait_for_stored(cx, &applied).await?;
                Ok(applied.written(()))
            }
        }
    }

    /// Returns the event if the caller may work there. Sellers and higher roles always may. Other
    /// accounts need this access at some gate of the event or its series.
    pub(super) async fn door_event(
        &self,
        cx: Context,
        caller: Caller,
        event: EventId,
        needed: GateAccess,
    ) -> BackendResult<DoorEvent> {
        let by = (caller.role < Role::Seller).then_some(caller.user);
        let select = |catalog: &CatalogLedger| {
            let view = self.listing(catalog, event)?;
            let is_public = view.event.status != EventStatus::Draft;
            let series = view.event.series.as_deref().filter(|_| is_public);
            let series_gates = catalog.series_gates(series);
            Some(DoorEvent { view, by, series_gates })
        };
        let found = self.find(cx, &self.replicas.catalog, select).await?;
        let door = found.ok_or(Failure::NotFound("event"))?.value;
        let Some(user) = by else {
            self.check_has_gates(cx, &door.view.event).await?;
            return Ok(door);
        };

        // Another node may have just added the gate, or the date to its series.
        for cx in [cx, linearizable(cx)] {
            let own = self.ask_event(cx, event).gates(event).await?.value;
            if self.has_gate_access(cx, &own, user, needed).await
                || self.has_gate_access(cx, &door.series_gates, user, needed).await
            {
                return Ok(door);
            }
        }
        let found = self.read(linearizable(cx), &self.replicas.catalog, select).await?;
        let door = found.value.ok_or(Failure::NotFound("event"))?;
        let has_access = self.has_gate_access(cx, &door.series_gates, user, needed).await;
        has_access.then_some(door).ok_or(Failure::NotFound("event"))
    }

    async fn check_has_gates(&self, cx: Context, event: &Event) -> BackendResult<()> {
        if event.bundle().is_none() {
            return Ok(());
        }
        let refusal = StateReason::BundleTicket.refusal("a bundle has no gates: scan at its dates");
        Err(Failure::Rejected(refusal, self.fresh(cx, CATALOG).await?.0))
    }

    /// Like [`Service::door_event`], for a whole series.
    pub(super) async fn door_series(
        &self,
        cx: Context,
        caller: Caller,
        series: &str,
    ) -> BackendResult<Read<SeriesGateView>> {
        let now = self.clock();
        let select = |catalog: &CatalogLedger| {
            let dates = catalog.series_dates(series);
            (!catalog.series_events(series).is_empty()).then(|| SeriesGateView {
                gates: catalog.series_gates(Some(series)),
                dates: dates.iter().filter_map(|date| gate_date(catalog, *date)).collect(),
                current: SeriesDate::current(&dates, now),
            })
        };
        for cx in [cx, linearizable(cx)] {
            let Some(found) = self.find(cx, &self.replicas.catalog, select).await? else { break };
            if caller.role >= Role::Seller
                || self.has_gate_access(cx, &found.value.gates, caller.user, GateAccess::Scan).await
            {
                return Ok(found);
            }
        }
        Err(Failure::NotFound("series"))
    }

    /// Whether an account has this access at one of the gates. A link has none once its creator has
    /// lost the role. The doors stay open if the creator's shard does not respond.
    async fn has_gate_access(
        &self,
        cx: Context,
        gates: &[Gate],
        user: UserId,
        needed: GateAccess,
    ) -> bool {
        if gates.iter().all(|gate| gate.access(Some(user)) < needed) {
            return false;
        }
        let link = gates.iter().flat_map(|gate| &gate.links).find(|link| link.user == user);
        let Some(link) = link else { return true };
        let demoted = self
            .ask_user(in_a_hurry(cx), link.creator)
            .demoted_since(link.creator, link.created_at)
            .await;
        !demoted.is_ok_and(|read| read.value)
    }
}

/// The context for a read that must not keep people waiting at the gate.
pub(super) fn in_a_hurry(cx: Context) -> Context {
    Context {
        freshness: Freshness::Local,
        deadline: cx.deadline.min(Instant::now() + ACCOUNT_TIME),
        ..cx
    }
}

/// Refuses a name that no plan of the gate's events has, because a typo would turn people away.
fn check_sections(
    catalog: &CatalogLedger,
    owner: &GateOwner,
    names: &[String],
) -> BackendResult<()> {
    let events = match owner {
        GateOwner::Event(id) => vec![catalog.event(*id).ok_or(Failure::NotFound("event"))?],
        GateOwner::Series(key) => catalog.series_events(key),
    };
    if events.is_empty() {
        return Err(Failure::NotFound("series"));
    }
    let hashes: BTreeSet<_> = events.iter().map(|event| event.plan).collect();
    let plans: Vec<_> = hashes.into_iter().filter_map(|hash| catalog.plan(hash)).collect();
    let is_known = |name: &str| plans.iter().any(|index| index.plan().has_section_or_area(name));
    let Some(at) = names.iter().position(|name| !is_known(name)) else { return Ok(()) };
    let detail = "must be the name of a section or standing area in the seating plan";
    Err(invalid(&format!("/sections/{at}"), "unknown", detail))
}

fn action_of(gate: String, change: GateChange) -> TicketAction {
    match change {
        GateChange::SetUsers(users) => TicketAction::SetGate { gate, users, is_closed: false },
        GateChange::SetSections(sections) => TicketAction::SetGateSections { gate, sections },
        GateChange::AddLink { user, creator } => TicketAction::AddScanner { gate, user, creator },
        GateChange::Close => TicketAction::SetGate { gate, users: Vec::new(), is_closed: true },
    }
}

fn gate_date(catalog: &CatalogLedger, date: SeriesDate<'_>) -> Option<GateDate> {
    let SeriesDate { event, admits_until } = date;
    let doors = event.doors();
    Some(GateDate {
        event: Text(event.id),
        name: event.name.clone(),
        starts_at: Rfc3339(event.starts_at),
        time_zone: catalog.venue(event.venue)?.time_zone.clone(),
        doors_open_at: Rfc3339(doors.open),
        doors_close_at: Rfc3339(doors.close),
        admits_until: Rfc3339(admits_until),
    })
}

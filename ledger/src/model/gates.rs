//! Gates: who may scan there, and which tickets they admit.
//!
//! The gates of an event are in its sale, and those of a series in the catalog. If both have a gate
//! of the same name, it is one entrance: the scanners of both work there, and the event's list of
//! sections replaces that of the series.

use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

use super::plan::NAME_BYTES_MAX;
use super::tickets::GATE_USERS_MAX;
use crate::ids::UserId;
use crate::time::{Millis, Timestamp};

/// The most sections and areas that a gate lists.
pub const GATE_SECTIONS_MAX: usize = 200;

/// The longest life of a gate's link: 30 days.
pub const GATE_LINK_TTL: Millis = Millis::from_mins(30 * 24 * 60);

/// Most gates of an event or a series. Unit tests have smaller limits.
pub(crate) const GATES_MAX: usize = if cfg!(test) { 10 } else { 1000 };

/// The last gate. It counts the scans of all further gates.
pub(crate) const OTHER_GATES: &str = "other gates";

/// A link with which a steward scans at a gate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct GateLink {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub creator: UserId,
    #[n(2)]
    pub created_at: Timestamp,
}

/// A gate of an event or a series. Only that of an event counts scans.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Gate {
    /// Unique within its event or series.
    #[cbor(n(0), with = "crate::codec::shared")]
    pub name: Arc<str>,
    #[n(1)]
    pub ins: u32,
    #[n(2)]
    pub outs: u32,
    /// Scans that were refused, and conflicts for which the event's list was full.
    #[n(3)]
    pub refused: u32,
    /// Accounts that may scan here, besides the event's coordinator.
    #[n(4)]
    pub users: Vec<UserId>,
    /// Whether no one may scan here any more.
    #[n(5)]
    pub is_closed: bool,
    /// Accounts that could scan here before. Their devices may still have offline scans to upload.
    /// At most `GATE_USERS_MAX`.
    #[n(6)]
    pub former: Vec<UserId>,
    /// Entries that staff or a postponement took back, of tickets that were last scanned here.
    #[n(7)]
    pub undone: u32,
    /// Those of `users` that are links.
    #[n(8)]
    pub links: Vec<GateLink>,
    /// The names of the sections and areas that it admits; `None` = it has no list of its own.
    #[n(9)]
    pub sections: Option<Vec<String>>,
}

/// What an account may do at a gate. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode, CborLen)]
#[cbor(index_only)]
pub enum GateAccess {
    #[n(0)]
    Denied,
    /// It could scan there before. Its offline scans are only listed as conflicts.
    #[n(1)]
    Upload,
    #[n(2)]
    Scan,
}

/// What the gate of a series allows for one scan. The scan carries it, because the event's group
/// cannot read the catalog.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct SeriesGrant {
    /// That of the account that scans.
    #[n(0)]
    pub access: GateAccess,
    /// See [`Gate::sections`].
    #[n(1)]
    pub sections: Option<Vec<String>>,
}

/// A change of a gate. All but `Close` create the gate, or open it again.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum GateChange {
    /// Replace its accounts and links; at most [`GATE_USERS_MAX`].
    #[n(0)]
    SetUsers(#[n(0)] Vec<UserId>),
    /// Replace [`Gate::sections`]. No other change touches them.
    #[n(1)]
    SetSections(#[n(0)] Option<Vec<String>>),
    /// Add the account of a new link.
    #[n(2)]
    AddLink {
        #[n(0)]
        user: UserId,
        #[n(1)]
        creator: UserId,
    },
    /// Remove its accounts and links, and refuse all scans.
    #[n(3)]
    Close,
}

impl GateChange {
    /// The detail of its entry in the audit trail.
    pub(crate) fn describe(&self, gate: &str) -> String {
        match self {
            Self::SetUsers(users) => format!("{gate}: {} people", users.len()),
            Self::SetSections(Some(names)) => format!("{gate}: admits {}", names.join(", ")),
            Self::SetSections(None) => format!("{gate}: sections cleared"),
            Self::AddLink { user, .. } => format!("{gate}: added {user}"),
            Self::Close => format!("{gate}: closed"),
        }
    }
}

/// Why a gate cannot list these names; `None` if it can.
pub fn sections_problem(names: &[String]) -> Option<String> {
    let is_valid = (1..=GATE_SECTIONS_MAX).contains(&names.len())
        && names.iter().all(|name| name.len() <= NAME_BYTES_MAX);
    (!is_valid).then(|| format!("must name 1 to {GATE_SECTIONS_MAX} sections or areas"))
}

impl Gate {
    /// An open gate without accounts or a list of sections.
    pub fn new(name: &str) -> Self {
        Self {
            name: name.into(),
            ins: 0,
            outs: 0,
            refused: 0,
            users: Vec::new(),
            is_closed: false,
            former: Vec::new(),
            undone: 0,
            links: Vec::new(),
            sections: None,
        }
    }

    /// What an account may do here; `None` = a seller or a higher role.
    pub fn access(&self, user: Option<UserId>) -> GateAccess {
        let is_in = |users: &[UserId]| user.is_none_or(|user| users.contains(&user));
        if is_in(&self.users) && !self.is_closed {
            GateAccess::Scan
        } else if is_in(&self.users) || is_in(&self.former) {
            GateAccess::Upload
        } else {
            GateAccess::Denied
        }
    }

    /// Like [`Gate::access`], given the access at the series' gate of the same name.
    pub(crate) fn access_with(
        &self,
        user: Option<UserId>,
        series: Option<GateAccess>,
    ) -> GateAccess {
        let own = self.access(user);
        let Some(series) = series else { return own };
        // A record that only counts the scans of the series' gate does not keep it open.
        let only_counts = self.users.is_empty() && self.sections.is_none();
        series.max(if only_counts { own.min(GateAccess::Upload) } else { own })
    }

    /// What it admits, given the list of the series' gate of the same name; `None` = everything.
    pub(crate) fn sections_with<'a>(
        &'a self,
        series: Option<&'a [String]>,
    ) -> Option<&'a [String]> {
        self.sections.as_deref().or(series)
    }

    pub(crate) fn set_users(&mut self, users: &[UserId], is_closed: bool) {
        let before = core::mem::replace(&mut self.users, users.to_vec());
        let earlier =
            core::mem::take(&mut self.former).into_iter().filter(|user| !before.contains(user));
        let former = before.iter().copied().chain(earlier).filter(|user| !users.contains(user));
        self.former = former.take(GATE_USERS_MAX).collect();
        self.links.retain(|link| users.contains(&link.user));
        self.is_closed = is_closed;
    }

    /// If the gate was closed, its earlier accounts do not get their access back.
    ///
    /// # Errors
    /// The text of a refusal, if the gate has no room for another link. It is then unchanged.
    pub(crate) fn apply(&mut self, change: &GateChange, now: Timestamp) -> Result<(), String> {
        let mut kept = if self.is_closed { Vec::new() } else { self.users.clone() };
        match change {
            GateChange::SetUsers(users) => self.set_users(users, false),
            GateChange::SetSections(sections) => {
                self.set_users(&kept, false);
                self.sections.clone_from(sections);
            }
            GateChange::AddLink { user, creator } => {
                kept.retain(|other| other != user);
                kept.push(*user);
                if kept.len() > GATE_USERS_MAX {
                    return Err(format!(
                        "a gate has at most {GATE_USERS_MAX} scanners: close it to remove them"
                    ));
                }
                self.set_users(&kept, false);
                self.links.push(GateLink { user: *user, creator: *creator, created_at: now });
            }
            GateChange::Close => self.set_users(&[], true),
        }
        Ok(())
    }

    /// Removes the links whose tokens have expired.
    pub(crate) fn remove_expired_links(&mut self, now: Timestamp) {
        let has_expired = |link: &GateLink| link.created_at.plus(GATE_LINK_TTL) < now;
        let mut users = self.users.clone();
        users.retain(|user| !self.links.iter().any(|link| link.user == *user && has_expired(link)));
        self.set_users(&users, self.is_closed);
    }
}

/// A gate as it works on one date.
#[derive(Clone, Debug)]
pub struct DateGate {
    /// The event's record, which has the counters.
    pub own: Gate,
    /// The gate of the same name in the event's series.
    pub series: Option<Gate>,
}

impl DateGate {
    /// The gates of an event in their order, and then those that only its series has.
    pub fn all(own: &[Gate], series: &[Gate]) -> Vec<Self> {
        let unused = series.iter().filter(|gate| own.iter().all(|own| own.name != gate.name));
        let gates = own.iter().cloned().chain(unused.map(|gate| Gate::new(&gate.name)));
        let join = |own: Gate| {
            let series = series.iter().find(|gate| gate.name == own.name).cloned();
            Self { own, series }
        };
        gates.map(join).collect()
    }

    /// The names of the open gates to which people in a section or area are sent: those that list
    /// it, or else those that admit everybody.
    pub fn admitting(gates: &[Self], section: &str) -> Vec<String> {
        let admits = |gate: &&Self| gate.is_open() && is_admitted(gate.sections(), section);
        let mut found: Vec<&Self> = gates.iter().filter(admits).collect();
        if found.iter().any(|gate| gate.sections().is_some()) {
            found.retain(|gate| gate.sections().is_some());
        }
        found.iter().map(|gate| String::from(&*gate.own.name)).collect()
    }

    /// The gates that a ticket names: those of [`DateGate::admitting`], or none if every open gate
    /// admits it.
    pub fn named_on_ticket(gates: &[Self], section: &str) -> Vec<String> {
        let refuses = |gate: &Self| gate.is_open() && !is_admitted(gate.sections(), section);
        if gates.iter().any(refuses) { Self::admitting(gates, section) } else { Vec::new() }
    }

    /// Whether anybody can scan there.
    pub fn is_open(&self) -> bool {
        let series = self.series.as_ref().map(|gate| gate.access(None));
        self.own.access_with(None, series) == GateAccess::Scan
    }

    /// The sections and areas that it admits; `None` = all.
    pub fn sections(&self) -> Option<&[String]> {
        self.own.sections_with(self.series.as_ref().and_then(|gate| gate.sections.as_deref()))
    }
}

/// Whether a gate with this list admits a section or area.
pub(crate) fn is_admitted(sections: Option<&[String]>, section: &str) -> bool {
    sections.is_none_or(|names| names.iter().any(|name| name == section))
}

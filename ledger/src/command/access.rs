//! Commands for second factors and suspensions.

use minicbor::{CborLen, Decode, Encode};

use crate::ids::{Request, SessionId, UserId};

/// A change ends the account's sessions, API keys and mailed links.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum AccessCommand {
    /// Give a member of the staff a second factor, or replace theirs.
    #[n(0)]
    EnrolTotp {
        #[n(0)]
        totp: Totp,
        /// The session that has entered a code. It stays open.
        #[n(1)]
        session: SessionId,
    },
    /// Use up the time step of a code outside a log-in. Ends no access.
    #[n(3)]
    UseTotp {
        #[n(0)]
        step: u64,
    },
    #[n(1)]
    RemoveTotp {
        #[n(0)]
        request: Request,
        #[n(1)]
        actor: UserId,
    },
    #[n(2)]
    Suspend {
        #[n(0)]
        request: Request,
        #[n(1)]
        actor: UserId,
        /// False lets the owner log in again.
        #[n(2)]
        is_suspended: bool,
    },
}

/// Time-based one-time passwords. Source: RFC 6238.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct Totp {
    /// No secret: nodes derive the key from this and the cluster's secret.
    #[n(0)]
    pub seed: u64,
    /// The time step of the last code that was accepted.
    #[n(1)]
    pub used_step: u64,
}

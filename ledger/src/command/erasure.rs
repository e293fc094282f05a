//! Commands that erase an account.

use alloc::string::String;

use minicbor::{CborLen, Decode, Encode};

/// The steps of an erasure, in their order. Each may be repeated or late. `attempt` is a random
/// number that tells the erasures of an account apart.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, CborLen)]
#[cbor(flat)]
pub enum ErasureCommand {
    /// Suspend all access to the account. Refused for an admin, and while a change of the address
    /// is in progress or can be undone.
    #[n(0)]
    Close {
        #[n(0)]
        attempt: u64,
        /// The account's version when the password was checked.
        #[n(1)]
        version: u32,
    },
    /// In every user group: remove the account's address from records that are not the account's.
    #[n(1)]
    ForgetAddress {
        #[n(0)]
        email: String,
        /// Anybody can register with any address. So offers to it are removed only if the owner has
        /// confirmed it.
        #[n(1)]
        is_confirmed: bool,
    },
    /// The account is still needed: allow access again.
    #[n(2)]
    Reopen {
        #[n(0)]
        attempt: u64,
    },
    /// The account will be erased. It cannot be reopened any more.
    #[n(3)]
    Decide {
        #[n(0)]
        attempt: u64,
    },
    /// Remove the account with its purchases and pending e-mails.
    #[n(4)]
    Finish,
}

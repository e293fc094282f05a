//! Finds the imported ticket for which a scanned text stands.

use boxoffice_ledger::model::orders::CodeHash;
use boxoffice_ledger::model::tickets::Claim;
use boxoffice_ledger::seats::EventSale;

use super::keys::{from_keyboard_input, is_signed_by};

/// The readings of a text that none of our own keys has signed.
pub struct OldCode {
    /// As it is written.
    hashes: Vec<CodeHash>,
    /// As a code of another boxoffice.
    signed: Option<(CodeHash, String)>,
}

impl OldCode {
    pub fn read(text: &str) -> Self {
        let code = from_keyboard_input(text);
        let text = text.trim_matches(|one: char| one.is_control() || one == '\u{FEFF}');
        // Some scanners send the type of the symbol first, such as `]Q3`.
        let bare = text.strip_prefix(']').and_then(|rest| rest.get(2..));
        Self {
            hashes: [text].into_iter().chain(bare).map(CodeHash::of).collect(),
            signed: CodeHash::of_signed(&code).map(|hash| (hash, code)),
        }
    }

    /// The scan decides whether that ticket still admits.
    pub fn claim_at(&self, sale: &EventSale) -> Option<Claim> {
        self.hashes.iter().find_map(|hash| sale.claim_of(*hash)).or_else(|| {
            let (hash, code) = self.signed.as_ref()?;
            sale.claim_of(*hash).filter(|_| is_signed_by(code, sale.old_keys()))
        })
    }
}

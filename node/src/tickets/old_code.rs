//! Finds the imported ticket or order for which a scanned or typed text stands.

use boxoffice_ledger::ids::TicketId;
use boxoffice_ledger::model::orders::{CodeHash, Order};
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

    /// The reading that some ticket of a sale has. The scan decides whether that still admits.
    pub fn hash_at(&self, sale: &EventSale) -> Option<CodeHash> {
        let is_known = |hash: &CodeHash| sale.claims_of(*hash).next().is_some();
        self.hashes.iter().copied().find(is_known).or_else(|| {
            let (hash, code) = self.signed.as_ref()?;
            (is_known(hash) && is_signed_by(code, sale.old_keys())).then_some(*hash)
        })
    }
}

/// What staff have typed from a ticket or an e-mail of another system.
pub struct OldNumber {
    /// As the number of an order, in the form of [`plain`].
    orders: Vec<String>,
    /// As a code.
    codes: Vec<CodeHash>,
}

impl OldNumber {
    /// The line under a barcode often has gaps or hyphens that the code lacks. Tickets often have
    /// their position after the order's number, as in `ABC12-1`.
    pub fn read(text: &str) -> Self {
        let joined = text.replace(char::is_whitespace, "");
        let forms = [text.to_owned(), joined.replace('-', ""), joined.clone()];
        let cases = forms.into_iter().flat_map(|one| [one.to_uppercase(), one.to_lowercase(), one]);
        let without_position = joined.rsplit_once('-').filter(|(order, position)| {
            order.contains(char::is_alphabetic) && position.parse::<u32>().is_ok()
        });
        let orders = [text].into_iter().chain(without_position.map(|(order, _)| order));
        Self {
            orders: orders.map(|number| plain(number).collect()).collect(),
            codes: cases.map(|code| CodeHash::of(&code)).collect(),
        }
    }

    pub fn is_order(&self, order: &Order) -> bool {
        let Some(import) = &order.import else { return false };
        self.orders.iter().any(|typed| plain(&import.number).eq(typed.chars()))
    }

    /// The ticket that has or had this code.
    pub fn ticket_at(&self, sale: &EventSale) -> Option<TicketId> {
        self.codes.iter().find_map(|code| Some(sale.claim_of(*code)?.ticket))
    }
}

/// A number without case, spaces and `#`.
fn plain(number: &str) -> impl Iterator<Item = char> {
    let kept = number.chars().filter(|letter| !letter.is_whitespace() && *letter != '#');
    kept.flat_map(char::to_lowercase)
}

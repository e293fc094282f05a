//! Commands about promo codes, as text:
//! - `code SUMMER percent=1000|fixed=500 [opens=Fans] [uses=N] [each=N] [budget=N] [since=10s]
//!   [until=20s] [currency=USD]`, also with `tickets=N`. `codeset` gives a code such terms instead
//!   of its own. `presale` makes it the code of a presale, and `personal` one for members.
//! - A hold with a code may have `link=m1`, or `pass=p1 [proof=partner]`.
//! - `codeoff|codeon SUMMER`
//! - `aside|putback Fans A1 A2 Floor*5`
//!
//! `name=long50` is a name of 50 letters.

use boxoffice_ledger::model::plan::{AreaIndex, SeatIndex};
use boxoffice_ledger::model::promos::{Discount, PromoAction, PromoTerms, Proof};
use boxoffice_ledger::model::queue::Identity;
use boxoffice_ledger::money::Currency;

use crate::queue::person;
use crate::script::{Words, moment, repeated};

pub fn action(words: &Words<'_>) -> PromoAction {
    let code = words.get("name").map_or_else(|| words.plain[1].into(), repeated);
    if matches!(words.plain[0], "codeon" | "codeoff") {
        return PromoAction::Change { code, active: Some(words.plain[0] == "codeon"), terms: None };
    }

    if words.plain[0] == "codecopy" {
        let codes = words.plain[2..].iter().map(ToString::to_string).collect();
        return PromoAction::Duplicate { code, codes };
    }

    let discount = match (words.number("percent"), words.number("fixed")) {
        (Some(bps), _) => Discount::Percent(bps as u32),
        (_, Some(amount)) => Discount::Fixed(amount),
        _ => Discount::None,
    };
    let number = |name| words.number(name).map(|number| number as u32);
    let terms = PromoTerms {
        discount,
        allocation: words.get("opens").map(repeated),
        uses_max: number("uses"),
        per_user_max: number("each"),
        budget: words.number("budget"),
        from: words.get("since").map(moment),
        until: words.get("until").map(moment),
        tickets_max: number("tickets"),
        presale: words.has("presale").then_some(true),
        personal: words.has("personal").then_some(true),
    };
    if words.plain[0] == "codeset" {
        return PromoAction::Change { code, active: None, terms: Some(terms) };
    }
    PromoAction::Create { code, terms, currency: words.get("currency").and_then(Currency::parse) }
}

pub fn proof(words: &Words<'_>) -> Option<Proof> {
    let identity = words.get("proof").map_or(Identity::Mail, |name| name.parse().unwrap());
    let pass = words.get("pass").map(|name| Proof::Pass(person(name), identity));
    words.get("link").map(|name| Proof::Link(person(name))).or(pass)
}

pub fn allocate(
    words: &Words<'_>,
    seats: Vec<SeatIndex>,
    areas: Vec<(AreaIndex, u32)>,
) -> PromoAction {
    let name = words.get("name").map_or_else(|| words.plain[1].into(), repeated);
    PromoAction::Allocate { name, put_back: words.plain[0] == "putback", seats, areas }
}

//! Roles of accounts and scopes of API keys.

use minicbor::{CborLen, Decode, Decoder, Encode, Encoder};
use strum::{EnumString, IntoStaticStr, VariantNames};

use crate::audit::Trail;

/// The role of an account. Each role includes the permissions of the roles before it.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Encode,
    Decode,
    CborLen,
    IntoStaticStr,
    VariantNames,
    EnumString,
)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Role {
    /// Book and keep tickets for one e-mail address, without a password, until the address's owner
    /// claims them.
    #[n(0)]
    Guest,
    /// Browse, book and keep tickets.
    #[n(1)]
    Customer,
    /// Also scan tickets at a gate.
    #[n(2)]
    Gate,
    /// Also sell at the counter, find and print orders, scan at any gate, and refund what the
    /// counter has sold.
    #[n(6)]
    Seller,
    /// Also create events, and manage all events and their sales.
    #[n(3)]
    Coordinator,
    /// Also run the cluster.
    #[n(4)]
    Operator,
    /// Also assign roles and rotate the signing key.
    #[n(5)]
    Admin,
}

impl Role {
    pub fn is_staff(self) -> bool {
        self >= Self::Gate
    }

    /// Where the log-ins and own changes of an account with this role are audited.
    pub(crate) fn own_trail(self) -> Trail {
        if self.is_staff() { Trail::Staff } else { Trail::Customers }
    }
}

/// A permission of an API key. A key never exceeds the role of its owner.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantNames, EnumString,
)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Scope {
    /// Hold and pay seats.
    Book = 0,
    /// Read the owner's tickets and orders.
    Tickets = 1,
    /// Manage events, venues and performers.
    Events = 2,
    /// Scan tickets.
    Scan = 3,
    /// Run the cluster.
    Operate = 4,
    /// Read events, reports, the journal, orders and changes, without any code or link. From
    /// feature level 3 on.
    Read = 5,
}

/// A set of scopes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Scopes(u32);

impl Scope {
    /// All scopes in order.
    pub const ALL: [Self; 6] =
        [Self::Book, Self::Tickets, Self::Events, Self::Scan, Self::Operate, Self::Read];

    const fn bit(self) -> u32 {
        1 << self as u32
    }
}

impl Scopes {
    /// The set for these bits, with the first scope in the lowest bit; `None` if a bit has no
    /// scope.
    pub fn from_bits(bits: u32) -> Option<Self> {
        let known = Scope::ALL.iter().fold(0, |all, scope| all | scope.bit());
        (bits & !known == 0).then_some(Self(bits))
    }

    pub const fn bits(self) -> u32 {
        self.0
    }

    pub const fn contains(self, scope: Scope) -> bool {
        self.0 & scope.bit() != 0
    }

    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The scopes in order.
    pub fn iter(self) -> impl Iterator<Item = Scope> {
        Scope::ALL.into_iter().filter(move |scope| self.contains(*scope))
    }
}

impl<C> Encode<C> for Scopes {
    fn encode<W: minicbor::encode::Write>(
        &self,
        encoder: &mut Encoder<W>,
        _: &mut C,
    ) -> Result<(), minicbor::encode::Error<W::Error>> {
        encoder.u32(self.0)?.ok()
    }
}

impl<C> Decode<'_, C> for Scopes {
    fn decode(decoder: &mut Decoder<'_>, _: &mut C) -> Result<Self, minicbor::decode::Error> {
        let bits = decoder.u32()?;
        Self::from_bits(bits).ok_or_else(|| minicbor::decode::Error::unknown_variant(bits.into()))
    }
}

impl<C> CborLen<C> for Scopes {
    fn cbor_len(&self, context: &mut C) -> usize {
        self.0.cbor_len(context)
    }
}

impl FromIterator<Scope> for Scopes {
    fn from_iter<I: IntoIterator<Item = Scope>>(scopes: I) -> Self {
        Self(scopes.into_iter().fold(0, |all, scope| all | scope.bit()))
    }
}

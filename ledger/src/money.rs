//! Money: integer minor units of one ISO 4217 currency. No fractions, no conversion.

use core::fmt;

use minicbor::{CborLen, Decode, Decoder, Encode, Encoder};

/// An ISO 4217 code: three upper-case ASCII letters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Currency([u8; 3]);

impl Currency {
    /// The code of ISO 4217 for no currency.
    pub const NONE: Self = Self(*b"XXX");

    /// Parses a code. `None` = it is not three upper-case ASCII letters.
    pub fn parse(code: &str) -> Option<Self> {
        let bytes: [u8; 3] = code.as_bytes().try_into().ok()?;
        bytes.iter().all(u8::is_ascii_uppercase).then_some(Self(bytes))
    }

    /// The number of decimals of its amounts: 2 for EUR, whose minor unit is a cent. `None` = not a
    /// current ISO 4217 currency.
    pub fn decimals(&self) -> Option<u32> {
        let is_in = |codes: &[[u8; 3]]| codes.binary_search(&self.0).is_ok();
        match () {
            () if is_in(WITH_TWO_DECIMALS) => Some(2),
            () if is_in(WITHOUT_DECIMALS) => Some(0),
            () if is_in(WITH_THREE_DECIMALS) => Some(3),
            () => None,
        }
    }

    /// The letters of the code.
    pub const fn letters(self) -> [u8; 3] {
        self.0
    }

    pub fn code(&self) -> &str {
        core::str::from_utf8(&self.0).unwrap_or("XXX")
    }
}

impl<C> Encode<C> for Currency {
    fn encode<W: minicbor::encode::Write>(
        &self,
        encoder: &mut Encoder<W>,
        _: &mut C,
    ) -> Result<(), minicbor::encode::Error<W::Error>> {
        let writer = encoder.str_len(self.0.len() as u64)?.writer_mut();
        writer.write_all(&self.0).map_err(minicbor::encode::Error::write)
    }
}

impl<C> Decode<'_, C> for Currency {
    fn decode(decoder: &mut Decoder<'_>, _: &mut C) -> Result<Self, minicbor::decode::Error> {
        Self::parse(decoder.str()?)
            .ok_or_else(|| minicbor::decode::Error::message("invalid currency code"))
    }
}

impl<C> CborLen<C> for Currency {
    fn cbor_len(&self, _: &mut C) -> usize {
        1 + self.0.len()
    }
}

impl fmt::Debug for Currency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.code())
    }
}

/// The currencies in circulation by their decimals, from ISO 4217 list one without funds and
/// metals. Each list is sorted for binary search.
#[rustfmt::skip]
const WITHOUT_DECIMALS: &[[u8; 3]] = &[
    *b"BIF", *b"CLP", *b"DJF", *b"GNF", *b"ISK", *b"JPY", *b"KMF", *b"KRW", *b"PYG", *b"RWF",
    *b"UGX", *b"VND", *b"VUV", *b"XAF", *b"XOF", *b"XPF",
];

#[rustfmt::skip]
const WITH_TWO_DECIMALS: &[[u8; 3]] = &[
    *b"AED", *b"AFN", *b"ALL", *b"AMD", *b"AOA", *b"ARS", *b"AUD", *b"AWG", *b"AZN", *b"BAM",
    *b"BBD", *b"BDT", *b"BMD", *b"BND", *b"BOB", *b"BRL", *b"BSD", *b"BTN", *b"BWP", *b"BYN",
    *b"BZD", *b"CAD", *b"CDF", *b"CHF", *b"CNY", *b"COP", *b"CRC", *b"CUP", *b"CVE", *b"CZK",
    *b"DKK", *b"DOP", *b"DZD", *b"EGP", *b"ERN", *b"ETB", *b"EUR", *b"FJD", *b"FKP", *b"GBP",
    *b"GEL", *b"GHS", *b"GIP", *b"GMD", *b"GTQ", *b"GYD", *b"HKD", *b"HNL", *b"HTG", *b"HUF",
    *b"IDR", *b"ILS", *b"INR", *b"IRR", *b"JMD", *b"KES", *b"KGS", *b"KHR", *b"KPW", *b"KYD",
    *b"KZT", *b"LAK", *b"LBP", *b"LKR", *b"LRD", *b"LSL", *b"MAD", *b"MDL", *b"MGA", *b"MKD",
    *b"MMK", *b"MNT", *b"MOP", *b"MRU", *b"MUR", *b"MVR", *b"MWK", *b"MXN", *b"MYR", *b"MZN",
    *b"NAD", *b"NGN", *b"NIO", *b"NOK", *b"NPR", *b"NZD", *b"PAB", *b"PEN", *b"PGK", *b"PHP",
    *b"PKR", *b"PLN", *b"QAR", *b"RON", *b"RSD", *b"RUB", *b"SAR", *b"SBD", *b"SCR", *b"SDG",
    *b"SEK", *b"SGD", *b"SHP", *b"SLE", *b"SOS", *b"SRD", *b"SSP", *b"STN", *b"SVC", *b"SYP",
    *b"SZL", *b"THB", *b"TJS", *b"TMT", *b"TOP", *b"TRY", *b"TTD", *b"TWD", *b"TZS", *b"UAH",
    *b"USD", *b"UYU", *b"UZS", *b"VED", *b"VES", *b"WST", *b"XCD", *b"XCG", *b"YER", *b"ZAR",
    *b"ZMW", *b"ZWG",
];

#[rustfmt::skip]
const WITH_THREE_DECIMALS: &[[u8; 3]] = &[
    *b"BHD", *b"IQD", *b"JOD", *b"KWD", *b"LYD", *b"OMR", *b"TND",
];

/// An amount in minor units of a currency, such as cents. Never negative.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Money {
    pub amount: u64,
    pub currency: Currency,
}

/// Formats the amount as `48.00 EUR` or `4800 JPY`. An unknown currency is shown with two decimals.
impl fmt::Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", Decimal(*self), self.currency.code())
    }
}

/// Formats an amount without its currency: `48.00`.
#[derive(Clone, Copy, Debug)]
pub struct Decimal(pub Money);

impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Money { amount, currency } = self.0;
        match currency.decimals().unwrap_or(2) {
            0 => write!(f, "{amount}"),
            places => {
                let unit = 10_u64.pow(places);
                write!(f, "{}.{:0places$}", amount / unit, amount % unit, places = places as usize)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::string::ToString;

    #[test]
    fn amounts_have_the_decimals_of_their_currency() {
        let text =
            |amount, code| Money { amount, currency: Currency::parse(code).unwrap() }.to_string();
        assert_eq!(text(12_505, "EUR"), "125.05 EUR");
        assert_eq!(text(990_000, "HUF"), "9900.00 HUF");
        assert_eq!(text(3500, "XPF"), "3500 XPF");
        assert_eq!(text(1_001, "KWD"), "1.001 KWD");
        assert_eq!(text(0, "USD"), "0.00 USD");
        assert_eq!(Currency::parse("ABC").unwrap().decimals(), None);
    }

    #[test]
    fn the_lists_are_in_order() {
        for list in [WITHOUT_DECIMALS, WITH_TWO_DECIMALS, WITH_THREE_DECIMALS] {
            assert!(list.is_sorted_by(|left, right| left < right));
        }
    }
}

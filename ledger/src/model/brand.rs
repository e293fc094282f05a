//! The name, the logo and the colour of the house.

use alloc::string::String;
use alloc::vec::Vec;

use minicbor::{CborLen, Decode, Encode};

/// The largest stored logo. It must fit into one command.
pub const LOGO_BYTES_MAX: usize = 44 * 1024;

/// The longest name of the house, in characters.
pub const BRAND_NAME_CHARS_MAX: usize = 60;

/// The brand as the catalog stores it. The logo is state, and not a file as other images are, so
/// that every node can draw tickets and pages without asking another.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode, CborLen)]
pub struct BrandRecord {
    /// Red, green and blue, in sRGB.
    #[n(0)]
    pub color: Option<[u8; 3]>,
    /// A PNG file of at most [`LOGO_BYTES_MAX`]; empty = no logo.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub logo: Vec<u8>,
    /// What the house is called; `None` = what the nodes' settings say.
    #[n(2)]
    pub name: Option<String>,
}

//! Copy-on-write collections. Their elements are stored in `Arc` chunks. A clone shares all chunks,
//! so its cost depends on the number of chunks, not of elements. A write copies only the chunk that
//! it changes, and only if that is shared.
//!
//! Without shared chunks they cost about as much as the standard collections. They never expose
//! hash order.

mod index;
mod key;
mod map;
mod queue;
mod set;

pub(crate) use index::CowIndex;
pub use key::CowKey;
pub(crate) use key::fold;
pub use map::CowMap;
pub use queue::CowQueue;
pub use set::CowSet;

//! The parts of a store, such as a write-ahead log or Merkle trees. Each is a file in `parts/`.
//!
//! A store is *open* if it has the setting `parts`. The list converts into ordinary settings when the drawing is read, so
//! no run ever sees it.
//!
//! | Module | Question |
//! |---|---|
//! | `table` | Which parts exist? |
//! | `wording` | Which parts does a phrase name? |
//! | `list` | Which parts of a list exclude each other, and which have nothing to do? |
//! | `unrun` | What runs for an entry that Kvorum doesn't implement, and which checks could it affect? |
//! | `signs` | Which parts do some settings show? |
//! | `convert` | Which settings does a list stand for, and which list do settings stand for? |
//! | `drawn` | Which parts are drawn as boxes or arrows? |
//! | `edit` | How does a drawing change when a part is added or removed? |

mod convert;
mod drawn;
mod edit;
mod list;
mod signs;
mod table;
mod unrun;
mod wording;

pub(crate) use convert::DrawnStore;
pub(crate) use drawn::list_drawn_parts;
pub use edit::PartChange;
pub use list::ListedPart;
pub(crate) use list::split_list;
pub use table::{PartBundle, PartPlace, PartRule, PartSpec, PartTable, find_part, part_table};
pub use unrun::{CheckSubject, UnrunPart, find_equivalent};
pub use wording::{PartLookup, find_node_count, find_parts, look_up_part};
pub(crate) use wording::{find_name, is_filler};

/// The setting of a store that lists its parts, separated by commas.
pub const PARTS_SETTING: &str = "parts";

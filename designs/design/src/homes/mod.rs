//! Decides which data each box has, so that an operation goes only where its data is.
//!
//! In a URL shortener, "Links" is the home of a `shorten`, "Key generator" is only consulted, and "Analytics" gets an
//! event from each `redirect`. Only the first can make a link durable.
//!
//! | Module | Question |
//! |---|---|
//! | `contents` | What does each box hold, by its tables, its `holds` setting or its label? |
//! | `roles` | What is each box to each operation? |
//! | `views` | Which part of the flows is about one kind of data? |

mod contents;
mod roles;
mod views;

pub(crate) use contents::suggests_data;
pub(crate) use roles::{assign_roles, check_homes_are_reached};

/// The setting in which a box names its data.
pub const HOLDS_SETTING: &str = "holds";

/// What a box is to an operation. A box that only passes requests on has the highest role of those behind it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DataRole {
    /// The operation doesn't go there.
    Absent,
    /// The operation needs something else from it, such as an ID.
    Consulted,
    /// It gets an event, which is other data.
    Event,
    /// It gets something that is computed from the write, and from which the write can't be restored.
    Derived,
    /// It has the operation's own data.
    Home,
}

//! Timeline diagrams. Operations are horizontal bars, each client has a lane, and time runs to the right (Herlihy and
//! Wing 1990, figure 1; Athalye's Porcupine draws histories the same way).
//!
//! Bar widths show order, not duration: two bars share a column exactly when neither operation returned before the
//! other was called. Linearizability depends only on this order, and an idle hour takes no more space than a
//! millisecond.

mod layout;
mod timeline_svg;
mod timeline_text;

pub use timeline_svg::timeline_svg;
pub use timeline_text::timeline_text;

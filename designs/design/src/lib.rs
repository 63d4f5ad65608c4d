//! A design is a graph, and the graph is what runs.
//!
//! ```text
//!   file, whiteboard, import ---------> DesignDrawing --> DesignGraph --+--> load run and bill
//!                                       (as written)      (with flows)  '--> search for counterexamples
//! ```
//!
//! A drawing is read in five passes, as an interviewer would read it:
//!
//! | Module | Question |
//! |---|---|
//! | `close_up` | Which boxes are the nodes, shards or replicas of one store or cache? |
//! | `read` | What are the typed settings of each box and arrow? |
//! | `direction` | Which arrows are requests, and which are replies or pulls? |
//! | `homes` | Which boxes have each operation's data? |
//! | `flow` | Which steps does each box take for each operation? |
//!
//! `describe` shows the result as numbered steps. The kinds of box are data, in `presets.toml`.
//! `part` converts a store's list of parts to its settings, and back.
//! `data` matches each operation with the keys of the tables.
//! `text` splits people's text into words. `answer` turns exact text into changes to a store.
//! `claim` is the grammar of what a design promises.
//! `import` reads Mermaid and Excalidraw, and `guess` picks a box's kind from its label.

#![allow(
    missing_docs,
    reason = "only Kvorum uses this crate, and many names need no comment"
)]

#[cfg(test)]
use kvorum_lessons as _;

mod answer;
mod cache_shards;
mod claim;
mod close_up;
mod data;
mod describe;
mod direction;
mod document;
mod drawing;
mod drawn_node;
mod file;
mod flow;
mod format;
mod gallery;
mod graph;
mod guess;
mod homes;
mod import;
mod level;
mod options;
mod part;
mod preset;
mod product;
mod read;
mod recent;
mod setting;
mod text;
mod version;
mod zookeeper;

pub use crate::answer::*;
pub use crate::claim::*;
pub use crate::data::*;
pub use crate::describe::{DesignReading, OperationReading};
pub use crate::document::{DesignDocument, DrawnNote};
pub use crate::drawing::*;
pub use crate::drawn_node::DrawnNode;
pub use crate::flow::{FlowStep, arrows_of_steps};
pub use crate::format::*;
pub use crate::gallery::{GalleryDesign, gallery};
pub use crate::graph::*;
pub use crate::guess::guess_kind;
pub use crate::homes::{DataRole, HOLDS_SETTING};
pub use crate::import::{
    BoxGuess, DiagramChoice, DrawingFormat, DrawnGroup, IMPORT_BYTES_MAX, ImportedDesign,
    import_diagram, import_drawing, unreadable_format,
};
pub use crate::level::ReplicaLevel;
pub use crate::options::*;
pub use crate::part::{
    CheckSubject, ListedPart, PARTS_SETTING, PartBundle, PartChange, PartLookup, PartPlace,
    PartRule, PartSpec, PartTable, UnrunPart, find_equivalent, find_node_count, find_part,
    find_parts, look_up_part, part_table,
};
pub use crate::preset::{BoxPreset, StorePart, find_preset, presets};
pub use crate::product::{BoxProduct, ClaimFamily, ProductDifference, ProductFigures, StoreLimits};
pub use crate::recent::RecentResults;
pub use crate::setting::{ModelRun, OptionRange, OptionSpec};
pub use crate::text::*;
pub use crate::version::check_graph_version;

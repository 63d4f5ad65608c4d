//! A design as its author wrote it. Files, the whiteboard and imports all become a [`DesignDrawing`].

use core::fmt;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The maximum number of boxes in a drawing.
pub const BOXES_MAX: usize = 256;
/// The maximum number of arrows in a drawing.
pub const ARROWS_MAX: usize = 1024;
/// The maximum number of operations.
pub const OPERATIONS_MAX: usize = 16;
/// The maximum number of arrows that a request follows, one after another.
pub const DEPTH_MAX: usize = 32;
/// The maximum number of calls that one request causes, apart from retries and `fanout`.
pub const CALLS_MAX: usize = 1024;
/// The maximum length of an ID or a label, in characters.
pub const NAME_CHARACTERS_MAX: usize = 200;

/// The maximum number of machines in a box that sizes itself.
pub(crate) const AUTO_NODES_MAX: usize = 10_000;

/// The value of `nodes` with which a box sizes itself for the load.
pub const AUTO_NODES: &str = "auto";
/// The value of `operations` with which an arrow is only drawn.
pub const NO_OPERATIONS: &str = "none";

/// Settings by name, as text. A nested setting has a dotted name, such as `index.scope`.
pub type WrittenSettings = BTreeMap<String, String>;

/// A design that hasn't been checked yet. [`DesignDrawing::read`] turns it into a graph that can run.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DesignDrawing {
    /// The format version, if the file states one that its contents don't imply.
    pub version: Option<i64>,
    pub scenario: Option<String>,
    pub claims: Vec<String>,
    pub boxes: Vec<DrawnBox>,
    /// The order matters, because a box writes to its targets in this order.
    pub arrows: Vec<DrawnArrow>,
    /// The operations by name. Without any, the design has `get` and `put`.
    pub operations: Vec<(String, WrittenSettings)>,
    pub attributes: Vec<(String, WrittenSettings)>,
    pub tables: Vec<(String, WrittenSettings)>,
    pub workload: WrittenSettings,
    pub regions: WrittenSettings,
    /// The faults and spikes of the load run.
    pub events: Vec<String>,
    /// The problem that a review was for, and the values that it assumed. No run depends on these.
    pub review: WrittenSettings,
}

#[derive(Clone, Debug, PartialEq)]
pub struct DrawnBox {
    pub id: String,
    /// The name of a preset.
    pub kind: String,
    pub settings: WrittenSettings,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DrawnArrow {
    pub from: String,
    pub to: String,
    pub settings: WrittenSettings,
}

/// Reads and changes [`WrittenSettings`] by name.
pub trait SettingsByName {
    /// Returns a setting's text, which is empty if it isn't written.
    fn text(&self, name: &str) -> &str;
    fn set(&mut self, name: &str, value: impl Into<String>);
    /// Changes a setting only if it isn't written.
    fn set_default(&mut self, name: &str, value: impl Into<String>);
}

impl SettingsByName for WrittenSettings {
    fn text(&self, name: &str) -> &str {
        self.get(name).map_or("", String::as_str)
    }

    fn set(&mut self, name: &str, value: impl Into<String>) {
        self.insert(name.to_owned(), value.into());
    }

    fn set_default(&mut self, name: &str, value: impl Into<String>) {
        self.entry(name.to_owned()).or_insert(value.into());
    }
}

impl DrawnBox {
    /// Returns the label, or the ID if there is none.
    #[must_use]
    pub fn name(&self) -> &str {
        self.settings.get("label").unwrap_or(&self.id)
    }

    #[must_use]
    pub fn sizes_itself(&self) -> bool {
        self.settings
            .get("nodes")
            .is_some_and(|it| it.trim().eq_ignore_ascii_case(AUTO_NODES))
    }
}

impl DrawnArrow {
    #[must_use]
    pub fn is_unused(&self) -> bool {
        self.settings.text("operations") == NO_OPERATIONS
    }
}

#[must_use]
pub fn to_settings(pairs: &[(&str, &str)]) -> WrittenSettings {
    pairs
        .iter()
        .map(|&(name, value)| (name.to_owned(), value.to_owned()))
        .collect()
}

impl DesignDrawing {
    pub fn add_box(&mut self, id: &str, kind: &str, settings: &[(&str, &str)]) {
        self.boxes.push(DrawnBox {
            id: id.to_owned(),
            kind: kind.to_owned(),
            settings: to_settings(settings),
        });
    }

    pub fn add_arrow(&mut self, from: &str, to: &str, settings: &[(&str, &str)]) {
        self.arrows.push(DrawnArrow {
            from: from.to_owned(),
            to: to.to_owned(),
            settings: to_settings(settings),
        });
    }

    pub fn add_operation(&mut self, name: &str, settings: &[(&str, &str)]) {
        self.operations
            .push((name.to_owned(), to_settings(settings)));
    }

    #[must_use]
    pub fn box_index(&self, id: &str) -> Option<usize> {
        self.boxes.iter().position(|it| it.id == id)
    }

    /// Removes a box and its arrows.
    pub fn remove_box(&mut self, id: &str) {
        self.boxes.retain(|it| it.id != id);
        self.arrows.retain(|it| it.from != id && it.to != id);
    }
}

/// A reason why a drawing can't run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawingError {
    /// The box to change, if the problem concerns one.
    pub box_id: Option<String>,
    /// The other end, if the problem concerns an arrow from that box.
    pub arrow_target: Option<String>,
    /// What is wrong, and how to fix it.
    pub message: String,
    /// The length of the start of `message` that names the box, in bytes.
    box_name_bytes: usize,
}

impl DrawingError {
    #[must_use]
    pub fn new(message: impl AsRef<str>) -> Self {
        let message = message.as_ref();
        // The message quotes the user's text, which must not control a terminal.
        let message = message.replace(|it: char| it.is_control() && it != '\n', "\u{fffd}");
        Self {
            box_id: None,
            arrow_target: None,
            message,
            box_name_bytes: 0,
        }
    }

    #[must_use]
    pub fn at_box(id: &str, message: &str) -> Self {
        let name = Self::new(format!("box '{id}': ")).message;
        Self {
            box_id: Some(id.to_owned()),
            box_name_bytes: name.len(),
            ..Self::new(name + message)
        }
    }

    /// Returns the message for a view that shows only the box `id`, and so needn't name it.
    #[must_use]
    pub fn message_inside(&self, id: &str) -> &str {
        match self.box_id.as_deref() == Some(id) {
            true => &self.message[self.box_name_bytes..],
            false => &self.message,
        }
    }

    pub(crate) fn at_arrow(from: &str, to: &str, message: &str) -> Self {
        Self {
            box_id: Some(from.to_owned()),
            arrow_target: Some(to.to_owned()),
            ..Self::new(format!("arrow '{from} -> {to}': {message}"))
        }
    }
}

impl fmt::Display for DrawingError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl core::error::Error for DrawingError {}

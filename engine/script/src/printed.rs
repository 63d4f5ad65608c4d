//! The output of a script line.

use crate::NodeId;
use crate::blocking::Conflict;
use crate::crdt::Kind;
use crate::script::Picture;
use crate::syntax::format_script_word;

/// The output of a script line, and whether the line succeeded.
pub(crate) struct LineOutput {
    pub(crate) text: String,
    pub(crate) held: bool,
    pub(crate) picture: Option<Picture>,
    /// Additional detail to print below the main output.
    pub(crate) detail: Option<String>,
    /// An alternative form of the output that an expectation after `->` may also match.
    pub(crate) also: Option<String>,
    /// The nodes that the output names. An expectation after `->` may give them as node expressions.
    pub(crate) nodes: Vec<NodeId>,
}

impl LineOutput {
    pub(crate) fn from_text(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            held: true,
            picture: None,
            detail: None,
            also: None,
            nodes: Vec::new(),
        }
    }

    /// Builds the output for a list of nodes.
    pub(crate) fn from_nodes(nodes: Vec<NodeId>) -> Self {
        let names = Self::from_text(join_or_placeholder(
            nodes.iter().map(NodeId::to_string),
            " ",
        ));
        Self { nodes, ..names }
    }

    /// Builds the output for a list of values. `write` receives a function that formats one value, and returns the
    /// whole line.
    pub(crate) fn from_values(
        conflict: Conflict,
        write: impl Fn(&dyn Fn(&[u8]) -> String) -> String,
    ) -> Self {
        if conflict != Conflict::Crdt(Kind::Map) {
            return Self::from_text(write(&|value| format_script_word(value)));
        }
        Self {
            also: Some(write(&|value| format_script_word(value))),
            ..Self::from_text(write(&|value| format_script_word(&format_map_entry(value))))
        }
    }
}

/// Converts a map entry from `name=Ann` to `name:Ann`, the syntax that `set` accepts.
fn format_map_entry(shown: &[u8]) -> Vec<u8> {
    let mut field = shown.to_vec();
    if let Some(equals) = field.iter().position(|byte| *byte == b'=') {
        field[equals] = b':';
    }
    field
}

/// Joins `texts` with the separator `between`, or returns `(nothing)` if there are none.
pub(crate) fn join_or_placeholder(
    texts: impl IntoIterator<Item = String>,
    between: &str,
) -> String {
    let texts: Vec<String> = texts.into_iter().collect();
    match texts.is_empty() {
        true => "(nothing)".to_owned(),
        false => texts.join(between),
    }
}

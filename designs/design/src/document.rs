//! A design file with the parts that only people read: its title, its notes and the positions of its boxes.

use std::collections::BTreeMap;

use toml::{Table, Value};

use crate::drawing::{DesignDrawing, DrawingError};
use crate::file::{key, parse_table, quoted};
use crate::version::check_graph_version;

/// The entries of a file that have no effect on a run.
pub(crate) const PRESENTATION: [&str; 4] = ["title", "description", "layout", "notes"];
/// The maximum distance of a position from the origin, along each axis.
pub(crate) const COORDINATE_PIXELS_MAX: i32 = 10_000;

/// Everything in a graph file, apart from its comments.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DesignDocument {
    pub drawing: DesignDrawing,
    pub title: Option<String>,
    pub description: Option<String>,
    /// The top-left corner of each box that has a position, in pixels.
    pub layout: BTreeMap<String, [i32; 2]>,
    pub notes: Vec<DrawnNote>,
}

/// Text on the canvas that isn't a box.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnNote {
    pub text: String,
    pub at: Option<[i32; 2]>,
}

fn parse_position(value: &Value) -> Option<[i32; 2]> {
    let pixels = |index: usize| {
        let number = value.get(index)?;
        let number = number
            .as_float()
            .or(number.as_integer().map(|it| it as f64))?;
        Some((number as i32).clamp(-COORDINATE_PIXELS_MAX, COORDINATE_PIXELS_MAX))
    };
    Some([pixels(0)?, pixels(1)?])
}

fn parse_note(value: &Value) -> Option<DrawnNote> {
    let at = match value.get("at") {
        Some(pair) => Some(parse_position(pair)?),
        None => None,
    };
    let known = 1 + usize::from(at.is_some());
    let text = value.get("text").unwrap_or(value).as_str()?.to_owned();
    let is_complete = value.as_table().is_none_or(|it| it.len() == known);
    is_complete.then_some(DrawnNote { text, at })
}

impl DesignDocument {
    /// Parses a file. It checks only the file's structure, as [`DesignDrawing::parse`] does.
    pub fn parse(text: &str) -> Result<Self, DrawingError> {
        check_graph_version(text)?;
        let table = parse_table(text)?;
        let drawing = DesignDrawing::from_table(&table, text)?;
        Self::with_presentation(drawing, &table).map_err(DrawingError::new)
    }

    fn with_presentation(drawing: DesignDrawing, table: &Table) -> Result<Self, String> {
        let line = |name: &str| {
            let text = table.get(name).map(|it| it.as_str().map(str::to_owned));
            text.map(|it| it.ok_or_else(|| format!("{name}: put the text in quotes")))
                .transpose()
        };
        let notes = table.get("notes").map_or(Some(Vec::new()), |it| {
            it.as_array()?.iter().map(parse_note).collect()
        });
        let layout = table.get("layout").map(|it| {
            it.as_table()
                .ok_or("layout: write it as a section, [layout]")
        });
        // A box without a usable position is placed automatically.
        let layout = (layout.transpose()?.into_iter().flatten())
            .filter_map(|(id, pair)| Some((id.clone(), parse_position(pair)?)));
        Ok(Self {
            drawing,
            title: line("title")?,
            description: line("description")?,
            layout: layout.collect(),
            notes: notes
                .ok_or("notes: write each as a [[notes]] section with text = \"...\" and, optionally, at = [x, y]")?,
        })
    }

    /// Returns a file from which [`DesignDocument::parse`] builds the same document.
    #[must_use]
    pub fn to_toml(&self) -> String {
        let mut text = String::new();
        for (name, line) in [("title", &self.title), ("description", &self.description)] {
            text.extend(line.as_ref().map(|it| format!("{name} = {}\n", quoted(it))));
        }
        text += &self.drawing.to_toml();
        if !self.layout.is_empty() {
            text += "\n[layout]\n";
        }
        for (id, at) in &self.layout {
            text += &format!("{} = {at:?}\n", key(id));
        }
        for note in &self.notes {
            text += &format!("\n[[notes]]\ntext = {}\n", quoted(&note.text));
            text.extend(note.at.map(|at| format!("at = {at:?}\n")));
        }
        text
    }
}

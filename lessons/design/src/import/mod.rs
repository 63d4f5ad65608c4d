//! Turns a Mermaid flowchart or an Excalidraw scene into a design, and a design into a Mermaid flowchart.
//!
//! ```text
//!   mermaid -----+--> Sketch ----------------> DesignDocument --> mermaid_export
//!   excalidraw --'    (shapes, groups, links)  (kinds are guessed)
//! ```

mod excalidraw;
mod geometry;
mod mermaid;
mod mermaid_export;
mod mermaid_text;
mod scene;
mod sketch;

use serde::{Serialize, Serializer};
use serde_json::json;

use crate::document::DesignDocument;
use crate::drawing::DrawingError;
use crate::file::parse_table;

/// The maximum size of a file to import. An Excalidraw file includes its images.
pub const IMPORT_BYTES_MAX: usize = 8 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrawingFormat {
    Mermaid,
    Excalidraw,
}

/// The result of an import.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportedDesign {
    pub format: DrawingFormat,
    pub document: DesignDocument,
    /// One guess for each box whose kind the source didn't state.
    pub guesses: Vec<BoxGuess>,
    /// A sentence about everything that was changed or left out.
    pub remarks: Vec<String>,
    /// Why the design can't run yet. The document is complete either way.
    pub problem: Option<DrawingError>,
}

/// The kind that a box was given, and why.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BoxGuess {
    pub id: String,
    pub label: String,
    /// The name of a preset.
    pub kind: String,
    /// A clause that can follow "because".
    pub reason: String,
    pub is_confident: bool,
}

/// A diagram in a file, which may be a Markdown page.
struct DiagramSource<'a> {
    format: DrawingFormat,
    text: &'a str,
    /// The number of lines before the diagram.
    lines_before: usize,
}

impl DrawingFormat {
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Mermaid => "Mermaid",
            Self::Excalidraw => "Excalidraw",
        }
    }

    /// Returns the format of a drawing, or `None` for a design file or any other text.
    #[must_use]
    pub fn detect(text: &str) -> Option<Self> {
        find_diagrams(text).first().map(|it| it.format)
    }

    fn of_diagram(text: &str) -> Option<Self> {
        if text.trim_start().starts_with('{') {
            return (text.contains("\"elements\"") || text.contains("\"excalidraw"))
                .then_some(Self::Excalidraw);
        }
        mermaid::diagram_type(text).map(|_| Self::Mermaid)
    }
}

/// Returns the diagrams in the code fences of `text`, or else `text` itself if it is a diagram.
fn find_diagrams(text: &str) -> Vec<DiagramSource<'_>> {
    let text = text.trim_start_matches('\u{feff}');
    let source = |text, lines_before| {
        DrawingFormat::of_diagram(text).map(|format| DiagramSource {
            format,
            text,
            lines_before,
        })
    };
    let (mut found, mut open, mut offset) = (Vec::new(), None::<(usize, usize)>, 0);
    for (index, line) in text.split_inclusive('\n').enumerate() {
        let mark = line.trim();
        let is_fence = mark.starts_with("```") || mark.starts_with("~~~") && !mark.contains(' ');
        if is_fence {
            match open.take() {
                Some((start, before)) => found.extend(source(&text[start..offset], before)),
                None => open = Some((offset + line.len(), index + 1)),
            }
        }
        offset += line.len();
    }
    found.extend(open.and_then(|(start, before)| source(&text[start..], before)));
    if found.is_empty() {
        return Vec::from_iter(source(text, 0));
    }
    // A note in a design file can quote a diagram.
    if parse_table(text).is_ok() {
        Vec::new()
    } else {
        found
    }
}

/// Imports a Mermaid flowchart or an Excalidraw scene. Either can be inside a Markdown code fence.
pub fn import_drawing(text: &str) -> Result<ImportedDesign, DrawingError> {
    if text.len() > IMPORT_BYTES_MAX {
        return Err(too_large(IMPORT_BYTES_MAX >> 20, "MiB"));
    }
    let mut text = text.replace("\r\n", "\n").replace('\r', "\n");
    // Some web pages turn the spaces in copied code into no-break spaces, which the comments of an export can't have.
    if text.contains("%%\u{a0}kvorum:") || text.contains("kvorum:\u{a0}") {
        text = text.replace('\u{a0}', " ");
    }
    let diagrams = find_diagrams(&text);
    let is_readable = |it: &&DiagramSource<'_>| {
        it.format == DrawingFormat::Excalidraw
            || mermaid::diagram_type(it.text) == Some(mermaid::FLOWCHART)
    };
    let source = diagrams.iter().find(is_readable).or(diagrams.first()).ok_or_else(|| {
        DrawingError::new(
            "this is neither a Mermaid flowchart nor an Excalidraw drawing; start a flowchart with \"flowchart LR\", or use an .excalidraw file"
                .to_owned(),
        )
    })?;
    let mut sketch = match source.format {
        DrawingFormat::Mermaid => mermaid::parse(source.text, source.lines_before)?,
        DrawingFormat::Excalidraw => excalidraw::parse(source.text)?,
    };
    let line = source.lines_before;
    if diagrams.len() > 1 {
        sketch.remarks.push(format!(
            "The text has {} diagrams, and only the one at line {line} was imported. To import another, copy it by itself.",
            diagrams.len()
        ));
    } else if text.trim().lines().count() > source.text.lines().count() + 2 {
        sketch.remarks.push(format!(
            "The text around the diagram at line {line} was left out."
        ));
    }
    sketch.into_design(source.format)
}

fn too_large(limit: usize, unit: &str) -> DrawingError {
    DrawingError::new(format!(
        "the drawing is too large, because the limit is {limit} {unit}; copy only the part that shows the design"
    ))
}

impl Serialize for ImportedDesign {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let guesses = self.guesses.iter().map(|it| {
            json!({ "id": it.id, "label": it.label, "kind": it.kind, "reason": it.reason, "confident": it.is_confident })
        });
        let problem =
            (self.problem.as_ref()).map(|it| json!({ "message": it.message, "box": it.box_id }));
        json!({
            "format": self.format.name(),
            "text": self.document.to_toml(),
            "guesses": Vec::from_iter(guesses),
            "remarks": self.remarks,
            "problem": problem,
        })
        .serialize(serializer)
    }
}

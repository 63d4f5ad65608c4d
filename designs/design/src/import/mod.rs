//! Turns a Mermaid flowchart or an Excalidraw scene into a design, and a design into a Mermaid flowchart.
//!
//! ```text
//!   mermaid -----+--> Sketch ----------------> DesignDocument --> mermaid_export
//!   excalidraw --'    (shapes, groups, links)  (kinds are guessed)
//! ```
//!
//! `choice` picks one of a file's sketches. `annotations` takes out what only explains it, `kinds` and `labels` read the
//! rest, and `odd_arrows` makes the result run. An export records its whole design, so it skips those steps.

mod annotations;
mod box_names;
mod choice;
mod excalidraw;
mod geometry;
mod kinds;
mod labels;
mod mermaid;
mod mermaid_export;
mod mermaid_text;
mod odd_arrows;
mod scene;
mod sketch;
mod store_inside;
mod unreadable;
mod words;

use serde::{Serialize, Serializer};

use crate::document::DesignDocument;
use crate::drawing::DrawingError;
use crate::file::parse_table;
pub use choice::DiagramChoice;
use sketch::{Sketch, to_one_line};
pub use unreadable::unreadable_format;

/// The maximum size of a file to import. An Excalidraw file includes its images.
pub const IMPORT_BYTES_MAX: usize = 8 << 20;
/// The maximum number of diagrams in a file.
const DIAGRAMS_MAX: usize = 256;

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
    /// The flowcharts of a page, or the separate sketches on a canvas.
    pub diagrams: Vec<DiagramChoice>,
    /// The position of the imported one among them.
    pub diagram: usize,
    pub groups: Vec<DrawnGroup>,
}

/// A subgraph or a frame around some boxes. A design file has no groups.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnGroup {
    pub title: String,
    /// The IDs of the boxes inside it, at any depth.
    pub boxes: Vec<String>,
}

/// The kind that a box was given, and why.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BoxGuess {
    pub id: String,
    pub label: String,
    /// The name of a preset.
    pub kind: String,
    /// A clause that can follow "because".
    pub reason: String,
    #[serde(rename = "confident")]
    pub is_confident: bool,
}

impl BoxGuess {
    /// Returns the clearest name of the kind. A hash ring has the same preset as a write-ahead log.
    #[must_use]
    pub fn shown_kind(&self) -> &str {
        if self.kind == store_inside::DETAIL_KIND {
            "store-part"
        } else {
            &self.kind
        }
    }
}

/// A diagram in a file, which may be a Markdown page.
struct DiagramSource<'a> {
    format: DrawingFormat,
    text: &'a str,
    /// The number of lines before the diagram.
    lines_before: usize,
    /// The last heading before the diagram.
    heading: &'a str,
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
    let source = |text, lines_before, heading| {
        DrawingFormat::of_diagram(text).map(|format| DiagramSource {
            format,
            text,
            lines_before,
            heading,
        })
    };
    let (mut found, mut open, mut offset) = (Vec::new(), None::<(usize, usize)>, 0);
    let (mut heading, mut has_colons) = ("", false);
    for (index, line) in text.split_inclusive('\n').enumerate() {
        let mark = line.trim();
        let is_fence = mark.starts_with("```") || mark.starts_with("~~~") && !mark.contains(' ');
        // The wikis of Azure DevOps put a diagram between "::: mermaid" and ":::".
        let colon_fence = mark.strip_prefix(":::").map(str::trim);
        let opens_colons = open.is_none() && colon_fence == Some("mermaid");
        if open.is_none() && mark.starts_with('#') {
            heading = mark.trim_matches(['#', '*', ' ']);
        }
        if is_fence || opens_colons || has_colons && colon_fence == Some("") {
            has_colons = opens_colons;
            match open.take() {
                Some((start, before)) => {
                    found.extend(source(&text[start..offset], before, heading))
                }
                None => open = Some((offset + line.len(), index + 1)),
            }
        }
        offset += line.len();
    }
    found.extend(open.and_then(|(start, before)| source(&text[start..], before, heading)));
    if found.is_empty() {
        return Vec::from_iter(source(text, 0, ""));
    }
    // A note in a design file can quote a diagram.
    if parse_table(text).is_ok() {
        Vec::new()
    } else {
        found
    }
}

/// Imports the main diagram of a file. A Mermaid flowchart or an Excalidraw scene can be inside a Markdown code fence.
pub fn import_drawing(text: &str) -> Result<ImportedDesign, DrawingError> {
    import_diagram(text, None)
}

/// Imports the diagram at a position in [`ImportedDesign::diagrams`], or else the main one.
pub fn import_diagram(text: &str, diagram: Option<usize>) -> Result<ImportedDesign, DrawingError> {
    if text.len() > IMPORT_BYTES_MAX {
        return Err(too_large(IMPORT_BYTES_MAX >> 20, "MiB"));
    }
    let mut text = text.replace("\r\n", "\n").replace('\r', "\n");
    // Some web pages turn the spaces in copied code into no-break spaces, which the comments of an export can't have.
    if text.contains("%%\u{a0}kvorum:") || text.contains("kvorum:\u{a0}") {
        text = text.replace('\u{a0}', " ");
    }
    let sources = find_diagrams(&text);
    if sources.is_empty() {
        return Err(unreadable_format(text.as_bytes()).unwrap_or_else(|| DrawingError::new(
            "this is neither a Mermaid flowchart nor an Excalidraw drawing; start a flowchart with \"flowchart LR\", or use an .excalidraw file",
        )));
    }
    let mut candidates = parse_diagrams(&sources)?;
    let total = candidates.len().max(sources.len());
    if candidates.iter().any(|it| !it.choice.boxes.is_empty()) {
        candidates.retain(|it| !it.choice.boxes.is_empty());
    }
    let count = candidates.len();
    let main = (0..count)
        .rev()
        .max_by_key(|&it| candidates[it].completeness);
    let diagram = diagram.or(main).filter(|it| *it < count).ok_or_else(|| {
        DrawingError::new(format!(
            "the file has no such diagram; choose a number from 1 to {count}"
        ))
    })?;
    let diagrams = Vec::from_iter(candidates.iter().map(|it| it.choice.clone()));
    let Candidate {
        mut sketch,
        format,
        choice,
        ..
    } = candidates.swap_remove(diagram);
    if total > 1 {
        let left_out = match total - count {
            0 => String::new(),
            others => format!(
                " Only flowcharts with arrows are offered, which leaves out {others} of them."
            ),
        };
        sketch.remarks.push(format!(
            "The file has {total} diagrams, and this one is \"{}\".{left_out}",
            choice.title
        ));
    }
    let guesses = sketch.build_document()?;
    Ok(ImportedDesign {
        format,
        problem: sketch.find_problem(),
        document: sketch.document,
        guesses,
        remarks: sketch.remarks,
        diagrams,
        diagram,
        groups: sketch.groups,
    })
}

/// A diagram that can be imported.
struct Candidate {
    sketch: Sketch,
    format: DrawingFormat,
    choice: DiagramChoice,
    /// How likely it is to be the main diagram. A canvas with several sketches is never suggested as a whole.
    completeness: Option<i64>,
}

/// Returns the readable diagrams.
fn parse_diagrams(sources: &[DiagramSource<'_>]) -> Result<Vec<Candidate>, DrawingError> {
    if sources.len() > DIAGRAMS_MAX {
        return Err(too_large(DIAGRAMS_MAX, "diagrams"));
    }
    let (mut candidates, mut failures) = (Vec::new(), Vec::new());
    for source in sources {
        let (format, line) = (source.format, source.lines_before + 1);
        let parsed = match format {
            DrawingFormat::Mermaid => mermaid::parse(source.text, source.lines_before),
            DrawingFormat::Excalidraw => excalidraw::parse(source.text),
        };
        let whole = match parsed {
            Ok(sketch) => sketch,
            Err(error) => {
                let is_other_type = format == DrawingFormat::Mermaid
                    && mermaid::diagram_type(source.text) != Some(mermaid::FLOWCHART);
                failures.push((is_other_type, line, error));
                continue;
            }
        };
        let parts = if format == DrawingFormat::Excalidraw {
            whole.separate_sketches()
        } else {
            Vec::new()
        };
        let title = match whole.document.title.as_deref().unwrap_or(source.heading) {
            _ if format == DrawingFormat::Excalidraw => "The whole canvas".to_owned(),
            "" => format!("The flowchart at line {line}"),
            title => format!("{:.80}", to_one_line(title)),
        };
        let last = (whole, title, parts.is_empty());
        let parts = parts
            .into_iter()
            .zip(1..)
            .map(|(it, number)| (it, format!("Sketch {number} from the top"), true));
        candidates.extend(
            parts
                .chain([last])
                .map(|(sketch, title, is_one)| Candidate {
                    completeness: is_one.then(|| sketch.completeness(&title)),
                    choice: sketch.to_choice(title),
                    sketch,
                    format,
                }),
        );
    }
    failures.sort_by_key(|it| it.0);
    if candidates.is_empty() {
        return Err(failures.swap_remove(0).2);
    }
    for (_, line, error) in failures.iter().filter(|it| !it.0) {
        for candidate in &mut candidates {
            candidate.sketch.remarks.push(format!(
                "The diagram at line {line} can't be read: {error}."
            ));
        }
    }
    Ok(candidates)
}

fn too_large(limit: usize, unit: &str) -> DrawingError {
    DrawingError::new(format!(
        "the drawing is too large, because the limit is {limit} {unit}; copy only the part that shows the design"
    ))
}

/// An import, as its JSON has it.
#[derive(Serialize)]
struct ImportedDrawing {
    format: &'static str,
    /// The design file.
    text: String,
    guesses: Vec<BoxGuess>,
    remarks: Vec<String>,
    problem: Option<ImportProblem>,
    diagrams: Vec<DiagramChoice>,
    /// The position of the imported diagram.
    diagram: usize,
    /// This is always empty. It remains for programs that read it.
    figures: Vec<String>,
}

#[derive(Serialize)]
struct ImportProblem {
    message: String,
    #[serde(rename = "box")]
    box_id: Option<String>,
}

impl Serialize for ImportedDesign {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let drawing = ImportedDrawing {
            format: self.format.name(),
            text: self.document.to_toml(),
            guesses: self.guesses.clone(),
            remarks: self.remarks.clone(),
            problem: self.problem.clone().map(|it| ImportProblem {
                message: it.message,
                box_id: it.box_id,
            }),
            diagrams: self.diagrams.clone(),
            diagram: self.diagram,
            figures: Vec::new(),
        };
        drawing.serialize(serializer)
    }
}

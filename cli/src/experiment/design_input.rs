//! The input of `kvorum design`, which is a design file, a Mermaid flowchart or an Excalidraw drawing.

use std::fmt::Display;
use std::fs::OpenOptions;
use std::io::{self, Read as _, Write as _};
use std::path::Path;

use kvorum::live::text::{self, TextError};
use kvorum_course::estimate::Catalog;
use kvorum_design::{
    BehaviorKind, DesignDocument, DesignDrawing, DrawingFormat, ImportedDesign,
    check_graph_version, import_drawing, unreadable_format,
};
use kvorum_design_board::RunnableDesign;
use kvorum_design_scenarios::design::open_design_file;

use super::design_record::print_notes;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::files::{Existing, STANDARD, unwritable_file_error, write_atomically};

/// The maximum size of a design file or a catalog, in bytes.
pub(super) const FILE_BYTES_MAX: usize = 1 << 20;
/// The width of a kind in the list of guesses, in characters.
const KIND_COLUMNS: usize = 14;

pub(super) struct DesignInput {
    /// The text as it was given.
    pub(super) source: String,
    /// The design file, which is the result of the import if there was one.
    pub(super) text: String,
    pub(super) imported: Option<ImportedDesign>,
}

pub(super) fn read_file_or_stdin(path: &Path, bytes_max: usize) -> Result<String, Stop> {
    let (mut bytes, limit) = (Vec::new(), bytes_max as u64 + 1);
    let read = match path == Path::new(STANDARD) {
        true => io::stdin().lock().take(limit).read_to_end(&mut bytes),
        false => OpenOptions::new()
            .read(true)
            .open(path)
            .and_then(|it| it.take(limit).read_to_end(&mut bytes)),
    };
    if let Some(error) = unreadable_format(&bytes) {
        return Err(invalid_file_error(path, &[error.message]));
    }
    let text = read
        .map_err(TextError::Source)
        .and_then(|_| text::read(&bytes[..], bytes_max));
    text.map_err(|error| match error {
        TextError::TooLong { .. } => too_long_error(path, bytes_max),
        TextError::Source(_) => invalid_file_error(path, &[format!("{error}; check the path")]),
        _ => invalid_file_error(path, &[error.to_string()]),
    })
}

fn too_long_error(path: &Path, bytes_max: usize) -> Stop {
    let limit = bytes_max >> 20;
    invalid_file_error(
        path,
        &[format!(
            "the file is longer than the limit of {limit} MiB; remove images and anything else that isn't needed"
        )],
    )
}

pub(super) fn invalid_file_error(path: &Path, problems: &[impl Display]) -> Stop {
    let lines = problems
        .iter()
        .map(|problem| format!("{}: {problem}", path.display()));
    Stop::Usage(lines.collect::<Vec<_>>().join("\n"))
}

/// Reads a design that is about to run. Unlike an unfinished whiteboard, it must keep its data somewhere, or its latency
/// and its bill would describe a system that does nothing.
pub(super) fn parse_design<'a>(
    text: &str,
    catalog: &'a Catalog,
) -> Result<RunnableDesign<'a>, Vec<String>> {
    use BehaviorKind::{Cache, Limiter, Queue, Store};
    let design = RunnableDesign::parse(text, catalog)?;
    let mut boxes = design.graph().boxes.iter();
    match boxes.any(|it| it.preset.is_opaque || matches!(it.kind(), Store | Cache | Queue | Limiter)) {
        true => Ok(design),
        false => Err(vec![
            "the design has no store; add a box that holds its data, such as db = \"store\", and an arrow to it".to_owned(),
        ]),
    }
}

fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    let extension = path.extension().unwrap_or_default();
    extensions
        .iter()
        .any(|it| extension.eq_ignore_ascii_case(it))
}

impl DesignInput {
    /// Reads the text of a design or a drawing. `path` names it in messages.
    pub(super) fn parse(path: &Path, text: String) -> Result<Self, Stop> {
        if DrawingFormat::detect(&text).is_some()
            || has_extension(path, &["mmd", "mermaid", "excalidraw"])
            || has_extension(path, &["json", "md"])
                && (text.trim().is_empty()
                    || !DesignDrawing::is_graph_file(&text)
                        && RunnableDesign::parse(&text, Catalog::built_in()).is_err())
        {
            let imported =
                import_drawing(&text).map_err(|it| invalid_file_error(path, &[it.message]))?;
            return Ok(Self {
                text: imported.document.to_toml(),
                imported: Some(imported),
                source: text,
            });
        }
        check_graph_version(&text).map_err(|it| invalid_file_error(path, &[it.message]))?;
        match text.len() > FILE_BYTES_MAX {
            true => Err(too_long_error(path, FILE_BYTES_MAX)),
            false => Ok(Self {
                source: text.clone(),
                text,
                imported: None,
            }),
        }
    }

    /// Returns whether this is somebody's drawing, as opposed to a design that Kvorum wrote or exported.
    pub(super) fn is_sketch(&self) -> bool {
        self.imported
            .as_ref()
            .is_some_and(|it| !it.guesses.is_empty())
    }

    /// Shows what an import guessed and what it changed.
    pub(super) fn print_import(&self, terminal: &mut Terminal) -> Result<(), Stop> {
        let Some(imported) = &self.imported else {
            return Ok(());
        };
        let (format, document) = (imported.format.name(), &imported.document);
        terminal.title(format!("Imported from {format}"))?;
        let counts = [
            (document.drawing.boxes.len(), "box", "boxes"),
            (document.drawing.arrows.len(), "arrow", "arrows"),
            (document.notes.len(), "note", "notes"),
        ];
        let [boxes, arrows, notes] = counts
            .map(|(count, one, many)| format!("{count} {}", if count == 1 { one } else { many }));
        terminal.print_prose(&format!("The drawing has {boxes}, {arrows} and {notes}."))?;
        if !imported.guesses.is_empty() {
            terminal.print_prose(
                "Kvorum guessed these kinds. A question mark means that it isn't sure.",
            )?;
            writeln!(terminal)?;
        }
        for guess in &imported.guesses {
            let kind = format!(
                "{}{}",
                guess.shown_kind(),
                if guess.is_confident { "" } else { "?" }
            );
            let text = format!(
                "{} (\"{}\"), because {}",
                guess.id, guess.label, guess.reason
            );
            terminal.print_named(&kind, KIND_COLUMNS, &text)?;
        }
        print_notes(&imported.remarks, terminal)?;
        Ok(writeln!(terminal)?)
    }

    /// Writes the design to a new file, in the format that the file's extension names.
    pub(super) fn save(
        &self,
        source: &Path,
        path: &Path,
        terminal: &mut Terminal,
    ) -> Result<Exit, Stop> {
        let opened = open_design_file(&self.text).map_err(|it| invalid_file_error(source, &it))?;
        let to_mermaid = || {
            DesignDocument::parse(&opened)
                .map(|it| it.to_mermaid())
                .map_err(|it| invalid_file_error(source, &[it.message]))
        };
        if self.imported.is_none() && !DesignDrawing::is_graph_file(&self.text) {
            RunnableDesign::parse(&self.text, Catalog::built_in())
                .map_err(|it| invalid_file_error(source, &it))?;
        }
        let text = match path {
            _ if has_extension(path, &["toml"]) => opened.to_string(),
            _ if has_extension(path, &["mmd", "mermaid"]) => to_mermaid()?,
            _ if has_extension(path, &["md"]) => format!("```mermaid\n{}```\n", to_mermaid()?),
            _ => {
                let advice =
                    "end the name with .toml for a design file, or with .mmd or .md for Mermaid";
                return Err(invalid_file_error(path, &[advice]));
            }
        };
        write_atomically(path, Existing::Kept, |file| {
            file.write_all(text.as_bytes())
                .map_err(|error| unwritable_file_error(path, &error))
        })?;
        self.print_import(terminal)?;
        terminal.print_prose(&format!("Saved the design as {}.", path.display()))?;
        if let Some(problem) = self.imported.as_ref().and_then(|it| it.problem.as_ref()) {
            terminal.print_prose(&format!("It can't run yet: {problem}."))?;
        }
        Ok(Exit::from_check(true))
    }
}

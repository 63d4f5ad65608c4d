//! Names the formats that Kvorum doesn't read, and says what to do instead.

use super::DrawingFormat;
use crate::drawing::{DesignDrawing, DrawingError};
use crate::file::parse_table;

/// How far into a binary file its signature can end, also after a browser has decoded it as text.
const SIGNATURE_BYTES_MAX: usize = 28;
const FROM_PICTURE: &str = "use the Mermaid text or the .excalidraw file that it was made from, or draw its boxes on the whiteboard";
const REDRAW: &str = "draw its boxes on the whiteboard, or write them as a Mermaid flowchart, such as \"flowchart LR; users --> api --> db\"";

/// A format's marks, its name, and the advice for it.
type ForeignFormat = (&'static [&'static str], &'static str, &'static str);

const BINARY_FORMATS: [ForeignFormat; 7] = [
    (&["\u{fffd}PNG"], "a PNG picture", FROM_PICTURE),
    (
        &["JFIF\0", "Exif\0", "\u{fffd}\u{fffd}\u{fffd}\u{fffd}\0"],
        "a JPEG picture",
        FROM_PICTURE,
    ),
    (&["GIF87a", "GIF89a"], "a GIF picture", FROM_PICTURE),
    (&["WEBPVP8"], "a WebP picture", FROM_PICTURE),
    (&["ftypheic"], "a HEIC picture", FROM_PICTURE),
    (&["%PDF-"], "a PDF document", FROM_PICTURE),
    (
        &["PK\u{3}\u{4}"],
        "a ZIP archive, such as a Visio or Office file",
        REDRAW,
    ),
];
const TEXT_FORMATS: [ForeignFormat; 7] = [
    (
        &["<mxfile", "<mxGraphModel", "%3CmxGraphModel", "&lt;mxfile"],
        "a draw.io diagram",
        REDRAW,
    ),
    (
        &["```compressed-json"],
        "a compressed Obsidian drawing",
        "in Obsidian, run the command \"Decompress current Excalidraw file\", or copy the shapes and paste them",
    ),
    (&["<svg"], "an SVG picture", FROM_PICTURE),
    (&["@startuml"], "a PlantUML diagram", REDRAW),
    (&["digraph "], "a Graphviz diagram", REDRAW),
    (
        &["tldrawFileFormatVersion", "application/tldraw"],
        "a tldraw drawing",
        REDRAW,
    ),
    (
        &["![", "<img "],
        "a page whose diagrams are pictures",
        FROM_PICTURE,
    ),
];

/// Returns an error that names the file's format, if it is a known one that Kvorum doesn't read.
#[must_use]
pub fn unreadable_format(bytes: &[u8]) -> Option<DrawingError> {
    let text = String::from_utf8_lossy(bytes);
    let start = &text[..text.floor_char_boundary(SIGNATURE_BYTES_MAX)];
    let find = |formats: &[ForeignFormat], text: &str| {
        formats
            .iter()
            .copied()
            .find(|it| it.0.iter().any(|mark| text.contains(mark)))
    };
    let (_, name, advice) = find(&BINARY_FORMATS, start).or_else(|| {
        find(&TEXT_FORMATS, &text).filter(|_| {
            DrawingFormat::detect(&text).is_none()
                && parse_table(&text).is_err()
                && !DesignDrawing::is_graph_file(&text)
        })
    })?;
    Some(DrawingError::new(format!(
        "this is {name}, which Kvorum doesn't read; {advice}"
    )))
}

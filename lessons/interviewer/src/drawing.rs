//! Draws a design as it would appear on a whiteboard: the zones and a key's replicas, the write and read paths with
//! their latencies, and a checklist of what an interviewer looks for. The paths and latencies come from running both
//! requests in the simulator.

use core::fmt::Write;

use kvorum::base::time::Pretty;
use kvorum::draw::{SpacetimeOptions, ring_svg, spacetime_svg, spacetime_text};
use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;

use super::design::Design;
use super::scenario::{ClientOperation, OperationKind};
use super::trial::{Client, Rehearsal};

/// The width of the text drawing, in columns.
const COLUMNS: usize = 78;
/// The vertical gap between two diagrams, in pixels.
const GAP: f64 = 16.0;

/// An item on the interviewer's checklist for the drawing, with this design's answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawingPoint {
    /// The question that the drawing must answer.
    pub asked: &'static str,
    /// This design's answer.
    pub answer: String,
}

/// Returns the interviewer's checklist, in the order in which one would walk through the drawing.
#[must_use]
pub fn checklist(design: &Design) -> Vec<DrawingPoint> {
    let copies = design.setting("replication");
    let point = |asked, answer: String| DrawingPoint { asked, answer };
    let (writes, reads) = (written(design), read(design));
    let mut points = vec![
        point(
            "How is a key mapped to its nodes?",
            format!(
                "every node computes it, using the same placement ({})",
                design.setting("placement")
            ),
        ),
        point(
            "Which nodes store the key?",
            match design.number("zones") {
                1 => format!("{copies} replicas, all in one zone"),
                zones => format!("{copies} replicas, spread across {zones} zones"),
            },
        ),
        point(
            "Which node coordinates a write?",
            match design.setting("writers") {
                "one" => "one node per item, which merges writes before storing them".to_owned(),
                _ => "whichever node the client contacts".to_owned(),
            },
        ),
        point(
            "When does the fsync happen?",
            match design.setting("durability") {
                "memory" => {
                    "after the acknowledgment, so a power failure can lose the write".to_owned()
                }
                _ => "before each acknowledgment".to_owned(),
            },
        ),
        point(
            "When is a write acknowledged to the client?",
            match (design.is_agreed(), design.setting("sloppy")) {
                (true, _) => format!("when a majority of the {copies} replicas has accepted it"),
                (false, "on") => format!(
                    "when W replicas or fallback nodes have it (W = {}, N = {copies})",
                    level(design, writes)
                ),
                (false, _) => format!(
                    "when W replicas have it (W = {}, N = {copies})",
                    level(design, writes)
                ),
            },
        ),
        point(
            "What does a read do when two replicas disagree?",
            differing(design.setting("conflict")).to_owned(),
        ),
    ];
    if let Some(reads) = reads
        && !design.is_agreed()
    {
        let answer = format!(
            "R replicas (R = {}, N = {copies})",
            level(design, Some(reads))
        );
        points.push(point("How many replicas does a read wait for?", answer));
    }
    points
}

fn level(design: &Design, operation: Option<&ClientOperation>) -> String {
    operation
        .map_or("quorum", |operation| design.level(&operation.name))
        .to_owned()
}

fn differing(conflict: &str) -> &'static str {
    match conflict {
        "lww" => "it keeps the version with the later timestamp",
        "lww-wall" => "it keeps the version with the later wall-clock timestamp",
        "merge" => "it returns the union of their items",
        "cas" => "there are no conflicts, because every change goes through consensus",
        "siblings" => "it returns both versions as siblings, and the client merges them",
        "register" => "it keeps the value that was set later",
        _ => "it merges them using the CRDT's merge rule",
    }
}

fn written(design: &Design) -> Option<&ClientOperation> {
    let mut operations = design.scenario.operations.iter();
    operations.find(|operation| operation.kind != OperationKind::Read)
}

fn read(design: &Design) -> Option<&ClientOperation> {
    design.scenario.doing(OperationKind::Read)
}

/// Renders the drawing as plain text, at most 80 columns wide.
///
/// # Panics
/// Panics if the design can't be simulated, which doesn't happen for a design that parsed successfully.
#[must_use]
pub fn text(design: &Design) -> String {
    let walks = walks(design).expect("a design that was read can be built");
    let mut text = zones(design, &walks[0].scene);
    for walk in &walks {
        let _ = write!(text, "\n{}\n", walk.title);
        let trace = walk.scene.cluster().trace();
        text.push_str(&spacetime_text(trace, &walk.options, COLUMNS));
    }
    text.push_str("\nWhat an interviewer looks for:\n");
    for point in checklist(design) {
        let _ = writeln!(text, "  [ ] {}\n      {}", point.asked, point.answer);
    }
    text
}

/// Lists the nodes in each zone as text, with the key's replicas in brackets.
fn zones(design: &Design, scene: &Rehearsal<'_>) -> String {
    let key = &design.scenario.data.key;
    let members = scene.cluster().placement().members();
    let owners: Vec<String> = scene.owners().iter().map(ToString::to_string).collect();
    let mut text = format!(
        "{key} is stored on {} of {} nodes ({} placement): {}.\n\n",
        owners.len(),
        members.len(),
        design.setting("placement"),
        owners.join(", ")
    );
    for zone in 1..=design.number("zones") {
        let mut line = format!("  zone {zone}  ");
        for member in members.iter().filter(|member| member.zone.0 == zone) {
            let node = member.node.to_string();
            let has_copy = owners.contains(&node);
            let _ = write!(
                line,
                " {:6}",
                if has_copy {
                    format!("[{node}]")
                } else {
                    format!(" {node}")
                }
            );
        }
        let _ = writeln!(text, "{}", line.trim_end());
    }
    if members.len() < design.number("nodes") as usize {
        let _ = writeln!(
            text,
            "\n  The diagram shows only some of your {} nodes.",
            design.setting("nodes")
        );
    }
    text
}

/// Renders the drawing as an SVG document that shows the ring with the key's replicas, followed by a write and a read.
///
/// # Panics
/// Panics if the design can't be simulated, which doesn't happen for a design that parsed successfully.
#[must_use]
pub fn svg(design: &Design) -> String {
    let walks = walks(design).expect("a design that was read can be built");
    let key = design.scenario.data.key.as_bytes();
    let copies = design.number("replication") as usize;
    let placement = walks[0].scene.cluster().placement();
    let mut pictures = vec![ring_svg(placement, Some((key, copies)))];
    let drawn = |walk: &Walk<'_>| spacetime_svg(walk.scene.cluster().trace(), &walk.options);
    pictures.extend(walks.iter().map(drawn));
    let (mut body, mut width, mut height) = (String::new(), 0.0_f64, 0.0);
    for picture in pictures {
        let (wide, high) = (size(&picture, "width"), size(&picture, "height"));
        let placed = picture.replacen("<svg ", &format!("<svg x=\"0\" y=\"{height}\" "), 1);
        body.push_str(&placed);
        width = width.max(wide);
        height += high + GAP;
    }
    let title = &design.scenario.title;
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" role=\"img\" aria-label=\"{title}\" viewBox=\"0 0 {width} {height}\" \
         width=\"{width}\" height=\"{height}\">\n{body}</svg>\n"
    )
}

/// Returns the value of an SVG's `width` or `height` attribute, in pixels.
fn size(picture: &str, name: &str) -> f64 {
    let at = picture.split_once(&format!(" {name}=\""));
    let number = at.and_then(|(_, rest)| rest.split('"').next());
    number.and_then(|number| number.parse().ok()).unwrap_or(0.0)
}

/// A single request, traced in its own simulated cluster.
struct Walk<'a> {
    title: String,
    scene: Rehearsal<'a>,
    options: SpacetimeOptions,
}

/// Simulates and traces one write and one read with this design.
fn walks(design: &Design) -> Result<Vec<Walk<'_>>, ScriptError> {
    let operations = [written(design), read(design)].into_iter().flatten();
    let walk = |operation: &ClientOperation| {
        let mut scene = Rehearsal::open(design, "", &operation.name, TraceKeep::All)?;
        if operation.kind == OperationKind::Read {
            scene.prepare()?;
            scene.rest()?;
        }
        let from = scene.cluster().now();
        scene.timed(operation, Client::Near, None)?;
        let to = scene.cluster().now();
        let took = Pretty(to.since(from));
        Ok(Walk {
            title: format!("{}: {}, took {took}", operation.name, operation.about),
            scene,
            options: SpacetimeOptions {
                from: Some(from),
                to: Some(to),
                ..SpacetimeOptions::default()
            },
        })
    };
    operations.map(walk).collect()
}

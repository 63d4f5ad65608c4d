//! Draws a design as it would appear on a whiteboard: the zones and a key's replicas, the write and read paths with
//! their latencies, and a checklist of what an interviewer looks for. The paths and latencies come from running both
//! requests in the simulator.

use core::fmt::Write;

use kvorum::NodeId;
use kvorum::base::time::Pretty;
use kvorum::draw::{SpacetimeOptions, escape, ring_svg, spacetime_svg, spacetime_text};
use kvorum::sim::trace::{Trace, TraceKeep};
use kvorum_design::{StoreOptions, StoreReadRepair};
use kvorum_design_check::{Client, DesignFixture, join_with_and};

use super::design::{Design, DesignArchitecture, DesignStore};
use super::scenario::{ClientOperation, OperationKind};

const MUST_RUN: &str = "a parsed design must run in the simulator";
/// The width of the text drawing, in columns.
const COLUMNS: usize = 78;
/// The vertical gap between two diagrams, in pixels.
const GAP: f64 = 16.0;
/// The width of the picture of the zones, and the height of each of its rows, in pixels.
const ZONES_WIDTH: f64 = 720.0;
const ZONE_ROW: f64 = 44.0;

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
    let store = design.store();
    let (options, copies) = (&store.options, store.options.replication);
    let point = |asked, answer: String| DrawingPoint { asked, answer };
    let mut points = vec![
        point(
            "How is a key mapped to its nodes?",
            match (options.is_ranged, store.architecture().has_leaders()) {
                _ if !options.is_partitioned => {
                    "nothing partitions the keys, so every node stores all of them".to_owned()
                }
                (true, _) => "by key range, so adjacent keys share a partition".to_owned(),
                (false, true) => "the hash of the key selects a partition".to_owned(),
                (false, false) => format!(
                    "every node computes it, using the same placement ({})",
                    options.placement
                ),
            },
        ),
        point(
            "Which nodes store the key?",
            match (store.zones, copies) {
                (_, 1) => "one node, with no other copy".to_owned(),
                (1, _) => format!("{copies} replicas, all in one zone"),
                _ if !options.is_zone_aware => format!("{copies} replicas, which may share a zone"),
                (zones, _) => format!(
                    "{copies} replicas, spread across {} zones",
                    zones.min(copies)
                ),
            },
        ),
        point(
            "Which node coordinates a write?",
            match (leader_role_name(store), options.has_one_writer) {
                (Some(title), _) => format!("the partition's {title}; other nodes forward to it"),
                (None, true) => {
                    "one node per item, which merges writes before storing them".to_owned()
                }
                (None, false) => "whichever node the client contacts".to_owned(),
            },
        ),
        point(
            "When does the fsync happen?",
            match (store.syncs_writes(), options.has_sstables) {
                (true, _) => "before each acknowledgment",
                (false, true) => {
                    "only when the memtable is flushed, so a crash loses the writes since then"
                }
                (false, false) if store.skips_fsync() => {
                    "after the acknowledgment, so a power failure can lose the write"
                }
                (false, false) => {
                    "never, because the data is only in memory, so a crash loses all of it"
                }
            }
            .to_owned(),
        ),
        point(
            "When is a write acknowledged to the client?",
            describe_acknowledgment(design, store),
        ),
    ];
    let read = first_read_operation(design);
    if let Some(title) = leader_role_name(store) {
        let reader = match read.is_some_and(|it| store.can_read_any_replica(it)) {
            true => "any one replica, which may be stale".to_owned(),
            false => format!("the {title}"),
        };
        let failover = match (store.architecture(), copies) {
            (_, 1) => "the partition is unavailable until that node comes back",
            (DesignArchitecture::Raft, _) => "a majority of the replicas elects a new leader",
            _ => "a replica is promoted, and writes that it lacks are lost",
        };
        points.push(point("Which replica serves a read?", reader));
        points.push(point(
            "What happens when the leader fails?",
            failover.to_owned(),
        ));
        return points;
    }
    points.push(point(
        "What does a read do when two replicas disagree?",
        describe_conflict_resolution(&store.setting("conflict")).to_owned(),
    ));
    if let Some(read) = read.filter(|_| !store.uses_leaderless_consensus()) {
        let answer = format!("R replicas (R = {}, N = {copies})", store.level(&read.name));
        points.push(point("How many replicas does a read wait for?", answer));
    }
    if copies > 1 && !store.uses_leaderless_consensus() {
        points.push(point(
            "How does a replica get the writes that it missed?",
            describe_repair(options),
        ));
    }
    points
}

/// Returns what the store calls the leader of a partition, or `None` if it is leaderless.
fn leader_role_name(store: &DesignStore) -> Option<&'static str> {
    match store.architecture() {
        DesignArchitecture::Leaderless => None,
        DesignArchitecture::Raft => Some("leader"),
        DesignArchitecture::Primary => Some("primary"),
    }
}

fn describe_acknowledgment(design: &Design, store: &DesignStore) -> String {
    let (architecture, copies) = (store.architecture(), store.options.replication);
    if architecture == DesignArchitecture::Raft || store.uses_leaderless_consensus() {
        return format!("when a majority of the {copies} replicas has accepted it");
    }
    let level = first_write_operation(design).map_or("quorum", |it| store.level(&it.name));
    match (architecture, level, store.options.sloppy) {
        (DesignArchitecture::Primary, "1", _) => {
            "as soon as the primary has it, so a failover can lose it".to_owned()
        }
        (DesignArchitecture::Primary, ..) => {
            format!("when W copies exist, counting the primary (W = {level}, N = {copies})")
        }
        (.., true) => {
            format!("when W replicas or fallback nodes have it (W = {level}, N = {copies})")
        }
        _ => format!("when W replicas have it (W = {level}, N = {copies})"),
    }
}

fn describe_repair(options: &StoreOptions) -> String {
    let mechanisms = [
        (options.has_hints, "hinted handoff"),
        (options.read_repair != StoreReadRepair::Off, "read repair"),
        (options.has_anti_entropy, "anti-entropy with Merkle trees"),
    ];
    let names = Vec::from_iter(
        mechanisms
            .into_iter()
            .filter_map(|(has, name)| has.then_some(name.to_owned())),
    );
    match names.is_empty() {
        true => "it doesn't, so it stays stale until the key is written again".to_owned(),
        false => format!("through {}", join_with_and(&names)),
    }
}

fn describe_conflict_resolution(conflict: &str) -> &'static str {
    match conflict {
        "lww" => "it keeps the version with the later timestamp",
        "lww-wall" => "it keeps the version with the later wall-clock timestamp",
        "merge" => "it returns the union of their items",
        "cas" => "there are no conflicts, because every change goes through consensus",
        "siblings" => "it returns the newer version, or both as siblings if they are concurrent",
        "register" => "it keeps the value that was set later",
        _ => "it merges them using the CRDT's merge rule",
    }
}

fn first_write_operation(design: &Design) -> Option<&ClientOperation> {
    let mut operations = design.scenario.operations.iter();
    operations.find(|operation| operation.kind != OperationKind::Read)
}

fn first_read_operation(design: &Design) -> Option<&ClientOperation> {
    design.scenario.operation_of_kind(OperationKind::Read)
}

/// Renders the drawing as plain text, at most 80 columns wide.
///
/// # Panics
/// Panics if the design can't be simulated, which doesn't happen for a design that parsed successfully.
#[must_use]
pub fn text(design: &Design) -> String {
    let draw = |trace: &Trace, options: &SpacetimeOptions| spacetime_text(trace, options, COLUMNS);
    let store = design.store();
    let (fixture, walks) = simulate_write_and_read(design, store, draw).expect(MUST_RUN);
    let mut text = render_zones_text(design, store, &fixture);
    for walk in &walks {
        let _ = write!(text, "\n{}\n{}", walk.title, walk.picture);
    }
    text.push_str("\nWhat an interviewer looks for:\n");
    for point in checklist(design) {
        let _ = writeln!(text, "  [ ] {}\n      {}", point.asked, point.answer);
    }
    text
}

/// Says where the key is stored. In a leader-based design, the first replica is the leader.
fn placement_heading(design: &Design, store: &DesignStore, fixture: &DesignFixture<'_>) -> String {
    let mut owners: Vec<String> = fixture
        .key_replicas()
        .iter()
        .map(ToString::to_string)
        .collect();
    if let (Some(title), Some(first)) = (leader_role_name(store), owners.first_mut()) {
        let _ = write!(first, " ({title})");
    }
    let key = &design.scenario.data.key;
    format!("{key} is stored on {}.", owners.join(", "))
}

/// Says how many of the design's nodes the simulator runs, unless it runs them all.
fn simulated_node_count_note(store: &DesignStore, fixture: &DesignFixture<'_>) -> Option<String> {
    let (shown, nodes) = (fixture.cluster().nodes().len(), store.nodes);
    (shown < nodes).then(|| {
        format!(
            "The diagram shows {shown} of your {nodes} nodes, which is enough to follow one key."
        )
    })
}

/// Returns the nodes of each zone.
fn nodes_by_zone(store: &DesignStore, fixture: &DesignFixture<'_>) -> Vec<Vec<NodeId>> {
    let members = fixture.cluster().placement().members();
    let nodes_of = |zone| {
        let inside = members.iter().filter(|member| member.zone.0 == zone);
        inside.map(|member| member.node).collect()
    };
    (1..=store.zones as u32).map(nodes_of).collect()
}

/// Lists the nodes in each zone as text, with the key's replicas in brackets.
fn render_zones_text(design: &Design, store: &DesignStore, fixture: &DesignFixture<'_>) -> String {
    let mut text = format!("{}\n\n", placement_heading(design, store, fixture));
    for (zone, nodes) in (1..).zip(nodes_by_zone(store, fixture)) {
        let mut line = format!("  zone {zone}  ");
        for node in nodes {
            let name = match fixture.key_replicas().contains(&node) {
                true => format!("[{node}]"),
                false => format!(" {node}"),
            };
            let _ = write!(line, " {name:6}");
        }
        let _ = writeln!(text, "{}", line.trim_end());
    }
    if let Some(note) = simulated_node_count_note(store, fixture) {
        let _ = writeln!(text, "\n  {note}");
    }
    text
}

/// Draws a card with a line of text at the top, and `body` below it. It uses the style sheet of the other diagrams.
fn render_card_svg(class: &str, text: &str, body: &str, height: f64) -> String {
    format!(
        "<rect class=\"kv-card\" x=\"0.5\" y=\"0.5\" width=\"{}\" height=\"{}\" rx=\"8\"/>\n\
         <text class=\"{class}\" x=\"20\" y=\"26\">{}</text>\n{body}",
        ZONES_WIDTH - 1.0,
        height - 1.0,
        escape(text)
    )
}

/// Draws the nodes in each zone, with the role of each of the key's replicas.
fn render_zones_svg(design: &Design, store: &DesignStore, fixture: &DesignFixture<'_>) -> String {
    let (mut body, mut y) = (String::new(), ZONE_ROW);
    for (zone, nodes) in (1..).zip(nodes_by_zone(store, fixture)) {
        let (baseline, pitch) = (y + 21.0, (600.0 / nodes.len() as f64).min(120.0));
        let _ = writeln!(
            body,
            r#"<text class="kv-soft" x="20" y="{baseline}">zone {zone}</text>"#
        );
        for (column, node) in nodes.iter().enumerate() {
            let place = fixture
                .key_replicas()
                .iter()
                .position(|owner| owner == node);
            let (outline, style, role) = match (place, leader_role_name(store)) {
                (None, _) => ("kv-hair", "kv-soft", ""),
                (Some(0), Some(title)) => ("kv-msg", "kv-bold kv-tint-msg", title),
                (Some(_), Some("leader")) => ("kv-box", "kv-bold", "follower"),
                (Some(_), _) => ("kv-box", "kv-bold", "replica"),
            };
            let (x, width) = (90.0 + column as f64 * pitch, pitch - 6.0);
            let _ = writeln!(
                body,
                r#"<rect class="{outline}" x="{x:.0}" y="{y}" width="{width:.0}" height="34" rx="6"/><text class="{style}" x="{:.0}" y="{baseline}" text-anchor="middle">{node} {role}</text>"#,
                x + width / 2.0
            );
        }
        y += ZONE_ROW;
    }
    let height = y + 8.0;
    let card = render_card_svg(
        "kv-head",
        &placement_heading(design, store, fixture),
        &body,
        height,
    );
    format!("<svg width=\"{ZONES_WIDTH}\" height=\"{height}\">\n{card}</svg>\n")
}

/// Renders the drawing as an SVG document that shows where the key is stored, followed by a write and a read.
///
/// # Panics
/// Panics if the design can't be simulated, which doesn't happen for a design that parsed successfully.
#[must_use]
pub fn svg(design: &Design) -> String {
    let store = design.store();
    let (fixture, walks) = simulate_write_and_read(design, store, spacetime_svg).expect(MUST_RUN);
    let key = design.scenario.data.key.as_bytes();
    let (options, copies) = (&store.options, store.options.replication);
    let placement =
        match store.architecture().has_leaders() || options.is_ranged || !options.is_partitioned {
            true => render_zones_svg(design, store, &fixture),
            false => ring_svg(fixture.cluster().placement(), Some((key, copies))),
        };
    let requests = walks.into_iter().map(|walk| walk.picture);
    let pictures = [placement].into_iter().chain(requests);
    let (mut body, mut width, mut height) = (String::new(), ZONES_WIDTH, 0.0);
    if let Some(note) = simulated_node_count_note(store, &fixture) {
        body = render_card_svg("kv-soft", &note, "", ZONE_ROW);
        height = ZONE_ROW + GAP;
    }
    for picture in pictures {
        let (wide, high) = (
            svg_dimension(&picture, "width"),
            svg_dimension(&picture, "height"),
        );
        let placed = picture.replacen("<svg ", &format!("<svg x=\"0\" y=\"{height}\" "), 1);
        body.push_str(&placed);
        width = width.max(wide);
        height += high + GAP;
    }
    let title = escape(&design.scenario.title);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"kv-pic\" role=\"img\" aria-label=\"{title}\" viewBox=\"0 0 {width} {height}\" \
         width=\"{width}\" height=\"{height}\">\n{body}</svg>\n"
    )
}

/// Returns the value of an SVG's `width` or `height` attribute, in pixels.
fn svg_dimension(picture: &str, name: &str) -> f64 {
    let at = picture.split_once(&format!(" {name}=\""));
    let number = at.and_then(|(_, rest)| rest.split('"').next());
    number.and_then(|number| number.parse().ok()).unwrap_or(0.0)
}

/// One request, as a space-time diagram.
struct RequestDiagram {
    title: String,
    picture: String,
}

/// Simulates a write and then a read in one cluster, so that the read returns what the write stored. `draw` renders
/// each request's part of the trace.
fn simulate_write_and_read<'a>(
    design: &Design,
    store: &'a DesignStore,
    draw: fn(&Trace, &SpacetimeOptions) -> String,
) -> Result<(DesignFixture<'a>, Vec<RequestDiagram>), Box<dyn core::error::Error>> {
    let store = store.scripted();
    let mut fixture = DesignFixture::without_fault(store, "A write and a read", TraceKeep::All)?;
    let mut walks = Vec::new();
    for operation in [first_write_operation(design), first_read_operation(design)]
        .into_iter()
        .flatten()
    {
        let from = fixture.cluster().now();
        fixture.measure_latency(store.operation(&operation.name), Client::Near, None)?;
        let to = fixture.cluster().now();
        let took = Pretty(to.since(from));
        let options = SpacetimeOptions {
            from: Some(from),
            to: Some(to),
            ..SpacetimeOptions::default()
        };
        walks.push(RequestDiagram {
            title: format!("{}: {}, took {took}", operation.name, operation.about),
            picture: draw(fixture.cluster().trace(), &options),
        });
        fixture.wait_for_delivery()?;
    }
    Ok((fixture, walks))
}

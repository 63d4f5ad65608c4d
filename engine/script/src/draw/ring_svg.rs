//! Renders the hash ring as SVG.

use core::f64::consts::TAU;

use super::legend::{KEYS_SAMPLED, Legend, format_percent};
use super::style::node_css_class;
use super::svg::{Anchor, Point, Svg, format_number, point_at};
use super::text::{display_width, format_count_with_noun, format_key, format_ordinal, wrap_text};
use super::walk::{KeyWalk, TokenRole};
use crate::NodeId;
use crate::ring::{Placement, Ring, Token};

const WIDTH: f64 = 720.0;
const TOP: f64 = 48.0;
/// The ring's radius in pixels, measured to the middle of the colored band. `CENTRE` is the ring's center.
const RADIUS: f64 = 132.0;
const CENTRE: Point = Point { x: 200.0, y: 248.0 };
/// The width of the ring's colored band, in pixels. This must match the style sheet.
const BAND: f64 = 16.0;
/// The radius, in pixels, of the inner arc that shows the walk from a key to its replicas.
const LANE: f64 = RADIUS - 30.0;
const LEGEND_X: f64 = 412.0;
const LEGEND_ROWS_MAX: usize = 16;
const ROW: f64 = 22.0;
/// Above this many tokens, the ring is drawn as equal slices, each colored by the node that owns its midpoint.
const TOKENS_DRAWN_MAX: usize = 1024;
/// Above this many tokens, the tick marks between tokens are omitted because they would hide the band.
const TICKS_MAX: usize = 320;
const SKIPS_DRAWN_MAX: usize = 40;
const KEY_COLUMNS_MAX: usize = 22;
/// The longest line of small text that fits next to the ring.
const NOTE_COLUMNS_MAX: usize = 45;

/// Renders a placement as SVG: the ring, with each token in its node's color, and the fraction that each node owns. If
/// `key` gives a key and a replication factor, the diagram also shows the key's position, its preference list and the
/// skipped tokens. A placement that is not a ring is drawn as a bar chart of ownership.
///
/// ```
/// use kvorum::draw::ring_svg;
/// use kvorum::ring::{Member, Ring};
/// use kvorum::{NodeId, Zone};
///
/// let members = (1..=5).map(|id| Member { node: NodeId(id), zone: Zone(1), weight: 1 }).collect();
/// let svg = ring_svg(&Ring::new(members, 8, 7)?, Some((b"cart", 3)));
/// assert!(svg.starts_with("<svg"));
/// # Ok::<(), kvorum::Error>(())
/// ```
#[must_use]
pub fn ring_svg(placement: &dyn Placement, key: Option<(&[u8], usize)>) -> String {
    match placement.as_ring() {
        Some(ring) => render_ring(ring, key),
        None => render_ownership_bars(placement, key),
    }
}

fn render_ring(ring: &Ring, key: Option<(&[u8], usize)>) -> String {
    let walk = key.map(|(key, copies)| KeyWalk::new(ring, key, copies));
    let owners = walk.as_ref().map_or(&[][..], |walk| &walk.owners);
    let legend = Legend::new(ring, owners, LEGEND_ROWS_MAX);
    let mut svg = Svg::new();
    let heading = ring_heading(ring);
    svg.draw_text("kv-head", point_at(20.0, 30.0), Anchor::Start, &heading);
    svg.end_panel();

    draw_ownership_arcs(&mut svg, ring);
    draw_token_labels(&mut svg, ring);
    let mut description = format!("{heading}. {}", describe_legend(&legend));
    match (key, &walk) {
        (Some((key, _)), Some(walk)) => {
            draw_key_walk(&mut svg, walk);
            draw_center_key(&mut svg, &format_key(key, KEY_COLUMNS_MAX), walk);
            description.push_str(&describe_key_replicas(ring, key, &walk.owners));
        }
        _ => {
            let tokens = format_count_with_noun(ring.tokens().len(), "token");
            svg.draw_text(
                "kv-soft",
                point_at(CENTRE.x, CENTRE.y - 4.0),
                Anchor::Middle,
                &tokens,
            );
            let seed = format!("seed {}", ring.seed());
            svg.draw_text(
                "kv-soft kv-small",
                point_at(CENTRE.x, CENTRE.y + 14.0),
                Anchor::Middle,
                &seed,
            );
        }
    }
    svg.end_panel();

    let mut y = draw_legend(
        &mut svg,
        &legend,
        point_at(LEGEND_X, TOP + 14.0),
        WIDTH - LEGEND_X - 20.0,
    );
    let mut notes = Vec::new();
    if let (Some((key, _)), Some(walk)) = (key, &walk) {
        notes.push((
            "kv-bold",
            format!("Preference list of {}", format_key(key, KEY_COLUMNS_MAX)),
        ));
        notes.extend(preference_list_lines(ring, &walk.owners));
        let skipped = wrap_text(&walk.describe_skipped_tokens(), NOTE_COLUMNS_MAX, 3);
        notes.extend(skipped.into_iter().map(|line| ("kv-soft kv-small", line)));
    }
    if ring.tokens().len() > TOKENS_DRAWN_MAX {
        notes.push((
            "kv-soft kv-small",
            format!(
                "drawn as {TOKENS_DRAWN_MAX} slices for {}",
                format_count_with_noun(ring.tokens().len(), "token")
            ),
        ));
    }
    y += 8.0;
    for (class, note) in notes.iter().filter(|(_, note)| !note.is_empty()) {
        y += 18.0;
        svg.draw_text(class, point_at(LEGEND_X, y), Anchor::Start, note);
    }
    if let Some(walk) = &walk {
        y = draw_marker_legend(&mut svg, walk, y);
    }
    svg.end_panel();
    let height = (CENTRE.y + RADIUS + 74.0).max(y + 24.0);
    svg.finish(WIDTH, height, &heading, &description)
}

fn ring_heading(placement: &dyn Placement) -> String {
    let nodes = format_count_with_noun(placement.members().len(), "node");
    match placement.as_ring() {
        Some(ring) => {
            let tokens = format_count_with_noun(ring.tokens_per_node() as usize, "token");
            let weighted = placement.members().iter().any(|member| member.weight > 1);
            let each = if weighted {
                "per unit of weight"
            } else {
                "each"
            };
            format!("Hash ring: {nodes}, {tokens} {each}")
        }
        None => format!("Placement by {}: {nodes}", placement.name()),
    }
}

fn describe_legend(legend: &Legend) -> String {
    let row = |row: &super::legend::LegendRow| {
        format!("{} owns {}", row.member.node, format_percent(row.share))
    };
    let mut words: Vec<String> = legend.rows.iter().map(row).collect();
    words.extend(legend.rest.clone());
    words.join(", ") + "."
}

fn describe_key_replicas(placement: &dyn Placement, key: &[u8], owners: &[NodeId]) -> String {
    let list = KeyWalk::format_preference_list(placement, owners);
    format!(" Key {}: {list}.", format_key(key, KEY_COLUMNS_MAX))
}

/// Formats the preference list as lines of up to three replicas.
fn preference_list_lines(
    placement: &dyn Placement,
    owners: &[NodeId],
) -> Vec<(&'static str, String)> {
    const LINES_MAX: usize = 4;
    let mut lines: Vec<(&'static str, String)> = Vec::new();
    for (index, chunk) in owners.chunks(3).enumerate() {
        if index == LINES_MAX {
            let left = owners.len() - 3 * LINES_MAX;
            lines.push(("", format!("and {left} more")));
            break;
        }
        let named = chunk.iter().enumerate().map(|(offset, owner)| {
            let place = format_ordinal(3 * index + offset + 1);
            format!(
                "{place} {}",
                KeyWalk::format_preference_list(placement, &[*owner])
            )
        });
        lines.push(("", named.collect::<Vec<_>>().join(", ")));
    }
    lines
}

/// Returns the point at distance `radius` from the center, `turn` full turns clockwise from the top.
fn point_on_circle(turn: f64, radius: f64) -> Point {
    let angle = turn * TAU;
    point_at(
        CENTRE.x + radius * angle.sin(),
        CENTRE.y - radius * angle.cos(),
    )
}

/// Returns the SVG path of a clockwise arc. `start` and the length `turns` are fractions of a full turn.
fn arc_path(start: f64, turns: f64, radius: f64) -> String {
    let mut d = String::new();
    let from = point_on_circle(start, radius);
    d.push_str(&format!(
        "M{},{}",
        format_number(from.x),
        format_number(from.y)
    ));
    // Draw two halves, because a single SVG arc can't describe a full circle.
    for half in [0.5, 1.0] {
        let to = point_on_circle(start + turns * half, radius);
        let r = format_number(radius);
        d.push_str(&format!(
            "A{r},{r} 0 0 1 {},{}",
            format_number(to.x),
            format_number(to.y)
        ));
    }
    d
}

/// Returns the ring's ranges as `(start, length, owner)`, in fractions of a full turn. Adjacent ranges with the same
/// owner are merged.
fn owned_ranges(ring: &Ring) -> Vec<(f64, f64, NodeId)> {
    let tokens = ring.tokens();
    let mut ends: Vec<(f64, NodeId)> = match tokens.len() {
        0..=TOKENS_DRAWN_MAX => tokens
            .iter()
            .map(|(token, node)| (token.ring_fraction(), *node))
            .collect(),
        _ => (0..TOKENS_DRAWN_MAX)
            .map(|slice| {
                let turn = |part: f64| (slice as f64 + part) / TOKENS_DRAWN_MAX as f64;
                let middle = Token((turn(0.5) * u64::MAX as f64) as u64);
                (turn(1.0), ring.owners_at(middle, 1)[0])
            })
            .collect(),
    };
    ends.dedup_by(|next, kept| {
        let same = next.1 == kept.1;
        if same {
            kept.0 = next.0;
        }
        same
    });
    let last = ends[ends.len() - 1].0 - 1.0;
    let starts = core::iter::once(last).chain(ends.iter().map(|(end, _)| *end));
    starts
        .zip(&ends)
        .map(|(start, (end, node))| (start, end - start, *node))
        .collect()
}

fn draw_ownership_arcs(svg: &mut Svg, ring: &Ring) {
    for (start, turns, node) in owned_ranges(ring) {
        svg.draw_path(
            &format!("kv-arc {}", node_css_class(node)),
            &arc_path(start, turns, RADIUS),
        );
    }
    if ring.tokens().len() <= TICKS_MAX {
        for (token, _) in ring.tokens() {
            let (inner, outer) = (RADIUS - BAND / 2.0, RADIUS + BAND / 2.0);
            let turn = token.ring_fraction();
            svg.draw_line(
                "kv-walk",
                point_on_circle(turn, inner - 1.0),
                point_on_circle(turn, outer + 3.0),
            );
        }
    }
}

/// Labels each token with its node, outside the band. A label that doesn't fit next to the band moves outward and gets
/// a leader line, or is omitted.
fn draw_token_labels(svg: &mut Svg, ring: &Ring) {
    const TIERS: [f64; 3] = [16.0, 32.0, 48.0];
    if ring.tokens().len() > TICKS_MAX {
        return;
    }
    let mut placed: Vec<Point> = Vec::new();
    for (token, node) in ring.tokens() {
        let label = node.to_string();
        let turn = token.ring_fraction();
        let width = 7.0 * display_width(&label) as f64 + 3.0;
        let free = TIERS.iter().enumerate().find_map(|(tier, out)| {
            let point = point_on_circle(turn, RADIUS + BAND / 2.0 + out);
            let clear = |other: &Point| {
                (other.x - point.x).abs() >= width || (other.y - point.y).abs() >= 13.0
            };
            placed.iter().all(clear).then_some((tier, point))
        });
        let Some((tier, point)) = free else {
            continue;
        };
        if tier > 0 {
            let edge = point_on_circle(turn, RADIUS + BAND / 2.0 + 3.0);
            let end = point_on_circle(turn, RADIUS + BAND / 2.0 + TIERS[tier] - 9.0);
            svg.draw_line("kv-leader", edge, end);
        }
        svg.draw_text(
            "kv-halo kv-small",
            point_at(point.x, point.y + 4.0),
            Anchor::Middle,
            &label,
        );
        placed.push(point);
    }
}

fn draw_key_walk(svg: &mut Svg, walk: &KeyWalk) {
    let start = walk.position.ring_fraction();
    if let Some(last) = walk.steps.last() {
        let turn = last.token.ring_fraction() - start;
        let turns = if turn < 0.0 { turn + 1.0 } else { turn };
        svg.draw_path("kv-walk", &arc_path(start, turns, LANE));
    }
    let inside = RADIUS - BAND / 2.0 - 1.0;
    svg.draw_line(
        "kv-walk",
        point_on_circle(start, inside),
        point_on_circle(start, LANE),
    );
    let skips = walk
        .steps
        .iter()
        .filter(|step| !matches!(step.met, TokenRole::Owner(_)));
    for step in skips.take(SKIPS_DRAWN_MAX) {
        draw_skip_marker(
            svg,
            point_on_circle(step.token.ring_fraction(), LANE),
            step.met,
        );
    }
    let mut badges: Vec<Point> = Vec::new();
    let mut places = Vec::new();
    for step in &walk.steps {
        if let TokenRole::Owner(place) = step.met {
            let turn = step.token.ring_fraction();
            let centre = badge_position(turn, &badges);
            svg.draw_line("kv-walk", centre, point_on_circle(turn, inside));
            svg.draw_arrow_head("kv-solid", centre, point_on_circle(turn, inside));
            badges.push(centre);
            places.push(place);
        }
    }
    for (centre, place) in badges.into_iter().zip(places) {
        draw_replica_badge(svg, centre, place);
    }
    let Point { x, y } = point_on_circle(start, RADIUS);
    let diamond = [(0.0, -8.0), (8.0, 0.0), (0.0, 8.0), (-8.0, 0.0)];
    let corners =
        diamond.map(|(dx, dy)| format!("{},{}", format_number(x + dx), format_number(y + dy)));
    svg.draw_path("kv-badge", &format!("M{}Z", corners.join("L")));
}

/// Returns the position for a replica's numbered badge: on the walk arc, or nearby if another badge is in the way.
fn badge_position(turn: f64, others: &[Point]) -> Point {
    const STEP: f64 = 20.0;
    const ASIDE: [f64; 5] = [0.0, 0.035, -0.035, 0.07, -0.07];
    let clear = |point: &Point| {
        let apart = |other: &Point| (other.x - point.x).hypot(other.y - point.y) >= STEP;
        others.iter().all(apart)
    };
    let places = ASIDE.iter().flat_map(|aside| {
        (0..3).map(move |tier| point_on_circle(turn + aside, LANE - STEP * f64::from(tier)))
    });
    places
        .into_iter()
        .find(clear)
        .unwrap_or_else(|| point_on_circle(turn, LANE))
}

fn draw_replica_badge(svg: &mut Svg, centre: Point, place: usize) {
    svg.draw_circle("kv-badge", centre, 9.0, "");
    let below = point_at(centre.x, centre.y + 4.0);
    svg.draw_text("kv-badge-text", below, Anchor::Middle, &place.to_string());
}

fn draw_skip_marker(svg: &mut Svg, centre: Point, met: TokenRole) {
    match met {
        TokenRole::SameZone => svg.draw_rect(
            "kv-skip",
            point_at(centre.x - 4.0, centre.y - 4.0),
            8.0,
            8.0,
            0.0,
        ),
        _ => svg.draw_circle("kv-skip", centre, 4.0, "node already chosen"),
    }
}

fn draw_center_key(svg: &mut Svg, key: &str, walk: &KeyWalk) {
    svg.draw_text(
        "kv-small kv-soft",
        point_at(CENTRE.x, CENTRE.y - 18.0),
        Anchor::Middle,
        "key",
    );
    svg.draw_text(
        "kv-mono kv-bold",
        point_at(CENTRE.x, CENTRE.y),
        Anchor::Middle,
        key,
    );
    let position = format!("at {}", walk.position);
    svg.draw_text(
        "kv-mono kv-soft",
        point_at(CENTRE.x, CENTRE.y + 18.0),
        Anchor::Middle,
        &position,
    );
}

/// Draws the legend for the skipped-token markers, and returns the y coordinate of its last line.
fn draw_marker_legend(svg: &mut Svg, walk: &KeyWalk, mut y: f64) -> f64 {
    let has = |met: TokenRole| walk.steps.iter().any(|step| step.met == met);
    let lines = [
        (TokenRole::SameNode, "skipped: node already chosen"),
        (TokenRole::SameZone, "skipped: zone already used"),
    ];
    y += 4.0;
    for (met, meaning) in lines.into_iter().filter(|(met, _)| has(*met)) {
        y += 18.0;
        draw_skip_marker(svg, point_at(LEGEND_X + 6.0, y - 4.0), met);
        svg.draw_text(
            "kv-soft kv-small",
            point_at(LEGEND_X + 20.0, y),
            Anchor::Start,
            meaning,
        );
    }
    y
}

/// Draws one legend row per node, starting at `corner` and `width` pixels wide. Returns the y coordinate of the last
/// row.
fn draw_legend(svg: &mut Svg, legend: &Legend, corner: Point, width: f64) -> f64 {
    let largest = legend.largest_share();
    let (left, mut y) = (corner.x, corner.y);
    let bar_left = left + 118.0;
    let bar_width = width - 118.0 - 50.0;
    for row in &legend.rows {
        let swatch = node_css_class(row.member.node);
        let middle = y - 4.0;
        svg.draw_line(
            &format!("kv-arc {swatch}"),
            point_at(left, middle),
            point_at(left + 16.0, middle),
        );
        svg.draw_text(
            "kv-bold",
            point_at(left + 24.0, y),
            Anchor::Start,
            &row.member.node.to_string(),
        );
        let zone = match row.member.weight {
            1 => row.member.zone.to_string(),
            weight => format!("{} ×{weight}", row.member.zone),
        };
        svg.draw_text("kv-soft", point_at(left + 66.0, y), Anchor::Start, &zone);
        svg.draw_rect(
            "kv-track",
            point_at(bar_left, y - 11.0),
            bar_width,
            14.0,
            2.0,
        );
        svg.draw_rect(
            "kv-bar",
            point_at(bar_left, y - 11.0),
            bar_width * row.share / largest,
            14.0,
            2.0,
        );
        svg.draw_text(
            "kv-small",
            point_at(left + width, y),
            Anchor::End,
            &format_percent(row.share),
        );
        if let Some(place) = row.place {
            draw_replica_badge(svg, point_at(bar_left + 12.0, middle), place);
        }
        y += ROW;
    }
    if let Some(rest) = &legend.rest {
        svg.draw_text("kv-soft", point_at(left + 24.0, y), Anchor::Start, rest);
        y += ROW;
    }
    y - ROW
}

fn render_ownership_bars(placement: &dyn Placement, key: Option<(&[u8], usize)>) -> String {
    const ROWS_MAX: usize = 32;
    let owners = key.map_or(Vec::new(), |(key, copies)| placement.owners(key, copies));
    let legend = Legend::new(placement, &owners, ROWS_MAX);
    let heading = ring_heading(placement);
    let mut description = format!("{heading}. {}", describe_legend(&legend));
    let mut svg = Svg::new();
    svg.draw_text("kv-head", point_at(20.0, 30.0), Anchor::Start, &heading);
    let sampled = format!("share of {KEYS_SAMPLED} sampled keys");
    svg.draw_text(
        "kv-soft kv-small",
        point_at(WIDTH - 20.0, 30.0),
        Anchor::End,
        &sampled,
    );
    let mut y = draw_legend(&mut svg, &legend, point_at(20.0, TOP + 18.0), WIDTH - 40.0);
    if let Some((key, _)) = key {
        description.push_str(&describe_key_replicas(placement, key, &owners));
        y += 30.0;
        let title = format!("Preference list of {}", format_key(key, KEY_COLUMNS_MAX));
        svg.draw_text("kv-bold", point_at(20.0, y), Anchor::Start, &title);
        for (class, line) in preference_list_lines(placement, &owners) {
            y += 18.0;
            svg.draw_text(class, point_at(20.0, y), Anchor::Start, &line);
        }
    }
    svg.finish(WIDTH, y + 24.0, &heading, &description)
}

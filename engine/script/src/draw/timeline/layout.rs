//! Selects the operations that a timeline shows, and assigns each one a lane and a range of columns.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::time::format_instant;
use crate::check::{
    Asked, Edge, Effect, History, Moment, Operation, Outcome, describe_cas, shown_key,
};
use crate::draw::text::{fit_to_width, format_key};
use crate::node::{Edit, ReplicationMode, client_key};

/// The maximum width of a value in a bar's label, in characters.
const VALUE_COLUMNS: usize = 24;

/// The maximum number of operations and time columns in a timeline.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimelineLimits {
    pub operations: usize,
    pub slots: usize,
}

/// The bar that represents one operation in a timeline.
#[derive(Clone, Debug)]
pub(super) struct Bar {
    pub lane: usize,
    /// The first and last time column that the bar covers, both inclusive.
    pub from: usize,
    pub to: usize,
    /// Whether the operation is highlighted as part of a violation.
    pub marked: bool,
    /// Whether the operation's outcome is unknown, so that it may take effect at any time after its call.
    pub unknown: bool,
    pub writes: bool,
    /// A short description of the request and its response, such as `get -> milk`.
    pub label: String,
    /// The operation's call and return times, formatted for display.
    pub times: String,
}

#[derive(Clone, Debug)]
pub(super) struct TimelineLayout {
    /// The name of each lane, such as `client 1`.
    pub lanes: Vec<String>,
    pub bars: Vec<Bar>,
    /// The formatted start time of each column.
    pub slots: Vec<String>,
    /// The diagram's title. `left_out` is a note on how many operations were omitted, if any.
    pub title: String,
    pub left_out: Option<String>,
}

impl TimelineLayout {
    pub(super) fn new(history: &History, marked: &[usize], room: TimelineLimits) -> Self {
        let marked: BTreeSet<_> = marked
            .iter()
            .copied()
            .filter(|place| *place < history.operations().len())
            .collect();
        let candidates = candidate_operations(history, &marked);
        let total = candidates.len();
        let mut chosen = select_operations(history, candidates, &marked, room.operations);
        let mut columns = Columns::new(history, &chosen);
        while columns.starts.len() > room.slots {
            // When showing a violation, drop the earliest unmarked operation first. Otherwise drop the latest
            // operation.
            let unmarked = chosen.iter().position(|place| !marked.contains(place));
            if marked.is_empty() {
                chosen.pop();
            } else {
                chosen.remove(unmarked.unwrap_or(0));
            }
            columns = Columns::new(history, &chosen);
        }
        let left_out = total - chosen.len();
        let keys: BTreeSet<_> = chosen.iter().map(|place| &history[*place].key).collect();
        let (lanes, bars) =
            build_lanes_and_bars(history, &chosen, &marked, &columns, keys.len() > 1);
        Self {
            lanes,
            bars,
            slots: columns.starts.into_iter().map(format_instant).collect(),
            title: match keys.first() {
                Some(key) if keys.len() == 1 => {
                    format!("Operations on {}", fit_to_width(&shown_key(key), 40))
                }
                _ => "Operations".to_owned(),
            },
            left_out: (left_out > 0).then(|| format!("{left_out} more not drawn")),
        }
    }

    /// Returns the column at which the dotted line after a bar with an unknown outcome stops: the start of the next bar
    /// in its lane, if any.
    pub(super) fn dotted_line_end(&self, bar: &Bar) -> Option<usize> {
        let later = self
            .bars
            .iter()
            .filter(|next| next.lane == bar.lane && next.from > bar.to);
        later.map(|next| next.from).min()
    }
}

/// Returns the marked operations, plus the operations on the same keys that overlap their time span. If nothing is
/// marked, returns all operations.
fn candidate_operations(history: &History, marked: &BTreeSet<usize>) -> Vec<usize> {
    let operations = history.operations();
    let keys: BTreeSet<_> = marked.iter().map(|place| &operations[*place].key).collect();
    let first = marked.iter().map(|place| history.called(*place)).min();
    let last = marked
        .iter()
        .map(|place| history.ended(*place).unwrap_or(history.called(*place)))
        .max();
    let mut places: Vec<usize> = (0..operations.len())
        .filter(|place| match (first, last) {
            (Some(first), Some(last)) => {
                let reach = history.ended(*place).unwrap_or(history.called(*place));
                marked.contains(place)
                    || keys.contains(&operations[*place].key)
                        && history.called(*place) <= last
                        && reach >= first
            }
            _ => true,
        })
        .collect();
    places.sort_by_key(|place| history.called(*place));
    places
}

/// Selects at most `operations` candidates: the marked ones, and then the latest unmarked ones. If nothing is marked,
/// selects the earliest candidates.
fn select_operations(
    history: &History,
    candidates: Vec<usize>,
    marked: &BTreeSet<usize>,
    operations: usize,
) -> Vec<usize> {
    if marked.is_empty() {
        return candidates.into_iter().take(operations).collect();
    }
    let skipped = marked.len().saturating_sub(operations);
    let kept = candidates.iter().filter(|place| marked.contains(place));
    let mut chosen: Vec<usize> = kept.skip(skipped).copied().collect();
    let others = candidates
        .iter()
        .rev()
        .filter(|place| !marked.contains(place));
    let free = operations.saturating_sub(chosen.len());
    chosen.extend(others.take(free));
    chosen.sort_by_key(|place| history.called(*place));
    chosen
}

/// The time columns of a timeline. A new column starts at each call that follows a return.
struct Columns {
    starts: Vec<crate::base::time::Mono>,
    /// The first and last column of each operation, keyed by its history index.
    spans: BTreeMap<usize, (usize, usize)>,
}

impl Columns {
    fn new(history: &History, chosen: &[usize]) -> Self {
        let mut events: Vec<(Moment, usize, Edge)> = Vec::new();
        for &place in chosen {
            events.push((history.called(place), place, Edge::Call));
            events.extend(history.ended(place).map(|end| (end, place, Edge::Return)));
        }
        events.sort();
        let mut columns = Self {
            starts: Vec::new(),
            spans: BTreeMap::new(),
        };
        let mut after_end = true;
        for (moment, place, edge) in events {
            if edge == Edge::Call && after_end {
                columns.starts.push(moment.at);
            }
            after_end = edge == Edge::Return;
            let column = columns.starts.len().saturating_sub(1);
            let span = columns.spans.entry(place).or_insert((column, column));
            span.1 = column;
        }
        columns
    }
}

/// Builds the lane names and the bars. Each client gets a lane, and requests from unknown clients get one lane per
/// node. Overlapping operations are moved to extra lanes.
fn build_lanes_and_bars(
    history: &History,
    chosen: &[usize],
    marked: &BTreeSet<usize>,
    columns: &Columns,
    with_keys: bool,
) -> (Vec<String>, Vec<Bar>) {
    let operations = history.operations();
    let lane_of = |place: usize| match operations[place].client {
        0 => (u32::MAX, operations[place].via.0),
        client => (client, 0),
    };
    // For each client or node, the first free column in each of its rows.
    let mut rows: BTreeMap<(u32, u32), Vec<usize>> = BTreeMap::new();
    let mut set: Vec<((u32, u32), usize, usize)> = Vec::new();
    for &place in chosen {
        let (from, to) = columns.spans.get(&place).copied().unwrap_or_default();
        let lane = rows.entry(lane_of(place)).or_default();
        let row = lane.iter().position(|free| *free <= from);
        let row = row.unwrap_or_else(|| {
            lane.push(0);
            lane.len() - 1
        });
        lane[row] = to + 1;
        set.push((lane_of(place), row, place));
    }
    let mut lanes = Vec::new();
    let mut first_row = BTreeMap::new();
    for (lane, taken) in &rows {
        first_row.insert(*lane, lanes.len());
        let name = match *lane {
            (u32::MAX, node) => format!("via n{node}"),
            (client, _) => format!("client {client}"),
        };
        lanes.extend(taken.iter().map(|_| name.clone()));
    }
    let bars = set.into_iter().map(|(lane, row, place)| {
        let operation = &operations[place];
        let (from, to) = columns.spans.get(&place).copied().unwrap_or_default();
        Bar {
            lane: first_row.get(&lane).copied().unwrap_or(0) + row,
            from,
            to,
            marked: marked.contains(&place),
            unknown: operation.effect() == Effect::Unknown,
            writes: operation.writes(),
            label: operation_label(operation, with_keys, history.mode()),
            times: format_time_span(operation),
        }
    });
    (lanes, bars.collect())
}

fn operation_label(operation: &Operation, with_keys: bool, mode: ReplicationMode) -> String {
    let key = match with_keys {
        true => format!(" {}", format_key(client_key(&operation.key), VALUE_COLUMNS)),
        false => String::new(),
    };
    let value = |value: &[u8]| match value {
        [] => "(empty)".to_owned(),
        value => format_key(value, VALUE_COLUMNS),
    };
    let asked = match &operation.asked {
        Asked::Get => format!("get{key}"),
        Asked::Put { value: put, .. } => format!("put{key} {}", value(put)),
        Asked::Delete { .. } => format!("delete{key}"),
        Asked::Cas { conditions, edit } if conditions.is_empty() && mode.has_leaders() => {
            match edit {
                Edit::Put(put) => format!("put{key} {}", value(put)),
                Edit::Delete => format!("delete{key}"),
                Edit::Add(by) => format!("incr{key} {by}"),
            }
        }
        Asked::Cas { conditions, edit } => {
            format!(
                "cas{key} {}",
                fit_to_width(&describe_cas(conditions, edit), VALUE_COLUMNS)
            )
        }
        Asked::Update(change) => format!(
            "update{key} {}",
            fit_to_width(&change.to_string(), VALUE_COLUMNS)
        ),
    };
    match &operation.outcome {
        Outcome::Open => format!("{asked} ..."),
        Outcome::Failed(code) => format!("{asked}: {}", code.name()),
        Outcome::Done(_) if operation.writes() => asked,
        Outcome::Done(answer) if answer.values.is_empty() => format!("{asked} -> nothing"),
        Outcome::Done(answer) => {
            let values = answer.values.iter().take(4).map(|one| value(one));
            let all: Vec<String> = values.collect();
            format!(
                "{asked} -> {}",
                fit_to_width(&all.join(", "), 2 * VALUE_COLUMNS)
            )
        }
    }
}

fn format_time_span(operation: &Operation) -> String {
    let ended = operation.ended.map(format_instant);
    format!(
        "{} .. {}",
        format_instant(operation.called),
        ended.unwrap_or_default()
    )
    .trim_end()
    .to_owned()
}

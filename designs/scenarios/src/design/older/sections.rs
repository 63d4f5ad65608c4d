//! Keeps the boxes of a drawing in step with the sections of its file.
//!
//! The sections decide which boxes exist. Older drawings have boxes without sections, and no `version`. In those, each
//! box implies its section.

use serde::Deserialize;
use toml::{Table, Value};

use super::board::{BoardGraph, BoxKind};
use super::system::SystemDesign;
use super::{problem_at, store_setting, wiring};
use crate::design::Problem;
use crate::design::store_check::{COPIES_MAX, ZONES_MAX};

/// The last version of `[board]`. Since version 2, every box has a section.
const BOARD_VERSION: i64 = 2;
/// The settings that the drawing decides, in the order of [`BoardGraph::zone_and_replica_counts`], with their maximum
/// values.
const DRAWN: [(&str, u32); 2] = [("zones", ZONES_MAX), ("replication", COPIES_MAX)];
/// The boxes that have a section of the same name.
const COMPONENTS: [BoxKind; 9] = [
    BoxKind::Balancer,
    BoxKind::Coordinator,
    BoxKind::Cache,
    BoxKind::Metadata,
    BoxKind::Transactions,
    BoxKind::Stream,
    BoxKind::Index,
    BoxKind::Blobs,
    BoxKind::Migration,
];

/// Removes a file's `[board]`, and adds the sections that it implies. Returns its drawing, changed to agree with the
/// settings and sections.
pub(super) fn take_board(text: &str, file: &mut Table) -> Result<Option<BoardGraph>, Problem> {
    let Some(section) = file.remove("board") else {
        return Ok(None);
    };
    let version = section.get("version").cloned();
    // A newer drawing would be misread, and then overwritten by the next edit.
    if let Some(Value::Integer(newer)) = version
        && newer > BOARD_VERSION
    {
        let message = format!(
            "this design has version {newer}, but this Kvorum supports versions up to {BOARD_VERSION}. Use the \
             newer Kvorum that wrote it"
        );
        return Err(problem_at(text, "board.version", &message));
    }
    let invalid = |message: &str| problem_at(text, "board", message);
    let mut board = BoardGraph::deserialize(section).map_err(|it| invalid(it.message()))?;
    board.validate().map_err(|it| invalid(&it))?;
    sync_zones_and_replicas(file, &mut board);
    sync_boxes_to_sections(file, &mut board, version.is_some());
    // A higher replication factor can take the drawing past its limits.
    board.validate().map_err(|it| invalid(&it))?;
    if version.is_none() {
        add_implied_sections(file, &board);
    }
    Ok(Some(board))
}

fn add_implied_sections(file: &mut Table, board: &BoardGraph) {
    for kind in COMPONENTS.into_iter().filter(|kind| board.has_kind(*kind)) {
        file.entry(kind.id_and_title().0)
            .or_insert(Value::Table(Table::new()));
    }
    let regions = board.boxes_of_kind(BoxKind::Region).count() as i64 + 1;
    if regions > 1
        && let Value::Table(section) = file.entry("regions").or_insert(Value::Table(Table::new()))
    {
        section.entry("count").or_insert(Value::Integer(regions));
    }
}

fn sync_zones_and_replicas(file: &Table, board: &mut BoardGraph) {
    let mut wanted = board.zone_and_replica_counts();
    for (count, (name, most)) in wanted.iter_mut().zip(DRAWN) {
        // If the stored drawing has no zones or no replicas yet, the file omits that setting. Don't apply its
        // default, which would add boxes.
        let has_default = *count > 0;
        let default = match file.contains_key("scenario") {
            true => store_setting::find(name).map(|it| it.usual.to_owned()),
            false => SystemDesign::default().get(name).map(str::to_owned),
        };
        let value = count_text(file.get(name), name).or(default.filter(|_| has_default));
        let value = value.and_then(|value| value.parse::<u32>().ok());
        // Ignore an invalid value here, because the reader of the settings reports it.
        if let Some(value) = value.filter(|value| (1..=most).contains(value)) {
            *count = value as usize;
        }
    }
    board.set_zone_and_replica_counts(wanted);
}

/// Adds a box for each section that lacks one, and removes the boxes whose sections are gone.
fn sync_boxes_to_sections(file: &Table, board: &mut BoardGraph, removes: bool) {
    let (before, mut is_changed) = (board.clone(), false);
    for kind in COMPONENTS {
        is_changed |= match (
            file.contains_key(kind.id_and_title().0),
            board.has_kind(kind),
        ) {
            (true, false) => board.set_box_count(kind, 1),
            (false, true) if removes => board.set_box_count(kind, 0),
            _ => false,
        };
    }
    let count = count_text(
        file.get("regions").and_then(|it| it.get("count")),
        "regions.count",
    )
    .or(removes.then(|| "1".to_owned()));
    let count = count.filter(|count| SystemDesign::default().set("regions.count", count).is_ok());
    if let Some(count) = count.and_then(|count| count.parse::<usize>().ok()) {
        is_changed |= board.set_box_count(BoxKind::Region, count - 1);
    }
    if is_changed {
        wiring::redraw_arrows(&before, board);
    }
}

/// Returns the value of a setting that counts something, as text.
fn count_text(value: Option<&Value>, name: &str) -> Option<String> {
    match value? {
        Value::String(text) => Some(store_setting::normalize_value(name, text)),
        Value::Float(number) => Some(number.to_string()),
        other => Some(other.to_string()),
    }
}

//! Checks the attributes, access patterns and tables of a drawing, and gives them their types.

use super::index::settle_indexes;
use super::{
    AccessPattern, AttributeIndex, AttributeOptions, GraphAttribute, GraphTable, PatternOptions,
    TableOptions,
};
use crate::drawing::{DesignDrawing, DrawingError, NAME_CHARACTERS_MAX, WrittenSettings};
use crate::graph::{DesignGraph, GraphOperation};
use crate::options::{BehaviorKind, OperationEffect, OperationOptions};
use crate::part::split_list;
use crate::setting::{check_names, suggest};

/// The settings whose values are lists of attributes.
pub(crate) const ATTRIBUTE_LISTS: [&str; 3] = ["by", "partition", "sort"];
/// The maximum number of attributes, and of tables.
const ENTRIES_MAX: usize = 32;
/// The maximum number of attributes in one list, as in a key of a DynamoDB index.
const LIST_ATTRIBUTES_MAX: usize = 4;

fn require(holds: bool, advice: &str) -> Result<(), String> {
    holds.then_some(()).ok_or_else(|| advice.to_owned())
}

fn check_name(name: &str) -> Result<(), String> {
    let is_plain = !name.contains(|it: char| it.is_control() || it == ',');
    require(
        is_plain && (1..=NAME_CHARACTERS_MAX).contains(&name.chars().count()),
        &format!(
            "the name '{name:.40}' must be one line of 1 to {NAME_CHARACTERS_MAX} characters, without commas"
        ),
    )
}

fn find_attributes(drawing: &DesignDrawing, list: &str) -> Result<Vec<AttributeIndex>, String> {
    let names = Vec::from_iter(drawing.attributes.iter().map(|it| it.0.as_str()));
    let mut found = Vec::new();
    for name in split_list(list) {
        let index =
            names
                .iter()
                .position(|it| *it == name)
                .ok_or_else(|| match names.is_empty() {
                    true => format!("there is no attribute '{name}'; add it to [attributes]"),
                    false => format!(
                        "there is no attribute '{name}' in [attributes]; {}",
                        suggest(name, &names)
                    ),
                })?;
        require(
            !found.contains(&index),
            &format!("'{name}' is listed twice; remove one"),
        )?;
        found.push(index);
    }
    require(
        found.len() <= LIST_ATTRIBUTES_MAX,
        &format!("a list can have {LIST_ATTRIBUTES_MAX} attributes; remove some from '{list}'"),
    )?;
    Ok(found)
}

/// Reads an operation's settings. Its rate, if it has one, becomes its weight.
pub(crate) fn read_pattern(
    drawing: &DesignDrawing,
    written: &WrittenSettings,
) -> Result<(OperationOptions, AccessPattern), String> {
    let (has, mut written) = (|name: &str| written.contains_key(name), written.clone());
    written.retain(|name, value| (name.as_str(), value.as_str()) != ("kind", "write"));
    check_names(&written, &[OperationOptions::SPECS, PatternOptions::SPECS])?;
    let (mut operation, options) = (
        OperationOptions::parse(&written)?,
        PatternOptions::parse(&written)?,
    );
    if has("reads") && !has("kind") {
        operation.effect = OperationEffect::Read;
    }
    let is_read = operation.effect == OperationEffect::Read;
    require(
        !has("reads") || !has("writes"),
        "an operation either reads or writes; use emits for an event that a read records",
    )?;
    require(
        !has(if is_read { "writes" } else { "reads" }),
        "its kind contradicts whether it reads or writes; remove the kind",
    )?;
    require(
        !has("weight") || options.rate.is_none(),
        "it has both a rate and a weight; remove one",
    )?;
    require(
        is_read || !has("order") && !has("span"),
        "only a read has an order or a span; remove it",
    )?;
    let name = |setting: &str, name: String| {
        has(setting)
            .then(|| check_name(&name).map(|()| name))
            .transpose()
    };
    let order = find_attributes(drawing, &options.order)?;
    require(
        order.len() <= 1,
        "order takes one attribute; remove the others",
    )?;
    let pattern = AccessPattern {
        data: name("reads", options.reads)?.or(name("writes", options.writes)?),
        emits: name("emits", options.emits)?,
        by: find_attributes(drawing, &options.by)?,
        order: order.first().copied(),
        items: options.items,
        span: options.span,
        rate: options.rate,
        item_bytes: options.item_bytes,
    };
    require(
        pattern.data.is_some()
            || drawing.tables.is_empty() && !["by", "order", "span"].into_iter().any(has),
        "name its data, as in reads = \"message\" or writes = \"message\"",
    )?;
    require(
        pattern.emits.is_none() || pattern.emits != pattern.data,
        "an event is other data than the operation's own; give it another name",
    )?;
    operation.weight = options.rate.unwrap_or(operation.weight);
    Ok((operation, pattern))
}

fn read_entries<T>(
    noun: &str,
    entries: &[(String, WrittenSettings)],
    read: impl Fn(&str, &WrittenSettings) -> Result<T, String>,
) -> Result<Vec<T>, DrawingError> {
    let read = |index: usize, name: &str, written| {
        check_name(name)?;
        require(
            index < ENTRIES_MAX,
            &format!("a design can have {ENTRIES_MAX} {noun}s; remove some"),
        )?;
        require(
            entries[..index].iter().all(|it| it.0 != name),
            "the name is used twice; rename one",
        )?;
        read(name, written)
    };
    (entries.iter().enumerate())
        .map(|(index, (name, written))| {
            read(index, name, written)
                .map_err(|it| DrawingError::new(format!("{noun} '{name:.40}': {it}")))
        })
        .collect()
}

/// Adds the attributes, the tables and each operation's accesses to a graph that has its boxes but no flows yet.
pub(crate) fn read_data(graph: &mut DesignGraph) -> Result<(), DrawingError> {
    graph.attributes = read_entries("attribute", &graph.drawing.attributes, read_attribute)?;
    apply_rates(graph).map_err(|it| DrawingError::new(format!("operations: {it}")))?;
    graph.tables = read_entries("table", &graph.drawing.tables, |name, it| {
        read_table(graph, name, it)
    })?;
    for index in 0..graph.tables.len() {
        let (items, growth) = measure_table(graph, &graph.tables[index]);
        let (table, keys) = (&mut graph.tables[index], graph.workload.keys);
        (table.items, table.growth) = (items, growth);
        if let Some(own) = graph.boxes[table.store].as_store().and_then(|it| it.keys) {
            table.items = items.min(own);
            table.capped_age = (growth > 0.0 && own < items).then(|| own / growth);
            continue;
        }
        // A scenario says how many items the store has, for example because older ones move to an archive.
        let is_stated = graph.drawing.workload.contains_key("keys")
            && (graph.operations.iter()).all(|it| it.pattern.emits.as_ref() != Some(&table.holds));
        if is_stated && growth > 0.0 && table.ttl.is_none() && keys < items {
            (table.items, table.capped_age) = (keys, Some(keys / growth));
        }
    }
    settle_indexes(graph)?;
    for index in 0..graph.operations.len() {
        graph.operations[index].accesses = graph.plan_accesses(index);
    }
    check_homes(graph)
}

fn read_attribute(name: &str, written: &WrittenSettings) -> Result<GraphAttribute, String> {
    check_names(written, &[AttributeOptions::SPECS])?;
    let options = AttributeOptions::parse(written)?;
    require(
        !options.grows || written.len() == 1,
        "an attribute that grows has a new value for each item; remove its other settings",
    )?;
    Ok(GraphAttribute {
        name: name.to_owned(),
        options,
    })
}

/// Derives the workload from the operations' rates. A rate in `[workload]` scales them all, as a sweep needs.
fn apply_rates(graph: &mut DesignGraph) -> Result<(), String> {
    if graph.operations.iter().all(|it| it.pattern.rate.is_none()) {
        return Ok(());
    }
    if let Some(GraphOperation { name, .. }) =
        graph.operations.iter().find(|it| it.pattern.rate.is_none())
    {
        return Err(format!(
            "{name}: give it a rate too, because another operation has one"
        ));
    }
    let [writes, reads] = [false, true].map(|it| total_weight(graph, it));
    require(
        writes + reads >= 1.0,
        "the rates must add up to at least 1 request per second; raise one",
    )?;
    let workload = &mut graph.workload;
    for (name, value, derived) in [
        ("rate", &mut workload.rate, writes + reads),
        ("reads", &mut workload.reads, reads / (writes + reads)),
    ] {
        match graph.drawing.workload.get(name) {
            None => *value = derived,
            Some(_) if (*value - derived).abs() <= derived * 1e-3 => {}
            Some(text) => graph.notes.push(format!(
                "The operations' rates are scaled to match {name} = \"{text}\" in the workload."
            )),
        }
    }
    Ok(())
}

fn total_weight(graph: &DesignGraph, is_read: bool) -> f64 {
    let alike = graph.operations.iter().filter(|it| it.is_read() == is_read);
    alike.fold(0.0, |total, it| total + it.fraction)
}

fn read_table(
    graph: &DesignGraph,
    name: &str,
    written: &WrittenSettings,
) -> Result<GraphTable, String> {
    check_names(written, &[TableOptions::SPECS])?;
    let options = TableOptions::parse(written)?;
    let (holds, names) = (options.holds, graph.data_names());
    require(
        !holds.is_empty(),
        "say which data it has, as in holds = \"message\"",
    )?;
    if !names.contains(&holds.as_str()) {
        let advice = match names.is_empty() {
            true => format!("add one with writes = \"{holds}\" to [operations]"),
            false => suggest(&holds, &names),
        };
        return Err(format!("no operation reads or writes '{holds}'; {advice}"));
    }
    let stores = graph.boxes_of_kind(BehaviorKind::Store);
    let store = graph
        .find_box(&options.store)
        .filter(|it| stores.contains(it))
        .ok_or_else(|| {
            let ids = Vec::from_iter(stores.iter().map(|&it| graph.boxes[it].id.as_str()));
            match (ids.first(), options.store.as_str()) {
                (None, _) => "the design has no store for it; add one".to_owned(),
                (Some(first), "") => format!("say which store has it, as in store = \"{first}\""),
                (_, id) => format!("there is no store '{id}'; {}", suggest(id, &ids)),
            }
        })?;
    let mut partition = find_attributes(&graph.drawing, &options.partition)?;
    let sort = find_attributes(&graph.drawing, &options.sort)?;
    let time = partition
        .iter()
        .chain(&sort)
        .copied()
        .find(|&it| graph.grows(it));
    let bucket = time.zip(options.bucket);
    require(
        time.is_some() || options.bucket.is_none(),
        "a time bucket needs an attribute that grows, such as a timestamp; add one to the sort key",
    )?;
    partition.retain(|&it| bucket.is_none_or(|(time, _)| it != time));
    require(
        !partition.is_empty() || bucket.is_some() || options.shards > 1.0,
        "it needs a partition key; list at least one attribute in partition",
    )?;
    if let Some(&both) = sort.iter().find(|it| partition.contains(it)) {
        let name = &graph.attributes[both].name;
        return Err(format!(
            "'{name}' is in both the partition key and the sort key; remove it from one"
        ));
    }
    let own = graph.boxes[store].as_store();
    let own_bytes = own.and_then(|it| it.value_bytes);
    Ok(GraphTable {
        name: name.to_owned(),
        item_bytes: (graph.data_bytes(&holds).or(own_bytes)).unwrap_or(graph.workload.value_bytes),
        holds,
        store,
        partition,
        sort,
        bucket,
        shards: options.shards,
        updates: options.updates,
        tiebreaker: Vec::new(),
        local_to: None,
        ttl: own.map(|it| it.ttl).filter(|it| it.is_finite()),
        capped_age: None,
        items: 0.0,
        growth: 0.0,
    })
}

/// Returns the number of items in a table, and how many it gains per second.
fn measure_table(graph: &DesignGraph, table: &GraphTable) -> (f64, f64) {
    let (workload, data) = (&graph.workload, Some(&table.holds));
    let (mut distinct, mut writes) = (graph.key_values(table), 0.0);
    for operation in graph.operations.iter().filter(|it| it.fraction > 0.0) {
        let (pattern, is_read) = (&operation.pattern, operation.is_read());
        let fraction = match total_weight(graph, !is_read) {
            0.0 => 1.0,
            _ if is_read => workload.reads,
            _ => 1.0 - workload.reads,
        };
        let rate = workload.rate / workload.peak * fraction * operation.fraction
            / total_weight(graph, is_read);
        if pattern.emits.as_ref() == data {
            writes += rate;
        } else if pattern.data.as_ref() == data && operation.stores_data() {
            writes += rate * pattern.items;
            if !pattern.by.is_empty() {
                distinct = distinct.min(graph.combinations(&pattern.by));
            }
        }
    }
    let written = (writes * table.retention()).max(1.0);
    match distinct.is_finite() {
        false if writes > 0.0 => (written, writes),
        true if table.ttl.is_some() => (distinct.min(written), 0.0),
        _ => (distinct.min(written.max(workload.keys)), 0.0),
    }
}

/// Rejects data without a table if every store has tables, because such a store holds nothing else.
fn check_homes(graph: &DesignGraph) -> Result<(), DrawingError> {
    let stores = graph.boxes_of_kind(BehaviorKind::Store);
    if graph.tables.is_empty()
        || stores
            .iter()
            .any(|&it| graph.tables_in(it).next().is_none())
    {
        return Ok(());
    }
    let mut needed = graph
        .operations
        .iter()
        .filter_map(|it| it.pattern.data.as_ref());
    match needed.find(|it| graph.stores_with_table(it).is_empty()) {
        Some(data) => Err(DrawingError::new(format!(
            "no table holds '{data}'; add one with holds = \"{data}\""
        ))),
        None => Ok(()),
    }
}

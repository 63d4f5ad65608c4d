//! Says which of a design's names, settings and machines don't do what its author might expect.

use kvorum_design::{BoxIndex, FlowStep, ManagedStore, StoreArchitecture, format_count};

use crate::machine::has_machines;
use crate::pauses::deposed_fraction;
use crate::system::LoadSystem;

pub(crate) fn model_notes(system: &LoadSystem<'_>) -> Vec<String> {
    let (graph, mut notes) = (system.graph, Vec::new());
    for (index, each) in system.reached_boxes() {
        let (name, kind) = (each.name(), each.kind().word());
        let place = if has_machines(each) {
            " on its own machines"
        } else {
            ""
        };
        notes.extend(each.product.unmodeled.map(|it| format!("'{name}' runs as a generic {kind}{place}, so its capacity and price aren't those of a real {it} deployment.")));
        notes.extend(
            each.managed_product()
                .map(|it| it.note.clone())
                .filter(|it| !notes.contains(it)),
        );
        notes.extend(store_notes(system, index));
    }
    for (index, arrow) in graph
        .arrows
        .iter()
        .enumerate()
        .filter(|it| system.boxes[it.1.to].is_reached)
    {
        let (from, to) = (graph.source(index).name(), graph.target(index).name());
        if system.routes[index].removed > 0.0 {
            notes.push(format!("The pauses of '{to}' outlast two health checks, so they make '{from}' remove healthy machines, and the requests on those fail."));
        }
        let is_beside = graph.target(index).as_cache().is_some()
            && graph
                .reads()
                .any(|it| matches!(system.flow(arrow.from, it), [.., FlowStep::Lookup(..)]));
        if is_beside
            && graph.drawing.arrows[arrow.drawn]
                .settings
                .contains_key("hedge")
        {
            notes.push(format!("A slow lookup already counts as a miss, so hedge has no effect from '{from}' to '{to}'."));
        }
    }
    notes
}

fn store_notes(system: &LoadSystem<'_>, index: BoxIndex) -> Vec<String> {
    let (each, mut notes) = (&system.graph.boxes[index], Vec::new());
    let (Some(store), name) = (each.as_store(), each.name()) else {
        return notes;
    };
    if store.hot_split > 1 && system.graph.tables_in(index).any(|it| it.shards > 1.0) {
        notes.push(format!(
            "A table of '{name}' that has shards ignores its split and hotsplit."
        ));
    }
    if store.managed != ManagedStore::None {
        if system.boxes[index]
            .traffic
            .billed
            .iter()
            .any(|it| *it < 1.0)
        {
            notes.push(format!("The bill for '{name}' covers only what its partitions can serve. A throttled request costs nothing."));
        }
        let quota = store.managed.limits().quota;
        for (&(table, access), &units) in &system.boxes[index].table_units {
            if units.round() > quota {
                let subject = table.map_or_else(
                    || format!("'{name}'"),
                    |it| format!("The table '{}'", system.graph.tables[it].name),
                );
                notes.push(format!(
                    "{subject} needs {} {} units per second. DynamoDB's default quota is {} for each table or global index, so the run assumes that AWS has raised it.",
                    format_count(units.round()),
                    ["read", "write"][access as usize],
                    format_count(quota)
                ));
            }
        }
        let is_objects = store.managed == ManagedStore::Objects;
        let ignored = [
            ("index", is_objects && store.has_index),
            ("stream", is_objects && store.has_stream),
            (
                "stream.retention",
                each.settings.contains_key("stream.retention"),
            ),
            ("migration", is_objects && store.has_migration),
        ];
        notes.extend(ignored.iter().filter(|it| it.1).map(|(setting, _)| {
            format!(
                "'{name}' is managed, so the load run and the bill leave out its setting {setting}."
            )
        }));
    } else if store.architecture != StoreArchitecture::Leaderless {
        let (nodes, used) = (
            each.machines.nodes * system.cluster_regions(index),
            store.partitions * store.replication,
        );
        if used < nodes {
            notes.push(format!("'{name}' has data on only {used} of its {nodes} nodes. Raise replication for more read replicas, or partitions to shard it."));
        }
        if deposed_fraction(each) > 0.0 {
            notes.push(format!("The pauses of '{name}' outlast its election timeout, so they depose a healthy leader, and the requests that wait for it fail."));
        }
    }
    notes
}

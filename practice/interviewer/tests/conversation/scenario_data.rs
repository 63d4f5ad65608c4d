//! A scenario supplies the data, and a design only says where it is.

use kvorum_design::{AccessKind, DesignDrawing, DesignGraph};
use kvorum_design_scenarios::design::graph::with_scenario_operations;

fn read(scenario: &str, tables: &str) -> DesignGraph {
    let text = format!(
        "scenario = '{scenario}'\narrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{}} }}\n{tables}"
    );
    let mut drawing = DesignDrawing::parse(&text).expect(&text);
    with_scenario_operations(&mut drawing, |it| it.read()).expect(&text)
}

#[test]
fn every_scenario_names_its_data_and_can_be_keyed_as_it_is_written() {
    for scenario in kvorum_interviewer::scenario::all() {
        let graph = read(&scenario.id, "");
        let write = &graph
            .operations
            .iter()
            .find(|it| it.stores_data())
            .unwrap()
            .pattern;
        let data = write.data.as_ref().expect(&scenario.id);
        let key = Vec::from_iter(write.by.iter().map(|&it| &graph.attributes[it].name));
        let (partition, sort) = key.split_at(1);
        let table = format!(
            "tables.main = {{ holds = '{data}', store = 'db', partition = {partition:?}, sort = {sort:?} }}"
        );
        for operation in read(&scenario.id, &table).operations {
            // The top list is a second access pattern, which needs its own table.
            let is_scan = operation.accesses[0].kind == AccessKind::Scan;
            assert_eq!(
                is_scan,
                operation.name == "top",
                "{}: {}",
                scenario.id,
                operation.name
            );
        }
    }
}

#[test]
fn a_growing_table_has_only_the_stated_number_of_items() {
    let table = "tables.messages = { holds = 'message', store = 'db', partition = 'conversation', sort = 'sequence' }";
    assert!(read("chat", table).tables[0].items > 100e9);
    let stated = read("chat", &format!("{table}\nworkload.keys = '30B'"));
    assert_eq!(stated.tables[0].items, 30e9);
}

#[test]
fn a_page_has_its_items_without_tables_too() {
    assert_eq!(read("chat", "").operations[0].pattern.items, 50.0);
}

#[test]
fn each_model_answer_that_uses_a_store_has_a_table_for_every_operation() {
    // The candidates of these scenarios build the store itself.
    let stores = ["kv", "cache", "cart", "locks"];
    let all = kvorum_interviewer::scenario::all().iter();
    for scenario in all.filter(|it| !stores.contains(&it.id.as_str())) {
        let text = kvorum_interviewer::requirements::reference_design(scenario, 0);
        let mut drawing = DesignDrawing::parse(&text).expect(&text);
        let graph = with_scenario_operations(&mut drawing, |it| it.read()).expect(&text);
        for operation in 0..graph.operations.len() {
            let reached = graph.reached_boxes(operation).into_iter();
            let used = Vec::from_iter(reached.flat_map(|it| graph.accesses_at(operation, it)));
            let fits = used
                .iter()
                .all(|it| it.kind <= AccessKind::Query && it.unserved.is_empty());
            assert!(fits && !used.is_empty(), "{}: {operation}", scenario.id);
        }
    }
}

//! Tests that the interactive figures and charts match what the lessons teach, and that they reject out-of-range input.

use kvorum::base::stop::Stop;
use kvorum_labs::handle_stateless_call;
use serde_json::{Value, json};

fn ask(call: &str, sent: &Value) -> Value {
    handle_stateless_call(call, sent, &Stop::default()).unwrap()
}

fn ring(each: u32, tokens: &[&[f64]]) -> Value {
    let members = (1..)
        .zip(tokens)
        .map(|(node, tokens)| json!({ "node": node, "zone": 1, "weight": 1, "tokens": tokens }));
    json!({ "each": each, "members": members.collect::<Value>() })
}

fn moved(before: &Value, after: &Value) -> Vec<f64> {
    let told = ask(
        "ring",
        &json!({ "before": before, "after": after, "copies": 3 }),
    );
    let figures = told["figures"].as_array().unwrap().iter();
    figures.map(|it| it["moved"].as_f64().unwrap()).collect()
}

fn lines(name: &str) -> Vec<Vec<f64>> {
    let told = ask("curve", &json!({ "name": name }))["lines"].take();
    let lines: Vec<(String, Vec<f64>)> = serde_json::from_value(told).unwrap();
    lines.into_iter().map(|(_, line)| line).collect()
}

#[test]
fn moving_a_token_or_adding_a_node_moves_the_expected_fraction_of_keys() {
    let dragged = moved(&ring(1, &[&[0.0], &[0.5]]), &ring(1, &[&[0.25], &[0.5]]));
    assert!((dragged[0] - 0.25).abs() < 0.02, "{dragged:?}");
    let joined = moved(&ring(64, &[&[][..]; 4]), &ring(64, &[&[][..]; 5]));
    for (place, due) in [0.2, 0.8, 0.2, 0.2, 0.2].into_iter().enumerate() {
        assert!((joined[place] - due).abs() < 0.05, "{joined:?}");
    }
}

#[test]
fn a_ring_accepts_a_single_node_colliding_tokens_weights_and_zones() {
    let (one, two) = (ring(1, &[&[0.5]]), ring(1, &[&[0.5], &[0.5]]));
    for before in [&one, &two] {
        for changed in ["weight", "zone"] {
            let mut after = two.clone();
            after["members"][0][changed] = 3.into();
            assert_eq!(
                (moved(before, &after).len(), moved(&after, before).len()),
                (5, 5)
            );
        }
    }
}

#[test]
fn the_lsm_tree_compacts_and_loses_no_keys_when_killed_at_any_step() {
    for policy in ["leveled", "tiered", "lazy"] {
        let told = |actions: &[Value]| {
            ask(
                "tree",
                &json!({ "policy": policy, "bits": 10, "deeds": actions }),
            )["told"]
                .to_string()
        };
        let mut all = String::new();
        for steps in 0..70 {
            let mut actions = vec![json!({ "pour": [10, 10] }); steps];
            all += &told(&actions);
            actions.push("kill".into());
            assert!(
                told(&actions).contains(" 1000 of 1000 keys"),
                "{policy}, {steps}"
            );
        }
        for step in ["Flush", "in progress", "Compaction is done"] {
            assert!(all.contains(step), "{policy}: {step}");
        }
    }
}

#[test]
fn stale_reads_occur_exactly_when_quorums_need_not_overlap() {
    for (write, line) in (1..).zip(lines("staleness")) {
        for (read, stale) in (1..).zip(line) {
            assert_eq!(stale > 0.0, read + write <= 3, "R = {read}, W = {write}");
        }
    }
}

#[test]
fn put_latency_grows_with_w_and_cache_hit_rate_grows_with_size() {
    for line in [lines("latency"), lines("hits")].concat() {
        assert!(line.is_sorted_by(|one, next| one < next), "{line:?}");
    }
}

#[test]
fn out_of_range_input_is_rejected() {
    let tree = |actions: Value| json!({ "policy": "lazy", "bits": 10, "deeds": actions });
    for (call, sent, told) in [
        (
            "ring",
            json!({ "before": ring(1, &[]), "after": ring(1, &[]), "copies": 1 }),
            "nodes: 0",
        ),
        ("tree", tree(json!([{ "get": 1000 }])), "from 0 to 999"),
        ("tree", tree(vec!["kill"; 1001].into()), "Clear the store"),
        (
            "curve",
            json!({ "name": "latency", "knob": 1 }),
            "from 2 to 7",
        ),
        ("curve", json!({ "name": "x" }), "use one of: staleness"),
    ] {
        let declined = handle_stateless_call(call, &sent, &Stop::default()).unwrap_err();
        assert!(declined.message.contains(told), "{declined:?}");
    }
}

#[test]
fn an_edited_script_skips_lines_that_depend_on_unsent_requests() {
    let script =
        "at 0ms kill n1\nrun 1ms\nstart w: put a b via n1 as $c\nwait w\nput a c context=$c\nget a";
    let steps = ask("run", &json!({ "script": script, "edited": true }))["steps"].take();
    assert_eq!(steps.to_string().matches("not run").count(), 1);
    assert_eq!(steps[3]["printed"], "error unavailable");
    assert_eq!(steps[5]["printed"], "(nothing)");
}

//! Checks the requirements on designs with boxes and arrows: typical mistakes fail, and suggested answers can be drawn.

use kvorum_course::interview::design::{Design, board};
use kvorum_course::interview::requirements::{Requirements, reference_design};
use kvorum_course::interview::scenario;
use kvorum_course::interview::trial::ClaimVerdict::{Fails, Holds, Unknown};
use serde_json::json;

use crate::interview_requirements::{assert_requirement, merge, scenarios};
use crate::interview_sample_designs::is_whole_system;

fn changed_system(id: &str, change: &str) -> Design {
    let text = reference_design(scenario::find(id).unwrap(), 0);
    let mut table = toml::from_str(&text).unwrap();
    merge(&mut table, toml::from_str(change).unwrap());
    Design::read(&table.to_string()).unwrap()
}

#[test]
fn flawed_systems_fail_the_requirement_that_their_scenario_names() {
    for scenario in scenarios() {
        let required = Requirements::new(scenario, 0);
        for sample in scenario.designs.iter().filter(|it| is_whole_system(it)) {
            for fall in &sample.falls {
                let check = required.checks().iter().find(|it| it.name() == fall.claim);
                let finding = check
                    .expect(&fall.claim)
                    .run(&Design::read(sample.text).unwrap(), &mut |_| {});
                assert_eq!(finding.status, Fails, "{}", sample.text);
                assert_eq!(
                    finding.example.unwrap().fault,
                    fall.under,
                    "{}",
                    sample.text
                );
            }
        }
    }
}

#[test]
fn workers_must_get_every_job_and_keep_up() {
    let sampled = "arrows = ['users -> lb -> api -> store', { from = 'api', to = 'queue', fanout = 0.1 }, 'queue -> workers']";
    for (change, words) in [
        ("boxes.workers.nodes = 1", "keeps growing"),
        (sampled, "Draw a worker"),
    ] {
        assert_requirement(&changed_system("jobs", change), 0, "workers", Fails, words);
    }
}

#[test]
fn existing_servers_are_outside_the_budget_unless_they_coordinate() {
    assert_requirement(
        &changed_system("limiter", ""),
        0,
        "budget",
        Holds,
        "already exist",
    );
    for (id, change) in [
        ("limiter", "boxes.api.coordinates = true"),
        ("jobs", "boxes.api.nodes = 54"),
    ] {
        assert_requirement(
            &changed_system(id, change),
            0,
            "budget",
            Fails,
            "over the budget",
        );
    }
}

#[test]
fn callers_can_choose_a_read_level_unless_stale_reads_fill_a_shared_cache() {
    for (level, arrows, status, words) in [
        ("leader", "", Holds, "the reads of billing"),
        ("replica", "", Fails, ""),
        ("leader", "'billing -> cache', 'feed -> cache'", Fails, ""),
    ] {
        let text = format!(
                "scenario = 'kv'
                arrows = [{{ from = 'feed', to = 'db', read = 'replica' }}, 'billing -> db', {arrows}]
                [boxes]
                feed.kind = 'client'
                billing.kind = 'client'
                cache.leases = true
                db = {{ kind = 'raft', read = '{level}' }}");
        assert_requirement(
            &Design::read(&text).unwrap(),
            0,
            "consistency",
            status,
            words,
        );
    }
}

#[test]
fn a_cache_in_each_application_server_absorbs_the_celebrity_key() {
    let change = "arrows = ['apps -> near', 'apps -> config -> store']\nboxes.near = { kind = 'local-cache', ttl = '100ms' }";
    assert_requirement(&changed_system("cache", change), 1, "throughput", Holds, "");
}

#[test]
fn an_object_store_can_hold_the_large_values_once_the_candidate_says_how() {
    for (setting, status, words) in [
        ("blobs = true", Unknown, "Choose a value for blobs.manifest"),
        ("blobs.manifest = 'first'", Fails, "new1"),
        ("blobs.manifest = 'last'", Holds, ""),
    ] {
        let design = changed_system("chat", &format!("boxes.archive.{setting}"));
        assert_requirement(&design, 3, "blobs", status, words);
    }
}

#[test]
fn the_form_of_an_interview_preselects_no_migration_method() {
    let text = reference_design(scenario::find("chat").unwrap(), 0);
    let view = board::call("edit", &json!({ "scenario": "chat", "text": text })).unwrap();
    let mut fields = view["forms"]["store"].as_array().unwrap().iter();
    let method = fields.find(|it| it["name"] == "migration.method").unwrap();
    assert_eq!(method["default"], "undecided");
    assert_eq!(
        method["choices"],
        json!(["undecided", "dual-writes", "stream"])
    );
}

//! Invalid designs get a clear error, and every valid one gives a sane, repeatable result.

use kvorum::base::rng::Rng;
use kvorum_estimator::Catalog;
use kvorum_load_model::{SETTINGS, SystemDesign, ValueRange};

use crate::{design, run};

#[test]
fn an_error_names_the_setting_and_the_fix() {
    for (text, setting, advice) in [
        ("nodes = -3", "nodes", "from 1 to 10,000"),
        ("nodes = 4.5", "nodes", "whole number"),
        ("nodes = 2", "nodes", "add nodes"),
        ("workload.rate = 1e300", "workload.rate", "from 1 to"),
        ("workload.skew = nan", "workload.skew", "from 0 to 3"),
        ("cache.tll = '1s'", "cache.tll", "did you mean 'cache.ttl'"),
        (
            "architecture = 'raft'\nclient.hedge = '3ms'",
            "client.hedge",
            "another replica",
        ),
        (
            "architecture = 'raft'\nelection = '10ms'\nregions = { count = 3, design = 'consensus' }",
            "election",
            "two round trips",
        ),
        ("mode = 'raft'", "mode", "did you mean 'architecture'"),
        (
            "[cache]\narchitecture = 'raft'",
            "cache.architecture",
            "move it above the first section",
        ),
        ("reads = '90%'", "reads", "move it to [workload]"),
        (
            "workload.writes = '10%'",
            "workload.writes",
            "'workload.reads'",
        ),
        ("workload.rate = 1.5M", "", "workload.rate = \"1.5M\""),
        (
            "client.timeout = 200",
            "client.timeout",
            "a number and a unit",
        ),
        ("cache.ttl = '1M'", "cache.ttl", "minutes or months"),
        ("[queue]", "queue", "no such section"),
        ("levels.get = 4", "levels.get", "from 1 to 3"),
        (
            "client.budget = '10%'",
            "client.budget",
            "at least one retry",
        ),
        ("store.hardware = 'tape'", "store.hardware", "nvme"),
        (
            "workload.events = ['1s: restart cache']",
            "workload.events",
            "doesn't have",
        ),
        (
            "workload.events = ['5m: fail zone 1']",
            "workload.events",
            "after the run",
        ),
        (
            "workload.events = ['1s: fail node 0']",
            "workload.events",
            "from 1",
        ),
        (
            "workload.events = ['fail zone 1']",
            "workload.events",
            "start with a time",
        ),
    ] {
        let error = SystemDesign::parse(text)
            .and_then(|design| design.run(Catalog::built_in()))
            .unwrap_err();
        assert!(
            error.setting == setting && error.message.contains(advice),
            "{text}: {error}"
        );
    }
}

#[test]
fn the_spelling_of_a_design_does_not_change_its_run() {
    let run = |text: &str| {
        let design = SystemDesign::parse(text).unwrap();
        assert_eq!(SystemDesign::parse(&design.to_toml()).unwrap(), design);
        design.run(Catalog::built_in()).unwrap().timeline
    };
    let typed = "architecture = 'Raft'\nsloppy = 'Off'\nlevels.put = 'QUORUM'\nstore.hardware = 'NVMe'
        cache = { policy = 'Write-Through', ttl = '5 min' }
        workload = { rate = '20k QPS', keys = '8.2M', duration = '5 s', events = ['2s-4s: Kill n1'] }";
    let plain = "architecture = 'raft'\nstore.hardware = 'nvme'
        cache = { policy = 'through', ttl = '300s' }
        workload = { rate = 20000, keys = 8200000, duration = '5s', events = ['2s..4s: fail node 1'] }";
    assert_eq!(run(typed), run(plain));
}

#[test]
fn a_seed_repeats_its_run() {
    assert_eq!(run("workload.seed=7"), run("workload.seed=7"));
    assert_ne!(run("workload.seed=7"), run("workload.seed=8"));
}

fn is_sane(parts: &[String]) -> bool {
    let check = || {
        let Ok(result) = design(&parts.join(";")).run(Catalog::built_in()) else {
            return true;
        };
        let is_fraction = |value: f64| (-1e-9..=1.0 + 1e-9).contains(&value);
        let printed = format!("{result:?}");
        !printed.contains("NaN")
            && !printed.contains("inf")
            && result
                .timeline
                .iter()
                .all(|it| is_fraction(it.error_ratio) && it.hit_ratio.is_none_or(is_fraction))
    };
    std::panic::catch_unwind(check).unwrap_or(false)
}

#[test]
fn random_designs_at_the_limits_give_finite_results() {
    use ValueRange::{Bytes, Choice, Fraction, Integer, Number, Time};
    let count = if std::env::var("FULL").is_ok() {
        2000
    } else {
        25
    };
    for seed in std::env::var("SEED").map_or(1..=count, |seed| {
        seed.parse().unwrap()..=seed.parse().unwrap()
    }) {
        let mut rng = Rng::from_seed(seed);
        let mut parts = vec!["workload.duration=5s".to_owned()];
        for _ in 0..30 {
            let setting = SETTINGS[rng.index(SETTINGS.len())];
            let small = rng.between(2, 5).to_string();
            let value = match setting.range {
                Integer(..) if rng.chance(0.6) => &small,
                Integer(min, max)
                | Number(min, max)
                | Fraction(min, max)
                | Bytes(min, max)
                | Time(min, max) => [min, max][rng.index(2)],
                Choice(words) => words[rng.index(words.len())],
                _ => setting.default,
            };
            let events = [
                "spike 1000x",
                "fail zone 2",
                "fail node 1",
                "restart cache",
                "slow store 50x",
                "isolate region 1",
                "fail coordinator",
            ];
            parts.push(match rng.chance(0.1) {
                true => format!("1s..{small}s: {}", events[rng.index(events.len())]),
                false => format!("{}={value}", setting.name),
            });
            if design(&parts.join(";")).validate().is_err() {
                parts.pop();
            }
        }
        if !is_sane(&parts) {
            for index in (1..parts.len()).rev() {
                let part = parts.remove(index);
                if is_sane(&parts) {
                    parts.insert(index, part);
                }
            }
            panic!("SEED={seed} fails with {parts:?}");
        }
    }
}

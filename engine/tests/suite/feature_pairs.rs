//! Runs every pair of features together. A pair either survives faults, or is rejected with an error that says why.
//! Replay a failure with `SEED=`.

use kvorum::Code;
use kvorum::base::rng::Rng;
use kvorum::script::{RunOptions, Session};

use crate::store_support::count;

/// A feature, as script lines that are separated by semicolons. `#` stands for a number that grows with each line.
#[derive(Clone, Copy)]
struct Feature {
    name: &'static str,
    settings: &'static str,
    needs_raft: bool,
    setup: &'static str,
    /// Runs during every fault, so it may be unavailable.
    work: &'static str,
    /// Each fault, with the lines that end it.
    faults: &'static [(&'static str, &'static str)],
    /// Runs between two rounds of faults.
    midway: &'static str,
    /// Shows that the feature works once the faults have ended.
    proof: &'static str,
}

const PLAIN: Feature = Feature {
    name: "",
    settings: "",
    needs_raft: false,
    setup: "",
    work: "",
    faults: &[],
    midway: "",
    proof: "",
};
const ON_RAFT: Feature = Feature {
    needs_raft: true,
    ..PLAIN
};

/// What every pair runs with.
const STORE: Feature = Feature {
    name: "store",
    work: "put k v#; get k; put u# x",
    faults: &[
        ("x: owner k; kill x", "restart x"),
        ("isolate owner(k)", "heal"),
        (
            "network loss=20% duplicate=10%",
            "network loss=0% duplicate=0%",
        ),
    ],
    proof: "put last 1 -> ok; get last -> 1; scan prefix=last -> last=1; expect converged within=60s; expect bounded",
    ..PLAIN
};

const MODES: [Feature; 3] = [
    Feature {
        name: "raft",
        settings: "mode=raft partitions=2",
        proof: "expect raft-safe",
        ..PLAIN
    },
    Feature {
        name: "primary",
        settings: "mode=primary partitions=2",
        proof: "incr total 2 -> 2",
        ..PLAIN
    },
    Feature {
        name: "leaderless",
        settings: "conflict=lww",
        midway: "repair",
        ..PLAIN
    },
];

const FEATURES: [Feature; 14] = [
    Feature {
        name: "key TTLs",
        work: "put e# x ttl=700ms; put e# x ttl=3s",
        proof: "put e x ttl=1s -> ok; get e -> x; run 2s; get e -> (nothing)",
        ..PLAIN
    },
    Feature {
        name: "cluster TTL",
        settings: "ttl=4s",
        proof: "put d x -> ok; get d -> x; run 5s; get d -> (nothing)",
        ..PLAIN
    },
    Feature {
        name: "splits",
        setup: "split k",
        midway: "split k",
        proof: "put s 1 -> ok; split s; get s -> 1",
        ..ON_RAFT
    },
    Feature {
        name: "regions",
        settings: "regions=3 regiondelay=10ms failover=1s",
        faults: &[
            ("kill region1", "restart region1"),
            ("isolate region1; from region2", "heal; from region1"),
            ("isolate region3; from region3", "heal; from region1"),
        ],
        proof: "from region2; put r 1 -> ok; from region1; get r -> 1",
        ..PLAIN
    },
    Feature {
        name: "cache",
        setup: "cache leases=on",
        work: "get k cached=yes; get a cached=yes",
        faults: &[("cache kill", "cache restart")],
        proof: "put c 1 -> ok; get c cached=yes -> 1; put c 2 -> ok; get c cached=yes -> 2",
        ..PLAIN
    },
    Feature {
        name: "balancer",
        setup: "balancer healthcheck=200ms",
        faults: &[(
            "balancer kill; get k -> error unavailable",
            "balancer restart",
        )],
        ..PLAIN
    },
    Feature {
        name: "metadata",
        setup: "metadata refresh=1s",
        faults: &[("metadata kill", "metadata restart")],
        ..PLAIN
    },
    Feature {
        name: "retries",
        setup: "clients timeout=400ms retries=2 backoff=20ms hedge=100ms idempotent=on",
        faults: &[("pause owner(k) 1s", "")],
        ..PLAIN
    },
    Feature {
        name: "transactions",
        work: "transact incr a -1, incr b 1 timeout=1s; transact get a, get b, get k timeout=1s",
        faults: &[("coordinator kill after=decision", "")],
        proof: "expect unlocked within=10s; transact put p 1, put q 2 -> ok; get q -> 2; expect serializable",
        ..ON_RAFT
    },
    Feature {
        name: "stream",
        setup: "consumer create audit invalidate=on",
        faults: &[("consumer kill audit", "consumer restart audit")],
        proof: "expect stream within=20s",
        ..ON_RAFT
    },
    Feature {
        name: "indexes",
        setup: "index create global; index create local scope=local",
        work: "query global x; query local x",
        faults: &[("index kill global", "index restart global")],
        proof: "put i found -> ok; run 1s; query global found -> i; expect indexes within=20s",
        ..ON_RAFT
    },
    Feature {
        name: "large values",
        setup: "blobs chunk=4B grace=1s",
        work: "blob put f value#; blob get f",
        faults: &[("blob put f broken# crash=1", "blob collect")],
        proof: "blob put f complete -> ok; blob get f -> complete; expect blobs",
        ..ON_RAFT
    },
    Feature {
        name: "migration",
        setup: "migration start partitions=3",
        faults: &[("target kill n1 n2", "target restart n1 n2")],
        midway: "migration cutover -> ok",
        ..ON_RAFT
    },
    Feature {
        name: "dual writes",
        setup: "migration start method=dual-writes partitions=1",
        // Faults make dual writes diverge, and the remedy is to start again.
        midway: "migration cancel -> ok; migration start method=dual-writes partitions=1; run 2s; put w 1; run 1s; migration cutover -> ok",
        ..ON_RAFT
    },
];

/// The pairs that Raft mode rejects, each with a part of its error.
const REJECTED: [(&str, &str, &str); 3] = [
    ("cluster TTL", "transactions", "remove the cluster's ttl="),
    ("transactions", "dual writes", "use method=stream"),
    ("migration", "dual writes", "already exists"),
];

fn generate_script(features: &[Feature], seed: u64) -> Vec<String> {
    let all = |part: fn(&Feature) -> &'static str| features.iter().map(part).collect::<Vec<_>>();
    let has = |name| features.iter().any(|it| it.name == name);
    let (rng, work) = (&mut Rng::from_seed(seed), all(|it| it.work).join(";"));
    let mut round = || {
        let mut faults: Vec<_> = features.iter().flat_map(|it| it.faults).collect();
        let mut text = String::new();
        while !faults.is_empty() {
            let (fault, end) = faults.swap_remove(rng.index(faults.len()));
            // The first copy of the work is in flight when the fault strikes.
            let requests = work.split(';').filter(|it| !it.is_empty());
            text.extend(requests.map(|it| format!("start r#: {};", it.trim())));
            text += &format!(
                "run {}ms; {fault}; {work}; {end}; run 1s;",
                rng.between(1, 30)
            );
        }
        text + "settle; run 3s"
    };
    let mut parts = vec![
        format!(
            "cluster nodes=3 seed={seed} {}",
            all(|it| it.settings).join(" ")
        ),
        all(|it| it.setup).join(";"),
        round(),
        all(|it| it.midway).join(";"),
        round(),
        all(|it| it.proof).join(";"),
    ];
    // A cache promises no linearizability, and neither a primary nor a value that expires promises to last.
    parts.extend((has("raft") && !has("cache")).then(|| "expect linearizable".to_owned()));
    parts.extend(
        (!has("primary") && !has("cluster TTL")).then(|| "expect no-lost-writes".to_owned()),
    );
    parts.extend((has("raft") && !has("cluster TTL")).then(|| "expect applied-once".to_owned()));
    let lines = parts
        .iter()
        .flat_map(|it| it.split(';'))
        .map(str::trim)
        .filter(|it| !it.is_empty());
    lines
        .enumerate()
        .map(|(number, line)| line.replace('#', &number.to_string()))
        .collect()
}

fn check_features(features: &[Feature], rejection: Option<&str>, seed: u64) -> Result<(), String> {
    let (script, mut session) = (
        generate_script(features, seed),
        Session::new(&RunOptions::default()),
    );
    let context = format!(
        "SEED={seed} {:?}",
        features.iter().map(|it| it.name).collect::<Vec<_>>()
    );
    for (number, line) in (1..).zip(&script) {
        let typed = session
            .execute_typed("pair.kv", number, line)
            .unwrap()
            .unwrap();
        if typed.step.ok {
            continue;
        }
        let detail = typed.step.detail.unwrap_or(typed.step.printed);
        return match typed.result.error_code() == Some(Code::InvalidArgument)
            && rejection.is_some_and(|it| detail.contains(it))
        {
            true => Ok(()),
            false => Err(format!(
                "{context}: {line}: {detail}\n{}",
                script[..number].join("\n")
            )),
        };
    }
    rejection.map_or(Ok(()), |it| {
        Err(format!("{context} should be rejected with '{it}'"))
    })
}

#[test]
fn every_pair_of_features_survives_faults_or_is_rejected_in_every_mode() {
    let one: Option<u64> = std::env::var("SEED").ok().map(|seed| seed.parse().unwrap());
    let mut failures = Vec::new();
    for seed in one.map_or(0..count(1, 10), |seed| seed..seed + 1) {
        for (index, first) in FEATURES.into_iter().enumerate() {
            for second in &FEATURES[index + 1..] {
                for mode in MODES {
                    let rejection = match mode.name {
                        "raft" => REJECTED
                            .iter()
                            .find(|it| (it.0, it.1) == (first.name, second.name))
                            .map(|it| it.2),
                        _ => (first.needs_raft || second.needs_raft).then_some("mode=raft"),
                    };
                    failures.extend(
                        check_features(&[first, *second, STORE, mode], rejection, seed).err(),
                    );
                }
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n\n"));
}

//! Tests that requests over a limit are rejected with a clear error and counted in the statistics.

use super::*;
use crate::base::limits::{
    BATCH_KEYS_MAX, KEY_BYTES_MAX, REQUESTS_PENDING_MAX, SESSIONS_MAX, SIBLINGS_MAX, TABLES_MAX,
    VALUE_BYTES_MAX,
};
use crate::node::{client_key, full_key};

const N1: NodeId = NodeId(1);

/// Sends `count` concurrent gets to `n1` and returns how many were rejected.
fn refused(cluster: &mut Cluster, count: usize) -> usize {
    let get = |_| cluster.start_get(b"cart", &read_via(N1)).unwrap();
    let tickets: Vec<_> = (0..count).map(get).collect();
    let ended = tickets.into_iter().map(|ticket| cluster.wait(ticket));
    ended.filter(Result::is_err).count()
}

#[test]
fn a_key_or_value_over_its_limit_changes_nothing() {
    let mut cluster = cluster(|_| {});
    let mut put = |key: usize, value: usize| {
        let (key, value) = (vec![b'k'; key], vec![b'v'; value]);
        let put = cluster.put(&key, &value, &PutOptions::default());
        put.map(drop).map_err(|error| error.code())
    };
    assert_eq!(put(KEY_BYTES_MAX + 1, 1), Err(Code::TooLarge));
    assert_eq!(put(1, VALUE_BYTES_MAX + 1), Err(Code::TooLarge));
    assert_eq!(put(0, 1), Err(Code::InvalidArgument));
    assert_eq!(put(KEY_BYTES_MAX, VALUE_BYTES_MAX), Ok(()));
    assert!(read(&mut cluster, b"k", &all()).is_empty());
    let usual = PutOptions::default();
    cluster.put(b"k", b"", &usual).unwrap();
    assert_eq!(read(&mut cluster, b"k", &all()), values(&[""]));
}

#[test]
fn a_node_allows_a_burst_and_then_enforces_its_rate_limit() {
    let mut cluster = cluster(|config| (config.rate, config.burst) = (10, 5));
    assert_eq!(refused(&mut cluster, 20), 15);
    assert_eq!(cluster.stats().total.overloaded, 15);
    let put = cluster.put(b"cart", b"milk", &via(N1));
    refuses(put, Code::Overloaded, "n1 admits 10 requests a second");
    let elsewhere = cluster.put(b"cart", b"eggs", &via(NodeId(2)));
    assert!(elsewhere.is_ok(), "another node admits its own");
    cluster.run_for(Duration::from_millis(300)).unwrap();
    assert_eq!(refused(&mut cluster, 20), 17, "three more after 300 ms");
    cluster.run_for(Duration::from_secs(60)).unwrap();
    assert_eq!(
        refused(&mut cluster, 20),
        15,
        "no more than a burst piles up"
    );
    let found = read(&mut cluster, b"cart", &read_via(NodeId(3)));
    assert_eq!(found, values(&["eggs"]), "what was refused was not written");
}

#[test]
fn a_node_rejects_requests_above_its_pending_limit_and_recovers() {
    let mut cluster = cluster(|_| {});
    let owner = cluster.owners(b"cart")[0];
    let put = |_| cluster.start_put(b"cart", b"v", &via(owner)).unwrap();
    let tickets: Vec<_> = (0..=REQUESTS_PENDING_MAX).map(put).collect();
    let ended = tickets.into_iter().map(|ticket| cluster.wait(ticket));
    let codes: Vec<Code> = ended
        .filter_map(|ended| Some(ended.err()?.code()))
        .collect();
    assert!(codes.contains(&Code::Overloaded), "one request too many");
    assert!(codes.contains(&Code::Conflict), "siblings have a limit too");
    cluster.settle().unwrap();
    cluster.put(b"list", b"v", &via(owner)).unwrap();
}

#[test]
fn completed_requests_release_their_pending_slots_and_timers() {
    let mut cluster = cluster(|config| {
        config.timeout = Duration::from_secs(3_600);
        config.repair = Duration::ZERO;
    });
    let plan = LoadPlan {
        operations: 10_000,
        keys: 10,
        value_bytes: 1,
        ..LoadPlan::default()
    };
    assert_eq!(cluster.load(&plan).unwrap().errors, 0);
    let pending = cluster.world.pending();
    assert!(pending < 5_000, "{pending}");
    // Kill one replica, so that no read gets a response from all replicas.
    let owners = cluster.owners(b"cart");
    cluster.kill(owners[2]).unwrap();
    for _ in 0..=REQUESTS_PENDING_MAX {
        cluster.get(b"cart", &read_via(owners[0])).unwrap();
    }
}

#[test]
fn a_rate_limited_load_is_paced_and_reports_latency() {
    let mut cluster = cluster(|_| {});
    let plan = LoadPlan {
        operations: 200,
        rate: 100,
        prefix: "cart-".to_owned(),
        ..LoadPlan::default()
    };
    let report = cluster.load(&plan).unwrap();
    let took = cluster.now().0 / 1_000_000;
    assert!((1_990..2_100).contains(&took), "{took} ms");
    let (half, most) = report.latency.unwrap();
    let (least, longest) = (Duration::from_millis(2), Duration::from_millis(100));
    assert!(
        least < half && half <= most && most < longest,
        "{half:?} {most:?}"
    );
    assert_eq!((report.ok, report.errors), (200, 0));
    let operations = cluster.history().operations();
    let named = |key: &[u8]| client_key(key).starts_with(b"cart-");
    assert!(operations.len() == 200 && operations.iter().all(|one| named(&one.key)));
}

#[test]
fn stats_report_a_hot_key_under_skewed_load_but_not_under_uniform_load() {
    let plan = LoadPlan {
        operations: 2_000,
        ..LoadPlan::default()
    };
    let hot = |hot: f64| {
        let mut cluster = cluster(|_| {});
        cluster
            .load(&LoadPlan {
                hot,
                ..plan.clone()
            })
            .unwrap();
        cluster.stats().hot
    };
    assert!(hot(0.0).is_empty());
    let [(key, requests)] = &hot(0.5)[..] else {
        panic!("one key is hot");
    };
    assert_eq!(*key, full_key(0, b"key-0"));
    assert!((900..1_200).contains(requests), "half of 2000: {requests}");
}

#[test]
fn exceeding_the_sibling_limit_is_a_conflict_that_suggests_a_fix() {
    let mut cluster = cluster(|_| {});
    let owner = cluster.owners(b"cart")[0];
    for number in 0..SIBLINGS_MAX {
        let value = number.to_string();
        cluster.put(b"cart", value.as_bytes(), &via(owner)).unwrap();
    }
    let advice = format!(
        "{SIBLINGS_MAX} concurrent versions already; get the key and put with that context"
    );
    let more = cluster.put(b"cart", b"one more", &via(owner));
    refuses(more, Code::Conflict, &advice);
    let shown = cluster.get(b"cart", &all()).unwrap();
    assert_eq!(shown.values.len(), SIBLINGS_MAX);
    cluster
        .put(b"cart", b"joined", &knowing(shown.context))
        .unwrap();
    assert_eq!(read(&mut cluster, b"cart", &all()), values(&["joined"]));
    cluster.settle().unwrap();
    assert_eq!(cluster.check_no_lost_writes(), Ok(()));
}

#[test]
fn last_write_wins_never_reaches_the_sibling_limit() {
    let mut cluster = cluster(|config| config.conflict = Conflict::Lww);
    for number in 0..=2 * SIBLINGS_MAX {
        let value = number.to_string();
        let put = PutOptions::default();
        cluster.put(b"cart", value.as_bytes(), &put).unwrap();
    }
    assert_eq!(read(&mut cluster, b"cart", &all()), values(&["128"]));
}

#[test]
fn session_and_table_limits_reject_new_ones_while_existing_ones_keep_working() {
    let mut cluster = cluster(|_| {});
    let get = |number: usize| GetOptions {
        session: Some(format!("s{number}")),
        ..GetOptions::default()
    };
    for number in 0..SESSIONS_MAX {
        cluster.get(b"cart", &get(number)).unwrap();
    }
    let full = cluster.get(b"cart", &get(SESSIONS_MAX));
    refuses(full, Code::Overloaded, "sessions");
    assert!(cluster.get(b"cart", &get(0)).is_ok());
    let mut add = |name: &str| cluster.add_table(name, Conflict::Lww, None, None);
    for number in 1..TABLES_MAX {
        add(&format!("t{number}")).unwrap();
    }
    refuses(add("one too many"), Code::Overloaded, "tables");
    let last = in_table(&format!("t{}", TABLES_MAX - 1));
    cluster.put(b"cart", b"milk", &last).unwrap();
    let found = read(&mut cluster, b"cart", &last.to_read_options());
    assert_eq!(found, values(&["milk"]));
}

#[test]
fn an_oversized_batch_is_rejected_before_any_request_starts() {
    let (mut cluster, usual) = (cluster(|_| {}), PutOptions::default());
    let keys: Vec<&[u8]> = vec![b"a"; BATCH_KEYS_MAX + 1];
    let pairs: Vec<(&[u8], &[u8])> = vec![(b"a", b"v"); BATCH_KEYS_MAX + 1];
    refuses(cluster.get_many(&keys, &all()), Code::TooLarge, "batch");
    refuses(cluster.put_many(&pairs, &usual), Code::TooLarge, "batch");
    assert!(cluster.history().operations().is_empty());
    let read = cluster.get_many(&keys[1..], &all()).unwrap();
    assert!(read.iter().all(Result::is_ok));
}

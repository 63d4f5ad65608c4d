//! What one connection sees: pipelines, transactions, subscriptions, blocking, passwords and redirects.

use bytes::Bytes;
use kvorum::base::rng::Rng;
use kvorum_keyspace::host::HostMessage;
use kvorum_keyspace::limits::KEY_BYTES_MAX;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::shard::{ClientWork, QueuedCommand, WatchedKey, WorkStep};

use crate::cluster::{Sim, format_reply};

#[test]
fn a_pipeline_through_a_follower_runs_in_order() {
    let mut sim = Sim::three_nodes(1);
    let client = sim.connect(2);
    let pipeline =
        "SET a 1;PING;INCR a;nonsense;SELECT 1;GET a;MULTI;SELECT 0;INCR a;INFO;EXEC;GET a";
    let replies = sim.run_pipeline(client, pipeline);
    assert!(
        replies.starts_with("OK; PONG; 2; -ERR; OK; nil; OK; QUEUED; QUEUED; QUEUED; [OK 3 "),
        "{replies}"
    );
    assert!(replies.ends_with("]; 3"), "{replies}");
    let long: Vec<_> = (4..2000).map(|_| "INCR a").collect();
    let counted: Vec<_> = (4..2000).map(|count| count.to_string()).collect();
    assert_eq!(
        sim.run_pipeline(client, &long.join(";")),
        counted.join("; ")
    );
}

#[test]
fn watch_notices_every_kind_of_change() {
    let mut sim = Sim::three_nodes(1);
    let (client, other) = (sim.connect(2), sim.connect(3));
    for (before, change, aborts) in [
        ("SET k 1", "SET k 1", true),
        ("DEL k", "SET k 1;DEL k", true),
        ("SET k 1 PX 50", "PING", true),
        ("SET k 1", "FLUSHALL", true),
        ("DEL k", "SELECT 1;SET k 1;SWAPDB 0 1;SELECT 0", true),
        ("DEL k;SET unrelated 1", "FLUSHALL", false),
        ("SET k 1", "SET unrelated 1;GET k;LPUSH k wrong", false),
    ] {
        sim.run_pipeline(other, before);
        sim.run_pipeline(client, "WATCH k");
        sim.run_pipeline(other, change);
        sim.run_ms(60);
        let expected = if aborts {
            "OK; QUEUED; nil"
        } else {
            "OK; QUEUED; [PONG]"
        };
        assert_eq!(
            sim.run_pipeline(client, "MULTI;PING;EXEC"),
            expected,
            "{before}, and then {change}"
        );
    }
}

#[test]
fn a_transaction_that_writes_too_much_changes_nothing() {
    let mut sim = Sim::single_node();
    let client = sim.connect(1);
    let large = "SETRANGE a 15000000 x;SETRANGE a 0 y;SETRANGE a 0 z;".repeat(9);
    let replies = sim.run_pipeline(client, &format!("MULTI;SET small 1;{large}EXEC;DBSIZE"));
    assert_eq!(replies, format!("OK; {}-ERR; 0", "QUEUED; ".repeat(28)));
}

#[test]
fn blocked_clients_are_served_in_order_and_a_disconnected_one_takes_nothing() {
    let mut sim = Sim::three_nodes(1);
    let [gone, first, second, producer] = [2, 3, 1, 2].map(|node| sim.connect(node));
    for client in [gone, first, second] {
        sim.send_commands(client, "BLPOP jobs 0");
        sim.run_ms(10);
    }
    sim.disconnect(gone);
    // The wait outlasts the request timeout.
    sim.run_ms(10_000);
    assert_eq!(
        sim.run_pipeline(producer, "RPUSH jobs a b c;LRANGE jobs 0 -1"),
        "3; [c]"
    );
    assert_eq!(
        [first, second].map(|client| format_reply(&sim.wait_for_reply(client))),
        ["[jobs a]", "[jobs b]"]
    );
    assert_eq!(
        sim.run_pipeline(first, "SET x 1;BLPOP none 0.1;GET x"),
        "OK; nil; 1"
    );
}

#[test]
fn a_blocked_client_follows_a_handover() {
    let mut sim = Sim::three_nodes(1);
    let (consumer, producer) = (sim.connect(2), sim.connect(3));
    sim.send_commands(consumer, "BLPOP jobs 0");
    sim.members = [2, 3].into();
    sim.run_until(Sim::has_membership_converged);
    assert_eq!(sim.run_pipeline(producer, "RPUSH jobs a"), "1");
    assert_eq!(format_reply(&sim.wait_for_reply(consumer)), "[jobs a]");
}

#[test]
fn messages_reach_the_subscribers_of_every_node() {
    let mut sim = Sim::three_nodes(1);
    let [exact, pattern, publisher] = [1, 2, 3].map(|node| sim.connect(node));
    assert_eq!(
        sim.run_pipeline(exact, "SUBSCRIBE news;GET a;PING"),
        "[subscribe news 1]; -ERR; [pong ]"
    );
    sim.run_pipeline(pattern, "HELLO 3");
    assert_eq!(
        sim.run_pipeline(pattern, "PSUBSCRIBE n*;GET a"),
        "[psubscribe n* 1]; nil"
    );
    sim.run_ms(10);
    assert_eq!(
        sim.run_pipeline(publisher, "PUBLISH news hello;PUBSUB NUMSUB news"),
        "2; [news 1]"
    );
    assert_eq!(
        format_reply(&sim.wait_for_reply(exact)),
        "[message news hello]"
    );
    assert_eq!(
        format_reply(&sim.wait_for_reply(pattern)),
        "[pmessage n* news hello]"
    );
    sim.disconnect(exact);
    sim.crash(2);
    sim.run_ms(1000);
    assert_eq!(sim.run_pipeline(publisher, "PUBLISH news again"), "0");
}

#[test]
fn nothing_works_before_the_right_password() {
    let mut sim = Sim::single_node();
    sim.password = Some("secret".into());
    sim.crash(1);
    sim.start_node(1);
    let client = sim.connect(1);
    let replies = sim.run_pipeline(
        client,
        "SET a 1;PING;INFO;MULTI;SUBSCRIBE a;HELLO 3;AUTH secre;AUTH root secret;GET a",
    );
    assert_eq!(
        replies,
        "-NOAUTH; ".repeat(6) + "-WRONGPASS; -WRONGPASS; -NOAUTH"
    );
    assert_eq!(
        sim.run_pipeline(client, "AUTH secret;GET a;RESET;GET a"),
        "OK; nil; RESET; -NOAUTH"
    );
}

#[test]
fn shards_follow_the_rules_of_redis_cluster() {
    let mut sim = Sim::three_nodes(6);
    let clients = [1, 2, 3].map(|node| sim.connect(node));
    assert_eq!(
        sim.run_pipeline(clients[0], "MSET a 1 b 2;SELECT 1"),
        "-CROSSSLOT; -ERR"
    );
    for key in 0..60 {
        let replies = clients.map(|client| sim.run_pipeline(client, &format!("SET key{key} 1")));
        assert_eq!(
            replies.iter().filter(|reply| *reply == "-MOVED").count(),
            2,
            "{replies:?}"
        );
    }
    let (mut counted, mut scanned) = (0, Vec::new());
    for client in clients {
        let count: usize = sim.run_pipeline(client, "DBSIZE").parse().unwrap();
        assert_eq!(sim.run_pipeline(client, "KEYS *").split(' ').count(), count);
        counted += count;
        let mut cursor = "0".to_owned();
        loop {
            let page = sim
                .run_pipeline(client, &format!("SCAN {cursor} COUNT 4"))
                .replace(['[', ']'], "");
            let mut words = page.split_whitespace().map(str::to_owned);
            cursor = words.next().unwrap();
            scanned.extend(words);
            if cursor == "0" {
                break;
            }
        }
    }
    scanned.sort();
    assert!(counted == 60 && scanned.len() == 60 && scanned.is_sorted_by(|a, b| a < b));
    assert_eq!(sim.run_pipeline(clients[0], "FLUSHALL"), "OK");
    assert_eq!(
        clients.map(|client| sim.run_pipeline(client, "DBSIZE")),
        ["0", "0", "0"]
    );
}

#[test]
fn an_isolated_leader_sends_cluster_clients_elsewhere() {
    let mut sim = Sim::three_nodes(1);
    sim.run_ms(3000);
    let client = sim.connect(1);
    sim.isolate(1);
    let isolated_ms = sim.now_ms;
    assert_eq!(sim.run_pipeline(client, "SET a 1"), "-AMBIGUOUS");
    assert_eq!(sim.run_pipeline(client, "SET a 2"), "-CLUSTERDOWN");
    sim.machine_mut(1)
        .process
        .as_mut()
        .unwrap()
        .host
        .cluster_clients = true;
    sim.send_commands(client, "GET a");
    assert_eq!(
        sim.wait_for_reply(client),
        Resp::Error("MOVED 15495 127.0.0.1:2".to_owned())
    );
    let client = sim.connect(2);
    assert_eq!(sim.run_pipeline(client, "GET a"), "nil");
    assert!(sim.now_ms - isolated_ms < 3000);
}

#[test]
fn a_backup_waits_for_the_acknowledged_writes() {
    let mut sim = Sim::three_nodes(1);
    let (writer, operator) = (sim.connect(1), sim.connect(3));
    sim.run_pipeline(writer, "SET a 1");
    let committed = sim.host(1).replicas()[0].applied();
    assert!(sim.host(3).replicas()[0].applied() < committed);
    assert_eq!(
        sim.run_pipeline(operator, "BACKUP BEGIN"),
        committed.to_string()
    );
}

#[test]
fn damaged_peer_messages_are_rejected_without_a_panic() {
    let call = || {
        kvorum_keyspace::commands::KeyspaceCall::new(["set", "a", "1"].map(Bytes::from).into())
            .unwrap()
    };
    let queued = vec![
        QueuedCommand::Call(call()),
        QueuedCommand::Answered("+OK\r\n".into()),
    ];
    let watched = vec![WatchedKey {
        db: 3,
        key: "a".into(),
        since: Default::default(),
    }];
    let steps = vec![
        WorkStep::Command(call()),
        WorkStep::Transaction(queued, watched),
        WorkStep::Watch(vec!["b".into()]),
    ];
    let work = ClientWork {
        steps,
        ..ClientWork::default()
    };
    let mut valid = Vec::new();
    HostMessage::Forward {
        ticket: 9,
        shard: 0,
        waited: Default::default(),
        work,
    }
    .encode(&mut valid);
    let mut rng = Rng::from_seed(std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap()));
    let (mut sim, mut accepted) = (Sim::single_node(), 0);
    sim.run_command(&["GET", "a"]);
    for _ in 0..20_000 {
        let mut bytes = valid.clone();
        for _ in 0..rng.below(4) {
            bytes[rng.index(valid.len())] = [rng.below(10), rng.below(256)][rng.index(2)] as u8;
        }
        bytes.truncate(rng.index(2 * valid.len()));
        if let Ok(message) = HostMessage::decode(&bytes.into()) {
            accepted += 1;
            sim.machine_mut(1)
                .process
                .as_mut()
                .unwrap()
                .host
                .receive(kvorum::NodeId(2), message);
        }
    }
    assert!((1000..19_000).contains(&accepted));
    assert_eq!(sim.run_command(&["SET", "a", "2"]), Resp::OK);
}

#[test]
fn a_flush_that_reached_only_some_shards_is_not_reported_as_having_no_effect() {
    let mut sim = Sim::three_nodes(2);
    sim.run_ms(4000);
    assert_eq!([0, 1].map(|shard| sim.leader(shard)), [Some(1), Some(2)]);
    let client = sim.connect(1);
    assert_eq!(sim.run_pipeline(client, "SET b 1;DBSIZE"), "OK; 1");
    // n1 still regards n2 as the leader of shard 1, but holds new work for it.
    sim.cut.insert((2, 1));
    sim.run_ms(300);
    assert_eq!(
        sim.run_pipeline(client, "FLUSHALL;GET b"),
        "-AMBIGUOUS; nil"
    );
}

#[test]
fn a_subscriber_whose_node_skips_messages_is_disconnected() {
    let mut sim = Sim::three_nodes(1);
    let [subscriber, idle, publisher] = [3, 3, 1].map(|node| sim.connect(node));
    assert_eq!(
        sim.run_pipeline(subscriber, "SUBSCRIBE news"),
        "[subscribe news 1]"
    );
    sim.isolate(3);
    // The leader keeps its log for a follower until that follower is unresponsive.
    sim.run_ms(1000);
    sim.run_pipeline(publisher, "PUBLISH news missed");
    for _ in 0..10 {
        assert_eq!(
            sim.run_command(&["SET", "key", &"x".repeat(100_000)]),
            Resp::OK
        );
    }
    sim.cut.clear();
    sim.run_until(|sim| sim.host(3).replicas()[0].applied() == sim.host(1).replicas()[0].applied());
    assert_eq!(sim.poll_reply(subscriber), None);
    assert_eq!([subscriber, idle].map(|it| sim.is_open(it)), [false, true]);
}

#[test]
fn watched_keys_and_channels_have_the_size_limit_of_keys() {
    let mut sim = Sim::single_node();
    let client = sim.connect(1);
    for (bytes, replies) in [(KEY_BYTES_MAX, "OK; 0"), (KEY_BYTES_MAX + 1, "-ERR; -ERR")] {
        let name = "n".repeat(bytes);
        assert_eq!(
            sim.run_pipeline(client, &format!("WATCH {name};PUBLISH {name} text")),
            replies
        );
    }
}

//! The order of subscriptions and messages, shard channels, and keyspace notifications.

use bytes::Bytes;
use kvorum_keyspace::resp::Resp;

use crate::cluster::{Connection, Sim, format_reply};

const GET_EVENTS: &str = "CONFIG GET notify-keyspace-events";

/// Returns everything that a client receives before the cluster is quiet.
fn received(sim: &mut Sim, client: Connection) -> Vec<String> {
    sim.run_ms(300);
    core::iter::from_fn(|| sim.poll_reply(client))
        .map(|reply| format_reply(&reply))
        .collect()
}

#[test]
fn a_subscriber_receives_exactly_the_messages_between_its_two_commands() {
    for shards in [1, 3] {
        let mut sim = Sim::three_nodes(shards);
        sim.delay_ms = 10;
        // The channel belongs to the first shard.
        let publisher = sim.connect(sim.leader(0).unwrap());
        for round in 0..36 {
            let (form, publish) = [("", "PUBLISH"), ("p", "PUBLISH"), ("s", "SPUBLISH")][round % 3];
            let client = sim.connect(1 + (round / 3 % 3) as u32);
            assert_eq!(
                sim.run_pipeline(publisher, &format!("{publish} b before")),
                "0"
            );
            assert_eq!(
                sim.run_pipeline(client, &format!("{form}subscribe b")),
                format!("[{form}subscribe b 1]")
            );
            assert_eq!(
                sim.run_pipeline(publisher, &format!("{publish} b during")),
                "1"
            );
            let first = sim.run_pipeline(client, &format!("{form}unsubscribe"));
            assert!(first.ends_with(" b during]"), "{first}");
            assert_eq!(
                format_reply(&sim.wait_for_reply(client)),
                format!("[{form}unsubscribe b 0]")
            );
        }
    }
}

#[test]
fn a_message_that_counted_a_new_subscriber_reaches_it_after_its_reply() {
    let mut sim = Sim::three_nodes(1);
    sim.delay_ms = 10;
    let client = sim.connect(3);
    sim.send_commands(client, "SUBSCRIBE news");
    let publishers = Vec::from_iter((0..100).map(|number| {
        let publisher = sim.connect(1);
        sim.send_commands(publisher, &format!("PUBLISH news {number}"));
        sim.advance_one_ms();
        publisher
    }));
    let messages = received(&mut sim, client);
    assert_eq!(messages[0], "[subscribe news 1]");
    let first_counted = publishers
        .iter()
        .position(|publisher| sim.wait_for_reply(*publisher) == Resp::Integer(1));
    let counted = (first_counted.unwrap()..100).map(|number| format!("[message news {number}]"));
    assert!(messages.ends_with(&Vec::from_iter(counted)), "{messages:?}");
}

#[test]
fn an_isolated_node_rejects_subscriptions_but_ends_them() {
    let mut sim = Sim::three_nodes(1);
    let client = sim.connect(3);
    sim.run_pipeline(client, "SUBSCRIBE old");
    sim.isolate(3);
    assert_eq!(
        sim.run_pipeline(client, "SUBSCRIBE new;UNSUBSCRIBE;PING"),
        "-CLUSTERDOWN; [unsubscribe old 0]; PONG"
    );
}

#[test]
fn cluster_clients_count_each_subscriber_once() {
    for (shards, counts) in [(1, [2, 0, 0]), (3, [0, 1, 1])] {
        let mut sim = Sim::three_nodes(shards);
        for client in [2, 3].map(|node| sim.connect(node)) {
            sim.run_pipeline(client, "SUBSCRIBE a;SSUBSCRIBE a");
        }
        for (node, count) in (1..).zip(counts) {
            let client = sim.connect(node);
            assert_eq!(
                sim.run_pipeline(client, "READONLY;PUBSUB NUMSUB a;PUBSUB SHARDNUMSUB a"),
                format!("OK; [a {count}]; [a {count}]")
            );
        }
    }
}

#[test]
fn shard_channels_belong_to_slots_and_outlast_a_failover() {
    let mut sim = Sim::three_nodes(3);
    let [client, publisher] = [2, 3].map(|node| sim.connect(node));
    assert_eq!(
        sim.run_pipeline(client, "SSUBSCRIBE a b;SSUBSCRIBE b"),
        "-CROSSSLOT; [ssubscribe b 1]"
    );
    assert_eq!(sim.run_pipeline(publisher, "SPUBLISH b early"), "-MOVED");
    sim.crash(1);
    sim.run_ms(5000);
    let publisher = sim.connect(sim.leader(0).unwrap());
    assert_eq!(sim.run_pipeline(publisher, "SPUBLISH b late"), "1");
    assert_eq!(received(&mut sim, client), ["[smessage b late]"]);
}

#[test]
fn an_ordinary_channel_can_have_the_stored_name_of_a_shard_channel() {
    let mut sim = Sim::single_node();
    let client = sim.connect(1);
    sim.run_pipeline(client, "SSUBSCRIBE a;PSUBSCRIBE *");
    let name = &b"\xffkvorum:sa"[..];
    assert_eq!(
        sim.run_command(&[b"PUBLISH", name, b"text"]),
        Resp::Integer(1)
    );
    let fields = [b"pmessage", &b"*"[..], name, b"text"];
    assert_eq!(
        sim.wait_for_reply(client),
        Resp::array(fields.map(|field| Resp::Bulk(Bytes::from(field))))
    );
}

#[test]
fn a_new_leader_announces_an_expired_key_once() {
    for shards in [1, 3] {
        let mut sim = Sim::three_nodes(shards);
        let [writer, operator, client] = [1, 2, 3].map(|node| sim.connect(node));
        assert_eq!(
            sim.run_pipeline(operator, "CONFIG SET notify-keyspace-events Ex"),
            "OK"
        );
        sim.run_pipeline(client, "PSUBSCRIBE *");
        assert_eq!(sim.run_pipeline(writer, "SET b 1 PX 500"), "OK");
        sim.crash(1);
        sim.run_ms(4000);
        sim.start_node(1);
        sim.run_ms(4000);
        assert_eq!(
            received(&mut sim, client),
            ["[pmessage * __keyevent@0__:expired b]"]
        );
        let restarted = sim.connect(1);
        assert_eq!(
            sim.run_pipeline(restarted, GET_EVENTS),
            "[notify-keyspace-events xE]"
        );
    }
}

#[test]
fn undone_commands_announce_nothing_but_the_keys_that_expired() {
    let mut sim = Sim::single_node();
    let [writer, client] = [1, 1].map(|node| sim.connect(node));
    sim.run_pipeline(client, "PSUBSCRIBE *");
    sim.run_pipeline(writer, "SET text x;CONFIG SET notify-keyspace-events KA");
    assert_eq!(
        sim.run_pipeline(writer, &format!("MSET a 1 {} 2", "k".repeat(2000))),
        "-ERR"
    );
    // The replies of this transaction are too large.
    let transaction = "MULTI;CONFIG SET notify-keyspace-events EA;SETRANGE b 16000000 x;GET b;GET b;GET b;GET b;GET b;EXEC";
    assert!(
        sim.run_pipeline(writer, transaction)
            .ends_with("QUEUED; -ERR")
    );
    assert_eq!(received(&mut sim, client), [""; 0]);
    for (command, later) in [("SUNION a text", &[][..]), ("SET a 2", &["set"])] {
        sim.run_pipeline(writer, "SET a 1 PX 1");
        sim.run_ms(2);
        sim.run_pipeline(writer, command);
        let events = ["set", "expire", "expired"].iter().chain(later);
        let expected = events.map(|event| format!("[pmessage * __keyspace@0__:a {event}]"));
        assert_eq!(received(&mut sim, client), Vec::from_iter(expected));
    }
}

#[test]
fn concurrent_changes_leave_all_shards_with_the_same_setting() {
    let mut sim = Sim::three_nodes(3);
    sim.delay_ms = 20;
    let clients = [1, 2, 3].map(|node| sim.connect(node));
    for _ in 0..20 {
        for (client, flags) in clients.into_iter().zip(["Kg", "Kl", "Kx"]) {
            sim.send_commands(
                client,
                &format!("CONFIG SET notify-keyspace-events {flags}"),
            );
        }
        assert_eq!(
            clients.map(|client| format_reply(&sim.wait_for_reply(client))),
            ["OK"; 3]
        );
        // Each key takes the transaction to another shard.
        let settings = ["a", "b", "c"]
            .map(|key| sim.run_pipeline(clients[0], &format!("MULTI;GET {key};{GET_EVENTS};EXEC")));
        assert!(
            settings
                .iter()
                .all(|one| *one == settings[0] && one.ends_with("K]]")),
            "{settings:?}"
        );
    }
}

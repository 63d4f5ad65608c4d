//! Every kind of memory that clients hold counts toward one limit.

use kvorum_keyspace::resp::Resp;

use crate::cluster::Sim;

const LIMIT_BYTES: usize = 1 << 20;
const CLIENTS: usize = 40;

fn limited() -> Sim {
    let mut sim = Sim::single_node();
    sim.process_mut(1).sessions.set_memory_limit(LIMIT_BYTES);
    assert_eq!(
        sim.run_command(&["SET", "large", &"x".repeat(50_000)]),
        Resp::OK
    );
    sim
}

#[test]
fn the_largest_clients_are_disconnected_whatever_they_hold() {
    let large = "x".repeat(50_000);
    let names = Vec::from_iter((0..50).map(|name| format!("{name:01000}"))).join(" ");
    for (input, code) in [
        (format!("*2\r\n$4\r\nECHO\r\n$60000\r\n{large}"), "ERR"),
        (format!("*9000\r\n{}", "$0\r\n\r\n".repeat(1000)), "ERR"),
        (format!("MULTI\r\nSET key {large}\r\n"), ""),
        (format!("CLIENT SETNAME {large}\r\n"), ""),
        (format!("WATCH {names}\r\n"), ""),
        (format!("SUBSCRIBE {names}\r\n"), ""),
        (format!("BLPOP {}0\r\n", "k ".repeat(500)), "AMBIGUOUS"),
        ("GET large\r\n".to_owned(), ""),
    ] {
        let (mut sim, name) = (limited(), &input[..9]);
        let small = sim.connect(1);
        assert_eq!(sim.run_pipeline(small, "MULTI;INCR n"), "OK; QUEUED");
        let (mut clients, mut replies) = (Vec::new(), Vec::new());
        for _ in 0..CLIENTS {
            clients.push(sim.connect(1));
            sim.send_bytes(clients[clients.len() - 1], input.as_bytes());
            sim.advance_one_ms();
            for client in clients.iter().filter(|_| name != "GET large") {
                replies.extend(core::iter::from_fn(|| sim.poll_reply(*client)));
            }
            assert!(
                sim.process_mut(1).sessions.count_memory_bytes() <= LIMIT_BYTES,
                "{name}"
            );
        }
        let open = clients
            .iter()
            .filter(|client| sim.is_open(**client))
            .count();
        assert!((10..30).contains(&open), "{name}: {open} clients are left");
        let explains = |reply: &Resp| matches!(reply, Resp::Error(why) if why.starts_with(code) && why.contains("bytes of memory"));
        assert!(code.is_empty() || replies.iter().any(explains), "{name}");
        assert_eq!(sim.run_pipeline(small, "EXEC"), "[1]");
        clients
            .into_iter()
            .for_each(|client| sim.disconnect(client));
        assert!(
            sim.process_mut(1).sessions.count_memory_bytes() < 100,
            "{name}"
        );
        assert_eq!(sim.host(1).replicas()[0].blocked_commands(), 0);
    }
}

#[test]
fn one_message_for_many_subscribers_stays_within_the_limit() {
    let mut sim = limited();
    for _ in 0..CLIENTS {
        let client = sim.connect(1);
        sim.run_pipeline(client, "SUBSCRIBE news");
    }
    assert_eq!(
        sim.run_command(&["PUBLISH", "news", &"x".repeat(100_000)]),
        Resp::Integer(CLIENTS as i64)
    );
    assert!(
        (LIMIT_BYTES / 2..=LIMIT_BYTES).contains(&sim.process_mut(1).sessions.count_memory_bytes())
    );
}

#[test]
fn finished_requests_do_not_count() {
    let mut sim = limited();
    let clients = Vec::from_iter((0..CLIENTS).map(|_| sim.connect(1)));
    for client in &clients {
        sim.run_pipeline(
            *client,
            &format!("MULTI;SET key {};EXEC;GET key", "x".repeat(50_000)),
        );
    }
    assert!(clients.iter().all(|client| sim.is_open(*client)));
}

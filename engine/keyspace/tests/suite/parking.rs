//! On a slow disk, a cache miss holds up only its own command.

use kvorum_keyspace_sim::internal::degrade_disk;

use crate::cluster::{Sim, format_reply};

/// Returns a cluster whose leader, n1, has only the key `hot` in its cache.
fn with_slow_disks() -> Sim {
    let mut sim = Sim::three_nodes(1);
    sim.run_command(&["MSET", "hot", "1", "cold", "5"]);
    sim.run_command(&["GET", "hot"]);
    (1..=3).for_each(|node| degrade_disk(&mut sim, node));
    sim.advance_one_ms();
    sim
}

#[test]
fn other_clients_pass_a_parked_command_and_see_none_of_its_changes() {
    for node in [1, 2] {
        let mut sim = with_slow_disks();
        let [parked, other] = [node; 2].map(|node| sim.connect(node));
        let script = "redis.call('incr', 'hot') return redis.pcall('incr', 'cold')";
        sim.send_commands(parked, &format!("EVAL \"{script}\" 0;GET hot"));
        assert_eq!(sim.run_pipeline(other, "GET hot;SET hot 10"), "1; OK");
        assert_eq!(sim.poll_reply(parked), None);
        assert_eq!(
            [(); 2].map(|()| format_reply(&sim.wait_for_reply(parked))),
            ["6", "11"]
        );
    }
}

#[test]
fn parking_changes_no_reply() {
    let many = String::from_iter((0..200).map(|key| format!(" k{key}")));
    let exists = format!("EXISTS cold{many}");
    let [mut slow, mut fast] = [with_slow_disks(), Sim::three_nodes(1)];
    fast.run_command(&["MSET", "hot", "1", "cold", "5"]);
    for commands in [
        "INCR hot;INCR cold;INCR hot;INCR new",
        "WATCH a b;MULTI;INCR hot;SELECT 1;INCR c;EXEC;GET c",
        "RPUSH l 3 1 2;HSET h f 1;ZADD z 1 a 2 b;SADD s a;XADD x 1 f v",
        "SORT l BY w* GET # STORE m;HINCRBY h f 1;ZUNIONSTORE u 2 z s;RENAME x y",
        "BLPOP none m 0;BLPOP none 0.1;XRANGE y - +;ZPOPMAX u;DBSIZE",
        &exists,
    ] {
        let [parked, plain] = [&mut slow, &mut fast].map(|sim| {
            let client = sim.connect(2);
            sim.run_pipeline(client, commands)
        });
        assert_eq!(parked, plain);
    }
}

#[test]
fn a_parked_pop_takes_nothing_after_its_client_has_left() {
    let mut sim = with_slow_disks();
    let [gone, other] = [2; 2].map(|node| sim.connect(node));
    sim.run_pipeline(other, "RPUSH jobs a");
    sim.send_commands(gone, "BLPOP jobs 0");
    sim.run_ms(10);
    sim.disconnect(gone);
    sim.run_ms(500);
    assert_eq!(sim.run_pipeline(other, "LLEN jobs"), "1");
}

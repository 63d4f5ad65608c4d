//! Short request sequences that aim at races in registers which independent random requests almost never hit.
//!
//! Every value is written once, so `expect stays-absent` can tell which write a read has seen.

use super::registers::REGISTERS;
use super::settings::FaultMix;
use crate::base::rng::Rng;

/// The probability that a turn is an episode, in a scenario with registers.
pub(super) const EPISODE_PROBABILITY: f64 = 0.04;
/// How many keys the episodes of one kind share, so that a key is often purged and then written again.
const SHARED_KEYS: u64 = 3;

/// Draws a timed-out write or an expiring value, followed by the requests that would see it change its fate.
pub(super) fn generate_timeout_or_expiry_case(
    rng: &mut Rng,
    mix: &FaultMix,
    down: &[bool],
    turn: usize,
) -> Vec<String> {
    let mut up: Vec<usize> = (1..=down.len()).filter(|node| !down[node - 1]).collect();
    if up.len() < 3 {
        return Vec::new();
    }
    let mut take = || up.swap_remove(rng.index(up.len()));
    let nodes = [take(), take(), take()];
    match (mix.cut || mix.hold) && rng.chance(0.7) {
        true => generate_timed_out_write(rng, mix, down.len(), nodes, turn),
        false => generate_skewed_expiry(rng, nodes, turn),
    }
}

fn request_line(text: &str, via: usize) -> String {
    format!("{text} table={REGISTERS} via n{via}")
}

/// A request that reveals whether the register holds `value`.
fn random_probe_request(rng: &mut Rng, key: &str, value: &str, via: usize) -> String {
    match rng.below(4) {
        0 => request_line(&format!("cas {key} {value} {value}x"), via),
        1 => request_line(&format!("delete {key} if=value:{value}"), via),
        _ => request_line(&format!("get {key}"), via),
    }
}

/// The writer is cut off while it sends its proposal. Its messages are either lost or delivered after the probe.
fn generate_timed_out_write(
    rng: &mut Rng,
    mix: &FaultMix,
    nodes: usize,
    [writer, reader, third]: [usize; 3],
    turn: usize,
) -> Vec<String> {
    let (key, value) = (format!("a{}", rng.below(SHARED_KEYS)), format!("t{turn}"));
    let write = request_line(&format!("put {key} {value} if=any timeout=150ms"), writer);
    let cut: Vec<String> = match mix.hold && (!mix.cut || rng.chance(0.5)) {
        true => (1..=nodes)
            .filter(|node| *node != writer)
            .map(|node| format!("hold n{writer} n{node}"))
            .collect(),
        false => vec![format!("isolate n{writer}")],
    };
    let mut lines = vec!["heal".to_owned()];
    if rng.chance(0.6) {
        // After a successful write, the same proposer skips the prepare phase.
        lines.push(request_line(&format!("put {key} s{turn} if=any"), writer));
        lines.extend(cut);
        lines.push(write);
    } else {
        lines.push(format!("start a{turn}: {write}"));
        lines.push(format!("run {}ms", rng.between(2, 20)));
        lines.extend(cut);
        lines.push(format!("wait a{turn}"));
    }
    lines.push(random_probe_request(rng, &key, &value, reader));
    lines.push("heal".to_owned());
    if mix.cut && rng.chance(0.5) {
        lines.push(format!("isolate n{third}"));
    }
    lines.push(request_line(&format!("get {key}"), writer));
    lines.push("heal".to_owned());
    lines
}

/// A node with a fast clock sees a value expire before the other nodes do.
fn generate_skewed_expiry(
    rng: &mut Rng,
    [writer, fast, slow]: [usize; 3],
    turn: usize,
) -> Vec<String> {
    let (key, value) = (format!("e{}", rng.below(SHARED_KEYS)), format!("t{turn}"));
    let ttl_ms = rng.between(200, 3_000);
    let mut lines = vec![
        request_line(&format!("put {key} {value} if=any ttl={ttl_ms}ms"), writer),
        format!("clock n{fast} +{}ms", rng.between(ttl_ms / 2, ttl_ms * 3)),
        random_probe_request(rng, &key, &value, fast),
    ];
    if rng.chance(0.5) {
        lines.push(format!("clock n{fast} fine"));
    }
    lines.push(request_line(&format!("get {key}"), slow));
    lines
}

/// The turns of one client on a cluster without faults. Its keys expire or are deleted, are purged, and are written
/// again.
pub(super) fn healthy_client_lines(rng: &mut Rng, nodes: usize, steps: usize) -> Vec<String> {
    let home = 1 + rng.index(nodes);
    let mut turn = |turn: usize| {
        let key = rng.below(SHARED_KEYS * 2);
        let text = match rng.below(12) {
            0 => return format!("run {}ms", rng.between(500, 4_000)),
            1 => format!("get e{key}"),
            2 => format!("delete e{key} if=any"),
            3 => format!("put e{key} t{turn} if=absent"),
            4 | 5 => format!("incr i{} 1 ttl={}ms", key % 2, rng.between(50, 1_000)),
            _ => format!("put e{key} t{turn} if=any ttl={}ms", rng.between(50, 1_000)),
        };
        let via = match rng.chance(0.8) {
            true => home,
            false => 1 + rng.index(nodes),
        };
        // The timeout is long enough to outlast a race with the purge of the same key.
        request_line(&format!("{text} timeout=5s"), via)
    };
    let mut lines: Vec<String> = (0..steps).map(&mut turn).collect();
    lines.push("expect unambiguous".to_owned());
    lines
}

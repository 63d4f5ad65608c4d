//! Says in one sentence what a lens shows in a frame. A sentence uses only that frame, so it is as true as the picture.

use kvorum::blocking::internal::join_with_and;

use crate::frame::{
    EntryState, HintState, RequestOutcome, SceneFrame, SceneLens, SceneNode, SceneRequest,
    ValueAge, WaitKind, WirePurpose,
};
use crate::inside::{FileLookup, SceneInside};
use crate::ring::SceneRing;

/// Below this fraction of replaced bytes, the files hardly hold any old values.
const REPLACED_FRACTION_MIN: f64 = 0.5;

fn list(nodes: impl IntoIterator<Item = u32>) -> String {
    join_with_and(&Vec::from_iter(
        nodes.into_iter().map(|it| format!("n{it}")),
    ))
}

fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

impl SceneFrame {
    pub(crate) fn replicas(&self) -> impl Iterator<Item = &SceneNode> {
        self.nodes.iter().filter(|it| it.is_replica)
    }

    /// Returns the request of this step, if it has one.
    fn new_request(&self) -> Option<&SceneRequest> {
        self.requests.last().filter(|it| it.is_new)
    }

    fn latest_write(&self) -> Option<&SceneRequest> {
        self.requests.iter().rfind(|it| it.is_write)
    }

    /// Returns the sender and the receiver of a message with this purpose.
    fn wire(&self, purpose: WirePurpose) -> Option<(u32, u32)> {
        let found = self
            .wires
            .iter()
            .find(|it| it.purpose == purpose && !it.is_lost);
        found.map(|it| (it.from, it.to))
    }

    /// Returns whether a node is down, or on another side of a partition than `from`.
    fn is_out_of_reach(&self, from: u32, node: u32) -> bool {
        let side = self
            .nodes
            .iter()
            .find(|it| it.node == from)
            .map(|it| it.side);
        self.nodes
            .iter()
            .any(|it| it.node == node && (it.is_down || Some(it.side) != side))
    }

    pub(crate) fn stale_replicas(&self) -> Vec<u32> {
        let is_stale =
            |it: &&SceneNode| !it.is_down && it.values.iter().all(|it| it.age == ValueAge::Old);
        self.replicas().filter(is_stale).map(|it| it.node).collect()
    }
}

fn about_fallback(frame: &SceneFrame) -> Option<String> {
    let write = frame
        .new_request()
        .filter(|it| it.is_write && it.outcome == RequestOutcome::Ok)?;
    let fallback = write
        .counted
        .iter()
        .find(|node| frame.replicas().all(|it| it.node != **node))?;
    Some(format!(
        "A hint on the fallback node n{fallback} counts toward W."
    ))
}

fn about_count(frame: &SceneFrame) -> Option<String> {
    if let Some((from, to)) = frame.wire(WirePurpose::Repair) {
        return Some(format!(
            "Read repair: n{from} sends the newer value to n{to}."
        ));
    }
    let request = frame.new_request().filter(|_| !frame.has_leaders)?;
    let (count, needed) = (request.counted.len(), request.needed?);
    let (noun, quorum) = if request.is_write {
        ("write", "W")
    } else {
        ("read", "R")
    };
    if request.outcome != RequestOutcome::Ok {
        return (count < needed).then(|| {
            format!(
                "The {noun} reaches {}, but {quorum} is {needed}.",
                counted(count, "node")
            )
        });
    }
    if request.is_write {
        let absent = frame.replicas().map(|it| it.node);
        let absent =
            Vec::from_iter(absent.filter(|it| frame.is_out_of_reach(request.coordinator, *it)));
        let without = (!absent.is_empty()).then(|| {
            format!(
                "With W = {needed}, the write can do without {}.",
                list(absent)
            )
        });
        return about_fallback(frame).or(without);
    }
    let stale = frame.stale_replicas();
    let write = frame
        .latest_write()
        .filter(|it| it.outcome == RequestOutcome::Ok && frame.replicas().count() > 1)?;
    let shared = Vec::from_iter(
        request
            .counted
            .iter()
            .copied()
            .filter(|it| write.counted.contains(it)),
    );
    match shared.len() {
        _ if stale.is_empty() => None,
        0 if request.values.iter().all(|it| it.age != ValueAge::Old) => None,
        _ if frame.replicas().any(|it| it.is_back && stale == [it.node]) => Some(format!(
            "After the read, {} still has the old value.",
            list(stale)
        )),
        0 => Some("No node is in both the write's group and the read's.".to_owned()),
        1 => Some(format!(
            "{} is in both the write's group and the read's.",
            list(shared)
        )),
        _ => Some(format!(
            "{} are in both the write's group and the read's.",
            list(shared)
        )),
    }
}

fn about_copies(frame: &SceneFrame) -> Option<String> {
    if let Some((from, to)) = frame.wire(WirePurpose::Copy) {
        return Some(format!("n{from} has another copy, and refills n{to}."));
    }
    let replicas = Vec::from_iter(frame.replicas());
    if let [only] = replicas[..] {
        return (only.is_wiped || only.is_down)
            .then(|| format!("n{} had the only copy.", only.node));
    }
    let running = Vec::from_iter(replicas.iter().filter(|it| !it.is_down).map(|it| it.node));
    let zone = replicas.iter().find(|it| it.is_down)?.zone;
    let inside = replicas.iter().filter(|it| it.zone == zone).count();
    let is_zone_down = frame.nodes.iter().all(|it| it.is_down == (it.zone == zone));
    (is_zone_down && frame.has_zones).then(|| match inside {
        1 => format!(
            "Only one replica is in zone {zone}, which leaves {}.",
            list(running)
        ),
        _ => format!(
            "Zone {zone} has {inside} of the {} replicas.",
            replicas.len()
        ),
    })
}

fn about_versions(frame: &SceneFrame) -> Option<String> {
    let latest = frame
        .latest_write()
        .filter(|it| it.outcome == RequestOutcome::Ok)?;
    if latest.values.iter().any(|it| it.is_tombstone) {
        let (from, to) = frame.wire(WirePurpose::Sync)?;
        let wire = frame
            .wires
            .iter()
            .find(|it| it.purpose == WirePurpose::Sync)?;
        return Some(match wire.values.iter().any(|it| it.is_tombstone) {
            true if frame.versions.last().is_some_and(|it| !it.is_held) => {
                format!("n{from}'s tombstone replaced the old value on n{to}, and was then purged.")
            }
            true => format!("n{from} has kept a tombstone, which replaces the old value on n{to}."),
            false if wire.values.iter().any(|it| it.text.is_some()) => {
                format!("n{to} has no record of the delete, so it takes n{from}'s old value.")
            }
            false => return None,
        });
    }
    let clients = Vec::from_iter(
        frame
            .requests
            .iter()
            .filter(|it| it.is_write && it.client.is_some()),
    );
    if frame.is_merged {
        return (clients.len() > 1).then(|| {
            "The replicas merge the updates of a CRDT, so neither replaces the other.".to_owned()
        });
    }
    if frame.has_vectors {
        // A learner's code can also keep a version that another has replaced.
        let has_siblings = frame
            .replicas()
            .any(|it| it.values.len() > 1 && it.values.iter().all(|it| it.age != ValueAge::Old));
        return has_siblings
            .then(|| "Neither version vector covers the other, so both versions stay.".to_owned());
    }
    let is_lost = |it: &&SceneRequest| {
        frame.versions.iter().any(|version| {
            !version.is_held && it.values.iter().any(|it| it.text == version.value.text)
        })
    };
    (clients.len() > 1 && clients.iter().any(is_lost))
        .then(|| "Only the write with the highest timestamp stays.".to_owned())
}

fn about_retries(frame: &SceneFrame) -> Option<String> {
    let mut writes = frame.requests.iter().rev().filter(|it| it.is_write);
    let retry = writes
        .next()
        .filter(|it| it.outcome == RequestOutcome::Ok)?;
    let text = &retry.values.first()?.text;
    writes.find(|it| it.values.iter().any(|it| it.text == *text))?;
    let is_stored = frame
        .replicas()
        .any(|it| it.values.iter().any(|it| it.text == *text));
    match retry.token {
        Some(_) if retry.is_skipped => Some(format!(
            "n{} remembers the idempotency key, and skips the retry.",
            retry.coordinator
        )),
        None if is_stored => {
            Some("The retry looks like a new write, so it is applied again.".to_owned())
        }
        _ => None,
    }
}

fn about_hints(frame: &SceneFrame) -> Option<String> {
    if let Some((from, to)) = frame.wire(WirePurpose::Handoff) {
        return Some(format!(
            "n{from} kept the write as a hint, and hands it to n{to}."
        ));
    }
    let write = frame
        .latest_write()
        .filter(|it| it.outcome == RequestOutcome::Ok)?;
    if let Some(claim) = about_fallback(frame) {
        return Some(claim);
    }
    let stale = frame.stale_replicas();
    let has_hint = frame
        .nodes
        .iter()
        .flat_map(|it| &it.hints)
        .any(|it| it.state == HintState::Held);
    match write.counted[..] {
        [only]
            if stale.len() == frame.replicas().count()
                && frame.replicas().any(|it| it.node == only && it.is_wiped) =>
        {
            Some(format!(
                "Only n{only} had the write when it was acknowledged."
            ))
        }
        _ if !has_hint
            && frame
                .replicas()
                .any(|it| stale.contains(&it.node) && it.is_back) =>
        {
            Some(format!("No node has a hint for {}.", list(stale)))
        }
        _ => None,
    }
}

fn about_log(frame: &SceneFrame) -> Option<String> {
    let request = frame.new_request().filter(|it| it.is_write)?;
    let mut rivals = frame
        .requests
        .iter()
        .filter(|it| it.is_write && it.client.is_some() && it.client != request.client);
    let rival = rivals.rfind(|it| it.outcome == RequestOutcome::Ok)?;
    let (first, second) = (rival.client.as_ref()?, request.client.as_ref()?);
    let has_entry = frame
        .replicas()
        .flat_map(|it| &it.log)
        .any(|it| it.state == EntryState::Rejected);
    match request.outcome {
        RequestOutcome::Conflict if has_entry => Some(format!(
            "The leader's log puts {first} first, so {second}'s write fails."
        )),
        RequestOutcome::Ok if !frame.has_leaders => Some(format!(
            "No leader orders the writes, so both {first} and {second} succeed."
        )),
        _ => None,
    }
}

fn about_latency(frame: &SceneFrame) -> Option<String> {
    let request = frame.new_request()?;
    let (time, node) = (request.time.as_ref()?, request.coordinator);
    let detour = (time.detour_ms > 0.0).then(|| format!("n{} forwards the request. ", request.via));
    let work = match (time.wait, request.has_lease) {
        (Some(WaitKind::Silence), _) => format!(
            "n{node} asks {} first, and waits in vain.",
            list(request.missed.clone())
        ),
        (Some(WaitKind::Confirmation), _) => format!("n{node} first asks whether it still leads."),
        (_, Some(true)) if detour.is_none() => {
            format!("The client asks n{node}, which has a lease and needs no other node.")
        }
        (_, Some(true)) => format!("n{node} has a lease, so it asks nobody."),
        (Some(WaitKind::Replicas), _) => format!(
            "n{node} waits for {}.",
            list(request.counted.iter().copied().filter(|it| *it != node))
        ),
        (None, _) if request.is_write => {
            format!("n{node} replies before another replica confirms the write.")
        }
        (None, _) => format!("n{node} answers by itself."),
    };
    Some(detour.unwrap_or_default() + &work)
}

fn about_liveness(frame: &SceneFrame) -> Option<String> {
    let dead = frame.replicas().find(|it| it.is_down)?.node;
    let knows = |node: &&SceneNode| node.beliefs.iter().any(|it| it.peer == dead && it.is_dead);
    let Some(request) = frame.new_request() else {
        let told = Vec::from_iter(frame.replicas().filter(knows).map(|it| it.node));
        return (!told.is_empty())
            .then(|| format!("Gossip has told {} that n{dead} is dead.", list(told)));
    };
    let coordinator = frame
        .nodes
        .iter()
        .find(|it| it.node == request.coordinator)?;
    match knows(&coordinator) {
        true if request.missed.is_empty() => Some(format!(
            "n{} knows from gossip that n{dead} is dead, and skips it.",
            coordinator.node
        )),
        _ => about_latency(frame),
    }
}

fn about_ring(ring: &SceneRing) -> Option<String> {
    if ring.rule == "everywhere" {
        let full = ring.shares.iter().find(|it| it.is_full)?;
        return Some(format!("n{} stores every key, and is full.", full.node));
    }
    if let Some(new) = ring.shares.iter().find(|it| it.is_new) {
        let arrivals = ring
            .keys
            .iter()
            .flat_map(|key| key.owners.iter().filter(|it| !key.earlier.contains(it)));
        let (taken, others): (Vec<&u32>, Vec<&u32>) = arrivals.partition(|it| **it == new.node);
        return match (taken.len(), others.len()) {
            (0, 0) => None,
            (_, 0) => Some(format!("Only the keys that n{} takes over move.", new.node)),
            _ => Some("Keys move even between the old nodes.".to_owned()),
        };
    }
    let count = ring.shares.len();
    Some(
        match (ring.rule.as_str(), ring.tokens.len() / count.max(1)) {
            ("modulo", _) => format!("A key's hash mod {count} picks its node."),
            (_, 0) => format!(
                "The keys are split into partitions, and each of the {count} nodes stores some."
            ),
            (_, 1) => "Each node has one position on the ring, and one arc of keys.".to_owned(),
            (_, each) => {
                format!("Each node has {each} positions on the ring, so its arcs average out.")
            }
        },
    )
}

fn about_inside(inside: &SceneInside, frame: &SceneFrame, key: &str) -> Option<String> {
    let (node, files) = (inside.node, &inside.files);
    let own = frame.nodes.iter().find(|it| it.node == node)?;
    if inside.sought.is_some() && files.iter().all(|it| it.lookup != FileLookup::Found) {
        let searched = files.iter().filter(|it| it.is_searched()).count();
        return Some(
            match files
                .iter()
                .filter(|it| it.lookup == FileLookup::Skipped)
                .count()
            {
                0 => format!("The read searches {} in vain.", counted(searched, "file")),
                skipped => format!(
                    "Bloom filters rule out {}, so the read searches {searched}.",
                    counted(skipped, "file")
                ),
            },
        );
    }
    let evicted = inside.recency.iter().filter(|it| it.is_evicted).count();
    let replaced = files
        .iter()
        .map(|it| it.replaced * it.bytes as f64)
        .sum::<f64>()
        / files.iter().map(|it| it.bytes).sum::<u64>().max(1) as f64;
    let has_failures = frame.others.is_some_and(|it| it.failures > 0);
    Some(match () {
        () if own.is_down => return None,
        () if inside.is_replayed => format!("n{node} replays its log, and has {key} again."),
        () if own.is_back && !inside.has_wal && inside.entries.is_empty() && files.is_empty() => {
            format!("The crash has erased {key}, which was only in memory.")
        }
        () if evicted > 0 => format!(
            "n{node} has evicted the {} that it used least recently.",
            counted(evicted, "key")
        ),
        () if has_failures && !inside.has_sstables && inside.memory_bytes_max > 0 => {
            format!("n{node} can neither flush nor evict a key.")
        }
        () if inside.merged_files > 0 => format!(
            "Compaction has merged {}, and dropped their old values.",
            counted(inside.merged_files, "file")
        ),
        () if replaced > REPLACED_FRACTION_MIN => {
            format!("Old values take {:.0}% of the files.", 100.0 * replaced)
        }
        () if !files.is_empty() => format!(
            "n{node} has flushed its full memtables to {}.",
            counted(files.len(), "SSTable")
        ),
        () if inside.entries.is_empty() => return None,
        () if !inside.log.is_empty() => format!("n{node} appends each write to a log on its disk."),
        () if !inside.has_wal && !inside.has_sstables => {
            format!("n{node} keeps its data only in memory.")
        }
        () => return None,
    })
}

fn about_expiry(inside: &SceneInside, frame: &SceneFrame, key: &str) -> Option<String> {
    let read = frame
        .new_request()
        .filter(|it| !it.is_write && it.outcome == RequestOutcome::Ok)?;
    let is_gone = read.values.iter().all(|it| it.text.is_none());
    match inside.ttl_ms {
        Some(ttl_ms) if is_gone && inside.age_ms? > ttl_ms => {
            Some(format!("The TTL of {key} has run out."))
        }
        None if !is_gone => Some(format!("Without a TTL, {key} never expires.")),
        _ => None,
    }
}

fn about_trees(frame: &SceneFrame) -> Option<String> {
    let trees = frame.trees.as_ref()?;
    let pair = list(trees.nodes.clone());
    if trees.path.is_some() && frame.wire(WirePurpose::Sync).is_some() {
        return Some(format!(
            "{pair} compare Merkle trees, and follow only the hashes that differ."
        ));
    }
    let is_back = frame.replicas().any(|it| it.is_back);
    (is_back && trees.differing_keys > 0).then(|| {
        format!(
            "{pair} still differ in {} of their {}.",
            trees.differing_keys,
            counted(trees.shared_keys, "key")
        )
    })
}

/// Returns the sentence about a frame, with nodes named as in a script. There is none if the lens has nothing new to show.
pub(crate) fn claim_about(lens: SceneLens, frame: &SceneFrame, key: &str) -> Option<String> {
    match lens {
        SceneLens::Count => about_count(frame),
        SceneLens::Copies => about_copies(frame),
        SceneLens::Versions => about_versions(frame),
        SceneLens::Retries => about_retries(frame),
        SceneLens::Hints | SceneLens::Handoff => about_hints(frame),
        SceneLens::Log => about_log(frame),
        SceneLens::Latency => about_latency(frame),
        SceneLens::Liveness => about_liveness(frame),
        SceneLens::Ring => about_ring(frame.ring.as_ref()?),
        SceneLens::Inside => about_inside(frame.inside.as_ref()?, frame, key),
        SceneLens::Expiry => about_expiry(frame.inside.as_ref()?, frame, key),
        SceneLens::Trees => about_trees(frame),
    }
}

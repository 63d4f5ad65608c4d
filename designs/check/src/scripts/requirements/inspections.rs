//! Judges where a store keeps its data and how much space that takes, and aims faults at its weakest place.

use core::cmp::Reverse;

use kvorum::NodeId;
use kvorum::base::hash::hash64;
use kvorum::blocking::internal::{StorageUsage, storage_usage};
use kvorum::blocking::sample_keys;
use kvorum::check::CheckVerdict;
use kvorum::script::StepResult;
use kvorum_design::join_with_and;
use kvorum_scene::share_sample_size;

use super::badges::{StepBadge, StepGauge};
use super::requests::{OTHER_VALUE, VALUE_BYTES, describe_answer};
use super::run::{Played, StoreRun};
use crate::scripts::answer::items;
use crate::scripts::placeholders::{
    fullest_zone, in_zone_of, node_names, replicas_in_fullest_zone, select, zone_of,
};

/// The number of keys whose shard is computed.
const SHARD_SAMPLE_KEYS: u64 = 5_000;
/// The number of keys from which the worst placed one is chosen.
const CANDIDATE_KEYS: usize = 300;
/// The total data with which a store that doesn't spread its keys runs out of memory, in kilobytes.
const OVERFLOW_KILOBYTES: usize = 24;
/// The fraction of the data that a join may move between the old nodes, to even out their load.
const RESHUFFLED_FRACTION_MAX: f64 = 0.25;
/// The rounds in each period of the overwrites, which doubles their total, and the writes that a node gets in one round.
const OVERWRITE_ROUNDS: [usize; 4] = [4, 4, 8, 16];
const ROUND_WRITES: usize = 16;
/// After twice the writes, a store that reclaims nothing takes twice the space, and one that keeps up takes the same.
const SPACE_GROWTH_MAX: f64 = 1.5;
/// Below this growth, the run goes on, because size-tiered compaction levels off only after its larger merges.
const UNRECLAIMED_GROWTH: f64 = 1.9;

fn reshuffle_gauge(fraction: f64) -> StepGauge {
    let [value, limit] = [fraction, RESHUFFLED_FRACTION_MAX].map(|it| it * 100.0);
    StepGauge::rounded("Data moved between the old nodes", value, limit, "%")
}

impl StoreRun<'_> {
    /// Returns the two sides of a network partition. The first has the key's last replica, and is usually its zone.
    pub(super) fn sides(&self) -> [Vec<NodeId>; 2] {
        let (cluster, last) = (self.cluster(), self.replicas[self.replicas.len() - 1]);
        let mut nodes = cluster.nodes();
        let zone = in_zone_of(cluster, last, &nodes);
        nodes.sort_by_key(|it| (*it != last, !zone.contains(it), self.replicas.contains(it)));
        let zone = Some(zone.len()).filter(|it| 2 * it <= nodes.len());
        let majority = nodes.split_off(zone.unwrap_or((nodes.len() - 1) / 2).max(1));
        [nodes, majority]
    }

    pub(super) fn divide_network(&mut self) -> Played {
        let [minority, majority] = self.sides().map(|it| node_names(&it));
        if majority.is_empty() {
            return self.observe(false, "A network partition separates some clients from the only node, so they have nowhere to write.");
        }
        self.begin_step(
            "fault",
            &format!(
                "A network partition cuts {} off from the rest. There are clients on both sides.",
                join_with_and(&minority)
            ),
        );
        self.act(&format!("partition {} | rest", minority.join(" ")))
    }

    /// Makes the story follow the key that has the most replicas in one zone.
    pub(super) fn follow_worst_placed_key(&mut self) -> Played {
        let others = (2..=CANDIDATE_KEYS).map(|it| format!("{}{it}", self.key));
        let keys = [self.key.clone()].into_iter().chain(others);
        self.key = keys
            .min_by_key(|it| Reverse(replicas_in_fullest_zone(self.cluster(), it)))
            .unwrap_or_else(|| self.key.clone());
        self.replicas = self.cluster().owners(self.key.as_bytes());
        self.could_rezone = !self.store.options.is_zone_aware;
        if !(self.could_rezone && self.may_rezone) {
            return Ok(());
        }
        // A placement that ignores zones can separate the replicas by luck, or because this cluster's zones are small.
        // So as many replicas move to one zone as the full design has room for there.
        let zone = fullest_zone(self.cluster(), &self.replicas);
        let outside = select(&self.replicas, |it| !zone.contains(&it));
        let mut spares = select(&zone, |it| !self.replicas.contains(&it));
        let (size, target) = (self.store.size(), zone_of(self.cluster(), zone[0]));
        let room = size
            .replicas_in_fullest_zone()
            .saturating_sub(self.replicas.len() - outside.len());
        let mut moves = Vec::new();
        for replica in outside.into_iter().take(room) {
            let swap = spares
                .pop()
                .map(|it| (it, zone_of(self.cluster(), replica)));
            for (node, zone) in [(replica, target)].into_iter().chain(swap) {
                self.act(&format!("change {node} zone={zone}"))?;
                self.act("expect moved within=5m")?;
                moves.push(format!("{node} in zone {}", zone.0));
            }
        }
        if !moves.is_empty() {
            let caption = format!(
                "This store ignores zones when it places replicas. Suppose that you had installed {}, so that more replicas of {} share a zone.",
                join_with_and(&moves),
                self.key
            );
            return self.observe(true, &caption);
        }
        Ok(())
    }

    /// Adds a step that only looks at the cluster.
    pub(super) fn observe(&mut self, is_allowed: bool, caption: &str) -> Played {
        self.begin_step("step", "");
        self.act("run 1ms")?;
        self.report(is_allowed, caption)
    }

    /// Adds a step that shows a measured value, and ends the run if that exceeds its limit.
    pub(super) fn observe_gauge(&mut self, gauge: StepGauge, caption: &str) -> Played {
        let outcome = self.observe(gauge.value <= gauge.limit, caption);
        self.show_gauge(gauge);
        outcome
    }

    /// Returns a figure of one node, or 0 if it is down.
    pub(super) fn usage_of(&self, node: NodeId, figure: fn(StorageUsage) -> u64) -> u64 {
        storage_usage(self.cluster(), node).map_or(0, figure)
    }

    /// Adds up a figure of the running nodes.
    pub(super) fn total_usage(&self, figure: fn(StorageUsage) -> u64) -> f64 {
        let nodes = self.cluster().nodes().into_iter();
        nodes.map(|it| self.usage_of(it, figure)).sum::<u64>() as f64
    }

    /// An acknowledgment proves little if the write waited for only one replica, or for a fallback node.
    pub(super) fn check_every_copy_is_kept(&mut self) -> Played {
        // Followers apply the last writes after the next heartbeat, which a long election timeout delays.
        let election = self.store.options.election;
        if self.store.has_leaders() && election > 1.0 {
            self.act(&format!("run {}s", election.ceil()))?;
        }
        let (evicted, missing) = (
            self.total_usage(|it| it.evictions),
            self.cluster().copies_behind()?,
        );
        if evicted > 0.0 {
            self.observe(
                false,
                &format!("But the nodes have evicted {evicted} other values."),
            )
        } else if self.cluster().hints().iter().any(|it| it.2 > 0) {
            self.observe(false, "But the replicas of other keys are full, so their later writes pile up as hints on other nodes.")
        } else if missing > 0 {
            self.observe(
                false,
                &format!("But full replicas have rejected {missing} copies of the later writes."),
            )
        } else {
            Ok(())
        }
    }

    pub(super) fn check_space_is_reclaimed(&mut self) -> Played {
        let (writes, keys) = (
            self.writes_for_each_node(ROUND_WRITES),
            self.writes_for_each_node(4),
        );
        // The picture shows one node's files as they are now.
        let scope = match self.small.nodes {
            1 => "the node".to_owned(),
            count => format!("all {count} nodes"),
        };
        let mut earlier = None;
        for (period, rounds) in (1..).zip(OVERWRITE_ROUNDS) {
            self.begin_step(
                "step",
                &match earlier {
                    None => format!("Clients overwrite the same {keys} keys again and again."),
                    Some(_) => format!("Clients keep overwriting those {keys} keys, so the disks should stop growing."),
                },
            );
            let mut peak = 0.0_f64;
            for _ in 0..rounds {
                self.run_load(&format!("{writes} keys={keys} size={VALUE_BYTES} mix=0%"))?;
                self.check_load_was_accepted()?;
                peak = peak.max(self.total_usage(|it| it.disk_bytes));
            }
            let is_level = earlier.is_some_and(|it| peak <= it * SPACE_GROWTH_MAX);
            let may_level_off = period < OVERWRITE_ROUNDS.len()
                && earlier.is_none_or(|it| peak < it * UNRECLAIMED_GROWTH);
            if let Some(before) = earlier.filter(|_| peak > 0.0) {
                let [before, now] = [before, peak].map(|it| it / 1024.0);
                let title = format!("Disk space of {scope} for the same {keys} keys");
                self.show_gauge(StepGauge {
                    text: format!("{before:.0} → {now:.0} KiB"),
                    ..StepGauge::rounded(&title, now, before * SPACE_GROWTH_MAX, " KiB")
                });
            }
            self.report(
                is_level || may_level_off,
                &match peak {
                    0.0 => "Each new value replaces the old one in memory, and nothing is on disk."
                        .to_owned(),
                    _ => format!("The files of {scope} peak at {:.0} KiB.", peak / 1024.0),
                },
            )?;
            if is_level {
                break;
            }
            earlier = Some(peak);
        }
        Ok(())
    }

    fn sample_replicas(&self) -> Vec<Vec<NodeId>> {
        sample_keys(share_sample_size(self.cluster()))
            .map(|it| self.cluster().owners(&it))
            .collect()
    }

    /// Returns the node with the most keys, and its fraction of all keys.
    pub(super) fn fullest_node(&self) -> (NodeId, f64) {
        let sample = self.sample_replicas();
        let counts = self
            .cluster()
            .nodes()
            .into_iter()
            .map(|node| (node, sample.iter().filter(|it| it.contains(&node)).count()));
        let (node, count) = counts
            .min_by_key(|it| Reverse(it.1))
            .unwrap_or((NodeId(1), 0));
        (node, count as f64 / sample.len() as f64)
    }

    pub(super) fn check_keys_are_spread(&mut self) -> Played {
        match self.fullest_node() {
            (node, 1.0) => {
                self.begin_step(
                    "step",
                    &format!("The data doubles, and {node} gets every key."),
                );
                self.grow(OVERFLOW_KILOBYTES)?;
                self.check_load_was_accepted()?;
                self.report(false, &format!("The store is full as soon as {node} is."))
            }
            (node, fraction) => {
                let percent = (fraction * 100.0).floor();
                let caption = format!("The fullest node stores {percent}% of the keys.");
                self.observe(true, &caption)?;
                let text = format!("fullest: {percent}% of keys");
                self.add_badge(StepBadge::judged(&node.to_string(), true, &text));
                Ok(())
            }
        }
    }

    /// The engine's leaders keep their ranges of hashes, so this computes where hash mod N would send the keys.
    fn check_shard_is_added(&mut self) -> Played {
        let store = &self.store;
        let shards = store.options.partitions.min(store.nodes) as u64;
        let moved = sample_keys(SHARD_SAMPLE_KEYS).filter(|key| {
            let [old, new] = [shards, shards + 1].map(|it| hash64(key) % it);
            new != old && new != shards
        });
        let reshuffled = moved.count() as f64 / SHARD_SAMPLE_KEYS as f64;
        self.observe_gauge(
            reshuffle_gauge(reshuffled),
            &format!(
                "A new machine needs a shard, so N goes from {shards} to {}. Then {:.0}% of the keys have to move between the old shards.",
                shards + 1,
                reshuffled * 100.0
            ),
        )
    }

    pub(super) fn check_join(&mut self) -> Played {
        let options = &self.store.options;
        if !options.is_partitioned || self.store.has_leaders() && options.partitions == 1 {
            return self.observe(false, "A new machine arrives, but the keys aren't partitioned, so there is no share that it could take.");
        }
        if self.store.has_leaders() && options.placement == "modulo" {
            self.check_shard_is_added()?;
        } else if options.has_fixed_partitions()
            && options.partitions * options.replication <= self.store.nodes
        {
            let caption = format!(
                "A new machine arrives, but the {} partitions have too few replicas for more than the {} nodes that the store has.",
                options.partitions, self.store.nodes
            );
            return self.observe(false, &caption);
        }
        let (before, new) = (self.sample_replicas(), NodeId(self.small.nodes as u32 + 1));
        self.begin_step(
            "step",
            &format!("{new} sends a request to join the cluster."),
        );
        self.add_badge(StepBadge::neutral(&new.to_string(), "new node"));
        self.send(&format!("join {new}"), true)?;
        if self
            .recorder
            .run_expectation("expect moved within=10m")?
            .verdict()
            != Some(CheckVerdict::Holds)
        {
            return self.report(false, "Its keys never finish moving.");
        }
        let after = self.sample_replicas();
        let arrivals = Vec::from_iter(
            after
                .iter()
                .zip(&before)
                .flat_map(|(now, then)| now.iter().filter(|it| !then.contains(it))),
        );
        let fraction = |is_new: bool| {
            arrivals
                .iter()
                .filter(|it| (***it == new) == is_new)
                .count() as f64
                / before.concat().len() as f64
        };
        let (taken, reshuffled) = (fraction(true), fraction(false));
        self.observe_gauge(
            reshuffle_gauge(reshuffled),
            &format!(
                "{new} took {:.0}% of the data, and {:.0}% moved between the old nodes.",
                taken * 100.0,
                reshuffled * 100.0
            ),
        )?;
        if taken == 0.0 && self.store.has_leaders() {
            return self.report(
                false,
                "There are too few partitions to give the new node one.",
            );
        }
        Ok(())
    }

    /// Returns how many of the other keys the first replica should store, and how many of them it lacks.
    pub(super) fn count_missed_keys(&self) -> Played<(usize, usize)> {
        let (node, mut owned, mut missed) = (self.replicas[0], 0, 0);
        for key in self
            .other_keys
            .iter()
            .map(String::as_bytes)
            .filter(|it| self.cluster().owners(it).contains(&node))
        {
            owned += 1;
            missed += usize::from(
                self.cluster()
                    .peek(node, key)?
                    .iter()
                    .all(|it| it != OTHER_VALUE),
            );
        }
        Ok((owned, missed))
    }

    /// Looks at the first replica's own copy, because a read could repair it.
    pub(super) fn check_caught_up(&mut self) -> Played {
        let (node, key, value) = (
            self.replicas[0],
            self.key.clone(),
            self.value.clone().unwrap_or_default(),
        );
        let stored = StepResult::Values(self.cluster().peek(node, key.as_bytes())?);
        let (is_current, (owned, missed)) = (
            items(&stored) == [value.as_str()],
            self.count_missed_keys()?,
        );
        let lacking = missed + usize::from(!is_current);
        let title = format!("Missed writes that {node} still lacks");
        let gauge = StepGauge::rounded(&title, lacking as f64, 0.0, "");
        if lacking == 0 {
            return self.observe_gauge(
                gauge,
                &format!("{node} has {key} = {value}, and every other write that it missed."),
            );
        }
        self.begin_step("step", "");
        self.show_gauge(gauge);
        self.recorder.run_expectation("expect stat behind is 0")?;
        self.report(
            false,
            &match is_current {
                true => format!(
                    "{node} still lacks {missed} of the {owned} other keys that it should store."
                ),
                false => format!(
                    "{node} still has {} for {key}, instead of {value}.",
                    describe_answer(&stored)
                ),
            },
        )
    }
}

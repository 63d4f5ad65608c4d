//! The latency of commands, from the start of the turn that parses one to the end of the turn that has its reply.
//!
//! All commands of a turn share two clock readings, and a pipeline is recorded in one step.

use core::time::Duration;
use std::collections::VecDeque;

use kvorum::base::time::Mono;
use kvorum_keyspace::session::SessionProgress;

/// The upper bounds of the histogram's buckets, in microseconds. An extra bucket counts all slower commands.
const BUCKETS_US: [u64; 18] = [
    20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000,
    1_000_000, 2_000_000, 10_000_000, 60_000_000,
];
/// Percentiles cover the current window and the one before it.
pub(super) const LATENCY_WINDOW: Duration = Duration::from_secs(30);

type BucketCounts = [u64; BUCKETS_US.len() + 1];

#[derive(Debug, Default)]
pub(super) struct CommandLatencies {
    counts: BucketCounts,
    /// The counts when the previous window and the current one began.
    windows: [BucketCounts; 2],
    pub(super) sum_us: u64,
}

impl CommandLatencies {
    fn record(&mut self, commands: u64, took_us: u64) {
        self.counts[BUCKETS_US.partition_point(|end| *end < took_us)] += commands;
        self.sum_us += commands * took_us;
    }

    pub(super) fn start_window(&mut self) {
        self.windows = [self.windows[1], self.counts];
    }

    pub(super) fn count(&self) -> u64 {
        self.counts.iter().sum()
    }

    /// Returns each bucket's upper bound, and the number of commands that took at most that long.
    pub(super) fn cumulative_buckets(&self) -> impl Iterator<Item = (u64, u64)> {
        accumulate_buckets(self.counts)
    }

    /// Returns the bound of the bucket that holds a percentile of the recent commands, or 0 if there are none.
    pub(super) fn recent_percentile_us(&self, per_thousand: u64) -> u64 {
        let recent: BucketCounts = core::array::from_fn(|at| self.counts[at] - self.windows[0][at]);
        match recent.iter().sum::<u64>() {
            0 => 0,
            all => accumulate_buckets(recent)
                .find(|(_, count)| count * 1000 >= all * per_thousand)
                .map_or(BUCKETS_US[BUCKETS_US.len() - 1], |(end_us, _)| end_us),
        }
    }
}

fn accumulate_buckets(counts: BucketCounts) -> impl Iterator<Item = (u64, u64)> {
    BUCKETS_US
        .into_iter()
        .zip(counts)
        .scan(0, |sum, (end_us, count)| {
            *sum += count;
            Some((end_us, *sum))
        })
}

/// When one client's unanswered commands started. The limit on a session's pipeline bounds the queue.
#[derive(Debug, Default)]
pub(super) struct CommandTimer {
    /// For each turn, the session's count of started commands after it, and its start.
    turns: VecDeque<(u64, Mono)>,
    /// The number of commands that have been recorded or skipped.
    finished: u64,
}

impl CommandTimer {
    /// Records the commands that were answered in the turn from `began` to `ended`.
    pub(super) fn record_answered_commands(
        &mut self,
        progress: SessionProgress,
        [began, ended]: [Mono; 2],
        latencies: &mut CommandLatencies,
    ) {
        // Neither monitoring nor the wait for a list to fill says how fast the node is.
        if progress.may_block || !progress.uses_data {
            self.turns.clear();
            self.finished = progress.started;
        }
        if progress.started > self.turns.back().map_or(self.finished, |(last, _)| *last) {
            self.turns.push_back((progress.started, began));
        }
        while self.finished < progress.answered
            && let Some(&(last, at)) = self.turns.front()
        {
            let answered = last.min(progress.answered);
            latencies.record(answered - self.finished, (ended.0 - at.0).div_ceil(1000));
            self.finished = answered;
            if answered == last {
                self.turns.pop_front();
            }
        }
    }
}

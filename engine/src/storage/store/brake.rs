//! The brake on writers that get ahead of upkeep.

use super::{Step, Store};
use crate::{Error, Result};

/// A writer behind the brake merges this many bytes for each byte that it writes: more than leveled
/// compaction needs for one byte in the worst case, so the debt shrinks.
const BRAKE_FACTOR: u64 = 32;
/// What a writer merges at a time while it waits for room, bytes.
const STOP_STEP_BYTES: u64 = 1 << 20;

/// How far upkeep lags behind writers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Backlog {
    None,
    /// Each writer does a share of the merging.
    Slow,
    /// Writers wait.
    Stop,
}

impl Backlog {
    fn of(store: &Store) -> Self {
        let options = &store.env.options;
        let view = store.views.load();
        let runs = view.levels.level(0).len();
        let sealed = view.sealed.len();
        if runs >= options.runs_stop || sealed > options.memtables_sealed_max {
            Self::Stop
        } else if runs >= options.runs_slow || sealed == options.memtables_sealed_max {
            Self::Slow
        } else {
            Self::None
        }
    }
}

/// Whether the memtables are within a quarter of one of being `memtables_sealed_max` full ones. With the wait,
/// four fills with values of 1 KiB peaked at 121 to 127 MiB; in turns with them, without it, at 125 to 137.
fn is_crowded(store: &Store) -> bool {
    let (options, view) = (&store.env.options, store.views.load());
    let is_nearly_full = || view.active.bytes() >= options.memtable_bytes / 4 * 3;
    !view.sealed.is_empty()
        && view.sealed.len() + usize::from(is_nearly_full()) >= options.memtables_sealed_max
}

/// Lets a writer of `bytes` through, after its share of the upkeep where that lags behind.
pub(super) fn make_room(store: &Store, bytes: usize) -> Result<()> {
    // Nobody can help a flush that another thread has, and a share of a merge would only take the disk from it.
    if is_crowded(store) && store.upkeep.wait_for_flush() {
        store.env.counters.stalls_stop.add(1);
        while is_crowded(store) && store.upkeep.wait_for_flush() {}
    }
    match Backlog::of(store) {
        Backlog::None => Ok(()),
        Backlog::Slow => {
            store.env.counters.stalls_slow.add(1);
            let share = (bytes as u64).saturating_mul(BRAKE_FACTOR);
            // What fails here fails again where it stops writers, or in the pool, and is reported there.
            let _ = store.step(share);
            Ok(())
        }
        Backlog::Stop => wait_for_room(store),
    }
}

fn wait_for_room(store: &Store) -> Result<()> {
    store.env.counters.stalls_stop.add(1);
    while Backlog::of(store) == Backlog::Stop {
        store.env.check_writable()?;
        match store.step(STOP_STEP_BYTES)? {
            Step::Worked { .. } => {}
            Step::Busy => store.upkeep.wait_for_a_job(),
            Step::Idle if Backlog::of(store) != Backlog::Stop => return Ok(()),
            Step::Idle => {
                return Err(Error::Overloaded {
                    detail:
                        "too many runs, and compaction has no plan that lowers their number: raise \
                             runs_stop, or choose another compaction"
                            .to_owned(),
                });
            }
        }
    }
    Ok(())
}

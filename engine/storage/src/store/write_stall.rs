//! Write stalls: slows down or blocks writers when flushes and compactions fall behind.

use super::{Step, Store};
use crate::{Error, Result};

/// The number of bytes that a throttled writer must compact for each byte it writes. This exceeds the worst-case write
/// amplification of leveled compaction, so the compaction backlog shrinks.
const WRITE_STALL_FACTOR: u64 = 32;
/// The number of bytes that a blocked writer compacts in each step while it waits for the write stall to end.
const STOP_STEP_BYTES: u64 = 1 << 20;

/// The write stall level, which depends on how far flushes and compactions have fallen behind.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Backlog {
    None,
    /// Writes are throttled: each writer must first do some flush or compaction work.
    Slow,
    /// Writes are blocked until the backlog shrinks.
    Stop,
}

impl Backlog {
    fn from_store(store: &Store) -> Self {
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

/// Returns whether `memtables_sealed_max` memtables are sealed, counting the active memtable too once it is three
/// quarters full. Making writers wait for a flush at this point lowers peak memory use.
fn has_max_sealed_memtables(store: &Store) -> bool {
    let (options, view) = (&store.env.options, store.views.load());
    let is_nearly_full = || view.active.bytes() >= options.memtable_bytes / 4 * 3;
    !view.sealed.is_empty()
        && view.sealed.len() + usize::from(is_nearly_full()) >= options.memtables_sealed_max
}

pub(super) fn has_maintenance_backlog(store: &Store) -> bool {
    has_max_sealed_memtables(store) || Backlog::from_store(store) != Backlog::None
}

pub(super) fn is_memtable_full(store: &Store) -> bool {
    store.views.load().active.bytes() >= store.env.options.memtable_bytes
}

/// Does flush and compaction work, or waits for it, until writes are no longer stalled.
pub(super) fn drain_maintenance_backlog(store: &Store) -> Result<()> {
    while has_max_sealed_memtables(store) && store.maintenance.wait_for_step_if_flushing() {}
    run_maintenance_while_stalled(store, has_maintenance_backlog)
}

/// Applies any write stall before a write of `bytes` bytes. If flushes or compactions are behind, the calling thread
/// does some of that work or waits for it.
pub(super) fn apply_write_stall(store: &Store, bytes: usize) -> Result<()> {
    // If another thread is flushing, just wait. This thread can't help with that flush, and compacting instead would
    // only compete with it for disk bandwidth.
    if has_max_sealed_memtables(store) && store.maintenance.wait_for_step_if_flushing() {
        store.env.counters.stalls_stop.add(1);
        while has_max_sealed_memtables(store) && store.maintenance.wait_for_step_if_flushing() {}
    }
    match Backlog::from_store(store) {
        Backlog::None => Ok(()),
        Backlog::Slow => {
            store.env.counters.stalls_slow.add(1);
            let share = (bytes as u64).saturating_mul(WRITE_STALL_FACTOR);
            // Ignore errors here. The same failure will recur, and be reported, in a blocked writer or in the
            // background thread pool.
            let _ = store.step(share);
            Ok(())
        }
        Backlog::Stop => wait_until_stall_ends(store),
    }
}

fn wait_until_stall_ends(store: &Store) -> Result<()> {
    store.env.counters.stalls_stop.add(1);
    run_maintenance_while_stalled(store, |store| Backlog::from_store(store) == Backlog::Stop)
}

fn run_maintenance_while_stalled(store: &Store, is_stalled: fn(&Store) -> bool) -> Result<()> {
    while is_stalled(store) {
        store.env.check_writable()?;
        match store.step(STOP_STEP_BYTES)? {
            Step::Worked { .. } => {}
            Step::Busy => store.maintenance.wait_for_job_step(),
            Step::Idle if !is_stalled(store) => return Ok(()),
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

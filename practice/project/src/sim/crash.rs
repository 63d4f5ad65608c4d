//! Chooses the effect at which a node crashes.

use kvorum::base::rng::Rng;

use crate::protocol::Effect;

/// The kind of step that an armed crash waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CrashTrigger {
    /// Any point of a step that uses the disk.
    AnyWrite,
    /// Right after the step's last append, which tears it.
    TornWrite,
    /// After a message that precedes an fsync, or at the end of a step that omits one. All unsynced bytes are lost.
    MissingFsync,
    /// After any disk operation of a step that saves a snapshot.
    Snapshot,
}

impl CrashTrigger {
    /// Returns how many effects happen before the crash, or `None` if this step doesn't trigger it.
    pub(super) fn effect_count_before_crash(
        self,
        effects: &[Effect],
        snapshot_index: u64,
        rng: &mut Rng,
    ) -> Option<usize> {
        let writes = Vec::from_iter((0..effects.len()).filter(|at| effects[*at].file().is_some()));
        let last_append = effects
            .iter()
            .rposition(|it| matches!(it, Effect::Append { .. }));
        let last_fsync = effects
            .iter()
            .rposition(|it| matches!(it, Effect::Fsync { .. }));
        match self {
            _ if writes.is_empty() => None,
            Self::AnyWrite => {
                // Log lines don't count, so that adding one doesn't change the run that is being debugged.
                let points = (0..=effects.len())
                    .filter(|at| !matches!(effects.get(*at), Some(Effect::Log { .. })));
                let points = Vec::from_iter(points);
                Some(points[rng.index(points.len())])
            }
            Self::TornWrite => last_append.map(|at| at + 1),
            Self::MissingFsync if last_append > last_fsync => Some(effects.len()),
            Self::MissingFsync => {
                let last_send = effects[..last_fsync?]
                    .iter()
                    .rposition(|it| matches!(it, Effect::Send { .. }));
                last_send.map(|at| at + 1)
            }
            Self::Snapshot => {
                let compacts = effects.iter().any(|effect| match effect {
                    Effect::State(state) => state.snapshot_index > snapshot_index,
                    _ => matches!(effect, Effect::Rename { .. }),
                });
                compacts.then(|| writes[rng.index(writes.len())] + 1)
            }
        }
    }
}

//! Runs the check for each kind of claim. A check simulates two clients during a fault and ends with an assertion.

use core::time::Duration;

use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;

use super::rehearsal::{Client, Rehearsal};
use crate::design::{Claim, Design, span};
use crate::fault::InterviewFault;
use crate::scenario::OperationKind;

/// For expiration claims longer than this, gossip and repair run less often, so that the simulation stays fast.
const LONG: Duration = Duration::from_secs(300);
/// The number of gossip and repair rounds to run while waiting for a long TTL to expire.
const CALM_ROUNDS: u32 = 30;

/// The outcome of testing one claim under one fault.
#[derive(Debug)]
pub(super) struct ClaimRun {
    pub(super) held: bool,
    /// A one-sentence explanation of the outcome.
    pub(super) why: String,
    pub(super) script: String,
    /// The 1-based number of the script line that failed, if any.
    pub(super) step: Option<usize>,
}

/// Returns whether `claim` should be tested under `fault`.
pub(super) fn concerns(claim: &Claim, fault: &InterviewFault) -> bool {
    match claim {
        Claim::MinorityRefuses(_) => fault.cuts(),
        Claim::EvenLoad(_) | Claim::FewVersions(..) => fault.is_quiet(),
        _ => true,
    }
}

/// Tests one claim of a design under one fault.
pub(super) fn judge(
    design: &Design,
    claim: &Claim,
    fault: &InterviewFault,
) -> Result<ClaimRun, ScriptError> {
    let mut settings = fault.settings.clone();
    if let Claim::Ends(within) = claim
        && *within > LONG
        && settings.is_empty()
    {
        let pause = Duration::from_secs(within.as_secs() / u64::from(CALM_ROUNDS));
        settings = format!("gossip={0} repair={0}", span(pause));
    }
    let heading = format!("Claim: {claim}. {}", fault.title);
    let plain;
    let design = match claim {
        // Switch to last write wins, because `load` writes plain values and key placement doesn't depend on the data
        // type.
        Claim::EvenLoad(_) => {
            plain = design
                .with("conflict", "lww")
                .unwrap_or_else(|| design.clone());
            &plain
        }
        _ => design,
    };
    let mut scene = Rehearsal::open(design, &settings, &heading, TraceKeep::Nothing)?;
    let why = scene.judge(claim, fault)?;
    Ok(ClaimRun {
        held: scene.play.fell.is_none(),
        why,
        script: scene.play.script(),
        step: scene.play.fell,
    })
}

impl Rehearsal<'_> {
    fn judge(&mut self, claim: &Claim, fault: &InterviewFault) -> Result<String, ScriptError> {
        let known = self.design.scenario;
        let operation = |name: &str| {
            known
                .operation(name)
                .expect("a claim names known operations")
        };
        match claim {
            Claim::Kept(write) => match operation(write) {
                write if write.kind == OperationKind::Put => self.last_is_kept(write, fault),
                write if write.kind == OperationKind::Delete => self.stays_deleted(fault),
                write => self.all_is_kept(write, fault),
            },
            Claim::Answered(name) => {
                self.answered(operation(name), &[Client::Near, Client::Far], fault)
            }
            Claim::MajorityServed(write) => self.answered(operation(write), &[Client::Near], fault),
            Claim::Shows {
                read,
                write,
                within,
            } => self.shows(operation(read), operation(write), *within, fault),
            Claim::StaysDeleted => self.stays_deleted(fault),
            Claim::MinorityRefuses(write) => self.minority_refuses(operation(write), fault),
            Claim::OneWins(take) => self.one_wins(operation(take), fault),
            Claim::CountsOnce(count) => self.counts_once(operation(count), fault),
            Claim::Fast(name, under) => self.fast(operation(name), *under, fault),
            Claim::Ends(within) => self.ends(*within, fault),
            Claim::EvenLoad(times) => self.even_load(*times),
            Claim::LimitHolds(times) => self.limit_holds(*times, fault),
            Claim::FewVersions(read, most) => self.few_versions(operation(read), *most),
        }
    }
}

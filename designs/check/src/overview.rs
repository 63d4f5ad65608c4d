//! Sums up a design's results: a headline, the failures grouped by their fix with the worst first, and then the rest. The
//! command, the whiteboard, the interview and its report all show results in this order.

use kvorum_design::capitalize;
use serde::{Deserialize, Serialize};

use crate::account::WaivedFault;
use crate::choice::DesignHarm;
use crate::finding::ClaimVerdict::{self, Fails, Holds, Unknown};
use crate::verdict::CheckResult;

/// What a reader needs first about one claim.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResultBrief {
    pub claim: String,
    pub status: ClaimVerdict,
    pub harm: DesignHarm,
    /// What went wrong, as a clause such as "the disks of db are 95% full". Only a failure has one.
    pub problem: Option<String>,
    /// The run that failed, why the claim isn't tested, or what limits a pass apart from its waivers.
    pub text: String,
    /// The sentences that name the causes of a failure.
    pub cause: Option<String>,
    pub waivers: Vec<WaivedFault>,
    /// The instruction with which the claim held. Claims that share a fix have the same one.
    pub fix: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct OverviewRow {
    /// The result's position in the overview's input.
    pub index: usize,
    #[serde(flatten)]
    pub brief: ResultBrief,
}

/// The failures that one fix removes, with the worst first. A failure without a fix is alone in its group.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct FailureGroup {
    pub fix: Option<String>,
    pub rows: Vec<OverviewRow>,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct ResultOverview {
    /// The count, the worst failure and the first fix, as in "1 of 18 fails: the disks of db are 95% full. Use 57 nodes."
    pub headline: String,
    /// Only the count, as in "1 of 18 fails."
    pub verdict: String,
    /// The worst verdict of any row. An overview without rows has tested nothing.
    pub status: ClaimVerdict,
    pub failures: Vec<FailureGroup>,
    pub untested: Vec<OverviewRow>,
    pub passes: Vec<OverviewRow>,
    /// Each waiver that limits a pass, once.
    pub waivers: Vec<WaivedFault>,
}

impl CheckResult {
    #[must_use]
    pub fn brief(&self) -> ResultBrief {
        let account = &self.account;
        let text = match (self.status, &self.example, &account.symptom) {
            (Holds, ..) => account.limits_without_waivers().unwrap_or_default(),
            (Fails, Some(run), Some(symptom)) => format!("{} {}.", run.title, capitalize(symptom)),
            (Fails, Some(run), None) => format!("{} {}", run.title, run.why),
            _ => self.summary(),
        };
        let problem = || match (&account.symptom, &account.violation) {
            (Some(symptom), _) => symptom.clone(),
            (_, Some(violation)) => format!("a run found {}", violation.anomaly),
            _ => format!("the design misses \"{}\"", self.claim),
        };
        let seen = (account.violation.as_ref()).map(|it| DesignHarm::of_anomaly(&it.anomaly));
        ResultBrief {
            claim: self.claim.clone(),
            status: self.status,
            harm: seen.unwrap_or(self.harm),
            problem: (self.status == Fails).then(problem),
            text,
            cause: (account.cause.as_ref()).map(|it| it.blame("it") + &it.describe_others()),
            waivers: account.waivers.clone(),
            fix: self.fix.as_ref().map(|it| it.instruction.clone()),
        }
    }
}

impl ResultOverview {
    #[must_use]
    pub fn of(results: &[CheckResult]) -> Self {
        Self::new(results.iter().map(CheckResult::brief))
    }

    /// The fixes may still be unknown, so no sentence says that there is none.
    #[must_use]
    pub fn new(briefs: impl IntoIterator<Item = ResultBrief>) -> Self {
        let (mut failed, mut untested, mut passes) = (Vec::new(), Vec::new(), Vec::new());
        for (index, brief) in briefs.into_iter().enumerate() {
            let rows = match brief.status {
                Fails => &mut failed,
                Unknown => &mut untested,
                Holds => &mut passes,
            };
            rows.push(OverviewRow { index, brief });
        }
        let count = describe_counts(failed.len(), untested.len(), passes.len());
        let status = match (failed.len(), untested.len(), passes.len()) {
            (0, 0, 1..) => Holds,
            (0, ..) => Unknown,
            _ => Fails,
        };
        let mut waivers = Vec::new();
        for waiver in passes.iter().flat_map(|it| &it.brief.waivers) {
            if !waivers.contains(waiver) {
                waivers.push(waiver.clone());
            }
        }
        let failures = group_by_fix(failed);
        Self {
            headline: write_headline(&count, &failures),
            verdict: format!("{count}."),
            status,
            failures,
            untested,
            passes,
            waivers,
        }
    }

    /// Returns the positions of the input's results, in the order in which to show them.
    #[must_use]
    pub fn order(&self) -> Vec<usize> {
        let failed = self.failures.iter().flat_map(|it| &it.rows);
        let rows = failed.chain(&self.untested).chain(&self.passes);
        rows.map(|it| it.index).collect()
    }
}

fn group_by_fix(mut failed: Vec<OverviewRow>) -> Vec<FailureGroup> {
    failed.sort_by_key(|it| (it.brief.harm, it.brief.fix.is_none()));
    let mut groups = Vec::<FailureGroup>::new();
    for row in failed {
        let fix = row.brief.fix.clone();
        match groups.iter_mut().find(|it| fix.is_some() && it.fix == fix) {
            Some(group) => group.rows.push(row),
            None => groups.push(FailureGroup {
                fix,
                rows: vec![row],
            }),
        }
    }
    groups
}

fn describe_counts(failed: usize, untested: usize, held: usize) -> String {
    let total = failed + untested + held;
    let agree = |count: usize, one: &'static str, many| if count == 1 { one } else { many };
    let open = format!("{untested} {} tested", agree(untested, "isn't", "aren't"));
    let decided = match (failed, held) {
        (0, 0) => return "Nothing was tested".to_owned(),
        (0, _) if untested == 0 && total > 1 => return format!("All {total} hold"),
        (0, _) => format!("{held} of {total} {}", agree(held, "holds", "hold")),
        _ => format!("{failed} of {total} {}", agree(failed, "fails", "fail")),
    };
    match (failed, untested) {
        (_, 0) => decided,
        (0, _) => format!("{decided}, and {open}"),
        _ => format!("{decided} ({open})"),
    }
}

fn write_headline(count: &str, failures: &[FailureGroup]) -> String {
    let Some(worst) = failures.first() else {
        return format!("{count}.");
    };
    let problem = |group: &FailureGroup| group.rows[0].brief.problem.clone().unwrap_or_default();
    let lead = format!("{count}: {}.", problem(worst));
    // A fix must never seem to remove a failure that it leaves.
    let mut fixable = failures
        .iter()
        .filter_map(|it| Some((it, it.fix.as_ref()?)));
    match fixable.next() {
        None => lead,
        Some((group, fix)) if group != worst => {
            format!("{lead} For \"{}\": {fix}", group.rows[0].brief.claim)
        }
        Some((_, fix)) if failures.len() == 1 => format!("{lead} {fix}"),
        Some((group, fix)) => format!("{lead} {fix} That fixes {} of them.", group.rows.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::choice::DesignHarm::{Loss, Other, Slow, Stale};

    fn brief(status: ClaimVerdict, harm: DesignHarm, fix: Option<&str>) -> ResultBrief {
        ResultBrief {
            claim: format!("no {harm:?}"),
            harm,
            problem: (status == Fails).then(|| format!("it has {harm:?}")),
            fix: fix.map(str::to_owned),
            ..CheckResult::new(status, "").brief()
        }
    }

    #[test]
    fn failures_are_grouped_by_their_fix_with_the_worst_first() {
        let overview = ResultOverview::new([
            brief(Holds, Loss, None),
            brief(Fails, Slow, Some("Do A.")),
            brief(Unknown, Loss, None),
            brief(Fails, Stale, Some("Do B.")),
            brief(Fails, Other, None),
            brief(Fails, Loss, Some("Do A.")),
            brief(Fails, Other, None),
        ]);
        assert_eq!(overview.order(), [5, 1, 3, 4, 6, 2, 0]);
        assert_eq!((overview.failures.len(), overview.status), (4, Fails));
        assert_eq!(
            overview.headline,
            "5 of 7 fail (1 isn't tested): it has Loss. Do A. That fixes 2 of them."
        );
    }

    #[test]
    fn a_headline_gives_a_fix_only_to_the_failure_that_it_removes() {
        let briefs = [brief(Fails, Slow, Some("Do A.")), brief(Fails, Loss, None)];
        assert_eq!(
            ResultOverview::new(briefs).headline,
            "2 of 2 fail: it has Loss. For \"no Slow\": Do A."
        );
    }

    #[test]
    fn an_untested_claim_never_counts_as_a_pass() {
        for (statuses, headline, status) in [
            (&[Holds, Holds][..], "All 2 hold.", Holds),
            (
                &[Holds, Unknown],
                "1 of 2 holds, and 1 isn't tested.",
                Unknown,
            ),
            (&[Unknown], "Nothing was tested.", Unknown),
            (&[], "Nothing was tested.", Unknown),
        ] {
            let overview = ResultOverview::new(statuses.iter().map(|it| brief(*it, Loss, None)));
            assert_eq!(
                (overview.headline.as_str(), overview.status),
                (headline, status)
            );
        }
    }
}

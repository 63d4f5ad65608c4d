//! States what the runs of the design showed. It counts every check of a run, as the run's own results do.

use kvorum_design::DesignDocument;
use kvorum_design_check::OverviewRow;

use super::outline::{ReportItem, ReportSection};
use crate::measure::{self, RecordedRun};
use crate::run_review::{FixHelp, reviewed_runs};
use crate::session::Session;
use crate::transcript::Event;
use crate::trial::{ClaimVerdict, cure_edits};

const EVIDENCE_NOT_PROOF: &str =
    "A check that held survived the runs that Kvorum tried, which is evidence but not proof.";

pub(crate) struct CheckOutcome {
    pub(crate) name: String,
    pub(crate) status: ClaimVerdict,
    /// False for a claim that only the candidate made.
    is_required: bool,
    has_fix: bool,
}

pub(crate) struct RunOutcome {
    /// The index of the entry with the results.
    entry: usize,
    /// The number of twists before the run.
    pub(crate) round: usize,
    pub(crate) checks: Vec<CheckOutcome>,
}

impl RunOutcome {
    fn count(&self, status: ClaimVerdict) -> usize {
        self.checks.iter().filter(|it| it.status == status).count()
    }

    /// Says how many checks weren't tested too, so that nobody takes those for failures.
    pub(crate) fn describe_tally(&self) -> String {
        let held = format!(
            "{} of {} checks held",
            self.count(ClaimVerdict::Holds),
            self.checks.len()
        );
        match self.count(ClaimVerdict::Unknown) {
            0 => held,
            count => format!(
                "{held} ({count} not tested, {} failed)",
                self.count(ClaimVerdict::Fails)
            ),
        }
    }

    fn status(&self, name: &str) -> Option<ClaimVerdict> {
        let found = self.checks.iter().find(|it| it.name == name);
        found.map(|it| it.status)
    }
}

/// Returns the runs, oldest first. A drill without a run has at most the check that follows its questions.
pub(crate) fn recorded_runs(session: &Session) -> Vec<RunOutcome> {
    let events = session.transcript.events().enumerate();
    let entries = events.filter(|it| matches!(it.1, Event::Tried { .. }));
    let runs = Vec::from_iter(
        entries
            .zip(measure::runs(session))
            .map(|((entry, _), run)| {
                let required = measure::requirement_outcomes(session, &run);
                let checks = run.claims.iter().map(|it| CheckOutcome {
                    name: it.claim.clone(),
                    status: it.status,
                    is_required: required.contains(&it),
                    has_fix: it.instead.is_some(),
                });
                RunOutcome {
                    entry,
                    round: session.twist_entries().filter(|&it| it < entry).count(),
                    checks: checks.collect(),
                }
            }),
    );
    if !runs.is_empty() {
        return runs;
    }
    Vec::from_iter(reviewed_runs(session).into_iter().map(|run| RunOutcome {
        entry: run.entry,
        round: run.round,
        checks: Vec::from_iter(run.review.checks.into_iter().map(|it| CheckOutcome {
            name: it.name,
            status: it.status,
            is_required: true,
            has_fix: false,
        })),
    }))
}

/// Returns whether the candidate submitted another design after the last run.
pub(crate) fn has_untested_change(session: &Session, last: &RunOutcome) -> bool {
    let mut later = session.transcript.events().skip(last.entry);
    later.any(|it| matches!(it, Event::Designed { .. }))
}

/// Says what became of a check in the runs of one round, unless it held in all of them.
fn describe_fate(session: &Session, runs: &[&RunOutcome], name: &str) -> Option<&'static str> {
    use ClaimVerdict::{Fails, Holds};

    let last = runs.last()?.status(name);
    let Some(failed_at) = runs.iter().position(|it| it.status(name) == Some(Fails)) else {
        return last
            .filter(|&it| it != Holds)
            .map(|_| "Not tested, which is neither a pass nor a failure");
    };
    // Help with an earlier try still counts.
    let failed = runs[failed_at..]
        .iter()
        .filter(|it| it.status(name) != Some(Holds));
    let has_fix = |run: &RunOutcome| run.checks.iter().any(|it| it.name == name && it.has_fix);
    let help = Vec::from_iter(failed.map(|it| (session.help_after_run(it.entry), *it)));
    let shown = || help.iter().filter(|it| it.0 == FixHelp::Fixes);
    let has_held = |runs: &[&RunOutcome]| runs.iter().any(|it| it.status(name) == Some(Holds));
    Some(match last {
        Some(Holds) if help.iter().any(|it| it.0 == FixHelp::Hint) => {
            "Failed, and you fixed them after a hint"
        }
        Some(Holds) if shown().any(|it| has_fix(it.1)) => {
            "Failed, and you fixed them after Kvorum suggested a fix"
        }
        Some(Holds) if shown().any(|it| it.1.checks.iter().any(|it| it.has_fix)) => {
            "Failed, and you fixed them after Kvorum suggested a fix for another check"
        }
        Some(Holds) => "Failed, and you fixed them without asking for a hint or a fix",
        Some(Fails) if has_held(&runs[..failed_at]) => {
            "Held, and then failed after you changed the design"
        }
        Some(Fails) if has_held(&runs[failed_at..]) => {
            "Failed, then held, and failed again in the last run"
        }
        Some(Fails) if failed_at + 1 < runs.len() => {
            "Failed, and still failed after you changed the design"
        }
        Some(Fails) => "Failed",
        Some(_) => "Failed, and couldn't be tested after you changed the design",
        None => "Failed, and you withdrew them",
    })
}

/// Groups the checks of one round by what became of them.
fn group_by_fate(session: &Session, runs: &[&RunOutcome]) -> Vec<ReportItem> {
    let (mut groups, mut seen) = (Vec::<(&str, Vec<String>)>::new(), Vec::new());
    for check in runs.iter().flat_map(|it| &it.checks) {
        if seen.contains(&&check.name) {
            continue;
        }
        seen.push(&check.name);
        let Some(fate) = describe_fate(session, runs, &check.name) else {
            continue;
        };
        let name = match check.is_required {
            true => check.name.clone(),
            false => format!("{} (your own claim)", check.name),
        };
        match groups.iter_mut().find(|it| it.0 == fate) {
            Some(group) => group.1.push(name),
            None => groups.push((fate, vec![name])),
        }
    }
    Vec::from_iter(groups.into_iter().map(|(fate, details)| ReportItem {
        text: match details.len() {
            1 => fate.replace(" them", " it") + ":",
            _ => format!("{fate}:"),
        },
        details,
    }))
}

/// Returns one section for the original requirements, and one for each twist.
pub(crate) fn describe_runs(session: &Session) -> Vec<ReportSection> {
    const TITLES: [&str; 4] = [
        "The runs of your design",
        "After the first twist",
        "After the second twist",
        "After the third twist",
    ];
    let all = recorded_runs(session);
    if all.is_empty() {
        return Vec::new();
    }
    let twists = session.twist_entries().map(Some);
    let rounds = [None].into_iter().chain(twists).zip(TITLES).enumerate();
    Vec::from_iter(rounds.map(|(round, (start, title))| {
        let twist = start.and_then(|it| session.transcript.entries[it].event.question());
        let runs = Vec::from_iter(all.iter().filter(|it| it.round == round));
        let mut sentences =
            Vec::from_iter(twist.map(|it| format!("The interviewer said: \"{it}\"")));
        if let Some((start, first)) = start.zip(runs.first()) {
            let between = &session.transcript.entries[start..first.entry];
            let has_changed = between.iter().any(|it| matches!(it.event, Event::Designed { .. }));
            sentences.push(match has_changed {
                true => "You changed your design.".to_owned(),
                false => "You kept your design.".to_owned(),
            });
        }
        sentences.push(match runs[..] {
            [only] if session.transcript.claim_outcomes_by_run().is_empty() => format!(
                "Kvorum checked the design after the drill's questions, and {}. A drill leaves out the cost check, unless the design costs more than twice the budget.",
                only.describe_tally()
            ),
            [] => "The interview moved on before the design ran for this.".to_owned(),
            [only] => format!("The design ran once, and {}.", only.describe_tally()),
            [first, ref between @ .., last] => format!(
                "In the first of {} runs{}, {}.{} In the last of them, {}.",
                runs.len(),
                match round < session.twist_count() {
                    true => " before the next requirement",
                    false => "",
                },
                first.describe_tally(),
                String::from_iter(between.iter().map(|it| format!(" In the next, {}.", it.describe_tally()))),
                last.describe_tally()
            ),
        });
        sentences.extend((round == 0).then(|| EVIDENCE_NOT_PROOF.to_owned()));
        ReportSection {
            title,
            summary: sentences.join(" "),
            items: group_by_fate(session, &runs),
        }
    }))
}

/// Returns whether the design of `next` has every change of one of the fixes that `run` found.
fn applies_fix(run: &RecordedRun<'_>, next: &RecordedRun<'_>) -> bool {
    let parse = |it: &RecordedRun<'_>| DesignDocument::parse(it.design?).ok();
    let (Some(old), Some(new)) = (parse(run), parse(next)) else {
        return false;
    };
    let edits = cure_edits(&old.drawing, &new.drawing);
    let mut searches = run.details.iter().flat_map(|it| &it.searches);
    searches.any(|it| !it.cure.is_empty() && it.cure.iter().all(|it| edits.contains(it)))
}

/// Says how the first of several runs went, and names the most help that a later design had.
fn describe_start(session: &Session, runs: &[RecordedRun<'_>], outcomes: &[RunOutcome]) -> String {
    let first = &outcomes[0];
    let opening = match first.count(ClaimVerdict::Fails) {
        0 => format!("In your first run, {}.", first.describe_tally()),
        count => format!(
            "Your first design failed {count} of {} checks.",
            first.checks.len()
        ),
    };
    let helped = Vec::from_iter(runs.windows(2).zip(outcomes).filter(|(pair, outcome)| {
        pair[0].design != pair[1].design
            && outcome.checks.iter().any(|it| it.has_fix)
            && session.help_after_run(outcome.entry) != FixHelp::None
    }));
    match helped
        .iter()
        .any(|(pair, _)| applies_fix(&pair[0], &pair[1]))
    {
        true => opening + " You applied a fix that Kvorum showed.",
        false if helped.is_empty() => opening,
        false => opening + " You changed the design after Kvorum showed a fix.",
    }
}

/// Leads a report with how the runs began and with the last one's headline, and lists the checks that didn't hold.
pub(crate) fn describe_last_run(session: &Session) -> Option<ReportSection> {
    let (runs, outcomes) = (measure::runs(session), recorded_runs(session));
    let (run, last) = (runs.last()?, outcomes.last()?);
    let overview = run.has_briefs().then(|| run.overview())?;
    let item = |text: String, rows: &[OverviewRow]| ReportItem {
        text,
        details: rows.iter().map(|it| it.brief.claim.clone()).collect(),
    };
    let (mut items, mut unfixed) = (Vec::new(), Vec::new());
    let has_one_group = overview.failures.len() == 1;
    for group in overview.failures {
        match group.fix {
            // The headline has just given this fix.
            Some(_) if has_one_group => items.push(item("That fixes:".to_owned(), &group.rows)),
            Some(fix) => items.push(item(format!("{fix} That fixes:"), &group.rows)),
            None => unfixed.extend(group.rows),
        }
    }
    items.push(item("Failed, with no fix to show:".to_owned(), &unfixed));
    items.push(item("Not tested:".to_owned(), &overview.untested));
    items.retain(|it| !it.details.is_empty());
    let caveat = match last.round < session.twist_count() {
        true => " The design didn't run after the last twist.",
        false if has_untested_change(session, last) => " You changed the design after this run.",
        false => "",
    };
    let title = match last.round {
        0 => "The last run",
        _ => "The last run, after a twist",
    };
    let summary = overview.headline + caveat;
    let (title, summary) = match runs.len() {
        1 => (title, summary),
        _ => {
            let start = describe_start(session, &runs, &outcomes);
            ("Your runs", format!("{start} {title}: {summary}"))
        }
    };
    Some(ReportSection {
        title,
        summary,
        items,
    })
}

/// Says what the last run didn't confirm. The report shows this next to any reader's scores.
pub(crate) fn describe_unmet_checks(session: &Session) -> Vec<String> {
    let Some(last) = recorded_runs(session).pop() else {
        let is_expected = !session.is_drill();
        let text = "No design was run, so Kvorum checked no requirement.";
        return Vec::from_iter(is_expected.then(|| text.to_owned()));
    };
    let run = match last.round {
        0 => "its last run",
        _ => "its last run, after a twist",
    };
    let required = |status| {
        let checks = last.checks.iter();
        let checks = checks.filter(|it| it.is_required && it.status == status);
        let names = Vec::from_iter(checks.map(|it| format!("\"{}\"", it.name)));
        let plural = if names.len() == 1 { "" } else { "s" };
        (!names.is_empty()).then(|| {
            (
                format!("{} required check{plural}", names.len()),
                names.join(", "),
            )
        })
    };
    let is_outdated = last.round < session.twist_count();
    let sentences = [
        required(ClaimVerdict::Fails).map(|(count, names)| format!("In {run}, the design failed {count}: {names}.")),
        required(ClaimVerdict::Unknown).map(|(count, _)| format!("In {run}, the design couldn't be tested on {count}, which doesn't mean that it is wrong.")),
        is_outdated.then(|| "The design didn't run after the last twist.".to_owned()),
    ];
    sentences.into_iter().flatten().collect()
}

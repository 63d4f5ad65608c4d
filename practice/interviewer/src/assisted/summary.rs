//! The short forms that an assistant reads: how Kvorum understood a design, and what a run found.

use kvorum_design_check::{ClaimVerdict, caption_with_wait};
use kvorum_estimator::Catalog;

use crate::actions::InterviewRefusal;
use crate::design::Design;
use crate::measure;
use crate::run_review::describe_limits;
use crate::session::Session;
use crate::transcript::Claimed;

/// The size at which a run's summary leaves out further details, in bytes. It never leaves out a verdict.
const SUMMARY_BYTES_MAX: usize = 9_000;
const OMITTED: &str = "Some details were left out for brevity. The interview's page has them.\n";
const LIMITS: &str = "\"Held\" means that no run found a counterexample, which isn't a proof. Load, latency and cost come \
    from a queueing model. Anything that isn't listed here was not tested.\n";

/// A piece of a summary. Details are kept in this order, as long as they fit.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Importance {
    Essential,
    Reason,
    Steps,
    EvidenceOfPass,
}

/// Returns one sentence for each box, list of parts, request path, claim and note.
fn reading_lines(design: &Design) -> Result<Vec<String>, InterviewRefusal> {
    let graph = design
        .to_graph(Catalog::built_in())
        .map_err(|it| InterviewRefusal::invalid(it.message))?;
    let (reading, mut lines) = (graph.reading(), Vec::new());
    for (index, (id, text)) in reading.boxes.iter().enumerate() {
        lines.push(format!("{id}: {text}"));
        if graph.boxes[index].is_open() {
            let parts = graph.store_parts(index);
            let working = parts.iter().filter(|it| it.idle.is_none());
            let names = Vec::from_iter(working.map(|it| it.part.name.as_str()));
            lines.push(match names.is_empty() {
                true => format!("{id} has no parts, so it is a hash map in one machine's memory."),
                false => format!("{id} runs only these parts: {}.", names.join(", ")),
            });
        }
    }
    for operation in &reading.operations {
        let steps = Vec::from_iter(operation.steps.iter().map(|it| it.0.as_str()));
        lines.push(format!("{}: {}", operation.title, steps.join(" ")));
    }
    let claims = design.claim_sentences().into_iter();
    lines.extend(claims.map(|it| format!("It claims: {it}.")));
    lines.extend(reading.notes.iter().map(|it| format!("Note: {it}")));
    Ok(lines)
}

/// Says how Kvorum understands the design in `text`, and how that differs from the design in `earlier`.
///
/// # Errors
/// Fails if the design is invalid, or if the candidate hasn't begun it.
pub fn describe_assisted_design(
    session: &Session,
    text: &str,
    earlier: Option<&str>,
) -> Result<String, InterviewRefusal> {
    let read = |text| reading_lines(&session.parse_drawn_design(text)?);
    let lines = read(text)?;
    let mut description = String::from("Kvorum understands the design like this:\n");
    description.extend(lines.iter().map(|it| format!("- {it}\n")));
    if let Some(old) = earlier.and_then(|it| read(it).ok()) {
        let removed = old.iter().filter(|it| !lines.contains(it));
        let added = lines.iter().filter(|it| !old.contains(it));
        let mut changes = String::from_iter(removed.map(|it| format!("- Before: {it}\n")));
        changes.extend(added.map(|it| format!("- Now: {it}\n")));
        description += &match changes.is_empty() {
            true => "\nNone of this has changed since you last read or ran it.\n".to_owned(),
            false => format!("\nChanges since you last read or ran it:\n{changes}"),
        };
    }
    Ok(description)
}

fn status_word(claim: &Claimed) -> &'static str {
    match claim.status {
        ClaimVerdict::Holds => "HELD",
        ClaimVerdict::Fails => "FAILED",
        ClaimVerdict::Unknown => "NOT TESTED",
    }
}

fn claim_pieces(
    claim: &Claimed,
    remark: &str,
    limits: Option<&String>,
) -> impl Iterator<Item = (Importance, String)> + use<> {
    let reason = match claim.holds() {
        true => Importance::EvidenceOfPass,
        false => Importance::Reason,
    };
    let steps = &claim.steps;
    let captions =
        (0..steps.len()).map(|at| format!("  {}. {}\n", at + 1, caption_with_wait(steps, at)));
    let verdict = format!("\n{}: {}{remark}\n", status_word(claim), claim.claim);
    [
        (Importance::Essential, verdict),
        (
            Importance::Essential,
            limits.map_or(String::new(), |it| format!("  {it}\n")),
        ),
        (reason, format!("  {}\n", claim.why)),
        (Importance::Steps, captions.collect()),
    ]
    .into_iter()
}

/// Joins the pieces in their order, without the least important ones that don't fit.
fn fit_pieces(mut pieces: Vec<(Importance, String)>) -> String {
    let mut by_importance = Vec::from_iter(&mut pieces);
    by_importance.sort_by_key(|it| it.0);
    let (mut bytes, mut is_complete) = (OMITTED.len(), true);
    for (importance, text) in by_importance {
        if *importance != Importance::Essential && bytes + text.len() > SUMMARY_BYTES_MAX {
            is_complete &= text.is_empty();
            text.clear();
        }
        bytes += text.len();
    }
    let texts = pieces.iter().map(|it| it.1.as_str());
    texts.chain((!is_complete).then_some(OMITTED)).collect()
}

/// Returns every verdict of the latest run, without its fixes, or `None` if there was no run.
#[must_use]
pub fn summarize_latest_run(session: &Session) -> Option<String> {
    let runs = measure::runs(session);
    let (run, earlier) = runs.split_last()?;
    let required = measure::requirement_outcomes(session, run);
    let count = |word| required.iter().filter(|it| status_word(it) == word).count();
    let round = match session.twist_count() {
        0 => "before any twist".to_owned(),
        twists => format!("after twist {twists}"),
    };
    let mut opening = format!(
        "Run {}, {round}. Of {} required checks: {} held, {} failed, {} not tested.\n",
        runs.len(),
        required.len(),
        count("HELD"),
        count("FAILED"),
        count("NOT TESTED")
    );
    let notes = session.design().map(|it| it.unrun_notes());
    opening.extend(notes.iter().flatten().map(|it| format!("Note: {it}\n")));
    let mut pieces = vec![(Importance::Essential, opening)];
    let (mut claims, limits) = (
        Vec::from_iter(run.claims),
        describe_limits(session, run.claims),
    );
    claims.sort_by_key(|it| (it.holds(), !it.is_refuted()));
    for claim in claims {
        let mut remark = String::new();
        if !required.contains(&claim) {
            remark += " (the candidate's own claim, which isn't required)";
        }
        let before = earlier.last().map_or(&[][..], |it| it.claims);
        let before = before.iter().find(|it| it.claim == claim.claim);
        if let Some(word) = before
            .map(status_word)
            .filter(|it| *it != status_word(claim))
        {
            remark += &format!(" ({} in run {})", word.to_lowercase(), earlier.len());
        }
        pieces.extend(claim_pieces(claim, &remark, limits.get(&claim.claim)));
    }
    pieces.push((Importance::Essential, format!("\n{LIMITS}")));
    Some(fit_pieces(pieces))
}

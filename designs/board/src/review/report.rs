//! Builds the one report that the page, the command, Python and Java show.

use kvorum_design::{BehaviorKind, DesignDocument, PartSpec, SystemGuarantee, arrows_of_steps};
use kvorum_design_check::ClaimVerdict::{self, Fails, Holds};
use kvorum_design_check::{CheckResult, DesignHarm, design_choices, join_with_and};
use kvorum_estimator::Catalog;
use kvorum_load_model::run_or_reuse;

use super::findings::GoalOutcome;
use super::goals::{ReviewGoal, list_goals};
use super::paths::{describe_path, is_reordered};
use super::records::{DesignReview, ReviewCheck, ReviewFinding};
use super::shapes::PathShape;
use super::store::UNKNOWN;
use super::subject::{ALTERED, ASSUMED, ReviewSubject, UNANSWERED, box_name};
use super::text::describe_outcome;
use super::values::{describe_capacity, is_at_size_limit, list_values};

const FINDINGS_MAX: usize = 3;

/// What a review reports while it runs.
#[derive(Clone, Copy)]
pub enum ReviewEvent<'a> {
    /// One more run has ended.
    Run,
    /// A check has failed, and will be among the report's failures.
    Failure(&'a ReviewCheck),
    /// A finding has its verified fix.
    Finding(&'a ReviewFinding),
}

/// Reviews the design file that the questions gave.
///
/// # Errors
/// Returns a message if the design can't run.
pub fn review_design(
    design: &str,
    catalog: &Catalog,
    report: &mut dyn FnMut(ReviewEvent<'_>),
) -> Result<DesignReview, String> {
    let document = DesignDocument::parse(design).map_err(|it| it.message)?;
    let subject = ReviewSubject::new(document.drawing.clone(), catalog)?;
    if let Some(names) = subject.drawing.review.get(UNANSWERED) {
        return review_unanswered(&subject, design, names);
    }
    let load =
        run_or_reuse(&ReviewGoal::Peak.loaded_graph(&subject), catalog).map_err(|it| it.message)?;
    let mut outcomes = Vec::new();
    for goal in list_goals(&subject)? {
        let outcome = GoalOutcome::new(&subject, goal, &mut || report(ReviewEvent::Run));
        // Whether a failed load run counts depends on the other load runs.
        if outcome.result.status == Fails && !outcome.is_load_run() && !outcome.is_doubtful() {
            report(ReviewEvent::Failure(&outcome.to_check()));
        }
        outcomes.push(outcome);
    }
    let is_peak_failure =
        |it: &GoalOutcome<'_>| matches!(it.goal, ReviewGoal::Peak) && it.result.status == Fails;
    let is_overloaded = outcomes.iter().any(is_peak_failure);
    let busiest = subject.graph.find_box(&load.bottleneck.id);
    let is_too_large = busiest.is_some_and(|it| is_at_size_limit(&load, &subject.graph.boxes[it]));
    let (mut questions, mut standard_questions) = (find_dual_writes(&subject), Vec::new());
    for each in &mut outcomes {
        let reason = match each.goal {
            ReviewGoal::Required(_) | ReviewGoal::HotKey(_)
                if is_overloaded && each.is_load_run() =>
            {
                "The listed traffic and data already leave no headroom on the listed machines."
            }
            _ if is_too_large && is_peak_failure(each) => {
                "This load takes more machines than the model runs."
            }
            _ if each.is_doubtful() => {
                let list = if each.is_standard_question() {
                    &mut standard_questions
                } else {
                    &mut questions
                };
                list.extend(each.to_question());
                "The runs fail with the assumed values, which may not be yours."
            }
            _ => continue,
        };
        each.result = CheckResult::untested(reason);
    }
    outcomes.sort_by_cached_key(GoalOutcome::severity);
    let with_status = |status| outcomes.iter().filter(move |it| it.result.status == status);
    let (held, failed) = (
        Vec::from_iter(with_status(Holds).map(|it| &it.goal)),
        Vec::from_iter(with_status(Fails)),
    );
    let mut findings = Vec::new();
    for (position, each) in failed.iter().enumerate() {
        if findings.len() < FINDINGS_MAX
            && !failed[..position].iter().any(|it| it.has_same_cause(each))
        {
            match each.to_finding(&document, &held, &mut || report(ReviewEvent::Run)) {
                Some(finding) => {
                    report(ReviewEvent::Finding(&finding));
                    findings.push(finding);
                }
                None => questions.extend(each.to_question()),
            }
        }
    }
    let mut warnings = Vec::new();
    for question in questions
        .iter()
        .filter(|it| findings.iter().all(|own| !it.starts_with(&own.question)))
    {
        let warning = format!("Expect this question: {question}");
        warnings.extend((!warnings.contains(&warning)).then_some(warning));
    }
    warnings.extend(list_omissions(&subject));
    standard_questions.dedup();
    standard_questions.extend(
        subject
            .problem()
            .questions
            .iter()
            .map(|it| subject.fill(it, None)),
    );
    let mut checks = Vec::from_iter(outcomes.iter().map(GoalOutcome::to_check));
    checks.sort_by_key(|it| {
        (
            it.verdict != ClaimVerdict::Fails,
            it.verdict != ClaimVerdict::Holds,
        )
    });
    let review = DesignReview {
        headline: describe_outcome(findings.len(), &checks),
        findings,
        checks,
        warnings,
        capacity: describe_capacity(&subject, &load),
        values: list_values(&subject, &load),
        design: design.to_owned(),
        description: String::new(),
        standard_questions,
        is_confirmed: subject.list_unconfirmed().is_empty(),
    };
    Ok(review.with_description())
}

/// Runs nothing, because any verdict would rest on a guess about what the drawing means.
fn review_unanswered(
    subject: &ReviewSubject<'_>,
    design: &str,
    names: &str,
) -> Result<DesignReview, String> {
    let checks = list_goals(subject)?.into_iter().map(|goal| ReviewCheck {
        claim: goal.name(subject),
        verdict: ClaimVerdict::Unknown,
        assumption: None,
        summary: "It didn't run, because a required answer is missing.".to_owned(),
    });
    let review = DesignReview {
        headline: "Kvorum checked nothing, because it needs more answers about this drawing."
            .to_owned(),
        findings: Vec::new(),
        warnings: Vec::new(),
        checks: checks.collect(),
        capacity: vec![format!(
            "There are no findings and no bill without these answers: {names}."
        )],
        values: Vec::new(),
        design: design.to_owned(),
        description: String::new(),
        standard_questions: Vec::new(),
        is_confirmed: false,
    };
    Ok(review.with_description())
}

fn name_parts<'a>(parts: impl Iterator<Item = &'a PartSpec>) -> Option<String> {
    let titles = Vec::from_iter(parts.map(|it| it.title.as_str()));
    (!titles.is_empty()).then(|| titles.join(", "))
}

impl GoalOutcome<'_> {
    /// Returns what a pass takes for granted although the user could still confirm it, as clauses that follow "if".
    fn list_open_premises(&self) -> Vec<String> {
        let (subject, harm) = (&self.subject, self.goal.harm());
        let parts = subject
            .unconfirmed_parts()
            .into_iter()
            .map(|(part, _)| part);
        let parts = name_parts(parts.filter(|part| {
            design_choices()
                .iter()
                .any(|it| subject.suspects(it, harm) && part.sets.contains_key(&it.setting))
        }));
        let parts = parts.map(|it| format!("the store has these parts: {it}"));
        subject.assumed_waits().chain(parts).collect()
    }

    /// Returns what a pass takes for granted because no drawing shows it.
    fn list_premises(&self) -> Vec<String> {
        let (subject, graph) = (&self.subject, &self.subject.graph);
        if self.is_load_run() {
            return vec!["the design has the listed machines".to_owned()];
        }
        if !subject.is_sketch() {
            return Vec::new();
        }
        let (used, own) = (subject.used_boxes(), self.harm().premise.as_deref());
        let mut clauses = vec![subject.fill(
            own.unwrap_or("the boxes have the listed paths and settings"),
            None,
        )];
        let is_stored_first = graph
            .main_store()
            .is_some_and(|it| used.contains(&it) && !PathShape::Queued.fits(graph, it));
        if let Some(queue) = subject
            .find_used(BehaviorKind::Queue)
            .filter(|_| self.goal.harm() == DesignHarm::Loss && !is_stored_first)
        {
            clauses.push(subject.fill(
                "{box} keeps each {item} on several disks until it is processed",
                Some(queue),
            ));
        }
        if self
            .goal
            .claim()
            .is_some_and(|it| matches!(it.guarantee, SystemGuarantee::Fresh(_)))
            && subject.find_used(BehaviorKind::Worker).is_some()
        {
            clauses.push("any window or polling interval comes on top of that time".to_owned());
        }
        clauses
    }

    fn to_check(&self) -> ReviewCheck {
        let mut check = ReviewCheck {
            claim: self.goal.name(&self.subject),
            verdict: self.result.status,
            assumption: self.assumption(),
            summary: self.result.summary(),
        };
        if self.result.status == Holds {
            let open = self.list_open_premises();
            if !open.is_empty() || !self.subject.list_unconfirmed().is_empty() {
                check.verdict = ClaimVerdict::Unknown;
                "It passes, but with answers that you haven't confirmed."
                    .clone_into(&mut check.summary);
            }
            let clauses = [self.list_premises(), open].concat();
            check.assumption = (!clauses.is_empty()).then(|| join_with_and(&clauses));
        }
        check
    }
}

/// Asks about each box that sends a write to both a store and a queue. The runs see that gap only if another store is behind it.
fn find_dual_writes(subject: &ReviewSubject<'_>) -> Vec<String> {
    let (graph, mut questions) = (&subject.graph, Vec::new());
    for position in graph.writes() {
        let write = &graph.operations[position];
        for index in graph.reached_boxes(position) {
            let targets = Vec::from_iter(
                arrows_of_steps(&write.flows[index])
                    .into_iter()
                    .map(|it| graph.target(it)),
            );
            let name_of = |kind| {
                targets
                    .iter()
                    .find(|it| it.kind() == kind)
                    .map(|it| box_name(it))
            };
            if let (BehaviorKind::Service | BehaviorKind::Worker, Some(store), Some(queue)) = (
                graph.boxes[index].kind(),
                name_of(BehaviorKind::Store),
                name_of(BehaviorKind::Queue),
            ) {
                questions.push(format!(
                    "What happens if {} crashes between its writes to {store} and {queue}? After such a dual write, only one \
                     of them has the {}. An outbox or change data capture closes that gap.",
                    box_name(&graph.boxes[index]),
                    subject.fill("{item}", None)
                ));
            }
        }
    }
    questions
}

/// Says what the drawing or the runs leave out.
fn list_omissions(subject: &ReviewSubject<'_>) -> Vec<String> {
    let (graph, used, review) = (
        &subject.graph,
        subject.used_boxes(),
        &subject.drawing.review,
    );
    let parts = subject.unconfirmed_parts().into_iter();
    let parts = name_parts(parts.filter_map(|(part, answer)| (answer == UNKNOWN).then_some(part)));
    let mut warnings = Vec::from_iter(
        parts.map(|it| format!("Expect questions about the parts that are still unknown: {it}.")),
    );
    for (position, operation) in graph.operations.iter().enumerate() {
        let name = &operation.name;
        let is_altered = review
            .get(ALTERED)
            .is_some_and(|list| list.split(", ").any(|it| it == name));
        if operation.clients.is_empty() {
            warnings.push(format!(
                "No path is drawn for {name}, so it isn't checked. An interviewer will ask for one."
            ));
        } else if is_altered && review.contains_key(&format!("{ASSUMED}path.{name}")) {
            let path = describe_path(graph, position);
            warnings.push(format!("Kvorum can't run your exact path for {name} requests, so the results are for this one: {path}."));
        } else if is_reordered(graph, position) {
            warnings.push(format!("The runs update a cache after the other writes, so they don't test your order of the steps in {name} requests."));
        }
    }
    let mut unused = Vec::new();
    for each in graph
        .boxes
        .iter()
        .filter(|each| used.iter().all(|&it| graph.boxes[it].name() != each.name()))
    {
        let name = each
            .drawn_nodes
            .first()
            .map_or(box_name(each), |it| format!("\"{}\"", it.name));
        unused.extend(
            (each.kind() != BehaviorKind::Client && !unused.contains(&name)).then_some(name),
        );
    }
    if !unused.is_empty() {
        warnings.push(format!(
            "The review leaves out what isn't on the main paths: {}.",
            join_with_and(&unused)
        ));
    }
    warnings.extend(crate::runnable::table_warnings(graph, subject.catalog));
    warnings
}

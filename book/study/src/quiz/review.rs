//! The calls of a question session. The page remembers what the session has asked, and sends that with each `next`.

use kvorum::base::hash::hash64_with;
use kvorum_labs::Declined;
use kvorum_quiz::choose::{Chooser, QuestionPool, next_placement};
use kvorum_quiz::path::{self, Unit, UnitStatus, find_unit, units};
use kvorum_quiz::save_and_explain_dont_know;
use kvorum_quiz::{
    Bank, Circumstances, DrawnQuestion, Question, QuizError, RecordedVerdict, exercise,
    lesson_title,
};
use serde::{Deserialize, Serialize};

use super::links::{SectionLinked, with_section_link};
use super::path::load_progress;
use super::{ELAPSED_MS_MAX, StudyContext, store_error, validate_lesson};
use crate::{malformed, unknown};

/// The maximum number of questions in one session.
const SESSION_QUESTIONS_MAX: usize = 1000;

#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum RoundMode {
    #[default]
    Practice,
    Review,
    Exam,
    Placement,
    Unit,
}

#[derive(Deserialize)]
pub(super) struct NextRequest {
    #[serde(default)]
    mode: RoundMode,
    lesson: Option<u64>,
    seed: Option<u32>,
    #[serde(default)]
    asked: Vec<RoundEntry>,
    unit: Option<String>,
    /// One of the unit's questions, to ask between its steps.
    question: Option<String>,
}

/// A question that the session has asked. `right` is `None` if it was skipped. A unit needs only the ID.
#[derive(Deserialize)]
#[serde(untagged, expecting = "a question's ID, or an object with its `id`")]
enum RoundEntry {
    Id(String),
    Graded { id: String, right: Option<bool> },
}

/// The questions that a session has asked, each with whether its answer was right.
type Asked<'b> = [(&'b Question, Option<bool>)];

#[derive(Deserialize)]
pub(super) struct HintRequest {
    id: String,
    seed: u32,
}

#[derive(Deserialize)]
pub(super) struct GradeRequest {
    id: String,
    seed: u32,
    /// `null` means "I don't know". The field itself is required, so that a typo in its name saves nothing.
    #[serde(deserialize_with = "Option::deserialize")]
    answer: Option<String>,
    #[serde(default)]
    hints: u8,
    #[serde(default)]
    elapsed_ms: u64,
}

#[derive(Deserialize)]
pub(super) struct RegradeRequest {
    attempt: i64,
    had: Option<Vec<usize>>,
}

/// The next question of a session or a unit. There is none at the end.
#[derive(Default, Serialize)]
pub(super) struct ReviewStep {
    seed: u32,
    number: usize,
    of: usize,
    question: Option<QuizQuestion>,
    reason: Option<String>,
    /// In a unit: its status, and the numbers of ready and of learned units.
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<UnitStatus>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ready: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    learned: Option<usize>,
    /// In the placement test: the lowest number of questions, and the result at the end.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_least: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    placed: Option<PlacementResult>,
}

/// A question without its hint and its answer key.
#[derive(Serialize)]
struct QuizQuestion {
    id: String,
    revision: String,
    seed: u64,
    lesson: u8,
    lesson_title: Option<&'static str>,
    kind: &'static str,
    difficulty: u8,
    tags: Vec<String>,
    stem: String,
    script: Option<String>,
    options: Vec<String>,
    unit: Option<String>,
    input: &'static str,
    accepts: String,
}

#[derive(Serialize)]
struct PlacementResult {
    /// The lessons, and the titles of the units, that are done.
    known: Vec<u8>,
    units: Vec<&'static str>,
    start: Option<PlacementStart>,
}

#[derive(Serialize)]
struct PlacementStart {
    lesson: u8,
    title: &'static str,
    href: String,
}

#[derive(Serialize)]
pub(super) struct QuestionHint {
    hint: String,
}

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum RegradeReply {
    /// The reply to a request without `had`.
    Correct {
        attempt: i64,
        right: bool,
    },
    Assessed(Box<SectionLinked<RecordedVerdict>>),
}

fn find_question<'b>(bank: &'b Bank, id: &str) -> Result<&'b Question, Declined> {
    path::find_question(bank, id).ok_or_else(|| {
        unknown(format!(
            "question {id} is not in the question bank; start a new session"
        ))
    })
}

pub(super) fn next_question(
    context: &StudyContext<'_>,
    request: &NextRequest,
) -> Result<ReviewStep, Declined> {
    let &StudyContext {
        bank,
        store,
        now_ms,
        ..
    } = context;
    if request.asked.len() > SESSION_QUESTIONS_MAX {
        let message =
            format!("a session has at most {SESSION_QUESTIONS_MAX} questions; start a new one");
        return Err(Declined::new(Declined::TOO_LARGE, message));
    }
    let lesson = validate_lesson(request.lesson)?;
    let unit = requested_unit(request)?;
    let asked = request.asked.iter().map(|entry| match entry {
        RoundEntry::Id(id) => Ok((find_question(bank, id)?, None)),
        RoundEntry::Graded { id, right } => Ok((find_question(bank, id)?, *right)),
    });
    let asked: Vec<_> = asked.collect::<Result<_, Declined>>()?;
    let seed = request
        .seed
        .unwrap_or_else(|| hash64_with(0, &now_ms.to_le_bytes()) as u32);
    let draw = |question: &Question| {
        let times = asked
            .iter()
            .filter(|(one, _)| one.id == question.id)
            .count();
        let drawn = DrawnQuestion::in_session(question, seed.into(), times as u64);
        Some(describe_question(&drawn))
    };
    let done = asked.len();
    let mut step = ReviewStep {
        seed,
        number: done + 1,
        of: done,
        ..ReviewStep::default()
    };
    if let Some(unit) = unit {
        let progress = load_progress(context)?;
        let is_over = asked
            .iter()
            .any(|(it, _)| it.id.to_string().starts_with(&unit.follow_up));
        let next = request.question.as_deref();
        if let Some(id) = next.or((!is_over).then_some(unit.follow_up.as_str())) {
            step.question = draw(find_question(bank, id)?);
            step.of = done + 1;
        }
        if next.is_none() {
            path::mark_follow_up_asked(store, unit, now_ms).map_err(store_error)?;
        }
        step.status = Some(progress.status(unit));
        step.ready = Some(progress.ready_count());
        step.learned = Some(progress.learned_count());
        return Ok(step);
    }
    let pool = match request.mode {
        RoundMode::Practice | RoundMode::Unit => QuestionPool::Practice,
        RoundMode::Review => QuestionPool::Review,
        RoundMode::Exam => QuestionPool::Exam,
        RoundMode::Placement => return placement_step(context, &asked, step, draw),
    };
    let calls = exercise::priority_topics(store, context.exercises).map_err(store_error)?;
    let chooser_seed = u64::from(seed) + ((done as u64) << u32::BITS);
    let mut chooser = Chooser::new(bank, store, pool, lesson, chooser_seed, now_ms)?
        .with_exercise_priorities(&calls)
        .resuming(&asked);
    let of = match pool {
        QuestionPool::Review => done + chooser.due_count(now_ms),
        QuestionPool::Practice | QuestionPool::Exam => chooser.candidate_count(),
    };
    if let Some(pick) = chooser.next(now_ms) {
        step.question = draw(pick.question);
        // Repeating missed questions can push the count above the estimate.
        step.of = of.max(done + 1);
        step.reason = (pool != QuestionPool::Exam).then_some(pick.reason);
    }
    Ok(step)
}

/// Returns the unit whose questions are requested, if the mode is `unit`.
fn requested_unit(request: &NextRequest) -> Result<Option<&'static Unit>, Declined> {
    let id = match (request.mode == RoundMode::Unit, &request.unit) {
        (true, Some(id)) if request.lesson.is_none() => id,
        (false, None) if request.question.is_none() => return Ok(None),
        _ => {
            let message = r#"to ask about a unit, send the mode "unit" and its ID as "unit", without a "lesson""#;
            return Err(malformed(message));
        }
    };
    let outdated = |what: String| unknown(what + "; reload the page");
    let unit = find_unit(id).ok_or_else(|| outdated(format!("there is no unit {id:.60}")))?;
    match &request.question {
        Some(question) if !unit.questions.iter().any(|it| question.starts_with(it)) => Err(
            outdated(format!("the unit {id} has no question {question:.60}")),
        ),
        _ => Ok(Some(unit)),
    }
}

/// Adds the placement test's next question to `step`, or its result if it is over.
fn placement_step(
    context: &StudyContext<'_>,
    asked: &Asked<'_>,
    mut step: ReviewStep,
    draw: impl Fn(&Question) -> Option<QuizQuestion>,
) -> Result<ReviewStep, Declined> {
    let learner = context.store.learner().map_err(store_error)?;
    if let Some(next) = next_placement(context.bank, &learner, asked) {
        let id = next.question.id.to_string();
        path::mark_placement_asked(context.store, &id, context.now_ms).map_err(store_error)?;
        step.question = draw(next.question);
        step.of = next.of;
        step.at_least = Some(next.at_least);
        return Ok(step);
    }
    let progress = load_progress(context)?;
    let short = Vec::from_iter(units().iter().filter(|unit| unit.is_short));
    let lessons = short.chunk_by(|one, next| one.lesson == next.lesson);
    let known = lessons.filter(|own| own.iter().all(|unit| progress.is_done(unit)));
    let done = short.iter().filter(|unit| progress.is_done(unit));
    let start = units().iter().find(|unit| !progress.is_done(unit));
    step.placed = Some(PlacementResult {
        known: known.map(|own| own[0].lesson).collect(),
        units: done.map(|unit| unit.title.as_str()).collect(),
        start: start.map(|it| PlacementStart {
            lesson: it.lesson,
            title: &it.title,
            href: it.href(),
        }),
    });
    Ok(step)
}

fn describe_question(asked: &DrawnQuestion<'_>) -> QuizQuestion {
    let view = asked.view();
    QuizQuestion {
        id: view.id,
        revision: view.revision,
        seed: view.seed,
        lesson: view.lesson,
        lesson_title: lesson_title(view.lesson),
        kind: view.kind,
        difficulty: view.difficulty,
        tags: view.tags,
        stem: view.stem,
        script: view.script,
        options: view.options,
        unit: view.unit,
        input: view.input,
        accepts: view.accepts,
    }
}

pub(super) fn reveal_hint(
    context: &StudyContext<'_>,
    request: &HintRequest,
) -> Result<SectionLinked<QuestionHint>, Declined> {
    let question = find_question(context.bank, &request.id)?;
    if question.is_exam {
        return Err(Declined::impossible("exam questions have no hints"));
    }
    let hint = DrawnQuestion::new(question, request.seed.into()).hint();
    Ok(with_section_link(QuestionHint { hint }, &question.anchor))
}

pub(super) fn grade_answer(
    context: &StudyContext<'_>,
    request: &GradeRequest,
) -> Result<SectionLinked<RecordedVerdict>, Declined> {
    let question = find_question(context.bank, &request.id)?;
    let asked = DrawnQuestion::new(question, request.seed.into());
    let circumstances = Circumstances {
        at_ms: context.now_ms,
        elapsed_ms: request.elapsed_ms.min(ELAPSED_MS_MAX),
        hints: request.hints.into(),
        confidence: None,
        exam: question.is_exam,
    };
    let Some(line) = &request.answer else {
        let recorded = save_and_explain_dont_know(context.store, &asked, &circumstances)?;
        return Ok(with_section_link(recorded, &question.anchor));
    };
    let input = asked.parse(line).map_err(Declined::impossible)?;
    let recorded =
        kvorum_quiz::grade_and_save_answer(context.store, &asked, &input, &circumstances)?;
    Ok(with_section_link(recorded, &question.anchor))
}

pub(super) fn record_self_assessment(
    context: &StudyContext<'_>,
    request: &RegradeRequest,
) -> Result<RegradeReply, Declined> {
    let (store, attempt) = (context.store, request.attempt);
    let saved = store.kept(attempt)?.ok_or(QuizError::NoAnswer)?;
    let question = find_question(context.bank, &saved.item)?;
    let Some(had) = &request.had else {
        kvorum_quiz::regrade_as_correct(store, attempt)?;
        return Ok(RegradeReply::Correct {
            attempt,
            right: true,
        });
    };
    let verdict = kvorum_quiz::save_self_assessment(
        store,
        &DrawnQuestion::new(question, saved.seed),
        attempt,
        had,
    )?;
    let linked = with_section_link(RecordedVerdict { attempt, verdict }, &question.anchor);
    Ok(RegradeReply::Assessed(Box::new(linked)))
}

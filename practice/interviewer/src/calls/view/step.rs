//! Describes what an interview waits for.

use serde::Serialize;

use super::{InterviewNamed, InterviewTopic, list_topics, name_phase};
use crate::cost::{EstimateQuestion, estimate_questions};
use crate::measure::OpenPrediction;
use crate::phase::Phase;
use crate::report::outline::ReportOutline;
use crate::report::{self, InterviewReport};
use crate::review::{self, PhaseReview};
use crate::session::{Session, Step};
use crate::{estimates, practice};

#[derive(Serialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
pub(super) enum InterviewStep {
    Wait,
    Ask(Box<AskingStep>),
    Design(DrawingStep),
    Mend {
        #[serde(flatten)]
        drawing: DrawingStep,
        twist: bool,
    },
    Run {
        say: &'static str,
        predictions: Vec<OpenPrediction>,
        checks: Vec<String>,
    },
    Mark {
        review: Option<Box<InterviewReview>>,
        /// Whether the last answer has just got its strong answer, whose points the candidate may want to tick.
        awaits_ticks: bool,
    },
    Over(Box<FinalStep>),
}

#[derive(Serialize)]
pub(super) struct AskingStep {
    say: String,
    topics: Vec<InterviewTopic>,
    #[serde(skip_serializing_if = "Option::is_none")]
    board: Option<InterviewBoardQuestion>,
    #[serde(skip_serializing_if = "Option::is_none")]
    puzzle: Option<InterviewPuzzle>,
    /// Whether the candidate chooses between moving on and asking more about the requirements.
    #[serde(skip_serializing_if = "Option::is_none")]
    closing: Option<bool>,
    /// Whether the interviewer reads back the request paths.
    #[serde(skip_serializing_if = "Option::is_none")]
    confirm: Option<bool>,
    #[serde(skip_serializing_if = "Option::is_none")]
    estimate: Option<InterviewEstimateForm>,
}

#[derive(Serialize)]
struct InterviewBoardQuestion {
    question: String,
    given: Vec<String>,
    options: Vec<OfferedOption>,
    wants_rate: bool,
}

#[derive(Serialize)]
struct OfferedOption {
    text: String,
    boxes: Vec<String>,
}

/// The open "Show me" puzzle, with the moves so far.
#[derive(Serialize)]
struct InterviewPuzzle {
    id: String,
    moves: Vec<String>,
}

#[derive(Serialize)]
struct InterviewEstimateForm {
    given: Vec<String>,
    fields: Vec<EstimateQuestion>,
}

#[derive(Serialize)]
pub(super) struct DrawingStep {
    say: &'static str,
    text: String,
    required: Vec<String>,
    titles: Vec<String>,
}

#[derive(Serialize)]
pub(super) struct InterviewReview {
    #[serde(flatten)]
    review: PhaseReview,
    /// Whether the phase had no answer, so that nothing can be ticked.
    unanswered: bool,
}

#[derive(Serialize)]
pub(super) struct FinalStep {
    report: PageReport,
    /// The path of the report, which only the server adds.
    #[serde(skip_serializing_if = "Option::is_none")]
    file: Option<String>,
}

#[derive(Serialize)]
struct PageReport {
    #[serde(flatten)]
    report: InterviewReport,
    /// These replace the reviews of the plain report.
    reviews: Vec<InterviewReview>,
    outline: ReportOutline,
    rubric: Vec<RubricDimension>,
    /// The design that the model answer describes.
    #[serde(skip_serializing_if = "Option::is_none")]
    reference: Option<String>,
    replay: InterviewNamed,
    markdown: String,
}

#[derive(Serialize)]
struct RubricDimension {
    id: &'static str,
    name: &'static str,
    levels: &'static [String],
}

pub(super) fn describe_step(session: &Session, now_ms: i64) -> InterviewStep {
    let drawing = |say| DrawingStep {
        say,
        text: session
            .transcript
            .design()
            .map_or_else(|| session.starting_design(), str::to_owned),
        required: session.stated_requirements(),
        titles: session.requirement_titles(),
    };
    match session.step(now_ms) {
        Step::Begin(_) => InterviewStep::Wait,
        Step::Ask(say) => InterviewStep::Ask(Box::new(describe_question(session, say))),
        Step::Design => InterviewStep::Design(drawing(
            "Draw your design, and talk me through it as you go. Later, I'll test it against every requirement.",
        )),
        Step::Mend => InterviewStep::Mend {
            drawing: drawing(session.revision_prompt()),
            twist: session.has_untested_twist(),
        },
        Step::Run => {
            let predictions = session.open_predictions();
            let say = match predictions.is_empty() {
                true => "Let's run your design.",
                false => "Before I run your design, tell me what you expect it to do.",
            };
            InterviewStep::Run {
                say,
                predictions,
                checks: session.stated_requirements(),
            }
        }
        Step::Mark(dimension) => InterviewStep::Mark {
            review: review::review_dimension(session, dimension)
                .map(|it| Box::new(describe_review(session, it))),
            awaits_ticks: practice::ends_with_strong_answer(session),
        },
        Step::Over => InterviewStep::Over(Box::new(describe_final_step(session))),
    }
}

fn describe_question(session: &Session, say: String) -> AskingStep {
    let board = session
        .open_board_question()
        .map(|it| InterviewBoardQuestion {
            question: it.question.clone(),
            given: it.given.clone(),
            options: Vec::from_iter(it.options.iter().map(|it| OfferedOption {
                text: it.text.clone(),
                boxes: it.boxes.clone(),
            })),
            wants_rate: it.rate.is_some(),
        });
    AskingStep {
        say,
        topics: list_topics(session.offered_topics()),
        board,
        puzzle: session.open_puzzle().map(|it| InterviewPuzzle {
            id: it.id,
            moves: it.moves,
        }),
        closing: session.is_clarifying().then_some(true),
        confirm: session.is_confirming_paths().then_some(true),
        estimate: session.wants_estimates().then(|| InterviewEstimateForm {
            given: estimates::describe_assumed_load(session.scenario),
            fields: estimate_questions(session.scenario),
        }),
    }
}

fn describe_review(session: &Session, review: PhaseReview) -> InterviewReview {
    let unanswered = !review::has_evidence_for_checklist(session, review.dimension);
    InterviewReview { review, unanswered }
}

fn describe_final_step(session: &Session) -> FinalStep {
    let mut report = report::build(session);
    let reviews = std::mem::take(&mut report.reviews).into_iter();
    let rubric = session.dimensions().map(|it| RubricDimension {
        id: &it.id,
        name: &it.name,
        levels: &it.levels,
    });
    let outline = report::outline::report_outline(session);
    FinalStep {
        file: None,
        report: PageReport {
            reviews: reviews.map(|it| describe_review(session, it)).collect(),
            outline,
            rubric: rubric.collect(),
            reference: session
                .can_reveal_answer(Phase::HighLevel)
                .then(|| crate::requirements::reference_design(session.scenario, 0)),
            replay: name_phase(report.replay),
            markdown: report::markdown(session),
            report,
        },
    }
}

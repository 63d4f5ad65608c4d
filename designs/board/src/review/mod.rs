//! Reviews a drawing as an interviewer would: the user confirms how it was read, and it reports the worst failures.
//!
//! ```text
//!   text, answers --> draft --> kinds, holders, replicas, paths, traffic, store, details --> design file --> goals --> findings --> report
//! ```
//!
//! The questions run no simulation. They read no notes, and an answer is the only confirmation. Their result is an
//! ordinary design file, whose `[review]` section records what is still assumed or unanswered, so the review depends on
//! that file alone.

mod details;
mod draft;
mod findings;
mod goals;
mod holders;
mod kinds;
mod literals;
mod paths;
mod records;
mod repairs;
mod replicas;
mod report;
mod rules;
mod shapes;
mod store;
mod subject;
mod text;
mod traffic;
mod values;

use kvorum_design::{ImportedDesign, SettingsByName};
use kvorum_estimator::Catalog;

use draft::ReviewDraft;
pub use records::*;
pub use report::{ReviewEvent, review_design};
pub use subject::UNANSWERED;
pub use text::ReportLine;

const DIAGRAM_QUESTION: &str = "Which diagram is the design?";
const KINDS_QUESTION: &str = "What are these boxes?";

/// Returns the questions about a drawing or a design file, and the import if it was a drawing.
///
/// # Errors
/// Returns a message if the text can't be read, or if an answer is invalid or answers nothing.
pub fn ask_about_design(
    text: &str,
    answers: &ReviewAnswers,
    catalog: &Catalog,
) -> Result<(ReviewQuestions, Option<ImportedDesign>), String> {
    let (mut draft, diagram) = ReviewDraft::open(text, answers, catalog)?;
    let problem = draft.ask_problem()?;
    let mut kinds = draft.ask_kinds()?;
    let stores = ask_about_stores(&mut draft)?;
    let paths = draft.ask_paths(&mut kinds)?;
    let waits = draft.ask_waits()?;
    let traffic = draft.ask_traffic()?;
    draft.apply_settings()?;
    let parts = draft.ask_parts()?;
    let asked = stores.iter().flat_map(|it| &it.fields).chain(&parts);
    let details = draft.ask_choices(&Vec::from_iter(asked))?;
    draft.reject_other_answers()?;
    // An answer affects only the questions after it.
    let mut questions = vec![
        question("diagram", DIAGRAM_QUESTION, diagram),
        question("problem", "Which problem does it solve?", problem),
        question("kinds", KINDS_QUESTION, kinds),
    ];
    questions.extend(stores);
    questions.extend([
        question("paths", "Is this the path of each operation?", paths),
        question("waits", "What do the dashed arrows mean?", waits),
        question("traffic", "How much traffic and data?", traffic),
        question("parts", "Which parts does the store have?", parts),
        question(
            "details",
            "These details can change a verdict. Are they right?",
            details,
        ),
    ]);
    let fields = questions.iter().flat_map(|it| &it.fields);
    let missing = Vec::from_iter(
        fields
            .filter(|it| it.is_missing())
            .map(|it| it.name.as_str()),
    );
    if !missing.is_empty() {
        draft
            .document
            .drawing
            .review
            .set(UNANSWERED, missing.join(", "));
    }
    Ok(finish(draft, questions))
}

/// Returns the questions about a drawing that is imported into an interview, which has its own problem and traffic.
pub(crate) fn ask_about_import(
    text: &str,
    answers: &ReviewAnswers,
    catalog: &Catalog,
) -> Result<(ReviewQuestions, Option<ImportedDesign>), String> {
    let (mut draft, diagram) = ReviewDraft::open(text, answers, catalog)?;
    let mut questions = vec![
        question("diagram", DIAGRAM_QUESTION, diagram),
        question("kinds", KINDS_QUESTION, draft.ask_kinds()?),
    ];
    questions.extend(ask_about_stores(&mut draft)?);
    draft.document.drawing.review.clear();
    Ok(finish(draft, questions))
}

fn question(id: &'static str, text: &'static str, fields: Vec<AnswerField>) -> DrawingQuestion {
    DrawingQuestion { id, text, fields }
}

fn ask_about_stores(draft: &mut ReviewDraft<'_>) -> Result<[DrawingQuestion; 4], String> {
    let values = draft.ask_values()?;
    let replicas = draft.ask_replicas()?;
    Ok([
        question("values", "Which boxes store the values?", values),
        question(
            "replication",
            "How does the store replicate?",
            replicas.architectures,
        ),
        question(
            "copies",
            "How many copies of each key does it keep (N)?",
            replicas.copies,
        ),
        question(
            "quorums",
            "How many replicas does a request wait for?",
            replicas.quorums,
        ),
    ])
}

fn finish(
    draft: ReviewDraft<'_>,
    mut questions: Vec<DrawingQuestion>,
) -> (ReviewQuestions, Option<ImportedDesign>) {
    questions.retain(|it| !it.fields.is_empty());
    let asked = ReviewQuestions {
        questions,
        obstacle: draft.subject().err(),
        design: draft.document.to_toml(),
    };
    (asked, draft.imported)
}

//! What a review asks and reports. The types of the page, Python and Java are generated from these, so their names,
//! fields and comments are public.

use kvorum_design::WrittenSettings;
use kvorum_design_check::{ClaimVerdict, CounterexampleStep};
use serde::Serialize;

/// The questions about a drawing, and the design that the answers so far give.
#[derive(Clone, Debug, Serialize)]
pub struct ReviewQuestions {
    /// The questions, in order. An answer can change the questions after it.
    pub questions: Vec<DrawingQuestion>,
    /// The design file, with the given and the suggested answers applied.
    pub design: String,
    /// Why that design can't run yet, if it can't.
    pub obstacle: Option<String>,
}

/// One question about a drawing.
#[derive(Clone, Debug, Serialize)]
pub struct DrawingQuestion {
    /// `diagram`, `problem`, `kinds`, `values`, `replication`, `copies`, `quorums`, `paths`, `waits`, `traffic`, `parts` or `details`.
    pub id: &'static str,
    /// The question.
    pub text: &'static str,
    /// The values that answer it.
    pub fields: Vec<AnswerField>,
}

/// One value that a question asks for.
#[derive(Clone, Debug, Serialize)]
pub struct AnswerField {
    /// The answer's name, such as `problem`, `values`, `rate`, `path.get`, `part.write-ahead-log` or `db.write`.
    pub name: String,
    /// What the value means.
    pub label: String,
    /// The given answer, or else the suggested one, or else empty. A path and `values` are lists of box IDs with commas.
    pub value: String,
    /// That answer in words.
    pub text: String,
    /// Whether an answer or a design file gave the value. A drawing only suggests one.
    pub is_stated: bool,
    /// Whether the review checks nothing until this value is stated.
    pub is_required: bool,
    /// The drawing's labels that state the value. If they disagree, nothing is suggested.
    pub quotes: Vec<String>,
    /// The possible answers. For traffic these are only offers, and for a path they are the boxes.
    pub choices: Vec<AnswerChoice>,
}

/// One possible answer.
#[derive(Clone, Debug, Serialize)]
pub struct AnswerChoice {
    /// The text to answer with.
    pub value: String,
    /// What it means.
    pub label: String,
}

/// The review of a design.
#[derive(Clone, Debug, Serialize)]
pub struct DesignReview {
    /// The outcome, in a sentence.
    pub headline: String,
    /// At most three findings, with the worst first.
    pub findings: Vec<ReviewFinding>,
    /// What the runs leave out, and the questions that this design raises.
    pub warnings: Vec<String>,
    /// The verdict on each requirement.
    pub checks: Vec<ReviewCheck>,
    /// Sentences about the first limit and the bill, or about what has to be confirmed first.
    pub capacity: Vec<String>,
    /// The paths and values that the results rest on.
    pub values: Vec<ReviewValue>,
    /// The design file that was reviewed, with the answers applied.
    pub design: String,
    /// The whole review, as text.
    pub description: String,
    /// The questions that an interviewer asks about any design for this problem.
    pub standard_questions: Vec<String>,
    /// Whether the required answers, the kinds, the rate and the data are confirmed. A design file confirms them.
    pub is_confirmed: bool,
}

/// A way in which a design fails.
#[derive(Clone, Debug, Serialize)]
pub struct ReviewFinding {
    /// What goes wrong. If that rests on an assumption, the text says so.
    pub text: String,
    /// The assumption, as a clause that follows "if".
    pub assumption: Option<String>,
    /// The requirement that fails.
    pub claim: String,
    /// Why it fails.
    pub why: String,
    /// The replay's steps. A load run has none.
    pub steps: Vec<CounterexampleStep>,
    /// The scenario script that replays what the store did.
    pub script: Option<String>,
    /// The design file whose load run shows the failure, if a load run found it.
    pub load_design: Option<String>,
    /// What to change, and how far that was verified.
    pub fix: String,
    /// The design file with that change, if Kvorum can make it.
    pub fixed_design: Option<String>,
    /// What an interviewer would ask.
    pub question: String,
}

/// The verdict on one requirement of a review.
#[derive(Clone, Debug, Serialize)]
pub struct ReviewCheck {
    /// The requirement.
    pub claim: String,
    /// Whether it holds, fails or is unknown, with the review's stated and assumed values.
    pub verdict: ClaimVerdict,
    /// The assumption that decides the verdict, as a clause that follows "if".
    pub assumption: Option<String>,
    /// The extent of the search, the cause of the failure, or the reason why the verdict is unknown.
    pub summary: String,
}

/// A value that a review uses.
#[derive(Clone, Debug, Serialize)]
pub struct ReviewValue {
    /// The ID of the box that has the value, if a box does.
    pub box_id: Option<String>,
    /// What the value is about, such as the traffic or a box's name.
    pub subject: String,
    /// The value, in words.
    pub text: String,
    /// Whether an answer or a design file gave the value. Otherwise, it is assumed.
    pub is_stated: bool,
}

/// The answers by the names of their fields. Any setting of a box is an answer too, as in `db.nodes`.
pub type ReviewAnswers = WrittenSettings;

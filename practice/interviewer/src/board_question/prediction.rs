//! Chooses the predictions for a deep dive and for a design's first run. Each has exactly one right answer.

use std::cmp::Reverse;

use super::experiment::build_question;
use super::subject::QuestionSubject;
use super::template::TEMPLATES;
use super::{BoardQuestion, asked_questions};
use crate::cause::NamedCause;
use crate::measure::{CheckedPrediction, OpenPrediction, PosedPrediction};
use crate::session::Session;
use crate::transcript::Event;

/// The most predictions before the run of a drill. A whole interview has one, because its deep dives have more.
const DRILL_PREDICTIONS_MAX: usize = 3;

/// Builds the question from the first template with this ID that suits the design.
fn build_prediction(subject: &QuestionSubject, id: &str) -> Option<BoardQuestion> {
    let mut templates = TEMPLATES.prediction.iter().filter(|it| it.id == id);
    templates.find_map(|template| {
        let mut boxes = subject.used_boxes().into_iter();
        let index = boxes.find(|&it| subject.matches(it, &template.when))?;
        build_question(subject, template, index)
            .filter(|it| it.options.iter().filter(|it| it.is_right).count() == 1)
    })
}

/// Lists the worst outcome first.
fn pose(mut question: BoardQuestion) -> Option<PosedPrediction> {
    question.options.reverse();
    Some(PosedPrediction {
        actual: question.options.iter().position(|it| it.is_right)?,
        why: question.explain_answer(),
        script: question.run.map(|it| it.script).unwrap_or_default(),
        open: OpenPrediction {
            id: question.id,
            question: [question.given, vec![question.question]].concat().join(" "),
            options: question.options.into_iter().map(|it| it.text).collect(),
        },
    })
}

/// Builds the predictions for the latest design, and gets their answers from runs.
pub(crate) fn build_predictions(session: &Session) -> Vec<PosedPrediction> {
    let Some(mut subject) = QuestionSubject::new(session) else {
        return Vec::new();
    };
    subject.finds_causes = false;
    let templates = TEMPLATES.prediction.iter();
    let mut ids = Vec::from_iter(
        templates
            .filter(|it| !it.is_deep_dive_only)
            .map(|it| &it.id),
    );
    ids.dedup();
    ids.retain(|it| !session.has_predicted(it));
    // The first questions are the easiest, so they are the first to wait for another attempt.
    ids.sort_by_key(|it| Reverse(session.recency(it)));
    let limit = match session.is_drill() {
        true => DRILL_PREDICTIONS_MAX,
        false => 1,
    };
    let built = ids.into_iter().rev();
    let built = built.filter_map(|id| pose(build_prediction(&subject, id)?));
    let mut chosen = Vec::from_iter(built.take(limit));
    chosen.reverse();
    chosen
}

/// Returns the choice in the design that rules out the candidate's prediction.
pub(crate) fn find_prediction_cause(
    session: &Session,
    wrong: &CheckedPrediction<'_>,
) -> Option<NamedCause> {
    let open = &wrong.posed.open;
    // An earlier release may have posed the question with other options.
    let given = open.options.get(wrong.given?)?;
    let options = build_prediction(&QuestionSubject::new(session)?, &open.id)?.options;
    options.into_iter().find(|it| it.text == *given)?.cause
}

impl Session {
    fn has_predicted(&self, id: &str) -> bool {
        let mut asked = asked_questions(&self.transcript).into_iter();
        asked.any(|it| it.question.id == id)
    }

    /// Asks the first of these predictions that suits the design, or records that none does.
    pub(crate) fn ask_for_prediction(&mut self, now_ms: i64, ids: &[String]) {
        let mut ids = Vec::from_iter(ids.iter().filter(|it| !self.has_predicted(it)));
        ids.sort_by_key(|it| self.recency(it));
        let subject = QuestionSubject::new(self);
        match subject.and_then(|it| ids.iter().find_map(|id| build_prediction(&it, id))) {
            Some(question) => self.ask_board_question(now_ms, &question),
            None => drop(self.record_event(now_ms, Event::NoBoardQuestion)),
        }
    }
}

//! The questions about a design, for an interviewer who is an assistant.

use crate::actions::InterviewRefusal;
use crate::condition::{ConditionalQuestion, QuestionContext};
use crate::deep_dive::DEEP_DIVES;
use crate::follow_up::possible_follow_ups;
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;

/// A question in an interviewer's guide.
#[derive(Clone, Debug)]
pub struct GuideQuestion {
    /// The question.
    pub say: String,
    /// A strong answer.
    pub strong: &'static str,
}

fn scenario_deep_dives(session: &Session) -> impl Iterator<Item = &'static ConditionalQuestion> {
    let all = match session.scenario.designs_store() {
        true => &DEEP_DIVES.part,
        false => &DEEP_DIVES.boxes,
    };
    all.iter()
        .filter(|it| it.from <= session.level && it.when.suit_scenario(session))
}

/// Returns the questions that fit the design in `text` and the latest run, in groups with a title. The most important
/// ones of a group come first.
///
/// # Errors
/// Fails if the design is invalid, or if the candidate hasn't begun it.
pub fn fitting_questions(
    session: &Session,
    text: &str,
) -> Result<Vec<(String, Vec<GuideQuestion>)>, InterviewRefusal> {
    session.parse_drawn_design(text)?;
    let mut preview = session.clone();
    let text = text.to_owned();
    preview.record_event(0, Event::Designed { text });
    let context = QuestionContext::new(&preview);
    let question = |say: &String, strong: &'static String| GuideQuestion {
        say: say.clone(),
        strong,
    };
    let titles = ["what they drew", "what they left out", "any design"];
    let mut groups = Vec::from(titles.map(|it| (format!("Deep dives: {it}"), Vec::new())));
    for it in scenario_deep_dives(&preview).filter(|it| it.when.hold(&context)) {
        let group = match (it.when.has.is_empty(), it.when.lacks.is_empty()) {
            (false, true) => 0,
            (_, false) => 1,
            (true, true) => 2,
        };
        groups[group].1.push(question(&it.say, &it.strong));
    }
    for phase in Phase::ALL.into_iter().filter(|&it| it >= Phase::HighLevel) {
        let follow_ups = possible_follow_ups(session.scenario, phase, session.level, &context);
        // A question about a finding has a blank that only the scripted interviewer fills in.
        let fixed = follow_ups.into_iter().filter(|it| !it.is_about_finding());
        groups.push((
            format!("Follow-ups: {}", phase.title()),
            Vec::from_iter(fixed.map(|it| question(&it.say, &it.strong))),
        ));
    }
    groups.retain(|(_, questions)| !questions.is_empty());
    Ok(groups)
}

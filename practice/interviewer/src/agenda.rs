//! The interview's spoken prompts, from `agenda.toml`. Each has several wordings, and the candidate's board chooses one.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

use crate::board_question::PREPARING;
use crate::condition::{ConditionalQuestion, Conditions, QuestionContext};
use crate::deep_dive::DEEP_DIVES;
use crate::model_answer::{self, worked_branch};
use crate::phase::{Length, Level, Phase};
use crate::probe;
use crate::scenario::{self, PerScenario, Scenario};
use crate::session::Session;
use crate::talk;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;
use crate::worked::WorkedInterview;

/// The scenario whose worked interview has the beats.
const WORKED_SCENARIO: &str = "kv";
/// As a strong answer, this stands for the scenario's model answer for the phase.
const PHASE_ANSWER: &str = "{phase}";
/// As a strong answer, this stands for the requirement that decides the design.
const DECIDING: &str = "{deciding}";
/// The follow-ups that a drill adds to its phase.
const DRILL_FOLLOW_UPS: usize = 2;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct AgendaFile {
    questions_min: BTreeMap<Phase, usize>,
    prompt: Vec<AgendaPrompt>,
    /// The question about a store that is only a product's name.
    pub(crate) inside: ConditionalQuestion,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct AgendaPrompt {
    phase: Phase,
    ask: Vec<PromptWording>,
}

/// One way to put a prompt. The first one whose conditions hold is asked.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct PromptWording {
    when: Conditions,
    /// The position of one of the phase's main questions, from 1. It takes the place of `say`.
    main: Option<usize>,
    pub(crate) say: String,
    strong: String,
    /// The beats that take the place of `strong`. Of several, the one on the scenario's branch is used.
    beats: Vec<String>,
}

/// The strong answer to a prompt.
pub(crate) struct PromptAnswer {
    pub(crate) text: String,
    /// The phase, if this is its whole model answer.
    pub(crate) phase: Option<Phase>,
}

pub(crate) static AGENDA: LazyLock<AgendaFile> =
    LazyLock::new(|| crate::data::parse_shared_file("agenda.toml"));

impl PromptWording {
    fn text(&'static self, scenario: &Scenario, phase: Phase) -> &'static str {
        let mut main = probe::main_questions(talk::for_scenario(scenario), phase);
        let main = self.main.and_then(|number| main.nth(number - 1));
        main.map_or(&self.say, |it| &it.say)
    }

    fn answer(&self, scenario: &Scenario, phase: Phase) -> Option<PromptAnswer> {
        static WORKED: LazyLock<WorkedInterview> = LazyLock::new(|| {
            let worked = scenario::find(WORKED_SCENARIO).map(WorkedInterview::for_scenario);
            worked.and_then(Result::ok).unwrap_or_default()
        });
        let branch = worked_branch(scenario);
        let beats = WORKED.beats.iter().filter(|it| self.beats.contains(&it.id));
        let closest = beats.clone().min_by_key(|it| it.branch != branch);
        let worked = closest.map(|closest| {
            let own = beats.filter(|it| it.branch == closest.branch);
            Vec::from_iter(own.map(|it| it.strong.as_str())).join(" ")
        });
        let text = match (&worked, &*self.strong) {
            (Some(worked), _) => worked,
            (None, "") => return None,
            (None, PHASE_ANSWER) => &model_answer::for_phase(scenario, phase).answer,
            (None, DECIDING) => &scenario.deciding,
            (None, _) => &self.strong,
        };
        Some(PromptAnswer {
            text: text.clone(),
            phase: (self.strong == PHASE_ANSWER).then_some(phase),
        })
    }
}

/// Returns the strong answer to a prompt of the agenda or of a deep dive's topic.
pub(crate) fn find_answer(scenario: &Scenario, say: &str) -> Option<&'static PromptAnswer> {
    static ANSWERS: PerScenario<BTreeMap<&str, PromptAnswer>> = PerScenario::new();
    let list = || {
        let spoken = AGENDA.prompt.iter().map(|it| (it.phase, &it.ask));
        let deep = DEEP_DIVES.topics.iter();
        let deep = deep.flat_map(|it| [&it.explain, &it.cost].map(|it| (Phase::DeepDive, it)));
        let mut answers = BTreeMap::new();
        for (phase, wordings) in spoken.chain(deep) {
            for wording in wordings.iter().filter(|it| it.when.suit_id(scenario)) {
                if let Some(answer) = wording.answer(scenario, phase) {
                    let text = wording.text(scenario, phase);
                    answers.entry(text).or_insert(answer);
                }
            }
        }
        answers
    };
    ANSWERS.get_or_init(scenario, list).get(say)
}

impl Session {
    /// Returns the wording that suits the board, unless any of them has been asked.
    pub(crate) fn choose_wording(
        &self,
        wordings: &'static [PromptWording],
        phase: Phase,
    ) -> Option<&'static str> {
        let text = |it: &'static PromptWording| it.text(self.scenario, phase);
        let is_open = !wordings.iter().any(|it| self.has_asked(text(it)));
        let context = is_open.then(|| QuestionContext::new(self))?;
        wordings.iter().find(|it| it.when.hold(&context)).map(text)
    }

    pub(crate) fn has_asked(&self, say: &str) -> bool {
        probe::was_asked(&self.transcript, say)
    }

    /// Returns the next prompt that the agenda has for `phase`.
    pub(crate) fn next_agenda_prompt(&self, phase: Phase) -> Option<&'static str> {
        let mut prompts = AGENDA.prompt.iter().filter(|it| it.phase == phase);
        prompts.find_map(|it| self.choose_wording(&it.ask, phase))
    }

    /// Returns the next spoken question. Only the follow-ups that fill a phase depend on its clock in practice mode.
    pub(crate) fn next_prompt(&self, phase: Phase, has_time: bool) -> Option<String> {
        if !has_time && !crate::practice::is_practice(self) {
            return None;
        }
        let decision = || self.due_decision(phase).map(|_| PREPARING);
        (self.next_agenda_prompt(phase).or_else(decision))
            .map(str::to_owned)
            .or_else(|| self.next_deep_dive_prompt(phase))
            .or_else(|| has_time.then(|| self.next_filling_question(phase))?)
    }

    fn next_filling_question(&self, phase: Phase) -> Option<String> {
        let more = match self.length {
            Length::Drill(_) => DRILL_FOLLOW_UPS,
            Length::Minutes60 => 1,
            Length::Minutes45 => 0,
        };
        let wanted = AGENDA.questions_min.get(&phase)? + more;
        let goes_deeper = matches!(phase, Phase::DeepDive | Phase::Failures);
        let wanted = wanted + usize::from(goes_deeper && self.level == Level::Staff);
        let start = self.transcript.entries.len() - self.transcript.current_phase_entries().len();
        if self.questions_since(start).count() >= wanted {
            return None;
        }
        // A prompt of the agenda stands for the phase's first main question, in whichever wording.
        let has_opened = AGENDA.prompt.iter().any(|it| it.phase == phase);
        let mut main = probe::main_questions(self.talk, phase).skip(usize::from(has_opened));
        probe::next_follow_up(self, phase).or_else(|| {
            let next = main.find(|it| it.from <= self.level && !self.has_asked(&it.say));
            next.map(|it| it.say.clone())
        })
    }

    /// Returns the scripted questions from the entry at `start` on, apart from twists and readings of the paths.
    pub(crate) fn questions_since(&self, start: usize) -> impl Iterator<Item = &str> {
        let lines = self.transcript.events().zip(self.transcript.line_roles());
        lines.skip(start).filter_map(|line| match line {
            (_, Some(LineRole::Twist | LineRole::ReadsPaths)) => None,
            (Event::Asked { say }, _) => Some(say.as_str()),
            _ => None,
        })
    }

    /// Returns whether the open question is one of those in which the candidate clarifies the requirements.
    pub(crate) fn is_clarifying(&self) -> bool {
        self.transcript.phase() == Some(Phase::Requirements) && self.unanswered_question().is_some()
    }
}

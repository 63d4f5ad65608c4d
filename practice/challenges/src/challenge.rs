//! What the page and the terminal can do with a challenge of either track.

use kvorum::script::nearest;
use kvorum_design::DesignDrawing;
use kvorum_design_check::CheckEffort;
use kvorum_quiz::challenges::{StoreBranch, branch_of, current_id};
use kvorum_quiz::design_challenges::{ChallengeOutline, challenge_outlines};
use serde::Serialize;

use crate::progress::ChallengeProgress;
use crate::store::StoreChallenge;
use crate::store::answer::AnswerEdit;
use crate::store::design::StoreDesign;
use crate::store::exchange::{ChallengeReply, PendingQuestion};
use crate::system::SystemChallenge;
use crate::system::offer::ChallengeOffer;
use crate::verdict::ChallengeVerdict;

/// The maximum length of a design's boxes and arrows as a file, in characters. The progress database stores it whole.
pub const DESIGN_CHARS_MAX: usize = 3000;
/// The number of hints in a challenge. The last one gives the answer.
pub const HINT_COUNT: usize = 3;
const EDIT_INSTEAD: &str =
    "This challenge is about the boxes around the store, so edit the design instead.";

/// A challenge as one learner meets it.
#[derive(Clone, Debug)]
pub struct DesignChallenge {
    pub outline: &'static ChallengeOutline,
    /// 0 the first time, and from 1 for the reviews.
    pub round: u32,
    /// What has happened to the product.
    pub story: String,
    /// The sentence to say in an interview.
    pub say: String,
    /// The boxes and settings of a system challenge. The main challenges allow every part.
    pub offer: ChallengeOffer,
    pub(crate) subject: Subject,
}

#[derive(Clone, Debug)]
pub(crate) enum Subject {
    Store(Box<StoreChallenge>),
    System(Box<SystemChallenge>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum DesignOrigin {
    /// The challenge's starting design.
    Start,
    /// The learner's design that has already passed this challenge.
    Solved,
    /// The learner's design whose provisional pass the search has refuted.
    Refuted,
}

/// The design that a challenge opens with.
#[derive(Clone, Debug, Serialize)]
pub struct OpeningDesign {
    pub text: String,
    pub origin: DesignOrigin,
    /// What the learner has to know about it, such as why its pass was withdrawn.
    pub changes: Vec<String>,
}

/// A goal before any run.
#[derive(Clone, Debug, Serialize)]
pub struct ListedGoal {
    pub id: String,
    pub text: String,
    pub is_new: bool,
}

/// Where a hint is shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HintStyle {
    Page,
    Terminal,
}

impl HintStyle {
    pub(crate) fn run_it(self) -> String {
        match self {
            Self::Page => "Your design needs nothing more. Run it.",
            Self::Terminal => "Your design needs nothing more. Run `kvorum challenge check`.",
        }
        .to_owned()
    }

    pub(crate) fn start_over(self) -> String {
        match self {
            Self::Page => "Start over, or show a solution.",
            Self::Terminal => {
                "Run `kvorum challenge reset` to start over, or `kvorum challenge solution`."
            }
        }
        .to_owned()
    }
}

/// Finds a challenge in the course's list, or returns advice.
pub fn find_outline(id: &str) -> Result<&'static ChallengeOutline, String> {
    let all = challenge_outlines();
    all.iter()
        .find(|it| it.id == current_id(id))
        .ok_or_else(|| {
            let advice = match nearest(id, all.iter().map(|it| it.id.as_str())) {
                Some(similar) => format!("did you mean '{similar}'?"),
                None => format!("the first one is '{}'", all[0].id),
            };
            format!("there is no challenge {id:?}; {advice}")
        })
}

impl DesignChallenge {
    /// Loads a challenge for a learner who has built nothing yet.
    pub fn load(id: &str, round: u32) -> Result<Self, String> {
        ChallengeProgress::default().challenge(id, round)
    }

    pub(crate) fn new(outline: &'static ChallengeOutline, round: u32, subject: Subject) -> Self {
        let (story, say, offer) = match &subject {
            Subject::Store(it) => (
                it.stage.story.clone(),
                it.stage.say.clone(),
                ChallengeOffer::default(),
            ),
            Subject::System(it) => (it.story.clone(), it.say.clone(), it.offer.clone()),
        };
        Self {
            outline,
            round,
            story,
            say,
            offer,
            subject,
        }
    }

    pub(crate) fn store(&self) -> Option<&StoreChallenge> {
        match &self.subject {
            Subject::Store(it) => Some(it),
            Subject::System(_) => None,
        }
    }

    #[must_use]
    pub fn branch(&self) -> Option<StoreBranch> {
        branch_of(&self.outline.id)
    }

    /// Returns the ID of the box that a main challenge is about.
    #[must_use]
    pub fn store_id(&self, text: &str) -> Option<String> {
        Some(
            StoreDesign::parse(text, &self.store()?.stage.id)
                .ok()?
                .id()
                .to_owned(),
        )
    }

    #[must_use]
    pub fn ask(&self) -> String {
        let own = self.store().map(|it| it.stage.ask.as_deref());
        own.map_or("What would you change?", |it| {
            it.unwrap_or("What would you add?")
        })
        .to_owned()
    }

    /// Returns the sentences about a main challenge's failed try, which say where the next answer starts.
    #[must_use]
    pub fn next_try_note(&self) -> Option<String> {
        let name = self.store()?.stage.store_name();
        Some(format!(
            "Your next answer starts from {name}. It replaces this try, unless the fix needs both."
        ))
    }

    /// Says why the design that passed this challenge in a release fails now, if it does.
    #[must_use]
    pub fn explain_outdated_pass(&self, opening: &OpeningDesign) -> Option<String> {
        let store = self
            .store()
            .filter(|_| opening.origin == DesignOrigin::Solved)?;
        store.explain_outdated_pass(&opening.text)
    }

    /// Returns the requirements that this branch has given up.
    #[must_use]
    pub fn given_up(&self) -> Vec<String> {
        self.store()
            .map(StoreChallenge::given_up)
            .unwrap_or_default()
    }

    /// Returns the goals in the order of a verdict, which starts with the new ones.
    #[must_use]
    pub fn goals(&self) -> Vec<ListedGoal> {
        match &self.subject {
            Subject::Store(store) => Vec::from_iter(store.goals().iter().map(|it| ListedGoal {
                id: it.id.clone(),
                text: it.text.clone(),
                is_new: store.stage.goals.contains(&it.id),
            })),
            Subject::System(it) => {
                Vec::from_iter(it.goal_texts().into_iter().map(|text| ListedGoal {
                    id: text.clone(),
                    text,
                    is_new: true,
                }))
            }
        }
    }

    #[must_use]
    pub fn goal_texts(&self) -> Vec<String> {
        self.goals().into_iter().map(|it| it.text).collect()
    }

    /// Returns the design before the learner's answer.
    #[must_use]
    pub fn opening(&self) -> OpeningDesign {
        OpeningDesign {
            text: match &self.subject {
                Subject::Store(it) => it.opening_text(),
                Subject::System(it) => it.with_workload(&it.start).to_toml(),
            },
            origin: DesignOrigin::Start,
            changes: Vec::new(),
        }
    }

    /// Returns the design whose pass the search has withdrawn, if that is the one to continue.
    #[must_use]
    pub fn refuted_opening(&self) -> Option<OpeningDesign> {
        self.store()?.refuted_opening()
    }

    /// Replies to the learner's words about the design in `text`. `pending` is that of the previous reply.
    #[must_use]
    pub fn reply(
        &self,
        text: &str,
        words: &str,
        pending: Option<&PendingQuestion>,
    ) -> ChallengeReply {
        match self.store() {
            Some(it) => it.reply(text, words, pending),
            None => AnswerEdit::declined(text, EDIT_INSTEAD).into(),
        }
    }

    /// Returns the course's own answer, and the design that it makes. A system challenge keeps the one in `text`.
    #[must_use]
    pub fn model_answer(&self, text: &str) -> (String, AnswerEdit) {
        match self.store() {
            Some(it) => it.model_answer(),
            None => (String::new(), AnswerEdit::declined(text, EDIT_INSTEAD)),
        }
    }

    /// Returns the sentences that say how a main challenge's design differs from the one that it opens with.
    #[must_use]
    pub fn changes(&self, text: &str) -> Vec<String> {
        self.store().map(|it| it.changes(text)).unwrap_or_default()
    }

    /// Returns the hints for the design in `text`. Each reveals more than the one before.
    #[must_use]
    pub fn hints(&self, text: &str, style: HintStyle) -> Vec<String> {
        match &self.subject {
            Subject::Store(it) => it.hints(text, style).into(),
            Subject::System(it) => it.hints(text, style).into(),
        }
    }

    #[must_use]
    pub fn solution(&self) -> String {
        match &self.subject {
            Subject::Store(it) => it.solution(),
            Subject::System(it) => it.with_workload(&it.solutions[0].drawing).to_toml(),
        }
    }

    /// Returns the hints for the design that the challenge opens with. A main challenge needs no run for them.
    #[must_use]
    pub fn opening_hints(&self) -> [String; HINT_COUNT] {
        match &self.subject {
            Subject::Store(it) => it.written_hints(HintStyle::Page),
            Subject::System(it) => it.hints(&self.opening().text, HintStyle::Page),
        }
    }

    /// Judges the text of a design file. Only the runs decide, so any design that meets every goal passes.
    #[must_use]
    pub fn judge(&self, text: &str) -> ChallengeVerdict {
        self.judge_with(text, &CheckEffort::default())
    }

    #[must_use]
    pub fn judge_with(&self, text: &str, effort: &CheckEffort) -> ChallengeVerdict {
        match &self.subject {
            Subject::Store(it) => it.judge(text, effort),
            Subject::System(it) => it.try_judge(text, effort),
        }
        .unwrap_or_else(ChallengeVerdict::from_problems)
    }

    /// Judges a store by its stories alone, for a learner who is waiting. A system challenge gets its full verdict.
    #[must_use]
    pub fn judge_without_search(&self, text: &str) -> ChallengeVerdict {
        match &self.subject {
            Subject::Store(_) => self.judge_with(text, &CheckEffort::WithoutRandomRuns),
            Subject::System(_) => self.judge(text),
        }
    }
}

/// Returns the part of a design that the learner owns.
pub(crate) fn without_workload(design: &DesignDrawing) -> DesignDrawing {
    DesignDrawing {
        version: design.version,
        boxes: design.boxes.clone(),
        arrows: design.arrows.clone(),
        tables: design.tables.clone(),
        regions: design.regions.clone(),
        ..DesignDrawing::default()
    }
}

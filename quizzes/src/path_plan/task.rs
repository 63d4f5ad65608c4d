//! One task of the plan, with its description, its time, its command and its page.

use crate::cards::{ANSWER_SECONDS, Branch};
use crate::design_challenges::{ChallengeOutline, challenge_outlines};
use crate::drills;
use crate::exercise::PROJECT_COMMAND;
use crate::lesson::{STAFF_CHAPTER, STAFF_CHAPTER_TITLE};
use crate::path::{Unit, units};
use crate::plan::{Offer, ShortReading};
use crate::plan_options::PlanLevel;
use crate::screen_text::count_with_noun;
use crate::syllabus::DeepDive;

/// The time for a challenge outside the path, in minutes.
pub const CHALLENGE_MINUTES: u32 = 8;
pub(super) const MOCK_MINUTES: u32 = 45;
/// The time for a timed coding round, in minutes.
pub const SITTING_MINUTES: u32 = 45;
const INTERVIEW_DRILL_MINUTES: u32 = 10;
/// The time to read the cheat sheet or a model answer, in minutes.
const SUMMARY_MINUTES: u32 = 5;
const STAFF_CHAPTER_MINUTES: u32 = 20;
const STAFF_CHAPTER_PAGE: &str = "11-staff-follow-ups";
/// The number of questions in a round of practice or in the exam.
const ROUND_QUESTIONS: u32 = 8;

/// The phases that the interview drills practice, in order, each with its description.
pub(super) const INTERVIEW_DRILLS: [(&str, &str); 5] = [
    ("requirements", "clarifying the requirements"),
    ("high-level", "the high-level design"),
    ("estimation", "estimating the load"),
    ("failures", "handling failures"),
    ("deep-dive", "a deep dive"),
];

pub(super) const REVIEW_ID: &str = "review";
pub(super) const CARDS_ID: &str = "cards";
pub(super) const RUN_THROUGH_ID: &str = "run-through";
pub(super) const DRAWING_ID: &str = "drawing";
pub(super) const MOCK_ID: &str = "mock";
pub(super) const EXAM_ID: &str = "exam";

/// What a task asks the learner to do.
#[derive(Clone, Copy, Debug)]
pub enum Activity {
    /// Answer the questions that are due.
    Review,
    /// Answer the cards that are due.
    Cards,
    /// Answer the core cards of the finished units, in the interview's order.
    RunThrough,
    /// Draw the store from memory.
    Drawing,
    /// Play a unit of the path.
    Unit(&'static Unit),
    /// Do a full mock interview.
    Mock,
    /// Drill one phase of the interview.
    InterviewDrill,
    /// Read a summary, a model answer or the staff chapter.
    Reading(ShortReading),
    /// Read a deep dive.
    DeepDive,
    /// Pass a challenge outside the path.
    Challenge(&'static ChallengeOutline),
    /// Do a timed coding round, in one piece.
    Sitting,
    /// Work on a coding exercise, a bug hunt or a project stage.
    Exercise,
    /// Answer the questions that are reserved for the exam.
    Exam,
    /// Answer new questions.
    Practice,
}

impl Activity {
    /// Returns the name that JSON reports use.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Review => "review",
            Self::Cards => "speaking",
            Self::RunThrough => "run_through",
            Self::Drawing => "drawing",
            Self::Unit(_) => "unit",
            Self::Mock => "interview",
            Self::InterviewDrill => "drill",
            Self::Reading(ShortReading::Overview) => "overview",
            Self::Reading(ShortReading::CourseSheet | ShortReading::LessonSheet(_)) => "sheet",
            Self::Reading(ShortReading::Essentials(_)) => "essentials",
            Self::Reading(ShortReading::ModelAnswer(_)) => "model_answer",
            Self::DeepDive => "deep_dive",
            Self::Challenge(_) => "challenge",
            Self::Sitting => "coding_round",
            Self::Exercise => "exercise",
            Self::Exam => "exam",
            Self::Practice => "questions",
        }
    }
}

/// How far the learner is with one of today's tasks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskStatus {
    /// It is still to be done.
    Open,
    /// The learner's answers or marks show that it is done.
    Done,
    /// The learner left it unfinished, so Continue passes over it until tomorrow.
    PutOff,
}

/// One task of a day.
#[derive(Clone, Debug)]
pub struct Task {
    /// The name under which the task is checked off or put off, such as `review` or `unit/ring`.
    pub id: String,
    /// What to do.
    pub activity: Activity,
    /// The lesson, if the task is about a single one.
    pub lesson: Option<u8>,
    /// The number of questions or cards, or 0 if the task has no fixed number.
    pub count: u32,
    /// The time that the day gives to the task, in minutes.
    pub minutes: u32,
    /// The command that starts the task.
    pub command: String,
    /// The page that starts the task, relative to the site's root.
    pub href: String,
    /// Whether the task is done.
    pub status: TaskStatus,
    /// Whether the task began on an earlier day.
    pub is_resumed: bool,
    /// Whether the task goes on after this day.
    pub is_split: bool,
    /// Whether the task needs a day that has time for all of it.
    pub(super) is_one_piece: bool,
    /// An instruction in lowercase. A unit's has no verb, because that depends on how the unit is split.
    what: String,
}

/// Returns the minutes needed to answer this many questions and read their feedback.
pub(super) fn minutes_for_questions(questions: u32) -> u32 {
    (questions * 11 + 5) / 10
}

/// Returns the minutes needed to answer this many cards again.
pub(super) fn minutes_for_cards(cards: u32) -> u32 {
    (cards * ANSWER_SECONDS).div_ceil(60)
}

pub(super) fn interview_drill_id(number: usize) -> String {
    format!("interview-drill/{number}")
}

pub(super) fn deep_dive_id(id: &str) -> String {
    format!("{DEEP_DIVE_IDS}{id}")
}

pub(super) const DEEP_DIVE_IDS: &str = "dive/";

pub(super) fn challenge_id(id: &str) -> String {
    format!("challenge/{id}")
}

pub(super) fn exercise_id(item: &str) -> String {
    format!("exercise/{item}")
}

pub(super) fn practice_id(lesson: u8) -> String {
    format!("questions/{lesson}")
}

pub(super) fn unit_id(unit: &Unit) -> String {
    format!("unit/{}", unit.id)
}

fn lesson_page(lesson: u8) -> &'static str {
    let unit = units().iter().find(|unit| unit.lesson == lesson);
    unit.map_or(STAFF_CHAPTER_PAGE, |unit| &unit.page)
}

impl Task {
    fn new(id: &str, activity: Activity, minutes: u32, [what, command, href]: [&str; 3]) -> Self {
        Self {
            id: id.to_owned(),
            activity,
            lesson: None,
            count: 0,
            minutes,
            command: command.to_owned(),
            href: href.to_owned(),
            status: TaskStatus::Open,
            is_resumed: false,
            is_split: false,
            is_one_piece: false,
            what: what.to_owned(),
        }
    }

    fn in_lesson(mut self, lesson: u8) -> Self {
        self.lesson = Some(lesson);
        self
    }

    pub(crate) fn for_unit(unit: &'static Unit) -> Self {
        let what = format!("unit {}, {}", unit.number, unit.title);
        let texts = [&*what, "kvorum", &unit.href()];
        Self::new(&unit_id(unit), Activity::Unit(unit), unit.minutes, texts).in_lesson(unit.lesson)
    }

    /// Returns a review of `count` of the questions that are due.
    pub(super) fn review(count: u32) -> Self {
        let what = format!("review {}", count_with_noun(count as usize, "question"));
        let command = format!("kvorum quiz --review --count {count}");
        let href = format!("review.html?mode=review&count={count}");
        let minutes = minutes_for_questions(count);
        Self {
            count,
            ..Self::new(
                REVIEW_ID,
                Activity::Review,
                minutes,
                [&what, &command, &href],
            )
        }
    }

    /// Returns the task of answering `count` of the cards that are due.
    pub(super) fn cards(count: u32) -> Self {
        let what = format!("answer {} aloud", count_with_noun(count as usize, "card"));
        let command = format!("kvorum speak --count {count}");
        let href = format!("speaking.html?count={count}");
        let texts = [&*what, &command, &href];
        Self {
            count,
            ..Self::new(CARDS_ID, Activity::Cards, minutes_for_cards(count), texts)
        }
    }

    pub(super) fn run_through(minutes: u32) -> Self {
        let texts = [
            "your interview so far",
            "kvorum speak --interview",
            "speaking.html?mode=interview",
        ];
        Self::new(RUN_THROUGH_ID, Activity::RunThrough, minutes, texts)
    }

    pub(super) fn drawing() -> Self {
        let texts = [
            "draw your store from memory",
            "kvorum challenge draw",
            "drill.html",
        ];
        Self::new(DRAWING_ID, Activity::Drawing, drills::DRILL_MINUTES, texts)
    }

    /// Returns the mock interview in the scenario whose model answer is the one that the learner rehearses.
    pub(super) fn mock(level: PlanLevel, branch: Branch) -> Self {
        let scenario = match branch {
            Branch::Dynamo => "cart",
            Branch::Raft => "kv",
        };
        let option = ("minutes", &*MOCK_MINUTES.to_string());
        let [command, href] = interview_command_and_href(option, level);
        let command = format!("{command} --scenario {scenario}");
        let href = format!("{href}&scenario={scenario}");
        let texts = ["do a full mock interview", &command, &href];
        Self::new(MOCK_ID, Activity::Mock, MOCK_MINUTES, texts)
    }

    pub(super) fn interview_drill(number: usize, level: PlanLevel) -> Self {
        let (phase, about) = INTERVIEW_DRILLS[number];
        let what = format!("do an interview drill on {about}");
        let [command, href] = interview_command_and_href(("phase", phase), level);
        let (id, texts) = (interview_drill_id(number), [&*what, &command, &href]);
        Self::new(
            &id,
            Activity::InterviewDrill,
            INTERVIEW_DRILL_MINUTES,
            texts,
        )
    }

    fn reading(text: ShortReading, minutes: u32, texts: [&str; 3]) -> Self {
        Self::new(&text.item_id(), Activity::Reading(text), minutes, texts)
    }

    pub(super) fn cheat_sheet() -> Self {
        let texts = [
            "read the course cheat sheet",
            "kvorum cheatsheet",
            "cheatsheet.html?task=sheet",
        ];
        Self::reading(ShortReading::CourseSheet, SUMMARY_MINUTES, texts)
    }

    pub(super) fn model_answer(lesson: u8) -> Self {
        let what = format!("read \"In the interview\" in lesson {lesson}");
        let command = format!("kvorum read {lesson}/in-the-interview");
        let href = format!(
            "{}.html?task=model-answer#in-the-interview",
            lesson_page(lesson)
        );
        let text = ShortReading::ModelAnswer(lesson);
        Self::reading(text, SUMMARY_MINUTES, [&what, &command, &href]).in_lesson(lesson)
    }

    pub(super) fn staff_chapter() -> Self {
        let what = format!("read lesson {STAFF_CHAPTER}, {STAFF_CHAPTER_TITLE}");
        let (command, href) = (
            format!("kvorum read {STAFF_CHAPTER}"),
            format!("{STAFF_CHAPTER_PAGE}.html"),
        );
        let text = ShortReading::Essentials(STAFF_CHAPTER);
        Self::reading(text, STAFF_CHAPTER_MINUTES, [&what, &command, &href])
            .in_lesson(STAFF_CHAPTER)
    }

    pub(super) fn deep_dive(dive: &DeepDive) -> Self {
        let what = format!("read the deep dive \"{}\"", dive.title);
        let (_, heading) = dive.id.split_once('/').unwrap_or_default();
        let href = format!("{:02}-dive-{heading}.html?task=deep-dive", dive.lesson);
        let texts = [&*what, &format!("kvorum read {}", dive.id), &href];
        Self::new(
            &deep_dive_id(&dive.id),
            Activity::DeepDive,
            dive.minutes,
            texts,
        )
        .in_lesson(dive.lesson)
    }

    pub(super) fn challenge(challenge: &'static ChallengeOutline) -> Self {
        let what = format!("solve the challenge \"{}\"", challenge.title);
        let command = format!("kvorum challenge start {}", challenge.id);
        let href = format!("challenges.html?challenge={}", challenge.id);
        let (id, texts) = (challenge_id(&challenge.id), [&*what, &command, &href]);
        Self::new(
            &id,
            Activity::Challenge(challenge),
            CHALLENGE_MINUTES,
            texts,
        )
        .in_lesson(challenge.lesson)
    }

    pub(super) fn exercise(offer: &Offer, minutes: u32) -> Self {
        let page = format!("exercises.html?exercise={}", offer.item);
        let (kind, href) = match offer.command.strip_prefix(PROJECT_COMMAND) {
            Some(stage) => ("project stage", format!("project-{}.html", stage.trim())),
            None if offer.is_hunt() => ("bug hunt", page),
            None => ("exercise", page),
        };
        let verb = if offer.is_begun { "continue" } else { "solve" };
        let texts = [
            &*format!("{verb} {kind} {}", offer.name),
            &offer.command,
            &href,
        ];
        let id = exercise_id(&offer.item);
        Self {
            is_one_piece: offer.is_coding_round,
            ..Self::new(&id, Activity::Exercise, minutes, texts).in_lesson(offer.lesson)
        }
    }

    pub(super) fn sitting(round: &Offer) -> Self {
        Self {
            activity: Activity::Sitting,
            what: format!("do coding round {}", round.name),
            ..Self::exercise(round, SITTING_MINUTES)
        }
    }

    /// Creates the task for an exercise that was passed today. It is no longer offered, so its name is unknown.
    pub(super) fn passed_exercise(item: &str, minutes: u32) -> Self {
        let texts = ["pass an exercise", "kvorum exercise list", "exercises.html"];
        Self::new(&exercise_id(item), Activity::Exercise, minutes, texts)
    }

    fn quiz(id: &str, activity: Activity, which: &str, [flags, query]: [&str; 2]) -> Self {
        let count = ROUND_QUESTIONS;
        let what = format!("answer {count} questions {which}");
        let command = format!("kvorum quiz {flags}--count {count}");
        let href = format!("review.html?{query}&count={count}");
        Self {
            count,
            ..Self::new(
                id,
                activity,
                minutes_for_questions(count),
                [&what, &command, &href],
            )
        }
    }

    pub(super) fn exam() -> Self {
        Self::quiz(
            EXAM_ID,
            Activity::Exam,
            "from the exam",
            ["--exam ", "mode=exam"],
        )
    }

    pub(super) fn lesson_practice(lesson: u8) -> Self {
        let options = [
            &*format!("--lesson {lesson} "),
            &format!("mode=practice&lesson={lesson}"),
        ];
        let which = format!("on lesson {lesson}");
        Self::quiz(&practice_id(lesson), Activity::Practice, &which, options).in_lesson(lesson)
    }

    /// Creates the task that is offered when the plan has nothing else.
    pub(crate) fn free_practice() -> Self {
        Self::quiz(
            "questions",
            Activity::Practice,
            "for practice",
            ["", "mode=practice"],
        )
    }

    /// Returns the unit that this task plays, if it plays one.
    #[must_use]
    pub fn unit(&self) -> Option<&'static Unit> {
        match self.activity {
            Activity::Unit(unit) => Some(unit),
            _ => None,
        }
    }

    /// Returns whether this is a text to read, which leaves no answers that could check it off.
    #[must_use]
    pub fn is_reading(&self) -> bool {
        matches!(self.activity, Activity::Reading(_) | Activity::DeepDive)
    }

    /// Returns whether this is a timed coding round.
    #[must_use]
    pub fn is_sitting(&self) -> bool {
        matches!(self.activity, Activity::Sitting)
    }

    /// Returns whether the task is neither done nor put off.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.status == TaskStatus::Open
    }

    /// Returns an instruction in lowercase, such as `start unit 5, Too much data`.
    #[must_use]
    pub fn instruction(&self) -> String {
        let verb = match (self.is_resumed, self.is_split) {
            _ if matches!(self.activity, Activity::RunThrough) => "rehearse ",
            _ if self.unit().is_none() => "",
            (false, false) => "do ",
            (false, true) => "start ",
            (true, true) => "continue ",
            (true, false) => "finish ",
        };
        format!("{verb}{}", self.what)
    }

    /// Returns a unit's title, or any other task's instruction with a capital.
    #[must_use]
    pub fn title(&self) -> String {
        self.unit()
            .map_or_else(|| capitalize(&self.what), |unit| unit.title.clone())
    }

    /// Returns the titles of the challenges in this task's unit.
    #[must_use]
    pub fn challenge_titles(&self) -> Vec<&'static str> {
        let ids = self.unit().into_iter().flat_map(Unit::challenges);
        let outlines = ids.filter_map(|id| challenge_outlines().iter().find(|it| it.id == id));
        outlines.map(|outline| outline.title.as_str()).collect()
    }

    /// Returns a name in a few words.
    fn short_name(&self) -> String {
        let name = match self.activity {
            Activity::Unit(unit) => {
                let name = format!("unit {} ({})", unit.number, unit.title);
                return match (self.is_resumed, self.is_split) {
                    (false, false) => name,
                    (false, true) => format!("start {name}"),
                    (true, true) => format!("continue unit {}", unit.number),
                    (true, false) => format!("finish unit {}", unit.number),
                };
            }
            Activity::Reading(ShortReading::Essentials(lesson)) => {
                return format!("lesson {lesson}");
            }
            Activity::Reading(ShortReading::ModelAnswer(_)) => "model answer",
            Activity::Reading(_) => "cheat sheet",
            Activity::Review => "review",
            Activity::Cards => "cards",
            Activity::RunThrough => "your interview so far",
            Activity::Drawing => "drawing from memory",
            Activity::Mock => "mock interview",
            Activity::InterviewDrill => "interview drill",
            Activity::DeepDive => "deep dive",
            Activity::Challenge(_) => "challenge",
            Activity::Sitting => "timed coding round",
            Activity::Exercise => "exercise",
            Activity::Exam => "exam",
            Activity::Practice => "questions",
        };
        name.to_owned()
    }
}

/// Returns the command and the page of an interview with one `option`. The page's parameters have the options' names.
fn interview_command_and_href((name, value): (&str, &str), level: PlanLevel) -> [String; 2] {
    let command = format!("kvorum interview --{name} {value}");
    let href = format!("interview.html?{name}={value}");
    let level = match level {
        PlanLevel::Mid => "junior",
        PlanLevel::Senior => return [command, href],
        PlanLevel::Staff => "staff",
    };
    [
        format!("{command} --level {level}"),
        format!("{href}&level={level}"),
    ]
}

pub(crate) fn capitalize(text: &str) -> String {
    let mut letters = text.chars();
    let first = letters.next().into_iter().flat_map(char::to_uppercase);
    first.chain(letters).collect()
}

/// Names a day's tasks in a few words each. Tasks with the same name are counted.
#[must_use]
pub fn short_names(tasks: &[Task]) -> Vec<String> {
    let mut counted: Vec<(String, usize)> = Vec::new();
    for name in tasks.iter().map(Task::short_name) {
        match counted.iter_mut().find(|(known, _)| *known == name) {
            Some((_, count)) => *count += 1,
            None => counted.push((name, 1)),
        }
    }
    let names = counted.into_iter().map(|(name, count)| match count {
        1 => name,
        count => count_with_noun(count, &name),
    });
    names.collect()
}

/// Returns the time of `tasks`, in minutes.
#[must_use]
pub fn total_minutes<'t>(tasks: impl IntoIterator<Item = &'t Task>) -> u32 {
    let minutes = tasks.into_iter().map(|task| task.minutes);
    minutes.fold(0, u32::saturating_add)
}

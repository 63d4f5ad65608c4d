//! A simulated learner who does the plan's tasks, and gets two of three questions right. Half of their first answers
//! to a card make every point, and so do three quarters of their repeats.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use kvorum::base::rng::Rng;
use kvorum_quiz::cards::{Card, choose_cards, chosen_branch, finish_run_through, save_answer};
use kvorum_quiz::challenges::{self, ChallengeAttempt};
use kvorum_quiz::choose::{Chooser, QuestionPool};
use kvorum_quiz::drills::drill_attempt;
use kvorum_quiz::exercise::{ExerciseOutline, available_exercises};
use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{PathProgress, Unit, mark_follow_up_asked};
use kvorum_quiz::path_plan::{Activity, PathPlan, Task};
use kvorum_quiz::plan::Offer;
use kvorum_quiz::store::InterviewPlan;
use kvorum_quiz::typed::at_utc_offset;
use kvorum_quiz::{
    Attempt, AttemptKind, Bank, Circumstances, MemoryStudyStore, Question, StudyStore,
    mock_completed, set_coding_round,
};

/// 2026-11-28 at 12:00 UTC.
pub const START_MS: i64 = 1_795_867_200_000;
const HOUR_MS: i64 = 3_600_000;

pub static BANK: LazyLock<Bank> = LazyLock::new(|| kvorum_course::course_bank().unwrap());

pub struct Follower {
    pub store: MemoryStudyStore,
    pub offers: Vec<Offer>,
    pub now_ms: i64,
    pub hours_east: i32,
    answers: u32,
    /// The minutes spent on each unit, by its number. The plan can't see these.
    spent: BTreeMap<u8, u32>,
    /// The tasks that were completed, each with its day.
    pub done: Vec<(i64, Task)>,
    /// The days on which each card was answered, by its name.
    pub spoken: BTreeMap<String, BTreeSet<i64>>,
    pub rng: Rng,
}

pub fn names<'t>(tasks: impl IntoIterator<Item = &'t Task>) -> Vec<&'static str> {
    tasks.into_iter().map(|task| task.activity.name()).collect()
}

pub fn ids<'t>(tasks: impl IntoIterator<Item = &'t Task>) -> Vec<String> {
    tasks.into_iter().map(|task| task.id.clone()).collect()
}

impl Follower {
    pub fn without_date() -> Self {
        let offers = (1..=10).map(|lesson| Offer {
            item: format!("exercise-{lesson}"),
            lesson,
            name: format!("{lesson}.1"),
            minutes: 25,
            is_begun: false,
            is_coding_round: false,
            is_timed_round: false,
            command: format!("kvorum exercise watch {lesson}.1"),
        });
        Self {
            store: MemoryStudyStore::default(),
            offers: offers.collect(),
            now_ms: START_MS,
            hours_east: 0,
            answers: 0,
            spent: BTreeMap::new(),
            done: Vec::new(),
            spoken: BTreeMap::new(),
            rng: Rng::from_seed(1),
        }
    }

    pub fn new(days: i64, minutes: u32) -> Self {
        let mut follower = Self::without_date();
        follower.choose(days, minutes);
        follower
    }

    /// Creates a learner who read every lesson, and did the drawing and a mock interview on the day before the plan starts.
    pub fn after_path(days: i64, minutes: u32) -> Self {
        let follower = Self::new(days, minutes);
        let at_ms = START_MS - DAY_MS;
        let lessons = (1..=10).map(|lesson| kvorum_quiz::lesson_read_attempt(lesson, at_ms));
        let drawing = drill_attempt("cart", 8, at_ms + 1);
        for attempt in lessons.chain([drawing, mock_completed("kv", false, at_ms, at_ms + 2)]) {
            follower.store.append(&attempt).unwrap();
        }
        follower
    }

    /// Adds the coding round's track to the plan.
    pub fn with_coding_round(mut self) -> Self {
        let track = [
            ("4.7", 45),
            ("9.8", 45),
            ("1.4", 45),
            ("4.4", 25),
            ("9.6", 90),
        ];
        let outlines = track.map(|(number, minutes)| ExerciseOutline {
            id: format!("track-{number}"),
            number: number.to_owned(),
            title: "A store".to_owned(),
            lesson: 4,
            difficulty: 3,
            minutes,
            concepts: Vec::new(),
            builds_on: Vec::new(),
            is_coding_round: true,
        });
        let offers = available_exercises(&outlines, true, |_| false, |_| false);
        self.offers.splice(..0, offers);
        let at_ms = self.tick();
        set_coding_round(&self.store, true, at_ms).unwrap();
        self
    }

    pub fn choose(&mut self, days: i64, minutes: u32) {
        let plan = InterviewPlan {
            at_ms: self.tick(),
            interview_ms: START_MS + days * DAY_MS,
            minutes,
        };
        self.store.keep_plan(&plan).unwrap();
    }

    pub fn tick(&mut self) -> i64 {
        self.now_ms += 1000;
        self.now_ms
    }

    /// Moves to the local `hour` of the date that is `day` days after the first, in a time zone.
    pub fn travel(&mut self, day: i64, hour: i64, hours_east: i32) {
        self.now_ms = START_MS + day * DAY_MS + (hour - 12 - i64::from(hours_east)) * HOUR_MS;
        self.hours_east = hours_east;
    }

    pub fn go_to(&mut self, day: i64) {
        self.now_ms = self.now_ms.max(START_MS + day * DAY_MS);
    }

    pub fn in_zone<T>(&self, work: impl FnOnce() -> T) -> T {
        at_utc_offset(60 * self.hours_east, work).unwrap()
    }

    pub fn look(&self) -> PathPlan {
        self.in_zone(|| {
            let mut plan = PathPlan::load(&self.store, &BANK, self.now_ms, &self.offers).unwrap();
            plan.save_time_zone(&self.store).unwrap();
            plan
        })
    }

    pub fn progress(&self) -> PathProgress {
        self.in_zone(|| PathProgress::load(&self.store, &BANK, self.now_ms).unwrap())
    }

    pub fn save(&mut self, attempt: Attempt) {
        let at_ms = self.tick();
        self.store.append(&Attempt { at_ms, ..attempt }).unwrap();
    }

    /// Does each of a day's tasks, and finishes a unit that the day only starts.
    pub fn finish_day(&mut self, day: i64) {
        self.go_to(day);
        for task in self.look().today.iter().filter(|task| task.is_open()) {
            self.complete(task);
        }
    }

    /// Does a day's tasks, but stops in the middle of a unit when the time for units is up, and resumes it the next day.
    pub fn follow_day_by_the_clock(&mut self, day: i64) {
        self.go_to(day);
        let plan = self.look();
        let mut units = plan
            .days()
            .flatten()
            .filter(|task| task.unit().is_some())
            .peekable();
        for task in &plan.today {
            if task.unit().is_none() {
                self.complete(task);
                continue;
            }
            let mut minutes = task.minutes;
            while let Some(next) = units.peek().filter(|_| minutes > 0) {
                let unit = next.unit().unwrap();
                let spent = self.spent.entry(unit.number).or_default();
                let more = minutes.min(unit.minutes - *spent);
                (*spent, minutes) = (*spent + more, minutes - more);
                if *spent == unit.minutes {
                    let next = units.next().unwrap();
                    if more > 0 {
                        self.complete(next);
                    }
                }
            }
        }
    }

    pub fn complete(&mut self, task: &Task) {
        let (at_ms, lesson) = (self.tick(), task.lesson.unwrap_or(1));
        match task.activity {
            Activity::Unit(unit) => self.play(unit),
            Activity::Review => self.take_quiz(QuestionPool::Review, task),
            Activity::Practice => self.take_quiz(QuestionPool::Practice, task),
            Activity::Exam => self.take_quiz(QuestionPool::Exam, task),
            Activity::Cards => self.review_cards(task.count as usize),
            Activity::RunThrough => self.rehearse(),
            Activity::Drawing => self.save(drill_attempt("cart", lesson, at_ms)),
            Activity::Mock => self.save(mock_completed("kv", false, at_ms, at_ms)),
            Activity::InterviewDrill => self.save(mock_completed("kv", true, at_ms, at_ms)),
            Activity::Reading(_) | Activity::DeepDive => task.leave(&self.store, at_ms).unwrap(),
            Activity::Challenge(challenge) => self.pass(&challenge.id, lesson),
            Activity::Exercise | Activity::Sitting => self.code(task),
        }
        self.done
            .push(((self.now_ms - START_MS) / DAY_MS, task.clone()));
    }

    pub fn pass(&mut self, id: &str, lesson: u8) {
        let pass = ChallengeAttempt {
            id: id.to_owned(),
            lesson,
            passed: true,
            ..ChallengeAttempt::default()
        };
        let at_ms = self.tick();
        challenges::record(&self.store, &pass, at_ms).unwrap();
    }

    pub fn play(&mut self, unit: &Unit) {
        for id in unit.challenges() {
            self.pass(id, unit.lesson);
        }
        let at_ms = self.tick();
        mark_follow_up_asked(&self.store, unit, at_ms).unwrap();
        self.answer(unit.find_follow_up(&BANK).unwrap());
        for card in unit.required_cards() {
            self.speak(card);
        }
    }

    pub fn answer(&mut self, question: &Question) -> bool {
        self.answers += 1;
        let right = !self.answers.is_multiple_of(3);
        self.save(Attempt {
            right,
            exam: question.is_exam,
            challenge: Some(Challenge::estimate_for_question(question)),
            ..Attempt::new(AttemptKind::Quiz, question.id, question.lesson, 0)
        });
        right
    }

    pub fn take_quiz(&mut self, pool: QuestionPool, task: &Task) {
        let (store, seed) = (&self.store, self.answers.into());
        let mut chooser = Chooser::new(&BANK, store, pool, task.lesson, seed, self.now_ms).unwrap();
        for asked in 0..task.count {
            let Some(pick) = chooser.next(self.now_ms) else {
                assert!(asked > 0, "{task:?} has no questions");
                break;
            };
            let right = self.answer(pick.question);
            chooser.record_answer(pick.question, right, 0, self.now_ms);
        }
    }

    /// Answers `card` with only its first `count` points.
    pub fn say(&mut self, card: &Card, count: usize) {
        let circumstances = Circumstances {
            at_ms: self.tick(),
            ..Circumstances::default()
        };
        let said = (1..=count).collect();
        self.in_zone(|| save_answer(&self.store, card, &said, &circumstances).unwrap());
        let days = self.spoken.entry(card.name.clone()).or_default();
        days.insert((self.now_ms - START_MS) / DAY_MS);
    }

    fn speak(&mut self, card: &Card) {
        let is_repeat = self.spoken.contains_key(&card.name);
        let is_complete = self.rng.chance(if is_repeat { 0.75 } else { 0.5 });
        self.say(card, card.points.len() - usize::from(!is_complete));
    }

    fn review_cards(&mut self, count: usize) {
        let picks = self.in_zone(|| choose_cards(&self.store, &BANK, None, count, self.now_ms));
        for pick in picks.unwrap() {
            self.speak(pick.card);
        }
    }

    fn rehearse(&mut self) {
        let branch = chosen_branch(&self.store).unwrap();
        for card in self.progress().run_through(branch).cards {
            self.speak(card);
        }
        finish_run_through(&self.store, self.now_ms).unwrap();
    }

    fn code(&mut self, task: &Task) {
        let at = self
            .offers
            .iter()
            .position(|it| it.command == task.command)
            .unwrap();
        let offer = self.offers[at].clone();
        self.save(Attempt {
            right: !task.is_split,
            elapsed_ms: u64::from(task.minutes) * 60_000,
            ..Attempt::new(AttemptKind::Exercise, offer.item, offer.lesson, 0)
        });
        self.offers[at].is_begun = true;
        if !task.is_split && !offer.is_timed_round {
            self.offers.remove(at);
        }
    }

    /// Returns the days on which the learner completed a task of this activity.
    pub fn days_with(&self, name: &str) -> Vec<i64> {
        let done = self
            .done
            .iter()
            .filter(|(_, task)| task.activity.name() == name);
        done.map(|(day, _)| *day).collect()
    }
}

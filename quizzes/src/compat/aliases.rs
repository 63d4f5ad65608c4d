//! The released names of renamed items, grouped by the module that they belong to.

mod answer {
    use crate::drawn::DrawnQuestion;

    impl DrawnQuestion<'_> {
        /// The old name of [`Self::expected_format`].
        #[deprecated(since = "0.3.0", note = "renamed to `expected_format`")]
        #[must_use]
        pub fn accepts(&self) -> String {
            self.expected_format()
        }
    }
}

mod challenge {
    use crate::bank::Question;
    use crate::challenge::Challenge;

    impl Challenge {
        /// The old name of [`Self::estimate_for_question`].
        #[deprecated(since = "0.3.0", note = "renamed to `estimate_for_question`")]
        #[must_use]
        pub fn of(question: &Question) -> Self {
            Self::estimate_for_question(question)
        }
    }
}

#[cfg(feature = "study")]
pub(crate) mod choose {
    use crate::bank::Question;
    use crate::choose::{Chooser, ExerciseCall};

    /// The old name of `question_value`.
    #[deprecated(since = "0.3.0", note = "renamed to `question_value`")]
    pub use crate::choose::question_value as worth;

    /// The old name of `placement_question`.
    #[deprecated(since = "0.3.0", note = "renamed to `placement_question`")]
    pub use crate::choose::placement_question as placing;

    /// The old name of `recall_gain`.
    #[deprecated(since = "0.3.0", note = "renamed to `recall_gain`")]
    pub use crate::choose::recall_gain as gain;

    /// The old name of `recall_target_ms`.
    #[deprecated(since = "0.3.0", note = "renamed to `recall_target_ms`")]
    pub use crate::choose::recall_target_ms as horizon;

    impl<'a> Chooser<'a> {
        /// The old name of [`Self::with_exercise_priorities`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_exercise_priorities`")]
        #[must_use]
        pub fn calling_for(self, calls: &[ExerciseCall]) -> Self {
            self.with_exercise_priorities(calls)
        }

        /// The old name of [`Self::with_missed_questions_repeated`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_missed_questions_repeated`")]
        #[must_use]
        pub fn bringing_back(self) -> Self {
            self.with_missed_questions_repeated()
        }

        /// The old name of [`Self::record_answer`].
        #[deprecated(since = "0.3.0", note = "renamed to `record_answer`")]
        pub fn answered(&mut self, question: &Question, right: bool, hints: u32, now_ms: i64) {
            self.record_answer(question, right, hints, now_ms)
        }

        /// The old name of [`Self::candidate_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `candidate_count`")]
        #[must_use]
        pub fn candidates(&self) -> usize {
            self.candidate_count()
        }

        /// The old name of [`Self::due_count`].
        #[deprecated(since = "0.3.0", note = "renamed to `due_count`")]
        #[must_use]
        pub fn due(&self, now_ms: i64) -> usize {
            self.due_count(now_ms)
        }
    }
}

mod drawn {
    use crate::answer::AnswerInput;
    use crate::bank::Misconception;
    use crate::drawn::DrawnQuestion;

    impl<'a> DrawnQuestion<'a> {
        /// The old name of [`Self::anticipated_wrong_answers`].
        #[deprecated(since = "0.3.0", note = "renamed to `anticipated_wrong_answers`")]
        #[must_use]
        pub fn known_wrong(&self) -> Vec<(AnswerInput, &'a Misconception)> {
            self.anticipated_wrong_answers()
        }
    }
}

#[cfg(feature = "study")]
pub(crate) mod exercise {
    /// The old name of `priority_topics`.
    #[deprecated(since = "0.3.0", note = "renamed to `priority_topics`")]
    pub use crate::exercise::priority_topics as calls;

    /// The old name of `available_exercises`.
    #[deprecated(since = "0.3.0", note = "renamed to `available_exercises`")]
    pub use crate::exercise::available_exercises as offers;
}

pub(crate) mod finished {
    /// The old name of `lesson_read_attempt`.
    #[deprecated(since = "0.3.0", note = "renamed to `lesson_read_attempt`")]
    pub use crate::finished::lesson_read_attempt as read_mark;
}

pub(crate) mod grade {
    use crate::drawn::DrawnQuestion;
    use crate::grade::{AnswerVerdict, GradeError};

    /// The old name of `prediction_matches`.
    #[deprecated(since = "0.3.0", note = "renamed to `prediction_matches`")]
    pub use crate::grade::prediction_matches as agrees;

    /// The old name of `contains_phrase`.
    #[deprecated(since = "0.3.0", note = "renamed to `contains_phrase`")]
    pub use crate::grade::phrase::contains_phrase as has;

    /// The old name of `negates_phrase`.
    #[deprecated(since = "0.3.0", note = "renamed to `negates_phrase`")]
    pub use crate::grade::phrase::negates_phrase as denies;

    /// The old name of `normalize_phrase`.
    #[deprecated(since = "0.3.0", note = "renamed to `normalize_phrase`")]
    pub use crate::grade::phrase::normalize_phrase as normal;

    impl DrawnQuestion<'_> {
        /// The old name of [`Self::run_prediction_script`].
        #[deprecated(since = "0.3.0", note = "renamed to `run_prediction_script`")]
        pub fn printed(&self) -> Result<Option<String>, GradeError> {
            self.run_prediction_script()
        }

        /// The old name of [`Self::grade_self_assessment`].
        #[deprecated(since = "0.3.0", note = "renamed to `grade_self_assessment`")]
        pub fn mark(&self, had: &[usize]) -> Result<AnswerVerdict, GradeError> {
            self.grade_self_assessment(had)
        }
    }
}

#[cfg(feature = "study")]
pub(crate) mod interview {
    /// The old name of `save_score`.
    #[deprecated(since = "0.3.0", note = "renamed to `save_score`")]
    pub use crate::interview::save_score as keep;

    /// The old name of `scored_interviews`.
    #[deprecated(since = "0.3.0", note = "renamed to `scored_interviews`")]
    pub use crate::interview::scored_interviews as held;
}

pub(crate) mod keep {
    /// The old name of `save_dont_know_answer`.
    #[deprecated(since = "0.3.0", note = "renamed to `save_dont_know_answer`")]
    pub use crate::keep::save_dont_know_answer as concede;

    /// The old name of `grade_and_save_answer`.
    #[deprecated(since = "0.3.0", note = "renamed to `grade_and_save_answer`")]
    pub use crate::keep::grade_and_save_answer as answer;

    /// The old name of `save_self_assessment`.
    #[deprecated(since = "0.3.0", note = "renamed to `save_self_assessment`")]
    pub use crate::keep::save_self_assessment as mark;
}

#[cfg(feature = "study")]
pub(crate) mod learner {
    use crate::bank::Question;
    use crate::challenge::Challenge;
    use crate::learner::memory::{Grade, Memory};
    use crate::learner::{ItemState, Learner};

    /// The old name of `typical_answer_ms`.
    #[deprecated(since = "0.3.0", note = "renamed to `typical_answer_ms`")]
    pub use crate::challenge::typical_answer_ms as usual_ms;

    /// The old name of `ratings_after_answer`.
    #[deprecated(since = "0.3.0", note = "renamed to `ratings_after_answer`")]
    pub use crate::learner::ability::ratings_after_answer as after;

    /// The old name of `rating_after_exercise`.
    #[deprecated(since = "0.3.0", note = "renamed to `rating_after_exercise`")]
    pub use crate::learner::ability::rating_after_exercise as after_exercise;

    impl Learner {
        /// The old name of [`Self::record_answer`].
        #[deprecated(since = "0.3.0", note = "renamed to `record_answer`")]
        pub fn answered(&mut self, question: &Question, right: bool, hints: u32, at_ms: i64) {
            self.record_answer(question, right, hints, at_ms)
        }

        /// The old name of [`Self::probability_known`].
        #[deprecated(since = "0.3.0", note = "renamed to `probability_known`")]
        #[must_use]
        pub fn known(&self, question: &Question, at_ms: i64) -> f64 {
            self.probability_known(question, at_ms)
        }

        /// The old name of [`Self::probability_correct`].
        #[deprecated(since = "0.3.0", note = "renamed to `probability_correct`")]
        #[must_use]
        pub fn right(&self, question: &Question, at_ms: i64) -> f64 {
            self.probability_correct(question, at_ms)
        }
    }

    impl ItemState {
        /// The old name of [`Self::after_answer`].
        #[deprecated(since = "0.3.0", note = "renamed to `after_answer`")]
        #[must_use]
        pub fn after(before: Option<Self>, right: bool, hints: u32, at_ms: i64) -> Self {
            Self::after_answer(before, right, hints, at_ms)
        }
    }

    impl Challenge {
        /// The old name of [`Self::probability_known`].
        #[deprecated(since = "0.3.0", note = "renamed to `probability_known`")]
        #[must_use]
        pub fn known(&self, ability: f64) -> f64 {
            self.probability_known(ability)
        }

        /// The old name of [`Self::probability_correct`].
        #[deprecated(since = "0.3.0", note = "renamed to `probability_correct`")]
        #[must_use]
        pub fn right(&self, known: f64) -> f64 {
            self.probability_correct(known)
        }
    }

    impl Grade {
        /// The old name of [`Self::for_answer`].
        #[deprecated(since = "0.3.0", note = "renamed to `for_answer`")]
        #[must_use]
        pub fn of(right: bool, hints: u32) -> Self {
            Self::for_answer(right, hints)
        }
    }

    impl Memory {
        /// The old name of [`Self::after_answer`].
        #[deprecated(since = "0.3.0", note = "renamed to `after_answer`")]
        #[must_use]
        pub fn after(before: Option<Self>, grade: Grade, at_ms: i64) -> Self {
            Self::after_answer(before, grade, at_ms)
        }
    }
}

#[cfg(feature = "record")]
pub(crate) mod lint {
    /// The old name of `bank_statistics`.
    #[deprecated(since = "0.3.0", note = "renamed to `bank_statistics`")]
    pub use crate::lint::bank_statistics as figures;

    /// The old name of `lint_with_progress`.
    #[deprecated(since = "0.3.0", note = "renamed to `lint_with_progress`")]
    pub use crate::lint::lint_with_progress as lint_watched;
}

#[cfg(feature = "study")]
pub(crate) mod plan {
    /// The old name of `parse_interview_date`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_interview_date`")]
    pub use crate::plan::parse_interview_date as interview_on;
}

#[cfg(feature = "study")]
mod progress {
    use crate::bank::Bank;
    use crate::learner::Learner;
    use crate::progress::Readiness;

    impl Readiness {
        /// The old name of [`Self::for_learner`].
        #[deprecated(since = "0.3.0", note = "renamed to `for_learner`")]
        #[must_use]
        pub fn of(learner: &Learner, bank: &Bank, lesson: Option<u8>, at_ms: i64) -> Self {
            Self::for_learner(learner, bank, lesson, at_ms)
        }
    }
}

#[cfg(feature = "record")]
mod record {
    use crate::record::Record;

    impl Record {
        /// The old name of [`Self::may_be_missing_wal`].
        #[deprecated(since = "0.3.0", note = "renamed to `may_be_missing_wal`")]
        #[must_use]
        pub fn lacks_log(&self) -> bool {
            self.may_be_missing_wal()
        }
    }
}

pub(crate) mod root {
    /// The old name of `regrade_as_correct`.
    #[deprecated(since = "0.3.0", note = "renamed to `regrade_as_correct`")]
    pub use crate::keep::regrade_as_correct as had_that;

    /// The old name of `latest_vote`.
    #[deprecated(since = "0.3.0", note = "renamed to `latest_vote`")]
    pub use crate::vote::latest_vote as voted;

    /// The old name of `crate::AnswerStore`.
    #[deprecated(since = "0.2.0", note = "renamed to `AnswerStore`")]
    pub use crate::AnswerStore as Ledger;

    /// The old name of `crate::MemoryAnswerStore`.
    #[deprecated(since = "0.2.0", note = "renamed to `MemoryAnswerStore`")]
    pub use crate::MemoryAnswerStore as ListLedger;
}

#[cfg(feature = "record")]
mod runner {
    use std::io::{BufRead, Write};

    use crate::runner::Lines;

    impl<R: BufRead, W: Write> Lines<R, W> {
        /// The old name of [`Self::with_interactive_input`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_interactive_input`")]
        #[must_use]
        pub fn typed(self) -> Self {
            self.with_interactive_input()
        }
    }
}

#[cfg(feature = "record")]
pub(crate) mod simulate {
    use kvorum::base::rng::Rng;

    use crate::simulate::{Law, Mind, Schedule, SimulationOptions, SimulationReport};

    /// The old name of `simulate_exams`.
    #[deprecated(since = "0.3.0", note = "renamed to `simulate_exams`")]
    pub use crate::simulate::simulate_exams as examined;

    /// The old name of `simulate_plan`.
    #[deprecated(since = "0.3.0", note = "renamed to `simulate_plan`")]
    pub use crate::simulate::simulate_plan as followed;

    /// The old name of `simulate_learner`.
    #[deprecated(since = "0.3.0", note = "renamed to `simulate_learner`")]
    pub use crate::simulate::simulate_learner as one_learner;

    impl Mind {
        /// The old name of [`Self::probability_correct`].
        #[deprecated(since = "0.3.0", note = "renamed to `probability_correct`")]
        #[must_use]
        pub fn right(&self, index: usize, at_ms: i64) -> f64 {
            self.probability_correct(index, at_ms)
        }

        /// The old name of [`Self::with_knowledge_transfer`].
        #[deprecated(since = "0.3.0", note = "renamed to `with_knowledge_transfer`")]
        #[must_use]
        pub fn carrying_over(self, rng: &mut Rng) -> Self {
            self.with_knowledge_transfer(rng)
        }

        /// The old name of [`Self::simulate_answer`].
        #[deprecated(since = "0.3.0", note = "renamed to `simulate_answer`")]
        pub fn ask(&mut self, index: usize, at_ms: i64, rng: &mut Rng) -> bool {
            self.simulate_answer(index, at_ms, rng)
        }
    }

    impl SimulationReport {
        /// The old name of [`Self::from_recalls`].
        #[deprecated(since = "0.3.0", note = "renamed to `from_recalls`")]
        #[must_use]
        pub fn of(options: &SimulationOptions, recalls: &[(Law, Vec<Vec<f64>>)]) -> Self {
            Self::from_recalls(options, recalls)
        }
    }

    impl<'a> Schedule<'a> {
        /// The old name of [`Self::record_answer`].
        #[deprecated(since = "0.3.0", note = "renamed to `record_answer`")]
        pub fn answered(&mut self, index: usize, right: bool, now_ms: i64) {
            self.record_answer(index, right, now_ms)
        }
    }
}

#[cfg(feature = "study")]
pub(crate) mod speak {
    use crate::speak::SpokenMark;

    /// The old name of `save_score`.
    #[deprecated(since = "0.3.0", note = "renamed to `save_score`")]
    pub use crate::speak::save_score as keep;

    impl SpokenMark {
        /// The old name of [`Self::from_name`].
        #[deprecated(since = "0.3.0", note = "renamed to `from_name`")]
        #[must_use]
        pub fn of(text: &str) -> Option<Self> {
            Self::from_name(text)
        }
    }
}

pub(crate) mod typed {
    use crate::typed::Size;

    /// The old name of `parse_count`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_count`")]
    pub use kvorum::base::internal::units::parse_count as count;

    /// The old name of `parse_fraction`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_fraction`")]
    pub use kvorum::base::internal::units::parse_fraction as share;

    /// The old name of `parse_size`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_size`")]
    pub use crate::typed::parse_size as size;

    /// The old name of `parse_data_rate`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_data_rate`")]
    pub use crate::typed::parse_data_rate as rate;

    /// The old name of `parse_seconds`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_seconds`")]
    pub use crate::typed::parse_seconds as seconds;

    /// The old name of `parse_in_unit`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_in_unit`")]
    pub use crate::typed::parse_in_unit as in_unit;

    impl Size {
        /// The old name of [`Self::format_fraction`].
        #[deprecated(since = "0.3.0", note = "renamed to `format_fraction`")]
        #[must_use]
        pub fn share(self, share: f64) -> String {
            self.format_fraction(share)
        }
    }
}

#[cfg(feature = "study")]
pub(crate) mod typed_day {
    /// The old name of `parse_date`.
    #[deprecated(since = "0.3.0", note = "renamed to `parse_date`")]
    pub use crate::typed::parse_date as day;
}

pub(crate) mod vote {
    use crate::answer_store::AnswerStore;
    use crate::attempt::StoredAttempt;
    use crate::error::QuizError;
    use crate::keep::Circumstances;
    use crate::vote::{LabLine, PollRound, Predicted};

    /// The old name of `grade_and_save_prediction`.
    #[deprecated(since = "0.3.0", note = "renamed to `grade_and_save_prediction`")]
    pub use crate::vote::grade_and_save_prediction as predict;

    impl PollRound {
        /// The old name of [`Self::from_name`].
        #[deprecated(since = "0.3.0", note = "renamed to `from_name`")]
        #[must_use]
        pub fn of(name: &str) -> Option<Self> {
            Self::from_name(name)
        }
    }

    impl LabLine<'_> {
        /// The old name of [`Self::latest_prediction`].
        #[deprecated(since = "0.3.0", note = "renamed to `latest_prediction`")]
        pub fn predicted(
            &self,
            record: &dyn AnswerStore,
        ) -> Result<Option<StoredAttempt>, QuizError> {
            self.latest_prediction(record)
        }

        /// The old name of [`Self::grade_and_save_prediction`].
        #[deprecated(since = "0.3.0", note = "renamed to `grade_and_save_prediction`")]
        pub fn predict(
            &self,
            record: &dyn AnswerStore,
            prediction: &str,
            misconception: Option<&str>,
            circumstances: &Circumstances,
        ) -> Result<Predicted, QuizError> {
            self.grade_and_save_prediction(record, prediction, misconception, circumstances)
        }
    }
}

//! Handles `POST /api/answer` and the examiner's other calls, which use the learner's progress database.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Mutex;

use kvorum_labs::{AskedLine, Declined, Examiner};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::{
    Attempt, AttemptKind, Bank, Clock as _, QuizError, Record, RecordError, SystemClock,
};
use serde_json::Value;

use super::live::{HttpError, lock_ignoring_poison};
use crate::BookError;

/// The examiner that grades answers, and the progress database that stores them.
#[derive(Debug)]
pub(crate) struct Answers {
    examiner: Examiner,
    record: Mutex<Record>,
}

impl Answers {
    /// Loads the question bank and opens the progress database at `path`.
    pub(crate) fn open(path: &Path, asked: Vec<AskedLine>) -> Result<Self, BookError> {
        let bank = Bank::embedded().map_err(|wrong| BookError::Bank(wrong.to_string()))?;
        Ok(Self {
            examiner: Examiner::new(bank, asked),
            record: Mutex::new(
                Record::open(path).map_err(|wrong| BookError::Record(wrong.to_string()))?,
            ),
        })
    }

    /// Runs `handler` while holding the lock on the progress database.
    pub(crate) fn with_database<T>(&self, handler: impl FnOnce(&Record) -> T) -> T {
        handler(&lock_ignoring_poison(&self.record))
    }

    pub(crate) fn exercise_items(&self) -> Result<BTreeMap<String, ItemState>, RecordError> {
        self.with_database(|record| record.items(AttemptKind::Exercise))
    }

    pub(crate) fn handle_grading_call(&self, call: &str, sent: &Value) -> Result<Value, HttpError> {
        Ok(self.with_database(|record| {
            self.examiner
                .handle_call(call, sent, record, SystemClock.now_ms())
        })?)
    }

    /// Appends an already graded attempt to the progress database.
    pub(crate) fn save_attempt(&self, attempt: &Attempt) -> Result<(), HttpError> {
        let kept = self.with_database(|record| record.append(attempt));
        kept.map_err(|wrong| Declined::from(QuizError::from(wrong)))?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use toml::{Table, Value};

    use super::{Answers, AskedLine, Bank};

    fn cases(name: &str) -> Vec<Vec<Value>> {
        let table: Table = include_str!("../../../quizzes/tests/cases.toml")
            .parse()
            .unwrap();
        let cases = table[name].as_array().unwrap().iter();
        cases.map(|case| case.as_array().unwrap().clone()).collect()
    }

    /// Runs the same test cases as the terminal's tests, to check that the browser and the terminal grade alike.
    #[test]
    fn predictions_and_answers_are_graded_as_the_test_case_table_specifies() {
        let folder = tempfile::tempdir().unwrap();
        let predictions = cases("predictions");
        let lab = |at: usize| (format!("lab{at}"), "asked".to_owned());
        let bank = Bank::embedded().unwrap();
        let printed = predictions
            .iter()
            .enumerate()
            .map(|(at, case)| AskedLine {
                lab: lab(at).0,
                step: lab(at).1,
                printed: case[0].as_str().unwrap().to_owned(),
                wrong: Vec::new(),
            })
            .collect();
        let answers = Answers::open(&folder.path().join("r.sqlite"), printed).unwrap();
        for (at, case) in predictions.iter().enumerate() {
            let (lab, step) = lab(at);
            let told = case[1].as_str().unwrap();
            let sent = json!({ "lab": lab, "step": step, "prediction": told });
            let judged = answers.handle_grading_call("predict", &sent).unwrap();
            assert_eq!(judged["right"].as_bool(), case[2].as_bool(), "{case:?}");
        }
        for case in cases("answers") {
            let [id, told, expected] = [0, 1, 2].map(|at| case[at].as_str().unwrap());
            let mut questions = bank
                .questions()
                .iter()
                .map(|question| question.id.to_string());
            let id = questions.find(|whole| whole.starts_with(id)).unwrap();
            let verdict =
                answers.handle_grading_call("answer", &json!({ "id": id, "answer": told }));
            let mark = match verdict {
                Err(_) => "no answer",
                Ok(verdict) if verdict["is_proposed"] == true => "proposed",
                Ok(verdict) if verdict["by_magnitude"] == true => "magnitude",
                Ok(verdict) if verdict["right"] == true => "right",
                Ok(_) => "wrong",
            };
            assert_eq!(mark, expected, "{case:?}");
        }
    }
}

//! The question bank: TOML files in, checked questions out.
//!
//! A bank exists only when every file reads, every id is unique, every wrong option names a known
//! misconception, and every template can be filled in. So a question that is asked can be graded.

mod body;
mod check;
mod embedded;
mod entry;
mod error;
#[cfg(feature = "record")]
mod folder;
mod misconception;
mod poll;
#[cfg(feature = "record")]
mod prompt;
mod question;
pub(crate) mod revision;
mod table;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use uuid::Uuid;

pub use error::BankError;
pub use misconception::Misconception;
pub use poll::{Poll, PollSide, Vote};
#[cfg(feature = "record")]
pub use prompt::Prompt;
pub(crate) use question::TextUse;
pub use question::{
    AnswerOption, Body, KeyPoint, ParamValue, PrintReading, Question, Scale, WrongAnswer,
};

use entry::EntryPlace;
use misconception::Misconceptions;

/// A file of the bank, of misconceptions or of polls: its name for messages, and its text.
#[derive(Clone, Copy, Debug)]
pub struct BankFile<'a> {
    /// The name that messages give.
    pub name: &'a str,
    /// The TOML text.
    pub text: &'a str,
}

/// All questions, misconceptions and polls.
#[derive(Clone, Debug)]
pub struct Bank {
    questions: Vec<Question>,
    /// Where each of the questions stands.
    places: Vec<EntryPlace>,
    misconceptions: Misconceptions,
    polls: BTreeMap<u8, Poll>,
}

impl Bank {
    /// The bank inside this program. Its draws were checked when the program was tested, so that no command
    /// has to wait for [`Bank::check_draws`].
    ///
    /// # Errors
    /// [`BankError`] when it was built with a mistake; the tests make sure that it was not.
    pub fn embedded() -> Result<Self, BankError> {
        Self::load(
            &embedded::QUESTIONS,
            &embedded::MISCONCEPTIONS,
            &embedded::POLLS,
        )
    }

    /// What [`Bank::embedded`] is read from: questions, misconceptions and polls.
    #[must_use]
    pub fn embedded_files() -> (
        &'static [BankFile<'static>],
        BankFile<'static>,
        BankFile<'static>,
    ) {
        (
            &embedded::QUESTIONS,
            embedded::MISCONCEPTIONS,
            embedded::POLLS,
        )
    }

    /// A bank from files: questions in the order of the files. Every draw of every question is checked.
    ///
    /// # Errors
    /// [`BankError`] names the first mistake: file, question and field.
    pub fn read(
        files: &[BankFile<'_>],
        misconceptions: &BankFile<'_>,
        polls: &BankFile<'_>,
    ) -> Result<Self, BankError> {
        let bank = Self::load(files, misconceptions, polls)?;
        bank.check_draws()?;
        Ok(bank)
    }

    /// The bank in a folder: `misconceptions.toml`, `polls.toml`, and every `bank/*.toml` in the order of
    /// their names. As [`Bank::read`].
    ///
    /// # Errors
    /// [`BankError`] for a file that is missing or cannot be read; and as [`Bank::read`].
    #[cfg(feature = "record")]
    pub fn from_folder(path: &Path) -> Result<Self, BankError> {
        folder::read(path)
    }

    /// As [`Bank::read`], without [`Bank::check_draws`].
    ///
    /// # Errors
    /// As [`Bank::read`].
    pub fn load(
        files: &[BankFile<'_>],
        misconceptions: &BankFile<'_>,
        polls: &BankFile<'_>,
    ) -> Result<Self, BankError> {
        let misconceptions = misconception::read(misconceptions)?;
        let mut ids = BTreeSet::new();
        let (mut places, mut questions) = (Vec::new(), Vec::new());
        for file in files {
            for (place, question) in check::questions(file, &misconceptions, &mut ids)? {
                places.push(place);
                questions.push(question);
            }
        }
        Ok(Self {
            questions,
            places,
            misconceptions,
            polls: poll::read(polls, &mut ids)?,
        })
    }

    /// Fills every text and computes every formula of every question with every combination of its
    /// parameters' values. Whoever holds a bank for which this is fine can ask and grade all of it.
    ///
    /// # Errors
    /// [`BankError`] names the first mistake.
    pub fn check_draws(&self) -> Result<(), BankError> {
        let mut all = self.questions.iter().zip(&self.places);
        all.try_for_each(|(question, place)| check::every_draw(question, place))
    }

    /// All questions, in the order of the files.
    #[must_use]
    pub fn questions(&self) -> &[Question] {
        &self.questions
    }

    /// The question with this id.
    #[must_use]
    pub fn question(&self, id: Uuid) -> Option<&Question> {
        self.questions.iter().find(|question| question.id == id)
    }

    /// The questions of one lesson.
    #[must_use]
    pub fn lesson_questions(&self, lesson: u8) -> Vec<&Question> {
        self.questions
            .iter()
            .filter(|question| question.lesson == lesson)
            .collect()
    }

    /// The questions that the page of one lesson asks.
    #[must_use]
    pub fn page_questions(&self, lesson: u8) -> Vec<&Question> {
        let mut questions = self.lesson_questions(lesson);
        questions.retain(|question| question.on_page);
        questions
    }

    /// The lessons that have questions, ascending.
    #[must_use]
    pub fn lessons(&self) -> BTreeSet<u8> {
        self.questions
            .iter()
            .map(|question| question.lesson)
            .collect()
    }

    /// All misconceptions, by id.
    pub fn misconceptions(&self) -> impl Iterator<Item = &Misconception> {
        self.misconceptions.values().map(Arc::as_ref)
    }

    /// The misconception with this id.
    #[must_use]
    pub fn misconception(&self, id: &str) -> Option<&Misconception> {
        self.misconceptions.get(id).map(Arc::as_ref)
    }

    /// The poll of one lesson.
    #[must_use]
    pub fn poll(&self, lesson: u8) -> Option<&Poll> {
        self.polls.get(&lesson)
    }

    /// All polls, by lesson.
    pub fn polls(&self) -> impl Iterator<Item = &Poll> {
        self.polls.values()
    }
}

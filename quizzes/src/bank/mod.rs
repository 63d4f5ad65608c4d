//! The question bank, which is parsed from TOML files and validated.
//!
//! Loading succeeds only if every file parses, every id is unique, every misconception that is named exists, and
//! every template can be filled in. As a result, any question that is asked can also be graded.

mod body;
mod check;
mod embedded;
mod entry;
mod error;
mod excerpt;
#[cfg(feature = "record")]
mod folder;
mod misconception;
mod poll;
#[cfg(feature = "study")]
mod prompt;
mod question;
pub(crate) mod revision;
mod table;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use uuid::Uuid;

pub use error::BankError;
pub use excerpt::BankExcerpt;
pub use misconception::Misconception;
pub use poll::{Poll, PollSide, Vote};
pub use question::{
    AnswerOption, Body, KeyPoint, ParamValue, PrintReading, Question, Scale, WrongAnswer,
};
pub(crate) use question::{TextUse, is_picture_row, is_step};

use entry::{BankEntry, EntryLocation, parse_entries};
use misconception::Misconceptions;
use table::QuestionTable;

use crate::lesson::STAFF_CHAPTER;

/// A TOML file of questions, misconceptions or polls.
#[derive(Clone, Copy, Debug)]
pub struct BankFile<'a> {
    /// The file name to use in error messages.
    pub name: &'a str,
    /// The TOML text.
    pub text: &'a str,
}

/// All questions, misconceptions and polls.
#[derive(Clone, Debug)]
pub struct Bank {
    questions: Vec<Question>,
    /// The location of each question in the files, parallel to `questions`.
    places: Vec<EntryLocation>,
    misconceptions: Misconceptions,
    polls: BTreeMap<u8, Poll>,
    #[cfg(feature = "study")]
    pub(crate) syllabus: Arc<crate::syllabus::Syllabus>,
}

impl Bank {
    /// Loads the built-in question bank. This skips [`Bank::check_draws`] to start faster, because the tests already
    /// run it.
    ///
    /// # Errors
    /// Returns [`BankError`] if the built-in files are invalid, which the tests rule out.
    pub fn embedded() -> Result<Self, BankError> {
        Self::load(
            embedded::questions(),
            &embedded::misconceptions(),
            &embedded::polls(),
        )
    }

    /// Returns the files that [`Bank::embedded`] loads: the questions, the misconceptions and the polls.
    #[must_use]
    pub fn embedded_files() -> (
        &'static [BankFile<'static>],
        BankFile<'static>,
        BankFile<'static>,
    ) {
        (
            embedded::questions(),
            embedded::misconceptions(),
            embedded::polls(),
        )
    }

    /// Parses a bank and validates every variant of every question. The questions keep the order of `files`.
    ///
    /// # Errors
    /// Returns a [`BankError`] with the file, question and field of the first error.
    pub fn read(
        files: &[BankFile<'_>],
        misconceptions: &BankFile<'_>,
        polls: &BankFile<'_>,
    ) -> Result<Self, BankError> {
        let bank = Self::load(files, misconceptions, polls)?;
        bank.check_draws()?;
        Ok(bank)
    }

    /// Loads and validates the bank in a folder, like [`Bank::read`]. The folder contains `misconceptions.toml`,
    /// `polls.toml` and the `bank/*.toml` files, which are read in name order.
    ///
    /// # Errors
    /// Returns [`BankError`] if a file is missing or unreadable, or for any error from [`Bank::read`].
    #[cfg(feature = "record")]
    pub fn from_folder(path: &Path) -> Result<Self, BankError> {
        folder::read_bank(path)
    }

    /// Like [`Bank::read`], but skips [`Bank::check_draws`].
    ///
    /// # Errors
    /// Returns the same errors as [`Bank::read`].
    pub fn load(
        files: &[BankFile<'_>],
        misconceptions: &BankFile<'_>,
        polls: &BankFile<'_>,
    ) -> Result<Self, BankError> {
        Self::from_entries(
            files.iter().map(check::parse_tables),
            parse_entries(misconceptions, "misconception")?,
            parse_entries(polls, "poll"),
        )
    }

    /// Validates parsed entries. Errors are reported in the order of the files: misconceptions, questions, polls.
    fn from_entries(
        files: impl IntoIterator<Item = Result<Vec<BankEntry<QuestionTable>>, BankError>>,
        misconceptions: Vec<BankEntry<Misconception>>,
        polls: Result<Vec<BankEntry<Poll>>, BankError>,
    ) -> Result<Self, BankError> {
        let misconceptions = misconception::validate_misconceptions(misconceptions)?;
        let mut ids = BTreeSet::new();
        let (mut places, mut questions) = (Vec::new(), Vec::new());
        for file in files {
            for (place, question) in check::validate_questions(file?, &misconceptions, &mut ids)? {
                places.push(place);
                questions.push(question);
            }
        }
        Ok(Self {
            questions,
            places,
            misconceptions,
            polls: poll::validate_polls(polls?, &mut ids)?,
            #[cfg(feature = "study")]
            syllabus: Arc::default(),
        })
    }

    /// Checks that every template and formula works with every combination of its question's parameter values. If this
    /// succeeds, every question can be asked and graded.
    ///
    /// # Errors
    /// Returns a [`BankError`] for the first failure.
    pub fn check_draws(&self) -> Result<(), BankError> {
        let mut all = self.questions.iter().zip(&self.places);
        all.try_for_each(|(question, place)| check::check_every_variant(question, place))
    }

    /// Returns the bank without the questions of the optional staff-level chapter.
    #[must_use]
    pub fn without_staff_chapter(&self) -> Cow<'_, Self> {
        let is_kept = |question: &Question| question.lesson != STAFF_CHAPTER;
        if self.questions.iter().all(is_kept) {
            return Cow::Borrowed(self);
        }
        let entries = self.questions.iter().zip(&self.places);
        let (questions, places) = entries
            .filter(|(question, _)| is_kept(question))
            .map(|(question, place)| (question.clone(), place.clone()))
            .unzip();
        Cow::Owned(Self {
            questions,
            places,
            misconceptions: self.misconceptions.clone(),
            polls: self.polls.clone(),
            #[cfg(feature = "study")]
            syllabus: Arc::clone(&self.syllabus),
        })
    }

    /// Returns all questions, in file order.
    #[must_use]
    pub fn questions(&self) -> &[Question] {
        &self.questions
    }

    /// Returns the question with the given id.
    #[must_use]
    pub fn question(&self, id: Uuid) -> Option<&Question> {
        self.questions.iter().find(|question| question.id == id)
    }

    /// Returns the questions for one lesson.
    #[must_use]
    pub fn lesson_questions(&self, lesson: u8) -> Vec<&Question> {
        self.questions
            .iter()
            .filter(|question| question.lesson == lesson)
            .collect()
    }

    /// Returns the questions that appear on a lesson's web page.
    #[must_use]
    pub fn page_questions(&self, lesson: u8) -> Vec<&Question> {
        let mut questions = self.lesson_questions(lesson);
        questions.retain(|question| question.on_page);
        questions
    }

    /// Returns the numbers of the lessons that have questions.
    #[must_use]
    pub fn lessons(&self) -> BTreeSet<u8> {
        self.questions
            .iter()
            .map(|question| question.lesson)
            .collect()
    }

    /// Returns all misconceptions, sorted by id.
    pub fn misconceptions(&self) -> impl Iterator<Item = &Misconception> {
        self.misconceptions.values().map(Arc::as_ref)
    }

    /// Returns the misconception with the given id.
    #[must_use]
    pub fn misconception(&self, id: &str) -> Option<&Misconception> {
        self.misconceptions.get(id).map(Arc::as_ref)
    }

    /// Returns the poll for one lesson.
    #[must_use]
    pub fn poll(&self, lesson: u8) -> Option<&Poll> {
        self.polls.get(&lesson)
    }

    /// Returns all polls, in lesson order.
    pub fn polls(&self) -> impl Iterator<Item = &Poll> {
        self.polls.values()
    }
}

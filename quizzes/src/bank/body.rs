//! Parses and validates the fields that are specific to each question type.

use std::sync::Arc;

use super::entry::EntryLocation;
use super::misconception::Misconceptions;
use super::table::{QuestionTable, WrongAnswerTable};
use super::{
    AnswerOption, BankError, Body, KeyPoint, Misconception, PrintReading, Scale, WrongAnswer,
};

/// The maximum number of options or ordering items in one question.
const SHOWN_MAX: usize = 9;

/// Moves the fields for the question's type out of `table`, and rejects any fields that belong to another type.
pub(super) fn take_body_from_table(
    table: &mut QuestionTable,
    misconceptions: &Misconceptions,
    place: &EntryLocation,
) -> Result<Body, BankError> {
    let fields = QuestionBodyParser {
        misconceptions,
        place,
    };
    let body = match table.kind.as_str() {
        "single" => fields.parse_single_choice(table)?,
        "multiple" => Body::Multiple(fields.parse_options(table)?),
        "numeric" => fields.parse_numeric(table)?,
        "ordering" => fields.parse_ordering(table)?,
        "short" => fields.parse_short_answer(table)?,
        "predict" => fields.parse_prediction(table)?,
        other => {
            let known = "single, multiple, numeric, ordering, short or predict";
            return Err(place.error("type", format!("'{other}' is not one of {known}")));
        }
    };
    match first_unused_field(table) {
        Some(field) => Err(place.error(field, format!("not allowed in a {} question", table.kind))),
        None => Ok(body),
    }
}

fn first_unused_field(table: &QuestionTable) -> Option<&'static str> {
    [
        ("options", table.options.is_some()),
        ("answer", table.answer.is_some()),
        ("unit", table.unit.is_some()),
        ("tolerance", table.tolerance.is_some()),
        ("estimate", table.estimate.is_some()),
        ("items", table.items.is_some()),
        ("keywords", table.keywords.is_some()),
        ("need", table.need.is_some()),
        ("script", table.script.is_some()),
        ("ask", table.ask.is_some()),
        ("reads", table.reads.is_some()),
        ("fair", table.fair.is_some()),
        ("wrong", table.wrong.is_some()),
    ]
    .into_iter()
    .find_map(|(field, is_there)| is_there.then_some(field))
}

struct QuestionBodyParser<'a> {
    misconceptions: &'a Misconceptions,
    place: &'a EntryLocation,
}

impl QuestionBodyParser<'_> {
    fn require_field<T>(&self, field: &str, value: Option<T>) -> Result<T, BankError> {
        value.ok_or_else(|| self.place.error(field, "it is missing"))
    }

    /// Returns an error about `field` with the message `rule`, unless `holds` is true.
    fn ensure(&self, holds: bool, field: &str, rule: &str) -> Result<(), BankError> {
        match holds {
            true => Ok(()),
            false => Err(self.place.error(field, rule)),
        }
    }

    fn find_misconception(&self, part: &str, id: &str) -> Result<Arc<Misconception>, BankError> {
        let known = self.misconceptions.get(id).cloned();
        known.ok_or_else(|| {
            let field = format!("{part}.misconception");
            self.place.error(field, format!("no misconception '{id}'"))
        })
    }

    /// Returns the misconception behind a wrong answer, which doesn't have to name one.
    fn find_mistake(
        &self,
        part: &str,
        id: Option<String>,
    ) -> Result<Arc<Misconception>, BankError> {
        match id {
            Some(id) => self.find_misconception(part, &id),
            None => Ok(Arc::new(Misconception::unnamed())),
        }
    }

    fn check_option_count<T>(&self, field: &str, shown: &[T]) -> Result<(), BankError> {
        let rule = format!("expected 2 to {SHOWN_MAX}");
        self.ensure((2..=SHOWN_MAX).contains(&shown.len()), field, &rule)
    }

    fn parse_single_choice(&self, table: &mut QuestionTable) -> Result<Body, BankError> {
        let options = self.parse_options(table)?;
        let right = options.iter().filter(|option| option.is_right()).count();
        self.ensure(right == 1, "options", "exactly one must be correct")?;
        Ok(Body::Single(options))
    }

    fn parse_options(&self, table: &mut QuestionTable) -> Result<Vec<AnswerOption>, BankError> {
        let written = self.require_field("options", table.options.take())?;
        self.check_option_count("options", &written)?;
        let mut options = Vec::new();
        for (index, option) in written.into_iter().enumerate() {
            let part = format!("options[{index}]");
            self.ensure(
                !option.correct || option.misconception.is_none(),
                &format!("{part}.misconception"),
                "a correct option cannot have a misconception",
            )?;
            self.place.require_nonblank([
                (format!("{part}.text").as_str(), &option.text),
                (format!("{part}.feedback").as_str(), &option.feedback),
            ])?;
            let misconception =
                (!option.correct).then(|| self.find_mistake(&part, option.misconception));
            options.push(AnswerOption {
                text: option.text,
                feedback: option.feedback,
                misconception: misconception.transpose()?,
            });
        }
        self.ensure(
            options.iter().any(AnswerOption::is_right),
            "options",
            "at least one must be correct",
        )?;
        Ok(options)
    }

    fn parse_scale(&self, table: &mut QuestionTable) -> Result<Scale, BankError> {
        let tolerance = self.require_field("tolerance", table.tolerance.take())?;
        let is_sound = tolerance.is_finite() && tolerance >= 0.0;
        self.ensure(is_sound, "tolerance", "expected 0 or more")?;
        Ok(Scale {
            unit: table.unit.take().unwrap_or_default(),
            tolerance,
            is_estimate: table.estimate.take().unwrap_or(false),
        })
    }

    fn parse_wrong_answer(
        &self,
        part: &str,
        wrong: WrongAnswerTable,
    ) -> Result<WrongAnswer, BankError> {
        self.place
            .require_nonblank([(format!("{part}.feedback").as_str(), &wrong.feedback)])?;
        Ok(WrongAnswer {
            misconception: self.find_mistake(part, wrong.misconception)?,
            answer: wrong
                .answer
                .map(|answer| answer.into_text())
                .unwrap_or_default(),
            feedback: wrong.feedback,
        })
    }

    fn parse_wrong_answers(
        &self,
        table: &mut QuestionTable,
    ) -> Result<Vec<WrongAnswer>, BankError> {
        let written = self.require_field("wrong", table.wrong.take())?;
        self.ensure(
            !written.is_empty(),
            "wrong",
            "name at least one wrong answer",
        )?;
        let wrongs = written.into_iter().enumerate().map(|(index, wrong)| {
            let part = format!("wrong[{index}]");
            let is_swap = wrong.swapped.is_some();
            self.ensure(
                !is_swap,
                &format!("{part}.swapped"),
                "allowed only in an ordering question",
            )?;
            let has_answer = wrong.answer.is_some();
            self.ensure(has_answer, &format!("{part}.answer"), "it is missing")?;
            self.parse_wrong_answer(&part, wrong)
        });
        wrongs.collect()
    }

    fn parse_numeric(&self, table: &mut QuestionTable) -> Result<Body, BankError> {
        Ok(Body::Numeric {
            answer: self
                .require_field("answer", table.answer.take())?
                .into_text(),
            scale: self.parse_scale(table)?,
            wrong: self.parse_wrong_answers(table)?,
        })
    }

    fn parse_ordering(&self, table: &mut QuestionTable) -> Result<Body, BankError> {
        let items = self.require_field("items", table.items.take())?;
        self.check_option_count("items", &items)?;
        let written = self.require_field("wrong", table.wrong.take())?;
        let Ok([wrong]) = <[WrongAnswerTable; 1]>::try_from(written) else {
            let rule =
                "an ordering question needs exactly one, for the pair that must not be swapped";
            return Err(self.place.error("wrong", rule));
        };
        self.ensure(
            wrong.answer.is_none(),
            "wrong[0].answer",
            "not allowed in an ordering question",
        )?;
        let swapped = self.require_field("wrong[0].swapped", wrong.swapped)?;
        let [earlier, later] = swapped;
        let are_places = 1 <= earlier && earlier < later && later <= items.len();
        let rule = "expected two item positions, starting at 1, in ascending order";
        self.ensure(are_places, "wrong[0].swapped", rule)?;
        Ok(Body::Ordering {
            items,
            swapped,
            wrong: self.parse_wrong_answer("wrong[0]", wrong)?,
        })
    }

    fn parse_short_answer(&self, table: &mut QuestionTable) -> Result<Body, BankError> {
        let keywords = self.require_field("keywords", table.keywords.take())?;
        let need = self.require_field("need", table.need.take())?;
        let is_reached = (1..=keywords.len()).contains(&need);
        self.ensure(is_reached, "need", "expected 1 to the number of keywords")?;
        let mut points = Vec::new();
        for (index, keyword) in keywords.into_iter().enumerate() {
            let part = format!("keywords[{index}]");
            let rule = "expected word prefixes or phrases";
            for (name, phrases) in [
                ("any", &keyword.any),
                ("denied", &keyword.denied),
                ("opposite", &keyword.opposite),
            ] {
                let are_words = phrases
                    .iter()
                    .all(|one| one.contains(char::is_alphanumeric));
                self.ensure(are_words, &format!("{part}.{name}"), rule)?;
            }
            self.place.require_nonblank([
                (format!("{part}.point").as_str(), &keyword.point),
                (format!("{part}.missing").as_str(), &keyword.missing),
            ])?;
            let misconception = keyword
                .misconception
                .map(|id| self.find_misconception(&part, &id));
            points.push(KeyPoint {
                any: keyword.any,
                denied: keyword.denied,
                opposite: keyword.opposite,
                required: keyword.required,
                point: keyword.point,
                missing: keyword.missing,
                misconception: misconception.transpose()?,
            });
        }
        Ok(Body::Short { points, need })
    }

    fn parse_prediction(&self, table: &mut QuestionTable) -> Result<Body, BankError> {
        let script = self.require_field("script", table.script.take())?;
        let ask = self.require_field("ask", table.ask.take())?;
        let label = format!("{ask}:");
        let has_label = script
            .lines()
            .any(|line| line.trim_start().starts_with(&label));
        let rule = format!("no line of the script is labeled '{label}'");
        self.ensure(has_label, "ask", &rule)?;
        let reads = match self.require_field("reads", table.reads.take())?.as_str() {
            "number" => PrintReading::Number {
                scale: self.parse_scale(table)?,
                fair: self.require_field("fair", table.fair.take())?.into_text(),
            },
            "text" => PrintReading::Text,
            other => {
                let rule = format!("'{other}' is neither number nor text");
                return Err(self.place.error("reads", rule));
            }
        };
        Ok(Body::Predict {
            script,
            ask,
            reads,
            wrong: self.parse_wrong_answers(table)?,
        })
    }
}

//! A validated question, with its correct answer and the misconception behind each wrong answer.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;
use uuid::Uuid;

use super::Misconception;

/// A question in the bank. Its texts may contain `{{name}}` placeholders, which [`crate::DrawnQuestion`] fills in.
#[derive(Clone, Debug)]
pub struct Question {
    /// The question's permanent id, which stays the same when the text is edited.
    pub id: Uuid,
    /// A hash of the question as 16 hexadecimal digits, which changes with every edit.
    pub revision: String,
    /// The lesson number, starting at 1.
    pub lesson: u8,
    /// The difficulty level: 1 to recall a fact, 2 to apply one rule, 3 to combine rules, 4 to spot a hidden condition,
    /// and 5 to construct a counterexample.
    pub difficulty: u8,
    /// The question's categories, from `mechanism`, `failure`, `number`, `system`, `trap` and `scenario`.
    pub tags: Vec<String>,
    /// Whether the question appears on the lesson's web page.
    pub on_page: bool,
    /// Whether the question is reserved for the final exam. An exam question never appears on a lesson's page.
    pub is_exam: bool,
    /// The text of the question.
    pub stem: String,
    /// A hint that doesn't give the answer away.
    pub hint: Option<String>,
    /// The explanation of the correct answer.
    pub explanation: String,
    /// A model answer to say aloud in an interview.
    pub interview: String,
    /// The citation for the facts in the question.
    pub source: String,
    /// A link to the lesson section that covers this topic, as `NN-name` or `NN-name#heading`.
    pub anchor: String,
    /// The possible values of each parameter, keyed by parameter name.
    pub params: BTreeMap<String, Vec<ParamValue>>,
    /// Additional named values, each defined by a formula over the parameters.
    pub derived: BTreeMap<String, String>,
    /// The question type and its answer key.
    pub body: Body,
}

/// The type of a question, with its answer key.
#[derive(Clone, Debug)]
pub enum Body {
    /// A single-choice question, with exactly one correct option.
    Single(Vec<AnswerOption>),
    /// A multiple-select question. The learner must choose all the correct options and no others.
    Multiple(Vec<AnswerOption>),
    /// A question whose answer is a number.
    Numeric {
        /// The correct answer, as a formula over the parameters.
        answer: String,
        /// The answer's unit and tolerance.
        scale: Scale,
        /// The anticipated wrong answers, each given as a formula.
        wrong: Vec<WrongAnswer>,
    },
    /// A question that asks the learner to put shuffled items in order.
    Ordering {
        /// The items in the correct order.
        items: Vec<String>,
        /// The 1-based positions of two items in `items`, in ascending order. An answer that reverses these two items
        /// reveals the misconception in `wrong`.
        swapped: [usize; 2],
        /// The feedback and misconception for reversing the `swapped` items. Its `answer` field is empty.
        wrong: WrongAnswer,
    },
    /// A question answered in a sentence or two, and graded by the key points that the answer makes.
    Short {
        /// The key points to look for.
        points: Vec<KeyPoint>,
        /// The minimum number of key points in a correct answer.
        need: usize,
    },
    /// A question that asks the learner to predict the output of one step of a scenario script.
    Predict {
        /// The scenario script, which may contain `{{name}}` placeholders.
        script: String,
        /// The label of the script step whose output is the correct answer.
        ask: String,
        /// How to compare the step's output with the learner's answer.
        reads: PrintReading,
        /// The anticipated wrong answers: formulas for a numeric prediction, and literal output otherwise.
        wrong: Vec<WrongAnswer>,
    },
}

/// One text of a question, as its field name, its content and its purpose.
pub(crate) type QuestionText<'q> = (&'static str, &'q str, TextUse);

impl Question {
    /// Returns the number of combinations of parameter values.
    #[must_use]
    pub fn combinations(&self) -> usize {
        self.params.values().map(Vec::len).product()
    }

    /// Returns whether this is a prediction whose stem tells its script as a list of steps. The learner then chooses
    /// among its outcomes, and doesn't see the script.
    pub(crate) fn has_steps(&self) -> bool {
        matches!(self.body, Body::Predict { .. }) && self.stem.lines().any(is_step)
    }

    /// Returns every text and formula of the question, for validation and linting.
    pub(crate) fn all_texts(&self) -> Vec<QuestionText<'_>> {
        use TextUse::{Asked, Formula, Run, Told};
        let mut texts: Vec<QuestionText<'_>> = vec![("stem", &self.stem, Asked)];
        texts.extend(self.hint.iter().map(|hint| ("hint", hint.as_str(), Asked)));
        texts.push(("explanation", &self.explanation, Told));
        texts.push(("interview", &self.interview, Told));
        texts.push(("source", &self.source, Told));
        let (wrong, answer_use): (&[WrongAnswer], TextUse) = match &self.body {
            Body::Single(options) | Body::Multiple(options) => {
                for option in options {
                    texts.push(("options.text", &option.text, Asked));
                    texts.push(("options.feedback", &option.feedback, Told));
                }
                (&[], Formula)
            }
            Body::Ordering { items, wrong, .. } => {
                texts.extend(items.iter().map(|item| ("items", item.as_str(), Asked)));
                (std::slice::from_ref(wrong), Run)
            }
            Body::Short { points, .. } => {
                for point in points {
                    texts.push(("keywords.point", &point.point, Told));
                    texts.push(("keywords.missing", &point.missing, Told));
                }
                (&[], Formula)
            }
            Body::Numeric { answer, wrong, .. } => {
                texts.push(("answer", answer, Formula));
                (wrong, Formula)
            }
            Body::Predict {
                script,
                reads,
                wrong,
                ..
            } => {
                texts.push(("script", script, Run));
                match reads {
                    PrintReading::Number { fair, .. } => {
                        texts.push(("fair", fair, Formula));
                        (wrong, Formula)
                    }
                    PrintReading::Text => (wrong, Run),
                }
            }
        };
        for wrong in wrong {
            texts.push(("wrong.answer", &wrong.answer, answer_use));
            texts.push(("wrong.feedback", &wrong.feedback, Told));
        }
        texts
    }

    /// Returns the misconceptions behind the question's wrong answers.
    pub(crate) fn misconceptions(&self) -> Vec<&Misconception> {
        let named: Vec<Option<&Arc<Misconception>>> = match &self.body {
            Body::Single(options) | Body::Multiple(options) => options
                .iter()
                .map(|one| one.misconception.as_ref())
                .collect(),
            Body::Numeric { wrong, .. } | Body::Predict { wrong, .. } => {
                wrong.iter().map(|one| Some(&one.misconception)).collect()
            }
            Body::Ordering { wrong, .. } => vec![Some(&wrong.misconception)],
            Body::Short { points, .. } => points
                .iter()
                .map(|one| one.misconception.as_ref())
                .collect(),
        };
        let all = named.into_iter().flatten().map(Arc::as_ref);
        all.filter(|it| it.is_named()).collect()
    }

    /// Returns the index and the value of each parameter in the combination with the zero-based index `number`, which must be less
    /// than [`Question::combinations`].
    pub(crate) fn parameter_combination(
        &self,
        mut number: usize,
    ) -> Vec<(&str, usize, &ParamValue)> {
        let drawn = self.params.iter().map(|(name, values)| {
            let index = number % values.len();
            number /= values.len();
            (name.as_str(), index, &values[index])
        });
        drawn.collect()
    }
}

/// Returns whether a line of a stem is one of a list of steps.
pub(crate) fn is_step(line: &str) -> bool {
    line.starts_with("- ")
}

/// Returns whether a line of a stem is a row of a picture, such as `[n1: milk] -x- [n2: down]`.
pub(crate) fn is_picture_row(line: &str) -> bool {
    line.ends_with(']') && !is_step(line)
}

/// The purpose of a text in a question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TextUse {
    /// The text is shown before the learner answers.
    Asked,
    /// The text is shown after the learner answers, so it may use the `{{answer}}` placeholder.
    Told,
    /// The text is a scenario script or its output.
    Run,
    /// The text is an arithmetic formula.
    Formula,
}

impl Body {
    /// Returns the question type's name, as written in the bank files.
    #[must_use]
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Single(_) => "single",
            Self::Multiple(_) => "multiple",
            Self::Numeric { .. } => "numeric",
            Self::Ordering { .. } => "ordering",
            Self::Short { .. } => "short",
            Self::Predict { .. } => "predict",
        }
    }
}

/// One option of a single-choice or multiple-select question.
#[derive(Clone, Debug)]
pub struct AnswerOption {
    /// The text of the option.
    pub text: String,
    /// The feedback that explains why this option is right or wrong.
    pub feedback: String,
    /// The misconception behind a wrong option, or `None` if the option is correct. Its id is empty if the mistake
    /// isn't a common misconception.
    pub misconception: Option<Arc<Misconception>>,
}

impl AnswerOption {
    /// Returns whether this option is correct.
    #[must_use]
    pub fn is_right(&self) -> bool {
        self.misconception.is_none()
    }
}

/// The unit and tolerance for grading a numeric answer.
#[derive(Clone, Debug, PartialEq)]
pub struct Scale {
    /// The answer's unit, or an empty string for a plain number.
    pub unit: String,
    /// The largest absolute error that still counts as correct, in the answer's unit.
    pub tolerance: f64,
    /// Whether the answer is an estimate, in which case any value within a factor of two is also correct.
    pub is_estimate: bool,
}

/// How a script step's output is compared with the learner's prediction.
#[derive(Clone, Debug, PartialEq)]
pub enum PrintReading {
    /// Compares only the number in the output.
    Number {
        /// The number's unit and tolerance.
        scale: Scale,
        /// A formula for the answer that a learner who knows the rule would calculate. It must be accepted in every
        /// variant, so the tolerance has to cover effects that nobody can calculate, such as hash randomness.
        fair: String,
    },
    /// Compares the values in the output, ignoring order, case, spaces, quotes and brackets.
    Text,
}

/// An anticipated wrong answer, with its feedback and the misconception that it reveals.
#[derive(Clone, Debug)]
pub struct WrongAnswer {
    /// The wrong answer, as a formula or as literal output.
    pub answer: String,
    /// The feedback for a learner who gives this answer.
    pub feedback: String,
    /// The misconception that leads to this answer. Its id is empty if the mistake isn't a common misconception.
    pub misconception: Arc<Misconception>,
}

/// A point that a short answer should make.
#[derive(Clone, Debug)]
pub struct KeyPoint {
    /// Word prefixes or phrases that are typical of the point. Grading ignores these, `denied` and `opposite`.
    pub any: Vec<String>,
    /// Phrases that make the point only when negated, such as "help" in "does not help".
    pub denied: Vec<String>,
    /// Phrases that claim the opposite. Using one cancels the point, unless the same sentence negates it.
    pub opposite: Vec<String>,
    /// Whether an answer without this point is wrong, regardless of its other points.
    pub required: bool,
    /// A description of the point, to show to the learner.
    pub point: String,
    /// The feedback for an answer that omits this point.
    pub missing: String,
    /// The misconception that a failing answer reveals by omitting this point, if any.
    pub misconception: Option<Arc<Misconception>>,
}

/// One value that a parameter may take.
#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(untagged)]
pub enum ParamValue {
    /// A number, which formulas may use.
    Number(f64),
    /// A word, such as a key's name.
    Word(String),
}

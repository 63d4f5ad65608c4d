//! Lint rules for prediction questions, which run every variant. The scripts must be distinct and pass, and their
//! answers must vary. The `fair` answer must be accepted, and the anticipated wrong answers must not be.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use kvorum::script::{RunOptions, run_typed};

use super::report::LintReport;
use super::unstated::find_unstated_details;
use crate::answer::AnswerInput;
use crate::bank::{Bank, Body, PrintReading, Question};
use crate::drawn::DrawnQuestion;
use crate::grade::{GradeError, prediction_matches};
use crate::outcomes::Outcome;
use crate::simulator::StepOutput;

/// The minimum number of parameter combinations in a prediction question. Each must produce a different script.
const COMBINATIONS_MIN: usize = 100;
/// The number of variants that are run twice, to check that their output is deterministic.
const TWICE: usize = 100;
/// The maximum numbers of lines in a script and of characters per line. A script is shown indented by four in an
/// 80-column terminal.
const LINES_MAX: usize = 14;
const LINE_CHARS_MAX: usize = 72;
/// The minimum number of anticipated wrong answers.
const WRONG_MIN: usize = 2;
/// The number of choices in a prediction that is told in steps.
const CHOICES: RangeInclusive<usize> = 2..=6;
/// The minimum number of distinct correct answers across a question's variants.
const KEYS_MIN: usize = 2;

pub(super) fn check_predictions(
    bank: &Bank,
    watch: &mut dyn FnMut(usize, usize),
    report: &mut LintReport,
) {
    let is_prediction = |question: &&Question| matches!(question.body, Body::Predict { .. });
    let predictions: Vec<&Question> = bank.questions().iter().filter(is_prediction).collect();
    let runs = predictions.iter().map(|q| q.combinations()).sum();
    let mut done = 0;
    watch(done, runs);
    for question in predictions {
        let mut survey = VariantCheckResults::default();
        // The seeds from 0 to N - 1 cover all N parameter combinations.
        for draw in 0..question.combinations() {
            let asked = DrawnQuestion::new(question, draw as u64);
            if let Err(what) = survey.check_variant(&asked, draw < TWICE) {
                survey.report_once("run", format!("at {}: {what}", asked.format_parameters()));
            }
            done += 1;
            watch(done, runs);
        }
        survey.check_across_variants(question);
        if question.has_steps() && survey.mistakes.is_empty() {
            for message in find_unstated_details(question, &survey.outputs) {
                report.add_question_finding(question, "unstated", message);
            }
        }
        for (_, message) in survey.mistakes {
            report.add_question_finding(question, "predict", message);
        }
    }
}

/// The results collected from all variants of one prediction question.
#[derive(Default)]
struct VariantCheckResults {
    /// The first occurrence of each kind of problem, as the kind and its message.
    mistakes: Vec<(String, String)>,
    scripts: BTreeSet<String>,
    keys: BTreeSet<String>,
    /// The result of each variant that is told in steps, by its stem. The words alone must decide the result.
    stems: BTreeMap<String, String>,
    runs: usize,
    /// The result of each variant that ran, by seed.
    outputs: Vec<StepOutput>,
    /// For each anticipated wrong answer, the number of variants in which it was graded as correct.
    wrong_right: Vec<usize>,
}

impl VariantCheckResults {
    fn report_once(&mut self, kind: &str, message: String) {
        if self.mistakes.iter().all(|(known, _)| known != kind) {
            self.mistakes.push((kind.to_owned(), message));
        }
    }

    /// Runs one variant and grades its correct, fair and anticipated wrong answers. Returns an error message if the
    /// script can't be run.
    fn check_variant(&mut self, asked: &DrawnQuestion<'_>, twice: bool) -> Result<(), String> {
        let Body::Predict {
            ask, reads, wrong, ..
        } = &asked.question().body
        else {
            return Ok(());
        };
        let at = || format!("at {}", asked.format_parameters());
        let script = asked.script().unwrap_or_default();
        self.check_script(&script);
        let report = run_typed("predict.kv", &script, &RunOptions::default());
        let (report, results) = report.map_err(|error| error.to_string())?;
        if !report.passed() {
            return Err("an expectation of the script fails".to_owned());
        }
        let mut steps = report.steps.iter().zip(results);
        let found = steps.find(|(step, _)| step.label.as_ref() == Some(ask));
        let (step, result) = found.ok_or_else(|| format!("no step is labeled '{ask}'"))?;
        let (printed, result) = (&step.printed, StepOutput::from(&result));
        if printed.trim().is_empty() || printed.contains('\n') {
            return Err(format!("'{ask}' must print exactly one line: {printed:?}"));
        }
        let failed = |error: GradeError| error.to_string();
        let judge = |answer: &AnswerInput| {
            asked
                .grade_with_known_output(answer, &result)
                .map_err(failed)
        };
        let key = asked.answer_from_output(&result).map_err(failed)?;
        let verdict = match twice {
            // `grade` runs the script again, which checks determinism.
            true => asked.grade(&key).map_err(failed)?,
            false => judge(&key)?,
        };
        let has_steps = asked.question().has_steps();
        if has_steps {
            let options = asked.options();
            let happens = |outcome: &&Outcome| match &outcome.prediction {
                AnswerInput::Text(output) => prediction_matches(printed, output),
                number => judge(number).is_ok_and(|it| it.right),
            };
            let right = asked.outcomes().iter().filter(happens).count();
            if right != 1 || !CHOICES.contains(&options.len()) {
                let (least, most) = CHOICES.into_inner();
                let rule = format!("expected {least} to {most} choices, of which one is {printed}");
                self.report_once("choices", format!("{}: {rule}: {options:?}", at()));
            }
            if let Some(earlier) = self.stems.insert(asked.stem(), verdict.key.clone())
                && earlier != verdict.key
            {
                let message = format!(
                    "{}: the same stem has the results {earlier} and {printed}",
                    at()
                );
                self.report_once("stem", message);
            }
        }
        if !(verdict.right && (has_steps || verdict.key.contains(printed.as_str()))) {
            let key = &verdict.key;
            let message = format!("{}: a fresh run prints {printed}, the key is {key}", at());
            self.report_once("key", message);
        }
        let is_number = *reads != PrintReading::Text;
        if let PrintReading::Number { fair, .. } = reads {
            let value = asked.evaluate_validated(fair);
            let verdict = judge(&AnswerInput::Number(value))?;
            if !verdict.right {
                let message = format!("{}: fair is {value}, the key is {}", at(), verdict.key);
                self.report_once("fair", message);
            }
        }
        self.wrong_right.resize(wrong.len(), 0);
        for (index, listed) in wrong.iter().enumerate() {
            let answer = match is_number {
                true => AnswerInput::Number(asked.evaluate_validated(&listed.answer)),
                false => AnswerInput::Text(asked.fill_placeholders(&listed.answer)),
            };
            if asked.can_grade(&answer) && judge(&answer)?.right {
                self.wrong_right[index] += 1;
                if is_number {
                    let answer = &listed.answer;
                    let message =
                        format!("{}: the wrong answer {answer} is right: {printed}", at());
                    self.report_once(&format!("wrong {index}"), message);
                }
            }
        }
        self.keys.insert(printed.clone());
        self.scripts.insert(script);
        self.outputs.push(result);
        self.runs += 1;
        Ok(())
    }

    fn check_script(&mut self, script: &str) {
        let lines = script.lines().count();
        if lines > LINES_MAX {
            let message = format!("the script has {lines} lines, expected at most {LINES_MAX}");
            self.report_once("lines", message);
        }
        for line in script.lines() {
            let chars = line.chars().count();
            if chars > LINE_CHARS_MAX {
                let what = format!("{chars} characters, expected at most {LINE_CHARS_MAX}: {line}");
                self.report_once("long", format!("a line of the script has {what}"));
            }
        }
        if script.contains("->") {
            let message = "the script has '->', which reveals the answer";
            self.report_once("arrow", message.to_owned());
        }
    }

    /// Checks the rules that apply to all variants together, after every variant has run.
    fn check_across_variants(&mut self, question: &Question) {
        let Body::Predict { wrong, reads, .. } = &question.body else {
            return;
        };
        let (all, different) = (question.combinations(), self.scripts.len());
        if all < COMBINATIONS_MIN {
            let what = format!("{all} combinations, expected at least {COMBINATIONS_MIN}");
            self.report_once("combinations", format!("its parameters have {what}"));
        }
        if self.runs == all && different < all {
            let message = format!("{all} combinations give only {different} different scripts");
            self.report_once("scripts", message);
        }
        if wrong.len() < WRONG_MIN {
            let message = format!("it lists fewer than {WRONG_MIN} wrong answers");
            self.report_once("few", message);
        }
        if self.runs > 0 && self.keys.len() < KEYS_MIN {
            let keys = Vec::from_iter(self.keys.iter().cloned()).join(", ");
            self.report_once("keys", format!("every variant has the same answer: {keys}"));
        }
        for (index, wrong) in wrong.iter().enumerate() {
            let is_always_right = self.runs > 0 && self.wrong_right[index] == self.runs;
            if *reads == PrintReading::Text && is_always_right {
                let message = format!(
                    "the wrong answer {} is correct in every variant",
                    wrong.answer
                );
                self.report_once(&format!("always {index}"), message);
            }
        }
    }
}

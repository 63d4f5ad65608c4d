//! Builds failure reports in the learner's programming language, with line numbers from the learner's file.

use super::{CheckRunner, FailedCase, FailingCase, FailureCause, lock_harness};
use crate::code::wrap_line;
use crate::edge_cases::MANY;
use crate::failure::{Failure, Frame, Happened, truncate};
use crate::form::{Layer, Step, Wrong};
use crate::harness::{Raised, Reply};
use crate::language::Language;

/// The number of calls that a report shows from each end of a long, repetitive case. The saved test has all of them.
const END_CALLS: usize = 8;
/// The maximum length of the explanation of such a case, in characters. It may list every key.
const LONG_WHY_CHARS_MAX: usize = 240;

impl CheckRunner<'_> {
    /// Formats one line of text as a comment in the learner's language.
    pub(super) fn format_comment(&self, text: &str) -> String {
        match self.language {
            Language::Python => format!("# {text}"),
            Language::Java => format!("// {text}"),
        }
    }

    pub(super) fn build_load_failure(&self, loaded: Reply) -> Failure {
        let card = &self.exercise.card;
        let class = match self.language {
            Language::Python => card.class.as_deref(),
            Language::Java => Some(card.file_stem(self.language)),
        };
        // An exception with no stack frames, other than a syntax error, may mean that the file is valid but lacks the
        // expected class.
        let is_whole = matches!(&loaded.answer, Err(Raised::Exception { kind, frames, .. })
            if frames.is_empty() && kind != "SyntaxError");
        let has = |class: &&str| self.source.contains(&format!("class {class}"));
        let missing = class.filter(|class| is_whole && !has(class));
        let words = match loaded.answer {
            Err(Raised::Exception { text, frames, .. }) => match frames.last() {
                Some(Frame { file, line, .. }) => format!("{file}:{line}  {text}"),
                None => text,
            },
            Err(Raised::Stuck { frames }) => {
                let line = frames
                    .last()
                    .map_or(String::new(), |at| format!(":{}", at.line));
                format!(
                    "{}{line}  loading the file timed out",
                    self.learner_file_name()
                )
            }
            Err(Raised::Gone { text }) => format!(
                "{}  loading the file terminated the process ({text})",
                self.learner_file_name()
            ),
            Ok(_) => String::new(),
        };
        let words = missing.map_or(words, |class| {
            let reset = match self.is_embedded {
                true => "the Reset button".to_owned(),
                false => format!(
                    "`kvorum exercise reset {}`, which keeps a backup of this file",
                    card.number
                ),
            };
            format!(
                "{}  has no class {class}, which the checks need. Give your class that name, or start over with {reset}.",
                self.learner_file_name(),
            )
        });
        Failure {
            layer: Layer::Examples,
            test: "the file loads".to_owned(),
            file: self.learner_file_name(),
            line: None,
            method: String::new(),
            happened: Happened::NotLoaded(words),
            program: Vec::new(),
            run: None,
            printed: loaded.printed,
            more: loaded.more,
        }
    }

    pub(crate) fn learner_file_name(&self) -> String {
        self.exercise.card.file(self.language).to_owned()
    }

    pub(crate) fn save_case_and_build_failure(
        &self,
        layer: Layer,
        test: &str,
        mut miss: FailedCase,
    ) -> Failure {
        self.save_failing_case(FailingCase::Calls {
            rule: test.to_owned(),
            steps: miss.steps.clone(),
        });
        let last = miss.steps.last().cloned();
        let with_enums = |text: String| {
            self.exercise
                .substitute_enum_constants(self.language, &self.source, &text)
        };
        let mut calls = self.exercise.card.format_calls(&miss.steps, self.language);
        if !self.exercise.is_in_lesson() && calls.len() > MANY {
            let hidden = END_CALLS..calls.len() - END_CALLS;
            let gap = self.format_comment(&format!("... and {} similar calls", hidden.len()));
            calls.splice(hidden, [gap]);
            if let FailureCause::Wrong(wrong, _) = &mut miss.what {
                wrong.why = truncate(&wrong.why, LONG_WHY_CHARS_MAX);
            }
        }
        let program = calls
            .into_iter()
            .flat_map(|call| wrap_line(&with_enums(call)));
        let method = last.as_ref().map_or("", |step| step.method);
        let is_measured =
            matches!(miss.what, FailureCause::Wrong(..)) && self.exercise.is_supplied(method);
        let (happened, line) = match miss.what {
            FailureCause::Raised(raised) => self.describe_error_with_line(raised),
            // The value is what the adapter observed. A judge's explanation already has a mere count.
            FailureCause::Wrong(
                Wrong {
                    expected: None,
                    mut why,
                },
                observed,
            ) if last
                .as_ref()
                .is_some_and(|step| self.exercise.returns_nothing(step.method)) =>
            {
                if observed.items().is_some() {
                    let observed = observed.format_for_report(self.language);
                    why += &format!(
                        " The checks observed {}.",
                        truncate(&observed, LONG_WHY_CHARS_MAX)
                    );
                }
                let happened = Happened::Wrong {
                    got: String::new(),
                    expected: None,
                    why: with_enums(self.language.convert_inline_code(&why)),
                };
                (happened, None)
            }
            FailureCause::Wrong(Wrong { expected, mut why }, got) => {
                if is_measured {
                    why += &format!(" The supplied `{method}` only measures your code.");
                }
                let format = |result| {
                    with_enums(self.exercise.format_result(method, &result, self.language))
                };
                let happened = Happened::Wrong {
                    got: format(got),
                    expected: expected.map(format),
                    why: with_enums(self.language.convert_inline_code(&why)),
                };
                (happened, None)
            }
        };
        // The mistake isn't in a method that the learner may not change.
        let last = last.filter(|_| !is_measured);
        Failure {
            layer,
            test: test.to_owned(),
            file: self.learner_file_name(),
            line: line.or_else(|| self.declaration_line(last.as_ref()?)),
            method: last.map_or(String::new(), |step| self.method_name(&step)),
            happened,
            program: program.collect(),
            run: None,
            printed: miss.printed,
            more: miss.more,
        }
    }

    /// Remembers the inputs of the failure that is being reported, so that they can be saved as a test.
    pub(crate) fn save_failing_case(&self, case: FailingCase) {
        lock_harness(self.harness).failing_case = Some(case);
    }

    /// Reports that a cluster violated a guarantee.
    pub(crate) fn build_violation_failure(&self, test: &str, why: &str) -> Failure {
        Failure {
            layer: Layer::Cluster,
            test: test.to_owned(),
            file: self.learner_file_name(),
            line: None,
            method: String::new(),
            happened: Happened::Broken(self.language.convert_inline_code(why)),
            program: Vec::new(),
            run: None,
            printed: String::new(),
            more: 0,
        }
    }

    fn method_name(&self, step: &Step) -> String {
        match (step.method, &self.exercise.card.class) {
            ("new", Some(class)) => class.clone(),
            (method, _) => self.language.convert_identifier(method),
        }
    }

    /// Converts an error from the learner's code to a failure description, and returns it with the line number to
    /// report.
    pub(crate) fn describe_error_with_line(&self, raised: Raised) -> (Happened, Option<u32>) {
        let line = |frames: &[Frame]| frames.last().map(|frame| frame.line);
        match raised {
            Raised::Stuck { frames } => (Happened::Stuck, line(&frames)),
            Raised::Gone { text } => (Happened::Gone(text), None),
            Raised::Exception { text, frames, .. } => {
                let at = line(&frames);
                let own = self.learner_file_name();
                let source = |frame: &Frame| {
                    let text = self
                        .source
                        .lines()
                        .nth(frame.line.saturating_sub(1) as usize);
                    let text = text
                        .filter(|_| frame.file == own)
                        .unwrap_or(&frame.function);
                    text.trim().to_owned()
                };
                let frames = frames.into_iter().map(|frame| {
                    let source = source(&frame);
                    (frame, source)
                });
                let frames = frames.collect();
                (Happened::Raised { text, frames }, at)
            }
        }
    }

    /// Finds the line in the learner's file that declares the method called by `step`.
    fn declaration_line(&self, step: &Step) -> Option<u32> {
        let called = format!("{}(", self.method_name(step));
        let declares = |line: &str| match self.language {
            Language::Python => {
                let line = line.trim_start();
                let line = line.strip_prefix("async ").unwrap_or(line);
                line.starts_with(&format!("def {called}"))
            }
            Language::Java => {
                let is_head = line.trim_end().ends_with('{') && !line.contains(" new ");
                is_head
                    && line.contains(&format!(" {called}"))
                    && count_parameters(line) == step.with.len()
            }
        };
        let begin = class_declaration_line_index(&self.source, self.exercise.card.class.as_deref());
        let at = self.source.lines().skip(begin).position(declares)?;
        u32::try_from(begin + at + 1).ok()
    }
}

/// Returns the number of lines before the class declaration. The method search skips them, because an earlier protocol
/// may declare the same methods.
fn class_declaration_line_index(source: &str, class: Option<&str>) -> usize {
    let begins = class.map(|class| format!("class {class}"));
    let at = begins.and_then(|begins| source.lines().position(|line| line.contains(&begins)));
    at.unwrap_or(0)
}

/// Counts the parameters in a Java method signature.
fn count_parameters(line: &str) -> usize {
    let Some((_, list)) = line.split_once('(') else {
        return 0;
    };
    let list = list.rsplit_once(')').map_or(list, |(list, _)| list);
    let mut depth = 0;
    let commas = list.chars().filter(|c| {
        depth += i32::from(*c == '<') - i32::from(*c == '>');
        depth == 0 && *c == ','
    });
    match list.trim() {
        "" => 0,
        _ => commas.count() + 1,
    }
}

#[cfg(test)]
mod tests {
    use super::class_declaration_line_index;

    #[test]
    fn a_method_search_starts_at_its_class_definition() {
        let source = "class Replica(Protocol):\n    def get(self): ...\n\nclass Client:\n    def get(self):\n";
        assert_eq!(class_declaration_line_index(source, Some("Client")), 3);
        assert_eq!(class_declaration_line_index(source, None), 0);
    }
}

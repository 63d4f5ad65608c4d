//! Runs and renders labs. A lab is a script that runs at build time. The HTML has the question, and
//! folds for the result and the script. `book/modules/labs` adds the picture and the prediction form.

mod opening;

use std::collections::BTreeMap;
use std::rc::Rc;

use kvorum::script::{self, RunOptions, ScriptError, Step, StepResult};
use kvorum_labs::AskedLine;
use kvorum_labs::guesses::LabGuesses;
use kvorum_labs::html::{escape, text_to_html};
use kvorum_labs::steps::{figure, highlighted, one_line_result, steps_html};
use kvorum_quiz::spoken_result;

use super::place::SourceLocation;
use crate::BookError;

/// The prefix of a script line that only makes an assertion.
const EXPECT: &str = "expect ";

/// Markers in a lab's HTML: where its explanation goes, and where the lab ends.
const EXPLANATION_START: &str = "<!-- explanation -->\n";
const LAB_END: &str = "</div><!-- lab -->";

/// Selects which diagrams a lab shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pictures {
    /// Only the diagrams produced by the script's `show` lines.
    Shown,
    /// The diagrams of the `show` lines, plus a space-time diagram of the whole run.
    Trace,
}

/// A lab as declared in a page, before it is run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lab<'a> {
    pub(crate) file: &'a str,
    /// The number of lines in `file` before the script starts.
    pub(crate) line_base: usize,
    pub(crate) name: &'a str,
    pub(crate) title: Option<&'a str>,
    pub(crate) script: &'a str,
    pub(crate) pictures: Pictures,
    /// The key under which predictions for this lab are recorded: its path in `lessons/`, or its page and name.
    pub(crate) path: &'a str,
    /// The label of the line that the reader predicts.
    pub(crate) ask: Option<&'a str>,
    /// The question in words. Without one, the page asks what the labeled line prints.
    pub(crate) question: Option<&'a str>,
    /// What the picture calls a zone, such as "Region". Without zones, each node is in its own.
    pub(crate) sites: Option<&'a str>,
    /// The mechanism that its scene shows, if the cluster's usual one doesn't fit.
    pub(crate) lens: Option<&'a str>,
    /// The multiple-choice predictions offered to the reader.
    pub(crate) guesses: Option<&'a LabGuesses>,
}

/// A lab that has run and passed all of its assertions.
#[derive(Debug)]
pub(crate) struct CompletedLab<'a> {
    lab: Lab<'a>,
    run: Rc<LabRun>,
    /// The space-time diagram of the run, if the lab shows one.
    trace_svg: Option<String>,
}

/// The steps of a script, and the result of each.
#[derive(Debug)]
pub(crate) struct LabRun {
    pub(crate) steps: Vec<Step>,
    results: Vec<StepResult>,
}

/// A cache of script results, keyed by the script's text. A lab runs once, however often the book shows or quotes it.
#[derive(Debug, Default)]
pub(crate) struct ScriptRunCache(BTreeMap<String, Rc<LabRun>>);

impl ScriptRunCache {
    /// Returns the steps of a script, and runs it if they aren't cached.
    pub(crate) fn run_cached(
        &mut self,
        file: &str,
        script: &str,
    ) -> Result<Rc<LabRun>, ScriptError> {
        if let Some(steps) = self.0.get(script) {
            return Ok(Rc::clone(steps));
        }
        let (report, results) = script::run_typed(file, script, &RunOptions::default())?;
        Ok(self.insert(script, report.steps, results))
    }

    /// Runs a script and returns its steps and its space-time diagram. The diagram needs the whole cluster, which is
    /// too large to cache.
    fn run_with_diagram(
        &mut self,
        file: &str,
        script: &str,
    ) -> Result<(Rc<LabRun>, Option<String>), ScriptError> {
        let (report, results) = script::run_typed(file, script, &RunOptions::default())?;
        let svg = report.svg();
        Ok((self.insert(script, report.steps, results), Some(svg)))
    }

    fn insert(&mut self, script: &str, steps: Vec<Step>, results: Vec<StepResult>) -> Rc<LabRun> {
        let run = Rc::new(LabRun { steps, results });
        self.0.insert(script.to_owned(), Rc::clone(&run));
        run
    }
}

impl<'a> Lab<'a> {
    /// Runs the script.
    pub(crate) fn run(self, runs: &mut ScriptRunCache) -> Result<CompletedLab<'a>, BookError> {
        let ran = match self.pictures {
            Pictures::Shown => runs
                .run_cached(self.file, self.script)
                .map(|steps| (steps, None)),
            Pictures::Trace => runs.run_with_diagram(self.file, self.script),
        };
        let (run, trace_svg) = ran.map_err(|wrong| self.error(wrong.line, wrong.message))?;
        if let Some(broken) = self.failed_steps_error(&run) {
            return Err(broken);
        }
        if let Some(ask) = self.ask
            && find_labeled_step(&run.steps, ask).is_none()
        {
            let message =
                format!("the page has ask={ask}, but no line of this lab is labeled '{ask}:'");
            return Err(self.error(1, message));
        }
        Ok(CompletedLab {
            lab: self,
            run,
            trace_svg,
        })
    }

    /// Returns an error at a line of the script.
    fn error(&self, line: usize, message: String) -> BookError {
        let (file, line) = (self.file, self.line_base + line);
        SourceLocation { file, line }.error(message)
    }

    /// Combines all failed steps into one error, located at the first failure. Returns `None` if no step failed.
    fn failed_steps_error(&self, run: &LabRun) -> Option<BookError> {
        let steps = run.steps.iter().zip(&run.results);
        let mut wrong =
            steps.filter_map(|(step, result)| Some((step.line, failure_message(step, result)?)));
        let (line, mut message) = wrong.next()?;
        for (line, another) in wrong {
            message += &format!("\n{}:{}: {another}", self.file, self.line_base + line);
        }
        Some(self.error(line, message))
    }
}

/// Returns a message for the lab's author if the step failed or printed an unexpected error.
fn failure_message(step: &Step, result: &StepResult) -> Option<String> {
    match &step.expected {
        Some(expected) if !step.ok => Some(format!(
            "'{}' printed '{}', but the page expects '{expected}'",
            step.source, step.printed
        )),
        None if !step.ok => Some(format!("'{}': {}", step.source, step.printed)),
        None if result.error_code().is_some() => Some(format!(
            "'{}' printed '{}'; if this error is intended, write it after '->'",
            step.source, step.printed
        )),
        _ => None,
    }
}

/// Returns the step that has the given label.
pub(crate) fn find_labeled_step<'s>(steps: &'s [Step], label: &str) -> Option<&'s Step> {
    steps
        .iter()
        .find(|step| step.label.as_deref() == Some(label))
}

impl CompletedLab<'_> {
    fn asked_step(&self) -> Option<&Step> {
        find_labeled_step(&self.run.steps, self.lab.ask?)
    }

    /// Returns the script line that the reader is asked to predict, with its actual output.
    pub(crate) fn line_to_predict(&self) -> Option<AskedLine> {
        let ask = self.lab.ask?;
        Some(AskedLine {
            lab: self.lab.path.to_owned(),
            step: ask.to_owned(),
            printed: self.asked_step()?.printed.trim().to_owned(),
            wrong: self
                .lab
                .guesses
                .map(|it| it.wrong.clone())
                .unwrap_or_default(),
        })
    }

    /// Rewords a possible output of the line that the reader predicts.
    fn spoken(&self, output: &str) -> String {
        spoken_result(self.asked_step().map_or("", |step| &step.source), output)
    }

    /// Returns the HTML data attributes that the page's JavaScript needs to ask for a prediction.
    fn prediction_attributes(&self) -> String {
        let Some(line) = self.line_to_predict() else {
            return String::new();
        };
        let choices = self.lab.guesses.map(LabGuesses::sorted_choices);
        let choices = choices.unwrap_or_default().into_iter();
        let offered =
            Vec::from_iter(choices.map(|answer| (answer.to_owned(), self.spoken(answer))));
        format!(
            " data-path=\"{}\" data-ask=\"{}\" data-printed=\"{}\" data-offered=\"{}\"",
            escape(&line.lab),
            escape(&line.step),
            escape(&line.printed),
            escape(&serde_json::json!(offered).to_string()),
        )
    }

    /// Returns the number of script lines that make an assertion.
    pub(crate) fn count_expectations(&self) -> usize {
        let stated = |step: &&Step| step.expected.is_some() || step.source.starts_with(EXPECT);
        self.run.steps.iter().filter(stated).count()
    }

    /// Renders the lab as HTML.
    pub(crate) fn to_html(&self) -> String {
        let lab = &self.lab;
        let trace = match &self.trace_svg {
            None => String::new(),
            Some(svg) => figure(svg, "The messages of this run. Time runs downward."),
        };
        let question = match (lab.question, lab.ask) {
            (Some(question), _) => text_to_html(question),
            (None, Some(ask)) => text_to_html(&format!("What will the line `{ask}:` print?")),
            (None, None) => "What do you expect this script to print?".to_owned(),
        };
        let result = self.asked_step().map_or(String::new(), |step| {
            // The right choice leaves out the parts of the output that the question isn't about.
            let output = lab
                .guesses
                .map_or_else(|| one_line_result(step), |it| it.right.clone());
            let result = escape(&self.spoken(&output));
            format!("<p class=\"lab-result\">The result is <samp>{result}</samp>.</p>")
        });
        let opening = opening::opening_animation(lab.script, &self.run, lab.ask);
        let opening = opening.map_or(String::new(), |mut opening| {
            if let Some(sites) = lab.sites {
                opening["sites"] = sites.into();
            }
            opening["lens"] = lab.lens.into();
            // JSON is full of double quotes, so single quotes keep the attribute short.
            let json = escape(&opening.to_string()).replace("&quot;", "\"");
            format!(" data-opening='{json}'")
        });
        let has_diagrams =
            !trace.is_empty() || self.run.steps.iter().any(|it| it.picture.is_some());
        let transcript = match has_diagrams {
            true => "Transcript and diagrams",
            false => "Transcript",
        };
        format!(
            "<div class=\"lab\" data-name=\"{name}\" data-script=\"{script}\"{asked}{opening}>\n\
             <p class=\"lab-title\"><span>Lab</span> {title}</p>\n\
             <p class=\"lab-question\">{question}</p>\n\
             <details class=\"lab-run\"><summary>Show the result</summary>{result}{EXPLANATION_START}\
             <details class=\"lab-transcript\"><summary>{transcript}</summary>\n{steps}\n{trace}</details></details>\n\
             <details class=\"lab-script\"><summary>Script</summary>\
             <pre class=\"kv\"><code class=\"nohighlight\">{shown}</code></pre></details>\n{LAB_END}",
            asked = self.prediction_attributes(),
            name = escape(lab.name),
            script = escape(lab.script),
            title = escape(lab.title.unwrap_or(lab.name)),
            shown = highlighted(&without_expectations(lab.script, &self.run.steps)),
            steps = steps_html(&self.run.steps),
        )
    }
}

/// Puts Markdown at the top of the fold of the lab that ends `page`. Returns false if `page` doesn't end with a lab.
pub(crate) fn add_explanation(page: &mut String, markdown: &str) -> bool {
    let start = page.rfind(EXPLANATION_START);
    let Some(start) = start.filter(|_| page.trim_end().ends_with(LAB_END)) else {
        return false;
    };
    let explanation = format!("<div class=\"lab-explanation\">\n\n{markdown}\n</div>\n");
    page.insert_str(start + EXPLANATION_START.len(), &explanation);
    true
}

/// Runs a two-line script (`cluster` and `show ring`) and renders the resulting hash ring as a figure.
pub(crate) fn render_ring(script: &str, title: Option<&str>) -> Result<String, String> {
    let ran = script::run_typed("ring.kv", script, &RunOptions::default());
    let (report, results) = ran.map_err(|wrong| wrong.message)?;
    for (step, result) in report.steps.iter().zip(results) {
        if !step.ok || result.error_code().is_some() {
            return Err(format!("'{}': {}", step.source, step.printed));
        }
    }
    let picture = report.steps.iter().find_map(|step| step.picture.as_ref());
    let picture = picture.ok_or("'show ring' did not produce a picture")?;
    Ok(figure(&picture.svg, title.unwrap_or(&picture.title)))
}

/// Returns the script as the reader sees it before predicting, with `-> expected` suffixes and `expect` lines removed.
fn without_expectations(script: &str, steps: &[Step]) -> String {
    let mut shown: Vec<Option<String>> = script.lines().map(|line| Some(line.to_owned())).collect();
    for step in steps {
        let Some(Some(line)) = step.line.checked_sub(1).map(|at| shown.get_mut(at)) else {
            continue;
        };
        if step.source.starts_with(EXPECT) {
            *line = None;
        } else if let (Some(expected), Some(text)) = (&step.expected, line.as_deref()) {
            *line = Some(strip_expectation(text, expected));
        }
    }
    let shown: Vec<String> = shown.into_iter().flatten().collect();
    shown.join("\n").trim_matches('\n').to_owned()
}

/// Removes `-> expected` from a line, keeping any trailing comment.
fn strip_expectation(line: &str, expected: &str) -> String {
    let states = |at: usize| line[at + 2..].trim_start().starts_with(expected);
    let Some((cut, _)) = line.rmatch_indices("->").find(|(at, _)| states(*at)) else {
        return line.to_owned();
    };
    let rest = &line[cut..];
    let comment = rest.find(" #").map_or("", |at| &rest[at..]);
    format!("{}{comment}", line[..cut].trim_end())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(line: usize, source: &str, printed: &str, expected: Option<&str>) -> Step {
        Step {
            line,
            source: source.into(),
            label: None,
            printed: printed.into(),
            expected: expected.map(str::to_owned),
            ok: expected.is_none_or(|expected| expected == printed),
            detail: None,
            picture: None,
        }
    }

    fn lab(script: &str) -> Lab<'_> {
        Lab {
            file: "lessons/x/y.kv",
            line_base: 10,
            name: "y.kv",
            title: None,
            script,
            pictures: Pictures::Shown,
            path: "a.kv",
            ask: None,
            question: None,
            sites: None,
            lens: None,
            guesses: None,
        }
    }

    fn failure(script: &str) -> Option<String> {
        let run = ScriptRunCache::default()
            .run_cached("y.kv", script)
            .unwrap();
        lab(script)
            .failed_steps_error(&run)
            .map(|it| it.to_string())
    }

    #[test]
    fn a_failed_expectation_reports_its_line_and_both_values() {
        assert_eq!(
            failure("put cart milk\nget cart -> eggs\n\n\nget jam -> jam").unwrap(),
            "lessons/x/y.kv:12: 'get cart' printed 'milk', but the page expects 'eggs'\n\
             lessons/x/y.kv:15: 'get jam' printed '(nothing)', but the page expects 'jam'"
        );
        assert_eq!(failure("put cart milk\nget cart -> milk"), None);
    }

    #[test]
    fn an_unexpected_error_fails_the_lab() {
        let script = "cluster nodes=1\nkill n1\nput cart milk";
        let error = failure(script).unwrap();
        assert!(error.starts_with("lessons/x/y.kv:13:"), "{error}");
        assert_eq!(failure(&format!("{script} -> error unavailable")), None);
    }

    #[test]
    fn the_reader_sees_no_result_before_predicting() {
        let script = "cluster nodes=5\nget cart -> milk  # as before\nput a \"->\" -> ok\nexpect converged\n";
        let steps = [
            step(2, "get cart", "milk", Some("milk")),
            step(3, "put a \"->\"", "ok", Some("ok")),
            step(4, "expect converged", "ok", None),
        ];
        assert_eq!(
            without_expectations(script, &steps),
            "cluster nodes=5\nget cart # as before\nput a \"->\""
        );
    }

    #[test]
    fn output_is_html_escaped_and_has_no_blank_lines() {
        let steps = [step(1, "get <b>", "a\n\n<script>", None)];
        let html = steps_html(&steps);
        assert!(!html.contains("<script>") && !html.contains("<b>"));
        assert!(!html.contains("\n\n"));
    }

    #[test]
    fn highlighting_distinguishes_labels_verbs_settings_and_comments() {
        assert_eq!(
            highlighted("w1: put cart milk via n1 write=2 # late"),
            "<span class=\"kv-label\">w1:</span> <span class=\"kv-verb\">put</span> cart milk \
             <span class=\"kv-verb\">via</span> n1 <span class=\"kv-setting\">write=2</span>\
             <span class=\"kv-comment\"> # late</span>"
        );
    }
}

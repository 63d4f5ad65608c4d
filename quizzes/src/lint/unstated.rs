//! Checks that a prediction's answer doesn't depend on a wait or a setting that only its hidden script has.
//!
//! A wait or a setting is *stated* if its value is a parameter that the stem shows, or if the script cites the stem:
//!
//! ```text
//! # stated hints repair: no repair runs
//! # stated wait: Five seconds later
//! ```
//!
//! Everything else is open. Each trial changes several open details at once, because one mechanism can cover for
//! another, as hints do for anti-entropy. A trial that changes the answer is reduced to the changes that matter.

use std::fmt;
use std::ops::Range;

use kvorum::base::rng::Rng;
use kvorum::script::{RunOptions, run_typed};

use crate::answer::AnswerInput;
use crate::bank::{Body, PrintReading, Question};
use crate::drawn::{CITATION_PREFIX, DrawnQuestion};
use crate::simulator::StepOutput;

/// The number of trials for each question. Consecutive trials use different variants.
const TRIALS: u64 = 80;
/// The probability that a trial changes an open detail.
const CHANGE_PROBABILITY: f64 = 0.5;
/// The name by which a citation refers to the time between the commands above and below it.
const WAIT: &str = "wait";
/// The name by which a citation says that no time passes, apart from the script's `run` commands.
const TIMELINE: &str = "timeline";
/// The line that makes a wait longer. It is enough for an election, failure detection or a repair.
const LONGER_WAIT: &str = "run 10s";
/// The settings in which real deployments differ, with values that a reader could reasonably assume.
const SETTINGS: [(&str, &[&str]); 15] = [
    ("timeout", &["200ms", "10s"]),
    ("election", &["300ms", "15s"]),
    ("delay", &["250us", "10ms"]),
    ("gossip", &["5s"]),
    ("hedge", &["10ms", "50ms"]),
    ("detector", &["off", "swim", "phi"]),
    ("hints", &["off", "on"]),
    ("repair", &["off", "5s"]),
    ("readrepair", &["off", "blocking"]),
    ("sloppy", &["off", "on"]),
    ("read", &["one", "quorum", "all"]),
    ("prevote", &["off", "on"]),
    ("checkquorum", &["off", "on"]),
    ("leasereads", &["off", "on"]),
    ("seed", &["1", "2", "3"]),
];

/// One edit to a script.
#[derive(Clone)]
enum Change {
    /// Gives a setting this value, for the cluster and for every request that overrides it.
    Set(&'static str, &'static str),
    /// Removes the `run` commands on the lines with these indexes.
    SkipWait(Range<usize>),
    /// Waits before the line with this index.
    WaitLonger(usize),
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Set(name, value) => write!(f, "{name}={value}"),
            Self::SkipWait(lines) => write!(f, "no wait before line {}", lines.end + 1),
            Self::WaitLonger(line) => write!(f, "'{LONGER_WAIT}' before line {}", line + 1),
        }
    }
}

/// A wait or a setting.
struct Detail<'q> {
    alternatives: Vec<Change>,
    /// The detail is stated in the variants whose stem has one of these phrases.
    citations: Vec<&'q str>,
}

impl Detail<'_> {
    fn is_stated(&self, asked: &DrawnQuestion<'_>, stem: &str) -> bool {
        let mut phrases = self.citations.iter().map(|it| asked.fill_placeholders(it));
        phrases.any(|phrase| !phrase.is_empty() && stem.contains(&phrase))
    }
}

/// Returns a message for each unstated detail that decides the answer. `outputs` has the result of each variant, by seed.
pub(super) fn find_unstated_details(question: &Question, outputs: &[StepOutput]) -> Vec<String> {
    let Body::Predict { script, reads, .. } = &question.body else {
        return Vec::new();
    };
    let lines = Vec::from_iter(script.lines().map(str::trim));
    // The trials fill in one line at a time.
    if lines
        .iter()
        .any(|it| it.matches("{{").count() > it.matches("}}").count())
    {
        return vec!["a placeholder in the script must end on the line where it starts".to_owned()];
    }
    let mut details = list_settings(question, &lines);
    details.extend(list_waits(question, &lines));
    // Drop what the script rules out, such as another mode's setting, or a seed that fails its `expect owners`.
    let first = DrawnQuestion::new(question, 0);
    for detail in &mut details {
        let can_run = |it: &Change| run_changed(&first, &lines, [it]).is_some();
        (detail.alternatives).retain(|it| !matches!(it, Change::Set(..)) || can_run(it));
    }
    details.retain(|it| !it.alternatives.is_empty());

    let (mut rng, mut messages) = (Rng::from_seed(0), Vec::new());
    for (seed, output) in (0..TRIALS).zip(outputs.iter().cycle()) {
        let asked = DrawnQuestion::new(question, seed);
        let key = match reads {
            PrintReading::Number { fair, .. } => {
                AnswerInput::Number(asked.evaluate_validated(fair))
            }
            PrintReading::Text => AnswerInput::Text(output.printed.clone()),
        };
        let other_result = |changes: &[(usize, Change)]| {
            let result = run_changed(&asked, &lines, changes.iter().map(|it| &it.1))?;
            let verdict = asked.grade_with_known_output(&key, &result);
            (!verdict.is_ok_and(|it| it.right)).then_some(result.printed)
        };
        let mut changes = choose_changes(&details, &asked, &mut rng);
        let Some(mut result) = other_result(&changes) else {
            continue;
        };
        for index in (0..changes.len()).rev() {
            let removed = changes.remove(index);
            match other_result(&changes) {
                Some(other) => result = other,
                None => changes.insert(index, removed),
            }
        }
        messages.push(format!(
            "at {}: the key is {}, but with {} the result is {result}; state this in the stem, and cite it in the \
             script as '{CITATION_PREFIX}NAME: WORDS'",
            asked.format_parameters(),
            output.printed,
            Vec::from_iter(changes.iter().map(|it| it.1.to_string())).join(" and "),
        ));
        // Report each detail only once.
        for (index, _) in changes.iter().rev() {
            details.remove(*index);
        }
    }
    messages
}

/// Picks alternatives for some of the details that a variant leaves open. Each comes with the index of its detail.
fn choose_changes(
    details: &[Detail<'_>],
    asked: &DrawnQuestion<'_>,
    rng: &mut Rng,
) -> Vec<(usize, Change)> {
    let (stem, mut changes) = (asked.stem(), Vec::new());
    for (index, detail) in details.iter().enumerate() {
        if rng.chance(CHANGE_PROBABILITY) && !detail.is_stated(asked, &stem) {
            let chosen = rng.index(detail.alternatives.len());
            changes.push((index, detail.alternatives[chosen].clone()));
        }
    }
    changes
}

fn list_settings<'q>(question: &Question, lines: &[&'q str]) -> Vec<Detail<'q>> {
    let is_shown = |name: &str| {
        let commands = lines.iter().filter(|line| takes_settings(line));
        let mut words = commands.flat_map(|line| line.split(' '));
        words.any(|word| is_setting(word, name) && has_shown_parameter(question, word))
    };
    let open = SETTINGS.iter().filter(|(name, _)| !is_shown(name));
    open.map(|(name, values)| Detail {
        alternatives: values.iter().map(|it| Change::Set(name, it)).collect(),
        citations: find_citations(lines, name),
    })
    .collect()
}

/// Lists the gap between every two commands. A gap without a `run` assumes that no time passes, which can be unstated too.
fn list_waits<'q>(question: &Question, lines: &[&'q str]) -> Vec<Detail<'q>> {
    let is_run = |line: &str| line.starts_with("run ");
    let is_command = |line: &str| !(line.is_empty() || line.starts_with('#') || is_run(line));
    let commands = Vec::from_iter((0..lines.len()).filter(|at| is_command(lines[*at])));
    let mut details = Vec::new();
    for gap in commands.windows(2).map(|pair| pair[0] + 1..pair[1]) {
        let between = &lines[gap.clone()];
        let runs = Vec::from_iter(between.iter().filter(|line| is_run(line)));
        if runs.iter().any(|line| has_shown_parameter(question, line)) {
            continue;
        }
        let mut alternatives = vec![Change::WaitLonger(gap.end)];
        let mut citations = find_citations(between, WAIT);
        match runs.is_empty() {
            true => citations.extend(find_citations(lines, TIMELINE)),
            false => alternatives.push(Change::SkipWait(gap)),
        }
        details.push(Detail {
            alternatives,
            citations,
        });
    }
    details
}

fn find_citations<'q>(lines: &[&'q str], name: &str) -> Vec<&'q str> {
    let cited = lines.iter().filter_map(|line| {
        let (names, phrase) = line.strip_prefix(CITATION_PREFIX)?.split_once(':')?;
        names.split(' ').any(|it| it == name).then(|| phrase.trim())
    });
    cited.collect()
}

fn has_shown_parameter(question: &Question, text: &str) -> bool {
    placeholder_names(text).any(|name| placeholder_names(&question.stem).any(|it| it == name))
}

fn placeholder_names(text: &str) -> impl Iterator<Item = &str> {
    let placeholders = text.split("{{").skip(1);
    placeholders.filter_map(|it| it.split([':', '}']).next().map(str::trim))
}

/// The delay of a single link is part of the story, like a fault, and doesn't stand for the cluster's `delay=`.
fn takes_settings(line: &str) -> bool {
    !line.starts_with('#') && !line.starts_with("link ")
}

fn is_setting(word: &str, name: &str) -> bool {
    word.split_once('=').is_some_and(|it| it.0 == name)
}

/// Returns the result of the asked step after these changes, or `None` if the changed script is invalid or fails.
fn run_changed<'c>(
    asked: &DrawnQuestion<'_>,
    lines: &[&str],
    changes: impl IntoIterator<Item = &'c Change>,
) -> Option<StepOutput> {
    let Body::Predict { ask, .. } = &asked.question().body else {
        return None;
    };
    let mut lines = Vec::from_iter(lines.iter().map(|line| asked.fill_placeholders(line)));
    for change in changes {
        match change {
            Change::SkipWait(gap) => lines[gap.clone()].fill(String::new()),
            Change::WaitLonger(at) => lines[*at] = format!("{LONGER_WAIT}\n{}", lines[*at]),
            Change::Set(name, value) => {
                for line in lines.iter_mut().filter(|line| takes_settings(line)) {
                    *line = with_setting(line, name, value);
                }
            }
        }
    }
    let (report, results) =
        run_typed("predict.kv", &lines.join("\n"), &RunOptions::default()).ok()?;
    let at = report
        .steps
        .iter()
        .position(|step| step.label.as_ref() == Some(ask))?;
    report.passed().then(|| StepOutput::from(&results[at]))
}

/// Replaces a setting in a line that has it, and adds it to a `cluster` line that doesn't.
fn with_setting(line: &str, name: &str, value: &str) -> String {
    let setting = format!("{name}={value}");
    let mut words = Vec::from_iter(line.split(' '));
    match words.iter().position(|word| is_setting(word, name)) {
        Some(at) => words[at] = &setting,
        None if words[0] == "cluster" => words.insert(1, &setting),
        None => {}
    }
    words.join(" ")
}

//! Validates the exercises: every starter must fail, every solution must pass, and every mutant must be caught. The
//! tests, `tests/run` and `kvorum exercise lint` all use this module.
//!
//! ```text
//!   exercises x languages x (starter, solution, each mutant) --> jobs --> one worker per core, with one process
//!                                                                          per language
//!                                                   Report <-- LintNews <------'
//! ```
#![expect(
    clippy::disallowed_methods,
    reason = "this runs the checks on all cores"
)]

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex};

use super::card::Mutant;
use super::catalogue::Exercise;
use super::check::CheckAudience;
use super::error::ExerciseError;
use super::failure::{Failure, Happened};
use super::form::Layer;
use super::harness::Harness;
use super::judge::check_code;
use super::language::Language;

mod examples;
mod java_wording;
mod texts;

/// The seed for all random test cases in a lint run.
const SEED: u64 = 1;

/// The results of a lint run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The languages that were checked.
    pub languages: Vec<Language>,
    /// For each language that was skipped, a message that says what is missing on this machine.
    pub left_out: Vec<String>,
    /// The number of mutants that were tested, across all languages.
    pub mutants: usize,
    /// For each test layer, the number of mutants that it caught as intended.
    pub caught: BTreeMap<Layer, usize>,
    /// The problems that were found, each prefixed with the exercise's id.
    pub findings: Vec<String>,
}

impl Report {
    fn merge(&mut self, other: Self) {
        self.mutants += other.mutants;
        for (layer, count) in other.caught {
            *self.caught.entry(layer).or_default() += count;
        }
        self.findings.extend(other.findings);
    }
}

/// A progress update from the linter.
#[derive(Debug)]
pub enum LintNews<'a> {
    /// The number of finished jobs and the total number of jobs.
    Checked(usize, usize),
    /// All jobs for this exercise have finished, with this report.
    Whole(&'a Exercise, &'a Report),
}

/// One worker's harness processes, one for each language.
type Processes = Vec<Arc<Mutex<Harness>>>;

/// Lints the exercises on all cores, in each of `languages` that is installed. Reports progress through `watch`.
///
/// # Errors
/// Returns [`ExerciseError::NoLanguage`] if none of the languages is installed, or another error if a check couldn't
/// run.
pub fn lint(
    exercises: &[&Exercise],
    languages: &[Language],
    watch: &mut dyn FnMut(LintNews<'_>),
) -> Result<Report, ExerciseError> {
    lint_chosen_jobs(exercises, languages, |_| true, watch)
}

/// Does the same as [`super::lint`], but doesn't run the mutants, which take most of its time.
pub fn lint_without_mutants(
    exercises: &[&Exercise],
    languages: &[Language],
) -> Result<Report, ExerciseError> {
    let is_chosen = |check: &LintedCheck<'_>| {
        !matches!(check, LintedCheck::Mutant(..) | LintedCheck::Cluster(_))
    };
    lint_chosen_jobs(exercises, languages, is_chosen, &mut |_| ())
}

fn lint_chosen_jobs(
    exercises: &[&Exercise],
    languages: &[Language],
    is_chosen: fn(&LintedCheck<'_>) -> bool,
    watch: &mut dyn FnMut(LintNews<'_>),
) -> Result<Report, ExerciseError> {
    let mut all = Report::default();
    let cache = tempfile::tempdir().map_err(ExerciseError::map_io_error(std::env::temp_dir()))?;
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let mut workers: Vec<Processes> = vec![Vec::new(); cores];
    for language in languages {
        let start = |_| Harness::start(*language, cache.path());
        match (0..cores).map(start).collect::<Result<Vec<Harness>, _>>() {
            Ok(started) => {
                all.languages.push(*language);
                for (worker, harness) in workers.iter_mut().zip(started) {
                    worker.push(Arc::new(Mutex::new(harness)));
                }
            }
            Err(ExerciseError::NoLanguage(what)) => all.left_out.push(what),
            Err(error) => return Err(error),
        }
    }
    if all.languages.is_empty() {
        return Err(ExerciseError::NoLanguage(all.left_out.join("; ")));
    }

    let jobs: Vec<LintJob<'_>> = (0..exercises.len())
        .flat_map(|at| LintJob::all_for_exercise(at, exercises[at], all.languages.len()))
        .filter(|job| is_chosen(&job.what))
        .collect();
    let mut left: Vec<usize> = vec![0; exercises.len()];
    jobs.iter().for_each(|job| left[job.at] += 1);
    let mut reports = vec![Report::default(); exercises.len()];
    let next = AtomicUsize::new(0);
    std::thread::scope(|scope| {
        let (sender, receiver) = channel();
        for processes in &workers {
            let (jobs, next, sender) = (&jobs, &next, sender.clone());
            scope.spawn(move || run_jobs(processes, jobs, next, &sender));
        }
        drop(sender);
        for (done, (at, report)) in (1..).zip(receiver) {
            match report {
                Ok(report) => reports[at].merge(report),
                Err(error) => {
                    // Mark all jobs as taken, so that the workers stop.
                    next.store(jobs.len(), Ordering::Relaxed);
                    return Err(error);
                }
            }
            watch(LintNews::Checked(done, jobs.len()));
            left[at] -= 1;
            if left[at] == 0 {
                watch(LintNews::Whole(exercises[at], &reports[at]));
            }
        }
        Ok(())
    })?;
    reports.into_iter().for_each(|report| all.merge(report));
    Ok(all)
}

/// Lints one exercise with a harness from [`Harness::embedded`]: the starter must fail, the solution must pass, and each
/// mutant that `is_chosen` accepts must be caught by the same test layer as in a child process.
///
/// # Errors
/// Returns [`ExerciseError::NoLanguage`] if the interpreter crashed.
pub fn lint_embedded(
    exercise: &Exercise,
    harness: &Arc<Mutex<Harness>>,
    is_chosen: &dyn Fn(usize) -> bool,
) -> Result<Report, ExerciseError> {
    let linter = ExerciseLinter {
        exercise,
        harness,
        language: Language::Python,
    };
    let mut report = linter.lint_starter()?;
    report.merge(linter.lint_solution()?);
    for (index, mutant) in exercise.card.mutants.iter().enumerate() {
        if is_chosen(index) {
            report.merge(linter.lint_mutant(mutant)?);
        }
    }
    Ok(report)
}

/// Runs jobs until none are left or the receiver is dropped.
fn run_jobs(
    processes: &Processes,
    jobs: &[LintJob<'_>],
    next: &AtomicUsize,
    sender: &Sender<(usize, Result<Report, ExerciseError>)>,
) {
    while let Some(job) = jobs.get(next.fetch_add(1, Ordering::Relaxed)) {
        if sender.send((job.at, job.run(processes))).is_err() {
            break;
        }
    }
}

/// A single lint check of one exercise.
struct LintJob<'a> {
    /// The index of the job's exercise in the list being linted.
    at: usize,
    exercise: &'a Exercise,
    what: LintedCheck<'a>,
}

/// The kind of check that a job runs. Each `usize` is the index of the language.
enum LintedCheck<'a> {
    Texts,
    Starter(usize),
    Examples(usize),
    Solution(usize),
    Mutant(usize, &'a Mutant),
    Cluster(usize),
}

impl<'a> LintJob<'a> {
    fn all_for_exercise(at: usize, exercise: &'a Exercise, languages: usize) -> Vec<Self> {
        let mut all = vec![LintedCheck::Texts];
        let mutants = &exercise.card.mutants;
        let is_left_to_cluster = |mutant: &Mutant| mutant.caught_by == Layer::Cluster;
        for language in 0..languages {
            all.extend([
                LintedCheck::Starter(language),
                LintedCheck::Examples(language),
                LintedCheck::Solution(language),
            ]);
            all.extend(
                mutants
                    .iter()
                    .map(|mutant| LintedCheck::Mutant(language, mutant)),
            );
            if exercise.cluster_test().is_some() && !mutants.iter().any(is_left_to_cluster) {
                all.push(LintedCheck::Cluster(language));
            }
        }
        let job = |what| Self { at, exercise, what };
        all.into_iter().map(job).collect()
    }

    fn run(&self, processes: &Processes) -> Result<Report, ExerciseError> {
        let exercise = self.exercise;
        let linter = |language: usize| ExerciseLinter {
            exercise,
            harness: &processes[language],
            language: super::check::lock_harness(&processes[language]).language(),
        };
        let mut report = match self.what {
            LintedCheck::Texts => Report {
                findings: texts::lint_texts(exercise),
                ..Report::default()
            },
            LintedCheck::Starter(language) => linter(language).lint_starter()?,
            LintedCheck::Examples(language) => linter(language).lint_examples()?,
            LintedCheck::Solution(language) => linter(language).lint_solution()?,
            LintedCheck::Mutant(language, mutant) => linter(language).lint_mutant(mutant)?,
            LintedCheck::Cluster(language) => linter(language).lint_cluster_test()?,
        };
        for finding in &mut report.findings {
            *finding = format!("{}: {finding}", exercise.card.id);
        }
        Ok(report)
    }
}

/// Runs the lint checks for one exercise in one language.
struct ExerciseLinter<'a> {
    exercise: &'a Exercise,
    harness: &'a Arc<Mutex<Harness>>,
    language: Language,
}

impl ExerciseLinter<'_> {
    /// Checks that the starter file loads and then fails a test.
    fn lint_starter(&self) -> Result<Report, ExerciseError> {
        let title = self.language.title();
        let starter = self.exercise.starter(self.language);
        let failure = self.find_failure(Layer::Examples, CheckAudience::Nobody, &starter)?;
        Ok(match failure.map(|failure| failure.happened) {
            None => report_with_finding(format!("the {title} starter passes, but it should fail")),
            Some(Happened::Raised { .. } | Happened::Wrong { .. } | Happened::Broken(_)) => {
                Report::default()
            }
            Some(other) => {
                report_with_finding(format!("the {title} starter does not run: {other:?}"))
            }
        })
    }

    /// Checks that the reference solution passes all tests.
    fn lint_solution(&self) -> Result<Report, ExerciseError> {
        let solution = self.exercise.solution(self.language);
        let failure = self.find_failure(Layer::Examples, CheckAudience::Author, solution)?;
        Ok(failure.map_or_else(Report::default, |failure| {
            let receiver = [vec![failure.headline()], failure.details()].concat();
            let title = self.language.title();
            report_with_finding(format!(
                "the {title} solution fails: {}",
                receiver.join("\n")
            ))
        }))
    }

    /// Checks that a mutant is caught by the intended test layer.
    fn lint_mutant(&self, mutant: &Mutant) -> Result<Report, ExerciseError> {
        let (title, name) = (self.language.title(), &mutant.name);
        let solution = self.exercise.solution(self.language);
        let mut report = Report {
            mutants: 1,
            ..Report::default()
        };
        let Some(code) = mutant.apply_to_solution(solution, self.language) else {
            report.findings.push(format!(
                "{name}: its 'from' text must appear exactly once in the {title} solution"
            ));
            return Ok(report);
        };
        let reader = match self.exercise.directed {
            Some(_) => CheckAudience::Directed,
            None => CheckAudience::Nobody,
        };
        let checked = check_code(
            self.exercise,
            self.harness,
            &code,
            Layer::Examples,
            reader,
            SEED,
        )?;
        let level = checked.tests.last().map_or(1, |test| test.level);
        let caught = checked.failure;
        if let Some(meant) = mutant
            .level
            .filter(|meant| caught.is_some() && *meant != level)
        {
            report.findings.push(format!(
                "{name} in {title} should be caught by level {meant}, but was caught by level {level}"
            ));
            return Ok(report);
        }
        let is_meant = |failure: &Failure| {
            failure.layer == mutant.caught_by && !matches!(failure.happened, Happened::NotLoaded(_))
        };
        if caught.as_ref().is_some_and(is_meant) {
            let needs_rule = self.exercise.rules.is_some()
                && matches!(mutant.caught_by, Layer::Properties | Layer::Engine);
            if needs_rule
                && self
                    .find_failure(Layer::Examples, CheckAudience::Directed, &code)?
                    .is_none()
            {
                report.findings.push(format!(
                    "{name} in {title} is caught only by random cases; add a case to directed.rs"
                ));
                return Ok(report);
            }
            report.caught.insert(mutant.caught_by, 1);
            return Ok(report);
        }
        let what = caught.map_or("nothing".to_owned(), |caught| {
            format!("{:?}: {}", caught.layer, caught.headline())
        });
        let meant = mutant.caught_by;
        report.findings.push(format!(
            "{name} in {title} should be caught by {meant:?}, but was caught by {what}"
        ));
        Ok(report)
    }

    /// Checks that the cluster test, run on its own, catches at least one mutant. This covers exercises in which
    /// earlier layers catch every mutant.
    fn lint_cluster_test(&self) -> Result<Report, ExerciseError> {
        let solution = self.exercise.solution(self.language);
        for mutant in &self.exercise.card.mutants {
            let Some(code) = mutant.apply_to_solution(solution, self.language) else {
                continue;
            };
            let failure = self.find_failure(Layer::Cluster, CheckAudience::Nobody, &code)?;
            if failure.is_some() {
                return Ok(Report::default());
            }
        }
        let title = self.language.title();
        Ok(report_with_finding(format!(
            "the cluster check catches none of the {title} mutants"
        )))
    }

    fn find_failure(
        &self,
        first: Layer,
        reader: CheckAudience,
        code: &str,
    ) -> Result<Option<Failure>, ExerciseError> {
        Ok(check_code(self.exercise, self.harness, code, first, reader, SEED)?.failure)
    }
}

fn report_with_finding(finding: String) -> Report {
    Report {
        findings: vec![finding],
        ..Report::default()
    }
}

//! `kvorum quiz simulate`: compares review schedules using simulated learners.

use std::io::Write as _;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};

use indicatif::ProgressBar;
use kvorum_quiz::Bank;
use kvorum_quiz::simulate::{Law, SimulationOptions};
use kvorum_quiz::{Recall, ScheduleComparison, compare_schedules};

use crate::args::SimulateArgs;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::files;
use crate::study::record;

/// Simulates learners under several review schedules, and prints how much they recall on the day of the interview.
///
/// # Errors
/// Returns [`Stop::Environment`] if the chart can't be written.
pub fn simulate(args: &SimulateArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let bank = record::bank()?;
    let options = SimulationOptions {
        learners: args.learners,
        days: args.days,
        minutes: args.minutes,
        seed: args.seed,
    };
    let bar = terminal.bar("{pos}/{len} learners");
    let comparison = run_simulations(&bank, &options, &bar);
    bar.finish_and_clear();
    if let Some(path) = &args.svg {
        files::write_file(path, &comparison.report.svg())?;
    }
    if args.json {
        let text = serde_json::to_string_pretty(&comparison);
        writeln!(
            terminal,
            "{}",
            text.expect("the report must serialize to JSON")
        )?;
    } else {
        let (columns, colour) = (terminal.columns(), terminal.is_coloured());
        write!(terminal, "{}", comparison.render(columns, colour))?;
    }
    Ok(Exit::Done)
}

/// Simulates every learner under every forgetting model, with one thread per core. The report doesn't depend on the
/// number of threads.
fn run_simulations(
    bank: &Bank,
    options: &SimulationOptions,
    bar: &ProgressBar,
) -> ScheduleComparison {
    let learners = options.learners as usize;
    let jobs = Law::ALL.len() * learners;
    bar.set_length(jobs as u64);
    let next = AtomicUsize::new(0);
    let done: Mutex<Vec<(usize, Vec<Recall>)>> = Mutex::new(Vec::with_capacity(jobs));
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        for _ in 0..threads.min(jobs) {
            scope.spawn(|| {
                loop {
                    let job = next.fetch_add(1, Ordering::Relaxed);
                    if job >= jobs {
                        return;
                    }
                    let number = u32::try_from(job % learners).unwrap_or(u32::MAX);
                    let recall = compare_schedules(bank, Law::ALL[job / learners], number, options);
                    done.lock()
                        .unwrap_or_else(std::sync::PoisonError::into_inner)
                        .push((job, recall));
                    bar.inc(1);
                }
            });
        }
    });
    let mut done = done
        .into_inner()
        .unwrap_or_else(std::sync::PoisonError::into_inner);
    done.sort_by_key(|(job, _)| *job);
    let mut recalls = done.into_iter().map(|(_, recall)| recall);
    let laws: Vec<(Law, Vec<Vec<Recall>>)> = Law::ALL
        .into_iter()
        .map(|law| (law, recalls.by_ref().take(learners).collect()))
        .collect();
    ScheduleComparison::new(options, &laws)
}

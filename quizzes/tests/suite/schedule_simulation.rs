//! Checks that the book's figures on study schedules match the simulation.

use kvorum_quiz::Bank;
use kvorum_quiz::simulate::{
    Law, ScheduleKind, SimulationOptions, SimulationReport, simulate_learner,
};

/// The tolerance for a figure, on a scale of 0 to 1. Math libraries round differently on different machines.
const OFF_MAX: f64 = 0.002;

fn simulated(options: &SimulationOptions) -> SimulationReport {
    let bank = Bank::embedded().unwrap();
    let laws: Vec<(Law, Vec<Vec<f64>>)> = std::thread::scope(|scope| {
        let runs = Law::ALL.map(|law| {
            let bank = &bank;
            let learner = move |number| simulate_learner(bank, law, number, options);
            (
                law,
                scope.spawn(move || (0..options.learners).map(learner).collect()),
            )
        });
        let done = runs
            .into_iter()
            .map(|(law, run)| (law, run.join().unwrap()));
        done.collect()
    });
    SimulationReport::from_recalls(options, &laws)
}

/// If this test fails, run `kvorum quiz simulate --json > quizzes/simulation.json`, and check that the book's text
/// still fits the new figures.
#[test]
fn the_published_results_match_a_fresh_simulation() {
    let published = SimulationReport::published();
    let options = SimulationOptions::default();
    assert_eq!(
        (
            published.learners,
            published.days,
            published.minutes,
            published.seed
        ),
        (
            options.learners,
            options.days,
            options.minutes,
            options.seed
        )
    );
    let fresh = simulated(&options);
    assert_eq!(
        fresh.outcomes.len(),
        Law::ALL.len() * ScheduleKind::ALL.len()
    );
    assert_eq!(published.outcomes.len(), fresh.outcomes.len());
    for (told, came) in published.outcomes.iter().zip(&fresh.outcomes) {
        assert_eq!((&told.law, &told.schedule), (&came.law, &came.schedule));
        assert!(
            (told.recall - came.recall).abs() < OFF_MAX,
            "{told:?} {came:?}"
        );
        assert!(
            (told.behind - came.behind).abs() < OFF_MAX,
            "{told:?} {came:?}"
        );
    }
    print!("{}", fresh.render(80, false));
}

#[test]
fn the_adaptive_schedule_compares_with_the_others_as_the_book_says() {
    for outcome in SimulationReport::published().outcomes {
        if outcome.schedule == ScheduleKind::Adaptive.name() {
            assert!(outcome.behind.abs() < 1e-12);
            continue;
        }
        let lead_points = (100.0 * outcome.behind).round() as i32;
        match (&*outcome.law, &*outcome.schedule) {
            ("FSRS", "random") => assert!(outcome.behind.abs() <= outcome.behind_error),
            ("exponential", "random") => assert_eq!(lead_points, 6),
            ("ACT-R", "random") => assert_eq!(lead_points, -1),
            _ => assert!(outcome.behind > outcome.behind_error, "{outcome:?}"),
        }
    }
}

#[test]
fn simulation_results_are_determined_by_the_seed() {
    let options = SimulationOptions {
        learners: 3,
        days: 6,
        ..SimulationOptions::default()
    };
    let first = simulated(&options);
    assert_eq!(first, simulated(&options));
    let other = SimulationOptions { seed: 2, ..options };
    assert_ne!(first.outcomes, simulated(&other).outcomes);
}

/// With no study time, all schedules give the same recall. More study time gives higher recall under every schedule.
#[test]
fn more_study_time_improves_recall() {
    let recall = |minutes| {
        let options = SimulationOptions {
            learners: 6,
            days: 10,
            minutes,
            seed: 3,
        };
        simulated(&options).outcomes
    };
    let (none, some, more) = (recall(0), recall(10), recall(60));
    for ((none, some), more) in none.iter().zip(&some).zip(&more) {
        assert!(none.behind.abs() < 1e-12, "{none:?}");
        assert!(some.recall > none.recall, "{some:?} {none:?}");
        assert!(more.recall > some.recall, "{more:?} {some:?}");
    }
}

//! Checks that the book's figures on study schedules match the simulation, and that the adaptive schedule is ahead.

use kvorum_quiz::Bank;
use kvorum_quiz::simulate::{Law, ScheduleKind, SimulationOptions};
use kvorum_quiz::{Recall, ScheduleComparison, compare_schedules};

/// The tolerance for a figure, on a scale of 0 to 1. Math libraries round differently on different machines.
const OFF_MAX: f64 = 0.002;

fn simulated(options: &SimulationOptions) -> ScheduleComparison {
    let bank = Bank::embedded().unwrap();
    let laws: Vec<(Law, Vec<Vec<Recall>>)> = std::thread::scope(|scope| {
        let runs = Law::ALL.map(|law| {
            let bank = &bank;
            let learner = move |number| compare_schedules(bank, law, number, options);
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
    ScheduleComparison::new(options, &laws)
}

/// If this test fails, run `kvorum quiz simulate --json > quizzes/simulation.json`, and check that the book's text
/// still fits the new figures.
#[test]
fn the_published_results_match_a_fresh_simulation() {
    let ScheduleComparison {
        report: published,
        unweighted,
    } = ScheduleComparison::published();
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
    let published = [published.outcomes, unweighted].concat();
    let outcomes = [&*fresh.report.outcomes, &*fresh.unweighted].concat();
    assert_eq!(
        outcomes.len(),
        2 * Law::ALL.len() * (ScheduleKind::ALL.len() + 1)
    );
    assert_eq!(published.len(), outcomes.len());
    for (told, came) in published.iter().zip(&outcomes) {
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

fn assert_adaptive_leads(comparison: &ScheduleComparison, is_compared: fn(&str) -> bool) {
    for (outcome, unweighted) in comparison
        .report
        .outcomes
        .iter()
        .zip(&comparison.unweighted)
    {
        if outcome.schedule == ScheduleKind::Adaptive.name() {
            assert!(outcome.behind.abs() < 1e-12);
            continue;
        }
        if is_compared(&outcome.schedule) {
            assert!(outcome.behind > outcome.behind_error, "{outcome:?}");
        }
        if outcome.schedule == ScheduleKind::Random.name() {
            assert!(outcome.behind >= 0.03, "{outcome:?}");
            assert!(unweighted.behind > 0.0, "{unweighted:?}");
        }
    }
}

#[test]
fn the_adaptive_schedule_beats_all_others_under_every_forgetting_model() {
    assert_adaptive_leads(&ScheduleComparison::published(), |_| true);
}

/// A plan spends only a few minutes per day on questions.
#[test]
fn the_adaptive_schedule_also_leads_at_the_sizes_that_plans_assign() {
    for (days, minutes) in [(5, 12), (14, 8), (30, 6)] {
        let options = SimulationOptions {
            learners: 20,
            days,
            minutes,
            seed: 1,
        };
        // A session this short ends before a missed question can return, so that variant is nearly the same schedule.
        assert_adaptive_leads(&simulated(&options), |it| {
            it != ScheduleKind::BringingBack.name()
        });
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
    assert_ne!(first.report.outcomes, simulated(&other).report.outcomes);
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
        simulated(&options).report.outcomes
    };
    let (none, some, more) = (recall(0), recall(10), recall(60));
    for ((none, some), more) in none.iter().zip(&some).zip(&more) {
        assert!(none.behind.abs() < 1e-12, "{none:?}");
        assert!(some.recall > none.recall, "{some:?} {none:?}");
        assert!(more.recall > some.recall, "{more:?} {some:?}");
    }
}

//! Every phase of every scenario has a model answer, and its key points can score the whole rubric.

use kvorum_interviewer::phase::Phase;
use kvorum_interviewer::rubric::rubric;
use kvorum_interviewer::{model_answer, scenario};

#[test]
fn every_phase_has_an_answer_and_three_to_six_points() {
    for scenario in scenario::all() {
        for phase in Phase::ALL {
            let model = model_answer::for_phase(scenario, phase);
            let place = format!("{} {}", scenario.id, phase.name());
            assert!(model.answer.split_whitespace().count() >= 50, "{place}");
            assert!((3..=6).contains(&model.points.len()), "{place}");
            let limits = model.points.iter().filter(|point| point.own_limit);
            assert_eq!(
                limits.count(),
                usize::from(phase == Phase::WrapUp),
                "{place}"
            );
            for point in &model.points {
                assert!(rubric().dimension(&point.dimension).is_some(), "{place}");
                assert_eq!(Phase::for_dimension(&point.dimension), phase, "{place}");
            }
        }
    }
}

#[test]
fn every_dimension_has_points_at_each_level() {
    for scenario in scenario::all() {
        for dimension in &rubric().dimensions {
            let points = model_answer::for_phase(scenario, Phase::for_dimension(&dimension.id))
                .points
                .iter();
            let points = points.filter(|point| point.dimension == dimension.id);
            let mut levels: Vec<u8> = points.map(|point| point.level).collect();
            levels.dedup();
            assert_eq!(levels, [2, 3, 4], "{} {}", scenario.id, dimension.id);
        }
    }
}

//! Checks that the placement test announces its length correctly, and that its result affects the path and the
//! estimated ability.

use kvorum::base::rng::Rng;
use kvorum_quiz::choose::next_placement;
use kvorum_quiz::learner::Learner;
use kvorum_quiz::path::{PathProgress, units};
use kvorum_quiz::{Bank, Mode, SessionOptions};

use super::desk::{Desk, Player, options, right_line};

const NOW_MS: i64 = 1_700_000_000_000;

#[test]
fn the_announced_bounds_hold_whatever_the_answers() {
    let bank = Bank::embedded().unwrap();
    let bank = bank.without_staff_chapter();
    let mut rng = Rng::from_seed(std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap()));
    for tenths in (0..=10).cycle().take(44) {
        let (mut asked, mut steps, mut learner) = (Vec::new(), Vec::new(), Learner::default());
        while let Some(step) = next_placement(&bank, &learner, &asked) {
            let right = (!rng.chance(0.05)).then(|| rng.chance(f64::from(tenths) / 10.0));
            if let Some(right) = right {
                learner.record_answer(step.question, right, 0, NOW_MS);
            }
            asked.push((step.question, right));
            steps.push(step);
        }
        assert_eq!((steps[0].at_least, steps[0].of), (12, 12));
        for (number, step) in (1..).zip(&steps) {
            assert_eq!(step.number, number);
            assert!((step.at_least..=step.of).contains(&steps.len()), "{step:?}");
        }
        assert!(steps.windows(2).all(|pair| pair[1].of <= pair[0].of));
    }
}

#[test]
fn a_perfect_placement_test_ticks_off_the_short_path_and_shows_a_strong_learner() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| vec![right_line(asked)]);
    let placing = SessionOptions {
        mode: Mode::Placement,
        ..options(None, 10)
    };
    let summary = desk.run(&mut player, &placing).unwrap();
    assert_eq!((summary.answered, summary.right), (12, 12));
    for part in [
        "Placement test: 12 questions",
        "Question 1 of 12",
        "Question 12 of 12",
        "  - The power fails\n",
    ] {
        assert!(player.screen.contains(part), "{part}: {}", player.screen);
    }
    let now_ms = NOW_MS + 600_000;
    let path = PathProgress::load(&desk.record, &desk.bank, now_ms).unwrap();
    assert!(units().iter().all(|it| path.is_done(it) == it.is_short));
    assert_eq!(path.ready_count(), 0);
    let (learner, questions) = (desk.record.learner().unwrap(), desk.bank.questions());
    let correct = questions
        .iter()
        .map(|it| learner.probability_correct(it, now_ms));
    let mean = correct.sum::<f64>() / questions.len() as f64;
    assert!(mean > 0.75, "{mean}");
}

//! Tests the plain output for screen readers, which uses labeled sentences and no purely visual elements.

use kvorum_quiz::{Lines, Mode, SessionOptions};

use super::desk::{Desk, Player, options, paragraph, right_line, unwrapped, wrong_line};

fn plain(mode: Mode) -> SessionOptions<'static> {
    SessionOptions {
        mode,
        plain: true,
        colour: true,
        paragraph: &paragraph,
        ..options(None, 100)
    }
}

#[test]
fn plain_mode_uses_labeled_sentences_without_graphics_or_color() {
    let desk = Desk::new();
    for mode in [Mode::Practice, Mode::Exam] {
        for is_right in [true, false] {
            let mut player = Player::new(&desk.bank, |asked| {
                vec![if is_right {
                    right_line(asked)
                } else {
                    wrong_line(asked)
                }]
            });
            let summary = desk.run(&mut player, &plain(mode)).unwrap();
            let screen = unwrapped(&player.screen);
            for number in 1..=summary.chosen {
                let head = format!("Question {number} of {}. Lesson ", summary.chosen);
                assert!(screen.contains(&head), "{head}: {screen}");
            }
            for part in [". Difficulty ", " of 5. ", "Option 1: ", "Your answer: "] {
                assert!(screen.contains(part), "{part}: {screen}");
            }
            for line in player.screen.lines() {
                assert!(!line.starts_with([' ', '#', '>']), "{line}");
            }
            // Reject box-drawing characters, bars and color codes. ASCII symbols, as in the key name t', are allowed.
            let odd = |c: &char| matches!(c, '\u{2500}'..='\u{25ff}' | '\u{1b}');
            assert_eq!(player.screen.chars().find(odd), None, "{screen}");
        }
    }
    let (_, screen) = desk.piped(b"q\n", &plain(Mode::Practice));
    assert!(screen.contains("Command: kvorum\n"), "{screen}");
}

#[test]
fn plain_mode_announces_the_picture_of_a_prediction() {
    let desk = Desk::new();
    let mut player = Player::new(&desk.bank, |asked| vec![right_line(asked)]);
    desk.run(&mut player, &plain(Mode::Practice)).unwrap();
    let screen = unwrapped(&player.screen);
    assert!(screen.contains("Picture: ["), "{screen}");
    assert!(!screen.contains("cluster nodes="), "{screen}");
}

#[test]
fn plain_mode_prompts_for_input_in_words() {
    let desk = Desk::new();
    let mut output = Vec::new();
    let mut typed = Lines::new(&b"?\nq\n"[..], &mut output).with_interactive_input();
    desk.run(&mut typed, &plain(Mode::Practice)).unwrap();
    let screen = unwrapped(&String::from_utf8(output).unwrap());
    assert!(
        screen.contains(", then press Enter. Or type ? for a hint, or q to stop."),
        "{screen}"
    );
}

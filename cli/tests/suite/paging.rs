//! Tests paging in `kvorum read` and `kvorum man`, with the user's pager, the built-in pager and piped output.

use crate::command::Place;

#[test]
fn piped_output_is_plain_text_and_includes_lab_results() {
    let place = Place::new();
    let ran = place.run(&["read", "2"]).ends_with(0);
    let ran = ran
        .says("Consistent Hashing\n==================\n")
        .says("Lab: Add a node with hash mod N")
        .says("(D)    hash ring")
        .says("Diagram: A key belongs to the first node clockwise from its hash.")
        .says("[Coordinator] --- hash ring")
        .says("n1   ")
        .says("kvorum challenge start node-joins");
    let (question, result) = ran.out.split_once("\nResult:\n").unwrap();
    let asked = question.lines().find(|it| it.starts_with("plan join n6"));
    assert!(asked.unwrap().ends_with("-> ?") && !question.contains("83.2%"));
    assert!(result.lines().next().unwrap().ends_with("moved 83.2%"));
    for line in ran.out.lines() {
        // Code blocks aren't wrapped, so they may exceed 80 columns.
        let is_code = line.starts_with("    ");
        assert!(is_code || line.chars().count() <= 80, "{line}");
        for markup in ["{{#", "say=", "**", "](", "\x1b", "```"] {
            assert!(!line.contains(markup), "{line}");
        }
    }
    assert!(!place.record().exists());
}

#[test]
fn every_diagram_of_a_lesson_or_a_cheat_sheet_has_its_text_form() {
    let place = Place::new();
    for lesson in kvorum_course::lessons() {
        let sheet = kvorum_course::cheatsheet(lesson.number);
        for (command, source) in [("read", lesson.text()), ("cheatsheet", sheet)] {
            let ran = place.run(&[command, &lesson.number.to_string()]);
            assert_eq!(
                ran.ends_with(0).out.matches("\nDiagram: ").count(),
                source.unwrap().matches("{{#diagram ").count(),
                "kvorum {command} {}",
                lesson.number
            );
        }
    }
}

#[test]
fn the_source_guide_shows_every_excerpt_without_a_checkout() {
    let ran = Place::new().run(&["read", "source"]).ends_with(0);
    let anchors = Vec::from_iter(kvorum_book::SOURCE_GUIDE.split(" fn=").skip(1));
    assert!(!anchors.is_empty());
    for anchor in anchors {
        let (name, _) = anchor.split_once("}}").unwrap();
        assert!(ran.out.contains(&format!("fn {name}(")), "{name}");
    }
}

#[test]
fn an_unknown_lesson_error_lists_the_available_lessons() {
    let ran = Place::new().run(&["read", "zebra"]);
    ran.ends_with(2).complains("3 replication");
}

#[cfg(unix)]
mod on_a_terminal {
    use crate::command::Place;
    use crate::command::pty::Typist;

    #[test]
    fn the_lesson_is_sent_to_the_configured_pager() {
        let place = Place::new();
        let mut command = place.command(&["read", "1"]);
        command.env("PAGER", "head -n 4");
        let mut typist = Typist::start(command, 80);
        typist.sees("Core Operations & Single-Node Design");
        let (code, shown) = typist.ends();
        assert_eq!((code, shown.lines().count()), (Some(0), 4), "{shown}");
    }

    #[test]
    fn built_in_paging_is_used_when_no_pager_is_available() {
        for (args, keys) in [(&["read", "2"][..], "\rq"), (&["man"], "q")] {
            let place = Place::new();
            let mut command = place.command(args);
            command.env("PATH", place.folder()).env_remove("PAGER");
            let mut typist = Typist::start(command, 80);
            for key in keys.chars() {
                typist.sees("Press Enter for more, q to quit");
                typist.types(&key.to_string());
            }
            assert_eq!(typist.is_over().0, Some(0), "{args:?}");
            assert!(typist.is_a_shell_s());
        }
    }
}

#[test]
fn no_lesson_tells_the_reader_to_use_a_control_that_only_a_browser_has() {
    for lesson in kvorum_course::chapters() {
        let words = Vec::from_iter(lesson.text().unwrap().split_whitespace());
        // A control's name is capitalized, and a terminal has only keys.
        let control = words.windows(2).find(|pair| {
            let name = pair[1].trim_start_matches('*');
            ["press", "click", "tap"].contains(&&*pair[0].to_lowercase())
                && name.starts_with(char::is_uppercase)
                && !name.starts_with("Ctrl-")
        });
        assert_eq!(control, None, "lesson {}", lesson.number);
    }
}

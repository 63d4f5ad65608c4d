use kvorum::script::{RunOptions, run};

use super::*;

#[test]
fn there_are_ten_lessons_in_order() {
    let numbers: Vec<u8> = lessons().iter().map(|lesson| lesson.number).collect();
    assert_eq!(numbers, (1..=10).collect::<Vec<u8>>());
    for lesson in chapters() {
        assert_eq!(by_slug(lesson.slug), Some(lesson));
        assert_eq!(super::lesson(lesson.number), Some(lesson));
    }
    assert_eq!(super::lesson(0), None);
    assert_eq!(super::lesson(12), None);
}

#[test]
fn every_lesson_has_text_labs_and_a_cheat_sheet() {
    for lesson in chapters() {
        let complete = lesson.text().is_some()
            && cheatsheet(lesson.number).is_some()
            && !labs(lesson.number).is_empty();
        assert!(complete, "{}", lesson.title);
    }
}

#[test]
fn every_lesson_file_is_inside_its_lesson_directory() {
    for lesson in chapters() {
        let mut files = lesson.files().into_iter();
        assert!(files.all(|(path, _)| path.starts_with(&lesson.folder())));
    }
}

#[test]
fn every_lab_passes() {
    for lesson in chapters() {
        for lab in labs(lesson.number) {
            let report = run(lab.path, lab.script, &RunOptions::default())
                .unwrap_or_else(|wrong| panic!("{wrong}"));
            let broken: Vec<_> = report.steps.iter().filter(|step| !step.ok).collect();
            assert!(broken.is_empty(), "{}: {broken:#?}", lab.path);
            let stated = report
                .steps
                .iter()
                .filter(|step| step.expected.is_some() || step.source.starts_with("expect "))
                .count();
            assert!(stated > 0, "{} states no result", lab.path);
        }
    }
}

#[test]
fn a_lab_runs_the_same_way_twice() {
    for lab in labs(2) {
        let once = run(lab.path, lab.script, &RunOptions::default()).unwrap();
        let again = run(lab.path, lab.script, &RunOptions::default()).unwrap();
        assert_eq!(once.trace_hash(), again.trace_hash(), "{}", lab.path);
        assert_eq!(once.steps, again.steps, "{}", lab.path);
    }
}

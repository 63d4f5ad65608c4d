//! Parses a lesson argument. Every command accepts a lesson's number or a part of its name.

use kvorum_lessons::{Lesson, by_slug, chapters, lesson};

/// Finds a lesson by its number or by a unique part of its name. The error lists the lessons.
pub(crate) fn find_lesson(name: &str) -> Result<&'static Lesson, String> {
    let wanted = name.trim().to_lowercase().replace(' ', "-");
    let by_number = wanted.parse().ok().and_then(lesson);
    let by_part = || {
        let mut found =
            chapters().filter(|lesson| !wanted.is_empty() && lesson.folder().contains(&wanted));
        found.next().filter(|_| found.next().is_none())
    };
    by_number
        .or_else(|| by_slug(&wanted))
        .or_else(by_part)
        .ok_or_else(|| {
            let all: Vec<String> = chapters()
                .map(|lesson| format!("{} {}", lesson.number, lesson.slug))
                .collect();
            format!("choose one of: {}", all.join(", "))
        })
}

pub(crate) fn parse_lesson_number(name: &str) -> Result<u8, String> {
    find_lesson(name).map(|lesson| lesson.number)
}

#[cfg(test)]
mod tests {
    use super::parse_lesson_number;

    #[test]
    fn a_lesson_is_found_by_number_or_name() {
        for (name, number) in [
            ("3", 3),
            ("replication", 3),
            ("LSM", 5),
            ("staff", 11),
            ("mock interview", 10),
        ] {
            assert_eq!(parse_lesson_number(name), Ok(number));
        }
        for name in ["0", "12", "", "i", "raft"] {
            let message = parse_lesson_number(name).expect_err(name);
            assert!(message.contains("10 mock-interview"), "{message}");
        }
    }
}

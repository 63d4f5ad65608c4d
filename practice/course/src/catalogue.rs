//! The catalog of lessons, with their titles and embedded files.

use std::sync::{LazyLock, OnceLock};

use kvorum_quiz::{LESSON_TITLES, STAFF_CHAPTER, STAFF_CHAPTER_TITLE};

use crate::worked::{WORKED_PATH, expand_worked, worked_interview};

/// A lesson of the course.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lesson {
    /// The lesson's position in the course, from 1 to 10, or 11 for the staff-level chapter.
    pub number: u8,
    /// The name of the lesson's folder without its number, such as `consistent-hashing`.
    pub slug: &'static str,
    /// The lesson's title in the book.
    pub title: &'static str,
}

/// A scenario script that belongs to a lesson. See [`kvorum::script`] for the language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lab {
    /// The script's path in `lessons/`, such as `02-consistent-hashing/move.kv`.
    pub path: &'static str,
    /// The text of the script.
    pub script: &'static str,
}

const WHOLE_CHEATSHEET: &str = "lessons/cheatsheet.md";

const fn new_lesson(number: u8, slug: &'static str) -> Lesson {
    Lesson {
        number,
        slug,
        title: LESSON_TITLES[number as usize - 1],
    }
}

const LESSONS: [Lesson; 10] = [
    new_lesson(1, "single-node"),
    new_lesson(2, "consistent-hashing"),
    new_lesson(3, "replication"),
    new_lesson(4, "consistency"),
    new_lesson(5, "lsm-tree"),
    new_lesson(6, "gossip"),
    new_lesson(7, "conflicts"),
    new_lesson(8, "anti-entropy"),
    new_lesson(9, "expiry"),
    new_lesson(10, "mock-interview"),
];

/// Returns all ten lessons in course order.
#[must_use]
pub fn lessons() -> &'static [Lesson; 10] {
    static ALL: [Lesson; 10] = LESSONS;
    &ALL
}

/// Returns the ten lessons, followed by the optional staff-level chapter.
pub fn chapters() -> impl Iterator<Item = &'static Lesson> {
    static STAFF: Lesson = Lesson {
        number: STAFF_CHAPTER,
        slug: "staff-follow-ups",
        title: STAFF_CHAPTER_TITLE,
    };
    lessons().iter().chain([&STAFF])
}

/// Returns whether the exercise or bug hunt with this item id practices the staff-level chapter. These are numbered and
/// scored with lesson 10.
#[must_use]
pub fn is_staff_practice(item: &str) -> bool {
    [
        "two-phase-commit",
        "hunt-half-a-transfer",
        "hunt-wrong-city",
    ]
    .contains(&item)
}

/// Returns the lesson with the given number, from 1 to 10, or the staff-level chapter for 11.
#[must_use]
pub fn lesson(number: u8) -> Option<&'static Lesson> {
    chapters().find(|lesson| lesson.number == number)
}

/// Returns the lesson with the given slug, such as `consistent-hashing`.
#[must_use]
pub fn by_slug(slug: &str) -> Option<&'static Lesson> {
    chapters().find(|lesson| lesson.slug == slug)
}

/// Returns a lesson's lab scripts, sorted by path.
#[must_use]
pub fn labs(number: u8) -> Vec<Lab> {
    let files = lesson(number).into_iter().flat_map(Lesson::files);
    let scripts = files.filter(|(path, _)| path.ends_with(".kv"));
    scripts.map(|(path, script)| Lab { path, script }).collect()
}

/// Returns a lesson's cheat sheet as Markdown.
#[must_use]
pub fn cheatsheet(number: u8) -> Option<&'static str> {
    lesson(number)?.file_text("cheatsheet.md")
}

/// Returns the cheat sheet for the whole course as Markdown.
#[must_use]
pub fn whole_cheatsheet() -> &'static str {
    static TEXT: LazyLock<String> =
        LazyLock::new(|| with_worked_interview(kvorum_data_files::text(WHOLE_CHEATSHEET)));
    &TEXT
}

/// Expands the beats and answers of the worked interview, so that the text's readers see ordinary steps.
fn with_worked_interview(text: &str) -> String {
    expand_worked(text, worked_interview()).expect("the book's build expands the same text")
}

/// Returns every file that the book's build reads, as its path in `lessons/` and its text.
pub fn files() -> impl Iterator<Item = (&'static str, &'static str)> {
    let shared = ["cheatsheet.md", WORKED_PATH, "diagrams.toml"];
    let shared = shared.map(|path| (path, kvorum_data_files::text(&format!("lessons/{path}"))));
    chapters().flat_map(Lesson::files).chain(shared)
}

impl Lesson {
    /// Returns the name of the lesson's folder in `lessons/`, such as `02-consistent-hashing`.
    #[must_use]
    pub fn folder(&self) -> String {
        format!("{:02}-{}", self.number, self.slug)
    }

    /// Returns the lesson's Markdown, with the book's directives unexpanded, except for those of the worked interview.
    #[must_use]
    pub fn text(&self) -> Option<&'static str> {
        static TEXTS: [OnceLock<String>; STAFF_CHAPTER as usize] = [const { OnceLock::new() }; _];
        let source = self.file_text("lesson.md")?;
        let text = TEXTS.get(usize::from(self.number).checked_sub(1)?)?;
        Some(text.get_or_init(|| with_worked_interview(source)))
    }

    fn file_text(&self, name: &str) -> Option<&'static str> {
        kvorum_data_files::find_text(&format!("lessons/{}/{name}", self.folder()))
    }

    /// Returns the files directly in the lesson's folder, sorted by their paths in `lessons/`.
    fn files(&self) -> Vec<(&'static str, &'static str)> {
        let folder = self.folder();
        let own = kvorum_data_files::all().iter().filter_map(|(path, _)| {
            let inside = path.strip_prefix("lessons/")?;
            (inside.rsplit_once('/')?.0 == folder).then(|| (inside, kvorum_data_files::text(path)))
        });
        own.collect()
    }
}

#[cfg(test)]
mod tests;

//! The eight stages. Their texts and hints are pages of the book.

/// The page that defines the protocol, in Markdown.
pub const PROTOCOL_PAGE: &str = include_str!("../../../book/text/project-protocol.md");

/// One stage of the project.
#[derive(Debug)]
pub struct ProjectStage {
    /// The stage's number, from 1.
    pub number: u8,
    /// An estimate of the time that it takes.
    pub minutes: u32,
    /// The lesson that teaches it.
    pub lesson: u8,
    page: &'static str,
}

macro_rules! stage {
    ($number:literal, minutes: $minutes:literal, lesson: $lesson:literal) => {
        ProjectStage {
            number: $number,
            minutes: $minutes,
            lesson: $lesson,
            page: include_str!(concat!("../../../book/text/project-", $number, ".md")),
        }
    };
}

/// The stages, in order.
pub static STAGES: [ProjectStage; 8] = [
    stage!(1, minutes: 60, lesson: 1),
    stage!(2, minutes: 90, lesson: 1),
    stage!(3, minutes: 120, lesson: 3),
    stage!(4, minutes: 180, lesson: 3),
    stage!(5, minutes: 120, lesson: 4),
    stage!(6, minutes: 150, lesson: 3),
    stage!(7, minutes: 90, lesson: 2),
    stage!(8, minutes: 180, lesson: 2),
];

impl ProjectStage {
    /// Returns the difficulty on the exercises' scale, from 1 to 5.
    #[must_use]
    pub fn difficulty(&self) -> u8 {
        (self.number + 1).min(5)
    }

    /// Returns the title, without the stage's number.
    #[must_use]
    pub fn title(&self) -> &'static str {
        let heading = self.page.lines().next().unwrap_or_default();
        heading.split_once(": ").map_or(heading, |(_, title)| title)
    }

    /// Returns the stage's text without its hints, in Markdown.
    #[must_use]
    pub fn text_without_hints(&self) -> &'static str {
        self.page.split("## Hints").next().unwrap_or_default()
    }

    /// Returns the hints, in Markdown.
    #[must_use]
    pub fn hints(&self) -> Vec<&'static str> {
        let hints = self
            .page
            .split("</summary>")
            .filter_map(|part| part.split_once("</details>"));
        hints.map(|(hint, _)| hint.trim()).collect()
    }
}

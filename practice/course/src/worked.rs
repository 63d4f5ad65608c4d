//! Expands the directives that show the worked interview into ordinary Markdown, with steps, diagrams and labs.
//!
//! | Directive | Output |
//! |---|---|
//! | `{{#beat ID}}` | A step with that beat, and another with its run |
//! | `{{#short-answer BRANCH}}` | The 60-second answer of that branch |
//! | `{{#narration}}` | The chapters of the five-minute page |
//!
//! A beat's step has two directives of its own, which name cards. `{{#your-turn NAME}}` precedes an answer that the
//! learner gives first, and `{{#probe NAME}}` is a further exchange, which is a step of its unit if `required` follows.

use std::sync::LazyLock;

use kvorum_interviewer::{Beat, BeatRun, WorkedInterview};
use kvorum_quiz::cards::{Card, cards};

use crate::board::BOARD_DIAGRAM;
use crate::directive::split_directive;

/// The path of the worked interview in `lessons/`.
pub const WORKED_PATH: &str = "10-mock-interview/interview/kv/worked.toml";
/// The lesson that shows the worked interview, and its page.
pub(crate) const WORKED_LESSON: u8 = 10;
#[cfg(feature = "live")]
pub(crate) const WORKED_PAGE: &str = "10-mock-interview";

/// Returns the built-in worked interview.
///
/// # Panics
/// Panics if its file is invalid, which the tests rule out.
#[must_use]
pub fn worked_interview() -> &'static WorkedInterview {
    static WORKED: LazyLock<WorkedInterview> = LazyLock::new(|| {
        WorkedInterview::parse(kvorum_data_files::text(&format!("lessons/{WORKED_PATH}")))
            .expect("a test reads worked.toml")
    });
    &WORKED
}

/// Returns `text` with the worked interview's directives expanded.
///
/// # Errors
/// Returns a message if a directive names a beat or a branch that `worked` doesn't have.
pub fn expand_worked(text: &str, worked: &WorkedInterview) -> Result<String, String> {
    let expand = |line: &str| match split_directive(line) {
        Some(("beat", id)) => {
            let beat = worked.beats.iter().find(|it| it.id == id);
            render_beat(beat.ok_or_else(|| format!("worked.toml has no beat '{id}'"))?)
        }
        Some(("short-answer", branch)) => render_short_answer(worked, branch),
        Some(("narration", _)) => render_narration(worked),
        _ => Ok(line.to_owned()),
    };
    text.split_inclusive('\n').map(expand).collect()
}

/// Returns the cards that a lesson lists as its follow-up questions. Lesson 10 already shows the others as its interview.
pub fn follow_up_cards(lesson: u8) -> impl Iterator<Item = &'static Card> {
    let is_in_interview = |card: &Card| {
        let mut probes = worked_interview().beats.iter().flat_map(|it| &it.probes);
        let mut beats = worked_interview().beats.iter();
        card.unit.is_some()
            || beats.any(|it| it.id == card.name)
            || probes.any(|it| it.id == card.name)
    };
    let own = cards().iter().filter(move |it| it.lesson == lesson);
    own.filter(move |it| lesson != WORKED_LESSON || !is_in_interview(it))
}

fn render_board(stages: &str) -> String {
    format!("{{{{#diagram {BOARD_DIAGRAM} stage={stages}}}}}")
}

fn optional_mark(is_optional: bool) -> Option<String> {
    is_optional.then(|| "{{#optional}}".to_owned())
}

fn render_beat(beat: &Beat) -> Result<String, String> {
    let picture = match (&beat.board, &beat.picture) {
        (Some(stages), None) => render_board(stages),
        (None, Some(directive)) => format!("{{{{#{directive}}}}}"),
        _ => return Err(format!("give the beat '{}' a board or a picture", beat.id)),
    };
    let mut blocks = vec![format!("### {}", beat.title)];
    blocks.extend(optional_mark(beat.is_optional));
    blocks.push(format!(
        "**Interviewer, minute {}:** {}",
        beat.minute, beat.ask
    ));
    if beat.card.is_some() {
        blocks.push(format!("{{{{#your-turn {}}}}}", beat.id));
    }
    blocks.push(format!("> {}", beat.strong));
    blocks.extend(
        beat.why
            .iter()
            .map(|why| format!("*Why it's strong:* {why}")),
    );
    blocks.push(picture);
    for probe in &beat.probes {
        let flag = if probe.is_required { " required" } else { "" };
        blocks.push(format!("{{{{#probe {}{flag}}}}}", probe.id));
    }
    blocks.extend(beat.run.iter().map(render_run));
    Ok(blocks.join("\n\n") + "\n")
}

fn render_run(run: &BeatRun) -> String {
    let BeatRun {
        title,
        script,
        question,
        result,
        ..
    } = run;
    let mut letters = title.chars();
    let first = letters.next().into_iter().flat_map(char::to_lowercase);
    let mut blocks = vec![format!(
        "#### Lab: {}",
        String::from_iter(first.chain(letters))
    )];
    blocks.extend(optional_mark(run.is_optional));
    let settings = [("ask", &run.ask), ("lens", &run.lens)].into_iter();
    let settings =
        settings.filter_map(|(name, value)| Some(format!(" {name}={}", value.as_ref()?)));
    blocks.push(format!(
        "{{{{#lab {script}{} title=\"{title}\" question=\"{question}\"}}}}",
        String::from_iter(settings)
    ));
    blocks.push(format!("{{{{#result}}}}\n\n{result}\n\n{{{{#end}}}}"));
    blocks.join("\n\n")
}

fn render_short_answer(worked: &WorkedInterview, branch: &str) -> Result<String, String> {
    let beats = worked.branch(branch)?.into_iter();
    let lines = Vec::from_iter(beats.filter_map(|it| it.line.as_deref()));
    Ok(format!("> {}\n", lines.join(" ")))
}

fn render_narration(worked: &WorkedInterview) -> Result<String, String> {
    let chapters = worked.narration.iter().map(|chapter| {
        let expand = |line: &str| match split_directive(line) {
            Some(("short-answer", branch)) => render_short_answer(worked, branch),
            _ => Ok(line.to_owned()),
        };
        let text: Result<String, String> = chapter.text.split_inclusive('\n').map(expand).collect();
        let board = render_board(&chapter.board);
        Ok(format!("## {}\n\n{}\n\n{board}\n\n", chapter.title, text?))
    });
    chapters.collect()
}

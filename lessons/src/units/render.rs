//! Writes a unit as a table of `quizzes/path.toml`.

use serde_json::Value;

use super::parse::{Step, Unit};

pub(super) const HEADER: &str = "\
# The units of the path, generated from the directives in lessons/NN-name/lesson.md and from the question bank. To update it, run:
#
#     BLESS=1 cargo test --release -p kvorum-lessons --test suite path_units
";

/// Returns a string as TOML. JSON's escapes are also valid in TOML.
fn quote(text: &str) -> String {
    Value::from(text).to_string()
}

fn render_list(items: &[String]) -> String {
    let items = Vec::from_iter(items.iter().map(|it| quote(it)));
    format!("[{}]", items.join(", "))
}

fn render_step(step: &Step) -> String {
    let (kind, id) = match step {
        Step::Challenge { id, .. } => ("challenge", Some(id)),
        Step::Section(section) => ("section", Some(&section.anchor)),
        Step::Question(id) => ("question", Some(id)),
        Step::Puzzle(id) => ("puzzle", Some(id)),
        Step::Summary => ("summary", None),
        Step::Drill => ("drill", None),
    };
    let id = id.map_or_else(String::new, |id| format!(", id = {}", quote(id)));
    let until = match step {
        Step::Challenge {
            until: Some(it), ..
        } => format!(", until = {}", quote(it)),
        _ => String::new(),
    };
    format!("  {{ kind = \"{kind}\"{id}{until} }},\n")
}

pub(super) fn render_unit(unit: &Unit<'_>, minutes: usize, questions: &[String]) -> String {
    let steps = String::from_iter(unit.steps.iter().map(render_step));
    let fields = [
        ("id", quote(&unit.id)),
        ("lesson", unit.lesson.number.to_string()),
        ("page", quote(&unit.lesson.page)),
        ("title", quote(&unit.title)),
        ("is_short", unit.is_short.to_string()),
        ("minutes", minutes.to_string()),
        ("store", quote(&unit.store)),
        ("exercises", render_list(&unit.exercises)),
        ("offers", render_list(&unit.offers)),
        ("say", quote(&unit.follow_up.say)),
        ("follow_up", quote(&unit.follow_up.id)),
        ("steps", format!("[\n{steps}]")),
        ("optional", render_list(&unit.optional)),
        ("deep_dives", render_list(&unit.deep_dives)),
        ("questions", render_list(questions)),
    ];
    let builds_on = unit.builds_on.as_ref().map(|id| ("builds_on", quote(id)));
    let puzzles = Vec::from_iter(unit.puzzles.iter().map(|it| {
        let flag = if it.is_warm_up {
            ", is_warm_up = true"
        } else {
            ""
        };
        format!("{{ id = {}{flag} }}", quote(&it.id))
    }));
    let puzzles = (!puzzles.is_empty()).then(|| ("puzzles", format!("[{}]", puzzles.join(", "))));
    let fields = fields.into_iter().chain(builds_on).chain(puzzles);
    let lines = fields.map(|(name, value)| format!("{name} = {value}\n"));
    format!("\n[[units]]\n{}", String::from_iter(lines))
}

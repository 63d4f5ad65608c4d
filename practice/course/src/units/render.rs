//! Writes the tables of `quizzes/path.toml` and `quizzes/cards.toml`.

use kvorum_quiz::cards::{Board, Branch, Card, CardPoint};
use serde_json::Value;

use super::parse::{Step, Unit};

pub(super) const HEADER: &str = "\
# The units of the path, generated from the directives in lessons/NN-name/lesson.md and from the question bank. To update it, run:
#
#     BLESS=1 cargo test --release -p kvorum-course --test suite path_units
";

pub(super) const DECK_HEADER: &str = "\
# The cards and their boards, generated from quizzes/prompts.toml, and from lesson 10's worked.toml and diagrams.toml. To update it, run:
#
#     BLESS=1 cargo test --release -p kvorum-course --test suite path_units

";

/// Returns a string as TOML. JSON's escapes are also valid in TOML.
fn quote(text: &str) -> String {
    Value::from(text).to_string()
}

fn render_list(items: &[String]) -> String {
    let items = Vec::from_iter(items.iter().map(|it| quote(it)));
    format!("[{}]", items.join(", "))
}

/// Returns a list with each item on its own line.
fn render_rows(rows: impl Iterator<Item = String>) -> String {
    format!(
        "[\n{}]",
        String::from_iter(rows.map(|it| format!("  {it},\n")))
    )
}

/// Returns a field that is left out if its list is empty.
fn list_field(name: &'static str, items: &[String]) -> Option<Field> {
    (!items.is_empty()).then(|| (name, render_list(items)))
}

/// A name, and its value as TOML.
type Field = (&'static str, String);

fn render_inline(fields: impl IntoIterator<Item = Option<Field>>) -> String {
    let fields = fields.into_iter().flatten();
    let fields = Vec::from_iter(fields.map(|(name, value)| format!("{name} = {value}")));
    format!("{{ {} }}", fields.join(", "))
}

fn render_table(list: &str, fields: impl IntoIterator<Item = Option<Field>>) -> String {
    let fields = fields.into_iter().flatten();
    let lines = fields.map(|(name, value)| format!("{name} = {value}\n"));
    format!("\n[[{list}]]\n{}", String::from_iter(lines))
}

fn render_step(unit: &Unit<'_>, step: &Step) -> String {
    let (kind, id) = match step {
        Step::Challenge { id, .. } => ("challenge", Some(id)),
        Step::Section(section) => ("section", Some(&section.anchor)),
        Step::Card { anchor, .. } => ("card", Some(anchor)),
        Step::Question(id) => ("question", Some(id)),
        Step::Puzzle(id) => ("puzzle", Some(id)),
        Step::Summary => ("summary", None),
    };
    let (detail, is_opening) = match step {
        Step::Challenge { until, .. } => (until.as_ref().map(|it| ("until", quote(it))), false),
        Step::Card { name, .. } => (Some(("card", quote(name))), unit.has_openings),
        _ => (None, false),
    };
    render_inline([
        Some(("kind", quote(kind))),
        id.map(|id| ("id", quote(id))),
        detail,
        is_opening.then(|| ("is_opening", true.to_string())),
    ])
}

pub(super) fn render_unit(unit: &Unit<'_>, minutes: usize, questions: &[String]) -> String {
    let steps = render_rows(unit.steps.iter().map(|it| render_step(unit, it)));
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
        ("follow_up", quote(&unit.follow_up.id)),
        ("card", quote(&unit.follow_up.card)),
        ("steps", steps),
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
    let probes = unit.probes.iter().map(|it| {
        let fields = [("id", &it.id), ("card", &it.card), ("after", &it.after)];
        render_inline(fields.map(|(name, value)| Some((name, quote(value)))))
    });
    let probes = (!unit.probes.is_empty()).then(|| ("probes", render_rows(probes)));
    let credited = list_field("credited", &unit.follow_up.credited);
    let optional_fields = [credited, probes, builds_on, puzzles];
    render_table("units", fields.map(Some).into_iter().chain(optional_fields))
}

pub(super) fn render_core(branch: Branch, names: &[String]) -> String {
    format!("core.{} = {}\n", branch.name(), render_list(names))
}

/// Writes a card without the fields that have their default values, because pages download the file.
pub(super) fn render_card(card: &Card) -> String {
    let texts = Vec::from_iter(card.points.iter().map(|it| it.text.as_str()));
    let points = (1..).zip(&card.points);
    let points = points.map(|(number, point)| render_point(card, number, point));
    let id = card.id.to_string();
    render_table(
        "cards",
        [
            Some(("id", quote(&id))),
            (!id.starts_with(&format!("{}-", card.name))).then(|| ("name", quote(&card.name))),
            Some(("lesson", card.lesson.to_string())),
            card.unit.map(|it| ("unit", it.to_string())),
            card.branch.map(|it| ("branch", quote(it.name()))),
            Some(("ask", quote(&card.ask))),
            (card.strong != texts.join(" ")).then(|| ("strong", quote(&card.strong))),
            Some(("anchor", quote(&card.anchor))),
            Some(("points", render_rows(points))),
        ],
    )
}

fn render_point(card: &Card, number: usize, point: &CardPoint) -> String {
    let anchor = (point.anchor != card.anchor).then(|| ("anchor", quote(&point.anchor)));
    let marks = list_field("marks", &point.marks);
    if point.id == number.to_string() && anchor.is_none() && marks.is_none() {
        return quote(&point.text);
    }
    let (id, text) = (("id", quote(&point.id)), ("text", quote(&point.text)));
    render_inline([Some(id), Some(text), anchor, marks])
}

pub(super) fn render_board(board: &Board) -> String {
    let marks = board.marks.iter().map(|it| {
        render_inline([("name", quote(&it.name)), ("label", quote(&it.label))].map(Some))
    });
    let lines = board.lines.iter().map(|it| {
        render_inline([
            Some(("text", quote(&it.text))),
            it.mark.as_ref().map(|mark| ("mark", quote(mark))),
            list_field("needed_by", &it.needed_by),
        ])
    });
    let fields = [
        ("branch", quote(board.branch.name())),
        ("marks", render_rows(marks)),
        ("lines", render_rows(lines)),
    ];
    render_table("boards", fields.map(Some))
}

//! Expands the directives that cut a lesson into the units of the path. In the chapter, a unit and a challenge are links.
//! A unit's link also holds its outline, from which the page's script plays it.

use kvorum_course::exercise::exercises;
use kvorum_course::moved_steps;
use kvorum_labs::html::escape;
use kvorum_quiz::cards::find_card;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::lesson_title;
use kvorum_quiz::path::{Unit, UnitStep, find_puzzle, find_unit, unit_of_challenge, units};
use kvorum_study::Puzzle;
use serde_json::{Value, json};

use super::place::SourceLocation;
use crate::BookError;

pub(super) const REGENERATE: &str =
    "regenerate the path as book/AUTHORING.md describes, and rebuild Kvorum";

/// Expands `{{#unit ID ...}}`. Its settings reach the page through the generated list of units.
pub(super) fn render_unit(
    place: SourceLocation<'_>,
    words: &[String],
) -> Result<String, BookError> {
    let id = words.first().map_or("", String::as_str);
    let unit = find_unit(id)
        .ok_or_else(|| place.error(format!("the path has no unit '{id}'; {REGENERATE}")))?;
    Ok(format!(
        "<p class=\"unit-start\" id=\"unit-{id}\" data-unit=\"{}\">On the path: \
         <a href=\"#unit-{id}\">Unit {}, {}</a> ({} min)</p>",
        escape(&outline(unit).to_string()),
        unit.number,
        escape(&unit.title),
        unit.minutes,
    ))
}

/// Expands `{{#challenge ID}}`.
pub(super) fn render_challenge(
    place: SourceLocation<'_>,
    words: &[String],
) -> Result<String, BookError> {
    let id = words.join(" ");
    if unit_of_challenge(&id).is_none() {
        return Err(place.error(format!("no unit has the challenge '{id}'; {REGENERATE}")));
    }
    Ok(render_link(
        &format!(" id=\"challenge-{id}\" data-challenge=\"{id}\""),
        &format!("#challenge-{id}"),
        challenge_title(&id),
        "Challenge: watch your store fail, and fix it",
    ))
}

/// Expands `{{#puzzle ID}}`. A puzzle that is no step opens in Review.
pub(super) fn render_puzzle(
    place: SourceLocation<'_>,
    words: &[String],
) -> Result<String, BookError> {
    let id = words.first().map_or("", String::as_str);
    let puzzle = Puzzle::find(id).map_err(|message| place.error(message))?;
    if find_puzzle(id).is_none() {
        return Err(place.error(format!("no unit has the puzzle '{id}'; {REGENERATE}")));
    }
    let (anchor, href) = match words.iter().any(|it| it == "review") {
        true => (String::new(), format!("review.html?puzzle={id}")),
        false => (format!(" id=\"puzzle-{id}\""), format!("#puzzle-{id}")),
    };
    Ok(render_link(&anchor, &href, &puzzle.title, "Puzzle"))
}

fn render_link(anchor: &str, href: &str, title: &str, note: &str) -> String {
    format!(
        "<ul class=\"challenge-list link-list\">\n<li{anchor}><a href=\"{href}\"><b>{}</b> <small>{note}</small></a></li>\n</ul>",
        escape(title)
    )
}

fn challenge_title(id: &str) -> &'static str {
    let outline = challenge_outlines().iter().find(|it| it.id == id);
    outline.map_or("", |it| it.title.as_str())
}

/// Returns the `UnitOutline` of `modules/unit/types.d.ts`.
fn outline(unit: &Unit) -> Value {
    let reading = unit.builds_on.as_deref().and_then(find_unit).map(
        |it| json!({ "text": format!("Unit {}: {}", it.number, it.title), "href": it.href() }),
    );
    let steps = unit.steps.iter().map(|step| match step {
        UnitStep::Challenge { id, until } => {
            json!({ "kind": "challenge", "id": id, "title": challenge_title(id), "reading": reading, "until": until })
        }
        UnitStep::Section { id } => json!({ "kind": "section", "id": id }),
        UnitStep::Card { id, card, is_opening } => {
            let card = find_card(card).map(|it| it.id);
            json!({ "kind": "card", "id": card, "anchor": id, "is_opening": is_opening })
        }
        UnitStep::Question { id } => json!({ "kind": "question", "id": id }),
        UnitStep::Puzzle { id } => json!({ "kind": "puzzle", "id": id, "title": "Show me" }),
        UnitStep::Summary => json!({ "kind": "summary" }),
    });
    let own_exercises = exercises().iter().map(|it| &it.card);
    let own_exercises = own_exercises
        .filter(|card| unit.exercises.contains(&card.number))
        .map(|card| {
            let note = format!("Exercise {} in Python or Java", card.number);
            json!({ "title": card.title, "note": note, "href": format!("exercises.html#{}", card.number) })
        });
    let offers = unit.offers.iter().map(|id| {
        let href = format!("challenges.html?challenge={id}");
        json!({ "title": challenge_title(id), "note": "System challenge", "href": href })
    });
    let probes = unit.probes.iter().filter_map(|probe| {
        let card = find_card(&probe.card)?;
        Some(json!({ "id": card.id, "anchor": probe.id, "after": probe.after, "ask": card.ask }))
    });
    let chapter = lesson_title(unit.lesson).unwrap_or_default();
    json!({
        "id": unit.id,
        "number": unit.number,
        "count": units().len(),
        "chapter": format!("{}. {chapter}", unit.lesson),
        "title": unit.title,
        "minutes": unit.minutes,
        "steps": Vec::from_iter(steps),
        "card": unit.closing_card().map(|it| it.id),
        "branch": unit.own_card().branch.unwrap_or_default(),
        "probes": Vec::from_iter(probes),
        "moved": moved_steps(&unit.page),
        "optional": unit.optional,
        "deep_dives": unit.deep_dives,
        "extras": Vec::from_iter(own_exercises.chain(offers)),
    })
}

//! Joins the worked interview's cards and the prompts into one deck, and checks it against the units.

use std::collections::{BTreeMap, BTreeSet};

use kvorum_interviewer::{Beat, WorkedInterview};
use kvorum_quiz::cards::{Branch, Card, WrittenCard, WrittenPoint};

use super::parse::Unit;
use crate::place::heading_to_slug;
use crate::worked::{WORKED_LESSON, WORKED_PAGE};

/// Returns the cards of the worked interview's beats and probes.
pub(super) fn worked_cards(worked: &WorkedInterview) -> Result<Vec<Card>, String> {
    let mut cards = Vec::new();
    for beat in &worked.beats {
        if let Some(id) = &beat.card {
            let texts = [id, &beat.id, &beat.ask, &beat.strong];
            cards.push(worked_card(beat, texts, &beat.points)?);
        } else if beat.is_core || !beat.points.is_empty() {
            return Err(format!("give the beat '{}' a card's UUID", beat.id));
        }
        for probe in &beat.probes {
            let texts = [&probe.card, &probe.id, &probe.ask, &probe.strong];
            cards.push(worked_card(beat, texts, &probe.points)?);
        }
    }
    Ok(cards)
}

fn worked_card(
    beat: &Beat,
    [id, name, ask, strong]: [&String; 4],
    points: &[WrittenPoint],
) -> Result<Card, String> {
    let branch = beat.branch.as_deref().map(|it| {
        Branch::from_name(it).ok_or_else(|| format!("card '{name}': no branch '{it}' has a board"))
    });
    let card = Card::from(WrittenCard {
        id: (id.parse()).map_err(|_| format!("card '{name}': '{id}' isn't a UUID"))?,
        name: Some(name.clone()),
        lesson: WORKED_LESSON,
        unit: None,
        branch: branch.transpose()?,
        ask: ask.clone(),
        strong: Some(strong.clone()),
        weak: None,
        anchor: format!("{WORKED_PAGE}#{}", heading_to_slug(&beat.title)),
        points: points.to_vec(),
    });
    let checked = card.check_points();
    checked.map_err(|problem| format!("card '{name}': {problem}"))?;
    Ok(card)
}

/// Returns the names of a branch's core cards, in the interview's order.
pub(super) fn core_names(worked: &WorkedInterview, branch: Branch) -> Result<Vec<String>, String> {
    let beats = worked.branch(branch.name())?.into_iter();
    Ok(Vec::from_iter(
        beats.filter(|it| it.is_core).map(|it| it.id.clone()),
    ))
}

/// Gives each card of the path its unit, and returns those cards in the path's order, and then the others by lesson.
pub(super) fn order_cards(cards: Vec<Card>, units: &[Unit<'_>]) -> Result<Vec<Card>, String> {
    check_identities(&cards)?;
    let (mut ordered, mut others) = (Vec::<Card>::new(), cards);
    for (number, unit) in (1..).zip(units) {
        for name in unit.required_cards() {
            if ordered.iter().any(|it| it.name == name) {
                continue;
            }
            let at = others.iter().position(|it| it.name == name);
            let at = at.ok_or_else(|| format!("unit '{}': no card is named '{name}'", unit.id))?;
            let card = others.remove(at);
            check_taught(&card, &units[..usize::from(number)])?;
            ordered.push(place_card(card, number, unit));
        }
    }
    others.sort_by_key(|it| it.lesson);
    ordered.extend(others);
    Ok(ordered)
}

fn check_identities(cards: &[Card]) -> Result<(), String> {
    let (mut ids, mut names) = (BTreeMap::new(), BTreeSet::new());
    for Card { id, name, .. } in cards {
        if !names.insert(name) {
            return Err(format!("two cards are named '{name}'; rename one"));
        }
        if let Some(other) = ids.insert(id, name) {
            return Err(format!(
                "the cards '{other}' and '{name}' have the same UUID; give the new one its own"
            ));
        }
    }
    Ok(())
}

/// A card of the worked interview that an earlier lesson asks belongs to that lesson, and points to its section there.
fn place_card(mut card: Card, number: u8, unit: &Unit<'_>) -> Card {
    let points = card.points.iter().map(|it| &it.anchor);
    let mut anchors = std::iter::once(&card.anchor).chain(points);
    if let Some(anchor) = anchors.find(|it| unit.teaches(it)).cloned() {
        card.anchor = anchor;
    }
    Card {
        lesson: unit.lesson.number,
        unit: Some(number),
        ..card
    }
}

/// Checks that the required steps of `units` teach each point of a card that the last of them asks.
fn check_taught(card: &Card, units: &[Unit<'_>]) -> Result<(), String> {
    // An opening asks the learner to adapt their design to something that they haven't been taught.
    let Some(own) = units.last().filter(|it| !it.has_openings) else {
        return Ok(());
    };
    let path = if own.is_short {
        "two-hour path"
    } else {
        "path"
    };
    for point in &card.points {
        let mut taken = units.iter().filter(|it| it.is_short || !own.is_short);
        if !taken.any(|it| it.teaches(&point.anchor)) {
            return Err(format!(
                "card '{}': point '{}' needs {}, which is no required step of the {path} up to unit '{}'; \
                 teach it by then, or leave it to the whole answer",
                card.name, point.id, point.anchor, own.id
            ));
        }
    }
    Ok(())
}

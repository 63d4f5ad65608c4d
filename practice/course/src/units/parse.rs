//! Reads the path's directives in one lesson, and groups its steps into units.

use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::path::{UnitProbe, UnitPuzzle};

use super::steps::{Block, Section, split_essentials};
use super::{LessonSource, PathError};
use crate::directive::split_arguments;
use crate::syllabus::deep_dive_anchors;

/// The stores that a unit can show. The first is the default.
const STORES: [&str; 3] = ["carts", "orders", "cache"];

/// Something that the path plays.
#[derive(Debug)]
pub(super) enum Step {
    Challenge {
        id: String,
        line: usize,
        until: Option<String>,
    },
    Section(Section),
    Card {
        anchor: String,
        name: String,
    },
    Question(String),
    Puzzle(String),
    Summary,
}

#[derive(Debug, Default)]
pub(super) struct FollowUp {
    /// The first eight characters of the question's ID.
    pub id: String,
    /// The questions to ask next, before the unit's others.
    pub then: Vec<String>,
    /// The questions that count for the unit, although it no longer asks them.
    pub credited: Vec<String>,
    /// The name of the unit's own card.
    pub card: String,
    /// The anchor of the section that has that card, if it follows the unit's last step.
    pub card_section: Option<String>,
    pub line: usize,
}

#[derive(Debug)]
pub(super) struct Unit<'l> {
    pub lesson: &'l LessonSource,
    /// The line of the unit's directive.
    pub line: usize,
    pub id: String,
    pub title: String,
    pub is_short: bool,
    /// Whether its cards add constraints to the finished design.
    pub has_openings: bool,
    pub store: String,
    pub exercises: Vec<String>,
    pub offers: Vec<String>,
    /// An earlier unit that explains the challenges which none of this unit's steps do.
    pub builds_on: Option<String>,
    pub steps: Vec<Step>,
    pub optional: Vec<String>,
    pub probes: Vec<UnitProbe>,
    pub deep_dives: Vec<String>,
    pub puzzles: Vec<UnitPuzzle>,
    pub follow_up: FollowUp,
}

impl Unit<'_> {
    /// Returns the anchors of the sections that the path shows, as text or as cards.
    pub fn anchors(&self) -> impl Iterator<Item = &str> {
        let steps = self.steps.iter().filter_map(|step| match step {
            Step::Section(Section { anchor, .. }) | Step::Card { anchor, .. } => Some(anchor),
            _ => None,
        });
        steps
            .chain(&self.follow_up.card_section)
            .map(String::as_str)
    }

    /// Returns whether an anchor such as `03-replication#split-brain` names one of those sections.
    pub fn teaches(&self, anchor: &str) -> bool {
        anchor.split_once('#').is_some_and(|(page, heading)| {
            page == self.lesson.page && self.anchors().any(|it| it == heading)
        })
    }

    /// Returns the names of the cards that it plays, in order. Its own comes last, unless it is a step.
    pub fn required_cards(&self) -> Vec<&str> {
        let mut names = Vec::from_iter(self.steps.iter().filter_map(|step| match step {
            Step::Card { name, .. } => Some(name.as_str()),
            _ => None,
        }));
        if !names.contains(&self.follow_up.card.as_str()) {
            names.push(&self.follow_up.card);
        }
        names
    }

    fn add_probe(&mut self, mut arguments: Arguments) -> Result<(), String> {
        let (name, is_required) = (arguments.take_id()?, arguments.take_flag("required"));
        arguments.finish("a card's name, and optionally required")?;
        let anchor = format!("probe-{name}");
        if is_required {
            self.steps.push(Step::Card { anchor, name });
            return Ok(());
        }
        let after = self.anchors().last().map(str::to_owned);
        self.probes.push(UnitProbe {
            id: anchor,
            card: name,
            after: after.ok_or("a probe must follow a step of its unit")?,
        });
        Ok(())
    }

    fn end(&mut self, mut arguments: Arguments, line: usize) -> Result<(), String> {
        let (id, card) = (arguments.take_id()?, arguments.take_required("card")?);
        // If the unit's own card is its last step, it waits until after the question.
        let is_own = |step: &mut Step| matches!(step, Step::Card { name, .. } if *name == card);
        let card_section = match self.steps.pop_if(is_own) {
            Some(Step::Card { anchor, .. }) => Some(anchor),
            _ => None,
        };
        self.follow_up = FollowUp {
            id,
            then: arguments.take_list("then"),
            credited: arguments.take_list("credited"),
            card,
            card_section,
            line,
        };
        arguments.finish("a question's ID, card=, then= and credited=")
    }
}

/// A directive's arguments. Reading one removes it, so that any that remain are unknown.
struct Arguments(Vec<String>);

impl Arguments {
    fn take_id(&mut self) -> Result<String, String> {
        let is_id = |word: &String| {
            let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
            !word.is_empty() && word.chars().all(is_allowed)
        };
        match self.0.first().is_some_and(is_id) {
            true => Ok(self.0.remove(0)),
            false => Err("start with an ID of lowercase letters, digits and hyphens".into()),
        }
    }

    fn take_flag(&mut self, name: &str) -> bool {
        let at = self.0.iter().position(|it| it == name);
        at.map(|at| self.0.remove(at)).is_some()
    }

    fn take_setting(&mut self, name: &str) -> Option<String> {
        let prefix = format!("{name}=");
        let at = self.0.iter().position(|it| it.starts_with(&prefix))?;
        Some(self.0.remove(at).split_off(prefix.len()))
    }

    fn take_required(&mut self, name: &str) -> Result<String, String> {
        let value = self.take_setting(name).filter(|it| !it.trim().is_empty());
        value.ok_or_else(|| format!("add the setting {name}=\"...\""))
    }

    fn take_list(&mut self, name: &str) -> Vec<String> {
        let list = self.take_setting(name);
        list.map_or_else(Vec::new, |it| it.split(',').map(str::to_owned).collect())
    }

    /// Rejects the arguments that haven't been read. `known` describes those that the directive accepts.
    fn finish(self, known: &str) -> Result<(), String> {
        self.0.first().map_or(Ok(()), |extra| {
            Err(format!(
                "unknown or repeated setting '{extra}'; this directive takes {known}"
            ))
        })
    }
}

struct UnitParser<'l> {
    lesson: &'l LessonSource,
    finished: Vec<Unit<'l>>,
    /// The unit that has started, and hasn't reached its follow-up.
    open: Option<Unit<'l>>,
    has_summary: bool,
}

/// Returns the units of `lesson`, without their inserted questions.
pub(super) fn parse_units(lesson: &LessonSource) -> Result<Vec<Unit<'_>>, PathError> {
    let blocks =
        split_essentials(&lesson.text).map_err(|(line, message)| lesson.error(line, message))?;
    let mut parser = UnitParser {
        lesson,
        finished: Vec::new(),
        open: None,
        has_summary: false,
    };
    for (line, block) in blocks {
        let outcome = match block {
            Block::Section(section) => parser.add_section(section),
            Block::Directive { name, rest } => parser.apply_directive(name, rest, line),
        };
        outcome.map_err(|message| lesson.error(line, message))?;
    }
    if let Some(unit) = parser.open {
        return Err(lesson.error(unit.line, missing_follow_up(&unit)));
    }
    match parser.finished.last_mut() {
        Some(last) => last.deep_dives = deep_dive_anchors(&lesson.text),
        None => return Err(lesson.omission("the essentials have no unit; add {{#unit ID}}")),
    }
    Ok(parser.finished)
}

fn missing_follow_up(unit: &Unit<'_>) -> String {
    format!(
        "unit '{}' has no follow-up; end it with {{{{#follow-up ID card=NAME}}}}",
        unit.id
    )
}

fn outside_units(what: &str) -> String {
    format!("'{what}' is outside any unit; put it between a 'unit' and its 'follow-up'")
}

impl<'l> UnitParser<'l> {
    fn add_section(&mut self, section: Section) -> Result<(), String> {
        let unit = self.open.as_mut();
        let unit = unit.ok_or_else(|| outside_units(&section.anchor))?;
        match section.card().map(str::to_owned) {
            _ if section.is_optional => unit.optional.push(section.anchor),
            Some(name) => unit.steps.push(Step::Card {
                anchor: section.anchor,
                name,
            }),
            None => unit.steps.push(Step::Section(section)),
        }
        Ok(())
    }

    fn apply_directive(&mut self, name: &str, rest: &str, line: usize) -> Result<(), String> {
        let mut arguments = Arguments(split_arguments(rest)?);
        match (name, self.open.take()) {
            ("unit", None) => self.open = Some(self.start_unit(arguments, line)?),
            ("unit", Some(unit)) => return Err(missing_follow_up(&unit)),
            (_, None) => return Err(outside_units(name)),
            ("follow-up", Some(mut unit)) => {
                unit.end(arguments, line)?;
                self.finished.push(unit);
            }
            ("probe", Some(mut unit)) => {
                unit.add_probe(arguments)?;
                self.open = Some(unit);
            }
            ("summary", Some(mut unit)) => {
                arguments.finish("no arguments")?;
                if std::mem::replace(&mut self.has_summary, true) {
                    return Err("the summary is already on the path; keep one 'summary'".into());
                }
                unit.steps.push(Step::Summary);
                self.open = Some(unit);
            }
            ("puzzle", Some(mut unit)) => {
                let (id, is_warm_up) = (arguments.take_id()?, arguments.take_flag("warm-up"));
                if !arguments.take_flag("review") {
                    unit.steps.push(Step::Puzzle(id.clone()));
                }
                arguments.finish("a puzzle's ID, review and warm-up")?;
                unit.puzzles.push(UnitPuzzle { id, is_warm_up });
                self.open = Some(unit);
            }
            (_, Some(mut unit)) => {
                let id = arguments.take_id()?;
                let until = arguments.take_setting("until");
                arguments.finish("a challenge's ID, and optionally until=SECTION")?;
                unit.steps.push(Step::Challenge { id, line, until });
                self.open = Some(unit);
            }
        }
        Ok(())
    }

    fn start_unit(&self, mut arguments: Arguments, line: usize) -> Result<Unit<'l>, String> {
        let unit = Unit {
            lesson: self.lesson,
            line,
            id: arguments.take_id()?,
            title: arguments.take_required("title")?,
            is_short: arguments.take_flag("short"),
            has_openings: arguments.take_flag("openings"),
            store: (arguments.take_setting("store")).unwrap_or_else(|| STORES[0].to_owned()),
            exercises: arguments.take_list("exercise"),
            offers: arguments.take_list("offer"),
            builds_on: arguments.take_setting("builds-on"),
            steps: Vec::new(),
            optional: Vec::new(),
            probes: Vec::new(),
            deep_dives: Vec::new(),
            puzzles: Vec::new(),
            follow_up: FollowUp::default(),
        };
        arguments
            .finish("an ID, title=, exercise=, offer=, store=, builds-on=, short and openings")?;
        check_settings(&unit)?;
        Ok(unit)
    }
}

fn check_settings(unit: &Unit<'_>) -> Result<(), String> {
    if !STORES.contains(&unit.store.as_str()) {
        let stores = STORES.join(", ");
        return Err(format!("no store '{}'; use one of: {stores}", unit.store));
    }
    for number in &unit.exercises {
        if crate::exercise::find(number).is_none_or(|it| it.card.number != *number) {
            return Err(format!(
                "no exercise '{number}'; use a number that `kvorum exercise list` shows"
            ));
        }
    }
    for id in &unit.offers {
        let mut outlines = challenge_outlines().iter();
        if !outlines.any(|it| it.id == *id && it.closes_lesson().is_none()) {
            return Err(format!(
                "no system challenge '{id}'; offer one from quizzes/challenges.toml"
            ));
        }
    }
    Ok(())
}

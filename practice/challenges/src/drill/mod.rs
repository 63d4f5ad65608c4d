//! The drill, in which the learner draws a store from memory. The goals of the challenges judge it.
//!
//! | Module | Job |
//! |---|---|
//! | `brief` | Reads the product briefs. |
//! | `board` | Adds the parts that the learner names to the store. |
//! | `grade` | Runs the store, finds the forgotten parts, and records them. |
//! | `sheet` | Shows the learner's own stores, with what they remember of each part. |

pub(crate) mod board;
pub(crate) mod brief;
pub(crate) mod grade;
pub(crate) mod sheet;

use core::cmp::Reverse;

use kvorum::base::rng::Rng;
use kvorum_design::{find_part, part_table};
use kvorum_quiz::LESSON_COUNT;
use kvorum_quiz::drills::{DrillHistory, PartSkill};
use serde::{Deserialize, Serialize};

use crate::store::design::StoreDesign;
use crate::trace::{RequestTrace, TraceStep, shuffle};
use board::{answer_from_memory, empty_store};
use brief::{Brief, DRILLS, Need, PartNote};
use sheet::PartStanding;

/// The number of parts to explain, if the store has that many.
const EXPLAINED_PARTS: usize = 3;
/// The number of failures to choose from for one part.
const FAILURE_OPTIONS: usize = 4;

/// Everything that determines a drill.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct DrillId {
    pub brief: String,
    /// The last lesson that the drill covers.
    pub lesson: u8,
    /// The number of earlier drills, which seeds the order of the needs and of the options.
    pub round: u32,
}

#[derive(Debug, Serialize)]
pub struct Drill {
    pub id: DrillId,
    pub title: &'static str,
    pub story: &'static str,
    /// What the product needs, in its own terms, and not in the order of the lessons.
    pub needs: Vec<&'static str>,
    /// The IDs of each need's goals.
    pub need_goals: Vec<Vec<&'static str>>,
    /// The ID of the store's box.
    pub store: String,
    /// The needs in the order of the lessons.
    #[serde(skip)]
    meanings: Vec<&'static Need>,
    #[serde(skip)]
    model: StoreDesign,
}

#[derive(Debug, Serialize)]
pub struct DrillQuestions {
    /// A write and a read.
    pub traces: [RequestTrace; 2],
    pub parts: Vec<PartQuestion>,
}

#[derive(Debug, Serialize)]
pub struct PartQuestion {
    pub name: &'static str,
    pub prompt: String,
    /// Failures, each with the name of its part as the ID.
    pub options: Vec<TraceStep>,
}

/// Returns the order in which a brief lists its needs. None follows the one before it in the course, which would cue the parts.
fn listing_order(count: usize, round: u32) -> Vec<usize> {
    let (mut order, mut rng) = (Vec::from_iter(0..count), Rng::from_seed(round.into()));
    while order.windows(2).any(|it| it[0] + 1 == it[1]) {
        shuffle(&mut order, &mut rng);
    }
    order
}

impl Drill {
    /// Returns the IDs of the briefs for a learner who has reached `lesson`.
    #[must_use]
    pub fn briefs(lesson: u8) -> Vec<&'static str> {
        let offered = DRILLS.briefs.iter().filter(|it| it.lesson <= lesson);
        offered.map(|it| it.id.as_str()).collect()
    }

    pub fn new(id: DrillId) -> Result<Self, String> {
        if !(1..=LESSON_COUNT).contains(&id.lesson) {
            return Err(format!(
                "there is no drawing for lesson {}; choose one from 1 to {LESSON_COUNT}",
                id.lesson
            ));
        }
        let brief = DRILLS
            .briefs
            .iter()
            .find(|it| it.id == id.brief)
            .ok_or_else(|| {
                format!(
                    "there is no brief '{:.60}'; choose one of: {}",
                    id.brief,
                    Self::briefs(LESSON_COUNT).join(", ")
                )
            })?;
        if brief.lesson > id.lesson {
            return Err(format!(
                "the brief '{}' starts at lesson {}; choose a later lesson, or one of: {}",
                brief.id,
                brief.lesson,
                Self::briefs(id.lesson).join(", ")
            ));
        }
        let all = brief
            .needs
            .iter()
            .map(|(need, text)| (&DRILLS.needs[need], text.as_str()));
        let (meanings, needs): (Vec<_>, Vec<_>) = all.filter(|it| it.0.lesson <= id.lesson).unzip();
        let mut model = StoreDesign::parse(&empty_store(), "")?;
        for need in &meanings {
            for (_, part) in need.parts() {
                model = model.with_part(&part.name).unwrap_or(model);
            }
            if let Some(words) = &need.tuning {
                let tuned = answer_from_memory(&model.drawing.to_toml(), words, id.lesson);
                model = StoreDesign::parse(&tuned.text, "")?;
            }
        }
        let listed = listing_order(needs.len(), id.round);
        Ok(Self {
            id,
            title: &brief.title,
            story: &brief.story,
            needs: listed.iter().map(|&it| needs[it]).collect(),
            need_goals: listed
                .iter()
                .map(|&it| {
                    // A goal that two needs share belongs to the one that lists it first, and fails only that one.
                    let goals = meanings[it].goals.iter().map(|row| row[0].as_str());
                    let is_first_of_a_need =
                        |id: &str| meanings.iter().any(|it| it.goals[0][0] == id);
                    let own = goals
                        .enumerate()
                        .filter(|&(at, id)| at == 0 || !is_first_of_a_need(id));
                    own.map(|it| it.1).collect()
                })
                .collect(),
            store: model.id().to_owned(),
            meanings,
            model: model.without_idle_parts()?,
        })
    }

    /// Opens the wanted drill. By default, it covers the studied lessons, with the brief that needs the most missed parts,
    /// and then the most due or untested ones. A brief repeats only if no other has as many missed parts.
    pub fn choose(
        history: &DrillHistory,
        brief: Option<&str>,
        lesson: Option<u8>,
        now_ms: i64,
    ) -> Result<Self, String> {
        // The two-hour path skips units of each lesson, so it has its own brief until the learner finishes its last lesson.
        let short = DRILLS.briefs.iter().find(|it| it.is_short);
        let suits = |it: &&Brief| {
            history.has_done_short_path
                && history.lesson < it.lesson
                && lesson.is_none_or(|lesson| lesson == it.lesson)
        };
        let brief = brief.or(short.filter(suits).map(|it| it.id.as_str()));
        let wanted = DRILLS
            .briefs
            .iter()
            .find(|it| Some(it.id.as_str()) == brief);
        let lesson = lesson.unwrap_or(history.lesson.max(wanted.map_or(1, |it| it.lesson)));
        let round = u32::try_from(history.drills.len()).unwrap_or(u32::MAX);
        let open = |brief: &str| {
            Self::new(DrillId {
                brief: brief.to_owned(),
                lesson,
                round,
            })
        };
        let mut ids = Self::briefs(lesson.max(1));
        ids.retain(|id| short.is_none_or(|it| it.id != *id));
        let ids = brief.map_or(ids, |it| vec![it]);
        let mut drills = ids.into_iter().map(open).collect::<Result<Vec<_>, _>>()?;
        drills.sort_by_cached_key(|drill| {
            let parts = drill.model.notes();
            let count = |skills: &[PartSkill], wanted: PartStanding| {
                let is_wanted = |name| {
                    skills
                        .iter()
                        .any(|it| PartStanding::new(history, name, *it, now_ms) == wanted)
                };
                parts.iter().filter(|it| is_wanted(it.name)).count()
            };
            let both = [PartSkill::Recall, PartSkill::Explain];
            let weak = count(&both, PartStanding::Due)
                + count(&[PartSkill::Recall], PartStanding::Untested);
            let used = history
                .drills
                .iter()
                .rposition(|it| it.brief == drill.id.brief);
            let in_a_row = history
                .drills
                .iter()
                .rev()
                .take_while(|it| it.brief == drill.id.brief)
                .count();
            let mut branches = drill.meanings.iter().filter_map(|it| it.branch);
            let is_untaught =
                !history.branches.is_empty() && branches.any(|it| !history.branches.contains(&it));
            // A learner who keeps missing one part must still see the other products.
            (
                is_untaught,
                in_a_row > 1,
                Reverse(count(&both, PartStanding::Missed)),
                in_a_row,
                Reverse(weak),
                used,
            )
        });
        Ok(drills.swap_remove(0))
    }

    /// Returns the design of a store that passes.
    #[must_use]
    pub fn model(&self) -> String {
        self.model.drawing.to_toml()
    }

    /// Returns the IDs of the goals that the needs stand for.
    #[must_use]
    pub fn goal_ids(&self) -> Vec<&'static str> {
        let mut ids = Vec::new();
        for row in self.meanings.iter().flat_map(|it| &it.goals) {
            ids.extend(Some(row[0].as_str()).filter(|it| !ids.contains(it)));
        }
        ids
    }

    /// Asks about the drawn store's least known parts, and about the model's if it has too few.
    pub fn questions(
        &self,
        text: &str,
        history: &DrillHistory,
        now_ms: i64,
    ) -> Result<DrillQuestions, String> {
        let (design, mut rng) = (
            StoreDesign::parse(text, "")?,
            Rng::from_seed(self.id.round.into()),
        );
        let mut parts = design.notes();
        parts.retain(|it| it.lesson() <= self.id.lesson);
        parts.extend(
            self.model
                .notes()
                .into_iter()
                .filter(|it| !design.has(it.name)),
        );
        shuffle(&mut parts, &mut rng);
        parts.sort_by_cached_key(|it| {
            (
                !design.has(it.name),
                PartStanding::new(history, it.name, PartSkill::Explain, now_ms),
            )
        });
        Ok(DrillQuestions {
            traces: design.traces(self.id.round.into()),
            parts: parts
                .iter()
                .take(EXPLAINED_PARTS)
                .map(|it| self.ask_about(it, &mut rng))
                .collect(),
        })
    }

    fn ask_about(&self, part: &PartNote, rng: &mut Rng) -> PartQuestion {
        let covers = |one: &str, other: &str| {
            one == other
                || find_part(one).is_some_and(|it| it.overlaps.iter().any(|it| it == other))
        };
        let mut options = Vec::from_iter(
            part_table()
                .parts
                .iter()
                .filter_map(|it| PartNote::find(&it.name)),
        );
        options.retain(|it| !covers(it.name, part.name) && !covers(part.name, it.name));
        options.sort_by_key(|it| it.name);
        shuffle(&mut options, rng);
        // A failure from a later lesson is easy to rule out.
        options
            .sort_by_cached_key(|it| (!self.model.has(it.name), it.lesson().max(self.id.lesson)));
        options.truncate(FAILURE_OPTIONS - 1);
        options.push(part.clone());
        shuffle(&mut options, rng);
        PartQuestion {
            name: part.name,
            prompt: format!("{}: which failure is this part there for?", part.title),
            options: Vec::from_iter(options.iter().map(|it| TraceStep {
                id: it.name.to_owned(),
                text: it.failure.to_owned(),
            })),
        }
    }
}

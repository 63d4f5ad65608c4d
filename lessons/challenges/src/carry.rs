//! Carries the learner's design from one challenge to the next.

use kvorum_design::internal::{DesignDrawing, DrawnBox, check_graph_version, find_preset};
use serde::Serialize;

use crate::challenge::{DesignChallenge, without_workload};
use crate::offer::{REGIONS, default_value, is_same};
use crate::rules::DESCRIPTIVE;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum DesignOrigin {
    /// The challenge's starting design.
    Start,
    /// The learner's design from the previous challenge.
    Carried,
    /// The starting design's boxes with the learner's settings, because the challenge needs other boxes.
    Merged,
    /// The learner's design that has already passed this challenge.
    Solved,
}

/// The design that a challenge opens with.
#[derive(Clone, Debug, Serialize)]
pub struct OpeningDesign {
    pub text: String,
    pub origin: DesignOrigin,
    /// A sentence for each setting of the learner's design that the challenge replaced, or about a design that is too new.
    pub changes: Vec<String>,
}

impl DesignChallenge {
    /// Returns the design to open with. `earlier` is the file that passed the previous challenge, if any. A review
    /// always opens with the starting design.
    #[must_use]
    pub fn opening_design(&self, earlier: Option<&str>) -> OpeningDesign {
        let earlier = earlier.filter(|_| self.round == 0);
        let newer = earlier.and_then(|it| check_graph_version(it).err());
        let earlier = earlier.and_then(|it| DesignDrawing::parse(it).ok());
        let candidates = earlier.iter().flat_map(|it| {
            [
                (DesignOrigin::Carried, without_workload(it)),
                (DesignOrigin::Merged, self.merge_into_start(it)),
            ]
        });
        for (origin, mut design) in candidates {
            let boxes = design.boxes.iter_mut();
            let changes = boxes.flat_map(|it| self.adapt_box(it)).collect();
            design
                .regions
                .retain(|name, value| self.offer.allows(REGIONS, name, value));
            if self.read_design(&design).is_ok() {
                return OpeningDesign {
                    text: self.with_workload(&design).to_toml(),
                    origin,
                    changes,
                };
            }
        }
        OpeningDesign {
            text: self.with_workload(&self.start).to_toml(),
            origin: DesignOrigin::Start,
            changes: Vec::from_iter(
                newer.map(|it| format!("Your earlier design wasn't carried over: {it}.")),
            ),
        }
    }

    /// Gives the first box of each behavior in the starting design the settings of the learner's box.
    fn merge_into_start(&self, earlier: &DesignDrawing) -> DesignDrawing {
        let behavior = |each: &DrawnBox| find_preset(&each.kind).map(|it| it.behavior);
        let (mut design, mut unused) = (self.start.clone(), earlier.boxes.clone());
        for each in &mut design.boxes {
            if let Some(index) = unused.iter().position(|it| behavior(it) == behavior(each)) {
                each.settings = unused.remove(index).settings;
            }
        }
        design
    }

    /// Keeps the settings that the learner could choose before and still can, and takes the others from the starting
    /// design. Returns a sentence for each choice that this undoes.
    fn adapt_box(&self, each: &mut DrawnBox) -> Vec<String> {
        let Some(preset) = find_preset(&each.kind).filter(|it| it.part.is_none()) else {
            return Vec::new();
        };
        let owner = preset.behavior.word();
        let was_offered = |name: &str| self.earlier_offer.choices(owner, name).is_some();
        let is_kept = |name: &str, value: &str| {
            DESCRIPTIVE.contains(&name)
                || was_offered(name) && self.offer.allows(owner, name, value)
        };
        let before = each.settings.clone();
        let value_before = |name: &str| {
            let value = before.get(name).or(preset.settings.get(name));
            value.map_or(default_value(owner, name), |it| it)
        };
        each.settings.retain(|name, value| is_kept(name, value));
        let mut imposed = self.starting_settings(preset);
        imposed.retain(|name, _| !is_kept(name, value_before(name)));
        let place = before.get("label").unwrap_or(&each.id);
        let changes = imposed
            .iter()
            .filter(|(name, value)| !is_same(owner, name, value_before(name), value))
            .map(|(name, value)| format!("In '{place}', {name} is now {value}."))
            .collect();
        each.settings.extend(imposed);
        changes
    }
}

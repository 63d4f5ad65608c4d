//! A dial is a slider that the learner drags toward a small goal. A lesson's `dials.toml` defines it, and every position
//! is computed ahead, so a page needs no engine. `book/AUTHORING.md` describes the entries.
//!
//! | File | Responsibility |
//! |---|---|
//! | `readings` | names what a position measured, and puts it into sentences and conditions |
//! | `script`, `estimate`, `tree` | run one position on a cluster, the estimator or an LSM tree |
//! | `figure` | turns the readings into the cards and gauges that the page and the terminal draw |

mod estimate;
mod figure;
mod readings;
mod script;
mod tree;

use std::collections::BTreeMap;

use kvorum_scene::SceneFrame;
use serde::{Deserialize, Serialize};
use toml::Value;

pub use self::figure::Gauge;
use self::figure::{Card, FigureSpec, SceneSpec};
use self::readings::{Reading, ReadingSpec, Readings, Scope};
use crate::Arguments;

/// A phone has no room for the labels of more positions.
const POSITIONS_MAX: usize = 7;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct DialSpec {
    control: String,
    values: Vec<Value>,
    #[serde(default)]
    constants: toml::Table,
    source: Source,
    readings: BTreeMap<String, ReadingSpec>,
    figure: FigureSpec,
    goal: Claim,
    captions: Vec<Claim>,
    insight: Claim,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Source {
    Script(String),
    Estimate(toml::Table),
    Tree(toml::Table),
}

/// A sentence, and the condition under which it is true.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Claim {
    text: String,
    #[serde(default)]
    when: String,
}

/// A dial with all of its positions.
#[derive(Debug, Serialize)]
pub struct Dial {
    /// What the slider sets.
    pub control: String,
    /// What the learner is asked to bring about.
    pub goal: String,
    /// What the positions show together.
    pub insight: String,
    /// The positions, from left to right. The first misses the goal.
    pub positions: Vec<DialPosition>,
    /// The index of the first position that meets the goal.
    pub goal_index: usize,
    scene: Option<SceneSpec>,
}

/// The result of one position's run.
#[derive(Debug, Serialize)]
pub struct DialPosition {
    /// Its name on the slider.
    pub label: String,
    /// Whether it meets the goal.
    pub meets_goal: bool,
    /// The result in words.
    pub caption: String,
    /// The measurements that the figure shows.
    pub gauges: Vec<Gauge>,
    cards: Vec<Vec<Card>>,
    scene: Option<PositionScene>,
}

#[derive(Debug, Serialize)]
struct PositionScene {
    /// The name of each node, from n1.
    names: Vec<String>,
    frame: SceneFrame,
}

impl DialSpec {
    /// Runs the position that has this entry of `values`.
    fn run(&self, value: &Value) -> Result<(Readings, Option<PositionScene>), String> {
        let own = value.as_table().cloned().unwrap_or_else(|| {
            let names = ["label", "value"].into_iter();
            names.map(|it| (it.to_owned(), value.clone())).collect()
        });
        let settings = self.constants.iter().chain(&own);
        let mut readings =
            Readings::from_iter(settings.map(|(name, it)| (name.clone(), Reading::setting(it))));
        let scope = Scope::alone(&readings);
        let (measured, scene) = match &self.source {
            Source::Script(script) => {
                let script = scope.fill(script)?;
                let scene = self.figure.scene.as_ref();
                let scene = scene.map(|it| script::record_scene(&script, it));
                (script::run(&script, &self.readings)?, scene.transpose()?)
            }
            Source::Estimate(inputs) => {
                let inputs = scope.fill_table(inputs)?;
                (estimate::run(&inputs, &self.readings)?, None)
            }
            Source::Tree(inputs) => (tree::run(&scope.fill_table(inputs)?, &self.readings)?, None),
        };
        readings.extend(measured);
        Ok((readings, scene))
    }

    fn compute(self) -> Result<Dial, String> {
        if self.values.len() > POSITIONS_MAX {
            return Err(format!("it can have at most {POSITIONS_MAX} values"));
        }
        let runs = self.values.iter().map(|value| self.run(value));
        let (all, scenes): (Vec<_>, Vec<_>) = runs.collect::<Result<_, _>>()?;
        let mut positions = Vec::new();
        for (own, scene) in all.iter().zip(scenes) {
            let scope = Scope { own, all: &all };
            let label = scope.fill("{{label}}")?;
            let mut captions = Vec::new();
            for caption in &self.captions {
                if scope.holds(&caption.when)? {
                    captions.push(scope.sentence(&caption.text)?);
                }
            }
            if captions.is_empty() {
                return Err(format!("no caption is true at '{label}'"));
            }
            positions.push(DialPosition {
                meets_goal: scope.holds(&self.goal.when)?,
                caption: captions.join(" "),
                gauges: self.figure.gauges_at(scope)?,
                cards: self.figure.cards_at(scope)?,
                label,
                scene,
            });
        }
        let goal_index = match positions.iter().position(|it| it.meets_goal) {
            Some(0) => return Err("its first position already meets the goal".to_owned()),
            Some(index) => index,
            None => return Err("no position meets the goal".to_owned()),
        };
        let (own, all) = (&all[goal_index], all.as_slice());
        let scope = Scope { own, all };
        let insight = scope.sentence(&self.insight.text)?;
        if self.insight.when.is_empty() || !scope.holds(&self.insight.when)? {
            return Err(format!(
                "the insight needs a `when` that the runs confirm: {insight}"
            ));
        }
        Ok(Dial {
            goal: scope.sentence(&self.goal.text)?,
            control: self.control,
            scene: self.figure.scene,
            insight,
            positions,
            goal_index,
        })
    }
}

impl Dial {
    /// Computes the dial that `{{#dial 02-x/name}}` names. `read` returns the text of a file in `lessons/`.
    ///
    /// # Errors
    /// Returns a message if its definition is invalid, or if the runs contradict its goal or its insight.
    pub fn load(
        arguments: &Arguments,
        read: impl Fn(&str) -> Result<String, String>,
    ) -> Result<Self, String> {
        arguments.reject_unknown_settings(&[])?;
        let path = arguments.words.join(" ");
        let (folder, name) = (path.split_once('/'))
            .ok_or("name a dial, as in {{#dial 02-consistent-hashing/hot-key}}")?;
        let file = format!("{folder}/dials.toml");
        let mut specs: BTreeMap<String, DialSpec> =
            toml::from_str(&read(&file)?).map_err(|wrong| format!("lessons/{file}: {wrong}"))?;
        let spec = specs.remove(name);
        let spec = spec.ok_or_else(|| format!("lessons/{file} has no dial '{name}'"))?;
        spec.compute()
            .map_err(|wrong| format!("dial '{name}' in lessons/{file}: {wrong}"))
    }

    /// Returns the goal, every position's result and the insight, for a reader who can't move the dial.
    #[must_use]
    pub fn markdown(&self) -> String {
        let positions = self.positions.iter();
        let lines = positions.map(|it| {
            let gauges = it.gauges.iter();
            let gauges = gauges.map(|it| format!(" {}: {}.", it.title, it.text));
            format!(
                "- **{}:** {}{}",
                it.label,
                it.caption,
                String::from_iter(gauges)
            )
        });
        let lines = Vec::from_iter(lines).join("\n");
        let (goal, control, insight) = (&self.goal, &self.control, &self.insight);
        format!("**{goal}** {control}:\n\n{lines}\n\n{insight}")
    }

    /// Returns that Markdown inside the element from which the page's script makes the dial.
    pub(crate) fn to_html(&self) -> Result<String, String> {
        let data = serde_json::to_string(self).map_err(|wrong| wrong.to_string())?;
        Ok(format!(
            "<div class=\"dial\" data-dial=\"{}\">\n\n{}\n\n</div>",
            kvorum_labs::html::escape(&data),
            self.markdown()
        ))
    }
}

#[cfg(test)]
mod tests;

//! What a dial draws: a scene, cards, gauges, or several of these.

use std::collections::BTreeMap;

use kvorum_scene::SceneLens;
use serde::{Deserialize, Serialize};

use super::readings::Scope;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct FigureSpec {
    pub scene: Option<SceneSpec>,
    #[serde(default)]
    cards: Vec<Vec<CardSpec>>,
    #[serde(default)]
    gauges: Vec<GaugeSpec>,
}

/// The moment of a script that a scene shows.
#[derive(Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SceneSpec {
    pub lens: SceneLens,
    pub key: String,
    /// The label of the line after which the frame is taken.
    pub line: String,
    /// The label of an earlier line, before which the key's leader or first replica is named A. By default, it is `line`.
    pub named_at: Option<String>,
    /// Whether it has only the nodes' cards.
    #[serde(default)]
    is_cropped: bool,
    /// What to call a node's zone on its card, such as "region".
    site: Option<String>,
    /// The word in the corner of a card, by the node's name in the script.
    #[serde(default)]
    notes: BTreeMap<String, String>,
}

/// A reading whose text is a list, such as the items of a cart.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct CardSpec {
    title: String,
    reading: String,
    /// The items that it should have.
    right: Option<Vec<String>>,
}

/// The items of one reading. Each row of cards has arrows to the next.
#[derive(Debug, Serialize)]
pub(super) struct Card {
    title: String,
    items: Vec<(String, ItemState)>,
}

#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
enum ItemState {
    Plain,
    Right,
    Wrong,
    Lost,
}

#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
enum GaugeKind {
    Bar,
    /// One square for each unit.
    Cells,
    /// One column for each node.
    Columns,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct GaugeSpec {
    kind: GaugeKind,
    title: String,
    reading: String,
    /// The reading or constant above which the gauge turns red, and the text beside its line.
    limit: Option<(String, String)>,
}

/// One measurement of one position.
#[derive(Debug, Serialize)]
pub struct Gauge {
    kind: GaugeKind,
    /// What it measures.
    pub title: String,
    /// The value with its unit.
    pub text: String,
    /// The value. For a gauge with a column for each node, it is the largest.
    pub value: f64,
    /// The end of its scale, which is the same at every position.
    pub max: f64,
    /// The highest good value, and the text beside its line.
    pub limit: Option<(f64, String)>,
    per_node: Vec<f64>,
}

impl FigureSpec {
    pub(super) fn gauges_at(&self, scope: Scope<'_>) -> Result<Vec<Gauge>, String> {
        if self.scene.is_none() && self.cards.is_empty() && self.gauges.is_empty() {
            return Err("its figure needs a scene, cards or gauges".to_owned());
        }
        self.gauges.iter().map(|it| it.gauge_at(scope)).collect()
    }

    pub(super) fn cards_at(&self, scope: Scope<'_>) -> Result<Vec<Vec<Card>>, String> {
        let rows = self.cards.iter();
        rows.map(|row| row.iter().map(|it| it.card_at(scope)).collect())
            .collect()
    }
}

impl CardSpec {
    fn card_at(&self, scope: Scope<'_>) -> Result<Card, String> {
        let text = &scope.find(&self.reading)?.text;
        let own = Vec::from_iter(text.split(',').map(|it| it.trim().to_owned()));
        let state = |item| match &self.right {
            None => ItemState::Plain,
            Some(right) if right.contains(item) => ItemState::Right,
            Some(_) => ItemState::Wrong,
        };
        let held = own.iter().map(|it| (it.clone(), state(it)));
        let lost = self.right.iter().flatten().filter(|it| !own.contains(it));
        Ok(Card {
            title: scope.sentence(&self.title)?,
            items: held
                .chain(lost.map(|it| (it.clone(), ItemState::Lost)))
                .collect(),
        })
    }
}

impl GaugeSpec {
    fn gauge_at(&self, scope: Scope<'_>) -> Result<Gauge, String> {
        let limit = match &self.limit {
            Some((name, text)) => Some((scope.number(name)?, scope.sentence(text)?)),
            None => None,
        };
        let mut max = limit.as_ref().map_or(0.0, |it| it.0);
        for position in scope.all {
            max = max.max(Scope::alone(position).number(&self.reading)?);
        }
        let reading = scope.find(&self.reading)?;
        Ok(Gauge {
            kind: self.kind,
            title: scope.sentence(&self.title)?,
            text: reading.text.clone(),
            value: scope.number(&self.reading)?,
            per_node: reading.per_node.clone(),
            max,
            limit,
        })
    }
}

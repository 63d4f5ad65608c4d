//! What a step marks in the picture, so that a replay can be followed without its captions.

use serde::{Deserialize, Serialize};

use super::run::{Halt, Played, StoreRun};
use crate::finding::ClaimVerdict;

pub(super) const CLIENT: &str = "client";

/// A few words on one thing in the picture.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StepBadge {
    /// `client`, a node such as `n4`, or a section of the node that the picture looks inside, such as `sstables`.
    pub place: String,
    pub text: String,
    /// `good`, `bad` or `neutral`.
    pub tone: String,
    /// How many of the place's items it is about, such as the files that a read searched.
    pub count: Option<u64>,
}

/// A measured value, which has to stay within a limit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct StepGauge {
    pub title: String,
    pub value: f64,
    pub limit: f64,
    pub unit: String,
    /// The value with its unit.
    pub text: String,
}

/// A badge that a step gets only if the whole run ends with this status.
pub(super) struct OutcomeBadge {
    pub(super) step: usize,
    pub(super) status: ClaimVerdict,
    pub(super) badge: StepBadge,
}

impl StepBadge {
    pub(super) fn neutral(place: &str, text: &str) -> Self {
        Self {
            place: place.to_owned(),
            text: text.to_owned(),
            tone: "neutral".to_owned(),
            count: None,
        }
    }

    pub(super) fn judged(place: &str, is_good: bool, text: &str) -> Self {
        Self {
            tone: if is_good { "good" } else { "bad" }.to_owned(),
            ..Self::neutral(place, text)
        }
    }
}

impl StepGauge {
    /// Returns a gauge whose value is shown as a whole number.
    pub(super) fn rounded(title: &str, value: f64, limit: f64, unit: &str) -> Self {
        Self {
            title: title.to_owned(),
            value,
            limit,
            unit: unit.to_owned(),
            text: format!("{value:.0}{unit}"),
        }
    }
}

impl StoreRun<'_> {
    pub(super) fn add_badge(&mut self, badge: StepBadge) {
        if let Some(step) = self.steps.last_mut() {
            step.badges.push(badge);
        }
    }

    pub(super) fn show_gauge(&mut self, gauge: StepGauge) {
        if let Some(step) = self.steps.last_mut() {
            step.gauge = Some(gauge);
        }
    }

    /// Interprets a line of a script such as `=! n4: gone for a day`.
    pub(super) fn add_written_badge(&mut self, sign: &str, rest: &str) -> Played {
        let (Some((place, text)), Some(step)) =
            (rest.split_once(": "), self.steps.len().checked_sub(1))
        else {
            return Err(Halt::Broken(format!("'{sign} {rest}' is not a badge")));
        };
        let badge = StepBadge::judged(place, sign == "=+", text);
        match sign {
            "=" => self.add_badge(StepBadge::neutral(place, text)),
            "=!" => self.add_badge(badge),
            _ => self.outcome_badges.push(OutcomeBadge {
                step,
                status: match sign {
                    "=+" => ClaimVerdict::Holds,
                    _ => ClaimVerdict::Fails,
                },
                badge,
            }),
        }
        Ok(())
    }
}

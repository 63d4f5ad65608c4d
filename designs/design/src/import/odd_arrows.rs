//! Switches off the arrows that no request can follow, so that one of them never stops a whole drawing from running.

use super::labels::arrow_label;
use super::sketch::{Sketch, excerpt};
use super::words::WORDS;
use crate::drawing::{NO_OPERATIONS, SettingsByName};
use crate::options::BehaviorKind::{Client, Store};

/// The most loops that are opened. The drawing is read once for each.
const LOOPS_MAX: usize = 32;

impl Sketch {
    pub(super) fn set_odd_arrows_aside(&mut self) {
        for index in (0..self.document.drawing.arrows.len()).rev() {
            let drawing = &self.document.drawing;
            let arrow = &drawing.arrows[index];
            let kinds = [&arrow.from, &arrow.to].map(|id| {
                Some(
                    drawing.boxes[drawing.box_index(id)?]
                        .preset()
                        .ok()?
                        .behavior,
                )
            });
            let label = arrow_label(arrow);
            let is_probe = label
                .split(['+', '/', ',', '&'])
                .all(|it| WORDS.probes.is_in(it));
            // An arrow inside a store names one of its parts, such as gossip.
            if kinds == [Some(Store); 2] {
                continue;
            }
            if arrow.from == arrow.to {
                self.set_aside(index, "ends where it starts");
            } else if is_probe && kinds[0] != Some(Client) {
                self.set_aside(index, "only checks health");
            }
        }
        for _ in 0..LOOPS_MAX {
            let Some(index) = self.rejected_arrow() else {
                break;
            };
            self.set_aside(index, "closes a loop");
        }
    }

    fn rejected_arrow(&self) -> Option<usize> {
        let drawing = &self.document.drawing;
        let (error, merged) = (drawing.read().err()?, drawing.merge_stores().ok()?);
        let [sources, targets] = [error.box_id?, error.arrow_target?].map(|it| merged.members(&it));
        let find = |sources: &[String], targets: &[String]| {
            drawing.arrows.iter().rposition(|it| {
                !it.is_unused() && sources.contains(&it.from) && targets.contains(&it.to)
            })
        };
        // A pull runs against its drawn direction.
        find(&sources, &targets).or_else(|| find(&targets, &sources))
    }

    fn set_aside(&mut self, index: usize, reason: &str) {
        let drawing = &mut self.document.drawing;
        drawing.arrows[index]
            .settings
            .set("operations", NO_OPERATIONS);
        let arrow = &drawing.arrows[index];
        let [from, to] = [&arrow.from, &arrow.to].map(|id| {
            drawing
                .box_index(id)
                .map_or("", |it| drawing.boxes[it].name())
        });
        self.remarks.push(format!(
            "The arrow from {} to {} {reason}, so it carries no requests.",
            excerpt(from),
            excerpt(to)
        ));
    }
}

//! Positions the labels of a space-time diagram so that they don't overlap.

use crate::draw::svg::{Point, point_at};

/// The bounding box of a label, given by its top-left and bottom-right corners.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct LabelBox {
    pub from: Point,
    pub to: Point,
}

/// The bounding boxes of the labels placed so far, and the lines that new labels should avoid.
#[derive(Clone, Debug, Default)]
pub(super) struct Labels {
    rooms: Vec<LabelBox>,
    lines: Vec<(Point, Point)>,
}

/// The position of a label along a line: its midpoint and its rotation in degrees.
#[derive(Clone, Copy, Debug)]
pub(super) struct LabelPosition {
    pub middle: Point,
    pub degrees: f64,
}

/// The height reserved for a line of text, in pixels.
const TEXT: f64 = 11.0;

impl Labels {
    pub(super) fn reserve_area(&mut self, from: Point, to: Point) {
        self.rooms.push(LabelBox { from, to });
    }

    pub(super) fn add_line_to_avoid(&mut self, from: Point, to: Point) {
        self.lines.push((from, to));
    }

    /// Chooses and reserves the best position for a label `width` pixels wide, above or below the line from `tail` to
    /// `tip`. `stops` lists the candidate positions as fractions of the line's length, in order of preference.
    pub(super) fn place_along_line(
        &mut self,
        tail: Point,
        tip: Point,
        width: f64,
        stops: &[f64],
    ) -> LabelPosition {
        let (left, right) = if tail.x <= tip.x {
            (tail, tip)
        } else {
            (tip, tail)
        };
        let slope = (right.y - left.y).atan2((right.x - left.x).max(1e-9));
        let mut best: Option<(f64, LabelPosition)> = None;
        for (rank, stop) in stops.iter().enumerate() {
            for (side, offset) in [-4.5, 12.5].into_iter().enumerate() {
                let x = tail.x + (tip.x - tail.x) * stop - offset * slope.sin();
                let y = tail.y + (tip.y - tail.y) * stop + offset * slope.cos();
                let place = LabelPosition {
                    middle: point_at(x, y),
                    degrees: slope.to_degrees(),
                };
                let mut cost = rank as f64 + 0.5 * side as f64;
                for room in label_boxes(place, width) {
                    cost += 20.0
                        * self
                            .rooms
                            .iter()
                            .filter(|other| boxes_overlap(&room, other))
                            .count() as f64;
                    cost += 1.5
                        * self
                            .lines
                            .iter()
                            .filter(|line| line_crosses_box(line, &room))
                            .count() as f64;
                }
                if best.is_none_or(|(least, _)| cost < least) {
                    best = Some((cost, place));
                }
            }
        }
        let place = best.map_or(
            LabelPosition {
                middle: tail,
                degrees: 0.0,
            },
            |(_, place)| place,
        );
        self.rooms.extend(label_boxes(place, width));
        place
    }
}

/// Approximates the area of a rotated label with a row of squares along its baseline.
fn label_boxes(place: LabelPosition, width: f64) -> Vec<LabelBox> {
    let (sine, cosine) = place.degrees.to_radians().sin_cos();
    let squares = (width / TEXT).ceil().max(1.0);
    (0..squares as usize)
        .map(|index| {
            let along = ((index as f64 + 0.5) / squares - 0.5) * width;
            let x = place.middle.x + along * cosine + TEXT / 2.4 * sine;
            let y = place.middle.y + along * sine - TEXT / 2.4 * cosine;
            let half = TEXT / 2.0;
            LabelBox {
                from: point_at(x - half, y - half),
                to: point_at(x + half, y + half),
            }
        })
        .collect()
}

fn boxes_overlap(one: &LabelBox, other: &LabelBox) -> bool {
    one.from.x < other.to.x
        && other.from.x < one.to.x
        && one.from.y < other.to.y
        && other.from.y < one.to.y
}

/// Returns true if the line passes near the center of the bounding box.
fn line_crosses_box((from, to): &(Point, Point), room: &LabelBox) -> bool {
    let middle = point_at(
        (room.from.x + room.to.x) / 2.0,
        (room.from.y + room.to.y) / 2.0,
    );
    let (dx, dy) = (to.x - from.x, to.y - from.y);
    let squared = (dx * dx + dy * dy).max(1e-9);
    let part = (((middle.x - from.x) * dx + (middle.y - from.y) * dy) / squared).clamp(0.0, 1.0);
    let (x, y) = (from.x + part * dx - middle.x, from.y + part * dy - middle.y);
    (x * x + y * y).sqrt() < TEXT / 2.0 - 0.5
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_on_the_same_line_do_not_overlap() {
        let mut labels = Labels::default();
        let (tail, tip) = (point_at(0.0, 0.0), point_at(200.0, 40.0));
        let stops = [0.5, 0.25, 0.75];
        let places: Vec<LabelPosition> = (0..6)
            .map(|_| labels.place_along_line(tail, tip, 40.0, &stops))
            .collect();
        for (index, place) in places.iter().enumerate() {
            for other in &places[..index] {
                let near = (place.middle.x - other.middle.x).hypot(place.middle.y - other.middle.y);
                assert!(near > 10.0, "{place:?} and {other:?}");
            }
        }
    }

    #[test]
    fn a_label_avoids_an_occupied_area() {
        let mut labels = Labels::default();
        labels.reserve_area(point_at(80.0, -20.0), point_at(120.0, 30.0));
        let place =
            labels.place_along_line(point_at(0.0, 0.0), point_at(200.0, 0.0), 30.0, &[0.5, 0.2]);
        assert!(place.middle.x < 60.0, "{place:?}");
    }
}

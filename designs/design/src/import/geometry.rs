//! Rectangles and distances on a canvas, in pixels.

pub(super) type Point = [f64; 2];

/// An upright rectangle.
#[derive(Clone, Copy, Debug)]
pub(super) struct Bounds {
    pub(super) min: Point,
    pub(super) max: Point,
}

impl Bounds {
    pub(super) fn at(point: Point) -> Self {
        Self {
            min: point,
            max: point,
        }
    }

    pub(super) fn union(self, other: Self) -> Self {
        Self {
            min: [0, 1].map(|axis| self.min[axis].min(other.min[axis])),
            max: [0, 1].map(|axis| self.max[axis].max(other.max[axis])),
        }
    }

    pub(super) fn center(self) -> Point {
        [0, 1].map(|axis| self.min[axis].midpoint(self.max[axis]))
    }

    pub(super) fn area(self) -> f64 {
        (self.max[0] - self.min[0]) * (self.max[1] - self.min[1])
    }

    /// Returns how far the two overlap along an axis. A negative number is a gap.
    fn overlap(self, other: Self, axis: usize) -> f64 {
        self.max[axis].min(other.max[axis]) - self.min[axis].max(other.min[axis])
    }

    /// Returns the fraction of `other` that is inside this rectangle.
    pub(super) fn coverage(self, other: Self) -> f64 {
        self.overlap(other, 0).max(0.0) * self.overlap(other, 1).max(0.0) / other.area().max(1.0)
    }

    /// Returns the shortest distance between the two, which is zero if they overlap.
    pub(super) fn gap(self, other: Self) -> f64 {
        let (x, y) = (
            self.overlap(other, 0).min(0.0),
            self.overlap(other, 1).min(0.0),
        );
        (x * x + y * y).sqrt()
    }

    /// Returns the distance from a point, inside or outside, to the outline.
    pub(super) fn outline_distance(self, point: Point) -> f64 {
        let depth = |axis: usize| (point[axis] - self.min[axis]).min(self.max[axis] - point[axis]);
        self.gap(Self::at(point)).max(depth(0).min(depth(1)))
    }

    /// Returns about the shortest distance to a path of straight segments.
    pub(super) fn path_gap(self, path: &[Point]) -> f64 {
        let center = self.center();
        let gaps = path.windows(2).map(|ends| {
            let (start, step) = (ends[0], [ends[1][0] - ends[0][0], ends[1][1] - ends[0][1]]);
            let along = (center[0] - start[0]) * step[0] + (center[1] - start[1]) * step[1];
            let fraction =
                (along / (step[0] * step[0] + step[1] * step[1]).max(1.0)).clamp(0.0, 1.0);
            self.gap(Self::at([
                start[0] + fraction * step[0],
                start[1] + fraction * step[1],
            ]))
        });
        gaps.fold(f64::INFINITY, f64::min)
    }
}

/// Turns a point clockwise around a center.
pub(super) fn rotate(point: Point, center: Point, radians: f64) -> Point {
    let ((sin, cos), x, y) = (
        radians.sin_cos(),
        point[0] - center[0],
        point[1] - center[1],
    );
    [center[0] + x * cos - y * sin, center[1] + x * sin + y * cos]
}

/// Returns the candidate with the least distance, unless that is more than `distance_max`.
pub(super) fn nearest<T>(
    candidates: impl Iterator<Item = (T, f64)>,
    distance_max: f64,
) -> Option<(T, f64)> {
    candidates
        .filter(|it| it.1 <= distance_max)
        .min_by(|a, b| a.1.total_cmp(&b.1))
}

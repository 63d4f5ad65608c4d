//! Points, and the outlines that arrows attach to.

use std::fmt;
use std::ops::{Add, Mul, Sub};

/// A position or a direction, in pixels. The y axis points down.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Xy(pub(super) f64, pub(super) f64);

impl Xy {
    /// The unit vector at an angle in degrees, measured clockwise from the top.
    pub(super) fn unit_at_angle(degrees: f64) -> Self {
        let (sin, cos) = degrees.to_radians().sin_cos();
        Self(sin, -cos)
    }

    pub(super) fn length(self) -> f64 {
        self.0.hypot(self.1)
    }

    /// The same direction with length 1. A zero vector stays zero.
    pub(super) fn unit_vector(self) -> Self {
        self * (1.0 / self.length().max(f64::EPSILON))
    }

    /// The direction to the left of this one, as seen when traveling along it.
    pub(super) fn left_normal(self) -> Self {
        Self(self.1, -self.0)
    }
}

impl Add for Xy {
    type Output = Self;
    fn add(self, other: Self) -> Self {
        Self(self.0 + other.0, self.1 + other.1)
    }
}

impl Sub for Xy {
    type Output = Self;
    fn sub(self, other: Self) -> Self {
        Self(self.0 - other.0, self.1 - other.1)
    }
}

impl Mul<f64> for Xy {
    type Output = Self;
    fn mul(self, factor: f64) -> Self {
        Self(self.0 * factor, self.1 * factor)
    }
}

impl fmt::Display for Xy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{},{}", round_to_tenth(self.0), round_to_tenth(self.1))
    }
}

/// A coordinate with one decimal, which keeps the pages small.
pub(super) fn round_to_tenth(pixels: f64) -> f64 {
    (pixels * 10.0).round() / 10.0
}

/// The edge of a shape, relative to its center.
#[derive(Clone, Copy, Debug)]
pub(super) enum ShapeOutline {
    Rectangle { half: Xy },
    Circle { radius: f64 },
}

impl ShapeOutline {
    /// The distance from `inside`, a point relative to the center, to the edge along the unit vector `direction`.
    pub(super) fn distance_to_edge(self, inside: Xy, direction: Xy) -> f64 {
        match self {
            Self::Rectangle { half } => {
                let along = |half: f64, start: f64, speed: f64| {
                    (half - start * speed.signum()) / speed.abs().max(f64::EPSILON)
                };
                along(half.0, inside.0, direction.0).min(along(half.1, inside.1, direction.1))
            }
            Self::Circle { radius } => {
                let ahead = inside.0 * direction.0 + inside.1 * direction.1;
                let square = ahead * ahead + radius * radius - inside.length().powi(2);
                square.max(0.0).sqrt() - ahead
            }
        }
    }
}

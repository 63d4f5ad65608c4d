//! How requests are divided among the values of a key. Attributes are assumed to be independent.

use super::{AttributeIndex, AttributeOptions};
use crate::graph::DesignGraph;

/// The keys of one class differ in rank, or in popularity, by at most this factor.
const CLASS_RATIO: f64 = 1.25;

/// Keys that are about equally popular.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct KeyClass {
    pub keys: f64,
    /// The fraction of the requests that go to all of these keys together.
    pub fraction: f64,
}

impl KeyClass {
    #[must_use]
    pub fn fraction_per_key(&self) -> f64 {
        self.fraction / self.keys
    }
}

pub(super) fn uniform(keys: f64) -> Vec<KeyClass> {
    vec![KeyClass {
        keys,
        fraction: 1.0,
    }]
}

fn zipf(attribute: &AttributeOptions) -> Vec<KeyClass> {
    let (mut classes, mut first) = (Vec::new(), 1.0);
    while first <= attribute.values {
        let last = (first * CLASS_RATIO).floor().min(attribute.values);
        let keys = last - first + 1.0;
        let fraction = keys * libm::pow((first + last) / 2.0, -attribute.skew);
        classes.push(KeyClass { keys, fraction });
        first = last + 1.0;
    }
    let total: f64 = classes.iter().map(|it| it.fraction).sum();
    for class in &mut classes {
        class.fraction *= (1.0 - attribute.hot_key) / total;
    }
    classes[0].fraction += attribute.hot_key;
    classes
}

/// Returns the classes of a key with two parts, hottest first.
pub(super) fn combine(left: &[KeyClass], right: &[KeyClass]) -> Vec<KeyClass> {
    let mut pairs = Vec::from_iter(left.iter().flat_map(|left| {
        right.iter().map(|right| KeyClass {
            keys: left.keys * right.keys,
            fraction: left.fraction * right.fraction,
        })
    }));
    pairs.sort_by(|a, b| b.fraction_per_key().total_cmp(&a.fraction_per_key()));
    let (mut classes, mut floor) = (Vec::<KeyClass>::new(), f64::INFINITY);
    for pair in pairs {
        match classes.last_mut() {
            Some(class) if pair.fraction_per_key() >= floor => {
                class.keys += pair.keys;
                class.fraction += pair.fraction;
            }
            last => {
                // The hottest keys decide whether anything is throttled, so cooler ones don't dilute them.
                floor = pair.fraction_per_key() / last.map_or(1.0 + 1e-9, |_| CLASS_RATIO);
                classes.push(pair);
            }
        }
    }
    classes
}

impl DesignGraph {
    /// Returns the classes of a key that consists of `attributes`, in a table with a number of `items`.
    pub(super) fn key_classes(&self, attributes: &[AttributeIndex], items: f64) -> Vec<KeyClass> {
        if attributes.iter().any(|&it| self.grows(it)) {
            return uniform(items);
        }
        attributes.iter().fold(uniform(1.0), |classes, &it| {
            combine(&classes, &zipf(&self.attributes[it].options))
        })
    }

    /// Returns the number of combinations of values, which is infinite if an attribute grows.
    pub(super) fn combinations(&self, attributes: &[AttributeIndex]) -> f64 {
        let values = |&it: &AttributeIndex| match self.grows(it) {
            true => f64::INFINITY,
            false => self.attributes[it].options.values,
        };
        attributes.iter().map(values).product()
    }
}

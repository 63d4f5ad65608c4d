//! The scoring rubric: eight dimensions with four levels each, and the rules that turn scores into a verdict. It is
//! loaded from `rubric.toml`, which the lesson also shows.

use std::sync::LazyLock;

use serde::Deserialize;

/// The range of valid scores.
pub const MARKS: std::ops::RangeInclusive<u8> = 1..=4;

/// The contents of `rubric.toml`.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rubric {
    /// The general meaning of the scores 1 to 4, in order.
    pub marks: [String; 4],
    /// The dimensions on which a candidate is scored.
    #[serde(rename = "dimension")]
    pub dimensions: Vec<Dimension>,
    /// The rule for each verdict, best verdict first.
    #[serde(rename = "verdict")]
    pub verdicts: Vec<Rule>,
}

/// A skill on which a candidate is scored, such as estimation.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Dimension {
    /// The id by which data files refer to this dimension.
    pub id: String,
    /// The display name.
    pub name: String,
    /// A description of the performance that earns each score from 1 to 4.
    pub levels: [String; 4],
}

/// The conditions for awarding a verdict.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Rule {
    /// The name of the verdict, such as `strong hire`.
    pub name: String,
    average: f64,
    lowest: u8,
    at_four: Vec<String>,
    own_limit: bool,
}

/// Returns the embedded rubric.
///
/// # Panics
/// Panics if `rubric.toml` is invalid, which the tests rule out.
#[must_use]
pub fn rubric() -> &'static Rubric {
    static RUBRIC: LazyLock<Rubric> = LazyLock::new(|| {
        let text = kvorum_data_files::text("lessons/10-mock-interview/rubric.toml");
        toml::from_str(text).unwrap_or_else(|wrong| panic!("rubric.toml: {wrong}"))
    });
    &RUBRIC
}

impl Rubric {
    /// Finds a dimension by its id.
    #[must_use]
    pub fn dimension(&self, id: &str) -> Option<&Dimension> {
        self.dimensions.iter().find(|dimension| dimension.id == id)
    }

    /// Returns the best verdict whose conditions are met by `marks`, which are pairs of dimension id and score.
    /// `own_limit` is true if the candidate volunteered a real limitation of the design.
    #[must_use]
    pub fn verdict(&self, marks: &[(&str, u8)], own_limit: bool) -> &str {
        let points = Vec::from_iter(marks.iter().map(|&(id, mark)| (id, f64::from(mark))));
        self.verdict_for_points(&points, own_limit)
    }

    /// Like [`Self::verdict`], for scores that can have a fraction.
    pub(crate) fn verdict_for_points(&self, points: &[(&str, f64)], own_limit: bool) -> &str {
        let average = points.iter().map(|it| it.1).sum::<f64>() / points.len().max(1) as f64;
        let holds = |rule: &&Rule| {
            average >= rule.average
                && points.iter().all(|it| it.1 >= f64::from(rule.lowest))
                && (own_limit || !rule.own_limit)
                && rule.at_four.iter().all(|id| points.contains(&(id, 4.0)))
        };
        let given = self.verdicts.iter().find(holds);
        given.or(self.verdicts.last()).map_or("", |rule| &rule.name)
    }

    /// Returns the rank of a verdict, where 0 is the best.
    #[must_use]
    pub fn verdict_rank(&self, verdict: &str) -> Option<usize> {
        self.verdicts.iter().position(|rule| rule.name == verdict)
    }
}

#[cfg(test)]
mod tests {
    use super::rubric;

    #[test]
    fn rubric_scores_produce_the_verdicts_in_the_lesson() {
        let verdict = |marks: [u8; 8], own_limit| {
            let ids = rubric().dimensions.iter().map(|one| one.id.as_str());
            let marks: Vec<_> = ids.zip(marks).collect();
            rubric().verdict(&marks, own_limit)
        };
        // The scores are in rubric order and include those of the lesson's two sample answers.
        assert_eq!(verdict([4, 4, 4, 3, 4, 4, 4, 4], true), "strong hire");
        assert_eq!(verdict([4, 4, 4, 3, 4, 4, 4, 4], false), "hire");
        assert_eq!(verdict([2, 2, 2, 2, 1, 1, 2, 2], false), "no hire");
        assert_eq!(verdict([3, 3, 3, 3, 3, 3, 3, 3], true), "hire");
        assert_eq!(verdict([4, 4, 4, 4, 4, 4, 4, 1], true), "lean no hire");
    }

    #[test]
    fn the_lesson_lists_every_rubric_level() {
        let lesson = include_str!("../../../lessons/10-mock-interview/lesson.md");
        for dimension in &rubric().dimensions {
            let row = format!("| {} | {} |", dimension.name, dimension.levels.join(" | "));
            assert!(lesson.contains(&row), "{row}");
        }
    }
}

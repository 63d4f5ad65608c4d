//! The seven phases of an interview, their durations, and the candidate's seniority level.

use serde::{Deserialize, Serialize};

/// The length of a drill, which practices and scores a single phase, in minutes.
pub const DRILL_MINUTES: u64 = 10;

/// A phase of the interview. Lesson 10 explains the purpose of each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Phase {
    /// Clarify the durability, availability and consistency requirements.
    Requirements,
    /// Estimate the load and find the bottleneck.
    Estimation,
    /// Define the API calls, their errors and the data model.
    Api,
    /// Describe partitioning, replication, and the read and write paths.
    HighLevel,
    /// Explain one mechanism in depth, including its invariant.
    DeepDive,
    /// Test the design against the interviewer's faults.
    Failures,
    /// Discuss limitations, when to switch designs, and what to measure.
    WrapUp,
}

impl Phase {
    /// All phases, in interview order.
    pub const ALL: [Self; 7] = [
        Self::Requirements,
        Self::Estimation,
        Self::Api,
        Self::HighLevel,
        Self::DeepDive,
        Self::Failures,
        Self::WrapUp,
    ];

    /// Returns the name used on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Requirements => "requirements",
            Self::Estimation => "estimation",
            Self::Api => "api",
            Self::HighLevel => "high-level",
            Self::DeepDive => "deep-dive",
            Self::Failures => "failures",
            Self::WrapUp => "wrap-up",
        }
    }

    /// Returns the phase's title, as it appears in the lesson's table.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Requirements => "Requirements",
            Self::Estimation => "Estimation",
            Self::Api => "API and data model",
            Self::HighLevel => "High-level design",
            Self::DeepDive => "First deep dive",
            Self::Failures => "Failures and second deep dive",
            Self::WrapUp => "Wrap-up",
        }
    }

    /// Returns a summary of what should be on the whiteboard when the phase ends.
    #[must_use]
    pub fn expected_whiteboard_summary(self) -> &'static str {
        match self {
            Self::Requirements => "the required guarantees and the non-goals",
            Self::Estimation => "peak QPS, data size, node count and the bottleneck",
            Self::Api => "the calls, their errors, and the key and value formats",
            Self::HighLevel => "partitioning, replication, and the read and write paths",
            Self::DeepDive => "an invariant, a counterexample, and an alternative with its cost",
            Self::Failures => "a zone outage, a network partition, a slow node and repair",
            Self::WrapUp => "limitations, when to switch designs, and what to measure",
        }
    }

    /// Returns the phase that best demonstrates a rubric dimension, which is the phase to repeat after a low score.
    #[must_use]
    pub fn for_dimension(dimension: &str) -> Self {
        match dimension {
            "requirements" => Self::Requirements,
            "estimation" => Self::Estimation,
            "api" => Self::Api,
            "high-level" => Self::HighLevel,
            "deep-dives" => Self::DeepDive,
            "failures" => Self::Failures,
            _ => Self::WrapUp,
        }
    }

    /// Returns whether a drill of this phase can be scored on the given rubric dimension.
    #[must_use]
    pub fn shows(self, dimension: &str) -> bool {
        match (self, dimension) {
            (Self::Failures, "deep-dives") | (Self::DeepDive | Self::Failures, "trade-offs") => {
                true
            }
            _ => Self::for_dimension(dimension) == self,
        }
    }
}

/// The length and format of an interview.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Length {
    /// All phases in 45 minutes.
    #[serde(rename = "45")]
    Minutes45,
    /// All phases in an hour.
    #[serde(rename = "60")]
    Minutes60,
    /// A single phase that lasts [`DRILL_MINUTES`] minutes.
    Drill(Phase),
}

impl Length {
    /// Returns the phases that an interview of this length includes.
    #[must_use]
    pub fn phases(self) -> Vec<Phase> {
        match self {
            Self::Drill(phase) => vec![phase],
            Self::Minutes45 | Self::Minutes60 => Phase::ALL.to_vec(),
        }
    }

    /// Returns the time allotted to `phase`, in minutes.
    #[must_use]
    pub fn minutes(self, phase: Phase) -> u64 {
        let (short, long) = match phase {
            Phase::Requirements => (5, 7),
            Phase::Estimation | Phase::Api => (4, 5),
            Phase::HighLevel => (10, 12),
            Phase::DeepDive => (10, 13),
            Phase::Failures => (8, 12),
            Phase::WrapUp => (4, 6),
        };
        match self {
            Self::Minutes45 => short,
            Self::Minutes60 => long,
            Self::Drill(_) => DRILL_MINUTES,
        }
    }

    /// Returns the total length of the interview, in minutes.
    #[must_use]
    pub fn total_minutes(self) -> u64 {
        let phases = self.phases().into_iter();
        phases.map(|phase| self.minutes(phase)).sum()
    }

    /// Describes the length for display, such as `45 minutes` or `a 10-minute drill: Failures and second deep dive`.
    #[must_use]
    pub fn describe(self) -> String {
        match self {
            Self::Drill(phase) => format!("a {DRILL_MINUTES}-minute drill: {}", phase.title()),
            Self::Minutes45 | Self::Minutes60 => format!("{} minutes", self.total_minutes()),
        }
    }
}

/// The candidate's seniority, which determines the questions that are asked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Level {
    /// The candidate is asked about the basic mechanisms and where each one applies.
    #[default]
    Junior,
    /// The candidate is also asked about edge cases and the cost of each choice.
    Senior,
    /// The candidate is also asked about operational consequences and when another design is better.
    Staff,
}

impl Level {
    /// All levels, from least to most senior.
    pub const ALL: [Self; 3] = [Self::Junior, Self::Senior, Self::Staff];

    /// Returns the name used on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Junior => "junior",
            Self::Senior => "senior",
            Self::Staff => "staff",
        }
    }

    /// Returns the name that the study plan has for the same level.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Junior => "Junior or mid-level",
            Self::Senior => "Senior",
            Self::Staff => "Staff",
        }
    }

    /// Says in a few words what the interviewer asks at this level.
    #[must_use]
    pub fn about(self) -> &'static str {
        match self {
            Self::Junior => "the basics",
            Self::Senior => "adds edge cases and a twist",
            Self::Staff => "adds operations and more twists",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Length, Phase};

    #[test]
    fn phase_durations_match_the_lesson() {
        let lesson = include_str!("../../../lessons/10-mock-interview/lesson.md");
        for phase in Phase::ALL {
            let (short, long) = (
                Length::Minutes45.minutes(phase),
                Length::Minutes60.minutes(phase),
            );
            let row = format!("| {} | {short} | {long} |", phase.title());
            assert!(lesson.contains(&row), "{row}");
            assert!(lesson.contains(&format!("| {} |", phase.expected_whiteboard_summary())));
        }
        assert_eq!(Length::Minutes45.total_minutes(), 45);
        assert_eq!(Length::Minutes60.total_minutes(), 60);
    }
}

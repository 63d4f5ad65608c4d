//! What a result says beyond its verdict, as typed values, and the only code that words them. The command, the pages, the
//! assistant and the report all print [`ResultAccount::summary`], or [`ResultAccount::limits`] in a table's row.

use kvorum_design::join_with_and;
use serde::{Deserialize, Serialize};

use crate::choice::NamedCause;
use crate::difference::{ChangedSetting, RunDifference};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ResultAccount {
    /// Sentences about what the runs showed, or about why none could decide.
    pub evidence: Vec<String>,
    pub violation: Option<ViolationRecord>,
    /// What a failed load run is short of, as a clause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub symptom: Option<String>,
    /// The choice without which the counterexample goes away.
    pub cause: Option<NamedCause>,
    /// How the design that ran differs from the drawn one.
    pub differences: Vec<RunDifference>,
    pub outages: Vec<MeasuredOutages>,
    /// Sentences about what the verdict relies on, or about how to read it.
    pub caveats: Vec<String>,
    pub waivers: Vec<WaivedFault>,
    /// What a pass is limited to, if the claim's words suggest more.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scope: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct ViolationRecord {
    /// The name of the anomaly, with its article.
    pub anomaly: String,
    /// What the boxes and the replicas did, as a clause.
    pub facts: Option<String>,
    /// The engine's own sentences about the request that failed, if the run is a script.
    pub narration: Option<String>,
    /// The numbers of failures and of delays in the run, if the search has removed those that it doesn't need.
    pub needs: Option<(usize, usize)>,
    /// The run's number among those that looked for a counterexample.
    pub run: Option<u32>,
}

/// How long requests failed at a store's real size.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MeasuredOutages {
    /// The nodes that ran, as in "all 60 nodes of db".
    pub size: String,
    /// The seconds for each fault, with its name.
    pub faults: Vec<(u64, String)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct WaivedFault {
    pub id: String,
    pub description: String,
}

/// Writes an account as its summary, so that no reader of JSON has to word it. Reading it back keeps the words.
pub(crate) mod as_summary {
    use serde::{Deserialize, Deserializer, Serializer};

    use super::ResultAccount;

    pub(crate) fn serialize<S: Serializer>(
        account: &ResultAccount,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&account.summary())
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<ResultAccount, D::Error> {
        String::deserialize(deserializer).map(|it| ResultAccount::from_evidence(&it))
    }
}

fn append_new<T: PartialEq>(all: &mut Vec<T>, more: Vec<T>) {
    for each in more {
        if !all.contains(&each) {
            all.push(each);
        }
    }
}

fn count(number: usize, noun: &str) -> String {
    match number {
        1 => format!("one {noun}"),
        _ => format!("{number} {noun}s"),
    }
}

impl ResultAccount {
    #[must_use]
    pub fn from_evidence(sentence: &str) -> Self {
        Self {
            evidence: Vec::from_iter((!sentence.is_empty()).then(|| sentence.to_owned())),
            ..Self::default()
        }
    }

    pub(crate) fn from_violation(anomaly: &str) -> Self {
        Self {
            violation: Some(ViolationRecord {
                anomaly: anomaly.to_owned(),
                ..ViolationRecord::default()
            }),
            ..Self::default()
        }
    }

    /// Adds the account of further runs that passed.
    pub(crate) fn join(&mut self, next: Self) {
        self.evidence.extend(next.evidence);
        self.outages.extend(next.outages);
        self.add_differences(next.differences);
        append_new(&mut self.caveats, next.caveats);
        append_new(&mut self.waivers, next.waivers);
    }

    pub(crate) fn add_differences(&mut self, differences: Vec<RunDifference>) {
        append_new(&mut self.differences, differences);
    }

    /// Words everything.
    #[must_use]
    pub fn summary(&self) -> String {
        let sentences = [
            self.evidence.clone(),
            self.describe_violation(),
            self.describe_changed_settings(),
            self.outages.iter().map(MeasuredOutages::describe).collect(),
            self.caveats.clone(),
            Vec::from_iter(self.scope.clone()),
            Vec::from_iter(self.describe_waivers()),
            Vec::from_iter(self.describe_equivalents()),
        ];
        sentences.concat().join(" ")
    }

    /// Words the result for a page that shows the small cluster itself.
    #[must_use]
    pub fn summary_beside_cluster(&self) -> String {
        let mut shorter = self.clone();
        let is_shown = |it: &RunDifference| matches!(it, RunDifference::Setting(_));
        shorter.differences.retain(|it| !is_shown(it));
        shorter.summary()
    }

    /// Words only what limits a pass, for a table's row.
    #[must_use]
    pub fn limits(&self) -> Option<String> {
        let waived = Vec::from_iter(self.waivers.iter().map(|it| it.description.as_str()));
        let sentences = [
            self.limits_without_waivers(),
            (!waived.is_empty()).then(|| format!("Not covered: {}", waived.join(" "))),
        ];
        let sentences = Vec::from_iter(sentences.into_iter().flatten());
        (!sentences.is_empty()).then(|| sentences.join(" "))
    }

    pub(crate) fn limits_without_waivers(&self) -> Option<String> {
        let faults = self.outages.iter().flat_map(|it| &it.faults);
        let longest = faults.map(|it| it.0).max().filter(|it| *it > 0);
        let sentences = [
            longest.map(|it| format!("Requests failed for about {it} s after a fault.")),
            self.scope.clone(),
            self.describe_equivalents(),
        ];
        let sentences = Vec::from_iter(sentences.into_iter().flatten());
        (!sentences.is_empty()).then(|| sentences.join(" "))
    }

    fn describe_violation(&self) -> Vec<String> {
        let Some(violation) = &self.violation else {
            // Only a load run has a cause without an anomaly.
            let cause = self.cause.iter();
            return Vec::from_iter(cause.map(|it| it.explain("this") + &it.describe_others()));
        };
        let reason = match (&self.cause, &violation.facts) {
            // The run's own facts say more than the choice's general effect does.
            (Some(cause), Some(facts)) => Some(format!(
                "{}{} In this run, {facts}.",
                cause.blame("it"),
                cause.describe_others()
            )),
            (Some(cause), None) => Some(cause.explain("it") + &cause.describe_others()),
            (None, Some(facts)) => Some(format!("It is possible because {facts}.")),
            (None, None) => None,
        };
        let needs = violation.needs.map(|(failures, delays)| {
            let [failed, delayed] = [count(failures, "failure"), count(delays, "delay")];
            match (failures, delays) {
                (0, 0) => "Nothing has to go wrong.".to_owned(),
                (0, _) => format!("This run has {delayed}, and no failure."),
                (_, 0) => format!("This run has {failed}."),
                _ => format!("This run has {failed} and {delayed}."),
            }
        });
        let sentences = [
            violation.narration.clone(),
            Some(format!("This is {}.", violation.anomaly)),
            reason,
            needs,
            (violation.run).map(|it| format!("Run {it} found this counterexample.")),
        ];
        sentences.into_iter().flatten().collect()
    }

    /// Returns a sentence for each store whose settings the runs changed, and for each box that they added.
    fn describe_changed_settings(&self) -> Vec<String> {
        let (mut stores, mut sentences) = (Vec::<Vec<&ChangedSetting>>::new(), Vec::new());
        for difference in &self.differences {
            match difference {
                RunDifference::Setting(change) => {
                    match stores.iter_mut().find(|it| it[0].store == change.store) {
                        Some(changes) => changes.push(change),
                        None => stores.push(vec![change]),
                    }
                }
                RunDifference::AddedBalancer(id) => sentences.push(format!(
                    "This run adds the load balancer '{id}' to your design, to steer clients away from dead nodes."
                )),
                RunDifference::RanAs { .. } => {}
            }
        }
        for mut changes in stores {
            changes.sort_by_key(|it| it.setting);
            let groups = changes.chunk_by(|a, b| a.setting == b.setting);
            let phrases = Vec::from_iter(groups.map(ChangedSetting::describe));
            sentences.push(format!(
                "In the search, {} ran with {}.",
                changes[0].store,
                join_with_and(&phrases)
            ));
        }
        sentences
    }

    fn describe_waivers(&self) -> Option<String> {
        let ids = Vec::from_iter(self.waivers.iter().map(|it| it.id.as_str())).join(", ");
        match &self.waivers[..] {
            [] => None,
            [only] => Some(format!(
                "This result doesn't cover the fault '{ids}', which is waived here: {}",
                only.description
            )),
            _ => Some(format!(
                "This result doesn't cover these faults, which are waived here: {ids}."
            )),
        }
    }

    fn describe_equivalents(&self) -> Option<String> {
        let clauses = Vec::from_iter(self.differences.iter().filter_map(|it| match it {
            RunDifference::RanAs { entry, part } => Some(format!("'{entry:.60}' ran as {part}")),
            _ => None,
        }));
        (!clauses.is_empty()).then(|| format!("Here, {}.", join_with_and(&clauses)))
    }
}

impl MeasuredOutages {
    fn describe(&self) -> String {
        let clauses = self.faults.chunk_by(|a, b| a.0 == b.0).map(|same| {
            let faults = Vec::from_iter(same.iter().map(|it| it.1.as_str())).join(" or ");
            match same[0].0 {
                0 => format!("no request failed in {faults}"),
                seconds => format!("requests failed for about {seconds} s in {faults}"),
            }
        });
        let clauses = Vec::from_iter(clauses).join(", and ");
        format!("With {}, {clauses}.", self.size)
    }
}

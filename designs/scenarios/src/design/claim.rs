//! The standard sentences for claims about a scenario's operations. Its requirements and its template use these.

use core::mem::discriminant;
use core::time::Duration;

use kvorum::script::nearest;
use kvorum_design::{
    AvailableTo, CLAIM_WORDINGS, ClaimError, ClaimScope, DesignDrawing, GraphOperation,
    SystemClaim, SystemGuarantee,
};
use kvorum_design_check::format_duration;

use crate::scenario::{ClientOperation, OperationKind, Scenario};

/// A sentence template for one kind of claim.
#[derive(Clone, Copy, Debug)]
struct ClaimTemplate {
    /// The sentence with its placeholders, such as `no {operation} is refused`.
    sentence: &'static str,
    /// An explanation of the claim, which is shown in the design template.
    about: &'static str,
}

/// Each of these is one of the grammar's sentences, with placeholders that say which operations fit.
const FORMS: &[ClaimTemplate] = &[
    ClaimTemplate {
        sentence: "no acknowledged {write} is lost",
        about: "Every acknowledged write is still there after the failure ends.",
    },
    ClaimTemplate {
        sentence: "no {operation} is refused",
        about: "Requests succeed on both sides of a partition, at worst after a retry.",
    },
    ClaimTemplate {
        sentence: "no {operation} is refused by the majority",
        about: "Requests resume after a crash, and on the side with most of the nodes.",
    },
    ClaimTemplate {
        sentence: "{read} shows every acknowledged {write}",
        about: "A successful read sees every write that was acknowledged before it.",
    },
    ClaimTemplate {
        sentence: "{read} shows every acknowledged {write} within {time}",
        about: "A successful read sees every write acknowledged at least this long ago.",
    },
    ClaimTemplate {
        sentence: "a deleted item stays deleted",
        about: "The item doesn't reappear after a partition or a node outage.",
    },
    ClaimTemplate {
        sentence: "the minority refuses every {write}",
        about: "Clients on the minority side of a partition get an error.",
    },
    ClaimTemplate {
        sentence: "two clients cannot both {take}",
        about: "If two clients try, at most one of them succeeds.",
    },
    ClaimTemplate {
        sentence: "each {count} counts once",
        about: "A retry after a lost response isn't counted a second time.",
    },
    ClaimTemplate {
        sentence: "p99 {operation} under {time}",
        about: "Measured with and without a failure, but not during the failover.",
    },
    ClaimTemplate {
        sentence: "a value ends within {time}",
        about: "No node returns the value this long after it was written.",
    },
    ClaimTemplate {
        sentence: "no node does more than {number} times its share",
        about: "One hot item's load is this even, in a cluster of two nodes per zone.",
    },
    ClaimTemplate {
        sentence: "at most {number} times the limit gets through",
        about: "The bound applies no matter which nodes the clients contact.",
    },
    ClaimTemplate {
        sentence: "{read} finds at most {number} versions",
        about: "The bound applies while bots write the item 500 times per second.",
    },
];

/// Returns the kinds of operation that can fill the given placeholder.
fn kinds_for_placeholder(place: &str) -> &'static [OperationKind] {
    use OperationKind::{Add, Count, Delete, Put, Read, Take};
    match place {
        "{write}" => &[Put, Add, Delete, Count, Take],
        "{read}" => &[Read],
        "{take}" => &[Take],
        "{count}" => &[Count],
        "{operation}" => &[Read, Put, Add, Delete, Count, Take],
        _ => &[],
    }
}

impl ClaimTemplate {
    /// Returns whether this kind of claim applies to `scenario`.
    fn applies_to(&self, scenario: &Scenario) -> bool {
        match self.sentence {
            "a deleted item stays deleted" => {
                scenario.operation_of_kind(OperationKind::Delete).is_some()
            }
            "at most {number} times the limit gets through" => scenario.data.limit.is_some(),
            _ => true,
        }
    }

    /// Returns the claim in this template's words, if it has this wording and names an operation for each placeholder.
    fn spell(&self, scenario: &Scenario, claim: &SystemClaim, wording: &str) -> Option<String> {
        let (own, typed) = (self.sentence.split(' '), wording.split(' '));
        (own.clone().count() == typed.clone().count()).then_some(())?;
        let mut named = claim.operations.iter().map(|&it| &scenario.operations[it]);
        let words = own.zip(typed).map(|(own, typed)| match (own, typed) {
            ("{time}", "TIME") => Some(format_duration(Duration::from_secs_f64(bound(
                claim.guarantee,
            )?))),
            ("{number}", "NUMBER") => Some(bound(claim.guarantee)?.to_string()),
            (_, "OP") => {
                let fitting = named
                    .next()
                    .filter(|it| kinds_for_placeholder(own).contains(&it.kind));
                Some(fitting?.name.clone())
            }
            _ => (own == typed).then(|| own.to_owned()),
        });
        let words = words.collect::<Option<Vec<_>>>()?;
        named.next().is_none().then(|| words.join(" "))
    }
}

/// Returns the time in seconds or the number that a guarantee stays below, if it has one.
fn bound(guarantee: SystemGuarantee) -> Option<f64> {
    use SystemGuarantee::{EvenLoad, Expires, FewVersions, Fresh, Latency, Limited};
    match guarantee {
        Fresh(it) | Latency(it) | Expires(it) | EvenLoad(it) | Limited(it) | FewVersions(it) => {
            Some(it)
        }
        _ => None,
    }
}

fn graph_operations(scenario: &Scenario) -> Vec<GraphOperation> {
    let mut drawing = DesignDrawing::default();
    crate::design::add_operations(&mut drawing, scenario);
    drawing.read_operations().unwrap_or_default()
}

/// Parses a claim about a scenario's operations. A standard sentence gets its standard spelling, because a report
/// matches claims with requirements by their text.
pub fn parse_claim(scenario: &Scenario, text: &str) -> Result<SystemClaim, String> {
    let (claim, standard) = parse_and_spell(scenario, text)?;
    Ok(SystemClaim {
        text: standard.unwrap_or(claim.text),
        ..claim
    })
}

/// Parses a claim that a scenario can require, which has to be one of the standard sentences.
pub fn parse_required_claim(scenario: &Scenario, text: &str) -> Result<SystemClaim, String> {
    let (claim, standard) = parse_and_spell(scenario, text)?;
    Ok(SystemClaim {
        text: standard.ok_or_else(|| unknown_claim_message(scenario, text))?,
        ..claim
    })
}

fn parse_and_spell(
    scenario: &Scenario,
    text: &str,
) -> Result<(SystemClaim, Option<String>), String> {
    let (claim, wording) = SystemClaim::parse_wording(text, &graph_operations(scenario)).map_err(
        |error| match error {
            ClaimError::UnknownWording => unknown_claim_message(scenario, text),
            ClaimError::InvalidValue(advice) => advice,
        },
    )?;
    let standard = (FORMS.iter())
        .filter(|it| claim.scope == ClaimScope::Always && it.applies_to(scenario))
        .find_map(|it| it.spell(scenario, &claim, wording));
    Ok((claim, standard))
}

/// Returns whether `made` includes a required claim, under every fault. A tighter bound includes a looser one.
#[must_use]
pub fn includes_claim(scenario: &Scenario, made: &SystemClaim, required: &SystemClaim) -> bool {
    use SystemGuarantee::{Available, Fresh, Linearizable};
    // Two spellings of one time can differ in the last bit.
    let billionths = |guarantee| bound(guarantee).map(|it| (it * 1e9).round());
    let is_as_strong = match (made.guarantee, required.guarantee) {
        (Linearizable, Fresh(_))
        | (Available(AvailableTo::MajorityAndConsumers), Available(AvailableTo::Majority)) => true,
        (own, other) if bound(own).is_some() => {
            discriminant(&own) == discriminant(&other) && billionths(own) <= billionths(other)
        }
        (own, other) => own == other,
    };
    let covered = covered_operations(scenario, made);
    made.scope == ClaimScope::Always
        && is_as_strong
        && (required.operations.iter()).all(|&it| covered.contains(&&scenario.operations[it]))
}

/// Returns the operations that a claim is about.
#[must_use]
pub fn covered_operations<'a>(
    scenario: &'a Scenario,
    claim: &SystemClaim,
) -> Vec<&'a ClientOperation> {
    let operations = graph_operations(scenario);
    let covered = (0..operations.len()).filter(|&it| claim.is_about(&operations, it));
    covered.map(|it| &scenario.operations[it]).collect()
}

fn unknown_claim_message(scenario: &Scenario, text: &str) -> String {
    let sentences = sentences(scenario);
    let wordings = CLAIM_WORDINGS.iter().map(|it| it.sentences[0]);
    match nearest(text, sentences.iter().map(String::as_str).chain(wordings)) {
        Some(near) => format!("unknown claim '{text}'; did you mean '{near}'?"),
        None => format!(
            "unknown claim '{text}'; use one of: {}",
            sentences.join("; ")
        ),
    }
}

/// Returns the claims available in a scenario, such as `no add|page is refused`, each with its explanation.
#[must_use]
pub fn claim_choices(scenario: &Scenario) -> Vec<(String, &'static str)> {
    let fitting = FORMS.iter().filter(|form| form.applies_to(scenario));
    let mut said: Vec<(String, &str)> = Vec::new();
    for form in fitting {
        let words = form.sentence.split(' ');
        let words = Vec::from_iter(words.map(|it| expand_word(scenario, it).join("|")));
        // Skip a claim if the scenario has no operation for one of its placeholders.
        if !words.contains(&String::new()) {
            said.push((words.join(" "), form.about));
        }
    }
    said
}

/// Returns every valid claim for a scenario, with example values for durations and numbers.
#[must_use]
pub fn sentences(scenario: &Scenario) -> Vec<String> {
    let fitting = FORMS.iter().filter(|form| form.applies_to(scenario));
    fitting
        .flat_map(|form| expand_template(scenario, form.sentence))
        .collect()
}

/// Expands a sentence template with every combination of operations that fits its placeholders.
fn expand_template(scenario: &Scenario, sentence: &str) -> Vec<String> {
    let mut made = vec![String::new()];
    for word in sentence.split(' ') {
        let words = expand_word(scenario, word);
        let longer = |begun: &String| {
            let blank = if begun.is_empty() { "" } else { " " };
            let with = |word: &&str| format!("{begun}{blank}{word}");
            words.iter().map(with).collect::<Vec<_>>()
        };
        made = made.iter().flat_map(longer).collect();
    }
    made
}

/// Returns the operations or the example value that can fill a placeholder. Any other word stands for itself.
fn expand_word<'a>(scenario: &'a Scenario, word: &'a str) -> Vec<&'a str> {
    let fits = |known: &&ClientOperation| kinds_for_placeholder(word).contains(&known.kind);
    let fitting = scenario.operations.iter().filter(fits);
    match word {
        "{time}" => vec!["10ms"],
        "{number}" => vec!["2"],
        _ if word.starts_with('{') => fitting.map(|known| known.name.as_str()).collect(),
        _ => vec![word],
    }
}

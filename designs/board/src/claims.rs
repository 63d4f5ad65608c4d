//! Lists the claims that a design for a scenario can choose from.

use kvorum_estimator::Catalog;
use serde::Serialize;

use crate::design::{Design, claim_choices, parse_claim, sentences, service_examples};
use crate::scenario::Scenario;

/// A claim that the candidate has made or can make.
#[derive(Debug, Default, Serialize)]
pub(super) struct BoardClaim {
    /// An identifier that stays the same when the parameter changes.
    pub(super) key: String,
    pub(super) sentence: String,
    /// The duration or number in the sentence, if the candidate can change it.
    pub(super) parameter: Option<String>,
    pub(super) about: &'static str,
    pub(super) required: bool,
    pub(super) chosen: bool,
    /// Why the simulator can't confirm the claim for this design, if it can't.
    pub(super) untested: Option<String>,
}

/// Returns a claim in its standard spelling, or unchanged if it isn't valid.
fn normalize_claim(scenario: &Scenario, sentence: &str) -> String {
    parse_claim(scenario, sentence).map_or_else(|_| sentence.to_owned(), |claim| claim.text)
}

fn is_numeric_parameter(word: &str) -> bool {
    word.starts_with(|first: char| first.is_ascii_digit())
}

/// Returns a claim without its duration or number, such as `p99 add under _`.
fn mask_claim_parameters(sentence: &str) -> String {
    let words = sentence.split(' ');
    let words = words.map(|word| {
        if is_numeric_parameter(word) {
            "_"
        } else {
            word
        }
    });
    words.collect::<Vec<_>>().join(" ")
}

/// Lists the claims that the prompt requires, then all other possible claims, then those in the file that aren't valid.
pub(super) fn list_claims(scenario: &Scenario, text: &str, written: &[&str]) -> Vec<BoardClaim> {
    let design = Design::read(text).ok();
    let normalize = |sentence: &str| normalize_claim(scenario, sentence);
    let required: Vec<String> = scenario.must.iter().map(|it| normalize(it)).collect();
    let chosen: Vec<String> = written.iter().map(|it| normalize(it)).collect();
    let mut listed = required.clone();
    let graph = design
        .as_ref()
        .and_then(|it| it.to_graph(Catalog::built_in()).ok());
    let store = graph
        .as_ref()
        .and_then(|it| it.boxes[it.main_store()?].as_store());
    let is_drawn = |service| store.is_some_and(|it| it.services().contains(&service));
    let services = service_examples()
        .filter(|it| is_drawn(it.0))
        .map(|it| it.1.text);
    for example in services.chain(sentences(scenario)) {
        let is_variant = |it: &&String| {
            mask_claim_parameters(it) == mask_claim_parameters(&example) && !required.contains(it)
        };
        let variants: Vec<String> = chosen.iter().filter(is_variant).cloned().collect();
        listed.extend(match variants.is_empty() {
            true => vec![example],
            false => variants,
        });
    }
    listed.extend(chosen.iter().cloned());

    let mut forms = claim_choices(scenario);
    forms.extend(service_examples().map(|(_, it)| (it.text, it.guarantee.wording().meaning)));
    let mut claims: Vec<BoardClaim> = Vec::new();
    for sentence in listed {
        if claims.iter().any(|claim| claim.sentence == sentence) {
            continue;
        }
        let own = mask_claim_parameters(&sentence);
        // A form lists the operations that fit it, as in `no add|page is refused`.
        let form = forms.iter().find(|(form, _)| {
            let form = mask_claim_parameters(form);
            let mut pairs = form.split(' ').zip(own.split(' '));
            form.split(' ').count() == own.split(' ').count()
                && pairs.all(|(options, word)| options.split('|').any(|option| option == word))
        });
        let is_required = required.contains(&sentence);
        let earlier = claims
            .iter()
            .filter(|it| mask_claim_parameters(&it.sentence) == own);
        let parameter = sentence.split(' ').find(|word| is_numeric_parameter(word));
        claims.push(BoardClaim {
            key: format!("{own} #{}", earlier.count()),
            parameter: parameter.filter(|_| !is_required).map(str::to_owned),
            about: form.map_or("The simulator doesn't know this claim.", |form| form.1),
            required: is_required,
            chosen: chosen.contains(&sentence),
            untested: design.as_ref().and_then(Design::free_form_untested_reason),
            sentence,
        });
    }
    claims
}

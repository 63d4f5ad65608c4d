//! In a scenario that designs a store, the candidate builds it from parts. A product's name is no answer.

use kvorum_design::internal::{
    BehaviorKind, DesignDrawing, PARTS_SETTING, Stance, mentioned_parts,
};
use kvorum_design_scenarios::internal::methods::*;
use kvorum_estimator::Catalog;

use crate::agenda::AGENDA;
use crate::condition::{QuestionContext, is_same_question};
use crate::design::template;
use crate::phase::Phase;
use crate::session::Session;
use crate::transcript::Event;

/// An answer that names this many parts uses a product only as an example.
const EXPLAINED_PARTS_MIN: usize = 3;

/// Returns a strong answer if `question` asks what is inside a store.
pub(crate) fn strong_answer(question: &str) -> Option<&'static str> {
    let mut all = AGENDA.inside.iter();
    all.find(|it| is_same_question(&it.say, question))
        .map(|it| it.strong.as_str())
}

fn count_named_parts(text: &str) -> usize {
    let mentions = mentioned_parts(text).into_iter();
    mentions.filter(|it| it.stance == Stance::Affirmed).count()
}

/// A store whose parts the candidate didn't choose.
enum ClosedStore {
    Product(&'static str),
    Unnamed,
}

impl Session {
    /// Returns whether the candidate has to build the store from parts.
    pub(crate) fn builds_store(&self) -> bool {
        self.rules().builds_store_from_parts && self.scenario.designs_store()
    }

    /// Returns the file in which the candidate writes a first design.
    #[doc(hidden)]
    #[must_use]
    pub fn starting_design(&self) -> String {
        if !self.builds_store() {
            return template(self.scenario);
        }
        let specs = BehaviorKind::Store.tables().concat();
        let own = self
            .scenario
            .settings
            .iter()
            .map(String::as_str)
            .filter(|name| specs.iter().any(|it| it.name == *name));
        let settings = ["hardware", "read", "write"].into_iter().chain(own);
        format!(
            r#"# {}.
scenario = "{}"
arrows = ["users -> store"]

[boxes]
users = {{ kind = "client" }}

# Without parts, the store is a hash map in one machine's memory.
[boxes.store]
# List the mechanisms that you'd build it from, in your own words. For example:
# parts = ["checksums", "2 replicas", "W = 1"]
parts = []
# Once the data is on several machines, remove the # and say how many.
# nodes = 3
# Other settings: {}.
"#,
            self.scenario.title,
            self.scenario.name(),
            Vec::from_iter(settings).join(", ")
        )
    }

    fn find_product(&self, text: &str) -> Option<&'static str> {
        let products = &self.scenario.attempts().products;
        let mut words = text.split(|it: char| !it.is_alphanumeric());
        words
            .find_map(|word| products.iter().find(|it| it.eq_ignore_ascii_case(word)))
            .map(String::as_str)
    }

    fn closed_store(&self) -> Option<ClosedStore> {
        // The older format can't list parts.
        let can_list_parts = DesignDrawing::is_graph_file(self.transcript.design()?);
        let design = self
            .design()
            .filter(|_| can_list_parts && !self.has_given_design())?;
        let graph = design.to_graph(Catalog::built_in()).ok()?;
        let store = &graph.boxes[graph.main_store()?];
        let drawn = design
            .written_drawing()?
            .boxes
            .iter()
            .find(|it| it.id == store.id)?;
        if store.is_open() {
            // In "Dynamo-style quorums", the product only describes a part.
            return drawn
                .settings
                .get(PARTS_SETTING)?
                .split(',')
                .find_map(|it| self.find_product(it).filter(|_| count_named_parts(it) == 0))
                .map(ClosedStore::Product);
        }
        let product = self.find_product(&format!("{} {}", store.name(), drawn.kind));
        Some(product.map_or(ClosedStore::Unnamed, ClosedStore::Product))
    }

    /// Returns whether the store that the candidate had to build is only a product's name.
    pub(crate) fn drew_product(&self) -> bool {
        self.builds_store() && matches!(self.closed_store(), Some(ClosedStore::Product(_)))
    }

    /// Returns a product that the candidate has named in this phase instead of explaining a design. Once they have
    /// listed their own parts, a product is only a comparison.
    pub(crate) fn find_named_product(&self) -> Option<&'static str> {
        if self.transcript.design().is_some()
            && !self.has_given_design()
            && self.closed_store().is_none()
        {
            return None;
        }
        let mut entries = self.transcript.current_phase_entries().iter();
        entries.find_map(|entry| match &entry.event {
            Event::Said { text } | Event::Inquired { text } if !text.ends_with('?') => self
                .find_product(text)
                .filter(|_| count_named_parts(text) < EXPLAINED_PARTS_MIN),
            _ => None,
        })
    }

    /// Describes a store without parts. The high-level design opens with the candidate's own walk through the drawing.
    pub(crate) fn describe_closed_store(&self) -> Option<String> {
        let phase = self.transcript.phase()?;
        let has_presented =
            phase == Phase::DeepDive || phase == Phase::HighLevel && self.has_answered_in_phase();
        Some(match has_presented.then(|| self.closed_store())?? {
            ClosedStore::Product(name) => format!("You drew {name}."),
            ClosedStore::Unnamed => "Your store is one closed box.".to_owned(),
        })
    }

    /// Returns the question about a product that the candidate has just named, or about a store without parts.
    pub(crate) fn next_inside_question(&self, phase: Phase) -> Option<String> {
        if !self.builds_store() || phase > Phase::DeepDive {
            return None;
        }
        let last_asked = AGENDA.inside.iter().rposition(|it| {
            let mut asked = self.transcript.events().filter_map(Event::question);
            asked.any(|asked| is_same_question(&it.say, asked))
        });
        let mut open = AGENDA.inside[last_asked.map_or(0, |it| it + 1)..].iter();
        open.find_map(|it| {
            it.when
                .fill(&it.say, self)
                .filter(|_| it.when.hold(&QuestionContext::new(self)))
        })
    }
}

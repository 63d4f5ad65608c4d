//! In a scenario that designs a store, the candidate builds it from parts. A product's name is no answer.

use kvorum_design::{BehaviorKind, PARTS_SETTING, mentioned_parts};
use kvorum_estimator::Catalog;

use crate::agenda::AGENDA;
use crate::condition::is_same_question;
use crate::design::template;
use crate::phase::Phase;
use crate::scenario::OperationKind;
use crate::session::Session;
use crate::transcript::Event;

/// Returns a strong answer if `question` asks what is inside a store.
pub(crate) fn strong_answer(question: &str) -> Option<&'static str> {
    is_same_question(&AGENDA.inside.say, question).then_some(&AGENDA.inside.strong)
}

fn count_named_parts(text: &str) -> usize {
    mentioned_parts(text).len()
}

/// A store whose parts the candidate didn't choose.
enum ClosedStore {
    Product(&'static str),
    Unnamed,
}

impl Session {
    /// Returns whether the candidate has to build the store from parts.
    pub(crate) fn builds_store(&self) -> bool {
        self.scenario.designs_store()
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
        let reads = self.scenario.operations.iter();
        let second_read = reads.filter(|it| it.kind == OperationKind::Read).nth(1);
        let own_level = second_read.map_or(String::new(), |it| {
            format!(
                "# With the part quorums, one operation can wait for its own number of replicas:\n# levels.{} = 1\n",
                it.name
            )
        });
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
{own_level}# Other settings: {}.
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
        let design = self.design().filter(|_| !self.has_given_design())?;
        let graph = design.to_graph(Catalog::built_in()).ok()?;
        let store = &graph.boxes[graph.main_store()?];
        let drawn = design
            .written_drawing()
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

    /// Returns the product, if the store that the candidate had to build is only its name.
    pub(crate) fn drawn_product(&self) -> Option<&'static str> {
        match self.builds_store().then(|| self.closed_store())?? {
            ClosedStore::Product(name) => Some(name),
            ClosedStore::Unnamed => None,
        }
    }

    /// Describes a store without parts.
    pub(crate) fn describe_closed_store(&self) -> Option<String> {
        Some(match self.closed_store()? {
            ClosedStore::Product(name) => format!("You drew {name}."),
            ClosedStore::Unnamed => "Your store is one closed box.".to_owned(),
        })
    }

    /// Returns the question about a store without parts.
    pub(crate) fn next_inside_question(&self, phase: Phase) -> Option<String> {
        let mut asked = self.transcript.events().filter_map(Event::question);
        let is_due = self.builds_store()
            && matches!(phase, Phase::HighLevel | Phase::DeepDive)
            && asked.all(|it| strong_answer(it).is_none());
        is_due.then(|| AGENDA.inside.when.fill(&AGENDA.inside.say, self))?
    }
}

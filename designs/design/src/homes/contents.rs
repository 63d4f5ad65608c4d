//! Finds what each box holds. Tables and the `holds` setting say so, and otherwise the labels suggest it.

use std::sync::LazyLock;

use serde::Deserialize;

use super::DataRole;
use crate::drawing::DrawingError;
use crate::graph::{BoxIndex, DesignGraph};
use crate::guess::{mentions, split_words};
use crate::options::BehaviorKind::{Balancer, Cache, Client, Limiter, Store};
use crate::part::split_list;
use crate::setting::suggest;

/// An entry of `side-data.toml`.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SideTopic {
    pub(super) holds: String,
    words: Vec<String>,
    pub(super) reads: DataRole,
    pub(super) writes: DataRole,
    /// Whether this is so often the main data that the guess is safe only if the main data has another name.
    #[serde(default)]
    needs_named_data: bool,
}

pub(super) fn side_topics() -> &'static [SideTopic] {
    #[derive(Deserialize)]
    struct TopicFile {
        topic: Vec<SideTopic>,
    }
    static FILE: LazyLock<TopicFile> = LazyLock::new(|| {
        toml::from_str(kvorum_data_files::text("designs/design/side-data.toml"))
            .expect("the topics must be valid")
    });
    &FILE.topic
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum BoxContents<'a> {
    /// Whatever is sent to it.
    Unknown,
    Everything,
    Stated(Vec<&'a str>),
    Guessed(Vec<&'a str>),
    Side(&'static SideTopic),
}

impl BoxContents<'_> {
    pub(super) fn names(&self, data: Option<&str>) -> bool {
        matches!((self, data), (Self::Stated(all) | Self::Guessed(all), Some(it)) if all.contains(&it))
    }
}

pub(super) fn find_contents(graph: &DesignGraph) -> Result<Vec<BoxContents<'_>>, DrawingError> {
    let (names, topics) = (graph.data_names(), guess_topics(graph));
    let is_event =
        |name: &&str| (graph.operations.iter()).any(|it| it.pattern.emits.as_deref() == Some(name));
    let (events, main): (Vec<&str>, Vec<&str>) = names.iter().copied().partition(is_event);
    let before_stores = graph.distances(&graph.boxes_of_kind(Client), &|it| {
        graph.source(it).kind() != Store
    });
    let mut contents = Vec::new();
    for (index, each) in graph.boxes.iter().enumerate() {
        let stated = stated_contents(graph, index, &names);
        let words = split_words(each.name());
        let among = |all: &[_]| {
            let mut found: Vec<&str> = all.to_vec();
            found.retain(|it| each.kind().holds_values() && mentions(&words, it));
            found
        };
        let (has_main, has_events) = (among(&main), among(&events));
        let stated = stated.map_err(|it| DrawingError::at_box(&each.id, &it))?;
        // "Link analytics" has no links, but "User sessions" has sessions, and "Links and clicks" has both.
        let topic = topics[index].filter(|it| {
            has_events.is_empty()
                && (has_main.is_empty() || !it.needs_named_data && it.is_in(&words))
        });
        contents.push(match (stated, topic) {
            (Some(stated), _) => stated,
            (_, Some(topic))
                if topic.writes == DataRole::Derived
                    && !events.is_empty()
                    && before_stores[index].is_some() =>
            {
                BoxContents::Guessed(events.clone())
            }
            (_, Some(topic)) => BoxContents::Side(topic),
            _ if has_main.is_empty() && has_events.is_empty() => BoxContents::Unknown,
            _ if has_events.is_empty() || mentions(&words, "and") => {
                BoxContents::Guessed([has_main, has_events].concat())
            }
            _ => BoxContents::Guessed(has_events),
        });
    }
    // The remaining stores are there for the data that has no store yet.
    let stores = graph.boxes_of_kind(Store);
    let mut homeless = main.clone();
    homeless.retain(|&data| !stores.iter().any(|&it| contents[it].names(Some(data))));
    if (1..main.len()).contains(&homeless.len()) {
        for store in stores.into_iter().filter(|&it| before_stores[it].is_some()) {
            if contents[store] == BoxContents::Unknown {
                contents[store] = BoxContents::Guessed(homeless.clone());
            }
        }
    }
    Ok(contents)
}

fn stated_contents<'a>(
    graph: &'a DesignGraph,
    index: BoxIndex,
    names: &[&'a str],
) -> Result<Option<BoxContents<'a>>, String> {
    let mut held = Vec::from_iter(graph.tables_in(index).map(|it| it.holds.as_str()));
    match graph.boxes[index].common.holds.as_str() {
        "auto" if held.is_empty() => return Ok(None),
        "auto" => {}
        _ if !held.is_empty() => {
            return Err("its tables already say what it holds; remove holds".to_owned());
        }
        "all" => return Ok(Some(BoxContents::Everything)),
        "other" => {}
        list => held.extend(split_list(list)),
    }
    match held.iter().find(|it| !names.contains(it)) {
        Some(data) => Err(format!(
            "no operation reads, writes or emits '{data}'; {}",
            suggest(data, &[names, &["all", "other"]].concat())
        )),
        None => Ok(Some(BoxContents::Stated(held))),
    }
}

impl SideTopic {
    fn is_in(&self, words: &[String]) -> bool {
        self.words.iter().any(|it| mentions(words, it))
    }
}

/// Returns whether an arrow's label says which data it carries, as "click events" does.
pub(crate) fn suggests_data(label: &str) -> bool {
    let words = split_words(label);
    side_topics()
        .iter()
        .any(|it| !it.needs_named_data && it.is_in(&words))
}

/// Returns each box's topic. A box whose inputs all have one topic has it too, as does "Cassandra" behind "Click workers".
fn guess_topics(graph: &DesignGraph) -> Vec<Option<&'static SideTopic>> {
    let writes = graph.operations.iter().filter(|it| !it.is_read());
    let own =
        Vec::from_iter(writes.map(|it| split_words(it.pattern.data.as_ref().unwrap_or(&it.name))));
    let is_named = graph.operations.iter().all(|it| it.pattern.data.is_some());
    let mut possible = Vec::from_iter(side_topics());
    possible
        .retain(|it| (is_named || !it.needs_named_data) && !own.iter().any(|own| it.is_in(own)));
    // Almost any server or arrow can have "user" in its label.
    let find = |label: &str, holds_values: bool| {
        let (words, all) = (split_words(label), possible.iter().copied());
        all.filter(|it| (holds_values || !it.needs_named_data) && it.is_in(&words))
            .min_by_key(|it| it.needs_named_data)
    };
    let mut topics = vec![None; graph.boxes.len()];
    for &index in &graph.order {
        let each = &graph.boxes[index];
        if matches!(each.kind(), Client | Balancer | Limiter) || each.common.holds != "auto" {
            continue;
        }
        let inputs = graph.arrows.iter().filter(|it| it.to == index);
        let mut inputs = inputs.map(|it| {
            // A client's arrow says what the user does, as in "clicks a link".
            let is_text = it.only.is_none() && graph.boxes[it.from].kind() != Client;
            // A cache beside a store has that store's data, whatever their caller is called.
            let is_beside_store = each.kind() == Cache
                && (graph.arrows_from(it.from).iter()).any(|&it| graph.target(it).kind() == Store);
            topics[it.from]
                .filter(|_| !is_beside_store)
                .or_else(|| find(&it.options.label, false).filter(|_| is_text))
        });
        let first = inputs.next().flatten();
        let inherited = first.filter(|_| inputs.all(|it| it == first));
        topics[index] = match (inherited, find(each.name(), each.kind().holds_values())) {
            (Some(inherited), Some(own)) if inherited.writes == own.writes => Some(inherited),
            (inherited, own) => own.or(inherited),
        };
    }
    topics
}

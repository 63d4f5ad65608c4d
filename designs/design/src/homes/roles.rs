//! Gives each box its role in each operation, and states the guesses as assumptions.

use super::DataRole::{self, Absent, Consulted, Derived, Event, Home};
use super::contents::BoxContents::{self, Everything, Guessed, Side, Stated, Unknown};
use super::contents::{find_contents, side_topics};
use crate::drawing::DrawingError;
use crate::graph::{ArrowIndex, BoxIndex, DesignGraph};
use crate::guess::{mentions, split_words};
use crate::options::BehaviorKind::{Balancer, Cache, Client, Limiter, Queue, Store};
use crate::options::OperationEffect;

pub(crate) fn assign_roles(graph: &mut DesignGraph) -> Result<(), DrawingError> {
    let mut finder = RoleFinder {
        graph,
        contents: find_contents(graph)?,
        direct: graph.direct_boxes(),
    };
    let operations = 0..graph.operations.len();
    (operations.clone()).for_each(|it| finder.withdraw_wrong_guesses(it));
    let roles = Vec::from_iter(operations.map(|it| finder.roles(it)));
    let note = finder.describe_guesses();
    graph.notes.extend(note);
    for (operation, roles) in graph.operations.iter_mut().zip(roles) {
        (operation.roles, operation.leads_to_event) = roles;
    }
    Ok(())
}

/// Rejects a design that says where its data is, unless each operation gets there.
pub(crate) fn check_homes_are_reached(graph: &DesignGraph) -> Result<(), DrawingError> {
    if graph.tables.is_empty() && graph.boxes.iter().all(|it| it.common.holds == "auto") {
        return Ok(());
    }
    // A design that names no data can leave out an operation's path, as it can without `holds`.
    let names_data = !graph.tables.is_empty()
        || (graph.boxes.iter())
            .any(|it| !matches!(it.common.holds.as_str(), "auto" | "all" | "other"));
    let is_optional = !names_data && graph.operations.iter().any(|it| !it.clients.is_empty());
    for (index, operation) in graph.operations.iter().enumerate() {
        if is_optional && operation.clients.is_empty() {
            continue;
        }
        let (Some(data), name) = (&operation.pattern.data, &operation.name) else {
            continue;
        };
        let reached = graph.reached_boxes(index);
        let mut tables = graph.stores_with_table(data).into_iter();
        if let Some(store) = tables.find(|it| operation.stores_data() && !reached.contains(it)) {
            return Err(DrawingError::at_box(
                &graph.boxes[store].id,
                &format!("it has a table of '{data}', but {name} doesn't reach it; draw an arrow"),
            ));
        }
        let is_home = |&it: &BoxIndex| {
            matches!(graph.boxes[it].kind(), Store | Cache | Queue) && operation.roles[it] == Home
        };
        if !reached.iter().any(is_home) {
            return Err(DrawingError::new(format!(
                "{name} reaches no box that holds '{data}'; draw an arrow to one, or give a store that data"
            )));
        }
    }
    Ok(())
}

struct RoleFinder<'a> {
    graph: &'a DesignGraph,
    contents: Vec<BoxContents<'a>>,
    direct: Vec<bool>,
}

impl RoleFinder<'_> {
    fn may_carry(&self, arrow: ArrowIndex, operation: usize) -> bool {
        let arrow = &self.graph.arrows[arrow];
        !arrow.is_write_back && arrow.only.as_ref().is_none_or(|it| it[operation])
    }

    /// Returns whether a box keeps what it gets, as opposed to only passing it on.
    fn is_end(&self, index: BoxIndex) -> bool {
        self.graph.boxes[index].kind() == Store
            || (self.graph.arrows.iter()).all(|it| it.from != index || it.is_write_back)
    }

    /// Returns the first stores that the arrows let an operation reach, or else its caches.
    fn stores_in_reach(&self, operation: usize) -> Vec<BoxIndex> {
        let (graph, is_read) = (self.graph, self.graph.operations[operation].is_read());
        let distances = graph.distances(&graph.boxes_of_kind(Client), &|it| {
            let (source, target) = (graph.source(it).kind(), graph.target(it));
            let is_message = target.kind() == Queue
                || graph.arrows[it].options.is_async && ![source, target.kind()].contains(&Cache);
            self.may_carry(it, operation)
                && source != Store
                && !(is_read && is_message)
                && (graph.select_operations(&target.common.operations))
                    .is_ok_and(|it| it[operation])
        });
        let [stores, caches] = [Store, Cache].map(|kind| {
            let all = graph.boxes_of_kind(kind).into_iter();
            Vec::from_iter(all.filter(|&it| distances[it].is_some() && self.is_end(it)))
        });
        if stores.is_empty() { caches } else { stores }
    }

    /// A guess that leaves an operation without a store is wrong.
    fn withdraw_wrong_guesses(&mut self, operation: usize) {
        let stores = self.stores_in_reach(operation);
        let guesses = stores.iter().map(|&it| self.contents[it].clone());
        let guesses = Vec::from_iter(guesses.filter(|it| matches!(it, Guessed(_))));
        for guess in side_topics().iter().map(Side).chain(guesses) {
            if (stores.iter()).any(|&it| self.own_role(it, operation) == Home) {
                return;
            }
            if stores.iter().any(|&it| self.contents[it] == guess) {
                let wrong = self.contents.iter_mut().filter(|it| **it == guess);
                wrong.for_each(|it| *it = Unknown);
            }
        }
    }

    /// Returns the role that a box has for its contents alone.
    fn own_role(&self, index: BoxIndex, position: usize) -> DataRole {
        let (graph, contents) = (self.graph, &self.contents[index]);
        let operation = &graph.operations[position];
        match contents {
            Everything => Home,
            Unknown if graph.boxes[index].kind() == Store => self.spare_role(index, position),
            Unknown => Home,
            Side(topic) if operation.is_read() => {
                // A report that can read nothing else reads the analytics, which still can't restore a write.
                let is_report = topic.writes == Derived && {
                    let stores = self.stores_in_reach(position);
                    stores.contains(&index)
                        && (stores.iter()).all(|&it| matches!(self.contents[it], Side(_)))
                };
                if is_report { Home } else { topic.reads }
            }
            Side(topic) if topic.writes == Consulted => {
                let takes = |effect| effect == OperationEffect::Take;
                let creates = takes(operation.effect)
                    || operation.stores_data()
                        && !graph.operations.iter().any(|it| takes(it.effect));
                if creates { Consulted } else { Absent }
            }
            Side(topic) => topic.writes,
            _ if contents.names(operation.pattern.data.as_deref()) => Home,
            _ if contents.names(operation.pattern.emits.as_deref()) => Event,
            _ => Absent,
        }
    }

    /// Returns the role of a store with unknown contents. If the data has a stated home, it has at most a derived copy.
    fn spare_role(&self, index: BoxIndex, position: usize) -> DataRole {
        let (graph, operation) = (self.graph, &self.graph.operations[position]);
        let mut homes = graph.boxes_of_kind(Store);
        homes.retain(|&it| {
            matches!(self.contents[it], Stated(_))
                && self.contents[it].names(operation.pattern.data.as_deref())
        });
        let feeds = |&home: &BoxIndex| graph.distances(&[index], &|_| true)[home].is_some();
        if homes.is_empty() || homes.iter().any(feeds) {
            return Home;
        }
        let is_fed = graph.arrows.iter().filter(|it| it.to == index).any(|it| {
            let mut named = it.only.iter().flatten().zip(&graph.operations);
            !self.direct[it.from]
                || graph.boxes[it.from].kind() == Store
                || named.any(|(is_named, it)| *is_named && !it.is_read())
        });
        match (is_fed, operation.is_read()) {
            (false, _) => Absent,
            (true, true) => Home,
            (true, false) => Derived,
        }
    }

    /// Returns each box's role, and whether it has or leads to the operation's event.
    fn roles(&self, position: usize) -> (Vec<DataRole>, Vec<bool>) {
        let (graph, operation) = (self.graph, &self.graph.operations[position]);
        let mut roles =
            Vec::from_iter((0..graph.boxes.len()).map(|it| self.own_role(it, position)));
        self.follow_labels(position, &mut roles);
        let mut leads_to_event = vec![false; roles.len()];
        for &index in graph.order.iter().rev() {
            let (mut arrows, contents) = (graph.arrows_from(index), &self.contents[index]);
            arrows.retain(|&it| self.may_carry(it, position));
            let targets = Vec::from_iter(arrows.iter().map(|&it| graph.arrows[it].to));
            if self.is_end(index) || matches!(contents, Stated(_) | Everything) {
                leads_to_event[index] =
                    roles[index] == Event || contents.names(operation.pattern.emits.as_deref());
                continue;
            }
            leads_to_event[index] = targets.iter().any(|&it| leads_to_event[it]);
            let has_other_store = targets.iter().any(|&it| {
                let is_named = !self.is_helper(it) && !matches!(self.contents[it], Side(_));
                graph.boxes[it].kind() == Store
                    && (*contents != Unknown || roles[it] == Absent && is_named)
            });
            // A helper says nothing about what its caller is for, and a cache has the data of the store beside it.
            let deciding = targets.iter().filter(|&&it| match graph.boxes[it].kind() {
                Cache if self.is_end(it) && self.contents[it] == Unknown => !has_other_store,
                Limiter | Balancer if self.is_end(it) => false,
                _ => roles[it] == Home || !self.is_helper(it),
            });
            roles[index] = deciding.map(|&it| roles[it]).max().unwrap_or(roles[index]);
            if graph.boxes[index].kind() == Limiter {
                roles[index] = Home;
            }
        }
        (roles, leads_to_event)
    }

    /// Returns whether a box has nothing that any operation writes.
    fn is_helper(&self, index: BoxIndex) -> bool {
        match &self.contents[index] {
            Side(topic) => topic.writes <= Consulted,
            contents => *contents == Stated(Vec::new()),
        }
    }

    /// An arrow that is labeled with an operation carries it, even if it leads only to other data.
    fn follow_labels(&self, position: usize, roles: &mut [DataRole]) {
        let (graph, operation) = (self.graph, &self.graph.operations[position]);
        let before = roles.to_vec();
        for arrow in &graph.arrows {
            if !arrow.only.as_ref().is_some_and(|it| it[position]) {
                continue;
            }
            let distances = graph.distances(&[arrow.to], &|it| self.may_carry(it, position));
            let behind = Vec::from_iter((0..roles.len()).filter(|&it| distances[it].is_some()));
            let ends = || behind.iter().copied().filter(|&it| self.is_end(it));
            // Next to a store with named data, "writes" means the writes of that data.
            let is_meant = [&arrow.options.label, &arrow.options.operations]
                .iter()
                .any(|it| mentions(&split_words(it), &operation.name))
                || ends().all(|it| self.is_helper(it) || matches!(self.contents[it], Side(_)));
            let is_message = arrow.options.is_async || !self.direct[arrow.to];
            if !is_meant || ends().any(|it| before[it] > Event) {
                continue;
            }
            for &index in &behind {
                roles[index] = match &self.contents[index] {
                    Side(it) if operation.is_read() && !is_message && it.writes >= Derived => Home,
                    _ if before[index] != Absent => continue,
                    _ if is_message || !self.direct[index] => Event,
                    _ => Consulted,
                };
            }
        }
    }

    fn describe_guesses(&self) -> Option<String> {
        let graph = self.graph;
        let has_choice = graph.boxes_of_kind(Store).len() > 1;
        let describe = |index: BoxIndex| {
            let is_store = has_choice && graph.boxes[index].kind() == Store;
            let roles = || (0..graph.operations.len()).map(|it| self.own_role(index, it));
            let data = match &self.contents[index] {
                Side(topic) => topic.holds.clone(),
                Guessed(names) if is_store || roles().any(|it| it != Home) => {
                    format!("'{}'", names.join("' and '"))
                }
                Unknown if is_store => match roles().min()? {
                    Home => "a full copy of the data",
                    Derived => "only derived data",
                    _ => "other data",
                }
                .to_owned(),
                _ => return None,
            };
            Some((data, graph.boxes[index].name()))
        };
        let ends = (0..graph.boxes.len()).filter(|&it| self.is_end(it));
        let mut guesses = Vec::from_iter(ends.filter_map(describe));
        guesses.sort();
        let guesses = Vec::from_iter(guesses.chunk_by(|a, b| a.0 == b.0).map(|alike| {
            let names = Vec::from_iter(alike.iter().map(|it| it.1)).join(" and ");
            let verb = if alike.len() == 1 { "has" } else { "each have" };
            format!("{names} {verb} {}", alike[0].0)
        }));
        (!guesses.is_empty()).then(|| {
            format!(
                "This assumes that {}. To correct that, set holds on the box.",
                guesses.join(", and that ")
            )
        })
    }
}

//! The calls of the open store, which shows one store's parts and requirements.

use kvorum_design::internal::{
    BoxIndex, DesignDocument, DesignDrawing, DesignGraph, DrawingError, EditedStore, PartChange,
    PartLookup, PartSpec, WrittenSettings, find_equivalent, find_node_count, look_up_part,
    part_table, phrase_key,
};
use kvorum_design_check::internal::{
    Experiment, ExperimentRun, FIRST_KEY, FIRST_VALUE, MoveKind, NodeNames, RequirementResult,
    SCALE_NOTE, StoreFigure, StoreMove, check_requirement, opening_script, store_figures,
    store_requirements,
};
use kvorum_estimator::Catalog;
use serde::{Deserialize, Serialize};

use super::request::{CourseSource, requested_effort};
use super::{BoardMode, RunnableDesign, convert, cure_edits};
use crate::design::SettingEdit;
use crate::design::graph::with_scenario_operations;

/// Writes enough other keys that the nodes have files to show.
const OTHER_KEYS: &str = "load 40 keys=1000 mix=0% size=150\n";

/// A call about one store of a design.
#[derive(Debug, Deserialize)]
pub(super) struct StoreRequest {
    /// The design file.
    text: String,
    /// The ID of the store, or of one of its drawn nodes.
    store: String,
    /// A part in any wording, or a setting.
    #[serde(default)]
    name: String,
    /// The setting's new value.
    #[serde(default)]
    value: String,
}

/// Asks whether a store meets one requirement.
#[derive(Debug, Deserialize)]
pub(super) struct RequirementRequest {
    text: String,
    store: String,
    /// The requirement's ID.
    #[serde(default)]
    name: String,
    /// Whether to leave out the random runs.
    #[serde(default)]
    provisional: Option<bool>,
}

/// The user's own requests and faults on one store.
#[derive(Debug, Deserialize)]
pub(super) struct ExperimentRequest {
    text: String,
    store: String,
    moves: Vec<StoreMove>,
    /// The design before an edit, to compare the same moves on it.
    #[serde(default)]
    earlier_text: Option<String>,
}

#[derive(Serialize)]
pub(super) struct ExperimentReply {
    run: ExperimentRun,
    /// The index of the first move that the edit has changed.
    changed: Option<usize>,
    /// How the moves went differently, or an empty string if there is no earlier design.
    difference: String,
}

/// Everything about a store that needs no run.
#[derive(Serialize)]
pub(super) struct StoreDescription {
    /// Every part, including those that the store lacks.
    parts: Vec<PartCard>,
    /// The entries of its list that run as something else, or not at all.
    unrun: Vec<UnrunCard>,
    requirements: Vec<RequirementCard>,
    architecture: &'static str,
    settings: WrittenSettings,
    /// The number of nodes in the design. A run can have fewer.
    nodes: usize,
    /// The names of the drawn nodes, starting with n1.
    node_names: Vec<Option<String>>,
    is_partitioned: bool,
    /// Starts a small cluster, writes `key`, and keeps that write's causal context in `$c`.
    script: String,
    key: &'static str,
    /// The first and the last words of a write in a script.
    write_verb: &'static str,
    write_suffix: &'static str,
    scale_note: &'static str,
}

/// One entry of the table of parts.
#[derive(Serialize)]
struct PartCard {
    name: &'static str,
    title: &'static str,
    group: &'static str,
    place: &'static str,
    /// The label of the part's own messages in the picture, if it sends any.
    message: Option<&'static str>,
    purpose: &'static str,
    price: &'static str,
    settings: Vec<String>,
    lesson: &'static str,
    exercise: &'static str,
    source: &'static str,
    is_built_in: bool,
    is_present: bool,
    /// Why the part has nothing to do in this store.
    idle: Option<String>,
}

/// An entry of a store's list that doesn't run as it is written.
#[derive(Serialize)]
struct UnrunCard {
    entry: String,
    note: String,
}

/// One of the requirements that every store can attempt.
#[derive(Serialize)]
struct RequirementCard {
    id: &'static str,
    title: &'static str,
    goal: &'static str,
    /// Whether a sound store may give it up.
    is_choice: bool,
}

/// The reply to a change of a store.
#[derive(Serialize)]
pub(super) struct PartEdit {
    /// What the page has to apply to the file, as it applies a fix.
    edits: Vec<SettingEdit>,
    /// What changed, or why nothing did.
    message: String,
    /// The names of the parts that the user may have meant.
    suggestions: Vec<String>,
}

impl PartEdit {
    fn declined(message: &str, nearest: &[&PartSpec]) -> Self {
        Self {
            edits: Vec::new(),
            message: message.to_owned(),
            suggestions: nearest.iter().map(|it| it.name.clone()).collect(),
        }
    }
}

#[derive(Serialize)]
pub(super) struct StoreFigures {
    figures: Vec<StoreFigure>,
}

pub(super) fn describe(
    _: CourseSource,
    request: &StoreRequest,
) -> Result<StoreDescription, String> {
    with_store(&request.text, &request.store, describe_store)
}

pub(super) fn experiment(
    _: CourseSource,
    request: &ExperimentRequest,
) -> Result<ExperimentReply, String> {
    let play = |text: &str| {
        let store = with_store(text, &request.store, describe_store)?;
        let words = [store.write_verb, store.write_suffix];
        let mut experiment = match request.moves.iter().any(|it| it.kind == MoveKind::Day) {
            true => Experiment::start_for_days(&store.script, words)?,
            false => Experiment::start(&store.script, words)?,
        };
        for wanted in &request.moves {
            if wanted.kind == MoveKind::Join && !store.is_partitioned {
                let reason =
                    "Nothing divides the keys among the nodes yet, so a new node would get none.";
                experiment.skip(wanted, reason.to_owned());
            } else {
                experiment.play(wanted)?;
            }
        }
        Ok::<_, String>(experiment.to_run())
    };
    let run = play(&request.text)?;
    // An earlier design that can't play these moves leaves nothing to compare.
    let earlier = request.earlier_text.as_deref().and_then(|it| play(it).ok());
    let (changed, difference) =
        match earlier.map(|it| run.first_difference(&it, &NodeNames::default())) {
            Some(Some((at, sentence))) => (Some(at), sentence),
            Some(None) => (None, "No reply or stored value changes.".to_owned()),
            None => (None, String::new()),
        };
    Ok(ExperimentReply {
        run,
        changed,
        difference,
    })
}

pub(super) fn measure(_: CourseSource, request: &StoreRequest) -> Result<StoreFigures, String> {
    let figures = with_store(&request.text, &request.store, |graph, index| {
        Some(store_figures(graph, index))
    })?;
    Ok(StoreFigures { figures })
}

pub(super) fn check(
    _: CourseSource,
    request: &RequirementRequest,
) -> Result<RequirementResult, String> {
    let requirement = store_requirements().iter().find(|it| it.id == request.name);
    let requirement = requirement.ok_or("a store has no such requirement")?;
    let effort = requested_effort(request.provisional);
    with_store(&request.text, &request.store, |graph, index| {
        Some(check_requirement(graph, index, requirement, &effort))
    })
}

pub(super) fn remove_part(_: CourseSource, request: &StoreRequest) -> Result<PartEdit, String> {
    edit(request, &|it| it.remove_part(&request.store, &request.name))
}

pub(super) fn set(_: CourseSource, request: &StoreRequest) -> Result<PartEdit, String> {
    let setting = (request.name.as_str(), request.value.as_str());
    edit(request, &|it| {
        it.set_store_settings(&request.store, &[setting])
    })
}

fn with_store<Reply>(
    text: &str,
    store: &str,
    work: impl FnOnce(&DesignGraph, BoxIndex) -> Option<Reply>,
) -> Result<Reply, String> {
    let text = convert::to_graph_file(text, BoardMode::Sandbox)?;
    let runnable = RunnableDesign::parse(&text, Catalog::built_in())
        .map_err(|problems| format!("the design can't run yet: {}", problems.join("; ")))?;
    let graph = runnable.graph();
    graph
        .find_box(store)
        .filter(|&it| graph.boxes[it].as_store().is_some())
        .and_then(|index| work(graph, index))
        .ok_or_else(|| "only a store can be opened".to_owned())
}

fn describe_store(graph: &DesignGraph, index: BoxIndex) -> Option<StoreDescription> {
    let store = &graph.boxes[index];
    let (options, listed, opening) = (
        store.as_store()?,
        graph.store_parts(index),
        opening_script(graph, index),
    );
    let parts = part_table().parts.iter().map(|part| {
        let own = listed.iter().find(|it| it.part.name == part.name);
        PartCard {
            name: &part.name,
            title: &part.title,
            group: &part.group,
            place: part.place.word(),
            message: part.message.as_deref(),
            purpose: &part.purpose,
            price: &part.price,
            settings: part.settings.clone(),
            lesson: &part.lesson,
            exercise: &part.exercise,
            source: &part.source,
            is_built_in: part.is_built_in,
            is_present: own.is_some(),
            idle: own.and_then(|it| it.idle.clone()),
        }
    });
    let requirements = store_requirements().iter().map(|it| RequirementCard {
        id: &it.id,
        title: &it.title,
        goal: &it.goal,
        is_choice: it.is_choice,
    });
    let (start, write_verb, write_suffix) = (
        opening.lines.join("\n"),
        opening.write_verb,
        opening.write_suffix,
    );
    // A workload can send only plain puts.
    let others = if (write_verb, write_suffix) == ("put", "") {
        OTHER_KEYS
    } else {
        ""
    };
    Some(StoreDescription {
        parts: parts.collect(),
        unrun: Vec::from_iter(store.unrun.iter().map(|it| UnrunCard {
            entry: it.entry.clone(),
            note: it.note("this store"),
        })),
        requirements: requirements.collect(),
        architecture: options.architecture.word(),
        settings: store.settings.clone(),
        nodes: store.machines.nodes,
        node_names: (0..opening.nodes)
            .map(|it| store.node_name(it).map(str::to_owned))
            .collect(),
        is_partitioned: options.is_partitioned,
        script: format!(
            "{start}\n{others}{write_verb} {FIRST_KEY} {FIRST_VALUE}{write_suffix} as $c\nrun 1s"
        ),
        key: FIRST_KEY,
        write_verb,
        write_suffix,
        scale_note: SCALE_NOTE,
    })
}

/// What the reader of answers made of the entries that aren't names.
struct DescribedParts {
    drawing: DesignDrawing,
    /// The entries that it accounts for, and the sentences about its changes.
    entries: Vec<String>,
    sentences: Vec<String>,
}

fn read_drawing(text: &str) -> Result<DesignDrawing, String> {
    let text = convert::to_graph_file(text, BoardMode::Sandbox)?;
    let document = DesignDocument::parse(&text).map_err(|it| it.message)?;
    Ok(document.drawing)
}

/// Returns the request's store, unless the drawing is unfinished.
fn open_for_words(request: &StoreRequest) -> Option<EditedStore> {
    let mut drawing = read_drawing(&request.text).ok()?;
    with_scenario_operations(&mut drawing, |it| {
        EditedStore::new(it.clone(), &request.store).ok()
    })
}

/// Returns whether an entry says more than its names and settings, as "the leader waits for a majority" describes Raft.
fn needs_reader(store: &EditedStore, entry: &String, course: CourseSource) -> bool {
    let Ok(named) = store.drawing.clone().add_part(store.id(), entry) else {
        return matches!(look_up_part(entry), PartLookup::Unclear { .. });
    };
    let read = store.after_description(core::slice::from_ref(entry), course());
    let added = read.map(|it| it.0.parts_beyond(store)).unwrap_or_default();
    added
        .iter()
        .any(|it| !it.is_built_in && !named.added.contains(it))
}

fn read_descriptions(
    course: CourseSource,
    request: &StoreRequest,
    entries: &[&str],
) -> Option<DescribedParts> {
    let phrases = entries.iter().filter(|it| find_node_count(it).is_none());
    let phrases = Vec::from_iter(phrases.map(ToString::to_string));
    let mut entries = phrases.clone();
    let is_name = |entry: &str| phrase_key(entry).is_some() && !entry.contains('=');
    entries.retain(|it| !is_name(it) && !matches!(look_up_part(it), PartLookup::NotRun { .. }));
    entries.first()?;
    let store = open_for_words(request)?;
    entries.retain(|it| needs_reader(&store, it, course));
    entries.first()?;
    let (edited, sentences, unread) = store.after_description(&phrases, course())?;
    entries.retain(|entry| !unread.contains(&entry.trim_start_matches("and ")));
    (!entries.is_empty()).then_some(DescribedParts {
        drawing: edited.drawing,
        entries,
        sentences,
    })
}

pub(super) fn add_part(course: CourseSource, request: &StoreRequest) -> Result<PartEdit, String> {
    // In a list, an entry that isn't a part mustn't cost the learner the other entries.
    let entries = Vec::from_iter(request.name.split(',').map(str::trim));
    let described = read_descriptions(course, request, &entries);
    let is_described = |entry: &str| {
        described
            .iter()
            .flat_map(|it| &it.entries)
            .any(|it| it == entry)
    };
    let (mut parts, mut count, mut notes) = (Vec::new(), None, Vec::new());
    for &entry in &entries {
        match look_up_part(entry) {
            _ if is_described(entry) => {}
            _ if let Some(nodes) = find_node_count(entry) => {
                count = Some(nodes);
                notes.push(format!("The number of nodes is now {nodes}."));
            }
            PartLookup::NotRun { note, .. }
                if entries.len() > 1 && find_equivalent(entry).is_none() =>
            {
                notes.push(format!("Not added: '{entry}'. {note}"));
            }
            PartLookup::Unclear { nearest }
                if entries.len() > 1 && !entry.is_empty() && !entry.contains('=') =>
            {
                let guess = nearest
                    .first()
                    .map(|it| format!(" Did you mean {}?", it.title));
                notes.push(format!(
                    "Not added: '{entry}', which Kvorum doesn't know.{}",
                    guess.unwrap_or_default()
                ));
            }
            _ => parts.push(entry),
        }
    }
    let wording = &parts.join(", ");
    let mut added = edit(request, &|it| {
        if let Some(described) = &described {
            it.clone_from(&described.drawing);
        }
        let mut change = match parts.is_empty() {
            true => PartChange::default(),
            false => it.add_part(&request.store, wording)?,
        };
        if let Some(count) = count {
            it.set_store_settings(&request.store, &[("nodes", count)])?;
        }
        if let Some(described) = &described {
            change.notes.splice(..0, described.sentences.clone());
        } else if wording.contains('=') {
            // With W = R = 1, the picture has no part that shows the quorum sizes.
            change
                .notes
                .splice(..0, describe_quorums(it, &request.store));
        }
        Ok(change)
    })?;
    if !notes.is_empty() {
        if !added.edits.is_empty() || added.message.is_empty() {
            added.message = format!("{} {}", added.message, notes.join(" "))
                .trim()
                .to_owned();
        }
        return Ok(added);
    }
    Ok(match look_up_part(wording) {
        PartLookup::NotRun { note, nearest } if find_equivalent(wording).is_none() => {
            PartEdit::declined(&note, &nearest)
        }
        PartLookup::Unclear { .. }
            if added.edits.is_empty()
                && open_for_words(request)
                    .is_some_and(|it| it.has_described_parts(wording, course())) =>
        {
            PartEdit::declined("The store already has that.", &[])
        }
        PartLookup::Unclear { nearest } if added.edits.is_empty() => PartEdit::declined(
            match nearest.is_empty() {
                true => "Kvorum doesn't know that part. Try other words for it.",
                false => "Kvorum doesn't know that part. Did you mean one of these?",
            },
            &nearest,
        ),
        _ if added.edits.is_empty() && added.message.is_empty() => {
            PartEdit::declined("The store already has that.", &[])
        }
        _ => added,
    })
}

fn describe_quorums(drawing: &DesignDrawing, store: &str) -> Option<String> {
    let graph = drawing.read().ok()?;
    let [n, w, r] = graph
        .boxes
        .iter()
        .find(|it| it.id == store)?
        .quorum_sizes()?;
    Some(format!("The store has N = {n}, W = {w} and R = {r}."))
}

fn edit(
    StoreRequest { text, store, .. }: &StoreRequest,
    change: &dyn Fn(&mut DesignDrawing) -> Result<PartChange, DrawingError>,
) -> Result<PartEdit, String> {
    let old = read_drawing(text)?;
    let mut new = old.clone();
    let change = match with_scenario_operations(&mut new, change) {
        Ok(change) => change,
        // The picture shows only this store, so its messages needn't name it.
        Err(error) => return Ok(PartEdit::declined(error.message_inside(store), &[])),
    };
    // The notes already name the parts that a new one replaces.
    let (verb, parts) = match change.added.is_empty() {
        true => ("Removed", change.removed),
        false => ("Added", change.added),
    };
    let titles = Vec::from_iter(parts.iter().map(|it| it.title.as_str())).join(", ");
    let mut sentences = Vec::from_iter((!parts.is_empty()).then(|| format!("{verb}: {titles}.")));
    sentences.extend(change.notes);
    Ok(PartEdit {
        edits: cure_edits(&old, &new),
        message: sentences.join(" "),
        suggestions: Vec::new(),
    })
}

#[cfg(test)]
mod tests {
    use kvorum_design::internal::CourseWords;

    use super::{PartEdit, StoreRequest};

    fn add_part(request: &StoreRequest) -> Result<PartEdit, String> {
        super::add_part(CourseWords::none, request)
    }

    #[test]
    fn a_number_of_machines_sets_the_size_of_the_store() {
        for wording in ["57 nodes", "57 servers"] {
            let request = StoreRequest {
                text: "arrows = ['users -> db']\n[boxes]\nusers = { kind = 'client' }\ndb = { parts = ['hash ring'] }".to_owned(),
                store: "db".to_owned(),
                name: wording.to_owned(),
                value: String::new(),
            };
            let reply = add_part(&request).unwrap();
            assert_eq!(reply.message, "The number of nodes is now 57.");
            assert!(format!("{:?}", reply.edits).contains("57"));
        }
    }

    #[test]
    fn typed_quorum_sizes_are_confirmed() {
        for parts in ["'replication'", "'replication', 'quorums'"] {
            let reply = add_part(&StoreRequest {
                text: format!(
                    "arrows = ['users -> db']\n[boxes]\nusers = {{ kind = 'client' }}\ndb = {{ parts = [{parts}] }}"
                ),
                store: "db".to_owned(),
                name: "W=1 R=1".to_owned(),
                value: String::new(),
            });
            let message = reply.unwrap().message;
            assert!(message.contains("N = 3, W = 1 and R = 1."), "{message}");
        }
    }

    #[test]
    fn a_list_keeps_its_parts_beside_a_size_and_an_idea_that_does_not_run() {
        let reply = add_part(&StoreRequest {
            text: "arrows = ['users -> db']\n[boxes]\nusers = { kind = 'client' }\ndb = { parts = ['hash ring'] }".to_owned(),
            store: "db".to_owned(),
            name: "3 replicas, load shedding, WAL, last arrival wins, W=2 R=1, 57 nodes".to_owned(),
            value: String::new(),
        });
        let message = reply.unwrap().message;
        for said in [
            "Write-ahead log",
            "Replication",
            "Not added: 'load shedding'",
            "Not added: 'last arrival wins', which Kvorum doesn't know. Did you mean Last write wins?",
            "Quorums",
            "is now 57.",
        ] {
            assert!(message.contains(said), "{message}");
        }
    }
}

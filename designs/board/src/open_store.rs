//! The calls of the open store, which shows one store's parts and requirements.

use kvorum_design::{
    BoxIndex, ChoiceRow, DesignDocument, DesignDrawing, DesignGraph, DrawingError, EditedStore,
    PartChange, PartLookup, PartSpec, PartSuggestion, StoreEdit, WrittenSettings, describe_inexact,
    find_equivalent, find_node_count, look_up_part, part_table, read_exact, suggest_parts,
};
use kvorum_design_check::{
    CheckEffort, CheckResult, ClaimVerdict, Experiment, ExperimentRun, FIRST_KEY, FIRST_VALUE,
    MoveKind, NodeNames, SCALE_NOTE, StoreFigure, StoreMove, StoreRequirement, VerifiedCure,
    check_requirement, opening_script, store_figures, store_requirements,
};
use kvorum_estimator::Catalog;
use serde::{Deserialize, Serialize};

use super::editor::{apply_fix, parse_runnable};
use super::file::open_text;
use super::request::requested_effort;
use super::{CheckObserver, RunnableDesign, cure_edits, test_store_requirement};
use crate::design::SettingEdit;
use crate::design::graph::with_scenario_operations;
use crate::trial::BOX_KEY_PREFIX;

/// Writes enough other keys that the nodes have files to show.
const OTHER_KEYS: &str = "load 40 keys=1000 mix=0% size=150\n";

/// A call about one store of a design.
#[derive(Debug, Deserialize)]
pub(super) struct StoreRequest {
    /// The design file.
    text: String,
    /// The ID of the store, or of one of its drawn nodes.
    store: String,
    /// What the user has typed, or the name of a part or a setting.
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
#[derive(Default, Serialize)]
pub(super) struct PartEdit {
    /// What the page has to apply to the file, as it applies a fix.
    edits: Vec<SettingEdit>,
    /// What changed, or why nothing did.
    message: String,
    /// The parts that the user may have meant.
    suggestions: Vec<PartSuggestion>,
    /// The numbers that the user has to pick next.
    rows: Vec<ChoiceRow>,
}

impl PartEdit {
    fn declined(message: &str) -> Self {
        Self {
            message: message.to_owned(),
            ..Self::default()
        }
    }
}

/// The instruction and the edits with which a requirement held, if the search found any.
#[derive(Default, Serialize)]
pub(super) struct RequirementFix {
    fix: Option<String>,
    edits: Vec<SettingEdit>,
}

/// What the user has typed so far in a field for a part.
#[derive(Debug, Deserialize)]
pub(super) struct PartSearchRequest {
    typed: String,
}

#[derive(Serialize)]
pub(super) struct FoundParts {
    suggestions: Vec<PartSuggestion>,
}

#[derive(Serialize)]
pub(super) struct StoreFigures {
    figures: Vec<StoreFigure>,
}

pub(super) fn describe(request: &StoreRequest) -> Result<StoreDescription, String> {
    with_store(&request.text, &request.store, describe_store)
}

pub(super) fn experiment(request: &ExperimentRequest) -> Result<ExperimentReply, String> {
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

pub(super) fn measure(request: &StoreRequest) -> Result<StoreFigures, String> {
    let figures = with_store(&request.text, &request.store, |graph, index| {
        Some(store_figures(graph, index))
    })?;
    Ok(StoreFigures { figures })
}

pub(super) fn check(request: &RequirementRequest) -> Result<CheckResult, String> {
    let requirement = find_requirement(&request.name)?;
    let effort = requested_effort(request.provisional);
    with_store(&request.text, &request.store, |graph, index| {
        Some(check_requirement(graph, index, requirement, &effort))
    })
}

fn find_requirement(id: &str) -> Result<&'static StoreRequirement, String> {
    let found = store_requirements().iter().find(|it| it.id == id);
    found.ok_or_else(|| "a store has no such requirement".to_owned())
}

/// Looks for a fix of the requirement whose ID is the request's `name`.
pub(super) fn fix(request: &StoreRequest) -> Result<RequirementFix, String> {
    let StoreRequest { text, store, .. } = request;
    let (requirement, runnable) = (find_requirement(&request.name)?, parse_runnable(text)?);
    let index = with_store(text, store, |_, index| Some(index))?;
    let search = |design: &RunnableDesign<'_>| {
        test_store_requirement(
            design,
            requirement,
            &CheckEffort::default(),
            CheckObserver::NONE,
        )
        .fix
    };
    let holds_after = |cure: &VerifiedCure| {
        let own = format!("{BOX_KEY_PREFIX}{}.", runnable.graph().boxes[index].id);
        let status = apply_fix(text, &cure.changes).and_then(|fixed| {
            with_store(&fixed, store, |graph, index| {
                Some(check_requirement(graph, index, requirement, &CheckEffort::default()).status)
            })
        });
        cure.changes.iter().all(|it| it.key.starts_with(&own)) && status == Ok(ClaimVerdict::Holds)
    };
    let cure = match runnable.graph().main_store() == Some(index) {
        true => search(&runnable),
        // The search knows only the main store's requirements, so a fix for another store is tested again in its place.
        false => (runnable.isolate_store(index).and_then(|it| search(&it))).filter(holds_after),
    };
    Ok(
        cure.map_or_else(RequirementFix::default, |it| RequirementFix {
            fix: Some(it.instruction),
            edits: it.changes,
        }),
    )
}

pub(super) fn remove_part(request: &StoreRequest) -> Result<PartEdit, String> {
    edit(request, |it| it.remove_part(&request.store, &request.name))
}

pub(super) fn set(request: &StoreRequest) -> Result<PartEdit, String> {
    let setting = (request.name.as_str(), request.value.as_str());
    edit(request, |it| {
        it.set_store_settings(&request.store, &[setting])
    })
}

fn with_store<Reply>(
    text: &str,
    store: &str,
    work: impl FnOnce(&DesignGraph, BoxIndex) -> Option<Reply>,
) -> Result<Reply, String> {
    let runnable = RunnableDesign::parse(text, Catalog::built_in())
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

fn read_drawing(text: &str) -> Result<DesignDrawing, String> {
    let text = open_text(text)?;
    let document = DesignDocument::parse(&text).map_err(|it| it.message)?;
    Ok(document.drawing)
}

pub(super) fn search_parts(request: &PartSearchRequest) -> Result<FoundParts, String> {
    let suggestions = suggest_parts(&request.typed);
    Ok(FoundParts { suggestions })
}

/// Applies exact text, or a size such as "57 nodes". Any other text gets a list of the parts that it brings up.
pub(super) fn add_part(request: &StoreRequest) -> Result<PartEdit, String> {
    let (typed, store) = (request.name.as_str(), request.store.as_str());
    if let Some(count) = find_node_count(typed).filter(|_| typed.split_whitespace().count() == 2) {
        return edit(request, |drawing| {
            let mut change = drawing.set_store_settings(store, &[("nodes", count)])?;
            change
                .notes
                .push(format!("The number of nodes is now {count}."));
            Ok(change)
        });
    }
    let Some(edits) = read_exact(typed) else {
        let mut suggestions = suggest_parts(typed);
        let message = match look_up_part(typed) {
            PartLookup::NotRun { note, nearest } if find_equivalent(typed).is_none() => {
                suggestions = Vec::from_iter(nearest.iter().map(|it| PartSuggestion {
                    label: it.title.clone(),
                    text: it.name.clone(),
                }));
                format!("Nothing changed. {note}")
            }
            _ => describe_inexact(typed, &suggestions),
        };
        return Ok(PartEdit {
            suggestions,
            ..PartEdit::declined(&message)
        });
    };
    let mut rows = Vec::new();
    let mut reply = edit(request, |drawing| {
        let before = EditedStore::new(drawing.clone(), store);
        let mut change = apply_edits(drawing, store, &edits)?;
        // An unfinished drawing can be edited, but it has no numbers yet.
        if let (Ok(before), Ok(after)) = (before, EditedStore::new(drawing.clone(), store)) {
            rows = after.ask_for_quorums(&before, &edits);
            // With W = R = 1, the picture has no part that shows the quorum sizes.
            if let Some([n, w, r]) = after.quorum_sizes()
                && (!rows.is_empty() || edits.iter().any(|it| matches!(it, StoreEdit::Set(..))))
            {
                let sizes = format!("The store has N = {n}, W = {w} and R = {r}.");
                change.notes.insert(0, sizes);
            }
        }
        Ok(change)
    })?;
    if reply.edits.is_empty() && reply.message.is_empty() {
        "The store already has that.".clone_into(&mut reply.message);
    }
    Ok(PartEdit { rows, ..reply })
}

/// Makes the removals, and then adds everything else as one list, in the wordings of a design file.
fn apply_edits(
    drawing: &mut DesignDrawing,
    store: &str,
    edits: &[StoreEdit],
) -> Result<PartChange, DrawingError> {
    let (mut removed, mut added) = (Vec::new(), Vec::new());
    for edit in edits {
        match edit {
            StoreEdit::Remove(wording) => removed.push(wording.as_str()),
            StoreEdit::Add(wording) => added.push(wording.clone()),
            StoreEdit::Set(name, value) => added.push(match name.as_str() {
                "write" => format!("w = {value}"),
                "read" => format!("r = {value}"),
                _ => format!("n = {value}"),
            }),
        }
    }
    let removal = match removed.is_empty() {
        true => PartChange::default(),
        false => drawing.remove_part(store, &removed.join(", "))?,
    };
    if added.is_empty() {
        return Ok(removal);
    }
    let mut change = drawing.add_part(store, &added.join(", "))?;
    change
        .notes
        .splice(..0, list_parts("Removed", &removal.removed));
    Ok(change)
}

fn list_parts(verb: &str, parts: &[&PartSpec]) -> Option<String> {
    let titles = Vec::from_iter(parts.iter().map(|it| it.title.as_str())).join(", ");
    (!parts.is_empty()).then(|| format!("{verb}: {titles}."))
}

fn edit(
    StoreRequest { text, store, .. }: &StoreRequest,
    change: impl FnOnce(&mut DesignDrawing) -> Result<PartChange, DrawingError>,
) -> Result<PartEdit, String> {
    let old = read_drawing(text)?;
    let mut new = old.clone();
    let change = match with_scenario_operations(&mut new, change) {
        Ok(change) => change,
        // The picture shows only this store, so its messages needn't name it.
        Err(error) => return Ok(PartEdit::declined(error.message_inside(store))),
    };
    // The notes already name the parts that a new one replaces.
    let (verb, parts) = match change.added.is_empty() {
        true => ("Removed", change.removed),
        false => ("Added", change.added),
    };
    let mut sentences = Vec::from_iter(list_parts(verb, &parts));
    sentences.extend(change.notes);
    Ok(PartEdit {
        edits: cure_edits(&old, &new),
        message: sentences.join(" "),
        ..PartEdit::default()
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{StoreRequest, add_part};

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
    fn a_failed_requirement_of_any_store_gets_a_fix_with_which_it_holds() {
        let text = "arrows = ['users -> api -> a', 'api -> b']\n[boxes]\nusers = { kind = 'client' }\napi = { kind = 'service' }\n\
                    a = { kind = 'store', parts = [] }\nb = { kind = 'store', parts = [] }";
        for store in ["a", "b"] {
            let ask = |name, text: &str| {
                crate::call(
                    name,
                    &json!({ "text": text, "store": store, "name": "power" }),
                )
                .unwrap()
            };
            assert_eq!(ask("check-requirement", text)["status"], "fails");
            let found = ask("fix-requirement", text);
            let fixed =
                crate::call("edit", &json!({ "text": text, "fix": found["edits"] })).unwrap();
            let after = ask("check-requirement", fixed["text"].as_str().unwrap());
            assert!(
                found["fix"].is_string() && after["status"] == "holds",
                "{store}: {found}"
            );
        }
    }

    fn type_into(parts: &str, typed: &str) -> super::PartEdit {
        let request = StoreRequest {
            text: format!(
                "arrows = ['users -> db']\n[boxes]\nusers = {{ kind = 'client' }}\ndb = {{ parts = [{parts}] }}"
            ),
            store: "db".to_owned(),
            name: typed.to_owned(),
            value: String::new(),
        };
        add_part(&request).unwrap()
    }

    #[test]
    fn a_list_applies_only_if_each_entry_is_exact() {
        let reply = type_into("'hash ring'", "3 replicas, WAL, W=2 R=1");
        assert!(reply.edits.is_empty() && reply.message.contains("\"3 replicas\""));
        let reply = type_into("'hash ring'", &reply.suggestions[0].text);
        assert_eq!(
            reply.message,
            "Added: Write-ahead log, Replication, Quorums. The store has N = 3, W = 2 and R = 1."
        );
        let reply = type_into("'hash ring'", "load shedding");
        assert!(reply.edits.is_empty() && reply.message.contains("doesn't simulate"));
        assert!(type_into("'hash ring'", "add 2 nodes").edits.is_empty());
    }

    #[test]
    fn sloppy_quorums_ask_for_w_and_r_only_if_the_store_waits_for_one_replica() {
        let parts = "'hash ring', 'replication', 'hinted handoff'";
        let rows = type_into(parts, "sloppy quorum").rows;
        assert_eq!(rows[0].choices, ["W = 1", "W = 2", "W = 3"]);
        assert_eq!(rows[1].choices, ["R = 1", "R = 2", "R = 3"]);
        assert!(type_into(parts, "sloppy quorum, W = 1").rows.is_empty());
        assert!(type_into(parts, "sloppy quorum, quorums").rows.is_empty());
    }
}

//! Lists the values that a review rests on, and the bill that follows from them.

use kvorum_design::{
    BehaviorKind, BoxIndex, GraphBox, ReplicaLevel, SettingsByName, format_bytes, format_count,
    format_dollars, format_percent,
};
use kvorum_design_check::{design_choices, join_with_and, running_value};
use kvorum_load_model::LoadResult;
use kvorum_load_model::choose_hardware;

use super::draft::problem_title;
use super::paths::describe_path;
use super::records::ReviewValue;
use super::subject::{
    ASSUMED, PROBLEM, ReviewSubject, box_name, is_assumed, problem_of, states_workload,
};

/// The settings that have their own wording, or that say nothing about a result.
const UNLISTED_SETTINGS: [&str; 7] = [
    "label",
    "nodes",
    "zones",
    "hardware",
    "operations",
    "holds",
    "parts",
];

struct ListedValue {
    text: String,
    is_stated: bool,
}

fn value(text: String, is_stated: bool) -> ListedValue {
    ListedValue { text, is_stated }
}

fn count_machines(load: &LoadResult, each: &GraphBox) -> usize {
    let own = load.boxes.iter().find(|it| it.id == each.id);
    own.map_or(each.machines.nodes, |it| it.machines)
}

/// Returns whether a box that sizes itself has run into the model's limit, which is no limit of the design.
pub(super) fn is_at_size_limit(load: &LoadResult, each: &GraphBox) -> bool {
    let room = each.node_range.as_ref().filter(|it| it.start() < it.end());
    room.is_some_and(|it| count_machines(load, each) + each.zones().len() > *it.end())
}

pub(super) fn describe_capacity(subject: &ReviewSubject<'_>, load: &LoadResult) -> Vec<String> {
    let (graph, used, missing) = (
        &subject.graph,
        subject.used_boxes(),
        subject.list_unconfirmed(),
    );
    if !missing.is_empty() {
        return vec![format!(
            "There is no bill, and no check can hold, until you confirm {}.",
            join_with_and(&missing)
        )];
    }
    let owner = |id: &Option<String>| graph.find_box(id.as_ref()?);
    let items = load
        .cost
        .items
        .iter()
        .filter(|it| owner(&it.id).is_none_or(|it| used.contains(&it)));
    let source = if states_workload(&subject.drawing, "rate") {
        "the stated"
    } else {
        "an assumed"
    };
    let mut bill = format!(
        "At {source} {} requests per second, with the listed machines, the bill is about {} per month.",
        format_count(graph.workload.rate),
        format_dollars(items.clone().map(|it| it.usd).sum())
    );
    if let Some(largest) = items.max_by(|a, b| a.usd.total_cmp(&b.usd)) {
        let name =
            owner(&largest.id).map_or(largest.name.to_lowercase(), |it| box_name(&graph.boxes[it]));
        bill += &format!(
            " Its largest item is {} for {name}.",
            format_dollars(largest.usd)
        );
    }
    let bytes = format_bytes(graph.workload.keys * graph.workload.value_bytes);
    let data = (!states_workload(&subject.drawing, "keys"))
        .then(|| format!("This assumes {bytes} of data."));
    let limit = load.bottleneck.sentence.split_at_checked(1);
    let limit =
        limit.map(|(first, rest)| format!("With those values, {}{rest}", first.to_lowercase()));
    [bill].into_iter().chain(data).chain(limit).collect()
}

fn describe_setting(subject: &ReviewSubject<'_>, index: BoxIndex, name: &str) -> String {
    let (each, mut arrows) = (&subject.graph.boxes[index], subject.graph.arrows.iter());
    let value = running_value(each, name);
    match (name, value.as_str(), each.as_store()) {
        ("conflict", "auto", _) => "auto (keeps concurrent writes)".to_owned(),
        ("policy", "aside", _) => "aside (only reads fill it)".to_owned(),
        ("ttl", "off", _) if !subject.states(index, name) => "longer than a run".to_owned(),
        ("read", ..) if arrows.any(|it| it.to == index && it.options.read_level == "replica") => {
            "as on the paths".to_owned()
        }
        (_, "default", Some(store)) => match store.parse_level(&value, name == "read") {
            Ok(ReplicaLevel::Count(count)) => count.to_string(),
            Ok(ReplicaLevel::Serial) => "serial".to_owned(),
            _ => "leader".to_owned(),
        },
        _ => value,
    }
}

fn list_box_values(
    subject: &ReviewSubject<'_>,
    load: &LoadResult,
    index: BoxIndex,
) -> Vec<ListedValue> {
    let (each, drawn) = (
        &subject.graph.boxes[index],
        &subject.graph.drawing.boxes[index],
    );
    let setting =
        |name: &str, text: String| value(format!("{name} = {text}"), subject.states(index, name));
    let is_guessed = is_assumed(&subject.drawing, &format!("{}.kind", each.id), &drawn.kind);
    let mut values = Vec::from_iter(is_guessed.then(|| setting("kind", drawn.kind.clone())));
    if let Ok(Some(hardware)) = choose_hardware(each, subject.catalog) {
        let count = count_machines(load, each);
        let nodes = match each.node_range.as_ref().filter(|it| it.start() < it.end()) {
            Some(_) if !subject.list_unconfirmed().is_empty() => {
                "as many as the load takes".to_owned()
            }
            Some(_) if is_at_size_limit(load, each) => {
                format!("{count} (the most that the model runs)")
            }
            Some(_) => format!("{count} (sized for the load)"),
            None => count.to_string(),
        };
        let mut sizes = format!(
            "{} cores, {} of RAM",
            hardware.cores,
            format_bytes(hardware.memory_bytes)
        );
        if each.as_store().is_some_and(|it| !it.is_in_memory) {
            sizes += &format!(", {} of disk", format_bytes(hardware.disk_bytes));
        }
        values.extend([
            setting("nodes", nodes),
            setting("zones", each.zones().len().min(count).to_string()),
            setting("hardware", format!("{} ({sizes})", hardware.name)),
        ]);
    }
    let asked = design_choices().iter().filter(|it| {
        it.otherwise.is_some()
            && it.applies_to(&subject.graph, index)
            && each.kind() != BehaviorKind::Client
    });
    let mut names = Vec::from_iter(
        drawn
            .settings
            .keys()
            .chain(asked.map(|it| &it.setting))
            .map(String::as_str),
    );
    match each.kind() {
        BehaviorKind::Store => names.extend(["architecture", "replication", "read", "write"]),
        BehaviorKind::Cache => names.extend(["policy", "ttl"]),
        _ => {}
    }
    names.sort_unstable();
    names.dedup();
    names.retain(|it| !UNLISTED_SETTINGS.contains(it));
    values.extend(
        names
            .into_iter()
            .map(|it| setting(it, describe_setting(subject, index, it))),
    );
    values
}

pub(super) fn list_values(subject: &ReviewSubject<'_>, load: &LoadResult) -> Vec<ReviewValue> {
    let (ReviewSubject { drawing, graph, .. }, mut values) = (subject, Vec::new());
    let mut add = |box_id: Option<&String>, name: &str, all: &[ListedValue]| {
        for is_stated in [true, false] {
            let texts = all
                .iter()
                .filter(|it| it.is_stated == is_stated)
                .map(|it| it.text.as_str());
            let (box_id, subject, text) = (
                box_id.cloned(),
                name.to_owned(),
                Vec::from_iter(texts).join(", "),
            );
            values.extend((!text.is_empty()).then_some(ReviewValue {
                box_id,
                subject,
                text,
                is_stated,
            }));
        }
    };
    let answer = |name: &str, text| {
        let is_assumed = drawing.review.contains_key(&format!("{ASSUMED}{name}"));
        [value(text, !is_assumed)]
    };
    let diagram = drawing.review.text("diagram").to_owned();
    add(None, "Diagram", &answer("diagram", diagram));
    let problem = problem_title(problem_of(drawing));
    add(None, "Problem", &answer(PROBLEM, problem));
    let workload = &graph.workload;
    let traffic = [
        (
            "rate",
            format!("{} requests per second", format_count(workload.rate)),
        ),
        ("reads", format!("{} reads", format_percent(workload.reads))),
        (
            "keys",
            format!(
                "{} of data",
                format_bytes(workload.keys * workload.value_bytes)
            ),
        ),
        (
            "size",
            format!("{} per item", format_bytes(workload.value_bytes)),
        ),
        (
            "peak",
            format!("a peak-to-average ratio of {}", workload.peak),
        ),
        ("skew", format!("a Zipf skew of {}", workload.skew)),
    ];
    let traffic = traffic
        .into_iter()
        .filter(|(name, _)| *name != "reads" || workload.reads > 0.0);
    add(
        None,
        "Traffic",
        &Vec::from_iter(traffic.map(|(name, text)| value(text, states_workload(drawing, name)))),
    );
    for (position, it) in graph.operations.iter().enumerate() {
        let path = answer(&format!("path.{}", it.name), describe_path(graph, position));
        add(None, &format!("Path of {}", it.name), &path);
    }
    for index in subject.used_boxes() {
        let each = &graph.boxes[index];
        add(
            Some(&each.id),
            each.name(),
            &list_box_values(subject, load, index),
        );
    }
    add(
        None,
        "Dashed arrows",
        &Vec::from_iter(subject.assumed_waits().map(|it| value(it, false))),
    );
    let rest = "the problem's usual requirements, and each setting's default";
    add(None, "Everything else", &[value(rest.to_owned(), false)]);
    values
}

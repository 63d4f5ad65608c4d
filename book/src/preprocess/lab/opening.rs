//! The picture that a lab shows before the reader answers (`LabOpening` in `book/modules/labs/types.d.ts`).
//!
//! The page holds the state of the real run at the end of the lab's setup, so the picture needs no engine. The setup
//! ends before anything that could give the result away: it has at most one write, and no time passes after a fault.

use kvorum::base::stop::Stop;
use kvorum::script::internal::outline_line;
use kvorum::script::{Step, StepResult};
use kvorum_labs::steps::focused_step_index;
use kvorum_labs::typed_json;
use serde_json::{Value, json};

use super::LabRun;

const FAULTS: [&str; 9] = [
    "kill",
    "isolate",
    "partition",
    "oneway",
    "hold",
    "pause",
    "disk",
    "clock",
    "link",
];
/// The verbs that only configure the cluster, name a node or check something.
const PREPARATIONS: [&str; 11] = [
    "cluster", "table", "network", "cache", "clients", "leader", "follower", "owner", "node",
    "show", "expect",
];
const WRITES: [&str; 4] = ["put", "mput", "add", "incr"];
const OTHER_REQUESTS: [&str; 8] = [
    "get", "mget", "delete", "cas", "start", "lease", "load", "traffic",
];

fn step_verb(step: &Step) -> &str {
    step.source.split(' ').next().unwrap_or_default()
}

/// Returns how many of one cluster's steps are its setup. `steps` ends before the line that the lab asks about.
fn count_setup_steps(steps: &[Step], results: &[StepResult]) -> usize {
    let (mut has_fault, mut has_write) = (false, false);
    let is_setup = |(step, result): &(&Step, &StepResult)| match step_verb(step) {
        "run" => !has_fault,
        fault if FAULTS.contains(&fault) => {
            has_fault = true;
            true
        }
        write if WRITES.contains(&write) => {
            !std::mem::replace(&mut has_write, true) && result.error_code().is_none()
        }
        other => PREPARATIONS.contains(&other),
    };
    steps.iter().zip(results).take_while(is_setup).count()
}

/// Finds a crash of the request's coordinator from which it recovers in time. The picture must not show it as down.
fn find_coordinator_crash(steps: &[Step], request: &Step) -> Option<usize> {
    let node = request
        .source
        .split(' ')
        .skip_while(|it| *it != "via")
        .nth(1)?;
    let find = |verb| {
        steps
            .iter()
            .position(|it| step_verb(it) == verb && it.source.split(' ').any(|word| word == node))
    };
    find("restart").and(find("kill"))
}

/// Returns the opening of a lab, or `None` if its script has nothing to draw.
pub(super) fn opening_animation(script: &str, run: &LabRun, ask: Option<&str>) -> Option<Value> {
    let steps = &run.steps;
    let focus = focused_step_index(steps, ask.unwrap_or_default())?;
    let first = steps[..=focus]
        .iter()
        .rposition(|it| step_verb(it) == "cluster");
    let first = first.unwrap_or(0);
    let own = &steps[first..=focus];
    let is_request =
        |it: &Step| WRITES.contains(&step_verb(it)) || OTHER_REQUESTS.contains(&step_verb(it));
    // A question about the history is about the latest request, so that request isn't part of the setup.
    let is_history = steps[focus].source.starts_with("show history");
    let asked = own.iter().rposition(is_request).filter(|_| is_history);
    let asked = asked.unwrap_or(own.len() - 1);
    let end = find_coordinator_crash(&own[..asked], &own[asked]).unwrap_or(asked);
    let action = &own[count_setup_steps(&own[..end], &run.results[first..])];

    // The nodes are drawn in the order of the first key's replicas, so the run has to reach the first request.
    let request_line = own.iter().find(|it| is_request(it)).map_or(0, |it| it.line);
    let source = &steps[focus].source;
    let may_show_placement = source.starts_with("plan ")
        || source.starts_with("show balance")
        || source.contains(" hot=");
    let line_count = match may_show_placement {
        true => steps[focus].line,
        false => request_line.max(action.line),
    };
    let beginning: Vec<&str> = script.lines().take(line_count).collect();
    let request = json!({ "script": beginning.join("\n"), "still": false, "focus": "" });
    let mut ran = kvorum_labs::handle_stateless_call("run", &request, &Stop::default()).ok()?;

    let mut placement = ran["focus"]["placement"].take();
    if let Some(fields) = placement.as_object_mut().filter(|_| may_show_placement) {
        // These are the lab's result, which the learner has yet to predict.
        fields.remove("after");
        fields.insert("shares".to_owned(), json!([]));
        return Some(json!({ "subject": "placement", "placement": placement }));
    }
    let mut scene = ran["scenes"].as_array_mut()?.pop()?;
    let is_storage = scene["nodes"].as_array()?.len() == 1
        && scene["leaders"].is_null()
        && is_about_storage(own);
    keep_state_before(&mut scene, action.line)?;
    let subject = if is_storage { "storage" } else { "cluster" };
    let services = steps
        .iter()
        .filter_map(|it| outline_line(&it.source).service);
    let services = typed_json(&Vec::from_iter(services));
    Some(json!({
        "subject": subject,
        "line": action.line,
        "scene": scene,
        "services": services,
        "delays": Vec::from_iter(own.iter().filter_map(delay_of)),
    }))
}

/// Returns whether the steps up to the question depend on what a node has on its disk.
fn is_about_storage(steps: &[Step]) -> bool {
    let has = |verb| steps.iter().any(|it| step_verb(it) == verb);
    has("restart") || has("disk") && (has("kill") || has("load"))
}

/// Returns the delay that a `link` or `network` line sets, with the two ends of the link.
fn delay_of(step: &Step) -> Option<Value> {
    let words = Vec::from_iter(step.source.split_whitespace());
    let delay = words.iter().find_map(|word| word.strip_prefix("delay="))?;
    let node = |word: &str| word.strip_prefix('n')?.parse::<u32>().ok();
    match words.as_slice() {
        ["network", ..] => Some(json!({ "delay": delay })),
        ["link", from, to, ..] => Some(json!({ "delay": delay, "ends": [node(from)?, node(to)?] })),
        _ => None,
    }
}

/// Reduces a scene to the frames that describe its state just before a script line.
fn keep_state_before(scene: &mut Value, line: usize) -> Option<()> {
    let frames = std::mem::take(scene["frames"].as_array_mut()?);
    let count = frames.iter().position(|it| it["line"] == line)?;
    let (past, end) = (&frames[..count], frames[count]["at"].as_u64()?);
    let last_call = past.iter().rfind(|it| it["kind"] == "call");
    let is_state = |(at, frame): &(usize, &Value)| match frame["kind"].as_str().unwrap_or_default()
    {
        "line" | "send" | "arrive" | "lose" | "stored" | "note" | "folded" => false,
        "call" | "answer" => last_call.is_some_and(|call| call["id"] == frame["id"]),
        "sight" => !past[at + 1..]
            .iter()
            .any(|it| it["kind"] == "sight" && it["node"] == frame["node"]),
        _ => true,
    };
    let kept = past.iter().enumerate().filter(is_state);
    scene["frames"] = kept.map(|(_, frame)| frame.clone()).collect();
    scene["end"] = end.into();
    // The opening has no lens, and later moments would give the result away.
    scene["moments"] = json!([]);
    scene["settings"] = json!({ "zones": scene["settings"]["zones"] });
    scene["stores"] = json!([]);
    if let Some(timers) = scene
        .pointer_mut("/leaders/timers")
        .and_then(Value::as_array_mut)
    {
        // Each timer is a time, a node, a partition and a deadline. Only a replica's latest one matters.
        let mut latest: Vec<Value> = Vec::new();
        for timer in timers.drain(..).filter(|it| it[0].as_u64() <= Some(end)) {
            latest.retain(|it| (&it[1], &it[2]) != (&timer[1], &timer[2]));
            latest.push(timer);
        }
        *timers = latest;
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use crate::preprocess::lab::ScriptRunCache;
    use serde_json::Value;

    fn opening(script: &str) -> Value {
        let run = ScriptRunCache::default()
            .run_cached("lab.kv", script)
            .unwrap();
        super::opening_animation(script, &run, Some("asked")).unwrap()
    }

    #[test]
    fn the_opening_has_the_first_write_and_fault_but_nothing_later() {
        let opening = opening(
            "cluster nodes=3\nput cart milk write=3\nkill n3\nput cart eggs\nasked: get cart",
        );
        let text = opening.to_string();
        assert_eq!(opening["line"], 4);
        assert!(
            text.contains("milk") && text.contains("n3 killed"),
            "{text}"
        );
        assert!(!text.contains("eggs"), "{text}");
    }

    #[test]
    fn the_opening_never_shows_a_restarted_coordinator_as_down() {
        let script = "cluster nodes=3\nput a b write=3\nkill n1\nrestart n1\nasked: get a via";
        assert_eq!(opening(&format!("{script} n1"))["line"], 3);
        assert_eq!(opening(&format!("{script} n2"))["line"], 4);
    }

    #[test]
    fn the_opening_ends_before_a_failure_is_detected_or_a_write_fails() {
        let detected = opening("cluster nodes=5\nkill n3\nrun 1m\nasked: show stats");
        assert_eq!(detected["line"], 3);
        let timed = opening("cluster nodes=3\nput a b\nasked: show history");
        assert_eq!(timed["line"], 2);
        let failed = opening(
            "cluster nodes=3\nisolate n1\nput a secret via n1 -> error ambiguous\nasked: get a via n2",
        );
        assert!(!failed.to_string().contains("secret"));
    }

    #[test]
    fn the_opening_shows_the_cluster_that_the_lab_asks_about() {
        let opening = opening("cluster nodes=3\nput a b\ncluster nodes=4\nasked: put a b");
        assert_eq!(opening["scene"]["nodes"].as_array().unwrap().len(), 4);
    }

    #[test]
    fn the_opening_has_the_zones_and_delays_and_shows_a_disk_only_if_it_matters() {
        let slow = opening("cluster nodes=3 zones=3\nlink n1 n2 delay=20ms\nasked: put a b");
        assert_eq!(slow["scene"]["settings"]["zones"], "3");
        assert_eq!(
            slow["delays"],
            serde_json::json!([{ "delay": "20ms", "ends": [1, 2] }])
        );
        let one = "cluster nodes=1 replication=1 read=1 write=1\nput a b\n";
        let crash = "kill n1\nrestart n1\n";
        assert_eq!(
            opening(&format!("{one}asked: get a\n{crash}"))["subject"],
            "cluster"
        );
        assert_eq!(
            opening(&format!("{one}{crash}asked: get a"))["subject"],
            "storage"
        );
    }

    #[test]
    fn the_opening_of_a_ring_lab_has_no_result() {
        let opening = opening("cluster nodes=5\nasked: show balance keys=1000");
        assert_eq!(opening["subject"], "placement");
        assert!(!opening.to_string().contains(r#"shares":[["#));
    }
}

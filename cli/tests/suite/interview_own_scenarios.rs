//! Users copy a scenario, edit its files, and load it from a folder.

use kvorum_course::interview::scenario;

use crate::command::{Place, Ran};

fn copy_jobs() -> Place {
    let place = Place::new();
    place
        .run(&[
            "interview",
            "--scenario",
            "jobs",
            "--copy-scenario",
            "own/mail-out",
        ])
        .ends_with(0);
    place
}

fn list(place: &Place, folder: &str) -> Ran {
    place.run(&["interview", "--partner", "--scenario-folder", folder])
}

#[test]
fn an_edited_copy_is_used_by_the_interview_and_by_the_design_command() {
    let place = copy_jobs();
    let path = "own/mail-out/requirements.toml";
    let edited = place
        .read(path)
        .replace("13000", "77000")
        .replace('\n', "\r\n");
    place.write(path, format!("\u{feff}{edited}"));
    std::fs::remove_file(place.path("own/mail-out/follow-ups.toml")).unwrap();
    let args = [
        "interview",
        "--scenario-folder",
        "own",
        "--scenario",
        "mail-out",
    ];
    place
        .feed(&args, "What's the budget?\n\n/end\n")
        .ends_with(0)
        .says("$77,000");
    place
        .run(&["interview", "--open", "mail-out-1"])
        .ends_with(2)
        .complains("--scenario-folder");
    place
        .run(&[
            "interview",
            "--open",
            "mail-out-1",
            "--scenario-folder",
            "own",
        ])
        .ends_with(0);
    place
        .run(&[
            "design",
            "own/mail-out/designs/outbox.toml",
            "--details",
            "--scenario-folder",
            "own/mail-out",
        ])
        .ends_with(0)
        .says("submit");
    place
        .run(&["interview", "--copy-scenario", "own/mail-out"])
        .ends_with(2)
        .complains("already exists");
}

#[test]
fn a_mistake_is_reported_with_its_file_before_the_interview_starts() {
    let place = copy_jobs();
    place.write("own/mail-out/typo.kv", "# A node dies.\nkil {other}\n...\n");
    for [file, right, wrong, words] in [
        ["scenario", "title =", "titel =", "titel"],
        ["scenario", "Job queue", "", "must not be empty"],
        [
            "scenario",
            "title =",
            "id = 'other'\ntitle =",
            "folder's name",
        ],
        ["scenario", "\"50M\"", "\"many\"", "[load] users"],
        ["scenario", "peak = \"4\"", "", "needs peak"],
        ["scenario", "\"two\"", "\"one\"", "different words"],
        ["scenario", "\"1ms\"", "\"soon\"", "[data]"],
        ["scenario", "faults = [", "faults = ['flood', ", "flood.kv"],
        ["scenario", "faults = [", "faults = ['typo', ", "typo.kv"],
        [
            "requirements",
            "at least once\"]",
            "at last once\"]",
            "did you mean",
        ],
        ["requirements", "13000", "nan", "at least 1"],
        ["requirements", "\"sqs\"", "sqs", "reference"],
        ["requirements", "api.nodes", "api.nods", "twist 2"],
        ["requirements", "\"delivery\"", "\"shipping\"", "shipping"],
        ["answers", "id = \"api\"", "id = \"failures\"", "[[phase]]"],
        ["facts", "{workers}", "{worker}", "placeholder"],
        ["follow-ups", "phase =", "stage =", "stage"],
        ["attempts", "0.4", "4.0", "below 1"],
        ["attempts", "number = 2", "number = 9", "no twist 9"],
        ["attempts", "\"queues\"", "\"lines\"", "no topic 'lines'"],
    ] {
        let path = format!("own/mail-out/{file}.toml");
        let text = place.read(&path);
        place.write(&path, text.replacen(right, wrong, 1));
        let ran = list(&place, "own").ends_with(2).complains(words);
        if words != "typo.kv" {
            ran.complains(&format!("mail-out/{file}.toml"));
        }
        place.write(&path, text);
    }
    list(&place, "missing").ends_with(2).complains("missing");
    list(&place, "own/mail-out/designs")
        .ends_with(2)
        .complains("--copy-scenario");
}

#[test]
fn the_built_in_scenarios_pass_the_same_checks_and_replace_their_embedded_copies() {
    let folder = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../lessons/10-mock-interview/interview"
    );
    let listed = list(&Place::new(), folder).ends_with(0).out;
    assert_eq!(listed.matches("--scenario ").count(), scenario::all().len());
}

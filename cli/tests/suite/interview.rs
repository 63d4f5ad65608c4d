//! Tests `kvorum interview` from the first question to the report, including resuming after a stop or a kill.

use kvorum_course::interview::phase::Phase;
use kvorum_course::interview::{model_answer, scenario};

use crate::command;
use crate::command::Place;

/// A design that makes the required claims, but loses concurrent adds.
const DESIGN: &str = r#"scenario = "cart"
claims = ["no add is refused", "no acknowledged add is lost"]
nodes = 9
zones = 3
replication = 3
conflict = "lww"
sloppy = true

[levels]
add = 2
page = 1
"#;

/// Returns the input that ticks every key point of a dimension.
fn all_points(dimension: &str) -> String {
    let answer = model_answer::for_phase(
        scenario::find("cart").unwrap(),
        Phase::for_dimension(dimension),
    );
    let points = answer
        .points
        .iter()
        .filter(|point| point.dimension == dimension);
    let numbers: Vec<String> = (1..=points.count())
        .map(|number| number.to_string())
        .collect();
    numbers.join(" ") + "\n"
}

#[test]
fn each_level_goes_from_the_first_question_to_the_report() {
    let place = Place::new();
    let design = place.write("design.toml", DESIGN);
    let design = design.to_str().unwrap();
    let said = [
        "An add is never refused. I leave out payment.\n/next\n",
        "Writes decide.\n\n25k-30k\nlots\nhint\n7k\n200 GB\n600 GB\n9\n",
        "Add and remove.\n\n",
        "Each node knows the ring.\n/next\n",
        "/hint\n/next\n",
        "1\nTwo adds overwrite each other.\n\nA partition blocks adds.\n/next\n",
        "Hot keys are the limit.\n/next\n",
        &all_points("requirements"),
        &all_points("api"),
        "\n",
        &all_points("high-level"),
        &all_points("deep-dives"),
        "\n",
        &all_points("trade-offs"),
        &all_points("communication"),
    ]
    .concat();
    for level in ["mid", "senior", "staff"] {
        let args = ["interview", "--minutes", "45", "--scenario", "cart"];
        let more = ["--level", level, "--design", design];
        let ran = place.feed(&[&args[..], &more].concat(), &said).ends_with(0);
        let ran = ran
            .says("held  no add is refused")
            .says("FAILED  no acknowledged add is lost");
        let ran = ran
            .says("Close enough: 5 of 5.")
            .says("API                4  ####  self-assessed")
            .says("[x] I ")
            .says("nothing to tick")
            .says("Estimation. Hint 1 of 3");
        let ran = ran.says("In its last run, the design failed");
        let at = |text: &str| {
            ran.out
                .find(text)
                .unwrap_or_else(|| panic!("{text}: {ran:#?}"))
        };
        assert!(at("what you expect it to do") < at("Interviewer: Your prediction is"));
        assert!(at("Interviewer: Your prediction is") < at("Testing your design"));
        assert!(at(": a run found") < at("FAILED") && at("FAILED") < at("held  no add is refused"));
        assert!(at("The last run") < at("What to practice"));
        assert!(at("Two adds overwrite") < at("Possible fixes"));
        assert!(at("Hot keys are the limit") < at("A model answer"));
        assert!(at("What to practice") < at("What you asked about"));
        assert!(at("What you asked about") < at("Your own scores"));
        assert_eq!(ran.out.contains("Since your last attempt"), level != "mid");
    }
    let ran = place.run(&["interview", "--review"]).ends_with(0);
    ran.says("Shopping cart, staff, 45 min: complete")
        .says("4s   4s   4s");
    let page = place.read("interviews/cart-3/verdict.md");
    assert!(page.contains("A partition blocks adds."), "{page}");
    let kept = place.run(&["progress", "export"]).ends_with(0);
    kept.says("interview/cart/api");
}

#[test]
fn the_next_attempt_has_the_other_variant_unless_a_design_file_names_the_problem() {
    let place = Place::new();
    place.write(
        "kv.toml",
        "scenario = 'kv'\nclaims = ['no acknowledged put is lost']\narrows = ['users -> db']\nboxes = { users = 'client', db = 'store' }",
    );
    for (more, reply) in [
        (&[][..], "never be stale"),
        (&[], "may be stale"),
        (&["--design", "kv.toml"], "Most callers"),
        (&["--scenario", "kv.always-writable"], "may be stale"),
    ] {
        let args = [&["interview", "--new", "--phase", "requirements"], more].concat();
        place
            .feed(&args, "How stale can a read be?\n\n")
            .ends_with(0)
            .says(reply);
    }
}

#[test]
fn a_puzzle_is_played_in_the_deep_dive_and_resumes_with_its_moves() {
    let place = Place::new();
    // A part that doesn't run rules out the questions that need runs of the design.
    place.write(
        "kv.toml",
        "scenario = 'kv'\narrows = ['users -> db']\nboxes = { users = {}, db = { parts = ['3 replicas', 'background fsync'] } }",
    );
    let args = ["interview", "--phase", "deep-dive", "--design", "kv.toml"];
    let said = "The replicas handle that write.\n\nYes.\n\nThe store handles that read.\n\n/play\ncut A\n/stop\n";
    let ran = place.feed(&args, said).ends_with(0);
    let ran = ran.says("did I read the paths correctly?");
    ran.says("a small store of mine").says("Type /play");
    let ran = place.feed(&["interview"], "/play\nput B, get A\n");
    ran.ends_with(0).says("3. ").says("Solved.");
}

#[test]
fn a_design_that_is_edited_during_a_break_is_used() {
    let place = Place::new();
    place.write("design.toml", DESIGN);
    let args = [
        "interview",
        "--phase",
        "high-level",
        "--design",
        "design.toml",
    ];
    place
        .feed(&args, "Each node knows the ring.\n\n/stop\n")
        .ends_with(0);
    let resume = || place.feed(&["interview"], "/stop\n").ends_with(0);
    assert!(!resume().out.contains("has changed"));
    place.write(
        "interviews/cart-1/design.toml",
        DESIGN.replace("nodes = 9", "nodes = 12"),
    );
    resume().says("The next questions use the new design.");
    assert!(!resume().out.contains("has changed"));
}

#[test]
fn an_interrupted_interview_resumes() {
    let place = Place::new();
    let args = ["interview", "--minutes", "45", "--scenario", "cart"];
    let ran = place.feed(&args, "Adds come first.\n\n").ends_with(0);
    ran.says("Design the storage").says("Everything is saved.");
    let ran = place.feed(&args, "/next\n").ends_with(0);
    let ran = ran
        .says("Resuming the interview")
        .says("Which requirement decides");
    assert!(!ran.out.contains("Design the storage"), "{ran:#?}");
    place
        .run(&args)
        .ends_with(0)
        .says("2 of 7: Estimation")
        .says("Everything is saved.");
    let fresh = place
        .run(&["interview", "--phase", "api", "--new"])
        .ends_with(0);
    fresh.says("key-value store").says("What's the API?");
}

#[test]
fn an_interview_ends_early_and_is_assessed_later() {
    let place = Place::new();
    let ran = place
        .feed(
            &["interview", "--scenario", "cart"],
            "Half an answer\n/end\n",
        )
        .ends_with(0);
    let ran = ran
        .says("What to practice")
        .says("--open cart-1 --score me");
    assert!(
        !ran.out.contains("erdict:") && !ran.out.contains("no verdict"),
        "{ran:#?}"
    );
    let friend = ["interview", "--open", "cart-1", "--score", "friend"];
    let ran = place.feed(&friend, "5\n3.5\n\n2\n").ends_with(0);
    ran.says("Type a score from 1 to 4, or")
        .says("Scores from a friend")
        .says("Requirements       3.5  ###.");
    place
        .run(&["interview", "--review"])
        .ends_with(0)
        .says("3f");
    let ran = place
        .feed(
            &["interview", "--open", "cart-1", "--score", "me"],
            "99\n0\n",
        )
        .ends_with(0);
    ran.says("Half an answer")
        .says("Type numbers from 1 to")
        .says("Your own scores");
    assert!(
        place
            .read("interviews/cart-1/verdict.md")
            .contains("**Requirements: 1** (self-assessed). You ticked 0")
    );
    place
        .run(&["interview", "--open", "cart-9"])
        .ends_with(2)
        .complains("no interview 'cart-9'");
}

#[test]
fn an_interview_from_the_first_release_opens() {
    let place = Place::new();
    std::fs::create_dir_all(place.path("interviews/cart-1")).unwrap();
    let journal = include_str!(
        "../../../practice/course/tests/fixtures/interviews-0.1.0/cart-1/answers.jsonl"
    );
    place.write("interviews/cart-1/answers.jsonl", journal);
    place
        .run(&["interview", "--review"])
        .ends_with(0)
        .says("lean no hire (by keywords)")
        .says("2k");
    let ran = place.run(&["interview", "--open", "cart-1"]).ends_with(0);
    ran.says("Verdict: lean no hire, 2.1")
        .says("keyword match, earlier version");
    assert!(
        place
            .read("interviews/cart-1/answers.jsonl")
            .starts_with(journal)
    );
}

#[test]
fn the_interviewer_answers_or_offers_topics() {
    let place = Place::new();
    let args = ["interview", "--phase", "requirements", "--scenario", "cart"];
    let ran = place.feed(
        &args,
        "How many users are there?\n\nWhat about the zebras?\n\n1\n",
    );
    let ran = ran
        .ends_with(0)
        .says("100 million")
        .says("Type a number to choose a topic");
    assert!(!ran.out.contains("anything else"), "{ran:#?}");
    let journal = place.read("interviews/cart-1/answers.jsonl");
    assert_eq!(journal.matches("\"told\"").count(), 4, "{journal}");
}

#[test]
fn partner_mode_prints_an_interviewer_sheet() {
    let place = Place::new();
    let list = place.run(&["interview", "--partner"]).ends_with(0);
    list.says("--partner --scenario cart");
    let sheet = place
        .run(&["interview", "--partner", "--scenario", "cart"])
        .ends_with(0);
    let sheet = sheet.says("0 to 5  Requirements").says("41 to 45  Wrap-up");
    assert!(
        sheet.out.lines().all(|line| line.chars().count() <= 80),
        "{sheet:#?}"
    );
    assert!(!place.record().exists(), "nobody was interviewed");
}

#[test]
fn every_partner_guide_fits_on_two_pages_and_the_stores_follows_the_worked_interview() {
    const PAGE_LINES: usize = 66;
    let place = Place::new();
    let guide = |id: &str| {
        place
            .run(&[
                "interview",
                "--partner",
                "--level",
                "staff",
                "--scenario",
                id,
            ])
            .ends_with(0)
    };
    for scenario in kvorum_course::interview::scenario::all() {
        let guide = guide(&scenario.id).says("Facts to share").says("[ ] 4 ");
        let lines = guide.out.lines().count();
        assert!(lines <= 2 * PAGE_LINES, "{}: {lines} lines", scenario.id);
    }
    guide("kv").says("? You run Raft across three zones, and I cut off");
    guide("kv.always-writable").says("? An isolated zone just accepted a write.");
}

#[test]
fn invalid_options_and_design_files_are_rejected() {
    let place = Place::new();
    place
        .run(&["interview", "--scenario", "chart"])
        .ends_with(2)
        .complains("no scenario 'chart'; use one of: kv");
    let design = place.write("bad.toml", "scenario = \"cart\"\nnodes = \"many\"\n");
    let design = design.to_str().unwrap();
    let ran = place.run(&["interview", "--phase", "failures", "--design", design]);
    ran.ends_with(2).complains("line 2");
    let design = place.write("cart.toml", DESIGN);
    let design = design.to_str().unwrap();
    let ran = place.run(&["interview", "--scenario", "locks", "--design", design]);
    ran.ends_with(2).complains("this design is for 'cart'");
    place.run(&["interview", "--minutes", "50"]).ends_with(2);
}

#[cfg(unix)]
#[test]
fn a_killed_interview_resumes_with_its_answers() {
    use command::pty::Typist;

    let place = Place::new();
    let args = ["interview", "--phase", "estimation", "--scenario", "cart"];
    let mut typist = Typist::start(place.command(&args), 80);
    typist.sees("Type each number");
    typist.sees(" > ");
    typist.types("7k writes at the peak, so 9 nodes.\r\r");
    typist.sees("Now enter your numbers");
    typist.sees(" > ");
    typist.types("/next\r");
    typist.sees("Which number determines");
    typist.sees(" > ");
    typist.types("/next\r");
    typist.sees("Key points");
    let (rows, overflowed) = typist.rows();
    assert!(!overflowed, "{rows:#?}");
    typist.signals("-KILL");
    drop(typist.ends());
    let mut typist = Typist::start(place.command(&args), 80);
    typist.sees("Resuming the interview");
    typist.sees("    7k writes at the peak, so 9 nodes.");
    typist.sees(" > ");
    typist.types("\u{3}");
    let (code, shown) = typist.ends();
    assert_eq!(code, Some(130), "{shown}");
    assert!(shown.contains("Everything is saved."), "{shown}");
}

#[cfg(unix)]
#[test]
fn a_command_at_the_design_prompt_does_not_submit_the_design() {
    use command::pty::Typist;

    let place = Place::new();
    let args = ["interview", "--phase", "failures", "--scenario", "cart"];
    let mut typist = Typist::start(place.command(&args), 80);
    typist.sees("The design is valid");
    for unknown in ["/oops\r", "x\r"] {
        typist.types(unknown);
        typist.sees("hasn't been submitted");
    }
    typist.types("/say How many users are there?\r");
    typist.sees("daily");
    typist.types("how much downtime is acceptable?\r");
    typist.sees("On availability");
    typist.types("/stop\r");
    let (code, shown) = typist.ends();
    assert_eq!(code, Some(0), "{shown}");
    assert!(shown.contains("Everything is saved."), "{shown}");
    let journal = place.read("interviews/cart-1/answers.jsonl");
    assert!(!journal.contains("\"designed\""), "{journal}");
}

#[test]
fn a_counterexample_explains_its_disks_and_its_failing_line() {
    let place = Place::new();
    let design = "scenario = 'cache'\nclaims = ['no get is refused']\narchitecture = 'primary'\n\
                  nodes = 6\nzones = 3\ndurability = 'memory'\n";
    let design = place.write("design.toml", design);
    let args = [
        "interview",
        "--phase",
        "failures",
        "--design",
        design.to_str().unwrap(),
    ];
    let ran = place
        .feed(&args, "/next\n/details\n/next\n")
        .ends_with(0)
        .says("FAILED");
    let after = |text: &str| {
        let mut lines = ran.out.lines().skip_while(|line| !line.contains(text));
        lines.nth(1).unwrap_or_default().trim()
    };
    assert!(
        after("# durability = \"memory\"").ends_with(" lie"),
        "{ran:#?}"
    );
    let result = after("      > ");
    assert!(
        result.starts_with("Expected ") && result.contains(", but got error"),
        "{ran:#?}"
    );
}

#[test]
fn a_later_run_keeps_the_counterexamples_of_an_earlier_one() {
    let place = Place::new();
    let design = "scenario = 'cache'\narchitecture = 'primary'\nnodes = 6\ndurability = 'memory'\n";
    let design = place.write("design.toml", design);
    let design = design.to_str().unwrap();
    let args = ["interview", "--phase", "failures", "--design", design];
    let ran = place.feed(&args, "\n".repeat(40));
    let (_, after_twist) = ran.out.split_once("Now a requirement changes").unwrap();
    assert!(after_twist.contains("fell-"), "{ran:#?}");
    assert_eq!(ran.out.matches("fell-1.").count(), 1, "{ran:#?}");
}

#[cfg(unix)]
#[test]
fn a_protocol_that_does_not_run_gets_no_diagram() {
    let place = Place::new();
    let args = ["interview", "--phase", "failures", "--scenario", "kv"];
    let mut typist = command::pty::Typist::start(place.command(&args), 80);
    typist.sees("The design is valid");
    let design = "scenario = 'kv'\narrows = ['users -> db']\nboxes.users = 'client'\n\
                  boxes.db = { parts = ['LSM tree', 'chain replication'], nodes = 60 }\n";
    place.write("interviews/kv-1/design.toml", design);
    typist.sees("leave out 'chain replication'");
    typist.types("d\r");
    typist.sees("can't draw this store");
    typist.types("/stop\r");
    let (_, shown) = typist.ends();
    assert!(!shown.contains("What an interviewer looks for"), "{shown}");
}

#[test]
fn self_assessment_says_who_said_what() {
    let place = Place::new();
    let args = ["interview", "--phase", "api", "--scenario", "cart"];
    let ran = place.feed(&args, "Two calls.\n\n/next\n").ends_with(0);
    assert!(
        ran.out.contains("Your answers\n  Interviewer: "),
        "{ran:#?}"
    );
    assert!(ran.out.contains("  You said:\n    Two calls."), "{ran:#?}");
}

#[cfg(unix)]
#[test]
fn a_design_file_that_is_saved_during_a_question_replaces_the_design() {
    let place = Place::new();
    let args = ["interview", "--phase", "high-level", "--scenario", "cart"];
    let mut typist = command::pty::Typist::start(place.command(&args), 80);
    typist.sees("The design is valid");
    // An earlier Enter would count as the second half of a double Enter.
    std::thread::sleep(std::time::Duration::from_secs(2));
    typist.types("\r");
    typist.sees("You haven't changed the file");
    typist.types("/next\r");
    typist.sees("Interviewer:");
    typist.sees(" > ");
    place.write("interviews/cart-1/design.toml", DESIGN);
    typist.types("/stop\r");
    typist.sees("use the new design");
    assert_eq!(typist.ends().0, Some(0));
    assert!(
        place
            .read("interviews/cart-1/answers.jsonl")
            .contains("nodes = 9")
    );
}

#[cfg(unix)]
#[test]
fn enter_sends_every_reply_and_never_reaches_the_next_prompt() {
    let place = Place::new();
    let args = ["interview", "--scenario", "cart"];
    let mut typist = command::pty::Typist::start(place.command(&args), 80);
    typist.sees("press Enter for 1.");
    typist.types("1\r");
    typist.sees("1 of 7");
    typist.sees(" > ");
    typist.types("/hnit\r");
    typist.sees("isn't a command here");
    // The second Enter is a habit, and must not start the timer for a spoken answer.
    typist.types("How many users are there?\r\r");
    let mut shown = typist.sees("daily");
    typist.types("Adds come first. \\\rI leave out payment.\r");
    shown += &typist.sees("Interviewer:");
    typist.types("/stop\r");
    shown += &typist.sees("Everything is saved.");
    assert!(!shown.contains("Speaking for"), "{shown}");
    let journal = place.read("interviews/cart-1/answers.jsonl");
    assert!(
        journal.contains(r"Adds come first.\nI leave out payment.") && !journal.contains("hnit"),
        "{journal}"
    );
}

#[cfg(unix)]
#[test]
fn the_design_prompt_checks_each_save_and_submits_the_latest() {
    let place = Place::new();
    let args = ["interview", "--phase", "failures", "--scenario", "cart"];
    let mut typist = command::pty::Typist::start(place.command(&args), 80);
    typist.sees("The design is valid");
    typist.sees(" > ");
    place.write(
        "interviews/cart-1/design.toml",
        "scenario = 'cart'\nnodes = 'many'\n",
    );
    typist.sees("line 2");
    typist.sees(" > ");
    place.write("interviews/cart-1/design.toml", DESIGN);
    typist.types("\r");
    typist.sees("Interviewer:");
    assert!(
        place
            .read("interviews/cart-1/answers.jsonl")
            .contains("nodes = 9")
    );
}

#[test]
fn practice_mode_is_the_default_and_its_points_can_be_ticked() {
    let said = "/tick 1\n/skip\n/tick 9\n/tick 1 3\n/end\n";
    let args = ["interview", "--minutes", "45", "--scenario", "kv"];
    let ran = Place::new().feed(&args, said).ends_with(0);
    ran.says("You haven't seen a strong answer yet.")
        .says("One strong answer")
        .says("type numbers from 1 to 3")
        .says("You didn't tick these points");
    let ran = Place::new().feed(&[&args[..], &["--no-practice"]].concat(), said);
    assert!(!ran.ends_with(0).out.contains("One strong answer"));
    Place::new()
        .run(&["interview", "--phase", "api", "--no-practice"])
        .ends_with(2);
}

//! Compares the scenes' frames with the engine. The checker plays each script again, and reads the nodes and their
//! statistics. It uses none of the engine's facts. `tests/browser/scene-runs.test.js` checks that the frames are readable.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

use std::collections::{BTreeMap, BTreeSet};

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::base::shrink::shrink_list;
use kvorum::blocking::internal::storage_usage;
use kvorum::blocking::{Cluster, sample_keys};
use kvorum::script::{RunOptions, Session};
use kvorum_allocator as _;
use kvorum_challenges::{ChallengeProgress, ClaimVerdict, course_stages};
use kvorum_design_check::{
    SceneFrame, SceneLens, ScenePlay, SceneRun, SceneStep, ScriptStep, StoreStory, ValueAge,
};
use kvorum_quiz::MemoryStudyStore;
use kvorum_quiz::challenges::StoreBranch::{Cache, Leader, Leaderless};

fn scene_of(result: &StoreStory) -> SceneRun {
    let mut run = serde_json::to_value(result).unwrap();
    run["has_letters"] = true.into();
    serde_json::from_value(run).unwrap()
}

fn play(run: &SceneRun) -> ScenePlay {
    run.play(&RunOptions::default().stop).unwrap()
}

fn expect<T: PartialEq + std::fmt::Debug>(what: &str, drawn: &T, real: &T) -> Result<(), String> {
    match drawn == real {
        true => Ok(()),
        false => Err(format!("{what}: drawn {drawn:?}, but really {real:?}")),
    }
}

fn check_frame(frame: &SceneFrame, cluster: &Cluster, key: &str) -> Result<(), String> {
    let owners = cluster.owners(key.as_bytes());
    for it in &frame.nodes {
        let node = NodeId(it.node);
        expect("down", &it.is_down, &!cluster.is_up(node))?;
        expect("replica", &it.is_replica, &owners.contains(&node))?;
        if !it.is_replica || it.is_down {
            continue;
        }
        let live = it.values.iter().filter(|it| it.age != ValueAge::Expired);
        let drawn = BTreeSet::from_iter(live.filter_map(|it| it.text.clone()));
        let stored = cluster.peek(node, key.as_bytes()).unwrap().into_iter();
        let stored = Vec::from_iter(stored.map(|it| String::from_utf8_lossy(&it).into_owned()));
        let stored = match frame.is_merged && !stored.is_empty() {
            true => BTreeSet::from([stored.join(",")]),
            false => BTreeSet::from_iter(stored),
        };
        expect(&format!("the values of {node}"), &drawn, &stored)?;
    }
    if let Some(ring) = &frame.ring {
        // Where each key has one replica and no ring places it, a card's dots stand for its share.
        if ring.tokens.is_empty() && ring.keys.iter().all(|it| it.owners.len() == 1) {
            for share in &ring.shares {
                let dots = ring.keys.iter().filter(|it| it.owners == [share.node]);
                let error = dots.count() as f64 - share.fraction * ring.keys.len() as f64;
                expect("dots follow the share", &(error.abs() <= 1.0), &true)?;
            }
        }
        let last = ring.keys.iter().map(|it| it.number).max().unwrap();
        let keys = Vec::from_iter(sample_keys(last as u64 + 1));
        for drawn in &ring.keys {
            let real = cluster.owners(&keys[drawn.number]);
            let real = BTreeSet::from_iter(real.iter().map(|it| it.0));
            expect("owners", &BTreeSet::from_iter(drawn.owners.clone()), &real)?;
        }
    }
    let inside = frame.inside.as_ref();
    if let Some((inside, Ok(usage))) =
        inside.map(|it| (it, storage_usage(cluster, NodeId(it.node))))
    {
        expect("files", &(inside.files.len() as u64), &usage.sstables)?;
        for it in &inside.recency {
            let stored = cluster
                .peek(NodeId(inside.node), it.key.as_bytes())
                .unwrap();
            expect(
                &format!("{} is evicted", it.key),
                &it.is_evicted,
                &stored.is_empty(),
            )?;
        }
    }
    Ok(())
}

/// Checks that a caption about a request names the node that the picture sends it to.
fn check_caption(step: &SceneStep, names: &[String]) -> Result<(), String> {
    let request = step.frame.requests.iter().rfind(|it| it.is_new);
    let told = step
        .caption
        .split(" through ")
        .nth(1)
        .and_then(|it| it.split([',', '.', ' ']).next());
    match request
        .zip(told)
        .filter(|it| names.iter().any(|name| name == it.1))
    {
        Some((request, told)) => {
            expect(&step.caption, &&names[request.via as usize - 1][..], &told)
        }
        None => Ok(()),
    }
}

fn check_run(run: &SceneRun, play: &ScenePlay) -> Result<(), String> {
    let quorum_name = play
        .names
        .iter()
        .find(|it| ["N", "R", "W"].contains(&it.as_str()));
    expect("a node named like a quorum", &quorum_name, &None)?;
    let mut session = Session::new(&RunOptions::default());
    let mut lines = (1..).zip(run.script.lines()).peekable();
    for (at, step) in play.steps.iter().enumerate() {
        let end = run.steps.get(at + 1).map_or(usize::MAX, |it| it.first_line);
        let inside = step.frame.inside.as_ref();
        let searches = |session: &Session| {
            let usage = storage_usage(session.cluster()?, NodeId(inside?.node));
            Some(usage.ok()?.sstables_searched)
        };
        let mut searched = None;
        while let Some((number, line)) = lines.next_if(|it| it.0 < end) {
            let before = searches(&session);
            session.execute("scene.kv", number, line).unwrap();
            if line.starts_with("get ") {
                searched = searches(&session)
                    .zip(before)
                    .map(|(after, before)| after - before);
            }
        }
        check_caption(step, &play.names)?;
        let located = |fault| format!("step {}: {fault}", at + 1);
        check_frame(&step.frame, session.cluster().unwrap(), &play.key).map_err(located)?;
        if let Some((inside, real)) = inside.filter(|it| it.sought.is_some()).zip(searched) {
            let drawn = inside.files.iter().filter(|it| it.is_searched()).count();
            expect("searched files", &(drawn as u64), &real).map_err(located)?;
        }
    }
    Ok(())
}

fn claims(play: &ScenePlay) -> BTreeSet<String> {
    play.steps
        .iter()
        .filter_map(|it| it.claim.clone())
        .collect()
}

#[test]
fn every_answer_and_mistake_draws_what_the_nodes_have_and_an_answer_says_what_changed() {
    let stages = [Leaderless, Leader, Cache]
        .map(|it| course_stages(it, ""))
        .concat();
    let stages = BTreeMap::from_iter(stages.into_iter().map(|it| (&it.id, it)));
    let progress = ChallengeProgress::load(&MemoryStudyStore::default(), 0).unwrap();
    let mut faults = Vec::new();
    for (id, stage) in &stages {
        let challenge = progress.challenge(id, 0).unwrap();
        let opening = challenge.judge_without_search(&challenge.opening().text);
        let failure = &opening.goals[0];
        let failing = scene_of(failure.result.story.as_ref().unwrap());
        let before = play(&failing);
        faults.extend(
            check_run(&failing, &before)
                .err()
                .map(|it| format!("{id}: {it}")),
        );
        for (at, (words, _)) in stage.answers.iter().chain(&stage.mistakes).enumerate() {
            let text = challenge
                .reply(&challenge.opening().text, words, None)
                .edit
                .text;
            let goals = challenge.judge_without_search(&text).goals;
            let Some(result) = goals
                .into_iter()
                .find(|it| it.id == failure.id)
                .and_then(|it| it.result.story)
            else {
                continue;
            };
            let run = scene_of(&result);
            let after = play(&run);
            faults.extend(
                check_run(&run, &after)
                    .err()
                    .map(|it| format!("{id}, {words}: {it}")),
            );
            if at == 0
                && (&after.key, &result.id)
                    != (&before.key, &failure.result.story.as_ref().unwrap().id)
            {
                faults.push(format!(
                    "{id}, {words}: the fix doesn't replay the failure's moves"
                ));
            }
            let has_news = !claims(&after).is_subset(&claims(&before));
            if at == 0 && !(result.status == ClaimVerdict::Holds && has_news) {
                faults.push(format!(
                    "{id}, {words}: nothing says what changed in {:?}",
                    claims(&after)
                ));
            }
        }
    }
    assert_eq!((stages.len(), faults), (26, Vec::new()));
}

#[test]
fn a_frame_that_misplaces_a_value_is_caught() {
    let run = run_of("cluster", SceneLens::Count, &["put cart milk".to_owned()]);
    let mut played = play(&run);
    assert_eq!(check_run(&run, &played), Ok(()));
    let nodes = played.steps[0].frame.nodes.iter_mut();
    nodes.flat_map(|it| &mut it.values).next().unwrap().text = Some("eggs".to_owned());
    assert!(check_run(&run, &played).is_err());
}

/// Makes a step of each line.
fn run_of(cluster: &str, lens: SceneLens, lines: &[String]) -> SceneRun {
    let step = |first_line| ScriptStep {
        first_line,
        ..ScriptStep::default()
    };
    SceneRun {
        script: format!("{cluster}\nrun 2s\n{}\n", lines.join("\n")),
        key: Some("cart".to_owned()),
        lens: Some(lens),
        steps: (3..3 + lines.len()).map(step).collect(),
        inside_node: None,
        has_letters: false,
    }
}

fn random_lines(rng: &mut Rng) -> Vec<String> {
    let line = |at| {
        let node = 1 + rng.below(5);
        match rng.below(12) {
            0..=2 => format!("put cart v{at} via n{node}"),
            3 | 4 => format!("get cart via n{node}"),
            5 => format!("delete cart via n{node}"),
            6 => format!("kill n{node}"),
            7 => format!("restart n{node}"),
            8 => format!("isolate n{node}"),
            9 => "heal".to_owned(),
            10 => "load 60 keys=100 size=100".to_owned(),
            _ => "run 12s".to_owned(),
        }
    };
    (0..12).map(line).collect()
}

/// `EXHAUSTIVE=1` plays 100 runs instead of 25, and `SEED` replays one.
#[test]
fn a_random_run_draws_what_the_nodes_have() {
    use SceneLens::{Count, Inside, Ring, Trees};
    let seeds = match std::env::var("SEED") {
        Ok(seed) => seed.parse().map(|it: u64| it..=it).unwrap(),
        Err(_) => 1..=std::env::var_os("EXHAUSTIVE").map_or(25, |_| 100),
    };
    for seed in seeds {
        let mut rng = Rng::from_seed(seed);
        let store = [
            "conflict=lww",
            "conflict=siblings",
            "mode=raft",
            "mode=primary",
        ][rng.below(4) as usize];
        let cluster = format!("cluster nodes=5 memtable=4KiB {store} seed={seed}");
        let lens = [Count, Inside, Ring, Trees][rng.below(4) as usize];
        let check = |lines: &[String]| {
            let run = run_of(&cluster, lens, lines);
            // A move can be impossible, such as restarting a node that runs.
            run.play(&RunOptions::default().stop)
                .ok()
                .map(|it| check_run(&run, &it))
        };
        let mut lines = Vec::new();
        for line in random_lines(&mut rng) {
            lines.push(line);
            match check(&lines) {
                None => drop(lines.pop()),
                Some(Ok(())) => {}
                Some(Err(_)) => {
                    let lines = shrink_list(lines, 0, 200, |it| {
                        Ok::<_, ()>(matches!(check(it), Some(Err(_))))
                    })
                    .unwrap();
                    panic!(
                        "SEED={seed}: {:?}\n{cluster}\n{}",
                        check(&lines),
                        lines.join("\n")
                    );
                }
            }
        }
    }
}

#[test]
fn a_caption_lists_its_letters_in_order() {
    let mut run = run_of(
        "cluster nodes=3",
        SceneLens::Count,
        &["put cart milk".to_owned()],
    );
    run.has_letters = true;
    run.steps[0].caption = "n3, n1 and n2 have it, and so do n2, n3 and n1.".to_owned();
    let caption = &play(&run).steps[0].caption;
    assert_eq!(caption, "A, B and C have it, and so do A, B and C.");
}

//! The laws of a puzzle's captions and scenes. The checker plays each script again, and compares them with the nodes' disks
//! and the cluster's settings. It uses neither the engine's facts nor the narrator.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

use kvorum_lessons as _;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::base::shrink::shrink_list;
use kvorum::blocking::{Cluster, ClusterConfig, Conflict, owners_needed};
use kvorum::node::{Hints, Purge, Quorum, ReadRepair, ReplicationMode, full_key};
use kvorum::script::{RunOptions, Session};
use kvorum::sim::DetectorKind;
use kvorum_allocator as _;
use kvorum_challenges::{PuzzleRequest, PuzzleStatus, PuzzleView, puzzles};
use kvorum_design_check::{EntryState, ExperimentRun, HintState, SceneFrame, SceneValue};
use regex::Regex;

fn play(id: &str, moves: &[String]) -> PuzzleView {
    let request = PuzzleRequest {
        id: id.to_owned(),
        moves: moves.to_vec(),
        ..PuzzleRequest::default()
    };
    request.play().unwrap()
}

/// Returns the groups of each match. In a pattern, `NODES` is a list of nodes, and `HELD` is what a node can have.
macro_rules! find {
    ($pattern:literal, $text:expr) => {{
        static PATTERN: LazyLock<Regex> = LazyLock::new(|| {
            let word = "(?:milk|eggs|tea|rice|jam|soup|figs|oats|salt|nothing|a tombstone)";
            let list = |item: &str| format!("({item}(?:, {item})*(?: and {item})?)");
            Regex::new(
                &$pattern
                    .replace("NODES", &list(r"\b[ABCXYZ]\b"))
                    .replace("HELD", &list(word)),
            )
            .unwrap()
        });
        PATTERN.captures_iter($text).map(|found| {
            Vec::from_iter(
                found
                    .iter()
                    .skip(1)
                    .map(|it| it.map_or("", |it| it.as_str())),
            )
        })
    }};
}

fn items(list: &str) -> BTreeSet<String> {
    list.replace(" and ", ", ")
        .split(", ")
        .map(str::to_owned)
        .collect()
}

/// The nodes at one moment, by name.
#[derive(Clone, Debug, Default)]
struct Snapshot {
    held: BTreeMap<String, BTreeSet<String>>,
    down: BTreeSet<String>,
    /// The number of hints of each running holder for each target.
    hints: BTreeMap<(String, String), u64>,
    leader: Option<String>,
    /// The entries of each replica's log.
    logs: BTreeMap<String, String>,
}

impl Snapshot {
    fn take(cluster: &Cluster, names: &[String]) -> Self {
        let name = |node: NodeId| names[node.0 as usize - 1].clone();
        let held = cluster.owners(b"cart").into_iter().map(|node| {
            let values = cluster.peek(node, b"cart").unwrap().into_iter();
            let mut held =
                BTreeSet::from_iter(values.map(|it| String::from_utf8(it.to_vec()).unwrap()));
            let has_cell = cluster
                .world()
                .cell(node, &full_key(0, b"cart"))
                .is_ok_and(|it| !it.is_empty());
            if held.is_empty() {
                held.insert(if has_cell { "a tombstone" } else { "nothing" }.to_owned());
            }
            (name(node), held)
        });
        let hints = cluster.hints().into_iter();
        let replicas = cluster
            .partition_of(b"cart")
            .into_iter()
            .flat_map(|it| it.replicas);
        Self {
            logs: replicas
                .map(|it| {
                    (
                        name(it.node),
                        it.log.into_iter().map(|entry| entry.text).collect(),
                    )
                })
                .collect(),
            held: held.collect(),
            down: cluster
                .nodes()
                .into_iter()
                .filter(|it| !cluster.is_up(*it))
                .map(name)
                .collect(),
            hints: hints
                .map(|(holder, target, count)| ((name(holder), name(target)), count))
                .collect(),
            leader: cluster
                .partition_of(b"cart")
                .ok()
                .and_then(|it| it.leader)
                .map(name),
        }
    }
}

/// One move, with everything that the laws compare its caption with.
#[derive(Clone)]
struct Observed {
    caption: String,
    /// The captions up to and including this one.
    told: String,
    config: ClusterConfig,
    before: Snapshot,
    after: Snapshot,
    is_cut: bool,
    scene: SceneFrame,
    names: Vec<String>,
    reply: Option<String>,
}

fn observe(run: &ExperimentRun, names: &[String]) -> Vec<Observed> {
    let (mut session, mut lines) = (
        Session::new(&RunOptions::default()),
        (1..).zip(run.script.lines()).peekable(),
    );
    let mut is_cut = false;
    let mut play_through = |last: usize| {
        while let Some((number, line)) = lines.next_if(|it| it.0 <= last) {
            session.execute("puzzle.kv", number, line).unwrap();
            is_cut = line != "heal"
                && (is_cut || line.starts_with("isolate") || line.starts_with("partition"));
        }
        let cluster = session.cluster().unwrap();
        (
            Snapshot::take(cluster, names),
            cluster.config().clone(),
            is_cut,
        )
    };
    let mut told = String::new();
    let moves = run.moves.iter().map(|played| {
        let (before, ..) = play_through(played.first_line - 1);
        let (after, config, is_cut) = play_through(played.last_line);
        told += &format!(" {}", played.caption);
        Observed {
            caption: played.caption.clone(),
            told: told.clone(),
            config,
            before,
            after,
            is_cut,
            scene: played.scene.clone(),
            names: names.to_vec(),
            reply: played.reply.clone(),
        }
    });
    moves.collect()
}

fn require(is_true: bool, law: &'static str) -> Result<(), &'static str> {
    is_true.then_some(()).ok_or(law)
}

impl Observed {
    /// Applies the sentences to the state before the move, which must give the state after it.
    fn check_values(&self) -> Result<(), &'static str> {
        const HELD: &str = "named nodes hold the named value";
        let (mut said, after) = (self.before.held.clone(), &self.after.held);
        let written = find!("(?:acknowledges|stored|logged) HELD", &self.caption)
            .next()
            .map(|it| it[0].to_owned());
        let is_in_log = |node: &str| {
            let log = self.after.logs.get(node);
            log.is_some_and(|it| it.contains(written.as_deref().unwrap_or("delete")))
        };
        for sentence in self.caption.split(". ") {
            for it in find!("(fallback nodes? )?NODES(?:, which)? had HELD", sentence)
                .filter(|it| it[0].is_empty())
            {
                // A refill or a hint can arrive while the read is on its way.
                let had = |node: &String| {
                    self.before.held[node] == items(it[2]) || after[node] == items(it[2])
                };
                require(items(it[1]).iter().all(had), HELD)?;
            }
            for it in find!(
                "NODES(?:,| is running again, and)? (?:still )?(?:has|have) HELD( in the log)?",
                sentence
            )
            .filter(|it| it[2].is_empty())
            {
                let has = |node: &String| {
                    after[node] == items(it[1])
                        || after[node].is_superset(&items(it[1])) && !sentence.contains("still")
                };
                require(items(it[0]).iter().all(has), HELD)?;
            }
            for it in find!("(.)'s log keeps HELD", sentence) {
                require(self.before.held[it[0]] == items(it[1]), HELD)?;
                said.insert(it[0].to_owned(), after[it[0]].clone());
            }
            let replicas = |list: &str| {
                Vec::from_iter(items(list).into_iter().filter(|it| after.contains_key(it)))
            };
            let stored = find!(
                "^(?:Only |The primary, )?NODES(?: and the fallback[^,]*)?(?: confirmed it| logged | ha(?:s|ve) it too| stored|, doesn't wait)",
                sentence
            );
            for node in stored.flat_map(|it| replicas(it[0])) {
                let has_write = match &written {
                    Some(value) => after[&node].contains(value),
                    None => after[&node].contains("a tombstone"),
                };
                let is_overruled = self.caption.contains("timestamp is higher")
                    || self.caption.contains("discard");
                require(has_write || is_overruled || is_in_log(&node), HELD)?;
                if has_write || is_overruled {
                    said.insert(node.clone(), after[&node].clone());
                }
            }
            let moved = find!(
                "(?:delivers|sends|copies|streams|brings) HELD(?: from .)? to NODES",
                sentence
            )
            .map(|it| (it[1], it[0]));
            let changed = find!(
                "NODES(?:, which| [a-z][^.]*, and)? now ha(?:s|ve) HELD",
                sentence
            )
            .map(|it| (it[0], it[1]));
            let emptied = find!("^NODES (?:purges? |loses? .* with the disk)", sentence)
                .map(|it| (it[0], "nothing"));
            for (nodes, held) in moved.chain(changed).chain(emptied) {
                said.extend(items(nodes).into_iter().map(|node| (node, items(held))));
            }
        }
        require(
            said == *after,
            "every change has a cause, and its result is right",
        )
    }

    fn check_mechanisms(&self) -> Result<(), &'static str> {
        let (config, caption) = (&self.config, self.caption.to_lowercase());
        let (mode, is_leaderless) = (config.leaders.mode, !config.leaders.mode.has_leaders());
        let words = [
            (
                "read repair",
                is_leaderless && config.readrepair != ReadRepair::Off,
            ),
            ("hint", is_leaderless && config.hints == Hints::On),
            ("anti-entropy", is_leaderless && !config.repair.is_zero()),
            ("fallback", config.quorum == Quorum::Sloppy),
            ("gossip", config.detector != DetectorKind::Off),
            ("grace period", config.purge == Purge::Grace),
            (
                "timestamp",
                is_leaderless && matches!(config.conflict, Conflict::Lww | Conflict::LwwWall),
            ),
            (
                "sibling",
                is_leaderless && config.conflict == Conflict::Siblings,
            ),
            ("raft", mode == ReplicationMode::Raft),
            ("leader", mode == ReplicationMode::Raft),
            ("primary", mode == ReplicationMode::Primary),
            ("doesn't wait", config.leaders.wait == 0),
            ("confirm", is_leaderless || config.leaders.wait > 0),
        ];
        require(
            words
                .iter()
                .all(|(word, is_on)| *is_on || !caption.contains(word)),
            "named mechanisms are on",
        )
    }

    fn check_reasons(&self) -> Result<(), &'static str> {
        const TRUE: &str = "reasons and pairings are true";
        let caption = &self.caption;
        let has_fault = self.is_cut || 2 * self.after.down.len() >= self.names.len();
        require(has_fault || !caption.contains("reach a majority"), TRUE)?;
        let is_write = self.reply.as_deref() == Some("ok");
        require(!is_write || !caption.contains("The read returns"), TRUE)?;
        for it in find!(
            "NODES (?:is|are|still ha[a-z ,]*, because (?:it is|they are)) (down|unreachable)",
            caption
        ) {
            let is_true = |node: &String| {
                if it[1] == "down" {
                    self.after.down.contains(node)
                } else {
                    self.is_cut
                }
            };
            require(items(it[0]).iter().all(is_true), TRUE)?;
        }
        for sentence in caption.split(". ") {
            for it in find!(r"(meets?|and) ([RW]) (?:=|is) (\d)", sentence) {
                let (needed, count) = (
                    it[2].parse::<usize>().unwrap(),
                    find!(r"\b([ABCXYZ])\b", sentence).count(),
                );
                let level = if it[1] == "R" {
                    self.config.read
                } else {
                    self.config.write
                };
                require(
                    owners_needed(level, self.config.replication) == needed
                        && (count >= needed) == (it[0] != "and"),
                    TRUE,
                )?;
            }
        }
        for it in find!(r"(.) keeps a hint for (.)", caption) {
            let is_gone = [
                format!("from {} to", it[0]),
                format!("{}'s hint for {} expires", it[0], it[1]),
                format!("{} delivers its hint", it[0]),
            ];
            let is_stored = self
                .after
                .hints
                .contains_key(&(it[0].to_owned(), it[1].to_owned()));
            require(
                is_stored || is_gone.iter().any(|it| caption.contains(it)),
                TRUE,
            )?;
        }
        if let Some(it) = find!(r"(.) is now the (?:leader|primary)", caption).last() {
            require(
                self.after.leader.as_deref() == Some(it[0]) || caption.contains("steps down"),
                TRUE,
            )?;
        }
        Ok(())
    }

    fn check_hints(&self) -> Result<(), &'static str> {
        let pairs = self.before.hints.keys().chain(self.after.hints.keys());
        let is_running =
            |node: &String| !self.before.down.contains(node) && !self.after.down.contains(node);
        let mut mentions = pairs
            .filter(|it| is_running(&it.0))
            .map(|pair @ (holder, target)| {
                let gone = [
                    format!("{holder}'s hint for {target} expires"),
                    format!("{holder} delivers its hint to {target}"),
                    format!("{holder} loses its hint for {target}"),
                ];
                let mut deliveries = find!(
                    "Hinted handoff delivers [^.]* from (.) to NODES",
                    &self.told
                );
                match self.after.hints.get(pair).cmp(&self.before.hints.get(pair)) {
                    std::cmp::Ordering::Greater => self
                        .caption
                        .contains(&format!("{holder} keeps a hint for {target}")),
                    std::cmp::Ordering::Less => {
                        gone.iter().any(|it| self.told.contains(it))
                            || deliveries.any(|it| it[0] == holder && it[1].contains(target))
                    }
                    std::cmp::Ordering::Equal => true,
                }
            });
        require(mentions.all(|it| it), "hint changes are mentioned")
    }

    fn check_scene(&self) -> Result<(), &'static str> {
        const DRAWN: &str = "the scene draws what the nodes have";
        let name = |node: u32| self.names[node as usize - 1].clone();
        let texts = |values: &[SceneValue]| {
            BTreeSet::from_iter(values.iter().map(|it| match (&it.text, it.is_tombstone) {
                (Some(text), _) => text.clone(),
                (None, true) => "a tombstone".to_owned(),
                (None, false) => "nothing".to_owned(),
            }))
        };
        for node in &self.scene.nodes {
            let own = name(node.node);
            let held = self.after.held.get(&own).cloned().unwrap_or_default();
            require(texts(&node.values) == held, DRAWN)?;
            require(node.is_down == self.after.down.contains(&own), DRAWN)?;
            let leads = node.role.is_some() && !node.is_replaced;
            require(!leads || self.after.leader.as_ref() == Some(&own), DRAWN)?;
            if node.is_down {
                continue;
            }
            let count = |target: &String, states: &[HintState]| {
                let hints = node.hints.iter().filter(|it| name(it.target) == *target);
                hints.filter(|it| states.contains(&it.state)).count() as u64
            };
            for target in &self.names {
                let stored = self.after.hints.get(&(own.clone(), target.clone()));
                let drawn = count(target, &[HintState::Held])
                    ..=count(target, &[HintState::Held, HintState::Expired]);
                require(drawn.contains(stored.unwrap_or(&0)), DRAWN)?;
            }
            for entry in node.log.iter().filter(|it| it.state == EntryState::Logged) {
                let text = entry.text.as_deref().unwrap_or("delete");
                require(self.after.logs[&own].contains(text), DRAWN)?;
            }
        }
        let request = self.scene.requests.last().filter(|it| it.is_new);
        require(request.is_some() == self.reply.is_some(), DRAWN)?;
        if let Some((read, reply)) = request.filter(|it| !it.is_write).zip(self.reply.as_ref()) {
            require(
                read.values.is_empty() || texts(&read.values) == items(reply),
                DRAWN,
            )?;
        }
        let sides = BTreeSet::from_iter(self.scene.nodes.iter().map(|it| it.side));
        require((sides.len() > 1) == self.is_cut, DRAWN)
    }

    fn check(&self) -> Result<(), &'static str> {
        require(!self.caption.is_empty(), "every move has a caption")
            .and(self.check_values())
            .and(self.check_scene())
            .and(self.check_mechanisms())
            .and(self.check_reasons())
            .and(self.check_hints())
    }
}

/// Returns whether healing, cutting some replicas off and then reading can win.
fn can_win_with_a_read(id: &str, moves: &[String]) -> bool {
    let preparations = ["heal", "cut A", "cut B", "cut C"];
    let mut routes = (0..16).flat_map(|set| ["get A", "get B", "get C"].map(|get| (set, get)));
    routes.any(|(set, get)| {
        let chosen = (0..4)
            .filter(|bit| set >> bit & 1 == 1)
            .map(|bit| preparations[bit]);
        let route = Vec::from_iter(
            moves
                .iter()
                .cloned()
                .chain(chosen.chain([get]).map(str::to_owned)),
        );
        play(id, &route).status == PuzzleStatus::Won
    })
}

/// Checks the captions of a game, and those of its replay with the fix.
fn check_game(id: &str, moves: &[String]) -> Result<(), String> {
    let view = play(id, moves);
    let fixed = view.fix.as_ref().map(|it| &it.played);
    for played in [&view.played].into_iter().chain(fixed) {
        for it in observe(&played.run, &played.node_names) {
            it.check()
                .map_err(|law| format!("{law}: {}\n{:?}\n{:?}", it.caption, it.before, it.after))?;
        }
    }
    for (count, played) in (1..).zip(&view.played.run.moves) {
        let gives_advice = find!(r"(Now|Try|Waiting)\b", &played.caption)
            .next()
            .is_some();
        if gives_advice && !can_win_with_a_read(id, &view.moves[..count]) {
            return Err(format!("advice works: {}", played.caption));
        }
    }
    Ok(())
}

fn moves(list: &str) -> Vec<String> {
    list.split(", ").map(str::to_owned).collect()
}

/// `EXHAUSTIVE=1` plays more than 2,000 games, and `SEED` chooses other ones.
#[test]
fn the_captions_of_random_games_obey_the_laws() {
    let seed = std::env::var("SEED").map_or(1, |it| it.parse().unwrap());
    let games = std::env::var_os("EXHAUSTIVE").map_or(8, |_| 150);
    let mut rng = Rng::from_seed(seed);
    for puzzle in puzzles().iter().filter(|it| !it.is_pointing()) {
        for game in 0..games {
            // Most random games never get into trouble, so half of them start like the solution.
            let start = puzzle.solution_moves().take(rng.index(5) * (game % 2));
            let mut view = play(&puzzle.id, &Vec::from_iter(start.map(str::to_owned)));
            while view.status == PuzzleStatus::Open && view.moves.len() < view.moves_max {
                let kinds = Vec::from_iter(view.offers.iter().filter(|it| !it.possible.is_empty()));
                let possible = &kinds[rng.index(kinds.len())].possible;
                view.moves.push(possible[rng.index(possible.len())].clone());
                view = play(&puzzle.id, &view.moves);
            }
            if check_game(&puzzle.id, &view.moves).is_err() {
                let fails = |fewer: &[String]| Ok::<_, ()>(check_game(&puzzle.id, fewer).is_err());
                let shortest = shrink_list(view.moves, 0, 100, fails).unwrap();
                let problem = check_game(&puzzle.id, &shortest).unwrap_err();
                panic!(
                    "SEED={seed}, {}: {}\n{problem}",
                    puzzle.id,
                    shortest.join(", ")
                );
            }
        }
    }
}

#[test]
fn the_captions_of_each_solution_and_pointing_question_obey_the_laws() {
    for puzzle in puzzles().iter().filter(|it| !it.is_pointing()) {
        let solution = Vec::from_iter(puzzle.solution_moves().map(str::to_owned));
        assert_eq!(check_game(&puzzle.id, &solution), Ok(()), "{}", puzzle.id);
    }
    for puzzle in puzzles().iter().filter(|it| it.is_pointing()) {
        for node in ["A", "B", "C", "X", "Y", "Z"] {
            let picked = Some(vec![node.to_owned()]);
            let request = PuzzleRequest {
                id: puzzle.id.clone(),
                picked,
                ..PuzzleRequest::default()
            };
            let played = request.play().unwrap().played;
            for it in observe(&played.run, &played.node_names) {
                assert_eq!(it.check(), Ok(()), "{}: {}", puzzle.id, it.caption);
            }
        }
    }
}

#[test]
fn sequences_that_once_got_false_captions_now_get_the_cause() {
    for (id, list, cause) in [
        (
            "one-copy",
            "put A, wipe A, get A",
            "The refill of an empty disk streams eggs",
        ),
        (
            "async",
            "cut A, wait, put A",
            "because it hasn't heard from a majority",
        ),
        (
            "async",
            "cut A, put A, wait, heal, get A",
            "hasn't heard from a majority of the nodes recently",
        ),
        (
            "siblings",
            "cut A, edit B, heal, edit A, get A",
            "The store acknowledges tea",
        ),
        (
            "hint-lost",
            "crash C, put A, crash A, restart C, day, restart A",
            "A hadn't stored a hint for C",
        ),
        (
            "backwards",
            "cut C, put A, heal, get C",
            "too many replicas",
        ),
        (
            "zombie",
            "crash C, delete A, restart C, day",
            "Hinted handoff delivers a tombstone from A to C",
        ),
        (
            "sloppy",
            "zone A, wait, put A",
            "Through gossip, A and X mark B, C, Y and Z as dead",
        ),
        (
            "empty-primary",
            "crash A, wait, restart A, get A",
            "the cart isn't lost",
        ),
    ] {
        assert_eq!(check_game(id, &moves(list)), Ok(()), "{id}");
        let view = play(id, &moves(list));
        let told = String::from_iter(
            view.played
                .run
                .moves
                .iter()
                .map(|it| format!("{} ", it.caption)),
        );
        assert!(
            view.status == PuzzleStatus::Open && told.contains(cause),
            "{id}: {told}"
        );
    }
}

#[test]
fn the_checker_rejects_false_sentences() {
    for (id, list, (true_words, false_words), law) in [
        (
            "one-copy",
            "put A, wipe A, wait",
            ("The refill of an empty disk streams", "Read repair sends"),
            "named mechanisms",
        ),
        (
            "stale",
            "cut A, put B, get A",
            ("A had milk", "A and B had milk"),
            "named nodes",
        ),
        (
            "sloppy",
            "zone A, wait, put A",
            ("X keeps a hint for B", "X keeps a hint for C"),
            "reasons and pairings",
        ),
        (
            "hint-lost",
            "crash C, put A, restart C, day",
            ("Hinted handoff delivers eggs", "Nobody tells"),
            "every change",
        ),
        (
            "stale",
            "cut A, put B",
            ("because it is unreachable", "because it is down"),
            "reasons and pairings",
        ),
    ] {
        let played = play(id, &moves(list)).played;
        let mut observed = observe(&played.run, &played.node_names).into_iter();
        let mut falsified = observed
            .find(|it| it.caption.contains(true_words))
            .unwrap_or_else(|| panic!("{id}: {true_words}"));
        assert_eq!(falsified.check(), Ok(()), "{}", falsified.caption);
        falsified.caption = falsified.caption.replace(true_words, false_words);
        assert!(
            falsified.check().is_err_and(|it| it.starts_with(law)),
            "{}",
            falsified.caption
        );
    }
}

#[test]
fn a_scene_that_misplaces_a_value_breaks_its_law() {
    let played = play("stale", &moves("cut A, put B")).played;
    let mut last = observe(&played.run, &played.node_names).pop().unwrap();
    assert_eq!(last.check_scene(), Ok(()));
    let mut values = last.scene.nodes.iter_mut().flat_map(|it| &mut it.values);
    values.next().unwrap().text = Some("tea".to_owned());
    assert!(last.check_scene().is_err());
}

//! Every option of every request takes effect or is rejected, in every mode and kind of table.
//! `tests/conformance/options.tsv` describes the scenarios, which the Python and Java tests share.

use core::time::Duration;
use std::collections::BTreeSet;

use kvorum::blocking::{Cluster, Conflict, Context, GetOptions, PutOptions, owners_needed};
use kvorum::crdt::Change;
use kvorum::node::{Edit, Level, ReplicationMode};
use kvorum::script::{RunOptions, Session, VERBS, override_mode, replay, run};
use kvorum::{Code, NodeId, Result};

const SCENARIOS: &str = include_str!("../../../tests/conformance/options.tsv");
const TABLES: &str = include_str!("../../../tests/conformance/tables.tsv");

type Row = [&'static str; 4];

fn rows(file: &'static str) -> impl Iterator<Item = Row> {
    let lines = file.lines().filter(|line| !line.starts_with('#'));
    lines.map(|line| line.split('\t').collect::<Vec<_>>().try_into().unwrap())
}

#[rustfmt::skip]
const LINES: &[&str] = &[
    "put k 2", "put k 2 if=any", "get k", "delete k", "delete k if=any", "cas k 1 2", "incr k", "add k 2", "remove k 1",
    "set k 2", "set k 1:2", "unset k 1", "scan", "mget k", "mput k 2", "mput k 2 if=any", "lease acquire l ann ttl=9s",
];

type Call = fn(&mut Cluster, &PutOptions) -> Result<()>;

#[rustfmt::skip]
const WRITES: &[(&str, Call)] = &[
    ("put", |c, o| c.put(b"k", b"2", o).map(drop)),
    ("put_many", |c, o| c.put_many(&[(b"k", b"2")], o)?.remove(0).map(drop)),
    ("delete", |c, o| c.delete(b"k", o).map(drop)),
    ("cas", |c, o| c.cas(b"k", &[], Edit::Put("2".into()), o).map(drop)),
    ("cas delete", |c, o| c.cas(b"k", &[], Edit::Delete, o).map(drop)),
    ("increment", |c, o| c.increment(b"k", 1, &[], o).map(drop)),
    ("add", |c, o| c.update(b"k", &Change::Insert("2".into()), o).map(drop)),
    ("remove", |c, o| c.update(b"k", &Change::Remove("1".into()), o).map(drop)),
    ("assign", |c, o| c.update(b"k", &Change::Assign("2".into()), o).map(drop)),
    ("set", |c, o| c.update(b"k", &Change::Set { field: "1".into(), value: "2".into() }, o).map(drop)),
    ("unset", |c, o| c.update(b"k", &Change::Unset { field: "1".into() }, o).map(drop)),
    ("lease", |c, o| c.acquire_lease("l", "ann", Duration::from_secs(9), o).map(drop)),
];

#[rustfmt::skip]
const READS: &[(&str, Call)] = &[
    ("get", |c, o| c.get(b"k", &o.to_read_options()).map(drop)),
    ("get_many", |c, o| c.get_many(&[b"k"], &o.to_read_options())?.remove(0).map(drop)),
    ("scan", |c, o| c.scan(b"", None, 9, None, &o.to_read_options()).map(drop)),
];

/// A script line, or the name of a Rust method with a call to it.
type Request = (&'static str, Option<Call>);

/// What a step printed, or the message with which it was rejected.
type Outcome = core::result::Result<String, String>;

fn execute(session: &mut Session, line: &str) -> Outcome {
    let step = session
        .execute("", 1, line)
        .map_err(|error| error.message)?
        .unwrap();
    match step.printed.as_str() {
        "error invalid-argument" => Err(step.detail.unwrap_or_default()),
        _ => Ok(step.printed),
    }
}

fn start(script: &str) -> Session {
    let mut session = Session::new(&RunOptions::default());
    for line in script.split("; ") {
        let step = session.execute("", 1, line).unwrap().unwrap();
        assert!(step.ok, "{script}\n{step:?}");
    }
    session
}

fn options_with(name: &str, context: &Context) -> PutOptions {
    let mut options = PutOptions::default();
    match name {
        "via" => options.via = Some(NodeId(3)),
        "write" => options.write = Some(Level::All),
        "read" => options.write = Some(Level::Count(1)),
        "context" => options.context = Some(context.clone()),
        "timeout" => options.timeout = Some(Duration::from_millis(1)),
        "table" => options.table = Some("missing".to_owned()),
        "ttl" => options.ttl = Some(Duration::from_secs(1)),
        "token" => options.token = Some(7),
        "wait" => options.wait = Some(2),
        "to" => options.to = vec![NodeId(2), NodeId(3)],
        "session" => options.session = Some("s".to_owned()),
        "client" => options.client = 3,
        _ => assert_eq!(name, ""),
    }
    options
}

/// Runs a scenario, and returns everything that its client saw. An empty `option` sends the request without one.
fn observe(table: Row, (text, call): Request, [option, value, _, scenario]: Row) -> Outcome {
    let [mode, conflict, write, delete] = table;
    let mut session = start(&match mode {
        "leaderless" => format!("cluster nodes=3 seed=7 conflict={conflict}"),
        _ => format!("cluster nodes=3 seed=7 mode={mode}"),
    });
    let script = format!("WRITE; settle; CONTEXT; {scenario}")
        .replace("WRITE_OTHER_KEY", &write.replace(" k", " j"))
        .replace("WRITE", write)
        .replace("DELETE", delete);
    let (mut seen, mut context) = (Vec::new(), Context::default());
    for line in script.split("; ") {
        let (step, rest) = line.split_once(' ').unwrap_or((line, ""));
        let cluster = session.cluster_mut().unwrap();
        match (step, call) {
            ("CONTEXT", None) => seen.push(execute(&mut session, &format!("get k {rest} as $c"))?),
            ("CONTEXT", Some(_)) => {
                let via = rest.strip_prefix("via ").map(|node| node.parse().unwrap());
                let read = cluster.get(
                    b"k",
                    &GetOptions {
                        via,
                        ..GetOptions::default()
                    },
                );
                context = read.unwrap().context;
            }
            ("REQUEST", None) => {
                let line = match option {
                    "" => format!("{text} {rest}"),
                    "via" | "as" => format!("{text} {rest} {option} {value}"),
                    _ => format!("{text} {rest} {option}={value}"),
                };
                seen.push(execute(&mut session, &line)?);
            }
            ("REQUEST", Some(call)) => match call(cluster, &options_with(option, &context)) {
                Err(error) if error.code() == Code::InvalidArgument => {
                    return Err(error.to_string());
                }
                result => seen.push(format!("{:?}", result.map_err(|error| error.code()))),
            },
            _ => seen.push(execute(&mut session, line).unwrap_or_default()),
        }
    }
    let history = session.cluster().unwrap().history().operations();
    let client = history.iter().map(|operation| operation.client).max();
    Ok(format!("{seen:?} {client:?}"))
}

/// Returns the combinations in which a request accepts one of `options` and behaves as it does without it.
fn ignored_options(request: Request, options: &[&str]) -> Vec<String> {
    let (text, mut ignored) = (request.0, Vec::new());
    let supports = |table: &Row| observe(*table, request, ["", "", "", "REQUEST"]).is_ok();
    let tables: Vec<Row> = rows(TABLES).filter(supports).collect();
    assert!(!tables.is_empty(), "no table supports {text}");
    for table in tables {
        // `client=` only labels the history, which has no scans.
        for &option in options
            .iter()
            .filter(|option| (text, **option) != ("scan", "client"))
        {
            let shows_effect =
                |row @ [_, _, exempt, scenario]: Row| match observe(table, request, row) {
                    // The results of a batch have no messages.
                    Err(message) => {
                        message.contains(option) || message.is_empty() && text.starts_with('m')
                    }
                    seen => {
                        exempt == table[1]
                            || seen != observe(table, request, ["", "", "", scenario])
                    }
                };
            if !rows(SCENARIOS)
                .filter(|row| row[0] == option)
                .any(shows_effect)
            {
                ignored.push(format!("{} {}: {text}: {option}", table[0], table[1]));
            }
        }
    }
    ignored
}

#[test]
fn the_shared_tables_cover_every_mode_and_conflict_policy() {
    let column = |index: usize| rows(TABLES).map(|row| row[index]).collect::<BTreeSet<_>>();
    assert_eq!(
        column(0),
        ReplicationMode::NAMED.iter().map(|it| it.0).collect()
    );
    assert_eq!(column(1), Conflict::NAMED.iter().map(|it| it.0).collect());
}

#[test]
fn no_script_request_ignores_an_option() {
    let mut ignored = Vec::new();
    for verb in VERBS.iter().filter(|verb| verb.options.contains(&"client")) {
        let lines: Vec<_> = LINES
            .iter()
            .filter(|line| line.starts_with(verb.name))
            .collect();
        assert!(!lines.is_empty(), "add a line for {}", verb.name);
        for line in lines {
            ignored.extend(ignored_options(
                (line, None),
                &[verb.options, &["via", "as"]].concat(),
            ));
        }
    }
    assert!(ignored.is_empty(), "{ignored:#?}");
}

#[test]
fn no_rust_request_ignores_an_option() {
    let mut ignored = Vec::new();
    for (calls, fields) in [
        (WRITES, format!("{:?}", PutOptions::default())),
        (READS, format!("{:?}", GetOptions::default())),
    ] {
        let fields: Vec<&str> = fields
            .split(' ')
            .filter_map(|word| word.strip_suffix(':'))
            .collect();
        assert!(fields.contains(&"via"));
        for &(name, call) in calls {
            ignored.extend(ignored_options((name, Some(call)), &fields));
        }
    }
    assert!(ignored.is_empty(), "{ignored:#?}");
}

#[test]
fn a_leader_acknowledges_a_write_exactly_when_its_level_is_met() {
    let levels = Level::NAMED.iter().copied().chain([("4", Level::Count(4))]);
    for (name, level) in levels {
        for (mode, minimum) in [("raft", 3), ("primary", 1)] {
            let mut session = start(&format!(
                "cluster replication=5 mode={mode} partitions=1; a: leader k"
            ));
            for running in (2..=5).rev() {
                let outcome = execute(&mut session, &format!("put k v write={name} via a"));
                if mode == "primary" && level.is_serial() {
                    assert!(outcome.unwrap_err().contains("use wait="));
                    break;
                }
                let is_met = running >= owners_needed(level, 5).max(minimum);
                assert_eq!(outcome.unwrap() == "ok", is_met, "{mode} {name} {running}");
                execute(&mut session, "kill follower(k)").unwrap();
            }
        }
    }
}

#[test]
fn a_quorum_read_goes_through_the_leader() {
    // A Raft leader confirms that it still leads, and a primary answers alone.
    for (mode, result) in [("raft", "error unavailable"), ("primary", "v")] {
        for level in ["2", "quorum", "all", "local_quorum", "each_quorum"] {
            start(&format!(
                "cluster nodes=3 mode={mode} read=one; put k v; run 1s; a: leader k; b: follower k; isolate a; \
                 start r: get k read={level} via b timeout=100ms; get k read={level} via a -> {result}; wait r -> error unavailable"
            ));
        }
    }
}

#[test]
fn options_keep_their_promises() {
    for script in [
        "cluster nodes=3 mode=raft; a: leader k; b: follower k; kill b; incr k write=all token=1 via a -> error ambiguous; \
         restart b; run 2s; incr k write=all token=1 -> 1; expect linearizable; expect no-lost-writes; expect raft-safe",
        "cluster mode=raft; copies 5; expect moved within=60s; put k v write=5 -> ok; kill follower(k); \
         put k v write=5 via leader(k) -> error ambiguous",
        "cluster mode=raft; put k 1; delete k as $c; put k 2 context=$c -> ok",
        "cluster nodes=3 zones=3 conflict=cas read=local_serial; put k 1 if=any; run 2s; isolate n3; \
         put k 2 if=any session=s; get k via n3 -> 1; get k session=s via n3 -> error unavailable",
        "mput a1 1 a2 2 a3 3 b 4; scan a2..a3 prefix=a -> a2=2; scan b.. prefix=a -> (nothing)",
        "cluster mode=raft; mput a 1 b 2; scan c.. prefix=a -> (nothing)",
    ] {
        start(script);
    }
}

#[test]
fn a_rejection_says_what_to_do() {
    for (settings, line, advice) in [
        (
            "mode=raft zones=3",
            "put k v write=each_quorum",
            "use write=quorum",
        ),
        (
            "mode=primary zones=3",
            "put k v write=local_one",
            "use write=quorum",
        ),
        ("mode=raft", "table t conflict=siblings", "remove it"),
        (
            "",
            "get k read=5",
            "read=5 must be between 1 and the replication factor, 3",
        ),
        ("", "expect linearizable within=1s", "within= doesn't apply"),
        ("", "expect not converged table=t", "table= doesn't apply"),
        ("", "show ring keys=5", "keys= doesn't apply"),
        ("", "plan leave n2 weight=2", "weight= doesn't apply"),
    ] {
        let message = execute(&mut start(&format!("cluster {settings}")), line).unwrap_err();
        assert!(message.contains(advice), "{line}: {message}");
    }
}

#[test]
fn a_registers_context_is_valid_until_the_key_changes_and_replays() {
    for settings in ["mode=raft", "mode=primary", "conflict=cas"] {
        let mut cluster = start(&format!("cluster {settings}"))
            .into_cluster()
            .unwrap();
        cluster.keep_journal();
        let after = |context: Context| options_with("context", &context);
        let absent = after(cluster.get(b"k", &GetOptions::default()).unwrap().context);
        let first = after(cluster.put(b"k", b"1", &absent).unwrap());
        let second = after(cluster.put(b"k", b"2", &first).unwrap());
        for stale in [&absent, &first, &after(Context::default())] {
            assert_eq!(
                cluster.put(b"k", b"x", stale).unwrap_err().code(),
                Code::Conflict
            );
        }
        assert_eq!(
            cluster.put(b"j", b"x", &second).unwrap_err().code(),
            Code::InvalidArgument
        );
        let deleted = after(cluster.delete(b"k", &second).unwrap());
        cluster.put(b"k", b"3", &deleted).unwrap();
        cluster.check_linearizable().unwrap();
        let script = replay(cluster.config(), cluster.journal());
        let replayed = start(&script.trim().replace('\n', "; "));
        assert_eq!(
            replayed.cluster().unwrap().trace_hash(),
            cluster.trace_hash()
        );
    }
}

#[test]
fn overriding_the_mode_lists_the_levels_that_it_drops() {
    let text =
        "cluster zones=3 read=quorum\nput k v write=each_quorum -> ok\nget k read=all via n2 -> v";
    for (mode, ignored) in [
        (ReplicationMode::Leaderless, &[][..]),
        (ReplicationMode::Raft, &["write=each_quorum"]),
        (ReplicationMode::Primary, &["write=each_quorum"]),
    ] {
        let script = override_mode(text, mode);
        assert_eq!(script.ignored(), ignored);
        assert!(
            run("", script.text(), &RunOptions::default())
                .unwrap()
                .passed()
        );
    }
}

//! Tests that every verb has a line that works and a line that is rejected with a helpful message.

use std::collections::BTreeSet;

use super::*;

/// Runs a script and returns its last step. Returns an error if any earlier step failed.
fn tried(text: &str) -> Result<Step, String> {
    let report = run("verbs.kv", text, &RunOptions::default())
        .map_err(|error| format!("{text}\n{error}"))?;
    let (last, before) = report.steps.split_last().ok_or("no line")?;
    match before.iter().find(|step| !step.ok) {
        Some(step) => Err(format!(
            "{text}\n{}: {} {:?}",
            step.source, step.printed, step.detail
        )),
        None => Ok(last.clone()),
    }
}

fn ran(text: &str) -> Step {
    tried(text).unwrap_or_else(|wrong| panic!("{wrong}"))
}

/// Returns the error message for a script whose last line is rejected, either during validation or when it runs.
fn refusal(text: &str) -> String {
    match run("verbs.kv", text, &RunOptions::default()) {
        Err(error) => error.to_string(),
        Ok(_) => match tried(text) {
            Err(wrong) => wrong,
            Ok(Step {
                printed, detail, ..
            }) if printed.starts_with("error") || printed.starts_with("failed") => {
                detail.unwrap_or(printed)
            }
            Ok(step) => format!("not refused: {}", step.printed),
        },
    }
}

/// Scripts that must pass. The last line of each one exercises the verb under test.
const WORK: &[&str] = &[
    "put k v\njoin n6 zone=z1 weight=2 timeout=2s via n2\nexpect moved within=30s -> ok",
    "expect topology -> ok",
    "join n6 -> ok",
    "leave n2 timeout=2s via n1 -> ok",
    "kill n2\nleave n2 dead=yes -> ok",
    "kill n2\nreplace n2 n7 -> ok",
    "change n2 weight=2 zone=z1 -> ok",
    "table t conflict=cas\ncopies 5 table=t -> ok",
    "join n6\ncancel -> ok",
    "cluster nodes=6 zones=2 replication=3 read=quorum write=each_quorum seed=7 -> ok",
    "table carts conflict=merge replication=5 ttl=1h -> ok",
    "table t conflict=lww replication=1\nput k v table=t write=1 -> ok",
    "put k v write=all ttl=10s token=7 timeout=1s client=3 session=a via n2 -> ok",
    "put k v\nget k read=all session=a client=1 timeout=1s via n3 -> v",
    "put k v\ndelete k write=two token=9\nget k -> (nothing)\ndelete k -> ok",
    "cluster conflict=cas\nput k a if=absent via n2\ncas k a b via n3 ttl=10s token=7 timeout=1s client=3 as $c\nincr n 5 if=absent -> 5\ncas k a c -> error conflict",
    "cluster conflict=counter\nincr k 5\nincr k -2\nincr k\nincr k 10 token=7 via n1\nincr k 10 token=7 via n2\nget k read=all -> 14\nincr k via n3 as $c -> ok",
    "cluster conflict=orset\nadd k milk\nadd k eggs\nadd k milk via n2 -> ok",
    "cluster conflict=orset\nadd k milk\nadd k eggs\nremove k milk\nget k read=all -> eggs\nremove k nothing -> ok",
    "cluster conflict=map\nset k name:Ann\nset k town:Rome\nget k read=all -> \"name=Ann\", \"town=Rome\"\nset k a:b:c -> ok",
    "cluster conflict=register\nset k Ann\nset k Bob\nget k read=all -> Bob\nset k \"\" -> ok",
    "cluster conflict=map\nset k name:Ann\nset k town:Rome\nunset k name\nget k read=all -> \"town=Rome\"\nunset k name -> ok",
    "mput a 1 b 2 c 3\nscan b.. -> b=2, c=3\nscan ..b -> a=1\nscan a..c limit=1 -> a=1, b=2\nscan prefix=c read=all via n2 -> c=3",
    "put a 1\nput a 2 via n2\nscan -> a=1|2",
    "mput a 1 b 2\nmget b x a read=all -> 2; (nothing); 1",
    "mput a 1 b 2 \"\" 3 write=all via n2 -> ok; ok; error invalid-argument",
    "start w1: put k v -> started",
    "start w1: incr k via n1\nwait w1 -> error invalid-argument",
    "start w1: put k v\nwait w1 -> ok",
    "cluster conflict=cas\nlease acquire file ann ttl=10s via n2 -> 1\nlease renew file ann ttl=10s timeout=1s client=3 -> 1\nlease acquire file bob ttl=10s -> error conflict\nlease release file ann -> ok\nlease acquire file bob ttl=10s -> 4",
    "load 100 keys=10 size=64KiB mix=0.5 hot=10% rate=1000 prefix=c-",
    "traffic 100ms -> ok",
    "cluster mode=raft\ntransact put a 1 if=absent , incr b, check c if=absent,version:0, delete d -> ok",
    "cluster mode=raft\ncoordinator recovery=on takeover=2s -> ok",
    "cluster mode=raft\nstream -> ok",
    "cluster mode=raft\nconsumer create c poll=1s checkpoint=0s invalidate=on -> ok",
    "cluster mode=raft\nconsumer create c\nput k v\nrun 1s\nchanges c -> k=v",
    "cluster mode=raft\nindex create i field=city rate=5 poll=1s -> ok",
    "cluster mode=raft\nindex create i scope=local\nmput a v b v\nquery i v -> a, b",
    "cluster mode=raft\nblobs chunk=1KiB -> ok",
    "cluster mode=raft\nblob put k \"\"\nblob get k -> \"\"",
    "cluster mode=raft\nmigration start nodes=1 -> ok",
    "cluster mode=raft\nmigration start\ntarget kill n1 n2 -> ok",
    "cluster mode=raft\nat 1s transact put a 1\nrun 2s\nget a -> 1\nexpect serializable",
    "cluster mode=raft\ntransact put k v\nexpect unlocked",
    "cluster mode=raft\nconsumer create c\nput k v\nexpect stream within=1s",
    "cluster mode=raft\nindex create i\nput k v\nexpect indexes within=1s",
    "cluster mode=raft\nblob put k v\nexpect blobs",
    "cluster mode=raft\nshow transactions",
    "cluster mode=raft\nshow stream",
    "cluster mode=raft\nshow indexes",
    "cluster mode=raft\nshow blobs",
    "cluster mode=raft\nshow migration",
    "cache ttl=60s capacity=10 leases=on\ncache kill\ncache restart -> ok",
    "balancer healthcheck=1s\nbalancer kill\nbalancer restart -> ok",
    "metadata refresh=1s\nmetadata kill\nmetadata forget\nmetadata restart -> ok",
    "clients timeout=1s retries=2 backoff=1ms jitter=on budget=10% hedge=off idempotent=on -> ok",
    "cluster regions=2\nfrom region2 -> ok",
    "cluster regions=2 mode=primary\npromote region2 -> ok",
    "kill n1 n2 -> ok",
    "kill n1 n2\nrestart n1 n2 -> ok",
    "wipe n1\nwipe n1 n2 -> ok",
    "pause n1 5s -> ok",
    "partition n1 n2 | n3 n4 n5 -> ok",
    "partition n1 n2 -> ok",
    "oneway n1 n2 -> ok",
    "isolate n1\nget k via n1 -> error unavailable\nisolate n2 -> ok",
    "bridge n3 n1 n2 | n4 n5 -> ok",
    "partition n1 | n2 n3 n4 n5\nheal\nput k v via n1 write=all -> ok\nheal -> ok",
    "hold n1 n2 -> ok",
    "cluster detector=off\nstart r: get k\ndrop m0 -> ok",
    "cluster detector=off\nstart r: get k\ndelay m0 1s -> ok",
    "at 1ms partition n1 | n2\nat 1ms put k v write=1 -> ok",
    "hold n1 n2\nrelease n1 n2 -> ok",
    "link n1 n2 delay=50ms loss=10% duplicate=1% reorder=5% -> ok",
    "link n1 n2 delay=exp:1ms..5ms -> ok",
    "network delay=tail:1ms..1s loss=1%\nnetwork delay=1ms..5ms loss=0 -> ok",
    "clock n2 +30s\nclock n2 -1s\nclock n2 drift=200ppm\nclock n2 drift=-50ppm\nclock n2 fine -> ok",
    "disk n1 full\ndisk n1 room\ndisk n1 lie\ndisk n1 failsync\ndisk n1 fine\ndisk n1 slow=20ms -> ok",
    "run 10s -> ok",
    "put k v\nsettle -> ok",
    "repair\nrepair n1 -> ok",
    "purge\npurge n1 -> ok",
    "plan join n6 zone=z1 weight=2 keys=1000 placement=modulo",
    "plan leave n2 keys=1000",
    "put k v\nexpect converged within=10s -> ok",
    "put k v\nexpect no-lost-writes -> ok",
    "put k v\nget k\nexpect linearizable\nexpect linearizable k -> ok",
    "put k v session=a\nget k session=a\nexpect sessions -> ok",
    "put k v\nexpect causal -> ok",
    "put k v\ndelete k\nexpect no-resurrection -> ok",
    "put k v token=1\nput k v token=1 via n2\nexpect applied-once -> ok",
    "cluster conflict=cas\nget k\nput k v if=absent\nget k\nexpect stays-absent -> ok",
    "put k v\nexpect unambiguous -> ok",
    "load 100\nexpect bounded -> ok",
    "cluster nodes=1\nexpect owners k n1 -> ok",
    "run 5s\nexpect member n3 alive via n1 -> ok",
    "kill n3\nrun 60s\nexpect member n3 dead via n1 -> ok",
    "mput a 1 b 2 c 3\nexpect scan -> ok",
    "put k v\nexpect available k -> ok",
    "kill n1 n2 n3 n4\nexpect not available k -> ok",
    "cluster conflict=cas\nput k v if=any\nexpect version k 1 via n2 -> ok",
    "cluster nodes=3 hints=off\nkill n3\nput k v\nexpect not converged -> ok",
    "put k v\nexpect took < 1s -> ok",
    "put k v\nput k w\nexpect stat writes is 2\nexpect stat reads < 1\nexpect stat balance < 10 keys=1000 -> ok",
    "cluster nodes=1\nshow key k -> n1",
    "show ring",
    "show ring k",
    "show balance keys=1000",
    "show members",
    "show members via n1",
    "show history -> (nothing)",
    "show timeline",
    "show trace",
    "show hints -> (nothing)",
    "put k v\nshow stats",
    "kill n1\nshow storage",
    "show faults -> (nothing)",
    "put k v\nshow tree",
    "traffic 100ms\nshow outcome",
    "cache\nshow cache",
    "balancer\nshow balancer",
    "metadata\nshow metadata",
    "clients\nshow clients",
    "cluster regions=2\nshow regions",
    "cluster nodes=1 mode=raft\nleader k -> n1",
    "cluster nodes=2 mode=primary\nfollower k -> other(leader(k))",
    "cluster nodes=1\nowner k -> n1",
    "kill n2\nnode other(n1) -> n3",
    "cluster mode=raft\nnext: follower k\ntransfer k to next -> ok",
    "cluster mode=raft partitions=1\nsplit k -> p1.1",
    "cluster nodes=1 mode=raft\nexpect leader k n1 -> ok",
    "cluster mode=raft\nput k v\nexpect raft-safe -> ok",
    "cluster nodes=1 mode=raft\nshow leader k -> n1",
    "cluster mode=primary\nshow partitions",
    "cluster mode=raft\nshow log k",
];

/// Scripts whose last line must be rejected. Each row has the script's lines separated by `;`, then `!!`, then part of
/// the expected message.
const REFUSED: &str = r#"
cluster nodes=5 write=6 !! write=6 must be between 1 and the replication factor, 3
cluster nodes=5 replication=6 !! replication=6 must be between 1 and the number of nodes, 5
table carts conflict=counte !! unknown choice 'counte'; did you mean 'counter'?
table carts; table carts !! table 'carts' already exists
table !! a name is missing; usage: table NAME conflict=counter
put k v table=carts !! there is no table 'carts': create it first with 'table'
table a; table b; get k table=c !! there is no table 'c': the tables are a, b
put k v write=most !! write: 'most' is not a consistency level: use a number, one, two, quorum, all, local_one
put k v ttl=10 !! ttl: '10' is not a duration
put k v to=n1,x !! to: 'x' is not a node
put k v token=x !! token: 'x' is not a whole number
put k v read=1 !! unknown 'put' setting 'read'
get k read=any !! read=any is not allowed, because hints cannot serve reads; use read=one
get k ttl=1s !! unknown 'get' setting 'ttl'
delete k v !! unexpected 'v'; usage: delete K
cluster conflict=orset; incr k !! kind orset supports insert and remove, not add
drop m99 !! m99 is not in flight
delay 3 1s !! '3' is not a message ID: use one like m12
at 1ms run 1s !! only a fault, or a single-key request
run 1s; at 1ms heal !! has already passed
at 1ms restart n1; run 1s !! n1 is already up
join n2 !! n2 is already a member
leave n9 !! n9 is not a member
cluster nodes=3; leave n2 !! 2 members cannot hold 3 replicas
replace n1 !! a node is missing; usage: replace n2 n7
change n2 !! n2 already has this zone and weight
copies 9 !! 9, must be between 1 and the number of members, 5
cancel !! no move is in progress
join n6; expect moved !! failed: ranges have been moving since epoch 2
kill n1 n2 n3; join n6 timeout=1s via n4 !! no majority of the owners
cas k old !! the new value is missing; usage: cas K OLD NEW
expect linearizable table=t !! there is no table 't'
incr k !! this table holds plain values, so use put
incr k five !! 'five' is not a whole number in the allowed range
incr k 99999999999999999999 !! is not a whole number in the allowed range
cluster conflict=counter; put k v !! this table holds a counter: use its update operations instead of put
add k !! an element is missing; usage: add K V
remove k !! an element is missing; usage: remove K V
set k !! a field, or a register's value is missing; usage: set K F:V | V
cluster conflict=map; set k Ann !! kind map supports set and unset, not assign
unset k !! a field is missing; usage: unset K F
scan a !! 'a' is not a range: use FROM..TO, FROM.. or ..TO
scan read=local_quorum !! the consistency level of a scan must be a number, one, two, quorum or all
mget !! a key is missing; usage: mget K [K ...]
mput a 1 b !! a value is missing; usage: mput K V [K V ...]
mput a 1 token=7 !! unknown 'mput' setting 'token'
start w1: scan !! 'start' works only with a single-key request
start w1: put k v; start w1: put k v !! 'w1' is already in flight; wait for it first
wait w1 !! no request was started as 'w1', or it was already waited for
lease acquire file ann !! the lease duration (ttl=) is missing; usage: lease acquire
cluster conflict=cas; lease renew file ann ttl=10s !! ann has never held the lease 'file': acquire it first
lease release file ann ttl=10s !! remove ttl=
lease acquire file ann ttl=10s !! conflict=cas
traffic 1ms !! traffic: use a time from 10ms to 600s
transact put a 1 !! applies only to mode=raft
cluster mode=primary; index create i !! applies only to mode=raft
transact put a 1 put b 2 !! unexpected 'put'
transact put a 1, !! an operation is missing
transact get a, put b 1 !! either reads or writes
transact put a 1 token=1, put b 1 token=2 !! give it once
cluster mode=raft; migration start method=dual-writes; transact incr a !! use method=stream
transact get a token=1 !! token= doesn't apply
cluster mode=raft; transact put a 1, delete a !! only once
cluster mode=raft; transact put a 1 min=0 !! min= applies only to incr
cluster mode=raft; transact check a !! a check needs a condition
cluster mode=raft; put a 1 ttl=9s; transact incr a !! it has a TTL
cluster mode=raft ttl=9s; transact incr a !! remove the cluster's ttl=
coordinator restart after=prepare !! after= doesn't apply
cluster mode=raft; stream retention=0s !! retention must be between 1ms
cluster mode=raft; consumer kill c !! there is no consumer 'c'
cluster mode=raft; changes c !! there is no consumer 'c'
index create i scope=local rate=5 !! rate= doesn't apply
cluster mode=raft; index create i; index create i !! already exists
cluster mode=raft; query i v !! there is no index 'i'
cluster mode=raft; blobs chunk=0 !! chunk must be between 1
blob put k size=65MiB !! at most 64MiB
cluster mode=raft; blobs chunk=1; blob put k size=5000 !! use larger chunks
cluster mode=raft; migration cutover !! no migration is in progress
cluster mode=raft; target kill n1 !! there is no second cluster
cluster mode=raft; expect indexes !! nothing to check
cache policy=thru !! aside
balancer healthcheck=1ms !! healthcheck must be between 10ms and 1h
metadata kill !! there is no metadata service; add one first
clients backoff=1s !! backoff= has no effect without retries
from west !! 'west' is not a region: use region1
cluster regions=2; promote region2 !! promote needs mode=primary
load many !! 'many' is not a whole number in the allowed range
load 10 rate=9999999 !! rate=9999999 must be at most 1000000 per second
leader k !! use owner(k)
cluster nodes=1 mode=raft; follower k !! k has no running follower
owner !! a key is missing; usage: owner K
node n9 !! there is no n9
transfer k n2 !! expected 'to' before 'n2'
cluster mode=primary; split k !! split needs mode=raft
kill n9 !! there is no n9: the nodes are n1 to n5
restart n1 !! n1 is already up
wipe !! a node is missing; usage: wipe n1
pause n1 !! a time is missing; usage: pause n1 5s
kill n1; pause n1 5s !! n1 is down
partition n1 n2 | !! a group of nodes is missing; usage: partition n1 n2 | n3 n4 n5
oneway n1 !! a node is missing; usage: oneway n1 n2
oneway n1 n1 !! n1
isolate !! a node is missing; usage: isolate n1
bridge n3 n1 n2 !! a second group of nodes is missing; usage: bridge n3 n1 n2 | n4 n5
heal now !! unexpected 'now'; usage: heal
hold n1 !! a node is missing; usage: hold n1 n2
release n1 n9 !! there is no n9
link n1 n2 delay=slow:1ms !! 'slow' is not a kind of delay: use 5ms, 1ms..5ms, exp:1ms..5ms or tail:1ms..1s
link n1 n2 speed=1ms !! unknown 'link' setting 'speed'; use one of: delay, loss, duplicate, reorder
network loss=150% !! loss: '150%' is not a valid percentage: use 0% to 100%
network delay=5ms..1ms !! delay
clock n2 30s !! '30s' is not a clock offset: use +30s, -1s, drift=200ppm or fine
clock n2 drift=fast !! drift: 'fast' is not a clock drift: use a rate like 200ppm or -50ppm
clock n2 drift=1000000ppm !! a drift of 1000000ppm is out of range: it must be from
disk n1 !! full, room, lie, failsync, flip, backup, restore, fine or slow=20ms is missing
disk n1 ful !! did you mean 'full'?
run 11d !! run: at most 864000s at a time
settle n1 !! unexpected 'n1'; usage: settle
kill n1; repair n1 !! n1 is down; restart it first
purge x !! 'x' is not a node
plan stay n1 !! unknown choice 'stay'; use one of: join, leave
plan join n1 !! n1
expect not not converged !! 'not' can appear only once
expect member n3 asleep via n1 !! unknown choice 'asleep'; use one of: alive, suspect, dead
kill n1; expect member n3 alive via n1 !! n1 is down, so it has no view of the members
expect member n3 dead via n1 !! failed: n1 sees n3 as alive
expect stat writez < 5 !! unknown statistic 'writez'; did you mean 'writes'?
expect stat writes ~ 5 !! unknown choice '~'
expect stat writes < many !! 'many' is not a number
expect stat writes > 0 !! failed: writes is 0
cluster nodes=1; expect owners k n2 !! invalid argument: there is no n2: the nodes are n1 to n1
cluster nodes=5 seed=7; expect owners cart n1 !! failed: the replicas are n5 n2 n3
put k a; put k b; get k read=all; expect linearizable !! failed: 
show me !! unknown choice 'me'; use one of: ring, key, balance, members
show key !! a key is missing
kill n1; show members via n1 !! n1 is down, so it has no view of the members
cluster seed=7; kill n2 n3; put cart milk via n5 !! 1 of 2 acknowledgments within 500ms
partition n1 n2 n3 n4 n5 !! a partition needs two groups
partition n1 | n1 n2 !! n1 appears twice in the partition
partition n1 | n9 !! there is no n9
kill n1; kill n1 !! n1 is already down
put k v ttl=0 !! ttl must be between 1 ms
put k v write=4 !! write=4 must be between 1 and the replication factor, 3
get k read=0 !! read=0 must be between 1 and the replication factor, 3
cluster zones=5 replication=2 read=1 write=1 seed=7; put cart milk write=local_one via n1 !! no replica of this key is in z1
cluster seed=7; put cart milk to=n1,n5 !! n1 is not a replica of this key: its replicas are n5
cluster write=2 seed=7; put cart milk to=n5 !! the quorum, 2, must be between 1 and the number of replicas
cluster conflict=orset seed=7; kill n5 n2 n3; add cart milk write=any via n1 !! only sloppy=on updates this value without one
cluster conflict=gcounter; incr k -1 !! a gcounter can only grow
cluster conflict=register; incr k !! assign
add k x !! a table with conflict=counter
cluster hints=off readrepair=off repair=off seed=7; run 1s; kill n3; put cart milk session=s via n5; restart n3; get cart read=1 to=n3 session=s via n3 !! knows as much as the session has seen
table x replication=6 !! replication=6 must be between 1 and the number of nodes, 5
table x ttl=0 !! ttl must be at least 1ms
cluster conflict=cas; get k read=quorum !! serial
get k read=serial !! conflict=cas
cluster conflict=cas; lease acquire file ann ttl=0 !! ttl
cluster conflict=cas; lease acquire file ann ttl=10s; lease acquire file bob ttl=10s !! the lease 'file' is not free: 
cluster conflict=cas; lease acquire file ann ttl=10s; run 11s; lease renew file ann ttl=10s !! ann no longer holds the lease 'file'
cluster rate=10 burst=1; get k via n1; get k via n1 !! n1 admits 10 requests a second; try again later, or ask another node
cluster timeout=2s; kill n4; scan read=all !! 4 of 5 nodes answered
scan read=serial !! the consistency level of a scan must be a number, one, two, quorum or all
"#;

#[test]
fn every_verb_has_a_passing_example() {
    let mut wrong = Vec::new();
    for text in WORK {
        match tried(text) {
            Err(message) => wrong.push(message),
            Ok(step) if step.ok => {}
            Ok(Step {
                printed, detail, ..
            }) => wrong.push(format!("{text}\nfound    {printed} {detail:?}")),
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let found: BTreeSet<String> = WORK.iter().map(|text| verb_of(text)).collect();
    assert_eq!(found, all_verbs());
}

#[test]
fn every_verb_rejects_invalid_input_with_a_helpful_message() {
    let refused: Vec<(String, &str)> = cases_of(REFUSED).collect();
    let message = refused
        .iter()
        .map(|(text, said)| (text, said, refusal(text)));
    let wrong = message.filter(|(_, said, message)| !message.contains(**said));
    let wrong: Vec<String> = wrong
        .map(|(text, said, message)| format!("{text}\nfound    {message}\nexpected {said}"))
        .collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
    let found: BTreeSet<String> = refused.iter().map(|(text, _)| verb_of(text)).collect();
    assert_eq!(found, all_verbs());
}

fn verb_of(text: &str) -> String {
    text.lines()
        .last()
        .unwrap()
        .split(' ')
        .next()
        .unwrap()
        .to_owned()
}

fn all_verbs() -> BTreeSet<String> {
    VERBS.iter().map(|verb| verb.name.to_owned()).collect()
}

#[test]
fn every_expect_and_show_subcommand_has_an_example() {
    for verb in ["expect", "show"] {
        for word in verbs::find_verb(verb).unwrap().words {
            let line = format!("{verb} {word}");
            assert!(
                WORK.iter()
                    .any(|text| text.lines().last().unwrap().starts_with(&line)),
                "{line}"
            );
        }
    }
}

/// One row per `cluster` setting, in the form `name valid-values !! invalid-value !! expected message`.
const VALUES: &str = r#"
like dynamo cassandra none !! casandra !! did you mean 'cassandra'?
nodes 1 128 !! 129 !! nodes=129 must be between 1 and 128
zones 1 5 !! 6 !! zones=6 must be between 1 and 5
evenzones on off !! maybe !! maybe
tokens 1 256 !! 0 !! tokens
replication 1 5 !! 0 !! replication=0
read 1 quorum local_one local_quorum each_quorum all !! any !! read=any
write one two any each_quorum !! none !! 'none' is not a consistency level
conflict siblings lww lww-wall merge gcounter counter orset map register cas !! x !! one of: siblings
ttl 1ms 10d !! 0 !! ttl must be at least 1ms
placement ring allocated partitions slots modulo rendezvous jump !! rings !! did you mean 'ring'?
sloppy on off !! maybe !! 'maybe' is neither on nor off
sloppyreads on off !! maybe !! maybe
failfast on off !! maybe !! maybe
readrepair on off async blocking !! asinc !! did you mean 'async'?
digests on off !! yes !! 'yes' is neither on nor off
hedge off p99 10ms !! p98 !! 'p98' is not a hedge delay: use off, p99, or a time like 10ms
hints on off !! 2 !! '2' is neither on nor off
hintwindow 0 3h !! 11d !! hintwindow must be at most 864000s
hintfrom write outage !! outtage !! did you mean 'outage'?
hintrate 0 64KiB !! 1XB !! '1XB' is not a size
repair off 0 1s !! 1us !! repair must be at least 1ms; 0 turns repair off
repairrate 0 1MiB !! fast !! 'fast' is not a size
purge off safe grace !! save !! did you mean 'safe'?
purgeevery 1ms 1h !! 0 !! purgeevery must be at least 1ms
grace 0 10d !! 11d !! grace must be at most
detector swim phi off !! swum !! did you mean 'swim'?
gossip 1ms 1s !! 0 !! gossip must be at least 1ms
health on off !! well !! 'well' is neither on nor off
memtable 1MiB 8MiB !! 1 !! memtable=1 must be between
rate 0 1000 !! -1 !! '-1' is not a whole number in the allowed range
burst 1 1000 !! 0 !! burst=0 must be between 1
timeout 1ms 1h !! 0 !! timeout must be at least 1ms
delay 0 1ms..5ms !! 5ms..1ms !! the minimum delay is greater than the maximum
loss 0 100% !! 101% !! '101%' is not a valid percentage
duplicate 0 1% !! x !! 'x' is not a valid percentage
reorder 0 0.5 !! 2 !! '2' is not a valid percentage
seed 0 18446744073709551615 !! x !! 'x' is not a whole number
mutant skip-fsync add-twice !! bug !! there is no mutant 'bug'
mode leaderless raft primary !! rafts !! did you mean 'raft'?
partitions 1 16 !! 0 !! partitions=0
heartbeat 10ms 100ms !! 0 !! heartbeat
election 300ms 5s !! 100ms !! election
backlog 10 1000 !! x !! 'x' is not a whole number
prevote on off !! maybe !! 'maybe' is neither on nor off
checkquorum on off !! maybe !! 'maybe' is neither on nor off
leasereads on off !! maybe !! 'maybe' is neither on nor off
splitsize 0 1MiB !! big !! 'big' is not a size
splitrate 0 1000 !! -1 !! '-1' is not a whole number
wait 0 2 !! 3 !! wait=3
minreplicas 0 2 !! 3 !! minreplicas=3
regions 1 3 !! 6 !! regions=6 must be between 1 and the number of nodes
regiondelay 0 80ms !! 11d !! regiondelay must be at most
failover off 1ms 1h !! 1us !! failover must be at least 1ms
wal on off !! maybe !! maybe
fsync 0 10s !! 11d !! fsync must be at most
sstables on off !! maybe !! maybe
compaction leveled tiered off !! levelled2 !! leveled
bloom on off !! maybe !! maybe
tombstones on off !! off conflict=cas !! a Paxos replica must remember
zoneaware on off !! maybe !! maybe
memory 0 16KiB 64GiB !! 100 !! memory must be at least 16KiB
eviction off lru !! lru conflict=cas !! a Paxos replica must remember
"#;

#[test]
fn every_cluster_setting_accepts_valid_values_and_rejects_invalid_ones() {
    let mut named = Vec::new();
    for row in VALUES.trim().lines() {
        let [taken, bad, said] = row.split(" !! ").collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let (name, good) = taken.split_once(' ').unwrap();
        named.push(name);
        let mut specs = crate::blocking::internal::all_setting_specs();
        let spec = specs.find(|spec| spec.setting.name == name).unwrap();
        let cluster = format!("cluster mode={}", spec.modes[0]);
        for value in good.split(' ') {
            let line = format!("{cluster} {name}={value} -> ok");
            assert!(ran(&line).ok, "{line}");
        }
        let line = format!("{cluster} {name}={bad}");
        let message = refusal(&line);
        assert!(
            message.contains(said),
            "{line}\nfound    {message}\nexpected {said}"
        );
    }
    let all = verbs::find_verb("cluster").unwrap().options;
    assert_eq!(named, all, "VALUES needs one row per setting, in order");
}

#[test]
fn a_gossip_interval_above_an_hour_is_rejected_unless_detection_is_off() {
    for detector in ["swim", "phi"] {
        assert!(ran(&format!("cluster detector={detector} gossip=1h -> ok")).ok);
        let error = refusal(&format!("cluster detector={detector} gossip=61m"));
        assert!(error.contains("gossip must be at most 1h"), "{error}");
    }
    assert!(ran("cluster detector=off gossip=12h -> ok").ok);
}

#[test]
fn default_replication_factor_and_quorums_shrink_to_fit_a_small_cluster() {
    assert!(ran("cluster nodes=1\nput k v\nget k -> v").ok);
    assert!(
        ran("cluster nodes=2\nkill n2\nget k via n1 -> error unavailable").ok,
        "both are asked"
    );
    assert!(ran("cluster nodes=3 replication=1\nput k v write=all -> ok").ok);
}

#[test]
fn show_subcommands_print_the_expected_details() {
    for (text, lines) in [
        (
            "run 5s\nshow members via n1",
            &["n2", "alive", "incarnation 1"][..],
        ),
        ("show members", &["n5", "z1", "weight 1", "up"]),
        (
            "cluster conflict=counter\nincr cart 5 via n1\nshow history",
            &["update cart +5 via n1 -> ok after"],
        ),
        (
            "put cart milk via n1\nget cart via n1\nshow history",
            &["put cart milk via n1 -> ok", "get cart via n1 -> milk"],
        ),
        ("put cart milk\nshow stats", &["writes                   1"]),
        ("load 1000 hot=90%\nshow stats", &["hot key key-0"]),
        (
            "partition n1 | n2 n3 n4 n5\nrun 1s\nshow faults",
            &["partition"],
        ),
        ("put cart milk write=all\nshow tree", &["n1", "n5"]),
    ] {
        let step = ran(text);
        for line in lines {
            assert!(
                step.printed.contains(line),
                "{text}\nfound    {}\nexpected {line}",
                step.printed
            );
        }
    }
    let step = ran(
        "cluster replication=3\nkill n1 n2\nput a v via n3\nput b v via n3\nput c v via n3\nput d v via n3\nrun 5s\nshow hints",
    );
    assert!(
        step.printed.contains("keeps") && step.printed.contains("for n1"),
        "{}",
        step.printed
    );
}

#[test]
fn a_session_in_a_script_reads_its_own_writes() {
    let text = "cluster nodes=3 hints=off readrepair=off repair=off detector=off\nrun 1s\nkill n3\nput k v via n1 session=a\nrestart n3\n\
                get k via n3 to=n3 read=1 -> (nothing)\nget k via n3 to=n3 read=1 session=a -> error unavailable\n\
                get k via n3 read=1 session=a -> v\nexpect sessions -> ok";
    assert!(ran(text).ok);
}

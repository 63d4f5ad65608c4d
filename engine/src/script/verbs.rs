//! The verbs, for the parser, for `help` and for completion.

use crate::blocking::SETTINGS;

/// One verb of the language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Verb {
    /// The word.
    pub name: &'static str,
    /// How it is written.
    pub usage: &'static str,
    /// What it does, one line.
    pub about: &'static str,
    /// The fixed words of which one comes first: `show ring`.
    pub words: &'static [&'static str],
    /// The fixed words that may follow, each with a further word: `via n1`, `as $c`.
    pub links: &'static [&'static str],
    /// The `name=value` settings it takes.
    pub options: &'static [&'static str],
}

/// The settings of `cluster`.
const CLUSTER: [&str; SETTINGS.len()] = {
    let mut names = [""; SETTINGS.len()];
    let mut place = 0;
    while place < names.len() {
        names[place] = SETTINGS[place].name;
        place += 1;
    }
    names
};

/// What a write may say.
const WRITE: &[&str] = &[
    "write", "context", "timeout", "table", "ttl", "token", "to", "session", "client", "if",
];

/// What a sum may say: it is one of a counter, or of a register.
const SUM: &[&str] = &[
    "write", "timeout", "table", "ttl", "token", "to", "session", "client", "if",
];

/// What a change of a replicated data type may say.
const CHANGE: &[&str] = &[
    "write", "timeout", "table", "token", "to", "session", "client",
];

/// What a removal from one may say: its context names what goes.
const REMOVAL: &[&str] = &[
    "write", "context", "timeout", "table", "token", "to", "session", "client",
];

/// What a read may say.
const READ: &[&str] = &["read", "timeout", "table", "to", "session", "client"];

/// How links behave.
const LINK: &[&str] = &["delay", "loss", "duplicate", "reorder"];

/// The node that is asked.
const VIA: &[&str] = &["via"];
/// And a name for what was read.
const VIA_AS: &[&str] = &["via", "as"];

/// A verb is the first word of its usage.
const fn verb(usage: &'static str, about: &'static str) -> Verb {
    let mut end = 0;
    while end < usage.len() && usage.as_bytes()[end] != b' ' {
        end += 1;
    }
    Verb {
        name: usage.split_at(end).0,
        usage,
        about,
        words: &[],
        links: &[],
        options: &[],
    }
}

impl Verb {
    const fn words(self, words: &'static [&'static str]) -> Self {
        Self { words, ..self }
    }

    const fn links(self, links: &'static [&'static str]) -> Self {
        Self { links, ..self }
    }

    const fn options(self, options: &'static [&'static str]) -> Self {
        Self { options, ..self }
    }

    /// How many words must come before settings and links (`via`, `as`), as the usage has it.
    #[must_use]
    pub fn needed(&self) -> usize {
        let needed = |word: &&str| !word.contains(['[', '=', '|']);
        self.usage.split(' ').skip(1).take_while(needed).count()
    }
}

/// Every verb, in the order of `help`.
pub const VERBS: &[Verb] = &[
    verb(
        "cluster nodes=5 replication=3 read=2 write=2 seed=7",
        "builds a cluster; later lines run on it",
    )
    .options(&CLUSTER),
    verb(
        "table NAME conflict=counter",
        "adds a table with settings of its own; requests name it by table=NAME",
    )
    .options(&["conflict", "replication", "ttl"]),
    verb(
        "put K V [via n1] [as $c]",
        "writes a value; into a register, where if= holds",
    )
    .options(WRITE)
    .links(VIA_AS),
    verb("get K [via n1] [as $c]", "reads the value, or siblings")
        .options(READ)
        .links(VIA_AS),
    verb(
        "delete K [via n1]",
        "writes a tombstone; empties a register, where if= holds",
    )
    .options(WRITE)
    .links(VIA_AS),
    verb(
        "cas K OLD NEW",
        "puts a value into a register where the old one is there",
    )
    .options(&["timeout", "table", "ttl", "token", "client"])
    .links(VIA_AS),
    verb(
        "incr K [N]",
        "adds to a counter, or to the number in a register",
    )
    .options(SUM)
    .links(VIA_AS),
    verb("add K V", "puts an element into a set")
        .options(CHANGE)
        .links(VIA_AS),
    verb("remove K V", "takes an element out of a set")
        .options(REMOVAL)
        .links(VIA_AS),
    verb("set K F:V | V", "sets a field of a map, or a register")
        .options(CHANGE)
        .links(VIA_AS),
    verb("unset K F", "removes a field of a map")
        .options(REMOVAL)
        .links(VIA_AS),
    verb(
        "scan [FROM..TO] [prefix=P]",
        "reads keys in order, from all nodes, page by page",
    )
    .options(&["prefix", "limit", "read", "timeout", "table", "client"])
    .links(VIA),
    verb("mget K [K ...]", "reads several keys at once")
        .options(READ)
        .links(VIA),
    verb(
        "mput K V [K V ...]",
        "writes several keys at once, each by itself",
    )
    .options(&[
        "write", "timeout", "table", "ttl", "session", "client", "if",
    ])
    .links(VIA),
    verb(
        "start w1: put K V",
        "sends a request without waiting for its answer",
    ),
    verb("wait w1", "waits for a started request"),
    verb(
        "lease acquire NAME HOLDER ttl=10s | renew NAME HOLDER ttl=10s | release NAME HOLDER",
        "takes, keeps or gives back a lock that ends by itself; prints its fencing token",
    )
    .options(&["ttl", "timeout", "table", "client"])
    .words(&["acquire", "renew", "release"]),
    verb("load 10000 keys=1000", "runs a seeded workload")
        .options(&["keys", "size", "mix", "hot", "rate", "prefix"]),
    verb("kill n1 [n2 ...]", "stops nodes at once"),
    verb("restart n1 [n2 ...]", "starts nodes from their disks"),
    verb(
        "wipe n1 [n2 ...]",
        "takes nodes' disks away, killing those that are up",
    ),
    verb("pause n1 5s", "freezes a node; what reaches it waits"),
    verb(
        "partition n1 n2 | n3 n4 n5",
        "cuts groups of nodes off from each other",
    ),
    verb(
        "oneway n1 n2",
        "lets the first node no longer reach the second",
    ),
    verb("isolate n1", "cuts a node off from all others"),
    verb(
        "bridge n3 n1 n2 | n4 n5",
        "lets two groups reach each other only through one node",
    ),
    verb("heal", "ends every cut and every hold"),
    verb(
        "hold n1 n2",
        "keeps messages from the first to the second back",
    ),
    verb("release n1 n2", "lets held messages go, in order"),
    verb("drop m12", "loses one message that is under way"),
    verb("delay m12 50ms", "lets one message arrive so much later"),
    verb(
        "link n1 n2 delay=50ms loss=10%",
        "changes one link, both ways; delay also 1ms..5ms, exp:1ms..5ms, tail:1ms..1s",
    )
    .options(LINK),
    verb(
        "network delay=1ms..5ms loss=1%",
        "changes every link that has no settings of its own",
    )
    .options(LINK),
    verb(
        "clock n2 +30s | -1s | fine | drift=200ppm",
        "lets a node's wall clock jump, be right again, or run fast",
    )
    .options(&["drift"]),
    verb(
        "disk n1 full | room | lie | failsync | flip | backup | restore | fine | slow=20ms",
        "lets something befall a node's disk",
    )
    .options(&["slow"]),
    verb(
        "join n6 [zone=z2] [weight=2]",
        "lets a node join: the members agree, and its ranges begin to move to it",
    )
    .options(&["zone", "weight", "timeout"])
    .links(VIA),
    verb(
        "leave n2 [dead=yes]",
        "lets a node leave; dead=yes waits for nothing from it",
    )
    .options(&["dead", "timeout"])
    .links(VIA),
    verb(
        "replace n2 n7",
        "lets a node take the place of one that is dead",
    )
    .options(&["timeout"])
    .links(VIA),
    verb("change n2 weight=2", "gives a node another zone or weight")
        .options(&["zone", "weight", "timeout"])
        .links(VIA),
    verb("copies 5", "gives a table another N")
        .options(&["table", "timeout"])
        .links(VIA),
    verb(
        "cancel",
        "gives the move under way up: all stays as it was before",
    )
    .options(&["timeout"])
    .links(VIA),
    verb(
        "at 4ms heal",
        "plans a fault or a request for that time of the cluster",
    ),
    verb("run 10s", "lets virtual time pass"),
    verb("settle", "runs until no request is in flight"),
    verb(
        "repair [n1]",
        "lets nodes compare what they hold with every peer now",
    ),
    verb(
        "purge [n1]",
        "lets nodes look for tombstones that can go now",
    ),
    verb(
        "plan join n6 | plan leave n2",
        "says what a change of members would move",
    )
    .options(&["keys", "placement", "zone", "weight"])
    .words(&["join", "leave"]),
    verb(
        "expect [not] converged [within=10s] | stat NAME < 5 | took < 6ms | ...",
        "fails the run where it does not hold",
    )
    .options(&["keys", "within", "table"])
    .words(&[
        "converged",
        "no-lost-writes",
        "linearizable",
        "sessions",
        "causal",
        "no-resurrection",
        "applied-once",
        "bounded",
        "owners",
        "stat",
        "member",
        "scan",
        "took",
        "available",
        "version",
        "moved",
        "topology",
        "not",
    ]),
    verb(
        "show ring [K] | key K | members [via n1] | trace | stats | ...",
        "draws a picture or a table",
    )
    .options(&["keys", "table"])
    .words(&[
        "ring", "key", "balance", "members", "history", "timeline", "trace", "hints", "stats",
        "faults", "tree",
    ]),
];

pub(super) fn find(name: &str) -> Option<&'static Verb> {
    VERBS.iter().find(|verb| verb.name == name)
}

pub(super) fn names() -> Vec<&'static str> {
    VERBS.iter().map(|verb| verb.name).collect()
}

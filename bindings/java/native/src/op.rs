//! The numbered operations that Java can call. `dev.kvorum.internal.Op` lists the same names in the same order, and the
//! library loader compares the two lists before the first call.

use crate::failure::Failure;

macro_rules! operations {
    ($($variant:ident = $name:literal),+ $(,)?) => {
        /// An operation that Java can call. Its number is its index in this enum.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum Op { $($variant),+ }

        impl Op {
            /// All operations, indexed by operation number.
            pub(crate) const ALL: &[Self] = &[$(Self::$variant),+];

            /// Returns the name of the matching Java enum constant.
            pub(crate) fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),+ }
            }
        }
    };
}

operations! {
    Describe = "DESCRIBE",
    PanicForTest = "PANIC_FOR_TEST",
    ContextText = "CONTEXT_TEXT",
    ScenarioRun = "SCENARIO_RUN",
    ClusterStart = "CLUSTER_START",
    ClusterClose = "CLUSTER_CLOSE",
    ClusterConfig = "CLUSTER_CONFIG",
    ClusterDefaults = "CLUSTER_DEFAULTS",
    Put = "PUT",
    Get = "GET",
    Delete = "DELETE",
    Change = "CHANGE",
    Increment = "INCREMENT",
    Cas = "CAS",
    CasDelete = "CAS_DELETE",
    AcquireLease = "ACQUIRE_LEASE",
    RenewLease = "RENEW_LEASE",
    ReleaseLease = "RELEASE_LEASE",
    Table = "TABLE",
    Join = "JOIN",
    Leave = "LEAVE",
    Replace = "REPLACE",
    ChangeMember = "CHANGE_MEMBER",
    SetCopies = "SET_COPIES",
    CancelMove = "CANCEL_MOVE",
    RunUntilMoved = "RUN_UNTIL_MOVED",
    Topology = "TOPOLOGY",
    Kill = "KILL",
    Restart = "RESTART",
    Wipe = "WIPE",
    Pause = "PAUSE",
    Partition = "PARTITION",
    Oneway = "ONEWAY",
    Isolate = "ISOLATE",
    Hold = "HOLD",
    Release = "RELEASE",
    Heal = "HEAL",
    RunFor = "RUN_FOR",
    Settle = "SETTLE",
    Now = "NOW",
    Note = "NOTE",
    Nodes = "NODES",
    IsUp = "IS_UP",
    Owners = "OWNERS",
    Peek = "PEEK",
    CheckConverged = "CHECK_CONVERGED",
    CheckNoLostWrites = "CHECK_NO_LOST_WRITES",
    CheckLinearizable = "CHECK_LINEARIZABLE",
    CheckCausal = "CHECK_CAUSAL",
    CheckNoResurrection = "CHECK_NO_RESURRECTION",
    CheckTopology = "CHECK_TOPOLOGY",
    Mode = "MODE",
    Leader = "LEADER",
    Follower = "FOLLOWER",
    Partitions = "PARTITIONS",
    PartitionOf = "PARTITION_OF",
    Split = "SPLIT",
    Transfer = "TRANSFER",
    LostWrites = "LOST_WRITES",
    CheckRaftSafety = "CHECK_RAFT_SAFETY",
    CacheCreate = "CACHE_CREATE",
    CacheGet = "CACHE_GET",
    CacheStartGet = "CACHE_START_GET",
    CacheKill = "CACHE_KILL",
    CacheRestart = "CACHE_RESTART",
    CacheState = "CACHE_STATE",
    BalancerCreate = "BALANCER_CREATE",
    BalancerKill = "BALANCER_KILL",
    BalancerRestart = "BALANCER_RESTART",
    BalancerState = "BALANCER_STATE",
    MetadataCreate = "METADATA_CREATE",
    MetadataKill = "METADATA_KILL",
    MetadataRestart = "METADATA_RESTART",
    MetadataForget = "METADATA_FORGET",
    MetadataState = "METADATA_STATE",
    ClientsConfigure = "CLIENTS_CONFIGURE",
    ClientsState = "CLIENTS_STATE",
    RegionSendFrom = "REGION_SEND_FROM",
    RegionNodes = "REGION_NODES",
    RegionKill = "REGION_KILL",
    RegionWipe = "REGION_WIPE",
    RegionIsolate = "REGION_ISOLATE",
    RegionRestart = "REGION_RESTART",
    RegionPromote = "REGION_PROMOTE",
    RegionReport = "REGION_REPORT",
    Transact = "TRANSACT",
    TransactRead = "TRANSACT_READ",
    TransactionsState = "TRANSACTIONS_STATE",
    CoordinatorConfigure = "COORDINATOR_CONFIGURE",
    CoordinatorKillAfter = "COORDINATOR_KILL_AFTER",
    StreamConfigure = "STREAM_CONFIGURE",
    StreamChanges = "STREAM_CHANGES",
    ConsumerCreate = "CONSUMER_CREATE",
    IndexCreate = "INDEX_CREATE",
    IndexQuery = "INDEX_QUERY",
    BlobsConfigure = "BLOBS_CONFIGURE",
    BlobPut = "BLOB_PUT",
    BlobGet = "BLOB_GET",
    BlobDelete = "BLOB_DELETE",
    BlobCollect = "BLOB_COLLECT",
    CollectedChunks = "COLLECTED_CHUNKS",
    MigrationCreate = "MIGRATION_CREATE",
    MigrationVerify = "MIGRATION_VERIFY",
    MigrationCutover = "MIGRATION_CUTOVER",
    MigrationCancel = "MIGRATION_CANCEL",
    CutoverDuration = "CUTOVER_DURATION",
    WorkerState = "WORKER_STATE",
    ServiceKill = "SERVICE_KILL",
    ServiceRestart = "SERVICE_RESTART",
    ServiceCheck = "SERVICE_CHECK",
    ServiceWait = "SERVICE_WAIT",
    ClusterScan = "CLUSTER_SCAN",
    Skipped = "SKIPPED",
    Stats = "STATS",
    TraceHash = "TRACE_HASH",
    TraceCount = "TRACE_COUNT",
    TraceEvents = "TRACE_EVENTS",
    TraceText = "TRACE_TEXT",
    TraceSvg = "TRACE_SVG",
    PlacementSvg = "PLACEMENT_SVG",
    ClusterRing = "CLUSTER_RING",
    RingOf = "RING_OF",
    RingOpen = "RING_OPEN",
    RingClose = "RING_CLOSE",
    RingAdd = "RING_ADD",
    RingRemove = "RING_REMOVE",
    RingMembers = "RING_MEMBERS",
    RingPreferenceList = "RING_PREFERENCE_LIST",
    RingShares = "RING_SHARES",
    RingMoved = "RING_MOVED",
    RingSvg = "RING_SVG",
    Command = "COMMAND",
    ClusterEnd = "CLUSTER_END",
    Script = "SCRIPT",
    ToScript = "TO_SCRIPT",
    Send = "SEND",
    Told = "TOLD",
    TraceLast = "TRACE_LAST",
    OwnersOf = "OWNERS_OF",
    OwnersClose = "OWNERS_CLOSE",
    PieceMake = "PIECE_MAKE",
    PieceCall = "PIECE_CALL",
    PieceClose = "PIECE_CLOSE",
    StoreOpen = "STORE_OPEN",
    StoreClose = "STORE_CLOSE",
    StoreGet = "STORE_GET",
    StoreWrite = "STORE_WRITE",
    StoreSync = "STORE_SYNC",
    StoreStats = "STORE_STATS",
    StoreLevels = "STORE_LEVELS",
    SnapshotOpen = "SNAPSHOT_OPEN",
    SnapshotClose = "SNAPSHOT_CLOSE",
    ScanOpen = "SCAN_OPEN",
    ScanNext = "SCAN_NEXT",
    ScanClose = "SCAN_CLOSE",
}

impl Op {
    /// Returns the operation with the given number, or an internal error if there is none.
    pub(crate) fn from_number(number: i32) -> Result<Self, Failure> {
        usize::try_from(number)
            .ok()
            .and_then(|index| Self::ALL.get(index))
            .copied()
            .ok_or_else(|| Failure::internal(format!("there is no operation {number}")))
    }

    /// Returns whether this operation reads a cluster's trace.
    pub(crate) fn is_trace_op(self) -> bool {
        matches!(
            self,
            Self::TraceHash
                | Self::TraceCount
                | Self::TraceEvents
                | Self::TraceText
                | Self::TraceSvg
                | Self::TraceLast
        )
    }

    /// Returns whether this operation inspects or controls the partitions of a leader-based cluster.
    pub(crate) fn is_leader_op(self) -> bool {
        (Self::Mode as usize..=Self::LostWrites as usize).contains(&(self as usize))
    }

    /// Returns whether this operation acts on a service in front of a cluster, or on its regions.
    pub(crate) fn is_service_op(self) -> bool {
        (Self::CacheCreate as usize..=Self::RegionReport as usize).contains(&(self as usize))
    }

    /// Returns whether this operation acts on the data services of a Raft cluster, such as transactions.
    pub(crate) fn is_data_service_op(self) -> bool {
        (Self::Transact as usize..=Self::ServiceWait as usize).contains(&(self as usize))
    }

    /// Returns whether this operation acts on an embedded store, a snapshot or a scan.
    pub(crate) fn is_store_op(self) -> bool {
        (Self::StoreOpen as usize..=Self::ScanClose as usize).contains(&(self as usize))
    }

    /// Returns whether this operation acts on a hash ring.
    pub(crate) fn is_ring_op(self) -> bool {
        matches!(
            self,
            Self::RingOf
                | Self::RingOpen
                | Self::RingClose
                | Self::RingAdd
                | Self::RingRemove
                | Self::RingMembers
                | Self::RingPreferenceList
                | Self::RingShares
                | Self::RingMoved
                | Self::RingSvg
        )
    }
}

//! Tests repairing a store on a disk that returns errors.

use kvorum::storage::{REPAIRED_FILE, repair};

use super::*;

#[test]
fn a_failed_disk_call_during_repair_discards_no_healthy_file() {
    let seed = seed(11);
    let mut fixture = FaultyStore::healthy();
    assert_eq!(fixture.run(&workload(seed, ACTIONS)), []);
    fixture.store.flush().unwrap();
    fixture.store.close().unwrap();
    drop(fixture.store);
    let files = fixture.memory.list().unwrap();
    assert!(!files.iter().any(|name| name == REPAIRED_FILE));

    let disk = FaultDisk::over_memory(&fixture.memory);
    let vfs: Arc<dyn Vfs> = Arc::new(disk.clone());
    let healthy = repair(&vfs).unwrap();
    assert!(healthy.tables > 0, "SEED={seed}: the store has no SSTables");
    for nth in 1..=disk.calls(Calls::All) {
        disk.fail(CallFault::Io, Calls::All, FaultAt::Nth(nth));
        let outcome = repair(&vfs);
        disk.heal();
        let context = format!("SEED={seed}, call {nth} failed: {outcome:?}");
        assert_eq!(fixture.memory.list().unwrap(), files, "{context}");
        assert!(matches!(outcome, Err(Error::Io { .. })), "{context}");
    }
    assert_eq!(repair(&vfs).unwrap(), healthy);
}

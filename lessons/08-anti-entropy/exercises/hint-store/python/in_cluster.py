"""Your hint store delivers the writes that a replica missed. Anti-entropy is off, so nothing else can."""

import kvorum
from hint_store import HintStore

with kvorum.Cluster(nodes=3, seed=7, repair=0, hints=HintStore) as cluster:
    cluster.kill("n3")
    cluster.put("cart", "milk", via="n1")
    cluster.run_for(5)
    print("n3 is down during a write. Hints stored:", cluster.stats()["hints_stored"])

    cluster.restart("n3")
    cluster.run_for(30)
    print("n3 is back, and has", cluster.peek("n3", "cart"))
    assert cluster.peek("n3", "cart") == [b"milk"], "n1 should replay its hint to n3"

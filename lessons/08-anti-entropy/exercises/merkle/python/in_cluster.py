"""Anti-entropy uses your Merkle trees to find the write that a replica missed. Hints are off, and nobody reads."""

import kvorum
from merkle import Merkle

with kvorum.Cluster(nodes=3, seed=7, conflict="lww", hints=False, repair=5, difference=Merkle) as cluster:
    for number in range(50):
        cluster.put(f"cart-{number}", "milk", write="all")
    cluster.kill("n3")
    cluster.put("cart-7", "eggs", via="n1")
    cluster.run_for(5)
    cluster.restart("n3")
    print("n3 was down during a write, so it has", cluster.peek("n3", "cart-7"))

    cluster.run_for(30)
    print("After 30 seconds of anti-entropy, n3 has", cluster.peek("n3", "cart-7"))
    assert cluster.peek("n3", "cart-7") == [b"eggs"], "diff should find the leaf that differs"

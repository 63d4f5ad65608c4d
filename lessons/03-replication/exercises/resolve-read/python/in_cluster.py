"""Your read plan repairs a replica that missed a write. Hints and anti-entropy are off, so nothing else can."""

import kvorum
import resolve_read

with kvorum.Cluster(nodes=3, seed=7, conflict="lww", hints=False, repair=0, resolver=resolve_read) as cluster:
    cluster.put("cart", "milk", write="all")
    cluster.kill("n3")
    cluster.put("cart", "eggs", via="n1")
    cluster.restart("n3")
    cluster.run_for(5)
    print("n3 was down during a write, so it has", cluster.peek("n3", "cart"))

    read = cluster.get("cart", read="all", via="n3")
    cluster.run_for(1)
    print("A read returned", read.values, "and n3 now has", cluster.peek("n3", "cart"))
    assert read.values == [b"eggs"], "the read should return the newest value"
    assert cluster.peek("n3", "cart") == [b"eggs"], "the read should repair n3"

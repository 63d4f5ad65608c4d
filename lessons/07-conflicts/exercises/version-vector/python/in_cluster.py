"""Your version vectors decide whether a write replaces a value or becomes its sibling."""

import kvorum
import version_vector

with kvorum.Cluster(nodes=3, read=1, write=1, seed=7, versions=version_vector) as cluster:
    seen = cluster.put("cart", "milk", write="all")
    cluster.partition(["n1"], ["n2", "n3"])
    cluster.put("cart", "milk+eggs", context=seen, via="n1")
    cluster.put("cart", "milk+tea", context=seen, via="n2")
    cluster.heal()
    cluster.run_for(10)

    read = cluster.get("cart", read="all")
    print("Both sides of a network partition changed the cart. A read returns", read.values)
    assert read.values == [b"milk+eggs", b"milk+tea"], "both edits should survive, and replace the old cart"

    cluster.put("cart", "milk+eggs+tea", context=read.context, write="all")
    read = cluster.get("cart", read="all")
    print("The client merged them. A read returns", read.values)
    assert read.values == [b"milk+eggs+tea"], "the merged cart should replace both siblings"

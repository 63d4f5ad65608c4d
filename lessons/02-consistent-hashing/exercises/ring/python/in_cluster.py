"""Your ring chooses the replicas of each key. A node crashes, and then another one joins."""

import kvorum
from ring import Ring

KEYS = [f"cart-{number}" for number in range(60)]

with kvorum.Cluster(nodes=5, zones=3, seed=7, placement=Ring) as cluster:
    for key in KEYS:
        cluster.put(key, "milk")
    before = {key: cluster.owners(key) for key in KEYS}
    print("Your ring stores cart-0 on", before["cart-0"])

    cluster.kill(before["cart-0"][0])
    assert cluster.get("cart-0").values == [b"milk"], "the other two replicas should have the value"
    print("The first replica crashed, and cart-0 is still readable.")
    cluster.restart(before["cart-0"][0])

    cluster.join("n6")
    cluster.run_until_moved()
    moved = [key for key in KEYS if cluster.owners(key)[0] != before[key][0]]
    print(f"n6 joined, and became the first replica of {len(moved)} of {len(KEYS)} keys.")
    assert all(cluster.owners(key)[0] == "n6" for key in moved), "keys should move only to the new node"
    cluster.check_no_lost_writes()

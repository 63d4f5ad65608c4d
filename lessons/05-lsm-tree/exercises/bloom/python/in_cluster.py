"""Each SSTable gets one of your Bloom filters. A read skips the files whose filter says no."""

from collections import Counter

import kvorum
from bloom import Bloom

answers: Counter[bool] = Counter()


class CountingBloom(Bloom):
    def may_contain(self, key: bytes) -> bool:
        answer = super().may_contain(key)
        answers[answer] += 1
        return answer


# The tiny memtable makes each node write many SSTables.
with kvorum.Cluster(nodes=3, seed=7, memtable=2048, filter=CountingBloom) as cluster:
    for number in range(0, 200, 2):
        cluster.put(f"cart-{number}", "milk" * 25)
    for node in cluster.nodes:
        cluster.kill(node)
        cluster.restart(node)
    cluster.run_for(5)
    assert all(cluster.get(f"cart-{number}") for number in range(0, 200, 2)), "a filter should never hide a key"

    answers.clear()
    for number in range(1, 200, 2):
        cluster.get(f"cart-{number}")
    print(f"Reads of 100 missing keys skipped {answers[False]} files, and searched {answers[True]}.")
    assert answers[False] > 10 * answers[True], "the filters should rule out almost every file"

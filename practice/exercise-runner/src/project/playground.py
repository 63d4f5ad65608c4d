import kvorum

with kvorum.Cluster(nodes=5, seed=7) as cluster:
    cluster.put("cart", "milk")
    print(cluster.get("cart").values)

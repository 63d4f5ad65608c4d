/** Returns the running leader with the highest term. @param {PartitionView} [view] */
export const leaderOf = (view) =>
  [...(view?.replicas ?? [])].filter(([, it]) => it.role === "leader").sort(([, a], [, b]) => b.term - a.term)[0]?.[0];

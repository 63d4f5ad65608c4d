// Times, versions and frames in words: for captions, and for who does not see the picture.
"use strict";

(() => {
  /** @type {[string, number][]} */
  const UNITS = [
    ["h", 36e11],
    ["min", 6e10],
    ["s", 1e9],
  ];
  const time = (ns) => {
    const [unit, size] = UNITS.find(([, size]) => ns >= 2 * size) ?? ["ms", 1e6];
    return `${Number((ns / size).toFixed(unit === "ms" && ns >= size ? 1 : 3))} ${unit}`;
  };

  /** @param {Version} version */
  const value = ({ value, deadline }, at) => {
    if (value === null) return "tombstone";
    return deadline !== null && deadline <= at ? `${value} (expired)` : value;
  };
  const values = (versions, at) => versions?.map((it) => value(it, at)).join(", ") || "nothing";

  /** @param {Version} version */
  const version = (version, at) => {
    const left = (version.deadline ?? 0) - at;
    return `${value(version, at)}, version ${version.name}${left > 0 ? `, expires in ${time(left)}` : ""}`;
  };
  const versions = (held, at) => held?.map((it) => version(it, at)).join("; ") || "nothing";

  /** @param {Frame} sight */
  const beliefs = ({ hints, doubts }) => [
    ...hints.map(([node, count]) => `stores ${count} hint${count === 1 ? "" : "s"} for n${node}`),
    ...doubts.map(([node, how]) => (how === "dead" ? `has marked n${node} as down` : `suspects n${node}`)),
  ];

  const term = ({ term }, mode) => `${mode === "raft" ? "term" : "epoch"} ${term}`;

  /** With a view, a leader that has been replaced is called stale. */
  const role = ({ role, term }, mode, view) => {
    const name = (mode === "primary" && { leader: "primary", follower: "replica" }[role]) || role;
    return role === "leader" && view && term < view.leaderTerm ? `stale ${name}` : name;
  };

  /** A replica's vote, or the votes that it has as a candidate. @param {ReplicaState} replica @param {Scene} scene */
  const vote = ({ role, vote, votes, voters }, { leaders, nodes }) => {
    const isRaft = leaders?.mode === "raft";
    // In primary mode, every node of the cluster votes.
    const needed = Math.floor((isRaft ? voters : nodes.length) / 2) + 1;
    if (votes.length > 0) return `${votes.length} of ${needed} votes`;
    if (!vote) return "";
    return isRaft ? `voted for n${vote}` : ["leader", "down"].includes(role) ? "" : `follows n${vote}`;
  };

  /** @param {Frame} message */
  const isRefusal = ({ label }) => label === "no vote" || label === "no pre-vote";

  /** Rewords a script line's output so that it completes "The result is". @param {string} printed */
  const result = (printed) =>
    printed
      .replace(/^\(nothing\)$/, "empty")
      .replaceAll("(nothing)", "no value")
      .replace(/^([a-z]+(?:_[a-z]+)+) (\d+)$/, (_, name, count) => `${count} ${name.replaceAll("_", " ")}`)
      .replace(
        /^failed: (.*)/,
        (_, reason) => `a failed check: ${reason.replace(/^\w+/, (it) => it.replaceAll("_", " "))}`,
      );

  /** @param {Frame} frame */
  const says = (frame, key) => {
    const { node, text, start, at, step } = frame;
    if (frame.story && (frame.kind !== "line" || step.ok)) return frame.story;
    switch (frame.kind) {
      case "line":
        if (!step.ok && step.printed === "") return "The run failed at this line";
        return step.ok ? "" : `Unexpected result: this line printed ${step.printed}`;
      case "call":
        return `A ${frame.record === undefined ? "client" : "service"} sends n${node} a request: ${text}`;
      case "answer":
        return `n${node} responds after ${time(at - start.at)}: ${text}`;
      case "send":
        if (frame.reason) return `n${node} sends n${frame.to} ${frame.phrase}, because ${frame.reason}`;
        if (frame.phrase) return `n${node} sends n${frame.to} ${frame.phrase}`;
        return `n${node} sends “${frame.label}” to n${frame.to}`;
      case "arrive":
        return `“${start.label}” from n${start.node} reaches n${start.to}`;
      case "lose":
        return `“${start.label}” from n${start.node} to n${start.to} is lost: ${text}`;
      case "stored":
        return frame.phrase ?? `n${node} has saved a ${text} to disk (fsync)`;
      case "sight": {
        const held = frame.holds[key]?.length ? [`holds ${values(frame.holds[key], at)}`] : [];
        const all = [...held, ...beliefs(frame)];
        return all.length > 0 ? `n${node} ${all.join(", ")}` : "";
      }
      case "output":
        return frame.phrase ?? `n${node} logs “${text}”`;
      case "folded":
        return `${frame.count.toLocaleString("en")} more events are hidden`;
      default:
        return frame.story ?? text;
    }
  };

  /** @param {Key} key */
  const key = ({ name, table }) => (table ? `${name} (${table})` : name);

  window.kvorum.words = { time, values, versions, beliefs, term, role, vote, isRefusal, result, says, key };
})();

// The guided tour's script. Each step adds lines to one scenario, which the engine runs again from the start.

/** Hints and repair are off, so that a node that missed a write stays stale until the tour has shown it. */
export const SETUP = [
  "cluster nodes=3 replication=3 read=2 write=2 conflict=lww digests=off hints=off repair=off readrepair=off seed=7",
  "put cart milk write=3 via n1",
];

/**
 * @typedef {object} TourStep
 * @property {string} title
 * @property {string} question
 * @property {string[]} before The lines that set up the situation before the question is asked.
 * @property {string} asked The line whose result the visitor predicts.
 * @property {Record<string, string>} choices Each answer, with the value that the line reads or else "ok" or "error".
 * @property {string} explanation
 */

/** @type {TourStep[]} */
export const STEPS = [
  {
    title: "Node n3 is down",
    question: "The client now writes `eggs`, and waits for two nodes to confirm it. What happens to the write?",
    before: ["kill n3"],
    asked: "put cart eggs via n1",
    choices: { "It succeeds": "ok", "It fails": "error" },
    explanation: "Nodes n1 and n2 confirmed the write, so it succeeded without n3.",
  },
  {
    title: "Node n3 is back",
    question: "The client reads the cart from n3 only. What does it get?",
    before: ["restart n3", "run 5s"],
    asked: "get cart read=1 to=n3 via n3",
    choices: { eggs: "eggs", milk: "milk", "An error": "error" },
    explanation: "Node n3 missed the write and doesn't know it, so it returned the old value. This is a stale read.",
  },
  {
    title: "Ask two nodes instead",
    question: "This time, the client reads from both n2 and n3. What does it get?",
    before: [],
    asked: "get cart read=2 to=n2,n3 via n3",
    choices: { eggs: "eggs", milk: "milk", "An error": "error" },
    explanation:
      "Node n3 also asked n2, and the newer value wins. Any two of the three nodes include at least one that has the write.",
  },
  {
    title: "Now two nodes are down",
    question: "The client writes `tea`, and again waits for two nodes. What happens to the write?",
    before: ["kill n2", "kill n3"],
    asked: "put cart tea via n1",
    choices: { "It succeeds": "ok", "It fails": "error" },
    explanation:
      "Only n1 can confirm, so the write times out. Its outcome is unknown, because n1 keeps it. Waiting for two nodes tolerates just one failure.",
  },
];

export const CONCLUSION = {
  title: "You just learned quorums",
  /** The step whose picture shows the overlap. */
  step: 2,
  text: "With N = 3 nodes, write to W = 2 and read from R = 2. Every read then overlaps the last successful write, because R + W > N. Next, you design a store.",
};

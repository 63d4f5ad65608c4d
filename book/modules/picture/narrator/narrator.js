// Turns events into captions, for labs, the player, counterexamples and a learner's own store. What happens to a key, and why,
// comes worded from the engine's narrator, as a frame's `effect` or `evidence`. This words the moves and the other events.
// `describe` gives every detail of a frame, and `summarizer` gives only what a first-time reader needs. Typed data decides
// what is said, and recorded text is only quoted. Sentences have no final period.
import { leaderOf } from "../leader.js";
import { changes } from "./changes.js";
import { cluster, gateway, service } from "./events.js";
import { words } from "./words.js";

/** @type {Record<string, (event: any) => string>} */
const SENTENCES = { ...gateway, ...service, ...cluster };
const RECORD_KEY = /(?<=\b(?:write|get|scan|delete) )(txn|checkpoint|manifest|chunk)\/[^\s)]*( limit=\d+)?/;

/**
 * What a message does, by its label. Acknowledgments and other replies that surprise nobody have no caption.
 * @type {Record<string, (from: string, to: string) => string>}
 */
const MESSAGES = {
  put: (from, to) => `${from} sends the write to ${to}`,
  replicate: (from, to) => `${from} sends its new log entries to ${to}`,
  append: (from, to) => `${from} sends its new log entries to ${to}`,
  read: (from, to) => `${from} asks ${to} for the value`,
  scan: (from, to) => `${from} asks ${to} for the keys in the range`,
  ask: (from, to) => `${from} isn't a replica of this key, so it asks ${to} to coordinate`,
  forward: (from, to) => `${from} forwards the request to ${to}`,
  "read repair": (from, to) => `Read repair: ${from} sends ${to} the missing version`,
  hint: (from, to) => `${from} asks ${to} to hold the write as a hint`,
  replay: (from, to) => `Hinted handoff: ${from} replays a stored write to ${to}`,
  branches: (from, to) => `Anti-entropy: ${from} finds that its Merkle tree differs from that of ${to}`,
  cells: (from, to) => `Anti-entropy: ${from} sends ${to} the data that differs`,
  purge: (from, to) => `${from} tells ${to} that the tombstones can be purged`,
  "stream page": (from, to) => `${from} streams its data to ${to}`,
  busy: (from) => `${from} is still copying its data, so it rejects the read`,
  prepare: (from, to) => `Paxos: ${from} asks ${to} for a promise`,
  refused: (from, to) => `Paxos: ${from} rejects the proposal of ${to}, because it has seen a higher one`,
  heartbeat: (from, to) => `${from} asks ${to} to confirm that it is still the leader`,
  "pre-vote?": (from, to) => `${from} asks ${to} whether it could win an election`,
  "vote?": (from, to) => `${from} asks ${to} for a vote`,
  vote: (from, to) => `${from} votes for ${to}`,
  "down?": (from) => `${from} has stopped hearing from the primary, and asks the others whether it is down`,
  snapshot: (from, to) => `${from} sends ${to} a snapshot of its data`,
  "full-resync": (from, to) => `${from} sends ${to} a full copy of its data`,
};

/** A caption of more characters would push a phone's controls down. */
const CAPTION_CHARACTERS_MAX = 125;

/**
 * Adds as much of a response's evidence as fits. Its first sentence always stays, and can take the place of the duration.
 * @param {string} claim @param {string} duration @param {Frame} answer
 */
const withEvidence = (claim, duration, { evidence = [] }) => {
  const captions = evidence.map((_, at) => [claim + duration, ...evidence.slice(0, at + 1)].join(". "));
  const shortest = evidence.length > 0 ? `${claim}. ${evidence[0]}` : claim + duration;
  return captions.findLast((it) => it.length <= CAPTION_CHARACTERS_MAX) ?? shortest;
};

/** A digest read is a read too. @param {Frame} message */
const labelOf = ({ label }) => (label === "read digest" ? "read" : label);

/** A line that sends many requests gets one summary for all of them. @param {Step} [step] */
const isBulk = (step) => step?.verb === "load" || step?.verb === "traffic";
/** @param {number[]} nodes */
const listAll = (nodes) => words.nodes(nodes, Infinity);

/** @type {Narrator["event"]} */
const describeEvent = (event) => (event ? SENTENCES[event.kind]?.(event) : undefined);

/** @type {Narrator["faults"]} */
const describeFaults = (faults) => {
  const [{ kind, node, span = 0, groups = [], damage, event }] = faults;
  const verbs = {
    kill: ["crashes", "crash"],
    restart: ["restarts", "restart"],
    wipe: ["loses its disk and everything on it", "lose their disks"],
  }[kind];
  if (verbs)
    return `${listAll(faults.map((it) => it.node))} ${verbs[faults.length === 1 ? 0 : 1]}${damage ? `: ${damage}` : ""}`;
  if (faults.length > 1) return faults.map((it) => describeFaults([it])).join(". ");
  const [from, to] = groups.map((group) => words.nodes(group));
  switch (kind) {
    case "disk":
    case "clock":
      return describeEvent(event);
    case "pause":
      return `n${node} freezes for ${words.duration(span)}`;
    case "cut":
      return `${from} ${groups[0].length > 1 ? "are" : "is"} cut off from ${to}`;
    case "partition":
      return `The network splits into ${groups.map((group) => `{${group.map((it) => `n${it}`).join(", ")}}`).join(" and ")}`;
    case "oneway":
      return `Messages from ${from} to ${to} are lost`;
    case "hold":
      return `Messages from ${from} to ${to} are delayed`;
    case "release":
      return `The delayed messages from ${from} to ${to} continue`;
    case "heal":
      return "The network heals";
    default:
      return undefined;
  }
};

/** @type {Narrator["describe"]} */
const describe = (frame, key = 0) => {
  const { node, text, start, at, step } = frame;
  if (frame.story && (frame.kind !== "line" || step.ok)) return frame.story;
  switch (frame.kind) {
    case "line":
      if (!step.ok && step.printed === "") return "The run failed at this line";
      return step.ok ? "" : `Unexpected result: this line printed ${step.printed}`;
    case "call":
      return `A ${frame.record === undefined ? "client" : "service"} sends n${node} a request: ${text}`;
    case "answer":
      return [`n${node} responds after ${words.time(at - start.at)}: ${text}`, ...(frame.evidence ?? [])].join(". ");
    case "send":
      if (frame.reason) return `n${node} sends n${frame.to} ${frame.phrase}, because ${frame.reason}`;
      if (frame.phrase) return `n${node} sends n${frame.to} ${frame.phrase}`;
      return `n${node} sends “${frame.label}” to n${frame.to}`;
    case "arrive":
      return `“${start.label}” from n${start.node} reaches n${start.to}`;
    case "lose":
      return `“${start.label}” from n${start.node} to n${start.to} is lost: ${text}`;
    case "sight": {
      const held = frame.holds[key]?.length ? [`holds ${words.values(frame.holds[key], at)}`] : [];
      const all = [...held, ...words.beliefs(frame)];
      return all.length > 0 ? `n${node} ${all.join(", ")}` : "";
    }
    case "output":
      return frame.is_activity ? `n${node} ${text}` : `n${node} logs “${text}”`;
    case "folded":
      return `${frame.count.toLocaleString("en")} more events are hidden`;
    case "failure":
      return "The check fails here";
    default:
      return frame.story ?? describeEvent(frame.event) ?? describeFaults([frame]) ?? text;
  }
};

/** Describes a line whose effect has no frame of its own. @param {Step} step @param {Scene} scene */
const summarizeLine = ({ verb, subject, action, result, printed }, { nodes }) => {
  const error = words.errorOf(result);
  if (verb === "restart" && error)
    return `${nodes.length === 1 ? "The node" : subject} fails to start, with “${printed}”`;
  if (verb === "repair") return "An operator starts anti-entropy repair";
  if (verb === "join" || verb === "leave") return error ? undefined : `${subject} ${verb}s the cluster`;
  return describeEvent(action) ?? (verb === "link" ? "One link becomes slower" : undefined);
};

/** @param {Frame} call */
const summarizeRequest = ({ event, node, text }) => {
  const sends = (/** @type {string} */ action) => `A client ${action}, through n${node}`;
  if (event?.kind === "Put") return sends(`writes ${event.value} to ${event.key}`);
  if (event?.kind === "Get") return sends(`reads ${event.key}`);
  if (event?.kind === "Delete") return sends(`deletes ${event.key}`);
  if (event?.kind === "Scan") return sends(`scans ${event.from || "all keys"}`);
  return `A client sends n${node} “${text}”`;
};

/** @param {Frame} answer */
const summarizeResponse = (answer) => {
  const { event, node, text, at, start } = answer;
  const after = ` after ${words.time(at - start.at)}`;
  if (event?.kind === "Rejected") return withEvidence(`The request fails with “${text}”`, after, answer);
  if (event?.kind === "Acknowledged")
    return withEvidence(`The store acknowledges the write through n${node}`, `,${after}`, answer);
  const isMissing = start.event?.kind === "Get" && event?.kind === "Found" && event.values.length === 0;
  return withEvidence(isMissing ? `n${node} finds nothing` : `n${node} returns ${text}`, "", answer);
};

/** @param {Frame} message @param {Frame[]} batch The messages that leave at the same moment. */
const summarizeMessage = (message, batch) => {
  const [{ node, to, reason }, label] = [message, labelOf(message)];
  if (words.isRefusal(message)) return `n${node} refuses to vote for n${to}${reason ? `, because ${reason}` : ""}`;
  const receivers = batch.filter((it) => it.node === node && labelOf(it) === label).map((it) => it.to);
  return MESSAGES[label]?.(`n${node}`, words.nodes(receivers));
};

/** Messages that leave together and are lost for one reason share a sentence. @param {Frame} loss @param {Frame[]} batch */
const summarizeLoss = ({ start, text }, batch) => {
  const lost = batch.filter(({ node, end }) => node === start.node && end?.kind === "lose" && end.text === text);
  const [subject, verb] = lost.length > 1 ? ["messages", "are"] : ["message", "is"];
  return `The ${subject} from n${start.node} to ${words.nodes(lost.map((it) => it.to))} ${verb} lost, because ${text}`;
};

/** @param {Frame} frame @param {Film} film */
const summarizeReplica = ({ node, mark, summary, state, place }, film) => {
  const campaigns = summary && !mark && (state?.role === "candidate" || state?.role === "pre-candidate");
  if (!campaigns || film.elections.timersAt(film.momentAt(place), false).get(node) !== 0) return summary;
  const effect = state.role === "candidate" ? `, so it becomes a candidate in term ${state.term}` : "";
  return `The election timer of n${node} expires${effect}`;
};

/** @type {Narrator["summarizer"]} */
const summarizer = (film) => {
  /** @type {Map<number, Frame[]>} */
  const batches = new Map();
  for (const frame of film.frames.filter((it) => it.kind === "send"))
    batches.set(frame.place, [...(batches.get(frame.place) ?? []), frame]);

  return (frame) => {
    const { kind, step, text, start, event, node } = frame;
    if (frame.story !== undefined) return frame.story;
    // With services, the story is theirs. Raft gets a summary only when a partition has a new leader.
    if (film.services && ["send", "lose", "replica"].includes(kind) && frame.mark !== "elected") return undefined;
    if (isBulk(step) && ["call", "send", "lose"].includes(kind)) return undefined;
    if (frame.effect) return film.services ? undefined : frame.effect;
    switch (kind) {
      case "line":
        return summarizeLine(step, film.scene);
      case "call":
        return summarizeRequest(frame);
      case "answer":
        return isBulk(start.step) ? undefined : summarizeResponse(frame);
      case "send":
        return summarizeMessage(frame, batches.get(frame.place) ?? []);
      case "lose":
        return labelOf(start) in MESSAGES ? summarizeLoss(frame, batches.get(start.place) ?? []) : undefined;
      case "replica":
        return isBulk(step) && !frame.headline ? undefined : summarizeReplica(frame, film);
      case "store":
        return isBulk(step) && !frame.label ? undefined : frame.summary;
      case "stored": {
        const record = event?.kind === "Synced" && event.record;
        const isTold = film.frames.some((it) => it.effect && it.step === step);
        if (record === "hint") return isTold ? undefined : `n${node} stores a hint`;
        return !isBulk(step) && film.scene.nodes.length === 1 && record === "write"
          ? `n${node} calls fsync`
          : undefined;
      }
      case "note":
        if (event) return event.kind === "EpochEntered" || event.kind === "DiskFailed" ? undefined : describe(frame);
        // A node's name stays in lowercase.
        return text.replace(/^(?!n\d)./, (first) => first.toUpperCase());
      default:
        return describeFaults([frame]);
    }
  };
};

/** Describes the latest fault together with the earlier ones of its kind. @param {Fault[]} faults */
const describeLatestFault = (faults) => {
  const latest = faults.at(-1);
  if (!latest) return undefined;
  const alike = faults.filter(
    ({ kind, groups }) => kind === latest.kind && `${groups?.[0]}` === `${latest.groups?.[0]}`,
  );
  if (latest.kind === "kill")
    return `${words.nodes(alike.map((it) => it.node))} ${alike.length > 1 ? "are" : "is"} down`;
  if (latest.kind !== "hold" && latest.kind !== "oneway") return describeFaults([latest]);
  return describeFaults([
    { ...latest, groups: [latest.groups?.[0] ?? [], alike.flatMap((it) => it.groups?.[1] ?? [])] },
  ]);
};

/** @type {Narrator["situation"]} */
const situation = (film) => {
  const { nodes, keys, leaders } = film.scene;
  if (film.services) return "The services keep their data in the Raft cluster below them";
  const moment = film.momentAt(film.length);
  const leader = leaderOf(moment.view);
  const key = keys.find((it) => !words.isGenerated(it));
  let layout = nodes.length === 1 ? "One node stores all the data" : `The cluster has ${nodes.length} nodes`;
  if (leader) layout = `n${leader} is the ${leaders?.mode === "raft" ? "leader" : "primary"}`;
  else if (nodes.length > 1 && key) layout = `The replicas of ${key.name} are ${words.nodes(key.owners)}`;
  return [layout, describeLatestFault(moment.faults)].filter(Boolean).join(". ");
};

/** @type {Narrator["round"]} */
const round = (sends, lost, summary) => {
  const [senders, receivers] = [sends.map((it) => it.node), sends.map((it) => it.to)];
  const isBroadcast = new Set(senders).size === 1;
  const sent =
    summary || `${listAll(senders)} ${isBroadcast ? "sends" : "send"} “${sends[0].label}” to ${listAll(receivers)}`;
  if (lost.length === 0) return sent;
  const ends = isBroadcast ? `to ${listAll(lost.map((it) => it.to))}` : `from ${listAll(lost.map((it) => it.node))}`;
  return `${sent}. ${lost.length === 1 ? `The message ${ends} is` : `The messages ${ends} are`} lost`;
};

/** @type {Narrator["tellsResult"]} */
const tellsResult = ({ kind, event, story, step }) =>
  kind === "result"
    ? !!story
    : kind === "answer" && story === undefined && JSON.stringify(event) === JSON.stringify(step.result);

/** @type {Narrator["output"]} */
const output = (printed) => `The result is ${words.result(printed)}`;

/** @type {Narrator["result"]} */
const describeResult = (step, response) => {
  const [{ result, printed, detail }, error] = [step, words.errorOf(step.result)];
  if (error === "ambiguous") return `The client gets “${printed}”, so it doesn't know the outcome`;
  // A caption has room for an error's cause, but not for its heading or its advice.
  if (error)
    return detail ? `The request fails: ${detail.replace(/^.*?: |; .*/g, "")}` : `The request fails with “${printed}”`;
  if (response && tellsResult(response)) return "";
  if (result?.kind === "Acknowledged") return step.service ? "The request succeeds" : "";
  return output(printed);
};

/** @type {Narrator["ending"]} */
const ending = ({ is_cut }, failed) => {
  if (!failed) return is_cut ? "The rest of this run is too long to show." : "The run is over.";
  const { source, expected, printed, result } = failed;
  // A line about availability expects a typical result, which would hide that the error is what matters.
  if (expected && words.errorOf(result) && !expected.startsWith("error"))
    return `The claim needs “${source}” to succeed, but it gave “${printed}”.`;
  if (expected) return `The claim needs “${source}” to give “${expected}”, but it gave “${printed}”.`;
  const isUnknown = result?.kind === "Checked" && result.holds === null;
  return `The check “${source}” ${isUnknown ? "has no verdict" : "fails"}: ${printed}`;
};

/** @type {Narrator["hideRecordKeys"]} */
const hideRecordKeys = (frame) => {
  const { kind, text, event, state } = frame;
  const hide = (/** @type {string} */ text) =>
    text.replace(RECORD_KEY, (_, name) => `the ${name === "txn" ? "coordinator record" : name}`);
  if (kind === "call" && frame.record)
    frame.text =
      event?.kind === "RecordDelete" || (event?.kind === "ChunkWrite" && event.contents === null)
        ? hide(`delete ${frame.record}`)
        : hide(text);
  if (kind === "send") {
    frame.text = frame.label === "result" && text.includes("\ufffd") ? "binary data" : hide(text);
    frame.phrase &&= hide(frame.phrase);
  }
  if (state) frame.state = { ...state, entries: state.entries.map((it) => ({ ...it, text: hide(it.text) })) };
};

/** @type {Narrator} */
export const narrator = {
  ...changes,
  describe,
  summarizer,
  situation,
  round,
  output,
  ending,
  tellsResult,
  hideRecordKeys,
  event: describeEvent,
  faults: describeFaults,
  result: describeResult,
  start: ({ nodes }) => `The cluster starts with ${words.counted(nodes.length, "node")}`,
  command: ({ source }) => `A client sends “${source}”`,
  isGatewayEvent: (event) => !!event && event.kind in gateway,
  /** @returns {event is RecordedServiceStep} */
  isServiceEvent: (event) => !!event && event.kind in service,
};

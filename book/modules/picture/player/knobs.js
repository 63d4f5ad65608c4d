// The knobs of a script: N, R and W, the switches and times that it names itself, and the network. Each rewrites the script.
import { div, element, slider } from "../../core/elements.js";

// The others are folded away.
const OPEN_MAX = 4;
const TIMES = "1ms 2ms 5ms 10ms 20ms 50ms 100ms 200ms 500ms 1s 2s 5s 10s 20s 30s 1m 5m 10m 1h".split(" ");
const MS = { us: 0.001, ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };
const CLUSTER = /^(\S+: +)?cluster\b/;
const upTo = (last) => Array.from({ length: Number(last) }, (_, at) => `${at + 1}`);
const size = (text) => Number.parseFloat(text) * (MS[text.match(/[a-z]+$/)?.[0]] ?? 1) || 0;
const among = (values, own) => (values.includes(own) ? values : [...values, own].sort((a, b) => size(a) - size(b)));

const SWITCH = ["off", "on"];

// The settings of the leader-based modes. An election timeout must be from 3 to 1,000 heartbeat intervals.
const offeredWithLeaders = ({ mode, nodes, replication, heartbeat }) => {
  const counts = ["0", ...upTo(replication - 1)];
  const beats = (time) => size(time) / size(heartbeat);
  const timeouts = TIMES.filter((time) => beats(time) >= 3 && beats(time) <= 1000 && size(time) <= size("5s"));
  const own = {
    raft: [
      ["prevote", "pre-vote", SWITCH, true],
      ["checkquorum", "check-quorum", SWITCH, true],
      ["leasereads", "lease reads", SWITCH, false],
    ],
    primary: [
      ["wait", "replicas to wait for", counts, true],
      ["minreplicas", "minimum replicas", counts, true],
    ],
  };
  return [
    ["replication", "replication factor", upTo(Math.min(nodes, 7)), nodes > 1],
    ["election", "election", timeouts, true],
    ...own[mode],
    ["partitions", "partitions", ["1", "2", "4", "8", "16"], false],
    ["backlog", "log entries kept", ["1", "2", "5", "10", "100", "1000"], false],
  ];
};

// A setting, its label, its values, and whether it is offered where the script does not name it.
const offered = (settings, asks) => {
  const { nodes, replication, mode = "leaderless" } = settings;
  const isNetwork = asks && nodes > 1;
  const shared = [
    ["loss", "message loss", ["0%", "1%", "5%", "10%", "20%", "50%"], isNetwork],
    ["delay", "network delay", TIMES.slice(0, 8), isNetwork],
    ["seed", "random seed", upTo(20), true],
  ];
  if (mode !== "leaderless") return [...offeredWithLeaders(settings), ...shared];
  return [
    ["replication", "N", upTo(Math.min(nodes, 7)), isNetwork],
    ["read", "R", upTo(replication), isNetwork],
    ["write", "W", upTo(replication), isNetwork],
    ["nodes", "nodes", asks ? [] : upTo(12).slice(replication - 1), true],
    ["tokens", "tokens per node", "1 2 4 8 16 32 64 128 256".split(" "), false],
    ["placement", "placement", ["ring", "allocated", "modulo", "jump", "rendezvous", "slots"], !asks],
    ["sloppy", "sloppy quorum", ["off", "on"], false],
    ["hints", "hinted handoff", ["off", "on"], false],
    ["readrepair", "read repair", ["off", "async", "blocking"], false],
    ...shared,
  ];
};

const withSetting = (line, name, value) => {
  const named = new RegExp(` ${name}=\\S+`);
  return line.replace(named.test(line) ? named : /(?= +#| *$)/, ` ${name}=${value}`);
};

// No level may ask for more copies than there are.
const withinCopies = (line, copies) =>
  line
    .replace(/(?<= (?:read|write)=)\d+/g, (level) => Math.min(level, copies))
    .replace(/(?<= (?:wait|minreplicas)=)\d+/g, (count) => Math.min(count, copies - 1));

/** @param {Ran} ran */
const ofSettings = (ran, lines) => {
  const [{ settings }, clusters] = [ran.scenes[0], lines.filter((line) => CLUSTER.test(line))];
  const asks = ran.scenes.some((scene) => scene.end > 0);
  // What differs between two clusters of a lab is what it compares.
  const isShared = (name) => ran.scenes.every((scene) => scene.settings[name] === settings[name]);
  // R and W turn nothing where every request has a level of its own.
  const REQUESTS = {
    read: /\b(m?get|scan|load) (?!.*read=)/,
    write: /\b(m?put|delete|incr|add|remove|set|load) (?!.*write=)/,
  };
  const matters = (name) => ran.steps.some((step) => REQUESTS[name]?.test(step.source) ?? true);
  // A knob rewrites every cluster, so its setting must apply to all of their modes.
  const applies = (name) => ran.scenes.every((scene) => offered(scene.settings, asks).some(([it]) => it === name));
  return offered(settings, asks)
    .filter(([name]) => matters(name) && applies(name))
    .filter(([name, , , isUsual]) => isShared(name) && clusters.some((line) => isUsual || line.includes(` ${name}=`)))
    .map(([name, label, values]) => {
      const turn = (value) => {
        const turned = lines.map((line) => (CLUSTER.test(line) ? withSetting(line, name, value) : line));
        return name === "replication" ? turned.map((line) => withinCopies(line, value)) : turned;
      };
      const value = settings[name] === "quorum" ? `${(Number(settings.replication) >> 1) + 1}` : settings[name];
      return { id: name, label, values, value, turn };
    });
};

/** Times, and levels that a line has of its own. @param {Ran} ran */
const ofLines = (ran, lines) =>
  ran.steps.flatMap(({ line, source }) => {
    if (/^(cluster|expect) /.test(source)) return [];
    const time = source.match(/^(at |run |pause \S+ |clock \S+ [+-]|.* (?:delay|slow|ttl)=)([\d.]+[a-z]+)(?= |$)/);
    const scene = ran.scenes.find((it) => it.frames.some((frame) => frame.line === line));
    const level = source.match(scene?.leaders ? /( wait=)(\d+)/ : /( (?:read|write)=)(\d+)/);
    const [whole, lead, value] = time ?? level ?? [];
    if (!whole) return [];
    const counts = scene?.leaders && ["0", ...upTo(Number(scene.settings.replication) - 1)];
    const values = time ? TIMES : (counts ?? upTo(ran.scenes[0].settings.replication));
    const turn = (to) =>
      lines.with(
        line - 1,
        lines[line - 1].replace(whole, () => lead + to),
      );
    const name = lead.match(/(\w+)=$/)?.[1] ?? lead.split(" ")[0];
    return [{ id: `${line}`, label: `${name}, line ${line}`, values, value, turn }];
  });

/** @param {(script: string) => void} turned */
export const knobs = (turned) => {
  const [first, rest] = [0, 1].map(() => div("knobs"));
  const more = element("details", { hidden: true }, element("summary", {}, "More settings"), rest);
  // A knob stays while it is turned, and keeps the value that it began with among its own.
  const made = new Map();
  const show = (script, ran, isNew) => {
    const lines = script.split("\n");
    const settings = ran.scenes.length > 0 ? ofSettings(ran, lines) : [];
    const isLate = (knob) => ["loss", "delay", "seed"].includes(knob.id);
    const all = [...settings.filter((it) => !isLate(it)), ...ofLines(ran, lines), ...settings.filter(isLate)];
    if (isNew) {
      for (const room of [first, rest]) room.replaceChildren();
      made.clear();
    }
    for (const { id, label, values, value, turn } of all.filter((it) => it.values.length > 1 || made.has(it.id))) {
      if (!made.has(id)) {
        made.set(id, { ...slider(label), usual: value });
        (made.size > OPEN_MAX ? rest : first).append(made.get(id).box);
      }
      const { set, usual } = made.get(id);
      set(
        among(values, /^([RW]$|read,|write,|wait,|.* replicas$|replicas )/.test(label) ? value : usual),
        value,
        (to) => turned(turn(to).join("\n")),
      );
    }
    more.hidden = made.size <= OPEN_MAX;
  };
  return { box: element("div", {}, first, more), show };
};

// One moment of a film: the nodes in the order of their ring, what each holds, and the messages between them.
"use strict";

(({ element, div, drawn, words }) => {
  // More nodes than these are dots, and more messages too.
  const [CARDS_MAX, LABELS_MAX] = [9, 6];
  const CUTS_MAX = 60;
  // Zones and regions are drawn side by side, up to this many and with this many nodes in each.
  const [SITES_MAX, SITE_NODES_MAX] = [3, 3];
  // Their top edge, and the top edge of their nodes, in percent of the height.
  const [SITE_TOP, SITE_NODES_TOP] = [1, 13];
  // Replicas have larger cards. With more nodes than this they would overlap on a circle, so each gets its own row.
  const CIRCLED_REPLICAS_MAX = 6;
  const ROW_PIXELS = 90;
  // Nodes are numbered from 1, so this number stands for the client.
  const CLIENT = 0;
  const RESPONSE_CHARS_MAX = 10;
  // The fraction of its way that a lost message covers.
  const LOST_AT = 0.6;
  // The gap around a label, the width of the cross on a lost message, and the height of a label that must stay inside.
  const [GAP_PIXELS, CROSS_PIXELS, EDGE_PIXELS] = [2, 12, 16];
  // Up to this many nodes have larger cards.
  const FEW_NODES_MAX = 4;
  // The number of log entries on a replica's card. Each further digit in their indexes takes the room of one entry.
  const [STRIP_ENTRIES_MIN, STRIP_ENTRIES_MAX] = [2, 5];
  // The number of colors that terms cycle through.
  const TERM_COLORS = 4;
  // The room around a replica's card for the outline that marks a coordinator.
  const OUTLINE_PIXELS = 5;
  // A request and its response share a line if together they are no longer than this.
  const EXCHANGE_CHARS_MAX = 30;
  // More cut links than this get no crosses, which would hide the nodes.
  const CROSSED_CUTS_MAX = 20;
  const FLASH_MS = 900;
  const calm = matchMedia("(prefers-reduced-motion: reduce)");
  const DOT = { width: 13, height: 13 };
  // The offsets that a label tries, in pixels along its way and to the right of it. It prefers to keep right, so that a
  // request and a reply pass each other.
  const LANES = [0, 24, -24, 48].flatMap((along) =>
    [10, -14, 34, -38, 58].map((right) => /** @type {[number, number]} */ ([along, right])),
  );
  LANES.sort((a, b) => Math.hypot(...a) - Math.hypot(...b));

  const shortened = (text) => (text.length > RESPONSE_CHARS_MAX ? `${text.slice(0, RESPONSE_CHARS_MAX - 1)}…` : text);

  /** Returns the center and size of a box that is centered on its `left` and `top`. @param {HTMLElement} box */
  const areaOf = (box) => ({ x: box.offsetLeft, y: box.offsetTop, width: box.offsetWidth, height: box.offsetHeight });
  const overlap = (a, b) =>
    Math.abs(a.x - b.x) < (a.width + b.width) / 2 + 1 && Math.abs(a.y - b.y) < (a.height + b.height) / 2 + 1;

  /** Returns whether the line from `a` to `b` passes through an area. */
  const crosses = (a, b, area) =>
    Math.abs((b.x - a.x) * (area.y - a.y) - (b.y - a.y) * (area.x - a.x)) <
      (Math.abs(b.x - a.x) * area.height + Math.abs(b.y - a.y) * area.width) / 2 &&
    overlap(area, { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2, width: Math.abs(b.x - a.x), height: Math.abs(b.y - a.y) });

  /** Returns a function from a lane to the area of a label that has gone part of the way from edge to edge. */
  const between = (from, to, { width, height }, gone) => {
    const length = Math.hypot(to.x - from.x, to.y - from.y) || 1;
    const [dx, dy] = [(to.x - from.x) / length, (to.y - from.y) / length];
    // A bend in the way has no size.
    const clearance = (area) =>
      !area.width
        ? 0
        : Math.min(
            length / 2,
            ((area.width + width) / 2 + GAP_PIXELS) / Math.abs(dx),
            ((area.height + height) / 2 + GAP_PIXELS) / Math.abs(dy),
          );
    const distance = clearance(from) + gone * (length - clearance(from) - clearance(to));
    return ([along, right]) => {
      const [x, y] = [from.x + dx * (distance + along) - dy * right, from.y + dy * (distance + along) + dx * right];
      return { x, y, width, height };
    };
  };

  const put = (box, [x, y]) => Object.assign(box.style, { left: `${x}%`, top: `${y}%` });
  const line = (name, [x1, y1], [x2, y2]) => drawn("line", { class: name, x1, y1, x2, y2 });

  /** @param {Moment} moment */
  const badges = (node, moment) => {
    const { faults, sights } = moment;
    const NAMES = { kill: "down", pause: "paused", FsyncIgnored: "ignores fsync" };
    const own = faults
      .filter((it) => it.node === node)
      .map((it) => NAMES[it.kind] ?? NAMES[it.event?.kind] ?? it.label);
    const hints = sights.get(node)?.hints.reduce((sum, [, count]) => sum + count, 0);
    const up = [...sights.values()].filter(
      (it) => !faults.some(({ kind, node }) => kind === "kill" && node === it.node),
    );
    const doubts = ["suspect", "dead"].map((how) => {
      const count = up.filter((it) => it.doubts.some((doubt) => doubt[0] === node && doubt[1] === how)).length;
      return count && `${how === "dead" ? "marked down" : "suspected"} by ${count} ${count === 1 ? "node" : "nodes"}`;
    });
    return [...own, hints && `${hints} hint${hints === 1 ? "" : "s"}`, ...doubts].filter(Boolean);
  };

  /** Spreads the replicas evenly among the other nodes, which leaves the most room for their messages. */
  const seated = (nodes, replicas) => {
    const [hosts, seats] = [true, false].map((isHost) => nodes.filter((node) => replicas.has(node) === isHost));
    for (const [at, node] of hosts.entries()) seats.splice(Math.round((at * nodes.length) / hosts.length), 0, node);
    return seats;
  };

  /** Draws the end of a replica's log. All replicas show the same indexes. @param {PartitionView} view */
  const logStrip = (node, view, isRaft) => {
    const { entries = [], base = 0, commit = 0 } = view.replicas.get(node) ?? {};
    const all = [...view.replicas.values()];
    const last = Math.max(...all.map((it) => it.last));
    const count = Math.max(STRIP_ENTRIES_MIN, STRIP_ENTRIES_MAX + 1 - `${last}`.length);
    // In the engine, index 1 is the start of every log and isn't a real entry.
    const first = Math.max(all[0].exercise ? 1 : 2, last - count + 1);
    return Array.from({ length: last - first + 1 }, (_, at) => {
      const entry = entries.find((it) => it.index === first + at);
      if (!entry) return element("i", { className: first + at <= base ? "compacted" : "" });
      const isSafe = isRaft ? entry.index <= commit : (entry.copiedAt ?? Infinity) <= view.changes;
      const cell = element("i", { className: `term-${entry.term % TERM_COLORS} ${isSafe ? "safe" : "unsafe"}` });
      cell.dataset.index = `${entry.index}`;
      return cell;
    });
  };

  /** Returns the key to the symbols in a picture of replicas. @param {NonNullable<Scene["leaders"]>} leaders */
  const legendOf = ({ mode, timers }) => {
    const item = (symbol, text) => element("span", { className: `legend-${symbol}` }, element("i"), text);
    const [safe, unsafe] = mode === "raft" ? ["committed", "uncommitted"] : ["replicated", "unreplicated"];
    const items = [item("safe", safe), item("unsafe", unsafe), item("cut", "cut link")];
    if (timers?.length) items.unshift(item("timer", "election timer"));
    return div("stage-legend", ...items);
  };

  /** A Raft vote is shown only during its election, unless a learner is debugging it. @param {PartitionView} view */
  const showsVote = (replica, view, mode) =>
    mode !== "raft" ||
    replica.exercise ||
    replica.votes.length > 0 ||
    [...view.replicas.values()].some(({ role, term }) => role === "candidate" && term === replica.term);

  /**
   * Returns the nodes of each zone or region, by its name. The map is empty if there are none, or too many to draw.
   * @param {Scene} scene @returns {Map<string, number[]>}
   */
  const sitesOf = ({ nodes, regions, sites, settings }) => {
    const zones = Number(settings?.zones) > 1 ? Number(settings.zones) : sites ? nodes.length : 0;
    const nameOf = (node) =>
      regions?.[nodes.indexOf(node)].replace(/^region/, "Region ") ?? `${sites ?? "Zone"} ${((node - 1) % zones) + 1}`;
    const grouped = new Map();
    for (const node of regions || zones ? nodes.toSorted((a, b) => a - b) : [])
      grouped.set(nameOf(node), [...(grouped.get(nameOf(node)) ?? []), node]);
    const fits = grouped.size <= SITES_MAX && [...grouped.values()].every((it) => it.length <= SITE_NODES_MAX);
    return fits ? grouped : new Map();
  };

  /** Returns the links whose delay a lab is about, each with its label. @param {Scene} scene */
  const delaysOf = ({ nodes, delays = [] }) => {
    const pairs = nodes.flatMap((from) => nodes.filter((to) => to > from).map((to) => [from, to]));
    return pairs.flatMap((pair) => {
      const found = delays.findLast(({ ends }) => (ends ? pair.every((it) => ends.includes(it)) : nodes.length <= 3));
      return found ? [{ pair, label: found.delay.replace(/(?<=\d)(?=[a-z])/, " ") }] : [];
    });
  };

  window.kvorum.stage = (film, choose) => {
    const { keys, leaders, regions } = film.scene;
    const [sites, delays] = [sitesOf(film.scene), delaysOf(film.scene)];
    // With one node per site, the nodes keep their places, and each card names its site.
    const columns = sites.size < film.scene.nodes.length ? [...sites] : [];
    const regionOf = (node) =>
      [...sites].find(([, own]) => own.includes(node))?.[0] ?? regions?.[film.scene.nodes.indexOf(node)] ?? "";
    const hosts = [film.momentAt(0), ...film.frames].find(({ view }) => view?.replicas.size)?.view?.replicas;
    const seats = hosts ? seated(film.scene.nodes, hosts) : film.scene.nodes;
    // The nodes of a region are neighbors.
    const nodes = seats.toSorted((a, b) => regionOf(a).localeCompare(regionOf(b)));
    const isCrowded = nodes.length > CARDS_MAX;
    const rows = leaders && !isCrowded && nodes.length > CIRCLED_REPLICAS_MAX ? (nodes.length >> 1) + 1 : 0;
    /** @returns {[number, number]} */
    const spot = (node) => {
      const column = columns.findIndex(([, own]) => own.includes(node));
      if (column >= 0) {
        const own = columns[column][1];
        const down = (own.indexOf(node) + 0.5) / own.length;
        return [(100 * (column + 0.5)) / columns.length, SITE_NODES_TOP + (100 - SITE_NODES_TOP) * down];
      }
      const angle = 2 * Math.PI * (nodes.indexOf(node) / nodes.length - (nodes.length === 2 ? 0.25 : 0));
      const [wide, high] = leaders ? [nodes.length === 4 ? 32 : 34.5, 35] : [36, 37];
      const row = Math.min(nodes.indexOf(node), nodes.length - nodes.indexOf(node));
      const side = Math.sign(Math.sin(angle)) * Math.abs(Math.sin(angle)) ** 0.5;
      if (rows) return [50 + wide * side, (100 * (row + 0.5)) / rows];
      if (leaders && nodes.length > 2 && nodes.length < CIRCLED_REPLICAS_MAX) {
        // Without a ring to sit on, the cards use the whole height.
        const lowest = Math.cos((2 * Math.PI * (nodes.length >> 1)) / nodes.length);
        return [50 + wide * Math.sin(angle), 20 + (60 * (1 - Math.cos(angle))) / (1 - lowest)];
      }
      return nodes.length === 1 ? [71, 50] : [50 + wide * Math.sin(angle), 50 - high * Math.cos(angle)];
    };
    const links = drawn("g", {});
    const floor = drawn(
      "svg",
      { viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": true },
      ...(leaders || sites.size || delays.length ? [] : [drawn("ellipse", { cx: 50, cy: 50, rx: 36, ry: 37 })]),
      ...delays.map(({ pair: [from, to] }) => line("delayed", spot(from), spot(to))),
      links,
    );
    const backdrop = [
      ...columns.map(([name], at) => {
        const site = div("site", name);
        site.style.cssText = `top: ${SITE_TOP}%; left: ${(100 * at) / columns.length}%; width: ${100 / columns.length}%`;
        return site;
      }),
      floor,
      ...delays.map(({ pair: [from, to], label }) => {
        const tag = element("span", { className: "delay", title: `One way, between n${from} and n${to}` }, label);
        put(tag, [(spot(from)[0] + spot(to)[0]) / 2, (spot(from)[1] + spot(to)[1]) / 2]);
        return tag;
      }),
    ];
    const cards = nodes.map((node) => {
      // The spaces make the visible text match the accessible name word for word, which voice control relies on.
      const parts = [element("b", {}, `n${node}`), " ", element("span"), " ", element("small")];
      if (leaders) {
        parts.splice(1, 0, " ", div("standing"));
        parts.push(div("log-strip"), element("i", { className: "timer", hidden: true }));
      }
      if (regionOf(node) && columns.length === 0)
        parts.splice(1, 0, " ", element("em", { className: "region" }, regionOf(node)));
      const card = element("button", { type: "button", onclick: () => choose({ node }) }, ...parts);
      put(card, spot(node));
      return card;
    });
    const subject = element("span", { className: "subject" });
    const client = element("span", { className: "client-box" }, "Client");
    const size = isCrowded ? " crowded" : nodes.length === 1 ? " alone" : nodes.length <= FEW_NODES_MAX ? " few" : "";
    const ring = div(`stage-ring${size}${leaders ? " led" : ""}`, ...backdrop, subject, client, ...cards);
    if (rows) ring.style.height = `${rows * ROW_PIXELS}px`;
    const [request, response] = [element("i"), element("b")];
    const exchange = element("p", { className: "stage-client" }, request, " ", response);
    const box = div("stage", exchange, ring, ...(leaders ? [legendOf(leaders)] : []));
    /** The arguments of the latest call of `show`. @type {Parameters<View["show"]> | undefined} */
    let shown;
    const chips = new Map();
    // A request that finds no running node has no frame of its own, so its line stands for the failed response.
    const exchanges = film.frames.filter(({ kind }) => kind === "call" || kind === "answer");
    const unsent = film.frames.filter(
      ({ kind, step }) =>
        kind === "line" &&
        words.errorOf(step.result) &&
        step.verb !== "wait" &&
        !exchanges.some((it) => it.step === step),
    );

    /** The lines that give a replica's role, term and vote. The "down" badge replaces the role of a stopped one. */
    const standingOf = (replica, view) => [
      replica.role === "down" ? "" : words.role(replica, leaders?.mode, view),
      words.term(replica, leaders?.mode),
      showsVote(replica, view, leaders?.mode) ? words.vote(replica, film.scene) : "",
      ...(replica.exercise
        ? [`log ${replica.last}${replica.exercise === "replication" ? `, commit ${replica.commit}` : ""}`]
        : []),
    ];

    /** @param {Moment} moment */
    const showNode = (card, node, moment, key, chosen) => {
      const [held, told] = [moment.sights.get(node)?.holds[key], badges(node, moment)];
      const replica = moment.view?.replicas.get(node);
      if (replica?.refusals.length) told.push(`refused by ${replica.refusals.map((it) => `n${it}`).join(", ")}`);
      const isOwner = leaders ? replica : keys[key]?.owners.includes(node);
      const standing = replica ? standingOf(replica, moment.view) : [];
      // A node by itself has room for all that it holds.
      const isWorthShowing = (versions, at) =>
        versions?.length || (versions && !words.isGenerated(keys[at]) && moment.past.some((it) => it.key === at));
      const all =
        nodes.length === 1 &&
        moment.sights
          .get(node)
          ?.holds.flatMap((it, at) =>
            isWorthShowing(it, at) ? `${words.key(keys[at])}: ${words.values(it, moment.at)}` : [],
          );
      const isEmptyReplica = held && isOwner && !words.isGenerated(keys[key]);
      const holds = all ? all.join("\n") : held?.length || isEmptyReplica ? words.values(held, moment.at) : "";
      const looks = {
        node: true,
        owner: isOwner || (keys.length === 0 && !leaders),
        [`role-${replica?.role}`]: replica,
        stale: words.isStale(replica, moment.view),
        down: moment.faults.some((it) => it.kind === "kill" && it.node === node),
        asked: [...moment.calls, ...moment.trips.map(({ frame }) => frame)].some((call) => call.node === node),
        doubting: moment.sights.get(node)?.doubts.length,
        noted: told.length > 0 || replica,
        chosen: chosen?.node === node,
      };
      card.className = Object.keys(looks)
        .filter((name) => looks[name])
        .join(" ");
      const label = [`n${node}`, regionOf(node), ...standing, holds, ...told].filter(Boolean).join(", ");
      if (card.ariaLabel === label) return;
      card.ariaLabel = label;
      const lines = standing.flatMap((text) => [element("div", {}, text), " "]);
      card.querySelector(".standing")?.replaceChildren(...lines);
      const value = card.querySelector("span");
      if (shown && holds && value.textContent !== holds && !calm.matches)
        value.animate({ backgroundColor: ["#f2b33d99", "#f2b33d00"] }, FLASH_MS);
      value.textContent = holds;
      card.querySelector("small").textContent = told.join(", ");
    };

    /** Draws each replica's election timer and the end of its log. @param {Moment} moment */
    const showReplicas = (moment) => {
      const { view, place } = moment;
      const timers = film.elections.timersAt(moment, place >= film.length);
      for (const [at, card] of cards.entries()) {
        const [node, timer] = [nodes[at], /** @type {HTMLElement} */ (card.querySelector(".timer"))];
        timer.hidden = !timers.has(node);
        timer.style.setProperty("--left", timers.get(node)?.toFixed(3) ?? "0");
        if (view === shown?.[0].view) continue;
        const strip = view?.replicas.has(node) ? logStrip(node, view, leaders?.mode === "raft") : [];
        card.querySelector(".log-strip")?.replaceChildren(...strip);
      }
    };

    /** A card that grows moves toward the center, so that it doesn't cover the response or leave the picture. */
    const keepCardsInside = () => {
      const margins = cards.map((card) => card.offsetHeight / 2 + (leaders ? OUTLINE_PIXELS : 0));
      for (const [at, card] of cards.entries())
        card.style.top = `clamp(${margins[at]}px, ${spot(nodes[at])[1]}%, 100% - ${margins[at]}px)`;
    };

    /** Lists everything that is on its way: messages between nodes, requests and responses. @param {Moment} moment */
    const travelersOf = (moment) => [
      ...moment.trips.map(({ frame, gone }) => {
        const isRequest = frame.kind === "call";
        const label = isRequest ? frame.text.split(" ")[0] : frame.mark === "refused" ? "error" : shortened(frame.text);
        const [from, to] = isRequest ? [CLIENT, frame.node] : [frame.node, CLIENT];
        return { frame, from, to, label, gone, look: isRequest ? "request" : `response ${frame.mark}` };
      }),
      ...[...moment.flights, ...(film.hasRoutine ? [] : film.elections.heartbeatsAt(moment))].map((frame) => {
        const [{ place }, { node: from, to, label, end, repairs, is_routine }] = [moment, frame];
        const part = Math.min(1, (place - frame.place) / ((end?.place ?? film.length) - frame.place || 1));
        const background = label === "heartbeat" && !film.hasRoutine ? "pulse" : "routine";
        const kind = words.isRefusal(frame) ? "refusal" : repairs ? "repaired" : is_routine ? background : "";
        const look = end && place >= end.place ? "lost" : kind;
        return { frame, from, to, label, gone: part * (end?.kind === "arrive" ? 1 : LOST_AT), look };
      }),
    ];

    const chipOf = ({ frame, from, to, label }) => {
      if (!chips.has(frame)) {
        const ariaLabel = `${label}, ${[from, to].map((it) => (it === CLIENT ? "client" : `n${it}`)).join(" to ")}`;
        const onclick = () => choose(frame.kind === "send" ? { message: frame } : { mark: frame });
        const box = element("button", { type: "button", className: "message", ariaLabel, onclick }, label);
        chips.set(frame, { box: ring.appendChild(box), width: 0, height: 0, lane: 0 });
      }
      return chips.get(frame);
    };

    /** Moves each traveler's label to a free spot on its way, and returns the lines to draw. @param {Moment} moment */
    const showTravelers = (moment, chosen) => {
      const travelers = travelersOf(moment);
      for (const [frame, chip] of chips) {
        if (travelers.some((it) => it.frame === frame)) continue;
        chip.box.remove();
        chips.delete(frame);
      }
      // Measure everything before moving anything, so that the browser computes the layout once.
      for (const chip of travelers.map(chipOf))
        if (!chip.width) [chip.width, chip.height] = [chip.box.offsetWidth, chip.box.offsetHeight];
      const [width, height] = [ring.clientWidth || 1, ring.clientHeight || 1];
      const areas = new Map([[CLIENT, areaOf(client)], ...cards.map((card, at) => [nodes[at], areaOf(card)])]);
      const taken = [...areas.values()];
      const percent = ({ x, y }) => /** @type {[number, number]} */ ([(100 * x) / width, (100 * y) / height]);
      const isFree = (area) =>
        Math.abs(area.x - width / 2) <= (width - area.width) / 2 &&
        Math.abs(area.y - height / 2) <= height / 2 + area.height / 2 - EDGE_PIXELS &&
        !taken.some((other) => overlap(area, other));

      // The client's line bends at the center of the ring if it would otherwise seem to end at another node.
      const route = (from, to) => {
        const [start, end, center] = [areas.get(from), areas.get(to), { x: width / 2, y: height / 2 }];
        const others = [...areas.values()].filter((it) => it !== start && it !== end);
        const isClear = (a, b) => !others.some((it) => crosses(a, b, it));
        const bends = [from, to].includes(CLIENT) && !isClear(start, end) && isClear(start, center);
        return bends && isClear(center, end) ? [start, center, end] : [start, end];
      };
      const way = (look, stops) => drawn("polyline", { class: `way ${look}`, points: stops.map(percent).join(" ") });

      const ways = travelers.map(({ frame, from, to, gone, look }) => {
        const chip = chips.get(frame);
        const size = { width: chip.width + (look === "lost" ? CROSS_PIXELS : 0), height: chip.height };
        const stops = route(from, to);
        const leg = Math.min(Math.floor(gone * (stops.length - 1)), stops.length - 2);
        const along = (size) => between(stops[leg], stops[leg + 1], size, gone * (stops.length - 1) - leg);
        const at = along(size);
        const isChosen = frame === (chosen?.message ?? chosen?.mark);
        const hasRoom = look !== "pulse" && moment.flights.length <= LABELS_MAX;
        const hasLabel = isChosen || frame.kind !== "send" || hasRoom;
        // A label keeps its lane for as long as it is free, so that it doesn't flicker between two.
        const lane = hasLabel ? [chip.lane, ...LANES.keys()].find((it) => isFree(at(LANES[it]))) : undefined;
        const isDot = lane === undefined && !isChosen;
        chip.lane = lane ?? 0;
        const area = isDot ? along(DOT)([0, look === "pulse" ? 0 : 6]) : at(LANES[chip.lane]);
        if (look !== "pulse") taken.push(area);
        put(chip.box, percent(area));
        chip.box.className = `message ${look} ${isChosen ? "chosen" : isDot ? "dot" : ""}`;
        return way(frame.kind === "send" && !["pulse", "refusal"].includes(look) ? "" : look, stops);
      });
      const waiting = [...new Set(moment.calls.map(({ node }) => node))];
      const contacted = moment.past.findLast(({ kind }) => kind === "call")?.node;
      const connection = contacted && areas.has(contacted) ? [way("connection", route(CLIENT, contacted))] : [];
      return [...connection, ...waiting.map((it) => way("request", route(CLIENT, it))), ...ways];
    };

    /** Draws a cross in the middle of a cut link. */
    const crossOut = ({ from, to }) => {
      const [x, y] = [0, 1].map((axis) => (spot(from)[axis] + spot(to)[axis]) / 2);
      const [dx, dy] = [ring.clientWidth, ring.clientHeight].map((pixels) => (50 * CROSS_PIXELS) / (pixels || 1));
      const d = `M${x - dx} ${y - dy}L${x + dx} ${y + dy}M${x - dx} ${y + dy}L${x + dx} ${y - dy}`;
      return drawn("path", { class: "cut-cross", d });
    };

    /** @param {Fault} fault */
    const cuts = ({ groups = [], kind }) =>
      groups.flatMap((group, at) =>
        group.flatMap((from) =>
          groups
            .slice(at + 1)
            .flat()
            .map((to) => ({ kind, from, to })),
        ),
      );

    /** @param {Moment} moment */
    const show = (moment, key, chosen) => {
      for (const [at, card] of cards.entries()) showNode(card, nodes[at], moment, key, chosen);
      if (leaders) showReplicas(moment);
      if (!isCrowded) keepCardsInside();
      shown = [moment, key, chosen];
      const cut = moment.faults.flatMap(cuts).slice(0, CUTS_MAX);
      const crossed = cut.length > CROSSED_CUTS_MAX ? [] : cut.filter(({ kind }) => kind !== "hold");
      box.classList.toggle("has-cuts", crossed.length > 0);
      links.replaceChildren(
        ...cut.map(({ kind, from, to }) => line(`cut ${kind}`, spot(from), spot(to))),
        ...showTravelers(moment, chosen),
        ...crossed.map(crossOut),
      );
      const names = [keys[key] && words.key(keys[key]), moment.view?.partition].filter(Boolean);
      // With only one key, there is no doubt about whose values the nodes show.
      subject.hidden = keys.length === 1 || names.length === 0;
      subject.textContent = `${keys[key] ? "Key" : "Partition"} ${names.join(" in ")}`;
      const latest =
        moment.trips.at(-1)?.frame ??
        moment.past.findLast((it) => it.kind === "call" || it.kind === "answer" || unsent.includes(it));
      const last =
        latest?.kind === "line"
          ? { start: { text: latest.step.source.replace(/ via .*/, "") }, text: latest.step.printed, mark: "refused" }
          : latest;
      const asked = last?.start ?? last;
      client.textContent = asked?.record === undefined ? "Client" : "Service";
      request.textContent = asked?.text ?? "no request yet";
      response.textContent = asked ? `→ ${last === asked ? "…" : last?.text}` : "";
      const isShort = last === asked || `${request.textContent}${response.textContent}`.length <= EXCHANGE_CHARS_MAX;
      exchange.classList.toggle("is-one-line", isShort);
      exchange.classList.toggle("is-refused", last?.mark === "refused");
    };
    // The labels are placed in pixels, so they need new places when the size changes.
    new ResizeObserver(() => shown && show(...shown)).observe(ring);
    return { box, show };
  };
})(window.kvorum);

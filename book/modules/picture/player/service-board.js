// Draws the data services at one moment: the client on top, a card for each service, and the stored data below.

import { div, element } from "../../core/elements.js";
import { words } from "../narrator/words.js";

// A card shows its newest items, and counts the rest.
const ITEMS_MAX = 8;

/** @param {string} title @param {ServiceCard} card @param {boolean} isActive */
const drawCard = (title, { status = "", isDown, down = "", items = {} }, isActive) => {
  const all = Object.values(items).filter((it) => it.text);
  const older = all.slice(0, -ITEMS_MAX).filter((it) => it.tone !== "wide");
  const rows = all
    .filter((it) => !older.includes(it))
    .map(({ text, tone, note }) =>
      element("li", { className: tone }, text, ...(note ? [" ", element("small", {}, note)] : [])),
    );
  if (older.length > 0) rows.push(element("li", {}, `and ${older.length} older`));
  return element(
    "div",
    {
      className: `service-card ${isDown ? "is-down" : isActive ? "is-active" : ""}`,
      role: "group",
      ariaLabel: title,
    },
    element("b", {}, title),
    " ",
    element("small", {}, isDown ? `${down} down` : status),
    element("ul", {}, ...rows),
  );
};

/** @type {(film: Film, choose?: (chosen: Chosen) => void) => View} */
export const serviceBoard = (film, choose) => {
  const { keys, leaders, nodes, frames } = film.scene;
  const leads = frames.filter((it) => it.state?.role === "leader");
  leads.sort((a, b) => (a.state?.term ?? 0) - (b.state?.term ?? 0));

  /** Lists each key's value on its partition's latest leader. @param {Moment} moment @param {ServiceState} state */
  const keyItems = ({ at, sights }, { locks }) =>
    keys.map((key, index) => {
      const leadOf = (home) => leads.findLast((it) => it.partition === home && it.at <= at);
      const lead = leaders?.homes[index].map(leadOf).find(Boolean);
      const held = lead && sights.get(lead.node)?.holds[index];
      const name = words.key(key);
      const lock = !key.table && locks[`#${key.short_name}`];
      const text = held?.length || lock ? `${name} = ${words.values(held, at)}` : "";
      const place = leaders?.partitions.length === 1 ? "" : `partition ${lead?.partition}`;
      return { text, tone: lock ? "wide open" : "wide", note: lock ? `locked by T${lock}` : place };
    });

  const part = (/** @type {string} */ name) => div(`service-${name}`);
  const [client, upper, link, lower, machines] = ["client", "row", "link", "row stored", "nodes"].map(part);
  const buttons = (choose ? nodes : []).map((node) =>
    element("button", { type: "button", onclick: () => choose?.({ node }) }),
  );
  machines.append(...buttons);
  const properties = { className: "service-board", tabIndex: 0, role: "group", ariaLabel: "Services" };
  const box = element("div", properties, client, upper, link, lower, machines);
  let shownCount = -1;

  /** @param {Moment} moment */
  const show = (moment) => {
    const state = moment.past.findLast((it) => it.services)?.services ?? film.services;
    if (!state || shownCount === moment.past.length) return;
    shownCount = moment.past.length;
    const { request, result = "…", cards, active, isPartial, storeStatus } = state;
    client.classList.toggle("is-refused", !!state.isRefused);
    const exchange = request ? [request, " ", element("strong", {}, `→ ${result}`)] : [];
    client.replaceChildren(element("b", {}, "Client"), element("span", {}, ...exchange));
    const drawn = (/** @type {boolean} */ isStored) =>
      Object.entries(cards)
        .filter(([, card]) => !!card.isStore === isStored)
        .map(([title, card]) => drawCard(title, card, title === active));
    upper.replaceChildren(...drawn(false));
    const open = new Set(moment.calls.filter((it) => it.record !== undefined).map((it) => it.text));
    link.textContent =
      open.size > 0
        ? `↓ ${[...open].join(", ")}`
        : isPartial
          ? "Some events are hidden, so the cards may be incomplete."
          : "";
    const items = Object.fromEntries(keyItems(moment, state).entries());
    const has = (/** @type {ServiceCard["service"]} */ service) =>
      Object.values(cards).some((it) => it.service === service);
    const store = drawCard(
      has("migration") ? "Old cluster" : "Keys in the cluster",
      { status: storeStatus, items },
      false,
    );
    lower.replaceChildren(...(keys.length > 0 || !has("blobs") ? [store] : []), ...drawn(true));
    for (const [at, button] of buttons.entries()) {
      const isDown = moment.faults.some(({ kind, node }) => kind === "kill" && node === nodes[at]);
      button.className = isDown ? "is-down" : "";
      button.textContent = `n${nodes[at]}${isDown ? ", down" : ""}`;
    }
  };
  return { box, show };
};

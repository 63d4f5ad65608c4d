// The ring: members and tokens to change, and what each change moves, here and under other placements.
import { call } from "../../core/call.js";
import { hasEngine } from "../../core/capabilities.js";
import { button, div, element, slider } from "../../core/elements.js";
import { coalesced } from "../../core/turns.js";
import { wheel } from "./wheel.js";

const NODES = [1, 2, 3, 4, 5, 6, 7, 8];
// This takes the room of a percentage, so that the controls beside it stay in place when the engine responds.
const pending = () => element("span", { className: "pending" }, "00.0%");
const percent = (share) => `${(100 * share).toFixed(1)}%`;
const row = (cell, contents) => element("tr", {}, ...contents.map((it) => element(cell, {}, it)));
const table = (heads, body) => element("table", {}, element("thead", {}, row("th", heads)), body);
const newcomer = (node) => ({ node, zone: 1, weight: 1, tokens: /** @type {number[]} */ ([]) });

const makeRing = (toy) => {
  const ring = {
    each: 1,
    members: [0.04, 0.22, 0.38, 0.8].map((turn, at) => ({ ...newcomer(at + 1), tokens: [turn] })),
  };
  let [before, copies] = [structuredClone(ring), 3];
  const [members, figures] = [element("tbody"), element("tbody", { className: "compared" })];
  const method = element("p", { className: "kv-aside" });

  const show = coalesced(async () => {
    try {
      const told = await call("ring", { before, after: ring, copies });
      for (const [at, { node, tokens }] of ring.members.entries()) {
        // The engine draws the tokens that are missing.
        tokens.push(...(told.ring.members.find((it) => it.node === node)?.tokens.slice(tokens.length) ?? []));
        for (const [cell, share] of (told.shares[node] ?? []).entries())
          members.rows[at].cells[3 + cell].textContent = percent(share);
      }
      picture.show(told, percent(told.figures[0].moved));
      figures.replaceChildren(
        ...told.figures.map((it) =>
          row("td", [it.name, percent(it.moved), percent(it.copies_moved), it.fullest.toFixed(2)]),
        ),
      );
      const rivals =
        told.figures.length > 1
          ? ""
          : " Add or remove a node to compare the ring with hash mod N, jump hash, rendezvous hashing and fixed slots.";
      method.textContent = `The table shows the effect of your last change on ${told.counted.toLocaleString("en")} sample keys.${rivals}`;
    } catch (refused) {
      method.textContent = refused.message;
    }
  });
  const grab = () => {
    before = structuredClone(ring);
  };
  const change = (owner, changed) => {
    grab();
    Object.assign(owner, changed);
    if (changed.members) list();
    show();
  };
  const picture = wheel(grab, (node, index, by) => {
    const tokens = ring.members.find((it) => it.node === node)?.tokens ?? [];
    for (const at of index === undefined ? tokens.keys() : [index]) tokens[at] = (tokens[at] + by + 2) % 1;
    show();
  });

  const choice = (member, name, most) => {
    const select = element(
      "select",
      { ariaLabel: `${name} of n${member.node}` },
      ...NODES.slice(0, most).map((it) => new Option(`${it}`)),
    );
    select.value = member[name];
    select.onchange = () => change(member, { [name]: Number(select.value) });
    return select;
  };
  const list = () => {
    const rows = ring.members.map((member) => {
      const name = `n${member.node}`;
      const leave = () => change(ring, { members: ring.members.filter((it) => it !== member) });
      const remove = button("×", leave, { ariaLabel: `Remove ${name}`, disabled: ring.members.length === 1 });
      return row("td", [
        element("b", { className: `tint-${member.node}` }, name),
        choice(member, "weight", 4),
        choice(member, "zone", 3),
        pending(),
        pending(),
        remove,
      ]);
    });
    members.replaceChildren(...rows);
    add.disabled = ring.members.length === NODES.length;
  };
  const free = () => NODES.find((node) => ring.members.every((it) => it.node !== node));
  const add = button("Add a node", () => change(ring, { members: [...ring.members, newcomer(free())] }), {
    className: "",
  });

  const [each, replication] = [slider("tokens per node"), slider("replication factor")];
  each.set([1, 2, 4, 8, 16, 32, 64], ring.each, (each) => change(ring, { each }));
  replication.set([1, 2, 3, 4, 5], copies, (turned) => {
    copies = turned;
    show();
  });
  const beside = div("kv-controls", table(["Node", "Weight", "Zone", "Keys", "Replicas", ""], members), add);
  toy
    .querySelector(".toy-picture")
    .replaceChildren(
      div("knobs", each.box, replication.box),
      div("toy-halves", picture.box, beside),
      table(["Algorithm", "Keys moved", "Replicas moved", "Max/mean load"], figures),
      method,
    );
  list();
  show();
};

export function startRings() {
  if (hasEngine) document.querySelectorAll(".toy-ring").forEach(makeRing);
}

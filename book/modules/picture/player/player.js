// The player of a run: which of its clusters is shown, what was changed of its past, and the link to all that.
import { canLinkToPages } from "../../core/capabilities.js";
import { button, div, element } from "../../core/elements.js";
import { words } from "../narrator/words.js";
import { createFilm } from "./film.js";
import { fork } from "./fork.js";
import { screen } from "./screen.js";

/** @param {DebugPanel} [debugPanel] */
export const player = (debugPanel) => {
  let script, ran, forked, shown, showing;
  const scenes = element("select", { ariaLabel: "Cluster to show", onchange: () => unfork() });
  const routine = element("input", { type: "checkbox" });
  const routineLabel = element("label", {}, routine, " Show heartbeats");
  // In the leader-based modes, this chooses the key or the partition that the player follows.
  const picker = element("select", { ariaLabel: "Key or partition to show" });
  const [room, ends, given] = [
    element("div"),
    element("div"),
    element("div", { className: "given", ariaLive: "polite" }),
  ];

  /** Lists the scene's keys and partitions. The current choice stays if it is among them. @param {Scene} scene */
  const offer = ({ keys, leaders }, wanted) => {
    const choices = [
      ...keys.map((key) => `key ${words.key(key)}`),
      ...(leaders?.partitions ?? []).map((name) => `partition ${name}`),
    ];
    picker.replaceChildren(
      new Option(leaders?.is_exercise ? "latest change" : "most recent key", ""),
      ...choices.map((it) => new Option(it, it)),
    );
    picker.value = choices.includes(wanted) ? wanted : "";
    picker.hidden = keys.length < 2 && leaders?.partitions.length === 1;
  };
  /** @param {Scene} scene @returns {Pinned} */
  const pinnedIn = ({ keys }) => {
    const key = keys.findIndex((it) => picker.value === `key ${words.key(it)}`);
    return key >= 0 ? { key } : { partition: picker.value.match(/^partition (.*)/)?.[1] };
  };

  const mount = (wanted = picker.value) => {
    const sceneOf = (of) => of.scenes[scenes.selectedIndex];
    const filmOf = (of) => createFilm(sceneOf(of), of.steps, routine.checked, pinnedIn(sceneOf(of)));
    offer(sceneOf(forked?.ran ?? ran), wanted);
    shown = filmOf(forked?.ran ?? ran);
    const lens = showing?.pickedLens();
    showing = screen(shown, forked && filmOf(ran), change, picker, debugPanel);
    if (lens) showing.offerLens(lens);
    room.replaceChildren(showing.box);
    ends.replaceChildren(
      ...(forked
        ? [element("pre", {}, forked.changes.map((it) => `at ${it.at / 1e6}ms ${it.line}`).join("\n")), forked.table]
        : []),
    );
    showing.box.querySelector(".deck").append(ends);
    given.replaceChildren(shown.scene.is_cut ? "This run is too long for the player, so the end is not shown." : "");
    undo.hidden = !forked;
    showing.seek(0);
  };
  const remount = () => {
    const { at } = shown.momentAt(showing.place());
    mount();
    showing.seek(shown.placeOf(at));
  };
  routine.onchange = remount;
  picker.onchange = () => {
    remount();
    picker.focus({ preventScroll: true });
  };

  const apply = async (changes) => {
    try {
      forked = changes.length > 0 ? await fork.run(script, ran, scenes.selectedIndex, changes) : undefined;
      mount();
    } catch (refused) {
      given.replaceChildren(element("p", { className: "refused" }, refused.message));
    }
  };
  const change = async (lines, moment) => {
    const at = fork.rounded(shown.scene, moment);
    // What was changed later was changed of a future that will not come.
    const earlier = forked?.changes.filter((it) => it.at <= at) ?? [];
    await apply([...earlier, ...lines.map((line) => ({ at, line }))]);
    showing.seek(shown.placeOf(moment));
    showing.start();
    showing.box.querySelector(".play").focus({ preventScroll: true });
  };
  const unfork = () => apply([]);

  const give = async (ariaLabel, value) => {
    const field = element("textarea", {
      ariaLabel,
      value,
      readOnly: true,
      rows: Math.max(3, value.split("\n").length),
    });
    given.replaceChildren(field);
    field.select();
    await navigator.clipboard?.writeText(value).then(
      () => given.append("Copied."),
      () => {},
    );
  };
  const share = () => {
    const link = new URL(document.querySelector(".sandbox") ? "" : "play.html", location.href);
    showing.seek(showing.place());
    const told = new URLSearchParams({ script, scene: `${scenes.selectedIndex}`, place: showing.place() });
    if (routine.checked) told.set("heartbeats", "on");
    if (picker.value) told.set("show", picker.value);
    for (const { at, line } of forked?.changes ?? []) told.append("change", `${at} ${line}`);
    link.hash = `${told}`;
    give("Link to this run", link.href);
  };

  const undo = button("Undo changes", unfork);
  const sharer = button("Share", share, { hidden: !canLinkToPages });
  const bar = div(
    "kv-controls kv-bar",
    undo,
    button("Show script", () => give("Script for this run", forked?.script ?? script)),
    sharer,
    routineLabel,
  );
  const box = element("div", { className: "player", hidden: true }, div("kv-controls", scenes), room, bar, given);

  /** @param {URLSearchParams} [link] */
  const open = async (text, run, link) => {
    [script, ran, forked, showing] = [text, run, undefined, undefined];
    if (ran.scenes[0]?.is_read_only) {
      sharer.hidden = true;
      routineLabel.replaceChildren(routine, " Show background messages");
    }
    const failed = ran.steps.find((step) => !step.ok);
    const holding = (line) => ran.scenes.findIndex((it) => it.frames.some((frame) => frame.line === line));
    // A script that only counts keys has nothing to play.
    box.hidden = !ran.scenes.some((it) => it.end > 0 || it.frames.some((frame) => frame.node));
    if (box.hidden) return;
    const line = link ? Number(link.get("line")) : failed?.line;
    const wanted = line ? holding(line) : link ? Number(link.get("scene")) : scenes.selectedIndex;
    scenes.replaceChildren(...ran.scenes.map((_, at) => new Option(`Cluster ${at + 1} of ${ran.scenes.length}`)));
    [scenes.selectedIndex, scenes.hidden] = [wanted in ran.scenes ? wanted : 0, ran.scenes.length < 2];
    if (link) routine.checked = link.has("heartbeats");
    mount(link ? (link.get("show") ?? "") : picker.value);
    const mark =
      shown.frames.find(({ kind }) => kind === "failure") ?? shown.frames.find((frame) => frame.mark === "failed");
    if (link) {
      await apply(link.getAll("change").map((it) => ({ at: Number.parseFloat(it), line: it.replace(/^\S* /, "") })));
      const start = line && shown.frames.find((frame) => frame.line === line)?.place;
      showing.seek(start || Number(link.get("place")) || 0);
    } else if (mark) {
      showing.seek(mark.place);
      showing.choose({ mark });
    } else showing.start();
  };
  return { box, open };
};

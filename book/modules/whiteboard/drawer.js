// The drawer below the canvas: the charts, the bill and the design file.
import { element } from "../core/elements.js";
import { load } from "../core/files.js";
import { createCharts } from "./charts.js";
import { aside, div, iconButton, textButton, whenChanged } from "./controls.js";
import { dollars } from "./format.js";

const TYPING_PAUSE_MS = 400;

/** @param {LoadResult["cost"]} bill */
function drawBill(bill) {
  /** @param {string} name @param {number} usd */
  const row = (name, usd, className = "") => div(className, element("dt", {}, name), element("dd", {}, dollars(usd)));
  const own = [
    ...bill.items.map(({ name, usd }) => row(name, usd)),
    row("This design, per month", bill.total_usd, "wb-total"),
  ];
  const managed = [
    row("DynamoDB, on demand", bill.dynamodb_on_demand_usd),
    row("DynamoDB, provisioned", bill.dynamodb_provisioned_usd),
  ];
  const scope = `${bill.prices}, without staff or backups. The DynamoDB prices include any cache nodes.`;
  return [element("dl", {}, ...own), div("", element("dl", {}, ...managed), aside(scope))];
}

/** The design file as text. Either it or the drawing can be edited, and the other follows. @param {import("./board.js").BoardParts} board */
function createSource({ design, offer, options, render }) {
  const source = element("textarea", {
    ariaLabel: "Design file",
    spellcheck: false,
    autocapitalize: "off",
    wrap: "off",
  });
  source.readOnly = offer.files === false || !!options.readOnly;
  let timer = 0;
  const send = () => {
    if (timer === 0) return;
    clearTimeout(timer);
    timer = 0;
    design.setText(source.value);
  };
  source.oninput = () => {
    clearTimeout(timer);
    timer = window.setTimeout(send, TYPING_PAUSE_MS);
    render();
  };
  source.onblur = send;
  let shown = "";
  return {
    box: source,
    send,
    isTyping: () => timer !== 0,
    show() {
      const { text } = design.view();
      if (timer !== 0 || design.isBusy() || text === shown) return;
      shown = text;
      // An empty text stands for the file of an empty board, which must not appear under the cursor.
      if (source.value !== text && (source.value.trim() || document.activeElement !== source)) source.value = text;
    },
    /** @param {number} line */
    selectLine(line) {
      const lines = source.value.split("\n").slice(0, line);
      const end = lines.join("\n").length;
      source.focus();
      source.setSelectionRange(end - (lines.at(-1)?.length ?? 0), end);
    },
  };
}

/** @param {import("./board.js").BoardParts} board */
export function createDrawer(board) {
  const { state, runs } = board;
  const [source, bill, summary] = [createSource(board), div("wb-bill"), div("wb-summary")];
  const charts = createCharts(board.nameOf, board.showMoment);
  /** @type {Record<string, HTMLElement>} */
  const pages = { Charts: div("", charts.box, summary), Cost: bill, File: div("wb-source", source.box) };
  const tabs = Object.keys(pages).map((name) => textButton(name, () => board.openDrawer(name), "is-tab"));
  const close = iconButton("close", "Close the drawer", () => board.openDrawer(undefined));
  const body = element("div", { className: "wb-drawer-body", tabIndex: 0 }, ...Object.values(pages));
  const box = element(
    "section",
    { className: "wb-drawer", ariaLabel: "Details" },
    div("wb-drawer-top", ...tabs, close),
    body,
  );
  const rebuild = whenChanged();
  /** The run that the charts show. @type {LoadResult | undefined | null} */
  let charted = null;

  const showCharts = async () => {
    await load("uplot.js", "uplot.css");
    if (state.drawerTab !== "Charts" || charted === board.shownLoad()) return;
    charted = board.shownLoad();
    charts.show(charted);
  };

  return {
    box,
    source,
    show() {
      const load = board.shownLoad();
      // The sentences are about the design's own run, so they don't fit the replay of a finding.
      const own = board.review.replayedLoad() ? undefined : runs.result();
      const [sentences, notes] = [own?.summary ?? [], own?.notes ?? load?.notes ?? []];
      box.hidden = !state.drawerTab || !!state.playback;
      for (const [at, [name, page]] of Object.entries(pages).entries()) {
        page.hidden = name !== state.drawerTab;
        tabs[at].ariaPressed = `${!page.hidden}`;
        tabs[at].hidden = name === "File" ? board.offer.files === false : !board.hasRuns && !load;
      }
      source.show();
      if (state.drawerTab === "Charts") showCharts().catch(board.fail);
      rebuild([load?.cost, sentences, notes], () => {
        bill.replaceChildren(...(load ? drawBill(load.cost) : [aside("The bill appears when the design can run.")]));
        const model = element("a", { href: "load-model.html" }, "a queueing model");
        const origin = aside(
          "These figures come from ",
          model,
          ", so use them to compare designs, not to buy hardware.",
        );
        summary.replaceChildren(
          element(
            "p",
            {},
            sentences.join(" ").replace(/'([^']+)'/g, (_, id) => `'${board.nameOf(id)}'`),
          ),
          ...notes.map((it) => aside(it)),
          origin,
        );
      });
    },
  };
}

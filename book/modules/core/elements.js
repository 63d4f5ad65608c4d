// The helpers that build elements. Without scripts every lab, tab, poll and answer is still readable.

/**
 * @type {<Name extends keyof HTMLElementTagNameMap>(name: Name, properties?: Partial<HTMLElementTagNameMap[Name]>,
 * ...children: Children) => HTMLElementTagNameMap[Name]}
 */
export const element = (name, properties, ...children) => {
  const made = Object.assign(document.createElement(name), properties);
  made.append(...children);
  return made;
};

/** @type {(name: keyof SVGElementTagNameMap, attributes: object, ...children: Children) => SVGElement} */
export const drawn = (name, attributes, ...children) => {
  const made = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [attribute, value] of Object.entries(attributes)) made.setAttribute(attribute, value);
  made.append(...children);
  return made;
};

/** @type {(text: string, onclick: () => unknown, properties?: Partial<HTMLButtonElement>) => HTMLButtonElement} */
export const button = (text, onclick, properties) =>
  element("button", { type: "button", className: "plain", onclick, ...properties }, text);

/** @param {string} className @param {Children} children */
export const div = (className, ...children) => element("div", { className }, ...children);

/** @param {string} title @param {Children} children */
export const fold = (title, ...children) => element("details", {}, element("summary", {}, title), ...children);

/** @param {Children} contents */
export const listItems = (contents) => contents.map((content) => element("li", {}, content));

/** Returns an error message that screen readers announce. @param {Children} children */
export const refused = (...children) => element("p", { className: "refused", role: "alert" }, ...children);

/** Makes the browser download `text` as a file. @type {(download: string, type: string, text: string) => void} */
export const saveFile = (download, type, text) =>
  element("a", { href: URL.createObjectURL(new Blob([text], { type })), download }).click();

// A knob over a few values.
export const slider = (label) => {
  const [input, shown] = [element("input", { type: "range", ariaLabel: label }), element("b", {})];
  const set = (values, value, turned) => {
    Object.assign(input, { max: values.length - 1, value: values.indexOf(value), ariaValueText: value });
    shown.textContent = value;
    input.oninput = () => {
      set(values, values[input.value], turned);
      turned(values[input.value]);
    };
  };
  return { box: element("label", { className: "knob" }, `${label}: `, shown, input), set };
};

// Joins words as in "a, b, and c". Intl.ListFormat would delay the first lab, because it loads its locale data on first use.
/** @param {string[]} items */
export const inWords = (items) =>
  items.length < 3 ? items.join(" and ") : `${items.slice(0, -1).join(", ")}, and ${items.at(-1)}`;

// The bank's texts mark code with backticks.
/** @type {(text: string) => Children} */
export const prose = (text) =>
  text
    .split("`")
    .map((part, index) => (index % 2 === 1 ? element("code", { textContent: part }) : document.createTextNode(part)));

/**
 * Returns whether an element is in the page, and is neither hidden nor folded away. Safari has `checkVisibility` only from 17.4.
 * @param {Element | null} part
 */
export const isRendered = (part) =>
  !!part?.getClientRects().length && !part.closest("details:not([open]) > :not(summary)");

// What scrolls sideways is reached by the keyboard, too.
const SCROLLERS = "pre, pre > code, .table-wrapper, .picture";
export const makeReachable = (part) => {
  const boxes = [...(part.matches?.(SCROLLERS) ? [part] : []), ...part.querySelectorAll(SCROLLERS)];
  for (const box of boxes.filter((box) => box.scrollWidth > box.clientWidth)) box.tabIndex = 0;
};

let holds = 0;
/**
 * Hides the page's content while `work` rearranges it, so that nothing moves under the reader's pointer.
 * If a download stalls, the reader gets the page as it is.
 * @param {Promise<unknown>} work
 */
export const showWhenReady = async (work, { holdMsMax = 5000 } = {}) => {
  const { classList } = document.documentElement;
  holds += 1;
  classList.add("is-loading");
  const ready = work.finally(() => {
    // A layout makes the browser request the fonts of the new text.
    document.body.getBoundingClientRect();
    return document.fonts.ready;
  });
  try {
    await Promise.race([ready, new Promise((resolve) => setTimeout(resolve, holdMsMax))]);
  } finally {
    holds -= 1;
    classList.toggle("is-loading", holds > 0);
  }
};

/** Resolves after the page's load event. Downloads that the text doesn't need wait for it. @type {Promise<void>} */
export const pageLoaded = new Promise((resolve) => {
  if (document.readyState === "complete") resolve();
  else addEventListener("load", () => setTimeout(resolve), { once: true });
});

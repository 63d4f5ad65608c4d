// The search dialog. It opens with its button, the / key, or `?search=WORDS` in the address.
import { button, element } from "../core/elements.js";
import { loadSearchIndex } from "./search-index.js";

/** @param {import("./search-index.js").SearchResult} result */
const resultItem = ({ href, title, place, excerpt }) =>
  element("li", {}, element("a", { href }, element("b", {}, title), element("small", {}, place), excerpt));

/** Returns a function that opens the dialog. @param {DOMStringMap} paths @returns {(query?: string) => void} */
function createDialog(paths) {
  const input = element("input", { type: "search", placeholder: "Search the course", ariaLabel: "Search the course" });
  const form = element("form", { role: "search" }, input);
  const [status, list] = [element("p", { role: "status" }), element("ul")];
  const dialog = element("dialog", { className: "search", ariaLabel: "Search" }, form, status, list);
  form.append(button("Close", () => dialog.close()));
  document.body.append(dialog);

  /** @type {ReturnType<typeof loadSearchIndex> | undefined} */
  let loading;
  const update = async () => {
    if (!loading) status.textContent = "Loading the index…";
    loading ??= loadSearchIndex(paths);
    const search = await loading.catch(() => undefined);
    const query = input.value.trim();
    const results = search && query ? search(query) : [];
    list.replaceChildren(...results.map(resultItem));
    if (!search) {
      loading = undefined;
      status.textContent = "Could not load the index. Check your network connection, and then reload the page.";
    } else if (!query) status.textContent = "Type a term, such as quorum or tombstone.";
    else status.textContent = `${results.length > 0 ? "Results" : "There are no results"} for “${query}”`;
  };
  input.oninput = update;
  form.onsubmit = async (event) => {
    event.preventDefault();
    await update();
    list.querySelector("a")?.click();
  };
  dialog.onclick = ({ target }) => {
    if (target === dialog || (target instanceof Element && target.closest("a"))) dialog.close();
  };
  dialog.onkeydown = (event) => {
    if (event.key !== "ArrowDown" && event.key !== "ArrowUp") return;
    event.preventDefault();
    const stops = [input, ...list.querySelectorAll("a")];
    stops[stops.findIndex((stop) => stop.matches(":focus")) + (event.key === "ArrowDown" ? 1 : -1)]?.focus();
  };
  return (query) => {
    if (query !== undefined) input.value = query;
    if (!dialog.open) dialog.showModal();
    input.select();
    update();
  };
}

export function enableSearch() {
  const opener = document.getElementById("open-search");
  if (!opener) return;
  /** @type {ReturnType<typeof createDialog> | undefined} */
  let openDialog;
  /** @param {string} [query] */
  const open = (query) => {
    openDialog ??= createDialog(opener.dataset);
    openDialog(query);
  };
  opener.onclick = () => open();
  addEventListener("keydown", (event) => {
    const isTyping =
      event.target instanceof Element && event.target.closest("input, textarea, select, [contenteditable]");
    if (event.key !== "/" || isTyping || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    open();
  });
  const query = new URLSearchParams(location.search).get("search");
  if (query) open(query);
}

// Where plain files keep answers: in the browser, as the lines that `kvorum progress import` reads.
"use strict";

(({ live, plain, element, button, prose }) => {
  const KEY = "kvorum-answers";
  const FILE = "kvorum-answers.jsonl";
  // What the browser would not store lasts as long as the page.
  let unstored = "";

  const lines = () => {
    try {
      return (localStorage.getItem(KEY) ?? "") + unstored;
    } catch {
      return unstored;
    }
  };

  const save = () => {
    const href = URL.createObjectURL(new Blob([lines()], { type: "application/jsonl" }));
    element("a", { href, download: FILE }).click();
  };
  const offer = element(
    "p",
    { className: "ledger kv-controls", hidden: lines() === "" },
    button("Export my answers", save),
    ...prose(` They are in this browser alone. \`kvorum progress import ${FILE}\` takes them into your record.`),
  );
  if (plain) document.querySelector("main")?.append(offer);

  window.kvorum.ledger = {
    read: () =>
      lines()
        .split("\n")
        .filter(Boolean)
        .map((line) => JSON.parse(line).attempt),
    add(attempts) {
      if (attempts.length === 0) return;
      unstored += attempts.map((attempt) => `${JSON.stringify({ attempt })}\n`).join("");
      offer.hidden = false;
      try {
        localStorage.setItem(KEY, lines());
        unstored = "";
      } catch {
        /* `kept` says so */
      }
    },
    kept() {
      if (live) return "Kept in your record";
      return unstored ? "Kept until you leave: export it at the end of this page" : "Kept in this browser";
    },
  };
})(window.kvorum);

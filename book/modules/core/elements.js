// What every other script of the pages builds on. Without scripts every lab, tab, poll and answer is still readable.
"use strict";

window.kvorum = (() => {
  // Whether `kvorum learn` serves the page, and answers.
  const live = document.getElementById("kvorum-live") !== null;
  // Whether the engine lies among the page's files. The stock mdbook gives neither.
  const plain = document.getElementById("kvorum-plain") !== null;

  const element = (name, properties, ...children) => {
    const made = Object.assign(document.createElement(name), properties);
    made.append(...children);
    return made;
  };

  const drawn = (name, attributes, ...children) => {
    const made = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [attribute, value] of Object.entries(attributes)) made.setAttribute(attribute, value);
    made.append(...children);
    return made;
  };

  const button = (text, onclick, properties) =>
    element("button", { type: "button", className: "plain", onclick, ...properties }, text);

  const div = (className, ...children) => element("div", { className }, ...children);

  const fold = (title, ...children) => element("details", {}, element("summary", {}, title), ...children);

  const listItems = (contents) => contents.map((content) => element("li", {}, content));

  const refused = (...children) => element("p", { className: "refused", role: "alert" }, ...children);

  const saveFile = (download, type, text) =>
    element("a", { href: URL.createObjectURL(new Blob([text], { type })), download }).click();

  // A knob over a few values.
  const slider = (label) => {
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

  // The link that `kvorum learn` prints carries an access token. The token is kept in local storage, which belongs to one
  // port. A cookie would also be sent to every other server on this machine.
  const TOKEN_KEY = "kvorum-token";
  const address = new URL(location.href);
  let unstoredToken = live ? address.searchParams.get("token") : null;
  if (unstoredToken) {
    try {
      localStorage.setItem(TOKEN_KEY, unstoredToken);
      unstoredToken = null;
      address.searchParams.delete("token");
      history.replaceState(history.state, "", address);
    } catch {
      // Without storage, the token stays in the address and works for this page only.
    }
  }
  // The token is read for each request, because the link of a later run may have been opened in another tab.
  const authorization = () => {
    let token = unstoredToken;
    try {
      token ??= localStorage.getItem(TOKEN_KEY);
    } catch {
      // If the server needs a token, its error message says so.
    }
    return token ? { Authorization: `Bearer ${encodeURIComponent(token)}` } : undefined;
  };

  // `signal` ends the request, and with it what the server does for it.
  // `read` takes over a successful response, for example to read it as a stream.
  const post = async (path, body, signal, read) => {
    let response;
    try {
      response = await fetch(path, {
        method: "POST",
        headers: { "Content-Type": "application/json", ...authorization() },
        body: JSON.stringify(body),
        signal,
      });
    } catch {
      if (signal?.aborted) throw new Error("Stopped.");
      throw new Error("The server did not respond. Check that kvorum learn is still running.");
    }
    if (read && response.ok) return read(response);
    const isJson = (response.headers.get("Content-Type") || "").startsWith("application/json");
    const answer = isJson ? await response.json() : { error: await response.text() };
    if (!response.ok) throw new Error(answer.error || response.statusText);
    return answer;
  };

  // Joins words as in "a, b, and c". Intl.ListFormat would delay the first lab, because it loads its locale data on first use.
  const inWords = (items) =>
    items.length < 3 ? items.join(" and ") : `${items.slice(0, -1).join(", ")}, and ${items.at(-1)}`;

  // The bank's texts mark code with backticks.
  const prose = (text) =>
    text
      .split("`")
      .map((part, index) => (index % 2 === 1 ? element("code", { textContent: part }) : document.createTextNode(part)));

  // Returns a button that counts a wrong answer as correct. Both scores are saved. `save` replaces the default request.
  const hadThat = (attempt, save = () => window.kvorum.examine("mark", { attempt })) => {
    const correct = button("Count as correct", async () => {
      correct.disabled = true;
      try {
        await save();
        correct.replaceWith(" This answer now counts as correct. The original score is also saved.");
      } catch (refused) {
        correct.replaceWith(` Not saved: ${refused.message}`);
      }
    });
    return correct;
  };

  // What scrolls sideways is reached by the keyboard, too.
  const SCROLLERS = "pre, pre > code, .table-wrapper, .picture";
  const makeReachable = (part) => {
    const boxes = [...(part.matches?.(SCROLLERS) ? [part] : []), ...part.querySelectorAll(SCROLLERS)];
    for (const box of boxes.filter((box) => box.scrollWidth > box.clientWidth)) box.tabIndex = 0;
  };

  // If a download stalls, the reader gets the page as it is.
  const HOLD_MS_MAX = 5000;
  let holds = 0;
  /** @type {Kvorum["showWhenReady"]} */
  const showWhenReady = async (work) => {
    const { classList } = document.documentElement;
    holds += 1;
    classList.add("is-loading");
    const ready = work.finally(() => {
      // A layout makes the browser request the fonts of the new text.
      document.body.getBoundingClientRect();
      return document.fonts.ready;
    });
    try {
      await Promise.race([ready, new Promise((resolve) => setTimeout(resolve, HOLD_MS_MAX))]);
    } finally {
      holds -= 1;
      classList.toggle("is-loading", holds > 0);
    }
  };

  // The scripts that follow add the rest.
  return /** @type {Kvorum} */ ({
    live,
    plain,
    hasEngine: live || plain,
    files: {},
    drawn,
    button,
    div,
    fold,
    listItems,
    refused,
    saveFile,
    slider,
    element,
    post,
    prose,
    inWords,
    hadThat,
    makeReachable,
    showWhenReady,
  });
})();

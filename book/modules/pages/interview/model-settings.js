// The language model's settings on the start screen, the candidate's consent, and the dialog that asks for the key again.

import { call } from "../../core/call.js";
import { div, element } from "../../core/elements.js";
import { readDefaults } from "../../core/model-transport.js";
import { storage } from "../../core/storage.js";
import { parts } from "../../study/parts.js";
import { hooks, model, root } from "./page.js";

const STORAGE_KEY = "interview/model";
const { action, aside, row } = parts;

const load = async () => {
  const stored = await storage.get(STORAGE_KEY);
  // A key belongs to the endpoint that it was typed for, even if another tab changes the settings.
  if (stored?.url !== model.setup?.url) model.key = "";
  if (stored?.url !== model.setup?.url || stored?.model !== model.setup?.model) model.accepted = {};
  model.setup = stored;
};
model.loaded = load();
storage.onChange((name) => name === STORAGE_KEY && load());

/** @param {ModelSetup | undefined} setup @param {string} key */
const save = (setup, key) => {
  Object.assign(model, { setup, key, failures: 0, accepted: {} });
  return setup ? storage.set(STORAGE_KEY, setup) : storage.remove(STORAGE_KEY);
};

/** @param {string} label @param {Partial<HTMLInputElement>} properties */
const field = (label, properties) => {
  const input = element("input", { autocomplete: "off", autocapitalize: "off", spellcheck: false, ...properties });
  return { input, box: element("label", {}, element("span", {}, label), input) };
};

/** Text that isn't a number becomes 0, which `model-setup` rejects. @param {HTMLInputElement} input */
const optionalNumber = ({ value }) => (value.trim() ? Number(value) || 0 : null);

/** @param {ModelSetupRequest} typed */
const validate = async (typed) => /** @type {ValidModelSettings} */ (await call("interview/model-setup", typed));

/**
 * Sends a test message with the settings as typed, and shows the progress and the result in `status`.
 * @param {{ key: string }} typed @param {HTMLElement} status @param {AbortSignal} signal
 */
const testConnection = async (typed, status, signal) => {
  const setup = { ...(await validate(typed)), key: typed.key };
  let reply = await call("interview/model-setup", { ...typed, test: true });
  while (reply.send && !signal.aborted) {
    const { wait_seconds, tries } = reply.send;
    status.textContent =
      wait_seconds > 0
        ? `The server is busy. Trying again in ${wait_seconds} s.`
        : `Sending a test message to ${setup.url}.`;
    await new Promise((resolve) => setTimeout(resolve, wait_seconds * 1000));
    const outcome = await model.send(setup, reply.send, signal, () => {});
    reply = await call("interview/model-setup", { ...typed, test: true, tries, outcome });
  }
  signal.throwIfAborted();
  if (!reply.ok) throw new Error(reply.message);
  status.textContent = reply.message;
};

/** Builds the menu of presets, which fills in the URL. @param {HTMLInputElement} url @param {HTMLInputElement} key */
const providerMenu = (url, key) => {
  /** @type {ModelProvider[]} */
  let providers = [];
  const [select, advice] = [element("select"), aside()];
  const showMatch = () => {
    const provider = providers.find((it) => `${url.value}/`.startsWith(`${it.url}/`));
    [select.value, advice.textContent] = [provider?.url ?? "", provider?.advice ?? ""];
  };
  url.addEventListener("input", showMatch);
  select.oninput = () => {
    // One provider must not get the key that was typed for another.
    [url.value, key.value] = [select.value, ""];
    showMatch();
  };
  const fill = async () => {
    ({ providers = [] } = await call("interview/model-setup", { providers: true }));
    select.replaceChildren(...providers.map((it) => new Option(it.name, it.url)), new Option("Other", ""));
    showMatch();
  };
  return { box: element("label", {}, element("span", {}, "Provider"), select), advice, fill };
};

hooks.settings = async (parent, onChange) => {
  await model.loaded;
  const url = field("Endpoint URL", { type: "url", placeholder: "http://localhost:11434/v1" });
  const name = field("Model name", { type: "text" });
  const key = field("API key (if needed)", { type: "password" });
  const timeout = field("Timeout in seconds (optional)", { type: "text", inputMode: "numeric" });
  const tokens = field("Token limit per reply (optional)", { type: "text", inputMode: "numeric" });
  const context = field("Context window in tokens (optional)", { type: "text", inputMode: "numeric" });
  const provider = providerMenu(url.input, key.input);
  const fields = div("iv-model-fields", ...[provider, url, name, key, timeout, tokens, context].map((it) => it.box));
  const [summary, choice, refusal] = [element("summary"), element("div"), element("div")];
  /** @type {{ url?: string, model?: string, key_url?: string }} */
  let defaults = {};

  /** @param {string | undefined} disclosure @param {...HTMLElement} buttons */
  const offer = (disclosure, ...buttons) => {
    const hadFocus = choice.contains(document.activeElement);
    const text = disclosure ? element("p", { className: "iv-model-disclosure", tabIndex: -1 }, disclosure) : undefined;
    choice.replaceChildren(text ?? "", row(...buttons));
    if (hadFocus) (text ?? buttons[0]).focus();
  };
  /** @param {ModelSetup | undefined} setup @param {string} typedKey */
  const choose = async (setup, typedKey) => {
    await save(setup, typedKey);
    key.input.value = "";
    draw();
  };
  const readFields = () => ({
    url: url.input.value,
    model: name.input.value,
    key: key.input.value.trim(),
    timeout_seconds: optionalNumber(timeout.input),
    tokens_max: optionalNumber(tokens.input),
    context_tokens: optionalNumber(context.input),
  });
  const testStatus = element("p", { role: "status" });
  let testing = new AbortController();
  const cancelTest = () => {
    testing.abort();
    [testing, testStatus.textContent] = [new AbortController(), ""];
  };
  const test = parts.guarded(refusal, async () => {
    cancelTest();
    const { signal } = testing;
    await testConnection(readFields(), testStatus, signal).catch((error) => {
      if (signal.aborted) return;
      testStatus.textContent = "";
      throw error;
    });
  });
  const review = parts.guarded(refusal, async () => {
    const typed = readFields();
    let setup = await validate(typed);
    if (setup.url === defaults.key_url) setup = await validate({ ...typed, has_key: true });
    const agree = () =>
      choose({ ...setup, needs_key: typed.key !== "", typed_context: context.input.value }, typed.key);
    offer(setup.disclosure, action("Agree and turn on", agree), action("Cancel", draw));
  });
  const draw = () => {
    const { setup } = model;
    onChange();
    summary.textContent = `Language model: ${setup?.model ?? "off"}`;
    fields.hidden = provider.advice.hidden = !!setup;
    cancelTest();
    if (!setup) return offer(undefined, action("Review what is sent", review), action("Test the connection", test));
    [url.input.value, name.input.value] = [setup.url, setup.model];
    timeout.input.value = String(setup.timeout_seconds);
    tokens.input.value = String(setup.tokens_max ?? "");
    context.input.value = setup.typed_context ?? "";
    offer(
      setup.disclosure,
      action("Turn off", () => choose(undefined, "")),
    );
  };
  // Consent covers only the settings that were shown.
  fields.addEventListener("input", draw);
  draw();

  const about =
    "Optional. A model at an OpenAI-compatible endpoint, such as Ollama or llama.cpp, asks follow-up questions and scores your answers. ";
  const intro = aside(about, parts.link("How it works", "language-model.html"));
  const details = element(
    "details",
    { className: "iv-model" },
    summary,
    intro,
    fields,
    provider.advice,
    testStatus,
    refusal,
    choice,
  );
  details.addEventListener("toggle", parts.guarded(refusal, provider.fill), { once: true });
  parent.append(details);
  await parts.guarded(refusal, async () => {
    defaults = await readDefaults();
    url.input.value ||= defaults.url ?? "";
    name.input.value ||= defaults.model ?? "";
  })();
};

model.askForKey = (setup, signal) =>
  new Promise((resolve) => {
    const key = field("API key", { type: "password" });
    const refusal = element("div");
    const use = parts.guarded(refusal, async () => {
      const typed = key.input.value.trim();
      if (!typed) throw new Error("Enter the key, or continue without the model.");
      await call("interview/model-setup", { url: setup.url, model: setup.model, key: typed });
      if (model.setup?.url === setup.url) model.key = typed;
      dialog.close();
    });
    key.input.addEventListener("keydown", (event) => event.key === "Enter" && use());
    const dialog = parts.openDialog(
      root,
      { className: "iv-model", ariaLabel: "Enter your API key again", onclose: () => resolve(model.key !== "") },
      element(
        "p",
        {},
        `Kvorum doesn't save your API key. Enter it again to keep using ${setup.model} at ${setup.url}.`,
      ),
      key.box,
      refusal,
      row(
        action("Use this key", use, true),
        action("Continue without it", () => dialog.close()),
      ),
    );
    signal.addEventListener("abort", () => dialog.close());
  });

// The drawings that this browser holds until they are saved as designs. Each has its own key, so tabs don't overwrite each
// other, and any tab can save what a closed one left behind.
"use strict";

(({ storage, study, queue }) => {
  const PREFIX = "whiteboard/drafts/";
  /** Earlier releases had one draft for all tabs. The first of them stored only its text. */
  const [OLD_TEXT_KEY, OLD_INFO_KEY] = ["whiteboard/draft", "whiteboard/draft-info"];
  const OLD_INFO = { name: "My design", isUnsaved: true };
  /** This many drafts stay after they are saved, so that their tabs can reopen them. */
  const SAVED_DRAFTS_MAX = 20;
  const COPY_TITLE_CHARACTERS_MAX = 60;
  const inTurn = queue();

  const newKey = () => PREFIX + crypto.getRandomValues(new Uint32Array(2)).join("-");

  const carryOver = async () => {
    const [text, info = OLD_INFO] = await Promise.all([storage.get(OLD_TEXT_KEY), storage.get(OLD_INFO_KEY)]);
    const key = newKey();
    if (typeof text !== "string" || !(await storage.set(key, { ...info, key, text, used_ms: Date.now() }))) return;
    // A tab of the earlier release may have drawn more in the meantime.
    await storage.update(OLD_TEXT_KEY, (old) => (old === text ? undefined : old));
  };
  /** @type {Promise<void> | undefined} */
  let carriedOver;

  /** @type {KvorumDrawings["list"]} */
  const list = async () => {
    carriedOver ??= carryOver();
    await carriedOver;
    const drafts = await Promise.all((await storage.keys(PREFIX)).map(storage.get));
    return drafts.filter(Boolean).sort((one, other) => one.used_ms - other.used_ms);
  };

  /** @type {KvorumDrawings["save"]} */
  const save = async ({ key, name, text, version, isUnsaved }) => {
    if (!isUnsaved) return;
    const { design } = await study("save-design", { name, text, ...(version ? { version } : { is_new: true }) });
    await storage.update(key, (old) =>
      old && old.version === version
        ? { ...old, name: design.name, version: design.version, isUnsaved: old.text !== text }
        : old,
    );
  };

  /** @type {KvorumDrawings["forget"]} */
  const forget = ({ key }) => storage.update(key, (old) => (old?.isUnsaved ? old : undefined));

  window.kvorum.drawings = {
    newKey,
    list,
    forget,
    save: (draft) => inTurn(() => save(draft)),
    saveAll: () =>
      inTurn(async () => {
        const drafts = await list();
        let failure;
        for (const draft of drafts)
          await save(draft).catch((error) => {
            failure = new Error(`“${draft.name}” isn't saved to your progress yet: ${error.message}`);
          });
        await Promise.all(drafts.slice(0, -SAVED_DRAFTS_MAX).map(forget));
        if (failure) throw failure;
      }),
    keepCopy(title, text) {
      const [key, name] = [newKey(), `${title.slice(0, COPY_TITLE_CHARACTERS_MAX)} (other version)`];
      storage.keep(key, () => ({ key, name, text, isUnsaved: true, used_ms: 0 }));
      return `The Whiteboard page keeps that drawing under Designs, as “${name}”.`;
    },
  };
})(window.kvorum);

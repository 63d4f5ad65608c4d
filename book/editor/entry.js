// The book's code editor, based on CodeMirror. `npm run build` bundles it into editor.js, which sets `kvorum.editor`.
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { javaLanguage } from "@codemirror/lang-java";
import { pythonLanguage } from "@codemirror/lang-python";
import {
  bracketMatching,
  codeFolding,
  foldEffect,
  indentOnInput,
  indentUnit,
  StreamLanguage,
  syntaxHighlighting,
} from "@codemirror/language";
import { EditorState, StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tagHighlighter, tags } from "@lezer/highlight";

// The scenario language: a command at the start of each line, then settings, an expected result and a comment.
const scriptLanguage = StreamLanguage.define({
  token(stream) {
    const isFirst = stream.string.slice(0, stream.pos).trim() === "";
    if (stream.eatSpace()) return null;
    if (stream.match(/^#.*/)) return "comment";
    if (stream.match(/^->[^#]*/)) return "string";
    if (stream.match(/^[\w-]+=\S*/)) return "number";
    stream.match(/^\S+/);
    return isFirst ? "keyword" : null;
  },
  languageData: { commentTokens: { line: "#" } },
});

const LANGUAGES = { python: pythonLanguage, java: javaLanguage, script: scriptLanguage };

// The classes of the book's own code blocks: each theme of the book colours both alike.
const colours = tagHighlighter(
  /** @type {[import("@lezer/highlight").Tag, string][]} */ ([
    [tags.comment, "comment"],
    [tags.string, "string"],
    [tags.number, "number"],
    [tags.literal, "literal"],
    [tags.keyword, "keyword"],
    [tags.meta, "meta"],
    [tags.typeName, "type"],
    [tags.className, "title"],
    [tags.function(tags.definition(tags.variableName)), "title"],
  ]).map(([tag, name]) => ({ tag, class: `hljs-${name}` })),
);

// The line that a failure names, until the next change.
/** @type {import("@codemirror/state").StateEffectType<number>} */
const mark = StateEffect.define();
const marked = StateField.define({
  create: () => Decoration.none,
  update(lines, change) {
    const effect = change.effects.find((one) => one.is(mark));
    if (effect) return Decoration.set([Decoration.line({ class: "failing" }).range(effect.value)]);
    return change.docChanged ? Decoration.none : lines;
  },
  provide: (field) => EditorView.decorations.from(field),
});

// `changed` is called when the learner typed, and not when `replace` did.
export const edit = ({ parent, text, language, label, describedBy, changed }) => {
  let isReplacing = false;
  let foldLabel = "";
  const placeholderDOM = (_view, onclick) =>
    Object.assign(document.createElement("span"), { className: "folded", textContent: foldLabel, onclick });
  const view = new EditorView({
    parent,
    state: EditorState.create({
      doc: text,
      extensions: [
        lineNumbers(),
        history(),
        indentOnInput(),
        bracketMatching(),
        codeFolding({ placeholderDOM }),
        LANGUAGES[language],
        syntaxHighlighting(colours),
        marked,
        indentUnit.of("    "),
        EditorState.tabSize.of(4),
        text.includes("\r\n") ? EditorState.lineSeparator.of("\r\n") : [],
        keymap.of([...defaultKeymap, ...historyKeymap, indentWithTab]),
        EditorView.contentAttributes.of({
          "aria-label": label,
          "aria-describedby": describedBy,
          spellcheck: "false",
          tabindex: "0",
        }),
        EditorView.updateListener.of((update) => {
          if (update.docChanged && !isReplacing) changed();
        }),
      ],
    }),
  });
  // Who only passes by with Tab is let through; who types or clicks indents with it, until Escape.
  const passBy = (event) => view.setTabFocusMode(event.type === "blur");
  view.contentDOM.addEventListener("blur", passBy);
  view.contentDOM.addEventListener("pointerdown", passBy);
  view.contentDOM.addEventListener("beforeinput", passBy);
  view.setTabFocusMode(true);
  return {
    text: () => view.state.sliceDoc(),
    // Only what differs is changed, so that the cursor stays where it was.
    replace(other) {
      const [old, next] = [view.state.doc.toString(), other.replaceAll("\r\n", "\n")];
      let [from, end] = [0, 0];
      const most = Math.min(old.length, next.length);
      while (from < most && old[from] === next[from]) from += 1;
      while (end < most - from && old.at(-1 - end) === next.at(-1 - end)) end += 1;
      isReplacing = true;
      view.dispatch({
        changes: { from, to: old.length - end, insert: view.state.toText(next.slice(from, next.length - end)) },
      });
      isReplacing = false;
    },
    mark: (line) => view.dispatch({ effects: mark.of(view.state.doc.line(Math.min(line, view.state.doc.lines)).from) }),
    fold(after, last, label) {
      foldLabel = label;
      const [from, to] = [after, last].map((line) => view.state.doc.line(line).to);
      view.dispatch({ effects: foldEffect.of({ from, to }) });
    },
    // Within the editor alone: the page stays where the reader is.
    scrollTo(line) {
      const { from } = view.state.doc.line(Math.min(line, view.state.doc.lines));
      view.requestMeasure({
        read: () => view.lineBlockAt(from).top,
        write: (top) => {
          view.scrollDOM.scrollTop = top - view.defaultLineHeight;
        },
      });
    },
    focus: () => view.focus(),
    close: () => view.destroy(),
  };
};

// Highlights the code blocks of a page, and gives each a Copy button.
import { button, element } from "../core/elements.js";

const NOTICE_MS = 2000;

/** Downloads the highlighter, which most pages don't need. Without it, code stays plain. @param {Element[]} blocks */
function highlight(blocks) {
  const src = document.getElementById("highlighter")?.dataset.src;
  const onload = () => {
    const { hljs } = /** @type {{ hljs?: { highlightBlock(block: Element): void } }} */ (window);
    for (const code of blocks) hljs?.highlightBlock(code);
  };
  if (src && blocks.length > 0) document.head.append(element("script", { src, onload }));
}

export function enhanceCodeBlocks() {
  const blocks = [...document.querySelectorAll('pre > code[class*="language-"], main > pre > code')];
  highlight(blocks);
  for (const code of blocks) {
    // A block has its final layout before the highlighter arrives.
    code.classList.add("hljs");
    // The clipboard needs HTTPS or localhost.
    if (!navigator.clipboard) continue;
    const copyText = async () => {
      copy.textContent = await navigator.clipboard.writeText(code.textContent).then(
        () => "Copied",
        () => "Not copied",
      );
      setTimeout(() => copy.replaceChildren("Copy"), NOTICE_MS);
    };
    const copy = button("Copy", copyText, { className: "copy-code" });
    code.after(copy);
  }
}

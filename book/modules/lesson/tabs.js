// The same program in several languages: one choice turns every tab.
import { element } from "../core/elements.js";

const LANGUAGE_KEY = "kvorum-language";
const remembered = () => {
  try {
    return localStorage.getItem(LANGUAGE_KEY);
  } catch {
    return null;
  }
};
const remember = (language) => {
  try {
    localStorage.setItem(LANGUAGE_KEY, language);
  } catch {
    /* a private window forgets */
  }
};
const groups = [];

const makeTabs = (group, number) => {
  const panels = [...group.querySelectorAll(":scope > .tab")];
  const buttons = panels.map((panel, index) => {
    const button = element("button", {
      type: "button",
      role: "tab",
      id: `tab-${number}-${index}`,
      textContent: panel.querySelector(".tab-name").textContent,
    });
    button.setAttribute("aria-controls", `panel-${number}-${index}`);
    panel.id = `panel-${number}-${index}`;
    panel.setAttribute("role", "tabpanel");
    panel.setAttribute("aria-labelledby", button.id);
    return button;
  });
  const choose = (language) => {
    const found = panels.findIndex((panel) => panel.dataset.language === language);
    const chosen = Math.max(found, 0);
    panels.forEach((panel, index) => {
      panel.hidden = index !== chosen;
      buttons[index].setAttribute("aria-selected", String(index === chosen));
      buttons[index].tabIndex = index === chosen ? 0 : -1;
    });
  };
  const chooseAll = (index) => {
    const language = panels[index].dataset.language;
    remember(language);
    for (const choose of groups) choose(language);
    buttons[index].focus();
  };
  buttons.forEach((button, index) => {
    button.addEventListener("click", () => chooseAll(index));
    button.addEventListener("keydown", (event) => {
      const last = buttons.length - 1;
      const target = {
        ArrowRight: index === last ? 0 : index + 1,
        ArrowLeft: index === 0 ? last : index - 1,
        Home: 0,
        End: last,
      }[event.key];
      if (target === undefined) return;
      event.preventDefault();
      chooseAll(target);
    });
  });
  group.prepend(element("div", { className: "tab-list", role: "tablist", ariaLabel: "Language" }, ...buttons));
  group.classList.add("ready");
  groups.push(choose);
  choose(remembered());
};

export function startTabs() {
  document.querySelectorAll(".tabs").forEach(makeTabs);
}

// The switch between the light and the dark theme. The script in index.hbs applies the saved choice before the first paint.
import { writePreference } from "../core/preferences.js";

const THEME_KEY = "mdbook-theme";

export function enableThemeSwitch() {
  const { classList } = document.documentElement;
  const systemDark = matchMedia("(prefers-color-scheme: dark)");
  const toggle = document.getElementById("switch-theme");
  if (!toggle) return;
  /** The reader's choice. Without one, the page follows the system. */
  let chosen = ["light", "navy"].find((name) => classList.contains(name));
  const isDark = () => (chosen ? chosen === "navy" : systemDark.matches);
  /** @param {string | undefined} theme */
  const apply = (theme) => {
    for (const name of ["light", "navy"]) classList.toggle(name, name === theme);
    toggle.ariaPressed = `${isDark()}`;
  };
  toggle.onclick = () => {
    const wantsDark = !isDark();
    chosen = wantsDark === systemDark.matches ? undefined : wantsDark ? "navy" : "light";
    writePreference(THEME_KEY, chosen ?? null);
    apply(chosen);
  };
  systemDark.addEventListener("change", () => apply(chosen));
  // The engine's pictures have their own styles, which don't know about paper.
  addEventListener("beforeprint", () => apply("light"));
  addEventListener("afterprint", () => apply(chosen));
  apply(chosen);
}

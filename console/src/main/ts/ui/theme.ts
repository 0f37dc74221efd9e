/** Light or dark: as the system prefers, until the user chooses. */

import { recall, remember } from "../storage";

const systemIsDark = matchMedia("(prefers-color-scheme: dark)");

/** Applies the theme now, and whenever the system's preference changes. */
export function followTheme(): void {
  const apply = () => {
    document.documentElement.dataset["theme"] = recall("localStorage", "theme") ?? (systemIsDark.matches ? "dark" : "light");
  };
  systemIsDark.addEventListener("change", apply);
  apply();
}

/** Switches to the other theme. If that is the system's, the console follows the system again. */
export function toggleTheme(): void {
  const dark = document.documentElement.dataset["theme"] !== "dark";
  const theme = dark ? "dark" : "light";
  document.documentElement.dataset["theme"] = theme;
  remember("localStorage", "theme", dark === systemIsDark.matches ? null : theme);
}

/** Text that outlives the page. A browser may refuse to store it; then the console works without it. */

type Lifetime = "localStorage" | "sessionStorage";

/** The stored text, or null if there is none. */
export function recall(lifetime: Lifetime, key: string): string | null {
  try {
    return window[lifetime].getItem(`omnisql.${key}`);
  } catch {
    return null;
  }
}

/** Stores a text, or removes it if it is null. */
export function remember(lifetime: Lifetime, key: string, text: string | null): void {
  try {
    if (text === null) window[lifetime].removeItem(`omnisql.${key}`);
    else window[lifetime].setItem(`omnisql.${key}`, text);
  } catch {
    // The storage is full or switched off.
  }
}

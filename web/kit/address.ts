// SPDX-License-Identifier: MIT

// The browser's address and history.

import { useState } from "preact/hooks";

/** Decodes a part of an address. A typed part that is not a valid encoding, such as "100%", stays as it is. */
export function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** Like useState, but the browser's Back restores the value, such as a search. `key` must be unique on the page. */
export function useKept<T>(key: string, initial: T): [T, (value: T) => void] {
  const kept = (): Record<string, T> => (history.state ?? {}) as Record<string, T>;
  const [value, setValue] = useState(() => kept()[key] ?? initial);
  const keep = (next: T): void => {
    history.replaceState({ ...kept(), [key]: next }, "");
    setValue(next);
  };
  return [value, keep];
}

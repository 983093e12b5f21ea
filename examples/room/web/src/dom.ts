// SPDX-License-Identifier: MIT

export const $ = (id: string): HTMLElement => document.getElementById(id)!;

/** el creates an element. Strings become text nodes, never HTML. */
export function el<K extends keyof HTMLElementTagNameMap>(tag: K, set: Partial<HTMLElementTagNameMap[K]> = {}, ...inside: (Node | string)[]): HTMLElementTagNameMap[K] {
  const e: HTMLElementTagNameMap[K] = document.createElement(tag);
  Object.assign(e, set);
  e.append(...inside);
  return e;
}

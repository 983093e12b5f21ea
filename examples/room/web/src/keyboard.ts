// SPDX-License-Identifier: MIT

let usesKeyboard = false;

addEventListener("keydown", (e) => {
  usesKeyboard = true;
  if (e.key === "Enter" && e.repeat) e.preventDefault(); // a held key would click again and again
});
addEventListener("pointerdown", () => { usesKeyboard = false; });

/** rescueFocus moves the keyboard's focus to next, if the element that had it is gone, hidden or disabled. */
export function rescueFocus(next: HTMLElement | undefined): void {
  const isLost = document.activeElement?.matches("body, :disabled, [hidden], [hidden] *");
  if (usesKeyboard && isLost) next?.focus();
}

// SPDX-License-Identifier: MIT

// The player's actions. One runs at a time on the whole page, because the first click of a double
// click can put another button under the pointer.

import { StatusError } from "@troupe/client";
import { el } from "./dom.js";
import { words } from "./words.js";

export type Action = () => unknown;

/** The least milliseconds from one click to the next action. A double click is at most that long. */
const HOLD = 500;

/** The texts for the codes of errors in data.go and in package room. */
const refusals: Record<number, string> = {
  1: words.badName,
  1_001_002: words.notReady,
  1_001_005: words.noParty,
  1_001_006: words.full,
  1_001_007: words.notReady,
  1_001_010: words.tooMany,
  1_001_011: words.removed,
};

/** problem is the text for the failure of the last action. onChange is called when an action has ended. */
export const actions: { problem: string; onChange?: () => void } = { problem: "" };

let running = false, hold: ReturnType<typeof setTimeout> | undefined;

const isBusy = () => running || hold !== undefined;

/** markButtons uses aria-disabled, because a disabled button loses the keyboard's focus. */
function markButtons(): void {
  for (const button of document.querySelectorAll(".action")) button.ariaDisabled = String(isBusy());
}

/** perform runs an action, unless another one is running. */
export async function perform(action: Action): Promise<void> {
  if (running) return;
  running = true;
  clearTimeout(hold);
  hold = setTimeout(() => {
    hold = undefined;
    markButtons();
  }, HOLD);
  actions.problem = "";
  markButtons();
  try {
    await action();
  } catch (err) {
    console.info(err);
    actions.problem = (err instanceof StatusError && refusals[err.user]) || words.failed;
  }
  running = false;
  markButtons();
  actions.onChange?.();
}

/** actionButton returns a button that ignores repeated clicks. Without an action, it submits its form. */
export function actionButton(text: string, action?: Action): HTMLButtonElement {
  const onclick = (e: MouseEvent) => {
    const isEnterInField = e.detail === 0 && document.activeElement instanceof HTMLInputElement && !action;
    const isRepeated = e.detail > 1 || (isBusy() && !isEnterInField);
    if (isRepeated) e.preventDefault();
    else if (action) void perform(action);
  };
  return el("button", { type: action ? "button" : "submit", className: "action", textContent: text, ariaDisabled: String(isBusy()), onclick });
}

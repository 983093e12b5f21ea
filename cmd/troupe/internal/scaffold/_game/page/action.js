// SPDX-License-Identifier: MIT

// Runs the actions of a player, and explains their errors.

import { AccountError, InDoubtError, StatusError } from "@troupe/client";

const DOUBLE_TAP = 500; // milliseconds

/**
 * Returns a handler for the click of a button or the submit of a form. A double click, a double tap or
 * a click while work is pending runs work only once. The button is not disabled, so it keeps the focus.
 * @type {(work: () => Promise<unknown>) => (event: Event) => Promise<void>}
 */
export const once = (work) => async (event) => {
  const button = event.submitter ?? event.currentTarget;
  if (button.ariaDisabled || event.detail > 1) return;
  button.ariaDisabled = "true";
  const pause = new Promise((resolve) => setTimeout(resolve, event.type === "click" ? DOUBLE_TAP : 0));
  try {
    await Promise.all([work(), pause]);
  } finally {
    button.ariaDisabled = null;
  }
};

// A held Enter key would repeat the click.
addEventListener("keydown", (event) => {
  if (event.repeat && event.key === "Enter" && event.target.matches("button, input")) event.preventDefault();
});

/** An error of the page whose message is for the player. */
export class PlayerError extends Error {}

export const NO_RESPONSE = "The server has not responded. Check your connection, and try again.";

const USER_ERROR = 1, BUSY = 1001; // codes of a StatusError
const LIBRARY_PREFIX = /^(troupe|room|matchmaking|leaderboard): /;

/** Returns a text for the player. The message of a technical error goes to the browser's console. @type {(err: Error) => string} */
export function explain(err) {
  const isRefusal = err instanceof AccountError && err.code !== "";
  const isUserError = err instanceof StatusError && err.code === USER_ERROR && err.user !== 0 && !LIBRARY_PREFIX.test(err.message);
  if (isRefusal || isUserError || err instanceof PlayerError) return err.message;
  console.warn(err);
  if (err.code === BUSY || err.notDone) return "The server is busy. Try again.";
  if (err instanceof StatusError || err instanceof InDoubtError) return "The server has not confirmed that. Check the result before you try again.";
  return NO_RESPONSE;
}

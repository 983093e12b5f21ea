// SPDX-License-Identifier: MIT

// Texts for errors and for the end of a session. The library's own texts are for developers.

import { StatusError } from "@troupe/client";

/** The codes below this number are the game's errors in game/types.go, whose texts are for players. */
const LIBRARY_CODES = 1_000_000;

/** The texts for the codes of package room. */
const ROOM_ERRORS: Record<number, string> = {
  1_001_001: "That line has closed.",
  1_001_006: "No place is free there.",
  1_001_010: "Too many attempts. Try again in a minute.",
  1_001_023: "That line is paused.",
};

/** isRefusal reports whether the game has refused a call, so that a repetition would fail too. */
export const isRefusal = (err: unknown): err is StatusError => err instanceof StatusError && err.user !== 0;

const sentence = (text: string) => text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");

export function describeError(err: unknown): string {
  if (!isRefusal(err)) return "The server has not confirmed that. Check the result before you try again.";
  if (err.user < LIBRARY_CODES) return sentence(err.text);
  return ROOM_ERRORS[err.user] ?? "That is not possible now. Try again later.";
}

/** Ending is the reason why a session has ended, and the label of the button that starts another. */
export interface Ending { reason: string; next: string }

const ELSEWHERE: Ending = { reason: "You are playing in another window.", next: "Play here" };

const ENDINGS = new Map<string, Ending>([
  ["replaced by another login", ELSEWHERE],
  ["already connected", ELSEWHERE],
  ["protocol version", { reason: "The game has been updated.", next: "Reload" }],
  ["kicked", { reason: "The server has ended your session.", next: "Play again" }],
  ["denied", { reason: "The server has refused your login.", next: "Try again" }],
]);

/** TECHNICAL matches the other reasons of the library and of proxies. */
const TECHNICAL = /^(closed$|\w*Error\b|gate: |troupe: |status \d|\d{3} |origin |cross-origin )/;

/** describeEnding takes the client's reason, which may be the game's text for a kick or for a refused login. */
export function describeEnding(why: string): Ending {
  const reason = TECHNICAL.test(why) ? "The page cannot continue with this server." : sentence(why);
  return ENDINGS.get(why) ?? { reason, next: "Try again" };
}

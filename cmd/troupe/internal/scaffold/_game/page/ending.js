// SPDX-License-Identifier: MIT

// The texts that tell a player why a session has ended.

const ELSEWHERE = "You are playing in another window, or on another device.";

/** The texts for the reasons that the client itself gives. */
const reasons = new Map([
  ["replaced by another login", ELSEWHERE],
  ["already connected", ELSEWHERE],
  ["protocol version", "The game has been updated."],
]);
const LOCKED = /^this account (is banned|will be deleted)/;
const TECHNICAL = /^(closed$|denied$|kicked$|status \d|origin not allowed|the server redirects|\w*Error\b)/;

/** @type {(time: string) => string} */
const format = (time) => new Date(time).toLocaleString([], { dateStyle: "long", timeStyle: "short" });

/** @type {(why: string, info?: import("@troupe/client").AccountInfo) => string} */
export function describeEnding(why, info) {
  const { ban, eraseAt, graceOver } = info ?? {}, lines = [];
  if (ban) {
    lines.push(`This account is banned${ban.until ? ` until ${format(ban.until)}` : ""}: ${ban.reason}`);
    lines.push("To appeal, send your player ID to the game's support.");
  }
  if (eraseAt) lines.push(graceOver ? "This account is being deleted." : `This account will be deleted on ${format(eraseAt)}.`);
  if (lines.length > 0) return lines.join("\n");
  if (info && LOCKED.test(why)) return "You can play again.";
  if (reasons.has(why)) return reasons.get(why);
  if (!TECHNICAL.test(why)) return `Your session has ended: ${why}`; // the text of the game's Kick
  console.warn(why);
  return "Your session has ended unexpectedly.";
}

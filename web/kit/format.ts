// SPDX-License-Identifier: MIT

// Figures as a person reads them.

import { say } from "./text";

const round = (n: number): string => (n >= 10 ? n.toFixed(0) : n.toFixed(1).replace(/\.0$/, ""));

/** Milliseconds as "0.4 ms", "38 s", "4 min", "3 h", "12 d". */
export function span(ms: number): string {
  if (ms < 1000) return `${round(ms)} ms`;
  const s = ms / 1000;
  if (s < 90) return `${round(s)} s`;
  if (s < 5400) return `${(s / 60).toFixed(0)} min`;
  if (s < 48 * 3600) return `${(s / 3600).toFixed(0)} h`;
  return `${(s / 86400).toFixed(0)} ${say("d", "天")}`;
}

/** The age of a time, "38 s". */
export const ago = (at: string | number | Date, now = Date.now()): string => span(Math.max(0, now - new Date(at).getTime()));

/** Counts as "950", "5.1k", "2.3M". */
export function count(n: number): string {
  if (n < 1000) return n % 1 && n < 10 ? n.toFixed(1) : n.toFixed(0);
  if (n < 1e6) return `${round(n / 1e3)}k`;
  return `${round(n / 1e6)}M`;
}

/** A fraction as "12%" or "<1%". */
export const percent = (share: number): string => (share > 0 && share < 0.01 ? "<1%" : `${(100 * share).toFixed(0)}%`);

export function bytes(n: number): string {
  if (n < 1 << 10) return `${n} B`;
  if (n < 1 << 20) return `${round(n / 1024)} KB`;
  if (n < 2 ** 30) return `${round(n / 2 ** 20)} MB`;
  return `${round(n / 2 ** 30)} GB`;
}

const two = (n: number): string => String(n).padStart(2, "0");

/** The time of day where the reader is, "23:48" or "23:48:20". */
export function clock(at: string | number | Date, seconds = false): string {
  const t = new Date(at);
  return `${two(t.getHours())}:${two(t.getMinutes())}${seconds ? ":" + two(t.getSeconds()) : ""}`;
}

/** The reader's date and time, "2026-12-24 18:00:05". */
export const moment = (at: string | number): string => `${new Date(at).toLocaleDateString("sv")} ${clock(at, true)}`;

/** The value of a datetime-local input as the server takes it. */
export function instant(local: string): string {
  const at = new Date(local);
  return Number.isNaN(at.getTime()) ? "" : at.toISOString();
}

/** "Berlin", "Shanghai": whose time clock shows. */
export const zone = (): string => (Intl.DateTimeFormat().resolvedOptions().timeZone.split("/").pop() ?? "").replaceAll("_", " ");

/** Splits a typed list of actors at commas, semicolons and line ends outside of quoted names. */
export const actorList = (text: string): string[] =>
  (text.match(/(?:\/ *"(?:[^"\\\n]|\\.)*"|[^,，;；\n])+/g) ?? []).map((s) => s.trim()).filter(Boolean);

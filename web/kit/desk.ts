// SPDX-License-Identifier: MIT

// Talks to the desk that serves a page: Go package admin. Addresses are relative.

import { say } from "./text";

export type Right = "look" | "read" | "change" | "operate";

/** What a page knows of its desk and its user: desk.json. */
export interface About {
  node: string;
  label: string;
  user: string;
  may: Right[] | null;
  /** Acts need a reason. */
  why: boolean;
  pages: string[];
  /** There is a console, at the desk's own address. */
  console: boolean;
  /** The user may do the everyday actions on players. */
  support?: boolean;
}

/** The event of the window after an action has succeeded. */
export const ACTED = "troupe:acted";

/** An answer other than 2xx, with the text of the server. */
export class Refused extends Error {
  constructor(readonly status: number, message: string) {
    super(message);
  }
}

/** The connection has failed, so the server may or may not have got the request. */
export class NoResponse extends Error {
  constructor() {
    super(say("The server does not respond.", "服务器没有响应。"));
  }
}

async function send(address: string, options: RequestInit): Promise<Response> {
  try {
    return await fetch(address, options);
  } catch {
    throw new NoResponse();
  }
}

async function read<T>(response: Response): Promise<T> {
  const text = await response.text();
  let body: unknown;
  try {
    body = JSON.parse(text);
  } catch {
    body = undefined; // of a proxy in front, perhaps
  }
  if (response.ok && body !== undefined) return body as T;
  const error = (body as { error?: unknown } | undefined)?.error;
  throw new Refused(response.status, typeof error === "string" ? error : `${response.status} ${response.statusText}`);
}

export async function get<T>(address: string, signal?: AbortSignal): Promise<T> {
  return read<T>(await send(address, { signal: signal ?? null }));
}

/** Returns the message for the response of an action that had no effect, or "". Online commands say so in their text. */
function withoutEffect(response: unknown): string {
  const { unchanged, text } = (response ?? {}) as { unchanged?: unknown; text?: unknown };
  if (typeof text === "string" && text.startsWith("Nothing was changed")) return text;
  if (!unchanged) return "";
  const cause = typeof unchanged === "string" ? unchanged : say("the action was already done", "该操作已经执行过");
  return say(`Nothing was changed: ${cause}.`, `未做任何更改：${cause}。`);
}

/** Fails also if the server reports that an action had no effect, so that no page shows it as a success. */
export async function post<T>(address: string, body: unknown, signal?: AbortSignal): Promise<T> {
  const options = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body), signal: signal ?? null };
  const response = await read<T>(await send(address, options)), message = withoutEffect(response);
  if (message) throw new Error(message);
  return response;
}

/**
 * Calls `show` with the result of `load`, now and again `every` ms after each answer, while
 * somebody can see the page. `fail` hears of errors; it goes on after them. Returns what ends it.
 */
export function watch<T>(load: (signal: AbortSignal) => Promise<T>, show: (value: T) => void, fail: (why: Error) => void, every = 1000): () => void {
  const ended = new AbortController();
  let timer = 0, asking = false;
  const ask = async (): Promise<void> => {
    if (asking || document.hidden) return;
    asking = true;
    try {
      const value = await load(AbortSignal.any([ended.signal, AbortSignal.timeout(10_000)]));
      if (!ended.signal.aborted) show(value);
    } catch (why) {
      if (!ended.signal.aborted) fail(why instanceof Error ? why : new Error(String(why)));
    }
    asking = false;
    if (!ended.signal.aborted) timer = window.setTimeout(() => void ask(), every);
  };
  const seen = (): void => {
    clearTimeout(timer);
    void ask();
  };
  document.addEventListener("visibilitychange", seen);
  void ask();
  return () => {
    ended.abort();
    clearTimeout(timer);
    document.removeEventListener("visibilitychange", seen);
  };
}

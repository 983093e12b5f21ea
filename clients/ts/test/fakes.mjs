// SPDX-License-Identifier: MIT

// A gate for tests, at the other end of a fake WebSocket.
import { Client } from "../dist/index.js";

/** What a gate writes, for tests: the fields are numbers (varints below 2^31), strings or bytes. */
export function frame(kind, ...fields) {
  const body = [kind];
  const varint = (n) => { for (; n >= 128; n >>>= 7) body.push(n & 127 | 128); body.push(n); };
  for (const f of fields) {
    if (typeof f === "number") varint(f);
    else if (typeof f === "string") { varint(f.length); body.push(...Buffer.from(f)); }
    else for (const b of f) body.push(b);
  }
  const out = Buffer.alloc(4 + body.length);
  out.writeUInt32BE(body.length);
  out.set(body, 4);
  return new Uint8Array(out).buffer;
}

export const welcome = (heartbeat = 15000, version = 6) => frame(16, version, 0, 5, "resume-token", 0, heartbeat, 65536, "g");
export const goodbye = (reason, retry = 0, text = "") => frame(6, reason, text, "", retry);
export const push = (seq, bytes) => frame(18, seq, 1, new Uint8Array(bytes));

export const HELLO = 1, ACK = 3, PING = 4, GOODBYE = 6;

/** A fake WebSocket class: sockets lists what was opened, each with the frames it was given. dial decides when one opens. */
export function fakes(dial = (open) => queueMicrotask(open)) {
  const sockets = [];
  class Fake {
    readyState = 0;
    sent = [];
    constructor(url) {
      this.url = url;
      sockets.push(this);
      dial(() => { if (this.readyState === 3) return; this.readyState = 1; this.onopen?.(); }, url);
    }
    send(raw) { this.sent.push(raw); }
    close() {
      if (this.readyState !== 3) queueMicrotask(() => this.onclose?.());
      this.readyState = 3;
    }
    hear(data) { this.onmessage?.({ data }); }
    /** kinds of the frames that the client sent. */
    get kinds() { return this.sent.map((raw) => raw[4]); }
  }
  return { sockets, Fake };
}

export const until = async (condition) => { while (!condition()) await new Promise((resolve) => setTimeout(resolve, 1)); };

/** start returns a client whose first connection is open, with the number of logins. */
export async function start(options = {}) {
  const { sockets, Fake } = fakes();
  const counts = { logins: 0 };
  const client = new Client({
    login: async () => { counts.logins++; return { url: "ws://g", token: "login-token" }; },
    WebSocket: Fake, backoffMin: 1, backoffMax: 2, ...options,
  });
  await until(() => sockets[0]?.sent.length === 1);
  return { client, sockets, counts };
}

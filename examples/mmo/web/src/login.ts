// SPDX-License-Identifier: MIT

// The login, and the address of the gate. Both work over plain HTTP, where a page has no secure context.

/** logIn posts the name, with the secret that proves its ownership. */
export function logIn(name: string): Promise<Response> {
  const body = JSON.stringify({ name, secret: secretOf(name) });
  return fetch("login", { method: "POST", body, headers: { "Content-Type": "application/json" } });
}

/** secretOf creates a name's secret at its first use, and stores it in the browser. */
function secretOf(name: string): string {
  const key = "secret:" + name.toLowerCase();
  let secret = localStorage.getItem(key);
  if (!secret) {
    secret = crypto.getRandomValues(new Uint32Array(4)).join("-"); // randomUUID needs a secure context
    localStorage.setItem(key, secret);
  }
  return secret;
}

/** The gates listen on loopback. A page on another machine reaches them through its own server. */
function reachable(gate: string | URL): string | URL {
  if (location.hostname === "127.0.0.1" || location.hostname === "localhost") return gate;
  const url = new URL("gate", location.href);
  url.protocol = url.protocol.replace("http", "ws");
  url.searchParams.set("address", String(gate));
  return url;
}

/** GateSocket also covers the addresses to which a stopping gate redirects its clients. */
export class GateSocket extends WebSocket {
  constructor(gate: string | URL, protocols?: string | string[]) { super(reachable(gate), protocols); }
}

// SPDX-License-Identifier: MIT

// Every wait ends, against loopback servers that stay silent.

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { createServer } from "node:net";
import { test } from "node:test";
import { Client, InDoubtError } from "../dist/index.js";
import { until, welcome } from "./fakes.mjs";

/** silent returns the address of a server that answers the first bytes of a connection with greet(request), then nothing. */
async function silent(t, greet = () => "") {
  const sockets = [];
  const server = createServer((socket) => {
    sockets.push(socket.on("error", () => undefined));
    socket.once("data", (request) => socket.write(greet(String(request))));
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => { server.close(); for (const socket of sockets) socket.destroy(); });
  return `127.0.0.1:${server.address().port}`;
}

function upgrade(request) {
  const key = /sec-websocket-key: (.*)\r/i.exec(request)?.[1];
  const accept = createHash("sha1").update(`${key}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`).digest("base64");
  return Buffer.from(`HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
    `Sec-WebSocket-Protocol: troupe.v1\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`);
}

/** start returns a client and the reasons of its disconnections. */
function start(t, options) {
  const troubles = [];
  const client = new Client({ onState: (s) => { if (s.state === "disconnected") troubles.push(s.why); }, ...options });
  t.after(() => client.close());
  return { client, troubles };
}

for (const [name, greet] of [["its answer", undefined], ["the body", () => "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"]]) {
  test(`a login without ${name} is tried again`, { timeout: 30_000 }, async (t) => {
    const at = await silent(t, greet);
    let logins = 0;
    const { troubles } = start(t, { loginTimeout: 100, login: () => { logins++; return fetch(`http://${at}`); } });
    await until(() => logins > 1);
    assert.deepEqual(troubles, ["login: no answer in time"]);
  });
}

for (const [name, scheme, greet] of [["TLS handshake", "wss"], ["WebSocket handshake", "ws"], ["welcome", "ws", upgrade]]) {
  test(`a connection without a ${name} is given up`, { timeout: 30_000 }, async (t) => {
    const url = `${scheme}://${await silent(t, greet)}`;
    const { troubles } = start(t, { connectTimeout: 100, login: async () => ({ url, token: "t" }) });
    await until(() => troubles.length > 0);
    assert.equal(troubles[0], "no welcome");
  });
}

test("a call to a silent gate fails, and the connection is given up", { timeout: 30_000 }, async (t) => {
  const frame = Buffer.from(welcome(20));
  const url = `ws://${await silent(t, (request) => Buffer.concat([upgrade(request), Buffer.from([0x82, frame.length]), frame]))}`;
  const { client, troubles } = start(t, { callTimeout: 50, login: async () => ({ url, token: "t" }) });
  await assert.rejects(client.call(1, new Uint8Array(0)), InDoubtError);
  await until(() => troubles.length > 0);
  assert.equal(troubles[0], "silence");
});

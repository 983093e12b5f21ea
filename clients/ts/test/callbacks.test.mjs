// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { test } from "node:test";
import { ACK, goodbye, HELLO, PING, push, start, until, welcome } from "./fakes.mjs";

// A mistake in the page's own callback is not the connection's.

/** mistakes collects what the client reports as errors that nobody caught. */
function mistakes(t) {
  const list = [];
  globalThis.reportError = (err) => list.push(err.message);
  t.after(() => delete globalThis.reportError);
  return list;
}

test("survives callbacks that throw", async (t) => {
  const reported = mistakes(t), got = [];
  const { client, sockets } = await start({
    onState: (s) => { throw new Error(s.state); },
    onPush: (p) => { got.push(p.data[0]); throw new Error("push"); },
  });
  sockets[0].hear(welcome());
  sockets[0].hear(push(1, [7]));
  sockets[0].hear(push(2, [8]));
  sockets[0].hear(goodbye(12)); // timeout
  await until(() => sockets[1]?.sent.length === 1);
  sockets[1].hear(goodbye(3)); // reload
  await until(() => sockets[2]?.sent.length === 1);
  sockets[2].hear(welcome());
  assert.deepEqual(sockets[2].kinds, [HELLO, ACK, PING]);
  client.close();
  assert.deepEqual(got, [7, 8]);
  assert.deepEqual(reported, ["connected", "push", "push", "disconnected", "reload", "connected", "ended"]);
});

test("survives callbacks whose promise is rejected", async (t) => {
  const reported = mistakes(t);
  const { client, sockets: [socket] } = await start({ onPush: async () => { throw new Error("push"); } });
  socket.hear(welcome());
  socket.hear(push(1, [7]));
  await until(() => reported.length === 1);
  client.close();
});

test("says nothing more once a callback has closed it", async () => {
  for (const at of ["push", "connected", "disconnected", "reload"]) {
    const heard = [];
    let client;
    const note = (what) => { heard.push(what); if (what === at) client.close(); };
    const all = await start({ onState: (s) => note(s.state), onPush: () => note("push") });
    client = all.client;
    const [socket] = all.sockets;
    const both = new Uint8Array([...new Uint8Array(push(1, [7])), ...new Uint8Array(push(2, [8]))]).buffer;
    socket.hear(welcome());
    socket.hear(both);
    socket.hear(goodbye(3)); // reload
    await new Promise((resolve) => setTimeout(resolve, 10));
    assert.deepEqual(heard.slice(heard.indexOf(at)), [at, "ended"]);
    assert.equal(all.sockets.length, 1, at);
  }
});

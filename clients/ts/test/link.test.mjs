// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { test } from "node:test";
import { Client } from "../dist/index.js";
import { ACK, fakes, frame, goodbye, PING, push } from "./fakes.mjs";

const welcome = (resumed = 0) => frame(16, 5, resumed, 5, "resume-token", 0, 15000, 65536, "g");

/** connected returns a client in virtual time that a gate has welcomed. */
async function connected(t, handshake = 10) {
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"] });
  const { sockets, Fake } = fakes();
  const client = new Client({ login: async () => ({ url: "ws://g", token: "t" }), WebSocket: Fake, backoffMin: 10, backoffMax: 10 });
  const pass = async (ms) => {
    for (let i = 0; i < ms; i += 10) {
      t.mock.timers.tick(10);
      await new Promise(setImmediate);
    }
  };
  await pass(handshake);
  sockets[0].hear(welcome());
  t.after(() => client.close());
  return { client, sockets, pass };
}

const pings = (socket) => socket.sent.filter((raw) => raw[4] === PING);

/** pong answers the last ping, whose body is its stamp and one byte of acknowledgment. */
const pong = (socket, time = 1) => socket.hear(frame(5, pings(socket).at(-1).slice(5, -1), 0, time));

test("a dead connection is replaced after 2 s, and then ever more slowly", async (t) => {
  const { client, sockets, pass } = await connected(t);
  client.send(1, new Uint8Array());
  for (const [n, silence] of [[1, 2000], [2, 3000], [3, 5000]]) {
    await pass(silence - 50);
    assert.equal(sockets.length, n);
    await pass(100);
    assert.equal(sockets.length, n + 1);
    assert.equal(sockets[n - 1].readyState, 1, "the old connection stays until the welcome");
    sockets[n].hear(welcome(1));
    assert.equal(sockets[n - 1].readyState, 3);
  }
});

/** wake runs the timers of a page that has been held back for ms: each sees the time at the end. */
function wake(t, ms) {
  t.mock.timers.setTime(Date.now() + ms);
  t.mock.timers.tick(0);
}

test("a hidden page, whose timers are all late, detects a dead connection", async (t) => {
  const { client, sockets, pass } = await connected(t);
  client.send(1, new Uint8Array());
  for (let i = 0; i < 3; i++) wake(t, 1999); // the ping, the grace, the end
  await pass(20);
  assert.equal(sockets.length, 2);
});

test("each late timer leaves time for a pong that has already arrived", async (t) => {
  const { client, sockets, pass } = await connected(t);
  client.call(1, new Uint8Array()).catch(() => {});
  for (let i = 1; i <= 3; i++) {
    await pass(1050);
    assert.equal(pings(sockets[0]).length, 1 + i);
    wake(t, 3000);
    pong(sockets[0]);
  }
  await pass(20);
  assert.equal(sockets.length, 1);
});

test("an automatic login names the gate's time of the last pong", async (t) => {
  const { sockets, pass } = await connected(t);
  for (const time of [undefined, 100]) {
    if (time) pong(sockets.at(-1), time);
    sockets.at(-1).hear(goodbye(3));
    await pass(20);
    sockets.at(-1).hear(welcome());
  }
  assert.deepEqual(sockets.map((s) => s.sent[0].at(-1)), [0, 1, 100]);
});

test("a slow handler causes no resume", async (t) => {
  const { client, sockets, pass } = await connected(t);
  client.call(1, new Uint8Array()).catch(() => {});
  for (let i = 0; i < 8; i++) {
    await pass(1050);
    pong(sockets[0]);
  }
  assert.equal(sockets.length, 1);
});

test("a space that falls silent costs one ping, and an idle client none", async (t) => {
  const { sockets, pass } = await connected(t);
  await pass(3000);
  assert.equal(pings(sockets[0]).length, 1, "only the ping after the welcome");
  sockets[0].hear(push(0, 1));
  await pass(1050);
  pong(sockets[0]);
  await pass(5000);
  assert.deepEqual([sockets.length, pings(sockets[0]).length], [1, 2]);
  sockets[0].hear(push(0, 1));
  await pass(2100);
  assert.equal(sockets.length, 2);
});

/** stream sends reliable pushes from the number 1 on, each after interval. */
async function stream({ sockets, pass }, pushes, interval) {
  for (let seq = 1; seq <= pushes; seq++) {
    await pass(interval);
    sockets[0].hear(push(seq, 1));
  }
}

for (const interval of [10, 50, 1000]) {
  test(`a cut is noticed while a view ticks every ${interval} ms`, async (t) => {
    const gate = await connected(t), { sockets, pass } = gate;
    await stream(gate, 10, interval);
    assert.equal(pings(sockets[0]).length, 1, "only the ping after the welcome");
    await pass(2300);
    assert.equal(sockets.length, 2);
  });
}

test("a second cut is noticed as fast as the first, after 5 s without a silence", async (t) => {
  const gate = await connected(t), { sockets, pass } = gate;
  await stream(gate, 10, 50);
  await pass(2050);
  sockets[1].hear(welcome(1));
  pong(sockets[1]);
  for (let seq = 11; seq <= 140; seq++) {
    await pass(50);
    sockets[1].hear(push(seq, 1));
  }
  await pass(2300);
  assert.equal(sockets.length, 3);
});

test("a view that stops costs one ping", async (t) => {
  const gate = await connected(t), { sockets, pass } = gate;
  await stream(gate, 10, 50);
  await pass(1100);
  pong(sockets[0]);
  await pass(13_000);
  assert.deepEqual([sockets.length, pings(sockets[0]).length], [1, 2]);
});

test("an idle client wakes once per heartbeat, and resumes after an unanswered one", async (t) => {
  const { sockets, pass } = await connected(t);
  pong(sockets[0]);
  let timeouts = 0;
  const set = globalThis.setTimeout;
  globalThis.setTimeout = (callback, ms) => set(() => { timeouts++; callback(); }, ms); // the mock's reset restores it
  for (let i = 0; i < 4; i++) {
    await pass(5000);
    for (const seq of [2 * i + 1, 2 * i + 2]) sockets[0].hear(push(seq, 1)); // rare changes of two views are no stream
    await pass(10_000);
    pong(sockets[0]);
  }
  assert.deepEqual([pings(sockets[0]).length, timeouts], [1 + 4, 0]);
  await pass(16_950);
  assert.equal(sockets.length, 1);
  await pass(100);
  assert.equal(sockets.length, 2);
});

test("a heartbeat waits for a slow download", async (t) => {
  const gate = await connected(t);
  await stream(gate, 10, 7000);
  assert.equal(gate.sockets.length, 1);
});

test("a heartbeat waits for a radio that wakes up", async (t) => {
  const { sockets, pass } = await connected(t);
  pong(sockets[0]);
  await pass(16_500);
  pong(sockets[0]);
  await pass(16_000); // 2.5 s after the next heartbeat
  assert.equal(sockets.length, 1);
});

test("a page whose timers are late resumes only if a heartbeat has no pong", async (t) => {
  const { sockets, pass } = await connected(t);
  pong(sockets[0]);
  for (let i = 0; i < 3; i++) {
    wake(t, i === 0 ? 15_000 : 12_000); // the heartbeat
    wake(t, 3000); // the page was frozen, and the pong is still in its queue
    pong(sockets[0]);
  }
  await pass(20);
  assert.equal(sockets.length, 1);
  for (const ms of [12_000, 7000, 1000]) wake(t, ms); // the heartbeat, the grace, the end
  await pass(20);
  assert.equal(sockets.length, 2);
});

test("the handshake is the first round trip", async (t) => {
  const gate = await connected(t, 3000);
  await stream(gate, 2, 50);
  await gate.pass(4000);
  assert.equal(gate.sockets.length, 1);
});

test("networkChanged resumes at once, also during an attempt", async (t) => {
  const { client, sockets, pass } = await connected(t);
  client.networkChanged();
  assert.equal(sockets.length, 2);
  client.networkChanged();
  await pass(100);
  assert.deepEqual(sockets.map((s) => s.readyState), [3, 3, 1]);
  assert.equal(sockets[2].sent[0][7], 1, "the hello resumes");
  client.close();
  client.networkChanged();
  assert.equal(sockets.length, 3);
});

test("serverNow follows the fastest pong", async (t) => {
  const { client, sockets, pass } = await connected(t);
  assert.equal(client.serverNow(), undefined);
  await pass(80);
  pong(sockets[0], 1_000_000);
  assert.equal(client.serverNow(), 1_000_040);
  client.send(1, new Uint8Array());
  await pass(1400);
  pong(sockets[0], 1_001_080); // delayed on its way back
  assert.equal(client.serverNow(), 1_001_440);
  sockets[0].hear(frame(5, 0, 0, 5)); // unsolicited
  assert.deepEqual([client.link, client.serverNow()], [{ roundTrip: 400, loss: 0, lane: "none" }, 1_001_440]);
});

test("one late pong does not delay the detection of a dead connection", async (t) => {
  const { client, sockets, pass } = await connected(t);
  pong(sockets[0], 1_000_000);
  client.send(1, new Uint8Array());
  await pass(1050);
  t.mock.timers.setTime(Date.now() + 10_000); // the page is paused
  pong(sockets[0], 1_001_000);
  await pass(2200);
  assert.equal(sockets.length, 2);
});

test("a push that arrives in many messages causes no resume", async (t) => {
  const { client, sockets, pass } = await connected(t);
  client.send(1, new Uint8Array());
  const long = push(1, 100_000);
  for (let at = 0; at < long.byteLength; at += 8192) {
    await pass(500);
    sockets[0].hear(long.slice(at, at + 8192));
  }
  assert.deepEqual([sockets.length, [...sockets[0].sent.at(-1).slice(4)]], [1, [ACK, 1]]);
});

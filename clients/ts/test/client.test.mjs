// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { test } from "node:test";
import { ACK, frame, goodbye, GOODBYE, HELLO, PING, push, start, welcome, until } from "./fakes.mjs";

test("acknowledges by bytes, too", async () => {
  const { client, sockets: [socket] } = await start();
  socket.hear(welcome());
  assert.deepEqual(socket.kinds, [HELLO, ACK, PING]);
  for (let seq = 1; seq <= 3; seq++) socket.hear(push(seq, 10 << 10));
  assert.deepEqual(socket.kinds, [HELLO, ACK, PING]);
  socket.hear(push(4, 10 << 10));
  assert.deepEqual(socket.kinds, [HELLO, ACK, PING, ACK]);
  client.close();
});

test("acknowledges a probe at once from version 6 on", async () => {
  for (const [version, answer] of [[5, []], [6, [ACK]]]) {
    const { client, sockets: [socket] } = await start();
    socket.hear(welcome(15000, version));
    socket.hear(frame(17, 1, 0, 0));
    assert.deepEqual(socket.kinds, [HELLO, ACK, PING, ...answer]);
    client.close();
  }
});

test("only status 1005 is notDone", async () => {
  const { client, sockets: [socket] } = await start();
  socket.hear(welcome());
  for (const [i, code] of [1005, 1004, 1].entries()) {
    const call = client.call(1, new Uint8Array());
    socket.hear(frame(17, i + 1, i + 1, code, 0, "text"));
    await assert.rejects(call, { code, notDone: code === 1005 });
  }
  client.close();
});

test("resumes after a timeout without a login", async () => {
  const { client, sockets, counts } = await start();
  for (const [i, reason] of [12, 7, 8].entries()) { // timeout, slow, flood
    sockets[i].hear(welcome());
    sockets[i].hear(goodbye(reason));
    await until(() => sockets[i + 1]?.sent.length === 1);
    const hello = sockets[i + 1].sent[0];
    assert.equal(hello[7], 1, "resume");
    assert.match(Buffer.from(hello).toString("latin1"), /resume-token/);
  }
  assert.equal(counts.logins, 1);
  sockets[3].hear(goodbye(14)); // shutdown: another gate
  await until(() => sockets[4]?.sent.length === 1);
  assert.equal(counts.logins, 2);
  assert.equal(sockets[4].sent[0][7], 1, "resume");
  client.close();
});

test("pings when messages come, though its timers do not", async (t) => {
  const { client, sockets: [socket] } = await start();
  t.mock.timers.enable({ apis: ["Date"], now: Date.now() }); // setInterval stands still
  socket.hear(welcome());
  socket.hear(push(1, 1));
  t.mock.timers.setTime(Date.now() + 16_000);
  socket.hear(push(2, 1));
  socket.hear(push(3, 1));
  assert.deepEqual(socket.kinds, [HELLO, ACK, PING, PING]);
  client.close();
});

test("survives timers that run once a minute", async (t) => {
  const states = [];
  const { client, sockets: [socket] } = await start({ onState: (s) => states.push(s.state) });
  let now = Date.now();
  t.mock.timers.enable({ apis: ["Date"], now });
  const later = (ms) => t.mock.timers.setTime(now += ms);
  socket.hear(welcome());
  for (let i = 0; i < 3; i++) {
    later(60_000);
    client.tick();
    later(1);
    socket.hear(frame(5, 0, 0, 1)); // the pong
  }
  assert.deepEqual(states, ["connected"]);
  assert.deepEqual(socket.kinds, [HELLO, ACK, PING, PING, PING, PING]);
  later(60_000);
  client.tick();
  later(60_000);
  client.tick(); // the last ping had no answer
  assert.deepEqual(states, ["connected", "disconnected"]);
  client.close();
});

test("notices a silent connection after the clock was set back", async (t) => {
  const states = [];
  const { client, sockets: [socket] } = await start({ onState: (s) => states.push(s.state) });
  let now = Date.now();
  t.mock.timers.enable({ apis: ["Date"], now });
  socket.hear(welcome());
  t.mock.timers.setTime(now -= 3_600_000);
  for (let beat = 0; beat < 5; beat++) {
    t.mock.timers.setTime(now += 15_000);
    client.tick();
  }
  assert.deepEqual(states, ["connected", "disconnected"]);
  client.close();
});

test("logs in again when it cannot make sense of what it gets, three times in a minute", async () => {
  const states = [], seen = [];
  const { client, sockets, counts } = await start({
    onState: (s) => states.push(s.state === "ended" ? s : s.state),
    onPush: (p) => { seen.push(p.session); p.reload("does not fit"); },
  });
  for (let i = 0; i < 4; i++) {
    await until(() => sockets[i]?.sent.length === 1);
    assert.equal(sockets[i].sent[0][7], 0, "a login, not a resume");
    sockets[i].hear(welcome());
    const call = client.call(1, new Uint8Array());
    sockets[i].hear(push(1, [1]));
    await assert.rejects(call, i < 3 ? /outcome unknown/ : /client ended: does not fit/);
    assert.equal(sockets[i].kinds.at(-1), GOODBYE); // the gate need not keep the session
  }
  assert.deepEqual(seen, [1, 2, 3, 4]);
  assert.equal(counts.logins, 4);
  const again = ["connected", "disconnected", "reload"];
  assert.deepEqual(states, [...again, ...again, ...again, "connected", { state: "ended", why: "does not fit" }]);
});

test("does not resume to get the same malformed frame again", async () => {
  const { client, sockets, counts } = await start();
  sockets[0].hear(welcome());
  sockets[0].hear(frame(99, 1));
  await until(() => sockets[1]?.sent.length === 1);
  assert.equal(sockets[1].sent[0][7], 0, "a login, not a resume");
  assert.equal(counts.logins, 2);
  client.close();
});

test("pauses when gates send it to and fro", async () => {
  const { client, sockets } = await start({ backoffMin: 50, backoffMax: 1000 });
  const move = (to) => frame(6, 2, "", to, 0);
  sockets[0].hear(welcome());
  for (let i = 0; i < 4; i++) {
    await until(() => sockets[i]?.sent.length > 0);
    sockets[i].hear(move(`ws://${i}`));
  }
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.equal(sockets.length, 4);
  client.close();
});

test("takes a timeout without an end", async () => {
  const { client, sockets: [socket] } = await start({ callTimeout: Infinity });
  socket.hear(welcome());
  const call = client.call(1, new Uint8Array());
  await new Promise((resolve) => setTimeout(resolve, 10));
  socket.hear(frame(17, 1, 1, 0, new Uint8Array([7])));
  assert.deepEqual(await call, new Uint8Array([7]));
  client.close();
});

test("tries again when a handshake is refused, also where no close follows", async () => {
  for (const readyState of [0, 3]) { // depends on the version of Node.js
    const { client, sockets } = await start();
    sockets[0].readyState = readyState;
    sockets[0].onerror({});
    assert.equal(sockets[0].readyState, 3, "dropped at once");
    await until(() => sockets[1]?.sent.length === 1);
    client.close();
  }
});

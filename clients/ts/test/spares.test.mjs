// SPDX-License-Identifier: MIT

// A dial that hangs, in virtual time. Each gate's URL is the milliseconds that its dial takes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Client, RefusedError } from "../dist/index.js";
import { fakes, HELLO, welcome } from "./fakes.mjs";

const DEAD = "3600000";

/** start returns a client whose login gives the answers, each a gate or an error. The last one repeats. */
function start(t, answers) {
  t.mock.timers.enable({ apis: ["setTimeout", "setInterval", "Date"] });
  const { sockets, Fake } = fakes((open, url) => setTimeout(open, Number(url)));
  const counts = { logins: 0 };
  const login = async () => {
    const answer = answers[Math.min(counts.logins++, answers.length - 1)];
    if (answer instanceof Error) throw answer;
    return { url: answer, token: `token for ${answer}` };
  };
  const client = new Client({ login, WebSocket: Fake });
  t.after(() => client.close());
  const pass = async (ms) => {
    for (let i = 0; i < ms; i += 10) {
      await new Promise(setImmediate);
      t.mock.timers.tick(10);
    }
  };
  return { client, sockets, counts, pass };
}

for (const [name, answers, winner, takes, logins] of [
  ["a healthy gate needs one login", ["900"], "900", 900, 1],
  ["another gate", [DEAD, "10"], "10", 1010, 2],
  ["the dead gate is named again", [DEAD, DEAD, "10"], "10", 2510, 3],
  ["a second dead gate", [DEAD, "7200000", "10"], "10", 2510, 3],
  ["a slow link keeps its first dial", ["3000", "3001"], "3000", 3000, 3],
  ["a slow link keeps its second dial", [DEAD, "3000", "3001"], "3000", 4000, 3],
  ["the endpoint fails", [DEAD, new Error("down"), "10"], "10", 2510, 3],
  ["the endpoint refuses", ["5000", new RefusedError("no")], "5000", 5000, 2],
]) {
  test(`a dial that hangs: ${name}`, async (t) => {
    const { client, sockets, counts, pass } = start(t, answers);
    const greeted = () => sockets.filter((s) => s.kinds[0] === HELLO);
    await pass(takes - 10);
    assert.deepEqual(greeted(), []);
    await pass(10);
    const [socket] = greeted();
    assert.ok(Buffer.from(socket.sent[0]).includes(`token for ${winner}`));
    socket.hear(welcome());
    await pass(16_000);
    assert.deepEqual(sockets.filter((s) => s.readyState !== 3).map((s) => s.url), [winner]);
    assert.equal(greeted().length, 1);
    assert.equal(counts.logins, logins);
    client.send(1, new Uint8Array());
    assert.equal(socket.kinds.at(-1), 2, "requests use the connection");
  });
}

test("close ends all dials", async (t) => {
  const { client, sockets, counts, pass } = start(t, [DEAD, "7200000"]);
  await pass(1100);
  client.close();
  await pass(5000);
  assert.deepEqual(sockets.map((s) => s.readyState), [3, 3]);
  assert.equal(counts.logins, 2);
});

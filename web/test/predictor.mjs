// SPDX-License-Identifier: MIT

// The arena's predictor against a model of its server, in simulated time with a round trip of 200 ms.
//
//	node test/predictor.mjs

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

// Node.js takes a .js file outside of a package for CommonJS.
const source = await readFile("../cmd/troupe/internal/scaffold/_arena/page/predictor.js", "base64");
const { Predictor } = await import(`data:text/javascript;base64,${source}`);

const PRESS = 1000, RELEASE = 7000, END = 11_000, TICK = 50, PICTURE = 16;

/** Holds a key from PRESS to RELEASE. @param {(sentAt: number) => number} arrival when a step reaches the server, or NaN if it is lost */
function simulate(arrival) {
  const server = { pos: [0, 0], ack: 500, backlog: 0 }, seen = { ...server }, sent = [], updates = new Map(), pictures = [];
  let now = 0, queue = [];
  const step = ([x, y]) => [x + 8, y], read = () => (now >= PRESS && now < RELEASE ? [1, 0] : undefined);
  const predictor = new Predictor({ tick: TICK, read, step, send: (number) => sent.push({ number, at: now }) }, seen, now);
  for (; now < END; now++) {
    queue = [...queue, ...sent.filter(({ at }) => arrival(at) === now)].slice(-10);
    if (now % TICK === 0 && queue.length > 0) {
      Object.assign(server, { pos: step(server.pos), ack: queue.shift().number, backlog: queue.length });
      updates.set(now + 100, { ...server });
    }
    Object.assign(seen, updates.get(now));
    if (now % PICTURE === 0) pictures.push({ now, x: predictor.position(now)[0], backlog: server.backlog });
  }
  assert.ok(Math.abs(pictures.at(-1).x - server.pos[0]) < 0.01, "the runner ends at the server's position");
  assert.ok(sent.every(({ at }) => at >= PRESS && at < RELEASE), "a standing runner sends nothing");
  return { pictures, sent, corrected: pictures.some(({ x }, i) => x < pictures[i - 1]?.x) };
}

test("the runner moves in the first picture, at the server's speed", () => {
  const { pictures, sent, corrected } = simulate((at) => at + 100 + at % 30);
  assert.ok(pictures.find(({ now }) => now >= PRESS).x >= 1);
  assert.equal(sent.length, (RELEASE - PRESS) / TICK);
  assert.ok(!corrected);
});

test("the server catches up after a stall, without a correction", () => {
  const { pictures, corrected } = simulate((at) => (at > 2000 && at < 2400 ? 2500 : at + 100));
  assert.ok(pictures.some(({ backlog }) => backlog > 5));
  assert.ok(pictures.find(({ now }) => now > 6000).backlog <= 1);
  assert.ok(!corrected);
});

test("lost steps are taken back, also the last ones", () => {
  assert.ok(simulate((at) => (at > RELEASE - 300 ? NaN : at + 100)).corrected);
  const { pictures } = simulate(() => NaN);
  assert.ok(pictures.every(({ x }) => x < 200), "the runner waits for a silent server");
});

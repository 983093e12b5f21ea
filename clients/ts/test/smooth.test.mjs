// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { test } from "node:test";
import { Smooth, Space, Views } from "../dist/index.js";

const PICTURE = 1000 / 60;

const varints = (...numbers) => numbers.flatMap((n) => n < 128 ? [n] : [n & 127 | 128, ...varints(n >>> 7)]);

/**
 * play sends a space with one entity through real pushes and returns [now, x] of each picture.
 * where(time) is its position, arrival(time) when that frame arrives. Like the server, it sends
 * no frame without a change.
 */
function play({ where, arrival = (time) => time + 40, tick = 50, length = 8000, timed = true, options = {} }) {
  const space = new Space(1, { struct: [[1, "x", "uint"]] }), views = new Views(space), pictures = [];
  let clock = 0, time = 0, shown, arrived = 0;
  const smooth = new Smooth(space, (s) => [s.x, 0], { now: () => clock, ...options });
  for (let now = 0; now < length; now += PICTURE) {
    for (; Math.max(arrived, arrival(time)) <= now; time += tick) {
      clock = arrived = Math.max(arrived, arrival(time));
      const x = Math.round(where(time)), head = [timed ? (1 << 21) + 7 : 7, timed ? 90_000 + time : time / tick];
      if (x === shown) continue;
      const record = shown === undefined ? varints(1 << 2 | 2, 8, x, 0) : varints(1 << 2, 8, x, 0);
      const front = shown === undefined ? varints(1 << 2 | 1, ...head, 1, 1, 1, 1, 1, 1) : varints(1 << 2, ...head);
      views.take({ event: 127, data: new Uint8Array([...front, 0, 0, record.length, ...record]) });
      shown = x;
    }
    smooth.draw(now, (_, x) => pictures.push([now, x]));
  }
  return { pictures, smooth };
}

/** speeds returns the distance per millisecond between pictures, after the first two seconds. */
const speeds = (pictures) => pictures.slice(1).map(([, x], i) => (x - pictures[i][1]) / PICTURE).slice(120);
const unevenness = (all) => Math.sqrt(all.reduce((sum, v) => sum + (v - 1) ** 2, 0) / all.length);

test("jitter does not show in the drawn speed, and lengthens the delay", () => {
  const { pictures, smooth } = play({ where: (t) => t, arrival: (t) => t + 40 + (t * 7919) % 90 });
  for (const v of speeds(pictures)) assert.ok(Math.abs(v - 1) < 0.11, `speed ${v}`);
  assert.ok(smooth.delay > 160 && smooth.delay < 200, `delay ${smooth.delay}`);
  assert.equal(play({ where: (t) => t }).smooth.delay, 100);
});

test("an entity at constant speed never moves backwards during stalls", () => {
  for (const stall of [120, 250, 500]) {
    const { pictures } = play({ where: (t) => t, arrival: (t) => Math.max(t, Math.floor(t / 1500) * 1500 + stall) + 40 });
    assert.ok(Math.min(...speeds(pictures)) >= 0, `stalls of ${stall} ms`);
    if (stall === 120) assert.ok(Math.min(...speeds(pictures)) > 0.85, "a short stall is bridged");
  }
});

test("an entity that stood does not slide, and one that stops ends at its position", () => {
  const { pictures } = play({ where: (t) => 100 + Math.min(Math.max(t - 3000, 0), 1000) });
  for (const [now, x] of pictures) {
    if (now < 3100) assert.equal(x, 100);
    if (now < 4100) assert.ok(x <= 100 + Math.max(now - 3100, 0), `${x} at ${now}`);
    assert.ok(x <= 1200.01, "at most 100 ms ahead");
  }
  assert.ok(Math.abs(pictures.at(-1)[1] - 1100) < 0.01);
});

test("a jump is not smoothed", () => {
  const { pictures } = play({ where: (t) => t / 10 + (t >= 3000 ? 5000 : 0), options: { jump: 100 } });
  assert.deepEqual(pictures.filter(([, x]) => x > 320 && x < 5300), []);
  assert.ok(pictures.at(-1)[1] > 5700);
});

test("frames of a server without time are stamped on arrival", () => {
  assert.ok(unevenness(speeds(play({ where: (t) => t, timed: false }).pictures)) < 0.05);
});

test("easing hides moves that are out of step with the ticks", () => {
  for (const [tick, most] of [[50, 0.15], [80, 0.35]]) {
    const all = Array.from({ length: 10 }, (_, phase) =>
      speeds(play({ where: (t) => Math.floor((t + 10 * phase) / 100) * 100, tick, options: { ease: 50 } }).pictures)).flat();
    assert.ok(Math.min(...all) >= 0 && unevenness(all) < most, `ticks of ${tick} ms: ${unevenness(all)}`);
  }
});

test("single steps in a quiet space do not overshoot", () => {
  const where = (t) => Math.floor(t / 500) * 32, { pictures } = play({ where });
  for (const [now, x] of pictures) assert.ok(x <= where(now), `${x} at ${now}`);
  assert.ok(Math.min(...speeds(pictures)) >= 0 && pictures.at(-1)[1] > 479);
});

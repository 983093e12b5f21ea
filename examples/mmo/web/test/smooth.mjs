// SPDX-License-Identifier: MIT

// How smoothly the page draws somebody who walks at a steady pace: moves come
// ten times a second, frames at a period of their own, and neither may show.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import ts from "typescript";

const source = readFileSync(new URL("../src/view.ts", import.meta.url), "utf8");
const code = ts.transpileModule(source, { compilerOptions: { target: "es2022", module: "esnext" } }).outputText;
const { View, SCALE } = await import(`data:text/javascript,${encodeURIComponent(code)}`);

const PACE = 0.04; // units a millisecond
/** seen is entity 5 as the server shows it, in its steps. */
const seen = (x) => ({ handle: 5, state: { pos: [Math.floor(x * SCALE) / SCALE, 50] } });

/** walk returns the drawn speed of each picture over that of the walker. */
function walk(tick, phase) {
  const view = new View(), speeds = [];
  let shown = -1, x = 0;
  for (let now = 0, next = 0; now < 6000; now += 1000 / 60) {
    for (; next <= now; next += tick) {
      const move = Math.floor((next + phase) / 100); // the newest that the zone has
      const at = seen(move * 100 * PACE), when = next + (move * 7) % 12;
      if (shown < 0) view.enter(at, when);
      else if (move !== shown) view.move(at, when);
      shown = move;
    }
    view.place(now);
    const e = view.entities.get(5);
    if (now > 1000) speeds.push((e.x - x) / (PACE * 1000 / 60));
    x = e.x;
  }
  return speeds;
}

for (const [tick, most] of [[50, 0.15], [80, 0.35]]) {
  const speeds = Array.from({ length: 10 }, (_, i) => walk(tick, i * 10)).flat();
  const uneven = Math.sqrt(speeds.reduce((sum, v) => sum + (v - 1) ** 2, 0) / speeds.length);
  assert.ok(Math.min(...speeds) >= 0, `ticks of ${tick} ms: somebody who walks ahead is drawn walking back`);
  assert.ok(uneven < most, `ticks of ${tick} ms: the speed varies by ${uneven.toFixed(2)}, want less than ${most}`);
  console.log(`ok  smooth with ticks of ${tick} ms: the speed varies by ${uneven.toFixed(2)}`);
}

// SPDX-License-Identifier: MIT

// Measures the time from a key press until the arena draws the own runner one unit further, behind a proxy
// that delays all traffic. The delays of the keyboard and the display are not included.
//
//	node test/arena-latency.mjs

import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { buildArena, traceOwnRunner } from "./arena-setup.mjs";
import { launch, open } from "./browser.mjs";
import { Game } from "./site.mjs";

const ROUND_TRIP = 200, PRESSES = 21;

/** @type {(from: import("node:net").Socket, to: import("node:net").Socket) => void} */
function forward(from, to) {
  from.setNoDelay();
  from.on("data", (chunk) => setTimeout(() => to.write(chunk), ROUND_TRIP / 2));
  from.on("close", () => setTimeout(() => to.end(), ROUND_TRIP / 2));
  from.on("error", () => to.destroy());
}

const dir = await mkdtemp(join(tmpdir(), "arena-")), game = new Game(await buildArena(dir), ["-data", join(dir, "data")]);
const { port } = new URL(await game.url()), browser = await launch();
const proxy = createServer((client) => {
  const server = connect(Number(port), "127.0.0.1");
  forward(client, server);
  forward(server, client);
}).listen(0, "127.0.0.1");
try {
  await once(proxy, "listening");
  const page = await open(browser, `http://127.0.0.1:${proxy.address().port}`, "#play", { viewport: { width: 480, height: 700 } });
  await page.click("#play");
  await traceOwnRunner(page);
  const results = await page.evaluateHandle(async () => {
    const { arena, runners } = await import("./session.js"), [{ state }] = runners.seen.values(), { sendWalk } = arena;
    const all = { drawn: [], confirmed: [], steps: 0 };
    arena.sendWalk = (...args) => {
      all.steps++;
      sendWalk.apply(arena, args);
    };
    addEventListener("keydown", ({ timeStamp }) => {
      const from = globalThis.ownX, { ack } = state, press = all.confirmed.length;
      globalThis.onOwn = () => {
        if (Math.abs(globalThis.ownX - from) >= 1) all.drawn[press] ??= performance.now() - timeStamp;
        if (state.ack > ack) all.confirmed[press] ??= performance.now() - timeStamp;
      };
    });
    return all;
  });
  for (let i = 0; i < PRESSES; i++) {
    await page.keyboard.press(i % 2 ? "ArrowLeft" : "ArrowRight", { delay: i === 0 ? 800 : 200 });
    await sleep(600 + 50 * Math.random());
  }
  const { steps, ...times } = await results.jsonValue();
  for (const [name, all] of Object.entries(times)) {
    all.sort((a, b) => a - b);
    console.log(`${name}: median ${all[all.length >> 1].toFixed(0)} ms, maximum ${all.at(-1).toFixed(0)} ms, of ${all.length} presses`);
  }
  await sleep(2000);
  console.log(`steps sent in 2 s of standing: ${(await results.jsonValue()).steps - steps}`);
} finally {
  await browser.close();
  proxy.close();
  await game.stop();
  await rm(dir, { recursive: true, force: true });
}

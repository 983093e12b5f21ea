// SPDX-License-Identifier: MIT

// The page in a real browser: log in, move, chat between two pages, trade, buy, kill
// the owner, still there with the same gold, watch the boss, enter the dungeon.
//
//   node test/browser.mjs [url]
//
// Without a url it starts the game with `go run`. CHROMIUM names the browser,
// /usr/bin/chromium by default; SHOTS a directory for screenshots.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

const shots = process.env.SHOTS;
let game;

// By default, an interrupt ends Node.js without the "exit" event.
process.on("SIGINT", () => process.exit(130));
process.on("exit", () => {
  // `go run` does not forward signals to the game, so the signal goes to the process group.
  const running = game?.exitCode === null && game.signalCode === null;
  if (running) process.kill(-game.pid, "SIGINT");
});

async function start() {
  const dir = fileURLToPath(new URL("../..", import.meta.url));
  game = spawn("go", ["run", ".", "-bots", "30", "-http", "127.0.0.1:0", "-headless"], { cwd: dir, stdio: ["ignore", "pipe", "inherit"], detached: true });
  // The pipe is read to its end: closing it would kill the game with SIGPIPE
  // at the next line that it prints.
  return new Promise((resolve, reject) => {
    let text = "";
    game.stdout.on("data", (chunk) => {
      text += chunk;
      const found = text.match(/http:\/\/[\d.:]+/);
      if (found) resolve(found[0]);
    });
    game.on("exit", (code, signal) => {
      reject(new Error(`the game did not start (${code ?? signal}): ${text}`));
      console.error(`FAIL the game ended by itself: ${code ?? signal}\n${text}`);
    });
  });
}

// behindPrefix returns the URL of a proxy that serves the game only below a path.
async function behindPrefix(url) {
  const prefix = "/worlds/one";
  const proxy = createServer((r, w) => {
    if (!r.url.startsWith(`${prefix}/`)) return void w.writeHead(404).end();
    const onward = request(new URL(url).origin + r.url.slice(prefix.length), { method: r.method, headers: r.headers }, (answer) => {
      answer.pipe(w.writeHead(answer.statusCode, answer.headers));
    });
    onward.on("error", (err) => w.destroy(err));
    w.on("close", () => onward.destroy());
    r.pipe(onward);
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  return `http://127.0.0.1:${proxy.address().port}${prefix}/`;
}

const state = (page) => page.evaluate(() => {
  const w = window.world;
  return {
    x: w.x, y: w.y, gold: String(w.sheet.state.gold), link: w.link, node: w.playerNode, zoneNode: w.zone?.node, zone: w.zone?.zone,
    frames: w.frames, others: w.view.entities.size, bread: w.sheet.state.bag.get(1) ?? 0,
    nodes: w.live?.nodes.length ?? 0, up: w.live?.nodes.filter((n) => n.up).length ?? 0,
  };
});

// clipScene runs in a page, and clips the canvas of the world to one corner. All drawing code
// still runs. Without a GPU, whole frames take most of the test's time, because each click waits for several.
function clipScene() {
  const getContext = HTMLCanvasElement.prototype.getContext;
  const corner = new Path2D();
  corner.rect(0, 0, 16, 16);
  HTMLCanvasElement.prototype.getContext = function (...args) {
    const g = getContext.apply(this, args);
    if (this.id === "world") {
      g.reset();
      g.clip(corner);
    }
    return g;
  };
}

async function newContext(browser, options) {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(60_000);
  if (!shots) await context.addInitScript(clipScene);
  return context;
}

async function enter(browser, url, name, viewport, touch) {
  const context = await newContext(browser, { viewport, hasTouch: touch, isMobile: touch, deviceScaleFactor: touch ? 2 : 1 });
  const page = await context.newPage();
  page.problems = [];
  page.on("pageerror", (err) => page.problems.push(err.message));
  page.on("console", (m) => { if (m.type() === "error" && /Content Security|Refused/.test(m.text())) page.problems.push(m.text()); });
  await page.goto(url);
  await page.fill("#name", name);
  await page.click("#enter");
  await page.waitForFunction(() => window.world.zone && window.world.view.entities.size > 0);
  return page;
}

async function step(name, fn) {
  const begin = Date.now();
  await fn();
  console.log(`ok  ${name}  (${Date.now() - begin} ms)`);
}

async function run(url, browser) {
  const suffix = Math.floor(Math.random() * 36 ** 4).toString(36);
  let ann, bob;
  await step("log in, two pages, one behind a path prefix and one on a phone", async () => {
    ann = await enter(browser, await behindPrefix(url), `Ann-${suffix}`, { width: 1280, height: 800 }, false);
    bob = await enter(browser, url, `Bob-${suffix}`, { width: 390, height: 844 }, true);
  });

  await step("move, and see it on the other page", async () => {
    const before = await state(ann);
    await ann.keyboard.down("KeyD");
    await ann.waitForFunction((x) => window.world.x > x + 30, before.x);
    await ann.keyboard.up("KeyD");
    const here = await state(ann);
    await bob.waitForFunction(([name, x, y]) => {
      for (const e of window.world.view.entities.values()) {
        if (e.is.name === name) return Math.hypot(e.x - x, e.y - y) < 3;
      }
      return false;
    }, [`Ann-${suffix}`, here.x, here.y]);
  });

  await step("chat between two pages", async () => {
    await ann.keyboard.press("Enter");
    await ann.keyboard.type(`hello from ${suffix}`);
    await ann.keyboard.press("Enter");
    // A folded chat shows two lines, and the bots talk, too.
    await bob.waitForFunction((text) => window.world.chat.some((c) => c.text === text), `hello from ${suffix}`);
    await ann.waitForFunction((text) => document.querySelector("#chat")?.textContent?.includes(text), `hello from ${suffix}`);
    const lines = await ann.evaluate((text) => { // a duplicate line, as after a change of zone
      const w = window.world, line = w.chat.find((c) => c.text === text);
      w.push({ event: 4, data: new TextEncoder().encode(JSON.stringify(line)) });
      return w.chat.filter((c) => c.text === text).length;
    }, `hello from ${suffix}`);
    assert.equal(lines, 1);
  });

  await step("trade: a changed offer is refused, and two confirmations exchange the goods", async () => {
    const before = [await state(ann), await state(bob)];
    const offerGold = async (gold) => {
      await ann.fill("#trade-gold", gold);
      await ann.click("text=Offer gold");
      await bob.waitForSelector(`#get .gold:text-is('${gold}')`);
    };
    await ann.click("#open-trade");
    await ann.fill("#partner", `Bob-${suffix}`);
    await ann.keyboard.press("Enter");
    await bob.tap("[aria-label='Offer one Loaf of Bread more']");
    await ann.waitForSelector("#get >> text=1× Loaf of Bread");
    await offerGold("30");
    await bob.tap("#trade-confirm");
    await ann.waitForSelector("#get.confirmed");
    await offerGold("10");
    await ann.waitForSelector("#get:not(.confirmed)");
    const late = await bob.evaluate(() => { // a confirmation that was sent before the change arrived
      const { id, revision } = window.world.sheet.state.trade;
      return window.world.player.confirmTrade(id, revision - 1).catch((err) => err.text);
    });
    assert.match(late, /the offer has changed/);
    await ann.click("#trade-confirm");
    await bob.waitForSelector("#get.confirmed");
    if (shots) {
      await ann.screenshot({ path: `${shots}/mmo-trade.png` });
      await bob.screenshot({ path: `${shots}/mmo-trade-phone.png` });
    }
    await bob.tap("#trade-confirm");
    for (const [page, gold, loaves] of [[ann, Number(before[0].gold) - 10, 4], [bob, Number(before[1].gold) + 10, 2]]) {
      await page.waitForFunction(() => window.world.sheet.state.trades === 1n);
      assert.equal((await state(page)).gold, String(gold));
      assert.equal(await page.evaluate(() => window.world.sheet.state.bag.get(2)), loaves);
      await page.click(".panel .close");
    }
  });

  let gold;
  await step("buy", async () => {
    const before = await state(ann);
    await ann.evaluate(() => document.activeElement?.blur());
    await ann.evaluate(() => window.world.wares.clear()); // the shop asks for today's prices
    await ann.click("#open-shop");
    await ann.click("[data-buy='1']");
    await ann.waitForFunction((g) => String(window.world.sheet.state.gold) === g, String(Number(before.gold) - 12));
    await ann.waitForFunction((n) => (window.world.sheet.state.bag.get(1) ?? 0) === n, before.bread + 1);
    gold = (await state(ann)).gold;
    if (shots) await ann.screenshot({ path: `${shots}/mmo-shop.png` });
    await ann.click(".panel .close");
  });

  const { nodes, node: owner } = await state(ann);
  assert.ok(nodes > 0, "the page has no state of the cluster");
  if (nodes > 1) {
    await step("kill the owner, still there with the same gold", async () => {
      await ann.dblclick(`[data-kill='${owner}']`); // the confirmation lasts 2.5 s, less than two clicks on a busy machine
      await ann.waitForFunction((n) => window.world.live?.nodes.some((x) => x.name === n && !x.up), owner);
      if (shots) await ann.screenshot({ path: `${shots}/mmo-kill.png` });
      await ann.waitForFunction((n) => window.world.link === "online" && window.world.playerNode !== n, owner);
      const { frames } = await state(ann);
      await ann.waitForFunction((f) => window.world.frames > f + 20, frames);
      await ann.waitForFunction(() => window.world.sheet.shown); // the zone and the player send separately
      const after = await state(ann);
      assert.equal(after.gold, gold);
      assert.notEqual(after.node, owner);
    });
  } else {
    console.log("--  kill the owner: this is one node, skipped");
  }

  await step("watch the boss, and play again", async () => {
    await bob.tap("#open-world");
    await bob.tap("[data-watch='1']");
    await bob.waitForFunction(() => [...window.world.view.entities.values()].some((e) => e.is.name === "Bone Giant") && window.world.me === undefined);
    await bob.waitForSelector(".bar.boss:has-text('Bone Giant')");
    await bob.tap("#play");
    await bob.waitForSelector("[data-switch='1']:text-is('Here')");
    if (shots) await bob.screenshot({ path: `${shots}/mmo-lines-phone.png` });
    await bob.tap(".panel .close");
  });

  await step("a party shares a dungeon, and returns to town", async () => {
    for (const page of [ann, bob]) {
      await page.click("#open-world");
      await page.fill("#party", `Band-${suffix}`);
      await page.click("text=Enter the Crypt");
      await page.waitForSelector("#progress:has-text('0 of 7 slain')");
    }
    await ann.waitForFunction((name) => [...window.world.view.entities.values()].some((e) => e.is.name === name), `Bob-${suffix}`);
    if (shots) await ann.screenshot({ path: `${shots}/mmo-dungeon.png` });
    for (const page of [ann, bob]) {
      await page.click("#home");
      await page.waitForSelector("#zone:text-is('Greenmeadow')");
      await page.click(".panel .close");
    }
  });

  await step("tabs in the background keep nobody out", async () => {
    const context = await newContext(browser, { viewport: { width: 320, height: 640 } });
    for (let i = 0; i < 6; i++) {
      const tab = await context.newPage();
      await tab.goto(url);
      await tab.evaluate(() => {
        Object.defineProperty(document, "hidden", { value: true });
        window.requestAnimationFrame = () => 0; // a hidden tab gets no animation frames
        document.dispatchEvent(new Event("visibilitychange"));
      });
    }
    const page = await context.newPage();
    await page.goto(url);
    await page.fill("#name", `Dan-${suffix}`);
    await page.click("#enter");
    await page.waitForFunction(() => window.world.zone);
    await context.close();
  });

  await step("a phone on its side: nothing covers anything", async () => {
    const page = await enter(browser, url, `Cid-${suffix}`, { width: 844, height: 390 }, true);
    await page.waitForSelector(".mapbox");
    await page.waitForSelector(".tasks");
    const covered = await page.evaluate(async () => {
      await Promise.all(document.querySelector(".tasks").getAnimations().map((a) => a.finished)); // the panel slides in from below
      const parts = [...document.querySelectorAll(".portrait, .tasks, .fight, .mapbox, .chat, .menu, .actions")].map((e) => ({ name: e.className, r: e.getBoundingClientRect() }));
      return parts.flatMap((a, i) => parts.slice(i + 1).filter((b) =>
        a.r.left < b.r.right && b.r.left < a.r.right && a.r.top < b.r.bottom && b.r.top < a.r.bottom).map((b) => `${a.name} and ${b.name}`));
    });
    assert.deepEqual(covered, []);
    if (shots) await page.screenshot({ path: `${shots}/mmo-side.png` });
    assert.deepEqual(page.problems, []);
    await page.context().close();
  });

  await step("the picture is drawn, on both sizes, without errors", async () => {
    for (const page of [ann, bob]) {
      const { frames } = await state(page);
      await page.waitForFunction((f) => window.world.frames > f + 5, frames);
      const wide = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
      assert.equal(wide, false, "the page scrolls sideways");
      assert.deepEqual(page.problems, []);
    }
    if (shots) {
      await ann.screenshot({ path: `${shots}/mmo.png` });
      await bob.screenshot({ path: `${shots}/mmo-phone.png` });
    }
  });
}

let browser, failed = 0;
try {
  const url = process.argv[2] ?? await start();
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: ["--no-sandbox", "--disable-gpu"] });
  await run(url, browser);
} catch (err) {
  console.error("FAIL", err);
  failed = 1;
} finally {
  await browser?.close();
}
process.exit(failed);

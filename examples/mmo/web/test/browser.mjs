// SPDX-License-Identifier: MIT

// The page in a real browser, on a desktop and on a phone that plays as from another machine.
//
//   node test/browser.mjs
//
// It starts the game with `go run`. CHROMIUM names the browser, /usr/bin/chromium by default;
// SHOTS a directory for screenshots.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

const shots = process.env.SHOTS;
const contentDir = mkdtempSync(join(tmpdir(), "mmo-"));
let game;

/** Chromium maps this name to loopback. A page there has no secure context, as on another machine. */
const OTHER_MACHINE = "game.test";

// By default, an interrupt ends Node.js without the "exit" event.
process.on("SIGINT", () => process.exit(130));
process.on("exit", () => {
  // `go run` does not forward signals to the game, so the signal goes to the process group.
  const running = game?.exitCode === null && game.signalCode === null;
  if (running) process.kill(-game.pid, "SIGINT");
  rmSync(contentDir, { recursive: true });
});

async function start() {
  const dir = fileURLToPath(new URL("../..", import.meta.url));
  // Bots would kill the boss, which some steps need.
  game = spawn("go", ["run", ".", "-bots", "0", "-http", "127.0.0.1:0", "-headless", "-content", contentDir], { cwd: dir, stdio: ["ignore", "pipe", "inherit"], detached: true });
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
  };
});

// clipScene runs in a page, and clips the canvas of the world to one corner. All drawing code
// still runs, and shot lifts the clip. Without a GPU, whole frames take most of the test's time, because each click waits for several.
function clipScene() {
  const getContext = HTMLCanvasElement.prototype.getContext;
  const corner = new Path2D();
  corner.rect(0, 0, 16, 16);
  HTMLCanvasElement.prototype.getContext = function (...args) {
    const g = getContext.apply(this, args);
    if (this.id === "world") {
      g.reset();
      if (!window.drawsAll) g.clip(corner);
    }
    return g;
  };
}

async function newContext(browser, options) {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(60_000);
  await context.addInitScript(clipScene);
  return context;
}

async function enter(browser, url, name, viewport, touch) {
  const context = await newContext(browser, { viewport, hasTouch: touch, isMobile: touch, deviceScaleFactor: touch ? 2 : 1 });
  const page = await context.newPage();
  page.problems = [];
  page.on("pageerror", (err) => page.problems.push(err.message));
  page.on("console", (m) => { if (m.type() === "error" && /Content Security|Refused/.test(m.text())) page.problems.push(m.text()); });
  page.gateHosts = new Set();
  page.on("websocket", (socket) => page.gateHosts.add(new URL(socket.url()).host));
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

async function shot(page, name) {
  if (!shots) return;
  await page.evaluate(() => new Promise((done) => {
    window.drawsAll = true;
    requestAnimationFrame(done);
  }));
  await page.screenshot({ path: `${shots}/mmo-${name}.png`, animations: "disabled", scale: "css" });
  await page.evaluate(() => { window.drawsAll = false; });
}

const hasGold = (page, gold) => page.waitForSelector(`#gold:text-is("${gold}")`);
const notified = (page, text) => page.waitForSelector(`.notices :text("${text}")`);

/** settled waits for the end of the page's pending action, and returns the player's gold on the server. */
async function settled(page) {
  await page.waitForFunction(() => !window.world.pending.busy);
  return page.evaluate(async () => Number((await window.world.player.sheet()).gold));
}

/** slowTripleClick lets the first click's action end before the other clicks. */
async function slowTripleClick(page, selector) {
  await page.click(selector);
  await settled(page);
  for (const clickCount of [2, 3]) {
    await page.mouse.down({ clickCount });
    await page.mouse.up({ clickCount });
  }
}

async function operate(url, path, body) {
  const answer = await fetch(`${url}/admin/${path}`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
  assert.ok(answer.ok, await answer.text());
}

async function teleport(url, page, x, y) {
  const id = await page.evaluate(() => String(window.world.self.id));
  await operate(url, "api/call", { ref: `player/${id}`, method: "Teleport", args: [1, x, y].map(String) });
}

/** hiddenTab opens the page in a tab that draws nothing. */
async function hiddenTab(context, url) {
  const tab = await context.newPage();
  await tab.goto(url);
  await tab.evaluate(() => {
    Object.defineProperty(document, "hidden", { value: true });
    window.requestAnimationFrame = () => 0; // a hidden tab gets no animation frames
    document.dispatchEvent(new Event("visibilitychange"));
  });
  return tab;
}

/** strikeBoss takes a player to the boss for a number of strikes, and then back to town. */
async function strikeBoss(url, page, strikes) {
  await page.waitForFunction(() => window.world.self, null, { polling: 100 });
  const strike = page.evaluate(async (strikes) => { // waits in the page, so that the hero strikes before it is defeated
    const { view, commands, near } = window.world, pause = (ms) => new Promise((done) => setTimeout(done, ms));
    const findBoss = () => [...view.entities.values()].find((e) => e.is.name === "Bone Giant");
    while (!(near.own?.state.pos[0] > 800 && findBoss())) await pause(50);
    for (let i = 0; i < strikes; i++) {
      await commands.attack(findBoss().is.serial);
      await pause(450); // the server ignores an earlier strike
    }
  }, strikes);
  await Promise.all([strike, teleport(url, page, 830, 800)]);
  await teleport(url, page, 640, 684);
}

/** layoutFaults runs in a page. It lists the parts that overlap, cover the hero, or leave the screen or their box. */
async function layoutFaults() {
  const sliding = document.getAnimations().filter((a) => a.animationName === "rise");
  await Promise.allSettled(sliding.map((a) => a.finished));
  const shown = [...document.querySelectorAll(".portrait, .tasks, .fight, .mapbox, .chat, .menu, .actions, .panel")]
    .filter((e) => e.checkVisibility({ visibilityProperty: true }));
  const parts = shown.map((e) => ({ name: e.className, r: e.getBoundingClientRect() }));
  const faults = shown.filter((e) => e.scrollWidth > e.clientWidth).map((e) => `${e.className} is too narrow`);
  for (const { name, r } of parts) {
    if (r.left < 0 || r.top < 0 || r.right > innerWidth || r.bottom > innerHeight) faults.push(`${name} leaves the screen`);
  }
  const mayCoverHero = innerWidth < innerHeight && document.querySelector(".panel");
  if (!mayCoverHero) parts.push({ name: "the hero", r: new DOMRect(innerWidth / 2 - 20, innerHeight / 2 - 40, 40, 50) });
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  return faults.concat(parts.flatMap((a, i) => parts.slice(i + 1).filter((b) => overlap(a.r, b.r)).map((b) => `${a.name} and ${b.name}`)));
}

async function run(url, browser) {
  const suffix = Math.floor(Math.random() * 36 ** 4).toString(36), farURL = url.replace("127.0.0.1", OTHER_MACHINE);
  let ann, bob;
  await step("log in, two pages, one behind a path prefix and one on a phone on another machine", async () => {
    ann = await enter(browser, await behindPrefix(url), `Ann-${suffix}`, { width: 1280, height: 800 }, false);
    bob = await enter(browser, farURL, `Bob-${suffix}`, { width: 390, height: 844 }, true);
    assert.equal(await bob.evaluate(() => isSecureContext), false);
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
    await bob.waitForFunction((text) => window.world.chat.some((c) => c.text === text), `hello from ${suffix}`);
    await ann.waitForFunction((text) => document.querySelector("#chat")?.textContent?.includes(text), `hello from ${suffix}`);
    const lines = await ann.evaluate((text) => { // a duplicate line, as after a change of zone
      const w = window.world, line = w.chat.find((c) => c.text === text);
      w.push({ event: 4, data: new TextEncoder().encode(JSON.stringify(line)) });
      return w.chat.filter((c) => c.text === text).length;
    }, `hello from ${suffix}`);
    assert.equal(lines, 1);
  });

  await step("the chat follows beyond its 80 lines, unless the player reads older ones", async () => {
    const hear = (count, text) => ann.evaluate(async ([count, text]) => {
      for (let at = 0; at < count; at++) {
        window.world.push({ event: 4, data: new TextEncoder().encode(JSON.stringify({ channel: "world", from: "Crier", text, at })) });
      }
      await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
      const { scrollHeight, scrollTop, clientHeight } = document.querySelector("#chat");
      return scrollHeight - scrollTop - clientHeight;
    }, [count, text]);
    await hear(90, "short");
    assert.ok(await hear(3, "a long line ".repeat(12)) < 2);
    await ann.evaluate(() => new Promise((done) => {
      document.querySelector("#chat").addEventListener("scroll", done);
      document.querySelector("#chat").scrollTop = 300;
    }));
    assert.ok(await hear(1, "later") > 100);
  });

  await step("the keyboard operates the menu, and returns to the game", async () => {
    await ann.keyboard.press("Escape");
    for (const [name, key] of [["bag", "Enter"], ["rank", "Space"]]) {
      await ann.focus(`#open-${name}`);
      await ann.keyboard.press(key);
      await ann.waitForSelector(`#open-${name}.on`);
    }
    await ann.keyboard.press("Tab");
    await ann.waitForSelector(".panel .close:focus");
    await ann.keyboard.press("Escape");
    await ann.waitForSelector(".panel", { state: "detached" });
    await ann.click("#open-bag");
    await ann.keyboard.down("Space");
    assert.equal(await ann.evaluate(() => window.world.attacking), true, "Space strikes after a click");
    await ann.keyboard.up("Space");
  });

  await step("food stays in the bag at full health", async () => {
    await ann.click("[data-item='2'] >> text=Use");
    await notified(ann, "You are at full health.");
    await settled(ann);
    await ann.keyboard.press("KeyQ");
    await settled(ann);
    assert.equal(await ann.evaluate(() => window.world.sheet.state.bag.get(2)), 3);
  });

  await step("a trade offer leaves a letter's draft alone", async () => {
    await ann.click("#open-mail");
    await ann.fill("[aria-label=Text]", "a draft");
    await bob.evaluate((name) => window.world.player.openTrade(name), `ann-${suffix}`);
    await bob.waitForSelector(`#get b:text-is("Ann-${suffix} gives")`);
    await notified(ann, "wants to trade");
    await ann.waitForSelector("[aria-label=Text]:focus");
    await ann.click("#open-trade");
    await ann.click("#trade-cancel");
    await ann.click("#open-mail");
    assert.equal(await ann.inputValue("[aria-label=Text]"), "a draft");
  });

  await step("trade: a changed offer is refused, and two confirmations exchange the goods", async () => {
    const before = [await state(ann), await state(bob)];
    const offerGold = async (gold) => {
      await ann.fill("#trade-gold", gold);
      await ann.click("text=Offer gold");
      await bob.waitForSelector(`#get .gold:text-is('${gold}')`);
    };
    await ann.click("#open-trade");
    await settled(ann);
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
    await shot(ann, "trade");
    await shot(bob, "trade-phone");
    for (const [width, height] of [[568, 320], [667, 375], [320, 568], [390, 844]]) {
      await bob.setViewportSize({ width, height });
      await bob.waitForFunction((width) => innerWidth === width, width);
      await shot(bob, `trade-${width}x${height}`);
      const isWhole = await bob.$eval("#trade-confirm", (e) => e.getBoundingClientRect().bottom <= e.closest(".panel").getBoundingClientRect().bottom);
      assert.ok(isWhole, `Confirm is visible at ${width} x ${height}`);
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
    await shot(ann, "shop");
    await ann.click(".panel .close");
  });

  await step("a double or triple click buys, sells, sends and takes once", async () => {
    let want = Number(gold);
    for (const doubleClick of [(page, selector) => page.dblclick(selector), slowTripleClick]) {
      await ann.click("#open-shop");
      await doubleClick(ann, "[data-buy='2']");
      assert.equal(await settled(ann), want -= 5);
      await ann.click("#open-bag");
      await doubleClick(ann, "[data-item='2'] >> text=Sell");
      assert.equal(await settled(ann), want += 2);
      await ann.click("#open-mail");
      await ann.fill("[aria-label=To]", `Bob-${suffix}`);
      await ann.fill("[aria-label=Gold]", "100");
      await doubleClick(ann, "button:text-is('Send')");
      assert.equal(await settled(ann), want -= 100);
    }
    const before = await settled(bob);
    await bob.tap("#open-mail");
    await bob.waitForSelector(".letters li:nth-child(2)");
    await shot(bob, "mail-phone");
    await slowTripleClick(bob, ".letters li:last-child button"); // the other letter moves under the pointer
    assert.equal(await settled(bob), before + 100);
    await bob.tap(".panel .close");
  });

  await step("a lost reply does not repeat a letter, and the library's error text stays hidden", async () => {
    const before = await settled(ann);
    await ann.evaluate(async () => { // the next call of these methods runs, but seems to fail
      const { player } = window.world, StatusError = await player.claim(1n).catch((err) => err.constructor);
      for (const method of ["write", "returnHome"]) {
        player[method] = async (...args) => {
          delete player[method];
          await player[method](...args);
          throw new StatusError(1004, 0, "server overloaded: timed out; outcome unknown");
        };
      }
    });
    await ann.fill("[aria-label=Gold]", "7");
    await ann.keyboard.press("Enter");
    await hasGold(ann, before - 7);
    assert.equal(await settled(ann), before - 7);
    assert.equal(await ann.inputValue("[aria-label=Gold]"), "");
    await ann.click("#open-world");
    await ann.click("#home");
    await notified(ann, "The server has not confirmed that.");
    assert.doesNotMatch(await ann.textContent("#hud"), /overloaded|outcome unknown/);
  });

  await step("a price changes while the shop is open", async () => {
    const before = await settled(ann);
    await ann.click("#open-shop");
    await ann.evaluate(() => { window.world.refreshWares = async () => {}; }); // the click comes before the new price
    const items = readFileSync(new URL("../../content/tables/Items.csv", import.meta.url), "utf8");
    writeFileSync(join(contentDir, "Items.csv"), items.replace("potion,12", "potion,20"));
    await operate(url, "tables/reload", {});
    await ann.click("[data-buy='1']:has(:text-is('12'))");
    await notified(ann, "The price has changed");
    assert.equal(await settled(ann), before);
    await ann.evaluate(() => delete window.world.refreshWares);
    await ann.click("[data-buy='1']:has(:text-is('20'))");
    gold = String(before - 20);
    await hasGold(ann, gold);
  });

  await step("a guild keeps its spelling", async () => {
    await ann.click("#open-guild");
    await ann.fill("[aria-label='Name of the guild']", "Höhlen-Ritter");
    await ann.dblclick("button:text-is('Found')");
    await ann.waitForSelector(".panel b:text-is('Höhlen-Ritter')");
  });

  await step("no panel stays at Loading after an error, or with a missing guild", async () => {
    await ann.click(".panel .close");
    await ann.evaluate(() => { window.world.player.guildName = () => Promise.reject(new Error("timeout")); });
    await ann.click("#open-guild");
    await ann.waitForSelector(".panel :text('The page keeps trying.')");
    await ann.evaluate(() => { window.world.player.guildName = async () => ""; });
    await ann.waitForSelector(".panel:has-text('Your guild does not exist.') button:text-is('Leave')");
    await ann.evaluate(() => delete window.world.player.guildName);
  });

  await step("an operator changes a player's guild with the handlers", async () => {
    const ref = `player/${await ann.evaluate(() => String(window.world.self.id))}`;
    await operate(url, "api/call", { ref, method: "LeaveGuild" });
    await ann.waitForSelector("[aria-label='Name of the guild']");
    await operate(url, "api/call", { ref, method: "FoundGuild", args: ["Wardens"] });
    await ann.waitForSelector(".panel b:text-is('Wardens')");
  });

  await step("the open ranking refreshes, and has the player's own place", async () => {
    await ann.click("#open-rank");
    await ann.waitForSelector(".panel .me");
    for (let i = 1; i <= 25; i++) {
      const standing = { ID: i, Name: `Champion-${i}`, Level: 60, XP: 90000 + i };
      await operate(url, "api/call", { ref: "rank/0", method: "Score", args: [JSON.stringify(standing)] });
    }
    await ann.waitForSelector(".panel li:first-child :text-is('Champion-25')");
    await ann.waitForFunction(() => document.querySelector(".panel .me i").textContent > 25);
    await shot(ann, "ranking");
    await ann.click(".panel .close");
  });

  await step("the boss's ranking has the place of the sixth attacker", async () => {
    const context = await newContext(browser, { viewport: { width: 320, height: 640 } });
    for (let i = 0; i < 5; i++) {
      const tab = await hiddenTab(context, url);
      await tab.evaluate((name) => window.world.enter(name), `Ally${i}-${suffix}`);
      await strikeBoss(url, tab, 2);
    }
    await strikeBoss(url, bob, 1);
    await bob.waitForSelector("#damage .me i:text-is('6')");
    await shot(bob, "boss-phone");
    await context.close();
  });

  await step("kill the owner, still there with the same gold", async () => {
    const { node: owner } = await state(ann);
    await ann.dblclick(`[data-kill='${owner}']`); // the confirmation lasts 2.5 s, less than two clicks on a busy machine
    await ann.waitForFunction((n) => window.world.live?.nodes.some((x) => x.name === n && !x.up), owner);
    await shot(ann, "kill");
    await ann.waitForFunction((n) => window.world.link === "online" && window.world.playerNode !== n, owner);
    for (const page of [ann, bob]) {
      const { frames } = await state(page);
      await page.waitForFunction((f) => window.world.frames > f + 20, frames);
    }
    await ann.waitForFunction(() => window.world.sheet.shown); // the zone and the player send separately
    const after = await state(ann);
    assert.equal(after.gold, gold);
    assert.notEqual(after.node, owner);
  });

  await step("watch the boss, and play again", async () => {
    await bob.tap("#open-world");
    await bob.tap("[data-watch='1']");
    await bob.waitForFunction(() => [...window.world.view.entities.values()].some((e) => e.is.name === "Bone Giant") && window.world.me === undefined);
    await bob.waitForSelector(".bar.boss:has-text('Bone Giant')");
    await bob.tap("#play");
    await bob.waitForSelector("[data-switch='1']:text-is('Here')");
    await shot(bob, "lines-phone");
  });

  await step("change to a second line, and back", async () => {
    for (const line of [2, 1]) {
      await bob.tap(`[data-switch='${line}']`);
      await bob.waitForSelector(`[data-switch='${line}']:text-is('Here')`);
    }
    await bob.tap(".panel .close");
  });

  await step("a party shares a dungeon, and returns to town", async () => {
    for (const page of [ann, bob]) {
      await page.click("#open-world");
      await page.fill("#party", `Bänd-${suffix}`);
      await page.click("text=Enter the Crypt");
      await page.waitForSelector("#progress:has-text('0 of 7 slain')");
    }
    await ann.waitForFunction((name) => [...window.world.view.entities.values()].some((e) => e.is.name === name), `Bob-${suffix}`);
    await shot(ann, "dungeon");
    for (const page of [ann, bob]) {
      await page.click("#home");
      await page.waitForSelector("#zone:text-is('Greenmeadow')");
      await page.click(".panel .close");
    }
  });

  await step("tabs in the background keep nobody out", async () => {
    const context = await newContext(browser, { viewport: { width: 320, height: 640 } });
    for (let i = 0; i < 6; i++) await hiddenTab(context, url);
    const page = await context.newPage();
    await page.goto(url);
    await page.fill("#name", `Jürgen-${suffix}`);
    await page.click("#enter");
    await page.waitForSelector(`.portrait b:text-is("Jürgen-${suffix}")`);
    await context.close();
  });

  await step("a refused login says why; a second tab takes over, and the first takes the session back", async () => {
    const second = await bob.context().newPage();
    await second.goto(farURL);
    await second.fill("#name", `Ann-${suffix}`);
    await second.tap("#enter");
    await second.waitForSelector(".error:text-is('This name belongs to somebody else.')");
    await shot(second, "login-phone");
    await second.fill("#name", `Bob-${suffix}`);
    await second.tap("#enter");
    await bob.waitForSelector("#ended :text-is('You are playing in another window.')");
    assert.equal(await bob.locator("#gold, .menu").count(), 0);
    await shot(bob, "ended-phone");
    await bob.tap("text=Play here");
    await bob.waitForSelector("#gold");
    await second.waitForSelector("#ended");
    await second.close();
  });

  await step("small phones, held either way: nothing covers anything", async () => {
    const page = await enter(browser, url, "W".repeat(16), { width: 667, height: 375 }, true);
    await page.waitForSelector(".tasks");
    await strikeBoss(url, page, 1);
    await page.waitForSelector("#damage .me");
    const faults = [];
    for (const [width, height] of [[667, 375], [568, 320], [844, 390], [375, 667], [320, 568]]) {
      await page.setViewportSize({ width, height });
      const check = async (name) => {
        await page.waitForSelector(".panel :text('Loading…')", { state: "detached" });
        for (const fault of await page.evaluate(layoutFaults)) faults.push(`${width} x ${height}, ${name}: ${fault}`);
        await shot(page, `${width}x${height}-${name}`);
      };
      await check("game");
      for (const name of ["world", "bag", "shop", "trade", "mail", "guild", "rank"]) {
        await page.dispatchEvent(`#open-${name}`, "click");
        await check(name);
      }
      await page.tap(".panel .close");
    }
    assert.deepEqual(faults, []);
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
    assert.deepEqual([...bob.gateHosts], [new URL(farURL).host], "another machine reaches only the page's server");
    await shot(ann, "desktop");
    await shot(bob, "phone");
  });
}

let browser, failed = 0;
try {
  const url = await start();
  browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
    args: ["--no-sandbox", "--disable-gpu", "--no-proxy-server", `--host-resolver-rules=MAP ${OTHER_MACHINE} 127.0.0.1`],
  });
  await run(url, browser);
} catch (err) {
  console.error("FAIL", err);
  failed = 1;
} finally {
  await browser?.close();
}
process.exit(failed);

// SPDX-License-Identifier: MIT

// The game that `troupe new -arena` writes, in a real browser.
//
//	node test/arena.mjs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { desktop, launch, open, overflow, phone, shoot, step, timeout } from "./browser.mjs";
import { Game } from "./site.mjs";

/** @typedef {import("playwright-core").Page} Page */

const scaffold = resolve("../cmd/troupe/internal/scaffold"), dir = await mkdtemp(join(tmpdir(), "arena-"));

/**
 * Builds the template with the parts of the page that `troupe new` takes from the starter. The length of a
 * match comes from MATCH_SECONDS, so the test neither races the clock nor waits for it.
 * @returns {Promise<string>}
 */
async function buildGame() {
  const starter = join(scaffold, "_game"), arena = join(scaffold, "_arena"), program = join(dir, "game"), overlay = join(dir, "overlay.json");
  const Replace = Object.fromEntries(["page/account.js", "page/lib/client.js", "page/lib/protobuf.js"].map((name) => [join(arena, name), join(starter, name)]));
  /** @type {(name: string, change: (text: string) => string) => Promise<void>} */
  const edit = async (name, change) => {
    Replace[join(arena, name)] = join(dir, basename(name));
    await writeFile(join(dir, basename(name)), change(await readFile(join(arena, name), "utf8")));
  };
  const shared = await readFile(join(starter, "page/index.html"), "utf8");
  await edit("page/index.html", (text) => text.replace(/<!-- starter: (.*) -->/, (_, pattern) => shared.match(new RegExp(pattern, "s"))[0]));
  await edit("game/arena.go", (text) => `${text.replace(/matchSeconds += 30/, "").replace("import (", 'import ("os"; "strconv"').replace(/Grace: +15/, "Grace: 120")}
    var matchSeconds = func() int32 { n, _ := strconv.Atoi(os.Getenv("MATCH_SECONDS")); return int32(n) }()`);
  await writeFile(overlay, JSON.stringify({ Replace }));
  execFileSync("go", ["build", "-overlay", overlay, "-ldflags=-s -w", "-o", program, "."], { cwd: arena, stdio: "inherit" });
  return program;
}

const program = await buildGame(), browser = await launch();
const endless = { MATCH_SECONDS: "599" }, overdue = { MATCH_SECONDS: "1" };
let game = new Game(program, ["-data", join(dir, "data")], endless);
const url = await game.url(), clipboard = { permissions: ["clipboard-read", "clipboard-write"] };

/** Stops the server gracefully, and starts it again at its address. @type {(env: Record<string, string>, meanwhile?: () => Promise<unknown>) => Promise<void>} */
async function deploy(env, meanwhile) {
  await game.stop("SIGTERM");
  await meanwhile?.();
  game = new Game(program, ["-data", join(dir, "data"), "-http", new URL(url).host], env);
  await game.url();
}

/** @type {(page: Page, selector: string, text: string | number) => Promise<unknown>} */
const shows = (page, selector, text) => page.waitForSelector(`${selector}:text-is("${text}")`);

/** @type {(page: Page) => Promise<number>} */
const ownScore = async (page) => Number(await page.textContent("#scores .own b"));

/** Presses a button, and returns the link that it copies. @type {(page: Page, button: string) => Promise<string>} */
async function copy(page, button) {
  await page.click(button);
  await shows(page, "#toast", "Link copied");
  return page.evaluate(() => navigator.clipboard.readText());
}

/** Drags a finger toward the nearest coins until the score has risen, and waits until the runner stands. @param {Page} page */
async function collectByTouch(page) {
  const screen = await page.context().newCDPSession(page), before = await ownScore(page), deadline = Date.now() + timeout;
  await screen.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x: 200, y: 680 }] });
  while (await ownScore(page) === before) {
    assert.ok(Date.now() < deadline, "the runner reaches no coin");
    const [dx, dy] = await page.evaluate(async () => {
      const { match, me, runners } = await import("./session.js");
      const [x, y] = [...runners.seen.values()].find(({ state }) => state.seat === me.state.at.seat).state.pos;
      return match.state.coins.map((coin) => [coin.x - x, coin.y - y]).sort((a, b) => Math.hypot(...a) - Math.hypot(...b))[0];
    });
    await screen.send("Input.dispatchTouchEvent", { type: "touchMove", touchPoints: [{ x: 200 + dx / 3, y: 680 + dy / 3 }] });
  }
  await screen.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
  await page.evaluate(async () => { await (await import("./session.js")).arena.steer(0, 0); });
}

/** Waits until the match's clock has advanced, so the page has every earlier change. @param {Page} page */
async function nextSecond(page) {
  await page.waitForFunction((before) => document.querySelector("#clock").textContent !== before, await page.textContent("#clock"));
}

try {
  const ann = await open(browser, url, "#ranked", { ...desktop, ...clipboard }), bob = await open(browser, url, "#ranked", { ...phone, ...clipboard });
  const both = (action) => Promise.all([action(ann, "desktop"), action(bob, "phone")]);
  /** @type {(name: string) => Promise<unknown>} */
  const look = (name) => both(async (page, device) => {
    assert.ok(await overflow(page) <= 0, `${name} fits the ${device}`);
    await shoot(page, `arena-${name}-${device}`);
  });
  let score = 0;

  await step("friends gather by a link, play privately, and stay together", async () => {
    for (const [page, name] of [[ann, "Ann <i>"], [bob, "Bob"]]) {
      await page.fill("#nickname", name);
      await page.press("#nickname", "Enter");
    }
    await look("lobby");
    await ann.click("#createParty");
    await bob.goto(await copy(ann, "#invite"));
    await both((page) => shows(page, "#friends .who", "Ann <i>"));
    await shows(ann, "#friends .who", "Bob");
    await look("party");
    await ann.click("#private");
    await bob.click("#leave");
    await shows(ann, "#scores .left .who", "Bob");
    await ann.click("#leave");
    await shows(bob, "#friends .who", "Ann <i>");
    await bob.click("#leaveParty");
    await shows(ann, "#private", "Practice alone");
  });

  await step("a second window is a second player", async () => {
    const [second] = await Promise.all([ann.context().waitForEvent("page"), ann.click("#second")]);
    await shows(second, "#friends .who", "Ann <i>");
    await ann.click("#friends button");
    await second.waitForSelector("#createParty");
    assert.ok(await ann.isHidden("#connection"));
    await second.close();
  });

  await step("a ranked match has interpolated movement", async () => {
    await bob.click("#ranked");
    await bob.waitForSelector("#searching");
    await shoot(bob, "arena-searching-phone");
    await ann.click("#ranked");
    await both((page) => page.waitForSelector("#floor"));
    await look("countdown");
    assert.ok(await bob.$eval("#floor", (canvas) => canvas.width === 2 * canvas.clientWidth));
    await bob.evaluate(() => { // records where Bob's page draws Ann's label
      const { fillText } = CanvasRenderingContext2D.prototype;
      globalThis.drawnAt = new Set();
      CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
        if (text.startsWith("Ann")) globalThis.drawnAt.add(x);
        fillText.call(this, text, x, y);
      };
    });
    const key = await ann.evaluate(async () => ((await import("./session.js")).me.state.at.seat === 0 ? "ArrowRight" : "ArrowLeft"));
    await ann.keyboard.down(key);
    // The server's positions are 60 or 420, plus a multiple of 8.
    await bob.waitForFunction(() => [...globalThis.drawnAt].filter((x) => x > 80 && x < 400 && Math.abs(x % 8 - 4) > 0.5).length >= 3);
    await ann.keyboard.up(key);
  });

  await step("the score survives a reload and a deploy", async () => {
    await collectByTouch(bob);
    await nextSecond(bob);
    score = await ownScore(bob);
    await look("match");
    await bob.goto("about:blank");
    await shows(ann, "#scores .away .who", "Bob");
    await bob.goto(url);
    await shows(bob, "#scores .own b", score);
    await deploy(endless, async () => {
      await both((page) => shows(page, "#connection", "Reconnecting…"));
      await look("reconnect");
    });
    await both((page) => page.waitForSelector("#connection", { state: "hidden" }));
    await bob.waitForFunction(() => document.querySelectorAll("#scores li:not(.away)").length === 2);
    await nextSecond(bob);
    assert.equal(await ownScore(bob), score);
    await collectByTouch(bob);
  });

  await step("a spectator sees the end, and the result arrives once", async () => {
    const eve = await open(browser, await copy(ann, "#share"), "#scores li", desktop);
    await shows(eve, "#leave", "Leave");
    await shoot(eve, "arena-watching-desktop");
    await deploy(overdue);
    await eve.waitForSelector("#result");
    await eve.close();
    await both((page) => page.waitForSelector("#prize"));
    await look("result");
    const scores = await both(ownScore), change = 8 * Math.sign(scores[1] - scores[0]);
    assert.ok(scores[1] > score);
    await shows(bob, "#prizeGold", `+${scores[1]}`);
    await both((page) => page.click("#back"));
    await both((page) => page.waitForSelector("#ranked"));
    await deploy(overdue, () => both((page) => page.goto("about:blank")));
    await both(async (page) => {
      await page.goto(url);
      await page.waitForSelector("#ranked");
    });
    await shows(bob, "#top li:has-text('Bob') b", scores[1]);
    assert.deepEqual(await both((page) => page.textContent("#gold")), scores.map(String));
    assert.deepEqual(await both((page) => page.textContent("#rating")), [1000 - change, 1000 + change].map(String));
    // The browser logs each attempt to reach the stopped server.
    assert.deepEqual([...ann.problems, ...bob.problems].filter((text) => !/ERR_CONNECTION_|WebSocket|status of 503/.test(text)), []);
  });
} finally {
  await browser.close();
  await game.stop();
  await rm(dir, { recursive: true, force: true });
}

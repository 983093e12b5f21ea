// SPDX-License-Identifier: MIT

// The game that `troupe new -arena` writes, and its rooms in the console, in a real browser.
//
//	node test/arena.mjs

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildArena, traceOwnRunner } from "./arena-setup.mjs";
import { desktop, launch, open, overflow, phone, shoot, smallPhones, step, timeout } from "./browser.mjs";
import { Game } from "./site.mjs";

/** @typedef {import("playwright-core").Page} Page */

const dir = await mkdtemp(join(tmpdir(), "arena-"));

const program = await buildArena(dir), browser = await launch();
const endless = { MATCH_SECONDS: "599" }, overdue = { MATCH_SECONDS: "1" };
let game = new Game(program, ["-data", join(dir, "data")], endless);
const url = await game.url(), clipboard = { permissions: ["clipboard-read", "clipboard-write"] };

/** Stops the server gracefully, and starts it again at its address. @type {(env: Record<string, string>, meanwhile?: () => Promise<unknown>) => Promise<void>} */
async function deploy(env, meanwhile) {
  await game.stop("SIGTERM");
  await meanwhile?.();
  game = new Game(program, ["-data", join(dir, "data"), "-http", new URL(url).host, "-admin", "127.0.0.1:0"], env);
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
  await stand(page);
}

/** Waits until the server has taken all steps of a runner without input, and returns its x. @type {(page: Page) => Promise<number>} */
async function stand(page) {
  const last = await page.evaluateHandle(async () => {
    const { arena, me, runners } = await import("./session.js");
    const { state } = [...runners.seen.values()].find((runner) => runner.state.seat === me.state.at.seat), number = state.ack + 1000;
    await arena.walk(number, 0, 0);
    return { state, number };
  });
  await page.waitForFunction(({ state, number }) => state.ack >= number, last);
  return last.evaluate(({ state }) => state.pos[0]);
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
  let score = 0, earned = 0; // by Bob, in the ranked match and in the open arena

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

  await step("Play starts at once, and the own runner does not wait for the server", async () => {
    await ann.click("#play");
    await shows(ann, "#mode", "open arena");
    await traceOwnRunner(ann);
    game.process.kill("SIGSTOP");
    await ann.keyboard.down("ArrowRight");
    await ann.waitForFunction(() => globalThis.ownX > 80);
    await ann.keyboard.up("ArrowRight");
    game.process.kill("SIGCONT");
    const x = await stand(ann);
    assert.ok(x > 80);
    await ann.waitForFunction((want) => Math.abs(globalThis.ownX - want) < 0.1, x);
  });

  await step("a player joins the running arena through a deploy", async () => {
    await deploy(endless, async () => {
      await both((page) => shows(page, "#connection", "Reconnecting…"));
      await bob.click("#play");
    });
    await shows(bob, "#scores li:not(.away) .who", "Ann <i>");
    await shows(ann, "#scores li:not(.away) .who", "Bob");
    await collectByTouch(bob);
    await look("open");
    await bob.click("#leave");
    await bob.waitForSelector("#gold:not(:text-is('0'))");
    earned = Number(await bob.textContent("#gold"));
    await ann.waitForSelector("#scores li:has-text('Bob')", { state: "detached" });
    await bob.click("#play");
    await shows(bob, "#scores .own b", 0);
  });

  await step("the console finds a paused room by a nickname, links it with its players, and aborts it", async () => {
    await deploy({ ...endless, BROKEN: "1" });
    await both((page) => page.waitForSelector("#paused"));
    await look("paused");
    const admin = await open(browser, await game.prints(/^Console: +(\S+)\s/m), "nav a:text-is('Rooms')", desktop);
    /** @type {(name: string) => Promise<void>} */
    const lookAtConsole = async (name) => {
      for (const [device, { viewport }] of Object.entries({ phone, desktop })) {
        await admin.setViewportSize(viewport);
        assert.ok(await overflow(admin) <= 0, `${name} fits the ${device}`);
        await shoot(admin, `rooms-${name}-${device}`);
      }
    };
    await admin.fill(".search input", "ann <I>");
    await admin.getByRole("option", { name: "Search the rooms" }).click();
    const row = admin.locator(".rooms tr:has(small bdi:text-is('open'))"), room = await row.locator("a").first().textContent();
    await lookAtConsole("list");
    await row.locator("li:has-text('Bob') a").click();
    await shows(admin, ".actor .rooms a", room);
    await admin.waitForSelector(".accounts dl");
    for (const name of ["AbortRoom…", "Leave…", "Ban…"]) await admin.waitForSelector(`.more button.danger:text-is("${name}")`, { state: "attached" });
    assert.deepEqual((await admin.locator(".actor h2").allTextContents()).slice(0, 3), ["State", "Room", "Account"]);
    assert.equal(await admin.locator("button.danger:visible, button:text-is('Remove…')").count(), 0);
    await lookAtConsole("player");

    await admin.focus(".more > summary");
    await admin.keyboard.press("Enter");
    await lookAtConsole("menu");
    const entries = await admin.locator(".more button:visible").allTextContents();
    assert.equal(new Set(entries).size, entries.length);
    for (let i = 0; i <= entries.indexOf("Ban…"); i++) await admin.keyboard.press("Tab");
    await admin.keyboard.press("Enter");
    await admin.waitForSelector("dialog [name=reason]");
    await admin.keyboard.press("Escape");
    await admin.waitForSelector(".more:not([open]) > summary:focus");
    for (const leave of [() => admin.keyboard.press("Escape"), () => admin.click("h1")]) {
      await admin.click(".more > summary");
      await leave();
      await admin.waitForSelector(".more:not([open])");
    }

    await admin.waitForSelector(".library th:text-is('At.Playing')", { state: "attached" });
    assert.equal(await admin.locator(".fields th:visible", { hasText: "At." }).count(), 0);
    assert.equal(await admin.locator(".library button.edit").count(), 0);
    await admin.click(`.actor .rooms a:text-is("${room}")`);
    await shows(admin, "h1", room);
    await shows(admin, ".actor .rooms bdi", "Ann <i>");
    await shows(admin, ".actor .rooms .bad", "paused");
    await shows(admin, ".actor .rooms button", "Remove…");
    await lookAtConsole("room");
    await admin.click("nav a:text-is('Accounts')");
    await shows(admin, ".results a bdi", "Ann <i>");
    await lookAtConsole("guests");
    await admin.click(".results a:has-text('Ann <i>')");
    await shows(admin, "h1 bdi", "Ann <i>");
    await admin.click("nav a:text-is('Rooms')");
    await row.getByRole("button", { name: "Abort…" }).click();
    await admin.click("dialog button.main");
    await row.getByText("aborted").waitFor();
    await admin.selectOption(".rooms select", "running");
    await admin.getByText("No room was found.").waitFor();
    assert.deepEqual(admin.problems, []);
    await admin.close();
    await both((page) => shows(page, "#verdict", "Match canceled"));
    await both((page) => page.click("#back"));
    await both((page) => page.waitForSelector("#play"));
    await deploy(endless, () => both((page) => shows(page, "#connection", "Reconnecting…")));
    await both((page) => page.waitForSelector("#connection", { state: "hidden" }));
  });

  await step("a second window is a second player", async () => {
    const [second] = await Promise.all([ann.context().waitForEvent("page"), ann.click("#second")]);
    await shows(second, "#friends .who", "Ann <i>");
    await ann.click("#friends button");
    await second.waitForSelector("#createParty");
    assert.ok(await ann.isHidden("#connection"));
    await second.close();
  });

  await step("an ended session says why, and leaves the keys to the forms", async () => {
    const eve = await open(browser, url, "#private", { ...phone, viewport: smallPhones.sideways });
    const lookAtEve = async (name) => {
      for (const [device, viewport] of Object.entries(smallPhones)) {
        await eve.setViewportSize(viewport);
        assert.ok(await overflow(eve) <= 0, `${name} fits the ${device} phone`);
        await shoot(eve, `arena-${name}-${device}`);
      }
    };
    await lookAtEve("lobby");
    await eve.dblclick("#ranked"); // the second click lands on Cancel, or on nothing
    await eve.click("#cancel");
    await eve.press("#private:visible", "Enter");
    await eve.waitForSelector("#floor");
    await lookAtEve("match");
    const second = await eve.context().newPage();
    await second.goto(url);
    await eve.waitForSelector("#reason:has-text('another window')");
    await eve.locator("#form [name=name]").pressSequentially("wasd");
    assert.equal(await eve.inputValue("#form [name=name]"), "wasd");
    await lookAtEve("ended");
    await eve.click("text=Play here");
    await eve.click("#leave");
    await eve.waitForSelector("#play");
    await eve.context().close();
  });

  await step("a ranked match has interpolated movement", async () => {
    await bob.click("#ranked");
    await bob.waitForSelector("#searching");
    await shoot(bob, "arena-searching-phone");
    await ann.click("#ranked");
    await both((page) => page.waitForSelector("#floor"));
    await look("countdown");
    await Promise.all([bob.waitForEvent("dialog").then((dialog) => dialog.dismiss()), bob.click("#leave")]);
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
    assert.deepEqual(await both((page) => page.textContent("#gold")), [scores[0], earned + scores[1]].map(String));
    assert.deepEqual(await both((page) => page.textContent("#rating")), [1000 - change, 1000 + change].map(String));
    // The browser logs each attempt to reach the stopped server.
    assert.deepEqual([...ann.problems, ...bob.problems].filter((text) => !/ERR_CONNECTION_|WebSocket|status of 503/.test(text)), []);
  });
} finally {
  await browser.close();
  await game.stop();
  await rm(dir, { recursive: true, force: true });
}

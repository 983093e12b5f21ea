// SPDX-License-Identifier: MIT

// The game in a real browser: two players, one of them on a phone in the local network, play through a reload, a lost
// network, a deploy, a crash and a takeover by a second tab. They then play again by an invitation code.
//
//   node test/browser.mjs
//
// CHROMIUM names the browser, /usr/bin/chromium by default; SHOTS a directory for screenshots.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

const { SHOTS: shots, CHROMIUM: executablePath = "/usr/bin/chromium" } = process.env;
const dir = mkdtempSync(join(tmpdir(), "room-")), program = join(dir, "room");
execFileSync("go", ["build", "-ldflags=-s -w", "-o", program, "."], { cwd: fileURLToPath(new URL("../..", import.meta.url)), stdio: "inherit" });

/** Chromium maps this name to loopback. A page there has no secure context, as on another machine. */
const OTHER_MACHINE = "game.test";

let game, gamePort, adminURL;

function cleanUp() {
  game?.removeAllListeners("exit");
  game?.kill("SIGKILL");
  rmSync(dir, { recursive: true, force: true });
}

process.on("SIGINT", () => {
  cleanUp();
  process.exit(130);
});

/** serve starts the game on a new port. */
async function serve() {
  game = spawn(program, ["-http", "127.0.0.1:0", "-admin", "127.0.0.1:0"], { cwd: dir, stdio: ["ignore", "pipe", "inherit"] });
  gamePort = await new Promise((resolve, reject) => {
    let text = "";
    game.stdout.on("data", (chunk) => {
      text += chunk;
      adminURL = text.match(/http:\S+\/admin\//)?.[0];
      if (text.includes("Database:")) resolve(Number(text.match(/HTTP: +http:\/\/[\d.]+:(\d+)/)[1]));
    });
    game.on("exit", (code) => reject(new Error(`the game ended: ${code} ${text}`)));
  });
}

/** stop sends a signal to the game, and waits until the process has exited. */
async function stop(signal) {
  gamePort = undefined;
  game.removeAllListeners("exit");
  game.kill(signal);
  await once(game, "exit");
}

/** Network is a TCP proxy between one player and the game. Its address stays when the game restarts. */
class Network {
  online = true;
  sockets = new Set();
  server = createServer((socket) => {
    if (!this.online || !gamePort) return void socket.destroy();
    this.sockets.add(socket);
    pipeline(socket, connect(gamePort, "127.0.0.1"), socket, () => this.sockets.delete(socket));
  }).unref();

  /** listen returns the URL of the game through this network. */
  async listen() {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${this.server.address().port}`;
  }

  /** disconnect closes all connections, and refuses new ones until online is set. */
  disconnect() {
    this.online = false;
    for (const socket of this.sockets) socket.destroy();
  }
}

const desktop = { viewport: { width: 1280, height: 800 } };
const phone = { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true, deviceScaleFactor: 2 };

async function open(browser, url, options) {
  // Without a GPU, CSS transitions take much of the CPU time.
  const context = await browser.newContext({ locale: "en-GB", reducedMotion: "reduce", ...options });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  page.problems = [];
  page.on("pageerror", (err) => page.problems.push(err.message));
  page.on("console", (m) => { if (/Content Security|Refused to/.test(m.text())) page.problems.push(m.text()); });
  await page.goto(url);
  await page.waitForSelector("#name");
  return page;
}

async function step(name, fn) {
  const begin = Date.now();
  await fn();
  console.log(`ok  ${name}  (${Date.now() - begin} ms)`);
}

const shot = async (page, name) => { if (shots) { await page.waitForTimeout(900); await page.screenshot({ path: join(shots, `spill-${name}.png`) }); } };
const texts = (page, selector) => page.$$eval(selector, (all) => all.map((e) => e.textContent));
const fields = (page) => page.$$eval("#seats b", (all) => all.map((b) => Number(b.textContent)));

/** agreedFields waits until both pages show the same number of fields for each seat, and returns those numbers. */
async function agreedFields(one, other) {
  const deadline = Date.now() + 60_000;
  for (;;) {
    const [here, there] = await Promise.all([fields(one), fields(other)]);
    if (String(here) === String(there)) return here;
    assert.ok(Date.now() < deadline, `the pages show ${here} and ${there}`);
  }
}

const card = "#card:not([hidden]) h2";
const mine = "#colours button:not([disabled])";

/** move waits for the player's turn and takes the colour that wins most, or least. */
async function move(page, well = true) {
  await page.waitForSelector(`${mine}, ${card}`);
  // The check is in the same task as the click, because the player's next turn can begin at any later time.
  const enabled = await page.evaluate(([mine, well]) => {
    const buttons = [...document.querySelectorAll(mine)].sort((a, b) => Number(b.textContent) - Number(a.textContent));
    buttons.at(well ? 0 : -1)?.click();
    return document.querySelectorAll(mine).length;
  }, [mine, well]);
  assert.equal(enabled, 0, "a click disables the colours");
}

const titled = (page, text) => page.waitForSelector(`${card}:text-is("${text}")`);

/** both takes a screenshot of a screen on the desktop and on the phone. */
const both = (name, onDesktop, onPhone) => Promise.all([shot(onDesktop, name), shot(onPhone, `${name}-phone`)]);

async function post(url, body) {
  const answer = await fetch(url, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
  const text = await answer.text();
  assert.ok(answer.ok, text);
  return JSON.parse(text);
}

async function accountOf(page) {
  const token = await page.evaluate(() => localStorage.getItem(`spill troupe.account ${location.href}`));
  return (await post(`http://127.0.0.1:${gamePort}/account/info`, { token })).account;
}

/** abort aborts the game of a page's player, as an operator does in the console. */
async function abort(page) {
  const { characters } = await accountOf(page);
  await post(`${adminURL}api/call`, { ref: `player/${characters[0].player}`, method: "AbortRoom", why: "a test" });
}

/** idle waits until the page accepts the next action. */
const idle = (page) => page.waitForSelector("[aria-disabled=true]", { state: "detached" });

/** outOfSight returns the parts that a player cannot see without scrolling. */
const outOfSight = (page) => page.$$eval("#seats, #board, #line, #colours, #leave, #card", (all) => all.filter((e) => {
  const r = e.getBoundingClientRect();
  return r.left < 0 || r.right > innerWidth || r.top + scrollY < 0 || r.bottom + scrollY > innerHeight;
}).map((e) => e.id));

/** fitsSmallPhones checks the present screen of the phone at other sizes. */
async function fitsSmallPhones(page, name) {
  for (const [width, height] of [[667, 375], [568, 320], [320, 568]]) {
    await page.setViewportSize({ width, height });
    await page.waitForFunction((width) => innerWidth === width, width);
    await shot(page, `${name}-${width}x${height}`);
    assert.deepEqual(await outOfSight(page), [], `${name} at ${width} x ${height}`);
  }
  await page.setViewportSize(phone.viewport);
}

/** contrast returns the contrast ratio of an element's text and the page's background, as WCAG defines it. */
const contrast = (page, selector) => page.$eval(selector, (e) => {
  const luminance = (colour) => {
    const [r, g, b] = colour.match(/\d+/g).map((v) => v / 255).map((v) => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  return (luminance(getComputedStyle(document.documentElement).backgroundColor) + 0.05) / (luminance(getComputedStyle(e).color) + 0.05);
});

async function run(browser) {
  await serve();
  const mobile = new Network(), url = await new Network().listen();
  const ann = await open(browser, url, desktop), bob = await open(browser, (await mobile.listen()).replace("127.0.0.1", OTHER_MACHINE), phone);
  await step("the first screen is legible", async () => {
    assert.equal(await bob.evaluate(() => isSecureContext), false);
    assert.ok(await contrast(ann, "#language") >= 4.5);
    await both("home", ann, bob);
    await fitsSmallPhones(bob, "home");
  });

  await step("the later clicks of a triple click do not press the next screen's button", async () => {
    await ann.click("text=Enter a code");
    await idle(ann);
    await ann.hover("text=Back");
    for (const clickCount of [2, 3]) {
      await ann.mouse.down({ clickCount });
      await ann.mouse.up({ clickCount });
    }
    assert.ok(await ann.isVisible("#code"));
    const label = await ann.evaluate(async () => { // a double tap, whose clicks both count as the first
      for (let i = 0; i < 2; i++) {
        document.querySelector("#card nav button:last-child").click();
        await Promise.resolve().then().then();
      }
      return document.querySelector("#card > button").textContent;
    });
    assert.equal(label, "Play");
  });

  await step("find each other", async () => {
    await ann.fill("#name", "Ann");
    await bob.fill("#name", "<b>小明</b>");
    // The matchmaker waits 10 s for the second player. A tap waits for several frames, so it comes first.
    await bob.tap("#card > button");
    await ann.press("#name", "Enter");
    for (const page of [ann, bob]) await page.waitForSelector("#starts");
    await both("waiting", ann, bob);
    for (const page of [ann, bob]) await page.waitForSelector(".playing");
    await ann.waitForSelector("#seats .absent", { state: "detached" });
    assert.deepEqual((await texts(ann, "#seats .name")).sort(), ["<b>小明</b>", "You"]);
  });

  await step("both see each move", async () => {
    for (let i = 0; i < 4; i++) await Promise.all([move(ann), move(bob)]);
    const here = await agreedFields(ann, bob);
    assert.ok(here[0] > 1 && here[1] > 1, String(here));
    const shapes = await ann.$$eval("#colours button", (all) => all.map((b) => getComputedStyle(b, "::before").clipPath));
    assert.equal(new Set(shapes).size, shapes.length, "each colour has its own shape");
    await ann.waitForFunction(() => { // the clock of the turn runs
      const left = parseFloat(document.querySelector(".turn .left").style.width);
      return left > 0 && left < 98;
    });
    await both("game", ann, bob);
  });

  await step("a move with the keyboard, and a small phone", async () => {
    for (let i = 0; i < 2; i++) {
      await ann.keyboard.press("Shift");
      const byKeyboard = async () => {
        await ann.waitForSelector(mine);
        if (i === 0) await ann.focus(mine);
        await ann.waitForSelector(`${mine}:focus`); // the focus returns with each turn
        await ann.keyboard.press("Enter");
      };
      await Promise.all([byKeyboard(), move(bob)]);
    }
    await fitsSmallPhones(bob, "game");
  });

  await step("a reload", async () => {
    await bob.reload();
    await bob.waitForSelector(".playing");
    await agreedFields(ann, bob);
    await Promise.all([move(ann), move(bob)]);
  });

  await step("a phone without a network", async () => {
    mobile.disconnect();
    await bob.waitForSelector("#trouble:not([hidden])");
    await ann.waitForSelector("#seats .absent");
    await both("offline", ann, bob);
    mobile.online = true;
    await bob.waitForSelector("#trouble", { state: "hidden" });
    await Promise.all([move(ann), move(bob)]);
  });

  for (const [name, signal] of [["a deploy", "SIGTERM"], ["a crash", "SIGKILL"]]) {
    await step(name, async () => {
      const before = await agreedFields(ann, bob);
      await stop(signal);
      for (const page of [ann, bob]) await page.waitForSelector("#trouble:not([hidden])");
      await serve();
      for (const page of [ann, bob]) await page.waitForSelector("#trouble", { state: "hidden" });
      await Promise.all([move(ann), move(bob)]);
      const after = await agreedFields(ann, bob);
      assert.ok(after[0] >= before[0] && after[1] >= before[1], `${before} ${after}`);
    });
  }

  let second;
  await step("the second tab of a player takes over", async () => {
    second = await ann.context().newPage();
    await second.goto(url);
    await second.waitForSelector(".playing");
    await titled(ann, "You play in another window");
    await shot(ann, "second-tab");
  });

  await step("play to the end", async () => {
    const over = (page) => page.$(card);
    while (!await over(second) || !await over(bob)) {
      await Promise.all([second, bob].map(async (page) => { if (!await over(page)) await move(page, page === bob); })); // a draw has no points
    }
    await second.waitForSelector("#side li:nth-child(2)"); // also the player without points
    await second.waitForSelector("#side p:has-text('of 2')");
    await both("over", second, bob);
    await fitsSmallPhones(bob, "over");
    for (const page of [second, bob]) await page.click("#card nav button");
  });

  await step("friends gather by a code", async () => {
    await second.click("text=Invite friends");
    const code = await second.textContent("#invitation");
    await bob.tap("text=Enter a code");
    await bob.fill("#code", "22222-22222");
    await bob.press("#code", "Enter");
    await bob.waitForSelector('#problem:text-is("No group has this code.")');

    const [cid] = await Promise.all([second.context().waitForEvent("page"), second.click("text=Second player in this browser")]);
    await cid.click("text=Enter a code");
    await cid.fill("#name", "Cid");
    await both("join", cid, bob);
    for (const page of [bob, cid]) {
      await page.fill("#code", code.toLowerCase());
      await page.press("#code", "Enter");
      await page.waitForSelector("#invitation");
    }
    await second.waitForSelector("#members li:nth-child(3)");
    assert.deepEqual(await texts(second, "#members .name"), ["Ann", "<b>小明</b>", "Cid"]);
    await both("party", second, bob);
    await fitsSmallPhones(bob, "party");
    await second.click("#members li:nth-child(3) button");
    await cid.waitForSelector("#name");
    await cid.close();
    await bob.tap("#card > button");
    for (const page of [second, bob]) await page.waitForSelector(".playing");
    assert.equal((await fields(bob)).length, 2);
  });

  await step("an operator aborts the game", async () => {
    await abort(second);
    for (const page of [second, bob]) await titled(page, "The game was stopped");
    await both("aborted", second, bob);
  });

  await step("the computer replaces a player who gives up", async () => {
    await second.click("#card > button");
    await bob.tap("#leave");
    await titled(bob, "Give up this game?");
    await fitsSmallPhones(bob, "give-up");
    await bob.tap("text=Keep playing");
    await bob.tap("#leave");
    await bob.tap("#card >> text='Give up'");
    await bob.waitForSelector("#invitation");
    await second.waitForSelector('#seats .name:text-is("Computer")');
  });

  await step("a ban and a deletion say so, and offer the next step", async () => {
    const { id } = await accountOf(bob), act = (request) => post(`${adminURL}accounts/act`, { id, why: "a test", ...request });
    await act({ do: "ban", reason: "spam" });
    await titled(bob, "This account is banned");
    await bob.reload();
    await bob.waitForSelector("#card p:text-is('spam')");
    await shot(bob, "banned-phone");
    await act({ do: "unban" });
    await bob.tap("text=Try again");
    await bob.waitForSelector("#invitation");
    await act({ do: "delete" });
    await bob.tap("text=Keep the account");
    await bob.waitForSelector("#invitation");
  });

  await step("in Chinese", async () => {
    const [large, small] = await Promise.all([desktop, phone].map((size) => open(browser, url, { ...size, locale: "zh-CN" })));
    assert.equal(await large.textContent("h1"), "漫色");
    await large.waitForSelector("#side li");
    await both("chinese", large, small);
    assert.deepEqual(large.problems, []);
  });

  await step("a new database", async () => {
    await stop("SIGKILL");
    rmSync(join(dir, "data"), { recursive: true });
    await serve();
    await Promise.all([second.reload(), bob.reload()]);
    for (const page of [second, bob]) await page.waitForSelector("text=Play as a new guest");
    await both("refused", second, bob);
    await bob.tap("#card > button");
    await bob.waitForSelector("#name");
  });

  await step("an old tab does not replace the guest that another tab has created", async () => {
    await ann.reload();
    await ann.click("text=Play as a new guest");
    await ann.waitForSelector("#name");
    const { id } = await accountOf(ann);
    await second.click("text=Play as a new guest");
    await second.waitForSelector("#name");
    assert.equal((await accountOf(second)).id, id);
  });

  await step("an erased account cannot be kept", async () => {
    await post(`${adminURL}accounts/act`, { id: (await accountOf(bob)).id, why: "a test", do: "erase" });
    await bob.waitForSelector("text=Play as a new guest");
    await shot(bob, "erased-phone");
  });
  for (const page of [ann, bob]) assert.deepEqual(page.problems, []);
}

const browser = await chromium.launch({
  executablePath,
  args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run",
    "--no-proxy-server", `--host-resolver-rules=MAP ${OTHER_MACHINE} 127.0.0.1`],
});
try {
  await run(browser);
} finally {
  await browser.close();
  cleanUp();
}

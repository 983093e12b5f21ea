// SPDX-License-Identifier: MIT

// The game in a real browser: two players find each other, one of them on a phone that loses
// its network in the middle of a turn; the server is killed and comes back; the second tab of a
// player takes over.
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

let game, gamePort, master;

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
  game = spawn(program, ["-http", "127.0.0.1:0", "-admin", "off", "-db", join(dir, "room.db")], { stdio: ["ignore", "pipe", "inherit"] });
  gamePort = await new Promise((resolve, reject) => {
    let text = "";
    game.stdout.on("data", (chunk) => {
      text += chunk;
      master = text.match(/#master=\w+/)?.[0];
      if (master) resolve(Number(text.match(/http:\/\/[\d.]+:(\d+)/)[1]));
    });
    game.on("exit", (code) => reject(new Error(`the game ended: ${code} ${text}`)));
  });
}

/** kill ends the game without a shutdown, and waits until the process has exited. */
async function kill() {
  gamePort = undefined;
  game.removeAllListeners("exit");
  game.kill("SIGKILL");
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

const shot = async (page, name) => { if (shots) { await page.waitForTimeout(900); await page.screenshot({ path: join(shots, `room-${name}.png`) }); } };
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

async function run(browser) {
  await serve();
  const mobile = new Network(), url = await new Network().listen();
  const ann = await open(browser, url, desktop), bob = await open(browser, await mobile.listen(), phone);
  await step("find each other", async () => {
    await shot(ann, "home");
    await shot(bob, "home-phone");
    await ann.fill("#name", "Ann");
    await bob.fill("#name", "<b>小明</b>");
    // The matchmaker waits 10 s for the second player. A tap waits for several frames, so it comes first.
    await bob.tap("#card button");
    await ann.press("#name", "Enter");
    for (const page of [ann, bob]) await page.waitForSelector("#starts");
    await shot(ann, "waiting");
    await shot(bob, "waiting-phone");
    for (const page of [ann, bob]) await page.waitForSelector(".playing");
    assert.deepEqual((await ann.$$eval("#seats .name", (all) => all.map((e) => e.textContent))).sort(), ["<b>小明</b>", "You"]);
  });

  await step("both see each move", async () => {
    for (let i = 0; i < 5; i++) await Promise.all([move(ann), move(bob)]);
    const here = await agreedFields(ann, bob);
    assert.ok(here[0] > 1 && here[1] > 1, String(here));
    const shapes = await ann.$$eval("#colours button", (all) => all.map((b) => getComputedStyle(b, "::before").clipPath));
    assert.equal(new Set(shapes).size, shapes.length, "each colour has its own shape");
    await shot(ann, "game");
    await shot(bob, "game-phone");
  });

  await step("a phone without a network", async () => {
    mobile.disconnect();
    await bob.waitForSelector("#trouble:not([hidden])");
    mobile.online = true;
    await bob.waitForSelector("#trouble", { state: "hidden" });
    await Promise.all([move(ann), move(bob)]);
  });

  await step("the server is killed and comes back", async () => {
    const before = await fields(ann);
    await kill();
    await ann.waitForSelector("#trouble:not([hidden])");
    await shot(ann, "trouble");
    await serve();
    await ann.waitForSelector("#trouble", { state: "hidden" });
    await Promise.all([move(ann), move(bob)]);
    const after = await fields(ann);
    assert.ok(after[0] + after[1] >= before[0] + before[1], `${before} ${after}`);
  });

  let second;
  await step("the second tab of a player takes over", async () => {
    second = await ann.context().newPage();
    await second.goto(url);
    await second.waitForSelector(".playing");
    await ann.waitForFunction(() => document.querySelector("#card:not([hidden]) h2")?.textContent === "You play in another window");
    await shot(ann, "second");
  });

  await step("play to the end", async () => {
    const over = (page) => page.$(card);
    while (!await over(second) || !await over(bob)) {
      await Promise.all([second, bob].map(async (page) => { if (!await over(page)) await move(page, page === bob); })); // a draw has no points
    }
    await shot(second, "over");
    await shot(bob, "over-phone");
    await second.waitForSelector("#side li");
  });

  await step("in Chinese, by a game master", async () => {
    const page = await open(browser, url + "/" + master, { ...desktop, locale: "zh-CN" });
    assert.equal(await page.textContent("h1"), "漫色");
    page.on("dialog", (d) => d.accept("小红"));
    await page.click("#side li button");
    await page.waitForFunction(() => document.querySelector("#side li .name").textContent === "小红");
    await shot(page, "chinese");
    assert.deepEqual(page.problems, []);
  });
  for (const page of [ann, bob]) assert.deepEqual(page.problems, []);
}

const browser = await chromium.launch({
  executablePath,
  args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"],
});
try {
  await run(browser);
} finally {
  await browser.close();
  cleanUp();
}

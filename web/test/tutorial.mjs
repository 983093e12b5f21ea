// SPDX-License-Identifier: MIT

// Applies steps 2, 3, 4 and 6 of docs/start/tutorial.md to the game that `troupe new` writes, and plays it in a browser.
//
//	node test/tutorial.mjs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { build } from "esbuild";
import { desktop, launch, open, overflow, phone, shoot, step } from "./browser.mjs";
import { Game } from "./site.mjs";

const starter = "cmd/troupe/internal/scaffold/_game";

// The game is built within the workspace. The underscore hides it from patterns such as ./...
// Outside of a folder "examples", the console would take its actors for the library's own.
await mkdir("../tmp/examples", { recursive: true });
const dir = await mkdtemp(resolve("../tmp/examples/_tutorial-"));

/** @type {(program: string, ...args: string[]) => unknown} */
const run = (program, ...args) => execFileSync(program, args, { cwd: dir, stdio: "inherit" });

/** @type {(name: string, change: (text: string) => string) => Promise<void>} */
const edit = async (name, change) => writeFile(join(dir, name), change(await readFile(join(dir, name), "utf8")));

/** Applies a diff block as internal/tests/patch does. @type {(text: string, diff: string) => string} */
function patch(text, diff) {
  for (const hunk of diff.split("@@\n")) {
    const [before, after] = [/^\+.*\n|^./gm, /^-.*\n|^./gm].map((omitted) => hunk.replace(omitted, ""));
    assert.ok(text.includes(before), before);
    text = text.replace(before, () => after);
  }
  return text;
}

/** Builds the game with the manual's code, and returns the program. @type {() => Promise<string>} */
async function buildGame() {
  await cp(join("..", starter), dir, { recursive: true });
  await edit("main.go", (main) => main.replace(starter, `tmp/examples/${basename(dir)}`));
  const manual = await readFile("../docs/start/tutorial.md", "utf8");
  for (const [, name, language, code] of manual.matchAll(/step [2346], ([^\s;]+)[^\n]*-->\n```(\w+)\n(.*?)```/gs)) {
    if (language === "go") await writeFile(join(dir, name), code);
    else await edit(name, (text) => (language === "diff" ? patch(text, code) : text + code));
  }
  run("go", "run", "../../../cmd/troupe", "gen", "-ts", "page/game.ts", "./game");
  await build({ entryPoints: [join(dir, "page/game.ts")], outfile: join(dir, "page/game.js") });
  run("go", "build", "-ldflags=-s -w", "-o", "server", ".");
  return join(dir, "server");
}

/** @type {Game | undefined} */
let game;
const browser = await launch();
try {
  game = new Game(await buildGame(), ["-data", join(dir, "data"), "-admin", "127.0.0.1:0"]);
  const url = await game.url();
  const ann = await open(browser, url, "#dig:enabled", phone), bob = await open(browser, `${url}/?guest`, "#dig:enabled", desktop);

  await step("the page clears its status and offers the sign-in, without a click", async () => {
    await ann.waitForSelector("#status:empty", { state: "attached" });
    await ann.waitForSelector("#invitation");
  });
  await step("a blast without gold shows its refusal", async () => {
    await ann.click("text=Blast for 5 gold");
    await ann.waitForSelector("#status:has-text('not enough gold')");
  });
  await step("the console activates a fund, and shows its gold", async () => {
    const desk = await open(browser, await game.prints(/Console: +(\S+)\n/), ".search input", desktop);
    await desk.fill(".search input", "fund/castle");
    await desk.waitForSelector(".search li:has-text('fund/castle')");
    await desk.keyboard.press("Enter");
    await desk.waitForSelector("text=nothing is saved under this key");
    await desk.click("button:text-is('Call…')");
    await desk.selectOption(".call select", "Receive");
    await desk.fill(".call input", "100");
    await desk.click(".call form .main");
    await desk.click("dialog .main");
    await desk.waitForSelector(".fields td:has-text('100')");
    await shoot(desk, "tutorial-console");
  });
  await step("a shaft continues after a reload, and pays both players", async () => {
    for (const page of [ann, bob]) {
      await page.click("text=Join a shaft");
      await page.waitForSelector("text=Depth 0 of 20");
    }
    await bob.click("text=Dig deeper");
    await ann.reload();
    for (let depth = 1; depth < 20; depth++) {
      for (const page of [ann, bob]) await page.waitForSelector(`text=Depth ${depth} of 20`);
      if (depth === 12) await Promise.all([shoot(ann, "tutorial-room-phone"), shoot(bob, "tutorial-room-desktop")]);
      await ann.click("text=Dig deeper");
    }
    for (const page of [ann, bob]) await page.waitForSelector("#gold:text-is('50')");
    await bob.waitForSelector("text=Join a shaft");
  });
  await step("a blast and a donation change the gold", async () => {
    await bob.click("text=Blast for 5 gold");
    await bob.waitForSelector("#gold:text-is('53')");
    await ann.dblclick("text=Donate 5 gold");
    await ann.waitForSelector("text=The castle has 105 gold");
    await ann.waitForSelector("#gold:text-is('45')");
    await shoot(ann, "tutorial-phone");
    await shoot(bob, "tutorial-desktop");
    assert.ok(await overflow(ann) <= 0);
    assert.deepEqual([...ann.problems, ...bob.problems], []);
  });
  await step("the page reports a lost connection", async () => {
    await game.stop();
    await ann.waitForSelector("#status:text-is('Reconnecting…')");
  });
} finally {
  await browser.close();
  await game?.stop();
  await rm(dir, { recursive: true, force: true });
}

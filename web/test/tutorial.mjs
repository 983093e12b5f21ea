// SPDX-License-Identifier: MIT

// Applies steps 2 to 5 of docs/start/tutorial.md to the game that `troupe new` writes, and plays it in a browser.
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
await mkdir("../tmp", { recursive: true });
const dir = await mkdtemp(resolve("../tmp/_tutorial-"));

/** @type {(program: string, ...args: string[]) => unknown} */
const run = (program, ...args) => execFileSync(program, args, { cwd: dir, stdio: "inherit" });

/** @type {(text: string, replacement: string) => Promise<void>} */
async function editMain(text, replacement) {
  const file = join(dir, "main.go"), main = await readFile(file, "utf8");
  assert.ok(main.includes(text), text);
  await writeFile(file, main.replaceAll(text, replacement));
}

/** Builds the game with the manual's code, and returns the program. @type {() => Promise<string>} */
async function buildGame() {
  await cp(join("..", starter), dir, { recursive: true });
  await editMain(starter, `tmp/${basename(dir)}`);
  const manual = await readFile("../docs/start/tutorial.md", "utf8"), steps = manual.split("\n## ").slice(2, 6).join("\n");
  for (const [, name, code] of steps.matchAll(/(?:step \d, (\S+);[^\n]*\n```\w+|```sh)\n(.*?)```/gs)) {
    if (name === "Parts") await editMain("[]server.Part{\n", `[]server.Part{\n${code}`);
    else if (name) await writeFile(join(dir, name), code);
    else run("bash", "-c", code);
  }
  run("go", "run", "../../cmd/troupe", "gen", "-ts", "page/game.ts", "./game");
  await build({ entryPoints: [join(dir, "page/game.ts")], outfile: join(dir, "page/game.js") });
  run("go", "build", "-ldflags=-s -w", "-o", "server", ".");
  return join(dir, "server");
}

/** @type {Game | undefined} */
let game;
const browser = await launch();
try {
  game = new Game(await buildGame(), ["-data", join(dir, "data")]);
  const url = await game.url();
  const ann = await open(browser, url, "#dig:enabled", phone), bob = await open(browser, `${url}/?guest`, "#dig:enabled", desktop);

  await step("the page clears its status and offers the sign-in, without a click", async () => {
    await ann.waitForSelector("#status:empty", { state: "attached" });
    await ann.waitForSelector("#invitation");
  });
  await step("a contest continues after a reload, and pays its winner", async () => {
    for (const page of [ann, bob]) await page.click("text=Find an opponent");
    await bob.waitForSelector("text=Dig! 0 : 0");
    await bob.click("#dig");
    await ann.reload();
    for (let depth = 0; depth < 20; depth++) {
      await ann.waitForSelector(`text=Dig! ${depth} : 1`);
      await ann.click("#dig");
    }
    await ann.waitForSelector("text=You won!");
    await bob.waitForSelector("text=You lost.");
    await ann.waitForSelector("#gold:text-is('50')");
  });
  await step("a donation moves gold, or shows its refusal", async () => {
    for (const page of [ann, bob]) await page.click("text=Donate 5 gold");
    await ann.waitForSelector("text=The castle has 5 gold");
    await ann.waitForSelector("#gold:text-is('45')");
    await bob.waitForSelector("#status:has-text('not enough gold')");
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

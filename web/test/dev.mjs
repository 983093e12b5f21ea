// SPDX-License-Identifier: MIT

// Edits of the starter game under `troupe dev`, with its page open in a real browser.
//
//	node test/dev.mjs

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdtemp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { Server } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { desktop, launch, open, shoot, step, stopAtExit, timeout } from "./browser.mjs";

const tool = "github.com/troupe-go/troupe/cmd/troupe", dir = await mkdtemp(join(tmpdir(), "dev-"));

/** Saves a file atomically, as editors do. @type {(name: string, from: string | RegExp, to: string) => Promise<void>} */
async function edit(name, from, to) {
  const file = join(dir, name);
  await writeFile(`${file}.tmp`, (await readFile(file, "utf8")).replaceAll(from, to));
  await rename(`${file}.tmp`, file);
}

// The game shares the repository's workspace and esbuild, so that little has to be compiled.
await cp("../cmd/troupe/internal/scaffold/_game", dir, { recursive: true });
for (const name of await readdir(dir, { recursive: true })) {
  if (name.endsWith(".go")) await edit(name, `${tool}/internal/scaffold/_game`, "example.com/mygame");
}
await edit("main.go", "go tool esbuild", "esbuild");
const modules = (await readFile("../go.work", "utf8")).replace(/^\t(\.\S*)/gm, (_, module) => JSON.stringify(resolve("..", module)));
await writeFile(join(dir, "go.work"), `${modules}\nuse .\n`);
await writeFile(join(dir, "go.mod"), `module example.com/mygame\n\ngo 1.27.0\n\ntool ${tool}\n`);

// The port must stay free between restarts. No other test uses this loopback address.
const probe = new Server().listen(0, "127.0.0.109");
await once(probe, "listening");
const address = `${probe.address().address}:${probe.address().port}`;
probe.close();

const env = { ...process.env, GOWORK: "auto", SMTP_ADDR: "", PATH: resolve("node_modules/.bin") + delimiter + process.env.PATH };
const dev = spawn("go", ["tool", "troupe", "dev", "-http", address, "-admin", "off"], { cwd: dir, env }), closed = once(dev, "close");
stopAtExit(dev, () => dev.kill());
let output = "";
for (const stream of [dev.stdout, dev.stderr]) stream.on("data", (chunk) => { output += chunk; });

/** Waits for the nth occurrence of a text. A build may precede it. @type {(text: string, n?: number) => Promise<void>} */
async function prints(text, n = 1) {
  const deadline = Date.now() + 10 * timeout;
  while (output.split(text).length <= n) {
    assert.doesNotMatch(output, /the build has failed|the server has stopped/);
    assert.ok(Date.now() < deadline && dev.exitCode === null, `troupe dev has not printed ${text}`);
    await sleep(50);
  }
}

const browser = await launch();
try {
  await prints("HTTP:");
  const page = await open(browser, `http://${address}`, "#dig:enabled", desktop);
  /** @type {(gold: number) => Promise<unknown>} */
  const digTo = (gold) => page.click("#dig").then(() => page.waitForSelector(`#gold:text-is("${gold}")`));
  await digTo(1);

  await step("a page's file reloads all windows without a restart", async () => {
    const guest = await page.context().newPage();
    await guest.goto(`http://${address}/?guest`);
    await edit("page/style.css", /$/g, "h1 { color: rgb(200, 0, 0) }");
    for (const window of [page, guest]) await window.waitForFunction(() => {
      const title = document.querySelector("h1");
      return title && getComputedStyle(title).color === "rgb(200, 0, 0)";
    });
    await guest.waitForSelector("#dig:enabled");
    await guest.close();
    await digTo(2);
    await shoot(page, "dev-reloaded");
    assert.equal(output.split("HTTP:").length, 2);
  });

  await step("a handler's body restarts the server, and keeps the page", async () => {
    await page.evaluate(() => { document.title = "kept"; });
    await edit("game/player.go", "Gold++", "Gold += 10");
    await prints("HTTP:", 2);
    await digTo(12);
    assert.equal(await page.title(), "kept");
  });

  await step("a typo in a new field needs no tag, and the page gets the new client", async () => {
    const edits = [["// for durable messages", '\nLevle int64 `live:"owner"`'], ["Levle", "Level"]];
    for (const [i, [from, to]] of edits.entries()) {
      await page.evaluate(() => { document.title = "outdated"; });
      await edit("game/player.go", from, to);
      await prints("HTTP:", 3 + i);
      await page.waitForFunction(() => document.title === "mygame");
      await digTo(22 + 10 * i);
    }
  });

  assert.doesNotMatch(output, /WARN|ERROR|refused|failed|denied/);
} catch (error) {
  console.error(output);
  throw error;
} finally {
  await browser.close();
  dev.kill();
  await closed;
  await rm(dir, { recursive: true });
}

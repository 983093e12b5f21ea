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
import { desktop, launch, mapRemoteHost, open, overflow, phone, remoteHost, shoot, smallPhones, step, stopAtExit, timeout } from "./browser.mjs";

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
const remoteURL = `http://${remoteHost}:${probe.address().port}`;
probe.close();

// The compiler quotes this text in its error.
const markup = "<img src=x>", mistake = `\nvar _ int = "${markup}"\n`;
await edit("game/errors.go", /$/g, mistake);

const env = { ...process.env, GOWORK: "auto", SMTP_ADDR: "", PATH: resolve("node_modules/.bin") + delimiter + process.env.PATH };
const dev = spawn("go", ["tool", "troupe", "dev", "-http", address, "-admin", "off", "-origins", remoteURL], { cwd: dir, env }), closed = once(dev, "close");
stopAtExit(dev, () => dev.kill());
let output = "";
for (const stream of [dev.stdout, dev.stderr]) stream.on("data", (chunk) => { output += chunk; });

/** The length of the output in which failures are expected. */
let expectedFailures = Infinity;

/** Waits for the nth occurrence of a text. A build may precede it. @type {(text: string, n?: number) => Promise<void>} */
async function prints(text, n = 1) {
  const deadline = Date.now() + 10 * timeout;
  while (output.split(text).length <= n) {
    assert.doesNotMatch(output.slice(expectedFailures), /the build has failed|the server has stopped/);
    assert.ok(Date.now() < deadline && dev.exitCode === null, `troupe dev has not printed ${text}`);
    await sleep(50);
  }
}

/** Waits until a page shows the compiler's output as text. @type {(page: import("playwright-core").Page, text: string, name: string) => Promise<void>} */
async function showsError(page, text, name) {
  await page.locator("pre", { hasText: text }).waitFor({ timeout: 10 * timeout });
  assert.equal(await page.locator("img").count(), 0);
  assert.ok(await overflow(page) <= 0);
  await shoot(page, `dev-${name}`);
}

const browser = await launch(mapRemoteHost("127.0.0.109"));
try {
  await prints("the error is also on");
  const page = await open(browser, `http://${address}`, "pre", desktop);
  await step("a start with a build error shows the error, and the game after the correction", async () => {
    await showsError(page, markup, "first-error");
    await page.setViewportSize(smallPhones.upright);
    await showsError(page, markup, "first-error-phone");
    await page.setViewportSize(desktop.viewport);
    expectedFailures = output.length;
    await edit("game/errors.go", mistake, "");
    await prints("HTTP:");
    await page.waitForSelector("#dig:enabled");
  });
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

  assert.doesNotMatch(output.slice(expectedFailures), /WARN|ERROR|refused|failed|denied/);

  await step("a build error covers each open page, also on another machine, until the correction", async () => {
    await page.evaluate(() => { document.title = "kept"; });
    await edit("game/player.go", "Gold += 10", `Gold += "${markup}"`);
    await showsError(page, markup, "error");
    const remote = await open(browser, remoteURL, "dialog", { ...phone, viewport: smallPhones.upright });
    await showsError(remote, markup, "error-phone");
    await page.keyboard.press("Escape");
    await digTo(42);

    await edit("game/player.go", `"${markup}"`, "missing");
    await showsError(page, "undefined: missing", "next-error");
    await edit("game/player.go", "missing", "10");
    for (const window of [page, remote]) await window.waitForSelector("dialog", { state: "detached", timeout: 10 * timeout });
    await digTo(52);
    assert.equal(await page.title(), "kept");
  });
} catch (error) {
  console.error(output);
  throw error;
} finally {
  await browser.close();
  dev.kill();
  await closed;
  await rm(dir, { recursive: true });
}

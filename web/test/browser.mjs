// SPDX-License-Identifier: MIT

// Shared setup of the browser tests. CHROMIUM names the browser, SHOTS a directory for screenshots.

import { spawn } from "node:child_process";
import { chromium } from "playwright-core";

/** How long a test waits for a condition, in milliseconds. Only a failing test waits that long. */
export const timeout = 60_000;

export const desktop = { viewport: { width: 1440, height: 900 } };
export const phone = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, deviceScaleFactor: 2 };
export const smallPhones = { upright: { width: 320, height: 568 }, sideways: { width: 568, height: 320 } };

// By default, an interrupt ends Node.js without the "exit" event, at which servers and browsers are stopped.
process.on("SIGINT", () => process.exit(130));

/**
 * Calls stop if the test's process exits while server runs.
 * @param {import("node:child_process").ChildProcess} server @param {() => void} stop
 */
export function stopAtExit(server, stop) {
  process.once("exit", stop);
  server.once("exit", () => process.off("exit", stop));
}

export async function step(name, fn) {
  const begin = Date.now();
  await fn();
  console.log(`ok  ${name}  (${Date.now() - begin} ms)`);
}

/** Opens a page and waits for a selector. page.problems collects its exceptions and logged errors. */
export async function open(browser, url, selector, options) {
  const context = await browser.newContext({ locale: "en-US", ...options });
  context.setDefaultTimeout(timeout);
  const page = await context.newPage();
  page.problems = [];
  page.on("pageerror", (e) => page.problems.push(e.message));
  page.on("console", (m) => { if (m.type() === "error") page.problems.push(m.text()); });
  await page.goto(url);
  await page.waitForSelector(selector);
  return page;
}

export async function shoot(page, name) {
  if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/${name}.png` });
}

/** Clicks an action on an actor's page, and first opens the menu if the action is there.
 * @type {(page: import("playwright-core").Page, action: string) => Promise<void>} */
export async function choose(page, action) {
  const button = page.locator(`.actor button:text-is("${action}…")`);
  if (await button.evaluate((element) => !!element.closest(".more"))) await page.click(".more > summary");
  await button.click();
}

/** Returns how many pixels the page is wider than its window. */
export const overflow = (page) => page.evaluate(() => document.documentElement.scrollWidth - innerWidth);

/** @type {(...flags: string[]) => Promise<import("playwright-core").Browser>} */
export const launch = (...flags) => chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: ["--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run", ...flags],
});

/** Over plain HTTP, this name is no secure context, like a machine on the local network. */
export const remoteHost = "game.test";

/** Returns the flag for launch that maps remoteHost to a loopback address. @type {(ip: string) => string} */
export const mapRemoteHost = (ip) => `--host-resolver-rules=MAP ${remoteHost} ${ip}`;

/**
 * Calls test(url, browser). The url is the command line's argument, or else the first one that
 * `go run ...args` prints in the directory cwd; that server is stopped afterwards.
 */
export async function withServer(cwd, args, test) {
  const browser = await launch();
  let server;
  // `go run` does not forward signals to the program, so the signal goes to the process group.
  const stop = () => process.kill(-server.pid, "SIGINT");
  const start = () => new Promise((resolve, reject) => {
    let output = "";
    server = spawn("go", ["run", ...args], { cwd, stdio: ["ignore", "pipe", "inherit"], detached: true });
    server.once("spawn", () => stopAtExit(server, stop));
    server.stdout.on("data", (chunk) => {
      const url = (output += chunk).match(/http:\/\/\S+(?=\s)/);
      if (url) resolve(url[0]);
    });
    server.on("error", reject);
    server.on("exit", (code) => reject(new Error(`the server exited with status ${code}: ${output}`)));
  });
  try {
    await test(process.argv[2] ?? await start(), browser);
  } finally {
    await browser.close();
    if (server?.exitCode === null) stop();
  }
}

// SPDX-License-Identifier: MIT

// A script in the game's page must not act as the operator who is signed in to the console on the same port.
//
//	node test/origin.mjs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { launch, open, step } from "./browser.mjs";
import { Game } from "./site.mjs";

const token = "0123456789abcdef";
const dir = await mkdtemp(join(tmpdir(), "origin-")), program = join(dir, "game");
execFileSync("go", ["build", "-ldflags=-s -w", "-o", program, "."], { cwd: "../cmd/troupe/internal/scaffold/_game", stdio: "inherit" });
const game = new Game(program, ["-data", dir, "-plain-text"], { ADMIN_TOKEN: token }), browser = await launch();

try {
  const url = await game.url();
  const operator = await open(browser, `${url}/admin/#/page/accounts/`, "a.home", { httpCredentials: { username: "", password: token } });
  const context = operator.context(), page = await context.newPage();

  await step("the console works, and keeps the address of a screen", async () => {
    assert.match(operator.url(), /\/admin\/~\w+\/#\/page\/accounts\/$/);
    assert.equal(await operator.evaluate(async () => (await (await fetch("desk.json")).json()).user), "operator");
    await operator.waitForSelector("main input");
    assert.deepEqual(operator.problems, []);
  });

  await step("the game's page can neither read nor act", async () => {
    await page.goto(url);
    const results = await page.evaluate(async () => {
      const action = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ command: "reindex", why: "test" }) };
      const responses = await Promise.all([
        fetch("admin/"), fetch("admin/", { cache: "force-cache" }), fetch("admin/desk.json", { referrer: "admin/" }), fetch("admin/_commands/run", action),
      ]);
      return responses.map((r) => [r.status, r.redirected]);
    });
    for (const result of results) assert.deepEqual(result, [403, false]);
  });

  await step("the history and the event pageswap hide the console's address", async () => {
    for (const leave of [() => location.assign("admin/"), () => history.forward()]) {
      await page.evaluate(() => addEventListener("pageswap", (e) => localStorage.setItem("next", e.activation?.entry.url)));
      await page.evaluate(leave);
      await page.waitForSelector("a.home");
      await page.goBack();
      const known = await page.evaluate(() => [navigation.entries().map((e) => e.url), navigation.activation?.from?.url, document.referrer, localStorage.getItem("next")]);
      assert.doesNotMatch(JSON.stringify(known), /~/);
    }
  });

  for (const policy of ["unsafe-none", "same-origin", "same-origin-allow-popups"]) {
    await step(`a page with the opener policy ${policy} loses the window that it opens`, async () => {
      await page.route(`${url}/${policy}`, (route) => route.fulfill({ contentType: "text/html", headers: { "Cross-Origin-Opener-Policy": policy }, body: "game" }));
      await page.goto(`${url}/${policy}`);
      const [popup] = await Promise.all([context.waitForEvent("page"), page.evaluate(() => { globalThis.opened = window.open("admin/"); })]);
      await popup.waitForSelector("a.home");
      await page.waitForFunction(() => globalThis.opened.closed, null, { polling: 50 });
      await popup.close();
    });
  }
} finally {
  await browser.close();
  await game.stop();
  await rm(dir, { recursive: true });
}

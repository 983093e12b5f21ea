// SPDX-License-Identifier: MIT

// The game that `troupe new` writes, in a real browser.
//
//	node test/starter.mjs [URL]

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";

const data = await mkdtemp(join(tmpdir(), "starter-"));
const shows = (page, id, text) => page.waitForSelector(`#${id}:text-is("${text}")`);

await withServer("../cmd/troupe/internal/scaffold/_game", [".", "-http", "127.0.0.1:0", "-admin", "off", "-data", data], async (url, browser) => {
  for (const [name, size] of Object.entries({ desktop, phone })) {
    await step(`dig, hire, reload, register and sign in on a ${name}`, async () => {
      const page = await open(browser, url, "#dig:enabled", size);
      await shows(page, "price", 10);
      assert.ok(await page.isDisabled("#hire"), "a new player has no gold");
      for (let i = 0; i < 10; i++) await page.click("#dig");
      await shows(page, "gold", 10);
      await page.click("#hire");
      await shows(page, "price", 15);
      await page.waitForFunction(() => Number(document.querySelector("#gold").textContent) > 0); // from the miner
      await shoot(page, `starter-${name}`);
      await page.reload();
      await shows(page, "miners", 1);

      const submit = async (on, action, password) => {
        await on.fill("[name=name]", `<i>${name}</i>`);
        await on.fill("[name=password]", password);
        await on.click(`[value=${action}]`);
      };
      await page.click("summary");
      await submit(page, "register", "correct horse");
      await shows(page, "name", `<i>${name}</i>`);
      const other = await open(browser, url, "#dig:enabled", size);
      await other.click("summary");
      await submit(other, "signin", "wrong horse");
      await shows(other, "problem", "wrong name or password");
      await shoot(other, `starter-form-${name}`);
      await submit(other, "signin", "correct horse");
      await shows(other, "miners", 1);
      await shoot(other, `starter-member-${name}`);
      await other.click("#signout");
      await other.waitForSelector("summary");
      await shows(other, "miners", 0);
      assert.ok(await overflow(page) <= 0);
      assert.deepEqual(page.problems, []);
    });
  }
}).finally(() => rm(data, { recursive: true, force: true, maxRetries: 5 }));

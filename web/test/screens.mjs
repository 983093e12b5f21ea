// SPDX-License-Identifier: MIT

// The pages for state sync, the queue, hot fixes and tables in a real browser, served by the three
// nodes of examples/mmo.
//
//	node test/screens.mjs [url]

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { desktop, open, overflow, phone, shoot, step, timeout, withServer } from "./browser.mjs";

/** Waits for the queue, which starts in the background after the server has printed its address. */
async function queueReady(page, admin) {
  const deadline = Date.now() + timeout;
  for (;;) {
    const state = await (await page.request.get(`${admin}queue/overview`)).json();
    if (state.ready && state.servers?.every((s) => s.current)) return;
    assert.ok(Date.now() < deadline, `the queue is not ready: ${JSON.stringify(state)}`);
    await page.waitForTimeout(200);
  }
}

async function run(url, browser) {
  const admin = new URL("/admin/", url).href;
  const page = await open(browser, `${admin}live/`, "form", desktop);
  const call = async (ref, method, ...args) => {
    const response = await page.request.post(`${admin}api/call`, { data: { ref, method, args } });
    assert.ok(response.ok(), await response.text());
    return (await response.json()).result;
  };

  await step("state sync: a change appears with its old and new value", async () => {
    await call("player/7", "Born", "Ann");
    await page.fill("form input", "player/7");
    await page.keyboard.press("Enter");
    await page.waitForSelector("text=Last changes");
    const gold = Number(await call("player/7", "Grant", "25", "0", "0"));
    const change = page.locator("tr", { has: page.locator("b", { hasText: "Gold" }) });
    await change.waitFor();
    assert.deepEqual(await change.locator("code").allTextContents(), [String(gold - 25), String(gold)]);
    await shoot(page, "live");
  });
  await step("queue: the page reports the state of the queue and its dead letters", async () => {
    await queueReady(page, admin);
    await page.goto(`${admin}queue/`);
    await page.waitForSelector("text=Everything has arrived.");
    await page.waitForSelector("text=Kept by node-1, node-2, node-3");
    await page.waitForSelector("text=/read on \\S+/");
    await page.waitForSelector("text=No letter was given up.");
    await shoot(page, "queue");
  });
  await step("hot fixes: every node reports the code that it runs", async () => {
    await page.goto(`${admin}fixes/`);
    await page.waitForSelector("text=No fix is in force");
    await page.waitForFunction(() => [...document.querySelectorAll("td")].filter((td) => td.textContent === "as built").length === 3 && !document.querySelector(".bad"));
    await shoot(page, "fixes");
  });
  await step("tables: a page of the game runs inside the console and reloads the tables", async () => {
    await page.goto(`${admin}#/page/tables`);
    await page.waitForSelector("td:text-is('Loaf of Bread') + td:text-is('5')");
    await page.click("text=Read the tables again");
    await page.waitForSelector("text=All nodes have the new tables.");
    await shoot(page, "tables");
  });
  assert.deepEqual(page.problems, []);

  await step("each page fits a phone, in Chinese", async () => {
    for (const [name, path, text] of [
      ["live", "live/#/player%2F7", "最近变更"], ["queue", "queue/", "所有消息均已送达"],
      ["fixes", "fixes/", "当前没有热修复"], ["tables", "#/page/tables", "在售物品"],
    ]) {
      const small = await open(browser, admin + path, `text=${text}`, { ...phone, locale: "zh-CN" });
      assert.ok(await overflow(small) <= 0, `${name} scrolls sideways`);
      assert.deepEqual(small.problems, []);
      await shoot(small, `${name}-phone`);
      await small.context().close();
    }
  });
}

// The test applies no fix, so any 32 bytes serve as the public key.
const key = randomBytes(32).toString("base64");
await withServer("../examples/mmo", ["-tags", "hotfix", ".", "-bots", "0", "-http", "127.0.0.1:0", "-headless", "-fix-key", key], run);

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
    await page.waitForSelector("text=Recent changes");
    const gold = Number(await call("player/7", "Grant", "25", "0", "0"));
    const change = page.locator("tr", { has: page.locator("b", { hasText: "Gold" }) });
    await change.waitFor();
    assert.deepEqual(await change.locator("code").allTextContents(), [String(gold - 25), String(gold)]);
    await shoot(page, "live");
  });
  await step("queue: the page reports the state of the queue and its dead letters", async () => {
    await queueReady(page, admin);
    await page.goto(`${admin}queue/`);
    await page.waitForSelector("text=No messages are pending.");
    await page.waitForSelector("text=Stored on node-1, node-2, node-3");
    await page.waitForSelector("text=/reader on \\S+/");
    await page.waitForSelector("text=No dead letters.");
    await shoot(page, "queue");
  });
  await step("queue: parked messages, and dead letters of actors, consumers and invalid senders", async () => {
    // The example has no failing handler, so these two responses are replaced.
    const at = new Date(Date.now() - 3_600_000).toISOString();
    const replies = {
      overview: { ready: true, reader: "node-1", partitions: 8, servers: [], waiting: 12, parked: 9, oldest: at, dead: 4, troubles: [{ actor: "player/7", since: at, reason: "no such item", tries: 4 }] },
      dead: [
        { number: 1, actor: "player/7", method: "Grant", from: "shop/eu1", reason: "no such item", tries: 15, at },
        { number: 2, actor: "consumer mailer-purchase", consumer: "mailer-purchase", method: "purchase", from: "player/7", reason: "no mail server", tries: 15, at },
        { number: 3, actor: "nobody", method: "", from: "shop/eu1", reason: "invalid subject", tries: 0, at },
        { number: 4, actor: "player/8", method: "Grant", from: "player/7", reason: "rolled back; do not retry", rolledBack: true, tries: 0, at },
      ],
    };
    for (const [name, json] of Object.entries(replies)) await page.route(`**/queue/${name}`, (route) => route.fulfill({ json }));
    await page.reload();
    await page.waitForSelector("text=12 pending (9 parked)");
    await page.waitForSelector("text=8 partitions · reader on node-1");
    await page.waitForSelector("text=no receiver");
    assert.equal(await page.locator("button:text-is('Retry')").count(), 2);
    assert.equal(await page.locator("button:text-is('Discard')").count(), 4);
    await shoot(page, "queue-faults");
    const size = page.viewportSize();
    await page.setViewportSize(phone.viewport);
    await shoot(page, "queue-faults-phone");
    await page.setViewportSize(size);
    await page.unrouteAll({ behavior: "wait" });
  });
  await step("hot fixes: every node reports the code that it runs", async () => {
    await page.goto(`${admin}fixes/`);
    await page.waitForSelector("text=No fix is active");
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

// SPDX-License-Identifier: MIT

// The console and the pages for state sync, the queue, hot fixes, tables and rooms in a real browser, served by
// the three nodes of examples/mmo.
//
//	node test/screens.mjs [url]

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { choose, desktop, open, overflow, phone, shoot, step, timeout, withServer } from "./browser.mjs";
import { look } from "./sizes.mjs";

/** Waits for the queue, which starts in the background after the server has printed its address. */
async function queueReady(page, admin) {
  const deadline = Date.now() + timeout;
  for (;;) {
    const state = await (await page.request.get(`${admin}queue/overview`)).json();
    if (state.ready) return;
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
    await page.waitForSelector("text=/reader on \\S+/");
    await page.waitForSelector("text=No dead letters.");
    await shoot(page, "queue");
  });
  await step("queue: parked messages, and dead letters of actors, consumers and invalid senders", async () => {
    // The example has no failing handler, so these two responses are replaced.
    const at = new Date(Date.now() - 3_600_000).toISOString();
    const replies = {
      overview: { ready: true, reader: "node-1", partitions: 8, waiting: 12, parked: 9, oldest: at, dead: 4, troubles: [{ actor: "player/7", since: at, reason: "no such item", tries: 4 }] },
      dead: [
        { number: 1, actor: "player/7", method: "Grant", from: "shop/eu1", reason: "no such item", tries: 15, at },
        { number: 2, actor: "consumer mailer", consumer: "mailer", method: "purchase", from: "player/7", reason: "no mail server", tries: 15, at },
        { number: 3, actor: "nobody", method: "Grant", from: "shop/eu1", reason: "invalid subject", tries: 0, at },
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
  await step("queue: a count that cannot be read is unknown", async () => {
    await page.route("**/queue/overview", (route) => route.fulfill({ json: { ready: false, trouble: "partition 1 does not respond", reader: "", waiting: 0, dead: 0 } }));
    await page.waitForSelector("text=The number of pending messages is unknown.");
    await page.waitForSelector(".panel:has-text('Dead letters') .empty:has-text('Unknown')");
    await look(page, "queue-unknown");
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
  await step("charts: the page explains why a draft cannot be applied", async () => {
    await page.goto(`${admin}#/page/charts`);
    await page.waitForSelector(".read-only:has-text('no folder for charts')");
    await look(page, "charts-read-only");
  });
  await step("the busiest zone leads the first page by its name, and moves in one dialog", async () => {
    await page.goto(admin);
    const first = page.locator(".busy li:first-child:has(bdi:text-is('Greenmeadow'))");
    await first.waitFor();
    await look(page, "cluster-busiest");
    await first.locator("button").click();
    const node = await page.inputValue("dialog select"), line = await page.textContent("dialog .ref");
    await look(page, "cluster-move");
    await page.click("dialog .main");
    await page.waitForSelector(`.confirmation:has-text("${node}")`);
    await page.waitForSelector(`.busy li:has-text("${line}") small:text-is("${node}")`);
  });
  await step("a zone is found by a part of its name, and its move takes its lines along", async () => {
    await page.fill(".search input", "greenm");
    await page.click(".search [role=option]:has-text('zone/1')");
    await page.waitForSelector(".actor tr:has-text('line/')");
    await choose(page, "Move");
    const node = await page.inputValue("dialog select");
    await look(page, "zone-move");
    await page.click("dialog .main");
    await page.waitForSelector(`.actor tr:has-text('line/') td:text-is("${node}")`);
    await look(page, "zone-moved");
    assert.equal((await call("zone/1", "Status")).Node, node);
  });
  await step("rooms have their zone's name, node and load, and can be sorted", async () => {
    await page.click("nav a:text-is('Rooms')");
    for (const order of ["players", "load"]) {
      await page.getByLabel("Order").selectOption(order);
      await page.waitForSelector(".rooms.list tr:first-child:has(bdi:text-is('Greenmeadow')):has-text('node-') .load:has-text('/s')");
    }
    await look(page, "rooms-by-load");
    await page.fill(".rooms form input", "greenmeadow");
    await page.keyboard.press("Enter");
    await page.waitForSelector(".rooms.list tbody tr:only-child:has-text('Greenmeadow')");
  });
  assert.deepEqual(page.problems, []);

  await step("an online player is found, and an edit that would have no effect is refused", async () => {
    await page.fill(".search input", "shbroo");
    const ref = await page.textContent(".search [role=option] code");
    await page.fill(".search input", `Player ID: ${ref.split("/")[1]}`);
    await page.click(`.search [role=option]:only-child:has-text("${ref}")`);
    for (const [field, cause] of [["Level", "is not stored"], ["X", "call Teleport"], ["Gold", "call Grant"]]) {
      await page.getByLabel(`Edit ${field}`, { exact: true }).click();
      await page.fill("dialog input", "77777");
      const refusal = page.locator("dialog .bad");
      do { // the bot can change the value before the edit arrives
        await Promise.all([page.waitForResponse("**/api/edit"), page.click("dialog .main")]);
      } while ((await refusal.textContent()).includes("another value by now"));
      assert.ok((await refusal.textContent()).includes(cause), await refusal.textContent());
      await page.keyboard.press("Escape");
    }
  });

  await step("the events survive the crash of the node that serves the page", async () => {
    await page.goto(admin);
    const events = async () => (await page.locator(".log span").allTextContents()).filter((text) => /joined|crashed/.test(text));
    await page.waitForSelector(".log li:has-text('node-3 joined')");
    const before = await events();
    assert.ok((await page.request.post(new URL("/api/kill?node=node-1", url).href)).ok());
    await page.waitForSelector(".log li:has-text('node-1 joined') ~ li:has-text('node-1 crashed')");
    await page.waitForSelector(".nodes tr:has-text('node-1') button");
    assert.deepEqual((await events()).slice(2), before);
    await look(page, "cluster-events");
  });
}

// The test applies no fix, so any 32 bytes serve as the public key.
const key = randomBytes(32).toString("base64");
await withServer("../examples/mmo", ["-tags", "hotfix", ".", "-bots", "12", "-crowd", "-http", "127.0.0.1:0", "-headless", "-fix-key", key], run);

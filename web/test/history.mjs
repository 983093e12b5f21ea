// SPDX-License-Identifier: MIT

// History in a real browser, on console/examples/market.
//
//	node test/history.mjs

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";

const dir = await mkdtemp(join(tmpdir(), "history"));
const entries = (page, n) => page.waitForFunction((want) => document.querySelectorAll(".timeline > li").length === want, n);

async function run(url, browser) {
  const page = await open(browser, url, ".search input", desktop);
  await step("from the first page, two clicks and a search show who has the sold card and why", async () => {
    await page.click(".search input");
    await page.keyboard.type("player/42");
    await page.keyboard.press("Enter");
    await entries(page, 100);
    await page.locator(".filters").evaluate((e) => scrollTo(0, e.offsetTop - 330));
    await shoot(page, "history-timeline");
    await page.click(".entry:has-text('removed'):has-text('Dragon Sword') .link");
    await page.waitForSelector(".whereabouts p:has-text('Held now by player/7')");
    assert.deepEqual(await page.locator(".timeline .facets > b").allTextContents(),
      ["player/7 got it", "auction/1 gave it up", "auction/1 got it", "player/42 gave it up", "player/42 got it"]);
    assert.equal(await page.textContent(".entry q"), "auction: sold for 450");
    assert.equal(await page.locator(".whereabouts .trouble").count(), 0);
    await shoot(page, "history-trail");
  });
  await step("an entry links to the other party", async () => {
    await page.click(".entry:first-child .facets span a:text-is('player/42')");
    await page.waitForSelector("h1:has-text('player/42')");
    await entries(page, 100);
  });
  await step("earlier entries extend the list and the chart", async () => {
    await page.click("text=Show earlier entries");
    await entries(page, 123); // two matches have paid nothing
    const gold = await page.textContent(".fields tr:has(th:text-is('Gold')) td");
    assert.equal(await page.getAttribute(".course svg", "aria-label"), `Gold: 0 → ${gold}`);
  });
  await step("filters", async () => {
    await page.selectOption("[name=field]", "Cards");
    await entries(page, 3);
    await page.fill("[name=text]", "<B>");
    await entries(page, 1);
    assert.match(await page.textContent(".timeline"), /"UID":9007199254740993,"Name":"<b>屠龙刀<\/b>"/);
    await page.fill("[name=until]", "2020-01-01T00:00");
    await page.waitForSelector("text=No entries match.");
    await page.fill("[name=until]", "");
    await page.fill("[name=text]", "");
    await entries(page, 3);
  });
  await step("the state before the card left, with the exchanges since", async () => {
    await page.click(".entry:has-text('removed') > button");
    await page.waitForSelector(".past .entry");
    const [, then, now] = await page.locator(".past tr:has-text('Cards') td").allTextContents();
    assert.ok(then.includes("Dragon Sword") && !now.includes("Dragon Sword"));
    assert.equal(await page.locator(".past .entry").count(), 2);
    await shoot(page, "history-past");
    await page.fill("[name=at]", "2020-01-01T00:00");
    await page.waitForSelector("text=The earliest available time is");
  });
  await step("export as CSV", async () => {
    await page.click(".tools button:text-is('Export…')");
    const [download] = await Promise.all([page.waitForEvent("download"), page.click("dialog button.main")]);
    assert.match(await readFile(await download.path(), "utf8"), /,Earn,"""=guild fee""",,Gold,/);
  });
  await step("daily growth, and a duplicated item", async () => {
    await page.click("nav a:text-is('History')");
    await page.waitForSelector("th:text-is('Estimated size')");
    const counts = await page.locator(".history td:nth-child(2)").allTextContents();
    assert.equal(counts.reduce((sum, n) => sum + Number(n), 0), 128);
    await shoot(page, "history-growth");
    await page.fill("[name=item]", " #9007199254740993");
    await page.click("text=Show trail");
    await page.waitForSelector("text=This item is duplicated. Copies: 2");
  });
  await step("on a phone, in Chinese", async () => {
    const small = await open(browser, `${url}#/actor/player%2F42`, ".timeline .entry", { ...phone, locale: "zh-CN", colorScheme: "dark" });
    await small.locator(".filters").evaluate((e) => scrollTo(0, e.offsetTop - 90));
    await shoot(small, "history-phone");
    await small.click(".entry:has-text('移除') > button");
    await small.waitForSelector(".past .entry");
    assert.equal(await overflow(small), 0);
    await shoot(small, "history-phone-past");
    await small.click("text=流转记录 #9007199254740993");
    await small.waitForSelector("text=该物品已被复制");
    assert.equal(await overflow(small), 0);
    await shoot(small, "history-phone-trail");
    assert.deepEqual(small.problems, []);
  });
  await step("a large entry is rendered on demand", async () => {
    const uids = Array.from({ length: 2000 }, (_, i) => i + 1);
    const changes = uids.map((uid) => ({ path: `Cards[#${uid}]`, after: `{"UID":${uid}}` })), items = uids.map((uid) => ({ item: `${uid}`, path: `Cards[#${uid}]` }));
    await page.route("**/entries?*player%2F9*", (route) => route.fulfill({ json: { entries: [{ actor: "player/9", document: "player", time: "2026-01-01T00:00:00Z", cause: "handler", changes, items }] } }));
    await page.goto(`${url}#/actor/player%2F9`);
    await entries(page, 1);
    assert.equal(await page.locator(".entry .link").count(), 8);
    await page.click("text=1992 more changes");
    await page.waitForSelector(".entry details li:has-text('Trail #2000')");
  });
  await step("erasure needs the actor's name", async () => {
    await page.goto(`${url}#/actor/player%2F7`);
    await entries(page, 3);
    await page.click("text=Erase…");
    assert.ok(await page.isDisabled("dialog button.main"));
    await page.fill("dialog input", "player/7");
    await page.click("dialog button.main");
    await entries(page, 0);
  });
  assert.deepEqual(page.problems, []);
}

try {
  await withServer("../console", ["./examples/market", "-data", dir, "-http", "127.0.0.1:0", "-admin", "127.0.0.1:0"], run);
} finally {
  await rm(dir, { recursive: true, force: true, maxRetries: 5 });
}

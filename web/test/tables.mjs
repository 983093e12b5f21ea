// SPDX-License-Identifier: MIT

// The tables page in a real browser, served by table/xlsx/examples/demo.
//
//	node test/tables.mjs

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";
import { look } from "./sizes.mjs";

const dir = await mkdtemp(join(tmpdir(), "tables"));
const upload = (page, name) => page.setInputFiles("input[type=file]", join(dir, name));

async function run(url, browser) {
  const page = await open(browser, url, "text=The tables of the program are active.", desktop);
  /** Returns the price of the potion for each player. */
  const prices = (...players) => Promise.all(players.map(async (id) => (await (await page.request.get(new URL(`/client?player=${id}`, url).href)).json()).Items[0].Price));
  const confirm = async (button, message) => {
    await page.click(`.decision button:text-is('${button}…')`);
    await page.waitForSelector("dialog[open]");
    assert.ok(await page.isDisabled("dialog button.main"), "removed keys need a confirmation");
    await page.fill("dialog input", "remove");
    await shoot(page, "tables-confirm");
    await page.click("dialog button.main");
    await page.waitForSelector(`text=${message}`);
  };

  await step("a workbook with mistakes: each problem has its cell, and nothing can be applied", async () => {
    await upload(page, "broken.xlsx");
    await page.waitForSelector("text=did you mean Weight?");
    assert.deepEqual(await page.locator(".problems code").allTextContents(), ["Items!D1", "Items!C2", "Items!B3", "Items!A4", "Monsters!D3"]);
    assert.equal(await page.locator(".decision").count(), 0);
    await shoot(page, "tables-problems");
  });
  await step("an empty file is refused with its cause", async () => {
    await page.setInputFiles("input[type=file]", { name: "Items.csv", mimeType: "text/csv", buffer: Buffer.alloc(0) });
    await page.waitForSelector("text=the file is empty");
  });
  await step("a valid workbook: the changed rows appear as text", async () => {
    await upload(page, "sale.xlsx");
    await page.waitForSelector("text=added 1 · changed 1 · removed 1");
    assert.deepEqual(await page.locator(".changes tr:has(td:text-is('changed')) li").allTextContents(), ["Price 12 → 9", "Sale false → true"]);
    await page.waitForSelector("ins:text-is('<b>屠龙刀</b>')");
    await shoot(page, "tables-changes");
  });
  await step("testers get the version first", async () => {
    await page.fill(".decision input", `player/1, player/"a,b"; player/2`);
    await confirm("Apply", "The version is applied.");
    await page.waitForSelector("text=is a canary for");
    await shoot(page, "tables-testers");
    assert.deepEqual(await prices(1, 2, 3), [9, 9, 12]);
  });
  await step("then a share, then everybody", async () => {
    const many = Array.from({ length: 40 }, (_, i) => 100 + i);
    await page.click("text=Extend the canary");
    await page.selectOption(".decision select", "share");
    await page.fill(".decision input", "50");
    await confirm("Apply", "The version is applied.");
    assert.deepEqual(new Set(await prices(...many)), new Set([9, 12]));
    await page.click("text=Extend the canary");
    await page.selectOption(".decision select", "everybody");
    await confirm("Apply", "is active for all actors.");
    assert.deepEqual(new Set(await prices(...many)), new Set([9]));
  });
  await step("the active rows follow the version, and appear as text", async () => {
    await page.waitForSelector(".active-rows td div:text-is('<b>屠龙刀</b>')");
    await page.fill(".active-rows input", "屠龙");
    await page.waitForSelector(".pager span:text-is('1–1 / 1')");
    await page.selectOption(".active-rows select", "Monsters");
    await page.waitForSelector("text=No rows found.");
    await page.fill(".active-rows input", "");
    await page.waitForSelector(".active-rows th:text-is('Drops')");
    await shoot(page, "tables-rows");
  });
  await step("the active table can be downloaded, and its upload changes nothing", async () => {
    await page.selectOption(".active-rows select", "Items");
    await page.waitForSelector(".active-rows th:text-is('Price')");
    const [file] = await Promise.all([page.waitForEvent("download"), page.click(".active-rows a[download]")]);
    const buffer = await readFile(await file.path());
    assert.match(String(buffer), /屠龙刀/);
    await page.setInputFiles("input[type=file]", { name: file.suggestedFilename(), mimeType: "text/csv", buffer });
    await page.waitForSelector("text=This version is already active");
    await look(page, "tables-download");
  });
  await step("newer built-in tables are named, and can be reviewed", async () => {
    await page.route("**/status.json", async (route) => route.fulfill({ json: { ...await (await route.fetch()).json(), unused: { tables: ["Items"], certain: true } } }));
    await page.click("text=Review and apply the built-in tables");
    await page.waitForSelector("ins:text-is('Iron Sword')");
    await shoot(page, "tables-unused");
    await page.setViewportSize(phone.viewport);
    assert.ok(await overflow(page) <= 0, "the notice scrolls sideways");
    await shoot(page, "tables-unused-phone");
    await page.setViewportSize(desktop.viewport);
    await page.unrouteAll({ behavior: "wait" });
  });
  await step("a rollback shows its changes, and needs a confirmation because it removes a key", async () => {
    await page.click("button:text-is('Roll back')");
    await page.waitForSelector("text=Changes of the rollback");
    await confirm("Roll back", "The tables of the program are active.");
    assert.deepEqual(await prices(1, 3), [12, 12]);
  });
  assert.deepEqual(page.problems, []);

  await step("the page fits a phone, in Chinese, including the problems", async () => {
    const small = await open(browser, url, "text=当前使用程序内置的配置表", { ...phone, locale: "zh-CN" });
    for (const [name, text] of [["broken", "是否应为 Weight"], ["sale", "新增 1 · 修改 1 · 删除 1"]]) {
      await upload(small, `${name}.xlsx`);
      await small.waitForSelector(`text=${text}`);
      assert.ok(await overflow(small) <= 0, `${name} scrolls sideways`);
      await shoot(small, `tables-${name}-phone`);
    }
    assert.deepEqual(small.problems, []);
  });
  await step("a long table has pages, also on a phone", async () => {
    const rows = Array.from({ length: 120 }, (_, i) => `${i + 1},第 ${i + 1} 件道具,5,1`);
    await page.setInputFiles("input[type=file]", { name: "Items.csv", mimeType: "text/csv", buffer: Buffer.from(["ID,Name,Price,Weight", ...rows].join("\n")) });
    await page.selectOption(".decision select", "everybody");
    await page.click(".decision button.main");
    await page.click("dialog button.main");
    const small = await open(browser, url, "text=1–50 / 120", { ...phone, locale: "zh-CN" });
    for (const range of ["51–100", "101–120"]) {
      await small.click("text=下一页");
      await small.waitForSelector(`text=${range} / 120`);
    }
    assert.ok(await small.isDisabled("text=下一页"));
    assert.ok(await overflow(small) <= 0, "the rows scroll the page sideways");
    await small.locator(".active-rows").scrollIntoViewIfNeeded();
    await shoot(small, "tables-rows-phone");
    await small.fill(".active-rows input", "１２０");
    await small.waitForSelector(".pager span:text-is('1–1 / 1')");
    assert.deepEqual(small.problems, []);
  });
}

try {
  await withServer("../table/xlsx", ["./examples/demo", "-http", "127.0.0.1:0", "-admin", "127.0.0.1:0", "-workbooks", dir, "-data", dir], run);
} finally {
  await rm(dir, { recursive: true, force: true });
}

// SPDX-License-Identifier: MIT

// The editor of charts in a real browser: with keys alone, on a phone, and with 500 boxes.
//
//	node test/flow.mjs [url]
//
// Without a url it starts flow/editor/examples/demo.

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { desktop, open, phone as phoneSize, shoot, step, withServer } from "./browser.mjs";
import { look } from "./sizes.mjs";

const dir = await mkdtemp(join(tmpdir(), "charts-"));

const picked = (page) => page.textContent(".card.pick .name");
const saved = (name) => readFile(join(dir, name), "utf8");

/** Returns the labels of the toolbar's buttons that are cut off or out of view. */
const clippedTools = (page) => page.evaluate(() => {
  const bar = document.querySelector(".tools").getBoundingClientRect();
  return [...document.querySelectorAll(".tools button")].filter((button) => {
    const { left, right } = button.getBoundingClientRect();
    return button.scrollWidth > button.clientWidth || left < bar.left || right > Math.min(bar.right, innerWidth);
  }).map((button) => button.textContent);
});

async function run(url, browser) {
  const page = await open(browser, `${url}#/monster%2Fcommon`, ".card", desktop);
  const keys = async (...all) => { for (const key of all) await page.keyboard.press(key); };
  await step("with keys alone: walk, add, fill in, undo, save", async () => {
    await page.focus(".card.pick");
    await keys("ArrowRight", "ArrowDown", "ArrowRight", "ArrowDown");
    assert.match(await picked(page), /bite/);
    assert.match(await page.textContent(".canvas"), /Selector.*Sequence/);
    await shoot(page, "flow-editor");
    await keys("Insert");
    await page.keyboard.type("chase");
    await shoot(page, "flow-add");
    let releaseCheck;
    const typed = new Promise((resolve) => { releaseCheck = resolve; });
    await page.route("**/check", (route) => typed.then(() => route.continue()));
    await keys("Enter");
    assert.match(await picked(page), /chase/);
    await page.fill("[data-field='with.pace'] input", "7");
    const checked = page.waitForResponse("**/check");
    releaseCheck();
    await (await checked).finished();
    await page.evaluate(() => new Promise(requestAnimationFrame));
    assert.equal(await page.inputValue("[data-field='with.pace'] input"), "7", "the result of a check keeps the typed text");
    await page.unrouteAll({ behavior: "wait" });
    await keys("Enter");
    await page.waitForFunction(() => document.querySelector("[data-field='with.pace'] .bad")?.textContent.includes("at most 3"));
    assert.ok(await page.isDisabled(".save"), "it cannot run");
    await shoot(page, "flow-mistake");
    await page.fill("[data-field='with.pace'] input", "2");
    await keys("Enter", "Escape", "Alt+ArrowUp");
    await page.waitForFunction(() => !document.querySelector(".save").disabled && !document.querySelector(".problems"));
    await keys("Control+z", "Control+z", "Control+z", "Control+z");
    assert.equal(await page.locator(".card").count(), 8);
    await keys("Control+y", "Control+y", "Control+y", "Control+y");
    assert.equal(await page.locator(".card").count(), 9);
    await page.waitForFunction(() => !document.querySelector(".save").disabled);
    await keys("Control+s");
    await page.click("dialog .main");
    await page.waitForFunction(() => document.querySelector(".note")?.textContent.includes("Saved"));
    const text = await saved("monster/common.json"), built = await readFile("../flow/editor/examples/demo/charts/monster/common.json", "utf8");
    const lines = text.split("\n"), before = new Set(built.split("\n"));
    const fresh = lines.filter((line) => !before.has(line));
    assert.equal(fresh.length, 1, "one box is one line: " + text);
    assert.match(fresh[0], /"do": "chase", "with": \{"pace": 2\}/);
  });
  await step("copied into another chart, and searched in all", async () => {
    await page.evaluate(() => {
      const data = new DataTransfer();
      document.activeElement.dispatchEvent(new ClipboardEvent("copy", { clipboardData: data, bubbles: true, cancelable: true }));
      window.copied = data;
    });
    await page.evaluate(() => document.querySelector(".card.pick").dispatchEvent(new ClipboardEvent("paste", { clipboardData: window.copied, bubbles: true, cancelable: true })));
    assert.equal(await page.locator(".card").count(), 10);
    await page.focus(".card.pick");
    await keys("Control+z", "/");
    await page.keyboard.type("iron");
    await page.click(".charts li button");
    await page.waitForFunction(() => /pay/.test(document.querySelector(".card.pick .name")?.textContent));
  });
  await step("simulated: a week passes at once, and becomes a test", async () => {
    await page.click("[role=tab]:nth-child(2)");
    await page.waitForFunction(() => /When Slain/.test(document.querySelector(".clock")?.textContent));
    await page.fill(".tell .few input", "4");
    await page.click(".tell button");
    await page.waitForFunction(() => document.querySelectorAll(".course li").length === 2);
    await page.click(".try .main");
    await page.waitForFunction(() => /^7d/.test(document.querySelector(".clock b")?.textContent) && document.querySelector(".card.on"));
    await shoot(page, "flow-try");
    await page.click("text=Save as test");
    await page.click("dialog .main");
    await page.waitForFunction(() => document.querySelector(".note")?.textContent.includes("wolves.try.json"));
    const test = JSON.parse(await saved("quest/wolves.try.json"));
    assert.deepEqual(test.course.map((e) => [e.wait, e.times, e.did]), [[undefined, undefined, ["say"]], [undefined, 4, []], ["7d", undefined, ["say"]]]);
  });
  await step("wolves at work, and one of them", async () => {
    await page.goto(`${url}#/monster%2Fcommon`);
    await page.click("[role=tab]:nth-child(3)");
    await page.waitForFunction(() => document.querySelector(".live b")?.textContent === "30" && document.querySelectorAll(".card .count").length > 2);
    await shoot(page, "flow-live");
    await page.click(".runs li button");
    await page.waitForFunction(() => document.querySelector(".card.on") && document.querySelectorAll(".live .course li").length > 1);
    await page.waitForFunction(() => /(yes|no)/.test(document.querySelector(".live .known")?.textContent));
    await page.click(".holds button");
    await page.waitForFunction(() => /Resume/.test(document.querySelector(".holds")?.textContent));
    await page.click(".holds button:nth-child(3)");
    await page.waitForFunction(() => /Remove breakpoint/.test(document.querySelector(".holds")?.textContent));
    assert.ok(await page.evaluate(() => { const side = document.querySelector(".flow .side"); return side.scrollWidth <= side.clientWidth; }), "nothing sticks out");
    await shoot(page, "flow-watch");
    await page.click(".live button");
    await page.fill(".live input", "player/42");
    await page.click(".live form button");
    await page.waitForFunction(() => /quest\/wolves/.test(document.querySelector(".runs")?.textContent));
  });
  await step("applied to the cluster, and rolled back", async () => {
    await page.click("[role=tab]:nth-child(4)");
    await page.click(".versions .main");
    await page.selectOption("dialog select", "all");
    await page.click("dialog .main");
    await page.waitForFunction(() => /match the active version/.test(document.querySelector(".versions")?.textContent));
    await page.click(".versions summary");
    await shoot(page, "flow-versions");
    await page.click(".versions .line button:nth-child(2)");
    await page.click("dialog .main");
    await page.waitForFunction(() => /built-in/.test(document.querySelector(".versions")?.textContent));
    await page.waitForFunction(() => document.querySelectorAll(".card").length === 8);
    await page.click(".versions .restore");
    await page.click("dialog .main");
    await page.waitForFunction(() => document.querySelectorAll(".card").length === 9 && /not applied: monster\/common/.test(document.querySelector(".versions")?.textContent));
    await shoot(page, "flow-restored");
  });
  await step("a canary for testers alone is rolled back, also in the editor", async () => {
    await page.click(".versions .main");
    assert.equal(await page.locator("dialog input").count(), 0, "a rollout by nodes has no share and no testers");
    await page.selectOption("dialog select", "share");
    await page.fill("dialog [name=percent]", "0");
    await page.fill("dialog [name=testers]", "player/42");
    await look(page, "flow-canary");
    await page.click("dialog .main");
    await page.waitForSelector(".versions:has-text('Canary:')");
    await page.click(".versions .line button:nth-child(2)");
    await page.click("dialog .main");
    await page.waitForFunction(() => document.querySelectorAll(".card").length === 8);
    await page.click(".versions .restore");
    await page.click("dialog .main");
    await page.waitForFunction(() => document.querySelectorAll(".card").length === 9);
  });
  const busy = await open(browser, `${url}#/quest%2Fwolves`, ".card", desktop);
  await step("no key is lost while the browser draws no frame", async () => {
    const focused = (selector) => busy.evaluate((s) => document.activeElement.matches(s), selector);
    const cards = await busy.locator(".card").count();
    await busy.click("[role=tab]:nth-child(2)");
    await busy.focus(".card.pick");
    // Preact runs useEffect after the next frame or after a timeout.
    await busy.evaluate(() => { window.requestAnimationFrame = window.setTimeout = () => 0; });
    await busy.keyboard.press("Insert");
    await busy.keyboard.type("Always fails");
    await busy.keyboard.press("Enter");
    assert.match(await picked(busy), /Fail/);
    assert.ok(await focused(".card.pick"), "the new box has the focus");
    await busy.evaluate(() => document.activeElement.dispatchEvent(new ClipboardEvent("cut", { clipboardData: new DataTransfer(), bubbles: true, cancelable: true })));
    assert.equal(await busy.locator(".card").count(), cards, "the new box is cut");
    await busy.keyboard.press("Enter");
    assert.ok(await focused(".side :is(input, select, textarea)"), "the first field has the focus");
  });
  const phone = await open(browser, `${url}#/quest%2Fwolves`, ".card", { ...phoneSize, colorScheme: "dark", locale: "zh-CN" });
  await step("on a phone, in Chinese", async () => {
    assert.ok(await phone.evaluate(() => document.documentElement.scrollWidth - innerWidth) <= 0, "nothing sticks out");
    assert.deepEqual(await clippedTools(phone), []);
    await phone.tap(".card:nth-of-type(4)");
    await phone.waitForSelector(".fields");
    await shoot(phone, "flow-phone");
    await phone.tap(".tools .main");
    await phone.waitForSelector("dialog.add li");
    await shoot(phone, "flow-phone-add");
  });
  const english = await open(browser, `${url}#/monster%2Fcommon`, ".card", phoneSize);
  await step("the toolbar wraps in narrow windows, also with a draft", async () => {
    await english.tap(".card:nth-of-type(2)");
    await english.tap("[aria-label='Move down']");
    await english.waitForSelector("[aria-label='Discard draft']");
    await shoot(english, "flow-phone-en");
    for (const width of [390, 320, 960]) {
      await english.setViewportSize({ width, height: 844 });
      assert.deepEqual(await clippedTools(english), [], `${width} px`);
    }
    await shoot(english, "flow-narrow");
  });
  const large = await open(browser, `${url}#/monster%2Fcommon`, ".card", desktop);
  await step("500 boxes scroll without a layout in each frame", async () => {
    const boxes = Array.from({ length: 50 }, (_, i) => ({ id: `s${i}`, steps: Array.from({ length: 9 }, (_, j) => ({ id: `n${i}x${j}`, do: "chase", with: { pace: 1 } })) }));
    await large.focus(".card.pick");
    await large.evaluate((text) => {
      const data = new DataTransfer();
      data.setData("text/plain", text);
      document.querySelector(".card.pick").dispatchEvent(new ClipboardEvent("paste", { clipboardData: data, bubbles: true, cancelable: true }));
    }, JSON.stringify(boxes));
    await large.waitForFunction(() => document.querySelectorAll(".card").length >= 500);
    const cdp = await large.context().newCDPSession(large);
    await cdp.send("Performance.enable");
    const layouts = async () => (await cdp.send("Performance.getMetrics")).metrics.find((m) => m.name === "LayoutCount").value;
    const frames = 60, before = await layouts();
    const positions = await large.evaluate(async (count) => {
      const canvas = document.querySelector(".canvas"), seen = new Set();
      for (let i = 0; i < count; i++) {
        canvas.scrollTop += i % 20 < 10 ? 60 : -60;
        await new Promise(requestAnimationFrame);
        seen.add(canvas.scrollTop);
      }
      return seen.size;
    }, frames);
    const during = await layouts() - before;
    await shoot(large, "flow-large");
    assert.ok(positions >= 10, `the canvas scrolled to only ${positions} positions`);
    // The paste can still cause a few layouts, as when its draft is saved.
    assert.ok(during < frames / 2, `${during} layouts in ${frames} frames`);
  });
  for (const one of [page, busy, phone, english, large]) assert.deepEqual(one.problems, []);
}

try {
  await withServer("../flow/editor", ["./examples/demo", "-http", "127.0.0.1:0", "-dir", dir], run);
} finally {
  await rm(dir, { recursive: true, force: true });
}

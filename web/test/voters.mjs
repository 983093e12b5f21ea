// SPDX-License-Identifier: MIT

// The voters page in a real browser, served by console/examples/voters.
//
//	node test/voters.mjs

import assert from "node:assert/strict";
import { desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";

async function run(url, browser) {
  const page = await open(browser, url, "nav a:has-text('Voters')", desktop);
  const row = (name) => page.locator("tr", { hasText: name }).first();
  const submit = () => page.click("dialog button.main");

  await step("the console has the page, and only a stopped voter has actions", async () => {
    await page.click("nav a:has-text('Voters')");
    await page.waitForSelector("text=Voters that the cluster can still lose: 0");
    await row("n3").getByText("down").waitFor();
    assert.equal(await page.locator("tr button").count(), 2);
    await shoot(page, "voters");
  });
  await step("the page fits a phone, and works without the console", async () => {
    const small = await open(browser, `${url}voters/`, "text=Replace…", phone);
    assert.equal(await overflow(small), 0);
    await shoot(small, "voters-phone");
  });
  await step("a refusal stays in the dialog, and a replacement waits for its start", async () => {
    await page.click("text=Replace…");
    await page.fill("dialog input", "n1");
    await submit();
    await page.waitForSelector("text=is a voter already");
    await page.fill("dialog input", " n4 ");
    await page.waitForSelector("code:text-is('troupe voters replace n3 n4')");
    await shoot(page, "voters-replace");
    await submit();
    await row("n4").getByText("gets its vote at its next start").waitFor();
    await page.waitForSelector("td:has-text('n3')", { state: "detached" });
  });
  await step("a voter is removed", async () => {
    await page.click("text=Remove…");
    await submit();
    await page.waitForSelector("td:has-text('n4')", { state: "detached" });
  });
  await step("an upgrade is held and confirmed", async () => {
    await page.click("text=Hold the version…");
    await submit();
    await page.click("text=Confirm the upgrade…");
    await submit();
    await page.waitForSelector("text=Hold the version…");
  });
  assert.deepEqual(page.problems.filter((text) => !text.includes("422")), []);
}

await withServer("../console", ["./examples/voters"], run);

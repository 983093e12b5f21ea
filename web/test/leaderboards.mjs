// SPDX-License-Identifier: MIT

// The leaderboards page in a real browser, served by console/examples/boards.
//
//	node test/leaderboards.mjs [url]

import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";

async function run(url, browser) {
  const list = `${new URL("/admin/", url).href}#/page/leaderboards`, guild = "guild:<i>a/b&c 60";
  const page = await open(browser, list, "li:has-text('c 01')", desktop);
  const click = (name, on = page) => on.getByRole("button", { name, exact: true }).click();
  const row = (player) => page.getByRole("row").filter({ has: page.getByRole("link", { name: player, exact: true }) });
  const confirm = async (button) => {
    await click(button, page.locator("dialog"));
    await page.locator("dialog").waitFor({ state: "detached" });
  };

  await step("the list has pages, and names stay text", async () => {
    await shoot(page, "boards-list");
    await click("Next");
    await click(guild);
    await row("player/60").waitFor();
    assert.equal(await page.locator(".leaderboards i").count(), 0);
  });
  await step("deleting a board needs its name", async () => {
    await click("Delete board…");
    assert.ok(await page.locator("dialog button.main").isDisabled());
    await page.getByLabel("To confirm").fill(guild);
    await confirm("Delete board");
    await click("Next");
    await page.waitForSelector("li:has-text('c 59')");
    assert.equal(await page.getByText(guild).count(), 0);
  });
  await step("a board shows exact scores, page by page", async () => {
    await click("yearly");
    assert.match(await row("player/1").innerText(), /<b>Speedy<\/b>\s+9007199254740993/);
    await shoot(page, "boards-desktop");
    const small = await open(browser, page.url(), "text=Speedy", phone);
    assert.equal(await overflow(small), 0);
    await shoot(small, "boards-phone");
    await click("Next");
    await row("player/60").waitFor();
    await click("Previous");
  });
  await step("a label changes, and a season ends", async () => {
    await click("Change label…", row("player/2"));
    await page.locator("dialog").getByLabel("Label").fill("Polite");
    await confirm("Change label");
    await row("player/2").getByText("Polite").waitFor();
    await click("End season…");
    await confirm("End season");
    await page.getByText("No entries.").waitFor();
    await page.getByRole("combobox", { name: "Season" }).selectOption("1");
  });
  await step("an entry leads to its player, whose page removes it", async () => {
    await row("player/1").getByRole("link").click();
    await page.click("summary:text('Leaderboards')");
    const entry = page.getByRole("row").filter({ has: page.getByRole("button", { name: "yearly" }) });
    await entry.waitFor();
    await shoot(page, "boards-player");
    await click("Remove…", entry);
    await shoot(page, "boards-remove");
    await confirm("Remove");
    await entry.waitFor({ state: "detached" });
    await page.getByText("Removed the entry of player/1 from yearly.").waitFor(); // in the player's audit log
  });
  await step("a board of a later page is found by its whole name", async () => {
    // The name is typed as soon as the field appears, before the page's effects have run.
    await page.evaluate((address) => new Promise((resolve) => {
      const observer = new MutationObserver(() => {
        const field = document.querySelector(".leaderboards form.line:not(.pages) input");
        if (!field) return;
        observer.disconnect();
        field.value = "yearly";
        field.dispatchEvent(new Event("input", { bubbles: true }));
        resolve();
      });
      observer.observe(document.body, { childList: true, subtree: true });
      location.href = address;
    }), list);
    await page.waitForSelector("li:has-text('c 01')");
    assert.equal(await page.getByLabel("Board name").inputValue(), "yearly");
    await click("Find");
    await click("yearly");
    await page.getByRole("combobox", { name: "Season" }).selectOption("1");
  });
  await step("one action removes all entries of a player", async () => {
    await row("player/2").getByRole("link").click();
    await page.click("summary:text('Leaderboards')");
    await click("Remove all entries…");
    await confirm("Remove all entries");
    await page.locator(".leaderboards").getByText("No entries.").waitFor();
  });
  assert.deepEqual(page.problems, []);
}

const data = await mkdtemp(join(tmpdir(), "leaderboards-"));
try {
  await withServer("../console", ["./examples/boards", "-data", data, "-http", "127.0.0.1:0", "-admin", "127.0.0.1:0"], run);
} finally {
  await rm(data, { recursive: true, force: true });
}

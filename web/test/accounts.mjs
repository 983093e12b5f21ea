// SPDX-License-Identifier: MIT

// The page of accounts in a real browser, served by chaos/systemtest/demo.
//
//	node test/accounts.mjs

import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { choose, desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";

const data = await mkdtemp(join(tmpdir(), "accounts-"));
const name = "<b>Zoë</b>", email = "a.rather.long.address.of.a.player@mail.test";

await withServer("../chaos/systemtest", ["./demo", "-http", "127.0.0.1:0", "-admin", "127.0.0.1:0", "-data", data], async (url, browser) => {
  const post = (path, body) => fetch(new URL(path, url), { method: "POST", body: JSON.stringify(body) });
  const { token, account } = await (await post("/account/register", { name, email, password: "correct horse" })).json();
  const page = await open(browser, url, "nav a:has-text('Accounts')", desktop);
  const find = async (on, text) => {
    await on.fill("main form.line input", text);
    await on.click("main form.line button");
  };
  const act = async (button) => {
    await choose(page, button);
    await page.click("dialog button.main");
    await page.waitForSelector("dialog", { state: "detached" });
  };

  await step("the list has the newest accounts first, and returns after a search", async () => {
    const { account: guest } = await (await post("/account/guest", {})).json();
    await page.click("nav a:has-text('Accounts')");
    await page.waitForSelector(`.results tbody tr:first-child:has-text("Guest"):has-text("${guest.id}") + tr:has-text("${email}")`);
    await shoot(page, "accounts-newest");
    await find(page, "Guest");
    await page.waitForSelector("text=No account matches");
    await page.fill("main form.line input", "");
    await page.waitForSelector(`.results tr:has-text("${guest.id}")`);
  });
  await step("a new account appears, Back restores the search, and a guest cannot be signed out", async () => {
    const { account: guest } = await (await post("/account/guest", {})).json();
    await page.waitForSelector(`.results tr:has-text("${guest.id}")`);
    await find(page, `Player ID: ${guest.id}`);
    await page.click(".results tr:only-child a");
    await page.waitForSelector(".more button:text-is('Ban…')", { state: "attached" });
    assert.equal(await page.locator("button:text-is('Sign out…')").count(), 0);
    await page.goBack();
    await page.waitForSelector(`.results tr:only-child:has-text("${guest.id}")`);
    assert.equal(await page.inputValue("main form.line input"), `Player ID: ${guest.id}`);
    await page.fill("main form.line input", "");
    const unban = await page.request.post(`${url}accounts/act`, { data: { do: "unban", id: guest.id } });
    assert.match((await unban.json()).unchanged, /not banned/);
  });
  await step("an empty list does not claim that the game has no accounts", async () => {
    await page.route("**/newest", (route) => route.fulfill({ json: { kind: "player", accounts: [] } }), { times: 1 });
    await page.reload();
    await page.waitForSelector(".results .empty:has-text('older version of troupe')");
  });
  await step("find and ban", async () => {
    await find(page, "zoey");
    await page.waitForSelector("text=No account matches");
    await find(page, " <B>ZOË</b>");
    await page.click(".results tr:only-child a");
    await page.getByRole("heading", { name }).waitFor();
    await choose(page, "Ban");
    await page.fill("dialog input[name=reason]", "<i>spam</i> in the chat");
    await page.selectOption("dialog select", "168");
    await shoot(page, "accounts-ban");
    await page.click("dialog button.main");
    await page.waitForSelector(".ban:has-text('<i>spam</i>')");
    assert.match(await (await post("/login", { token })).text(), /banned until .* UTC: <i>spam/);
    await shoot(page, "accounts");
  });
  await step("the page fits a phone, and works without the console", async () => {
    const small = await open(browser, `${url}accounts/`, "form.line", { ...phone, locale: "zh-CN" });
    await small.waitForSelector(".results tr + tr");
    assert.equal(await overflow(small), 0);
    await shoot(small, "accounts-newest-phone");
    await find(small, `player/${account.id}`);
    await small.click(".results tr:only-child a");
    await small.waitForSelector(".ban");
    assert.equal(await overflow(small), 0);
    await shoot(small, "accounts-phone");
  });
  await step("unban, export, delete and cancel", async () => {
    await act("Unban");
    assert.equal((await post("/login", { token })).status, 200);
    const [file] = await Promise.all([page.waitForEvent("download"), act("Export")]);
    assert.equal(JSON.parse(await readFile(await file.path(), "utf8")).account.email, email);
    await act("Delete");
    assert.equal((await post("/login", { token })).status, 403);
    await act("Cancel deletion");
    assert.equal((await post("/login", { token })).status, 200);
  });
  await step("erase again", async () => {
    await page.click("nav a:has-text('Accounts')");
    await find(page, "long.add");
    await page.click(".restore summary");
    await page.fill("textarea", `[${account.id}]`);
    await page.click("text=Erase again…");
    await page.locator("dialog li", { hasText: name }).waitFor();
    await shoot(page, "accounts-again");
    await page.click("dialog button.main");
    await page.waitForSelector("text=Accounts being erased: 1");
    assert.deepEqual(page.problems, []);
  });
}).finally(() => rm(data, { recursive: true, force: true, maxRetries: 5 }));

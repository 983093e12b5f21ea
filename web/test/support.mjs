// SPDX-License-Identifier: MIT

// The six tickets of docs/operate/support.md in a real browser, and the same actions with the troupe command,
// on chaos/systemtest/farm.
//
//	node test/support.mjs

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { choose, desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";

/** @typedef {import("playwright-core").Page} Page */

const dir = await mkdtemp(join(tmpdir(), "support-")), password = "correct horse", MAX_CLICKS = 5;
const tokens = { agent: "token-of-the-support-agent", admin: "token-of-the-administrator" };
const names = ["Turnip Queen", "<b>Zoë</b>", "Forgetful Fox", "Robbed Robin", "xXspeedhackXx", "星辰大海", "Leaving Lark"];
const execute = promisify(execFile);

/** @type {(user: "agent" | "admin") => Record<string, string>} */
const as = (user) => ({ Authorization: `Bearer ${tokens[user]}` });

/** @type {(url: string, browser: import("playwright-core").Browser) => Promise<void>} */
async function run(url, browser) {
  /** @type {(path: string, body: object, headers?: object) => Promise<Response>} */
  const post = (path, body, headers) => fetch(new URL(path, url), { method: "POST", body: JSON.stringify(body), headers: { "Content-Type": "application/json", ...headers } });
  /** @type {(path: string, body: object, headers?: object) => Promise<any>} */
  const must = async (path, body, headers) => {
    const response = await post(path, body, headers), text = await response.text();
    assert.ok(response.ok, `${path}: ${text}`);
    return JSON.parse(text);
  };
  /** @type {(...args: string[]) => Promise<string>} */
  const troupe = async (...args) => (await execute(join(dir, "troupe"), [...args, "-to", url, "-why", "ticket 9"], { env: { TROUPE_TOKEN: tokens.agent } })).stdout;

  const players = [];
  for (const [i, name] of names.entries()) {
    const { token, account: { id } } = await must("/account/register", { name, email: `farmer${i}@mail.test`, password });
    await must("api/call", { ref: `player/${id}`, method: "Begin", args: [`${7000 + 10 * i}`], why: "setup" }, as("admin"));
    players.push({ name, token, id: String(id), ref: `player/${id}` });
  }
  const [queen, zoe, fox, robin, cheater, star, lark] = players;
  await must("api/call", { ref: queen.ref, method: "Lend", args: [zoe.id], why: "setup" }, as("admin"));
  await must("/account/link", { token: robin.token, password, provider: "steam", ticket: "thief" });
  await must("/account/email", { token: robin.token, password, email: "thief@mail.test" });
  await must("jobs/start", { name: "outage-1224", kind: "player", step: "Compensate", args: ["50"], all: true, why: "server outage" }, as("admin"));

  const page = await open(browser, url, ".search input", { ...desktop, extraHTTPHeaders: as("agent") });
  /** Counts the clicks from the first page, including that into the search field.
   * @type {(title: string, partOfName: string, solve: () => Promise<void>) => Promise<void>} */
  const ticket = (title, partOfName, solve) => step(title, async () => {
    await page.goto(url);
    await page.evaluate(() => {
      window.clicks = 0;
      addEventListener("mousedown", () => window.clicks++, true);
    });
    await page.click(".search input");
    await page.keyboard.type(partOfName);
    await page.locator(".search [role=option]", { hasText: partOfName }).click(); // not a result for the first letters
    await page.waitForSelector(".accounts dl");
    await solve();
    const clicks = await page.evaluate(() => window.clicks);
    assert.ok(clicks > 2 && clicks <= MAX_CLICKS, `${clicks} clicks`);
    assert.doesNotMatch(await page.content(), /secret PIN|argon2|correct horse/);
  });
  /** @type {(why: string, on?: Page) => Promise<void>} */
  const confirm = async (why, on = page) => {
    await on.getByLabel("Reason (for the audit log)").fill(why);
    await on.click("dialog button.main");
    await on.waitForSelector("dialog", { state: "detached" });
  };
  /** @type {() => Promise<string>} the ID of the account that the page's reset token opens */
  const useToken = async () => String((await must("/account/reset", { ticket: await page.textContent(".outcome code"), newPassword: "another horse" })).account.id);

  await step("support starts on the search", async () => {
    await page.waitForSelector(".start input:focus");
    assert.doesNotMatch(await page.textContent("main"), /account\.Config/);
  });
  await ticket("a lost item", "queen", async () => {
    await page.click(".entry:has-text('removed'):has-text('Golden Hoe') .link");
    await page.locator(".whereabouts", { hasText: `Held now by ${zoe.name} ${zoe.ref}` }).waitFor();
  });
  await step("a button takes the holder as the trail prints it, and the item from the history", async () => {
    const holder = await page.textContent(".whereabouts b");
    await page.goBack();
    await page.click("text=GiveTool…");
    await page.getByLabel("Item from the history").selectOption({ index: 1 });
    await page.waitForSelector("dialog .term:has-text('GiveTool 7000')");
    await page.click("dialog button:text-is('Cancel')");
    await page.click("text=Reclaim…");
    await page.getByLabel("holder").fill(holder);
    await page.getByLabel("Item from the history").selectOption({ index: 1 });
    assert.doesNotMatch(await page.textContent("dialog"), /int64|main\.Tool/);
    await shoot(page, "support-button");
    await confirm("ticket 1");
    await page.waitForSelector(".fields tr:has-text('Store.Tools'):has-text('Golden Hoe')");
  });
  await step("constants have their names beside their numbers", async () => {
    await page.waitForSelector(".fields tr:has(th:text-is('Soil')):has-text('1 (Loam)')");
    await page.waitForSelector(".fields th:has-text('Plots[0] (Sand)')");
    await page.waitForSelector(".entry li:has-text('Soil 0 (Sand) → 1 (Loam)')");
    await page.waitForSelector(".fields th:has-text('Beds[0].Soil (Sand)')");
    await page.waitForSelector(`.entry li:has-text('Beds[0] (Sand) added {"Soil":1} (Loam)')`);
  });
  await step("a button takes the fields of a struct", async () => {
    await page.click("text=Reclaim…");
    for (const [label, text] of [["holder", star.ref], ["UID", "#7051"], ["Name", 'Old "Sickle"']]) await page.locator("dialog").getByLabel(new RegExp(`^${label}`)).fill(text);
    await confirm("ticket 1");
    await page.waitForSelector(`.fields tr:has-text('7051'):has-text('Old "Sickle"')`);
    for (let i = 0; i < 2; i++) await must("api/call", { ref: queen.ref, method: "Lend", args: [zoe.ref], why: "setup" }, as("admin"));
  });
  await ticket("a forgotten password", "getful", async () => {
    await page.click("text=Reset password…");
    await confirm("ticket 2");
    assert.equal(await useToken(), fox.id);
    await shoot(page, "support-reset");
    assert.ok(!(await troupe("audit", "-json")).includes(await page.textContent(".outcome code")));
  });
  await ticket("a stolen account", "robin", async () => {
    await page.click("text=Repair logins…");
    await page.fill("dialog [name=email]", "owner@mail.test");
    await page.getByLabel("Remove steam").click();
    await confirm("ticket 3");
    await page.waitForSelector("dd:has-text('owner@mail.test')");
    assert.ok(!(await post("/login", { token: robin.token })).ok);
    assert.ok(!(await post("/account/signin", { name: robin.name, password })).ok);
    assert.notEqual(String((await must("/account/signin", { provider: "steam", ticket: "thief" })).account.id), robin.id);
    assert.equal(await useToken(), robin.id);
  });
  await ticket("a cheater", "SPEED", async () => {
    await choose(page, "Ban");
    await page.fill("dialog [name=reason]", "<i>speed hack</i>");
    await page.selectOption("dialog select", "168");
    await confirm("ticket 4");
    await page.locator(".ban", { hasText: /<i>speed hack<\/i>.*by agent ticket 4/ }).waitFor();
    assert.match(await (await post("/login", { token: cheater.token })).text(), /banned until(?!.*ticket 4)/);
  });
  await step("a second ban warns that it replaces the first", async () => {
    await choose(page, "Ban");
    await page.waitForSelector("dialog :text('replaces the current ban: until')");
    await shoot(page, "support-second-ban");
    await page.keyboard.press("Escape");
    await page.waitForSelector(".who .ban"); // above the game's state
  });
  await ticket("a compensation", "大海", async () => {
    await page.click("text=Compensate…");
    await page.locator("dialog").getByLabel("coins").fill("500");
    await confirm("ticket 5");
    await page.waitForSelector(".entry:has-text('Operator agent'):has-text('ticket 5'):has-text('+500')");
    await page.waitForSelector(".entry:has-text('Job outage-1224')");
    await page.waitForSelector(".fields tr:has-text('Store.Coins'):has-text('670')");
    await page.waitForSelector(".audit li:has-text('ticket 5')");
    await shoot(page, "support-player");
  });
  await ticket("a deletion request", "lark", async () => {
    await choose(page, "Delete");
    await page.locator("dialog .affected", { hasText: lark.name }).waitFor();
    await confirm("ticket 6");
    await page.waitForSelector(".deletion");
    assert.equal((await post("/login", { token: lark.token })).status, 403);
  });
  await step("a repair warns of a pending deletion", async () => {
    await page.click("text=Repair logins…");
    await page.waitForSelector("dialog :text('is being deleted')");
    await shoot(page, "support-repair-deleted");
    await page.click("dialog button:text-is('Cancel')");
  });
  await step("export, and erase now", async () => {
    await choose(page, "Export");
    const [file] = await Promise.all([page.waitForEvent("download"), confirm("ticket 6")]);
    assert.ok(JSON.parse(await readFile(await file.path(), "utf8")).history[lark.ref].length > 0);
    await choose(page, "Erase now");
    await page.getByLabel("To confirm").fill(lark.id.slice(-4));
    await confirm("ticket 6");
    await page.waitForSelector("text=This player has no account");
    await page.waitForFunction(() => !/Lark|Golden Hoe/.test(document.querySelector("main").textContent));
    assert.doesNotMatch(await troupe("audit"), /Lark/);
  });
  await step("the support role cannot do more", async () => {
    await page.goto(`${url}#/actor/${encodeURIComponent(queen.ref)}`);
    await page.click(".library > summary");
    await page.waitForSelector(".outbox:has-text('Reminder Harvest')");
    assert.equal(await page.locator("button.edit, button:text-is('Call…'), .technical[open]").count(), 0);
    for (const [path, body] of [["api/call", { ref: queen.ref, method: "Erase" }], ["jobs/control", { do: "cancel", name: "x" }], ["history/erase", { ref: queen.ref }]]) {
      assert.equal((await post(path, { ...body, why: "test" }, as("agent"))).status, 403, path);
    }
  });
  await step("the audit log by operator and player", async () => {
    await page.click("nav a:text-is('Audit log')");
    await page.fill("[name=user]", "agent");
    await page.fill("main .search input", "speed");
    await page.click(".search [role=option]");
    await page.waitForSelector(".audit li:only-child:has-text('ticket 4')");
    await page.fill("[name=until]", "2020-01-01T00:00");
    await page.waitForSelector("text=No entries.");
  });
  await step("an empty struct takes one row, which opens for an edit", async () => {
    const admin = await open(browser, url, ".search input", { ...desktop, extraHTTPHeaders: as("admin") });
    const empty = { ID: 0, With: { Kind: "", ID: 0 }, Items: [], Until: null, Wait: "0s", Done: false };
    await admin.route("**/api/actor/*", async (route) => {
      const actor = await (await route.fetch()).json();
      actor.documents[0].data = { Offer: empty, Full: { Gold: 0, Items: [0] }, Only: { Gold: 0 } };
      await route.fulfill({ json: actor });
    });
    await admin.goto(`${url}#/actor/${encodeURIComponent(zoe.ref)}`);
    await admin.waitForSelector(".zero");
    assert.deepEqual(await admin.locator(".panel > .fields > tbody > tr > th").allTextContents(), ["Offer", "Full.Gold", "Full.Items", "Only.Gold"]);
    await admin.click(".zero > summary");
    await shoot(admin, "support-empty-struct");
    await admin.getByLabel("Edit Offer.With.ID").click();
    await admin.waitForSelector("dialog .term:has-text('.Offer.With.ID=0')");
    await admin.unrouteAll({ behavior: "wait" });
    await admin.context().close();
  });
  await step("an administrator edits nested values, and is offered only the steps for jobs", async () => {
    const admin = await open(browser, `${url}#/actor/${encodeURIComponent(zoe.ref)}`, ".fields", { ...desktop, extraHTTPHeaders: as("admin") });
    for (const [field, value] of [["Store.Coins", "4321"], ['Store.Seeds["sweet corn"]', "8765"], ["Store.Tools[1].Name", "Scythe"]]) {
      await admin.getByLabel(`Edit ${field}`).click();
      await admin.fill("dialog input", value);
      await confirm(`set ${value}`, admin);
      await admin.waitForSelector(`.fields bdi:text-is('${value}')`);
    }
    await admin.waitForSelector(".entry:has-text('Operator admin'):has-text('set 4321')");
    await shoot(admin, "support-admin");
    await admin.getByLabel("Edit Store.Tools[0].Name").click();
    await admin.fill("dialog input", "Spade");
    await must("api/call", { ref: zoe.ref, method: "GiveTool", args: ["9000", "Golden Hoe"], why: "setup" }, as("admin"));
    for (const uid of ["7010", "7011", "7001"]) await must("api/call", { ref: zoe.ref, method: "RemoveTool", args: [uid], why: "setup" }, as("admin"));
    await admin.getByLabel("Reason (for the audit log)").fill("another hoe is first by now");
    await admin.click("dialog button.main");
    await admin.waitForSelector("dialog .bad:has-text('the list has changed')");
    await shoot(admin, "support-moved-element");
    await admin.click("dialog button:text-is('Cancel')");
    await admin.click("nav a:text-is('Jobs')");
    await admin.waitForSelector("main option:text-is('player.Compensate')", { state: "attached" });
    assert.equal(await admin.getByLabel("Step").inputValue(), "-1");
    assert.deepEqual(await admin.locator("main option").allTextContents(), ["Choose…", "player.Compensate"]);
    await admin.context().close();
  });
  await step("both languages fit both sizes", async () => {
    for (const [size, options] of Object.entries({ desktop, phone })) {
      for (const locale of ["en", "zh"]) {
        const view = await open(browser, url, ".search input", { ...options, locale, extraHTTPHeaders: as("agent") });
        /** @type {(name: string, selector: string) => Promise<void>} */
        const look = async (name, selector) => {
          await view.locator(selector).first().scrollIntoViewIfNeeded();
          assert.ok(await overflow(view) <= 0, `${name} ${size} ${locale}`);
          await shoot(view, `support-${size}-${locale}-${name}`);
        };
        await look("start", ".start");
        await view.fill(".search input", "farmer");
        await look("search", ".search [role=option]");
        await view.click(".search li:has-text('speed')");
        await view.waitForSelector(".entry");
        await look("player", ".ban");
        await look("history", ".audit li");
        await view.click("text=Reclaim…");
        await look("button", "dialog select");
        await view.click("dialog footer button[type=button]");
        await view.click(".actions button:last-child");
        await look("repair", "dialog .check");
        for (const [name, path, selector] of [["audit", "audit", ".audit .player"], ["trail", "page/history/item%2F7000", ".whereabouts .player"], ["accounts", "page/accounts", ".restore"]]) {
          await view.goto(`${url}#/${path}`);
          await look(name, selector);
        }
        assert.deepEqual(view.problems, []);
        await view.context().close();
      }
    }
  });
  await step("the command does the same", async () => {
    assert.match(await troupe("actor", "turnip"), /\(Turnip Queen\)/);
    assert.match(await troupe("actor", queen.ref), /Outbox +reminder Harvest/);
    assert.match(await troupe("call", queen.ref), /coins int64 \(support\)/);
    await assert.rejects(troupe("actor", "farmer"), /matches several players/);
    assert.match(await troupe("history", star.name), /job outage-1224.*ticket 5 +operator agent/s);
    assert.match(await troupe("history", "-item", "7000"), /\(<b>Zoë<\/b>\) holds it now/);
    assert.match(await troupe("account", "find", "zoe"), /farmer1@mail.test/);
    await troupe("block", fox.ref);
    assert.match(await troupe("account", "show", fox.name), /banned.*by +agent \(ticket 9\)/s);
    await troupe("account", "ban", queen.name, "-reason", "spam", "-for", "7d");
    await troupe("account", "delete", queen.id, "-yes");
    for (const verb of ["unban", "undelete"]) {
      assert.equal((await post("/login", { token: queen.token })).status, 403);
      await troupe("account", verb, queen.ref);
    }
    await must("/login", { token: queen.token });
    await troupe("account", "signout", "farmer0@mail.test");
    assert.ok(!(await post("/login", { token: queen.token })).ok);
    for (const words of [["reset"], ["repair", "-password", "-name", "Turnip King"]]) {
      await must("/account/reset", { ticket: (await troupe("account", ...words, queen.id)).trim().split(" ").at(-1), newPassword: password });
    }
    assert.equal(JSON.parse(await troupe("account", "export", queen.id)).account.name, "Turnip King");
    const list = join(dir, "erased.txt");
    await writeFile(list, `${await troupe("account", "erased")}\n${zoe.id}`);
    await assert.rejects(troupe("account", "erase-again", list), { stdout: /Zoë/, stderr: /-yes/ });
    assert.match(await troupe("account", "erase-again", list, "-yes"), /being erased: 1; already gone: 1/);
    assert.match(await troupe("audit", zoe.ref, "-user", "agent"), /erase account/);
  });
  assert.deepEqual(page.problems, []);
}

try {
  await execute("go", ["build", "-ldflags=-s -w", "-o", join(dir, "troupe"), "../cmd/troupe"]);
  await writeFile(join(dir, "tokens"), `agent support ${tokens.agent}\nadmin operate ${tokens.admin}\n`);
  await withServer("../chaos/systemtest", ["./farm", "-http", "127.0.0.1:0", "-admin", "127.0.0.1:0", "-data", join(dir, "data"), "-admin-tokens", join(dir, "tokens")], run);
} finally {
  await rm(dir, { recursive: true, force: true, maxRetries: 5 });
}

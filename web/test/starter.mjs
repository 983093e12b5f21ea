// SPDX-License-Identifier: MIT

// The game that `troupe new` writes, in a real browser.
//
//	node test/starter.mjs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { desktop, launch, mapRemoteHost, open, overflow, phone, remoteHost, shoot, smallPhones, step, timeout } from "./browser.mjs";
import { Game, mailServer, Site } from "./site.mjs";

/** @typedef {import("playwright-core").Page} Page */

const password = "quartz heron lantern", newPassword = "staple of batteries";
const dir = await mkdtemp(join(tmpdir(), "starter-")), program = join(dir, "game");
execFileSync("go", ["build", "-ldflags=-s -w", "-o", program, "."], { cwd: "../cmd/troupe/internal/scaffold/_game", stdio: "inherit" });

const browser = await launch(mapRemoteHost("127.0.0.1")), site = new Site(), host = await site.listen();
const smtp = await mailServer(), mailSettings = { SMTP_ADDR: `127.0.0.1:${smtp.address().port}`, SMTP_FROM: "fish@game.test" };
const dev = new Game(program, ["-data", join(dir, "dev"), "-admin", "127.0.0.1:0"], { TROUPE_DEV: "1" });
const dig = new Game(program, ["-data", join(dir, "dig"), "-url", `${host}/dig`], { ALLOWED_ORIGINS: await dev.url() });
const fish = new Game(program, ["-data", join(dir, "fish"), "-url", `${host}/fish`], mailSettings);
const remoteURL = `${host.replace("127.0.0.1", remoteHost)}/remote`, remote = new Game(program, ["-data", join(dir, "remote"), "-url", remoteURL]);
site.games = { dig, fish, remote };

/** @type {(page: Page, id: string, text: string | number) => Promise<unknown>} */
const shows = (page, id, text) => page.waitForSelector(`#${id}:text-is("${text}")`);

/** Opens the form of an action, and submits it. @type {(page: Page, action: string, fields?: Record<string, string>) => Promise<void>} */
async function submit(page, action, fields = {}) {
  const button = action === "register" ? "#register" : `button[value=${action}]`, closed = page.locator(`details:not([open]):has(${button}) summary`);
  if (await closed.count() > 0) await closed.click();
  for (const [name, value] of Object.entries(fields)) await page.fill(`form:has(${button}) [name=${name}]`, value);
  await page.click(button);
}

/** Submits a form that must ask a guest first. @type {(page: Page, answer: "accept" | "dismiss", action: string, fields: Record<string, string>) => Promise<unknown>} */
const submitAsGuest = (page, answer, action, fields) =>
  Promise.all([page.waitForEvent("dialog").then((dialog) => dialog[answer]()), submit(page, action, fields)]);

/** Performs an operator's action on the page's account. @type {(page: Page, operation: object) => Promise<{ token?: string }>} */
async function operate(page, operation) {
  const id = Number((await page.getByText(/^Player ID: /).textContent()).split(" ").at(-1));
  const response = await fetch(`${await dev.prints(/^Console: +(\S+)\s/m)}accounts/act`, {
    method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ id, why: "test", ...operation }),
  });
  assert.ok(response.ok, await response.clone().text());
  return response.json();
}

/** Checks that the page fits each screen, and keeps screenshots. @type {(page: Page, name: string) => Promise<void>} */
async function look(page, name) {
  for (const [device, viewport] of Object.entries({ ...smallPhones, desktop: desktop.viewport })) {
    await page.setViewportSize(viewport);
    assert.ok(await overflow(page) <= 0, `${name} fits the screen ${device}`);
    await shoot(page, `starter-${name}-${device}`);
  }
}

/** Waits for the account screen's explanation of an ended session, and checks that no balance is shown. @type {(page: Page, text: string) => Promise<void>} */
async function ends(page, text) {
  await page.waitForSelector(`#account [role=alert]:visible:has-text("${text}")`);
  assert.ok(await page.isHidden("#gold"));
}

/** Loads a game of the site, checks the player's gold, and digs once. @type {(page: Page, prefix: string, gold: number) => Promise<void>} */
async function visit(page, prefix, gold) {
  await page.goto(`${host}/${prefix}/`);
  await shows(page, "price", 10);
  assert.equal(await page.textContent("#gold"), String(gold));
  await page.click("#dig");
  await shows(page, "gold", gold + 1);
}

try {
  for (const [device, size] of Object.entries({ desktop, phone })) {
    const name = `<i>${device}</i>`, email = `${device}@mail.test`;
    const page = await open(browser, await dev.url(), "#dig:enabled", size), other = await open(browser, await dev.url(), "#dig:enabled", size);
    /** @type {(to: string, action: string) => Promise<string>} */
    const link = (to, action) => dev.prints(new RegExp(`Mail to ${to}: .* (\\S+#${action}=\\S+)\n`));

    await step(`dig, hire, reload, register and sign in on a ${device}`, async () => {
      await shows(page, "price", 10);
      assert.ok(await page.isDisabled("#hire"), "a new player has no gold");
      for (let i = 0; i < 10; i++) await page.click("#dig");
      await shows(page, "gold", 10);
      await page.click("#hire");
      await shows(page, "price", 15);
      await page.waitForFunction(() => Number(document.querySelector("#gold").textContent) > 0); // from the miner
      const id = await page.getByText(/^Player ID: [1-9]\d*$/).textContent();
      await shoot(page, `starter-${device}`);
      await page.reload();
      await shows(page, "miners", 1);
      await shows(page, "player", id);

      await submit(page, "register", { name, password, email });
      await shows(page, "name", name);
      await page.goto(await link(email, "confirm"));
      await shows(page, "address", email);

      await other.click("#dig");
      await shows(other, "gold", 1);
      await submit(other, "register", { name: "Bob", password: "12345678" });
      await other.waitForSelector("#problem:has-text('password')");
      await submitAsGuest(other, "dismiss", "signin", { name, password });
      await submitAsGuest(other, "accept", "signin", { name, password: "wrong horse" });
      await shows(other, "problem", "wrong name or password");
      await shoot(other, `starter-form-${device}`);
      assert.ok(await overflow(other) <= 0);
      await submitAsGuest(other, "accept", "signin", { name, password });
      await shows(other, "miners", 1);
      await other.click("#signout");
      await other.waitForSelector("#guest");
      await shows(other, "miners", 0);
      assert.ok(await overflow(page) <= 0);
      assert.deepEqual(page.problems, []);
    });

    // One size is enough for the behavior.
    if (size === phone || process.env.SHOTS) await step(`change the name and address, and reset a forgotten password on a ${device}`, async () => {
      await submit(page, "name", { name: `Ann ${device}`, password });
      await shows(page, "name", `Ann ${device}`);
      await submit(page, "email", { email: `new-${email}`, password });
      await other.goto(await link(`new-${email}`, "confirm"));
      await submit(other, "confirm", { password });
      await shows(other, "notice", "Your address is confirmed.");
      await shoot(page, `starter-member-${device}`);

      await submit(other, "forgot", { name: `Ann ${device}` });
      await shows(other, "notice", "If that account has a confirmed address, a link is on its way."); // leaving the page would cancel the request
      await other.goto("about:blank");
      await other.goto(await link(`new-${email}`, "reset"));
      await other.waitForSelector("#guest");
      await shoot(other, `starter-reset-${device}`);
      await shows(other, "gold", 0);
      await submit(other, "reset", { newPassword });
      await shows(other, "miners", 1);
      assert.equal(new URL(other.url()).hash, "");
      await dev.prints(new RegExp(`Mail to new-${email}: Your account has a new password`));

      await page.reload();
      await ends(page, "signed out");
      await shoot(page, `starter-refused-${device}`);
      await page.fill("#form [name=name]", `new-${email}`);
      await page.fill("#form [name=password]", newPassword);
      await page.press("#form [name=password]", "Enter");
      await shows(page, "miners", 1);
      await submit(page, "email", { email: `last-${email}`, password: newPassword });
      await page.waitForSelector(`#address:has-text("last-${email}")`);
      await submit(page, "password", { password: newPassword, newPassword: password });
      await page.waitForSelector("#notice:has-text('password is changed')");
      await shows(page, "miners", 1);
      await page.goto(await link(`last-${email}`, "confirm"));
      await shows(page, "address", `last-${email}`);

      await page.goto(await link(`last-${email}`, "confirm"));
      await page.waitForSelector("#problem:has-text('request a new link')");
      await page.goto(await link(`new-${email}`, "reset"));
      await submit(page, "reset", { newPassword });
      await page.waitForSelector("#problem:has-text('Request a new link')");
      await page.waitForSelector("#forgot input:focus");
      await shoot(page, `starter-used-link-${device}`);
    });
    await Promise.all([page.close(), other.close()]);
  }

  const ann = await open(browser, await dev.url(), "#dig:enabled", desktop);
  await step("a purchase happens once, whatever the clicks, and each dig counts", async () => {
    await ann.click("#dig", { clickCount: 60 });
    await shows(ann, "gold", 60);
    const hasMiners = async (miners) => {
      await ann.waitForSelector("#hire:not([aria-disabled])");
      await ann.evaluate(() => document.querySelector("#dig").onclick()); // its reply follows those of earlier calls
      assert.equal(await ann.textContent("#miners"), String(miners));
    };
    await ann.dblclick("#hire");
    await hasMiners(1);
    await ann.$eval("#hire", (button) => { button.click(); button.click(); });
    await hasMiners(2);
    await ann.focus("#hire");
    await ann.keyboard.down("Enter");
    await hasMiners(3);
    await ann.$eval("#hire", (button) => { button.disabled = false; button.focus(); button.onclick = () => { button.textContent = "repeated"; }; });
    await ann.keyboard.down("Enter");
    await ann.keyboard.up("Enter");
    assert.notEqual(await ann.textContent("#hire"), "repeated");
  });

  await step("a second window ends the session, and the first one takes it back", async () => {
    const second = await ann.context().newPage();
    await second.goto(ann.url());
    await ends(ann, "another window");
    await look(ann, "replaced");
    await ann.click("text=Play here");
    await shows(ann, "miners", 3);
    await second.close();
  });

  await step("a registration survives a lost request and a lost reply", async () => {
    const fields = { name: "Ann", password };
    await ann.route("**/account/*", (route) => route.abort());
    await submit(ann, "register", fields);
    await ann.waitForSelector("#problem:has-text('Check your connection')");
    await look(ann, "offline");
    await ann.route("**/account/register", (route) => route.fetch().then(() => route.abort()));
    await submit(ann, "register", fields);
    await ann.waitForSelector("#register:not([aria-disabled])");
    await ann.unrouteAll({ behavior: "wait" });
    await submit(ann, "register", fields);
    await ann.waitForSelector("#notice:has-text('already registered')");
    await shows(ann, "name", "Ann");
    assert.equal(await ann.textContent("#problem"), "");
  });

  await step("a new browser signs in by the keyboard, without a question, and a wrong name registers nothing", async () => {
    const fresh = await open(browser, await dev.url(), "button[value=signin]", desktop);
    await shows(fresh, "gold", 0);
    await look(fresh, "new");
    await fresh.focus("#dig");
    for (const text of ["Anne", password]) {
      await fresh.keyboard.press("Tab");
      await fresh.keyboard.type(text);
    }
    await fresh.keyboard.press("Enter");
    await shows(fresh, "problem", "wrong name or password");
    await fresh.waitForSelector("button[value=signin]:not([aria-disabled])");
    await fresh.fill("#form [name=name]", "Ann");
    await fresh.keyboard.press("Enter");
    await shows(fresh, "miners", 3);
    await fresh.close();
  });

  await step("a member deletes the account, and cancels that", async () => {
    await ann.click("text=Play here");
    await shows(ann, "miners", 3);
    await ann.click("#deletion summary");
    await look(ann, "deletion");
    await Promise.all([ann.waitForEvent("load"), submit(ann, "delete", { password })]);
    await ends(ann, "will be deleted on");
    await look(ann, "deleted");
    await ann.click("text=Cancel the deletion");
    await shows(ann, "miners", 3);
  });

  await step("a banned player reads the reason, also after a reload", async () => {
    await operate(ann, { do: "ban", reason: "<b>speed hack</b>" });
    await ends(ann, "<b>speed hack</b>");
    await ann.reload();
    await ends(ann, "<b>speed hack</b>");
    await look(ann, "banned");
  });

  await step("the page notices the end of a ban, and offers no cancellation of an erasure", async () => {
    await ann.clock.install();
    await ann.reload();
    await ends(ann, "<b>speed hack</b>");
    await operate(ann, { do: "unban" });
    await ann.clock.fastForward(60_000);
    await ends(ann, "You can play again.");
    await look(ann, "unbanned");
    await ann.click("text=Play here");
    await shows(ann, "miners", 3);
    await ann.waitForSelector("#member");
    await operate(ann, { do: "erase" });
    await ann.waitForSelector("#reason:text-is('This account is being deleted.'), #refused:visible"); // the erasure can be faster
    assert.ok(await ann.isHidden("#undelete"));
    await look(ann, "erased");
    await ann.close();
  });

  await step("an old tab does not act on the account that another tab has switched to", async () => {
    const old = await open(browser, await dev.url(), "#invitation", desktop);
    await submit(old, "register", { name: "Tabby", password });
    await shows(old, "name", "Tabby");
    const second = await old.context().newPage();
    await second.goto(old.url());
    await ends(old, "another window");
    await second.click("#signout");
    await second.waitForSelector("#invitation");
    await second.click("#dig");
    await shows(second, "gold", 1);
    await submit(old, "delete", { password });
    await old.waitForSelector("#problem:has-text('Nothing was changed')");
    await shows(old, "player", await second.textContent("#player"));
    await shows(old, "gold", 1); // a deleted account cannot play
    await look(old, "switched");
    await old.context().close();
  });

  await step("a guest who is reset by the support chooses a name", async () => {
    const guest = await open(browser, await dev.url(), "#invitation", phone);
    await guest.click("#dig");
    await shows(guest, "gold", 1);
    assert.ok(await guest.isHidden("#signout"));
    const { token } = await operate(guest, { do: "reset" });
    const owner = await open(browser, `${await dev.url()}/#reset=${token}`, "#gold:text-is('0')", desktop);
    await submit(owner, "reset", { newPassword });
    await ends(guest, "signed out");
    await owner.fill("#changeName [name=name]:focus", "Found");
    assert.ok(await owner.isHidden("#signout"));
    await look(owner, "nameless");
    await owner.fill("#changeName [name=password]", newPassword);
    await owner.keyboard.press("Enter");
    await owner.waitForSelector("#signout");
    await submit(guest, "signin", { name: "Found", password: newPassword });
    await shows(guest, "gold", 1);
    await Promise.all([guest.close(), owner.close()]);
  });

  await step("a guest on another machine plays, deletes the account, cancels that and registers", async () => {
    const guest = await open(browser, `${remoteURL}/`, "#invitation", { ...phone, viewport: smallPhones.sideways });
    assert.equal(await guest.evaluate(() => isSecureContext), false);
    await guest.tap("#dig");
    await shows(guest, "gold", 1);
    await Promise.all([guest.waitForEvent("load"), submit(guest, "delete")]);
    await guest.tap("text=Cancel the deletion");
    await shows(guest, "gold", 1);
    await submit(guest, "register", { name: "Ann", password });
    await shows(guest, "name", "Ann");
    await guest.close();
  });

  await step("technical errors become texts for players", async () => {
    const page = await open(browser, await dev.url(), "#dig:enabled", desktop);
    const texts = await page.evaluate(async () => {
      const { AccountError, InDoubtError, StatusError } = await import("@troupe/client");
      const { explain } = await import("./action.js"), { describeEnding } = await import("./ending.js");
      const errors = [
        new Error("RAW"), new InDoubtError("RAW"), new AccountError("RAW", "", 502), new StatusError(1, 1_820_003, "leaderboard: RAW"),
        ...[1, 9, 1000, 1001, 1004, 1005].map((code) => new StatusError(code, 0, "RAW")),
      ];
      return [...errors.map(explain), ...["status 403 RAW", "RangeError: RAW"].map((why) => describeEnding(why))];
    });
    assert.doesNotMatch(texts.join("\n"), /RAW/);
    await page.close();
  });

  const page = await open(browser, `${host}/dig/`, "#guest", desktop);
  await step("two servers on one host keep their own guests, also from the legacy key", async () => {
    await visit(page, "dig", 0);
    const token = await page.evaluate(() => {
      const stored = localStorage.getItem(`troupe.account ${location.href}`);
      localStorage.clear();
      localStorage.setItem("troupe.account ", stored);
      return stored;
    });
    await visit(page, "fish", 0);
    await visit(page, "dig", 1);
    await visit(page, "fish", 1);
    assert.ok(dig.received.includes(token));
    assert.ok(!fish.received.includes(token));
  });

  await step("a token follows a redirect only to its own server", async () => {
    const token = await page.evaluate((key) => localStorage.getItem(key), `troupe.account ${host}/dig/`);
    /** @type {() => Promise<number | string>} */
    const login = () => page.evaluate(async (stored) => {
      const { Account } = await import("@troupe/client");
      return Object.assign(new Account({ url: "/old/" }), { token: stored }).login().then((answer) => answer.status, String);
    }, token);
    site.redirects.old = "dig";
    assert.equal(await login(), 200);
    site.redirects.old = "fish";
    assert.match(await login(), /final address/);
    assert.ok(!fish.received.includes(token));
  });

  await step("a guest survives a server with the wrong database", async () => {
    site.games.dig = fish;
    await page.goto(`${host}/dig/`);
    await submit(page, "guest");
    await page.waitForSelector("#dig:enabled");
    site.games.dig = dig;
    await visit(page, "dig", 2);
  });

  await step("a page on another site plays only where its origin is allowed", async () => {
    const foreign = await open(browser, await dev.url(), "#dig:enabled", desktop);
    /** @type {(url: string) => Promise<string>} */
    const firstState = (url) => foreign.evaluate(async (url) => {
      const { Account, Client } = await import("@troupe/client");
      return new Promise((resolve) => new Client({ login: new Account({ url }).login, onState: ({ state }) => resolve(state) }));
    }, url);
    assert.equal(await firstState(`${host}/dig`), "connected");
    assert.equal(await firstState(`${host}/fish`), "disconnected");
    await fish.prints(/origin not allowed.*ALLOWED_ORIGINS/);
    await foreign.close();
  });

  await step("a browser that forbids storage tells the guest", async () => {
    const strict = await open(browser, await dev.url(), "#dig:enabled", phone);
    await strict.addInitScript(() => Object.defineProperty(window, "localStorage", { get() { throw new DOMException("denied", "SecurityError"); } }));
    await strict.reload();
    await strict.waitForSelector("#problem:has-text('cannot save your login')");
    await strict.waitForSelector("#dig:enabled");
    await shoot(strict, "starter-no-storage-phone");
    await strict.setViewportSize(desktop.viewport);
    await shoot(strict, "starter-no-storage");
    await strict.close();
  });

  await step("a production server mails its links, and prints none", async () => {
    await dig.prints(/players cannot confirm an address/);
    await submit(page, "forgot", { name: "Ann" });
    await page.waitForSelector("#problem:has-text('cannot send mail')");
    await submit(page, "register", { name: "Ann", password, email: "ann@mail.test" });
    await dig.prints(/not sent.*SMTP_ADDR/);
    await page.waitForSelector("#address:has-text('cannot send mail')");
    await submit(page, "email", { password, email: "ann@mail.test" });
    await page.waitForSelector("#problem:has-text('cannot send mail')");

    await visit(page, "fish", 2);
    const delivery = once(smtp, "mail", { signal: AbortSignal.timeout(timeout) });
    await submit(page, "register", { name: "Ann", password, email: "ann@mail.test" });
    const [mail] = await delivery;
    assert.match(mail, /^RCPT TO:<ann@mail.test>/m);
    await page.goto(mail.match(/^http\S+/m)[0]);
    await shows(page, "address", "ann@mail.test");
    assert.doesNotMatch(dig.output + fish.output, /#confirm/);
  });
} finally {
  await browser.close();
  site.server.close();
  smtp.close();
  await Promise.all([dev, dig, fish, remote].map((game) => game.stop()));
  await rm(dir, { recursive: true, force: true });
}

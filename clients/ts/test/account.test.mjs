// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { test } from "node:test";
import { Account } from "../dist/index.js";

const LEGACY = "troupe.account ";

/** Site is one origin in a browser, with a server under each path prefix. */
class Site {
  /** @type {Map<string, string>} */
  items = new Map();
  storage = { getItem: (key) => this.items.get(key) ?? null, setItem: (key, value) => this.items.set(key, value) };
  /** @type {Record<string, string[]>} the valid tokens of each server */
  databases = { dig: [], fish: [] };
  /** @type {Record<string, string>} all request bodies of each server */
  received = { dig: "", fish: "" };
  /** @type {(() => Response) | undefined} replaces every response */
  override;
  guests = 0;

  /** @type {typeof fetch} */
  fetch = async (address, { body }) => {
    const [, game, ...path] = new URL(address, document.baseURI).pathname.split("/"), { token, player } = JSON.parse(body);
    const valid = this.databases[game], action = path.at(-1);
    this.received[game] += body;
    if (this.override) return this.override();
    if (action === "known") return Response.json({ known: valid.some((t) => t.startsWith(`${player}.`)) });
    if (action === "guest") {
      this.guests++;
      valid.push(`${this.guests}.SECRET`);
      return Response.json({ token: valid.at(-1) });
    }
    return valid.includes(token) ? Response.json({ plays: token }) : Response.json({ code: "token" }, { status: 403 });
  };

  /** @type {(path: string, url?: string) => Account} */
  open = (path, url) => {
    globalThis.document = { baseURI: `https://studio.example${path}` };
    return new Account({ url, storage: this.storage, fetch: this.fetch });
  };
}

/** @type {(account: Account) => Promise<string | undefined>} the token that a login was accepted with */
const plays = async (account) => (await (await account.login()).json()).plays;

/** @returns {Site} with a guest of /dig/ under the legacy key */
function legacySite() {
  const site = new Site();
  site.items.set(LEGACY, "77.OLD");
  site.databases.dig.push("77.OLD");
  return site;
}

test("each server has one token, however its address is written", async () => {
  const site = new Site(), account = site.open("/dig/"), dig = await plays(account);
  assert.equal(await plays(site.open("/fish/")), "2.SECRET");
  assert.equal(await plays(account), dig, "after the page's address has changed");
  for (const [path, url] of [["/dig/index.html?a#b"], ["/fish/", "../dig"], ["/", "/dig/"], ["/", "HTTPS://Studio.example:443/dig"]]) {
    assert.equal(await plays(site.open(path, url)), dig, `${path} ${url}`);
  }
  assert.ok(!site.received.fish.includes(dig));
});

test("a legacy token stays with its server", async () => {
  const site = legacySite();
  assert.equal(await plays(site.open("/fish/")), "1.SECRET");
  const account = site.open("/dig/");
  assert.equal(account.token, "77.OLD");
  assert.equal(await plays(account), "77.OLD");
  assert.ok(!site.received.fish.includes("OLD"));
  assert.equal(site.items.get(LEGACY), "77.OLD", "for a rollback");
  account.token = "";
  assert.equal(await plays(site.open("/dig/")), "2.SECRET", "a discarded token does not return");
});

test("a legacy token stays secret and in use if the server does not say whether it knows the account", async () => {
  for (const [status, body] of [[404, { code: "invalid" }], [200, {}]]) {
    const site = legacySite(), account = site.open("/dig/");
    site.override = () => Response.json(body, { status });
    await assert.rejects(account.login());
    assert.ok(!site.received.dig.includes("OLD"));
    assert.equal(account.token, "77.OLD");
  }
});

test("a guest returns when the right database is back", async () => {
  const reactions = [() => {}, (account) => account.do("guest"), (account) => { account.token = ""; }];
  for (const migrated of [true, false]) {
    for (const react of reactions) {
      const site = legacySite(), right = site.databases.dig;
      if (migrated) await plays(site.open("/dig/"));
      for (let restart = 0; restart < 3; restart++) {
        site.databases.dig = [];
        const account = site.open("/dig/");
        await plays(account);
        await react(account);
      }
      site.databases.dig = right;
      assert.equal(await plays(site.open("/dig/")), "77.OLD", `migrated: ${migrated}, ${react}`);
    }
  }
});

test("a full storage keeps the refused token", async () => {
  const site = new Site(), account = site.open("/dig/"), first = await plays(account);
  site.databases.dig = [];
  site.storage.setItem = (key, value) => {
    if (!site.items.has(key)) throw new Error("quota exceeded");
    site.items.set(key, value);
  };
  await plays(account);
  await account.do("guest");
  assert.equal(await plays(account), "2.SECRET");
  assert.equal(site.open("/dig/").token, first);
});

test("no response takes a guest's token", async () => {
  for (const status of [200, 400, 401, 403, 404, 429, 500]) {
    for (const body of ["", "<html>", "null", '{"code":"token"}', '{"token":""}', '{"token":null}', '{"token":5}', '{"token":"9.OTHER"}']) {
      const site = legacySite(), account = site.open("/dig/");
      site.override = () => new Response(body, { status });
      await Promise.allSettled([account.login(), account.do("info"), account.export()]);
      if (!body.includes("OTHER")) await Promise.allSettled([account.do("register"), account.do("signin")]);
      site.override = undefined;
      assert.equal(await plays(site.open("/dig/")), "77.OLD", `${status} ${body}`);
    }
  }
});

test("two new tabs play the same guest", async () => {
  const site = new Site();
  assert.deepEqual(await Promise.all([plays(site.open("/dig/")), plays(site.open("/dig/"))]), ["1.SECRET", "1.SECRET"]);
});

test("an error has the retry delay", async () => {
  const site = new Site(), account = site.open("/dig/");
  site.override = () => new Response("slow down", { status: 429, headers: { "Retry-After": "7" } });
  await assert.rejects(account.login(), { name: "AccountError", retryAfter: 7000 });
  site.override = () => Response.json({ code: "busy", retryAfter: 2 }, { status: 503 });
  await assert.rejects(account.do("signin"), { code: "busy", retryAfter: 2000 });
});

test("a redirect passes the token only to the same server", async () => {
  for (const [from, to, known, follows] of [
    ["http://game.example/dig", "https://game.example/dig", false, true],
    ["http://game.example:8080", "https://game.example:8443", false, true],
    ["https://game.example/dig", "https://game.example/v2", true, true],
    ["http://game.example/dig", "https://game.example/fish", false, false],
    ["https://game.example/dig", "https://game.example:8443/dig", false, false],
    ["https://game.example/dig", "http://game.example/dig", true, false],
    ["http://game.example/dig", "https://other.example/dig", true, false],
  ]) {
    let received = "";
    /** @type {typeof fetch} */
    const redirecting = async (address, { body, redirect }) => {
      if (address.startsWith(from) && redirect === "manual") return { type: "opaqueredirect", status: 0 };
      received += body;
      return Object.defineProperty(Response.json({ known, plays: address }), "url", { value: address.replace(from, to) });
    };
    const account = new Account({ url: from, storage: new Site().storage, fetch: redirecting });
    account.token = "1.SECRET";
    if (follows) assert.equal(await plays(account), `${to}/login`);
    else await assert.rejects(account.login(), /final address/);
    assert.equal(received.includes("SECRET"), follows, to);
  }
});

test("a character above 2^53 is selected exactly, or not at all", async () => {
  const site = new Site(), account = site.open("/dig/"), name = '{"player":1}', ids = ["9007199254740993", "-9223372036854775807", "7"];
  account.token = "77.SECRET";
  site.override = () => new Response(`{"account":{"name":${JSON.stringify(name)},"characters":[${ids.map((id) => `{"player":${id}}`)}]}}`);
  const info = await account.do("info");
  assert.equal(info.name, name);
  for (const [i, id] of ids.entries()) {
    account.options.player = info.characters[i].exactPlayer;
    await account.login();
    assert.ok(site.received.dig.includes(`"player":${id},`), id);
  }
  for (const player of [info.characters[0].player, info.characters[1].player, NaN, "", "1e3"]) {
    account.options.player = player;
    await assert.rejects(account.login(), { name: "RefusedError", message: /exactPlayer/ });
  }
});

/** @type {(storage: Site["storage"]) => import("../dist/index.js").AsyncTokenStorage} like React Native's AsyncStorage */
const asynchronous = (storage) => ({
  getItem: (key) => new Promise(setImmediate).then(() => storage.getItem(key)),
  setItem: (key, value) => new Promise(setImmediate).then(() => storage.setItem(key, value)),
});

for (const [kind, wrap] of Object.entries({ synchronous: (storage) => storage, asynchronous })) {
  test(`${kind} storage: a token that is not stored is reported once, and stored later`, async () => {
    for (const broken of [() => { throw new Error("quota exceeded"); }, () => {}]) {
      const site = new Site(), working = site.storage.setItem, storage = { ...site.storage, setItem: broken }, errors = [];
      site.storage = wrap(storage);
      const account = site.open("/dig/");
      account.options.onStorageError = (err) => errors.push(err.message);
      assert.deepEqual([await plays(account), await plays(account)], ["1.SECRET", "1.SECRET"]);
      assert.match(errors.join("\n"), /^troupe: cannot store .*(quota exceeded|discarded it)$/);
      storage.setItem = working;
      await plays(account);
      assert.equal(await plays(site.open("/dig/")), "1.SECRET");
    }
  });

  test(`${kind} storage: no guest replaces a token that is unreadable or refused`, async () => {
    const site = legacySite(), storage = site.storage, right = site.databases.dig;
    site.storage = wrap({ ...storage, getItem: () => { throw new Error("locked"); } });
    await assert.rejects(site.open("/dig/").login(), /cannot read the device token: locked/);
    site.storage = wrap(storage);
    site.databases.dig = [];
    assert.equal(await plays(site.open("/dig/")), "1.SECRET");
    site.databases.dig = right;
    assert.equal(await plays(site.open("/dig/")), "77.OLD");
  });
}

test("a guest without storage causes a warning", async (t) => {
  const warn = t.mock.method(console, "warn", () => {});
  assert.equal(await plays(Object.assign(new Site(), { storage: undefined }).open("/dig/")), "1.SECRET");
  assert.match(warn.mock.calls[0].arguments[0], /set AccountOptions.storage/);
});

test("a storage that keeps the old token instead of a new one is reported", async () => {
  const site = new Site(), account = site.open("/dig/"), errors = [];
  account.options.onStorageError = (err) => errors.push(err.message);
  await plays(account);
  site.storage.setItem = () => {};
  await account.do("guest");
  assert.match(errors.join(), /discarded it/);
  assert.equal(await plays(account), "2.SECRET");
});

test("a failed write is repeated over the old token, but not over another tab's", async () => {
  for (const otherTab of [false, true]) {
    const site = new Site(), working = site.storage.setItem, account = site.open("/dig/");
    account.options.onStorageError = () => {};
    await plays(account);
    site.storage.setItem = () => { throw new Error("quota exceeded"); };
    await account.do("guest");
    site.storage.setItem = working;
    if (otherTab) await site.open("/dig/").do("guest");
    await plays(account);
    assert.equal(await plays(site.open("/dig/")), otherTab ? "3.SECRET" : "2.SECRET");
  }
});

test("two accounts that start together on an asynchronous storage play the stored guest", async () => {
  for (let lead = 0; lead < 8; lead++) {
    const site = new Site();
    site.storage = asynchronous(site.storage);
    const first = plays(site.open("/dig/"));
    for (let turn = 0; turn < lead; turn++) await new Promise(setImmediate);
    const played = await Promise.all([first, plays(site.open("/dig/"))]), stored = await plays(site.open("/dig/"));
    assert.deepEqual(played, [stored, stored], `a lead of ${lead} turns`);
  }
});

test("a storage that returns \"\" for a missing key, as in mini games, keeps a legacy guest until a sign-out", async () => {
  const site = legacySite();
  site.storage.getItem = (key) => site.items.get(key) ?? "";
  assert.equal(await plays(site.open("/dig/")), "77.OLD");
  site.open("/dig/").token = "";
  assert.equal(await plays(site.open("/dig/")), "1.SECRET");
});

test("a stalled storage times out, and the next login works", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  for (const method of ["getItem", "setItem"]) {
    const site = new Site(), working = site.storage[method], account = site.open("/dig/"), errors = [];
    account.options.onStorageError = (err) => errors.push(err.message);
    const stalled = new Promise((resolve) => { site.storage[method] = () => new Promise(() => resolve()); });
    const login = account.login().catch(account.options.onStorageError);
    await stalled;
    site.storage[method] = working;
    t.mock.timers.tick(5_000);
    await login;
    assert.match(errors.join(), /the device token.*no answer in time/);
    assert.deepEqual([await plays(account), await plays(site.open("/dig/"))], ["1.SECRET", "1.SECRET"]);
  }
});

test("loadToken reads an asynchronous storage without a request", async () => {
  const site = new Site();
  site.storage = asynchronous(site.storage);
  await plays(site.open("/dig/"));
  site.override = () => assert.fail("a request");
  assert.equal(await site.open("/dig/").loadToken(), "1.SECRET");
});

test("a pinned tab does not act on the account that another tab has switched to", async () => {
  const site = new Site(), tab = site.open("/dig/"), other = site.open("/dig/");
  await tab.login();
  tab.pin();
  await tab.do("guest");
  await tab.do("info"); // the pin follows the tab's own switch
  const queued = tab.do("delete");
  other.token = "77.OTHER";
  await assert.rejects(queued, { code: "switched" });
  await assert.rejects(tab.export(), { code: "switched" });
  assert.doesNotMatch(site.received.dig, /OTHER/);
  other.token = "";
  await assert.rejects(tab.do("register"), { code: "switched" });
});

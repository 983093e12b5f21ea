// SPDX-License-Identifier: MIT

// The console in a real browser: at a desk and on a phone, in both languages, with the keyboard.
//
//	node test/console.mjs [url]
//
// Without a url it starts console/examples/demo.

import assert from "node:assert/strict";
import { choose, desktop, open, overflow, phone as phoneSize, shoot, step, withServer } from "./browser.mjs";
import { look } from "./sizes.mjs";

async function run(url, browser) {
  const desk = await open(browser, url, ".findings h1", { ...desktop, colorScheme: "dark" });
  await step("the worst finding is the headline", async () => {
    await desk.waitForFunction(() => document.querySelector(".findings h1")?.textContent?.includes("zone/7 is stuck"));
    await desk.waitForFunction(() => /Messages to zone\/12 wait/.test(document.querySelector(".findings").textContent));
    await shoot(desk, "console-cluster");
  });
  await step("the voters are shown, and old values are not shown as current", async () => {
    for (const [size, locale, margin, stale] of [[desktop, "en", /can lose 1 voter/, "No current data."], [phoneSize, "zh-CN", /还可以失去 1 个/, "没有最新数据。"]]) {
      const page = await open(browser, url, ".voters", { ...size, locale });
      await page.locator(".voters", { hasText: margin }).waitFor();
      await page.route("**/api/cluster*", (route) => route.abort());
      await page.waitForSelector(`.findings h1:text-is('${stale}')`);
      assert.equal(await page.locator(".voters, .findings li").count(), 0);
      await shoot(page, `console-stale-${locale}`);
      await page.unroute("**/api/cluster*");
      await page.waitForSelector(".voters");
      await page.close();
    }
  });
  await step("an operator acknowledges a logged error", async () => {
    const finding = ".findings li:has-text('the price list is out of date')";
    assert.match(await desk.textContent(finding), /<b>timeout<\/b>.*upload the price list again/);
    await shoot(desk, "console-error");
    const page = await open(browser, url, finding, phoneSize);
    assert.ok(await overflow(page) <= 0);
    await shoot(page, "console-error-phone");
    await page.click(`${finding} button`);
    await shoot(page, "console-acknowledge-phone");
    await page.click("dialog .main");
    await desk.waitForSelector(finding, { state: "detached" });
    await page.close();
  });
  await step("/ jumps to an actor, with keys only", async () => {
    await desk.keyboard.press("/");
    await desk.keyboard.type("player/42");
    await desk.waitForSelector(".search li:has-text('player/42')");
    await shoot(desk, "console-search");
    await desk.keyboard.press("Enter");
    await desk.waitForSelector(".fields");
    assert.match(await desk.textContent(".fields"), /<script>/, "text of players is text");
    assert.doesNotMatch(await desk.content(), /marked text/);
    await desk.locator(".actor", { hasText: /Active on.*mailbox latency/ }).waitFor();
    await desk.click(".technical > summary");
    await shoot(desk, "console-actor");
  });
  await step("a list of 1,000 items is a searchable table", async () => {
    for (const [page, name] of [[desk, "console-items"], [await open(browser, url + "#/actor/player%2F42", ".fields", phoneSize), "console-items-phone"]]) {
      await page.click(".fields summary:text-is('1000 entries')");
      await page.waitForSelector(".entries small:text-is('1000 / 1000')");
      await page.fill(".entries input", " SWORD ７３４００３２９９");
      await page.waitForSelector(".entries small:text-is('10 / 1000')");
      assert.equal(await page.textContent(".entries tbody tr:last-child"), "9997340032999<i>Sword</i> 999");
      assert.ok(await overflow(page) <= 0);
      await page.locator(".entries").scrollIntoViewIfNeeded();
      await shoot(page, name);
      await (page === desk ? page.click(".fields summary") : page.close());
    }
  });
  await step("call a handler, with its mistakes", async () => {
    const gold = async () => Number((await desk.textContent(".fields tr:nth-child(2) td")).trim());
    const before = await gold();
    await desk.click(".buttons button:text-is('Call…')");
    await desk.selectOption(".call select", "Grant");
    const call = async (text) => {
      await desk.fill(".call input", text);
      await desk.click(".call form .main");
      await desk.click("dialog .main");
    };
    await call("a lot");
    await desk.waitForFunction(() => document.querySelector("dialog .bad")?.textContent?.includes("want int64"));
    await shoot(desk, "console-call");
    await desk.keyboard.press("Escape");
    await call("1000");
    await desk.waitForFunction((least) => Number(document.querySelector(".fields tr:nth-child(2) td").textContent) >= least, before + 1000);
  });
  await step("the actor's messages while the page is open", async () => {
    await desk.waitForFunction(() => document.querySelector(".messages")?.textContent?.includes("Grant(1000)"));
    await shoot(desk, "console-messages");
  });
  await step("an edit shows its error and the equivalent command", async () => {
    await desk.click(".fields tr:nth-child(3) button");
    await desk.fill("dialog input", "a lot");
    assert.match(await desk.textContent("dialog .term"), /troupe edit player\/42 'doc.XP=a lot'/);
    await desk.click("dialog .main");
    await desk.waitForFunction(() => document.querySelector("dialog .bad")?.textContent?.includes("want int64"));
    await desk.keyboard.press("Escape");
  });
  await step("a refused edit shows the present value, and an edit of nothing is no success", async () => {
    const grant = (gold) => desk.request.post(`${url}api/call`, { data: { ref: "player/2000", method: "Grant", args: [gold] } });
    await grant("0");
    const page = await open(browser, `${url}#/actor/player/2000`, ".fields", desktop);
    await page.getByLabel("Edit Gold").click();
    await page.fill("dialog input", "5");
    await grant("12");
    await page.click("dialog .main");
    await page.waitForSelector("dialog label:has-text('500 →')");
    await look(page, "console-stale-edit");
    await page.fill("dialog input", "500");
    await page.click("dialog .main");
    await page.waitForSelector("dialog .bad:has-text('Nothing was changed')");
    await page.close();
  });
  await step("an action runs once, whatever the clicks, and is confirmed", async () => {
    const page = await open(browser, `${url}#/actor/zone%2F4`, ".technical", desktop), requests = [];
    const held = Promise.withResolvers();
    await page.route("**/api/act", async (route) => {
      requests.push(route.request().postDataJSON());
      await held.promise;
      await route.continue();
    });
    await choose(page, "Move");
    await page.locator("dialog .main").evaluate((button) => { button.click(); button.click(); });
    await page.keyboard.press("Escape");
    assert.ok(await page.isVisible("dialog"), "the dialog waits for the outcome");
    held.resolve();
    await page.waitForSelector("dialog", { state: "detached" });
    assert.equal(requests.length, 1);
    await page.waitForSelector(`.confirmation:text-is("Moved to ${requests[0].node}: zone/4")`);
    await page.route("**/api/act", (route) => route.abort());
    await choose(page, "Restart");
    await page.click("dialog .main");
    await page.waitForSelector("dialog .bad:has-text('The outcome is unknown')");
    await page.close();
  });
  await step("a mistyped address shows an error", async () => {
    for (const path of ["actor/100%", "page/100%"]) {
      const page = await open(browser, `${url}#/${path}`, "main .trouble:has-text('100%')", desktop);
      await page.close();
    }
  });
  await step("a list without the data of a node is unknown, not empty", async () => {
    const page = await open(browser, url, ".findings h1", desktop), silent = [{ node: "n3", why: "timeout" }];
    for (const [screen, json] of Object.entries({ calls: { failed: [] }, faults: { faults: [] }, documents: { nodes: [], actors: [] } })) {
      await page.route(`**/api/${screen}`, (route) => route.fulfill({ json: { ...json, silent } }));
      await page.goto(`${url}#/${screen}`);
      await page.waitForSelector(`.panel:has(h2:has-text("${screen}")) .empty:has-text("Unknown")`);
    }
    await page.close();
  });
  await step("a stuck actor shows its stack trace", async () => {
    const stuck = await open(browser, url + "#/actor/zone%2F7", ".who .trouble", desktop);
    let traces = 0;
    stuck.on("request", (request) => { traces += Number(request.url().includes("api/stack")); });
    await stuck.dblclick(".buttons button:text-is('Stack trace')");
    await stuck.waitForSelector("pre.stack");
    assert.equal(traces, 1);
    await stuck.waitForSelector(".who:has-text('does not respond')");
    await shoot(stuck, "console-stuck");
    // Requests for the messages of a stuck actor time out.
    assert.deepEqual(stuck.problems.filter((p) => !/status of 504/.test(p)), []);
    await stuck.close();
  });
  await step("faults with their stacks", async () => {
    await desk.goto(url + "#/faults");
    await desk.waitForFunction(() => document.querySelector(".faults")?.textContent?.includes("index out of range"));
    await desk.click(".faults summary");
    await shoot(desk, "console-faults");
    const fault = (node, actor) => ({ at: "2026-01-01T00:00:00Z", level: "WARN", text: "slow", about: { actor }, node, times: 2 });
    await desk.route("**/api/faults", (route) => route.fulfill({ json: { silent: [], faults: [fault("n1", "zone/1"), fault("n2", "zone/2")] } }));
    await desk.waitForSelector(".faults li:only-child:has-text('4 times'):has-text('zone/2')");
    await desk.unroute("**/api/faults");
    for (const [screen, text] of [["kinds", "time/msg"], ["calls", "player/77 Buy"]]) {
      await desk.goto(url + "#/" + screen);
      await desk.waitForSelector(`table:has-text('${text}')`);
      await shoot(desk, `console-${screen}`);
    }
  });
  const phone = await open(browser, url, ".findings h1", { ...phoneSize, colorScheme: "light", locale: "zh-CN" });
  await step("on a phone, in Chinese", async () => {
    await phone.waitForFunction(() => document.querySelector(".findings h1")?.textContent?.includes("卡住了"));
    assert.ok(await overflow(phone) <= 0, "nothing sticks out");
    await shoot(phone, "console-phone");
    await phone.goto(url + "#/actor/player%2F42");
    await phone.waitForSelector(".fields");
    assert.ok(await overflow(phone) <= 0);
    await shoot(phone, "console-phone-actor");
  });
  await step("the home page charts the players of all nodes", async () => {
    await desk.goto(url + "#/");
    await desk.waitForSelector(".chart:has-text('Players online') .legend:has-text('all nodes 1')");
    await shoot(desk, "console-charts");
  });
  await step("without the response of a node, the players have a lower bound, and its vote is not shown as certain", async () => {
    const page = await open(browser, url, ".findings h1", desktop);
    await page.route("**/api/cluster*", async (route) => {
      const cluster = await (await route.fetch()).json();
      cluster.silent = [{ node: cluster.nodes.shift().name, why: "timeout" }];
      for (const node of cluster.nodes) node.history = [0, 15, 30].map((at) => ({ at, players: 10 + at, nodes: 3, rate: 0, cpu: 0, wait: 0, heap: 0 }));
      await route.fulfill({ json: cluster });
    });
    await page.reload();
    await page.waitForSelector(".chart:has-text('Players online') .legend:has-text('all nodes unknown'):has-text('at least 80')");
    await page.waitForSelector(".voters li.bad:has-text('not responding')");
    await look(page, "console-lower-bound");
    await page.unrouteAll({ behavior: "wait" });
    await page.close();
  });
  await step("the menu of a phone shows all screens at once", async () => {
    await phone.click("nav > button");
    for (const link of await phone.locator("nav a").all()) {
      const { x, y, width, height } = await link.boundingBox();
      assert.ok(x >= 0 && y >= 0 && x + width <= phoneSize.viewport.width && y + height <= phoneSize.viewport.height);
    }
    await shoot(phone, "console-phone-menu");
    await phone.click("nav section[aria-label=服务器] a:text-is('故障')");
    await phone.waitForSelector(".faults");
    assert.ok(await phone.locator("nav a").first().isHidden());
  });
  await step("the longer English labels fit a phone", async () => {
    await phone.click("header button:text-is('English')");
    for (const [screen, label] of [["", "uptime"], ["kinds", "time/msg"], ["calls", "last seen"], ["faults", "stack trace"], ["actor/player%2F42", "mailbox latency"]]) {
      await phone.goto(url + "#/" + screen);
      await phone.waitForFunction((text) => document.querySelector("main").textContent.includes(text), label);
      assert.ok(await overflow(phone) <= 0, label);
      await shoot(phone, "console-phone-en-" + (screen.split("/")[0] || "cluster"));
    }
  });
  await step("the table of nodes fits a phone without scrolling", async () => {
    await phone.goto(url + "#/");
    await phone.waitForSelector(".nodes button.danger");
    assert.equal(await phone.locator(".nodes .scroll").evaluate((box) => box.scrollWidth - box.clientWidth), 0);
    await phone.locator(".nodes").scrollIntoViewIfNeeded();
    await shoot(phone, "console-phone-nodes");
  });
  for (const page of [desk, phone]) {
    assert.notEqual(await page.title(), "harmed");
    // A refused call is an error in the browser's log, too.
    assert.deepEqual(page.problems.filter((p) => !/status of 4\d\d/.test(p)), []);
  }
}

await withServer("../console", ["./examples/demo", "-http", "127.0.0.1:0"], run);

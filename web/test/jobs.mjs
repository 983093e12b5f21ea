// SPDX-License-Identifier: MIT

// The jobs page in a real browser, and the troupe job commands, on the three nodes of examples/mmo.
//
//	node test/jobs.mjs [url]

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { desktop, open, overflow, phone, shoot, step, withServer } from "./browser.mjs";

const players = 120;

async function run(url, browser) {
  const admin = new URL("/admin/", url).href;
  const page = await open(browser, `${admin}#/page/jobs`, "text=No job is open.", desktop);
  const call = async (id, method, ...args) => {
    const response = await page.request.post(`${admin}api/call`, { data: { ref: `player/${id}`, method, args } });
    assert.ok(response.ok(), await response.text());
    return (await response.json()).result;
  };
  const gold = async (id) => Number((await call(id, "Sheet")).Gold);
  const troupe = async (...args) => (await promisify(execFile)("go", ["run", "../cmd/troupe", "job", ...args, "-to", admin])).stdout;
  const job = (name) => page.getByRole("article", { name });
  const confirm = async (button) => {
    await page.locator("dialog").getByRole("button", { name: button, exact: true }).click();
    await page.locator("dialog").waitFor({ state: "detached" });
  };
  const start = async (name) => {
    await page.getByLabel("Name of the job").fill(name);
    await page.click("text=Start…");
    await confirm("Start");
  };
  const trial = async (amount) => {
    await page.getByLabel("gold").fill(amount);
    await page.click("button:text-is('Try')");
  };

  let next = 0;
  await Promise.all(Array.from({ length: 32 }, async () => { while (next < players) await call(++next, "Born", `<b>${next}`); }));
  const before = await gold(1);

  await step("a trial shows the count and the changes, and changes nothing", async () => {
    await page.getByLabel("Step").selectOption("player.Compensate");
    await page.getByLabel("Value").fill("many");
    await trial("500");
    await page.waitForSelector("[role=alert]:has-text('XP')");
    page.problems.length = 0; // the browser logs the refusal
    await page.getByLabel("Actors").selectOption("all");
    await trial("500");
    await page.waitForSelector("text=Actors that the job would visit: 120");
    await page.waitForSelector(`text=player.Gold ${before} → ${before + 500}`);
    assert.equal(await gold(1), before);
    await shoot(page, "jobs-trial");
  });
  await step("a changed input needs a new trial", async () => {
    await page.getByLabel("gold").fill("5000");
    await page.getByLabel("Name of the job").waitFor({ state: "detached" });
  });
  await step("an operator compensates all players, once", async () => {
    for (const text of ["Ended jobs", "It was not started again."]) {
      await trial("500");
      await start("outage-1224");
      await page.waitForSelector(`text=${text}`);
      await job("outage-1224").getByText("done", { exact: true }).waitFor();
    }
    await job("outage-1224").getByText("Done 120").waitFor();
    assert.deepEqual([await gold(1), await gold(players)], [before + 500, before + 500]);
  });
  await step("a pasted list with an unknown player stays open until a retry", async () => {
    await page.getByLabel("Actors").selectOption("list");
    await page.locator("textarea").fill("Player ID\n1\n\n1\n9001\n");
    await trial("7");
    await page.waitForSelector("text=Listed, but not stored: 1 (player/9001)");
    await start("ticket-5512");
    await job("ticket-5512").getByText("incomplete").waitFor();
    await job("ticket-5512").locator("summary").click();
    await page.waitForSelector("td:text-is('the actor has no stored document')");
    await call(9001, "Born", "Late");
    await job("ticket-5512").getByRole("button", { name: "Retry failed actors" }).click();
    await confirm("Retry failed actors");
    await job("ticket-5512").getByText("done", { exact: true }).waitFor();
    assert.deepEqual([await gold(1), await gold(9001)], [before + 507, before + 7]);
  });
  await step("a file that a spreadsheet has damaged is refused with its line", async () => {
    await page.setInputFiles("input[type=file]", { name: "ids.csv", mimeType: "text/csv", buffer: Buffer.from("id\r\n1\r\n7.34003E+18\r\n") });
    await trial("7");
    await page.waitForSelector("[role=alert]:has-text('line 3')");
    page.problems.length = 0;
  });
  await step("a failing job pauses, and the console reports it", async () => {
    await assert.rejects(troupe("start", "typo", "player", "Compensate", "5000000", "-where", "XP>=0", "-f"), /job typo is paused/);
    await job("typo").getByText("The step failed 10 times in a row.").waitFor();
    await job("typo").locator("summary").click();
    await page.waitForSelector("a:text-is('player/10')");
    await shoot(page, "jobs-paused");
    const findings = await open(browser, admin, "text=Job typo is paused.", desktop);
    await findings.context().close();
  });
  await step("the page fits a phone, in Chinese", async () => {
    const small = await open(browser, `${admin}jobs/`, "text=步骤连续失败 10 次", { ...phone, locale: "zh-CN" });
    await small.getByLabel("步骤").selectOption("player.Compensate");
    await small.getByLabel("gold").fill("500");
    await small.getByLabel("值", { exact: true }).fill("0");
    await small.click("button:text-is('试运行')");
    await small.waitForSelector("text=任务将访问的 actor： 121");
    assert.ok(await overflow(small) <= 0, "the page scrolls sideways");
    assert.deepEqual(small.problems, []);
    if (process.env.SHOTS) await small.screenshot({ path: `${process.env.SHOTS}/jobs-phone.png`, fullPage: true });
    await small.context().close();
  });
  await step("a job is resumed and canceled", async () => {
    const pause = await page.request.post(`${admin}jobs/control`, { data: { do: "pause", name: "typo" } });
    assert.match((await pause.json()).unchanged, /already paused/);
    await job("typo").getByRole("button", { name: "Resume" }).click();
    await confirm("Resume");
    await job("typo").getByText("Failed 20").waitFor();
    await job("typo").getByRole("button", { name: "Cancel the job" }).click();
    await confirm("Cancel the job");
    await job("typo").getByText("canceled").waitFor();
    assert.match(await troupe("list"), /typo +canceled +0 +0 +20 +121 .* player.Compensate\(gold=5000000\) where XP>=0\n/);
  });
  assert.deepEqual(page.problems, []);
}

await withServer("../examples/mmo", ["-tags", "hotfix", ".", "-bots", "0", "-http", "127.0.0.1:0", "-headless"], run);

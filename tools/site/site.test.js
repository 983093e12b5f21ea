// SPDX-License-Identifier: MIT

// Builds a small manual with the site's configuration, and reads it in Chromium.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { chromium } from "playwright-core";
import { preview } from "vite";

const base = "/troupe/";
const manual = {
  "README.md": "# Home\n[step](docs/guides/guide.md#1-a-nodes-ormdoc) [中文](README.zh-CN.md#安装) [index](docs/README.md) [source](main.go) `{{.Name}}`\n",
  "README.zh-CN.md": "# 首页\n## 安装\n崩溃不会丢失排行榜和金币。\n",
  "CONTRIBUTING.md": "# Contributing\n## Code\nText.\n## Designs\n- [Internals](docs/contributing/bans.md)\n",
  "CHANGELOG.md": "# Changelog\nA backup.\n",
  "docs/README.md": "# Manual\r\n## Path\r\n1. [Changes](../CHANGELOG.md)\r\n## Guides\r\n### Data\r\n- [A guide](guides/guide.md): text\r\n  - [Bans](guides/bans.md)\r\n",
  "docs/guides/bans.md": `# Banning players\nThey cannot log in.\n~~~go\n${"x".repeat(80)}\n${"y".repeat(200)}\n~~~\n`,
  "docs/reference/bans.md": "# Banning players\nText.\n",
  "docs/contributing/bans.md": "# Banning players\nBan a player.\n",
  "docs/zh-CN/README.md": "# 手册\n## 指南\n- [封禁玩家](guides/bans.md)\n- [公会](../guides/guide.md)\n",
  "docs/zh-CN/guides/bans.md": "# 封禁玩家\n调用 `Ban`。\n",
  "docs/guides/guide.md": "# Guide\n## 1. A node's `orm.Doc`\n```go\nx:=orm.Config.FormerKinds\n```\n## Recovery\nRestore the last backup with `pool_max_conns=9`.\n## Unity\nUse C#.\n## Dump\n```sh\npg_dump game\n```\n## Next steps\nBan a player.\n",
  "main.go": "package main\n",
  "tmp/notes.md": "[ignored](missing.md)\n",
};

/**
 * Returns the folder of the built site.
 * @param {import("node:test").TestContext} t
 * @param {Record<string, string>} files
 */
async function build(t, files) {
  const root = await mkdtemp(path.join(tmpdir(), "site-"));
  t.after(() => rm(root, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(path.join(root, path.dirname(name)), { recursive: true });
    await writeFile(path.join(root, name), text);
  }
  await promisify(execFile)("npm", ["run", "build"], { env: { ...process.env, SITE_ROOT: root, SITE_BASE: base } });
  return path.join(root, "bin/site");
}

/** Returns the mermaid blocks of the real manual. @returns {Promise<{ file: string, block: string }[]>} */
async function readDiagrams() {
  const docs = "../../docs", diagrams = [];
  for (const file of await readdir(docs, { recursive: true })) {
    if (!file.endsWith(".md")) continue;
    const text = await readFile(path.join(docs, file), "utf8");
    for (const [block] of text.matchAll(/^```mermaid\n.*?^```\n/gms)) diagrams.push({ file, block });
  }
  return diagrams;
}

test("broken links fail the build", async (t) => {
  const links = "[a](gone.md) [b](../gone.go) [c](guides/guide.md#gone) [d](#gone)\n";
  await assert.rejects(build(t, { ...manual, "docs/bad.md": links }), (err) => {
    assert.deepEqual([...new Set(String(err).match(/docs\/bad\.md: .*(file|heading)/g))], [
      "docs/bad.md: /troupe/docs/gone.html: no such file",
      "docs/bad.md: /troupe/gone.go.html: no such file",
      "docs/bad.md: /troupe/docs/guides/guide.html#gone: no such heading",
      "docs/bad.md: /troupe/docs/bad.html#gone: no such heading",
    ]);
    return true;
  });
});

test("the site works without another host", async (t) => {
  const diagrams = await readDiagrams();
  const outDir = await build(t, { ...manual, "docs/diagrams.md": diagrams.map(({ block }) => block).join("\n") });
  const server = await preview({ base, build: { outDir }, preview: { host: "127.0.0.1", port: 0 } });
  t.after(() => server.close());
  const site = server.resolvedUrls?.local[0];
  assert.ok(site);
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium" });
  t.after(() => browser.close());
  const page = await browser.newPage();
  /** @type {string[]} */
  const problems = [];
  page.on("pageerror", (err) => problems.push(err.message));
  await page.route((url) => !url.href.startsWith(site), (route) => {
    problems.push(route.request().url());
    return route.abort();
  });

  await page.goto(site);
  await page.locator(".VPSwitchAppearance[title^=Switch]").first().waitFor(); // set once the scripts run
  await page.getByText("{{.Name}}").waitFor();
  assert.equal(await page.getByRole("link", { name: "source" }).getAttribute("href"), "https://github.com/troupe-go/troupe/blob/main/main.go");
  const sidebar = page.locator(".VPSidebar");
  for (const entry of ["Guides", "Data", "A guide"]) {
    assert.ok(await sidebar.getByText("Bans").isHidden());
    await sidebar.getByText(entry).click();
  }
  await page.getByRole("heading", { name: "Recovery" }).waitFor();

  // Consecutive queries have different first results, so that an outdated result cannot pass.
  const results = {
    "排行榜": "README.zh-CN.html#安装",
    "Config.FormerKinds": "docs/guides/guide.html#1-a-nodes-ormdoc",
    "backup restore": "docs/guides/guide.html#recovery",
    "币": "README.zh-CN.html#安装",
    "pool_max": "docs/guides/guide.html#recovery",
    "如何使用排行榜": "README.zh-CN.html#安装",
    "公会": "docs/zh-CN/#指南",
    "pg_dump": "docs/guides/guide.html#dump",
    "C#": "docs/guides/guide.html#unity",
    "12:00:05 WARN restore the last backup node=n1": "docs/guides/guide.html#recovery",
    "ｕｎｉｔｙ": "docs/guides/guide.html#unity",
    "login": "docs/guides/bans.html#banning-players",
    "如何封禁": "docs/zh-CN/guides/bans.html#封禁玩家",
    "how do I ban a player": "docs/guides/bans.html#banning-players",
  };
  await page.getByRole("button", { name: "Search" }).click();
  for (const [query, link] of Object.entries(results)) {
    await page.getByRole("searchbox").fill(query);
    await page.locator(`.results li:first-child > a[href="${base}${link}"]`).waitFor();
  }

  await t.test("guides rank first, and lists of links are not found", async () => {
    const links = await page.locator(".results > li > a").evaluateAll((all) => all.map((a) => a.getAttribute("href")));
    assert.deepEqual(links.map((link) => link?.split("/")[3]), ["guides", "reference", "contributing", "zh-CN"]);
  });

  await t.test("Chinese pages have their own navigation", async () => {
    await page.goto(`${site}docs/zh-CN/guides/bans.html`);
    await page.locator("[lang=zh-CN] .VPSidebar").getByText("封禁玩家").waitFor();
  });

  await t.test("contributors' pages have their own navigation", async () => {
    const expected = { "docs/index.html": ["Path", "Changes", "Guides", "Data", "A guide", "Bans"], "docs/contributing/bans.html": ["Designs", "Internals"] };
    for (const [address, entries] of Object.entries(expected)) {
      await page.goto(site + address);
      assert.deepEqual(await sidebar.locator(".text").allTextContents(), entries);
    }
  });

  await t.test("former addresses lead to the new pages", async () => {
    const moved = {
      "queue.html#dead-letters": "operate/queue.html#retry-or-discard-dead-letters",
      "start/using-the-guides.html": "start/tutorial.html#follow-the-guides",
      "accounts.html#unknown": "index.html#accounts",
    };
    for (const [from, to] of Object.entries(moved)) {
      const tab = await browser.newPage();
      await tab.route(`${site}docs/${to.split("#")[0]}`, (route) => route.fulfill({ body: "the new page" }));
      await tab.goto(`${site}docs/${from}`, { waitUntil: "commit" });
      await tab.waitForURL(`${site}docs/${to}`);
    }
  });

  await t.test("80 columns of code fit, and longer lines wrap", async () => {
    await page.goto(`${site}docs/guides/bans.html`);
    for (const width of [768, 1024, 1280, 1440, 1920]) {
      await page.setViewportSize({ width, height: 800 });
      const wraps = await page.locator("code > .line > span").evaluateAll((lines) => lines.map((line) => line.getClientRects().length > 1));
      assert.deepEqual(wraps, [false, true], `at ${width} px`);
    }
  });

  await t.test("the manual's diagrams are legible on a phone", async () => {
    assert.notEqual(diagrams.length, 0);
    await page.setViewportSize({ width: 390, height: 800 });
    await page.goto(`${site}docs/diagrams.html`);
    const tooWide = [];
    for (const [i, { file }] of diagrams.entries()) {
      const svg = page.locator(".diagram").nth(i).locator("> svg");
      await assert.doesNotReject(svg.waitFor(), `${file} has a diagram that mermaid cannot draw`);
      const scale = await svg.evaluate((/** @type {SVGSVGElement} */ e) => e.clientWidth / e.viewBox.baseVal.width);
      const fontSize = 16 * scale;
      if (fontSize < 10) tooWide.push(`${file}: text of ${fontSize.toFixed(1)} px`);
    }
    assert.deepEqual(tooWide, []);
  });
  assert.deepEqual(problems, []);
});

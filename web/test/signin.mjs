// SPDX-License-Identifier: MIT

// Applies the steps of "Sign in with X" in docs/guides/players/providers.md to the game that `troupe new` writes, and signs in
// at a real OpenID provider.
//
//	node test/signin.mjs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import Provider from "oidc-provider";
import { desktop, launch, open, overflow, phone, shoot, step } from "./browser.mjs";
import { Game } from "./site.mjs";

/** @typedef {import("playwright-core").Page} Page */

const starter = resolve("../cmd/troupe/internal/scaffold/_game"), dir = await mkdtemp(join(tmpdir(), "signin-"));

/** Builds the game with the manual's code, and returns the program. @type {(issuer: string) => Promise<string>} */
async function buildGame(issuer) {
  const manual = await readFile("../docs/guides/players/providers.md", "utf8"), section = manual.split("### Sign in with X")[1].split("\n## ")[0];
  const [config, button, html, script] = [...section.replaceAll("https://id.example", issuer).matchAll(/^```\w+\n(.*?)^```/gms)].map((block) => block[1]);
  /** @type {(file: string, after: string, code: string) => Promise<string>} */
  const insert = async (file, after, code) => (await readFile(join(starter, file), "utf8")).replace(after, () => `${after}\n${code}`);
  const files = {
    "main.go": await insert("main.go", "account.Config{", config),
    "page/index.html": await insert("page/index.html", '<div id="guest" hidden>', button),
    "page/signin.html": html,
    "page/signin.js": script,
  };
  const Replace = {}, program = join(dir, "game"), overlay = join(dir, "overlay.json");
  for (const [name, content] of Object.entries(files)) {
    Replace[join(starter, name)] = join(dir, name.replace("/", "-"));
    await writeFile(Replace[join(starter, name)], content);
  }
  await writeFile(overlay, JSON.stringify({ Replace }));
  execFileSync("go", ["build", "-overlay", overlay, "-ldflags=-s -w", "-o", program, "."], { cwd: starter, stdio: "inherit" });
  return program;
}

/**
 * Serves the provider. Its own login page loads fonts from the internet, so this one replaces it.
 * @type {(server: import("node:http").Server, issuer: string, game: string) => void}
 */
function serveProvider(server, issuer, game) {
  const provider = new Provider(issuer, {
    clients: [{
      client_id: "mygame", redirect_uris: [`${game}/signin.html`], response_types: ["id_token"], grant_types: ["implicit"],
      token_endpoint_auth_method: "none", application_type: "native", // a web client needs https
    }],
    features: { devInteractions: { enabled: false } },
  });
  /** @type {import("node:http").RequestListener} */
  const logIn = async (request, response) => {
    if (request.method === "GET") return response.setHeader("Content-Type", "text/html").end('<form method="post"><input name="user"></form>');
    const accountId = new URLSearchParams(await text(request)).get("user");
    if (!accountId) return provider.interactionFinished(request, response, { error: "access_denied" });
    const grant = new provider.Grant({ accountId, clientId: "mygame" });
    grant.addOIDCScope("openid");
    return provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
  };
  const protocol = provider.callback();
  server.on("request", (request, response) => (request.url.startsWith("/interaction/") ? logIn : protocol)(request, response));
}

/** Clicks a button, and logs in at the provider. An empty user cancels. @type {(page: Page, button: string, user: string) => Promise<void>} */
async function throughProvider(page, button, user) {
  const [popup] = await Promise.all([page.waitForEvent("popup"), page.click(button)]);
  await popup.fill("[name=user]", user);
  await Promise.all([popup.waitForEvent("close"), popup.evaluate(() => { setTimeout(() => document.forms[0].submit()); })]);
}

const server = createServer();
await once(server.listen(0, "127.0.0.1"), "listening");
const issuer = `http://127.0.0.1:${server.address().port}`;
const game = new Game(await buildGame(issuer), ["-data", join(dir, "data")], { TROUPE_DEV: "1" }), browser = await launch();
try {
  const url = await game.url();
  serveProvider(server, issuer, url);
  const first = await open(browser, url, "#dig:enabled", desktop), second = await open(browser, url, "#dig:enabled", phone);

  await step("a guest links the provider, and keeps the progress", async () => {
    await first.click("#dig");
    await shoot(first, "signin-guest");
    await throughProvider(first, "#studio", "");
    await first.waitForSelector("#problem:has-text('access_denied')");
    await throughProvider(first, "#studio", "ann");
    await first.waitForSelector("#name:text-is('Signed in with studio')");
    await first.waitForSelector("#gold:text-is('1')");
  });
  await step("another guest is asked before the switch to that account", async () => {
    for (const [answer, result] of [["dismiss", "#guest"], ["accept", "#gold:text-is('1')"]]) {
      await Promise.all([second.waitForEvent("dialog").then((dialog) => dialog[answer]()), second.waitForEvent("load"), throughProvider(second, "#studio", "ann")]);
      await second.waitForSelector(result);
    }
  });
  await step("the provider proves the changes of an account without a password", async () => {
    await second.click("text=Change your name");
    assert.equal(await second.locator("#changePassword:visible, [type=password]:visible").count(), 0);
    await second.fill("details[open] [name=name]", "Ann");
    await shoot(second, "signin-member-phone");
    assert.ok(await overflow(second) <= 0);
    await throughProvider(second, "[value=name]", "ann");
    await second.waitForSelector("#name:text-is('Ann')");

    await second.click("text=Add or change your e-mail address");
    await second.fill("details[open] [name=email]", "ann@mail.test");
    await throughProvider(second, "[value=email]", "ann");
    await second.goto(await game.prints(/Mail to ann@mail.test: .* (\S+#confirm=\S+)\n/));
    await second.waitForSelector("#address:text-is('ann@mail.test')");

    await second.click("text=Delete your account");
    await Promise.all([second.waitForEvent("load"), throughProvider(second, "[value=delete]", "ann")]);
    await second.click("text=Cancel the deletion");
    await second.waitForSelector("#gold:text-is('1')");
  });
  await step("a page without the provider offers no setting", async () => {
    await first.route("**/signin.js", (route) => route.fulfill({ contentType: "text/javascript", body: "" }));
    await first.reload();
    await first.waitForSelector("#name:text-is('Ann')");
    assert.equal(await first.locator("#member summary:visible, #deletion:visible").count(), 0);
    await shoot(first, "signin-member-desktop");
  });
  await step("the owner adds a password, and gets a notice", async () => {
    await second.click("text=Add a password");
    await second.fill("#addPassword [name=name]", "Ann");
    await second.fill("#addPassword [name=password]", "quartz heron lantern");
    await throughProvider(second, "#addPassword button", "ann");
    await second.waitForSelector("#changePassword");
    await game.prints(/Mail to ann@mail.test: Your account has a new password/);
  });
} finally {
  await browser.close();
  server.close();
  await game.stop();
  await rm(dir, { recursive: true, force: true });
}

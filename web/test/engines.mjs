// SPDX-License-Identifier: MIT

// The TypeScript client after Cocos's compiler, and the games of `troupe new` in imitated mini games and apps.
//
//	node test/engines.mjs

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse } from "acorn";
import { build } from "esbuild";
import { step, timeout } from "./browser.mjs";
import { buildModules, cocos } from "./cocos.mjs";
import { Device } from "./device.mjs";
import { Game } from "./site.mjs";

const library = resolve("../clients/ts"), scaffold = resolve("../cmd/troupe/internal/scaffold");
const dir = await mkdtemp(join(tmpdir(), "engines-"));

/** The part of Cocos's engine that the README uses. */
const engine = `
  export class Component { node = { on(_, listener) { globalThis.touch = listener; } }; }
  export class Label {}
  export const Node = { EventType: { TOUCH_END: "touch-end" } };
  export const _decorator = { ccclass: () => () => {}, property: () => () => {} };`;

/** Makes dir a project with its npm packages. @returns {Promise<void>} */
async function install() {
  const modules = join(dir, "node_modules");
  for (const name of ["@troupe", "cc"]) await mkdir(join(modules, name), { recursive: true });
  await symlink(library, join(modules, "@troupe/client"));
  await symlink(resolve("node_modules/@bufbuild"), join(modules, "@bufbuild"));
  await writeFile(join(modules, "cc/package.json"), `{"type": "module", "exports": "./index.js"}`);
  await writeFile(join(modules, "cc/index.js"), engine);
  await writeFile(join(dir, "package.json"), `{"type": "module"}`);
}

/** Runs test with the server of a template, whose generated client is api.ts. @type {(template: string, test: (url: string) => Promise<void>) => Promise<void>} */
async function withGame(template, test) {
  const program = join(dir, template, "server");
  await cp(join(scaffold, template, "page/game.ts"), join(dir, template, "api.ts"));
  execFileSync("go", ["build", "-ldflags=-s -w", "-o", program, "."], { cwd: join(scaffold, template), stdio: "inherit" });
  const server = new Game(program, ["-data", join(dir, template, "data"), "-plain-text"]);
  try {
    await test(await server.url());
  } finally {
    await server.stop();
  }
}

/** Returns a script whose exports are the global app. @type {(name: string, source: string, options?: import("esbuild").BuildOptions) => Promise<string>} */
async function bundle(name, source, options = { plugins: [cocos], target: "es5" }) {
  await writeFile(join(dir, name), source);
  const { outputFiles: [{ text }] } = await build({ entryPoints: [join(dir, name)], bundle: true, globalName: "app", write: false, ...options });
  parse(text, { ecmaVersion: 2017 });
  return text;
}

const everything = `export * from "@troupe/client"; export * from "./api";`;

/** Returns the code below a heading of the client's README, which its translation must share. @type {(heading: string, url: string) => Promise<string>} */
async function example(heading, url) {
  const [english, chinese] = await Promise.all(["README.md", "README.zh-CN.md"].map((name) => readFile(join(library, name), "utf8")));
  const code = english.split(`### ${heading}`)[1].match(/```ts(.*?)```/s)[1];
  assert.ok(chinese.includes(code), `README.zh-CN.md lacks the example of ${heading}`);
  return code.replace("https://game.example", url);
}

/** @type {(device: Device, condition: () => unknown) => Promise<void>} */
async function until(device, condition) {
  const deadline = Date.now() + timeout;
  while (!condition() && device.problems.length === 0) {
    assert.ok(Date.now() < deadline, `timed out: ${condition}\n${device.lines.join("\n")}`);
    await sleep(10);
  }
  assert.deepEqual(device.problems, []);
}

/** Launches a bundle of everything, and logs in. @param {Device} device @param {string} script @param {string} url @param {string[]} classes of the mirrors */
function connect(device, script, url, classes) {
  const { app, AsyncStorage } = device.launch(script), mirrors = classes.map((name) => new app[name]()), views = new app.Views(...mirrors);
  const client = new app.Client({
    login: new app.Account({ url, storage: AsyncStorage }).login, callTimeout: timeout,
    onPush: (push) => views.take(push), onState: ({ state, why }) => device.lines.push(why ?? state),
  });
  return { app, client, mirrors, views, player: new app.PlayerClient(client) };
}

/** @type {(device: Device, script: string, url: string) => Promise<void>} */
async function playStarter(device, script, url) {
  const { app, player, mirrors: [data] } = connect(device, script, url, ["PlayerDataView"]);
  let shown;
  data.on((state) => state.gold, (gold) => { shown = gold; });
  await player.dig();
  await assert.rejects(player.hire(), (err) => err instanceof app.StatusError && err.notDone === false && /gold/.test(err.message));
  device.cut();
  await player.dig();
  await until(device, () => shown === 2n && device.lines.includes("resumed"));
  const { mirrors: [again] } = connect(device, script, url, ["PlayerDataView"]);
  await until(device, () => again.state.gold === 2n);
  device.kill();
}

/** @type {(device: Device, script: string, url: string) => Promise<void>} */
async function playArena(device, script, url) {
  const classes = ["PlayerDataView", "ArenaDataView", "RunnerSpace"], name = "剑客🩸", traced = [];
  const { app, client, player, views, mirrors: [me, match, runners] } = connect(device, script, url, classes);
  views.trace = (path) => traced.push(path);
  let x = 0;
  runners.onChange((runner) => { x = runner.state.pos[0]; });
  await player.rename(name);
  await player.playPrivate();
  await until(device, () => match.shown && me.state.at.playing);
  device.cut();
  await new app.ArenaClient(client).walk(1, 1, 0);
  await until(device, () => x > 60 && device.lines.includes("resumed"));
  assert.ok(traced.some((path) => path.endsWith(".pos[0]")), traced.join());
  const { mirrors: [again] } = connect(device, script, url, classes);
  await until(device, () => again.state.name === name && again.state.at.room === me.state.at.room);
  device.kill();
}

try {
  await install();

  await step("the client's own tests and vectors pass after Cocos's compiler", async () => {
    const modules = (await readdir(join(library, "dist"))).filter((name) => name.endsWith(".js"));
    await buildModules(join(dir, "dist"), modules.map((name) => join(library, "dist", name)));
    await cp(join(library, "test"), join(dir, "test"), { recursive: true });
    const tests = (await readdir(join(dir, "test"))).filter((name) => name.endsWith(".test.mjs") && !/^(install|types)\./.test(name));
    const env = { ...process.env, NODE_TEST_CONTEXT: undefined }; // with it, a nested node --test runs nothing
    execFileSync(process.execPath, ["--test", "--test-reporter=dot", ...tests], { cwd: join(dir, "test"), env, stdio: "inherit" });
  });

  await step("the package, a generated client and protobuf have the syntax of ES2017", async () => {
    const generated = await readFile(join(library, "test/talk.ts"), "utf8");
    await bundle("talk.ts", `${generated}\nexport * from "@troupe/client";`, { tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } } });
  });

  await withGame("_game", async (url) => {
    const script = await bundle("_game/everything.ts", everything);
    for (const platform of ["WeChat", "Douyin", "React Native", "Cocos native"]) {
      await step(`${platform}: the starter plays, resumes and keeps its guest`, () => playStarter(new Device(platform), script, url));
    }

    await step("the README's examples play as one guest", async () => {
      const device = new Device("WeChat");
      device.launch(await bundle("_game/main.ts", await example("WeChat and Douyin", url), { target: "es2015" }));
      device.touch();
      await until(device, () => device.lines.includes("gold 1"));
      const globals = device.launch(await bundle("_game/Mine.ts", await example("Cocos Creator", url))), mine = new globals.app.Mine();
      mine.gold = { string: "" };
      mine.start();
      globals.touch();
      await until(device, () => mine.gold.string === "2");
      mine.onDestroy();
      device.kill();
    });
  });

  await withGame("_arena", (url) => step("WeChat and React Native: the arena plays, resumes and keeps its guest", async () => {
    const script = await bundle("_arena/everything.ts", everything);
    await Promise.all(["WeChat", "React Native"].map((platform) => playArena(new Device(platform), script, url)));
  }));
} finally {
  await rm(dir, { recursive: true, force: true });
}

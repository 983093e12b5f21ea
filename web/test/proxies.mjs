// SPDX-License-Identifier: MIT

// The starter game and examples/room in a real browser, behind nginx, HAProxy and Traefik. The
// commands and configuration files come from docs/operate/proxies.md, with loopback addresses and free ports.
//
//	node test/proxies.mjs [PATTERN]
//
// PATTERN selects cases by name. TROUPE_PROXIES names the directory with the proxies; see .ci/setup.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import { desktop, open, phone, shoot, step, timeout } from "./browser.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const programs = process.env.TROUPE_PROXIES ?? join(root, "tmp/proxies");
const dir = mkdtempSync(join(tmpdir(), "proxies-"));
const manual = readFileSync(join(root, "docs/operate/proxies.md"), "utf8");
const player = "127.0.0.7";

/** Returns the text after a heading of the manual, up to the end of its first code block. */
function section(heading) {
  const found = manual.match(new RegExp(`^#+ ${heading}\n([^]*?)\`\`\`\\w+\n([^]*?)\`\`\``, "m"));
  assert.ok(found, `docs/operate/proxies.md has no block under "${heading}"`);
  return { text: found[1], code: found[2] };
}

async function until(what, condition) {
  for (const end = Date.now() + timeout; !await condition(); await sleep(50)) assert.ok(Date.now() < end, `timeout: ${what}`);
}

/** Returns ports that are free on all addresses, below the range that outgoing connections use. */
async function freePorts(count) {
  const ports = [];
  for (let port = 20_000 + Math.floor(Math.random() * 10_000); ports.length < count; port++) {
    const probe = createServer().listen(port, "127.0.0.1");
    if (await once(probe, "listening").catch(() => false)) ports.push(port);
    probe.close();
  }
  return ports;
}

const running = new Set();

function start(program, args, env) {
  const child = spawn(program, args, { cwd: dir, env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "pipe"] });
  child.log = `$ ${program} ${args.join(" ")}\n`;
  for (const output of [child.stdout, child.stderr]) output.on("data", (chunk) => { child.log += chunk; });
  child.on("error", (err) => { child.log += `${err.message}; \`.ci/setup proxies\` installs the proxies\n`; });
  child.ended = new Promise((resolve) => { child.on("close", resolve); });
  running.add(child);
  return child;
}

/** Builds a game with two more parts: a store for a cluster, and a route that reports the client's address. */
function build(name, source) {
  const main = join(root, source, "main.go"), edited = join(dir, `${name}.go`), overlay = join(dir, `${name}.json`);
  writeFileSync(edited, readFileSync(main, "utf8")
    .replace("import (", `import ("fmt"; nethttp "net/http"; "github.com/troupe-go/troupe/orm/sqlite"`)
    .replace("[]server.Part{", `[]server.Part{sqlite.Part(sqlite.Options{}),
      server.Route("GET /address", nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) {
        addr, known := server.ClientAddr(r.Context())
        fmt.Fprintln(w, addr, known)
      })),`));
  writeFileSync(overlay, JSON.stringify({ Replace: { [main]: edited } }));
  execFileSync("go", ["build", "-overlay", overlay, "-o", join(dir, name), source], { cwd: root, stdio: "inherit" });
}

/** Each function starts a proxy with the manual's file. It adds only what a distribution's main file has. */
const proxies = {
  nginx(file, config) {
    const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${dir}/${name};`).join(" ");
    writeFileSync(file, `load_module ${programs}/usr/lib/nginx/modules/ngx_stream_module.so; daemon off; pid ${dir}/nginx.pid; events {}
      ${config.startsWith("stream") ? config : `http { access_log off; port_in_redirect off; ${temporary}\n${config}}`}`);
    return start(join(programs, "usr/sbin/nginx"), ["-c", file]);
  },
  HAProxy(file, config) {
    writeFileSync(file, config);
    const libraries = readdirSync(join(programs, "usr/lib")).map((name) => join(programs, "usr/lib", name));
    return start(join(programs, "usr/sbin/haproxy"), ["-db", "-f", file], { LD_LIBRARY_PATH: libraries.join(":") });
  },
  Traefik(file, config, local) {
    writeFileSync(join(dir, "routes.yml"), config);
    const args = local(section("Traefik").text.match(/`traefik (.*?)`/)[1]).split(" ");
    return start(join(programs, "traefik/bin/traefik"), [...args, "--global.checknewversion=false", "--global.sendanonymoususage=false"]);
  },
};

/** Each game has a selector that shows a session, and a step that needs a call and a push. */
const games = {
  starter: {
    source: "./cmd/troupe/internal/scaffold/_game", ready: "#dig:enabled",
    async play(page) {
      await page.waitForSelector('#price:text-is("10")');
      const gold = Number(await page.textContent("#gold"));
      await page.click("#dig");
      await page.waitForSelector(`#gold:text-is("${gold + 1}")`);
    },
  },
  room: {
    source: "./examples/room", ready: "#name", players: 2,
    async join(page, i) {
      await page.fill("#name", `Player ${i}`);
      await page.press("#name", "Enter");
    },
    play: (page) => page.click("#colours button:not([disabled])"), // enabled by the other player's move
  },
};

async function run(browser, network, { game, proxy, passthrough, prefix, nodes: count }) {
  const [front, http, admin, peer] = await freePorts(4), data = mkdtempSync(join(dir, "data-"));
  const local = (text) => {
    if (!prefix) text = text.replace(/^.*# prefix\n/gm, "").replace("`/dig`", "`/`").replaceAll("/dig", "");
    text = text.replaceAll("10.0.0.9", "127.0.0.1").replaceAll("10.0.0.", "127.0.0.1").replace(/(?<=listen )443|:443/g, `127.0.0.1:${front}`)
      .replace(/\b(8080|8180)\b/g, (port) => port === "8080" ? http : admin).replaceAll("/etc/mygame", dir);
    for (const addr of text.match(/\b\d+(\.\d+){3}\b/g) ?? []) assert.match(addr, /^127\./);
    return text;
  };
  const command = local(section(passthrough ? "TLS passthrough" : "TLS termination at the proxy").code).replaceAll("\\\n", " ");
  const hosts = ["127.0.0.11", "127.0.0.12", "127.0.0.13"], peers = hosts.map((host, i) => `n${i}=${host}:${peer}`).join();
  const nodes = hosts.slice(0, count).map((host, i) => start(join(dir, game), [
    ...command.replaceAll(hosts[0], host).trim().split(/\s+/).slice(1), "-data", join(data, host),
    ...count > 1 ? ["-name", `n${i}`, "-peers", peers, "-db", `sqlite://${data}/game.db`] : ["-db", join(data, "game.db")],
  ]));
  await until("the nodes start", () => nodes.every((node) => { assert.equal(node.exitCode, null); return node.log.includes("Database:"); }));

  let config = local(section(passthrough ? `${proxy} with the PROXY protocol` : proxy).code);
  if (count === 1) config = config.replace(/^.*127\.0\.0\.1[23].*\n/gm, "");
  const balancer = proxies[proxy](join(data, "proxy.conf"), config, local);
  network.port = front;
  const url = command.match(/-url (\S+)/)[1], options = { ignoreHTTPSErrors: true };
  await until("the proxy serves the game", async () => {
    assert.equal(balancer.exitCode, null);
    // A new connection each time: one that Traefik accepts before it has read its routes never passes through.
    const probe = await browser.newPage(options), answer = await probe.goto(url).catch(() => undefined);
    await probe.close();
    return answer?.ok();
  });

  // Several players, so that logins and WebSockets arrive at different nodes.
  const { ready, players = 3, join: enter, play } = games[game], pages = [];
  for (let i = 0; i < players; i++) pages.push(await open(browser, url, ready, { ...i % 2 ? phone : desktop, ...options }));
  if (enter) await Promise.all(pages.map(enter));
  await Promise.all(pages.map(play));
  for (const [i, page] of pages.entries()) {
    assert.equal(page.url(), `${url}/`);
    assert.equal(await page.evaluate(() => fetch("address").then((answer) => answer.text())), `${player} true\n`);
    assert.deepEqual(page.problems, []);
    await shoot(page, `proxy-${game}-${i}`);
  }
  for (const node of nodes) assert.doesNotMatch(node.log, /(WARN|ERROR) (server|gate):/);
  const forged = () => fetch("address", { headers: { "X-Forwarded-For": "127.0.0.99" } }).then((answer) => answer.text());
  assert.equal(await pages[0].evaluate(forged), `${player} true\n`);

  if (count > 1) {
    nodes[0].kill();
    assert.equal(await nodes[0].ended, 0);
    await Promise.all(pages.map(play));
  }
}

// The players' network: the browser reaches game.example through this relay, which has an address of its own.
const network = { port: 0 };
const relay = createServer((near) => {
  const far = connect({ host: "127.0.0.1", port: network.port, localAddress: player });
  for (const [from, to] of [[near, far], [far, near]]) from.on("error", () => to.destroy()).pipe(to);
}).listen(0, "127.0.0.1");
await once(relay, "listening");

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: [`--host-resolver-rules=MAP game.example 127.0.0.1:${relay.address().port}, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1`, "--no-proxy-server",
    "--ignore-certificate-errors", "--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--no-first-run"],
});

async function stopAll() {
  for (const context of browser.contexts()) await context.close();
  for (const child of running) child.kill(child.spawnfile.startsWith(dir) ? "SIGKILL" : "SIGTERM");
  await Promise.all([...running].map((child) => child.ended));
  running.clear();
}

const cases = Object.keys(games).flatMap((game) => Object.keys(proxies).flatMap((proxy) => [
  { name: `${game}, ${proxy}, TLS termination, one node`, game, proxy, nodes: 1 },
  { name: `${game}, ${proxy}, TLS termination, prefix, three nodes`, game, proxy, prefix: true, nodes: 3 },
  { name: `${game}, ${proxy}, TLS passthrough, three nodes`, game, proxy, passthrough: true, nodes: 3 },
])).filter(({ name }) => new RegExp(process.argv[2] ?? "").test(name));

try {
  assert.ok(cases.length > 0, "the pattern matches no case");
  execFileSync("openssl", ["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=game.example",
    "-addext", "subjectAltName=DNS:game.example", "-out", "site.pem", "-keyout", "site.key"], { cwd: dir, stdio: "pipe" });
  copyFileSync(join(dir, "site.key"), join(dir, "site.pem.key"));
  for (const game of new Set(cases.map((c) => c.game))) build(game, games[game].source);
  for (const c of cases) {
    await step(c.name, () => run(browser, network, c)).catch((err) => {
      console.error(`FAIL  ${c.name}\n${err.stack}\n${[...running].map((child) => child.log).join("\n")}`);
      process.exitCode = 1;
    });
    await stopAll();
  }
} finally {
  await stopAll();
  await browser.close();
  relay.close();
  rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
}

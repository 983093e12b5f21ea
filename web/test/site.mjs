// SPDX-License-Identifier: MIT

// Several game servers on one host, and their mail server, for browser tests.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect, Server } from "node:net";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { stopAtExit, timeout } from "./browser.mjs";

/** Game is a server process on loopback. It is in development mode, unless its flags are those of production. */
export class Game {
  output = "";
  /** The request bodies that a Site has passed to this server. */
  received = "";

  /** @param {string} program @param {string[]} flags @param {Record<string, string>} [env] */
  constructor(program, flags, env) {
    const isDev = !flags.includes("-url") && !flags.includes("-plain-text");
    this.process = spawn(program, [`-dev=${isDev}`, "-http", "127.0.0.1:0", "-admin", "off", ...flags], { env: { ...process.env, SMTP_ADDR: "", SMTP_USER: "", ...env } });
    stopAtExit(this.process, () => this.process.kill("SIGKILL"));
    this.closed = once(this.process, "close");
    for (const stream of [this.process.stdout, this.process.stderr]) stream.on("data", (chunk) => { this.output += chunk; });
  }

  /** Waits for output, and returns the pattern's first group. @param {RegExp} pattern @returns {Promise<string>} */
  async prints(pattern) {
    const deadline = Date.now() + timeout;
    while (!pattern.test(this.output)) {
      if (Date.now() > deadline || this.process.exitCode !== null) throw new Error(`the server has not printed ${pattern}:\n${this.output}`);
      await sleep(20);
    }
    return this.output.match(pattern)[1];
  }

  /** @returns {Promise<string>} */
  url() { return this.prints(/^HTTP: +(\S+)\s/m); }

  /** @param {NodeJS.Signals} [signal] SIGTERM lets the server save */
  async stop(signal = "SIGKILL") {
    this.process.kill(signal);
    await this.closed;
  }
}

/** Site is a reverse proxy that publishes games under path prefixes. */
export class Site {
  /** @type {Record<string, Game>} by prefix, without slashes */
  games = {};
  /** @type {Record<string, string>} the new prefix for each old one */
  redirects = {};

  server = createServer((incoming, response) => {
    const prefix = incoming.url.split("/")[1], moved = this.redirects[prefix];
    if (moved) response.writeHead(307, { Location: incoming.url.replace(prefix, moved) }).end();
    else this.forward(incoming, response).catch(() => response.destroy());
  }).on("upgrade", (incoming, socket) => {
    this.tunnel(incoming, socket).catch(() => socket.destroy());
  });

  /** @returns {Promise<string>} the site's address */
  async listen() {
    await once(this.server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${this.server.address().port}`;
  }

  /** @param {string} path @returns {Promise<{ game: Game, target: URL }>} */
  async route(path) {
    const [, prefix, ...rest] = path.split("/"), game = this.games[prefix];
    return { game, target: new URL(`${await game.url()}/${rest.join("/")}`) };
  }

  /** @param {import("node:http").IncomingMessage} incoming @param {import("node:http").ServerResponse} response */
  async forward(incoming, response) {
    const { game, target } = await this.route(incoming.url), body = await buffer(incoming);
    game.received += body;
    const [reply] = await once(request(target, { method: incoming.method, headers: incoming.headers }).end(body), "response");
    response.writeHead(reply.statusCode, reply.headers).end(await buffer(reply));
  }

  /** @param {import("node:http").IncomingMessage} incoming @param {import("node:stream").Duplex} socket */
  async tunnel(incoming, socket) {
    const { target } = await this.route(incoming.url), backend = connect(Number(target.port), target.hostname);
    const headers = Object.entries(incoming.headers).map(([name, value]) => `${name}: ${value}\r\n`).join("");
    backend.write(`GET ${target.pathname}${target.search} HTTP/1.1\r\n${headers}\r\n`);
    pipeline(socket, backend, socket, () => backend.destroy());
  }
}

/** Starts an SMTP server that emits "mail" with each conversation. @returns {Promise<Server>} */
export async function mailServer() {
  const server = new Server((socket) => {
    let conversation = "", inMessage = false;
    socket.write("220 ready\r\n");
    createInterface({ input: socket, crlfDelay: Infinity }).on("error", () => socket.destroy()).on("line", (line) => {
      conversation += `${line}\n`;
      if (inMessage && line !== ".") return;
      inMessage = line === "DATA";
      socket.write(`${{ DATA: 354, QUIT: 221 }[line] ?? 250} ok\r\n`);
      if (line === "QUIT") server.emit("mail", conversation);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}

// SPDX-License-Identifier: MIT

// Plays the part of a client in the conversations of gate/conversations, which has the
// meaning of the lines: node player.mjs <folder of the client's build>.
import { createInterface } from "node:readline";

const { Client, InDoubtError, Space, StatusError, View, Views } = await import(new URL("index.js", process.argv[2]));

const say = (...words) => console.log(words.join(" ").trimEnd());
const hex = (b) => Buffer.from(b).toString("hex");
const bytes = (s) => new Uint8Array(Buffer.from(s ?? "", "hex"));

let client, views, hosts = [], answer, silenceTimeout = 0;

/** Mapped connects to the host that stands for the name of a gate. */
class Mapped extends WebSocket {
  constructor(url, protocol) {
    const [, to] = hosts.find(([name]) => url.includes(name)) ?? [];
    if (!to) throw new Error(`no gate ${url}`);
    super(to, protocol);
  }
}

function start(device, callTimeout, ...gates) {
  hosts = gates.map((g) => g.split("="));
  client = new Client({
    login: () => new Promise((resolve) => { answer = resolve; say("login"); }),
    device, client: "player", WebSocket: Mapped, backoffMin: 5, backoffMax: 50, silenceTimeout, callTimeout: Number(callTimeout),
    onPush: (p) => views?.take(p) || say("push", p.event, hex(p.data)),
    onState: (s) => say("state", s.state, s.gate ?? s.lost ?? (s.state === "ended" ? s.why : "")),
  });
}

/** mirror reads one field each of Sample and Beast in package talk. */
function mirror() {
  const view = new View(3, { struct: [[9, "text", "string"]] }), space = new Space(4, { struct: [[3, "name", "string"]] });
  let text = "";
  view.subscribe(() => {
    if (view.state.text !== text) say("view", view.state.text);
    text = view.state.text;
  });
  space.onEnter((e) => say("space enter", e.state.name));
  space.onChange((e) => say("space change", e.state.name));
  space.onLeave((e) => say("space leave", e.state.name));
  views = new Views(view, space);
}

async function call(id, method, args) {
  try {
    say("reply", id, hex(await client.call(Number(method), bytes(args))));
  } catch (err) {
    if (err instanceof StatusError) say("status", id, err.code, err.user, err.text);
    else say(err instanceof InDoubtError ? "doubt" : "closed", id);
  }
}

const commands = {
  start, mirror, call,
  silence: (ms) => { silenceTimeout = Number(ms); },
  ticket: (url, token) => answer({ url, token }),
  answer: (status, ...text) => answer({ status: Number(status), text: async () => text.join(" ") }),
  send: (method, args) => client.send(Number(method), bytes(args)),
  break: () => client.break(),
  close: () => client.close(),
};

for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...words] = line.split(" ");
  commands[command](...words);
}
process.exit(0);

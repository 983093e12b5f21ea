// SPDX-License-Identifier: MIT

// The work of one contender on Node.js: node work.mjs CASE CONTENDER. Each line on standard
// input is a number of operations, each line on standard output what processor time they took.

import { createInterface } from "node:readline";

const [, , name, who] = process.argv;
const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const next = async () => (await lines.next()).value;

const PLAYERS = 200, CELL = 160;

/** The same values as in bench/cases/sheet. */
const INTS = Array.from({ length: 12 }, (_, i) => `i${i + 1}`), FLOATS = Array.from({ length: 6 }, (_, i) => `f${i + 1}`);
const FLAGS = Array.from({ length: 5 }, (_, i) => `b${i + 1}`), TEXTS = ["s1", "s2"], PARTS = [..."abcdefgh"];

async function sheet() {
  const { Schema, Encoder, defineTypes } = await import("@colyseus/schema");
  class Part extends Schema {}
  defineTypes(Part, Object.fromEntries([
    ...INTS.map((f) => [f, "int32"]), ...FLOATS.map((f) => [f, "float32"]), ...FLAGS.map((f) => [f, "boolean"]), ...TEXTS.map((f) => [f, "string"]),
  ]));
  class Sheet extends Schema {}
  defineTypes(Sheet, Object.fromEntries(PARTS.map((p) => [p, Part])));
  const state = new Sheet();
  PARTS.forEach((p, n) => {
    const part = new Part();
    [...INTS, ...FLOATS, ...FLAGS, ...TEXTS].forEach((f, i) => {
      part[f] = f[0] === "i" ? (n + 1) * 100 + i * 37 : f[0] === "f" ? n + 1 + i / 8 : f[0] === "b" ? true : `value ${i} of part ${n + 1}`;
    });
    state[p] = part;
  });
  const encoder = new Encoder(state);
  encoder.encodeAll();
  encoder.discardChanges();
  return { state, encoder };
}

const changes = (edit) => async () => {
  const { state, encoder } = await sheet();
  return (n) => {
    let bytes = 0;
    for (let i = 0; i < n; i++) {
      edit(state, i);
      bytes += encoder.encode().length;
      encoder.discardChanges();
    }
    if (bytes === 0) throw new Error("nothing was encoded");
    return { "push_bytes": bytes / n };
  };
};

async function zone() {
  const { Schema, Encoder, MapSchema, StateView, defineTypes, view } = await import("@colyseus/schema");
  class Walker extends Schema {}
  defineTypes(Walker, { x: "uint16", y: "uint16", hp: "uint16", maxHp: "uint16", level: "uint8", look: "uint8", kind: "uint8", name: "string" });
  class Zone extends Schema {}
  defineTypes(Zone, { players: { map: Walker } });
  return { Schema, Encoder, MapSchema, StateView, Walker, Zone, view };
}

/** spot spreads players over three by three cells, stride is a step to and fro; as in bench/cases. */
const spot = (i) => [
  ((2 + (i * 7919) % 3) * CELL + 40 + (i * 31) % 80) * 32, ((2 + Math.floor((i * 104729) / 7) % 3) * CELL + 40 + (i * 17) % 80) * 32,
];
const stride = (n, i) => (((Math.floor(n / 4) + i) % 2) * 10 - 5) * 32;

async function walkers() {
  const { Encoder, MapSchema, Walker, Zone, ...rest } = await zone();
  Encoder.BUFFER_SIZE = 1 << 20;
  const state = new Zone(), all = [];
  state.players = new MapSchema();
  for (let i = 0; i < PLAYERS; i++) {
    const w = new Walker(), [x, y] = spot(i);
    Object.assign(w, { x, y, hp: 100, maxHp: 100, level: 7, look: 0, kind: 1, name: `player ${i}` });
    state.players.set(String(i), w);
    all.push(w);
  }
  const encoder = new Encoder(state);
  const step = (n) => all.forEach((w, i) => { const s = stride(n, i); w.x += s; w.y -= s; });
  return { state, encoder, all, step, Zone, ...rest };
}

async function ticks() {
  const { encoder, all, step, StateView } = await walkers();
  const views = all.map(() => {
    const view = new StateView();
    for (const w of all) view.add(w);
    return view;
  });
  const tell = () => {
    const it = { offset: 0 };
    encoder.encode(it);
    const shared = it.offset;
    let bytes = 0;
    for (const view of views) bytes += encoder.encodeView(view, shared, it).length;
    encoder.discardChanges();
    return bytes;
  };
  tell();
  let tick = 0;
  return (n) => {
    let bytes = 0;
    for (let i = 0; i < n; i++) { step(++tick); bytes += tell(); }
    return { "client_bytes": bytes / n / PLAYERS };
  };
}

async function theirClient() {
  const { Decoder, Callbacks } = await import("@colyseus/schema");
  const { encoder, step, Zone } = await walkers();
  const first = encoder.encodeAll().slice();
  encoder.discardChanges();
  const frames = [];
  for (let t = 0; t < 200; t++) {
    step(t);
    frames.push(encoder.encode().slice());
    encoder.discardChanges();
  }
  const seen = new Zone(), decoder = new Decoder(seen), callbacks = Callbacks.get(decoder);
  let heard = 0;
  callbacks.onAdd("players", (w) => { callbacks.onChange(w, () => { heard++; }); });
  decoder.decode(first);
  return takes((i) => decoder.decode(frames[i % frames.length]), () => heard);
}

async function ourClient() {
  const { Space, Views } = await import("../../../clients/ts/dist/index.js");
  const frames = JSON.parse(await next()).map((b) => ({ event: 127, data: new Uint8Array(Buffer.from(b, "base64")), volatile: true }));
  const shape = [[1, "pos", { pack: 2, per: 32 }], ...["hp", "maxHp", "level", "look", "kind"].map((f, i) => [i + 2, f, "uint"]), [7, "name", "string"]];
  const zone = new Space(1, { struct: shape }), views = new Views(zone);
  let heard = 0;
  zone.onChange((_, fields) => { if (fields & 1) heard++; });
  const [everything, ...steps] = frames;
  views.take(everything);
  return takes((i) => {
    if (i % steps.length === 0) zone.seq = 0; // the same ticks again
    views.take(steps[i % steps.length]);
  }, () => heard);
}

/** takes checks that each tick was heard of by all players. */
const takes = (take, heard) => {
  let at = 0;
  return (n) => {
    const before = heard();
    for (let i = 0; i < n; i++) take(at++);
    if (heard() - before < n * PLAYERS * 0.9) throw new Error(`${n} ticks, but ${heard() - before} callbacks`);
    return {};
  };
};

const work = {
  "live/one": changes((s, i) => { s.g.i5 = i & 1023; }),
  "live/another": changes((s, i) => { s[PARTS[i & 7]].i5 = i & 1023; }),
  "live/twenty": changes((s, i) => PARTS.forEach((p, j) => {
    s[p].i3 = (i + j) & 1023;
    s[p].f2 = i & 1023;
    if (j < 4) s[p].i9 = i & 1023;
  })),
  "live/everything": async () => {
    const { encoder } = await sheet();
    return (n) => {
      let bytes = 0;
      for (let i = 0; i < n; i++) bytes = encoder.encodeAll().length;
      return { "push_bytes": bytes };
    };
  },
  "live/zone/walk": ticks,
  "live/client": who === "colyseus" ? theirClient : ourClient,
};

const run = await work[name]();
for (let line; (line = await next()) !== undefined;) {
  const begin = process.cpuUsage(), figures = run(Number(line)), took = process.cpuUsage(begin);
  console.log(JSON.stringify({ nanos: 1000 * (took.user + took.system), figures }));
}

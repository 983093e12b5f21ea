// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { View, Views } from "../dist/index.js";

// The pushes are recorded by gate/live/recorded_test.go, which has the same struct.
const recorded = JSON.parse(readFileSync(new URL("views.json", import.meta.url), "utf8"));

// What `troupe gen -ts` writes for that struct; its test keeps the file.
const generated = readFileSync(new URL("sample.ts", import.meta.url), "utf8");
const sample = new Function(`return ${/super\(3, (.*)\);/.exec(generated)[1]}`)();

const bytes = (hex) => Uint8Array.from(Buffer.from(hex, "hex"));
const push = (hex) => ({ event: 127, data: bytes(hex), volatile: false });

/** plain returns a state, or what Go writes of it to JSON, with null for all that is empty. */
function plain(v, name) {
  if (v === undefined || v === null || v === "0001-01-01T00:00:00Z") return null;
  if (name === "wait" && v < 1e6) return v * 1e6;
  if (typeof v === "bigint") return Number(v);
  if (v instanceof Date) return v.toISOString();
  if (v instanceof Uint8Array) return v.length ? Buffer.from(v).toString("base64") : null;
  if (Array.isArray(v)) return v.length ? v.map((e) => plain(e)) : null;
  if (typeof v !== "object") return v;
  const entries = v instanceof Map ? [...v].map(([k, e]) => [String(k), e]) : Object.entries(v).map(([k, e]) => [k[0].toLowerCase() + k.slice(1), e]);
  return entries.length ? Object.fromEntries(entries.map(([k, e]) => [k, plain(e, k)])) : null;
}

test("views read what the server writes", () => {
  const view = new View(3, sample), views = new Views(view);
  for (const [i, step] of recorded.entries()) {
    const before = view.state;
    assert.equal(views.take(push(step.push)), true);
    assert.deepEqual(plain(view.state), plain(step.state), `after push ${i}`);
    assert.notEqual(view.state, before);
    assert.equal(view.state.grid === before.grid, i !== 10, "what did not change stays the same object");
  }
  assert.equal(views.take({ event: 1, data: new Uint8Array(0), volatile: false }), false);
});

test("listeners hear of real differences only", () => {
  const view = new View(3, sample), views = new Views(view), heard = [];
  const stop = view.on((s) => s.text, (now, before) => heard.push([now, before]));
  view.on((s) => s.parts.get("a")?.power ?? 0, (now) => heard.push(now));
  for (const step of recorded.slice(0, 8)) views.take(push(step.push));
  assert.deepEqual(heard, [["", undefined], 0, ["hé\u{1F409}", ""], 2]);
  const parts = view.state.parts;

  // Everything again, of a later viewer and another source: only what differs counts.
  const everything = (number, text) => push(head(1, 9, 1, [1n, 1n << 60n, number]) + text);
  heard.length = 0;
  views.take(everything(4n, "4a0178")); // an older viewer
  assert.deepEqual(heard, []);
  views.take(everything(6n, "4a0178"));
  assert.deepEqual(heard, [["x", "hé\u{1F409}"], 0]);
  assert.equal(parts.get("a").power, 2, "old states stay as they were");

  // The source that was left says nothing any more.
  views.take(push(recorded[8].push));
  assert.equal(view.state.list.length, 0);
  stop();
  views.take(push(head(2, 9, 2)));
  assert.equal(view.shown, false);
  assert.equal(view.state.text, "");
  assert.equal(heard.length, 2);
});

test("clients of another version see what they know", () => {
  const gone = ["flag", "when", "parts", "best", "list"];
  const older = sample.struct.filter(([, name]) => !gone.includes(name));
  const newer = [[90, "fresh", "string"], [91, "more", { map: ["int", "int"] }], ...sample.struct];
  for (const struct of [older, newer]) {
    const view = new View(3, { struct }), views = new Views(view);
    for (const step of recorded) {
      views.take(push(step.push));
      const want = plain(step.state);
      for (const [number, name] of struct) {
        assert.deepEqual(plain(view.state[name], name), number < 90 ? want[name] : plain(name === "fresh" ? "" : null), name);
      }
    }
  }
});

test("a trace hears of each value that changes", () => {
  class SampleView extends View {}
  const views = new Views(new SampleView(3, sample)), heard = [];
  views.take(push(recorded[0].push));
  views.trace = (path, before, after) => heard.push([path, before, after]);
  for (const step of recorded.slice(4, 8)) views.take(push(step.push));
  assert.deepEqual(heard, [
    ["SampleView.place.y", 0, -7],
    ["SampleView.bag[-4]", undefined, 1n << 40n],
    ["SampleView.parts[a]", undefined, { name: "axe", power: 0, marks: [1, 2, 3] }],
    ["SampleView.parts[a].power", 0, 2], ["SampleView.parts[a].marks[1]", 2, 9], ["SampleView.parts[a].marks[2]", 3, undefined],
  ]);
});

test("pushes that are cut off change nothing", () => {
  for (const step of recorded) {
    for (let n = 2; n < step.push.length; n += 2) {
      const view = new View(3, sample), views = new Views(view), before = view.state;
      try { views.take(push(step.push.slice(0, n))); } catch (err) {
        assert.match(err.message, /troupe: changes/);
        assert.equal(view.state, before);
      }
    }
  }
});

/** head writes the front of a push for view 3. */
function head(what, source, seq, viewer = []) {
  let out = "";
  for (let v of [BigInt(3 * 4 + what), BigInt(source), BigInt(seq), ...viewer]) {
    for (; v > 127n; v >>= 7n) out += (Number(v & 127n) | 128).toString(16).padStart(2, "0");
    out += Number(v).toString(16).padStart(2, "0");
  }
  return out;
}

test("mirrors of one type are told apart by their slots", () => {
  const own = new View(3, sample), friend = new View(3, sample).inSlot(1), views = new Views(own, friend);
  views.take(push(recorded[0].push));
  assert.equal(friend.shown, false);
  views.take(push("8d808002" + "0901" + "010101" + "4a0178")); // everything of view 3 in slot 1
  assert.deepEqual([own.state.text, friend.state.text], ["hé\u{1F409}", "x"]);
  assert.throws(() => new Views(own, new View(3, sample)), /use inSlot/);
  assert.throws(() => own.inSlot(256), RangeError);
});

test("elements beyond an array are skipped", () => {
  const view = new View(3, sample);
  new Views(view).take(push("0d0101010105" + "8b01" + "100118021804" + "10051806" + "8c01")); // indexes 1, 2 and 5 of the grid
  assert.deepEqual(view.state.grid, [0, 1]);
});

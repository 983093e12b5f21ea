// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Space, Views } from "../dist/index.js";

// The pushes are recorded by gate/live/recordedspace_test.go, which has the same struct.
const recorded = JSON.parse(readFileSync(new URL("spaces.json", import.meta.url), "utf8"));

// What `troupe gen -ts` writes for that struct; its test keeps the file.
const generated = readFileSync(new URL("beast.ts", import.meta.url), "utf8");
const beast = new Function(`return ${/super\(4, (.*)\);/.exec(generated)[1]}`)();
const field = new Function(`return ${/BeastField = (\{.*\})/.exec(generated)[1]}`)();

const bytes = (hex) => Uint8Array.from(Buffer.from(hex, "hex"));
const push = (data) => ({ event: 127, data, volatile: true });

/** play takes the first pushes, and notes what the listeners hear. */
function play(steps) {
  const space = new Space(4, beast), views = new Views(space), heard = [];
  space.onEnter((e) => heard.push(`+${e.state.name}`));
  space.onChange((e, fields) => heard.push(`${e.state.name} ${Object.keys(field).filter((f) => fields & field[f])}`));
  space.onLeave((e) => heard.push(`-${e.state.name}`));
  space.onEvent((e, event, data) => heard.push(`${e.state.name}: ${event} ${Buffer.from(data)}`));
  for (const step of steps) assert.equal(views.take(push(bytes(step.push))), true);
  return { space, views, heard };
}

test("spaces read what the server writes", () => {
  recorded.forEach((_, i) => {
    const { space } = play(recorded.slice(0, i + 1));
    const got = Object.fromEntries([...space.seen].map(([handle, e]) => [handle, e.state]));
    const want = Object.fromEntries(Object.entries(recorded[i].seen).map(([handle, b]) =>
      [handle, { pos: b.Pos, hp: b.HP, name: b.Name, marks: b.Marks ?? [], aim: b.Aim }]));
    assert.deepEqual(got, want, `after push ${i}`);
    assert.equal(space.own?.state.name, "ann");
  });
});

test("listeners hear of each real difference once, and of what is near from the first", () => {
  const { space, heard } = play(recorded);
  assert.deepEqual(heard, [
    "+cid", "+ann", "+bob",
    "ann pos", "bob hp",
    "bob aim",
    "bob pos", "bob: 300 ouch",
    "-cid", "ann pos", // a crossing is two pushes
    "+cid", "ann pos", "-bob",
    "-cid",
    "+cid",
    "cid aim", "ann aim", // who is in no team sees no aim, not even the own
    "cid: 1 dies", "-cid",
  ]);
  const late = [];
  const stop = space.onEnter((e) => late.push(e.state.name));
  assert.deepEqual(late, ["ann"]);
  stop();
});

test("a space that was left says nothing any more", () => {
  const { space, views, heard } = play(recorded.slice(0, 2));
  const everything = bytes(recorded[0].push);
  const other = everything.slice();
  other[1]++; // the source
  heard.length = 0;
  views.take(push(other));
  assert.deepEqual(heard, ["-cid", "-ann", "-bob", "+cid", "+ann", "+bob"], "handles mean others in another space");
  views.take(push(bytes(recorded[2].push)));
  assert.equal(heard.length, 6);
  assert.equal(space.seen.size, 3);
});

test("large pushes come in parts", () => {
  const whole = bytes(recorded[0].push), space = new Space(4, beast), views = new Views(space);
  const part = (from, to) => push(Uint8Array.of(4 * 4 + 3, 9, 1, whole.length, from, ...whole.subarray(from, to)));
  assert.ok(whole.length < 128);
  views.take(part(0, 20));
  views.take(part(40, 60)); // one was lost
  assert.equal(space.seen.size, 0);
  for (let at = 0; at < whole.length; at += 20) views.take(part(at, at + 20));
  assert.equal(space.seen.size, 3);
});

test("pushes that are cut off do no harm", () => {
  for (const step of recorded) {
    const all = bytes(step.push);
    for (let n = 1; n < all.length; n++) {
      const { views } = play(recorded.slice(0, 1));
      try { views.take(push(all.slice(0, n))); } catch (err) { assert.match(err.message, /troupe: changes/); }
    }
  }
});

test("the number of an event can be negative", () => {
  const minusThree = "fdffffff0f", threeHundred = "ac02";
  const steps = recorded.map(({ push }) => ({
    push: push.replace(`0e090d8005600400${threeHundred}`, `11090d8005600400${minusThree}`), // the section grows by 3 bytes
  }));
  assert.ok(play(steps).heard.includes("bob: -3 ouch"));
});

// SPDX-License-Identifier: MIT

// Plays the duel of gate/conversations/rooms_test.go: node duel.mjs <url> <token>. That test copies
// this file into a folder with the compiled talk.ts and a version of @troupe/client.
import { Client, StatusError, Views } from "@troupe/client";
import { Card, DuelClient, DuelistClient, ProfileView, RaiseEvents, Status, TableView } from "./talk.js";

const [url, token] = process.argv.slice(2);
const profile = new ProfileView(), table = new TableView(), raises = new RaiseEvents(), views = new Views(profile, table, raises);
const raised = [];
raises.subscribe(({ by, amount }) => raised.push(`${by}:${amount}:${table.state.pot}`));
const client = new Client({ login: async () => ({ url, token }), onPush: (push) => views.take(push) });
const duel = new DuelClient(client);

function until(view, condition) {
  return new Promise((resolve) => {
    const check = () => condition(view.state) && resolve();
    view.subscribe(check);
    check();
  });
}

async function refusal(call) {
  try {
    await call;
    return "none";
  } catch (err) {
    if (!(err instanceof StatusError)) throw err;
    return `${err.code} ${err.user}`;
  }
}

await until(profile, (p) => p.at.playing);
const { kind, seat } = profile.state.at;
await until(table, (t) => t.info.members[seat]?.status === Status.Present);
console.log("seated", kind, seat, table.state.info.members[seat].name);
const pick = await duel.pick(Card.Shield);
console.log("pick", pick.by, pick.picked);
console.log("pot", await duel.pot());
console.log("bid", await duel.bid(4));
console.log("overbid", await refusal(duel.bid(7)));
console.log("pot", await duel.pot());
console.log("say", (await duel.say("ä".repeat(98))).length);
console.log("oversize", await refusal(duel.say("ä".repeat(99))));
await duel.steer(3, 4);
duel.sendSteer(5, -6);
await until(table, (t) => t.x === 5);
console.log("steered", table.state.steered, table.state.y);
console.log("raises", ...raised);
await new DuelistClient(client).leave();
console.log("left", await refusal(duel.pot()));
process.exit(0);

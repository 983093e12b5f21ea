// SPDX-License-Identifier: MIT

import { Client, Views } from "@troupe/client";
import { account, progress, showSession } from "./account.js";
import { explain, once } from "./action.js";
import { PlayerClient, PlayerDataView } from "./game.js";

const $ = (id) => document.getElementById(id);

const data = new PlayerDataView(); // mirrors PlayerData of the server
let views = new Views(data); // passes each push to its mirror
let online = false;

const client = new Client({
  login: account.login,
  onPush: (push) => views.take(push),
  onState: (event) => {
    online = ["connected", "resumed", "lossy"].includes(event.state);
    $("status").textContent = online ? "" : "Reconnecting…";
    $("game").hidden = event.state === "ended"; // the account screen says why
    showSession(event);
    draw();
  },
});
const player = new PlayerClient(client);

function draw() {
  for (const field of ["gold", "miners", "price"]) $(field).textContent = data.shown ? data.state[field].toLocaleString() : "…";
  $("dig").disabled = !online;
  $("hire").disabled = !online || !data.shown || data.state.gold < data.state.price;
}
data.subscribe(draw);

/** Each field except the price counts as progress, including those that you add. */
progress.isEmpty = () => {
  const amounts = Object.values({ ...data.state, price: 0 }).map((value) => value?.size ?? value?.length ?? value);
  return online && data.shown && !amounts.some(Boolean);
};

/** Shows the error of a call, or clears the previous one. @type {(call: Promise<unknown>) => Promise<void>} */
async function report(call) {
  const text = await call.then(() => "", explain);
  if (online) $("status").textContent = text;
}
$("dig").onclick = () => report(player.dig()); // each click counts
$("hire").onclick = once(() => report(player.hire()));

// SPDX-License-Identifier: MIT

import { Client, Views } from "@troupe/client";
import { account, showAccount } from "./account.js";
import { PlayerClient, PlayerDataView } from "./game.js";

const $ = (id) => document.getElementById(id);

const data = new PlayerDataView(); // mirrors PlayerData of the server
let views = new Views(data); // passes each push to its mirror
let online = false;

const client = new Client({
  login: account.login,
  onPush: (push) => views.take(push),
  onState: ({ state, why }) => {
    online = state !== "disconnected" && state !== "ended";
    $("status").textContent = online ? "" : state === "ended" ? `Session ended (${why}). Reload to play here.` : "Reconnecting…";
    if (state === "connected" || state === "ended") showAccount();
    draw();
  },
});
const player = new PlayerClient(client);

function draw() {
  const { gold, miners, price } = data.state;
  $("gold").textContent = gold.toLocaleString();
  $("miners").textContent = miners;
  $("price").textContent = data.shown ? price : "…";
  $("dig").disabled = !online;
  $("hire").disabled = !online || !data.shown || gold < price;
}
data.subscribe(draw);

/** Shows the error of a call, or clears the previous one. */
function report(call) {
  call.then(() => "", (err) => err.message).then((text) => { if (online) $("status").textContent = text; });
}
$("dig").onclick = () => report(player.dig());
$("hire").onclick = () => report(player.hire());

// SPDX-License-Identifier: MIT

// The connection to the server, and the state that it synchronizes.

import { Client, InDoubtError, Views } from "@troupe/client";
import { account, progress, showSession } from "./account.js";
import { $ } from "./dom.js";
import { ArenaClient, ArenaDataView, PlayerClient, PlayerDataView, RunnerSpace } from "./game.js";

/** Mirror PlayerData, ArenaData and ArenaData.Runners of the server. */
export const me = new PlayerDataView(), match = new ArenaDataView(), runners = new RunnerSpace();
const views = new Views(me, match, runners);

const FIRST_RATING = 1000; // see OnActivate in game/player.go
progress.isEmpty = () => me.shown && Number(me.state.gold) === 0 && me.state.rating === FIRST_RATING;

/** Reports whether match has the player's current arena. The two states arrive separately. @type {() => boolean} */
export const joined = () => match.shown && match.state.room.key === me.state.at.room;

const client = new Client({ login: account.login, onPush: (push) => views.take(push), onState: showConnection });

/** Call the methods of Player and Arena. */
export const player = new PlayerClient(client), arena = new ArenaClient(client);

/** Joins an open arena. A deploy can interrupt the call, and repeating it is harmless. @type {() => Promise<void>} */
export const play = () => player.play().catch((err) => (err instanceof InDoubtError ? player.play() : Promise.reject(err)));

/** @param {import("@troupe/client").State} event */
function showConnection(event) {
  // In a deploy, "reload" follows "disconnected" at once, and the client is offline until "connected".
  $("connection").hidden = !["disconnected", "reload"].includes(event.state);
  $("connection").textContent = "Reconnecting…";
  if (event.state === "ended") {
    $("match").hidden = $("paused").hidden = true;
    Object.assign($("lobby"), { hidden: false, className: "offline" }); // its account screen says why
  }
  showSession(event);
}

// SPDX-License-Identifier: MIT

// Chooses the screen by the player's state, so a reload returns to the same screen.

import { $, report } from "./dom.js";
import { drawLobby, loadTop } from "./lobby.js";
import { drawMatch } from "./match.js";
import { joined, match, me, player } from "./session.js";

function draw() {
  if (!me.shown) return; // keep the screen while the client reconnects
  $("paused").hidden = !me.state.at.paused; // the arena's rules have panicked, or its state does not load
  const inMatch = me.state.at.room !== "";
  if (inMatch && !joined()) return; // and until the arena's state has arrived
  if (!inMatch && $("lobby").hidden) loadTop();
  $("lobby").hidden = inMatch;
  $("match").hidden = !inMatch;
  if (inMatch) drawMatch();
  else drawLobby();
}
me.subscribe(draw);
match.subscribe(draw);

/** Follows a link with #party=CODE or #watch=KEY, once. */
function followLink() {
  const link = new URLSearchParams(location.hash.slice(1)), code = link.get("party"), key = link.get("watch");
  if (!me.shown || !(code || key)) return;
  history.replaceState(null, "", location.pathname + location.search);
  report(code ? player.joinParty(code) : player.watch(key));
}
me.subscribe(followLink);
addEventListener("hashchange", followLink);

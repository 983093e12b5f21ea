// SPDX-License-Identifier: MIT

// The screen between matches: the search, the party and the leaderboard.

import { once } from "./action.js";
import { $, copyLink, element, report } from "./dom.js";
import { me, play, player } from "./session.js";

const MAX_RANKED_PARTY = 2; // MaxParty of Matchmaker in game/game.go

export function drawLobby() {
  const { at, name, gold, rating } = me.state, { code, members } = at.party;
  if (document.activeElement !== $("nickname")) $("nickname").value = name;
  $("gold").textContent = gold.toLocaleString();
  $("rating").textContent = rating;

  $("idle").hidden = at.searching;
  $("searching").hidden = !at.searching;
  $("ranked").disabled = members.length > MAX_RANKED_PARTY;
  $("private").textContent = members.length > 1 ? "Play privately" : "Practice alone";
  $("hint").textContent = $("ranked").disabled ? `At most ${MAX_RANKED_PARTY} friends can search together.`
    : at.expired ? "The search has ended, because a player was away." : "";

  $("alone").hidden = code !== "";
  $("party").hidden = code === "";
  $("code").textContent = `${code.slice(0, 5)}-${code.slice(5)}`;
  $("friends").replaceChildren(...members.map((member) => friendRow(member, members[0].self)));
}

/** @type {(member: { id: number, name: string, self: boolean, present: boolean, busy: boolean }, leading: boolean) => HTMLElement} */
function friendRow({ id, name, self, present, busy }, leading) {
  const status = !present ? "away" : busy ? "busy" : "ready";
  const row = element("li", status, element("i", "dot"), element("span", "who", name), element("small", "", self ? "you" : status));
  if (leading && !self) row.append(Object.assign(element("button", "link", "Remove"), { onclick: once(() => report(player.removeFromParty(id))) }));
  return row;
}

export function loadTop() {
  report(player.top().then((lines) => $("top").replaceChildren(...lines.map(({ name, coins }, i) =>
    element("li", "", element("small", "", String(i + 1)), element("span", "who", name), element("b", "", coins.toLocaleString()), element("i", "coin"))))));
}

$("nickname").onchange = () => report(player.rename($("nickname").value.trim())).then(drawLobby);
$("play").onclick = once(() => report(play()));
$("ranked").onclick = once(() => report(player.playRanked()));
$("private").onclick = once(() => report(player.playPrivate()));
$("cancel").onclick = once(() => report(player.leave()));
$("createParty").onclick = once(() => report(player.createParty()));
$("leaveParty").onclick = once(() => report(player.leaveParty()));
$("invite").onclick = () => copyLink("party", me.state.at.party.code);
const joinParty = once(() => report(player.joinParty($("joinCode").value).then(() => $("join").reset())));
$("join").onsubmit = (event) => {
  event.preventDefault();
  joinParty(event);
};
// The windows of a browser share one account, except those with ?guest; see account.js.
$("second").onclick = once(async () => {
  const { code } = me.state.at.party;
  open(code ? `?guest#party=${code}` : "?guest", "_blank", "noopener,width=480,height=860");
});

// SPDX-License-Identifier: MIT

// The screen of a match: the clock, the scoreboard and the result.

import { once } from "./action.js";
import { $, copyLink, element, report } from "./dom.js";
import { COLORS } from "./floor.js";
import { Status } from "./game.js";
import { joined, match, me, play, player } from "./session.js";

/** @typedef {{ seat: number, name: string, status: number, coins: number, score: number }} Line */

export function drawMatch() {
  const { at, lastArena, lastPrize } = me.state, { room, countdown, seconds, endless } = match.state;
  const paid = !at.playing && lastArena === at.room, watching = !at.playing && !paid, lines = standings();
  $("mode").textContent = watching ? "Watching" : `${room.mode} ${endless ? "arena" : "match"}`;
  $("clock").hidden = endless;
  $("clock").textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
  $("clock").classList.toggle("urgent", seconds <= 5 && !room.over);
  $("scores").replaceChildren(...lines.map(scoreRow));

  $("result").hidden = !room.over && !paid;
  $("countdown").hidden = countdown === 0 || !$("result").hidden;
  $("countdown").textContent = countdown;
  $("controls").classList.toggle("invisible", !$("result").hidden);
  $("help").hidden = $("again").hidden = watching;
  $("leave").textContent = watching || endless ? "Leave" : "Give up";

  $("verdict").textContent = room.aborted ? "Match canceled" : verdict(lines, paid);
  $("prize").hidden = !paid;
  $("prizeGold").textContent = signed(lastPrize.gold);
  $("prizeRating").textContent = signed(lastPrize.rating);
  $("prizeRating").parentElement.hidden = room.mode !== "ranked";
  $("again").disabled = $("back").disabled = at.playing; // until the result has freed the seat
}

/** Returns the players, the best first. @returns {Line[]} */
function standings() {
  const { room, scores, endless } = match.state;
  const lines = room.members.map(({ name, status }, seat) => ({ seat, name, status, coins: scores[seat], score: status === Status.Gone ? -1 : scores[seat] }));
  return lines.filter((line) => !endless || line.status !== Status.Gone).sort((a, b) => b.score - a.score);
}

/** @type {(line: Line) => HTMLElement} */
function scoreRow({ seat, name, status, coins }) {
  const absence = { [Status.Absent]: "away", [Status.Gone]: "left" }[status] ?? "", own = seat === me.state.at.seat;
  const row = element("li", absence, element("i", "dot"), element("span", "who", name), element("small", "", absence || (own ? "you" : "")), element("b", "", String(coins)));
  row.style.setProperty("--color", COLORS[seat]);
  row.classList.toggle("own", own);
  return row;
}

/** @type {(lines: Line[], paid: boolean) => string} */
function verdict(lines, paid) {
  const { seat } = me.state.at, stayed = lines.some((line) => line.seat === seat && line.status !== Status.Gone);
  if (paid && !stayed) return "You left the arena";
  if (match.state.endless) return "All runners have left";
  if (lines.length < 2) return "Time is up";
  if (lines[0].score === lines[1].score) return "Draw";
  return lines[0].seat === seat ? "You win!" : `${lines[0].name} wins`;
}

/** @type {(n: number | bigint) => string} */
const signed = (n) => (n < 0 ? `−${-n}` : `+${n}`);

$("share").onclick = () => copyLink("watch", me.state.at.room);
$("leavePaused").onclick = $("back").onclick = once(() => report(player.leave()));
$("leave").onclick = once(async () => {
  const losesRating = me.state.at.playing && match.state.room.mode === "ranked";
  if (!losesRating || confirm("Give up, and lose this ranked match?")) await report(player.leave());
});
$("again").onclick = once(() => {
  if (match.state.endless) return report(play());
  return report(match.state.room.mode === "ranked" ? player.playRanked() : player.playPrivate());
});

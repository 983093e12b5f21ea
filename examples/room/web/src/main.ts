// SPDX-License-Identifier: MIT

import { actionButton, actions } from "./action.js";
import { drawBoard, makeBoard } from "./board.js";
import { askToGiveUp, drawCard } from "./card.js";
import { $, el } from "./dom.js";
import { Status } from "./game.js";
import { rescueFocus } from "./keyboard.js";
import { COLOURS, demo, isFree, wins } from "./rules.js";
import { as, client, connection, game, gameView, inGame, isComputer, nameOf, player, playerView } from "./server.js";
import "./style.css";
import { otherLanguage, words } from "./words.js";

/** turnTime and maxMissed of game.go. */
const TURN_MS = 20_000, MAX_MISSED = 2;

/** picking is set from a click on a colour until the move arrives, or the server refuses it. */
let picking = false, hovered = -1;

/** ask draws the page when a call has ended. It only logs an error, because the views show the current state. */
const ask = (call: Promise<unknown>) => void call.catch(console.info).finally(draw);

function draw(): void {
  const { room, board, sides, turn } = gameView.state, { at } = playerView.state;
  drawCard();
  const running = inGame() && !room.over, playing = running && at.playing && connection.state !== "ended";
  const isCovered = !$("card").hidden, myTurn = playing && turn === at.seat && !picking && !isCovered;
  document.body.className = playing ? "playing" : "resting";
  document.title = myTurn ? `● ${words.yourTurn}` : words.title;
  $("trouble").hidden = connection.state !== "offline";

  drawSides(playing);
  if (inGame()) {
    const hint = myTurn && hovered >= 0 ? wins(board, at.seat, hovered) : undefined;
    drawBoard(board, at.seat, sides.map((_, i) => i === at.seat ? "★" : isComputer(i) ? "⚙" : [...nameOf(i)][0]!), hint);
  }
  drawLine(playing);
  drawColours(playing, myTurn);
  leave.hidden = !playing || isCovered;
  if (isCovered && playing) rescueFocus($("card"));
  if (myTurn) rescueFocus(buttons.find((button) => !button.disabled));
}

const lineText = el("span"), back = actionButton(words.back, () => game.back());
const leave = Object.assign(actionButton(words.leave, askToGiveUp), { id: "leave" });

/** drawLine shows whose turn it is. */
function drawLine(playing: boolean): void {
  const { sides, turn } = gameView.state, { seat } = playerView.state.at;
  const away = playing && (sides[seat]?.missed ?? 0) >= MAX_MISSED;
  if (!away) back.remove();
  else if (!back.isConnected) lineText.after(back);
  if (!playing) lineText.textContent = "";
  else if (away) lineText.textContent = actions.problem || words.away;
  else lineText.textContent = turn === seat ? words.yourTurn : words.turn(nameOf(turn));
}

/** drawSides reuses its elements, so that the animation of the turn timers continues. */
function drawSides(playing: boolean): void {
  const list = $("seats"), { room, board, turn } = gameView.state, sides = inGame() ? gameView.state.sides : [];
  while (list.children.length > sides.length) list.lastChild!.remove();
  sides.forEach((s, i) => {
    const row = list.children[i] ?? list.appendChild(el("li", {}, el("b"), el("span", { className: "name" }), el("span", { className: "left" })));
    const [fields, who] = row.children, absent = playing && room.members[i]?.status === Status.Absent;
    row.className = `c${board.colours[board.owners.indexOf(i + 1)]}${playing && turn === i ? " turn" : ""}${absent ? " absent" : ""}`;
    fields!.textContent = String(s.fields);
    who!.textContent = absent ? `${nameOf(i)} (${words.absent})` : nameOf(i);
  });
  drawClock();
}

/** drawClock shows the time that is left for the turn. It uses the server's clock, because the device's may be wrong. */
function drawClock(): void {
  const { deadline } = gameView.state.room, now = client.serverNow();
  const left = deadline && now ? Math.max(0, deadline.getTime() - now) : 0;
  for (const bar of $("seats").querySelectorAll<HTMLElement>(".left")) {
    bar.style.width = bar.matches(".turn *") ? `${Math.min(100, 100 * left / TURN_MS)}%` : "0";
  }
}

const buttons = Array.from({ length: COLOURS }, (_, colour) => el("button", {
  type: "button", className: `c${colour}`, title: words.colours[colour]!,
  onclick: (e) => {
    if (e.detail > 1) return; // a double click is one move, even if the next turn begins at once
    picking = true;
    hovered = -1;
    ask(game.pick(gameView.state.moves, colour).catch((err) => { picking = false; throw err; }));
    draw();
  },
  onpointerenter: (e) => { if (e.pointerType === "mouse") { hovered = colour; draw(); } },
  onpointerleave: () => { hovered = -1; draw(); },
}));

function drawColours(playing: boolean, myTurn: boolean): void {
  const { board, sides } = gameView.state;
  $("colours").hidden = !playing;
  buttons.forEach((button, colour) => {
    const free = playing && isFree(board, sides.length, colour);
    const won = free ? wins(board, playerView.state.at.seat, colour).size : 0;
    button.disabled = !myTurn || !free;
    button.classList.toggle("taken", !free);
    button.textContent = won ? `+${won}` : "";
    button.ariaLabel = `${button.title} ${button.textContent}`;
  });
}

const ranking = el("div");

async function drawRanking(): Promise<void> {
  const { top, place, players } = await player.ranking();
  const rows = top.map((t) => el("li", {}, el("span", { className: "name" }, t.name || words.guest), el("b", {}, String(t.points))));
  ranking.replaceChildren(rows.length ? el("ol", {}, ...rows) : el("p", {}, words.nobody),
    ...(place > 0n ? [el("p", {}, words.place(place, players))] : []));
}

makeBoard($("board"));
$("line").append(lineText);
$("colours").append(...buttons);
$("colours").after(leave);
$("side").append(el("h2", {}, words.ranking), ranking, ...(as ? [] : [el("a", { href: "?as=2", target: "_blank" }, words.friend)]));
$("trouble").textContent = words.offline;
document.querySelector("h1")!.textContent = words.title;
$("language").textContent = words.other;
$("language").onclick = otherLanguage;

connection.onChange = actions.onChange = draw;
for (const view of [playerView, gameView]) view.subscribe(draw);
gameView.on((s) => s.moves, () => { picking = false; draw(); });
playerView.on((s) => s.games, () => ask(drawRanking())); // now, and after each game
setInterval(() => { // other players' games also change the ranking
  if (!playerView.state.at.playing && connection.state === "online" && !document.hidden) ask(drawRanking());
}, 5000);
setInterval(drawClock, 250);

const boards = demo();
setInterval(() => { if (!inGame()) drawBoard(boards.next().value!, 0, []); }, 900);
drawBoard(boards.next().value!, 0, []);
draw();

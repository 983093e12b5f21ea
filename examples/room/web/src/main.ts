// SPDX-License-Identifier: MIT

import { Client, Views } from "@troupe/client";
import { drawBoard, makeBoard } from "./board.js";
import { PlayerClient, PlayerDataView, RoomDataView, type RoomDataState } from "./game.js";
import { COLOURS, demo, isFree, wins } from "./rules.js";
import "./style.css";
import { otherLanguage, words } from "./words.js";

// State synchronization updates these views when the server changes a field. The page does not poll them.
const player = new PlayerDataView(), room = new RoomDataView();
const views = new Views(player, room);

// The secret identifies the player. ?as=2 selects a second player in the same browser.
const as = new URLSearchParams(location.search).get("as") ?? "";
const secret = localStorage.getItem("secret" + as) ?? crypto.getRandomValues(new Uint32Array(6)).join("-");
localStorage.setItem("secret" + as, secret);
const master = new URLSearchParams(location.hash.slice(1)).get("master") ?? "";

const client = new Client({
  login: () => fetch("login", { method: "POST", body: JSON.stringify({ secret, master }) }),
  onPush: (push) => { views.take(push); },
  onState: (s) => {
    online = s.state !== "disconnected";
    if (s.state === "ended") ended = true;
    draw();
  },
});
const me = new PlayerClient(client);

let online = true, ended = false, chosen = -1, hovered = -1;

const $ = (id: string) => document.getElementById(id)!;

/** el creates an element. Strings become text nodes, never HTML. */
function el<K extends keyof HTMLElementTagNameMap>(tag: K, set: Partial<HTMLElementTagNameMap[K]> = {}, ...inside: (Node | string)[]): HTMLElementTagNameMap[K] {
  const e: HTMLElementTagNameMap[K] = document.createElement(tag);
  Object.assign(e, set);
  e.append(...inside);
  return e;
}

/** ask draws the page when a call has ended. It only logs an error, because the views show the current state. */
const ask = (call: Promise<unknown>) => void call.catch((err: Error) => console.info(err.message)).finally(draw);

function draw(): void {
  const { board, seats, turn, over } = room.state;
  const seated = player.state.room !== "" && seats.length > 0, mine = player.state.seat;
  const playing = seated && !over, myTurn = playing && turn === mine && chosen !== room.state.moves;
  document.body.className = playing ? "playing" : "resting";
  document.title = myTurn ? `● ${words.yourTurn}` : words.title;
  $("trouble").hidden = online || ended;

  const name = (i: number) => i === mine ? words.you : seats[i]?.name || words.computer;
  drawSeats(seated ? seats : [], playing, name);

  if (seated) {
    const hint = myTurn && hovered >= 0 ? wins(board, mine, hovered) : undefined;
    drawBoard(board, mine, seats.map((s, i) => i === mine ? "★" : [...(s.name || "⚙")][0]!), hint);
  }
  const away = playing && (seats[mine]?.missed ?? 0) >= 2;
  $("line").replaceChildren(...(!playing ? [] : away
    ? [words.away, " ", el("button", { type: "button", textContent: words.back, onclick: () => ask(me.back()) })]
    : [myTurn ? words.yourTurn : words.turn(name(turn))]));
  drawColours(playing, myTurn);
  drawCard(seated, name);
}

/** drawSeats reuses its elements, so that the animation of the turn timers continues. */
function drawSeats(seats: RoomDataState["seats"], playing: boolean, name: (i: number) => string): void {
  const list = $("seats"), { board, turn, left } = room.state;
  while (list.children.length > seats.length) list.lastChild!.remove();
  seats.forEach((s, i) => {
    const row = list.children[i] ?? list.appendChild(el("li", {}, el("b"), el("span", { className: "name" }), el("span", { className: "left" })));
    const [fields, who, clock] = row.children as unknown as HTMLElement[], active = playing && turn === i;
    row.className = `c${board.colours[board.owners.indexOf(i + 1)]}${active ? " turn" : ""}`;
    fields!.textContent = String(s.fields);
    who!.textContent = name(i);
    clock!.style.width = active ? `${Math.min(100, left * 5)}%` : "0";
  });
}

const buttons = Array.from({ length: COLOURS }, (_, colour) => el("button", {
  type: "button", className: `c${colour}`, title: words.colours[colour]!,
  onclick: () => {
    chosen = room.state.moves;
    hovered = -1;
    ask(me.pick(room.state.moves, colour).catch((err) => { chosen = -1; throw err; }));
    draw();
  },
  onpointerenter: (e) => { if (e.pointerType === "mouse") { hovered = colour; draw(); } },
  onpointerleave: () => { hovered = -1; draw(); },
}));

function drawColours(playing: boolean, myTurn: boolean): void {
  const { board, seats } = room.state;
  $("colours").hidden = $("leave").hidden = !playing;
  buttons.forEach((button, colour) => {
    const free = playing && isFree(board, seats.length, colour);
    const won = free ? wins(board, player.state.seat, colour).size : 0;
    button.disabled = !myTurn || !free;
    button.classList.toggle("taken", !free);
    button.textContent = won ? `+${won}` : "";
    button.ariaLabel = `${button.title} ${button.textContent}`;
  });
}

let card = "";

/** drawCard shows the form that covers the board outside a game. It rebuilds the form only when its type changes. */
function drawCard(seated: boolean, name: (i: number) => string): void {
  const { seats, over } = room.state, { waiting } = player.state;
  const next = ended ? "ended" : waiting ? "waiting" : seated ? over ? "over" : "" : player.shown ? "home" : "";
  const form = $("card") as HTMLFormElement;
  form.hidden = next === "";
  if (next === card) return;
  card = next;
  const input = el("input", { id: "name", maxLength: 16, required: true, placeholder: words.name, value: player.state.name, autocomplete: "off" });
  const play = () => ask(me.play(input.value));
  const submit = (text: string, act: () => void) => {
    form.onsubmit = (e) => { e.preventDefault(); act(); };
    return el("button", { textContent: text });
  };
  switch (next) {
    case "home":
      form.replaceChildren(el("h2", { textContent: words.motto }), el("p", { textContent: words.rules }), input, submit(words.play, play));
      break;
    case "waiting":
      form.replaceChildren(el("h2", { textContent: words.waiting }), el("p", { id: "starts", textContent: words.starts }), submit(words.cancel, () => ask(me.cancel())));
      break;
    case "over": {
      const own = seats[player.state.seat]!, most = Math.max(...seats.map((s) => s.fields));
      const first = seats.filter((s) => s.fields === most).length;
      const how = own.fields === most ? first > 1 ? words.draw : words.won : own.points > 0 ? words.second : words.lost;
      const order = seats.map((s, i) => ({ s, i })).sort((a, b) => b.s.fields - a.s.fields);
      form.replaceChildren(el("h2", { textContent: how }),
        el("table", {}, ...order.map(({ s, i }) => el("tr", {}, el("td", { textContent: name(i) }), el("td", { textContent: String(s.fields) }), el("td", { textContent: words.points(s.points) })))),
        submit(words.again, play));
      break;
    }
    case "ended":
      form.replaceChildren(el("h2", { textContent: words.ended }), submit(words.here, () => location.reload()));
  }
}

let ranked = "";

async function drawRanking(): Promise<void> {
  const { top, place, players } = await me.ranking();
  const next = [place, players, player.state.games, ...top.flatMap((t) => [t.player, t.name, t.points])].join();
  if (next === ranked) return; // replacing the buttons could lose a click
  ranked = next;
  const rows = top.map((t) => {
    const row = el("li", {}, el("span", { className: "name", textContent: t.name }), el("b", { textContent: String(t.points) }));
    if (master) {
      row.append(el("button", { type: "button", textContent: "✎", title: words.rename, onclick: () => {
        const name = prompt(words.rename, t.name);
        if (name) ask(me.rename(t.player, name).then(drawRanking));
      } }));
    }
    return row;
  });
  $("side").replaceChildren(el("h2", { textContent: words.ranking }),
    rows.length ? el("ol", {}, ...rows) : el("p", { textContent: words.nobody }),
    ...(place > 0n ? [el("p", { textContent: words.place(place, players) })] : []),
    ...(as ? [] : [el("a", { href: "?as=2", target: "_blank", textContent: words.friend })]));
}

makeBoard($("board"));
$("colours").append(...buttons);
$("trouble").textContent = words.offline;
document.querySelector("h1")!.textContent = words.title;
$("leave").textContent = words.leave;
$("leave").onclick = () => ask(me.leave());
$("language").textContent = words.other;
$("language").onclick = otherLanguage;
for (const view of [player, room]) view.subscribe(draw);
player.on((s) => s.games, () => ask(drawRanking())); // now, and after each game
setInterval(() => { if (card && online && !document.hidden) ask(drawRanking()); }, 5000); // other players' games also change the ranking
const boards = demo();
setInterval(() => { if (!(player.state.room && room.state.seats.length)) drawBoard(boards.next().value!, 0, []); }, 900);
drawBoard(boards.next().value!, 0, []);
draw();

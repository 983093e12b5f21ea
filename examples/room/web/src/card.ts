// SPDX-License-Identifier: MIT

// The form that covers the board outside a running game.

import { StatusError } from "@troupe/client";
import { $, el } from "./dom.js";
import { account, connection, gameView, inGame, isComputer, nameOf, player, playerView } from "./server.js";
import { words } from "./words.js";

/** The texts for the codes of errors in data.go and in package room. */
const refusals: Record<number, string> = {
  1: words.badName,
  1_001_002: words.notReady,
  1_001_005: words.noParty,
  1_001_006: words.full,
  1_001_007: words.notReady,
  1_001_010: words.tooMany,
};

const form = $("card") as HTMLFormElement;
const name = el("input", { id: "name", maxLength: 16, required: true, placeholder: words.name, autocomplete: "off" });
const code = el("input", { id: "code", maxLength: 32, required: true, placeholder: words.code, autocomplete: "off", spellcheck: false });
const members = el("ul", { id: "members" });
const problem = el("p", { id: "problem", role: "alert" });

let entersCode = false, shown = "", shownMembers = "";

type Action = () => unknown;

/** perform shows the error of an action on the card. */
async function perform(action: Action): Promise<void> {
  problem.textContent = "";
  try {
    await action();
  } catch (err) {
    problem.textContent = (err instanceof StatusError && refusals[err.user]) || words.failed;
  }
  drawCard();
}

/** named returns an action that first saves the name from the form. */
const named = (action: Action): Action => async () => {
  if (!name.reportValidity()) return;
  if (name.value !== playerView.state.name) await player.rename(name.value);
  await action();
};

function submit(text: string, action: Action): HTMLElement {
  form.onsubmit = (event) => {
    event.preventDefault();
    void perform(action);
  };
  return el("button", { textContent: text });
}

const link = (text: string, action: Action): HTMLElement => el("button", { type: "button", textContent: text, onclick: () => perform(action) });
const title = (text: string): HTMLElement => el("h2", { textContent: text });

function afterGame(): HTMLElement[] {
  const again = () => gameView.state.room.mode === "friends" ? player.playWithFriends() : player.play();
  return [submit(words.again, again), el("nav", {}, link(words.home, () => player.leave()))];
}

function results(): HTMLElement[] {
  const { sides } = gameView.state, own = sides[playerView.state.at.seat]!;
  const most = Math.max(...sides.map((s) => s.fields)), winners = sides.filter((s) => s.fields === most).length;
  const asFirst = winners > 1 ? words.draw : words.won, otherwise = own.points > 0 ? words.second : words.lost;
  const rows = [...sides.entries()].sort(([, a], [, b]) => b.fields - a.fields)
    .map(([i, s]) => el("tr", {}, el("td", {}, nameOf(i)), el("td", {}, String(s.fields)), el("td", {}, words.points(s.points))));
  return [title(own.fields === most ? asFirst : otherwise), el("table", {}, ...rows)];
}

const cards = {
  home: () => [
    title(words.motto), el("p", {}, words.rules), name, submit(words.play, named(() => player.play())),
    el("nav", {}, link(words.invite, named(() => player.createParty())), link(words.haveCode, () => { entersCode = true; })),
  ],
  join: () => [
    title(words.haveCode), name, code, submit(words.join, named(() => player.joinParty(code.value))),
    el("nav", {}, link(words.home, () => { entersCode = false; })),
  ],
  party: () => [
    el("p", { id: "invitation" }, playerView.state.at.party.code.replace(/^.{5}/, "$&-")), el("p", {}, words.share), members,
    submit(words.start, () => player.playWithFriends()),
    el("nav", {}, link(words.together, () => player.play()), link(words.leaveParty, () => player.leaveParty())),
  ],
  waiting: () => [title(words.waiting), el("p", { id: "starts" }, words.starts), submit(words.cancel, () => player.leave())],
  over: () => [...results(), ...afterGame()],
  aborted: () => [title(words.aborted), el("p", {}, words.noPoints), ...afterGame()],
  lostSeat: () => [title(words.lostSeat), el("p", {}, words.noPoints), ...afterGame()],
  ended: () => [title(words.ended), submit(words.here, () => location.reload())],
  refused: () => [title(words.refused), submit(words.newGuest, () => account.do("guest").then(() => location.reload()))],
  none: () => [],
} satisfies Record<string, () => HTMLElement[]>;

function chooseCard(): keyof typeof cards {
  const { at } = playerView.state, { room } = gameView.state;
  if (connection.state === "ended" || connection.state === "refused") return connection.state;
  if (at.searching) return "waiting";
  if (at.playing || !playerView.shown) return "none";
  if (inGame()) {
    if (room.aborted) return "aborted";
    if (isComputer(at.seat)) return "lostSeat";
    return room.over ? "over" : "none";
  }
  if (at.party.code) return "party";
  return entersCode ? "join" : "home";
}

function drawMembers(): void {
  const all = playerView.state.at.party.members, next = JSON.stringify(all);
  if (next === shownMembers) return; // replacing the buttons could lose a click
  shownMembers = next;
  members.replaceChildren(...all.map((m) => {
    const note = !m.present ? words.absent : m.busy ? words.busy : "";
    const row = el("li", {}, el("span", { className: "name" }, m.name || words.guest), el("small", {}, m.self ? words.you : note));
    if (all[0]!.self && !m.self) {
      row.append(Object.assign(link("✕", () => player.removeFromParty(m.id)), { title: words.remove, ariaLabel: words.remove }));
    }
    return row;
  }));
}

/** drawCard rebuilds the form only when its type changes, so that the inputs keep the focus. */
export function drawCard(): void {
  const next = chooseCard();
  form.hidden = next === "none";
  drawMembers();
  if (next === shown) return;
  shown = next;
  entersCode &&= next === "join";
  problem.textContent = playerView.state.at.expired && (next === "home" || next === "party") ? words.expired : "";
  form.replaceChildren(...cards[next](), problem);
}

playerView.on((s) => s.name, () => { name.value = playerView.state.name; });

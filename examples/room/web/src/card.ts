// SPDX-License-Identifier: MIT

// The form that covers the board outside a running game, and for a question.

import { actionButton, actions, perform, type Action } from "./action.js";
import { $, el } from "./dom.js";
import type { Ending } from "./ending.js";
import { rescueFocus } from "./keyboard.js";
import { changeAccount, connection, gameView, inGame, isComputer, nameOf, player, playerView } from "./server.js";
import { words } from "./words.js";

const form = $("card") as HTMLFormElement;
const name = el("input", { id: "name", maxLength: 16, required: true, placeholder: words.name, autocomplete: "off" });
const code = el("input", { id: "code", maxLength: 32, required: true, placeholder: words.code, autocomplete: "off", spellcheck: false });
const members = el("ul", { id: "members" });
const problem = el("p", { id: "problem", role: "alert" });

let entersCode = false, asksToGiveUp = false, shown = "", shownMembers = "";

export function askToGiveUp(): void { asksToGiveUp = true; }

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
  return actionButton(text);
}

const title = (text: string): HTMLElement => el("h2", { textContent: text });

function afterGame(): HTMLElement[] {
  const again = () => gameView.state.room.mode === "friends" ? player.playWithFriends() : player.play();
  return [submit(words.again, again), el("nav", {}, actionButton(words.home, () => player.leave()))];
}

function results(): HTMLElement[] {
  const { sides } = gameView.state, own = sides[playerView.state.at.seat]!;
  const most = Math.max(...sides.map((s) => s.fields)), winners = sides.filter((s) => s.fields === most).length;
  const asFirst = winners > 1 ? words.draw : words.won, otherwise = own.points > 0 ? words.second : words.lost;
  const rows = [...sides.entries()].sort(([, a], [, b]) => b.fields - a.fields)
    .map(([i, s]) => el("tr", {}, el("td", {}, nameOf(i)), el("td", {}, String(s.fields)), el("td", {}, words.points(s.points))));
  return [title(own.fields === most ? asFirst : otherwise), el("table", {}, ...rows)];
}

function ended(ending: Ending): HTMLElement[] {
  const reload = () => location.reload();
  switch (ending.cause) {
    case "elsewhere":
      return [title(words.elsewhere), submit(words.here, reload)];
    case "outdated":
      return [title(words.outdated), submit(words.reload, reload)];
    case "unknownAccount":
      return [title(words.refused), submit(words.newGuest, () => changeAccount("guest"))];
    case "erasing":
      return [title(words.erasing), submit(words.newGuest, () => changeAccount("guest"))];
    case "banned":
      return [title(ending.until ? words.bannedUntil(ending.until) : words.banned), el("p", {}, ending.reason), submit(words.tryAgain, reload)];
    case "deleted":
      return [title(words.deleted(ending.at)), submit(words.undelete, () => changeAccount("undelete"))];
    case "other":
      return [title(words.ended), submit(words.tryAgain, reload)];
  }
}

const cards = {
  home: () => [
    title(words.motto), el("p", {}, words.rules), name, submit(words.play, named(() => player.play())),
    el("nav", {}, actionButton(words.invite, named(() => player.createParty())), actionButton(words.haveCode, () => { entersCode = true; })),
  ],
  join: () => [
    title(words.haveCode), name, code, submit(words.join, named(() => player.joinParty(code.value))),
    el("nav", {}, actionButton(words.home, () => { entersCode = false; })),
  ],
  party: () => [
    el("p", { id: "invitation" }, playerView.state.at.party.code.replace(/^.{5}/, "$&-")), el("p", {}, words.share), members,
    submit(words.start, () => player.playWithFriends()),
    el("nav", {}, actionButton(words.together, () => player.play()), actionButton(words.leaveParty, () => player.leaveParty())),
  ],
  waiting: () => [title(words.waiting), el("p", { id: "starts" }, words.starts), submit(words.cancel, () => player.leave())],
  over: () => [...results(), ...afterGame()],
  aborted: () => [title(words.aborted), el("p", {}, words.noPoints), ...afterGame()],
  lostSeat: () => [title(words.lostSeat), el("p", {}, words.noPoints), ...afterGame()],
  giveUp: () => [
    title(words.giveUp), el("p", {}, words.giveUpCost), submit(words.stay, () => { asksToGiveUp = false; }),
    el("nav", {}, actionButton(words.leave, () => player.leave())),
  ],
  ended: () => ended(connection.ending!),
  none: () => [],
} satisfies Record<string, () => HTMLElement[]>;

function chooseCard(): keyof typeof cards {
  const { at } = playerView.state, { room } = gameView.state;
  if (connection.state === "ended") return connection.ending ? "ended" : "none";
  if (at.searching) return "waiting";
  if (at.playing && asksToGiveUp && !room.over) return "giveUp";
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
      row.append(Object.assign(actionButton("✕", () => player.removeFromParty(m.id)), { title: words.remove, ariaLabel: words.remove }));
    }
    return row;
  }));
}

/** drawCard rebuilds the form only when its type or the ending changes, so that the inputs keep the focus. */
export function drawCard(): void {
  const next = chooseCard(), key = JSON.stringify([next, connection.ending]);
  form.hidden = next === "none";
  drawMembers();
  if (key !== shown) {
    shown = key;
    entersCode &&= next === "join";
    asksToGiveUp &&= next === "giveUp";
    actions.problem = playerView.state.at.expired && (next === "home" || next === "party") ? words.expired : "";
    form.replaceChildren(...cards[next](), problem);
    if (!form.hidden) rescueFocus(form); // not a button, because the player may be pressing Enter
  }
  problem.textContent = actions.problem;
}

addEventListener("keydown", (e) => {
  if (e.key === "Escape" && asksToGiveUp) void perform(() => { asksToGiveUp = false; });
});

playerView.on((s) => s.name, () => { name.value = playerView.state.name; });

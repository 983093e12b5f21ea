// SPDX-License-Identifier: MIT

// The connection to the server, and the state that it synchronizes.

import { Account, AccountError, Client, Views } from "@troupe/client";
import { findEnding, type Ending } from "./ending.js";
import { GameClient, GameDataView, PlayerClient, PlayerDataView, Status } from "./game.js";
import { words } from "./words.js";

// State synchronization updates these views when the server changes a field. The page does not poll them.
export const playerView = new PlayerDataView(), gameView = new GameDataView();
const views = new Views(playerView, gameView);

/** ?as=2 selects a second account in the same browser. */
export const as = new URLSearchParams(location.search).get("as") ?? "";

/** The first login creates a guest. */
const account = new Account({
  storage: {
    getItem: (key) => localStorage.getItem(`spill${as} ${key}`),
    setItem: (key, value) => localStorage.setItem(`spill${as} ${key}`, value),
  },
});

/** changeAccount performs an action and reloads the page. It only reloads if another tab has switched the account. */
export async function changeAccount(action: string): Promise<void> {
  try {
    await account.do(action);
  } catch (err) {
    const isSwitched = err instanceof AccountError && err.code === "switched";
    if (!isSwitched) throw err;
  }
  location.reload();
}

/** The milliseconds between two checks of a ban or a deletion. */
const RECHECK = 10_000;

let isPinned = false;

/** ending is set shortly after the state has become "ended". */
export const connection: { state: "online" | "offline" | "ended"; ending?: Ending; onChange?: () => void } = { state: "online" };

async function end(why: string): Promise<void> {
  connection.state = "ended";
  connection.ending = await findEnding(why, account);
  connection.onChange?.();
  if (["banned", "deleted"].includes(connection.ending.cause)) setTimeout(() => void end(why), RECHECK);
}

export const client = new Client({
  login: account.login,
  onPush: (push) => { views.take(push); },
  onState: (s) => {
    const isFirstLoginRefused = s.state === "ended" && !isPinned;
    if (s.state === "connected" || isFirstLoginRefused) {
      account.pin();
      isPinned = true;
    }
    if (s.state === "ended") void end(s.why);
    else connection.state = s.state === "disconnected" ? "offline" : "online";
    connection.onChange?.();
  },
});

export const player = new PlayerClient(client), game = new GameClient(client);

/** inGame reports whether the page has a game to show, running or over. The two views arrive separately. */
export const inGame = (): boolean => gameView.shown && gameView.state.room.key === playerView.state.at.room;

/** isComputer reports whether a side has no player, or its player has left. */
export const isComputer = (side: number): boolean => (gameView.state.room.members[side]?.status ?? Status.Gone) === Status.Gone;

export function nameOf(side: number): string {
  if (side === playerView.state.at.seat) return words.you;
  return isComputer(side) ? words.computer : gameView.state.room.members[side]!.name || words.guest;
}

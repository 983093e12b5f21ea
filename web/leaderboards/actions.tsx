// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { quoted } from "../kit/ask";
import { post } from "../kit/desk";
import type { Place, Plan } from "../kit/screen";
import { t } from "./words";

/** BoardEntry in internal/commands/boards.go. */
export interface Entry { board: string; season: number; rank: number; player: string; score: string; label: string }

const command = (...args: (string | number)[]): string => `troupe leaderboard ${args.map((a) => quoted(String(a))).join(" ")}`;

const INVISIBLE = /(?! )[\p{C}\p{Z}]/gu;

function escaped(character: string): string {
  const hex = (character.codePointAt(0) ?? 0).toString(16);
  return hex.length > 4 ? `\\U${hex.padStart(8, "0")}` : `\\u${hex.padStart(4, "0")}`;
}

/** Quotes a name that would look like another board's, as quoteBoard in internal/commands/boards.go does. */
export function nameOf(board: string): string {
  const plain = board.search(INVISIBLE) < 0 && board.trim() === board;
  return plain ? board : JSON.stringify(board).replace(INVISIBLE, escaped);
}

const bodyOf = (e: Entry): object => ({ board: e.board, season: String(e.season), player: e.player });

const Which = ({ of }: { of: Entry }): JSX.Element => (
  <p><bdi>{nameOf(of.board)}</bdi> · {t("season")} {of.season} · {t("score")} {of.score} · <bdi>{of.label}</bdi></p>
);

const removal = (place: Place, e: Entry): Plan => ({
  title: `${t("remove")}: ${e.player}`, button: t("remove"), danger: true, children: <><Which of={e} /><p>{t("removeNote")}</p></>,
  command: () => command("remove", nameOf(e.board), e.season, e.player),
  run: async (why) => { await post(`${place.base}remove`, { ...bodyOf(e), why }); },
});

export const removalOfAll = (place: Place, player: string): Plan => ({
  title: `${t("removeAll")}: ${player}`, button: t("removeAll"), danger: true, children: <p>{t("removeAllNote")}</p>, command: () => command("remove-all", player),
  run: async (why) => { await post(`${place.base}remove-all`, { player, why }); },
});

function relabeling(place: Place, e: Entry): Plan {
  let label = e.label;
  return {
    title: `${t("relabel")}: ${e.player}`, button: t("relabel"),
    children: <>
      <Which of={e} /><p>{t("relabelNote")}</p>
      <label>{t("label")}<input defaultValue={e.label} autocomplete="off" onInput={(event) => { label = event.currentTarget.value; }} /></label>
    </>,
    command: () => command("label", nameOf(e.board), e.season, e.player, ...(label.startsWith("-") ? ["--", label] : [label])),
    run: async (why) => { await post(`${place.base}label`, { ...bodyOf(e), label, why }); },
  };
}

export const ending = (place: Place, board: string, season: number): Plan => ({
  title: `${t("end")}: ${nameOf(board)} ${season}`, button: t("end"), danger: true, children: <p>{t("endNote")}</p>, command: () => command("end", nameOf(board), season),
  run: async (why) => { await post(`${place.base}end`, { board, season: String(season), why }); },
});

export const deletion = (place: Place, board: string): Plan => ({
  title: `${t("delete")}: ${nameOf(board)}`, button: t("delete"), danger: true, children: <p>{t("deleteNote")}</p>,
  type: nameOf(board), command: () => command("delete", nameOf(board), "-yes"),
  run: async (why) => {
    await post(`${place.base}delete`, { board, why });
    place.go("");
  },
});

/** The last cell of an entry's row. */
export function EntryButtons({ of, place, ask }: { of: Entry; place: Place; ask: (plan: Plan) => void }): JSX.Element {
  return (
    <td class="entry-actions">{place.about.support && <>
      <button class="plain" onClick={() => ask(relabeling(place, of))}>{t("relabel")}…</button>
      <button class="plain danger" onClick={() => ask(removal(place, of))}>{t("remove")}…</button>
    </>}</td>
  );
}

// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ACTED } from "../kit/desk";
import { moment, zone } from "../kit/format";
import { Panel, Ref, screen, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import { styled } from "../kit/styled";
import { deletion, ending, EntryButtons, nameOf, removalOfAll, type Entry } from "./actions";
import "./leaderboards.css";
import { t } from "./words";

/** pageRows in leaderboard/page.go. */
const ROWS = 50;
/** A longer list of boards has only their names, because each summary loads a season into the server's memory. */
const SUMMARIES = 12;
const HOUR = 3_600_000;

interface Season { number: number; start: string; end?: string }

/** BoardPage in internal/commands/boards.go. */
interface Page { seasons: Season[]; season: Season; total: number; entries: Entry[] }

/** Like useWatched, but also loads the value again after each action. */
function useCurrent<T>(place: Place, route: string, query: Record<string, string>, every: number): [T | undefined, Error | undefined] {
  const [actions, setActions] = useState(0);
  useEffect(() => {
    const acted = (): void => setActions((n) => n + 1);
    addEventListener(ACTED, acted);
    return () => removeEventListener(ACTED, acted);
  }, []);
  return useWatched<T>(place, `${route}?${new URLSearchParams({ ...query, actions: String(actions) })}`, every);
}

const pathOf = (board: string, season = 0, rank = 1): string => `board/${season}/${rank}/${board}`;

const listPath = (prefix: string, after = ""): string => `list/${new URLSearchParams({ prefix, after })}`;

/** The current season of a board, and its size. The board's own screen shows an error. */
function Summary({ board, place }: { board: string; place: Place }): JSX.Element | null {
  const [page] = useCurrent<Page>(place, "show", { board }, HOUR);
  if (!page) return null;
  const { number, end } = page.season;
  return <small> {t("season")} {number}{end && ` ${t("until")} ${moment(end)}`} · {t("entries")}: {page.total.toLocaleString("en")}</small>;
}

function Boards({ query, place }: { query: URLSearchParams; place: Place }): JSX.Element {
  const prefix = query.get("prefix") ?? "", after = query.get("after") ?? "";
  const [list, trouble] = useCurrent<{ boards: string[]; more: boolean }>(place, "list", { prefix, after }, 15_000);
  const [typed, setTyped] = useState(prefix); // another prefix is another path, which mounts the screen again
  const summarizes = !!list && list.boards.length <= SUMMARIES && place.about.may?.includes("read");
  const find = (e: Event): void => {
    e.preventDefault();
    place.go(listPath(typed.trim()));
  };
  return (
    <>
      <form class="line" onSubmit={find}>
        <label>{t("name")}<input value={typed} autocomplete="off" autocapitalize="none" onInput={(e) => setTyped(e.currentTarget.value)} /></label>
        <button>{t("find")}</button>
      </form>
      <Trouble why={trouble} />
      {list && <Panel title={t("boards")}>
        {list.boards.length === 0 && <p class="empty">{t("noBoards")}</p>}
        <ul>{list.boards.map((b) => <li key={b}><button class="link ref" onClick={() => place.go(pathOf(b))}><bdi>{nameOf(b)}</bdi></button>{summarizes && <Summary board={b} place={place} />}</li>)}</ul>
        {(after !== "" || list.more) && <p class="line pages">
          <button disabled={after === ""} onClick={() => place.go(listPath(prefix))}>{t("first")}</button>
          <button disabled={!list.more} onClick={() => place.go(listPath(prefix, list.boards.at(-1)))}>{t("next")}</button>
        </p>}
      </Panel>}
    </>
  );
}

function Pages({ rank, total, go }: { rank: number; total: number; go: (rank: number) => void }): JSX.Element {
  const [typed, setTyped] = useState("");
  const jump = (e: Event): void => {
    e.preventDefault();
    go(Number(typed));
  };
  return (
    <form class="line pages" onSubmit={jump}>
      <button type="button" disabled={rank === 1} onClick={() => go(Math.max(1, rank - ROWS))}>{t("previous")}</button>
      <button type="button" disabled={rank + ROWS > total} onClick={() => go(rank + ROWS)}>{t("next")}</button>
      <input type="number" required min={1} max={total} aria-label={t("goToRank")} placeholder={t("rank")} value={typed} onInput={(e) => setTyped(e.currentTarget.value)} />
      <button>{t("go")}</button>
    </form>
  );
}

function Board({ board, season, rank, place }: { board: string; season: number; rank: number; place: Place }): JSX.Element {
  const [page, trouble] = useCurrent<Page>(place, "show", { board, season: String(season), rank: String(rank) }, 5000);
  const [dialog, ask] = useAsk(place.about);
  const isCurrent = page?.season.number === page?.seasons[0]?.number;
  return (
    <>
      {dialog}
      <h1><button class="link" onClick={() => place.go("")}>{t("boards")}</button> / <bdi>{nameOf(board)}</bdi></h1>
      <Trouble why={trouble} />
      {page && <>
        <div class="line">
          <label>{t("season")}<select value={isCurrent ? 0 : page.season.number} onChange={(e) => place.go(pathOf(board, Number(e.currentTarget.value)))}>
            {page.seasons.map((s, i) => <option key={s.number} value={i === 0 ? 0 : s.number}>{s.number} · {i === 0 ? t("current") : moment(s.start)}</option>)}
          </select></label>
          {place.about.may?.includes("operate") && <>
            {isCurrent && <button class="danger" onClick={() => ask(ending(place, board, page.season.number))}>{t("end")}…</button>}
            <button class="danger" onClick={() => ask(deletion(place, board))}>{t("delete")}…</button>
          </>}
        </div>
        <Panel title={`${t("entries")}: ${page.total.toLocaleString("en")}`} note={`${moment(page.season.start)} – ${page.season.end ? moment(page.season.end) : ""} ${zone()}`}>
          {page.entries.length === 0 ? <p class="empty">{t("noEntries")}</p> : (
            <Table head={[`#${t("rank")}`, t("player"), t("label"), `#${t("score")}`, ""]}>{page.entries.map((e) => (
              <tr key={e.player}>
                <td class="n rank">{e.rank}</td><td><Ref of={e.player} place={place} /></td><td><bdi>{e.label}</bdi></td><td class="n">{e.score}</td>
                <EntryButtons of={e} place={place} ask={ask} />
              </tr>
            ))}</Table>
          )}
          {(page.total > ROWS || rank > 1) && <Pages rank={rank} total={page.total} go={(to) => place.go(pathOf(board, season, to))} />}
        </Panel>
      </>}
    </>
  );
}

function PlayerEntries({ player, place }: { player: string; place: Place }): JSX.Element {
  const [entries, trouble] = useCurrent<Entry[]>(place, "player", { ref: player }, HOUR), [dialog, ask] = useAsk(place.about);
  const mayRemove = place.about.support && entries?.length !== 0; // also if the list is too long to load
  return (
    <>
      {dialog}<Trouble why={trouble} />
      {entries?.length === 0 && <p class="empty">{t("noEntries")}</p>}
      {mayRemove && <p class="remove-all"><button class="danger" onClick={() => ask(removalOfAll(place, player))}>{t("removeAll")}…</button></p>}
      {!!entries?.length && <Table head={[`#${t("rank")}`, t("board"), t("label"), `#${t("score")}`, ""]}>{entries.map((e) => (
        <tr key={pathOf(e.board, e.season)}>
          <td class="n rank">{e.rank}</td>
          <td><button class="link ref" onClick={() => place.go(pathOf(e.board, e.season, e.rank))}><bdi>{nameOf(e.board)}</bdi></button><small>{t("season")} {e.season}</small></td>
          <td><bdi>{e.label}</bdi></td><td class="n">{e.score}</td><EntryButtons of={e} place={place} ask={ask} />
        </tr>
      ))}</Table>}
    </>
  );
}

/** Loads the entries only on demand, because that loads each of the player's seasons into the server's memory. */
function Player({ player, place }: { player: string; place: Place }): JSX.Element {
  const [open, setOpen] = useState(false);
  return (
    <details class="panel" onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>{t("boards")}</summary>{open && <PlayerEntries player={player} place={place} />}
    </details>
  );
}

/** The path is "actor/REF", which the console shows on the actor's page, "board/SEASON/RANK/NAME", "list/QUERY", or empty. */
function Leaderboards({ place }: { place: Place }): JSX.Element {
  const [, season, rank, board] = /^board\/(\d+)\/(\d+)\/(.+)$/s.exec(place.path) ?? [];
  const [, what, name = ""] = /^(actor|list)\/(.+)$/s.exec(place.path) ?? [];
  const content = (): JSX.Element => {
    if (board) return <Board board={board} season={Number(season)} rank={Number(rank)} place={place} />;
    return what === "actor" ? <Player player={name} place={place} /> : <Boards query={new URLSearchParams(name)} place={place} />;
  };
  return <div class="leaderboards">{content()}</div>;
}

export const mount = styled(screen(Leaderboards));

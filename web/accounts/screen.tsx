// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import "./accounts.css";
import { useKept } from "../kit/address";
import { get, post } from "../kit/desk";
import { moment, zone } from "../kit/format";
import { useName } from "../kit/names";
import { useNickname } from "../kit/nickname";
import { Action } from "../kit/pending";
import { None, Panel, screen, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import { styled } from "../kit/styled";
import { download, may, titleOf, type Account, type Found } from "./account";
import { Profile } from "./profile";
import { t } from "./words";

/** maxMatches in account/search.go. */
const MAX_MATCHES = 20;
const REFRESH_MS = 5000;

/** An account without a name or address has the name under which the console shows its player. */
function Row({ of: a, kind, place }: { of: Account; kind: string; place: Place }): JSX.Element {
  const player = a.players[0]?.ref ?? `${kind}/${a.id}`, address = a.email ?? a.pendingEmail;
  const lookUp = a.name ?? address ? undefined : place.actor(player);
  const name = useName(player, lookUp), stored = useNickname(player, lookUp), nickname = name || stored;
  const link = (place.base && place.actor(player)) || `#/${encodeURIComponent(`actor/${player}`)}`;
  return (
    <tr>
      <td><a class="player" href={link}><bdi>{nickname || titleOf(a)}</bdi></a> {nickname && <span class="kind">{titleOf(a)}</span>}<small>{a.id}</small></td>
      <td><code>{address}</code></td>
      <td class="n">{a.created && moment(a.created)}<small class="bad">{a.eraseAt ? t("deletion") : a.ban && t("banned")}</small></td>
    </tr>
  );
}

/** Without a text, the search shows the newest accounts. */
function Search({ place }: { place: Place }): JSX.Element {
  const [query, setQuery] = useKept("accounts", ""), [text, setText] = useState(query), isSearch = query !== "";
  const [found, trouble] = useWatched<Found>(place, isSearch ? "find" : "newest", REFRESH_MS, isSearch ? { text: query, partial: true } : undefined);
  const type = (typed: string): void => {
    setText(typed);
    if (typed === "") setQuery("");
  };
  return (
    <section class="results">
      <form class="line" onSubmit={(e) => { e.preventDefault(); setQuery(text.trim()); }}>
        <label>{t("query")}<input type="search" value={text} maxLength={300} autocomplete="off" onInput={(e) => type(e.currentTarget.value)} /></label>
        <button class="main" disabled={text.trim() === ""}>{t("find")}</button>
      </form>
      <Trouble why={trouble} />
      {found && <Panel title={t(isSearch ? "matches" : "newest")} note={zone()}>
        {found.accounts.length === 0 ? <None unless={trouble}>{t(isSearch ? "none" : "noneYet")}</None> : (
          <Table head={[t("name"), t("email"), `#${t("created")}`]}>{found.accounts.map((a) => <Row key={a.id} of={a} kind={found.kind} place={place} />)}</Table>
        )}
        {isSearch && found.accounts.length >= MAX_MATCHES && <p class="empty">{t("more")}</p>}
      </Panel>}
    </section>
  );
}

interface Preview { accounts: { id: number; name: string; requested: boolean }[]; gone: number }

function Restore({ place }: { place: Place }): JSX.Element {
  const [dialogue, ask] = useAsk(place.about);
  const [list, setList] = useState(""), [result, setResult] = useState<{ deleted: number; gone: number }>(), [trouble, setTrouble] = useState<Error>();
  const confirm = ({ accounts, gone }: Preview): void => {
    if (accounts.length === 0) return setResult({ deleted: 0, gone });
    ask({
      title: `${t("again")}: ${accounts.length}`, button: t("again"), danger: true, command: () => "troupe account erase-again FILE -yes",
      children: <><p>{t("againNote")}</p><ul class="affected">{accounts.map((a) => (
        <li key={a.id}><bdi class="player">{a.name}</bdi> <code>{a.id}</code> {!a.requested && <span class="bad">{t("notRequested")}</span>}</li>
      ))}</ul></>,
      run: async (why) => { setResult(await post(place.base + "erase-again", { list, why })); },
    });
  };
  const again = async (): Promise<void> => confirm(await post<Preview>(place.base + "erase-again", { list, preview: true }));
  const save = async (): Promise<void> => download("erased-accounts.json", JSON.stringify(await get<number[]>(place.base + "erased"), null, 1));
  return (
    <details class="restore"><summary>{t("restore")}</summary>
      {dialogue}
      <p class="empty">{t("restoreNote")}</p>
      <Trouble why={trouble} />
      <p class="line">
        <Action run={save} failed={setTrouble}>{t("download")}</Action>
        {may(place, "operate") && <>
          <label>{t("list")}<textarea rows={2} value={list} onInput={(e) => setList(e.currentTarget.value)} /></label>
          <Action class="danger" disabled={list.trim() === ""} run={again} failed={setTrouble}>{t("again")}…</Action>
        </>}
      </p>
      {result && <p role="status">{t("deleted")}: {result.deleted}; {t("gone")}: {result.gone}</p>}
    </details>
  );
}

/** The path is "actor/REF", which the console shows on the player's page, or empty. */
function Accounts({ place }: { place: Place }): JSX.Element {
  const player = /^actor\/(.+)$/s.exec(place.path)?.[1];
  if (!may(place, "read")) return <p class="empty">{t("mayNot")}</p>;
  return <div class="accounts">{player ? <Profile player={player} heading={!place.base} place={place} /> : <><Search place={place} /><Restore place={place} /></>}</div>;
}

export const mount = styled(screen(Accounts));

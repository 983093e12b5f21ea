// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import "./accounts.css";
import { get, post } from "../kit/desk";
import { screen, Table, Trouble, useAsk, type Place } from "../kit/screen";
import { styled } from "../kit/styled";
import { download, may, titleOf, type Account, type Found } from "./account";
import { Profile } from "./profile";
import { t } from "./words";

/** maxMatches in account/search.go. */
const MAX_MATCHES = 20;

function Search({ place }: { place: Place }): JSX.Element {
  const [text, setText] = useState(""), [found, setFound] = useState<Found>(), [trouble, setTrouble] = useState<Error>();
  const find = (): Promise<void> => post<Found>(place.base + "find", { text, partial: true }).then(
    (result) => { setFound(result); setTrouble(undefined); },
    (why: Error) => { setFound(undefined); setTrouble(why); },
  );
  const link = (a: Account): string => {
    const player = a.players[0]?.ref ?? `${found?.kind}/${a.id}`;
    return (place.base && place.actor(player)) || `#/${encodeURIComponent(`actor/${player}`)}`;
  };
  return (
    <section class="results">
      <form class="line" onSubmit={(e) => { e.preventDefault(); void find(); }}>
        <label>{t("query")}<input type="search" value={text} maxLength={300} autocomplete="off" onInput={(e) => setText(e.currentTarget.value)} /></label>
        <button class="main" disabled={text.trim() === ""}>{t("find")}</button>
      </form>
      <Trouble why={trouble} />
      {found && (found.accounts.length === 0 ? <p class="empty">{t("none")}</p> : (
        <Table head={[t("name"), t("email"), ""]}>{found.accounts.map((a) => (
          <tr key={a.id}><td><a class="player" href={link(a)}>{titleOf(a)}</a><small>{a.id}</small></td><td><code>{a.email ?? a.pendingEmail}</code></td>
            <td class="bad n">{a.eraseAt ? t("deletion") : a.ban && t("banned")}</td></tr>
        ))}</Table>
      ))}
      {found && found.accounts.length >= MAX_MATCHES && <p class="empty">{t("more")}</p>}
    </section>
  );
}

interface Preview { accounts: { id: number; name: string; requested: boolean }[]; gone: number }

function Restore({ place }: { place: Place }): JSX.Element {
  const [dialogue, ask] = useAsk(place.about);
  const [list, setList] = useState(""), [result, setResult] = useState<{ deleted: number; gone: number }>(), [trouble, setTrouble] = useState<Error>();
  const confirm = ({ accounts, gone }: Preview): void => {
    setTrouble(undefined);
    if (accounts.length === 0) return setResult({ deleted: 0, gone });
    ask({
      title: `${t("again")}: ${accounts.length}`, button: t("again"), danger: true, command: () => "troupe account erase-again FILE -yes",
      children: <><p>{t("againNote")}</p><ul class="affected">{accounts.map((a) => (
        <li key={a.id}><bdi class="player">{a.name}</bdi> <code>{a.id}</code> {!a.requested && <span class="bad">{t("notRequested")}</span>}</li>
      ))}</ul></>,
      run: async (why) => { setResult(await post(place.base + "erase-again", { list, why })); },
    });
  };
  const again = (): void => void post<Preview>(place.base + "erase-again", { list, preview: true }).then(confirm, setTrouble);
  const save = (): void => void get<number[]>(place.base + "erased").then((ids) => download("erased-accounts.json", JSON.stringify(ids, null, 1)), setTrouble);
  return (
    <details class="restore"><summary>{t("restore")}</summary>
      {dialogue}
      <p class="empty">{t("restoreNote")}</p>
      <Trouble why={trouble} />
      <p class="line">
        <button onClick={save}>{t("download")}</button>
        {may(place, "operate") && <>
          <label>{t("list")}<textarea rows={2} value={list} onInput={(e) => setList(e.currentTarget.value)} /></label>
          <button class="danger" disabled={list.trim() === ""} onClick={again}>{t("again")}…</button>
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

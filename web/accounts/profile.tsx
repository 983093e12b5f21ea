// SPDX-License-Identifier: MIT

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ACTED, post } from "../kit/desk";
import { moment } from "../kit/format";
import { Panel, Ref, Sign, Trouble, type Place } from "../kit/screen";
import { titleOf, type Account, type Found } from "./account";
import { Actions } from "./actions";
import { t } from "./words";

const REFRESH_MS = 5000;

const day = (at: string): string => moment(at).slice(0, 10);

function Facts({ of: a, player, place }: { of: Account; player: string; place: Place }): JSX.Element {
  const fact = (label: Parameters<typeof t>[0], value: ComponentChildren): JSX.Element => <div><dt>{t(label)}</dt><dd>{value}</dd></div>;
  const address = (text?: string, confirmed?: boolean): ComponentChildren => text && fact("email", <><bdi>{text}</bdi> {!confirmed && <small>{t("unconfirmed")}</small>}</>);
  const used = a.devices.map((d) => d.used).sort().at(-1), logins = [...(a.hasPassword ? [t("password")] : []), ...a.providers];
  return (
    <dl>
      {fact("name", <bdi>{a.name ?? (logins.length > 0 ? "–" : t("guest"))}</bdi>)}
      {address(a.email, a.emailConfirmed)}{address(a.pendingEmail)}
      {fact("logins", logins.join(", ") || (used ? t("onlyDevice") : "–"))}
      {fact("seen", a.players.some((p) => p.online) ? t("online") : used ? `${t("about")} ${day(used)}` : t("unknown"))}
      {fact("devices", a.devices.length)}{a.created && fact("created", day(a.created))}
      {!player.endsWith(`/${a.id}`) && fact("account", a.id)}
      {a.players.some((p) => p.ref !== player || p.realm) && fact("characters", a.players.map((p) => (
        <p key={p.ref}><Ref of={p.ref} place={place} /> {p.realm} {p.online && <small>{t("online")}</small>}</p>
      )))}
    </dl>
  );
}

const Warnings = ({ of: a }: { of: Account }): JSX.Element => (
  <>
    {a.ban && <p class="trouble ban"><Sign /><span><b class="bad">{t("banned")} {a.ban.until ? `${t("until")} ${moment(a.ban.until)}` : t("forever")}</b> <q>{a.ban.reason}</q>
      {a.bannedBy && <> · {t("by")} <b>{a.bannedBy}</b> {a.bannedWhy && <q>{a.bannedWhy}</q>}</>}</span></p>}
    {a.eraseAt && <p class="trouble deletion"><Sign /><span><b class="bad">{t("deletion")}</b> · {t("erasedOn")} {moment(a.eraseAt)}</span></p>}
  </>
);

/** The account of a player. With `heading`, it is not part of the console's page of that player. */
export function Profile({ player, heading, place }: { player: string; heading: boolean; place: Place }): JSX.Element {
  const [found, setFound] = useState<Found>(), [trouble, setTrouble] = useState<Error>();
  useEffect(() => {
    let sent = 0, shown = 0, existed = false;
    const read = (): void => {
      const number = ++sent;
      post<Found>(`${place.base}find`, { text: player }).then((result) => {
        if (number < shown) return;
        shown = number;
        setFound(result);
        setTrouble(undefined);
        const erased = existed && result.accounts.length === 0;
        existed = result.accounts.length > 0;
        if (erased) dispatchEvent(new Event(ACTED)); // the rest of the page still has the name and the history
      }, setTrouble);
    };
    const timer = setInterval(() => document.hidden || read(), REFRESH_MS);
    addEventListener(ACTED, read);
    read();
    return () => {
      clearInterval(timer);
      removeEventListener(ACTED, read);
    };
  }, [place.base, player]);
  const a = found?.accounts[0];
  if (!a) return <><Trouble why={trouble} />{found && <p class="empty">{t("noAccount")}</p>}</>;
  return (
    <><Trouble why={trouble} />
      {heading && <h1><bdi>{titleOf(a)}</bdi> <small>{player}</small></h1>}
      <Panel title={t("account")}>
        <Facts of={a} player={player} place={place} />
        <Actions of={a} graceHours={found.graceHours} place={place}><Warnings of={a} /></Actions>
      </Panel>
    </>
  );
}

// SPDX-License-Identifier: MIT

import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { quoted } from "../kit/ask";
import { post, type Right } from "../kit/desk";
import { moment, span } from "../kit/format";
import { useAsk, type Place } from "../kit/screen";
import { Into } from "../kit/slots";
import { canSignIn, download, may, titleOf, type Account } from "./account";
import { t } from "./words";

/** operationRights in account/page_actions.go, in the order of the buttons. */
const RIGHTS = {
  unban: "change", undelete: "change", reset: "operate", repair: "operate", export: "read", signout: "change", ban: "change", delete: "operate", erase: "operate",
} satisfies Record<string, Right>;

type Verb = keyof typeof RIGHTS;

const DESTRUCTIVE = new Set<Verb>(["ban", "delete", "erase"]);

/** These are in the menu of the player's page. The others give an owner access again, and stay with the account. */
const IN_MENU = new Set<Verb>(["signout", "export", ...DESTRUCTIVE]);

const HOUR = 3_600_000;

/** The inputs of an action, and their values as a request and as the flags of the command. */
interface Form { children?: ComponentChildren; body?: () => object; flags?: () => string[] }

function banForm(a: Account): Form {
  let reason = "", hours = 1;
  return {
    children: <>
      {a.ban && <p class="bad">{t("replacesBan")} {a.ban.until ? `${t("until")} ${moment(a.ban.until)}` : t("forever")}</p>}
      <label>{t("reason")}<input name="reason" required maxLength={160} onInput={(e) => { reason = e.currentTarget.value; }} /></label>
      <label>{t("length")}<select onChange={(e) => { hours = Number(e.currentTarget.value); }}>
        <option value="1">{t("hour")}</option><option value="24">{t("day")}</option>
        {[3, 7, 30, 365].map((days) => <option key={days} value={24 * days}>{days} {t("days")}</option>)}<option value="0">{t("forever")}</option>
      </select></label>
    </>,
    body: () => ({ reason, until: hours ? new Date(Date.now() + hours * HOUR) : undefined }),
    flags: () => ["-reason", reason, ...(hours ? ["-for", `${hours}h`] : [])],
  };
}

function repairForm(a: Account): Form {
  const texts = new Map<string, string>(), unlink = new Set<string>(), relink = new Set<string>();
  let password = a.hasPassword;
  const box = (set: Set<string>, value: string, label: string): JSX.Element => (
    <label class="check" key={value}><input type="checkbox" onChange={(e) => (e.currentTarget.checked ? set.add(value) : set.delete(value))} />{label}</label>
  );
  const text = (field: "name" | "email"): JSX.Element => (
    <label>{t(field)}
      <input name={field} autocomplete="off" defaultValue={a[field]} onInput={({ currentTarget: { value } }) => (value === (a[field] ?? "") ? texts.delete(field) : texts.set(field, value))} />
    </label>
  );
  const list = (flag: string, set: Set<string>): string[] => (set.size > 0 ? [flag, [...set].join()] : []);
  return {
    children: <>
      {a.eraseAt && <p class="bad">{t("deletionStays")}</p>}
      {text("name")}{text("email")}
      <label class="check"><input type="checkbox" defaultChecked={password} onChange={(e) => { password = e.currentTarget.checked; }} />{t("replacePassword")}</label>
      {a.providers.map((provider) => box(unlink, provider, `${t("remove")} ${provider}`))}
      {a.unlinked?.map((u) => box(relink, u.id, `${t("restoreLink")} ${u.provider} (${t("removedOn")} ${moment(u.at)})`))}
    </>,
    body: () => ({ ...Object.fromEntries(texts), password, unlink: [...unlink], relink: [...relink] }),
    flags: () => [...[...texts].flatMap(([field, value]) => [`-${field}`, value]), ...(password ? ["-password"] : []), ...list("-unlink", unlink), ...list("-relink", relink)],
  };
}

const deletionForm = (a: Account): Form => ({
  children: <ul class="affected"><li><bdi class="player">{titleOf(a)}</bdi> {a.name && a.email}</li>{a.players.map((p) => <li key={p.ref}><code>{p.ref}</code> {p.realm}</li>)}</ul>,
  flags: () => ["-yes"],
});

const FORMS: Partial<Record<Verb, (a: Account) => Form>> = { ban: banForm, repair: repairForm, delete: deletionForm, erase: deletionForm };

/** The children are the warnings about the account. */
export function Actions({ of: a, graceHours, place, children }: { of: Account; graceHours: number; place: Place; children: ComponentChildren }): JSX.Element {
  const [dialogue, ask] = useAsk(place.about), [last, setLast] = useState<{ verb: Verb; token?: string }>();
  const open = (verb: Verb): void => {
    const form = FORMS[verb]?.(a);
    ask({
      title: `${t(verb)}: ${titleOf(a)}`, button: t(verb), danger: DESTRUCTIVE.has(verb), type: verb === "erase" ? String(a.id).slice(-4) : undefined,
      children: <><p>{t(`${verb}Note`)} {verb === "delete" && span(graceHours * HOUR)}</p>{form?.children}</>,
      command: () => `troupe account ${[verb, String(a.id), ...(form?.flags?.() ?? [])].map(quoted).join(" ")}`,
      run: async (why) => {
        const { text, token } = await post<{ text?: string; token?: string }>(`${place.base}act`, { do: verb, id: a.id, why, ...form?.body?.() });
        if (text) download(`account-${a.id}.json`, text);
        setLast({ verb, token });
      },
    });
  };
  const hidden: Partial<Record<Verb, boolean>> = { unban: !a.ban, signout: a.devices.length === 0 || !canSignIn(a), delete: !!a.eraseAt, undelete: !a.eraseAt || !!a.graceOver };
  const verbs = (Object.keys(RIGHTS) as Verb[]).filter((verb) => !hidden[verb] && may(place, RIGHTS[verb]));
  const buttons = (inMenu: boolean): JSX.Element[] => verbs.filter((verb) => IN_MENU.has(verb) === inMenu)
    .map((verb) => <button key={verb} class={DESTRUCTIVE.has(verb) ? "danger" : ""} onClick={() => open(verb)}>{t(verb)}…</button>);
  const outcome = (inMenu: boolean): ComponentChildren => last && IN_MENU.has(last.verb) === inMenu && (
    <p role="status" class="outcome">{last.token ? <>{t("token")}<code>{last.token}</code></> : `${t("done")} ${t(last.verb)}`}</p>
  );
  return (
    <>{dialogue}
      <Into slot={place.slots?.notices}><div class="accounts">{children}{outcome(true)}</div></Into>
      <p class="actions">{buttons(false)}<Into slot={place.slots?.menu}>{buttons(true)}</Into></p>
      {outcome(false)}
    </>
  );
}

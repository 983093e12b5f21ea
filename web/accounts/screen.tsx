// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { get, post, type Right } from "../kit/desk";
import { Panel, Ref, screen, Trouble, useAsk, type Place } from "../kit/screen";
import { words } from "../kit/text";

interface Account {
  id: number;
  name?: string;
  email?: string;
  created: string;
  guest: boolean;
  providers: string[];
  characters: { player: number; realm?: string }[];
  devices: { id: string; used: string }[];
  ban?: { reason: string; until?: string };
  eraseAt?: string;
}

interface Found { kind: string; accounts: Account[] }

const t = words(
  {
    query: "Name, e-mail address, player or account ID", find: "Find", none: "No account matches. The search needs the whole name or address.",
    mayNot: "Accounts need the permission read.", guest: "Guest", account: "Account", email: "E-mail", providers: "Providers", characters: "Characters",
    devices: "Devices", created: "Created", used: "last login", banned: "Banned", until: "until", forever: "without an end", deletion: "Deletion",
    ban: "Ban", unban: "Unban", export: "Export", delete: "Delete", undelete: "Cancel deletion",
    reason: "Reason (the player sees it)", length: "Duration", days: "days", day: "1 day", hour: "1 hour",
    unbanNote: "The player can log in again.", exportNote: "Downloads the account and the documents of its characters.",
    deleteNote: "The player's sessions end now. The data is erased after the grace period.", undeleteNote: "The account stays.",
    restore: "Restoring a backup", restoreNote: "A backup brings erased accounts back. Download their IDs before the restore, or take the lines “account: erased” from the logs. Paste them here afterward.",
    download: "Download erased IDs", list: "IDs or log lines", again: "Erase again", againNote: "These accounts are erased within a minute, without a grace period.",
    deleted: "Accounts being erased", gone: "already gone",
  },
  {
    query: "名称、邮箱、玩家或账号 ID", find: "查找", none: "没有匹配的账号。请输入完整的名称或邮箱。",
    mayNot: "查看账号需要 read 权限。", guest: "游客", account: "账号", email: "邮箱", providers: "第三方登录", characters: "角色",
    devices: "设备", created: "创建于", used: "最近登录", banned: "已封禁", until: "至", forever: "永久", deletion: "删除时间",
    ban: "封禁", unban: "解封", export: "导出", delete: "删除", undelete: "取消删除",
    reason: "原因（玩家可见）", length: "时长", days: "天", day: "1 天", hour: "1 小时",
    unbanNote: "玩家可以重新登录。", exportNote: "下载账号及其角色的文档。",
    deleteNote: "玩家的会话立即结束，数据在宽限期后清除。", undeleteNote: "账号将保留。",
    restore: "恢复备份", restoreNote: "恢复备份会带回已清除的账号。请在恢复前下载其 ID，或从日志中提取“account: erased”行，恢复后粘贴到此处。",
    download: "下载已清除的 ID", list: "ID 或日志行", again: "再次清除", againNote: "这些账号将在一分钟内清除，没有宽限期。",
    deleted: "正在清除的账号", gone: "已不存在",
  },
);

const time = (at: string): string => `${new Date(at).toISOString().slice(0, 16).replace("T", " ")} UTC`;
const may = (place: Place, right: Right): boolean => place.about.may?.includes(right) ?? false;

function download(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

function Accounts({ place }: { place: Place }): JSX.Element {
  const [text, setText] = useState(""), [found, setFound] = useState<Found>(), [trouble, setTrouble] = useState<Error>();
  const find = (query: string): Promise<void> => post<Found>(place.base + "find", { text: query }).then(
    (result) => { setFound(result); setTrouble(undefined); },
    (why: Error) => { setFound(undefined); setTrouble(why); },
  );
  if (!may(place, "read")) return <p class="empty">{t("mayNot")}</p>;
  return (
    <>
      <form class="line" onSubmit={(e) => { e.preventDefault(); void find(text); }}>
        <label>{t("query")}<input type="search" value={text} maxLength={300} autocomplete="off" onInput={(e) => setText(e.currentTarget.value)} /></label>
        <button class="main" disabled={text.trim() === ""}>{t("find")}</button>
      </form>
      <Trouble why={trouble} />
      {found?.accounts.length === 0 && <p class="line empty">{t("none")}</p>}
      {found?.accounts.map((a) => <Details key={a.id} place={place} kind={found.kind} account={a} changed={() => find(String(a.id))} />)}
      <Restore place={place} />
    </>
  );
}

function Details({ place, kind, account: a, changed }: { place: Place; kind: string; account: Account; changed: () => Promise<void> }): JSX.Element {
  const [dialogue, ask] = useAsk(place.about);
  const title = a.name ?? a.email ?? (a.guest ? t("guest") : a.providers.join(", "));
  const act = <T,>(what: string, why: string, more = {}): Promise<T> => post<T>(place.base + "act", { do: what, id: a.id, why, ...more });
  const button = (what: "unban" | "export" | "delete" | "undelete"): JSX.Element => (
    <button onClick={() => ask({
      title: `${t(what)}: ${title}`, button: t(what), children: <p>{t(`${what}Note`)}</p>,
      run: async (why) => {
        const result = await act<{ text: string }>(what, why);
        if (what === "export") download(`account-${a.id}.json`, result.text);
        else await changed();
      },
    })}>{t(what)}</button>
  );
  const ban = (): void => {
    let reason = "", hours = 1;
    ask({
      title: `${t("ban")}: ${title}`, button: t("ban"),
      children: <>
        <label>{t("reason")}<input name="reason" required maxLength={160} onInput={(e) => { reason = e.currentTarget.value; }} /></label>
        <label>{t("length")}<select onChange={(e) => { hours = Number(e.currentTarget.value); }}>
          <option value="1">{t("hour")}</option><option value="24">{t("day")}</option>
          {[3, 7, 30, 365].map((days) => <option key={days} value={24 * days}>{days} {t("days")}</option>)}<option value="0">{t("forever")}</option>
        </select></label>
      </>,
      run: async (why) => {
        await act("ban", why, { reason, until: hours ? new Date(Date.now() + hours * 3_600_000) : undefined });
        await changed();
      },
    });
  };
  const lastUse = a.devices.map((d) => d.used).sort().at(-1);
  return (
    <Panel title={title} note={`${t("account")} ${a.id}`}>
      {dialogue}
      <table><tbody>
        {a.ban && <tr class="bad"><td>{t("banned")}</td><td>{a.ban.until ? `${t("until")} ${time(a.ban.until)}` : t("forever")}: {a.ban.reason}</td></tr>}
        {a.eraseAt && <tr class="bad"><td>{t("deletion")}</td><td>{time(a.eraseAt)}</td></tr>}
        {a.email && <tr><td>{t("email")}</td><td><code>{a.email}</code></td></tr>}
        {a.providers.length > 0 && <tr><td>{t("providers")}</td><td>{a.providers.join(", ")}</td></tr>}
        <tr><td>{t("characters")}</td><td>{a.characters.map((c) => <p key={c.player}><Ref of={`${kind}/${c.player}`} place={place} /> {c.realm}</p>)}</td></tr>
        <tr><td>{t("devices")}</td><td>{a.devices.length}{lastUse && `, ${t("used")} ${lastUse.slice(0, 10)}`}</td></tr>
        <tr><td>{t("created")}</td><td>{time(a.created)}</td></tr>
      </tbody></table>
      <p class="line">
        {may(place, "change") && <><button onClick={ban}>{t("ban")}</button>{a.ban && button("unban")}{a.eraseAt && button("undelete")}</>}
        {button("export")}{may(place, "operate") && !a.eraseAt && button("delete")}
      </p>
    </Panel>
  );
}

function Restore({ place }: { place: Place }): JSX.Element {
  const [dialogue, ask] = useAsk(place.about);
  const [list, setList] = useState(""), [result, setResult] = useState<{ deleted: number; gone: number }>(), [trouble, setTrouble] = useState<Error>();
  const again = (): void => ask({
    title: t("again"), button: t("again"), children: <p>{t("againNote")}</p>,
    run: async (why) => { setResult(await post(place.base + "erase-again", { list, why })); },
  });
  const save = (): void => void get<number[]>(place.base + "erased").then((ids) => download("erased-accounts.json", JSON.stringify(ids, null, 1)), setTrouble);
  return (
    <Panel title={t("restore")}>
      {dialogue}
      <p class="empty">{t("restoreNote")}</p>
      <Trouble why={trouble} />
      <p class="line">
        <button onClick={save}>{t("download")}</button>
        {may(place, "operate") && <>
          <label>{t("list")}<textarea rows={2} value={list} onInput={(e) => setList(e.currentTarget.value)} /></label>
          <button disabled={list.trim() === ""} onClick={again}>{t("again")}</button>
        </>}
      </p>
      {result && <p role="status">{t("deleted")}: {result.deleted}; {t("gone")}: {result.gone}</p>}
    </Panel>
  );
}

export const mount = screen(Accounts);

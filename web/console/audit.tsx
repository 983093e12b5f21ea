// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useKept } from "../kit/address";
import { instant, moment, zone } from "../kit/format";
import { None, Panel, Ref, Trouble, useWatched, type Place } from "../kit/screen";
import { say } from "../kit/text";
import { Search } from "./search";
import { t } from "./words";

/** Entry in internal/audit. */
interface Entry {
  id: string; at: string; user: string; do?: string; actor?: string; method?: string; why?: string;
  done: boolean; failed?: boolean; detail?: string; outcome?: string;
}

type Links = Pick<Place, "actor">;

/** The Chinese names of the actions on players. */
const ACTIONS = new Map(Object.entries({
  call: "调用", edit: "编辑", block: "封禁", "ban account": "封禁账号", "unban account": "解封账号", "signout account": "登出设备", "reset account": "重置密码",
  "repair account": "修复登录方式", "export account": "导出账号", "delete account": "删除账号", "undelete account": "取消删除", "erase account": "清除账号",
  "erase accounts again": "再次清除账号", "start job": "启动任务", "try job": "试运行任务",
}));

const Row = ({ of: e, except, place }: { of: Entry; except?: string; place: Links }): JSX.Element => (
  <li><time dateTime={e.at}>{moment(e.at)}</time>
    <div>
      <p><b>{e.user}</b><span>{e.do && say(e.do, ACTIONS.get(e.do) ?? e.do)} {e.method}</span>{e.actor && e.actor !== except && <Ref of={e.actor} place={place} />}{e.why && <q>{e.why}</q>}</p>
      <p>{e.detail && <code class="dim">{e.detail}</code>}{!e.done && <span class="bad">{t("unfinished")}</span>}
        {e.failed ? <span class="bad">{t("errors")} {e.outcome}</span> : e.outcome && e.outcome !== "null" && <code class="dim">→ {e.outcome}</code>}</p>
    </div>
  </li>
);

/** The entries that match the parameters of GET api/audit, one page at a time. */
export function AuditEntries({ filter, place }: { filter: Record<string, string>; place: Links }): JSX.Element {
  const [before, setBefore] = useState(""), query = new URLSearchParams({ ...filter, before }).toString();
  const [page, trouble] = useWatched<{ entries: Entry[]; next?: string; error?: string }>({ base: "" }, `api/audit?${query}`, 3000);
  return (
    <Panel title={t("audit")} note={zone()}>
      <Trouble why={page?.error ? new Error(`${t("onlyMemory")} ${page.error}`) : trouble} />
      {page?.entries.length === 0 && <None unless={trouble ?? page.error}>{t("noEntries")}</None>}
      <ol class="audit">{page?.entries.map((e) => <Row key={e.id} of={e} except={filter.actor} place={place} />)}</ol>
      {before && <button onClick={() => setBefore("")}>{t("newest")}</button>} {page?.next && <button onClick={() => setBefore(page.next ?? "")}>{t("older")}</button>}
    </Panel>
  );
}

export function AuditScreen({ place }: { place: Links }): JSX.Element {
  const [form, setForm] = useKept("audit", { user: "", actor: "", since: "", until: "" });
  const filter = { ...form, since: instant(form.since), until: instant(form.until) };
  const input = (name: "user" | "since" | "until"): JSX.Element => (
    <input name={name} {...(name === "user" ? { type: "search" } : { type: "datetime-local" })} value={form[name]} onInput={(e) => setForm({ ...form, [name]: e.currentTarget.value })} />
  );
  return (
    <>
      <div class="line audit-filters">
        <label>{t("operator")}{input("user")}</label>
        <div>{t("player")}{form.actor
          ? <p><Ref of={form.actor} place={place} /> <button onClick={() => setForm({ ...form, actor: "" })}>{t("clear")}</button></p>
          : <Search go={(actor) => setForm({ ...form, actor })} />}</div>
        <label>{t("since")}{input("since")}</label><label>{t("until")}{input("until")}</label>
      </div>
      <AuditEntries key={JSON.stringify(filter)} filter={filter} place={place} />
    </>
  );
}

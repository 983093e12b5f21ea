// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { bytes, clock } from "../kit/format";
import { Panel, Ref, screen, Table, Trouble, useWatched, type Place } from "../kit/screen";
import { words } from "../kit/text";

const t = words(
  {
    actor: "Actor", look: "Inspect", who: "Viewers", owner: "the player's own client", nobody: "none", more: "more", changes: "Recent changes",
    none: "No changes since this page was opened.", field: "field", before: "before", after: "after", seen: "visibility", time: "time", size: "Snapshot size by field", cost: "Cost since activation", looks: "diffs", took: "total diff time", sent: "sent", clamped: "floats out of range",
    away: "The actor is not active.", nothing: "The actor has no live.View, so it synchronizes no state.",
  },
  {
    actor: "Actor", look: "查看", who: "观察者", owner: "玩家自己的客户端", nobody: "无", more: "更多", changes: "最近变更",
    none: "打开后没有变更。", field: "字段", before: "之前", after: "之后", seen: "可见范围", time: "时间", size: "各字段字节数", cost: "加载以来的开销", looks: "比较次数", took: "比较用时", sent: "已发送", clamped: "超出范围的浮点数",
    away: "不在内存中。", nothing: "没有 live.View，不显示任何内容。",
  },
);

/** Picture in gate/live/audit.go. */
interface View {
  type: string;
  owner: boolean;
  guests: string[];
  watching: number;
  changes: { at: string; path: string; before: unknown; after: unknown; who: string }[];
  bytes: Record<string, number>;
  stats: { viewers: number; looks: number; time: number; bytes: number; clamped: number }; // time in nanoseconds
}

const plain = (v: unknown): string => (v === null ? "–" : typeof v === "string" ? v : JSON.stringify(v) ?? "");

function One({ view, place }: { view: View; place: Place }): JSX.Element {
  const sizes = Object.entries(view.bytes).sort(([, a], [, b]) => b - a);
  return (
    <>
      <Panel title={t("who")} note={<code>{view.type}</code>}>
        <p>{view.owner && t("owner")}{view.owner && view.guests.length > 0 && ", "}{view.guests.map((g, i) => <span key={g}>{i > 0 && ", "}<Ref of={g} place={place} /></span>)}
          {view.watching > view.guests.length && ` + ${view.watching - view.guests.length} ${t("more")}`}{!view.owner && view.watching === 0 && t("nobody")}</p>
      </Panel>
      <Panel title={t("cost")}>
        <p>{view.stats.looks} {t("looks")}, {(view.stats.time / 1e6).toFixed(1)} ms {t("took")}, {bytes(view.stats.bytes)} {t("sent")}
          {view.stats.clamped > 0 && <>, <span class="bad">{view.stats.clamped} {t("clamped")}</span></>}</p>
      </Panel>
      <Panel title={t("changes")}>
        {view.changes.length === 0 ? <p class="empty">{t("none")}</p> : (
          <Table head={[t("time"), t("field"), t("before"), t("after"), t("seen")]}>{view.changes.map((c) => (
            <tr key={c.at + c.path}><td>{clock(c.at, true)}</td><td><b>{c.path}</b></td><td><code>{plain(c.before)}</code></td><td><code>{plain(c.after)}</code></td><td>{c.who}</td></tr>
          ))}</Table>
        )}
      </Panel>
      {sizes.length > 0 && <Panel title={t("size")}><Table head={[t("field"), "#"]}>{sizes.map(([path, n]) => <tr key={path}><td>{path}</td><td class="n">{bytes(n)}</td></tr>)}</Table></Panel>}
    </>
  );
}

function Views({ of, place }: { of: string; place: Place }): JSX.Element {
  const [views, trouble] = useWatched<View[] | null>(place, `views?actor=${encodeURIComponent(of)}`);
  return (
    <>
      <Trouble why={trouble} />
      {views === null && <p class="empty">{t("away")}</p>}
      {views?.length === 0 && <p class="empty">{t("nothing")}</p>}
      {views?.map((v) => <One key={v.type} view={v} place={place} />)}
    </>
  );
}

function Live({ place }: { place: Place }): JSX.Element {
  const [text, setText] = useState(place.path);
  return (
    <>
      <form class="line" onSubmit={(e) => { e.preventDefault(); place.go(text.trim()); }}>
        <label>{t("actor")}<input value={text} placeholder="player/42" autocomplete="off" spellcheck={false} onInput={(e) => setText(e.currentTarget.value)} /></label>
        <button class="main">{t("look")}</button>
      </form>
      {place.path && <Views of={place.path} place={place} />}
    </>
  );
}

export const mount = screen(Live);

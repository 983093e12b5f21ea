// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { post } from "../kit/desk";
import { actorList, ago } from "../kit/format";
import { Trouble, useWatched, type Place, type Plan } from "../kit/screen";
import { say } from "../kit/text";

interface Applied {
  active: string; trying?: string; to?: string; files: string; differ: string[]; built: string[];
  nodes: { node: string; active: string; missing?: string }[] | null;
  acts: { at: string; by: string; do: string; version: string; to?: string; why?: string }[] | null;
}

const short = (id: string): string => (id ? id.slice(0, 5) : say("built-in", "内置版本"));
const acts: Record<string, () => string> = {
  apply: () => say("applied", "已应用"), undo: () => say("rolled back", "已回滚"), halt: () => say("rolled back automatically", "已自动回滚"), everywhere: () => say("active on all nodes", "已全量生效"),
};

/** The choices of the dialog Apply, as typed. */
interface Audience { to: string; percent: string; testers: string }

/** Shows the share and the testers only for the rollout that uses them. It keeps the choices in `into`. */
function AudienceFields({ into }: { into: Audience }): JSX.Element {
  const [now, setNow] = useState({ ...into });
  const change = (part: Partial<Audience>): void => setNow({ ...Object.assign(into, part) });
  return (
    <>
      <label>{say("Rollout", "发布方式")}<select value={now.to} onChange={(e) => change({ to: e.currentTarget.value })}>
        <option value="first">{say("Canary: one server node, then the others", "灰度：先一个服务器节点，再逐步全量")}</option>
        <option value="share">{say("Canary: a share of the actors, and testers", "灰度：部分 actor 和测试账号")}</option>
        <option value="all">{say("All server nodes at once", "立即全量")}</option></select></label>
      {now.to === "share" && <>
        <label>{say("Canary share in %", "灰度比例（%）")}<small>{say("0 for the testers alone", "填 0 则仅限测试账号")}</small>
          <input name="percent" type="number" min="0" max="100" step="any" value={now.percent} onInput={(e) => change({ percent: e.currentTarget.value })} /></label>
        <label>{say("Testers", "测试账号")}
          <input name="testers" placeholder="player/42, zone/1" autocomplete="off" value={now.testers} onInput={(e) => change({ testers: e.currentTarget.value })} /></label>
      </>}
    </>
  );
}

/** What runs in the cluster, and the way there and back. */
export function Versions({ place, ask, mayChange, reload }: { place: Place; ask: (plan: Plan) => void; mayChange: boolean; reload: () => Promise<void> }): JSX.Element {
  const [now, trouble] = useWatched<Applied>(place, "applied", 1500), may = place.about.may?.includes("operate") ?? false;
  if (!now) return <Trouble why={trouble} />;
  const apply = (): void => {
    const audience = { to: "first", percent: "10", testers: "" };
    ask({
      title: say("Apply the saved charts", "应用已保存的流程图"), button: say("Apply", "应用"),
      children: <><p>{say("Changed:", "已修改：")} {now.differ.join(", ")}</p><AudienceFields into={audience} /></>,
      run: async (why) => {
        const actors = audience.to === "share" ? { share: Number(audience.percent) / 100, only: actorList(audience.testers) } : {};
        await post(`${place.base}apply`, { files: now.files, to: audience.to, ...actors, why });
        await reload();
      },
    });
  };
  const last = now.acts?.find((a) => a.do !== "everywhere");
  const undo = (): void => ask({
    title: say("Roll back the last version", "回滚最新版本"), button: say("Roll back", "回滚"), children: <p>{say("The previous version becomes active on all server nodes at once.", "所有服务器节点立即恢复到上一个版本。")}</p>,
    run: async (why) => { await post(`${place.base}apply`, { undo: true, why }); await reload(); },
  });
  const restore = (title: string, what: { version: string } | { chart: string }): void => ask({
    title, button: say("Restore", "恢复"), children: <p>{say("This saves the charts. They do not run until you apply them.", "这会保存这些流程图，应用后才会生效。")}</p>,
    run: async (why) => { await post(`${place.base}restore`, { ...what, why }); await reload(); },
  });
  const takenBack = last && last.do !== "apply" && last.version !== now.files ? last.version : "";
  const fromVersion = say("Restore the rolled-back changes", "恢复已回滚的修改");
  return (
    <div class="versions">
      <Trouble why={trouble} />
      <p>{say("Active:", "当前版本：")} <code>{short(now.active)}</code>{now.trying && <> · {say("Canary:", "灰度中：")} <code>{short(now.trying)}</code> {now.to}</>}</p>
      <p class="help">{now.differ.length === 0 || now.files === now.active ? say("The saved charts match the active version.", "已保存的流程图即为当前版本。") : `${say("Saved, not applied:", "已保存、未应用：")} ${now.differ.join(", ")}`}</p>
      {may && <p class="line"><button type="button" class="main" disabled={now.files === now.active} onClick={apply}>{now.files === now.trying ? say("Expand canary", "扩大灰度") : say("Apply", "应用")}</button>
        <button type="button" disabled={!last || (!now.active && !now.trying)} onClick={undo}>{say("Roll back", "回滚")}</button></p>}
      {mayChange && takenBack && <p><button type="button" class="restore" onClick={() => restore(fromVersion, { version: takenBack })}>{fromVersion}</button></p>}
      {mayChange && now.built.length > 0 && <details><summary>{say("Different in this build:", "与此构建不同：")} {now.built.length}</summary>{now.built.map((chart) => (
        <p key={chart} class="line"><span>{chart}</span><button type="button" onClick={() => restore(`${say("Restore from the build:", "从构建恢复：")} ${chart}`, { chart })}>{say("Restore", "恢复")}</button></p>
      ))}</details>}
      {now.nodes?.filter((n) => n.missing).map((n) => <p key={n.node} class="bad">{n.node}: {n.missing}</p>)}
      <ol class="course">{now.acts?.map((a, i) => (
        <li key={i}><time>{ago(a.at)}</time><span class={a.do === "halt" ? "bad" : ""}><code>{short(a.version)}</code> {acts[a.do]?.() ?? a.do} {a.to} <small>{[a.by, a.why].filter(Boolean).join(": ")}</small></span></li>
      ))}</ol>
    </div>
  );
}

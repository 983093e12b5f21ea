// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { post } from "../kit/desk";
import { ago, span } from "../kit/format";
import { Panel, screen, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import { words } from "../kit/text";

/** Status in hotfix/fixes.go. */
interface Status {
  active: string;
  trying?: string;
  to?: string;
  nodes: { node: string; active: string; missing?: string }[] | null;
  acts: { at: string; by: string; do: string; version: string; to?: string; why?: string }[] | null;
  fixes: Record<string, Fix>;
  processes: Record<string, { since?: string; held: number; busy: number; slow: number; loaded: number }>; // held in nanoseconds
}

interface Fix { why?: string; by?: string; at?: string; source?: string; functions: Record<string, string> }

const SOON = 12; // fixes in memory; a process takes live.MaxLoaded

const t = words(
  {
    none: "No fix is active: the program runs as it was built.", active: "is active on all nodes.", trying: "is being rolled out:", before: "Other nodes:", built: "as built",
    how: "Build, sign and apply a fix in a terminal:",
    undo: "Roll back", undoNote: "Within a second, the previous fix or the program's own code is active again.",
    functions: "Changed functions", fn: "Function", reason: "Reason", by: "signed by", from: "source",
    nodes: "Nodes", node: "Node", fix: "Fix", since: "Since", held: "Message pause",
    silent: "not responding", busy: "Handlers that finished in the old code:", slow: "Functions that are slower because a goroutine is always executing them:", loaded: "Restart the node soon. Fixes in memory (limit 16):",
    acts: "History", time: "Age", who: "User", what: "Action", nothing: "No actions yet.",
    apply: "applied", undone: "rolled back", halt: "halted", everywhere: "reached all nodes",
  },
  {
    none: "当前没有热修复：程序按构建时的代码运行。", active: "已在所有节点生效。", trying: "试用中：", before: "其他节点：", built: "构建时的代码",
    how: "热修复在终端中构建、签名并应用：",
    undo: "撤回", undoNote: "一秒内恢复上一个热修复，或程序自身的代码。",
    functions: "已修改的函数", fn: "函数", reason: "原因", by: "签名者", from: "源码",
    nodes: "节点", node: "节点", fix: "热修复", since: "生效时间", held: "消息等待",
    silent: "没有回应", busy: "以旧代码结束的处理函数：", slow: "因一直有调用停留其中而较慢的函数：", loaded: "请尽快重启该节点。内存中的热修复（最多 16 个）：",
    acts: "操作记录", time: "时间", who: "操作者", what: "操作", nothing: "暂无记录。",
    apply: "应用", undone: "撤回", halt: "自动停止", everywhere: "已到达所有节点",
  },
);

const short = (id: string): string => id.slice(0, 6);
/** A function without the path of its package. */
const named = (name: string): string => name.replace(/[\w.~-]+\//g, "");

function Functions({ id, fix }: { id: string; fix: Fix }): JSX.Element {
  return (
    <Panel title={`${t("functions")}, ${short(id)}`} note={fix.source && <>{t("from")} <code>{fix.source.slice(0, 12)}</code></>}>
      <Table head={[t("fn"), t("reason")]}>
        {Object.entries(fix.functions).sort(([a, x], [b, y]) => Number(x.startsWith("contains")) - Number(y.startsWith("contains")) || a.localeCompare(b)).map(([name, why]) => (
          <tr key={name}><td><code>{named(name)}</code></td><td>{named(why)}</td></tr>
        ))}
      </Table>
    </Panel>
  );
}

function Nodes({ now }: { now: Status }): JSX.Element {
  return (
    <Panel title={t("nodes")}>
      <Table head={[t("node"), t("fix"), `#${t("since")}`, `#${t("held")}`]}>
        {now.nodes?.map((n) => {
          const p = now.processes[n.node];
          const notes = [
            n.missing && <p class="bad">{n.missing}</p>, !p && <p class="bad">{t("silent")}</p>,
            p && p.busy > 0 && <p>{t("busy")} {p.busy}</p>, p && p.slow > 0 && <p>{t("slow")} {p.slow}</p>,
            p && p.loaded > SOON && <p class="bad">{t("loaded")} {p.loaded}</p>,
          ].filter(Boolean);
          return <>
            <tr key={n.node}>
              <td style={{ whiteSpace: "nowrap" }}>{n.node}</td><td>{n.active ? <code>{short(n.active)}</code> : t("built")}</td>
              <td class="n">{p?.since && ago(p.since)}</td><td class="n">{p?.since && span(p.held / 1e6)}</td>
            </tr>
            {notes.length > 0 && <tr><td colSpan={4} style={{ borderTop: 0, paddingTop: 0 }}>{notes}</td></tr>}
          </>;
        })}
      </Table>
    </Panel>
  );
}

const acts: Record<string, () => string> = { apply: () => t("apply"), undo: () => t("undone"), halt: () => t("halt"), everywhere: () => t("everywhere") };

function Fixes({ place }: { place: Place }): JSX.Element {
  const [now, trouble] = useWatched<Status>(place, "status.json");
  const [dialogue, ask] = useAsk(place.about);
  if (!now) return <Trouble why={trouble} />;
  const id = now.trying || now.active, fix = now.fixes[id];
  const undo = (): void => ask({
    title: `${t("undo")}: ${fix?.why ?? short(id)}`, button: t("undo"), children: <p>{t("undoNote")}</p>, command: () => "troupe fix undo",
    run: async (why) => { await post(`${place.base}undo`, { why }); },
  });
  return (
    <>
      {dialogue}
      <Trouble why={trouble} />
      {!id ? <><p>{t("none")}</p><p class="term">{t("how")}<code>troupe fix build · sign · apply</code></p></> : (
        <Panel title={fix?.why || short(id)} note={fix?.by && <>{t("by")} {fix.by}</>}>
          <p><code>{short(id)}</code> {now.trying ? <>{t("trying")} {now.to}. {t("before")} {now.active ? <code>{short(now.active)}</code> : t("built")}</> : t("active")}</p>
          {place.about.may?.includes("operate") && <p class="line"><button onClick={undo}>{t("undo")}</button></p>}
        </Panel>
      )}
      <Nodes now={now} />
      {fix && <Functions id={id} fix={fix} />}
      <Panel title={t("acts")}>
        {!now.acts?.length ? <p class="empty">{t("nothing")}</p> : (
          <Table head={[`#${t("time")}`, t("what"), t("who"), t("reason")]}>
            {now.acts.slice(0, 50).map((a, i) => (
              <tr key={i}><td class="n">{ago(a.at)}</td><td class={a.do === "halt" ? "bad" : ""}>{acts[a.do]?.() ?? a.do} <code>{a.version ? short(a.version) : t("built")}</code> {a.to}</td><td>{a.by}</td>
                <td>{a.why?.includes("\n") ? <details><summary>{a.why.split("\n")[0]}</summary><pre>{a.why}</pre></details> : a.why}</td></tr>
            ))}
          </Table>
        )}
      </Panel>
    </>
  );
}

export const mount = screen(Fixes);

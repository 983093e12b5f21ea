// SPDX-License-Identifier: MIT

import type { ComponentChildren, JSX } from "preact";
import { post, type About } from "../kit/desk";
import { ago, bytes, clock, count, percent, span, zone } from "../kit/format";
import type { Theme } from "../kit/look";
import { None, Panel, Ref, Sign, Table, useAsk, type Place } from "../kit/screen";
import { say, spoken } from "../kit/text";
import { Chart, totalPlayers } from "./chart";
import { brief } from "./messages";
import { movePlan } from "./move";
import { Silent } from "./trouble";
import type { Build, Busy, Cluster, Finding, Kind, Quorum, Silence, Text } from "./types";
import { t } from "./words";

type Links = Pick<Place, "actor">;

const tell = (text: Text): string => text[spoken()];

/** A text in which the actor that it is about is a link. The rest stays text, whoever wrote it. */
function linked(text: string, ref: string | undefined, place: Links): ComponentChildren {
  if (!ref || !text.includes(ref)) return text;
  const at = text.indexOf(ref);
  return <>{text.slice(0, at)}<Ref of={ref} place={place} />{text.slice(at + ref.length)}</>;
}

function Findings({ found, place, about }: { found: Finding[]; place: Links; about: About }): JSX.Element {
  const [dialogue, ask] = useAsk(about);
  const operates = about.may?.includes("operate") ?? false, label = say("Acknowledge", "确认已处理");
  const acknowledge = (f: Finding): void => ask({
    title: label, button: label, command: () => `troupe errors acknowledge ${f.errorId}`,
    children: <><p><b>{tell(f.what)}</b></p><p>{say("The finding ends on all running nodes. It returns if the error occurs again.", "此问题将从所有运行中的节点上清除；错误再次发生时会重新显示。")}</p></>,
    run: async (why) => { await post("_logged-errors/acknowledge", { id: f.errorId, why }); },
  });
  return (
    <section class="findings">{dialogue}
      {found.length === 0
        ? <><h1>{t("well")}</h1><p class="dim"><b>{t("fine")}</b> {t("fineAll")}</p></>
        : <ol>{found.map((f, i) => (
          <li key={f.rule + (f.ref ?? f.node ?? "") + f.what.en} class={i ? "" : "first"}><Sign />
            <div>
              {i ? <b>{linked(tell(f.what), f.ref, place)}</b> : <h1>{linked(tell(f.what), f.ref, place)}</h1>}
              <p class="dim">{linked(tell(f.why), f.ref, place)}</p>
              {f.errorId && operates && <p><button onClick={() => acknowledge(f)}>{label}…</button></p>}
            </div></li>
        ))}</ol>}
    </section>
  );
}

/** Replaces the findings while the console has no answer: they may have ended, and others may have begun. */
export const Stale = ({ since }: { since: string }): JSX.Element => (
  <section class="findings"><h1>{t("stale")}</h1><p class="dim">{t("staleNote")} {clock(since, true)}</p></section>
);

function margin({ spare, voting, needed }: Quorum): string {
  if (spare < 0) return say(`Quorum lost: ${voting} voting, ${needed} needed.`, `已失去法定人数：${voting} 个在投票，需要 ${needed} 个。`);
  if (spare === 0) return say("The cluster cannot lose a voter.", "集群不能再失去任何投票节点。");
  return say(`The cluster can lose ${spare} ${spare === 1 ? "voter" : "voters"}.`, `集群还可以失去 ${spare} 个投票节点。`);
}

const Voters = ({ quorum, silent }: { quorum: Quorum; silent: Silence[] }): JSX.Element => (
  <section class="voters" aria-label={t("voters")}>
    <b class={quorum.spare < 0 || (quorum.spare === 0 && quorum.voters.length > 1) ? "bad" : ""}>{margin(quorum)}</b>
    <ul>{quorum.voters.map((v) => {
      const isSilent = v.state !== "down" && silent.some((s) => s.node === v.name), state = v.leader ? "leader" : v.state;
      return <li key={v.name} class={v.state === "voting" && !isSilent ? "" : "bad"}>{v.name} <small>{t(isSilent ? "silent" : state)}</small></li>;
    })}</ul>
  </section>
);

const isTroubled = (b: Busy): boolean => b.stuck || (b.wait >= 1e8 && b.share >= 0.5);

/** A node of an older version sends no load. */
const loadOf = (b: Busy): number => b.load ?? b.share;

function Busiest({ all, about, place }: { all: Cluster; about: About; place: Links }): JSX.Element {
  const [dialogue, ask] = useAsk(about);
  const rows = all.nodes.flatMap((n) => n.busy.map((b) => ({ ...b, node: n.name }))).filter((b) => loadOf(b) >= 0.005)
    .sort((a, b) => Number(isTroubled(b)) - Number(isTroubled(a)) || loadOf(b) - loadOf(a)).slice(0, 6);
  const greatest = Math.max(1, ...rows.map(loadOf)), mayMove = all.nodes.length > 1 && about.may?.includes("operate");
  const isMovable = (ref: string): boolean => all.nodes.some((n) => n.kinds.some((k) => k.class === "virtual" && !k.internal && ref.startsWith(`${k.name}/`)));
  return (
    <Panel title={t("busy")} note={t("busyNote")}>{dialogue}
      {rows.length === 0 && <None unless={all.silent.length}>{t("nobody")}</None>}
      <ol class="busy">{rows.map((b) => (
        <li key={b.ref + b.node} class={isTroubled(b) ? "bad" : ""}><Ref of={b.ref} place={place} />
          <b>{b.rate !== undefined && `${count(b.rate)}/s · `}{percent(b.share)}</b>
          <small>{b.node}</small>
          {mayMove && isMovable(b.ref) && <button class="plain" onClick={() => ask(movePlan(all, b, [], place))}>{t("move")}…</button>}
          <progress value={loadOf(b)} max={greatest} aria-hidden="true" />
          {isTroubled(b) && <em>{b.stuck ? `${t("stuck")} ${span(b.for / 1e6)}` : `${t("waitsFor")} ${span(b.wait / 1e6)}`}{b.queued > 0 && `, ${b.queued} ${t("waits")}`}</em>}</li>
      ))}</ol>
    </Panel>
  );
}

function Nodes({ all, about }: { all: Cluster; about: About }): JSX.Element {
  const [dialogue, ask] = useAsk(about);
  const players = all.nodes.some((n) => n.players >= 0), saves = all.nodes.some((n) => n.saving), operates = about.may?.includes("operate") ?? false;
  const drain = (node: string): void => ask({
    title: `${t("drain")} ${node}`, button: t("drain"), type: node, danger: true, children: <p>{t("drainNote")}</p>, command: () => `troupe drain ${node}`,
    run: async (why) => {
      await post("api/act", { do: "drain", node, why });
      return say(`${node} is draining.`, `${node} 正在停机。`);
    },
  });
  return (
    <Panel title={t("nodes")} note={`${all.nodes.length} / ${all.nodes.length + all.silent.length}`}>{dialogue}<div class="nodes">
      <Table head={[t("node"), t("build"), t("up"), ...(players ? ["#" + t("players")] : []), "#" + t("actors"), "#CPU", "#" + t("heap"), ...(saves ? ["#" + t("unsaved")] : []), ...(operates ? ["#"] : [])]}>
        {all.nodes.map((n) => (
          <tr key={n.name}><td><b>{n.name}</b></td><td data-label={t("build")}><code>{n.build || "–"}</code></td><td data-label={t("up")}>{ago(n.started, new Date(n.at).getTime())}</td>
            {players && <td class="n" data-label={t("players")}>{n.players < 0 ? "–" : count(n.players)}</td>}
            <td class="n" data-label={t("actors")}>{count(n.kinds.reduce((sum, k) => sum + k.active, 0))}</td>
            <td class={"n " + (n.cpu >= 0.9 ? "bad" : "")} data-label="CPU">{n.cpu < 0 ? "–" : `${(100 * n.cpu).toFixed(0)}%`}</td><td class="n" data-label={t("heap")}>{bytes(n.heap)}</td>
            {saves && <td class="n" data-label={t("unsaved")}>{n.saving ? span(n.saving.oldest / 1e6) : "–"}</td>}
            {operates && <td class="n"><a class="button plain" href={`api/profile/${encodeURIComponent(n.name)}`} download={`${n.name}.pb.gz`} title="go tool pprof">{t("profile")}</a><button class="plain danger" onClick={() => drain(n.name)}>{t("drain")}…</button></td>}</tr>
        ))}
        {all.silent.map((s) => <tr key={s.node}><td class="bad"><b>{s.node}</b></td><td colSpan={8} class="bad">{t("silent")}<small>{s.why}</small></td></tr>)}
      </Table>
    </div></Panel>
  );
}

const Changed = ({ all }: { all: Cluster }): JSX.Element => (
  <Panel title={t("changed")} note={zone()}>
    {all.events.length === 0 && <p class="empty">{t("nothing")}</p>}
    <ol class="log">{all.events.slice(0, 12).map((e) => <li key={e.at + e.text.en} class={e.bad ? "bad" : ""}><time dateTime={e.at}>{clock(e.at, true)}</time><span>{tell(e.text)}</span></li>)}</ol>
  </Panel>
);

export function ClusterScreen({ all, stale, past, about, place, theme }: { all: Cluster; stale: boolean; past: Cluster | undefined; about: About; place: Links; theme: Theme }): JSX.Element {
  const nodes = past?.nodes ?? [], players = totalPlayers(nodes);
  return (
    <>
      {!stale && <Findings found={all.findings} place={place} about={about} />}
      {!stale && all.quorum && <Voters quorum={all.quorum} silent={all.silent} />}
      <div class="grid">
        <div>
          <Panel title={t("hour")} note={nodes[0]?.history[0] && `${clock(nodes[0].history[0].at * 1000)} – ${clock(all.at)}`}>
            {nodes.length > 0 && !nodes.some((n) => n.history.length > 1) && <p class="empty">{t("young")}</p>}
            {nodes.some((n) => n.history.length > 1) && <>
              {nodes.some((n) => n.players >= 0) && <>
                <Chart title={t("online")} nodes={players} of={(p) => p.players ?? null} limit={Infinity} show={count} theme={theme} />
                {players.length > 1 && <p class="gaps">{t("gaps")}</p>}
              </>}
              <Chart title={t("wait")} nodes={nodes} of={(p) => p.wait * 1000} limit={100} show={span} theme={theme} />
              <Chart title={t("cpu")} nodes={nodes} of={(p) => (p.cpu < 0 ? null : p.cpu * 100)} limit={80} show={(v) => `${v.toFixed(v < 10 ? 1 : 0)}%`} theme={theme} />
              <Chart title={t("rate")} nodes={nodes} of={(p) => p.rate} limit={Infinity} show={(v) => count(v) + "/s"} theme={theme} />
            </>}
          </Panel>
          <Nodes all={all} about={about} />
        </div>
        <div><Busiest all={all} about={about} place={place} /><Changed all={all} /></div>
      </div>
    </>
  );
}

/** Counts that say nothing about trouble. */
const usual = new Set(["activations", "deactivations", "passivations", "timers"]);

export function KindsScreen({ all }: { all: Cluster }): JSX.Element {
  const kinds = all.nodes.flatMap((n) => n.kinds), library = kinds.filter((k) => k.internal);
  return (
    <>
      <Panel title={t("kinds")} note={`${all.nodes.length} / ${all.nodes.length + all.silent.length} ${t("nodes").toLowerCase()}`}>
        <Kinds of={kinds.filter((k) => !k.internal)} />
        <Silent of={all.silent} />
      </Panel>
      {library.length > 0 && <Panel title={t("libraryKinds")}><Kinds of={library} /></Panel>}
      {all.builds && <Builds builds={all.builds} />}
    </>
  );
}

/** One row for each kind, with the sums of its nodes. */
function Kinds({ of }: { of: Kind[] }): JSX.Element {
  const kinds = new Map<string, { class: string; active: number; rate: number; turn: number; counts: Map<string, number> }>();
  for (const k of of) {
    const sum = kinds.get(k.name) ?? { class: k.class, active: 0, rate: 0, turn: 0, counts: new Map<string, number>() };
    sum.active += k.active;
    sum.rate += k.rate;
    sum.turn = Math.max(sum.turn, k.seen >= 5 ? k.turn : 0); // the slowest node
    for (const [name, n] of Object.entries(k.counts ?? {})) sum.counts.set(name, (sum.counts.get(name) ?? 0) + n);
    kinds.set(k.name, sum);
  }
  return (
    <Table head={[t("kind"), "#" + t("actors"), "#" + t("messages"), "#" + t("turn"), t("trouble")]}>
      {[...kinds].sort(([, a], [, b]) => b.rate - a.rate).map(([name, k]) => (
        <tr key={name}><td><b>{name}</b><small>{k.class}</small></td><td class="n">{count(k.active)}</td><td class="n">{count(k.rate)}</td><td class="n">{brief(k.turn)}</td>
          <td class="bad">{[...k.counts].filter(([c]) => !usual.has(c)).map(([c, n]) => `${c.replaceAll("_", " ")} ${count(n)}`).join(", ")}</td></tr>
      ))}
    </Table>
  );
}

/** What each kind does with each build. Twice the time of the build before is trouble. */
function Builds({ builds }: { builds: Build[] }): JSX.Element {
  const names = [...new Set(builds.flatMap((b) => b.kinds.filter((k) => k.turns > 0).map((k) => k.name)))].sort();
  return (
    <Panel title={t("builds")} note={t("buildsNote")}>
      <Table head={[t("kind"), ...builds.map((b) => `#${b.build}`)]}>
        <tr><td><small>{t("nodes")}</small></td>{builds.map((b) => <td key={b.build} class="n"><small>{b.nodes.join(" ")}</small></td>)}</tr>
        {names.map((name) => (
          <tr key={name}><td><b>{name}</b></td>{builds.map((b, i) => {
            const k = b.kinds.find((x) => x.name === name), before = builds[i - 1]?.kinds.find((x) => x.name === name);
            const slower = k && before && k.seen >= 100 && before.seen >= 100 && k.turn >= 2 * before.turn;
            return <td key={b.build} class={"n " + (slower ? "bad" : "")}>{k ? brief(k.turn) : "–"}<small>{k && `${count(k.turns)}${k.failed ? `, ${count(k.failed)} ${t("errors")}` : ""}`}</small></td>;
          })}</tr>
        ))}
      </Table>
    </Panel>
  );
}

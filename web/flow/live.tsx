// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { get, post, Refused } from "../kit/desk";
import { clock, count } from "../kit/format";
import { Action } from "../kit/pending";
import { Trouble, useWatched, type Place } from "../kit/screen";
import { say } from "../kit/text";
import { choicesOf, named, type Words } from "./palette";

export interface Sight { run: string; node: string; chart: string; version: string; of: string; name: string; in: string[]; held: boolean }
export interface Census { runs: number; held: number; in: Record<string, number>; reached: string[]; some: Sight[]; silent: string[] }
interface Cut { number: number; at: number; box: string; status: string }
interface Told { number: number; box: string; name: string; asked: boolean; value: string }
interface Film { here: boolean; is: Sight; cuts: Cut[]; told: Told[]; hold: { paused: boolean; at: string } }

/** What is to be seen on the boxes. */
export interface Seen { running?: Set<string>; counts?: Record<string, number>; reached?: Set<string> }

const EVERY = 300; // ms between two looks at a run

/** What a run did since somebody looks: only what is new is asked for. */
function useFilm(base: string, of: Sight | undefined): [film: Film | undefined, trouble: Error | undefined] {
  const [film, setFilm] = useState<Film>(), [trouble, setTrouble] = useState<Error>();
  useEffect(() => {
    setFilm(undefined);
    setTrouble(undefined);
    if (!of) return;
    let gone = false, timer = 0, after = 0, version = "", cuts: Cut[] = [], told: Told[] = [];
    const look = async (): Promise<void> => {
      try {
        if (!document.hidden) {
          const q = new URLSearchParams({ chart: of.chart, run: of.run, after: String(after), ...(of.of ? { actor: of.of } : { node: of.node }) });
          const now = await get<Film>(`${base}watch?${q}`);
          cuts = [...cuts, ...now.cuts].slice(-500);
          if (version !== now.is.version) told = []; // of boxes that are others now
          version = now.is.version;
          told = [...told.filter((old) => !now.told.some((t) => t.box === old.box && t.name === old.name && t.asked === old.asked)), ...now.told];
          after = Math.max(after, now.cuts.at(-1)?.number ?? 0, now.told.at(-1)?.number ?? 0);
          if (!gone) { setFilm({ ...now, cuts, told }); setTrouble(undefined); }
        }
      } catch (why) {
        if (!gone) setTrouble(why as Error);
      }
      if (!gone) timer = window.setTimeout(() => void look(), EVERY);
    };
    void look();
    return () => { gone = true; clearTimeout(timer); };
  }, [base, of?.run, of?.chart]);
  return [film, trouble];
}

/** What the chart was told last: answers, and the arguments of its actions. */
function Known({ told, words, title }: { told: Told[]; words: Words; title: (id: string) => string }): JSX.Element {
  const boxes = [...new Set(told.map((t) => t.box))].sort((a, b) => title(a).localeCompare(title(b)));
  const value = (t: Told): string => {
    const p = words.func(t.name) ? undefined : words.of("do").flatMap((f) => f.params).find((one) => one.name === t.name);
    const choice = p && choicesOf(p, words.all).find((c) => c.value === t.value)?.name;
    return choice ?? (t.value === "true" ? say("yes", "是") : t.value === "false" ? say("no", "否") : t.value);
  };
  return (
    <ul class="course known">{boxes.map((box) => (
      <li key={box}><span>{title(box)}</span><small>{told.filter((t) => t.box === box).map((t) => `${t.asked ? named(words.func(t.name) ?? { name: t.name, title: "" }) : t.name}: ${value(t)}`).join(", ")}</small></li>
    ))}</ul>
  );
}

/** Pause, single steps, and a box at which to stop: the run waits, and its actor goes on. */
function Holds({ film, of, picked, place, title }: { film: Film; of: Sight; picked: string; place: Place; title: (id: string) => string }): JSX.Element {
  const [trouble, setTrouble] = useState<Error>(), { paused, at } = film.hold;
  const hold = (how: { paused?: boolean; steps?: number; at?: string }) => (): Promise<unknown> =>
    post(`${place.base}hold`, { chart: of.chart, run: of.run, ...(of.of ? { actor: of.of } : { node: of.node }), paused, at, ...how });
  return (
    <>
      <p class="line holds">
        <Action run={hold({ paused: !paused })} failed={setTrouble}>{paused ? say("Resume", "继续") : say("Pause", "暂停")}</Action>
        <Action disabled={!paused} run={hold({ steps: 1 })} failed={setTrouble}>{say("Step", "单步")}</Action>
        <Action run={hold({ at: at === picked ? "" : picked })} failed={setTrouble}>{at === picked ? say("Remove breakpoint:", "移除断点：") : say("Set breakpoint:", "设置断点：")} {title(picked)}</Action>
      </p>
      <Trouble why={trouble} />
    </>
  );
}

const ends: Record<string, () => string> = { running: () => say("started", "开始"), done: () => say("done", "完成"), failed: () => say("failed", "失败"), stopped: () => say("stopped", "停止") };

export function Live({ place, chart, words, picked, title, onSeen, go }: { place: Place; chart: string; words: Words; picked: string; title: (id: string) => string; onSeen: (s: Seen) => void; go: (chart: string) => void }): JSX.Element {
  const [all, trouble] = useWatched<Census>(place, `runs?chart=${encodeURIComponent(chart)}`);
  const [of, setOf] = useState<Sight>(), [text, setText] = useState(""), [found, setFound] = useState<Sight[]>(), [denied, setDenied] = useState<Error>();
  const [film, lost] = useFilm(place.base, of), may = place.about.may?.includes("read") ?? false;
  useEffect(() => {
    if (of) onSeen({ running: new Set(film?.is.in ?? of.in) });
    else if (all) onSeen({ counts: all.in, ...(all.runs && all.silent.length === 0 ? { reached: new Set(all.reached) } : {}) });
  }, [of, film, all]);
  useEffect(() => () => onSeen({}), []);
  const search = async (e: Event): Promise<void> => {
    e.preventDefault();
    setDenied(undefined);
    try {
      setFound(await get<Sight[]>(`${place.base}watch?actor=${encodeURIComponent(text.trim())}`));
    } catch (why) {
      setFound(undefined);
      setDenied(why instanceof Refused && why.status === 404 ? new Error(say("The actor is not in memory.", "该 actor 不在内存中。")) : (why as Error));
    }
  };
  if (of) {
    return (
      <div class="live">
        <p class="line"><button type="button" onClick={() => setOf(undefined)}>←</button><b>{of.name || of.of || of.run}</b>{film?.is.held && <span class="bad">{say("stalled: its box was removed", "已停滞：所在节点已被删除")}</span>}</p>
        <Trouble why={lost} />
        {film && !film.here && <p class="empty">{say("This run has not stepped since you selected it, or has ended.", "该实例自选中以来尚未执行，或已结束。")}</p>}
        {film?.here && !place.about.why && may && <Holds film={film} of={of} picked={picked} place={place} title={title} />}
        {film && film.told.length > 0 && <Known told={film.told} words={words} title={title} />}
        <ol class="course">{film?.cuts.toReversed().map((c) => <li key={c.number}><time>{clock(c.at, true)}</time><span>{title(c.box)} <small>{ends[c.status]?.() ?? c.status}</small></span></li>)}</ol>
      </div>
    );
  }
  const row = (s: Sight): JSX.Element => (
    <li key={s.run}><button type="button" class="plain" onClick={() => { if (s.chart !== chart) go(s.chart); setOf(s); }}>{s.name || s.of || s.run}</button><small>{s.chart !== chart ? s.chart : title(s.in.at(-1) ?? "")}</small></li>
  );
  return (
    <div class="live">
      <Trouble why={trouble} />
      {all && <p>{all.silent.length > 0 && say("At least ", "至少 ")}<b>{count(all.runs)}</b> {all.runs === 1 ? say("run", "个实例") : say("runs", "个实例")}{all.held > 0 && <span class="bad">, {count(all.held)} {say("stalled in a removed box", "个已停滞：所在节点已被删除")}</span>}</p>}
      {(all?.silent.length ?? 0) > 0 && <p class="bad">{say("No response from", "以下服务器节点无响应：")} {all!.silent.join(", ")}</p>}
      <p class="help">{say("Each box shows how many runs are in it now. No run has reached a dimmed box since you opened this tab.", "数字表示当前位于该节点的实例数；变淡的节点自打开此页以来未被执行。")}</p>
      {may ? <>
        <form class="line" onSubmit={(e) => void search(e)}><input value={text} placeholder="player/42" aria-label="Actor" autocomplete="off" onInput={(e) => setText(e.currentTarget.value)} /><button>{say("Find", "查找")}</button></form>
        <Trouble why={denied} />
        {found?.length === 0 && <p class="empty">{say("This actor has no saved runs.", "该 actor 没有已保存的实例。")}</p>}
        <ul class="runs">{(found ?? all?.some ?? []).map(row)}</ul>
      </> : <p class="empty">{say("You need the read permission to watch a run.", "查看单个实例需要读取权限。")}</p>}
    </div>
  );
}

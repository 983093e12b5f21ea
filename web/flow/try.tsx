// SPDX-License-Identifier: MIT

// Tries a draft: the designer answers in place of the game, lets time pass, and tells events. The
// server plays the whole course each time, with the interpreter of the game.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { post } from "../kit/desk";
import { say } from "../kit/text";
import { isRaw, number, shown, walk, type Ask, type Chart, type Value, type Values } from "./chart";
import { Text, type Problem } from "./fields";
import { choicesOf, named, type Words } from "./palette";

export interface Entry { wait?: string; answers?: Values; on?: string; with?: Values; times?: number; did?: string[]; runs?: string[]; ended?: string }
export interface Scene { at: number; did: string[]; runs: string[]; next: number; boxes: Record<string, string>; ended?: string }

/** A time as charts write it: "1d2h", "500ms". */
export function time(ms: number): string {
  let text = "";
  for (const [unit, size] of [["d", 86_400_000], ["h", 3_600_000], ["m", 60_000], ["s", 1000], ["ms", 1]] as const) {
    const n = Math.floor(ms / size);
    if (n) text += n + unit;
    ms -= n * size;
  }
  return text || "0s";
}

/** The functions that a chart calls, and its events with the fields that it waits for. */
function calls(chart: Chart): { funcs: string[]; events: Map<string, Values> } {
  const funcs = new Set<string>(), events = new Map<string, Values>();
  const value = (v: Value | undefined): void => { if (typeof v === "object" && !isRaw(v) && "get" in v) funcs.add(v.get); };
  const ask = (a: Ask): void => { if (a.ask) funcs.add(a.ask); Object.values(a.with ?? {}).forEach(value); };
  walk(chart.root, (b) => {
    for (const list of [b.if, b.while, b.until]) list?.forEach(ask);
    if (b.do) funcs.add(b.do);
    Object.values(b.with ?? {}).forEach(value);
    value(b.to);
    value(b.add);
    if (b.on) events.set(b.on, { ...events.get(b.on), ...b.where });
  });
  return { funcs: [...funcs], events };
}

/** The course as a test: what was done, and where the chart was, is expected the next time. */
export const expected = (course: Entry[], scenes: Scene[]): Entry[] =>
  scenes.map((s, i) => ({ ...(course[i - 1] ?? {}), did: s.did, ...(s.ended ? { ended: s.ended } : { runs: s.runs }) }));

export function Try({ chart, drafts, base, words, course, setCourse, onScene, title, onSave }: {
  chart: Chart; drafts: Record<string, Chart>; base: string; words: Words; course: Entry[]; setCourse: (c: Entry[]) => void;
  onScene: (s: Scene | undefined) => void; title: (id: string) => string; onSave: ((course: Entry[]) => void) | undefined;
}): JSX.Element {
  const [scenes, setScenes] = useState<Scene[]>([]), [error, setError] = useState(""), [wait, setWait] = useState("1h");
  const [fields, setFields] = useState<Record<string, Values>>({}), [times, setTimes] = useState<Record<string, string>>({});
  useEffect(() => {
    let gone = false;
    post<{ scenes?: Scene[]; error?: string; problems?: Problem[] }>(base + "try", { drafts, try: { chart: chart.chart, course } }).then((played) => {
      if (gone) return;
      setScenes(played.scenes ?? []);
      setError(played.error ?? (played.problems ? say("The chart has errors. See the boxes marked ▲.", "流程图有错误，请查看带 ▲ 标记的节点。") : ""));
      onScene(played.scenes?.at(-1));
    }, (why: Error) => { if (!gone) setError(why.message); });
    return () => { gone = true; };
  }, [chart, course, base]);
  useEffect(() => () => onScene(undefined), []);
  const now = scenes.at(-1), { funcs, events } = calls(chart), answers: Values = Object.assign({}, ...course.map((e) => e.answers ?? {}));
  const add = (e: Entry): void => setCourse([...course, e]);
  const answer = (name: string, v: Value): void => {
    const last = course.at(-1);
    if (last?.answers && Object.keys(last).length === 1) setCourse([...course.slice(0, -1), { answers: { ...last.answers, [name]: v } }]);
    else add({ answers: { [name]: v } });
  };
  const told = (e: Entry): string => [
    e.wait && `+${e.wait}`, ...Object.entries(e.answers ?? {}).map(([k, v]) => `${named(words.func(k) ?? { name: k, title: "" })}: ${v === true ? say("yes", "是") : v === false ? say("no", "否") : shown(v)}`),
    e.on && `${named(words.event(e.on) ?? { name: e.on, title: "" })} ${words.values(e.with, words.event(e.on)?.fields)}${(e.times ?? 1) > 1 ? ` × ${e.times}` : ""}`,
  ].filter(Boolean).join(", ");
  return (
    <div class="try">
      <p class="clock" role="status"><b>{now ? time(now.at) : "…"}</b> {now?.ended ? (now.ended === "done" ? say("Ended: done.", "已结束：完成。") : say("Ended: failed.", "已结束：失败。")) : now && now.runs.map(title).join(", ")}</p>
      {error && <p class="bad" role="alert">{error}</p>}
      <div class="line">
        <button type="button" class="main" disabled={!now?.next} onClick={() => add({ wait: time(now!.next) })}>{now?.next ? `+${time(now.next)}` : say("No timer", "无定时")}</button>
        <input value={wait} aria-label={say("Duration", "时长")} onInput={(e) => setWait(e.currentTarget.value)} />
        <button type="button" disabled={!now || !!now.ended} onClick={() => add({ wait: wait.trim() || "1s" })}>{say("Advance", "快进")}</button>
      </div>
      {[...events].map(([name, where]) => {
        const e = words.event(name), given = { ...where, ...fields[name] };
        return (
          <div key={name} class="tell">
            {e?.fields.map((f) => {
              const choices = choicesOf(f, words.all), text = shown(given[f.name] ?? given[Object.keys(given).find((k) => k.toLowerCase() === f.name.toLowerCase()) ?? ""]);
              const set = (t: string): void => setFields({ ...fields, [name]: { ...fields[name], [f.name]: f.type === "text" || f.type === "time" ? t : (number(t) ?? 0) } });
              return <label key={f.name}>{f.name}{choices.length && choices.length <= 300
                ? <select value={text} onChange={(x) => set(x.currentTarget.value)}>{choices.map((c) => <option key={c.value} value={c.value}>{c.name}</option>)}</select>
                : <Text value={text} onSet={set} />}</label>;
            })}
            <label class="few">×<input inputMode="numeric" value={times[name] ?? "1"} onInput={(x) => setTimes({ ...times, [name]: x.currentTarget.value })} /></label>
            <button type="button" disabled={!now || !!now.ended} onClick={() => {
              const n = Math.max(1, Math.floor(Number(times[name] ?? 1)) || 1), filled: Values = {};
              for (const f of e?.fields ?? []) {
                const k = Object.keys(given).find((x) => x.toLowerCase() === f.name.toLowerCase());
                if (k) filled[f.name] = given[k]!;
              }
              add({ on: name, ...(Object.keys(filled).length ? { with: filled } : {}), ...(n > 1 ? { times: n } : {}) });
            }}>{named(e ?? { name, title: "" })}</button>
          </div>
        );
      })}
      <h3>{say("Conditions and action results", "条件与动作结果")}</h3>
      <ul class="answers">{funcs.map((name) => {
        const f = words.func(name);
        return (
          <li key={name}><span>{named(f ?? { name, title: "" })}</span>
            {f?.kind === "ask" ? <button type="button" role="switch" aria-checked={answers[name] === true} onClick={() => answer(name, answers[name] !== true)}>{answers[name] === true ? say("yes", "是") : say("no", "否")}</button>
              : <Text value={shown(answers[name])} placeholder={f?.kind === "get" ? "0" : "done, fail, 3s"} label={name} onSet={(t) => answer(name, f?.kind === "get" && f.type !== "text" && f.type !== "time" ? (number(t) ?? 0) : t.trim() || "done")} />}
          </li>
        );
      })}</ul>
      <h3>{say("History", "记录")}</h3>
      <ol class="course">{scenes.map((s, i) => (
        <li key={i}><time>{time(s.at)}</time><span>{i > 0 && course[i - 1] ? told(course[i - 1]!) : say("Start", "开始")}{s.did.length > 0 && <b> → {s.did.map((name) => named(words.func(name) ?? { name, title: "" })).join(", ")}</b>}</span></li>
      ))}</ol>
      <div class="line">
        <button type="button" disabled={!course.length} onClick={() => setCourse(course.slice(0, -1))}>{say("Step back", "后退一步")}</button>
        <button type="button" disabled={!course.length} onClick={() => setCourse([])}>{say("Restart", "重新开始")}</button>
        {onSave && <button type="button" disabled={!!error || !course.length} onClick={() => onSave(expected(course, scenes))}>{say("Save as test", "保存为测试")}</button>}
      </div>
    </div>
  );
}

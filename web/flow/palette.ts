// SPDX-License-Identifier: MIT

// What charts may call, and how boxes are told in words.

import { say, spoken } from "../kit/text";
import { isRaw, listOf, shown, type Ask, type Box, type Value, type Values } from "./chart";

export interface Choice { value: string; name: string; help: string }
export interface Param {
  name: string; type: "bool" | "int" | "number" | "text" | "time"; help: string; default: string; min: string; max: string; list: string; choices: Choice[];
}
export interface Func { self: string; name: string; was?: string[]; title: string; help: string; params: Param[]; kind: "ask" | "do" | "get"; type: Param["type"] }
export interface Happening { name: string; title: string; help: string; fields: Param[] }
export interface Palette { funcs: Func[]; events: Happening[]; lists: Record<string, Choice[]> }

/** A title in the language of the page; titles are in that of the code's comments. */
export const named = (f: { name: string; title: string }): string =>
  (f.title && (spoken() === "zh" || !/[\u3400-\u9fff]/.test(f.title)) ? f.title : f.name);

export const choicesOf = (p: Param, all: Palette): Choice[] => (p.list ? (all.lists[p.list] ?? []) : p.choices);

/** The functions for one kind of chart. */
export class Words {
  private readonly funcs = new Map<string, Func>();
  private readonly events: Map<string, Happening>;
  constructor(readonly all: Palette, readonly self: string) {
    for (const f of all.funcs) if (f.self === self) for (const name of f.was ?? []) this.funcs.set(name, f);
    for (const f of all.funcs) if (f.self === self) this.funcs.set(f.name, f);
    this.events = new Map(all.events.map((e) => [e.name, e]));
  }
  func(name = ""): Func | undefined { return this.funcs.get(name); }
  event(name = ""): Happening | undefined { return this.events.get(name); }
  of(...kinds: Func["kind"][]): Func[] { return [...new Set(this.funcs.values())].filter((f) => kinds.includes(f.kind)); }

  private value(v: Value, p?: Param): string {
    if (typeof v === "object" && !isRaw(v)) return "get" in v ? named(this.func(v.get) ?? { name: v.get, title: "" }) : v.var;
    const text = shown(v);
    return (p && choicesOf(p, this.all).find((c) => c.value === text)?.name) || text;
  }
  values(v: Values | undefined, params: Param[] = []): string {
    return Object.entries(v ?? {}).map(([name, one]) => {
      const p = params.find((x) => x.name.toLowerCase() === name.toLowerCase());
      const text = this.value(one, p);
      return p?.type === "text" || (p && choicesOf(p, this.all).length) ? text : `${name} ${text}`;
    }).join(", ");
  }
  ask(a: Ask): string {
    const f = this.func(a.ask), name = a.var ?? named(f ?? { name: a.ask ?? "?", title: "" });
    const bound = (["is", "above", "below"] as const).filter((k) => a[k] !== undefined).map((k) => `${{ is: "=", above: ">", below: "<" }[k]} ${this.value(a[k]!)}`);
    return [a.not ? say("not", "非") : "", name, this.values(a.with, f?.params), ...bound].filter(Boolean).join(" ");
  }
  /** What a box does, as its card says it. */
  title(b: Box): string {
    if (b.do) return named(this.func(b.do) ?? { name: b.do, title: "" });
    if (b.chart) return b.chart;
    if (b.on) return `${say("When", "当")} ${named(this.event(b.on) ?? { name: b.on, title: "" })}${b.times ? ` × ${shown(b.times)}` : ""}`;
    if (b.wait !== undefined) return `${say("Wait", "等待")} ${b.wait.replace("..", " … ")}`;
    if (b.until) return `${say("Until", "直到")} ${b.until.map((a) => this.ask(a)).join(say(" and ", " 且 "))}`;
    if (b.set) return `${b.set} ${b.add !== undefined ? "+" : "="} ${shown(b.add ?? b.to)}`;
    if (b.fail) return say("Fail", "失败");
    if (b.repeat) return b.times ? `${say("Repeat", "重复")} × ${shown(b.times)}` : say("Repeat forever", "无限重复");
    const list = listOf(b);
    return list ? does(list) : say("Empty", "空");
  }
  /** The lines under the title, with the part of the box that they belong to. */
  lines(b: Box, step: (id: string) => string): { kind: "asked" | "with" | "remark" | "jump"; text: string }[] {
    const lines: { kind: "asked" | "with" | "remark" | "jump"; text: string }[] = [];
    for (const a of b.if ?? []) lines.push({ kind: "asked", text: `${say("if", "如果")} ${this.ask(a)}` });
    for (const a of b.while ?? []) lines.push({ kind: "asked", text: `${say("while", "持续条件")} ${this.ask(a)}` });
    const values = b.do || b.chart ? this.values(b.with, this.func(b.do)?.params) : this.values(b.where, this.event(b.on)?.fields);
    if (values) lines.push({ kind: "with", text: values });
    if (b.within) lines.push({ kind: "with", text: `${say("timeout", "超时")} ${b.within}` });
    if (b.next) lines.push({ kind: "jump", text: `→ ${step(b.next)}` });
    if (b.else) lines.push({ kind: "jump", text: `${say("on failure", "失败时")} → ${step(b.else)}` });
    if (b.note) lines.push({ kind: "remark", text: b.note });
    return lines;
  }
}

export const does = (list: string): string => ({
  steps: say("Sequence", "顺序"), first: say("Selector", "选择"), all: say("Parallel", "并行"),
  race: say("Parallel race", "并行竞速"), pick: say("Random selector", "随机选择"), repeat: say("Repeat", "重复"),
})[list] ?? list;

// SPDX-License-Identifier: MIT

// The fields of a box. What is typed becomes one step to undo when the field is left.

import type { ComponentChildren, JSX } from "preact";
import { useRef } from "preact/hooks";
import { say } from "../kit/text";
import { fresh, isRaw, kids, listOf, LISTS, number, parentOf, shown, type Ask, type Box, type Chart, type Value, type Values } from "./chart";
import { choicesOf, does, named, type Func, type Param, type Words } from "./palette";

/** What is wrong with a chart: flow.Problem. */
export interface Problem { chart: string; box: string; field: string; text: string; warning?: boolean }

/** A labelled field with the mistakes that belong to it. */
function Field({ name, label, hint, wrong, children }: { name: string; label: string; hint?: string; wrong: Problem[]; children: ComponentChildren }): JSX.Element {
  const mine = wrong.filter((p) => p.field === name);
  return (
    <label class={`field ${mine.length ? "has" : ""}`} data-field={name}>
      <span>{label}{hint && <small>{hint}</small>}</span>
      {children}
      {mine.map((p) => <small key={p.text} class={p.warning ? "" : "bad"} role="alert">{p.text}</small>)}
    </label>
  );
}

interface TextEvent { currentTarget: { value: string } }

/** A text field that calls onSet when the user leaves it or presses Enter. */
export function Text({ value, onSet, placeholder, label, list, area }: {
  value: string; onSet: (text: string) => void; placeholder?: string; label?: string; list?: string[]; area?: boolean;
}): JSX.Element {
  const id = useRef(`l${fresh()}`);
  // Each render sets the element's text, so a render for a server's response must use the text that is being typed.
  const typing = useRef<{ over: string; text: string } | undefined>(undefined);
  const text = typing.current?.over === value ? typing.current.text : value;
  const field = {
    value: text,
    placeholder,
    "aria-label": label,
    onInput: (e: TextEvent): void => { typing.current = { over: value, text: e.currentTarget.value }; },
    onBlur: (): void => { typing.current = undefined; },
    onChange: (e: TextEvent): void => {
      typing.current = undefined;
      if (e.currentTarget.value !== value) onSet(e.currentTarget.value);
    },
  };
  if (area) return <textarea {...field} rows={Math.min(6, 1 + Math.ceil(value.length / 34))} />;
  return (
    <>
      <input {...field} autocomplete="off" spellcheck={false} list={list ? id.current : undefined} />
      {list && <datalist id={id.current}>{list.map((option) => <option key={option} value={option} />)}</datalist>}
    </>
  );
}

type Options = [value: string, text: string][];
const Choose = ({ value, options, onSet, none }: { value: string; options: Options; onSet: (value: string) => void; none?: string }): JSX.Element => (
  <select value={value} onChange={(e) => onSet(e.currentTarget.value)}>
    {none !== undefined && <option value="">{none}</option>}
    {value && !options.some(([v]) => v === value) && <option value={value}>{value} ?</option>}
    {options.map(([v, text]) => <option key={v} value={v}>{text}</option>)}
  </select>
);

const functions = (list: Func[]): Options => list.map((f): [string, string] => [f.name, named(f)]).sort((a, b) => a[1].localeCompare(b[1]));

/** A value for a parameter: typed, chosen, or looked up whenever it is needed. */
function Worth({ p, value, vars, words, onSet }: { p: Param; value: Value | undefined; vars: string[]; words: Words; onSet: (v: Value | undefined) => void }): JSX.Element {
  const numbers = p.type === "int" || p.type === "number", choices = choicesOf(p, words.all);
  const gets = words.of("get").filter((f) => f.params.length === 0 && (f.type === p.type || (numbers && (f.type === "int" || f.type === "number"))));
  const looked = typeof value === "object" && !isRaw(value), how = looked ? ("get" in value ? `get ${value.get}` : `var ${value.var}`) : "";
  const text = shown(value), free = numbers ? (t: string) => onSet(number(t)) : (t: string) => onSet(t === "" ? undefined : t);
  const chosen = choices.find((c) => c.value === text || c.name === text)?.value ?? text;
  const first = p.default || (numbers ? "0" : p.type === "time" ? "0s" : "");
  const typed = p.type === "bool" ? (
    <Choose value={text} none={p.default === "true" ? say("yes", "是") : say("no", "否")} options={[["true", say("yes", "是")], ["false", say("no", "否")]]} onSet={(v) => onSet(v ? v === "true" : undefined)} />
  ) : choices.length > 0 && choices.length <= 300 ? (
    <Choose value={chosen} none={choices.find((c) => c.value === first)?.name ?? "—"} options={choices.map((c) => [c.value, c.name])} onSet={free} />
  ) : (
    <Text value={choices.find((c) => c.value === text)?.name ?? text} placeholder={first} area={p.type === "text"} {...(choices.length ? { list: choices.slice(0, 5000).map((c) => c.name) } : {})}
      onSet={(t) => free(choices.find((c) => c.name === t)?.value ?? t)} />
  );
  if (gets.length === 0 && vars.length === 0) return typed;
  return (
    <span class="worth">{!looked && typed}
      <Choose value={how} none={say("fixed", "固定")} options={[...gets.map((f): [string, string] => [`get ${f.name}`, named(f)]), ...vars.map((v): [string, string] => [`var ${v}`, v])]}
        onSet={(v) => onSet(!v ? undefined : v.startsWith("get ") ? { get: v.slice(4) } : { var: v.slice(4) })} />
    </span>
  );
}

const range = (p: Param): string => [p.help, p.min || p.max ? `${p.min} … ${p.max}` : ""].filter(Boolean).join(", ");

/** A field for each parameter, and one for each value that has none. */
function Given({ field, params, values, vars, words, wrong, onSet }: {
  field: string; params: Param[]; values: Values | undefined; vars: string[]; words: Words; wrong: Problem[]; onSet: (v: Values | undefined) => void;
}): JSX.Element {
  const key = (p: Param): string => Object.keys(values ?? {}).find((k) => k.toLowerCase() === p.name.toLowerCase()) ?? p.name;
  const set = (name: string, v: Value | undefined): void => {
    const { [name]: _, ...next } = values ?? {};
    if (v !== undefined) next[name] = v;
    onSet(Object.keys(next).length ? next : undefined);
  };
  const extra = Object.keys(values ?? {}).filter((k) => !params.some((p) => p.name.toLowerCase() === k.toLowerCase()));
  return (
    <>
      {params.map((p) => <Field key={p.name} name={`${field}.${p.name}`} label={p.name} hint={range(p)} wrong={wrong}><Worth p={p} value={values?.[key(p)]} vars={vars} words={words} onSet={(v) => set(key(p), v)} /></Field>)}
      {extra.map((k) => <Field key={k} name={`${field}.${k}`} label={k} wrong={wrong}><span class="line"><code>{shown(values![k])}</code><button type="button" onClick={() => set(k, undefined)}>{say("Remove", "移除")}</button></span></Field>)}
    </>
  );
}

/** Questions, which must all say yes. */
function Asks({ name, label, hint, list, vars, words, wrong, onSet }: {
  name: "if" | "while" | "until"; label: string; hint: string; list: Ask[] | undefined; vars: Values; words: Words; wrong: Problem[]; onSet: (list: Ask[] | undefined) => void;
}): JSX.Element {
  const all = list ?? [], set = (i: number, a: Ask | undefined): void => {
    const next = a ? all.with(i, a) : all.toSpliced(i, 1);
    onSet(next.length || name === "until" ? next : undefined);
  };
  const options: Options = [...functions(words.of("ask", "get")), ...Object.keys(vars).map((v): [string, string] => [`var ${v}`, v])];
  const mine = wrong.filter((p) => p.field === name);
  return (
    <fieldset class="asks" data-field={name}>
      <legend>{label} <small>{hint}</small></legend>
      {all.map((a, i) => {
        const f = words.func(a.ask), value = f?.kind === "get" ? f.type : a.var && typeof vars[a.var] !== "boolean" ? "number" : undefined;
        const bound = (["is", "above", "below"] as const).find((k) => a[k] !== undefined) ?? "is";
        const rest = (): Ask => { const { is: _, above: __, below: ___, ...r } = a; return r; };
        return (
          <div key={i} class="ask">
            <span class="line">
              <Choose value={a.not ? "no" : "yes"} options={[["yes", say("yes:", "是：")], ["no", say("no:", "否：")]]} onSet={(v) => { const { not: _, ...r } = a; set(i, v === "no" ? { ...r, not: true } : r); }} />
              <Choose value={a.var ? `var ${a.var}` : (a.ask ?? "")} options={options} onSet={(v) => set(i, { ...(v.startsWith("var ") ? { var: v.slice(4) } : { ask: v }), ...(a.not ? { not: true } : {}) })} />
              <button type="button" aria-label={say("Remove the condition", "移除条件")} onClick={() => set(i, undefined)}>×</button>
            </span>
            {value && <span class="line">
              <Choose value={bound} options={[["is", "="], ["above", ">"], ["below", "<"]]} onSet={(k) => set(i, { ...rest(), [k]: a[bound] ?? 0 })} />
              <Text value={shown(a[bound])} onSet={(t) => set(i, { ...rest(), [bound]: (value === "text" || value === "time" ? t : number(t)) ?? 0 })} />
            </span>}
            {f && f.params.length > 0 && <Given field={name} params={f.params} values={a.with} vars={Object.keys(vars)} words={words} wrong={wrong} onSet={(v) => { const { with: _, ...r } = a; set(i, v ? { ...r, with: v } : r); }} />}
          </div>
        );
      })}
      {mine.map((p) => <small key={p.text} class="bad" role="alert">{p.text}</small>)}
      <button type="button" class="plain" disabled={options.length === 0} onClick={() => onSet([...all, options[0]![0].startsWith("var ") ? { var: options[0]![0].slice(4) } : { ask: options[0]![0] }])}>+ {say("Condition", "条件")}</button>
    </fieldset>
  );
}

/** Variables of a chart, or ids that have moved: names with values. */
function Pairs({ name, label, hint, list, wrong, onSet, read }: { name: string; label: string; hint: string; list: Values | undefined; wrong: Problem[]; onSet: (v: Values | undefined) => void; read: (text: string) => Value }): JSX.Element {
  const set = (entries: [string, Value][]): void => onSet(entries.length ? Object.fromEntries(entries) : undefined), all = Object.entries(list ?? {});
  return (
    <fieldset class="asks" data-field={name}>
      <legend>{label} <small>{hint}</small></legend>
      {all.map(([k, v], i) => (
        <span key={k} class="line"><Text value={k} onSet={(t) => set(all.with(i, [t, v]))} /><Text value={shown(v)} onSet={(t) => set(all.with(i, [k, read(t)]))} />
          <button type="button" aria-label={say("Remove", "移除")} onClick={() => set(all.toSpliced(i, 1))}>×</button></span>
      ))}
      {wrong.filter((p) => p.field.split(".")[0] === name).map((p) => <small key={p.text} class="bad" role="alert">{p.text}</small>)}
      <button type="button" class="plain" onClick={() => set([...all, [`x${all.length + 1}`, read("")]])}>+</button>
    </fieldset>
  );
}

/** All that can be said of a box, and, at the root, of the chart. */
export function Fields({ chart, box, charts, words, wrong, onBox, onChart, onPick }: {
  chart: Chart; box: Box; charts: Record<string, Chart | undefined>; words: Words; wrong: Problem[];
  onBox: (b: Box) => void; onChart: (c: Chart) => void; onPick: (id: string) => void;
}): JSX.Element {
  const set = (change: Partial<Record<keyof Box, unknown>>): void => {
    const next = { ...box, ...change } as Record<string, unknown>;
    for (const k of Object.keys(next)) if (next[k] === undefined || next[k] === "" || next[k] === false) delete next[k];
    onBox({ ...(next as object), id: box.id } as Box);
  };
  const vars = Object.keys(chart.vars ?? {}), f = words.func(box.do), around = parentOf(chart.root, box.id), list = listOf(box), event = words.event(box.on);
  const mine = wrong.filter((p) => p.box === box.id || (box === chart.root && !p.box)), known = new Set(["if", "while", "until", "within", "next", "else", "do", "wait", "on", "chart", "set", "to", "add", "times", "weight", "vars", "moved"]);
  const rest = mine.filter((p) => !known.has(p.field.split(".")[0]!) && !/^(with|where)\./.test(p.field));
  const steps: Options = [["end", say("end of the sequence", "结束顺序节点")], ...kids(around ?? box).filter((b) => around && b !== box).map((b): [string, string] => [b.id, words.title(b)])];
  const sub = charts[box.chart ?? ""], variable: Param = { name: box.set ?? "", type: typeof chart.vars?.[box.set ?? ""] === "boolean" ? "bool" : "number", help: "", default: "", min: "", max: "", list: "", choices: [] };
  return (
    <div class="fields" key={box.id}>
      {f?.help && <p class="help">{f.help}</p>}
      {event?.help && <p class="help">{event.help}</p>}
      {rest.map((p) => <p key={p.text} class={p.warning ? "help" : "bad"} role="alert">{p.text}</p>)}
      {box.do !== undefined && <Field name="do" label={say("Action", "动作")} wrong={mine}><Choose value={box.do} options={functions(words.of("do"))} onSet={(v) => set({ do: v, with: undefined })} /></Field>}
      {f && <Given field="with" params={f.params} values={box.with} vars={vars} words={words} wrong={mine} onSet={(v) => set({ with: v })} />}
      {box.on !== undefined && <>
        <Field name="on" label={say("Event", "事件")} wrong={mine}><Choose value={box.on} options={words.all.events.map((e) => [e.name, named(e)])} onSet={(v) => set({ on: v, where: undefined })} /></Field>
        <Given field="where" params={event?.fields ?? []} values={box.where} vars={[]} words={words} wrong={mine} onSet={(v) => set({ where: v })} />
      </>}
      {(box.on !== undefined || box.repeat) && <Field name="times" label={say("Times", "次数")} wrong={mine}><Text value={shown(box.times)} placeholder={box.on !== undefined ? "1" : say("forever", "无限")} onSet={(t) => set({ times: number(t) })} /></Field>}
      {box.wait !== undefined && <Field name="wait" label={say("Duration", "时长")} hint="2s, 0s..4s, 7d, cron 0 20 * * 6" wrong={mine}><Text value={box.wait} onSet={(t) => set({ wait: t || "0s" })} /></Field>}
      {box.until && <Asks name="until" label={say("Until", "直到")} hint="" list={box.until} vars={chart.vars ?? {}} words={words} wrong={mine} onSet={(v) => set({ until: v })} />}
      {box.set !== undefined && <>
        <Field name="set" label={say("Variable", "变量")} wrong={mine}><Choose value={box.set} options={vars.map((v) => [v, v])} onSet={(v) => set({ set: v })} /></Field>
        <Field name={box.add !== undefined ? "add" : "to"} label={say("Value", "值")} wrong={mine}>
          <Choose value={box.add !== undefined ? "add" : "to"} options={[["to", "="], ["add", "+"]]} onSet={(k) => { const { to, add, ...b } = box; onBox({ ...b, [k]: to ?? add ?? 0 }); }} />
          <Worth p={variable} value={box.add ?? box.to} vars={vars} words={words} onSet={(v) => onBox({ ...box, [box.add !== undefined ? "add" : "to"]: v ?? 0 })} />
        </Field>
      </>}
      {box.chart !== undefined && <>
        <Field name="chart" label={say("Subchart", "子流程图")} wrong={mine}><Choose value={box.chart} options={Object.entries(charts).filter(([k, c]) => c?.self === chart.self && k !== chart.chart).map(([k]) => [k, k])} onSet={(v) => set({ chart: v, with: undefined })} /></Field>
        <Given field="with" params={Object.entries(sub?.vars ?? {}).map(([name, v]): Param => ({ ...variable, name, type: typeof v === "boolean" ? "bool" : "number", default: shown(v) }))} values={box.with} vars={vars} words={words} wrong={mine} onSet={(v) => set({ with: v })} />
      </>}
      {list && <Field name="list" label={say("Node type", "节点类型")} wrong={mine}>
        <Choose value={list} options={LISTS.map((k) => [k, does(k)])} onSet={(k) => { const { [list]: inside, ...b } = box; onBox({ ...b, [k]: inside } as Box); }} />
      </Field>}
      {around && listOf(around) === "steps" && (["next", "else"] as const).map((k) => (
        <Field key={k} name={k} label={k === "next" ? say("On success", "成功时") : say("On failure", "失败时")} wrong={mine}>
          <span class="line"><Choose value={box[k] ?? ""} none={k === "next" ? say("next box", "下一个节点") : say("fail the sequence", "顺序节点失败")} options={steps} onSet={(v) => set({ [k]: v })} />
            {box[k] && box[k] !== "end" && <button type="button" aria-label={say("Select the target", "选中目标节点")} onClick={() => onPick(box[k]!)}>→</button>}</span>
        </Field>
      ))}
      {around && listOf(around) === "pick" && <Field name="weight" label={say("Weight", "权重")} wrong={mine}><Text value={shown(box.weight)} placeholder="1" onSet={(t) => set({ weight: number(t) })} /></Field>}
      <Asks name="if" label={say("If", "如果")} hint={say("checked when the box starts", "节点开始时检查")} list={box.if} vars={chart.vars ?? {}} words={words} wrong={mine} onSet={(v) => set({ if: v })} />
      <Asks name="while" label={say("While", "持续条件")} hint={say("checked at every step; stops the box if false", "每步检查，不成立则中止节点")} list={box.while} vars={chart.vars ?? {}} words={words} wrong={mine} onSet={(v) => set({ while: v })} />
      <Field name="within" label={say("Timeout", "超时")} wrong={mine}><Text value={box.within ?? ""} placeholder={say("none", "无")} onSet={(t) => set({ within: t.trim() })} /></Field>
      <Field name="note" label={say("Note", "备注")} wrong={mine}><Text area value={box.note ?? ""} onSet={(t) => set({ note: t })} /></Field>
      {around && <label class="check"><input type="checkbox" checked={!!box.off} onChange={(e) => set({ off: e.currentTarget.checked })} /> {say("Disabled", "禁用")}</label>}
      {!around && <>
        <h3>{say("Chart settings", "流程图设置")}</h3>
        <Field name="chartnote" label={say("Description", "说明")} wrong={[]}><Text area value={chart.note ?? ""} onSet={(t) => { const { note: _, ...c } = chart; onChart(t ? { ...c, note: t } : c); }} /></Field>
        <Pairs name="vars" label={say("Variables", "变量")} hint={say("numbers, true or false", "数字、true 或 false")} list={chart.vars} wrong={mine} onSet={(v) => { const { vars: _, ...c } = chart; onChart(v ? { ...c, vars: v } : c); }}
          read={(t) => (t === "true" || t === "false" ? t === "true" : (number(t) ?? 0))} />
        <Pairs name="moved" label={say("Moved boxes", "节点迁移")} hint={say("old id, new id: saved runs continue in the new box", "旧 id、新 id：已保存的实例在新节点继续")} list={chart.moved} wrong={mine} onSet={(v) => { const { moved: _, ...c } = chart; onChart(v ? { ...c, moved: v } : c); }} read={(t) => t} />
      </>}
      <p class="help"><code>{box.id}</code></p>
    </div>
  );
}

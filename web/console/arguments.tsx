// SPDX-License-Identifier: MIT

// The inputs of a support button.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Page } from "../history/entry";
import { ArgumentInput } from "../kit/argument";
import { get } from "../kit/desk";
import { moment } from "../kit/format";
import { Trouble } from "../kit/screen";
import type { Method, Parameter } from "./types";
import { t } from "./words";

/** What the operator has entered, by the name of the input. */
type Texts = Record<string, string>;

/** An object that the history has recorded. */
interface Item { label: string; texts: Texts }

const ENTRIES = 1000;
/** A string, a bracket, a comma, a colon or a literal of JSON. */
const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{},:]|[^"[\]{},:\s]+/g;

/** Splits a JSON object into the JSON texts of its members. JSON.parse would round large integers. */
function membersOf(json: string): Texts {
  const members: Texts = {};
  let depth = 0, tokens: string[] = [];
  for (const token of json.match(TOKEN) ?? []) {
    if (token === "}" || token === "]") depth--;
    const endsMember = depth === 0 || (depth === 1 && token === ",");
    if (!endsMember) tokens.push(token);
    else if (tokens[0]) {
      members[JSON.parse(tokens[0]) as string] = tokens.slice(2).join("");
      tokens = [];
    }
    if (token === "{" || token === "[") depth++;
  }
  return members;
}

const isJSON = ({ form }: Parameter): boolean => form === "json" || form === "struct";

/** Converts a recorded value into what a person would type. */
function typedOf(input: Parameter, json: string): string {
  if (isJSON(input)) return json;
  if (json === "null") return "";
  if (!json.startsWith('"')) return input.form === "duration" ? `${json}ns` : json;
  return JSON.parse(json) as string;
}

/** Returns the objects of the history that have an input for each member, the newest first. */
function itemsOf(history: Page | undefined, inputs: Parameter[]): Item[] {
  const items = new Map<string, Item>();
  for (const { time, changes = [] } of history?.entries ?? []) {
    for (const { before, after } of changes) {
      const json = before ?? after ?? "";
      if (!json.startsWith("{") || items.has(json)) continue;
      const members = Object.entries(membersOf(json)), texts: Texts = {};
      for (const [name, value] of members) {
        const input = inputs.find((p) => p.name.toLowerCase() === name.toLowerCase());
        if (input) texts[input.name] = typedOf(input, value);
      }
      if (members.length === 0 || Object.keys(texts).length < members.length) continue;
      const label = `${Object.values(texts).join(", ").slice(0, 80)} (${t(before ? "removed" : "added")} ${moment(time)})`;
      items.set(json, { label, texts });
    }
  }
  return [...items.values()];
}

/** Returns the JSON of a struct. An empty number is refused by the server, and other empty fields are zero. */
function structOf(fields: Parameter[], texts: Texts): string {
  const members = fields.filter((f) => texts[f.name] || f.form === "integer" || f.form === "number").map((f) => {
    const text = texts[f.name] ?? "", isRaw = isJSON(f) || (f.form === "actor" && text.startsWith("{"));
    return `${JSON.stringify(f.name)}:${isRaw ? text : JSON.stringify(text)}`;
  });
  return `{${members.join(",")}}`;
}

function Input({ of, text, set }: { of: Parameter; text: string; set: (text: string) => void }): JSX.Element {
  if (of.form === "bool") {
    return (
      <label>{of.name}<select value={text} onChange={(e) => set(e.currentTarget.value)}>
        <option value="" /><option value="true">{t("yes")}</option><option value="false">{t("no")}</option></select></label>
    );
  }
  return (
    <label>{of.name}<small>{t(of.form === "struct" ? "json" : of.form)}</small>
      <ArgumentInput secret={of.secret} value={text} set={set} /></label>
  );
}

interface GroupProps { inputs: Parameter[]; history: Page | undefined; changed: (texts: Texts) => void }

/** The plain parameters of a handler, or the fields of a struct, with the items that can fill them. */
function Group({ inputs, history, changed }: GroupProps): JSX.Element {
  const [texts, setTexts] = useState<Texts>({}), [filled, setFilled] = useState<string[]>([]);
  const items = itemsOf(history, inputs);
  const update = (next: Texts): void => {
    setTexts(next);
    changed(next);
  };
  const choose = (item: Texts = {}): void => {
    const kept = Object.entries(texts).filter(([name]) => !filled.includes(name));
    setFilled(Object.keys(item));
    update({ ...Object.fromEntries(kept), ...item });
  };
  return (
    <>
      {items.length > 0 && <label>{t("fromHistory")}<select onChange={(e) => choose(items[e.currentTarget.selectedIndex - 1]?.texts)}>
        <option>{t("typeIn")}</option>{items.map((item, i) => <option key={i}>{item.label}</option>)}</select></label>}
      {inputs.map((p) => <Input key={p.name} of={p} text={texts[p.name] ?? ""} set={(text) => update({ ...texts, [p.name]: text })} />)}
    </>
  );
}

/** The form for the arguments of a handler. It keeps their texts in `into`. */
export function Arguments({ actor, method, hasHistory, into }: { actor: string; method: Method; hasHistory: boolean; into: string[] }): JSX.Element {
  const [history, setHistory] = useState<Page>(), [trouble, setTrouble] = useState<Error>();
  useEffect(() => {
    if (hasHistory) get<Page>(`history/entries?quoted&limit=${ENTRIES}&ref=${encodeURIComponent(actor)}`).then(setHistory, setTrouble);
  }, [actor, hasHistory]);
  const fieldsOf = (p: Parameter): Parameter[] | undefined => method.fields?.[p.name];
  useEffect(() => {
    method.args.forEach((p, i) => {
      const fields = fieldsOf(p);
      if (fields) into[i] ||= structOf(fields, {});
    });
  }, [method]);
  const plain = method.args.filter((p) => !fieldsOf(p));
  const setPlain = (texts: Texts): void => {
    for (const p of plain) into[method.args.indexOf(p)] = texts[p.name] ?? "";
  };
  return (
    <>
      <Group inputs={plain} history={history} changed={setPlain} />
      {method.args.map((p, i) => {
        const fields = fieldsOf(p);
        return fields && <fieldset key={p.name}><legend>{p.name}</legend><Group inputs={fields} history={history} changed={(texts) => { into[i] = structOf(fields, texts); }} /></fieldset>;
      })}
      <Trouble why={trouble} />
    </>
  );
}

// SPDX-License-Identifier: MIT

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Constant, constantsAt, keyNames, listed, nameIn, namesIn, useConstants, type Constants } from "../kit/constants";
import { get } from "../kit/desk";
import { moment } from "../kit/format";
import { Ref, Sign, type Place } from "../kit/screen";
import { t } from "./words";

/** The values are JSON texts, because JavaScript would round large integers. */
export interface Change { path: string; before?: string; after?: string; unpaired?: boolean }

export interface Message { to: string; handler: string }

/** history.Entry in Go. */
export interface Entry {
  actor: string;
  document: string;
  key: string;
  id: string;
  time: string;
  cause: "handler" | "gap" | "merged" | "step" | "job" | "durable" | "timer" | "activate" | "deactivate" | "edit" | "panic" | "background";
  handler?: string;
  reason?: string;
  action?: string;
  operator?: string;
  why?: string;
  job?: string;
  from?: string;
  with?: string[];
  sent?: Message[];
  skipped?: string[];
  merged?: number;
  since?: string;
  deleted?: boolean;
  changes?: Change[];
  items?: { item: string; path: string }[];
  /** Only in a step of a trail. */
  omitted?: number;
}

export interface Page { entries: Entry[]; next?: string }

export const keyOf = (e: Entry): string => `${e.document} ${e.key} ${e.id} ${e.cause}`;

/** Returns the address of a route with the parameters that are not empty. */
export const address = (place: Place, route: string, params: Record<string, string>): string =>
  `${place.base}${route}?quoted&${new URLSearchParams(Object.entries(params).filter(([, value]) => value)).toString()}`;

/** Requests an address once, and again when it or `round` changes. The last value stays meanwhile. */
export function useFetched<T>(from: string, round = 0): [value: T | undefined, trouble: Error | undefined] {
  const [state, setState] = useState<[T | undefined, Error | undefined]>([undefined, undefined]);
  useEffect(() => {
    const ended = new AbortController();
    get<T>(from, ended.signal).then((value) => setState([value, undefined]), (why: Error) => ended.signal.aborted || setState([undefined, why]));
    return () => ended.abort();
  }, [from, round]);
  return state;
}

const FOLD = 160, SHOWN = 8;

/** A JSON text, folded if it is long. */
export const Value = ({ of }: { of: string }): JSX.Element =>
  of.length < FOLD ? <code>{of}</code> : <details><summary><code>{of.slice(0, FOLD - 20)}…</code></summary><code>{of}</code></details>;

function delta({ before = "", after = "" }: Change): string {
  if (!/^-?\d+$/.test(before) || !/^-?\d+$/.test(after)) return "";
  const d = BigInt(after) - BigInt(before);
  return d > 0n ? `+${d}` : `−${-d}`;
}

/** A field of a path, or a key with its brackets. */
const STEP = /\[(?:"(?:[^"\\]|\\.)*"|[^\]]*)\]|[^.[]+/g;

function Line({ of, items = [], constants, place }: { of: Change; items?: string[]; constants?: Constants; place: Place }): JSX.Element {
  const { before, after } = of, path = (of.path.match(STEP) ?? []).map((step) => step.replace(/^\[|\]$/g, ""));
  const here = constantsAt(constants, path), names = here?.values;
  const namesOf = (json: string): string => (here && /^[[{]/.test(json) ? listed(namesIn(JSON.parse(json), here)) : nameIn(names, json));
  const value = (json: string): JSX.Element => <><Value of={json} /><Constant name={namesOf(json)} /></>;
  return (
    <li><code class="path">{of.path}</code><Constant name={listed(keyNames(constants, path))} />{" "}
      {before !== undefined && after !== undefined
        ? <>{value(before)} → {value(after)} {!names && <b>{delta(of)}</b>}</>
        : <><b>{t(before === undefined ? "added" : "removed")}</b> {value(before ?? after ?? "")}</>}
      {of.unpaired && <span class="bad"> {t("unpaired")}</span>}
      {items.map((item) => <span key={item}> <button class="plain link" onClick={() => place.go(`item/${item}`)}>{t("trail")} #{item}</button></span>)}
    </li>
  );
}

/** The changes of an entry, with links to their items. There can be thousands, so most are rendered on demand. */
function Changes({ of, place, except }: { of: Entry; place: Place; except?: string }): JSX.Element {
  const [open, setOpen] = useState(false), changes = of.changes ?? [], items = new Map<string, string[]>();
  const constants = useConstants(of.actor, place.actor(of.actor))?.history[of.document];
  for (const { item, path } of of.items ?? []) {
    if (item !== except) items.set(path, [...items.get(path) ?? [], item].slice(0, SHOWN));
  }
  const list = (some: Change[]): JSX.Element => <ul>{some.map((c, i) => <Line key={i} of={c} items={items.get(c.path)} constants={constants} place={place} />)}</ul>;
  return (
    <>{list(changes.slice(0, SHOWN))}
      {changes.length > SHOWN && (
        <details onToggle={(e) => setOpen(e.currentTarget.open)}><summary>{changes.length - SHOWN} {t("moreChanges")}</summary>{open && list(changes.slice(SHOWN))}</details>
      )}
      {of.omitted && <p class="dim">{of.omitted} {t("moreChanges")}</p>}
    </>
  );
}

function Cause({ of }: { of: Entry }): JSX.Element {
  if (of.cause === "merged") return <span class="bad">{of.merged} {t("merged")} {moment(of.since ?? of.time)}</span>;
  return <>{of.handler && <b>{of.handler}</b>} {of.cause !== "handler" && <span class="dim">{t(of.cause)}</span>}
    {of.skipped && <span class="dim"> {t("skipped")} {of.skipped.join(", ")}</span>}</>;
}

/** The operator or job that has caused an entry. */
const Origin = ({ of }: { of: Entry }): JSX.Element => (
  <p class="facets origin">
    {of.job && <span>{t("byJob")} <b>{of.job}</b></span>}{of.operator && <span>{t("byOperator")} <b>{of.operator}</b></span>}
    {of.why && <q>{of.why}</q>}{!of.job && !of.operator && t("byUnknown")}
  </p>
);

interface Props { of: Entry; place: Place; lead?: ComponentChildren; except?: string; children?: ComponentChildren }

/** One entry of a list. `lead` precedes its cause; `except` is an item that needs no link. */
export function Row({ of, place, lead, except, children }: Props): JSX.Element {
  if (of.cause === "gap") return <li class="gap trouble"><Sign /><span>{t("gap")} {moment(of.time)}</span></li>;
  const party = (word: "from" | "with" | "sent", name: string): JSX.Element => (
    <span key={word + name}><span class="dim">{t(word)}</span> {name.includes("/") ? <Ref of={name} place={place} /> : <code>{name}</code>}</span>
  );
  return (
    <li class="entry">
      <time dateTime={of.time}>{moment(of.time)}</time>
      <div>
        <p class="facets">{lead}<span><Cause of={of} /></span>{of.reason && <q>{of.reason}</q>}
          {of.from && party("from", of.from)}{of.with?.map((name) => party("with", name))}{of.sent?.map((m) => party("sent", m.to))}</p>
        {of.action && <Origin of={of} />}
        {of.deleted && <p><b>{t("deleted")}</b></p>}
        <Changes of={of} place={place} except={except} />
      </div>
      {children}
    </li>
  );
}

// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Constant, constantsAt, keyNames, listed, nameIn, namesIn, useConstants, type Constants } from "../kit/constants";
import { moment } from "../kit/format";
import { Ref, Trouble, useWatched, type Place } from "../kit/screen";
import { plain } from "./messages";
import type { Actor } from "./types";
import { t } from "./words";

/** Texts with more characters are folded. */
const FOLD = 160;
/** Lists and maps with more entries are folded. */
const SHORT = 12;
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/;
/** Rows of a list or map that are drawn at first, and with each click. */
const PAGE = 50;
/** How the server marks a truncated list or map. */
const TRUNCATED = /"…":"\d+ more"|"… \d+ more"/;

type Entry = [key: string, value: unknown];

const isRecord = (v: unknown): v is Record<string, unknown> => typeof v === "object" && v !== null && !Array.isArray(v);

/** The entries of a list or map, and the number of those that the server has left out. */
function entriesOf(of: object): [entries: Entry[], missing: number] {
  const all: Entry[] = Object.entries(of), [key, last] = all.at(-1) ?? [];
  const mark = typeof last === "string" && (Array.isArray(of) ? /^… (\d+) more$/.exec(last) : key === "…" && /^(\d+) more$/.exec(last));
  return mark ? [all.slice(0, -1), Number(mark[1])] : [all, 0];
}

/** The place of a value in a document. */
export interface Source {
  actor: string;
  document: string;
  path: string[];
  place: Pick<Place, "actor">;
  /** The value comes from the whole document, so another request would not show more. */
  whole?: boolean;
  /** The constants of the whole document. */
  constants?: Constants | undefined;
  /** The outermost list element that contains the value, or the list if that element is the value. */
  seen?: object;
  edit?: (field: string, value: unknown, seen?: object) => void;
}

interface Props<T> { of: T; source: Source }

const inside = (source: Source, ...keys: string[]): Source => ({ ...source, path: [...source.path, ...keys] });

/** A path as `troupe edit` takes it: Store.Coins, Bag[2], Pets["a b"]. */
const fieldOf = (path: string[]): string =>
  path.map((key, i) => (/^[\p{L}_][\p{L}\d_]*$/u.test(key) ? (i ? "." : "") + key : `[${/^-?\d+$/.test(key) ? key : JSON.stringify(key)}]`)).join("");

/** troupe.Letter. */
interface Letter { Number: number; To: { Kind: string; ID: number | string; Name: string }; Method: string; At: number | string }

const isOutbox = (v: unknown): v is { Out: unknown[] } => isRecord(v) && "Due" in v && "SentAt" in v && Array.isArray(v.Out);

function Outbox({ of, source }: Props<unknown[]>): JSX.Element {
  const [entries, missing] = entriesOf(of);
  if (of.length === 0) return <span class="dim">{t("nothingPending")}</span>;
  return (
    <ul class="outbox">{entries.map(([key, value]) => {
      const { Number: number, To: to, Method: method, At: at } = value as Partial<Letter>;
      const ref = to?.Kind ? `${to.Kind}/${to.Name ? JSON.stringify(to.Name) : to.ID}` : "";
      return (
        <li key={key}><span class="dim">{t(!ref ? "event" : number ? "message" : "reminder")}</span> <b>{method}</b> {at && moment(Number(at) / 1000)}
          {ref && ref !== source.actor && <> → <Ref of={ref} place={source.place} /></>}</li>
      );
    })}{missing > 0 && <li class="dim">+{missing}</li>}</ul>
  );
}

/** The fields of structs of one type, which become the columns of a table. */
function columnsOf(entries: Entry[]): string[] {
  const first = entries[0]?.[1], names = isRecord(first) && !isOutbox(first) ? Object.keys(first) : [];
  return names.length <= SHORT && entries.every(([, v]) => isRecord(v) && Object.keys(v).join() === names.join()) ? names : [];
}

/** Reports whether a value is Go's zero value, or has only such values. */
function isZero(of: unknown): boolean {
  if (Array.isArray(of)) return of.length === 0;
  return isRecord(of) ? Object.values(of).every(isZero) : !of || of === "0s";
}

/** A row of a document. The row of an empty struct has the rows of its fields folded into it. */
interface Row extends Props<unknown> { folded?: Row[] }

/** One row for each value of a struct or a small map, also for those of nested ones, if `only` accepts its path. */
function rowsOf(of: Record<string, unknown>, outer: Source, only: (path: string[]) => boolean): Row[] {
  return Object.entries(of).flatMap(([key, value]) => {
    const source = inside(outer, key), single = only(source.path) ? [{ of: value, source }] : [];
    if (!isRecord(value) || isOutbox(value)) return single;
    const [entries, missing] = entriesOf(value), isTable = entries.length > 1 && columnsOf(entries).length > 0;
    if (entries.length === 0 || entries.length > SHORT || missing > 0 || (isTable && !isZero(value))) return single;
    const rows = rowsOf(value, source, only), isEmpty = isZero(value) && (rows.length > 1 || !!rows[0]?.folded);
    return isEmpty ? [{ of: value, source, folded: rows.flatMap((row) => row.folded ?? row) }] : rows;
  });
}

/** The fields of an empty struct open on a click, so that they can be edited. */
const Rows = ({ rows }: { rows: Row[] }): JSX.Element => (
  <table class="fields"><tbody>{rows.map(({ of, source, folded }) => {
    const field = fieldOf(source.path);
    return (
      <tr key={field}><th>{field}<Constant name={listed(keyNames(source.constants, source.path))} /></th>
        <td>{folded ? <details class="zero"><summary>{t("allEmpty")}</summary><Rows rows={folded} /></details> : <Value of={of} source={source} />}</td></tr>
    );
  })}</tbody></table>
);

/** The rows of a document whose paths `only` accepts. */
export function Fields({ of, source, only }: Props<unknown> & { only: (path: string[]) => boolean }): JSX.Element {
  const constants = useConstants(source.actor, "")?.documents[source.document];
  return isRecord(of) ? <Rows rows={rowsOf(of, { ...source, constants }, only)} /> : <p><code>{plain(of)}</code></p>;
}

function Scalar({ of, source: { constants, edit, path, seen } }: Props<unknown>): JSX.Element {
  const text = of === null ? "–" : plain(of), field = fieldOf(path);
  const isTime = TIME.test(text) && !Number.isNaN(Date.parse(text));
  return (
    <>
      {isTime ? <time dateTime={text} title={text}>{moment(text)}</time> : text.length < FOLD ? <bdi>{text}</bdi> : <details><summary>{text.slice(0, FOLD - 20)}…</summary>{text}</details>}
      <Constant name={nameIn(constantsAt(constants, path)?.values, of)} />
      {edit && path.at(-1) !== "…" && <button class="plain edit" data-label={t("edit")} aria-label={`${t("edit")} ${field}`} onClick={() => edit(field, of, seen)} />}
    </>
  );
}

/** A value of a document. A long list or map opens as a searchable table. */
function Value({ of, source }: Props<unknown>): JSX.Element {
  const [open, setOpen] = useState(false);
  if (typeof of !== "object" || of === null) return <Scalar of={of} source={source} />;
  if (isOutbox(of)) return <Outbox of={of.Out} source={source} />;
  const [entries, missing] = entriesOf(of), truncated = TRUNCATED.test(JSON.stringify(of));
  if (entries.length <= SHORT && !truncated) return entries.length > 0 ? <Entries of={of} source={source} /> : <span class="dim">{t("empty")}</span>;
  return (
    <details onToggle={(e) => setOpen(e.currentTarget.open)}><summary>{entries.length + missing} {t("entries")}</summary>
      {open && (truncated && !source.whole ? <Whole of={of} source={source} /> : <Entries of={of} source={source} />)}
    </details>
  );
}

function Whole({ of, source }: Props<object>): JSX.Element {
  const [actor, trouble] = useWatched<Actor>({ base: "" }, `api/actor/${encodeURIComponent(source.actor)}?whole=1`, 5000);
  let whole = actor?.documents.find((d) => d.field === source.document)?.data;
  for (const key of source.path) whole = (whole as Record<string, unknown> | undefined)?.[key];
  return <><Trouble why={trouble} /><Entries of={typeof whole === "object" && whole !== null ? whole : of} source={{ ...source, whole: true }} /></>;
}

function Entries({ of, source }: Props<object>): JSX.Element {
  const [search, setSearch] = useState(""), [rows, setRows] = useState(PAGE);
  const [entries, missing] = entriesOf(of), words = search.normalize("NFKC").toLowerCase().split(/\s+/);
  const constants = constantsAt(source.constants, source.path);
  const found = entries.filter(([key, value]) => {
    const text = `${key} ${plain(value)} ${namesIn({ [key]: value }, constants).join(" ")}`.normalize("NFKC").toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const columns = columnsOf(entries);
  const sourceOf = (key: string, value: unknown): Source => {
    if (source.seen || !Array.isArray(of)) return inside(source, key);
    return { ...inside(source, key), seen: typeof value === "object" && value !== null ? value : of };
  };
  return (
    <div class="entries">
      {entries.length > SHORT && <p><input type="search" aria-label={t("filter")} placeholder={t("filter")} value={search} onInput={(e) => setSearch(e.currentTarget.value)} /><small role="status">{found.length} / {entries.length}</small></p>}
      <div class="scroll"><table>
        {columns.length > 0 && <thead><tr><th>#</th>{columns.map((name) => <th key={name}>{name}</th>)}</tr></thead>}
        <tbody>{found.slice(0, rows).map(([key, value]) => (
          <tr key={key}><th>{key}<Constant name={nameIn(constants?.keys, key)} /></th>{columns.length > 0 && isRecord(value)
            ? columns.map((name) => <td key={name}><Value of={value[name]} source={inside(sourceOf(key, value), name)} /></td>)
            : <td><Value of={value} source={sourceOf(key, value)} /></td>}</tr>
        ))}</tbody>
      </table></div>
      {found.length > rows && <button onClick={() => setRows(2 * rows)}>{t("showMore")}</button>}
      {missing > 0 && <p class="bad">{missing} {t("notLoaded")}</p>}
    </div>
  );
}

// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Trouble, useWatched } from "../kit/screen";
import { plain } from "./messages";
import type { Actor } from "./types";
import { t } from "./words";

/** Values with more characters are folded. */
const FOLD = 160;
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

/** Where a truncated value can be fetched whole. */
export interface Source { actor: string; document: string; field: string }

/** A value of a document. A long text is folded, and a long list or map opens as a searchable table. */
export function Value({ of, source }: { of: unknown; source?: Source }): JSX.Element {
  const [open, setOpen] = useState(false), text = plain(of);
  if (text.length < FOLD) return <>{text}</>;
  if (typeof of !== "object" || of === null) return <details><summary>{text.slice(0, FOLD - 20)}…</summary>{text}</details>;
  const [entries, missing] = entriesOf(of);
  return (
    <details onToggle={(e) => setOpen(e.currentTarget.open)}><summary>{entries.length + missing} {t("entries")}</summary>
      {open && (source && TRUNCATED.test(JSON.stringify(of)) ? <Whole of={of} source={source} /> : <Entries of={of} />)}
    </details>
  );
}

function Whole({ of, source }: { of: object; source: Source }): JSX.Element {
  const [actor, trouble] = useWatched<Actor>({ base: "" }, `api/actor/${encodeURIComponent(source.actor)}?whole=1`, 5000);
  const data = actor?.documents.find((d) => d.field === source.document)?.data, whole = isRecord(data) ? data[source.field] : undefined;
  return <><Trouble why={trouble} /><Entries of={typeof whole === "object" && whole !== null ? whole : of} /></>;
}

function Entries({ of }: { of: object }): JSX.Element {
  const [search, setSearch] = useState(""), [rows, setRows] = useState(PAGE);
  const [entries, missing] = entriesOf(of), words = search.normalize("NFKC").toLowerCase().split(/\s+/);
  const found = entries.filter(([key, value]) => {
    const text = `${key} ${plain(value)}`.normalize("NFKC").toLowerCase();
    return words.every((word) => text.includes(word));
  });
  // Structs of one type have the same fields, which become columns.
  const first = entries[0]?.[1], names = isRecord(first) ? Object.keys(first) : [];
  const columns = names.length <= 12 && entries.every(([, v]) => isRecord(v) && Object.keys(v).join() === names.join()) ? names : [];
  return (
    <div class="entries">
      {entries.length > 10 && <p><input type="search" aria-label={t("filter")} placeholder={t("filter")} value={search} onInput={(e) => setSearch(e.currentTarget.value)} /><small role="status">{found.length} / {entries.length}</small></p>}
      <div class="scroll"><table>
        {columns.length > 0 && <thead><tr><th>#</th>{columns.map((name) => <th key={name}>{name}</th>)}</tr></thead>}
        <tbody>{found.slice(0, rows).map(([key, value]) => (
          <tr key={key}><th>{key}</th>{(columns.length > 0 && isRecord(value) ? Object.values(value) : [value]).map((cell, i) => <td key={i}><Value of={cell} /></td>)}</tr>
        ))}</tbody>
      </table></div>
      {found.length > rows && <button onClick={() => setRows(2 * rows)}>{t("showMore")}</button>}
      {missing > 0 && <p class="bad">{missing} {t("notLoaded")}</p>}
    </div>
  );
}

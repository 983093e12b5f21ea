// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { Panel, Sign, Table } from "../kit/screen";
import { say } from "../kit/text";
import { t } from "./words";

// The types of table/report/report.go.
export interface Problem { file?: string; sheet?: string; cell?: string; column?: string; text: string; chinese?: string }
interface Change { kind: "added" | "changed" | "removed"; key: string; cells?: { column: string; old: string; new: string }[] }
export interface TableReport { name: string; rows: number; added: number; changed: number; removed: number; reordered?: boolean; changes?: Change[] }

/** review in table/page.go. */
export interface Review { version: string; base: string; problems?: Problem[]; notes?: Problem[]; tables?: TableReport[] }

const MAX_PROBLEMS = 100;

const text = (p: Problem): string => say(p.text, p.chinese || p.text);
const cell = (p: Problem): string => [p.sheet, p.cell].filter(Boolean).join("!");

export function Problems({ list }: { list: Problem[] }): JSX.Element {
  return (
    <Panel title={`${t("problems")}: ${list.length}`} note={list.length >= MAX_PROBLEMS && t("stopped")}>
      <p class="trouble" role="alert"><Sign /><span>{t("fix")}</span></p>
      <ul class="problems">
        {list.map((p, i) => (
          <li key={i}><div><code class="bad">{cell(p)}</code> {p.column}<small>{p.file}</small></div><p>{text(p)}</p></li>
        ))}
      </ul>
    </Panel>
  );
}

const Value = ({ of }: { of: string }): JSX.Element => (of === "" ? <i>{t("empty")}</i> : <>{of}</>);

function Row({ change }: { change: Change }): JSX.Element {
  return (
    <tr>
      <td><code>{change.key}</code></td>
      <td class={change.kind === "removed" ? "bad" : ""}>{t(change.kind)}</td>
      <td><ul class="cells">{change.cells?.map((c) => (
        <li key={c.column}>
          <span>{c.column}</span> {change.kind !== "added" && <del><Value of={c.old} /></del>}
          {change.kind === "changed" && " → "}{change.kind !== "removed" && <ins><Value of={c.new} /></ins>}
        </li>
      ))}</ul></td>
    </tr>
  );
}

export function Changes({ review }: { review: Review }): JSX.Element {
  const changed = review.tables?.filter((table) => table.changes || table.reordered) ?? [];
  return (
    <>
      {review.notes?.map((p, i) => <p key={i} class="empty">{p.file}, {p.sheet}: {text(p)}</p>)}
      {changed.length === 0 && <p class="empty">{t("same")}</p>}
      {changed.map((table) => {
        const counts = (["added", "changed", "removed"] as const).filter((kind) => table[kind] > 0).map((kind) => `${t(kind)} ${table[kind]}`);
        const unlisted = table.added + table.changed + table.removed - (table.changes?.length ?? 0);
        return (
          <div key={table.name} class="changes">
            <h3>{table.name} <small>{counts.join(" · ")}</small></h3>
            {table.reordered && <p>{t("reordered")}</p>}
            {table.changes && <Table head={[t("key"), t("change"), t("values")]}>{table.changes.map((c) => <Row key={c.key} change={c} />)}</Table>}
            {unlisted > 0 && <p class="empty">{t("notListed")} {unlisted}</p>}
          </div>
        );
      })}
    </>
  );
}

/** Returns the removed keys as "Items 7, 9; Zones 3", or "" if there are none. */
export function removedKeys(review: Review): string {
  const listed = 20;
  return (review.tables ?? []).filter((table) => table.removed > 0).map((table) => {
    const keys = (table.changes ?? []).slice(0, Math.min(table.removed, listed)).map((c) => c.key);
    return `${table.name} ${keys.join(", ")}${table.removed > listed ? `, … (${table.removed})` : ""}`;
  }).join("; ");
}

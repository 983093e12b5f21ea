// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { get } from "../kit/desk";
import { Table, Trouble } from "../kit/screen";
import { t } from "./words";

/** rowPage in table/browse.go. */
interface RowPage { columns: string[]; rows: string[][]; offset: number; limit: number; total: number; files: string[] }
interface Query { table: string; search: string; offset: number }

const TYPING_PAUSE = 200; // ms

/** Shows the active rows of one table. A search reads the whole table, so the rows are fetched only when the query or the version changes. */
export function Rows({ base, tables, version }: { base: string; tables: string[]; version: string }): JSX.Element {
  const [query, setQuery] = useState<Query>({ table: tables[0] ?? "", search: "", offset: 0 });
  const [{ page, failure }, setResult] = useState<{ page?: RowPage; failure?: Error }>({});
  useEffect(() => {
    const replaced = new AbortController();
    const fetchPage = async (): Promise<void> => {
      try {
        const parameters = new URLSearchParams({ ...query, offset: String(query.offset) });
        const fetched = await get<RowPage>(`${base}rows.json?${parameters.toString()}`, replaced.signal);
        if (fetched.offset > 0 && fetched.rows.length === 0) setQuery({ ...query, offset: 0 }); // a new version has fewer rows
        else setResult({ page: fetched });
      } catch (error) {
        if (!replaced.signal.aborted) setResult({ failure: error instanceof Error ? error : new Error(String(error)) });
      }
    };
    const timer = setTimeout(() => void fetchPage(), query.search ? TYPING_PAUSE : 0);
    return () => {
      clearTimeout(timer);
      replaced.abort();
    };
  }, [base, query, version]);
  return (
    <div class="active-rows">
      <div class="line">
        <label>{t("table")}
          <select value={query.table} onChange={(e) => setQuery({ ...query, table: e.currentTarget.value, offset: 0 })}>
            {tables.map((name) => <option key={name} value={name}>{name}</option>)}
          </select>
        </label>
        <label>{t("search")}<input type="search" value={query.search} onInput={(e) => setQuery({ ...query, search: e.currentTarget.value, offset: 0 })} /></label>
        {page?.files.map((name) => <a key={name} class="button" href={`${base}download?${new URLSearchParams({ name })}`} download={name}>{t("download")} {name}</a>)}
      </div>
      <Trouble why={failure} />
      {page?.total === 0 && <p class="empty">{t("noMatch")}</p>}
      {page && page.total > 0 && (
        <>
          <Table key={page.offset} head={page.columns}>{page.rows.map((row, i) => <tr key={i}>{row.map((cell, j) => <td key={j}><div>{cell}</div></td>)}</tr>)}</Table>
          <p class="pager">
            <button disabled={page.offset === 0} onClick={() => setQuery({ ...query, offset: page.offset - page.limit })}>{t("previous")}</button>
            <span role="status">{`${page.offset + 1}–${page.offset + page.rows.length} / ${page.total}`}</span>
            <button disabled={page.offset + page.limit >= page.total} onClick={() => setQuery({ ...query, offset: page.offset + page.limit })}>{t("next")}</button>
          </p>
        </>
      )}
    </div>
  );
}

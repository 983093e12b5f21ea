// SPDX-License-Identifier: MIT

import type { JSX, TargetedEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { useKept } from "../kit/address";
import { quoted } from "../kit/ask";
import { ACTED, get, post } from "../kit/desk";
import { instant, moment, zone } from "../kit/format";
import { Panel, Ref, Sign, Table, Trouble, useAsk, type Place } from "../kit/screen";
import { Chart } from "./chart";
import { address, keyOf, Row, useFetched, Value, type Change, type Entry, type Page } from "./entry";
import { exportPlan } from "./export";
import { t } from "./words";

/** After an action, the list is read again each second for this long, because changes are saved with a delay. */
const FOLLOW_SECONDS = 10;

/** The microsecond before an entry's time. */
function justBefore(time: string): string {
  const micros = Number((/\.(\d+)/.exec(time)?.[1] ?? "").padEnd(6, "0").slice(3, 6));
  return new Date(Date.parse(time) - (micros ? 0 : 1)).toISOString().replace("Z", `${String((micros + 999) % 1000).padStart(3, "0")}Z`);
}

interface State { document: string; key: string; fields?: Change[]; error?: string; earliest?: string }

/** The marked fields at an earlier time, and the exchanges since. */
function Past({ of, at, place, close }: { of: string; at: string; place: Place; close: () => void }): JSX.Element {
  const [states, trouble] = useFetched<State[]>(address(place, "state", { ref: of, at }));
  const [since, failed] = useFetched<Page>(address(place, "entries", { ref: of, since: at, limit: "1000" }));
  const exchanges = since?.entries.filter((e) => e.from ?? e.with ?? e.sent), box = useRef<HTMLElement>(null);
  useEffect(() => box.current?.scrollIntoView({ block: "nearest" }), [states]);
  return (
    <section class="past" ref={box}>
      <header><h3>{t("stateAt")} {moment(at)}</h3><button class="plain" onClick={close}>{t("close")}</button></header>
      <Trouble why={trouble ?? failed} />
      {states?.map((s) => s.error
        ? <p key={s.document + s.key} class="trouble"><Sign /><span>{t("unavailable")} {s.document}: {s.error}. {s.earliest && `${t("earliest")} ${moment(Date.parse(s.earliest) + 1000)}`}</span></p>
        : <Table key={s.document + s.key} head={[s.document, t("then"), t("now")]}>{s.fields?.map(({ path, before = "", after = "" }) => (
          <tr key={path}><td><code>{path}</code></td><td><Value of={before} /></td><td>{before === after ? <span class="dim">{t("same")}</span> : <Value of={after} />}</td></tr>
        ))}</Table>)}
      <h3>{t("exchanges")}</h3>
      {exchanges && <p class="dim">{t(exchanges.length > 0 ? "exchangesNote" : "noExchanges")} {since?.next && t("notAll")}</p>}
      <ol>{exchanges?.map((e) => <Row key={keyOf(e)} of={e} place={place} />)}</ol>
    </section>
  );
}

/** The history of an actor. It shows nothing for an actor without entries. */
export function Timeline({ of, place }: { of: string; place: Place }): JSX.Element | null {
  const [filter, setFilter] = useKept("history", { field: "", text: "", since: "", until: "" }), [round, setRound] = useState(0), [at, setAt] = useState("");
  const params = { ref: of, field: filter.field, text: filter.text, since: instant(filter.since), until: instant(filter.until) };
  const [first, trouble] = useFetched<Page>(address(place, "entries", params), round);
  const [longer, setLonger] = useState<{ first: Page; page: Page }>(), [failed, setFailed] = useState<Error>();
  const [dialogue, ask] = useAsk(place.about), fields = useRef(new Set<string>()), seen = useRef(false);
  const [follow, setFollow] = useState(0);
  useEffect(() => {
    const acted = (): void => setFollow(FOLLOW_SECONDS);
    addEventListener(ACTED, acted);
    return () => removeEventListener(ACTED, acted);
  }, []);
  useEffect(() => {
    if (follow === 0) return;
    const timer = setTimeout(() => { setRound((n) => n + 1); setFollow(follow - 1); }, 1000);
    return () => clearTimeout(timer);
  }, [follow]);
  useEffect(() => setFollow(0), [longer]); // reading again would drop the earlier entries
  const page = longer?.first === first ? longer?.page : first;
  for (const e of page?.entries ?? []) for (const c of e.changes ?? []) fields.current.add(c.path.split("[")[0] ?? "");
  seen.current ||= (page?.entries.length ?? 0) > 0 || Object.values(filter).some(Boolean);
  if (!seen.current) return <Trouble why={trouble} />;

  const earlier = (): void => {
    if (!first || !page?.next) return;
    setFailed(undefined);
    get<Page>(address(place, "entries", { ...params, after: page.next }))
      .then((next) => setLonger({ first, page: { ...next, entries: [...page.entries, ...next.entries] } }), setFailed);
  };
  const erase = (): void => ask({
    title: `${t("erase")}: ${t("history")} ${of}`, button: t("erase"), danger: true, children: <><p><Ref of={of} place={place} /></p><p>{t("eraseNote")}</p></>,
    type: of, command: () => `troupe history ${quoted(of)} -erase`,
    run: async (why) => {
      const { entries } = await post<{ entries: number }>(`${place.base}erase`, { ref: of, why });
      if (entries === 0) throw new Error(t("nothingErased"));
      setAt("");
      setRound(round + 1);
    },
  });
  const set = (name: keyof typeof filter) => (e: TargetedEvent<HTMLInputElement | HTMLSelectElement>): void => setFilter({ ...filter, [name]: e.currentTarget.value });
  const row = (e: Entry): JSX.Element => (
    <Row key={keyOf(e)} of={e} place={place}><button class="plain" onClick={() => setAt(justBefore(e.since ?? e.time))}>{t("stateBefore")}</button></Row>
  );
  return (
    <Panel title={t("history")} note={zone()}>{dialogue}
      <div class="filters">
        <label>{t("field")}<select name="field" value={filter.field} onChange={set("field")}>
          <option value="">{t("allFields")}</option>{[...fields.current].sort().map((f) => <option key={f} value={f}>{f}</option>)}</select></label>
        <label>{t("text")}<input name="text" type="search" placeholder={t("textHint")} value={filter.text} onInput={set("text")} /></label>
        <label>{t("since")}<input name="since" type="datetime-local" step={1} value={filter.since} onInput={set("since")} /></label>
        <label>{t("until")}<input name="until" type="datetime-local" step={1} value={filter.until} onInput={set("until")} /></label>
        <label>{t("stateAt")}<input name="at" type="datetime-local" step={1} onInput={(e) => setAt(instant(e.currentTarget.value))} /></label>
        <p class="tools"><button onClick={() => setRound(round + 1)}>{t("refresh")}</button>
          {place.about.may?.includes("operate") && <><button onClick={() => ask(exportPlan(place, { ref: of }))}>{t("export")}…</button><button class="danger" onClick={erase}>{t("erase")}…</button></>}</p>
      </div>
      <Trouble why={trouble ?? failed} />
      {at && <Past key={at} of={of} at={at} place={place} close={() => setAt("")} />}
      <Chart entries={page?.entries ?? []} />
      <ol class="timeline">{page?.entries.map(row)}</ol>
      {page?.entries.length === 0 && <p class="empty">{t("none")}</p>}
      {page?.next && <button onClick={earlier}>{t("earlier")}</button>}
    </Panel>
  );
}

// SPDX-License-Identifier: MIT

// The form of a new job. A job can start only after a trial of the same content.

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ArgumentInput } from "../kit/argument";
import { quoted } from "../kit/ask";
import { get, post } from "../kit/desk";
import { usePending } from "../kit/pending";
import { Panel, Ref, Table, Trouble, type Place, type Plan } from "../kit/screen";
import { t } from "./words";

/** stepInfo in jobs/page.go. */
interface Step { kind: string; step: string; args: { name: string; type: string; secret: boolean }[]; fields: string[] }

/** form in jobs/page.go, without the name and the reason. The list is in base64. */
interface Content { kind: string; step: string; args: string[]; where?: string[]; all?: boolean; list?: string }

/** Trial in jobs/trial.go. */
interface Trial {
  count: number;
  missing: number;
  missingActors: string[] | null;
  skipped: number;
  samples: { actor: string; error?: string; changes: { path: string; before: string; after: string }[] | null }[] | null;
}

/** A trial with its content, and the words of the equivalent command. */
interface Tried { trial: Trial; content: Content; words: string[] }
interface Filter { field: string; op: string; value: string }
type Target = "where" | "list" | "all";

const MAX_LIST = 8 << 20; // maxListFile in jobs/list.go

const base64 = (blob: Blob): Promise<string> => new Promise((resolve, reject) => {
  if (blob.size > MAX_LIST) throw new Error(t("tooLarge"));
  const reader = new FileReader();
  reader.onload = () => resolve(/;base64,(.*)$/.exec(String(reader.result))?.[1] ?? "");
  reader.onerror = () => reject(reader.error ?? new Error(t("choose")));
  reader.readAsDataURL(blob);
});

function Filters({ fields, filters, set }: { fields: string[]; filters: Filter[]; set: (all: Filter[]) => void }): JSX.Element {
  return (
    <>
      {filters.map((f, i) => {
        const change = (part: Partial<Filter>): void => set(filters.map((other) => (other === f ? { ...f, ...part } : other)));
        return (
          <div class="line" key={i}>
            <label>{t("field")}<select value={f.field} onChange={(e) => change({ field: e.currentTarget.value })}>{fields.map((name) => <option key={name}>{name}</option>)}</select></label>
            <label class="op">{t("comparison")}
              <select value={f.op} onChange={(e) => change({ op: e.currentTarget.value })}>{["=", "!=", "<", "<=", ">", ">="].map((op) => <option key={op}>{op}</option>)}</select>
            </label>
            <label>{t("value")}<input required value={f.value} onInput={(e) => change({ value: e.currentTarget.value })} /></label>
            {filters.length > 1 && <button type="button" onClick={() => set(filters.filter((other) => other !== f))}>{t("remove")}</button>}
            {i === filters.length - 1 && <button type="button" onClick={() => set([...filters, { ...f, op: "=", value: "" }])}>{t("addFilter")}</button>}
          </div>
        );
      })}
    </>
  );
}

function List({ list, set }: { list: string | File; set: (list: string | File) => void }): JSX.Element {
  const input = useRef<HTMLInputElement>(null);
  if (typeof list !== "string") return <p class="line file"><code>{list.name}</code><button type="button" onClick={() => set("")}>{t("remove")}</button></p>;
  return (
    <div class="line">
      <label>{t("paste")}<textarea required rows={4} value={list} onInput={(e) => set(e.currentTarget.value)} /></label>
      <input ref={input} type="file" hidden accept=".csv,.tsv,.txt" onChange={(e) => set(e.currentTarget.files?.[0] ?? "")} />
      <button type="button" onClick={() => input.current?.click()}>{t("choose")}</button>
    </div>
  );
}

/** The inputs for one step. Each change calls tried with nothing. */
function Inputs({ step, place, tried }: { step: Step; place: Place; tried: (result?: Tried) => void }): JSX.Element {
  const targets: Target[] = step.fields.length ? ["where", "list", "all"] : ["list", "all"];
  const [draft, setDraft] = useState({
    args: step.args.map(() => ""), target: targets[0] as Target, list: "" as string | File,
    filters: [{ field: step.fields[0] ?? "", op: "=", value: "" }],
  });
  const { pending, failure, start } = usePending();
  const { args, target, list, filters } = draft;
  const change = (part: Partial<typeof draft>): void => {
    setDraft({ ...draft, ...part });
    tried();
  };
  const run = async (): Promise<void> => {
    tried();
    const where = filters.map((f) => `${f.field}${f.op}${/^[=!<>]/.test(f.value) ? " " : ""}${f.value}`);
    const content: Content = { kind: step.kind, step: step.step, args };
    const words = [step.kind, step.step, ...args.map((a, i) => (step.args[i]?.secret ? "SECRET" : a))];
    if (target === "where") {
      content.where = where;
      words.push(...where.flatMap((f) => ["-where", f]));
    } else if (target === "list") {
      content.list = await base64(new Blob([typeof list === "string" ? `\ufeff${list}` : list]));
      words.push("-only", typeof list === "string" ? "FILE" : list.name);
    } else {
      content.all = true;
      words.push("-all");
    }
    tried({ content, words, trial: await post<Trial>(`${place.base}try`, content) });
  };
  return (
    <form onSubmit={(e) => { e.preventDefault(); start(run); }}>
      <fieldset disabled={pending}>
        <div class="line">
          {step.args.map((a, i) => (
            <label key={a.name}>{a.name} <small>{a.type}</small>
              <ArgumentInput secret={a.secret} value={args[i]} set={(text) => change({ args: args.with(i, text) })} />
            </label>
          ))}
          <label>{t("actors")}
            <select value={target} onChange={(e) => change({ target: e.currentTarget.value as Target })}>{targets.map((name) => <option key={name} value={name}>{t(name)}</option>)}</select>
          </label>
        </div>
        {target === "where" && <Filters fields={step.fields} filters={filters} set={(all) => change({ filters: all })} />}
        {target === "list" && <List list={list} set={(chosen) => change({ list: chosen })} />}
        <p class="line file"><button>{t(pending ? "trying" : "try")}</button><small>{t("tryNote")}</small></p>
      </fieldset>
      <Trouble why={failure} />
    </form>
  );
}

function Samples({ trial, place }: { trial: Trial; place: Place }): JSX.Element {
  const value = (text: string): JSX.Element => (text ? <code>{text}</code> : <i>{t("none")}</i>);
  const failuresFirst = [...(trial.samples ?? [])].sort((a, b) => Number(!a.error) - Number(!b.error)); // the table scrolls
  return (
    <Table head={[t("actor"), t("changes")]}>
      {failuresFirst.map((s) => (
        <tr key={s.actor}>
          <td><Ref of={s.actor} place={place} /></td>
          <td class="changes">
            {s.error ? <span class="bad">{s.error}</span> : !s.changes?.length && <i>{t("same")}</i>}
            {s.changes?.map((c) => <span key={c.path}><b>{c.path}</b> {value(c.before)} → {value(c.after)}</span>)}
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Decision({ tried, place, ask, started }: { tried: Tried; place: Place; ask: (plan: Plan) => void; started: (existed: boolean) => void }): JSX.Element {
  const [name, setName] = useState(""), { trial, content, words } = tried;
  const count = <p>{t("count")} <b>{trial.count.toLocaleString("en")}</b></p>;
  const confirm = (e: Event): void => {
    e.preventDefault();
    ask({
      title: `${t("start")}: ${name}`, button: t("start"), children: <>{count}<p>{t("startNote")}</p></>,
      command: () => `troupe job start ${[name.trim(), ...words].map(quoted).join(" ")}`,
      run: async (why) => started((await post<{ existed: boolean }>(`${place.base}start`, { ...content, name, why })).existed),
    });
  };
  return (
    <Panel title={t("trial")} note={`${t("tried")} ${(trial.samples?.length ?? 0) + trial.skipped} · ${t("skipped")} ${trial.skipped}`}>
      {count}
      {trial.missing > 0 && <p class="bad">{t("missing")} <b>{trial.missing}</b> ({trial.missingActors?.join(", ")})</p>}
      {!!trial.samples?.length && <Samples trial={trial} place={place} />}
      {place.about.may?.includes("operate") ? (
        <form class="line" onSubmit={confirm}>
          <label>{t("name")} <small>{t("nameNote")}</small><input required autocomplete="off" placeholder="outage-1224" value={name} onInput={(e) => setName(e.currentTarget.value)} /></label>
          <button class="main" disabled={!name.trim()}>{t("start")}…</button>
        </form>
      ) : <p class="empty">{t("noChange")}</p>}
    </Panel>
  );
}

export function NewJob({ place, ask }: { place: Place; ask: (plan: Plan) => void }): JSX.Element {
  const [steps, setSteps] = useState<Step[]>(), [trouble, setTrouble] = useState<Error>(), [chosen, choose] = useState(-1);
  const [tried, setTried] = useState<Tried>(), [existed, setExisted] = useState(false);
  useEffect(() => { get<Step[]>(`${place.base}steps`).then(setSteps, setTrouble); }, [place.base]);
  const step = steps?.[chosen];
  if (!place.about.may?.includes("change")) return <Panel title={t("newJob")}><p class="empty">{t("noChange")}</p></Panel>;
  return (
    <>
      <Panel title={t("newJob")}>
        <Trouble why={trouble} />
        {steps?.length === 0 && <p class="empty">{t("noSteps")}</p>}
        {!!steps?.length && <>
          <div class="line">
            <label>{t("step")}
              <select value={chosen} onChange={(e) => { choose(Number(e.currentTarget.value)); setTried(undefined); }}>
                <option value={-1} disabled>{t("chooseOne")}</option>
                {steps.map((s, i) => <option key={i} value={i}>{s.kind}.{s.step}</option>)}
              </select>
            </label>
          </div>
          {step && <Inputs key={chosen} step={step} place={place} tried={(result) => { setTried(result); setExisted(false); }} />}
        </>}
        {existed && <p role="status">{t("existed")}</p>}
      </Panel>
      {tried && tried.content.step === step?.step && tried.content.kind === step.kind && (
        <Decision tried={tried} place={place} ask={ask} started={(before) => { setTried(undefined); setExisted(before); scrollTo(0, 0); }} />
      )}
    </>
  );
}

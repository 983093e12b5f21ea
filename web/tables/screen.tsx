// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { quoted } from "../kit/ask";
import { post } from "../kit/desk";
import { actorList, ago } from "../kit/format";
import { usePending } from "../kit/pending";
import { Panel, screen, Table, Trouble, useAsk, useWatched, type Place, type Plan } from "../kit/screen";
import { styled } from "../kit/styled";
import { Changes, Problems, removedKeys, type Review, type TableReport } from "./report";
import { Rows } from "./rows";
import "./tables.css";
import { t } from "./words";

/** status in table/page.go. */
interface Status {
  set: string;
  active: string;
  trying?: string;
  to?: string;
  nodes: { node: string; active: string; missing?: string }[] | null;
  acts: { at: string; by: string; do: string; version: string; to?: string; why?: string }[] | null;
  tables: TableReport[];
  inUse: string;
  workbooks: boolean;
  unused?: { tables: string[]; certain: boolean };
}

/** The part of request in table/page.go that describes the change. Files are in base64. */
interface Request { files?: Record<string, string>; builtIn?: boolean; undo?: boolean }
interface Draft { request: Request; review: Review }

const MAX_BYTES = 64 << 20; // rollout.MaxBytes

const Version = ({ id }: { id: string }): JSX.Element => (id ? <code>{id.slice(0, 6)}</code> : <>{t("own")}</>);

const base64 = (file: File): Promise<string> => new Promise((resolve, reject) => {
  const reader = new FileReader();
  reader.onload = () => resolve(/;base64,(.*)$/.exec(String(reader.result))?.[1] ?? "");
  reader.onerror = () => reject(reader.error ?? new Error(file.name));
  reader.readAsDataURL(file);
});

async function uploadOf(files: File[]): Promise<Request> {
  if (files.reduce((sum, f) => sum + f.size, 0) > MAX_BYTES) throw new Error(t("tooLarge"));
  return { files: Object.fromEntries(await Promise.all(files.map(async (f) => [f.name, await base64(f)] as const))) };
}

function Upload({ workbooks, busy, chosen }: { workbooks: boolean; busy: boolean; chosen: (files: File[]) => void }): JSX.Element {
  const input = useRef<HTMLInputElement>(null);
  const take = (list: FileList | null | undefined): void => {
    if (list?.length && !busy) chosen(Array.from(list));
  };
  return (
    <div class="drop" onDragOver={(e) => e.preventDefault()} onDrop={(e) => { e.preventDefault(); take(e.dataTransfer?.files); }}>
      <input ref={input} type="file" multiple hidden accept={`.csv,.tsv,.txt${workbooks ? ",.xlsx,.xlsm" : ""}`}
        onChange={(e) => { take(e.currentTarget.files); e.currentTarget.value = ""; /* or choosing the corrected file is no change */ }} />
      <button disabled={busy} onClick={() => input.current?.click()}>{t("choose")}</button>
      <span>{busy ? t("checking") : t(workbooks ? "drop" : "dropCSV")}</span>
    </div>
  );
}

type Audience = "testers" | "share" | "everybody";

function Decision({ draft, set, place, ask, close }: { draft: Draft; set: string; place: Place; ask: (plan: Plan) => void; close: (message: string) => void }): JSX.Element {
  const [audience, setAudience] = useState<Audience>("testers"), [testers, setTesters] = useState(""), [percent, setPercent] = useState("10");
  const { undo, files, builtIn } = draft.request, removed = removedKeys(draft.review);
  const only = actorList(testers), share = Number(percent) / 100;
  const choice = {
    testers: { ready: only.length > 0, body: { only }, flags: ["-only", only.join(",")], text: only.join(", ") },
    share: { ready: share > 0 && share <= 1, body: { share }, flags: ["-share", `${percent}%`], text: `${percent} %` },
    everybody: { ready: true, body: {}, flags: [], text: t("everybody") },
  }[undo ? "everybody" : audience];
  const verb = t(undo ? "undo" : "apply");
  const words = [undo ? "undo" : "apply", ...Object.keys(files ?? {}), ...(builtIn ? ["-built-in"] : []), ...choice.flags, ...(removed ? ["-remove-keys"] : []), ...(set === "tables" ? [] : ["-name", set])];
  const confirm = (): void => ask({
    title: undo ? verb : `${verb}: ${choice.text}`, button: verb,
    ...(removed && { type: t("confirm"), children: <p class="bad">{t("removes")} <b>{removed}</b></p> }),
    command: () => `troupe tables ${words.map(quoted).join(" ")}`,
    run: async (why) => {
      await post(`${place.base}apply`, { ...draft.request, ...choice.body, base: draft.review.base, remove: removed !== "", why });
      close(t(undo ? "undone" : "applied"));
    },
  });
  const discard = <button onClick={() => close("")}>{t("discard")}</button>;
  if (!place.about.may?.includes("operate")) return <p class="line decision">{t("noOperate")} {discard}</p>;
  return (
    <div class="line decision">
      {!undo && (
        <label>{t("applyTo")}
          <select value={audience} onChange={(e) => setAudience(e.currentTarget.value as Audience)}>
            {(["testers", "share", "everybody"] as const).map((a) => <option key={a} value={a}>{t(a)}</option>)}
          </select>
        </label>
      )}
      {!undo && audience === "testers" && <label>{t("actors")}<input value={testers} placeholder="player/42, player/43" onInput={(e) => setTesters(e.currentTarget.value)} /></label>}
      {!undo && audience === "share" && <label>{t("percent")}<input type="number" min="0" max="100" step="any" value={percent} onInput={(e) => setPercent(e.currentTarget.value)} /></label>}
      <button class="main" disabled={!choice.ready} onClick={confirm}>{verb}…</button>{discard}
    </div>
  );
}

const actions = { apply: "actApply", undo: "actUndo", halt: "actHalt", everywhere: "actEverywhere" } as const;

function State({ now }: { now: Status }): JSX.Element {
  return (
    <>
      <div class="columns">
        <Panel title={t("tables")}>
          <Table head={[t("table"), `#${t("rows")}`]}>{now.tables.map((table) => <tr key={table.name}><td>{table.name}</td><td class="n">{table.rows}</td></tr>)}</Table>
        </Panel>
        <Panel title={t("nodes")}>
          <Table head={[t("node"), t("version")]}>
            {now.nodes?.map((n) => <tr key={n.node}><td>{n.node}</td><td><Version id={n.active} />{n.missing && <p class="bad lines">{n.missing}</p>}</td></tr>)}
          </Table>
        </Panel>
      </div>
      <Panel title={t("history")}>
        {!now.acts?.length ? <p class="empty">{t("nothing")}</p> : (
          <Table head={[`#${t("age")}`, t("action"), t("user"), t("reason")]}>
            {now.acts.slice(0, 50).map((a, i) => (
              <tr key={i}>
                <td class="n">{ago(a.at)}</td>
                <td class={a.do === "halt" ? "bad" : ""}>{a.do in actions ? t(actions[a.do as keyof typeof actions]) : a.do} <Version id={a.version} /> {a.to}</td>
                <td>{a.by}</td><td class="lines">{a.why}</td>
              </tr>
            ))}
          </Table>
        )}
      </Panel>
    </>
  );
}

function Tables({ place }: { place: Place }): JSX.Element {
  const [now, trouble] = useWatched<Status>(place, "status.json");
  const [dialog, ask] = useAsk(place.about);
  const [draft, setDraft] = useState<Draft>(), [message, setMessage] = useState("");
  const { pending: busy, failure, start } = usePending();
  if (!now) return <Trouble why={trouble} />;
  const close = (text: string): void => {
    setDraft(undefined);
    setMessage(text);
  };
  const check = (change: Request | File[]): void => start(async () => {
    close("");
    const request = Array.isArray(change) ? await uploadOf(change) : change;
    setDraft({ request, review: await post<Review>(`${place.base}check`, request) });
  });
  const may = place.about.may ?? [];
  return (
    <div class="game-tables">
      {dialog}
      <Trouble why={trouble} />
      <Panel title={t("version")}>
        <p>
          {now.trying ? <><Version id={now.trying} /> {t("canary")} {now.to} · {t("others")} <Version id={now.active} /></>
            : now.active ? <><Version id={now.active} /> {t("active")}</> : t("builtIn")}
        </p>
        {now.unused && (
          <div class="unused" role="status">
            <p>{t(now.unused.certain ? "unused" : "maybeUnused")} <b>{now.unused.tables.join(", ")}</b></p>
            {may.includes("read") && <button disabled={busy} onClick={() => check({ builtIn: true })}>{t("reviewBuiltIn")}</button>}
          </div>
        )}
        {may.includes("operate") && (now.trying || now.active) && (
          <p class="line decision">
            {now.trying && <button disabled={busy} onClick={() => check({})}>{t("widen")}</button>}
            <button disabled={busy} onClick={() => check({ undo: true })}>{t("undo")}</button>
          </p>
        )}
      </Panel>
      <Panel title={t("upload")}>
        {may.includes("read") ? <Upload workbooks={now.workbooks} busy={busy} chosen={check} /> : <p class="empty">{t("noRead")}</p>}
        <Trouble why={failure} />
        {message && <p class="empty" role="status">{message}</p>}
      </Panel>
      {draft?.review.problems && <Problems list={draft.review.problems} />}
      {draft && !draft.review.problems && (
        <Panel title={t(draft.request.undo ? "undoTitle" : "changes")} note={<>{draft.request.builtIn ? t("own") : Object.keys(draft.request.files ?? {}).join(", ")} <Version id={draft.review.version} /></>}>
          <Changes review={draft.review} />
          {draft.review.version === now.active && !now.trying && !draft.request.undo && !draft.request.builtIn
            ? <p class="empty">{t("alreadyActive")}</p>
            : <Decision draft={draft} set={now.set} place={place} ask={ask} close={close} />}
        </Panel>
      )}
      <Panel title={t("activeRows")} note={now.trying && t("withoutCanary")}>
        {may.includes("read") ? <Rows base={place.base} tables={now.tables.map((table) => table.name)} version={now.inUse} /> : <p class="empty">{t("noRows")}</p>}
      </Panel>
      <State now={now} />
    </div>
  );
}

export const mount = styled(screen(Tables));

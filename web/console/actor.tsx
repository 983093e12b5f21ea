// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { quoted } from "../kit/ask";
import { get, post, type About } from "../kit/desk";
import { clock, span, zone } from "../kit/format";
import { useName } from "../kit/names";
import { nicknameOf } from "../kit/nickname";
import { Action } from "../kit/pending";
import { Panel, Ref, Sign, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import type { Slots } from "../kit/slots";
import { say } from "../kit/text";
import { AuditEntries } from "./audit";
import { Call, useSupportCalls } from "./call";
import { editPlan } from "./edit";
import { FaultList } from "./faults";
import { Messages } from "./messages";
import { More } from "./more";
import { movePlan } from "./move";
import type { Actor, Cluster } from "./types";
import { Fields } from "./value";
import { t } from "./words";

const here = { base: "" };

/** Shows an element whose content belongs to another screen. */
const Slot = ({ of }: { of: HTMLElement }): JSX.Element => <div class="slot" ref={(box) => { if (box && of.parentNode !== box) box.append(of); }} />;

interface Props { of: string; about: About; all: Cluster | undefined; place: Pick<Place, "actor">; account: (slots: Slots) => JSX.Element | false; room: JSX.Element | false; boards: JSX.Element | false; history: JSX.Element | false }

export function ActorScreen({ of, about, all, place, account, room, boards, history }: Props): JSX.Element {
  const [actor, trouble] = useWatched<Actor>(here, `api/actor/${encodeURIComponent(of)}`);
  const [dialogue, ask] = useAsk(about);
  const [calling, setCalling] = useState(false);
  const [slots] = useState<Slots>(() => ({ notices: document.createElement("div"), menu: document.createElement("div") }));
  const [expanded, setExpanded] = useState<boolean>();
  const name = useName(of, place.actor(of)) || nicknameOf(actor), title = `${name} ${of}`.trim();
  const [stack, setStack] = useState(""), [problem, setProblem] = useState<Error>();
  const may = (right: "read" | "change" | "operate"): boolean => about.may?.includes(right) ?? false;
  const restart = (): void => ask({
    title: `${t("restart")} ${of}`, button: t("restart"), children: <p>{t("restartNote")}</p>, command: () => `troupe restart ${quoted(of)}`,
    run: async (why) => {
      await post("api/act", { do: "restart", ref: of, why });
      return `${t("done")} ${t("restart")} ${title}`;
    },
  });
  const workers = actor?.workers ?? [];
  const isMovable = actor?.movable || workers.some((w) => w.node);
  const ban = t(actor?.account ? "block" : "ban"); // the account has a button "Ban" already
  const block = (): void => ask({
    title: `${ban} ${title}`, button: ban, danger: true, children: <p>{t("blockNote")}</p>, command: () => `troupe block ${quoted(of)}`,
    run: async (why) => {
      await post("api/act", { do: "block", ref: of, why });
      return `${t("done")} ${ban} ${title}`;
    },
  });
  const edit = (document: string) => (field: string, value: unknown, seen?: object): void => ask(editPlan({ actor: of, title, document, field, value, seen }));
  const find = async (): Promise<void> => setStack((await get<{ stack: string }>(`api/stack/${encodeURIComponent(of)}`)).stack || t("none"));
  const library = actor?.library ?? [], documents = actor?.documents ?? [];
  const isLibrary = (...path: string[]): boolean => library.some((field) => `${path.join(".")}.`.startsWith(`${field}.`));
  const gameDocuments = documents.filter((d) => !isLibrary(d.field));
  const libraryDocuments = documents.filter((d) => library.some((field) => `${field}.`.startsWith(`${d.field}.`)));
  const technical = expanded ?? !actor?.player, supports = may("change") || about.support;
  const calls = useSupportCalls(supports && actor && !actor.personal && actor.stored !== "missing" ? of : undefined, title, about, ask);
  const stackButton = may("operate") && actor?.running && <Action run={find} failed={setProblem}>{t("where")}</Action>, isStuck = actor?.state === "busy";
  return (
    <div class="actor">{dialogue}
      <section class="who">
        <h1>{name ? <><bdi>{name}</bdi> <small>{of}</small></> : of}</h1>
        <Trouble why={trouble ?? problem} />
        {actor?.storedError && <Trouble why={new Error(`${t("unreadable")} ${actor.storedError}`)} />}
        {isStuck && <p class="trouble"><Sign /><span>{t("blocked")}</span></p>}
        <Slot of={slots.notices} />
        {actor?.stored === "missing" && <p>{t(actor.account ? "notPlayed" : "notStored")}</p>}
        <div class="buttons">
          {may("change") && <button onClick={() => setCalling(true)}>{t("call")}…</button>}
          {calls.usual}{isStuck && stackButton}
          <More>
            {!isStuck && stackButton}
            {may("operate") && actor?.active && <button onClick={restart}>{t("restart")}…</button>}
            {may("operate") && actor && isMovable && all && all.nodes.length > 1 && <button onClick={() => ask(movePlan(all, actor, workers, place))}>{t("move")}…</button>}
            {calls.destructive}
            {supports && actor?.block && <button class="danger" onClick={block}>{ban}…</button>}
            <Slot of={slots.menu} />
          </More>
          {calls.status && <span role="status">{calls.status}</span>}
        </div>
      </section>
      {calling && <Call of={of} about={about} close={() => setCalling(false)} />}
      {stack && <Panel title={t("where")}><pre class="stack">{stack}</pre></Panel>}
      {(workers.length > 0 || actor?.workersError) && <Panel title={t("workers")}>
        <Trouble why={actor?.workersError ? new Error(actor.workersError) : undefined} />
        <Table head={["Actor", `#${t("node")}`]}>{workers.map((w) => <tr key={w.ref}><td><Ref of={w.ref} place={place} /></td><td class="n">{w.node ?? "–"}</td></tr>)}</Table>
      </Panel>}
      {may("read") && (actor ? !actor.player : !!trouble) && room}
      {actor && <div>
        {gameDocuments.map((d) => (
          <Panel key={d.field} title={gameDocuments.length > 1 ? `${t("document")}: ${d.field}` : t("document")} note={zone()}>
            <Fields of={d.data} source={{ actor: of, document: d.field, path: [], place, edit: may("change") ? edit(d.field) : undefined }} only={(path) => !isLibrary(d.field, ...path)} />
          </Panel>
        ))}
        {libraryDocuments.length > 0 && <details class="library"><summary>{t("libraryFields")}</summary>{libraryDocuments.map((d) => (
          <Fields key={d.field} of={d.data} source={{ actor: of, document: d.field, path: [], place }} only={(path) => isLibrary(d.field, ...path)} />
        ))}</details>}
        {actor.documents.length === 0 && (actor.active || actor.personal) && <Panel title={t("document")}><p class="empty">{actor.personal ? t("personal") : t("noState")}</p></Panel>}
      </div>}
      {may("read") && <>{actor?.player && room}{actor?.account && account(slots)}{boards}{history}<AuditEntries filter={{ actor: of }} place={place} /></>}
      {actor && <details class="technical" open={technical} onToggle={(e) => setExpanded(e.currentTarget.open)}>
        <summary>{t("technical")}</summary>
        <p>{actor.active ? <>{t("lives")} <b>{actor.node}</b>{actor.since && <> {say(`since ${clock(actor.since, true)}`, `，自 ${clock(actor.since, true)}`)}</>}</> : t(actor.stored === "found" ? "stored" : "inactive")}</p>
        <dl class="facts">
          {actor.active && <>
            <div><dt>{t("state")}</dt><dd class={actor.state === "active" ? "" : "bad"}>{actor.state}</dd></div>
            <div><dt>{t("mailbox")}</dt><dd>{actor.queued || t("empty")}</dd></div>
            <div><dt>{t("waitsFor")}</dt><dd>{actor.wait < 0 ? "> 150 ms" : span(actor.wait / 1e6)}</dd></div>
            <div><dt>{t("timers")}</dt><dd>{actor.timers}</dd></div>
          </>}
          {actor.documents.map((d) => <div key={d.field}><dt>{d.field}</dt><dd><code>{d.type}</code></dd></div>)}
        </dl>
        {actor.faults.length > 0 && <Panel title={t("seen")}><FaultList faults={actor.faults} /></Panel>}
        {technical && actor.active && may("read") && <Messages of={of} place={place} />}
      </details>}
    </div>
  );
}

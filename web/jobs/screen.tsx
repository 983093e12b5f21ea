// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { quoted } from "../kit/ask";
import { post } from "../kit/desk";
import { ago, span } from "../kit/format";
import { None, Panel, Ref, screen, Table, Trouble, useAsk, useWatched, type Place, type Plan } from "../kit/screen";
import { styled } from "../kit/styled";
import { say } from "../kit/text";
import { NewJob } from "./form";
import "./jobs.css";
import { t } from "./words";

type State = "queued" | "running" | "waiting" | "paused" | "incomplete" | "done" | "canceled";
type Action = "pause" | "resume" | "retry" | "cancel";

/** Status in jobs/status.go. */
interface Job {
  name: string; kind: string; step: string; arguments: string; where: string[] | null; listed: number; by: string; why: string;
  state: State; cause?: string; detail?: string; detailZh?: string; error?: string;
  total: number; done: number; skipped: number; failed: number; remaining: number; started: string; // remaining in nanoseconds
  failures?: { actor: string; error: string }[];
}

const isOpen = (job: Job): boolean => job.state !== "done" && job.state !== "canceled";
const number = (n: number): string => n.toLocaleString("en");

const Call = ({ job }: { job: Job }): JSX.Element => (
  <>
    <code>{job.kind}.{job.step}({job.arguments})</code> · {job.listed ? `${t("listed")} ${number(job.listed)}` : job.where?.length ? <code>{job.where.join(", ")}</code> : t("onAll")}
    {(job.by || job.why) && ` · ${[job.by, job.why].filter(Boolean).join(": ")}`}
  </>
);

const Counts = ({ job }: { job: Job }): JSX.Element => (
  <p class="counts">
    <span>{t("doneCount")} <b>{number(job.done)}</b></span><span>{t("skipped")} <b>{number(job.skipped)}</b></span>
    <span class={job.failed ? "bad" : ""}>{t("failed")} <b>{number(job.failed)}</b></span><span>{t("total")} <b>{job.total || !isOpen(job) ? number(job.total) : "…"}</b></span>
    {job.remaining > 0 && <span>{t("left")} <b>{span(Math.max(1000, job.remaining / 1e6))}</b></span>}
  </p>
);

function FailureTable({ job, place }: { job: Job; place: Place }): JSX.Element {
  const [whole, trouble] = useWatched<Job>(place, `show?name=${encodeURIComponent(job.name)}`, isOpen(job) ? 3000 : 60_000);
  return (
    <>
      <Trouble why={trouble} />
      <Table head={[t("actor"), t("error")]}>
        {whole?.failures?.map((f) => <tr key={f.actor}><td><Ref of={f.actor} place={place} /></td><td>{f.error}</td></tr>)}
      </Table>
    </>
  );
}

/** Loads the failures only while they are visible. */
function Failures({ job, place }: { job: Job; place: Place }): JSX.Element | null {
  const [open, setOpen] = useState(false);
  return job.failed === 0 ? null : (
    <details onToggle={(e) => setOpen(e.currentTarget.open)}><summary>{t("failures")}</summary>{open && <FailureTable job={job} place={place} />}</details>
  );
}

function actionsOf(job: Job): Action[] {
  const actions: Action[] = job.state === "incomplete" ? [] : [job.state === "paused" ? "resume" : "pause"];
  return job.failed > 0 ? [...actions, "retry", "cancel"] : [...actions, "cancel"];
}

function OpenJob({ job, place, ask }: { job: Job; place: Place; ask: (plan: Plan) => void }): JSX.Element {
  const confirm = (action: Action): void => ask({
    title: `${t(action)}: ${job.name}`, button: t(action), danger: action === "cancel", children: <p>{t(`${action}Note`)}</p>,
    command: () => `troupe job ${action} ${quoted(job.name)}`,
    run: async (why) => { await post(`${place.base}control`, { do: action, name: job.name, why }); },
  });
  const bad = job.state === "incomplete" || (!!job.cause && job.cause !== "operator");
  return (
    <article class="job" aria-label={job.name}>
      <h3>{job.name} <span class={bad ? "bad" : ""}>{t(job.state)}</span></h3>
      <small><Call job={job} /></small>
      <progress aria-label={job.name} max={Math.max(job.total, 1)} value={job.total ? job.done + job.skipped + job.failed : 0} />
      <Counts job={job} />
      {job.detail && <p class={bad ? "bad" : ""}>{say(job.detail, job.detailZh ?? job.detail)} {job.error}</p>}
      <Failures job={job} place={place} />
      {place.about.may?.includes("operate") && <p class="line">{actionsOf(job).map((a) => <button key={a} class={a === "cancel" ? "danger" : ""} onClick={() => confirm(a)}>{t(a)}</button>)}</p>}
    </article>
  );
}

function Jobs({ place }: { place: Place }): JSX.Element {
  const [all, trouble] = useWatched<Job[]>(place, "list");
  const [dialog, ask] = useAsk(place.about);
  if (!all) return <Trouble why={trouble} />;
  const open = all.filter(isOpen), ended = all.filter((job) => !isOpen(job));
  return (
    <div class="jobs">
      {dialog}
      <Trouble why={trouble} />
      <Panel title={t("open")}>
        {open.length ? open.map((job) => <OpenJob key={job.name} job={job} place={place} ask={ask} />) : <None unless={trouble}>{t("noOpen")}</None>}
      </Panel>
      <NewJob place={place} ask={ask} />
      <Panel title={t("ended")}>
        {!ended.length && <p class="empty">{t("noEnded")}</p>}
        {ended.map((job) => (
          <article class="job ended" key={job.name} aria-label={job.name}>
            <h3>{job.name} <span>{t(job.state)}</span><small>{ago(job.started)}</small></h3>
            <small><Call job={job} /></small>
            <Counts job={job} />
            <Failures job={job} place={place} />
          </article>
        ))}
      </Panel>
    </div>
  );
}

export const mount = styled(screen(Jobs));

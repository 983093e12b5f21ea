// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { ago, clock, count, span } from "../kit/format";
import { None, Panel, Ref, Table, Trouble, useWatched, type Place } from "../kit/screen";
import type { Failure, Saving, Silence, Unsaved } from "./types";
import { t } from "./words";

const here = { base: "" };
type Links = Pick<Place, "actor">;

/** The nodes without an answer; nothing if there are none. */
export const Silent = ({ of }: { of: Silence[] | undefined }): JSX.Element | null =>
  of?.length ? <Table head={[t("silent")]}>{of.map((s) => <tr key={s.node}><td class="bad">{s.node}<small>{s.why}</small></td></tr>)}</Table> : null;

export function CallsScreen({ place }: { place: Links }): JSX.Element {
  const [all, trouble] = useWatched<{ silent: Silence[]; failed: Failure[] }>(here, "api/calls", 3000);
  return (
    <Panel title={t("failed")} note={t("lastHour")}><Trouble why={trouble} />
      {all?.failed.length === 0 && <None unless={trouble ?? all.silent.length}>{t("allArrived")}</None>}
      {(all?.failed.length ?? 0) > 0 && <Table head={[t("what"), t("why"), t("who"), "#" + t("times"), "#" + t("last1")]}>{all!.failed.map((f) => (
        <tr key={f.node + f.from + f.to + f.method + f.reason}><td><Ref of={f.ref} place={place} /> <b>{f.method}</b></td><td class="bad">{f.reason.replace(/^troupe: /, "")}</td>
          <td>{f.sender ? <Ref of={f.sender} place={place} /> : <small>{t("outside")}</small>}</td><td class="n">{count(Math.max(f.calls, f.letters))}</td><td class="n">{clock(f.last, true)}<small>{f.node}</small></td></tr>
      ))}</Table>}
      <Silent of={all?.silent} />
    </Panel>
  );
}

interface Documents { silent: Silence[]; nodes: (Saving & { node: string })[]; actors: Unsaved[] }

export function DocumentsScreen({ place }: { place: Links }): JSX.Element {
  const [all, trouble] = useWatched<Documents>(here, "api/documents", 2000);
  return (
    <>
      <Panel title={t("documents")}><Trouble why={trouble} />
        {all?.nodes.length === 0 && <None unless={trouble ?? all.silent.length}>{t("noDatabase")}</None>}
        {(all?.nodes.length ?? 0) > 0 && <Table head={[t("node"), "#" + t("waiting"), "#" + t("oldest"), "#" + t("slow")]}>{all!.nodes.map((n) => (
          <tr key={n.node}><td><b>{n.node}</b>{n.since && <small class="bad">{t("stuckSaving")} {ago(n.since)}</small>}</td><td class="n">{count(n.pending)}</td>
            <td class={"n " + (n.oldest > 30e9 ? "bad" : "")}>{n.oldest ? span(n.oldest / 1e6) : "–"}</td><td class="n">{n.slow ? span(n.slow / 1e6) : "–"}</td></tr>
        ))}</Table>}
        <Silent of={all?.silent} />
      </Panel>
      {all && all.nodes.length > 0 && <Panel title={t("refused")}>
        {all.actors.length === 0 && <None unless={trouble ?? all.silent.length}>{t("saved")}</None>}
        {all.actors.length > 0 && <Table head={[t("actors"), t("why"), "#" + t("oldest")]}>{all.actors.map((a) => (
          <tr key={a.node + a.ref}><td><Ref of={a.ref} place={place} /><small>{a.node}{a.lost && `, ${t("lost")}`}</small></td><td class="bad">{a.error || <small>{t("waitsDb")}</small>}</td><td class="n">{ago(a.since)}</td></tr>
        ))}</Table>}
      </Panel>}
    </>
  );
}

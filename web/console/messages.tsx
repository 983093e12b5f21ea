// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { listed, namesIn, useConstants } from "../kit/constants";
import { get, watch } from "../kit/desk";
import { clock, span } from "../kit/format";
import { Panel, Ref, Trouble, type Place } from "../kit/screen";
import type { Message } from "./types";
import { t } from "./words";

const KEPT = 50;

/** A value as a person reads it: text without quotes, the rest as JSON. */
export const plain = (v: unknown): string => (typeof v === "string" ? v : JSON.stringify(v, null, 1).replace(/\n\s*/g, " "));

/** Nanoseconds of a message, of which there may be thousands in a millisecond. */
export const brief = (ns: number): string => (ns === 0 ? "–" : ns < 1e6 ? `${(ns / 1e3).toFixed(0)} µs` : span(ns / 1e6));

/** What an actor handles while somebody looks, the newest first. */
export function Messages({ of, place }: { of: string; place: Pick<Place, "actor"> }): JSX.Element {
  const [all, setAll] = useState<Message[]>([]), [trouble, setTrouble] = useState<Error>();
  useEffect(() => {
    let last = 0;
    setAll([]);
    return watch((signal) => get<Message[]>(`api/messages/${encodeURIComponent(of)}?after=${last}`, signal), (heard) => {
      last = heard.at(-1)?.number ?? last;
      setTrouble(undefined);
      if (heard.length) setAll((old) => [...heard.reverse(), ...old].slice(0, KEPT));
    }, setTrouble);
  }, [of]);
  const constants = useConstants(of, "");
  const argumentsOf = (m: Message): string => m.args.map((a, i) => {
    const label = /^\d+$/.test(a.name) ? "" : `${a.name} `, constant = listed(namesIn(a.value, constants?.arguments[m.method]?.[i] ?? undefined));
    return label + plain(a.value) + (constant && ` (${constant})`);
  }).join(", ");
  return (
    <Panel title={t("heard")} note={t("listening")}><Trouble why={trouble} />
      {all.length === 0 && !trouble && <p class="empty">{t("silence")}</p>}
      <ol class="faults messages">{all.map((m) => (
        <li key={m.number}><time dateTime={m.at}>{clock(m.at, true)}</time>
          <div><code><b>{m.method}</b>({argumentsOf(m)})</code><em>{brief(m.took)}</em>
            <p><small>{t(m.via === "durable" ? "durableFrom" : "from")}</small> {m.from ? <Ref of={m.from} place={place} /> : <small>{t(m.via === "client" ? "client" : "server")}</small>}{m.result !== undefined && <> → <code>{plain(m.result)}</code></>}</p>
            {m.error && <p class="bad">{m.error}</p>}
            {(m.skipped ?? 0) > 0 && <p><small>+ {m.skipped} {t("skipped")}</small></p>}</div></li>
      ))}</ol>
    </Panel>
  );
}

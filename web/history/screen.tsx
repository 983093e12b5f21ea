// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import "./history.css";
import { post } from "../kit/desk";
import { bytes, span, zone } from "../kit/format";
import { Panel, Ref, screen, Sign, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import { styled } from "../kit/styled";
import { address, keyOf, Row, useFetched, type Entry, type Message } from "./entry";
import { exportPlan } from "./export";
import { Timeline } from "./timeline";
import { t } from "./words";

interface Overview { documents: string[]; keep_hours: number; paused: boolean; days: { date: string; entries: number; bytes: number }[] }

interface ItemTrail {
  item: string;
  steps: (Entry & { move: "in" | "out" | "changed" })[];
  more?: boolean;
  holders: { actor: string; document: string; field: string }[];
  in_flight?: Message[];
  gap?: string;
  unreadable?: string[];
}

function FindItem({ place }: { place: Place }): JSX.Element {
  const [item, setItem] = useState("");
  return (
    <form class="line" onSubmit={(e) => { e.preventDefault(); place.go(`item/${item}`); }}>
      <label>{t("item")}<input name="item" value={item} placeholder={t("itemHint")} autocomplete="off" onInput={(e) => setItem(e.currentTarget.value)} /></label>
      <button disabled={!item.trim()}>{t("findItem")}</button>
    </form>
  );
}

function Growth({ place }: { place: Place }): JSX.Element {
  const [o, trouble] = useWatched<Overview>(place, "overview", 15_000), [dialogue, ask] = useAsk(place.about);
  const mayOperate = place.about.may?.includes("operate") ?? false;
  const resume = (): void => ask({
    title: t("resume"), button: t("resume"), children: <p>{t("resumeNote")}</p>, command: () => "troupe history -resume",
    run: async (why) => { await post(`${place.base}resume`, { why }); },
  });
  return (
    <>{dialogue}<Trouble why={trouble} />
      {place.about.may?.includes("read") && <><FindItem place={place} />{place.about.console && <p class="hint dim">{t("findActor")}</p>}</>}
      {o?.paused && <p class="trouble"><Sign /><span>{t("paused")} {mayOperate && <button onClick={resume}>{t("resume")}…</button>}</span></p>}
      {o && <Panel title={t("growth")} note={`${o.documents.join(", ")} · ${o.keep_hours < 0 ? t("forever") : `${t("kept")} ${span(o.keep_hours * 3_600_000)}`}`}>
        {o.documents.length === 0 ? <p class="empty">{t("noTypes")}</p> : (
          <Table head={[t("day"), `#${t("entries")}`, `#${t("size")}`, "#"]}>{o.days.toReversed().map((d) => (
            <tr key={d.date}><td>{d.date}</td><td class="n">{d.entries.toLocaleString("en")}</td><td class="n">{bytes(d.bytes)}</td>
              <td class="n">{mayOperate && <button class="plain" onClick={() => ask(exportPlan(place, { day: d.date }))}>{t("export")}…</button>}</td></tr>
          ))}</Table>
        )}
      </Panel>}
    </>
  );
}

function Whereabouts({ of, place }: { of: ItemTrail; place: Place }): JSX.Element {
  if (of.steps.length === 0) return <p class="empty">{t("unknown")}</p>;
  return (
    <div class="whereabouts">
      {of.holders.length > 1 && <p class="trouble bad" role="alert"><Sign /><span>{t("duplicated")} {of.holders.length}</span></p>}
      {of.holders.map((h, i) => <p key={i}>{t("holds")} <b><Ref of={h.actor} place={place} /></b> <small>{h.document}.{h.field}</small></p>)}
      {of.holders.length === 0 && !of.unreadable && <p>{t("unheld")}</p>}
      {of.gap && <p class="trouble"><Sign /><span>{t("unrecorded")} <Ref of={of.gap} place={place} /></span></p>}
      {of.unreadable?.map((why) => <p key={why} class="trouble"><Sign /><span>{t("unreadable")} {why}</span></p>)}
      {of.in_flight?.map((m, i) => <p key={i}>{t("inFlight")} <Ref of={m.to} place={place} /> {m.handler}</p>)}
    </div>
  );
}

function Trail({ item, place }: { item: string; place: Place }): JSX.Element {
  const [trail, trouble] = useFetched<ItemTrail>(address(place, "trail", { item }));
  return (
    <>
      <h1>{t("item")} #{trail?.item ?? item}</h1><Trouble why={trouble} />
      {trail && <Whereabouts of={trail} place={place} />}
      {trail && trail.steps.length > 0 && (
        <Panel title={t("trail")} note={trail.more ? `${t("omitted")} · ${zone()}` : zone()}><ol class="timeline">{trail.steps.toReversed().map((s) => (
          <Row key={keyOf(s)} of={s} place={place} except={trail.item} lead={<b><Ref of={s.actor} place={place} /> {t(s.move)}</b>} />
        ))}</ol></Panel>
      )}
      <FindItem place={place} />
    </>
  );
}

/** The path is "actor/REF", which the console shows on the actor's page, "item/ID", or empty. */
function History({ place }: { place: Place }): JSX.Element {
  const [, what, name = ""] = /^(actor|item)\/(.+)$/s.exec(place.path) ?? [];
  return (
    <div class="history">{what === "actor" ? <Timeline of={name} place={place} /> : what === "item" ? <Trail item={name} place={place} /> : <Growth place={place} />}</div>
  );
}

export const mount = styled(screen(History));

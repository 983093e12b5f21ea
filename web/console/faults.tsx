// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { clock } from "../kit/format";
import { None, Panel, Ref, Trouble, useWatched, type Place } from "../kit/screen";
import { Silent } from "./trouble";
import type { Fault, Silence } from "./types";
import { t } from "./words";

const here = { base: "" };
type Links = Pick<Place, "actor">;

/** Groups the faults with the same text, of any node and actor. Different panics stay apart. */
function grouped(faults: Fault[]): Map<string, [Fault, ...Fault[]]> {
  const groups = new Map<string, [Fault, ...Fault[]]>();
  for (const f of faults) {
    const key = JSON.stringify([f.text, f.about.method, f.about.panic]), group = groups.get(key);
    if (group) group.push(f);
    else groups.set(key, [f]);
  }
  return groups;
}

function Attributes({ of, place }: { of: Fault; place?: Links }): JSX.Element {
  const { stack: _stack, node: _node, actor, ...rest } = of.about;
  return <>{actor && place && <span><Ref of={actor} place={place} /></span>}{Object.entries(rest).map(([k, v]) => <span key={k}><small>{k}</small> <code>{v}</code> </span>)}</>;
}

/** One row for each group of faults, which shows its newest fault. */
export function FaultList({ faults, place }: { faults: Fault[]; place?: Links }): JSX.Element {
  return (
    <ol class="faults">{[...grouped(faults)].map(([key, [f, ...earlier]]) => {
      const times = earlier.reduce((sum, e) => sum + e.times, f.times);
      return (
        <li key={key}><time dateTime={f.at}>{clock(f.at, true)}<small>{f.node}</small></time>
          <div><b class={f.level === "WARN" ? "" : "bad"}>{f.text.replace(/^troupe: /, "")}</b>{times > 1 && <small> {times} {t("times")}</small>}
            <p><Attributes of={f} place={place} /></p>
            {f.about.stack && <details><summary>{t("stack")}</summary><pre class="stack">{f.about.stack}</pre></details>}
            {earlier.length > 0 && <details><summary>{t("earlier")}</summary>{earlier.map((e, i) => (
              <p key={i}><span><time dateTime={e.at}>{clock(e.at, true)} {e.node}</time></span><Attributes of={e} place={place} /></p>
            ))}</details>}</div></li>
      );
    })}</ol>
  );
}

export function FaultsScreen({ place }: { place: Links }): JSX.Element {
  const [all, trouble] = useWatched<{ silent: Silence[]; faults: Fault[] }>(here, "api/faults", 3000);
  return (
    <Panel title={t("faults")} note={t("last")}><Trouble why={trouble} />
      {all?.faults.length === 0 && <None unless={trouble ?? all.silent.length}>{t("noFaults")}</None>}
      {all && <FaultList faults={all.faults} place={place} />}
      <Silent of={all?.silent} />
    </Panel>
  );
}

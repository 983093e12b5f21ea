// SPDX-License-Identifier: MIT

import type { JSX, TargetedPointerEvent } from "preact";
import { useState } from "preact/hooks";
import { moment } from "../kit/format";
import { type Entry } from "./entry";
import { t } from "./words";

interface Point { at: number; value: number; text: string }

const isNumber = (text: string | undefined): text is string => text !== undefined && /^-?\d/.test(text);

/** The numbers that entries change, each with its values from the oldest to the newest. */
function seriesOf(entries: Entry[]): Map<string, Point[]> {
  const all = new Map<string, Point[]>(), several = entries.some((e) => e.document !== entries[0]?.document);
  for (const e of entries.toReversed()) {
    for (const { path, before = "0", after = "0" } of e.changes ?? []) {
      if (!isNumber(before) || !isNumber(after)) continue;
      const name = several ? `${e.document}.${path}` : path, at = Date.parse(e.time), points = all.get(name) ?? [];
      points.push({ at, value: Number(before), text: before }, { at, value: Number(after), text: after });
      all.set(name, points);
    }
  }
  return all;
}

/** A step chart of one number over time. It shows nothing unless the entries change a number. */
export function Chart({ entries }: { entries: Entry[] }): JSX.Element | null {
  const all = seriesOf(entries), names = [...all.keys()].sort((a, b) => (all.get(b)?.length ?? 0) - (all.get(a)?.length ?? 0));
  const [chosen, choose] = useState(""), [pointed, point] = useState<number>();
  const name = all.has(chosen) ? chosen : names[0] ?? "", points = all.get(name) ?? [], first = points[0], last = points.at(-1);
  if (!first || !last) return null;
  const low = points.reduce((a, p) => (p.value < a.value ? p : a)), high = points.reduce((a, p) => (p.value > a.value ? p : a));
  const x = (p: Point): number => 1 + 98 * Math.min(1, Math.max(0, (p.at - first.at) / (last.at - first.at || 1)));
  const y = (p: Point): number => 96 - 92 * (p.value - low.value) / (high.value - low.value || 1);
  const shown = pointed === undefined ? last : points.findLast((p) => x(p) <= pointed) ?? first;
  const follow = (e: TargetedPointerEvent<SVGSVGElement>): void => {
    const box = e.currentTarget.getBoundingClientRect();
    point(100 * (e.clientX - box.left) / box.width);
  };
  return (
    <figure class="course">
      <figcaption>
        <select aria-label={t("number")} value={name} onChange={(e) => choose(e.currentTarget.value)}>{names.map((n) => <option key={n} value={n}>{n}</option>)}</select>
        <b>{shown.text}</b><small>{moment(shown.at)}</small>
      </figcaption>
      <div class="scale"><small>{high.text}</small><small>{low.text}</small></div>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label={`${name}: ${first.text} → ${last.text}`} onPointerMove={follow} onPointerLeave={() => point(undefined)}>
        <path d={`M0 ${y(first)}${points.map((p) => `H${x(p)}V${y(p)}`).join("")}H100`} />
        {pointed !== undefined && <path class="cursor" d={`M${x(shown)} 0V100`} />}
      </svg>
      <div class="axis"><small>{moment(first.at)}</small><small class="wide">{t("overTime")}</small><small>{moment(last.at)}</small></div>
    </figure>
  );
}

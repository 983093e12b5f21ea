// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { clock } from "../kit/format";
import type { Theme } from "../kit/look";
import type { Node, Point } from "./types";
import { t } from "./words";

const HEIGHT = 84, AXIS = 48, STEP = 15;

/** The dash patterns that tell the nodes of a small cluster apart. */
const DASHES = [[], [7, 3], [2, 3], [9, 3, 2, 3]];

const Line = ({ dash = [], color }: { dash?: number[]; color: string }): JSX.Element => (
  <svg width="26" height="6" aria-hidden="true"><path d="M0 3H26" stroke={`var(${color})`} stroke-width="2" stroke-dasharray={dash.join(" ")} /></svg>
);

/** A line of a chart: a node, or the sum of all nodes. */
type Series = Pick<Node, "name" | "history">;

/** A figure of a sample, or null if it is unknown. */
type Figure = (p: Point) => number | null;

/** Times that all nodes share, and the values of each node at them. */
export function align(nodes: Series[], of: Figure): uPlot.AlignedData {
  const slots = new Set<number>();
  const by = nodes.map((n) => new Map(n.history.map((p) => {
    const slot = Math.floor(p.at / STEP) * STEP;
    slots.add(slot);
    return [slot, of(p)] as const;
  })));
  const times = [...slots].sort((a, b) => a - b);
  // Nodes take their samples seconds apart: one that is still to come is as the last one.
  return [times, ...by.map((m) => times.map((at) => (m.has(at) ? m.get(at) : m.get(at - STEP)) ?? null))];
}

/** The players of all nodes. The sum has a gap where a node of that time has no sample, and a second series then gives a lower bound. */
export function totalPlayers(nodes: Series[]): Series[] {
  const [times, ...players] = align(nodes, (p) => p.players ?? null), [, ...sizes] = align(nodes, (p) => p.nodes ?? 0);
  const sums = Array.from(times, (at, i) => {
    const known = players.flatMap((values) => values[i] ?? []), size = Math.max(...sizes.map((values) => values[i] ?? 0));
    return { at, players: known.reduce((total, n) => total + n, 0), isComplete: known.length >= size, rate: 0, cpu: 0, wait: 0, heap: 0 };
  });
  const total = { name: t("allNodes"), history: sums.map((p) => (p.isComplete ? p : { ...p, players: undefined })) };
  const hasGaps = sums.slice(1).some((p) => !p.isComplete); // the nodes take their first samples seconds apart
  return hasGaps ? [total, { name: t("atLeast"), history: sums }] : [total];
}

/** The node whose last values stand out: twice the median of the others, and over the limit. */
export function standsOut(data: uPlot.AlignedData, limit: number): number {
  const now = data.slice(1).map((s) => Math.max(0, ...s.slice(-4).map((v) => v ?? 0)));
  const worst = now.indexOf(Math.max(...now)), value = now[worst] ?? 0;
  const others = now.filter((_, i) => i !== worst).sort((a, b) => a - b);
  return value >= limit && value > 2 * (others[others.length >> 1] ?? 0) ? worst : -1;
}

interface Props { title: string; nodes: Series[]; of: Figure; limit: number; show: (v: number) => string; theme: Theme }

/** One figure of all nodes over an hour: the node that stands out has the color of a problem. */
export function Chart({ title, nodes, of, limit, show, theme }: Props): JSX.Element {
  const box = useRef<HTMLDivElement>(null), plot = useRef<uPlot | undefined>(undefined), [at, setAt] = useState<number | null>(null);
  const data = align(nodes, of), worst = standsOut(data, limit);
  const named = nodes.length <= DASHES.length, dash = (n: number): number[] => (named ? DASHES[n] ?? [] : []);
  const color = (n: number): string => {
    if (n === worst) return "--bad";
    return named ? `--series${n}` : "--quiet";
  };
  const shape = `${theme} ${worst} ${nodes.map((n) => n.name).join(" ")}`;
  useEffect(() => {
    const element = box.current;
    if (!element) return;
    const css = (name: string): string => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
    const made = new uPlot({
      width: element.clientWidth, height: HEIGHT, legend: { show: false }, padding: [6, 1, 6, 0],
      cursor: { sync: { key: "hour" }, y: false, points: { size: 5 }, drag: { x: false } },
      scales: { x: { time: true }, y: { range: (_, __, high) => [0, Math.max(high ?? 0, 1) * 1.08] } }, // smaller ticks would all round to 0
      axes: [
        { show: false },
        { size: AXIS, stroke: css("--dim"), font: "11px system-ui", ticks: { show: false }, gap: 6, space: 28, grid: { stroke: css("--line"), width: 1 }, values: (_, v) => v.map((x) => (x ? show(x) : "0")) },
      ],
      series: [{}, ...nodes.map((_, i) => ({ stroke: css(color(i)), width: named || i === worst ? 2 : 1.25, dash: dash(i).map((d) => d * devicePixelRatio), points: { show: false } }))],
      hooks: { setCursor: [(u) => setAt(u.cursor.idx ?? null)] },
    }, data, element);
    plot.current = made;
    const resized = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height: HEIGHT }));
    resized.observe(element);
    return () => {
      resized.disconnect();
      made.destroy();
      plot.current = undefined;
    };
  }, [shape]);
  useEffect(() => plot.current?.setData(data), [JSON.stringify(data)]);
  const i = at ?? data[0].length - 1, values = data.slice(1).map((s) => s[i] ?? null);
  const others = values.flatMap((value, n) => (n === worst ? [] : value ?? []));
  const shown = (value: number | null | undefined): string => (typeof value === "number" ? show(value) : t("unknown"));
  return (
    <div class="chart">
      <h3>{title}<span>{at === null ? t("now") : clock((data[0][i] ?? 0) * 1000)}</span>
        {worst >= 0 && <b class="bad">{nodes[worst]?.name} {shown(values[worst])}</b>}
        {!named && others.length > 0 && <em>{show(Math.min(...others))} – {show(Math.max(...others))}</em>}</h3>
      <div ref={box} style={{ height: `${HEIGHT}px` }} />
      <ul class="legend">
        {nodes.map((node, n) => (named || n === worst) && <li key={node.name}><Line dash={dash(n)} color={color(n)} />{node.name} {shown(values[n])}</li>)}
        {!named && <li><Line color="--quiet" />{t("lineEach")}</li>}
      </ul>
    </div>
  );
}

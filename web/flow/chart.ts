// SPDX-License-Identifier: MIT

// Charts as their files have them, and what editing does to them. Nothing here changes a chart: each
// edit returns a new one, which shares what it did not touch.

/** A number that JavaScript would write in another way, such as 9007199254740993 or 1.0. */
interface Raw { rawJSON: string }
export type Value = string | number | boolean | Raw | { get: string } | { var: string };
export type Values = Record<string, Value>;

export interface Ask { ask?: string; var?: string; not?: boolean; with?: Values; is?: Value; above?: Value; below?: Value }

export const LISTS = ["steps", "first", "all", "race", "pick"] as const;
export type List = (typeof LISTS)[number];

export interface Box extends Partial<Record<List, Box[]>> {
  id: string; note?: string; off?: boolean; weight?: Value; if?: Ask[]; while?: Ask[];
  do?: string; wait?: string; until?: Ask[]; on?: string; set?: string; fail?: boolean; chart?: string;
  with?: Values; where?: Values; times?: Value; to?: Value; add?: Value; within?: string; next?: string; else?: string;
  repeat?: Box;
}

export interface Chart { chart: string; self: string; note?: string; vars?: Values; moved?: Values; root: Box }

/** Reads JSON and keeps numbers as they are written. */
export function parse<T>(text: string): T {
  const json = JSON as unknown as { rawJSON?: (text: string) => Raw };
  const keep = (_: string, value: unknown, context?: { source?: string }): unknown =>
    typeof value === "number" && context?.source && json.rawJSON && String(value) !== context.source ? json.rawJSON(context.source) : value;
  return JSON.parse(text, keep) as T;
}

export const isRaw = (v: unknown): v is Raw => typeof v === "object" && v !== null && "rawJSON" in v;

/** A value as text in a field. */
export const shown = (v: Value | undefined): string =>
  v === undefined ? "" : isRaw(v) ? v.rawJSON : typeof v === "object" ? ("get" in v ? v.get : v.var) : String(v);

/** What somebody has typed where a number is wanted; what is none stays a text, and the check says so. */
export function number(text: string): Value | undefined {
  const clean = text.trim();
  if (!clean) return undefined;
  return /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/.test(clean) ? parse<Value>(clean) : clean;
}

export const listOf = (b: Box): List | undefined => LISTS.find((k) => b[k]);
export function kids(b: Box): Box[] {
  const list = listOf(b);
  return list ? b[list]! : b.repeat ? [b.repeat] : [];
}

export function withKids(b: Box, inside: Box[]): Box {
  const list = listOf(b);
  if (list) return { ...b, [list]: inside };
  if (!b.repeat || inside.length === 0) return b;
  return { ...b, repeat: inside.length === 1 ? inside[0]! : { id: fresh(), steps: inside } };
}

/** Four random letters: two people who add boxes do not choose the same. */
export const fresh = (): string =>
  Array.from(crypto.getRandomValues(new Uint8Array(4)), (n) => "abcdefghjkmnpqrstuvwxyz23456789"[n % 31]).join("");

/** Changes the box with an id; fn returns what takes its place. */
export function edit(b: Box, id: string, fn: (b: Box) => Box[]): Box {
  if (b.id === id) return fn(b)[0] ?? b;
  const all = kids(b);
  let changed = false;
  const next = all.flatMap((child) => {
    const now = child.id === id ? fn(child) : [edit(child, id, fn)];
    changed ||= now.length !== 1 || now[0] !== child;
    return now;
  });
  return changed ? withKids(b, next) : b;
}

export function find(b: Box, id: string): Box | undefined {
  if (b.id === id) return b;
  for (const child of kids(b)) {
    const found = find(child, id);
    if (found) return found;
  }
  return undefined;
}

export function parentOf(b: Box, id: string): Box | undefined {
  return kids(b).some((child) => child.id === id) ? b : kids(b).map((child) => parentOf(child, id)).find(Boolean);
}

export function walk(b: Box, see: (b: Box) => void): void {
  see(b);
  for (const child of kids(b)) walk(child, see);
}

/** Puts boxes into the box with an id, or behind it. What cannot hold several gets steps around them. */
export function insert(root: Box, at: string, where: "in" | "after" | "before", more: Box[]): Box {
  const here = find(root, at), around = parentOf(root, at);
  if (!here) return root;
  if (where === "in" && listOf(here)) return edit(root, at, (b) => [withKids(b, [...kids(b), ...more])]);
  if (where === "in" && here.repeat) return insert(root, here.repeat.id, listOf(here.repeat) ? "in" : "after", more);
  const both = (b: Box): Box[] => (where === "before" ? [...more, b] : [b, ...more]);
  if (around && listOf(around)) return edit(root, at, both);
  return edit(root, at, (b) => [{ id: fresh(), steps: both(b) }]); // the root, or what is repeated
}

export function remove(root: Box, id: string): Box {
  const around = parentOf(root, id);
  if (around?.repeat) return edit(root, around.id, () => []);
  return edit(root, id, () => []);
}

/** Moves a box among its sisters, out of the box around it, or into the sister before it. */
export function move(root: Box, id: string, to: "up" | "down" | "out" | "in"): Box {
  const box = find(root, id), around = parentOf(root, id);
  if (!box || !around || !listOf(around)) return root;
  const all = kids(around), i = all.indexOf(box);
  if (to === "out") {
    const beyond = parentOf(root, around.id);
    if (!beyond || !listOf(beyond) || all.length === 1) return root;
    return insert(edit(root, id, () => []), around.id, "after", [box]);
  }
  if (to === "in") {
    const sister = all[i - 1];
    return sister && (listOf(sister) || sister.repeat) ? insert(edit(root, id, () => []), sister.id, "in", [box]) : root;
  }
  const j = to === "up" ? i - 1 : i + 1;
  if (j < 0 || j >= all.length) return root;
  const next = [...all];
  next[i] = all[j]!;
  next[j] = box;
  return edit(root, around.id, (b) => [withKids(b, next)]);
}

/** Copies of boxes with new ids, where the old ones are taken. Jumps between them go on. */
export function anew(boxes: Box[], taken: Set<string>): Box[] {
  const ids = new Map<string, string>();
  for (const b of boxes) walk(b, (one) => ids.set(one.id, taken.has(one.id) || ids.has(one.id) || !one.id ? fresh() : one.id));
  const copy = (b: Box): Box => {
    const next = withKids({ ...b, id: ids.get(b.id)! }, kids(b).map(copy));
    if (b.next) next.next = ids.get(b.next) ?? b.next;
    if (b.else) next.else = ids.get(b.else) ?? b.else;
    return next;
  };
  return boxes.map(copy);
}

/** What a clipboard may hold: a box, a list of boxes, or a chart. */
export function pasted(text: string): Box[] | undefined {
  try {
    const found = parse<Box | Box[] | Chart>(text.trim().replace(/^,/, ""));
    const boxes = Array.isArray(found) ? found : "root" in found ? [found.root] : [found];
    const whole = (b: unknown): boolean => typeof b === "object" && b !== null && !isRaw(b) && kids(b as Box).every(whole);
    return boxes.length > 0 && boxes.every(whole) && boxes.every((b) => Object.keys(b).length > 0) ? boxes : undefined;
  } catch {
    return undefined;
  }
}

/** A box in its place on the canvas. */
export interface Placed { box: Box; x: number; y: number; h: number; depth: number; place: number; around?: Placed; folded: number }

export const WIDTH = 196, GAP = 40;
const BETWEEN = 10, LINE = 17;
const HIGH = 110; // a box with many inside stands near the first of them

/** Lays a tree out from left to right: those in a box below each other, the box beside them. */
export function lay(root: Box, folded: Set<string>, lines: (b: Box) => number): Placed[] {
  const all: Placed[] = [];
  const put = (box: Box, depth: number, place: number, top: number, around?: Placed): number => {
    const closed = folded.has(box.id) && kids(box).length > 0;
    const p: Placed = { box, depth, place, x: depth * (WIDTH + GAP), y: top, h: 34 + LINE * lines(box), folded: 0, ...(around ? { around } : {}) };
    all.push(p);
    let y = top;
    if (closed) walk(box, () => p.folded++);
    else kids(box).forEach((child, i) => { y = put(child, depth + 1, i, y, p); });
    const end = Math.max(y, top + p.h + BETWEEN);
    p.y = top + Math.min((end - top - BETWEEN - p.h) / 2, HIGH);
    return end;
  };
  put(root, 0, 0, 0);
  return all;
}

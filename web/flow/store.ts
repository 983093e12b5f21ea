// SPDX-License-Identifier: MIT

// What the page knows and what somebody has drawn. It outlives the screen, which is drawn anew when
// the language or the address changes.

import { get, post } from "../kit/desk";
import { find, kids, parse, type Box, type Chart } from "./chart";
import type { Problem } from "./fields";
import type { Palette } from "./palette";

interface File { text: string; error?: string; version: string; stale?: string[] }
interface Listing extends Palette { charts: Record<string, File>; dir: boolean; versions: boolean; pinned: boolean }

const MOST = 300; // steps back

/** A chart as it was, and the box that was chosen. */
interface Step { chart: Chart; pick: string }

/** A chart that somebody looks at. */
export class Doc {
  past: Step[] = [];
  future: Step[] = [];
  pick: string;
  folded = new Set<string>();
  /** Others have saved the chart since this draft began. */
  behind = false;
  constructor(readonly name: string, public base: string, public began: Chart | undefined, public chart: Chart) {
    this.pick = chart.root.id;
    let boxes = 0;
    const count = (b: Box): void => { boxes++; kids(b).forEach(count); };
    count(chart.root);
    if (boxes > 300) for (const b of kids(chart.root)) if (kids(b).length) this.folded.add(b.id);
  }
  get changed(): boolean { return this.chart !== this.began; }
}

export interface Saved { text?: string; twice?: string[] | null; base?: string; problems?: Problem[] }

export class Store {
  base = "";
  listing: Listing | undefined;
  trouble: Error | undefined;
  problems: Problem[] = [];
  texts: Record<string, string> = {}; // canonical texts of drafts
  readonly docs = new Map<string, Doc>();
  private charts: Record<string, Chart | undefined> = {};
  private versions = "";
  private timer = 0;
  private asked = 0;
  private readonly listeners = new Set<() => void>();

  subscribe(fn: () => void): () => void {
    this.listeners.add(fn);
    return () => this.listeners.delete(fn);
  }
  tell(): void { for (const fn of this.listeners) fn(); }

  private key(name: string): string { return `troupe.chart ${new URL(this.base || ".", document.baseURI).pathname} ${name}`; }

  async load(base: string): Promise<void> {
    this.base = base;
    try {
      const listing = await get<Listing>(base + "charts");
      this.listing = listing;
      this.trouble = undefined;
      this.charts = {};
      for (const [name, f] of Object.entries(listing.charts)) {
        if (!f.error) this.charts[name] = parse<Chart>(f.text);
        const doc = this.docs.get(name);
        if (!doc || doc.base === f.text || f.error) continue;
        if (doc.changed) doc.behind = true;
        else this.docs.delete(name);
      }
      for (let i = 0; i < localStorage.length; i++) { // drafts of before
        const name = localStorage.key(i)!.startsWith(this.key("")) ? localStorage.key(i)!.slice(this.key("").length) : "";
        if (name && !this.docs.has(name)) this.restore(name);
      }
    } catch (why) {
      this.trouble = why as Error;
    }
    this.check();
    this.tell();
  }

  private restore(name: string): void {
    try {
      const { base, chart } = parse<{ base: string; chart: Chart }>(localStorage.getItem(this.key(name))!), now = this.charts[name];
      const text = this.listing!.charts[name]?.text ?? "";
      const doc = new Doc(name, base, base === text ? now : base ? parse<Chart>(base) : undefined, chart);
      doc.behind = base !== text;
      if (doc.began) doc.past = [{ chart: doc.began, pick: doc.began.root.id }];
      this.docs.set(name, doc);
    } catch {
      localStorage.removeItem(this.key(name)); // not ours, or cut off
    }
  }

  /** Looks for versions that others have saved. */
  async look(): Promise<void> {
    const now = JSON.stringify(await get(this.base + "versions"));
    if (this.versions && this.versions !== now) await this.load(this.base);
    this.versions = now;
  }

  names(): string[] { return [...new Set([...Object.keys(this.listing?.charts ?? {}), ...this.docs.keys()])].sort(); }
  /** All charts, with drafts in the place of files. */
  all(): Record<string, Chart | undefined> {
    return { ...this.charts, ...Object.fromEntries([...this.docs].map(([name, d]) => [name, d.chart])) };
  }

  doc(name: string): Doc | undefined {
    let doc = this.docs.get(name);
    const chart = this.charts[name];
    if (!doc && chart) {
      doc = new Doc(name, this.listing!.charts[name]!.text, chart, chart);
      this.docs.set(name, doc);
    }
    return doc;
  }

  create(name: string, self: string, root: Box): Doc {
    const doc = new Doc(name, "", undefined, { chart: name, self, root });
    this.docs.set(name, doc);
    this.keep(doc);
    return doc;
  }

  set(doc: Doc, next: Chart, pick = doc.pick): void {
    if (next === doc.chart) return;
    doc.past = [...doc.past.slice(-MOST), { chart: doc.chart, pick: doc.pick }];
    doc.future = [];
    this.turn(doc, next, pick);
  }
  undo(doc: Doc): void {
    const last = doc.past.at(-1);
    if (!last) return;
    doc.future = [{ chart: doc.chart, pick: doc.pick }, ...doc.future];
    doc.past = doc.past.slice(0, -1);
    this.turn(doc, last.chart, last.pick);
  }
  redo(doc: Doc): void {
    const [next, ...rest] = doc.future;
    if (!next) return;
    doc.past = [...doc.past, { chart: doc.chart, pick: doc.pick }];
    doc.future = rest;
    this.turn(doc, next.chart, next.pick);
  }
  private turn(doc: Doc, chart: Chart, pick: string): void {
    doc.chart = chart;
    doc.pick = find(chart.root, pick) ? pick : chart.root.id;
    this.keep(doc);
  }

  private keep(doc: Doc): void {
    try {
      if (doc.changed) localStorage.setItem(this.key(doc.name), JSON.stringify({ base: doc.base, chart: doc.chart }));
      else localStorage.removeItem(this.key(doc.name));
    } catch { /* the browser's memory is full: the draft lives as long as the page */ }
    this.check();
    this.tell();
  }

  /** Gives a draft up. */
  drop(doc: Doc): void {
    localStorage.removeItem(this.key(doc.name));
    this.docs.delete(doc.name);
    this.check();
    this.tell();
  }

  drafts(): Record<string, Chart> {
    return Object.fromEntries([...this.docs].filter(([, d]) => d.changed).map(([name, d]) => [name, d.chart]));
  }

  /** Asks what is wrong, a moment after the last change. */
  check(): void {
    clearTimeout(this.timer);
    const asked = ++this.asked;
    this.timer = window.setTimeout(() => {
      post<{ problems: Problem[]; texts: Record<string, string> }>(this.base + "check", { drafts: this.drafts() }).then((found) => {
        if (asked !== this.asked) return;
        this.problems = found.problems;
        this.texts = found.texts;
        this.tell();
      }, (why: Error) => { this.trouble = why; this.tell(); });
    }, 150);
  }

  async save(doc: Doc, why: string): Promise<Saved> {
    const chart = doc.chart, saved = await post<Saved>(this.base + "save", { chart: doc.name, text: chart, base: doc.base, why });
    if (!saved.text) return saved;
    const next = parse<Chart>(saved.text);
    if (saved.twice) { // to be looked at, and saved again
      this.set(doc, next);
      doc.base = saved.base!;
      doc.began = undefined;
    } else {
      if (JSON.stringify(next) !== JSON.stringify(chart)) this.set(doc, next); // merged
      doc.base = saved.text;
      doc.began = doc.chart;
    }
    doc.behind = false;
    this.keep(doc);
    await this.load(this.base);
    return saved;
  }
}

// SPDX-License-Identifier: MIT

// Where everything near is drawn: what the server shows, smoothed between its ticks.

import type { Seen } from "@troupe/client";
import type { CreatureState } from "./game";

export const SIZE = 1280, CELL = 160, SIDE = SIZE / CELL, SCALE = 32;
export const enum Kind { Player = 1, Monster = 2, Loot = 3 }

/** How far behind the server entities are drawn, so that there is always a next position. */
export const DELAY = 100;
/** The time constant by which what is drawn follows: frames come at times of their own, and steps would jerk. */
const EASE = 50;
/** How long an entity goes on in its direction when the next position is late. */
const MAX_AHEAD = 90;

interface Sample { t: number; x: number; y: number }

/** Entity is a creature on the screen. */
export interface Entity {
  readonly handle: number;
  readonly is: CreatureState;
  samples: Sample[];
  born: number;
  /** Drawn position and direction, set by View.place. */
  x: number; y: number; dx: number; walking: number;
  struck: number;
}

export interface Hit { from: number; to: number; amount: number; t: number; x: number; y: number }

export class View {
  readonly entities = new Map<number, Entity>();
  hits: Hit[] = [];
  private placed = 0;

  enter(e: Seen<CreatureState>, now: number): void {
    const [x, y] = e.state.pos;
    this.entities.set(e.handle, { handle: e.handle, is: e.state, samples: [{ t: now, x, y }], born: now, x, y, dx: 1, walking: 0, struck: 0 });
  }

  move(seen: Seen<CreatureState>, now: number): void {
    const e = this.entities.get(seen.handle), [x, y] = seen.state.pos;
    if (e) this.sample(e, x, y, now);
  }

  leave(e: Seen<CreatureState>): void { this.entities.delete(e.handle); }

  /** hit shows that one has struck another. */
  hit(from: number, to: number, amount: number, now: number): void {
    const victim = this.entities.get(to), striker = this.entities.get(from);
    if (!victim) return;
    victim.struck = now;
    this.hits.push({ from, to, amount, t: now, x: victim.x, y: victim.y });
    if (striker && striker.x !== victim.x) striker.dx = Math.sign(victim.x - striker.x);
  }

  private sample(e: Entity, x: number, y: number, t: number): void {
    const last = e.samples[e.samples.length - 1];
    if (last && last.x === x && last.y === y) {
      if (t - last.t < 250) return;
    } else if (last && t - last.t > 250) {
      // It stood still: the way began one step ago, not when it was last seen.
      e.samples.push({ t: t - 100, x: last.x, y: last.y });
    }
    if (last && Math.hypot(last.x - x, last.y - y) > 120) e.samples = [];
    e.samples.push({ t, x, y });
    if (e.samples.length > 8) e.samples.shift();
  }

  /** place computes where everything is drawn at a time. */
  place(now: number): void {
    const t = now - DELAY, follow = 1 - Math.exp(-Math.max(now - this.placed, 0) / EASE);
    this.placed = now;
    for (const e of this.entities.values()) {
      const s = e.samples;
      let i = s.length - 1;
      while (i > 0 && s[i]!.t > t) i--;
      const a = s[i]!, b = s[i + 1];
      let x = a.x, y = a.y;
      if (b && b.t > a.t) {
        const f = Math.min(Math.max((t - a.t) / (b.t - a.t), 0), 1);
        x += (b.x - a.x) * f;
        y += (b.y - a.y) * f;
      } else if (i > 0 && t - a.t < MAX_AHEAD) {
        const p = s[i - 1]!, span = a.t - p.t;
        if (span > 0 && span < 300) {
          x += ((a.x - p.x) / span) * (t - a.t);
          y += ((a.y - p.y) / span) * (t - a.t);
        }
      }
      if (Math.hypot(x - e.x, y - e.y) < 60) {
        x = e.x + (x - e.x) * follow;
        y = e.y + (y - e.y) * follow;
      }
      const moved = Math.hypot(x - e.x, y - e.y);
      if (Math.abs(x - e.x) > 0.05) e.dx = Math.sign(x - e.x);
      e.walking = moved > 0.02 ? Math.min(e.walking + 0.2, 1) : Math.max(e.walking - 0.12, 0);
      e.x = x;
      e.y = y;
    }
    this.hits = this.hits.filter((h) => now - h.t < 900);
  }
}

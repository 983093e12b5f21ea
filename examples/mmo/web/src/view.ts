// SPDX-License-Identifier: MIT

// The drawn positions of nearby creatures: the server's positions, interpolated between its ticks.

import { Smooth, type Space } from "@troupe/client";
import type { CreatureState } from "./game";

export const SIZE = 1280, CELL = 160, SIDE = SIZE / CELL, SCALE = 32;
export const enum Kind { Player = 1, Monster = 2, Loot = 3 }

/** Entity is a creature on the screen. */
export interface Entity {
  readonly handle: number;
  readonly is: CreatureState;
  born: number;
  /** Drawn position and direction, set by View.place. */
  x: number; y: number; dx: number; walking: number;
  struck: number;
}

export interface Hit { from: number; to: number; amount: number; t: number; x: number; y: number }

export class View {
  readonly entities = new Map<number, Entity>();
  hits: Hit[] = [];
  private readonly smooth: Smooth<CreatureState>;

  constructor(near: Space<CreatureState>) {
    // Players send ten moves a second, not aligned with the zone's ticks. Easing hides the resulting jitter.
    this.smooth = new Smooth(near, (s) => s.pos, { jump: 120, ease: 50 });
    near.onEnter(({ handle, state }) => {
      const [x, y] = state.pos;
      this.entities.set(handle, { handle, is: state, born: performance.now(), x, y, dx: 1, walking: 0, struck: 0 });
    });
    near.onLeave((e) => this.entities.delete(e.handle));
  }

  /** hit starts the animation of an attack. attacker is a serial, and to is a handle. */
  hit(attacker: number, to: number, amount: number, now: number): void {
    const victim = this.entities.get(to), striker = [...this.entities.values()].find((e) => e.is.serial === attacker), from = striker?.handle ?? 0;
    if (!victim) return;
    victim.struck = now;
    this.hits.push({ from, to, amount, t: now, x: victim.x, y: victim.y });
    if (striker && striker.x !== victim.x) striker.dx = Math.sign(victim.x - striker.x);
  }

  /** place updates the drawn positions for the time now, in milliseconds. */
  place(now: number): void {
    this.smooth.draw(now, (seen, x, y) => {
      const e = this.entities.get(seen.handle)!, moved = Math.hypot(x - e.x, y - e.y);
      if (Math.abs(x - e.x) > 0.05) e.dx = Math.sign(x - e.x);
      e.walking = moved > 0.02 ? Math.min(e.walking + 0.2, 1) : Math.max(e.walking - 0.12, 0);
      e.x = x;
      e.y = y;
    });
    this.hits = this.hits.filter((h) => now - h.t < 900);
  }
}

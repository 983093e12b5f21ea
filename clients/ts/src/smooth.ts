// SPDX-License-Identifier: MIT

import type { Seen, Space } from "./spaces.js";

export interface SmoothOptions {
  /** Milliseconds to draw behind the server. Defaults to two ticks plus the recent jitter, from 50 to 300. */
  delay?: number;
  /** Milliseconds for which an entity continues in its direction while frames are late. Defaults to 100. */
  ahead?: number;
  /** A step longer than this distance is a teleport and is not interpolated. Defaults to no limit. */
  jump?: number;
  /** Time constant in milliseconds with which the drawn position follows corrections. Defaults to 30; 0 turns it off. */
  ease?: number;
  /** The clock of draw's argument, in milliseconds. Defaults to performance.now. */
  now?: () => number;
}

/** An entity without a change for this many milliseconds was standing. */
const STANDING = 250;
/** After this many milliseconds without a frame, the space is assumed to be quiet rather than late. */
const QUIET = 600;
/** Seconds of arrivals from which transit time and jitter are estimated. */
const WINDOW = 10;
/** The most positions kept for one entity. */
const SAMPLES = 64;

/** Timeline maps the client's clock to the time of a space's frames. */
class Timeline {
  newest = -Infinity;
  tick = 50;
  private seconds: { second: number; least: number; most: number }[] = []; // of arrival minus frame time
  private least = 0;
  private jitter = 0;
  private lag: number | undefined;

  arrived(time: number, now: number): void {
    const step = time - this.newest, transit = now - time, second = Math.floor(now / 1000);
    if (step > 0 && step <= STANDING) this.tick += (step - this.tick) / 8;
    this.newest = time;
    const last = this.seconds[this.seconds.length - 1];
    if (last?.second === second) {
      if (transit >= last.least && transit <= last.most) return;
      last.least = Math.min(last.least, transit);
      last.most = Math.max(last.most, transit);
    } else {
      this.seconds = [...this.seconds.filter((s) => second - s.second < WINDOW), { second, least: transit, most: transit }];
    }
    this.least = Math.min(...this.seconds.map((s) => s.least));
    // The median ignores single stalls.
    this.jitter = this.seconds.map((s) => s.most).sort((a, b) => a - b)[(this.seconds.length - 1) >> 1]! - this.least;
  }

  get delay(): number { return Math.min(Math.max(2 * this.tick + this.jitter, 50), 300); }

  /** at returns the frame time to draw. It runs at most 10 % faster or slower than the clock. */
  at(now: number, elapsed: number, delay: number): number {
    const want = this.least + delay, error = want - (this.lag ?? want);
    this.lag = this.lag === undefined || Math.abs(error) > 1000 ? want : this.lag + Math.min(Math.max(error, -elapsed / 10), elapsed / 10);
    return now - this.lag;
  }
}

interface Sample { t: number; x: number; y: number; z: number; jumps: number; stood?: boolean }

/** Track holds an entity's recent positions, oldest first, and where it was drawn. */
interface Track { samples: Sample[]; x: number; y: number; z: number; jumps: number }

/**
 * Smooth interpolates the positions of a space's entities between the server's ticks. It draws
 * slightly in the past, by the server's time in each frame, so uneven arrival does not show.
 */
export class Smooth<T extends object> {
  private readonly tracks = new Map<Seen<T>, Track>();
  private readonly stops: (() => void)[];
  private timeline = new Timeline();
  private source = -1;
  private drawn: number | undefined;

  /** position returns the two or three coordinates of an entity. */
  constructor(space: Space<T>, private readonly position: (state: T) => ArrayLike<number>, private readonly options: SmoothOptions = {}) {
    this.stops = [
      space.onFrame((time, source) => {
        const now = options.now?.() ?? performance.now();
        if (source !== this.source) [this.source, this.timeline] = [source, new Timeline()];
        this.timeline.arrived(time ?? now, now);
      }),
      space.onEnter((e) => {
        const first = this.sample(e, 0);
        this.tracks.set(e, { samples: [first], x: first.x, y: first.y, z: first.z, jumps: 0 });
      }),
      space.onChange((e) => this.move(e)),
      space.onLeave((e) => this.tracks.delete(e)),
    ];
  }

  /** delay is how many milliseconds Smooth aims to draw behind the fastest frames. */
  get delay(): number { return this.options.delay ?? this.timeline.delay; }

  /** draw calls place for each visible entity. Call it once per picture. */
  draw(now: number, place: (e: Seen<T>, x: number, y: number, z: number) => void): void {
    const elapsed = Math.max(now - (this.drawn ?? now), 0), { ease = 30, ahead = 100 } = this.options;
    this.drawn = now;
    const { newest } = this.timeline, t = this.timeline.at(now, elapsed, this.delay);
    const follow = ease > 0 ? 1 - Math.exp(-elapsed / ease) : 1;
    for (const [e, track] of this.tracks) {
      const s = track.samples;
      while (s.length > 2 && s[1]!.t <= t) s.shift();
      const a = s[0]!, b = s[1] ?? a, span = b.t - a.t;
      let f = t < b.t ? 0 : 1; // of the way from a to b
      if (a.jumps === b.jumps && span > 0 && span <= STANDING) {
        // A single step is not extrapolated: its speed is unknown.
        if (t < b.t) f = Math.max(t - a.t, 0) / span;
        else if (!a.stood && t > newest && t - newest < QUIET && newest - b.t < span) f += Math.min(t - newest, ahead) / span;
      }
      const from = f < 1 ? a : b;
      if (from.jumps !== track.jumps) [track.x, track.y, track.z, track.jumps] = [from.x, from.y, from.z, from.jumps];
      const start = a.jumps === b.jumps ? a : from, end = a.jumps === b.jumps ? b : from;
      track.x += (start.x + (end.x - start.x) * f - track.x) * follow;
      track.y += (start.y + (end.y - start.y) * f - track.y) * follow;
      track.z += (start.z + (end.z - start.z) * f - track.z) * follow;
      place(e, track.x, track.y, track.z);
    }
  }

  /** close stops following the space. */
  close(): void {
    for (const stop of this.stops) stop();
    this.tracks.clear();
  }

  private sample(e: Seen<T>, jumps: number): Sample {
    const p = this.position(e.state);
    return { t: this.timeline.newest, x: p[0] ?? 0, y: p[1] ?? 0, z: p[2] ?? 0, jumps };
  }

  private move(e: Seen<T>): void {
    const s = this.tracks.get(e)?.samples;
    if (!s) return;
    const last = s[s.length - 1]!, next = this.sample(e, last.jumps);
    const step = Math.hypot(next.x - last.x, next.y - last.y, next.z - last.z);
    if (step === 0) return;
    if (!(step <= (this.options.jump ?? Number.MAX_VALUE))) next.jumps++;
    if (next.t - last.t > STANDING) s.push({ ...last, t: next.t - this.timeline.tick, stood: true }); // it started one tick ago
    else if (next.t <= last.t) s.pop();
    s.push(next);
    while (s.length > SAMPLES) s.shift();
  }
}

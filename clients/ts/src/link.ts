// SPDX-License-Identifier: MIT

import type { Welcome } from "./frame.js";

/** Link describes the quality of a client's connection. */
export interface Link {
  /** The round trip of the last ping in milliseconds, or 0 before the first one. */
  roundTrip: number;
  /** The share of lost datagrams, and the state of the UDP lane. This client has no lane: 0 and "none". */
  loss: number;
  lane: "none" | "idle" | "on" | "resting";
}

/** ServerClock estimates the gate's time from the fastest of the last 8 pongs. */
export class ServerClock {
  private readings: { roundTrip: number; offset: number }[] = [];

  /** read takes the gate's time from a pong that has arrived at now. */
  read(millis: number, roundTrip: number, now: number): void {
    const offset = millis + roundTrip / 2 - now;
    // Readings that contradict this one are from before the device's clock was set, or from another gate.
    const kept = this.readings.filter((r) => Math.abs(r.offset - offset) <= (r.roundTrip + roundTrip) / 2 + 2);
    this.readings = [...kept.slice(-7), { roundTrip, offset }];
  }

  at(now: number): number | undefined {
    if (this.readings.length === 0) return undefined;
    return now + this.readings.reduce((a, b) => b.roundTrip <= a.roundTrip ? b : a).offset;
  }
}

/** The age of a connection, in milliseconds, at which earlier silent ones no longer count. */
const CALM = 60_000;

/** The milliseconds without a probe that have the same effect. */
const FLUENT = 5000;

/** The least milliseconds between the pushes of a stream. Closer pushes count as one. */
const MIN_TICK = 10;

/** What Silence needs of its client. Times are milliseconds. */
export interface Watched {
  now(): number;
  /** unanswered reports whether requests wait for the gate. */
  unanswered(): boolean;
  ping(): void;
  dead(): void;
}

/**
 * Silence detects a dead connection. While the client expects data, silence for half of the
 * timeout causes a ping. If the silence continues, or a heartbeat gets no answer, the connection is
 * dead. The wait for the pong doubles with each dead connection, so that the clients of a busy gate
 * back off. See "Dead connections" in gate/PROTOCOL.md.
 */
export class Silence {
  private timer: ReturnType<typeof setTimeout> | undefined;
  private beat: ReturnType<typeof setTimeout> | undefined; // runs while a heartbeat is unanswered
  private since = 0; // of the silence
  private probed: number | undefined;
  private graced = false; // a late timer has extended the wait for this probe's pong
  private streaming = false; // pushes of a stream have arrived since the last probe
  private ticked = 0; // when the last reliable push arrived
  private slack = 0; // delays the probe, so that a slow stream needs no ping between its pushes
  private welcomed = 0;
  private fluent = 0; // since when the connection has needed no probe
  private handshake = 0; // from the hello to the welcome; the round trip until the first pong
  private heartbeat = 0;
  private deaths = 0;
  private roundTrips: number[] = [];

  constructor(private readonly timeout: number, private readonly client: Watched) {}

  private get enabled(): boolean { return this.timeout > 0 && this.timeout < Infinity; }

  /** No wait is longer. */
  private get longest(): number { return 3 * this.heartbeat; }

  /** start begins a connection whose hello was sent at greeted. */
  start(welcome: Welcome, heartbeat: number, greeted: number): void {
    this.welcomed = this.fluent = this.client.now();
    this.heartbeat = heartbeat;
    this.handshake = this.welcomed - greeted;
    this.ticked = welcome.resumed ? this.welcomed - MIN_TICK : -Infinity; // the first push may continue a stream
    this.slack = 0;
  }

  stop(): void {
    clearTimeout(this.timer);
    clearTimeout(this.beat);
    this.timer = this.beat = this.probed = undefined;
    this.streaming = false;
  }

  /** measured takes a round trip. The fastest of the last 8 counts, because a pause or a large push delays single pongs. */
  measured(roundTrip: number): void {
    this.roundTrips = [...this.roundTrips.slice(-7), roundTrip];
    this.handshake = 0;
  }

  heard(now: number): void {
    this.since = now;
    this.probed = undefined;
    if (this.beat === undefined) return;
    clearTimeout(this.beat);
    this.beat = undefined;
  }

  /** pushed notes a reliable push. One that follows another within the timeout is part of a stream. */
  pushed(now: number): void {
    const interval = now - this.ticked;
    if (!this.enabled || interval < MIN_TICK) return;
    this.ticked = now;
    if (interval > this.timeout) return;
    this.slack = interval / 4;
    this.expect(true);
  }

  /**
   * awaitAnswer notes a heartbeat; heard is when data last arrived. The wait covers the slowest recent round
   * trip, because an idle radio takes time to wake up. It also covers a heartbeat since heard, because a
   * download on a slow link arrives in large messages.
   */
  awaitAnswer(heard: number): void {
    if (!this.enabled || this.beat !== undefined || this.probed !== undefined) return;
    const now = this.client.now();
    this.calm(now);
    const wait = Math.max(this.timeout / 2 + this.pongWait(), 2 * Math.max(0, ...this.roundTrips), heard + this.heartbeat - now);
    this.beat = setTimeout(() => {
      if (this.isLate(now + wait)) this.beat = setTimeout(() => this.die(), this.timeout / 8);
      else this.die();
    }, Math.min(wait, this.longest));
  }

  /** expect notes that the gate should send something: after a request, or after a push of a stream. */
  expect(streaming = false): void {
    this.streaming ||= streaming;
    if (this.timer !== undefined || !this.enabled) return;
    this.since = this.client.now();
    this.checkIn(this.timeout / 2);
  }

  private checkIn(ms: number) {
    const due = this.client.now() + ms;
    this.timer = setTimeout(() => this.check(due), Math.min(ms, this.longest));
  }

  private check(due: number) {
    const now = this.client.now(), half = this.timeout / 2;
    this.timer = undefined;
    if (this.probed !== undefined) {
      const left = this.probed + this.pongWait() - now;
      if (left > 0) return this.checkIn(Math.min(left, half));
      if (this.isLate(due) && !this.graced) {
        this.graced = true;
        return this.checkIn(half / 4);
      }
      return this.die();
    }
    this.calm(now);
    if (!this.streaming && !this.client.unanswered()) return;
    const left = this.since + half + (this.client.unanswered() ? 0 : this.slack) - now;
    if (left > 0) return this.checkIn(left);
    this.streaming = false;
    this.probed = this.fluent = now;
    this.graced = false;
    this.checkIn(half);
    this.client.ping();
  }

  /** pongWait returns how long the answer to a probe may take. */
  private pongWait(): number {
    const fastest = this.roundTrips.length > 0 ? Math.min(...this.roundTrips) : 0;
    return Math.min(Math.max(this.timeout / 2, 4 * fastest, 4 * this.handshake) * 2 ** this.deaths, this.longest);
  }

  /**
   * isLate reports whether the page was blocked, so that the pong may still be in the queue of events. On a
   * hidden page every timer is late, so a wait is extended only once.
   */
  private isLate(due: number): boolean { return this.client.now() - due > this.timeout / 8; }

  /** calm forgets the earlier silent connections if this one has lasted. */
  private calm(now: number) { if (now - this.welcomed > CALM || now - this.fluent > FLUENT) this.deaths = 0; }

  private die() {
    this.deaths++;
    this.client.dead();
  }
}

// SPDX-License-Identifier: MIT

import { mistake } from "./callbacks.js";
import { fieldsOf, keep, zero, type Changes, type Field, type Member } from "./changes.js";
import { CHANGES, checkedSlot, EVERYTHING, GONE, NOBODY, readViewer, type Shown } from "./views.js";

/** Seen is one value of a space. It stays the same object for as long as the value is visible. */
export interface Seen<T> {
  /** handle is the value's number on the server. */
  readonly handle: number;
  /** state is changed in place. */
  readonly state: T;
}

const NEAR = 1 << 16;

/** The sequence numbers of sources from this number on are milliseconds. */
const TIMED = 1 << 21;

const ONE = 1, ENTERED = 2, LEFT = 3; // record types; 0 is a change of several fields

/** Entry is a Seen with what the space has to remember of it. */
class Entry<T> implements Seen<T> {
  cell = 0;
  mark = 0;
  bits = 0;
  fresh = true;
  touched = false;
  before: T | undefined; // when it was shown in full again

  constructor(readonly handle: number, public state: T) {}
}

/** Listeners are functions, of which the same one may be given twice. */
class Listeners<A extends unknown[]> {
  list: readonly { readonly fn: (...args: A) => void }[] = [];

  add(fn: (...args: A) => void): () => void {
    const own = { fn };
    this.list = [...this.list, own];
    return () => { this.list = this.list.filter((other) => other !== own); };
  }

  call(...args: A): void {
    for (const { fn } of this.list) {
      try { fn(...args); } catch (err) { mistake(err); }
    }
  }
}

/**
 * Space is this client's mirror of an area of interest: many values of one type, such as nearby
 * creatures. `troupe gen -ts` generates a class for each type. Keep it for the lifetime of the
 * page. Listeners run after a whole push is applied, in this order: onFrame, onEnter, onChange,
 * onEvent, onLeave.
 */
export class Space<T extends object> implements Shown {
  slot = 0;
  private readonly entries = new Map<number, Entry<T>>();
  private readonly near: (Entry<T> | undefined)[] = []; // the same by handle, but for large ones
  private readonly framing = new Listeners<[number | undefined, number]>();
  private readonly entering = new Listeners<[Seen<T>]>();
  private readonly changing = new Listeners<[Seen<T>, number]>();
  private readonly leaving = new Listeners<[Seen<T>]>();
  private readonly happening = new Listeners<[Seen<T>, number, Uint8Array]>();
  private readonly fields: readonly Field[];
  private readonly place: Field | undefined; // which changes with each step
  private session = 0;
  private source = -1;
  private seq = 0;
  private viewer = NOBODY;
  private side = 1;
  private reach = 0;
  private centre = 0;
  private me = 0;
  private marks = 0;
  private readonly spare: T; // where changes go of what is not known
  private touched: Entry<T>[] = [];
  private entered = false; // one of touched was shown in full
  private dropped = false; // one is out of sight
  private events: [Entry<T>, number, Uint8Array][] = [];

  constructor(readonly number: number, private readonly shape: { readonly struct: readonly Member[] }) {
    this.spare = zero(shape) as T;
    this.fields = fieldsOf(shape.struct);
    this.place = this.fields.find((field) => field.per > 0);
  }

  /** inSlot makes this the mirror for the server's Viewer.InSlot(slot), 0 to 255. Call it before Views gets the mirror. */
  inSlot(slot: number): this {
    this.slot = checkedSlot(slot);
    return this;
  }

  /** seen holds the visible values, by handle. */
  get seen(): ReadonlyMap<number, Seen<T>> { return this.entries; }

  picture(): unknown { return new Map(Array.from(this.entries, ([handle, e]) => [handle, { ...e.state }])); }

  /** own is the value from which this client watches. */
  get own(): Seen<T> | undefined { return this.entries.get(this.me); }

  /**
   * onEnter calls listener for each value that is visible now or becomes visible later. All
   * on methods return a function that removes the listener.
   */
  onEnter(listener: (e: Seen<T>) => void): () => void {
    for (const e of this.entries.values()) {
      try { listener(e); } catch (err) { mistake(err); }
    }
    return this.entering.add(listener);
  }

  /** onChange passes a bit mask of the changed fields. The generated constants name the bits. */
  onChange(listener: (e: Seen<T>, fields: number) => void): () => void { return this.changing.add(listener); }

  onLeave(listener: (e: Seen<T>) => void): () => void { return this.leaving.add(listener); }

  /**
   * onEvent passes events from the server's Space.Emit: the game's event number, and data that is
   * valid only during the call.
   */
  onEvent(listener: (e: Seen<T>, event: number, data: Uint8Array) => void): () => void { return this.happening.add(listener); }

  /**
   * onFrame passes the time of each frame: milliseconds since the server opened the space that
   * source identifies. The time is undefined if the server is too old to send it.
   */
  onFrame(listener: (time: number | undefined, source: number) => void): () => void { return this.framing.add(listener); }

  take(what: number, changes: Changes, session = 0): void {
    const source = changes.number(), seq = changes.number();
    if (what === EVERYTHING) {
      if (session !== this.session) [this.session, this.viewer] = [session, NOBODY];
      const viewer = readViewer(changes, this.viewer);
      if (!viewer) return;
      if (source !== this.source) this.empty(); // handles mean others now
      [this.viewer, this.source] = [viewer, source];
    } else if (source !== this.source || seq < this.seq) return;
    this.seq = seq;
    try {
      if (what === EVERYTHING) this.everything(changes);
      else if (what === CHANGES) this.frame(changes);
      else if (what === GONE) { this.clear(); this.source = -1; }
    } catch (err) {
      this.source = -1; // what comes next builds on this
      throw err;
    } finally {
      this.framing.call(source >= TIMED ? seq : undefined, source);
      this.tell();
    }
  }

  empty(): void {
    this.source = -1;
    this.clear();
    this.tell();
  }

  private everything(c: Changes): void {
    this.marks++;
    [this.side, this.reach, this.me] = [c.number(), c.number(), c.number()];
    this.frame(c);
    for (const e of this.entries.values()) if (e.mark !== this.marks) this.drop(e);
  }

  private frame(c: Changes): void {
    const before = this.centre;
    this.centre = c.number();
    const left: [handle: number, cell: number][] = [];
    while (!c.end) {
      const cell = c.number(), length = c.number();
      this.section(c, cell, c.at + length, left);
    }
    // Who has left one cell may have come into another.
    for (const [handle, cell] of left) {
      const e = this.entries.get(handle);
      if (e?.cell === cell) this.drop(e);
    }
    // What is out of sight goes last, because some may have come along.
    if (this.centre !== before) for (const e of this.entries.values()) if (!this.sees(e.cell)) this.drop(e);
  }

  private sees(cell: number): boolean {
    return Math.abs(cell % this.side - this.centre % this.side) <= this.reach &&
      Math.abs(Math.floor(cell / this.side) - Math.floor(this.centre / this.side)) <= this.reach;
  }

  private find(handle: number): Entry<T> | undefined {
    return handle < NEAR ? this.near[handle] : this.entries.get(handle);
  }

  private section(c: Changes, cell: number, end: number, left: [number, number][]): void {
    const { place } = this;
    let handle = 0, e: Entry<T> | undefined;
    while (c.at < end) {
      const v = c.number();
      if (v === 0) {
        const event = c.number() | 0, data = c.bytes(c.number());
        if (e) this.events.push([e, event, data]);
        continue;
      }
      const what = v & 3;
      handle += v >>> 2;
      e = this.find(handle);
      if (what === ONE && e && place) {
        const bit = c.step(place, e.state as Record<string, unknown>);
        if (bit >= 0) { this.changed(e, cell, bit); continue; }
      }
      if (what === LEFT) { left.push([handle, cell]); continue; }
      if (what === ENTERED) e = this.enter(handle, e);
      const bits = c.record(this.fields, (e?.state ?? this.spare) as Record<string, unknown>, what === ONE);
      if (e) this.changed(e, cell, bits); // else the push that showed it was lost
    }
    if (c.at !== end) throw new Error("troupe: changes have a record that is too long");
  }

  private changed(e: Entry<T>, cell: number, bits: number): void {
    e.cell = cell;
    e.mark = this.marks;
    if (bits !== 0 || e.before) { e.bits |= bits; this.touch(e); }
  }

  /** enter makes room for a value that is shown in full. */
  private enter(handle: number, known: Entry<T> | undefined): Entry<T> {
    const state = zero(this.shape) as T;
    this.entered = true;
    if (known) {
      known.before ??= known.state;
      known.state = state;
      return known;
    }
    const e = new Entry(handle, state);
    this.entries.set(handle, e);
    if (handle < NEAR) {
      while (this.near.length <= handle) this.near.push(undefined); // arrays with holes are slow
      this.near[handle] = e;
    }
    this.touch(e);
    return e;
  }

  private touch(e: Entry<T>): void {
    if (!e.touched) { e.touched = true; this.touched.push(e); }
  }

  private drop(e: Entry<T>): void {
    this.entries.delete(e.handle);
    if (e.handle < NEAR) this.near[e.handle] = undefined;
    this.dropped = true;
    this.touch(e);
  }

  private clear(): void { for (const e of this.entries.values()) this.drop(e); }

  /** settle returns which fields of e differ from what the listeners know. */
  private settle(e: Entry<T>): number {
    const before = e.before as Record<string, unknown> | undefined;
    if (!before) return e.bits;
    const now = e.state as Record<string, unknown>;
    let bits = 0;
    for (const { name, bit } of this.fields) {
      const kept = keep(before[name], now[name]);
      if (!Object.is(kept, before[name])) bits |= bit;
      before[name] = kept;
    }
    e.state = e.before!; // the same object as ever
    e.before = undefined;
    return bits;
  }

  private tell(): void {
    if (this.touched.length === 0 && this.events.length === 0) return;
    const { touched, events, entered, dropped } = this;
    this.entered = this.dropped = false;
    this.touched = [];
    this.events = [];
    for (const e of entered ? touched : []) {
      e.bits = this.settle(e);
      if (!e.fresh) continue;
      e.fresh = false;
      e.bits = 0;
      this.entering.call(e);
    }
    for (const e of touched) {
      const bits = e.bits;
      e.touched = false;
      if (bits === 0) continue;
      e.bits = 0;
      const { list } = this.changing; // call would make a list for each of thousands
      for (let i = 0; i < list.length; i++) {
        const { fn } = list[i]!;
        try { fn(e, bits); } catch (err) { mistake(err); }
      }
    }
    for (const [e, event, data] of events) this.happening.call(e, event, data);
    if (dropped) for (const e of touched) if (this.entries.get(e.handle) !== e) this.leaving.call(e);
  }
}

// SPDX-License-Identifier: MIT

// What the server's package live writes: protobuf, with groups for structs, maps and lists, in
// which only what changed is there. See docs/guides/players/state-sync.md.

import { decodeText } from "./text.js";

/**
 * Shape says how a value travels and what it is here. Numbers of 64 bits are bigint, a duration is
 * milliseconds, a time is a Date or undefined.
 */
export type Shape =
  | "bool" | "uint" | "int" | "uint64" | "int64" | "float" | "double" | "string" | "bytes" | "time" | "duration"
  | { readonly steps: number }                          // a float, as a whole number of steps; steps per 1
  | { readonly pack: number; readonly per: number }     // that many floats, as 16 bits of steps each; steps per 1
  | { readonly struct: readonly Member[] }
  | { readonly list: Shape; readonly length: number }   // length of an array; 0: it may grow
  | { readonly map: readonly [Shape, Shape] }
  | { readonly pointer: Shape };

/** Member is a field of a struct: its number, its name here, and its shape. */
export type Member = readonly [number, string, Shape];

type Struct = Readonly<Record<string, unknown>>;

const VARINT = 0, FIXED64 = 1, BYTES = 2, OPEN = 3, CLOSE = 4, FIXED32 = 5;

// The package has the syntax of ES2017, without BigInt literals.
const BIG_0 = BigInt(0), BIG_1 = BigInt(1), BIG_7 = BigInt(7);

/** zero returns the value that a field has before anything is shown. */
export function zero(shape: Shape): unknown {
  if (typeof shape === "object") {
    if ("struct" in shape) return Object.fromEntries(shape.struct.map(([, name, s]) => [name, zero(s)]));
    if ("list" in shape) return Array.from({ length: shape.length }, () => zero(shape.list));
    if ("map" in shape) return new Map();
    if ("pack" in shape) return Array.from({ length: shape.pack }, () => 0);
    return "pointer" in shape ? undefined : 0;
  }
  switch (shape) {
    case "bool": return false;
    case "uint64": case "int64": return BIG_0;
    case "string": return "";
    case "bytes": return new Uint8Array(0);
    case "time": return undefined;
  }
  return 0;
}

/** wireOf returns the wire type of a field that is there. */
function wireOf(shape: Shape): number {
  if (typeof shape === "object") return "steps" in shape ? VARINT : !("pack" in shape) ? OPEN : shape.pack === 2 ? FIXED32 : FIXED64;
  switch (shape) {
    case "float": return FIXED32;
    case "double": return FIXED64;
    case "string": case "bytes": return BYTES;
  }
  return VARINT;
}

function takes(shape: Shape, tag: number): boolean {
  return (tag & 7) === wireOf(shape) || (tag & 7) === VARINT && typeof shape === "object" && "pointer" in shape;
}

/** Changes reads a push. Values are never changed in place: what differs is replaced. */
export class Changes {
  /** at is how many bytes were read. */
  at = 0;
  private floats: DataView | undefined;

  constructor(private readonly b: Uint8Array) {}

  private get view(): DataView { return this.floats ??= new DataView(this.b.buffer, this.b.byteOffset, this.b.byteLength); }

  /** end reports whether all was read. */
  get end(): boolean { return this.at >= this.b.length; }

  /** bytes reads that many bytes, which are valid as long as the push. */
  bytes(n: number): Uint8Array {
    const from = this.take(n);
    return this.b.subarray(from, this.at);
  }

  /** number reads an unsigned number; above 2^53 it is not exact. */
  number(): number {
    const first = this.b[this.at];
    if (first !== undefined && first < 0x80) { this.at++; return first; }
    let v = 0, scale = 1;
    for (let i = 0; i < 10; i++) {
      const byte = this.b[this.at++];
      if (byte === undefined) break;
      v += (byte & 0x7f) * scale;
      if (byte < 0x80) return v;
      scale *= 128;
    }
    throw new Error("troupe: changes are cut off");
  }

  /** rest reads all that is left. */
  rest(): Uint8Array { return this.bytes(this.b.length - this.at); }

  /** big reads an unsigned number of 64 bits. */
  big(): bigint {
    const start = this.at;
    const v = this.number();
    if (v <= Number.MAX_SAFE_INTEGER) return BigInt(v);
    let exact = BIG_0;
    for (let at = this.at; at-- > start;) exact = exact << BIG_7 | BigInt(this.b[at]! & 0x7f);
    return BigInt.asUintN(64, exact);
  }

  private signed(): number {
    const v = this.number();
    return v % 2 === 0 ? v / 2 : -(v + 1) / 2;
  }

  private take(n: number): number {
    const from = this.at;
    if (n > this.b.length - from) throw new Error("troupe: changes are cut off");
    this.at += n;
    return from;
  }

  /** next returns the tag of the next field, or 0 behind the last one of a group that end closes. */
  private next(end: number): number {
    if (end === 0 && this.at === this.b.length) return 0;
    const tag = this.number();
    return tag === end ? 0 : tag;
  }

  private skip(tag: number): void {
    switch (tag & 7) {
      case VARINT: this.number(); return;
      case FIXED64: this.take(8); return;
      case FIXED32: this.take(4); return;
      case BYTES: this.take(this.number()); return;
      case OPEN: for (let inner; (inner = this.next(tag + CLOSE - OPEN)) !== 0;) this.skip(inner); return;
    }
    throw new Error(`troupe: changes have tag ${tag}`);
  }

  /** struct returns old with the changes up to the end of its group; end 0: of the push. */
  struct(members: readonly Member[], old: Struct, end: number): Struct {
    let now: Record<string, unknown> | undefined;
    for (let tag; (tag = this.next(end)) !== 0;) {
      const number = Math.floor(tag / 8), member = members.find((m) => m[0] === number);
      if (!member || !takes(member[2], tag)) { this.skip(tag); continue; }
      const was = (now ?? old)[member[1]], is = this.value(member[2], was, tag);
      if (!Object.is(was, is)) (now ??= { ...old })[member[1]] = is;
    }
    return now ?? old;
  }

  /**
   * record changes a struct in place, by fields up to a zero byte or by one field. It returns which
   * of them differ now, as their bits.
   */
  record(fields: readonly Field[], state: Record<string, unknown>, one: boolean): number {
    let bits = 0;
    do {
      const tag = this.number();
      if (tag === 0) break;
      let i = 0;
      while (i < fields.length && fields[i]!.tag !== tag && fields[i]!.none !== tag) i++;
      const field = fields[i];
      if (field === undefined) { this.skip(tag); continue; }
      const was = state[field.name];
      const is = field.per > 0 ? this.place(field.per, was as readonly number[]) : this.value(field.shape, was, tag);
      if (is !== was && !Object.is(is, was)) {
        state[field.name] = is;
        bits |= field.bit;
      }
    } while (!one);
    return bits;
  }

  /**
   * step reads the only field of a record if it is this one, which has two packed floats: nearly all records are steps.
   * It returns the field's bit, 0 if nothing differs, and -1 if it is another field.
   */
  step(field: Field, state: Record<string, unknown>): number {
    const { b, at } = this;
    if (b[at] !== field.tag || at + 5 > b.length) return -1;
    const { name, per } = field, old = state[name] as readonly number[];
    const x = (b[at + 1]! | b[at + 2]! << 8) / per, y = (b[at + 3]! | b[at + 4]! << 8) / per;
    this.at = at + 5;
    if (x === old[0] && y === old[1]) return 0;
    state[name] = [x, y];
    return field.bit;
  }

  /** place reads two packed floats. */
  private place(per: number, old: readonly number[]): readonly number[] {
    const at = this.take(4), b = this.b;
    const x = (b[at]! | b[at + 1]! << 8) / per, y = (b[at + 2]! | b[at + 3]! << 8) / per;
    return x === old[0] && y === old[1] ? old : [x, y];
  }

  private pack(shape: { pack: number; per: number }, old: readonly number[]): readonly number[] {
    if (shape.pack === 2) return this.place(shape.per, old);
    const from = this.take(8), at = (i: number) => this.view.getUint16(from + 2 * i, true) / shape.per;
    const now = Array.from({ length: shape.pack }, (_, i) => at(i));
    return now.every((v, i) => v === old[i]) ? old : now;
  }

  private value(shape: Shape, old: unknown, tag: number): unknown {
    if (typeof shape !== "object") return this.plain(shape);
    if ("pack" in shape) return this.pack(shape, old as readonly number[]);
    if ("steps" in shape) return this.signed() / shape.steps;
    const end = tag + CLOSE - OPEN;
    if ("struct" in shape) return this.struct(shape.struct, old as Struct, end);
    if ("list" in shape) return this.list(shape, old as readonly unknown[], end);
    if ("map" in shape) return this.map(shape.map, old as ReadonlyMap<unknown, unknown>, end);
    if ((tag & 7) === VARINT) { this.number(); return undefined; }
    let now = old ?? zero(shape.pointer);
    if (typeof shape.pointer === "object" && "struct" in shape.pointer) return this.struct(shape.pointer.struct, now as Struct, end);
    for (let inner; (inner = this.next(end)) !== 0;) {
      if (inner >> 3 === 3 && takes(shape.pointer, inner)) now = this.value(shape.pointer, now, inner);
      else this.skip(inner);
    }
    return now;
  }

  private plain(shape: Shape & string): unknown {
    switch (shape) {
      case "bool": return this.number() !== 0;
      case "uint": return this.number();
      case "int": return this.signed();
      case "uint64": return this.big();
      case "int64": return unzigzag(this.big());
      case "float": return this.view.getFloat32(this.take(4), true);
      case "double": return this.view.getFloat64(this.take(8), true);
      case "duration": return Number(unzigzag(this.big())) / 1e6;
      case "time": {
        const v = this.big();
        return v === BIG_0 ? undefined : new Date(Number(unzigzag(v - BIG_1)));
      }
    }
    const from = this.take(this.number()), bytes = this.b.slice(from, this.at);
    return shape === "string" ? decodeText(bytes) : bytes;
  }

  private list({ list: elem, length }: { list: Shape; length: number }, old: readonly unknown[], end: number): readonly unknown[] {
    let now = old.slice(), at = 0;
    for (let tag; (tag = this.next(end)) !== 0;) {
      if (tag === 1 << 3) now.length = Math.min(now.length, this.number());
      else if (tag === 2 << 3) at = Math.min(now.length, this.number());
      else if (length > 0 && at >= length) this.skip(tag); // the server's array is longer
      else if (tag === 5 << 3 && length === 0) now.splice(at, this.number());
      else if (tag === 6 << 3 && length === 0) {
        const count = this.number();
        if (count > this.b.length - this.at) throw new Error("troupe: changes are cut off");
        now = now.slice(0, at).concat(Array.from({ length: count }, () => zero(elem)), now.slice(at));
      } else if (tag >> 3 === 3 && takes(elem, tag)) {
        now[at] = this.value(elem, at < now.length ? now[at] : zero(elem), tag);
        at++;
      } else this.skip(tag);
    }
    return now;
  }

  private map([key, elem]: readonly [Shape, Shape], old: ReadonlyMap<unknown, unknown>, end: number): ReadonlyMap<unknown, unknown> {
    const now = new Map(old), wire = wireOf(key);
    let k = zero(key);
    for (let tag; (tag = this.next(end)) !== 0;) {
      if (tag === (1 << 3 | wire)) k = this.plain(key as Shape & string);
      else if (tag === (4 << 3 | wire)) now.delete(this.plain(key as Shape & string));
      else if (tag >> 3 === 3 && takes(elem, tag)) now.set(k, this.value(elem, now.has(k) ? now.get(k) : zero(elem), tag));
      else this.skip(tag);
    }
    return now;
  }
}

function unzigzag(v: bigint): bigint { return BigInt.asIntN(64, v >> BIG_1 ^ -(v & BIG_1)); }

/** Field is a member as Changes.record looks for it. */
export interface Field {
  readonly name: string;
  readonly shape: Shape;
  readonly bit: number;
  readonly tag: number;  // number and wire type
  readonly none: number; // of a pointer without a value; -1: it is none
  readonly per: number;  // of two packed floats; 0: it is something else
}

export function fieldsOf(members: readonly Member[]): readonly Field[] {
  return members.map(([number, name, shape], i) => {
    const object = typeof shape === "object";
    return {
      name, shape, bit: bitOf(i), tag: number * 8 + wireOf(shape), none: object && "pointer" in shape ? number * 8 : -1,
      per: object && "pack" in shape && shape.pack === 2 ? shape.per : 0,
    };
  });
}

/** bitOf returns the bit of a struct's member; those from the 31st on share one. */
export function bitOf(index: number): number { return 1 << Math.min(index, 30); }

/** keep returns fresh with all parts of old that are equal, so that Object.is tells what differs. */
export function keep(old: unknown, fresh: unknown): unknown {
  if (Object.is(old, fresh) || typeof old !== "object" || typeof fresh !== "object" || !old || !fresh) return fresh;
  if (fresh instanceof Date) return old instanceof Date && +old === +fresh ? old : fresh;
  if (fresh instanceof Uint8Array) {
    return old instanceof Uint8Array && old.length === fresh.length && old.every((v, i) => v === fresh[i]) ? old : fresh;
  }
  if (fresh instanceof Map) {
    if (!(old instanceof Map)) return fresh;
    let same = old.size === fresh.size;
    for (const [k, v] of fresh) {
      const kept = keep(old.get(k), v);
      fresh.set(k, kept);
      same &&= old.has(k) && Object.is(old.get(k), kept);
    }
    return same ? old : fresh;
  }
  const was = old as Record<string, unknown>, is = fresh as Record<string, unknown>, names = Object.keys(is);
  let same = names.length === Object.keys(was).length;
  for (const name of names) {
    is[name] = keep(was[name], is[name]);
    same &&= name in was && Object.is(was[name], is[name]);
  }
  return same ? old : fresh;
}

// SPDX-License-Identifier: MIT

// The answers of package console, in Go: picture.go, actor.go. Durations are nanoseconds.

export interface Text { en: string; zh: string }

export interface Finding { rule: string; weight: number; what: Text; why: Text; ref?: string; node?: string; errorId?: string }

export interface Busy { ref: string; share: number; rate?: number; load?: number; for: number; queued: number; wait: number; stuck: boolean }

export interface Kind { name: string; class: string; internal?: boolean; active: number; rate: number; turn: number; seen: number; counts?: Record<string, number> }

export interface Build { build: string; nodes: string[]; started: string; kinds: { name: string; turns: number; turn: number; seen: number; failed: number }[] }

export interface Point { at: number; rate: number; cpu: number; wait: number; heap: number; players?: number; nodes?: number }

export interface Node {
  name: string;
  at: string;
  started: string;
  build: string;
  health: { ready: boolean; state: string; lease?: string };
  voter: boolean;
  processors: number;
  cpu: number;
  heap: number;
  goroutines: number;
  players: number;
  kinds: Kind[];
  busy: Busy[];
  saving?: Saving;
  way: number;
  history: Point[];
}

export interface Saving { pending: number; oldest: number; since?: string; refused: number; slow: number }

export interface Silence { node: string; why: string }

export interface Voter { name: string; state: "voting" | "joining" | "not voting" | "down"; leader: boolean }

export interface Quorum { voters: Voter[]; voting: number; needed: number; spare: number }

export interface Cluster {
  name: string;
  at: string;
  silent: Silence[];
  nodes: Node[];
  findings: Finding[];
  events: { at: string; bad: boolean; text: Text }[];
  quorum?: Quorum;
  builds?: Build[];
}

export interface Failure { from: string; to: string; method: string; reason: string; calls: number; letters: number; last: string; sender?: string; ref: string; node: string }

export interface Unsaved { ref: string; node: string; since: string; error?: string; lost?: boolean }

export interface Message {
  number: number;
  at: string;
  from?: string;
  via?: "client" | "durable";
  method: string;
  args: { name: string; value: unknown }[];
  result?: unknown;
  error?: string;
  took: number;
  skipped?: number;
}

export interface Fault { at: string; level: string; text: string; about: Record<string, string>; node: string; times: number }

export interface Actor {
  active: boolean;
  ref: string;
  node: string;
  state: string;
  since?: string;
  running: boolean;
  queued: number;
  timers: number;
  offTurn: number;
  movable: boolean;
  documents: { field: string; type: string; data: unknown }[];
  wait: number;
  faults: Fault[];
  personal: boolean;
  stored?: "found" | "missing" | "failed";
  storedError?: string;
  player?: boolean;
  block?: boolean;
  account?: boolean;
  library?: string[];
  workers?: { ref: string; node?: string }[];
  workersError?: string;
}

export type Form = "integer" | "number" | "text" | "bool" | "time" | "duration" | "bytes" | "actor" | "struct" | "json";

export interface Parameter { name: string; type: string; secret?: boolean; form: Form }

export interface Method { name: string; access: string; args: Parameter[]; results: string[]; support?: boolean; fields?: Record<string, Parameter[]> }

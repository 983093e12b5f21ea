// SPDX-License-Identifier: MIT

// The page's game state: the gateway session, the player and the nearby creatures.
// The canvas reads the state at each frame. The panels render again when it changes.

import { Client, StatusError, Views, type PushEvent, type State } from "@troupe/client";
import {
  CreatureSpace, DefeatedEvents, LineClient, LineDataView, PlacedEvents, PlayerClient, PlayerDataView,
  type Letter, type Listing, type Self, type Standing, type Ware,
} from "./game";
import { SCALE, SIZE, View, Kind, type Entity } from "./view";

const enum Event { Chat = 4, Mail = 5, Notice = 7 }

export interface Zone {
  zone: number; name: string; look: number; node: string;
  townX: number; townY: number; neighbours: number[];
}
export interface ChatLine { channel: string; from: string; text: string; at: number }
export interface NodeState { name: string; up: boolean; sessions: number; players: number; zones: number }
export interface Live {
  uptime: number; moves: number; pushes: number; calls: number; bytes: number; kills: number; memory: number;
  nodes: NodeState[]; zones: { id: number; name: string; node: string; players: number }[];
}
export interface Rates { moves: number; pushes: number; calls: number; kilobytes: number }

const SPEED = 62; // units per second
const MOVE_EVERY = 100; // milliseconds
const LOGIN_TIME = 12_000; // milliseconds; the server retries a login for 8 s
const AHEAD = 40; // units that the page may be ahead of a hero that appears, without a correction
const MOVES_PER_WALK = 5; // moves that count as the task "walk"
export const CRYPT = -1; // the zone of the dungeon

type Link = "offline" | "online" | "lost";

export class World {
  client: Client | undefined;
  player: PlayerClient | undefined;
  private commands: LineClient | undefined;
  link: Link = "offline";
  ended = "";
  name = "";
  /** The reply to join. The player's synchronized state is in sheet. */
  self: Self | undefined;
  readonly sheet = new PlayerDataView();
  readonly near = new CreatureSpace();
  readonly view = new View(this.near);
  /** The state that all players of the line see. */
  readonly line = new LineDataView();
  private readonly placements = new PlacedEvents();
  private readonly defeats = new DefeatedEvents();
  private readonly views = new Views(this.sheet, this.near, this.line, this.placements, this.defeats);
  /** The lines of the zone, the oldest first. */
  lines: Listing[] = [];
  /** The player is a spectator. */
  watching = false;
  zone: Zone | undefined;
  gate = "";
  playerNode = "";
  x = 0; y = 0; dx = 1; walking = 0; swing = 0;
  inputX = 0; inputY = 0; attacking = false;
  target: number | undefined;
  chat: ChatLine[] = [];
  notices: { text: string; at: number; id: number }[] = [];
  wares = new Map<number, Ware>();
  letters: Letter[] = [];
  newMail = 0;
  ranking: Standing[] = [];
  live: Live | undefined;
  rates: Rates = { moves: 0, pushes: 0, calls: 0, kilobytes: 0 };
  history: Rates[] = [];
  moved = 0; // moves sent while walking
  frames = 0; // updates of the nearby creatures received
  private hp = 0; // as the panels last showed it
  private sentAt = 0;
  private sentX = -1;
  private sentY = -1;
  private struckAt = 0;
  private nextNotice = 1;
  private listeners = new Set<() => void>();
  private scheduled = false;

  constructor() {
    let room = "";
    this.sheet.subscribe(() => {
      const { at } = this.sheet.state;
      if (at.playing) this.watching = false;
      if (at.room !== room) void this.where();
      room = at.room;
      this.changed();
    });
    this.line.subscribe(() => this.readLine());
    this.placements.subscribe((e) => this.place(e.x, e.y));
    this.defeats.subscribe((e) => this.notice(`${e.by} has defeated you.`));
    this.near.onEnter(({ state }) => { // a page that replaces another one gets no Placed
      const isOwn = state.kind === Kind.Player && state.name.toLowerCase() === this.name.toLowerCase();
      if (isOwn && Math.hypot(state.pos[0] - this.x, state.pos[1] - this.y) > AHEAD) this.place(...state.pos);
    });
    this.near.onEvent((e, _, data) => { // the only event is a hit
      const d = new DataView(data.buffer, data.byteOffset);
      this.view.hit(d.getUint32(0), e.handle, d.getUint32(4), performance.now());
    });
    this.near.onChange((e) => { if (e.handle === this.me && e.state.hp !== this.hp) { this.hp = e.state.hp; this.changed(); } });
  }

  private place(x: number, y: number): void {
    this.x = x;
    this.y = y;
    this.sentX = -1;
  }

  private readLine(): void {
    const { map, node } = this.line.state, zone = Number(map.zone);
    if (zone === 0) return; // between two lines
    if (this.zone && this.zone.zone !== zone) this.notice(`Welcome to ${map.name}`);
    this.zone = { zone, name: map.name, look: map.look, node, townX: map.town[0]!, townY: map.town[1]!, neighbours: map.neighbours.map(Number) };
    this.changed();
  }

  /** lineNumber counts from 1. It is 0 in a dungeon, and until the list has the player's line. */
  get lineNumber(): number { return this.lines.findIndex((l) => l.key === this.sheet.state.at.room) + 1; }

  /** watchLine makes the player a spectator. The server's camera is at the boss, or else in the town. */
  async watchLine(key: string): Promise<void> {
    await this.attempt(async () => {
      await this.player!.watchLine(key);
      const { boss, map } = this.line.state, [x, y] = boss.name ? boss.home : map.town;
      this.watching = true;
      this.place(x!, y!);
      this.changed();
    });
  }

  /** me is the player's handle in the zone. */
  get me(): number | undefined { return this.near.own?.handle; }

  subscribe(fn: () => void): () => void {
    this.listeners.add(fn);
    return () => this.listeners.delete(fn);
  }

  /** changed re-renders the panels, at most once per frame. */
  changed(): void {
    if (this.scheduled) return;
    this.scheduled = true;
    requestAnimationFrame(() => {
      this.scheduled = false;
      for (const fn of this.listeners) fn();
    });
  }

  /** enter logs in and joins. It throws if the first login fails. The client retries later logins. */
  async enter(name: string): Promise<void> {
    const secret = secretOf(name);
    const ticket = async () => {
      const answer = await fetch("login", {
        method: "POST", body: JSON.stringify({ name, secret }), headers: { "Content-Type": "application/json" },
        signal: AbortSignal.timeout(LOGIN_TIME),
      });
      if (!answer.ok) throw new Error((await answer.text()).trim());
      const body = (await answer.json()) as { token: string; gate: { ws: string } };
      return { url: body.gate.ws, token: body.token };
    };
    let first: { url: string; token: string } | undefined = await ticket();
    this.name = name;
    localStorage.setItem("name", name);
    this.client = new Client({
      client: "mmo-page", backoffMin: 80, backoffMax: 1000,
      login: () => { const t = first; first = undefined; return t ? Promise.resolve(t) : ticket(); },
      onPush: (p) => this.push(p),
      onState: (s) => this.state(s),
    });
    this.player = new PlayerClient(this.client);
    this.commands = new LineClient(this.client);
    this.setWares(await this.player.wares());
  }

  private setWares(list: Ware[]): void {
    this.wares = new Map(list.map((w) => [w.item, w]));
    this.changed();
  }

  private state(s: State): void {
    if (s.state === "connected" || s.state === "resumed") {
      const again = this.link === "lost";
      this.link = "online";
      this.gate = s.gate;
      if (again) this.notice(s.state === "resumed" ? "Back: the session goes on." : "Back, with a new session.");
      if (s.state === "connected") void this.join();
    }
    if (s.state === "disconnected") this.link = "lost";
    if (s.state === "ended") { this.link = "lost"; this.ended = s.why; }
    this.changed();
  }

  /** join puts the player into the world, also after watching a line. */
  async join(): Promise<void> {
    try {
      this.self = await this.player!.join();
      this.playerNode = this.self.node;
      void this.refreshMail();
    } catch (err) {
      if (!this.ended) setTimeout(() => void this.join(), 300);
      this.notice(message(err));
    }
    this.changed();
  }

  private push(p: PushEvent): void {
    if (this.views.take(p)) {
      if (p.volatile) this.frames++;
      return;
    }
    const data = JSON.parse(new TextDecoder().decode(p.data));
    switch (p.event) {
      case Event.Chat:
        // A channel sends its recent lines each time that the player joins it, so skip duplicates.
        if (!this.chat.some((c) => c.at === data.at && c.from === data.from && c.text === data.text)) this.chat = [...this.chat.slice(-79), data];
        break;
      case Event.Mail:
        this.newMail++;
        this.notice(`A letter from ${data.from}`);
        void this.refreshMail();
        break;
      case Event.Notice: this.notice(data.text); break;
    }
    this.changed();
  }

  notice(text: string): void {
    const id = this.nextNotice++;
    this.notices = [...this.notices.slice(-3), { text, at: Date.now(), id }];
    setTimeout(() => { this.notices = this.notices.filter((n) => n.id !== id); this.changed(); }, 4500);
    this.changed();
  }

  /** attempt runs a call. If the call fails, attempt shows the error as a notice and returns undefined. */
  async attempt<T>(what: () => Promise<T>): Promise<T | undefined> {
    try {
      return await what();
    } catch (err) {
      this.notice(message(err));
      return undefined;
    }
  }

  async buy(item: number): Promise<void> {
    const number = BigInt(Date.now()) * 1000n + BigInt(Math.floor(Math.random() * 1000));
    for (let tries = 0; ; tries++) {
      try {
        await this.player!.buy(item, 1, number);
        break;
      } catch (err) {
        // The server ignores a duplicate purchase number, so a retry is safe if the outcome is unknown.
        if ((err instanceof StatusError && err.user !== 0) || tries > 20) { this.notice(message(err)); return; }
        await new Promise((done) => setTimeout(done, 300));
      }
    }
    this.notice(`Bought: ${this.wares.get(item)?.name ?? item}`);
  }

  /** refreshWares loads the prices, which can change during a session. */
  async refreshWares(): Promise<void> {
    const list = await this.attempt(() => this.player!.wares());
    if (list) this.setWares(list);
  }

  async refreshMail(): Promise<void> {
    const letters = await this.attempt(() => this.player!.inbox());
    if (letters) { this.letters = letters; this.changed(); }
  }

  async refreshRanking(): Promise<void> {
    const list = await this.attempt(() => this.player!.ranking());
    if (list) { this.ranking = list; this.changed(); }
  }

  private async where(): Promise<void> {
    try {
      const place = await this.player!.where();
      this.playerNode = place.playerNode;
      this.lines = await this.player!.lines();
      this.changed();
    } catch { /* the next cluster update repeats the call */ }
  }

  /**
   * watch subscribes to the cluster's state while the page is visible. A browser opens at most six
   * connections to a host, so subscriptions of hidden tabs would block logins in other tabs.
   */
  watch(): void {
    let source: EventSource | undefined;
    const look = () => {
      source?.close();
      source = document.hidden ? undefined : this.follow();
    };
    document.addEventListener("visibilitychange", look);
    look();
  }

  private follow(): EventSource {
    const source = new EventSource("api/live");
    source.onmessage = (e) => {
      const live = JSON.parse(e.data) as Live;
      const old = this.live;
      if (old && live.uptime > old.uptime) {
        const s = live.uptime - old.uptime;
        // The totals decrease when a node crashes. Keep the last rate in that case.
        const rate = (a: number, b: number, last: number) => (a < b ? last : (a - b) / s);
        const r = this.rates;
        this.rates = {
          moves: rate(live.moves, old.moves, r.moves), pushes: rate(live.pushes, old.pushes, r.pushes),
          calls: rate(live.calls, old.calls, r.calls), kilobytes: rate(live.bytes / 1024, old.bytes / 1024, r.kilobytes),
        };
        this.history = [...this.history.slice(-59), this.rates];
      }
      this.live = live;
      if (this.link === "online" && Math.floor(live.uptime) % 3 === 0) void this.where();
      this.changed();
    };
    return source;
  }

  async kill(node: string): Promise<void> {
    const answer = await fetch(`api/kill?node=${encodeURIComponent(node)}`, { method: "POST" });
    this.notice(answer.ok ? `${node} was killed. It comes back in a moment.` : (await answer.text()).trim());
  }

  /** step moves the player. seconds is the time since the last frame. */
  step(now: number, seconds: number): void {
    if (!this.zone || !this.self || this.link === "offline" || this.watching) return;
    const length = Math.hypot(this.inputX, this.inputY);
    if (length > 0.1) {
      const pace = (SPEED * Math.min(length, 1) * seconds) / length;
      this.x = Math.min(Math.max(this.x + this.inputX * pace, 0), SIZE - 0.1);
      this.y = Math.min(Math.max(this.y + this.inputY * pace, 0), SIZE - 0.1);
      if (Math.abs(this.inputX) > 0.1) this.dx = Math.sign(this.inputX);
      this.walking = Math.min(this.walking + seconds * 8, 1);
    } else {
      this.walking = Math.max(this.walking - seconds * 6, 0);
    }
    if (this.attacking) this.strike(now);
    if (this.link === "online" && now - this.sentAt >= MOVE_EVERY && (this.x !== this.sentX || this.y !== this.sentY)) {
      this.sentAt = now;
      this.sentX = this.x;
      this.sentY = this.y;
      if (this.walking > 0 && ++this.moved === MOVES_PER_WALK) void this.attempt(() => this.player!.walked());
      try {
        this.commands!.sendMove(Math.floor(this.x * SCALE), Math.floor(this.y * SCALE));
      } catch { /* the send queue is full; the next move replaces this one */ }
    }
  }

  /** nearest returns the monster that an attack would strike. */
  nearest(reach = 42): Entity | undefined {
    let best: Entity | undefined;
    for (const e of this.view.entities.values()) {
      if (e.is.kind !== Kind.Monster) continue;
      const d = Math.hypot(e.x - this.x, e.y - this.y);
      if (d < reach) { reach = d; best = e; }
    }
    return best;
  }

  strike(now: number): void {
    if (now - this.struckAt < 480) return;
    const foe = this.nearest();
    this.struckAt = now;
    this.swing = now;
    if (!foe) return;
    this.dx = Math.sign(foe.x - this.x) || this.dx;
    try { this.commands?.sendAttack(foe.is.serial); } catch { /* the send queue is full; the player can attack again */ }
  }

  /** bag lists the items in the bag, in a fixed order. */
  bag(): number[] { return [...this.sheet.state.bag.keys()].sort((a, b) => a - b); }

  async drink(): Promise<void> {
    const item = this.bag().find((item) => (this.wares.get(item)?.heal ?? 0) > 0);
    if (item === undefined) return this.notice("Nothing to eat or drink: visit the shop");
    await this.attempt(() => this.player!.use(item));
  }
}

export function message(err: unknown): string {
  if (err instanceof StatusError) return err.text || `status ${err.code}`;
  if (err instanceof DOMException && err.name === "TimeoutError") return "No answer. Try again.";
  return err instanceof Error ? err.message : String(err);
}

/** secretOf returns the login secret for a name. The first call creates it and stores it in the browser. */
function secretOf(name: string): string {
  const key = "secret:" + name.toLowerCase();
  let secret = localStorage.getItem(key);
  if (!secret) {
    secret = crypto.randomUUID();
    localStorage.setItem(key, secret);
  }
  return secret;
}

export const world = new World();

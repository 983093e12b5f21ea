// SPDX-License-Identifier: MIT

// The page's game state: the gateway session, the player and the nearby creatures.
// The canvas reads the state at each frame. The panels render again when it changes.

import { Client, Views, type PushEvent, type State } from "@troupe/client";
import {
  CreatureSpace, DamagePlaceEvents, DefeatedEvents, LineClient, LineDataView, PlacedEvents, PlayerClient, PlayerDataView,
  type Letter, type Listing, type Self, type Ware,
} from "./game";
import { GateSocket, logIn } from "./login";
import { describeEnding, describeError, isRefusal, type Ending } from "./messages";
import { Pending } from "./pending";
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
const REPEAT_TIME = 15_000, REPEAT_PAUSE = 300; // milliseconds; a failover takes less than REPEAT_TIME
const CHAT_LINES = 80;
const AHEAD = 40; // units that the page may be ahead of a hero that appears, without a correction
const MOVES_PER_WALK = 5; // moves that count as the task "walk"
export const CRYPT = -1; // the zone of the dungeon

type Link = "offline" | "online" | "lost";

export class World {
  client: Client | undefined;
  player: PlayerClient | undefined;
  private commands: LineClient | undefined;
  link: Link = "offline";
  /** Why the last session has ended, or the last login was refused. */
  ending: Ending | undefined;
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
  private readonly damagePlaces = new DamagePlaceEvents();
  private readonly views = new Views(this.sheet, this.near, this.line, this.placements, this.defeats, this.damagePlaces);
  /** The player's place in the boss's damage ranking, if it is below the places that all players see. */
  damagePlace: { place: number; damage: number } | undefined;
  readonly pending = new Pending(() => this.changed());
  /** The texts in the panels' fields; see useDraft. */
  readonly drafts = new Map<string, string>();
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
  letters: Letter[] | undefined;
  newMail = 0;
  live: Live | undefined;
  rates: Rates = { moves: 0, pushes: 0, calls: 0, kilobytes: 0 };
  history: Rates[] = [];
  moved = 0; // moves sent while walking
  frames = 0; // updates of the nearby creatures received
  private shownHP = 0;
  private unconfirmedLetter: { content: string; number: bigint } | undefined;
  private sentAt = 0;
  private sentX = -1;
  private sentY = -1;
  private struckAt = 0;
  private nextNotice = 1;
  private listeners = new Set<() => void>();
  private scheduled = false;

  constructor() {
    let room = "", trades: bigint | undefined;
    this.sheet.subscribe(() => {
      const { at } = this.sheet.state;
      if (at.playing) this.watching = false;
      if (at.room !== room) {
        this.damagePlace = undefined;
        void this.where();
      }
      room = at.room;
      if (this.sheet.shown) {
        if (trades !== undefined && this.sheet.state.trades > trades) this.notice("The trade is complete.");
        trades = this.sheet.state.trades;
      }
      this.changed();
    });
    this.damagePlaces.subscribe((e) => {
      this.damagePlace = e;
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
    this.near.onChange((e) => { if (e.handle === this.me && e.state.hp !== this.shownHP) { this.shownHP = e.state.hp; this.changed(); } });
  }

  private place(x: number, y: number): void {
    this.x = x;
    this.y = y;
    this.sentX = -1;
  }

  private readLine(): void {
    const { map, node, boss } = this.line.state, zone = Number(map.zone);
    if (boss.ranking.length === 0) this.damagePlace = undefined; // the boss has returned
    if (zone === 0) return; // between two lines
    if (this.zone && this.zone.zone !== zone) this.notice(`Welcome to ${map.name}`);
    this.zone = { zone, name: map.name, look: map.look, node, townX: map.town[0]!, townY: map.town[1]!, neighbours: map.neighbours.map(Number) };
    this.changed();
  }

  /** lineNumber counts from 1. It is 0 in a dungeon, and until the list has the player's line. */
  get lineNumber(): number { return this.lines.findIndex((l) => l.key === this.sheet.state.at.room) + 1; }

  /** watchLine makes the player a spectator. The server's camera is at the boss, or else in the town. */
  async watchLine(key: string): Promise<void> {
    await this.player!.watchLine(key);
    const { boss, map } = this.line.state, [x, y] = boss.name ? boss.home : map.town;
    this.watching = true;
    this.place(x!, y!);
  }

  /** hp is the hero's hit points, which the line owns during a stay. */
  get hp(): number { return this.near.own?.state.hp ?? this.sheet.state.hp; }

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

  /** hasClient is true from enter on, unless the server refuses the first login. */
  get hasClient(): boolean { return this.client !== undefined; }

  /** enter logs in and joins. The client repeats the login until the server accepts or refuses it. */
  enter(name: string): void {
    if (this.hasClient) return;
    this.name = name.trim().normalize("NFKC"); // as the server does
    this.ending = undefined;
    this.client = new Client({
      client: "mmo-page", backoffMin: 80, backoffMax: 1000, WebSocket: GateSocket,
      login: () => logIn(this.name),
      onPush: (p) => this.push(p),
      onState: (s) => this.state(s),
    });
    this.player = new PlayerClient(this.client);
    this.commands = new LineClient(this.client);
    this.changed();
  }

  private state(s: State): void {
    if (s.state === "connected" || s.state === "resumed") {
      const again = this.link === "lost" && this.self !== undefined;
      this.link = "online";
      this.gate = s.gate;
      if (again) this.notice(s.state === "resumed" ? "Back: the session goes on." : "Back, with a new session.");
      if (s.state === "connected") void this.join();
    }
    if (s.state === "disconnected") this.link = "lost";
    if (s.state === "ended") {
      this.link = "offline";
      this.ending = describeEnding(s.why);
      const hadSession = this.gate !== "";
      if (!hadSession) this.client = undefined; // the player can choose another name
    }
    this.changed();
  }

  /** join puts the player into the world, and tries until that succeeds. */
  private async join(): Promise<void> {
    try {
      this.self = await this.player!.join();
      this.playerNode = this.self.node;
      localStorage.setItem("name", this.self.name);
      this.changed();
      await this.refreshWares();
    } catch (err) {
      console.info(err);
      if (!this.ending) setTimeout(() => void this.join(), REPEAT_PAUSE);
    }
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
        if (!this.chat.some((c) => c.at === data.at && c.from === data.from && c.text === data.text)) this.chat = [...this.chat, data].slice(-CHAT_LINES);
        break;
      case Event.Mail:
        this.newMail++;
        this.notice(`A letter from ${data.from}`);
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

  /** attempt runs a call, and shows its failure as a notice. It reports whether the call has succeeded. */
  async attempt(call: () => Promise<unknown>): Promise<boolean> {
    try {
      await call();
      return true;
    } catch (err) {
      console.info(err);
      this.notice(describeError(err));
      return false;
    }
  }

  /** perform attempts an action of the player, unless another one is running. */
  perform(action: () => Promise<unknown>): Promise<void> { return this.pending.run(() => this.attempt(action)); }

  /** repeat makes a call again while its outcome is unknown. The server must ignore a repetition of the call. */
  private async repeat(call: () => Promise<unknown>): Promise<void> {
    const deadline = performance.now() + REPEAT_TIME;
    for (;;) {
      try {
        await call();
        return;
      } catch (err) {
        if (isRefusal(err) || this.ending || performance.now() > deadline) throw err;
      }
      await new Promise((done) => setTimeout(done, REPEAT_PAUSE));
    }
  }

  /** buy pays the price that the player has seen. The server refuses it if the price has changed. */
  async buy({ item, name, price }: Ware): Promise<void> {
    const number = requestNumber();
    await this.repeat(() => this.player!.buy(item, 1, number, price));
    this.notice(`Bought: ${name}`);
  }

  async sell({ item, price }: Ware): Promise<void> {
    const number = requestNumber();
    await this.repeat(() => this.player!.sell(item, 1, number, price));
  }

  /** write sends a letter. After a failure, the same letter keeps its number, so the player can safely send it again. */
  async write(to: string, text: string, gold: bigint): Promise<void> {
    const content = JSON.stringify([to, text, String(gold)]);
    if (this.unconfirmedLetter?.content !== content) this.unconfirmedLetter = { content, number: requestNumber() };
    const { number } = this.unconfirmedLetter;
    await this.repeat(() => this.player!.write(to, "", text, gold, 0, 0, number));
    this.unconfirmedLetter = undefined;
  }

  async claim(letter: bigint): Promise<void> {
    await this.player!.claim(letter);
    this.letters = this.letters?.filter((l) => l.id !== letter);
  }

  async eat(item: number): Promise<void> {
    if (this.hp >= this.sheet.state.maxHp) this.notice("You are at full health.");
    else await this.player!.use(item);
  }

  /** snack eats the first item in the bag that heals, unless an action is pending. */
  snack(): void {
    if (this.pending.busy) return;
    const item = this.bag().find((item) => this.wares.get(item)?.heal);
    if (item === undefined) this.notice("Nothing to eat or drink: visit the shop");
    else void this.perform(() => this.eat(item));
  }

  /** refreshWares loads the prices, which can change during a session. */
  async refreshWares(): Promise<void> {
    const wares = await this.player!.wares();
    this.wares = new Map(wares.map((w) => [w.item, w]));
    this.changed();
  }

  async refreshMail(): Promise<void> {
    this.letters = await this.player!.inbox();
    this.changed();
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
    this.notice(answer.ok ? `${node} was killed. It comes back in a moment.` : `${node} cannot be killed until all nodes are running.`);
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
      if (this.walking > 0 && ++this.moved === MOVES_PER_WALK) this.player!.walked().catch(console.info);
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
}

/** requestNumber returns a number by which the server recognizes a repeated request. */
function requestNumber(): bigint { return crypto.getRandomValues(new BigInt64Array(1))[0]!; }

export const world = new World();

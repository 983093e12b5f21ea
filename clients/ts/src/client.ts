// SPDX-License-Identifier: MIT

import { AccountError } from "./account.js";
import { guard, messageOf } from "./callbacks.js";
import {
  decode, encodeAck, encodeGoodbye, encodeHello, encodePing, encodeRequest,
  Reason, reasonName, Splitter, SUBPROTOCOL, VERSION_PROBES,
  type Goodbye, type Incoming, type Reply, type Route, type Welcome,
} from "./frame.js";
import { ServerClock, Silence, type Link } from "./link.js";
import { pauseAfter, RefusedError, ticketOf, type Answer, type Ticket } from "./login.js";
import { miniGame, MiniGameSocket } from "./minigame.js";
import { LONGEST, Spares } from "./spares.js";
import { StaleMirrors } from "./stale.js";

export type State =
  | { state: "connected"; gate: string }      // a new session: the first, or after "reload"
  | { state: "resumed"; gate: string }        // the same session on another connection
  | { state: "disconnected"; why: string }    // trying again; also when the first attempts fail, once for each new why
  | { state: "reload" }                       // the session is gone: load your state again
  | { state: "lossy"; lost: number }          // the gate dropped pushes: load your state again
  | { state: "ended"; why: string };          // closed, refused, or thrown out

export interface PushEvent {
  event: number; data: Uint8Array; volatile: boolean;
  /**
   * The number of the client's session that received the push, starting at 1. Pushes of an earlier
   * session never follow.
   */
  session?: number;
  /** Client.reload of the receiving client, for consumers that cannot decode the push. */
  reload?: (why: string) => void;
}

export interface Options {
  /**
   * Called for the first connection, when the session has ended, and when the gate is unreachable or its dial hangs.
   * It returns a ticket, or the endpoint's response as fetch does. A permanent refusal in the
   * response ends the client with the server's text, and so does a RefusedError, unless a dial is
   * still under way. After any other error the client retries.
   */
  login: () => Promise<Ticket | Answer>;
  /** Names this device. Only the same device can resume a session. Defaults to a random name per page. */
  device?: string;
  /** Name and version of the application, for the server's log. */
  client?: string;
  /**
   * Called for each push. An error in onPush or onState is reported as uncaught and does not
   * affect the session. After a new session, the client adds two pushes of its own for Views, if
   * the game uses any.
   */
  onPush?: (push: PushEvent) => void;
  onState?: (state: State) => void;
  /** Milliseconds a call may take. Defaults to 10,000. */
  callTimeout?: number;
  /** Milliseconds for login, including the body of its answer; then the client tries again. Defaults to 15,000. */
  loginTimeout?: number;
  /** Milliseconds from opening a connection to the gate's welcome, including all handshakes. Defaults to 15,000. */
  connectTimeout?: number;
  /**
   * Milliseconds of silence after which a client that expects data resumes on a new connection. It
   * expects data after a request or a heartbeat, and during a stream of pushes. The client pings after
   * half of them. The other half is at least four round trips, and doubles with each such resume, up
   * to three heartbeats. If a dial takes half of them, the client also asks login for another gate.
   * Defaults to 2,000; 0 turns both off.
   */
  silenceTimeout?: number;
  /** Bounds of the pause between attempts, in milliseconds. Default to 100 and 5,000. */
  backoffMin?: number;
  backoffMax?: number;
  /** The maximum number of requests in flight. Defaults to 1,024. */
  maxUnanswered?: number;
  /** The WebSocket class, for tests and runtimes without a global one. Its send receives a Uint8Array that does not share its buffer. */
  WebSocket?: typeof WebSocket;
}

/** StatusError is a failed request as the gate or the handler reported it. */
export class StatusError extends Error {
  constructor(readonly code: number, readonly user: number, readonly text: string) {
    super(text || `status ${code}`);
  }

  /** notDone reports that the call's transaction was rolled back. It has changed nothing, and the call may be repeated. */
  get notDone(): boolean { return this.code === 1005; }
}

/** InDoubtError: the request may or may not have run. */
export class InDoubtError extends Error {
  constructor(why: string) { super(`outcome unknown: ${why}`); }
}

interface Pending {
  seq: number;
  raw: Uint8Array<ArrayBuffer>;
  done?: { resolve: (data: Uint8Array) => void; reject: (why: Error) => void; timer: ReturnType<typeof setTimeout> };
}

/** How many sequenced frames, and how many bytes of them, may wait for an acknowledgement. */
const ACK_EVERY = 32, ACK_BYTES = 32 << 10;

/** How long the answer to a ping may take, in milliseconds, after the device has slept. */
const AWAKE = 5_000;

/** How long a connection must hold, in milliseconds, to count as a success. */
const LASTING = 5_000;

/** How often a client may give its session up by itself in so many milliseconds. */
const RELOADS = 3, RELOADS_IN = 60_000;

/** The default of Options.silenceTimeout. */
const SILENCE = 2_000;

/** loginPause returns the least milliseconds to wait after a login has failed with err. */
function loginPause(err: unknown): number { return err instanceof AccountError ? err.retryAfter : pauseAfter(err); }

/**
 * steady returns a clock in milliseconds for how much time has passed. It goes on when somebody sets that of the
 * device back. Not every engine has such a clock of its own.
 */
function steady(): () => number {
  let last = Date.now(), passed = 1; // a ping with stamp 0 would look unsolicited
  return () => {
    const now = Date.now();
    passed += Math.max(0, now - last);
    last = now;
    return passed;
  };
}

/** bytesOf returns the data of a message, whatever view of it a WebSocket class has. */
function bytesOf(data: unknown): Uint8Array {
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (typeof (data as ArrayBuffer | undefined)?.byteLength !== "number") throw new Error("message is not binary");
  return new Uint8Array(data as ArrayBuffer);
}

/**
 * Client is a session with a gateway. It reconnects automatically, resends requests that the gate
 * has not accepted, and discards duplicate frames, so that a call runs once and a push arrives
 * once. If the session has ended, it logs in again and reports "reload", unless the player has
 * logged in elsewhere in the meantime.
 */
export class Client {
  private socket: WebSocket | undefined;
  private silent: WebSocket | undefined; // was given up, and stays open until the next attempt has a result
  private spares: Spares | undefined; // while socket is being dialed
  private ready = false;
  private ended = false;
  private next = 1;
  private pending: Pending[] = [];
  private lastSeq = 0;
  private acked = 0;
  private unacked = 0; // bytes of the frames after it
  private acksProbes = false; // on this connection
  private token = "";
  private ticket: Ticket | undefined;
  private url = "";
  private attempts = 0;
  private denied = false; // the last login token was
  private moved = false; // sent here by another gate
  private sessions = 0;
  private contact = 0; // the gate's time in the last pong; 1 without one, and 0 before the first session
  private reloads: number[] = []; // when the client gave its session up
  private trouble = ""; // as last reported
  private heartbeat = 15_000;
  private heard = 0;
  private pinged = 0;
  private ticked = 0;
  private greeted = 0; // when this connection's hello was sent
  private since = 0; // when this connection was welcomed
  private maxFrame = 64 << 10;
  private beat: ReturnType<typeof setInterval> | undefined;
  private awake: ReturnType<typeof setTimeout> | undefined;
  private watchdog: ReturnType<typeof setTimeout> | undefined; // of the login, or of the connection until its welcome
  private retry: ReturnType<typeof setTimeout> | undefined;
  private readonly device: string;
  private readonly now = steady();
  private readonly clock = new ServerClock();
  private readonly silence: Silence;
  private readonly mirrors = new StaleMirrors((event, data) => this.deliver(event, data, false));
  /** The last round trip in milliseconds, from a ping. */
  roundTrip = 0;

  constructor(private readonly options: Options) {
    this.device = options.device ?? "web-" + Math.random().toString(36).slice(2, 14);
    this.silence = new Silence(options.silenceTimeout ?? SILENCE, {
      now: this.now, unanswered: () => this.pending.length > 0, ping: () => this.ping(),
      dead: () => { if (this.socket) this.drop(this.socket, undefined, "silence", true); },
    });
    void this.connect();
  }

  /** link returns the present link statistics. */
  get link(): Link { return { roundTrip: this.roundTrip, loss: 0, lane: "none" }; }

  /**
   * serverNow returns the gate's Unix time in milliseconds, accurate to half a round trip. It is
   * undefined during the first round trip after the login.
   */
  serverNow(): number | undefined { return this.clock.at(this.now()); }

  /** networkChanged reconnects at once and resumes the session. Call it when the system reports another network. */
  networkChanged(): void {
    this.attempts = 0;
    if (this.socket) this.drop(this.socket, undefined, "network changed", this.ready);
    if (this.ended || this.retry === undefined) return; // a login is under way
    clearTimeout(this.retry);
    void this.connect();
  }

  /**
   * call runs a method of the session's own actor, or of the actor that route names, and returns
   * the encoded reply.
   */
  call(method: number, args: Uint8Array, route?: Route): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      const ms = this.options.callTimeout ?? 10_000;
      const timer = setTimeout(() => reject(new InDoubtError("no reply in time")), Math.min(ms, LONGEST));
      this.submit(method, args, route, { resolve, reject, timer });
    });
  }

  /** send calls a method one-way. The request is delivered once as long as the session lasts. */
  send(method: number, args: Uint8Array, route?: Route): void { this.submit(method, args, route); }

  /** close logs out. Unanswered calls are rejected. */
  close(): void {
    if (this.ready) this.write(encodeGoodbye(Reason.Bye));
    this.end("closed");
  }

  /**
   * reload ends the session and logs in again, so that the server sends full snapshots. Use it
   * when the page cannot process what it received. The client reports "reload". After three
   * reloads in a minute it ends with why.
   */
  reload(why: string): void {
    if (this.ended) return;
    const now = this.now();
    this.reloads = [...this.reloads.filter((at) => now - at < RELOADS_IN), now];
    if (this.ready) this.write(encodeGoodbye(Reason.Bye));
    if (this.reloads.length > RELOADS) this.end(why);
    else if (this.socket) this.drop(this.socket, { reason: Reason.Reload, text: why, addr: "", retry: 0 }, why);
    else this.forget(); // it is connecting, or about to
  }

  /** break drops the connection to simulate a network failure, for tests. */
  break(): void { this.socket?.close(); }

  private submit(method: number, args: Uint8Array, route?: Route, done?: Pending["done"]) {
    const limit = this.options.maxUnanswered ?? 1024;
    if (this.ended || this.pending.length >= limit) {
      const why = new Error(this.ended ? "client is closed" : "too many unanswered requests");
      if (!done) throw why;
      clearTimeout(done.timer);
      done.reject(why);
      return;
    }
    const seq = this.next;
    const raw = encodeRequest({ seq, ack: this.lastSeq, oneWay: !done, method, args, ...(route ? { route } : {}) });
    if (raw.length - 4 > this.maxFrame) {
      const why = new Error("request too large");
      if (!done) throw why;
      clearTimeout(done.timer);
      done.reject(why);
      return;
    }
    this.next++;
    this.pending.push({ seq, raw, ...(done ? { done } : {}) });
    if (this.ready) {
      this.acking();
      this.write(raw);
      this.silence.expect();
      if (this.pending.length % 128 === 0) this.ping();
    }
  }

  /** login asks for a ticket, and ignores an answer that comes too late. */
  private async login(): Promise<Ticket> {
    const late = new Promise<never>((_, reject) => this.watch(this.options.loginTimeout, () => reject(new Error("no answer in time"))));
    try {
      return await Promise.race([late, this.askForTicket()]);
    } finally {
      clearTimeout(this.watchdog);
    }
  }

  private askForTicket(): Promise<Ticket> { return Promise.resolve(this.options.login()).then(ticketOf); }

  private watch(ms: number | undefined, expired: () => void) {
    this.watchdog = setTimeout(expired, Math.min(ms ?? 15_000, LONGEST));
  }

  private async connect() {
    this.retry = undefined;
    if (this.ended) return;
    try {
      if (!this.ticket) {
        this.ticket = await this.login();
        this.url = this.ticket.url;
      }
    } catch (err) {
      const why = messageOf(err);
      if (err instanceof RefusedError) this.end(why);
      else this.again(undefined, `login: ${why}`, loginPause(err));
      return;
    }
    if (this.ended) return;
    let socket: WebSocket;
    try {
      socket = this.open(this.url);
    } catch (err) {
      this.ticket = undefined;
      this.again(undefined, String(err));
      return;
    }
    this.use(socket);
    this.spares = new Spares(this.url, (this.options.silenceTimeout ?? SILENCE) / 2, {
      login: () => this.askForTicket(), pauseAfter: loginPause, open: (url) => this.open(url),
      opened: (spare, ticket) => {
        this.ticket = ticket;
        this.url = ticket.url;
        this.use(spare);
        socket.close();
        this.greet(spare);
      },
    });
  }

  private open(url: string): WebSocket {
    const api = miniGame();
    if (api && !this.options.WebSocket) return new MiniGameSocket(api, url, SUBPROTOCOL) as unknown as WebSocket;
    const socket = new (this.options.WebSocket ?? WebSocket)(url, SUBPROTOCOL);
    socket.binaryType = "arraybuffer";
    return socket;
  }

  /** greet sends the hello on a connection that has opened. */
  private greet(socket: WebSocket) {
    if (this.socket !== socket) return;
    this.spares?.stop();
    this.greeted = this.now();
    const resume = this.token !== "";
    this.transmit(socket, encodeHello({
      resume, token: resume ? this.token : this.ticket?.token ?? "",
      device: this.device, client: this.options.client ?? "", lastSeq: resume ? this.lastSeq : this.contact,
    }));
  }

  /** use makes socket the client's connection. */
  private use(socket: WebSocket) {
    this.socket = socket;
    this.heard = this.now();
    const splitter = new Splitter();
    let bye: Goodbye | undefined;
    clearTimeout(this.watchdog);
    this.watch(this.options.connectTimeout, () => this.drop(socket, bye, "no welcome"));
    socket.onopen = () => this.greet(socket);
    socket.onmessage = (e: MessageEvent) => {
      if (this.socket !== socket) return;
      this.heard = this.now();
      this.silence.heard(this.heard);
      try {
        for (const payload of splitter.push(bytesOf(e.data))) {
          if (this.socket !== socket) return; // a callback has closed the client
          const message = decode(payload);
          if (message.kind === "goodbye") {
            bye = message.goodbye;
            this.drop(socket, bye, "goodbye");
            return;
          }
          if (message.kind === "welcome") clearTimeout(this.watchdog);
          this.handle(message, payload.length);
        }
        // Browsers hold back the timers of hidden pages, but not this.
        if (this.ready && this.now() - this.pinged >= this.heartbeat) this.ping();
      } catch (err) {
        // The gate would send the same again after a resume.
        if (this.ready) this.reload(String(err));
        else this.drop(socket, bye, String(err));
      }
    };
    socket.onclose = () => {
      const failure = socket instanceof MiniGameSocket && socket.failure;
      this.drop(socket, bye, failure ? `connection lost: ${failure}` : "connection lost");
    };
    // onclose follows, except on Node.js when there was no connection yet. Some of its versions also leave readyState at 0.
    socket.onerror = () => { if (socket.readyState !== 1) this.drop(socket, bye, "connection lost"); };
  }

  /**
   * drop gives one connection up and decides what next, once per connection. With keep it stays open
   * for now: if it is alive after all, the player does not appear offline.
   */
  private drop(socket: WebSocket, bye: Goodbye | undefined, why: string, keep = false) {
    if (this.socket !== socket) return;
    this.socket = undefined;
    const was = this.ready;
    this.ready = false;
    this.release();
    if (keep) this.silent = socket;
    else socket.close();
    if (was && this.now() - this.since > LASTING) this.attempts = 0;
    if (bye) why = bye.text || reasonName(bye.reason);
    if (was) this.tell(why);
    this.again(bye, why);
  }

  /** release ends the timers and the other connections that belong to the present connection. */
  private release() {
    clearInterval(this.beat);
    clearTimeout(this.awake);
    clearTimeout(this.watchdog);
    this.silence.stop();
    this.mirrors.stop();
    this.spares?.stop();
    this.closeSilent();
  }

  private closeSilent() {
    this.silent?.close();
    this.silent = undefined;
  }

  /** tell reports what keeps the client from its gate. */
  private tell(why: string) {
    this.trouble = why;
    this.report({ state: "disconnected", why });
  }

  /** again decides what to do after a connection, or an attempt to make one, has ended. */
  private again(bye: Goodbye | undefined, why: string, least = 0) {
    if (this.ended) return;
    const min = this.options.backoffMin ?? 100, max = this.options.backoffMax ?? 5_000;
    const ceiling = Math.min(max, min * 2 ** Math.min(this.attempts++, 16));
    let pause = ceiling / 2 + Math.random() * ceiling / 2;
    switch (bye?.reason) {
      case Reason.Move:
        this.url = bye.addr;
        if (!this.moved) this.attempts = pause = 0; // two gates that end may send it to and fro
        this.moved = true;
        break;
      case Reason.Reload: this.forget(); pause = 0; break;
      case Reason.Protocol: this.forget(); break; // sending the same again would end the same way
      case Reason.Denied:
        if (this.token !== "") { this.forget(); break; }
        // The token may have grown old on its way, as on a device that slept. A text is the server's last word.
        if (bye.text || this.denied) return this.end(bye.text || "denied");
        this.denied = true;
        this.ticket = undefined;
        break;
      case Reason.Replaced: return this.end("replaced by another login");
      case Reason.Kicked: return this.end(bye.text || "kicked");
      case Reason.Version: return this.end("protocol version");
      case Reason.Duplicate: return this.end("already connected");
      case undefined:
        if (this.token === "" || this.attempts > 2) this.ticket = undefined;
        break;
      default:
        // Otherwise this gate has the session still, and needs no login to go on.
        if (this.token === "" || bye?.reason === Reason.Busy || bye?.reason === Reason.Shutdown) this.ticket = undefined;
        least = bye?.retry ?? 0;
    }
    pause = Math.max(pause, least * (1 + Math.random() / 4)); // not all at once
    if (pause > 0 && why !== this.trouble) this.tell(why);
    if (this.ended) return; // a callback has closed the client
    this.retry = setTimeout(() => void this.connect(), pause);
  }

  private handle(m: Incoming, size: number) {
    switch (m.kind) {
      case "welcome": return this.welcome(m.welcome);
      case "push":
        if (m.push.seq === 0) this.silence.expect(true);
        else this.silence.pushed(this.heard);
        this.mirrors.pushed(m.push.event);
        if (this.fresh(m.push.seq, size)) this.deliver(m.push.event, m.push.data, m.push.seq === 0);
        return;
      case "reply": if (this.fresh(m.reply.seq, size, m.reply.request === 0)) this.reply(m.reply); return;
      case "lost": if (this.fresh(m.seq, size)) this.report({ state: "lossy", lost: m.count }); return;
      case "pong":
        this.accepted(m.lastRequest);
        this.contact = m.millis;
        if (m.stamp === 0) return; // the gate only shows that it is alive
        this.roundTrip = Math.max(0, this.now() - m.stamp);
        this.silence.measured(this.roundTrip);
        this.clock.read(m.millis, this.roundTrip, this.now());
    }
  }

  private deliver(event: number, data: Uint8Array, volatile: boolean) {
    guard(this.options.onPush, { event, data, volatile, session: this.sessions, reload: (why) => this.reload(why) });
  }

  private welcome(w: Welcome) {
    this.token = w.token;
    this.acksProbes = w.version >= VERSION_PROBES;
    this.contact ||= 1;
    this.since = this.now();
    this.pinged = this.ticked = this.heard;
    this.denied = this.moved = false;
    if (!w.resumed) this.sessions++;
    this.trouble = "";
    this.maxFrame = w.maxFrame || this.maxFrame;
    this.heartbeat = w.heartbeat || this.heartbeat;
    this.ready = true;
    this.accepted(w.lastRequest);
    this.acking();
    this.write(encodeAck(this.lastSeq)); // retires the older token
    this.ping(); // for the gate's time
    for (const p of this.pending) if (p.seq > w.lastRequest) this.write(p.raw);
    this.closeSilent();
    this.silence.start(w, this.heartbeat, this.greeted);
    if (this.pending.length > 0) this.silence.expect();
    clearInterval(this.beat);
    this.beat = setInterval(() => this.tick(), this.heartbeat);
    this.report({ state: w.resumed ? "resumed" : "connected", gate: w.gate });
    if (this.ready) this.mirrors.start(w.resumed); // a callback may have closed the client
  }

  /**
   * tick runs every heartbeat, on a hidden page perhaps once a minute: without an unanswered ping
   * a long silence means nothing.
   */
  private tick() {
    const socket = this.socket, now = this.now(), unanswered = this.heard < this.pinged;
    const slept = now - this.ticked > 2 * this.heartbeat;
    this.ticked = now;
    if (socket && unanswered && now - this.heard > 3 * this.heartbeat) return this.drop(socket, undefined, "silence");
    this.ping();
    this.silence.awaitAnswer(this.heard);
    if (!socket || !slept) return;
    // The gate has usually closed the connection meanwhile, and the client has missed that.
    clearTimeout(this.awake);
    const asked = this.pinged;
    this.awake = setTimeout(() => { if (this.heard < asked) this.drop(socket, undefined, "silence"); }, AWAKE);
  }

  private ping() { this.pinged = this.now(); this.acking(); this.write(encodePing(this.pinged, this.lastSeq)); }

  /** acking notes that the frame about to be written acknowledges everything. */
  private acking() { this.acked = this.lastSeq; this.unacked = 0; }

  /** fresh checks the sequence number of a frame of size bytes and reports whether it is new. */
  private fresh(seq: number, size: number, isProbe = false): boolean {
    if (seq === 0) return true;
    if (seq <= this.lastSeq) return false;
    if (seq !== this.lastSeq + 1) throw new Error("gap in the sequence numbers");
    this.lastSeq = seq;
    this.unacked += size;
    // No timer delays the answer to a probe, because browsers hold back the timers of hidden pages.
    const isDue = isProbe && this.acksProbes || seq - this.acked >= ACK_EVERY || this.unacked >= ACK_BYTES;
    if (isDue) { this.acking(); this.write(encodeAck(seq)); }
    return true;
  }

  /** accepted forgets one-way requests that the gate has. */
  private accepted(last: number) { this.pending = this.pending.filter((p) => p.done || p.seq > last); }

  private reply(r: Reply) {
    const answered = this.pending.find((p) => p.seq === r.request);
    this.pending = this.pending.filter((p) => p.seq !== r.request && (p.done || p.seq > r.request));
    if (!answered?.done) return;
    clearTimeout(answered.done.timer);
    if (r.code === 0) answered.done.resolve(r.data);
    else answered.done.reject(new StatusError(r.code, r.user, r.text));
  }

  /** forget gives the session up: what is unanswered is in doubt. */
  private forget() {
    this.token = "";
    this.ticket = undefined;
    this.fail(new InDoubtError("session lost"));
    this.next = 1;
    this.lastSeq = this.acked = this.unacked = 0;
    this.report({ state: "reload" });
  }

  private fail(why: Error) {
    const pending = this.pending;
    this.pending = [];
    for (const p of pending) {
      if (!p.done) continue;
      clearTimeout(p.done.timer);
      p.done.reject(why);
    }
  }

  private end(why: string) {
    if (this.ended) return;
    this.ended = true;
    this.ready = false;
    clearTimeout(this.retry);
    const socket = this.socket;
    this.socket = undefined;
    socket?.close();
    this.release();
    this.fail(new Error(`client ended: ${why}`));
    this.report({ state: "ended", why });
  }

  private write(raw: Uint8Array<ArrayBuffer>) {
    if (this.socket?.readyState === 1) this.transmit(this.socket, raw);
  }

  /** transmit gives the platform's socket an ArrayBuffer, because mini games accept no view of one. */
  private transmit(socket: WebSocket, raw: Uint8Array<ArrayBuffer>) {
    const given = this.options.WebSocket, isGlobal = typeof WebSocket !== "undefined" && given === WebSocket;
    socket.send(given && !isGlobal ? raw : raw.buffer);
  }

  private report(s: State) { guard(this.options.onState, s); }
}

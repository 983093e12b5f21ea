// SPDX-License-Identifier: MIT

import { RefusedError, type Ticket } from "./login.js";

/** Dialer is what Spares needs of its client. */
export interface Dialer {
  login(): Promise<Ticket>;
  /** pauseAfter returns the least milliseconds to wait after login has failed with err. */
  pauseAfter(err: unknown): number;
  open(url: string): WebSocket;
  /** opened receives the first spare connection that opens. */
  opened(socket: WebSocket, ticket: Ticket): void;
}

/** The longest time of a timer, in milliseconds: one of more fires at once. */
export const LONGEST = 2 ** 31 - 1;

/**
 * Spares dials the other gates that the login endpoint names while a dial hangs, because a host without
 * power does not refuse a connection. No dial is given up for another one: the link may only be slow.
 */
export class Spares {
  private readonly sockets = new Map<string, WebSocket>(); // by URL
  private timer: ReturnType<typeof setTimeout> | undefined;
  private stopped = false;

  /** first is the URL of the client's own dial. pause is the milliseconds until the first login; 0 means never. */
  constructor(private readonly first: string, pause: number, private readonly dialer: Dialer) {
    if (pause > 0) this.askAfter(pause);
  }

  /** stop closes the connections that were not passed to opened, and ignores a login that is under way. */
  stop(): void {
    this.stopped = true;
    clearTimeout(this.timer);
    for (const socket of this.sockets.values()) socket.close();
    this.sockets.clear();
  }

  private askAfter(pause: number): void {
    this.timer = setTimeout(() => void this.ask(1.5 * pause), Math.min(pause, LONGEST));
  }

  private async ask(pause: number): Promise<void> {
    try {
      this.dial(await this.dialer.login());
    } catch (err) {
      if (err instanceof RefusedError) return; // the client continues, because a resume needs no ticket
      pause = Math.max(pause, this.dialer.pauseAfter(err));
    }
    if (!this.stopped) this.askAfter(pause);
  }

  private dial(ticket: Ticket): void {
    if (this.stopped || ticket.url === this.first || this.sockets.has(ticket.url)) return;
    const socket = this.dialer.open(ticket.url);
    this.sockets.set(ticket.url, socket);
    socket.onerror = () => undefined; // some WebSocket classes throw an error that has no listener
    socket.onopen = () => {
      if (this.stopped) return;
      this.sockets.delete(ticket.url);
      this.stop();
      this.dialer.opened(socket, ticket);
    };
  }
}

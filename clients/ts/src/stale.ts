// SPDX-License-Identifier: MIT

/** The event of the pushes that views take. */
export const LIVE = 127;

/**
 * The types of the two pushes for view 0 with which the client tells its mirrors of a new session;
 * see "Mirrors and new sessions" in gate/PROTOCOL.md.
 */
export const MARK_STALE = 0, EMPTY_STALE = 2;

/**
 * The milliseconds that the server has in a new session to show a view again. Until then the mirror
 * keeps its state, so that an unchanged value does not flicker.
 */
const STALE_FOR = 1_000;

/** StaleMirrors makes those pushes for a client. */
export class StaleMirrors {
  private used = false; // a push for mirrors has arrived
  private stale = false; // MARK_STALE was delivered, and EMPTY_STALE was not
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly deliver: (event: number, data: Uint8Array) => void) {}

  /** pushed notes a push of the server. */
  pushed(event: number): void { this.used ||= event === LIVE; }

  /** start is called after each welcome, and stop when that connection ends. */
  start(resumed: boolean): void {
    const renewed = !resumed && this.used;
    this.stale ||= renewed;
    if (!this.stale) return;
    this.timer = setTimeout(() => {
      this.stale = false;
      this.tell(EMPTY_STALE);
    }, STALE_FOR);
    if (renewed) this.tell(MARK_STALE);
  }

  stop(): void { clearTimeout(this.timer); }

  private tell(what: number): void { this.deliver(LIVE, Uint8Array.of(what, 0, 0)); }
}

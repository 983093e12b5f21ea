// SPDX-License-Identifier: MIT

/** The least milliseconds from one click to the next action. A double click is at most that long. */
const HOLD = 500;

/**
 * Pending admits one action of the player at a time. The whole page shares it, because the first click of
 * a double click can put another button under the pointer.
 */
export class Pending {
  /** An action waits for the server. */
  running = false;
  private hold: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly changed: () => void) {}

  /** busy is true while an action runs, and for at least HOLD. */
  get busy(): boolean { return this.running || this.hold !== undefined; }

  /** run does nothing while another action runs. */
  async run(action: () => Promise<unknown>): Promise<void> {
    if (this.running) return;
    this.running = true;
    clearTimeout(this.hold);
    this.hold = setTimeout(() => {
      this.hold = undefined;
      this.changed();
    }, HOLD);
    this.changed();
    try {
      await action();
    } finally {
      this.running = false;
      this.changed();
    }
  }
}

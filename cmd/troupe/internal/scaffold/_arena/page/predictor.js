// SPDX-License-Identifier: MIT

// Client-side prediction: moves the player's own runner before the server has confirmed its steps.

/** @typedef {number[]} Vector */
/** The server's position after step number ack, and its number of waiting steps. @typedef {{ pos: Vector, ack: number, backlog: number }} Confirmed */
/**
 * @typedef {object} Movement
 * @property {number} tick the server's interval, in milliseconds
 * @property {() => Vector | undefined} read returns the direction, or undefined to stand still
 * @property {(pos: Vector, direction: Vector) => Vector} step returns the position after one step
 * @property {(number: number, direction: Vector) => void} send
 */

const MAX_PENDING = 20; // unconfirmed steps, at which the runner waits for the server
const LOST_AFTER = 2000; // milliseconds after which an unconfirmed step is taken back
const EASE = 100; // milliseconds in which most of a correction is drawn

export class Predictor {
  /** @type {{ number: number, direction: Vector, sentAt: number }[]} */
  pending = [];
  number = 0; // of the last step
  stride = [0, 0]; // how far the current step leads
  error = [0, 0]; // the part of the corrections that is not drawn yet

  /** @param {Movement} movement @param {Confirmed} server changes in place @param {number} now */
  constructor(movement, server, now) {
    this.movement = movement;
    this.server = server;
    this.target = [...server.pos]; // the position after all pending steps
    this.stepTime = movement.tick;
    this.stepEnd = this.drawnAt = now;
  }

  /** Returns the position to draw. Call it once for each picture. @param {number} now @returns {Vector} */
  position(now) {
    this.reconcile(now);
    this.walk(now);
    this.drawnAt = now;
    const remaining = (this.stepEnd - now) / this.stepTime;
    return this.target.map((target, axis) => target - remaining * this.stride[axis] + this.error[axis]);
  }

  /** Repeats the unconfirmed steps from the server's position. @param {number} now */
  reconcile(now) {
    const { pos, ack } = this.server, fade = Math.exp((this.drawnAt - now) / EASE);
    this.number = Math.max(this.number, ack); // after a reload
    this.pending = this.pending.filter((step) => step.number > ack && now - step.sentAt < LOST_AFTER);
    const target = this.pending.reduce((at, step) => this.movement.step(at, step.direction), [...pos]);
    this.error = this.error.map((error, axis) => fade * (error + this.target[axis] - target[axis]));
    this.target = target;
  }

  /** Takes and sends the steps that are due. @param {number} now */
  walk(now) {
    const { tick, read, step, send } = this.movement;
    this.stepEnd = Math.max(this.stepEnd, now - 4 * tick); // a hidden page draws no pictures
    while (this.stepEnd < now) {
      const direction = read(), from = this.target;
      if (!direction || this.pending.length >= MAX_PENDING) {
        this.stepEnd = now; // the next picture can begin a step
        return;
      }
      this.number++;
      send(this.number, direction);
      this.pending.push({ number: this.number, direction, sentAt: now });
      this.target = step(from, direction);
      this.stride = this.target.map((target, axis) => target - from[axis]);
      this.stepTime = this.server.backlog > 1 ? 1.2 * tick : tick; // lets the server catch up after a stall
      this.stepEnd += this.stepTime;
    }
  }
}

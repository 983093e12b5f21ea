// SPDX-License-Identifier: MIT

// The room of the cases game/arena/*, with the rules of ../game/arena.

import { schema, t } from "@colyseus/schema";
import { Room } from "colyseus";

const SEATS = 4;
const COINS = 8;
const SIZE = 480;
const TICKS_PER_SECOND = 20; // also the default rate of patches
const MATCH_TICKS = 180 * TICKS_PER_SECOND;
const SPEED = 8; // per tick
const REACH = 18;

const coordinate = () => t.quantized({ min: 0, max: SIZE }); // 16 bits

const Runner = schema({ x: coordinate(), y: coordinate(), coins: t.uint16() }, "Runner");
const Coin = schema({ x: t.uint16(), y: t.uint16() }, "Coin");
const ArenaState = schema({ seconds: t.uint16(), runners: t.array(Runner), coins: t.array(Coin) }, "ArenaState");

const clamp = (value) => Math.min(Math.max(value, 0), SIZE);

function place(coin) {
  coin.x = 20 + Math.floor(Math.random() * (SIZE - 40));
  coin.y = 20 + Math.floor(Math.random() * (SIZE - 40));
  return coin;
}

/** A match begins with its fourth player. */
export class Arena extends Room {
  maxClients = SEATS;
  state = new ArenaState({ seconds: 0 });
  ticks = MATCH_TICKS; // left
  directions = []; // by seat

  messages = {
    steer: (client, { x, y }) => {
      const length = Math.max(Math.hypot(x, y), 1);
      if (Number.isFinite(length)) {
        this.directions[client.userData.seat] = { x: x / length, y: y / length };
      }
    },
  };

  onJoin(client) {
    const seat = this.directions.length;
    client.userData = { seat };
    this.directions.push({ x: 0, y: 0 });
    this.state.runners.push(new Runner({ x: 40 + (seat % 2) * 400, y: 40 + Math.floor(seat / 2) * 400, coins: 0 }));
    if (this.directions.length === SEATS) {
      this.begin();
    }
  }

  onLeave(client) {
    this.directions[client.userData.seat] = { x: 0, y: 0 };
  }

  begin() {
    this.lock();
    for (let i = 0; i < COINS; i++) {
      this.state.coins.push(place(new Coin()));
    }
    this.setTimestep(() => this.step(), 1000 / TICKS_PER_SECOND);
  }

  step() {
    const { runners, coins } = this.state;
    runners.forEach((runner, seat) => {
      const x = clamp(runner.x + SPEED * this.directions[seat].x);
      const y = clamp(runner.y + SPEED * this.directions[seat].y);
      runner.x = x;
      runner.y = y;
      coins.forEach((coin) => {
        if ((x - coin.x) ** 2 + (y - coin.y) ** 2 < REACH ** 2) {
          runner.coins++;
          place(coin);
        }
      });
    });
    this.ticks--;
    this.state.seconds = Math.ceil(this.ticks / TICKS_PER_SECOND);
    if (this.ticks === 0) {
      this.disconnect();
    }
  }
}

// SPDX-License-Identifier: MIT

// Draws the floor, the coins and the runners, once for each picture of the screen.

import { Smooth } from "@troupe/client";
import { $ } from "./dom.js";
import { Status } from "./game.js";
import { Predictor } from "./predictor.js";
import { joined, match, me, runners } from "./session.js";
import { movement, SIZE } from "./steering.js";

const TILE = 40, RUNNER_RADIUS = 14, COIN_RADIUS = 9;
const FADE = 350; // milliseconds in which a collected coin disappears

/** By seat. */
export const COLORS = ["#4cc9f0", "#ff6b9d", "#7ee081", "#b794ff"];

const canvas = $("floor"), pen = canvas.getContext("2d");

// Smooth interpolates the other runners between the server's ticks. It must not extrapolate, because runners often stop.
const smooth = new Smooth(runners, (runner) => runner.pos, { ahead: 0 });
/** The player's own runner. @type {Predictor | undefined} */
let own;

/** Where each seat's runner was drawn last, and the angle in which it looks. @type {{ x: number, y: number, angle: number }[]} */
const drawn = [];
runners.onEnter(({ state: { seat, pos: [x, y] } }) => { drawn[seat] = { x, y, angle: Math.atan2(SIZE / 2 - y, SIZE / 2 - x) }; });

/** The coins that were just collected. @type {{ x: number, y: number, at: number }[]} */
let collected = [];
match.on((state) => state, (now, before) => {
  if (now.room.key !== before?.room.key) return; // another match
  const moved = before.coins.filter((coin, i) => coin.x !== now.coins[i].x);
  const { seat } = me.state.at, isOwn = now.scores[seat] > before.scores[seat];
  const at = performance.now() + (isOwn ? 0 : smooth.delay); // an interpolated runner arrives later
  collected = [...collected.filter((coin) => coin.at > performance.now() - FADE), ...moved.map((coin) => ({ ...coin, at }))];
});

/** @param {number} now */
function draw(now) {
  requestAnimationFrame(draw);
  if ($("match").hidden) return;
  const pixels = Math.round(canvas.clientWidth * devicePixelRatio); // one for each pixel of the screen
  if (canvas.width !== pixels) canvas.width = canvas.height = pixels;
  pen.setTransform(pixels / SIZE, 0, 0, pixels / SIZE, 0, 0);
  drawTiles();
  if (!joined()) return;
  for (const coin of match.state.coins) drawCoin(coin, now, 0);
  for (const coin of collected) drawCoin(coin, now, Math.min(Math.max((now - coin.at) / FADE, 0), 1));
  smooth.draw(now, ({ state }, x, y) => {
    const isOwn = me.state.at.playing && state.seat === me.state.at.seat;
    if (isOwn && own?.server !== state) own = new Predictor(movement, state, now); // after a join or a deploy
    drawRunner(state.seat, ...(isOwn ? own.position(now) : [x, y]));
  });
}
requestAnimationFrame(draw);

function drawTiles() {
  pen.globalAlpha = 1;
  pen.fillStyle = "#1b2040";
  pen.fillRect(0, 0, SIZE, SIZE);
  pen.fillStyle = "#20264b";
  for (let y = 0; y < SIZE; y += TILE) {
    for (let x = y % (2 * TILE); x < SIZE; x += 2 * TILE) pen.fillRect(x, y, TILE, TILE);
  }
}

/** faded is from 0 to 1. @type {(coin: { x: number, y: number }, now: number, faded: number) => void} */
function drawCoin({ x, y }, now, faded) {
  const radius = COIN_RADIUS * (1 + faded), top = y + 1.5 * Math.sin(now / 250 + x) - 24 * faded;
  pen.globalAlpha = 1 - faded;
  disc(x, top, 1.7 * radius, "#ffc94014");
  disc(x, top + 1.5, radius, "#b9770e");
  disc(x, top, radius, "#ffc940");
  disc(x, top, 0.62 * radius, "#f0a818");
}

/** @type {(seat: number, x: number, y: number) => void} */
function drawRunner(seat, x, y) {
  const member = match.state.room.members[seat], last = drawn[seat];
  if (!member || member.status === Status.Gone) return;
  const angle = Math.hypot(x - last.x, y - last.y) > 0.3 ? Math.atan2(y - last.y, x - last.x) : last.angle;
  drawn[seat] = { x, y, angle };
  pen.globalAlpha = member.status === Status.Absent ? 0.35 : 1;
  disc(x, y + 4, RUNNER_RADIUS, "#0005");
  if (seat === me.state.at.seat) disc(x, y, RUNNER_RADIUS + 3, "#fff");
  disc(x, y, RUNNER_RADIUS, COLORS[seat]);
  for (const side of [-0.75, 0.75]) {
    const eyeX = x + 7 * Math.cos(angle + side), eyeY = y + 7 * Math.sin(angle + side);
    disc(eyeX, eyeY, 4.4, "#fff");
    disc(eyeX + 1.6 * Math.cos(angle), eyeY + 1.6 * Math.sin(angle), 2.3, "#12152b");
  }
  const label = seat === me.state.at.seat ? "You" : member.name;
  Object.assign(pen, { font: "bold 13px system-ui, sans-serif", textAlign: "center", fillStyle: COLORS[seat] });
  const inset = pen.measureText(label).width / 2 + 4; // keeps the label on the floor
  pen.fillText(label, Math.min(Math.max(x, inset), SIZE - inset), y < 40 ? y + 32 : y - 23);
}

/** @type {(x: number, y: number, radius: number, color: string) => void} */
function disc(x, y, radius, color) {
  pen.fillStyle = color;
  pen.beginPath();
  pen.arc(x, y, radius, 0, 2 * Math.PI);
  pen.fill();
}

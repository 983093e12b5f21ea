// SPDX-License-Identifier: MIT

// Steers the runner by the keyboard, or by dragging a finger or the mouse.

import { $ } from "./dom.js";
import { arena, match, me } from "./session.js";

export const SIZE = 480; // these four values follow game/arena.go
const TICKS_PER_SECOND = 20, MARGIN = 16, SPEED = 8;

const KEYS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1], KeyA: [-1, 0], KeyD: [1, 0], KeyW: [0, -1], KeyS: [0, 1] };
const STICK_RADIUS = 40; // pixels of dragging for full speed

const pressed = new Set();
/** The finger, and where it has touched down. @type {{ id: number, x: number, y: number } | undefined} */
let origin;
let dragged = [0, 0];

/** How the player's own runner moves. step must match Walk and run in game/arena.go. @type {import("./predictor.js").Movement} */
export const movement = {
  tick: 1000 / TICKS_PER_SECOND,
  read() {
    const offline = !$("connection").hidden || $("match").hidden;
    const stopped = match.state.countdown > 0 || match.state.room.over || me.state.at.paused || offline;
    const direction = [...pressed].reduce(([x, y], key) => [x + KEYS[key][0], y + KEYS[key][1]], dragged);
    return stopped || Math.hypot(...direction) === 0 ? undefined : direction;
  },
  step(pos, direction) {
    const length = Math.max(Math.hypot(...direction), 1);
    return pos.map((from, axis) => Math.min(Math.max(from + SPEED * direction[axis] / length, MARGIN), SIZE - MARGIN));
  },
  send: (number, [x, y]) => arena.sendWalk(number, x, y),
};

function release() {
  [origin, dragged] = [undefined, [0, 0]];
  $("stick").hidden = true;
}

addEventListener("keydown", (event) => {
  const shortcut = event.ctrlKey || event.metaKey || event.altKey;
  if (!KEYS[event.code] || shortcut || !me.state.at.playing || $("match").hidden) return;
  event.preventDefault();
  pressed.add(event.code);
});
addEventListener("keyup", (event) => pressed.delete(event.code));
addEventListener("blur", () => pressed.clear());

$("match").onpointerdown = (event) => {
  if (origin || !me.state.at.playing || event.target.closest("button")) return;
  origin = { id: event.pointerId, x: event.clientX, y: event.clientY };
  $("match").setPointerCapture(event.pointerId);
  Object.assign($("stick"), { hidden: false, style: `left: ${origin.x}px; top: ${origin.y}px` });
};
$("match").onpointermove = (event) => {
  if (event.pointerId !== origin?.id) return;
  const x = event.clientX - origin.x, y = event.clientY - origin.y, length = Math.max(Math.hypot(x, y), STICK_RADIUS);
  dragged = [x / length, y / length];
  $("stick").style.setProperty("--knob", dragged.map((axis) => `${axis * STICK_RADIUS}px`).join(" "));
};
for (const type of ["pointerup", "pointercancel"]) addEventListener(type, (event) => { if (event.pointerId === origin?.id) release(); });

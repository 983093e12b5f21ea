// SPDX-License-Identifier: MIT

// Steers the runner by the keyboard, or by dragging a finger or the mouse.

import { $ } from "./dom.js";
import { arena, me } from "./session.js";

const KEYS = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1], KeyA: [-1, 0], KeyD: [1, 0], KeyW: [0, -1], KeyS: [0, 1] };
const STICK_RADIUS = 40; // pixels of dragging for full speed

const pressed = new Set();
/** The finger, and where it has touched down. @type {{ id: number, x: number, y: number } | undefined} */
let origin;
let dragged = [0, 0], sent = "", sentAt = 0;

/** Sends a changed direction. It also repeats the direction, because a one-way command can be lost in a reconnect. */
function send() {
  if (!me.state.at.playing || !$("connection").hidden) return;
  const direction = [...pressed].reduce(([x, y], key) => [x + KEYS[key][0], y + KEYS[key][1]], dragged);
  if (String(direction) === sent && performance.now() - sentAt < 500) return;
  [sent, sentAt] = [String(direction), performance.now()];
  arena.sendSteer(...direction);
}
setInterval(send, 40); // a client may send 50 messages a second

function release() {
  [origin, dragged] = [undefined, [0, 0]];
  $("stick").hidden = true;
}

addEventListener("keydown", (event) => {
  const shortcut = event.ctrlKey || event.metaKey || event.altKey;
  if (!KEYS[event.code] || shortcut || !me.state.at.playing) return;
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

// SPDX-License-Identifier: MIT

import { CORNERS, SIDE, type Board } from "./rules.js";

const cells = Array.from({ length: SIDE * SIDE }, () => document.createElement("i"));

export function makeBoard(into: HTMLElement): void { into.append(...cells); }

/** For each seat, the rotation of the board that puts its corner at the lower left. */
const turns: ((x: number, y: number) => [number, number])[] = [
  (x, y) => [x, y],
  (x, y) => [SIDE - 1 - x, SIDE - 1 - y],
  (x, y) => [y, SIDE - 1 - x],
  (x, y) => [SIDE - 1 - y, x],
];

/** drawBoard draws a board, rotated for a seat. signs has the symbol in each player's corner. */
export function drawBoard(b: Board, seat: number, signs: string[], hint = new Set<number>()): void {
  const turn = turns[seat] ?? turns[0]!;
  const owner = new Array<number>(cells.length), model = new Array<number>(cells.length);
  b.owners.forEach((o, i) => {
    const [x, y] = turn(i % SIDE, Math.floor(i / SIDE));
    owner[y * SIDE + x] = o;
    model[y * SIDE + x] = i;
  });
  const same = (at: number, dx: number, dy: number) => {
    const x = at % SIDE + dx, y = Math.floor(at / SIDE) + dy;
    return x >= 0 && y >= 0 && x < SIDE && y < SIDE && owner[y * SIDE + x] === owner[at];
  };
  cells.forEach((cell, at) => {
    const i = model[at]!, home = CORNERS.indexOf(i), mine = owner[at] !== 0;
    const look = `c${b.colours[i]}${mine ? " own" : ""}${hint.has(i) ? " hint" : ""}`;
    if (cell.className !== look) {
      // The new colour spreads from the owner's corner.
      const from = CORNERS[owner[at]! - 1] ?? i;
      const way = Math.abs(from % SIDE - i % SIDE) + Math.abs(Math.floor(from / SIDE) - Math.floor(i / SIDE));
      cell.style.transitionDelay = hint.size ? "0s" : `${way * 25}ms`;
      cell.className = look;
    }
    // Adjacent fields of one owner form one shape: only its outer corners are round.
    const round = (dx: number, dy: number) => mine && (same(at, dx, 0) || same(at, 0, dy)) ? "0" : "36%";
    cell.style.borderRadius = [round(-1, -1), round(1, -1), round(1, 1), round(-1, 1)].join(" ");
    cell.textContent = mine && home >= 0 ? signs[home] ?? "" : "";
  });
}

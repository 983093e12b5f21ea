// SPDX-License-Identifier: MIT

// A copy of the rules in board.go, for previews of a move. The server decides the result.

export const SIDE = 12, COLOURS = 7;

/** The first field of each seat. */
export const CORNERS = [SIDE * (SIDE - 1), SIDE - 1, 0, SIDE * SIDE - 1];

export interface Board { colours: Uint8Array; owners: Uint8Array }

/** wins returns the fields that a seat gets with a colour. */
export function wins(b: Board, seat: number, colour: number): Set<number> {
  const won = new Set<number>(), reached = [...b.owners.keys()].filter((i) => b.owners[i] === seat + 1);
  for (let i = reached.pop(); i !== undefined; i = reached.pop()) {
    for (const next of neighbours(i)) {
      if (b.owners[next] !== 0 || b.colours[next] !== colour || won.has(next)) continue;
      won.add(next);
      reached.push(next);
    }
  }
  return won;
}

function neighbours(i: number): number[] {
  const x = i % SIDE, all = [i - SIDE, i + SIDE].filter((n) => n >= 0 && n < SIDE * SIDE);
  if (x > 0) all.push(i - 1);
  if (x < SIDE - 1) all.push(i + 1);
  return all;
}

/** isFree reports whether no seat has the colour. */
export const isFree = (b: Board, seats: number, colour: number) => CORNERS.slice(0, seats).every((at) => b.colours[at] !== colour);

/** demo returns the boards of a game between two computer players, who each look one move ahead. */
export function* demo(): Generator<Board> {
  for (;;) {
    const b = { colours: new Uint8Array(SIDE * SIDE).map(() => Math.random() * COLOURS), owners: new Uint8Array(SIDE * SIDE) };
    CORNERS.slice(0, 2).forEach((at, seat) => { b.colours[at] = seat; b.owners[at] = seat + 1; });
    yield b;
    for (let turn = 0; b.owners.includes(0) && turn < 60; turn++) {
      const seat = turn % 2, choice = Array.from({ length: COLOURS }, (_, c) => c).filter((c) => isFree(b, 2, c))
        .map((colour) => ({ colour, won: wins(b, seat, colour) })).sort((x, y) => y.won.size - x.won.size)[0]!;
      for (const i of choice.won) b.owners[i] = seat + 1;
      b.owners.forEach((owner, i) => { if (owner === seat + 1) b.colours[i] = choice.colour; });
      yield b;
    }
  }
}

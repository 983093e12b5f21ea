// SPDX-License-Identifier: MIT

// The lines of a zone, the dungeon, and the fight against a boss.

import { useState } from "preact/hooks";
import { Bar } from "./icons";
import { CRYPT, type World } from "./world";

export function WorldPanel({ world }: { world: World }) {
  const { at, party: lastParty } = world.sheet.state, [party, setParty] = useState(lastParty);
  const enter = (e: Event) => {
    e.preventDefault();
    (document.activeElement as HTMLElement | null)?.blur();
    void world.attempt(() => world.player!.enterDungeon(party.trim()));
  };
  return (
    <>
      <ul class="letters">
        {world.lines.map((line, i) => {
          const isHere = line.key === at.room && at.playing, isFull = line.players >= line.maxPlayers;
          return (
            <li key={line.key}>
              <div><b>{world.zone?.name}, line {i + 1}</b><span>{line.players} of {line.maxPlayers} players</span></div>
              <button class="quiet" data-watch={i + 1} onClick={() => void world.watchLine(line.key)}>Watch</button>
              <button data-switch={i + 1} disabled={isHere || isFull} onClick={() => void world.attempt(() => world.player!.switchLine(line.key))}>
                {isHere ? "Here" : isFull ? "Full" : "Join"}
              </button>
            </li>
          );
        })}
      </ul>
      <p class="dim">The Crypt is a dungeon for up to five players who enter the same party name. Its guards wait east of the entrance.</p>
      <form class="write" onSubmit={enter}>
        <input id="party" placeholder="Party name" aria-label="Party name" value={party} maxLength={16} onInput={(e) => setParty((e.target as HTMLInputElement).value)} />
        <button disabled={party.trim().length < 3}>Enter the Crypt</button>
      </form>
      <button id="home" class="quiet" onClick={() => void world.attempt(() => world.player!.returnHome())}>Return to town</button>
    </>
  );
}

/** Fight shows the dungeon's progress, and the boss with its damage ranking. */
export function Fight({ world }: { world: World }) {
  const { boss, dungeon } = world.line.state, inCrypt = world.zone?.zone === CRYPT;
  if (!boss.name && !inCrypt && !world.watching) return null;
  return (
    <section class="fight glass" aria-label="Boss">
      {world.watching && <header><b>You are watching</b><button id="play" class="quiet" onClick={() => void world.join()}>Play</button></header>}
      {inCrypt && <header id="progress"><b>The Crypt</b><span>{dungeon.cleared ? "cleared; take the loot" : `${dungeon.slain} of ${dungeon.monsters} slain`}</span></header>}
      {boss.name && <Bar kind="boss" part={boss.hp / boss.maxHp} text={`${boss.name}: ${boss.hp > 0 ? `${boss.hp} / ${boss.maxHp}` : "defeated"}`} />}
      <ol class="rank" id="damage">
        {boss.ranking.map((a) => <li key={a.name} class={a.name === world.self?.name ? "me" : ""}><b>{a.name}</b><em>{a.damage}</em></li>)}
      </ol>
    </section>
  );
}

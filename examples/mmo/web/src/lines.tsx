// SPDX-License-Identifier: MIT

// The lines of a zone, the dungeon, and the fight against a boss.

import { ActionButton, ActionForm } from "./action";
import { useDraft } from "./hooks";
import { Bar } from "./icons";
import { CRYPT, type World } from "./world";

function Lines({ world }: { world: World }) {
  const { at } = world.sheet.state, { lines, zone } = world, player = world.player!;
  const hasOther = lines.some((line) => line.key !== at.room && line.players < line.maxPlayers);
  const offersNew = lines.length > 0 && !hasOther && zone?.zone !== CRYPT;
  return (
    <ul class="letters">
      {lines.map((line, i) => {
        const isHere = line.key === at.room && at.playing, isFull = line.players >= line.maxPlayers;
        return (
          <li key={line.key}>
            <div><b>Line {i + 1}</b><span>{line.players} of {line.maxPlayers} players</span></div>
            <ActionButton class="quiet" data-watch={i + 1} action={() => world.watchLine(line.key)}>Watch</ActionButton>
            <ActionButton data-switch={i + 1} disabled={isHere || isFull} action={() => player.switchLine(line.key)}>
              {isHere ? "Here" : isFull ? "Full" : "Join"}
            </ActionButton>
          </li>
        );
      })}
      {offersNew && (
        <li>
          <div><b>Line {lines.length + 1}</b><span>opens when you join it</span></div>
          <ActionButton data-switch={lines.length + 1} action={() => player.switchToOtherLine()}>Join</ActionButton>
        </li>
      )}
    </ul>
  );
}

export function WorldPanel({ world }: { world: World }) {
  const [party, setParty] = useDraft("party", world.sheet.state.party);
  const enter = () => {
    (document.activeElement as HTMLElement | null)?.blur();
    return world.player!.enterDungeon(party.trim());
  };
  return (
    <>
      <Lines world={world} />
      <p class="dim">The Crypt is a dungeon for up to five players who enter the same party name. Its guards wait east of the entrance.</p>
      <ActionForm action={enter}>
        <input id="party" placeholder="Party name" aria-label="Party name" value={party} maxLength={16} onInput={(e) => setParty(e.currentTarget.value)} />
        <ActionButton disabled={party.trim().length < 3}>Enter the Crypt</ActionButton>
      </ActionForm>
      <ActionButton id="home" class="quiet" action={() => world.player!.returnHome()}>Return to town</ActionButton>
    </>
  );
}

/** Fight shows the dungeon's progress, and the boss with its damage ranking. */
export function Fight({ world }: { world: World }) {
  const { boss, dungeon } = world.line.state, inCrypt = world.zone?.zone === CRYPT;
  if (!boss.name && !inCrypt && !world.watching) return null;
  const ownName = world.self!.name, places = boss.ranking.map((attacker, i) => ({ ...attacker, place: i + 1 }));
  if (world.damagePlace && !places.some((p) => p.name === ownName)) places.push({ ...world.damagePlace, name: ownName });
  return (
    <section class="fight glass" aria-label="Boss">
      {world.watching && <header><b>You are watching</b><ActionButton id="play" class="quiet" action={() => world.player!.join()}>Play</ActionButton></header>}
      {inCrypt && <header id="progress"><b>The Crypt</b><span>{dungeon.cleared ? "cleared; take the loot" : `${dungeon.slain} of ${dungeon.monsters} slain`}</span></header>}
      {boss.name && <Bar kind="boss" part={boss.hp / boss.maxHp} text={`${boss.name}: ${boss.hp > 0 ? `${boss.hp} / ${boss.maxHp}` : "defeated"}`} />}
      <ol class="rank" id="damage">
        {places.map((p) => <li key={p.name} class={p.name === ownName ? "me" : ""}><i>{p.place}</i><b>{p.name}</b><em>{p.damage}</em></li>)}
      </ol>
    </section>
  );
}

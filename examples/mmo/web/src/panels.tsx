// SPDX-License-Identifier: MIT

import { useEffect, useState } from "preact/hooks";
import { ActionButton, ActionForm } from "./action";
import { useDraft, usePoll } from "./hooks";
import { Glyph, ItemIcon } from "./icons";
import type { Standing, Ware } from "./game";
import type { World } from "./world";

type Props = { world: World };

const effect = (w: Ware) =>
  [w.heal && `heals ${w.heal}`, w.attack && `+${w.attack} attack`, w.defense && `+${w.defense} defense`].filter(Boolean).join(", ") || "for sale";

const Price = ({ gold }: { gold: bigint }) => <span class="gold"><Glyph name="coin" />{String(gold)}</span>;

const Loading = ({ failed }: { failed: boolean }) => <p class="dim">{failed ? "The server cannot show this now. The page keeps trying." : "Loading…"}</p>;

export function BagPanel({ world }: Props) {
  const failed = usePoll(() => world.refreshWares());
  const bag = world.bag();
  if (bag.length === 0) return <p class="dim">Empty. Slimes leave jelly behind, wolves pelts.</p>;
  if (world.wares.size === 0) return <Loading failed={failed} />;
  return (
    <ul class="wares">
      {bag.map((item) => {
        const w = world.wares.get(item);
        if (!w) return null;
        return (
          <li key={item} data-item={item}>
            <ItemIcon name={w.icon} />
            <div><b>{w.name} <small>×{world.sheet.state.bag.get(item)}</small></b><span>{effect(w)}</span></div>
            {w.heal > 0 && <ActionButton action={() => world.eat(item)}>Use</ActionButton>}
            <ActionButton class="quiet" action={() => world.sell(w)}>Sell <Price gold={w.price / 2n} /></ActionButton>
          </li>
        );
      })}
    </ul>
  );
}

export function ShopPanel({ world }: Props) {
  const failed = usePoll(() => world.refreshWares());
  if (world.wares.size === 0) return <Loading failed={failed} />;
  return (
    <>
      <ul class="wares">
        {[...world.wares.values()].filter((w) => w.sold).map((w) => (
          <li key={w.item}>
            <ItemIcon name={w.icon} />
            <div><b>{w.name}</b><span>{effect(w)}</span></div>
            <ActionButton data-buy={w.item} disabled={world.sheet.state.gold < w.price} action={() => world.buy(w)}>Buy <Price gold={w.price} /></ActionButton>
          </li>
        ))}
      </ul>
      <p class="dim">“Bought” means that it is in the database, whatever node dies next.</p>
    </>
  );
}

function Inbox({ world }: Props) {
  const failed = usePoll(() => world.refreshMail());
  useEffect(() => {
    world.newMail = 0;
    world.changed();
  }, [world.newMail]);
  if (!world.letters) return <Loading failed={failed} />;
  if (world.letters.length === 0) return <p class="dim">No letters.</p>;
  return (
    <ul class="letters">
      {world.letters.map((l) => (
        <li key={String(l.id)}>
          <div><b>{l.from}</b><span>{l.text || l.subject}</span></div>
          {l.gold > 0n && <Price gold={l.gold} />}
          {l.count > 0 && <span>{l.count}× {world.wares.get(l.item)?.name}</span>}
          <ActionButton action={() => world.claim(l.id)}>{l.gold > 0n || l.count > 0 ? "Take" : "Done"}</ActionButton>
        </li>
      ))}
    </ul>
  );
}

export function MailPanel({ world }: Props) {
  const [to, setTo] = useDraft("letter to"), [text, setText] = useDraft("letter text"), [gold, setGold] = useDraft("letter gold");
  const send = async () => {
    await world.write(to.trim(), text, BigInt(gold));
    setText("");
    setGold("");
    world.notice("The letter is on its way.");
  };
  const isEmpty = text.trim() === "" && BigInt(gold) === 0n;
  return (
    <>
      <Inbox world={world} />
      <ActionForm action={send}>
        <input placeholder="to" aria-label="To" value={to} maxLength={16} onInput={(e) => setTo(e.currentTarget.value)} />
        <GoldInput aria-label="Gold" gold={gold} setGold={setGold} />
        <input class="text" placeholder="Text" aria-label="Text" value={text} maxLength={200} onInput={(e) => setText(e.currentTarget.value)} />
        <ActionButton disabled={to.trim().length < 3 || isEmpty}>Send</ActionButton>
      </ActionForm>
    </>
  );
}

/** GoldInput accepts only digits. It ignores any other edit, so that a pasted "1.5" does not become 15. */
export function GoldInput({ gold, setGold, ...props }: { gold: string; setGold: (digits: string) => void; id?: string; "aria-label": string }) {
  const edit = (input: HTMLInputElement) => {
    if (/^\d*$/.test(input.value)) setGold(input.value);
    else input.value = gold;
  };
  return <input {...props} placeholder="gold" inputMode="numeric" autoComplete="off" maxLength={9} value={gold} onInput={(e) => edit(e.currentTarget)} />;
}

function OwnGuild({ world }: Props) {
  const [guild, setGuild] = useState<{ name: string; members: string[] }>();
  const failed = usePoll(async () => setGuild({ name: await world.player!.guildName(), members: await world.player!.guildMembers() }));
  if (!guild) return <Loading failed={failed} />;
  return (
    <>
      {guild.name ? <p>You belong to <b>{guild.name}</b>.</p> : <p>Your guild does not exist. Leave it to join another one.</p>}
      <ul class="names">{guild.members.map((m) => <li key={m}>{m}</li>)}</ul>
      <ActionButton class="quiet" action={() => world.player!.leaveGuild()}>Leave</ActionButton>
    </>
  );
}

export function GuildPanel({ world }: Props) {
  const [name, setName] = useDraft("guild"), { guild } = world.sheet.state;
  if (guild) return <OwnGuild key={guild} world={world} />;
  const isShort = name.trim().length < 3;
  return (
    <ActionForm action={() => world.player!.joinGuild(name.trim())}>
      <input class="text" placeholder="Name of the guild" aria-label="Name of the guild" value={name} maxLength={16} onInput={(e) => setName(e.currentTarget.value)} />
      <ActionButton disabled={isShort}>Join</ActionButton>
      <ActionButton disabled={isShort} action={() => world.player!.foundGuild(name.trim())}>Found</ActionButton>
    </ActionForm>
  );
}

function RankRow({ place, standing, isOwn }: { place: number | bigint; standing: Pick<Standing, "name" | "level" | "xp">; isOwn: boolean }) {
  return <li class={isOwn ? "me" : ""}><i>{String(place)}</i><b>{standing.name}</b><span>level {standing.level}</span><em>{String(standing.xp)} XP</em></li>;
}

export function RankPanel({ world }: Props) {
  const [top, setTop] = useState<Standing[]>(), [place, setPlace] = useState<bigint>();
  const failed = usePoll(async () => {
    setTop(await world.player!.ranking());
    setPlace(await world.player!.rankPlace());
  });
  if (!top) return <Loading failed={failed} />;
  const { id, name } = world.self!, { level, xp } = world.sheet.state;
  const isBelow = place !== undefined && place > top.length && !top.some((s) => s.id === id);
  return (
    <ol class="rank">
      {top.map((s, i) => <RankRow key={String(s.id)} place={i + 1} standing={s} isOwn={s.id === id} />)}
      {isBelow && <RankRow place={place} standing={{ name, level, xp }} isOwn />}
    </ol>
  );
}

// SPDX-License-Identifier: MIT

// The trade window. It shows the trade in the player's synchronized state.

import { StatusError } from "@troupe/client";
import { useState } from "preact/hooks";
import { ActionButton, ActionForm } from "./action";
import { useDraft, usePoll } from "./hooks";
import { Glyph, ItemIcon } from "./icons";
import { GoldInput } from "./panels";
import { Kind } from "./view";
import type { World } from "./world";

type Props = { world: World };
type Goods = World["sheet"]["state"]["trade"]["give"];

const CONFLICT = 19; // game.ErrTradeConflict

/** request sends a request, and repeats it if the partner has sent one at the same moment. */
async function request(send: () => Promise<unknown>): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await send();
    } catch (err) {
      if (!(err instanceof StatusError) || err.user !== CONFLICT || attempt === 5) throw err;
      await new Promise((done) => setTimeout(done, Math.random() * 100));
    }
  }
}

function Invite({ world }: Props) {
  const [name, setName] = useDraft("partner");
  const open = (to: string) => request(() => world.player!.openTrade(to));
  const [near] = useState(() => [...world.view.entities.values()] // a fixed list, so that buttons do not move
    .filter((e) => e.is.kind === Kind.Player && e.handle !== world.me)
    .sort((a, b) => Math.hypot(a.x - world.x, a.y - world.y) - Math.hypot(b.x - world.x, b.y - world.y))
    .slice(0, 6).map((e) => e.is.name));
  return (
    <>
      <ActionForm action={() => open(name.trim())}>
        <input id="partner" placeholder="Name of a player" aria-label="Name of a player" value={name} maxLength={16} onInput={(e) => setName(e.currentTarget.value)} />
        <ActionButton disabled={name.trim().length < 3}>Trade</ActionButton>
      </ActionForm>
      <div class="write">{near.map((n) => <ActionButton key={n} class="quiet" action={() => open(n)}>{n}</ActionButton>)}</div>
    </>
  );
}

function Side({ world, id, title, goods, confirmed }: Props & { id: string; title: string; goods: Goods; confirmed: boolean }) {
  return (
    <div id={id} class={confirmed ? "offer confirmed" : "offer"}>
      <b>{title}</b>
      <span class="gold"><Glyph name="coin" />{String(goods.gold)}</span>
      {goods.items.map((s) => <span key={s.item}>{s.count}× {world.wares.get(s.item)?.name ?? `item ${s.item}`}</span>)}
      <small>{confirmed ? "✓ confirmed" : "not confirmed"}</small>
    </div>
  );
}

function Window({ world }: Props) {
  const { trade, bag } = world.sheet.state, { id, revision, give } = trade, player = world.player!;
  const [gold, setGold] = useState(give.gold ? String(give.gold) : "");
  usePoll(() => world.refreshWares());
  const offered = (item: number) => give.items.find((s) => s.item === item)?.count ?? 0;
  const setCount = (item: number, count: number) => {
    const items = [...give.items.filter((s) => s.item !== item), { item, count }].filter((s) => s.count > 0);
    return request(() => player.offerTrade(id, { gold: give.gold, items }));
  };
  const typed = BigInt(gold || "0"), items = [...new Set([...world.bag(), ...give.items.map((s) => s.item)])];
  return (
    <>
      <div class="offers" aria-live="polite">
        <Side world={world} id="give" title="You give" goods={give} confirmed={trade.confirmed} />
        <Side world={world} id="get" title={`${trade.partnerName} gives`} goods={trade.get} confirmed={trade.partnerConfirmed} />
      </div>
      <ActionForm action={() => request(() => player.offerTrade(id, { gold: typed, items: [...give.items] }))}>
        <GoldInput id="trade-gold" aria-label="Gold to offer" gold={gold} setGold={setGold} />
        <ActionButton disabled={typed === give.gold}>Offer gold</ActionButton>
      </ActionForm>
      <ul class="wares">
        {items.map((item) => {
          const w = world.wares.get(item), name = w?.name ?? `item ${item}`, owned = bag.get(item) ?? 0;
          return (
            <li key={item}>
              <ItemIcon name={w?.icon ?? ""} />
              <div><b>{name} <small>×{owned}</small></b></div>
              <ActionButton aria-label={`Offer one ${name} less`} disabled={offered(item) === 0} action={() => setCount(item, Math.min(offered(item) - 1, owned))}>−</ActionButton>
              <ActionButton aria-label={`Offer one ${name} more`} disabled={offered(item) >= owned} action={() => setCount(item, offered(item) + 1)}>+</ActionButton>
            </li>
          );
        })}
      </ul>
      <div class="write decide">
        <ActionButton id="trade-confirm" class="primary" disabled={trade.confirmed || typed !== give.gold} action={() => request(() => player.confirmTrade(id, revision))}>
          {trade.confirmed ? "Waiting…" : "Confirm"}
        </ActionButton>
        <ActionButton id="trade-cancel" action={() => request(() => player.cancelTrade(id))}>Cancel</ActionButton>
      </div>
    </>
  );
}

export function TradePanel({ world }: Props) {
  const { id } = world.sheet.state.trade;
  return id === 0n ? <Invite world={world} /> : <Window key={String(id)} world={world} />;
}

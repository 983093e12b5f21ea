// SPDX-License-Identifier: MIT

import { render } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ClusterPanel } from "./cluster";
import { Chat } from "./chat";
import { Ended, Login } from "./entry";
import { useWorld } from "./hooks";
import { Bar, Glyph } from "./icons";
import { listen } from "./input";
import { BagPanel, GuildPanel, MailPanel, RankPanel, ShopPanel } from "./panels";
import { Renderer } from "./render";
import { Fight, WorldPanel } from "./lines";
import { Tasks } from "./tasks";
import { TradePanel } from "./trade";
import { world, type World } from "./world";
import "./style.css";

type Props = { world: World };

/** previous returns the experience points at which a level begins. */
function previous(level: number): number { return (level * (level - 1) / 2) * 50; }

function Portrait({ world }: Props) {
  const s = world.sheet.state;
  const from = s.level === 1 ? 0 : previous(s.level), span = Number(s.nextXp) - from;
  return (
    <section class="portrait glass">
      <div class="level" title="Level">{s.level}</div>
      <div class="stats">
        <header><b>{world.self?.name}</b><span class="gold" id="gold"><Glyph name="coin" />{String(s.gold)}</span></header>
        <Bar kind="hp" part={world.hp / s.maxHp} text={`${world.hp} / ${s.maxHp}`} />
        <Bar kind="xp" part={(Number(s.xp) - from) / Math.max(span, 1)} text={`${s.xp} / ${s.nextXp} XP`} />
      </div>
    </section>
  );
}

/** trouble returns what keeps the player from playing, or "". */
function trouble({ link, sheet }: World): string {
  if (link === "lost") return "Connection lost. Finding another gate…";
  if (!sheet.shown) return "Loading your character…";
  return sheet.state.at.paused ? "This line is paused. You can leave it under World." : "";
}

/** Controls are the buttons of a touch screen. They act at pointerdown, because a second finger does not click. */
function Controls({ world }: Props) {
  const attack = (on: boolean) => () => { world.attacking = on; };
  return (
    <div class="actions">
      <button class="eat" aria-label="Eat or drink" onPointerDown={() => world.snack()} onClick={(e) => { if (e.detail === 0) world.snack(); }}>
        <Glyph name="heal" />
      </button>
      <button class="strike" aria-label="Strike" onClick={() => world.strike(performance.now())}
        onPointerDown={attack(true)} onPointerUp={attack(false)} onPointerLeave={attack(false)}>
        <Glyph name="sword" />
      </button>
    </div>
  );
}

const PANELS = { world: WorldPanel, bag: BagPanel, shop: ShopPanel, trade: TradePanel, mail: MailPanel, guild: GuildPanel, rank: RankPanel };
type PanelName = keyof typeof PANELS;
const TITLES: Record<PanelName, string> = { world: "World", bag: "Bag", shop: "Shop", trade: "Trade", mail: "Mail", guild: "Guild", rank: "Ranking" };

function Game({ world }: Props) {
  const [open, setOpen] = useState<PanelName | undefined>();
  const panel = useRef<HTMLElement>(null);
  const { trade } = world.sheet.state, isLoaded = world.sheet.shown; // without the sheet, all its values are zero

  const close = () => {
    const hasFocus = panel.current?.contains(document.activeElement);
    if (hasFocus) document.getElementById(`open-${open}`)?.focus();
    setOpen(undefined);
  };
  useEffect(() => {
    const closeOnEscape = (e: KeyboardEvent) => {
      const isInChat = e.target instanceof Element && e.target.closest(".chat");
      if (e.key === "Escape" && !isInChat) setOpen(undefined);
    };
    addEventListener("keydown", closeOnEscape);
    return () => removeEventListener("keydown", closeOnEscape);
  }, []);
  useEffect(() => { // an offer does not replace the panel that the player is using
    if (trade.id === 0n || open === "trade") return;
    if (open) world.notice(`${trade.partnerName} wants to trade. Open Trade to answer.`);
    else setOpen("trade");
  }, [trade.id]);

  const Panel = open && PANELS[open], problem = trouble(world);
  return (
    <>
      <nav class="menu glass">
        {(Object.keys(PANELS) as PanelName[]).map((name) => (
          <button key={name} id={`open-${name}`} class={open === name ? "on" : ""} title={TITLES[name]} aria-label={TITLES[name]} aria-expanded={open === name}
            onClick={() => setOpen(open === name ? undefined : name)}>
            <Glyph name={name} /><span>{TITLES[name]}</span>
            {name === "trade" && trade.id !== 0n && <em>!</em>}
            {name === "mail" && world.newMail > 0 && <em>{world.newMail}</em>}
          </button>
        ))}
      </nav>
      {Panel && isLoaded && (
        <section class="panel glass" aria-label={TITLES[open]} ref={panel}>
          <header><Glyph name={open} /><h2>{TITLES[open]}</h2><button class="close" aria-label="Close" onClick={close}>×</button></header>
          <Panel world={world} />
        </section>
      )}
      <Chat world={world} />
      {isLoaded && <Portrait world={world} />}
      <div class="goals">
        <div class="notices" aria-live="polite">{world.notices.map((n) => <div key={n.id}>{n.text}</div>)}</div>
        <Tasks world={world} />
        <Fight world={world} />
      </div>
      <ClusterPanel world={world} />
      {problem && <div class="lost" role="status">{problem}</div>}
      <Controls world={world} />
    </>
  );
}

function App() {
  const world = useWorld();
  if (world.ending && world.hasClient) return <Ended name={world.name} ending={world.ending} />;
  return world.self ? <Game world={world} /> : <Login world={world} />;
}

const canvas = document.querySelector<HTMLCanvasElement>("#world")!;
listen(world, canvas);
new Renderer(canvas, world).start();
world.watch();
render(<App />, document.querySelector("#hud")!);

// The browser test reads window.world. It is also available in the browser's console.
Object.assign(window, { world });

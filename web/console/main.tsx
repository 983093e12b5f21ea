// SPDX-License-Identifier: MIT

import { render, type JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import "uplot/dist/uPlot.min.css";
import "../kit/kit.css";
import "./console.css";
import { decoded } from "../kit/address";
import { get, type About } from "../kit/desk";
import { clock, zone } from "../kit/format";
import { useLook } from "../kit/look";
import { Trouble, useWatched, type Mount, type Place } from "../kit/screen";
import type { Slots } from "../kit/slots";
import { say, type Lang } from "../kit/text";
import { ActorScreen } from "./actor";
import { AuditScreen } from "./audit";
import { ClusterScreen, KindsScreen, Stale } from "./cluster";
import { FaultsScreen } from "./faults";
import { Menu } from "./menu";
import { Search } from "./search";
import { CallsScreen, DocumentsScreen } from "./trouble";
import type { Cluster } from "./types";
import { t } from "./words";

const here = { base: "" };
const links: Pick<Place, "actor"> = { actor: (ref) => `#/actor/${encodeURIComponent(ref)}` };

const openActor = (ref: string): void => { location.hash = `/actor/${encodeURIComponent(ref)}`; };

/** pageName in gate/room/page.go. */
const ROOMS = "troupe-rooms";
const searchRooms = (text: string): void => { location.hash = `/page/${ROOMS}/${encodeURIComponent(String(new URLSearchParams({ text })))}`; };

/** The screen and its arguments. A typed address can have an actor's slash without an escape. */
function parts(): string[] {
  const [screen = "", ...rest] = location.hash.replace(/^#\/?/, "").split("/").map(decoded);
  return screen === "actor" ? [screen, rest.join("/")] : [screen, rest[0] ?? "", rest.slice(1).join("/")];
}

/** A page of another package, which brings its own screen. */
function Module({ name, path, about, lang, slots }: { name: string; path: string; about: About; lang: Lang; slots?: Slots | undefined }): JSX.Element {
  const box = useRef<HTMLDivElement>(null), [trouble, setTrouble] = useState<Error>();
  useEffect(() => {
    const element = box.current;
    let leave: (() => void) | undefined, gone = false;
    setTrouble(undefined);
    // The address is relative to the page, not to this file.
    (import(new URL(`${name}/screen.js`, document.baseURI).href) as Promise<{ mount: Mount }>).then(({ mount }) => {
      if (gone || !element) return;
      leave = mount(element, {
        ...links, about, lang, path, slots, base: `${name}/`,
        go: (to) => { location.hash = `/page/${name}/${encodeURIComponent(to)}`; },
      });
    }, setTrouble);
    return () => {
      gone = true;
      leave?.();
    };
  }, [name, path, about, lang, slots]);
  return <><Trouble why={trouble} /><div ref={box} /></>;
}

function App(): JSX.Element {
  const { theme, lang, turn, translate } = useLook();
  const [about, setAbout] = useState<About>(), [denied, setDenied] = useState<Error>(), [[screen = "", of = "", rest = ""], setPath] = useState(parts);
  const [all, trouble] = useWatched<Cluster>(here, "api/cluster?history=0");
  const [past] = useWatched<Cluster>(here, "api/cluster", 15_000);
  useEffect(() => {
    get<About>("desk.json").then(setAbout, setDenied);
    const moved = (): void => {
      setPath(parts());
      scrollTo(0, 0);
    };
    addEventListener("hashchange", moved);
    return () => removeEventListener("hashchange", moved);
  }, []);
  const name = all?.name || about?.node || "troupe";
  const isSupport = !!about?.support && !about.may?.includes("change"), isStart = isSupport && screen === "";
  const found = trouble || isSupport ? 0 : all?.findings.length ?? 0;
  useEffect(() => {
    document.title = `${found ? `(${found}) ` : ""}${screen === "actor" ? of : name} · ${about?.label || t(isSupport ? "findPlayer" : "cluster")}`;
  }, [found, name, about, screen, of, lang]);
  const rooms = about?.pages.includes(ROOMS) && about.may?.includes("read") ? searchRooms : undefined;
  const body = (): JSX.Element | null => {
    if (!about) return null;
    if (isStart) return <section class="start"><h1>{t("findPlayer")}</h1><p class="dim">{t("findNote")}</p><Search shortcut focused go={openActor} rooms={rooms} /></section>;
    if (screen === "actor") {
      const part = (page: string, slots?: Slots): JSX.Element | false => about.pages.includes(page) && <Module name={page} path={`actor/${of}`} about={about} lang={lang} slots={slots} />;
      return <ActorScreen key={of} of={of} about={about} all={all} place={links} account={(slots) => part("accounts", slots)} room={part(ROOMS)} boards={part("leaderboards")} history={part("history")} />;
    }
    if (screen === "audit") return <AuditScreen place={links} />;
    if (screen === "faults") return <FaultsScreen place={links} />;
    if (screen === "calls") return <CallsScreen place={links} />;
    if (screen === "documents") return <DocumentsScreen place={links} />;
    if (screen === "page" && !about.pages.includes(of)) return <Trouble why={new Error(`${t("noPage")} ${of}`)} />;
    if (screen === "page") return <Module name={of} path={rest} about={about} lang={lang} />;
    if (!all) return null;
    return (
      <>
        {trouble && <Stale since={all.at} />}
        <div class={trouble ? "stale" : ""}>
          {screen === "kinds" ? <KindsScreen all={all} /> : <ClusterScreen all={all} stale={!!trouble} past={past} about={about} place={links} theme={theme} />}
        </div>
      </>
    );
  };
  return (
    <>
      <header class="top">
        <a class="home" href="#/">{name}{about?.label && <small>{about.label}</small>}</a>
        {about && !isStart && <Search shortcut go={openActor} rooms={rooms} />}
        <span class="rest" />
        {all && <time class="wide" dateTime={all.at}>{clock(all.at, true)} <small>{zone()}</small></time>}
        <button class="plain" onClick={translate}>{lang === "en" ? "中文" : "English"}</button>
        <button class="plain" aria-label={say("Switch between light and dark theme", "浅色或深色")} onClick={turn}>{theme === "dark" ? "☀" : "☾"}</button>
      </header>
      {about ? <Menu about={about} lang={lang} current={screen === "page" ? `page/${of}` : screen} isSupport={isSupport} findings={found} /> : <nav />}
      <main><Trouble why={denied ?? trouble} />{body()}</main>
    </>
  );
}

const app = document.getElementById("app");
if (app) render(<App />, app);

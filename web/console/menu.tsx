// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { get, type About } from "../kit/desk";
import { say, type Lang } from "../kit/text";
import { t } from "./words";

/** A screen: its path after "#/", its title, and a number of findings. */
interface Entry { to: string; title: string; badge?: number }

/** The library's pages outside of the group Game, by the names under which they are mounted. */
const PLAYER_PAGES = ["accounts", "history", "leaderboards"], SERVER_PAGES = ["queue", "voters", "fixes"];

/** The titles of the other packages' pages. */
function useTitles(about: About): Map<string, Record<Lang, string>> {
  const [titles, setTitles] = useState(new Map<string, Record<Lang, string>>());
  useEffect(() => {
    void Promise.all(about.pages.map(async (name) => {
      const title = await get<Record<Lang, string>>(`${name}/screen.json`).catch(() => ({ en: name, zh: name }));
      return [name, title] as const;
    })).then((all) => setTitles(new Map(all)));
  }, [about]);
  return titles;
}

interface Props { about: About; lang: Lang; current: string; isSupport: boolean; findings: number }

/** The screens in groups. On a phone, a button at the bottom opens them. */
export function Menu({ about, lang, current, isSupport, findings }: Props): JSX.Element {
  const titles = useTitles(about), [open, setOpen] = useState(false);
  const pages = (belongs: (name: string) => boolean): Entry[] =>
    about.pages.filter(belongs).map((name) => ({ to: `page/${name}`, title: titles.get(name)?.[lang] ?? name }));
  const own = (...screens: ("audit" | "cluster" | "kinds" | "faults" | "calls" | "documents")[]): Entry[] => screens.map((to) => ({ to, title: t(to) }));
  const players = [
    ...(isSupport ? [{ to: "", title: t("findPlayer") }] : []),
    ...pages((name) => PLAYER_PAGES.includes(name)),
    ...(about.may?.includes("read") ? own("audit") : []),
  ];
  const game = pages((name) => !PLAYER_PAGES.includes(name) && !SERVER_PAGES.includes(name));
  const servers = [
    ...(isSupport ? own("cluster") : [{ to: "", title: t("cluster"), badge: findings }, ...own("kinds", "faults", "calls", "documents")]),
    ...pages((name) => SERVER_PAGES.includes(name)),
  ];
  const group = (title: string, entries: Entry[]): JSX.Element | false => entries.length > 0 && (
    <section aria-label={title}><span>{title}</span>{entries.map((e) => (
      <a key={e.to} href={`#/${e.to}`} aria-current={e.to === current ? "page" : undefined} onClick={() => setOpen(false)}>{e.title}{!!e.badge && <b>{e.badge}</b>}</a>
    ))}</section>
  );
  return (
    <nav aria-label={say("Screens", "页面")} class={open ? "open" : ""}>
      <div>{group(t("playersGroup"), players)}{group(t("gameGroup"), game)}{group(t("serversGroup"), servers)}</div>
      <button aria-expanded={open} onClick={() => setOpen(!open)}>{t("menu")}{findings > 0 && <b>{findings}</b>}</button>
    </nav>
  );
}

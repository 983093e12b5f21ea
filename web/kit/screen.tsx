// SPDX-License-Identifier: MIT

import { render, type ComponentChildren, type ComponentType, type JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Ask, type Plan } from "./ask";
import { get, post, watch, type About } from "./desk";
import { useName } from "./names";
import type { Slots } from "./slots";
import { say, speak, type Lang } from "./text";

/** What a screen is given by the page around it: its own, or the console. */
export interface Place {
  about: About;
  lang: Lang;
  /** The address of the screen's own handler, "" or "queue/". */
  base: string;
  /** The link to an actor, if something here shows actors. */
  actor(ref: string): string | undefined;
  /** What follows the screen's name in the address of the console, and how to change it. */
  path: string;
  go(path: string): void;
  /** Only the accounts' screen gets these, on the console's page of a player. */
  slots?: Slots | undefined;
}

/** What screen.js exports as `mount`. It returns what takes the screen away. */
export type Mount = (element: HTMLElement, place: Place) => () => void;

/** Makes a Mount of a component. */
export function screen(Screen: ComponentType<{ place: Place }>): Mount {
  return (element, place) => {
    speak(place.lang);
    render(<Screen place={place} />, element);
    return () => render(null, element);
  };
}

/** The value that `address` answers, asked for again while somebody looks, and why there is none. With a `body`, the request is a POST. */
export function useWatched<T>(place: Pick<Place, "base">, address: string, every = 1000, body?: object): [value: T | undefined, trouble: Error | undefined] {
  const request = JSON.stringify([address, body]);
  const [state, setState] = useState<{ of: string; value?: T; trouble?: Error }>({ of: request });
  useEffect(() => {
    setState({ of: request });
    return watch(
      (signal) => (body ? post<T>(place.base + address, body, signal) : get<T>(place.base + address, signal)),
      (value) => setState({ of: request, value }),
      (trouble) => setState((old) => ({ ...old, trouble })),
      every,
    );
  }, [place.base, request, every]);
  return state.of === request ? [state.value, state.trouble] : [undefined, undefined];
}

/** Opens the dialogue before an act. The result is the dialogue to be drawn, and the function that opens it. */
export function useAsk(about: About): [dialogue: JSX.Element | null, ask: (plan: Plan) => void] {
  const [plan, setPlan] = useState<Plan | null>(null);
  return [plan && <Ask plan={plan} about={about} close={() => setPlan(null)} />, setPlan];
}

/** A triangle: trouble. */
export const Sign = (): JSX.Element => (
  <svg class="sign" viewBox="0 0 12 12" role="img" aria-label={say("problem", "问题")}><path d="M6 .8 11.6 11H.4z" /></svg>
);

/** Why there is nothing to see; nothing if there is no reason. */
export const Trouble = ({ why }: { why: Error | undefined }): JSX.Element | null =>
  why ? <p class="trouble" role="alert"><Sign /><span>{why.message}</span></p> : null;

/** Says that a list is empty. If a source of the list has failed, `unless` is truthy, and the text is "unknown" instead. */
export const None = ({ unless, children }: { unless: unknown; children: ComponentChildren }): JSX.Element => (
  <p class="empty">{unless ? say("Unknown: some of the data cannot be read now.", "未知：部分数据目前无法读取。") : children}</p>
);

/** The reference of an actor. With a console, it is a link and follows the display name. */
export function Ref({ of, place }: { of: string; place: Pick<Place, "actor"> }): JSX.Element {
  const to = place.actor(of), name = useName(of, to);
  return to ? <span>{name && <><bdi class="player">{name}</bdi>{" "}</>}<a class="ref" href={to}>{of}</a></span> : <code>{of}</code>;
}

/** A part of a page with a title, and a remark at its right. */
export const Panel = ({ title, note, children }: { title: string; note?: ComponentChildren; children?: ComponentChildren }): JSX.Element => (
  <section class="panel"><header><h2>{title}</h2><span>{note}</span></header>{children}</section>
);

/** A table that scrolls within itself on a phone. Cells of columns that begin with "#" are numbers. */
export function Table({ head, children }: { head: string[]; children: ComponentChildren }): JSX.Element {
  return (
    <div class="scroll"><table>
      <thead><tr>{head.map((h) => <th key={h} class={h.startsWith("#") ? "n" : ""}>{h.replace(/^#/, "")}</th>)}</tr></thead>
      <tbody>{children}</tbody>
    </table></div>
  );
}

export type { Plan } from "./ask";

// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { ArgumentInput } from "../kit/argument";
import { quoted } from "../kit/ask";
import { get, post, type About } from "../kit/desk";
import { Trouble, useAsk, type Plan } from "../kit/screen";
import { Arguments } from "./arguments";
import { plain } from "./messages";
import type { Method } from "./types";
import { t } from "./words";

const methodsOf = (actor: string): Promise<Method[]> => get(`api/methods/${encodeURIComponent(actor.slice(0, actor.search(/[@/]/)))}`);

const callCommand = (actor: string, method: Method, args: string[]): string =>
  `troupe call ${[actor, method.name, ...args.map((a, i) => (method.args[i]?.secret ? "…" : a))].map(quoted).join(" ")}`;

/** The support handlers of package room. Each ends a player's match. */
const DESTRUCTIVE = new Set(["AbortRoom", "Leave"]);

/** The buttons of the handlers with //troupe:support, and the outcome of the last call. */
interface SupportCalls { usual: JSX.Element[]; destructive: JSX.Element[]; status: string }

/** `actor` is undefined while the user may not call it. */
export function useSupportCalls(actor: string | undefined, title: string, about: About, ask: (plan: Plan) => void): SupportCalls {
  const [methods, setMethods] = useState<Method[]>([]), [status, setStatus] = useState("");
  useEffect(() => { if (actor) methodsOf(actor).then(setMethods, (why: Error) => setStatus(why.message)); }, [actor]);
  if (!actor) return { usual: [], destructive: [], status: "" };
  const call = (method: Method): void => {
    const args = method.args.map(() => "");
    ask({
      title: `${method.name}: ${title}`, button: method.name, danger: DESTRUCTIVE.has(method.name), command: () => callCommand(actor, method, args),
      children: <Arguments actor={actor} method={method} hasHistory={about.pages.includes("history")} into={args} />,
      run: async (why) => {
        const { result } = await post<{ result: unknown }>("api/call", { ref: actor, method: method.name, args, why });
        setStatus(`${t("done")} ${method.name}${result === null ? "" : ` → ${plain(result)}`}`);
      },
    });
  };
  const buttons = (isDestructive: boolean): JSX.Element[] => methods.filter((m) => m.support && DESTRUCTIVE.has(m.name) === isDestructive)
    .map((m) => <button key={m.name} class={isDestructive ? "danger" : ""} onClick={() => call(m)}>{m.name}…</button>);
  return { usual: buttons(false), destructive: buttons(true), status };
}

/** The form for a call: handlers, their parameters with types, and the same as a command. */
export function Call({ of, about, close }: { of: string; about: About; close: () => void }): JSX.Element | null {
  const [methods, setMethods] = useState<Method[]>(), [name, setName] = useState(""), [args, setArgs] = useState<string[]>([]);
  const [result, setResult] = useState<unknown>();
  const [trouble, setTrouble] = useState<Error>();
  const [dialogue, ask] = useAsk(about);
  useEffect(() => {
    methodsOf(of).then((all) => {
      setMethods(all);
      setName(all[0]?.name ?? "");
    }, setTrouble);
  }, [of]);
  const method = methods?.find((m) => m.name === name);
  const values = (method?.args ?? []).map((_, i) => args[i] ?? "");
  const go = (): void => method && ask({
    title: `${name} ${of}`, button: t("call"), command: () => callCommand(of, method, values),
    run: async (why) => { setResult((await post<{ result: unknown }>("api/call", { ref: of, method: name, args: values, why })).result); },
  });
  return (
    <section class="panel call">{dialogue}<Trouble why={trouble} />
      <header><h2>{t("call")}</h2><button class="plain" onClick={close} aria-label="×">×</button></header>
      <form onSubmit={(e) => { e.preventDefault(); go(); }}>
        <label>{t("handler")}<select value={name} onChange={(e) => { setName(e.currentTarget.value); setArgs([]); setResult(undefined); }}>{methods?.map((m) => <option key={m.name} value={m.name}>{m.name}</option>)}</select></label>
        {method?.args.map((a, i) => <label key={name + i}>{a.name} <small>{a.type}</small><ArgumentInput secret={a.secret} value={values[i]} set={(text) => setArgs(values.with(i, text))} /></label>)}
        <button class="main" disabled={!method}>{t("call")}…</button>
      </form>
      {result !== undefined && <p>{t("result")}: <code>{plain(result)}</code></p>}
    </section>
  );
}

// SPDX-License-Identifier: MIT

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useReducer, useRef, useState } from "preact/hooks";
import { ACTED, NoResponse, type About } from "./desk";
import { usePending } from "./pending";
import { words } from "./text";

const t = words(
  { reason: "Reason (for the audit log)", example: "ticket 5512", same: "Equivalent command", cancel: "Cancel", type: "To confirm, type:", unknown: "The outcome is unknown. Check it before you repeat the action." },
  { reason: "原因（写入审计）", example: "工单 5512", same: "终端中的等效命令", cancel: "取消", type: "请输入以下内容以继续：", unknown: "结果未知，请先确认再重试。" },
);

/** An act that somebody is about to do. */
export interface Plan {
  /** What, and to whom: "Restart player/42". */
  title: string;
  /** The word on the button: "Restart". */
  button: string;
  /** What happens then, and whatever else has to be filled in. */
  children?: ComponentChildren;
  /** The command that does the same, without -why. It is asked again whenever something is filled in. */
  command?: () => string;
  /** Has to be typed first, for what cannot be taken back. */
  type?: string;
  /** The action destroys data, or locks a player out. Give the button that opens the dialog the class `danger` too. */
  danger?: boolean;
  /** Does it. The dialogue closes when that is done, and shows the error when it fails. A returned text is shown as a confirmation. */
  run: (why: string) => Promise<string | void>;
}

/** A word of a command line, in quotes if the shell needs them. */
export const quoted = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`);

const CONFIRMATION_MS = 8000;

/** The confirmation belongs to the document, because an action can remove the component that has started it. */
function showConfirmation(text: string): void {
  document.querySelector(".confirmation")?.remove();
  const note = Object.assign(document.createElement("p"), { className: "confirmation", role: "status", textContent: text });
  document.body.append(note);
  setTimeout(() => note.remove(), CONFIRMATION_MS);
}

/** The dialogue before an act: a reason, the command, and the error if it fails. */
export function Ask({ plan, about, close }: { plan: Plan; about: About; close: () => void }): JSX.Element {
  const box = useRef<HTMLDialogElement>(null), [, again] = useReducer((n: number, _: Event) => n + 1, 0);
  const [why, setWhy] = useState(""), [typed, setTyped] = useState("");
  const { pending, failure, start } = usePending();
  useLayoutEffect(() => box.current?.showModal(), []); // useEffect waits for a frame, and would miss keys
  const ready = !pending && (!about.why || why.trim() !== "") && (!plan.type || typed.trim() === plan.type);
  const submit = (e: Event): void => {
    e.preventDefault();
    if (!ready) return;
    start(async () => {
      const confirmation = await plan.run(why.trim());
      dispatchEvent(new Event(ACTED));
      close();
      if (confirmation) showConfirmation(confirmation);
    });
  };
  return (
    <dialog ref={box} onClose={close} onCancel={(e) => pending && e.preventDefault()} aria-label={plan.title} aria-busy={pending}>
      <form onSubmit={submit} onInput={again} onChange={again}>
        <h2>{plan.title}</h2>
        {plan.children}
        {plan.type && <label>{t("type")} <b>{plan.type}</b><input value={typed} autocomplete="off" onInput={(e) => setTyped(e.currentTarget.value)} /></label>}
        {about.why && <label>{t("reason")}<input value={why} placeholder={t("example")} onInput={(e) => setWhy(e.currentTarget.value)} /></label>}
        {plan.command && <p class="term">{t("same")}<code>{plan.command() + (why.trim() ? ` -why ${quoted(why.trim())}` : "")}</code></p>}
        {failure && <p class="bad" role="alert">{failure.message} {failure instanceof NoResponse && t("unknown")}</p>}
        <footer><button type="button" disabled={pending} onClick={() => box.current?.close()}>{t("cancel")}</button><button class={plan.danger ? "main danger" : "main"} disabled={!ready}>{plan.button}</button></footer>
      </form>
    </dialog>
  );
}

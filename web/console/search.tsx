// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { post } from "../kit/desk";
import { t } from "./words";

interface Found { ref: string; name?: string }

/** maxFound in console/players.go. */
const MAX_FOUND = 20;

/**
 * The search field. Enter leads to the selected result. With `shortcut`, "/" leads to the field. With `focused`, the field gets the focus.
 * With `rooms`, a search without results offers the list of rooms, which knows the nicknames of seated players.
 */
export function Search({ go, shortcut, focused, rooms }: { go: (ref: string) => void; shortcut?: boolean; focused?: boolean; rooms?: (text: string) => void }): JSX.Element {
  const [text, setText] = useState(""), [row, setRow] = useState(0), [open, setOpen] = useState(false);
  const [last, setLast] = useState<{ text: string; found: Found[]; error?: string }>();
  // Enter must not open a player that an earlier text has found.
  const result = last?.text === text ? last : undefined, found = result?.found ?? [];
  const note = result?.error ?? (found.length === 0 ? t("noMatch") : found.length >= MAX_FOUND && t("manyMatches"));
  const box = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (focused) box.current?.focus();
  }, [focused]);
  useLayoutEffect(() => { // useEffect waits for a frame, and would miss keys
    if (!shortcut) return;
    const key = (e: KeyboardEvent): void => {
      const typing = document.activeElement?.matches("input, select, textarea") ?? false;
      if ((e.key === "/" && !typing) || (e.key === "k" && (e.ctrlKey || e.metaKey))) {
        e.preventDefault();
        box.current?.focus();
      }
    };
    addEventListener("keydown", key);
    return () => removeEventListener("keydown", key);
  }, [shortcut]);
  useEffect(() => {
    setLast(undefined);
    setRow(0);
    if (!text.trim()) return;
    let current = true;
    const timer = setTimeout(() => {
      post<Found[]>("api/find", { text }).then(
        (all) => current && setLast({ text, found: all }),
        (why: Error) => current && setLast({ text, found: [], error: why.message }),
      );
    }, 120);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [text]);
  const choose = (f: Found | undefined): void => {
    const ref = f?.ref ?? (/^[^/]+\/./.test(text.trim()) ? text.trim() : "");
    if (!ref) return;
    go(ref);
    setText("");
    box.current?.blur();
  };
  const offersRooms = !!rooms && result?.found.length === 0 && !result.error;
  const searchRooms = (): void => {
    rooms?.(text);
    setText("");
    box.current?.blur();
  };
  const keys = (e: KeyboardEvent): void => {
    if (e.isComposing) return;
    if (e.key === "Enter" && offersRooms) searchRooms();
    else if (e.key === "Enter") choose(found[row]);
    else if (e.key === "Escape") box.current?.blur();
    else if (e.key === "ArrowDown") setRow(Math.min(row + 1, found.length - 1));
    else if (e.key === "ArrowUp") setRow(Math.max(row - 1, 0));
    else return;
    e.preventDefault();
  };
  return (
    <div class="search">
      <input ref={box} type="search" value={text} placeholder={t("jump")} aria-label={t("jump")} autocomplete="off" spellcheck={false}
        onInput={(e) => setText(e.currentTarget.value)} onFocus={() => setOpen(true)} onBlur={() => setOpen(false)} onKeyDown={keys} />{shortcut && <kbd>/</kbd>}
      {open && result && <ul role="listbox">{found.map((f, i) => (
        <li key={f.ref} role="option" aria-selected={i === row} onMouseDown={() => choose(f)}><bdi class="player">{f.name}</bdi> <code>{f.ref}</code></li>
      ))}{note && <li role="status" class={result.error ? "bad" : "dim"}>{note}</li>}
        {offersRooms && <li role="option" aria-selected onMouseDown={searchRooms}>{t("searchRooms")}</li>}
      </ul>}
    </div>
  );
}

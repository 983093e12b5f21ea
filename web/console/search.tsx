// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { get } from "../kit/desk";
import { t } from "./words";

interface Found { ref: string; name?: string }

/** The field at the top: "/" leads there, Enter to the first that it finds. */
export function Search({ go }: { go: (ref: string) => void }): JSX.Element {
  const [text, setText] = useState(""), [found, setFound] = useState<Found[]>([]), [row, setRow] = useState(0), [open, setOpen] = useState(false);
  const box = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const key = (e: KeyboardEvent): void => {
      const typing = document.activeElement?.matches("input, select, textarea") ?? false;
      if ((e.key === "/" && !typing) || (e.key === "k" && (e.ctrlKey || e.metaKey))) {
        e.preventDefault();
        box.current?.focus();
      }
    };
    addEventListener("keydown", key);
    return () => removeEventListener("keydown", key);
  }, []);
  useEffect(() => {
    if (!text.trim()) return setFound([]);
    const ended = new AbortController();
    const timer = setTimeout(() => {
      get<Found[]>(`api/find?q=${encodeURIComponent(text)}`, ended.signal).then((all) => { setFound(all); setRow(0); }, () => setFound([]));
    }, 120);
    return () => {
      ended.abort();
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
  const keys = (e: KeyboardEvent): void => {
    if (e.key === "Enter") choose(found[row]);
    else if (e.key === "Escape") box.current?.blur();
    else if (e.key === "ArrowDown") setRow(Math.min(row + 1, found.length - 1));
    else if (e.key === "ArrowUp") setRow(Math.max(row - 1, 0));
    else return;
    e.preventDefault();
  };
  return (
    <div class="search">
      <input ref={box} type="search" value={text} placeholder={t("jump")} aria-label={t("jump")} autocomplete="off" spellcheck={false}
        onInput={(e) => setText(e.currentTarget.value)} onFocus={() => setOpen(true)} onBlur={() => setOpen(false)} onKeyDown={keys} /><kbd>/</kbd>
      {open && found.length > 0 && <ul role="listbox">{found.map((f, i) => (
        <li key={f.ref} role="option" aria-selected={i === row} onMouseDown={() => choose(f)}><code>{f.ref}</code> {f.name}</li>
      ))}</ul>}
    </div>
  );
}

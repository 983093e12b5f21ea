// SPDX-License-Identifier: MIT

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Glyph } from "./icons";
import { SMALL } from "./screen";
import type { World } from "./world";

const CHANNELS = ["world", "zone", "guild", "whisper"] as const;
const LINE_HEIGHT = 19; // pixels

export function Chat({ world }: { world: World }) {
  const [channel, setChannel] = useState<(typeof CHANNELS)[number]>("world");
  const [to, setTo] = useState("");
  const [line, setLine] = useState("");
  const [open, setOpen] = useState(!SMALL);
  const lines = useRef<HTMLDivElement>(null), field = useRef<HTMLInputElement>(null);
  const follows = useRef(true); // false while the player reads older lines
  const noteScroll = () => {
    const { scrollHeight, scrollTop, clientHeight } = lines.current!;
    follows.current = scrollHeight - scrollTop - clientHeight < LINE_HEIGHT;
  };
  useLayoutEffect(() => {
    if (follows.current || !open) lines.current!.scrollTop = lines.current!.scrollHeight;
  }, [world.chat, open]);
  const [focusRequests, setFocusRequests] = useState(0);
  useLayoutEffect(() => { if (focusRequests > 0) field.current?.focus(); }, [focusRequests]); // a folded chat has no field yet
  useEffect(() => {
    const openOnEnter = (e: KeyboardEvent) => {
      if (e.key !== "Enter" || e.repeat || e.target !== document.body) return;
      e.preventDefault();
      setOpen(true);
      setFocusRequests((n) => n + 1);
    };
    addEventListener("keydown", openOnEnter);
    return () => removeEventListener("keydown", openOnEnter);
  }, []);

  // The field is emptied before the call, so a second Enter sends nothing.
  const say = async (e: Event) => {
    e.preventDefault();
    const text = field.current!.value.trim();
    if (!text) return field.current!.blur();
    field.current!.value = "";
    setLine("");
    follows.current = true;
    const isSent = await world.attempt(() => world.player!.say(channel, to, text));
    if (!isSent) setLine((typed) => typed || text);
  };
  const answer = (from: string) => { setChannel("whisper"); setTo(from.replace(/^to /, "")); };
  return (
    <section class={`chat glass ${open ? "open" : ""}`}>
      <div class="lines" id="chat" ref={lines} onScroll={noteScroll} aria-live="polite">
        {world.chat.length === 0 && <p class="dim">Nobody has said anything yet.</p>}
        {world.chat.slice(open ? 0 : -2).map((c) => (
          <p key={`${c.at} ${c.from} ${c.text}`} class={c.channel}><button tabIndex={-1} onClick={() => answer(c.from)}>{c.from}</button> {c.text}</p>
        ))}
      </div>
      {open && (
        <form onSubmit={say}>
          <select value={channel} aria-label="Channel" onChange={(e) => setChannel((e.target as HTMLSelectElement).value as typeof channel)}>
            {CHANNELS.map((c) => <option key={c} value={c}>{c}</option>)}
          </select>
          {channel === "whisper" && <input class="to" aria-label="To" placeholder="to" value={to} maxLength={16} onInput={(e) => setTo((e.target as HTMLInputElement).value)} />}
          <input id="say" ref={field} aria-label="Say" placeholder="Say something" autoComplete="off" maxLength={200} value={line} onInput={(e) => setLine(e.currentTarget.value)} />
          <button hidden /> {/* without a submit button, Enter does not submit the two fields of a whisper */}
        </form>
      )}
      <button class="fold" aria-label={open ? "Fold chat" : "Open chat"} onClick={() => setOpen(!open)}>{open ? "▾" : <Glyph name="chat" />}</button>
    </section>
  );
}

// SPDX-License-Identifier: MIT

// The screens before and after a session.

import { useEffect, useRef, useState } from "preact/hooks";
import type { Ending } from "./messages";
import { TOUCH } from "./screen";
import type { World } from "./world";

/** RESUME is the key in sessionStorage of the name that enters after a reload of this tab. */
const RESUME = "resume";

export function Login({ world }: { world: World }) {
  const [name, setName] = useState(sessionStorage.getItem(RESUME) ?? localStorage.getItem("name") ?? "");
  useEffect(() => {
    if (sessionStorage.getItem(RESUME)) world.enter(name);
    sessionStorage.removeItem(RESUME);
  }, []);
  const enter = (e: Event) => {
    e.preventDefault();
    world.enter(name);
  };
  const trouble = world.link === "lost" ? "The server does not answer. Trying again…" : "";
  const problem = world.ending?.reason ?? trouble;
  return (
    <div class="login">
      <form class="card" onSubmit={enter}>
        <h1>Greenmeadow</h1>
        <p>A small world on a cluster that you may break.</p>
        <label for="name">Name of your character</label>
        <input id="name" value={name} maxLength={16} autoComplete="off" autoFocus placeholder="3 to 16 letters" onInput={(e) => setName(e.currentTarget.value)} />
        <button class="primary" id="enter" disabled={world.hasClient || name.trim().length < 3}>{world.hasClient ? "Entering…" : "Enter the world"}</button>
        {problem && <p class="error" role="alert">{problem}</p>}
        {TOUCH
          ? <p class="hint">Put a finger on the ground and pull it to walk.</p>
          : (
            <p class="hint">
              <span><kbd>W</kbd><kbd>A</kbd><kbd>S</kbd><kbd>D</kbd> walk</span><span><kbd>Space</kbd> strike</span><span><kbd>Q</kbd> eat</span>
              <span><kbd>Enter</kbd> chat</span><span><kbd>Tab</kbd> menu</span><span><kbd>Esc</kbd> back</span>
            </p>
          )}
      </form>
    </div>
  );
}

/** Ended replaces the game's panels, whose values are out of date. */
export function Ended({ name, ending }: { name: string; ending: Ending }) {
  const card = useRef<HTMLElement>(null);
  useEffect(() => card.current?.focus(), []); // not the button, because the player may be pressing Space
  const resume = () => {
    sessionStorage.setItem(RESUME, name);
    location.reload();
  };
  return (
    <div class="login">
      <section class="card" id="ended" role="alertdialog" aria-labelledby="reason" tabIndex={-1} ref={card}>
        <h2 id="reason">{ending.reason}</h2>
        <button class="primary" onClick={resume}>{ending.next}</button>
      </section>
    </div>
  );
}

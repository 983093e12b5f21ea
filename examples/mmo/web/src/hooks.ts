// SPDX-License-Identifier: MIT

import { useEffect, useReducer, useState } from "preact/hooks";
import { world } from "./world";

const POLL_EVERY = 2000; // milliseconds

function useRender(): () => void {
  const [, again] = useReducer((n: number) => n + 1, 0);
  return () => again(0);
}

/** useWorld re-renders a component when the world has changed. */
export function useWorld() {
  const render = useRender();
  useEffect(() => world.subscribe(render), []);
  return world;
}

/** useDraft is useState for the text of a field, which stays when its panel closes. */
export function useDraft(key: string, initial = ""): [string, (text: string) => void] {
  const render = useRender();
  const set = (text: string) => {
    world.drafts.set(key, text);
    render();
    world.changed(); // the panel may have been closed and opened during an action
  };
  return [world.drafts.get(key) ?? initial, set];
}

/** usePoll calls load at once, and again while the component is shown. It returns whether the last call has failed. */
export function usePoll(load: () => Promise<unknown>): boolean {
  const [failed, setFailed] = useState(false);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined, stopped = false;
    const poll = async () => {
      if (!document.hidden) {
        await load().then(() => setFailed(false), (err) => {
          console.info(err);
          setFailed(true);
        });
      }
      if (!stopped) timer = setTimeout(poll, POLL_EVERY);
    };
    void poll();
    return () => {
      stopped = true;
      clearTimeout(timer);
    };
  }, []);
  return failed;
}

// SPDX-License-Identifier: MIT

// An action of the operator runs once, however often its button is clicked.

import type { ComponentChildren, JSX } from "preact";
import { useRef, useState } from "preact/hooks";

interface Pending {
  pending: boolean;
  /** The error of the last action. */
  failure: Error | undefined;
  /** Runs an action, unless one is pending. */
  start: (action: () => Promise<unknown>) => void;
}

/** For a form or a dialog. A single button uses Action. `ended` gets the error of each action, or undefined. */
export function usePending(ended?: (failure: Error | undefined) => void): Pending {
  const [state, setState] = useState<Omit<Pending, "start">>({ pending: false, failure: undefined });
  const isRunning = useRef(false); // a second click can arrive before the state is drawn
  const end = (failure: Error | undefined): void => {
    isRunning.current = false;
    setState({ pending: false, failure });
    ended?.(failure);
  };
  const start = (action: () => Promise<unknown>): void => {
    if (isRunning.current) return;
    isRunning.current = true;
    setState({ pending: true, failure: undefined });
    action().then(() => end(undefined), (why: unknown) => end(why instanceof Error ? why : new Error(String(why))));
  };
  return { ...state, start };
}

interface Props {
  run: () => Promise<unknown>;
  /** Gets the error of each run, or undefined. */
  failed: (why: Error | undefined) => void;
  class?: string;
  disabled?: boolean;
  children: ComponentChildren;
}

/** A button for an action without a dialog. It ignores the second click of a double click, which a fast response would let through. */
export function Action({ run, failed, children, ...attributes }: Props): JSX.Element {
  const { pending, start } = usePending(failed);
  return <button type="button" {...attributes} aria-busy={pending} onClick={(e) => e.detail <= 1 && start(run)}>{children}</button>;
}

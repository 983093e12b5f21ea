// SPDX-License-Identifier: MIT

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { t } from "./words";

/** The menu of an actor's rare and destructive actions. The style sheet hides it while it has no button. */
export function More({ children }: { children: ComponentChildren }): JSX.Element {
  const box = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const closeIfOutside = (e: Event): void => {
      if (box.current && !e.composedPath().includes(box.current)) box.current.open = false;
    };
    const events = ["pointerdown", "focusin"];
    for (const name of events) addEventListener(name, closeIfOutside);
    return () => { for (const name of events) removeEventListener(name, closeIfOutside); };
  }, []);
  // It runs before an entry opens its dialog, so that a canceled dialog returns the focus to the menu.
  const close = (): void => {
    box.current?.removeAttribute("open");
    box.current?.querySelector("summary")?.focus();
  };
  return (
    <details class="more" ref={box} onKeyDown={(e) => e.key === "Escape" && close()}>
      <summary class="button">{t("moreActions")}</summary>
      <div onClickCapture={close}>{children}</div>
    </details>
  );
}

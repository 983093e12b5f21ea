// SPDX-License-Identifier: MIT

// The top of an actor's page, which the console shares with the screens that it shows on that page.

import { render, type ComponentChildren, type JSX } from "preact";
import { useLayoutEffect } from "preact/hooks";

/** Elements that belong to one screen: for its warnings, and for its entries in the menu of actions. */
export interface Slots { notices: HTMLElement; menu: HTMLElement }

/** Draws its children into a slot. Without the slot, as outside of the console, they stay in place. */
export function Into({ slot, children }: { slot: HTMLElement | undefined; children: ComponentChildren }): JSX.Element | null {
  useLayoutEffect(() => slot && render(<>{children}</>, slot));
  useLayoutEffect(() => slot && (() => render(null, slot)), [slot]);
  return slot ? null : <>{children}</>;
}

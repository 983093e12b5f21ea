// SPDX-License-Identifier: MIT

// Buttons and forms that change something on the server. Each acts once, however often it is clicked,
// and shows a failure as a notice.

import type { ComponentProps } from "preact";
import { world } from "./world";

type Action = () => Promise<unknown>;

/**
 * ActionButton performs its action. Without one, it submits its ActionForm. It uses aria-disabled while an
 * action is pending, because a disabled button loses the keyboard's focus.
 */
export function ActionButton({ action, ...props }: { action?: Action } & ComponentProps<"button">) {
  const click = (e: MouseEvent) => {
    const isEnterInField = e.detail === 0 && document.activeElement instanceof HTMLInputElement && !action;
    const isRepeated = e.detail > 1 || (world.pending.busy && !isEnterInField);
    if (isRepeated) e.preventDefault();
    else if (action) void world.perform(action);
  };
  return <button {...props} type={action ? "button" : "submit"} aria-disabled={world.pending.busy} onClick={click} />;
}

export function ActionForm({ action, children }: { action: Action; children: ComponentProps<"form">["children"] }) {
  const submit = (e: Event) => {
    e.preventDefault();
    void world.perform(action);
  };
  return <form class="write" onSubmit={submit}>{children}</form>;
}

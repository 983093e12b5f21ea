// SPDX-License-Identifier: MIT

// The task list for new players. The flow chart quest/first-steps sets its entries.

import { ActionButton } from "./action";
import { SMALL, TOUCH } from "./screen";
import type { World } from "./world";

/** The hint for each task, for this type of screen. */
const how: Record<string, string> = {
  walk: TOUCH ? "a finger on the ground" : "W A S D", slay: TOUCH ? "the sword" : "Space", buy: "Shop", survive: SMALL ? "cluster ▾" : "Kill",
};

export function Tasks({ world }: { world: World }) {
  const { tasks } = world.sheet.state, next = tasks.find((t) => !t.done);
  if (tasks.length === 0) return null;
  return (
    <section class="tasks glass" aria-label="Things to try">
      <header><b>{next ? "Things to try" : "Nothing was lost. The world is yours."}</b>
        <ActionButton class="close" aria-label="Hide" action={() => world.player!.skipTasks()}>×</ActionButton></header>
      <ul>
        {tasks.map((t) => (
          <li key={t.deed} class={t.done ? "done" : t === next ? "next" : ""}><i>{t.done ? "✓" : ""}</i><span>{t.text}</span><kbd>{how[t.deed] ?? ""}</kbd></li>
        ))}
      </ul>
    </section>
  );
}

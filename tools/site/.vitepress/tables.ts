// SPDX-License-Identifier: MIT

import type { MarkdownRenderer } from "vitepress";

/** A cell with more characters holds prose. The addresses of its links do not count. */
const shortCell = 70;

/** A markdown-it plugin that gives the long cells of a table the class `prose`. */
export function markProse(md: MarkdownRenderer): void {
  md.core.ruler.push("mark-prose", ({ tokens }) => {
    for (const [i, token] of tokens.entries()) {
      if (token.type !== "td_open") continue;
      const text = (tokens[i + 1]?.children ?? []).map((child) => child.content).join("");
      if (text.length > shortCell) token.attrJoin("class", "prose");
    }
  });
}

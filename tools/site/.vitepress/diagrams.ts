// SPDX-License-Identifier: MIT

import type { MarkdownRenderer } from "vitepress";

/** A markdown-it plugin that passes each mermaid block to the theme's component Diagram. */
export function diagrams(md: MarkdownRenderer): void {
  md.core.ruler.push("diagrams", (state) => {
    for (const token of state.tokens) {
      if (token.type !== "fence" || token.info.trim() !== "mermaid") continue;
      token.type = "html_block";
      token.content = `<Diagram encoded="${encodeURIComponent(token.content)}" />\n`;
    }
  });
}

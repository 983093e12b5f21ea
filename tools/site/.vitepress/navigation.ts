// SPDX-License-Identifier: MIT

import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import type { DefaultTheme } from "vitepress";
import { resolveLink, root } from "./pages";

const chineseIndex = "docs/zh-CN/README.md";
const hasChineseIndex = existsSync(path.join(root, chineseIndex));

export const chineseStart = hasChineseIndex ? "/docs/zh-CN/" : "/README.zh-CN";

/** Returns the sidebars by the prefix of their pages. VitePress takes the first prefix that matches. */
export function readSidebars(): DefaultTheme.SidebarMulti {
  const english = readSidebar("docs/README.md");
  const chinese = hasChineseIndex ? readSidebar(chineseIndex) : english;
  const contributing = readSidebar("CONTRIBUTING.md");
  return {
    "/docs/zh-CN/": chinese, "/README.zh-CN": chinese,
    "/docs/contributing/": contributing, "/CONTRIBUTING": contributing,
    "/": english,
  };
}

/**
 * The headings of an index are groups, and the link that begins a list item is an entry. Both can be nested.
 * A heading without entries is omitted. All groups are collapsed, and VitePress opens those of the current page.
 */
function readSidebar(index: string): DefaultTheme.SidebarItem[] {
  const top: DefaultTheme.SidebarItem = {};
  const earlier: Entry[] = [];
  for (const line of readFileSync(path.join(root, index), "utf8").split(/\r?\n/)) {
    const entry = parseEntry(index, line);
    if (!entry) continue;
    const parent = earlier.findLast(({ depth }) => depth < entry.depth)?.item ?? top;
    parent.items = [...(parent.items ?? []), entry.item];
    parent.collapsed = true;
    earlier.push(entry);
  }
  return (top.items ?? []).filter((item) => item.items ?? item.link);
}

interface Entry {
  /** A heading's level, or a higher number for a list item. */
  depth: number;
  item: DefaultTheme.SidebarItem;
}

const listDepth = 7;

function parseEntry(index: string, line: string): Entry | undefined {
  const [, marks, heading] = line.match(/^(#{2,6}) (.+)/) ?? [];
  if (marks) return { depth: marks.length, item: { text: heading } };
  const [, indent = "", text, link] = line.match(/^( *)(?:-|\d+\.) \[(.+?)\]\((.+?)\)/) ?? [];
  if (link) return { depth: listDepth + indent.length, item: { text, link: resolveLink(index, link) } };
  return undefined;
}

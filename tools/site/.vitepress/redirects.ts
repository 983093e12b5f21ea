// SPDX-License-Identifier: MIT

// Pages for the former addresses that released programs print.

import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import redirects from "../redirects.json";
import { pageOf } from "./pages";

/** Writes a page for each moved page. It leads to the new place of the anchor in its address, or else to that of the page. */
export function writeRedirects(outDir: string, base: string): void {
  const address = (link: string) => link.replace(/^[^#]*/, (file) => base + pageOf(file).replace(/\.md$/, ".html"));
  for (const [page, links] of Object.entries(redirects)) {
    const targets = Object.fromEntries(Object.entries(links).map(([anchor, link]) => [anchor, address(link)]));
    const html = `<!doctype html>
<meta charset="utf-8">
<title>Moved</title>
<script>
const targets = ${JSON.stringify(targets)};
location.replace(targets[location.hash] ?? targets[""]);
</script>
<a href="${targets[""]}">This page has moved.</a>
`;
    const file = path.join(outDir, page.replace(/\.md$/, ".html"));
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, html);
  }
}

// SPDX-License-Identifier: MIT

// The manual as a static site. VitePress reads the repository's Markdown files in place.

import { createRequire } from "node:module";
import path from "node:path";
import { slug } from "github-slugger";
import { defineConfig } from "vitepress";
import { diagrams } from "./diagrams";
import { LinkChecker } from "./links";
import { chineseStart, readSidebars } from "./navigation";
import { excluded, pageOf, repository, root, rewriteLinks } from "./pages";
import { search } from "./search";
import { markProse } from "./tables";

// SITE_BASE is the path of the site on its host, such as /troupe on GitHub Pages.
const base = path.posix.join("/", process.env.SITE_BASE ?? "", "/");
const links = new LinkChecker(base);

export default defineConfig({
  title: "troupe",
  description: "A Go library of virtual actors for game servers",
  base,
  srcDir: root,
  srcExclude: excluded,
  outDir: path.join(root, "bin/site"),
  cacheDir: "node_modules/.cache",
  rewrites: pageOf,
  head: [["link", { rel: "icon", href: "data:," }]],

  // The files are written for GitHub, so they get its anchors, and braces in code are no templates.
  markdown: {
    anchor: { slugify: slug },
    attrs: { disable: true },
    languageAlias: { haproxy: "ini" },
    config(md) {
      md.use(rewriteLinks).use(diagrams).use(markProse);
      md.renderer.rules.code_inline = (tokens, i) => `<code v-pre>${md.utils.escapeHtml(tokens[i]?.content ?? "")}</code>`;
    },
  },

  ignoreDeadLinks: true, // LinkChecker also checks anchors and the navigation
  transformHtml: (html, _file, { page }) => links.add(page, html),
  buildEnd() {
    links.check();
  },

  vite: {
    // The pages are outside of this package, and would not find its dependencies.
    resolve: { alias: { vue: path.dirname(createRequire(import.meta.url).resolve("vue/package.json")) } },
    build: { chunkSizeWarningLimit: 3000 }, // the search index, which loads at the first search
  },

  themeConfig: {
    nav: [
      { text: "Manual", link: "/docs/" },
      { text: "Changelog", link: "/CHANGELOG" },
      { text: "简体中文", link: chineseStart },
      { text: "GitHub", link: repository },
    ],
    sidebar: readSidebars(),
    outline: [2, 3],
    editLink: { pattern: `${repository}/edit/main/:path` },
    search: { provider: "local", options: search },
  },
});

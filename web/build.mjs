// SPDX-License-Identifier: MIT

// Builds the pages of pages.json into the Go packages that embed them, and the scripts of the games
// that `troupe new` writes.
//
//	node build.mjs            writes what has changed
//	node build.mjs --check    fails if anything would change, or a page is too large

import { build } from "esbuild";
import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename } from "node:path";
import { gzipSync } from "node:zlib";
import { scaffold, starterFiles } from "./starter.mjs";

const most = 60 << 10; // bytes of a whole page, compressed
const check = process.argv.includes("--check");
const pages = JSON.parse(await readFile("pages.json", "utf8"));
let failed = false;

// The minified sources of these packages have no legal comment of their own.
const notices = {
  preact: "Contains parts of preact. Copyright (c) 2015-present Jason Miller. MIT license.",
  uplot: "Contains parts of uPlot. Copyright (c) 2022 Leon Sorokin. MIT license.",
};

/** Returns the comments for the packages that an output file of esbuild's metafile contains. */
function banner(output) {
  const used = Object.keys(output.inputs).filter((path) => output.inputs[path].bytesInOutput > 0);
  const packages = new Set(used.map((path) => path.match(/node_modules\/([^/]+)/)?.[1]).filter(Boolean));
  return [...packages].sort().map((name) => {
    if (!notices[name]) throw new Error(`add ${name} to the notices of build.mjs, and to NOTICE`);
    return `/*! ${notices[name]} */\n`;
  }).join("");
}

const bundle = async (entry, external = []) => {
  const { outputFiles, metafile } = await build({
    entryPoints: [entry], bundle: true, write: false, outdir: "out", format: "esm", target: "es2022", minify: true,
    jsx: "automatic", jsxImportSource: "preact", external, legalComments: "inline", charset: "utf8", metafile: true,
  });
  return outputFiles.map((f) => ({ path: f.path, text: banner(metafile.outputs[`out/${basename(f.path)}`]) + f.text }));
};
const text = (files, end) => files.filter((f) => f.path.endsWith(end)).map((f) => f.text).join("\n");

const html = (page) => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${page.en}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="page.css">
</head>
<body><div id="app"></div><script type="module" src="page.js"></script></body>
</html>
`;

async function write(dir, files) {
  await mkdir(dir, { recursive: true });
  for (const [file, want] of Object.entries(files)) {
    const path = `${dir}/${file}`;
    const got = existsSync(path) ? await readFile(path, "utf8") : "";
    if (got === want) continue;
    if (check) {
      console.error(`${path} is not what the sources say: npm run build`);
      failed = true;
    } else await writeFile(path, want);
  }
}

for (const [name, page] of Object.entries(pages)) {
  const files = { "index.html": html(page) };
  if (existsSync(`${name}/main.tsx`)) {
    const out = await bundle(`${name}/main.tsx`);
    files["page.js"] = text(out, ".js");
    files["page.css"] = text(out, ".css");
  } else {
    const shell = await bundle("kit/shell.tsx", ["./screen.js"]);
    files["page.js"] = text(shell, ".js");
    files["page.css"] = text(shell, ".css");
    const screen = await bundle(`${name}/screen.tsx`);
    files["screen.js"] = text(screen, ".js");
    if (text(screen, ".css")) files["screen.css"] = text(screen, ".css"); // the screen loads it
    files["screen.json"] = JSON.stringify({ en: page.en, zh: page.zh }) + "\n";
  }
  const size = Object.values(files).reduce((sum, f) => sum + gzipSync(f).length, 0);
  console.log(`${name}: ${(size / 1024).toFixed(1)} KiB compressed`);
  if (size > most) {
    console.error(`${name}: more than ${most >> 10} KiB`);
    failed = true;
  }
  await write(page.to, files);
}
await write(scaffold, await starterFiles());
process.exitCode = failed ? 1 : 0;

// SPDX-License-Identifier: MIT

// Builds the scripts of the games that `troupe new` writes, so that its users need no npm.

import { build, version } from "esbuild";
import { readFile } from "node:fs/promises";

export const scaffold = "../cmd/troupe/internal/scaffold";
const protobuf = "node_modules/@bufbuild/protobuf";

const script = async (options) => (await build({ write: false, ...options })).outputFiles[0].text;
const library = (banner, options) => script({ bundle: true, format: "esm", target: "es2022", minify: true, lineLimit: 160, banner: { js: banner }, ...options });
const leadingComment = async (file) => (await readFile(file, "utf8")).match(/^(\/\/.*\n)+/)[0];

/** Returns the contents of the built files, by their names in the folder scaffold. */
export async function starterFiles() {
  if (!(await readFile(`${scaffold}/scaffold.go`, "utf8")).includes(`esbuild v${version}\n`)) {
    throw new Error(`${scaffold}/scaffold.go must require esbuild v${version}, so that go generate writes the same game.js`);
  }
  const protobufVersion = JSON.parse(await readFile(`${protobuf}/package.json`, "utf8")).version;
  const licenses = await Promise.all(["binary-encoding", "varint"].map((name) => leadingComment(`${protobuf}/dist/esm/wire/${name}.js`)));
  return {
    "_game/page/game.js": await script({ entryPoints: [`${scaffold}/_game/page/game.ts`] }),
    "_arena/page/game.js": await script({ entryPoints: [`${scaffold}/_arena/page/game.ts`] }),
    "_game/page/lib/client.js": await library("// @troupe/client, MIT license. Built from clients/ts of github.com/troupe-go/troupe.", {
      entryPoints: ["../clients/ts/src/index.ts"],
    }),
    "_game/page/lib/protobuf.js": await library([`// Parts of @bufbuild/protobuf ${protobufVersion}, minified.\n`, ...licenses].join("//\n"), {
      stdin: { contents: `export { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";`, resolveDir: "." },
    }),
  };
}

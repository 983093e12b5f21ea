// SPDX-License-Identifier: MIT

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

test("released programs and asynchronous storages compile", () => {
  const tsc = fileURLToPath(new URL("../node_modules/typescript/bin/tsc", import.meta.url));
  const program = fileURLToPath(new URL("types.ts", import.meta.url));
  const options = ["--ignoreConfig", "--noEmit", "--strict", "--skipLibCheck", "--target", "es2020", "--module", "nodenext"];
  const { status, stdout, stderr } = spawnSync(process.execPath, [tsc, ...options, program], { encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
});

// SPDX-License-Identifier: MIT

// Shared by the browser test and the latency benchmark of the game that `troupe new -arena` writes.

import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { basename, join, resolve } from "node:path";

const scaffold = resolve("../cmd/troupe/internal/scaffold");

/**
 * Builds the template with the parts of the page that `troupe new` takes from the starter. The length of a
 * match comes from MATCH_SECONDS, so a test neither races the clock nor waits for it. With BROKEN, the tick panics.
 * @param {string} dir receives the program
 * @returns {Promise<string>}
 */
export async function buildArena(dir) {
  const starter = join(scaffold, "_game"), arena = join(scaffold, "_arena"), program = join(dir, "game"), overlay = join(dir, "overlay.json");
  const Replace = Object.fromEntries(["page/account.js", "page/action.js", "page/ending.js", "page/lib/client.js", "page/lib/protobuf.js"].map((name) => [join(arena, name), join(starter, name)]));
  /** @type {(name: string, change: (text: string) => string) => Promise<void>} */
  const edit = async (name, change) => {
    Replace[join(arena, name)] = join(dir, basename(name));
    await writeFile(join(dir, basename(name)), change(await readFile(join(arena, name), "utf8")));
  };
  const shared = await readFile(join(starter, "page/index.html"), "utf8");
  await edit("page/index.html", (text) => text.replace(/<!-- starter: (.*) -->/, (_, pattern) => shared.match(new RegExp(pattern, "s"))[0]));
  await edit("game/arena.go", (text) => `${text.replace(/matchSeconds += 30/, "").replace("import (", 'import ("os"; "strconv"').replace(/Grace: +15/, "Grace: 120").replace("a.tick,", "a.testTick,")}
    func (a *Arena) testTick() { if os.Getenv("BROKEN") != "" { panic("a bad deploy") }; a.tick() }
    var matchSeconds = func() int32 { n, _ := strconv.Atoi(os.Getenv("MATCH_SECONDS")); return int32(n) }()`);
  await writeFile(overlay, JSON.stringify({ Replace }));
  execFileSync("go", ["build", "-overlay", overlay, "-ldflags=-s -w", "-o", program, "."], { cwd: arena, stdio: "inherit" });
  return program;
}

/** Makes a page call globalThis.onOwn, and set globalThis.ownX, whenever it draws its own runner. @param {import("playwright-core").Page} page */
export async function traceOwnRunner(page) {
  await page.evaluate(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
      fillText.call(this, text, x, y);
      if (text !== "You") return;
      globalThis.ownX = x;
      globalThis.onOwn?.();
    };
  });
  await page.waitForFunction(() => globalThis.ownX > 0);
}

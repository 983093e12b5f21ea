// SPDX-License-Identifier: MIT

// The reason why a session has ended. The client's own text is for developers, and is not translated.

import { AccountError, type Account } from "@troupe/client";

export type Ending =
  | { cause: "elsewhere" | "outdated" | "unknownAccount" | "erasing" | "other" }
  | { cause: "banned"; reason: string; until: Date | undefined }
  | { cause: "deleted"; at: Date };

/** findEnding takes the client's reason, and asks the server about the account if necessary. */
export async function findEnding(why: string, account: Account): Promise<Ending> {
  if (why === "replaced by another login" || why === "already connected") return { cause: "elsewhere" };
  if (why === "protocol version") return { cause: "outdated" };
  try {
    const { ban, eraseAt, graceOver } = (await account.do("info"))!;
    if (graceOver) return { cause: "erasing" };
    if (ban) return { cause: "banned", reason: ban.reason, until: ban.until ? new Date(ban.until) : undefined };
    if (eraseAt) return { cause: "deleted", at: new Date(eraseAt) };
  } catch (err) {
    if (err instanceof AccountError && err.code === "token") return { cause: "unknownAccount" };
    console.info(err);
  }
  console.info(why);
  return { cause: "other" };
}

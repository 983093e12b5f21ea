// SPDX-License-Identifier: MIT

// The names that a game stores in its documents. A guest has no other name.

import { useEffect, useState } from "preact/hooks";
import { get } from "./desk";

/** The part of the response to api/actor that can have a nickname. */
interface Documents { documents: { data: unknown }[] }

/** The name that the game stores for an actor: the field Name of a document, or "". */
export function nicknameOf(actor: Documents | undefined): string {
  for (const d of actor?.documents ?? []) {
    const name = (d.data as { Name?: unknown } | null)?.Name;
    if (typeof name === "string") return name;
  }
  return "";
}

/** Like useName, for nicknameOf. It reads the actor's documents, so use it only in a short list. */
export function useNickname(ref: string, link: string | undefined): string {
  const [known, setKnown] = useState({ ref, name: "" });
  useEffect(() => {
    if (link === undefined) return;
    const address = `${link.split("#")[0]}api/actor/${encodeURIComponent(ref)}`;
    // If the request fails, the page still shows the ID.
    void get<Documents>(address).then(nicknameOf, () => "").then((name) => setKnown({ ref, name }));
  }, [ref, link]);
  return known.ref === ref ? known.name : "";
}

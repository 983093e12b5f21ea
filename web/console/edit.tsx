// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { quoted } from "../kit/ask";
import { get, post } from "../kit/desk";
import type { Plan } from "../kit/screen";
import { plain } from "./messages";
import { t } from "./words";

/** A field as the page has shown it. `seen` is Source.seen. */
interface Field { actor: string; title: string; document: string; field: string; value: unknown; seen: object | undefined }

/** What the dialog's fields and its button share. */
interface Draft { old: unknown; text: string; onStale?: () => void }

/** The text of troupe.ErrEdited. */
const STALE = "the field has another value by now";

function Values({ draft, seen }: { draft: Draft; seen: object | undefined }): JSX.Element {
  const [text, setText] = useState(draft.text), [refusals, setRefusals] = useState(0);
  useLayoutEffect(() => { draft.onStale = () => setRefusals((n) => n + 1); }, [draft]);
  const type = (typed: string): void => {
    draft.text = typed;
    setText(typed);
  };
  if (seen && refusals > 0) return <p>{t("changedList")}</p>;
  return (
    <>
      {seen && <p class="seen"><code>{plain(seen)}</code></p>}
      <label>{plain(draft.old)} →<input value={text} autocomplete="off" onInput={(e) => type(e.currentTarget.value)} /></label>
      {refusals > 0 && <p>{t("changedValue")}</p>}
    </>
  );
}

/** The dialog of an edit. If the field has changed meanwhile, the dialog shows the present value, and the next attempt replaces that. */
export function editPlan({ actor, title, document, field, value, seen }: Field): Plan {
  const path = `${document}.${field}`, draft: Draft = { old: value, text: value === null ? "" : plain(value) };
  const showPresent = async (): Promise<void> => {
    if (!seen) draft.old = await get(`api/field/${encodeURIComponent(actor)}?${new URLSearchParams({ field: path })}`);
    draft.onStale?.();
  };
  return {
    title: `${title}: ${field}`, button: t("edit"), children: <><p>{t("editNote")}</p><Values draft={draft} seen={seen} /></>,
    command: () => `troupe edit ${quoted(actor)} ${quoted(`${path}=${draft.text}`)}${seen ? ` -seen ${quoted(JSON.stringify(seen))}` : ""}`,
    run: async (why) => {
      try {
        await post("api/edit", { ref: actor, field: path, old: draft.old, seen, new: draft.text, why });
      } catch (failure) {
        if (String(failure).includes(STALE)) await showPresent();
        throw failure;
      }
      return `${t("done")} ${field} → ${draft.text}`;
    },
  };
}

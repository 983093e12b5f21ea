// SPDX-License-Identifier: MIT

import { quoted, type Plan } from "../kit/ask";
import { Refused } from "../kit/desk";
import type { Place } from "../kit/screen";
import { t } from "./words";

/** The dialog that downloads the entries of an actor, or of a day in UTC. */
export function exportPlan(place: Place, of: { ref: string } | { day: string }): Plan {
  let format = "csv";
  const name = "ref" in of ? of.ref : of.day;
  const range = "ref" in of ? of : { since: new Date(of.day), until: new Date(Date.parse(of.day) + 86_400_000) };
  return {
    title: `${t("export")} ${name}`, button: t("export"),
    children: <><p>{t("exportNote")}</p><label>{t("format")}
      <select onChange={(e) => { format = e.currentTarget.value; }}><option value="csv">CSV</option><option value="jsonl">{t("lines")}</option></select></label></>,
    command: () => `troupe history ${"ref" in of ? quoted(name) : `-day ${name}`} -export${format === "csv" ? " -csv" : ""}`,
    run: async (why) => {
      const response = await fetch(`${place.base}export`, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ ...range, format, why }) });
      if (!response.ok) {
        const said = await response.json().catch(() => ({})) as { error?: string }; // a proxy in front sends no JSON
        throw new Refused(response.status, said.error ?? `${response.status} ${response.statusText}`);
      }
      const link = document.createElement("a");
      link.href = URL.createObjectURL(await response.blob());
      link.download = `history-${name.replaceAll("/", "-")}.${format}`;
      link.click();
      URL.revokeObjectURL(link.href);
    },
  };
}

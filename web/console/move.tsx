// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { quoted } from "../kit/ask";
import { post } from "../kit/desk";
import { count } from "../kit/format";
import { Ref, type Place, type Plan } from "../kit/screen";
import type { Cluster, Node } from "./types";
import { t } from "./words";

/** An actor, with its node if it is in memory. */
interface Placed { ref: string; node?: string }

const rateOf = (node: Node): number => node.kinds.reduce((sum, k) => sum + k.rate, 0);

/** The choice of the node, which it keeps in `into`. */
function Target({ nodes, into }: { nodes: Node[]; into: { node: string } }): JSX.Element {
  const [node, setNode] = useState(into.node);
  const choose = (name: string): void => {
    into.node = name;
    setNode(name);
  };
  return (
    <label>{t("to")}<select value={node} onChange={(e) => choose(e.currentTarget.value)}>
      {nodes.map((n) => <option key={n.name} value={n.name}>{n.name} · {count(rateOf(n))} {t("messages")}</option>)}
    </select></label>
  );
}

/** The dialog that moves an actor and its workers. It offers the node with the fewest messages first. */
export function movePlan(all: Cluster, actor: Placed, workers: Placed[], place: Pick<Place, "actor">): Plan {
  const carriers = workers.length > 0 ? workers : [actor];
  const targets = all.nodes.filter((n) => carriers.some((c) => c.node !== n.name)).sort((a, b) => rateOf(a) - rateOf(b));
  const into = { node: targets[0]?.name ?? "" };
  return {
    title: `${t("move")} ${actor.ref}`, button: t("move"), command: () => `troupe move ${quoted(actor.ref)} ${quoted(into.node)}`,
    children: <>
      <p><Ref of={actor.ref} place={place} /> <small>{actor.node}</small></p>
      <p>{t("moveNote")} {workers.length > 0 && t("moveWorkers")}</p>
      <ul>{workers.map((w) => <li key={w.ref}><Ref of={w.ref} place={place} /> <small>{w.node}</small></li>)}</ul>
      <Target nodes={targets} into={into} />
    </>,
    run: async (why) => {
      const { moved = [actor.ref] } = await post<{ moved?: string[] }>("api/act", { do: "move", ref: actor.ref, node: into.node, why });
      return `${t("moved")} ${into.node}: ${moved.join(", ")}`;
    },
  };
}

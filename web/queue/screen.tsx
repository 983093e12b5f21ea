// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { post } from "../kit/desk";
import { ago, count } from "../kit/format";
import { None, Panel, Ref, screen, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import { words } from "../kit/text";

interface Overview {
  ready: boolean;
  trouble?: string;
  reader: string;
  partitions?: number;
  waiting: number;
  parked?: number;
  oldest?: string;
  dead: number;
  troubles: { actor: string; since: string; reason: string; tries: number }[] | null;
}

interface Dead {
  number: number;
  actor: string;
  consumer?: string;
  method: string;
  from: string;
  reason: string;
  tries: number;
  at: string;
  rolledBack?: boolean;
}

const t = words(
  {
    letters: "Durable messages", waiting: "pending", parked: "parked", oldest: "the oldest for", reader: "reader on", partitions: "partitions", none: "No messages are pending.",
    late: "Delayed receivers", slow: "slow, or has a backlog", dead: "Dead letters", nobody: "No dead letters.", more: "the first 100 of",
    actor: "Actor", since: "For", tries: "Tries", why: "Last error", letter: "Message", from: "From", reason: "Reason", age: "Age", invalid: "no receiver",
    again: "Retry", away: "Discard", againNote: "The message is sent once more, as a new message.", awayNote: "The message is deleted permanently.",
    unknown: "The number of pending messages is unknown.", atLeast: "At least", done: "Done:",
  },
  {
    letters: "消息", waiting: "等待中", parked: "已暂存", oldest: "最早一条已等待", reader: "读取节点", partitions: "个分区", none: "所有消息均已送达。",
    late: "消息在等待的 actor", slow: "较慢，或同时消息过多", dead: "死信", nobody: "没有死信。", more: "仅显示前 100 条，共",
    actor: "Actor", since: "已等待", tries: "次数", why: "最近的错误", letter: "消息", from: "来自", reason: "原因", age: "时间", invalid: "无接收者",
    again: "重新发送", away: "丢弃", againNote: "消息将作为新消息发送一次。", awayNote: "将永久删除。",
    unknown: "等待中的消息数未知。", atLeast: "至少", done: "已完成：",
  },
);

/** `isStale` means that the last request has failed. */
function pendingText({ waiting, ready, parked, oldest }: Overview, isStale: boolean): string {
  if (isStale || (!ready && waiting === 0)) return t("unknown");
  if (waiting === 0) return t("none");
  const number = ready ? count(waiting) : `${t("atLeast")} ${count(waiting)}`;
  return `${number} ${t("waiting")}${parked ? ` (${count(parked)} ${t("parked")})` : ""}${oldest ? `, ${t("oldest")} ${ago(oldest)}` : ""}`;
}

function Queue({ place }: { place: Place }): JSX.Element {
  const [state, trouble] = useWatched<Overview>(place, "overview");
  const mayRead = place.about.may?.includes("read") ?? false;
  return (
    <>
      <Trouble why={trouble ?? (state?.trouble ? new Error(state.trouble) : undefined)} />
      {state && (
        <Panel title={t("letters")} note={state.reader && `${(state.partitions ?? 1) > 1 ? `${state.partitions} ${t("partitions")} · ` : ""}${t("reader")} ${state.reader}`}>
          <p>{pendingText(state, !!trouble)}</p>
        </Panel>
      )}
      {(state?.troubles?.length ?? 0) > 0 && (
        <Panel title={t("late")}>
          <Table head={[t("actor"), `#${t("since")}`, `#${t("tries")}`, t("why")]}>
            {state!.troubles!.map((a) => (
              <tr key={a.actor}><td><Ref of={a.actor} place={place} /></td><td class="n">{ago(a.since)}</td><td class="n">{a.tries || "–"}</td><td>{a.reason || t("slow")}</td></tr>
            ))}
          </Table>
        </Panel>
      )}
      {state && mayRead && <Letters place={place} total={state.ready && !trouble ? state.dead : undefined} />}
    </>
  );
}

/** An actor's name has a slash between its kind and its key. */
const hasReceiver = (l: Dead): boolean => !!l.consumer || l.actor.includes("/");

/** `total` is undefined while the queue cannot be read. */
function Letters({ place, total }: { place: Place; total: number | undefined }): JSX.Element {
  const [dead, trouble] = useWatched<Dead[]>(place, "dead", 2000);
  const [dialogue, ask] = useAsk(place.about);
  const mayChange = place.about.may?.includes("change") ?? false;
  const act = (l: Dead, what: "again" | "away") => ask({
    title: `${t(what)}: ${l.actor} ${l.method}`, button: t(what), danger: what === "away", children: <p>{t(what === "again" ? "againNote" : "awayNote")}</p>,
    run: async (why) => {
      await post(place.base + what, { number: l.number, why });
      return `${t("done")} ${t(what)}`;
    },
  });
  return (
    <Panel title={t("dead")} note={total && total > 100 ? `${t("more")} ${count(total)}` : ""}>
      {dialogue}
      <Trouble why={trouble} />
      {(dead ? dead.length === 0 : total === undefined) && <None unless={trouble ?? total !== 0}>{t("nobody")}</None>}
      {(dead?.length ?? 0) > 0 && (
        <Table head={[t("letter"), t("from"), t("reason"), `#${t("tries")}`, `#${t("age")}`, ""]}>
          {dead!.map((l) => (
            <tr key={l.number}>
              <td>{!hasReceiver(l) ? t("invalid") : l.consumer ? <code>{l.actor}</code> : <Ref of={l.actor} place={place} />} {l.method}</td><td>{l.from.includes("/") ? <Ref of={l.from} place={place} /> : l.from}</td><td>{l.reason}</td><td class="n">{l.tries}</td><td class="n">{ago(l.at)}</td>
              <td>{mayChange && <>{hasReceiver(l) && !l.rolledBack && <button onClick={() => act(l, "again")}>{t("again")}</button>} <button class="danger" onClick={() => act(l, "away")}>{t("away")}</button></>}</td>
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}

export const mount = screen(Queue);

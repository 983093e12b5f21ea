// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { quoted } from "../kit/ask";
import { post } from "../kit/desk";
import { ago } from "../kit/format";
import { Panel, screen, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import { words } from "../kit/text";

/** Status in internal/commands/online.go. */
interface Status { voters: Voter[] | null; spare: number; version: number; held: boolean; members: { name: string; version: number }[] | null }

interface Voter { name: string; addr: string; state: "voting" | "joining" | "not voting" | "down"; counts: boolean; leader: boolean; since?: string }

const API = "../_commands/";

const t = words(
  {
    voters: "Voters", voter: "Voter", state: "State", leader: "leader",
    voting: "voting", joining: "joining", "not voting": "not voting", down: "down", invited: "gets its vote at its next start",
    spare: "Voters that the cluster can still lose:", lost: "The quorum is lost, or this node is cut off from the voters. Start the voters. If they are lost, run the command recover.",
    add: "Add a voter", replace: "Replace", remove: "Remove", name: "Name of the new voter",
    addNote: "Then start or restart that node with the usual flags. Its certificate needs the role voter.",
    replaceNote: "The old voter no longer counts toward the quorum. The new voter may have the same name.",
    removeNote: "The voter no longer counts toward the quorum. If it starts again, it has no vote.",
    upgrade: "Protocol version", active: "Active version:", held: "It is held until the upgrade is confirmed.", supports: "Supports version", nodes: "Nodes",
    hold: "Hold the version", holdNote: "Upgraded nodes can be rolled back until the upgrade is confirmed.",
    confirm: "Confirm the upgrade", confirmNote: "The newest version becomes active. Nodes of older versions can no longer join. This cannot be undone.",
  },
  {
    voters: "投票节点", voter: "节点", state: "状态", leader: "领导者",
    voting: "投票中", joining: "正在加入", "not voting": "未投票", down: "离线", invited: "下次启动后获得投票权",
    spare: "集群还可以失去的投票节点数：", lost: "已失去法定多数，或本节点无法连接投票节点。请启动投票节点；若已永久丢失，请运行 recover 命令。",
    add: "添加投票节点", replace: "替换", remove: "移除", name: "新投票节点的名称",
    addNote: "随后用平常的参数启动或重启该节点。其证书需要 voter 角色。",
    replaceNote: "旧节点不再计入法定多数。新节点可以使用相同的名称。",
    removeNote: "该节点不再计入法定多数。再次启动后没有投票权。",
    upgrade: "协议版本", active: "当前版本：", held: "确认升级之前保持不变。", supports: "支持的版本", nodes: "节点",
    hold: "保持版本", holdNote: "确认升级之前，已升级的节点可以回滚。",
    confirm: "确认升级", confirmNote: "最新版本将生效，旧版本的节点无法再加入。此操作不可撤销。",
  },
);

function State({ of }: { of: Voter }): JSX.Element {
  const note = !of.counts && of.state !== "joining" ? t("invited") : of.state !== "voting" && of.since && ago(of.since);
  return <td class={of.state === "voting" ? "" : "bad"}>{t(of.state)}{of.leader && `, ${t("leader")}`}{note && <small>{note}</small>}</td>;
}

function Voters({ place }: { place: Place }): JSX.Element {
  const [now, trouble] = useWatched<Status>(place, `${API}status`);
  const [dialogue, ask] = useAsk(place.about);
  if (!now || trouble) return <>{dialogue}<Trouble why={trouble} /></>;
  const may = place.about.may?.includes("operate") && now.spare >= 0;
  const act = (title: string, command: string, children: JSX.Element, args = (): string[] => []): void => ask({
    title, button: title, danger: command === "voters remove", children, command: () => ["troupe", command, ...args().map(quoted)].join(" "),
    run: async (why) => { await post(`${place.base}${API}run`, { command, args: args(), why }); },
  });
  /** Asks for the name of a new voter, which replaces old if that is set. */
  const add = (old?: string): void => {
    let name = "";
    act(old ? `${t("replace")} ${old}` : t("add"), old ? "voters replace" : "voters add", <>
      {old && <p>{t("replaceNote")}</p>}
      <label>{t("name")}<input required autocomplete="off" autocapitalize="off" onInput={(e) => { name = e.currentTarget.value.trim(); }} /></label>
      <p>{t("addNote")}</p>
    </>, () => (old ? [old, name] : [name]));
  };
  const members = now.members ?? [], versions = [...new Set(members.map((m) => m.version))].sort((a, b) => a - b);
  return (
    <>
      {dialogue}
      <Panel title={t("voters")}>
        <p class={now.spare > 0 ? "" : "bad"}>{now.spare < 0 ? t("lost") : `${t("spare")} ${now.spare}`}</p>
        <Table head={[t("voter"), t("state"), ""]}>
          {now.voters?.map((v) => (
            <tr key={v.name}>
              <td>{v.name}<small>{v.addr}</small></td><State of={v} />
              <td>{may && (v.state === "down" || v.state === "not voting") && <span class="line" style={{ justifyContent: "end", margin: 0 }}>
                <button onClick={() => add(v.name)}>{t("replace")}…</button>
                <button class="danger" onClick={() => act(`${t("remove")} ${v.name}`, "voters remove", <p>{t("removeNote")}</p>, () => [v.name])}>{t("remove")}…</button>
              </span>}</td>
            </tr>
          ))}
        </Table>
        {may && <p class="line"><button onClick={() => add()}>{t("add")}…</button></p>}
      </Panel>
      <Panel title={t("upgrade")}>
        <p>{t("active")} {now.version}. {now.held && t("held")}</p>
        <Table head={[t("supports"), t("nodes")]}>
          {versions.map((version) => <tr key={version}><td>{version}</td><td>{members.filter((m) => m.version === version).map((m) => m.name).join(", ")}</td></tr>)}
        </Table>
        {may && <p class="line">{now.held
          ? <button onClick={() => act(t("confirm"), "upgrade confirm", <p>{t("confirmNote")}</p>)}>{t("confirm")}…</button>
          : <button onClick={() => act(t("hold"), "upgrade hold", <p>{t("holdNote")}</p>)}>{t("hold")}…</button>}</p>}
      </Panel>
    </>
  );
}

export const mount = screen(Voters);

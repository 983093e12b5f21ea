// SPDX-License-Identifier: MIT

import { words } from "../kit/text";

export const t = words(
  {
    rooms: "Rooms", room: "Room", text: "Room, mode, label, player or nickname", find: "Find", first: "First", next: "Next", loading: "Searching…",
    noRooms: "No room was found.", unfinished: "The search is not finished. Press Next to continue it.", asOf: "as of",
    order: "Order", byKey: "by key", byLoad: "busiest first", byPlayers: "fullest first", load: "Load", unknown: "unknown", loadNote: "The load is shown for the busiest actors of each node.",
    state: "State", all: "all", running: "running", resting: "resting", paused: "paused", ended: "ended", aborted: "aborted",
    pausedNote: "Roll the deploy back, fix the rules, or abort the room. Cause of the pause:",
    opened: "Opened", players: "Players", player: "Player", seat: "Seat", absent: "absent", present: "present", gone: "left", unpaid: "result pending",
    abort: "Abort", abortNote: "The game ends now. Its players become free, and get their stakes back. This cannot be undone.",
    abortLastingNote: "All players leave the room, and get their stakes back. The room keeps its saved state.",
    delete: "Delete", deleteNote: "All players leave the room, and its saved state is deleted, with all that players have built there. This cannot be undone.",
    remove: "Remove", removeNote: "The player leaves the room, as by its own choice, and the rules decide its result. The others play on. This cannot be undone.",
    held: "left, result held", stake: "Stake", house: "House", houseNote: "running rooms report once a minute", kind: "Kind", mode: "Mode", won: "Won", paid: "Paid", net: "Net",
  },
  {
    rooms: "房间", room: "房间", text: "房间、模式、标签、玩家或昵称", find: "查找", first: "首页", next: "下一页", loading: "正在查找…",
    noRooms: "未找到房间。", unfinished: "查找尚未完成，点击“下一页”继续。", asOf: "截至",
    order: "排序", byKey: "按键", byLoad: "最忙的在前", byPlayers: "人数最多的在前", load: "负载", unknown: "未知", loadNote: "仅显示每个节点上最忙的 actor 的负载。",
    state: "状态", all: "全部", running: "进行中", resting: "休眠", paused: "已暂停", ended: "已结束", aborted: "已中止",
    pausedNote: "请回滚部署、修复规则或中止房间。暂停原因：",
    opened: "创建时间", players: "玩家", player: "玩家", seat: "座位", absent: "离线", present: "在线", gone: "已离开", unpaid: "结果待发放",
    abort: "中止", abortNote: "对局立即结束，玩家离开座位并取回各自的投入。此操作无法撤销。",
    abortLastingNote: "所有玩家离开房间并取回各自的投入。房间保留已保存的状态。",
    delete: "删除", deleteNote: "所有玩家离开房间，已保存的状态连同玩家建造的一切都会被删除。此操作无法撤销。",
    remove: "移出", removeNote: "该玩家离开房间，如同主动退出，其结果由规则决定。其他玩家继续游戏。此操作无法撤销。",
    held: "已离开，结果暂缓", stake: "筹码", house: "庄家", houseNote: "进行中的房间每分钟上报一次", kind: "类型", mode: "模式", won: "收入", paid: "支出", net: "净额",
  },
);

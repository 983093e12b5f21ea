// SPDX-License-Identifier: MIT

import { words } from "../kit/text";

export const t = words(
  {
    rooms: "Rooms", room: "Room", text: "Room, mode, player or nickname", find: "Find", first: "First", next: "Next", loading: "Searching…",
    noRooms: "No room was found.", unfinished: "The search is not finished. Press Next to continue it.", asOf: "as of",
    state: "State", all: "all", running: "running", resting: "resting", paused: "paused", ended: "ended", aborted: "aborted",
    pausedNote: "Roll the deploy back, fix the rules, or abort the room. Cause of the pause:",
    opened: "Opened", players: "Players", player: "Player", seat: "Seat", absent: "absent", present: "present", gone: "left", unpaid: "result pending",
    abort: "Abort", abortNote: "The game ends now. Its players become free, and get their stakes back. This cannot be undone.",
  },
  {
    rooms: "房间", room: "房间", text: "房间、模式、玩家或昵称", find: "查找", first: "首页", next: "下一页", loading: "正在查找…",
    noRooms: "未找到房间。", unfinished: "查找尚未完成，点击“下一页”继续。", asOf: "截至",
    state: "状态", all: "全部", running: "进行中", resting: "休眠", paused: "已暂停", ended: "已结束", aborted: "已中止",
    pausedNote: "请回滚部署、修复规则或中止房间。暂停原因：",
    opened: "创建时间", players: "玩家", player: "玩家", seat: "座位", absent: "离线", present: "在线", gone: "已离开", unpaid: "结果待发放",
    abort: "中止", abortNote: "对局立即结束，玩家离开座位并取回各自的投入。此操作无法撤销。",
  },
);

// SPDX-License-Identifier: MIT

import { words } from "../kit/text";

export const t = words(
  {
    boards: "Leaderboards", noBoards: "No board was found.", name: "Board name, or its beginning", find: "Find", first: "First", previous: "Previous", next: "Next",
    board: "Board", season: "Season", current: "current", until: "until", entries: "Entries", noEntries: "No entries.", goToRank: "Go to rank", go: "Go",
    rank: "Rank", player: "Player", score: "Score", label: "Label",
    remove: "Remove", removeNote: "The entry is deleted, and gets no reward that is still unpaid. A later score creates a new entry, so ban a cheater first.",
    removeAll: "Remove all entries", removeAllNote: "The player's entries are deleted on all boards and in all seasons, with their unpaid rewards. This cannot be undone.",
    relabel: "Change label", relabelNote: "The score and the rank stay. The player's next score can change the label again.",
    end: "End season", endNote: "The season ends now, and its rewards are paid. The next season begins empty. This cannot be undone.",
    delete: "Delete board", deleteNote: "All seasons are deleted, with their unpaid rewards. This cannot be undone.",
  },
  {
    boards: "排行榜", noBoards: "未找到排行榜。", name: "排行榜名称或其开头", find: "查找", first: "首页", previous: "上一页", next: "下一页",
    board: "排行榜", season: "赛季", current: "当前", until: "至", entries: "条目", noEntries: "没有条目。", goToRank: "跳到名次", go: "跳转",
    rank: "名次", player: "玩家", score: "分数", label: "显示名",
    remove: "移除", removeNote: "该条目将被删除，尚未发放的奖励不再发放。之后的新分数会创建新条目，因此请先封禁作弊者。",
    removeAll: "移除全部条目", removeAllNote: "该玩家在所有排行榜、所有赛季中的条目及尚未发放的奖励都将被删除。此操作无法撤销。",
    relabel: "修改显示名", relabelNote: "分数和名次不变。玩家下次提交分数时可能再次改变显示名。",
    end: "结束赛季", endNote: "赛季立即结束并发放奖励，下一赛季从空榜开始。此操作无法撤销。",
    delete: "删除排行榜", deleteNote: "所有赛季及其尚未发放的奖励都将被删除。此操作无法撤销。",
  },
);

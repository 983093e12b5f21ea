// SPDX-License-Identifier: MIT

const en = {
  title: "Spill",
  motto: "Take the board, colour by colour",
  rules: "You own a corner. Choose a colour: your fields take it, and all fields of that colour that touch yours are yours. Whoever has most in the end wins.",
  name: "Your name",
  play: "Play",
  waiting: "Looking for players",
  starts: "The game begins within 10 s",
  cancel: "Cancel",
  computer: "Computer",
  you: "You",
  yourTurn: "Your turn: choose a colour",
  turn: (name: string) => `${name} chooses…`,
  away: "The computer plays for you",
  back: "I am back",
  won: "You win!",
  second: "Well played",
  lost: "Not this time",
  draw: "A draw",
  points: (n: number) => n === 1 ? "1 point" : `${n} points`,
  again: "Play again",
  leave: "Give up",
  ranking: "Ranking",
  place: (place: bigint, of: bigint) => `You are number ${place} of ${of}`,
  nobody: "Nobody has won yet. Be the first.",
  offline: "No connection. Trying again…",
  ended: "You play in another window",
  here: "Play here",
  friend: "Second player in this browser",
  rename: "New name for this player",
  colours: ["red", "yellow", "green", "blue", "purple", "pink", "black"],
  other: "中文",
};

const zh: typeof en = {
  title: "漫色",
  motto: "用颜色占满棋盘",
  rules: "你从一个角落开始。选一种颜色：你的格子都变成这种颜色，与你相邻的同色格子也归你。最后格子最多的人获胜。",
  name: "你的名字",
  play: "开始",
  waiting: "正在寻找玩家",
  starts: "游戏将在 10 秒内开始",
  cancel: "取消",
  computer: "电脑",
  you: "你",
  yourTurn: "轮到你了：选一种颜色",
  turn: (name) => `${name} 正在选择…`,
  away: "电脑正在替你下",
  back: "我回来了",
  won: "你赢了！",
  second: "打得不错",
  lost: "下次再来",
  draw: "平局",
  points: (n) => `${n} 分`,
  again: "再来一局",
  leave: "认输",
  ranking: "排行榜",
  place: (place, of) => `你是第 ${place} 名，共 ${of} 人`,
  nobody: "还没有人获胜，来当第一个吧。",
  offline: "连接断开，正在重连…",
  ended: "你在另一个窗口里玩",
  here: "在这里玩",
  friend: "在这个浏览器里加一位玩家",
  rename: "给这位玩家改名",
  colours: ["红", "黄", "绿", "蓝", "紫", "粉", "黑"],
  other: "English",
};

const chosen = () => localStorage.getItem("language") ?? (navigator.language.startsWith("zh") ? "zh" : "en");

/** words has the texts in the language that the player has chosen, or else in the browser's language. */
export const words = chosen() === "zh" ? zh : en;
document.documentElement.lang = chosen();

export function otherLanguage(): void {
  localStorage.setItem("language", chosen() === "zh" ? "en" : "zh");
  location.reload();
}

// SPDX-License-Identifier: MIT

import { words } from "../kit/text";

export const t = words(
  {
    version: "Version", builtIn: "The tables of the program are active.", active: "is active for all actors.", canary: "is a canary for", others: "Other actors:", own: "built-in tables",
    unused: "This build has newer tables, which are not in use until they are applied. These tables differ:", reviewBuiltIn: "Review and apply the built-in tables",
    maybeUnused: "The tables of this build may be newer, and are not in use until they are applied. These tables differ:",
    widen: "Extend the canary", undo: "Roll back", undoTitle: "Changes of the rollback",
    upload: "Upload", choose: "Choose files", drop: "or drop workbooks (.xlsx) and CSV files here. Other tables stay as they are.",
    dropCSV: "or drop CSV files here. Other tables stay as they are.", checking: "Checking…", tooLarge: "The files are larger than the limit of 64 MiB.",
    noRead: "Checking files requires the permission read.", noOperate: "Applying requires the permission operate.",
    problems: "Problems", fix: "Nothing has changed. Correct the files and upload them again.", stopped: "The check stopped after 100 problems.",
    changes: "Changes", same: "No row differs.", reordered: "The rows are in another order.", notListed: "Rows not listed:",
    added: "added", changed: "changed", removed: "removed", key: "Key", change: "Change", values: "Values", empty: "empty",
    testers: "Testers", share: "A share", everybody: "Everybody", applyTo: "Apply to", actors: "Actors, separated by commas", percent: "Percent of the actors",
    apply: "Apply", discard: "Discard", applied: "The version is applied.", undone: "The version is rolled back.",
    removes: "Players may still own these keys, which the change removes:", confirm: "remove",
    tables: "Tables", table: "Table", rows: "Rows", nodes: "Nodes", node: "Node",
    history: "History", age: "Age", action: "Action", user: "User", reason: "Reason", nothing: "No actions yet.",
    actApply: "applied", actUndo: "rolled back", actHalt: "halted", actEverywhere: "reached all nodes",
  },
  {
    version: "版本", builtIn: "当前使用程序内置的配置表。", active: "已对所有 actor 生效。", canary: "正在灰度，范围：", others: "其他 actor：", own: "内置配置表",
    unused: "当前程序内置了更新的配置表，应用之前不会生效。以下表不同：", reviewBuiltIn: "查看并应用内置配置表",
    maybeUnused: "当前程序内置的配置表可能更新，应用之前不会生效。以下表不同：",
    widen: "扩大灰度", undo: "回滚", undoTitle: "回滚带来的变更",
    upload: "上传", choose: "选择文件", drop: "或将工作簿（.xlsx）和 CSV 文件拖到这里。其他表保持不变。",
    dropCSV: "或将 CSV 文件拖到这里。其他表保持不变。", checking: "正在检查…", tooLarge: "文件超过 64 MiB 的上限。",
    noRead: "检查文件需要 read 权限。", noOperate: "应用版本需要 operate 权限。",
    problems: "错误", fix: "线上数据未改变。请修正文件后重新上传。", stopped: "已达到 100 个错误，检查中止。",
    changes: "变更", same: "没有任何行不同。", reordered: "行的顺序已改变。", notListed: "未列出的行数：",
    added: "新增", changed: "修改", removed: "删除", key: "主键", change: "变更", values: "内容", empty: "空",
    testers: "测试人员", share: "按比例", everybody: "所有人", applyTo: "应用范围", actors: "actor 列表，用逗号分隔", percent: "actor 的百分比",
    apply: "应用", discard: "放弃", applied: "版本已应用。", undone: "版本已回滚。",
    removes: "此变更将删除以下主键，玩家可能仍持有它们：", confirm: "删除",
    tables: "配置表", table: "表", rows: "行数", nodes: "节点", node: "节点",
    history: "操作记录", age: "时间", action: "操作", user: "操作者", reason: "原因", nothing: "暂无记录。",
    actApply: "应用", actUndo: "回滚", actHalt: "自动停止", actEverywhere: "已到达所有节点",
  },
);

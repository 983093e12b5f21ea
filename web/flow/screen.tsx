// SPDX-License-Identifier: MIT

// The page for charts: the list, the tree, and what can be said, tried and seen of it.

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useReducer, useRef, useState } from "preact/hooks";
import { get, post } from "../kit/desk";
import { screen, Trouble, useAsk, type Mount, type Place } from "../kit/screen";
import { say } from "../kit/text";
import { Add, Create } from "./add";
import { Canvas, type Hold, type Marks } from "./canvas";
import { anew, edit, find, insert, kids, listOf, move, parentOf, pasted, remove, walk, type Box } from "./chart";
import { Fields, type Problem } from "./fields";
import { Live, type Census, type Seen } from "./live";
import { Words } from "./palette";
import { Store, type Doc } from "./store";
import { Try, type Entry, type Scene } from "./try";
import { Versions } from "./versions";
import "./flow.css";

const store = new Store();
const courses = new Map<string, Entry[]>();
let copied = "";
type Tab = "box" | "try" | "live" | "versions";
let opened: Tab = "box";

/** All charts, or the boxes in which words occur: names, notes, arguments, "who uses pay". */
function Charts({ now, open, go, onCreate }: { now: string; open: boolean; go: (name: string, box?: string) => void; onCreate: () => void }): JSX.Element {
  const [text, setText] = useState(""), all = store.all(), asked = text.trim().toLowerCase();
  const hits = useMemo(() => {
    const list: { chart: string; box: string; what: string }[] = [];
    if (!asked) return list;
    for (const name of store.names()) {
      const chart = all[name];
      if (name.toLowerCase().includes(asked) || chart?.note?.toLowerCase().includes(asked)) list.push({ chart: name, box: "", what: chart?.note ?? "" });
      if (!chart) continue;
      const words = new Words(store.listing!, chart.self);
      walk(chart.root, (b) => {
        const { steps: _, first: __, all: ___, race: ____, pick: _____, repeat: ______, ...own } = b;
        const said = [words.title(b), ...words.lines(b, (id) => id).map((l) => l.text)].join(" ");
        if (list.length < 100 && `${said} ${JSON.stringify(own)}`.toLowerCase().includes(asked)) list.push({ chart: name, box: b.id, what: said });
      });
    }
    return list;
  }, [asked, store.docs.get(now)?.chart]);
  return (
    <aside class={`charts ${open ? "open" : ""}`}>
      <input type="search" data-find value={text} placeholder={`${say("Search in all charts", "搜索所有流程图")}${store.base ? "" : "  /"}`} aria-label={say("Search in all charts", "搜索所有流程图")} onInput={(e) => setText(e.currentTarget.value)} />
      <ul>
        {asked ? hits.map((h) => <li key={h.chart + h.box}><button type="button" onClick={() => go(h.chart, h.box)}><b>{h.chart}</b> <small>{h.what}</small></button></li>)
          : store.names().slice(0, 500).map((name) => {
            const wrong = store.problems.some((p) => p.chart === name && !p.warning);
            return <li key={name}><button type="button" aria-current={name === now ? "page" : undefined} onClick={() => go(name)}>{name}{store.docs.get(name)?.changed && <i title={say("not saved", "未保存")}> •</i>}{wrong && <em class="bad" title={say("error", "错误")}> ▲</em>}</button></li>;
          })}
        {asked && hits.length === 0 && <li class="empty">{say("Nothing found.", "没有结果。")}</li>}
      </ul>
      <button type="button" onClick={onCreate}>+ {say("New chart", "新建流程图")}</button>
    </aside>
  );
}

function Editor({ place, doc, go }: { place: Place; doc: Doc; go: (name: string, box?: string) => void }): JSX.Element {
  const [tab, setTab] = useState<Tab>(opened), [adding, setAdding] = useState(false), [seen, setSeen] = useState<Seen>({}), [scene, setScene] = useState<Scene>();
  const [course, setCourseNow] = useState(courses.get(doc.name) ?? []), [told, setTold] = useState(""), [dialogue, ask] = useAsk(place.about), hold = useRef<Hold | null>(null);
  const { chart } = doc, all = store.all(), words = useMemo(() => new Words(store.listing!, chart.self), [store.listing, chart.self, place.lang]);
  const mine = useMemo(() => store.problems.filter((p) => p.chart === doc.name), [store.problems, doc.name]);
  const box = find(chart.root, doc.pick) ?? chart.root, mistakes = mine.filter((p) => !p.warning);
  const show = (to: Tab): void => { opened = to; setTab(to); };
  const setCourse = (c: Entry[]): void => { courses.set(doc.name, c); setCourseNow(c); };
  const pick = (id: string): void => {
    for (let around = parentOf(chart.root, id); around; around = parentOf(chart.root, around.id)) if (doc.folded.delete(around.id)) doc.folded = new Set(doc.folded);
    doc.pick = id;
    store.tell();
  };
  const set = (root: Box, to = doc.pick): void => { setTold(""); store.set(doc, root === chart.root ? chart : { ...chart, root }, to); };
  const title = (id: string): string => { const b = find(chart.root, id); return b ? words.title(b) : id; };
  const taken = (): Set<string> => { const ids = new Set<string>(); walk(chart.root, (b) => ids.add(b.id)); return ids; };
  const put = (boxes: Box[], where: "in" | "after" | "before"): void => {
    const fresh = anew(boxes, taken());
    set(insert(chart.root, box.id, where, fresh), fresh[0]!.id);
  };
  const drop = (): void => {
    const around = parentOf(chart.root, box.id);
    if (!around) return;
    const i = kids(around).indexOf(box), next = kids(around)[i + 1] ?? kids(around)[i - 1] ?? around;
    set(remove(chart.root, box.id), next.id);
  };
  const copy = (): string => {
    copied = JSON.stringify(box);
    try { localStorage.setItem("troupe.copied", copied); } catch { /* full: other windows have the clipboard */ }
    return copied;
  };
  const paste = (text: string): void => {
    const boxes = pasted(text);
    if (boxes) put(boxes, listOf(box) ? "in" : "after");
    else setTold(say("The clipboard does not contain a box.", "剪贴板中没有节点。"));
  };
  const fold = (): void => {
    if (!kids(box).length) return;
    const next = new Set(doc.folded);
    if (!next.delete(box.id)) next.add(box.id);
    doc.folded = next;
    store.tell();
  };
  const mayChange = (place.about.may?.includes("change") ?? false) && store.listing!.dir;
  const stale = store.listing!.charts[doc.name]?.stale;
  /** Who is in boxes that are no longer there, and have no place to go on. */
  const lost = async (): Promise<string> => {
    const here = taken(), gone: string[] = [];
    if (doc.began) walk(doc.began.root, (b) => { if (!here.has(b.id) && !chart.moved?.[b.id]) gone.push(b.id); });
    if (!gone.length) return "";
    const census = await get<Census>(`${place.base}runs?chart=${encodeURIComponent(doc.name)}`).catch(() => undefined), old = doc.began!.root; // a new chart has none
    const runsIn = (id: string): number | string | undefined => census?.in[id] || (census?.silent.length === 0 ? undefined : say("unknown", "未知"));
    return gone.filter(runsIn).map((id) => `${words.title(find(old, id)!)} (${id}): ${runsIn(id)}`).join(", ");
  };
  const save = async (): Promise<void> => {
    if (!doc.changed && !stale) return;
    if (!mayChange) {
      const link = document.createElement("a");
      link.href = URL.createObjectURL(new Blob([store.texts[doc.name] ?? JSON.stringify(chart)], { type: "application/json" }));
      link.download = `${doc.name.split("/").pop()}.json`;
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
      return;
    }
    const waiting = await lost();
    ask({
      title: `${say("Save", "保存")} ${doc.name}`, button: say("Save", "保存"),
      children: <>
        <p>{store.listing!.pinned ? say("The chart does not run until you apply it on the Versions tab.", "在“版本”中应用后才会生效。") : say("The chart takes effect at once: its runs switch to it at their next step.", "立即生效：运行中的实例会在下一步切换到新版本。")}</p>
        {waiting && <p class="bad">{say("Runs in removed boxes:", "位于已删除节点中的实例：")} {waiting}. {say("Saved runs, such as quests, stall until you name a replacement under “Moved boxes” of the root box.", "任务等已保存的实例会停滞，直到在根节点的“节点迁移”中指定替代节点。")}</p>}
      </>,
      run: async (why) => {
        const saved = await store.save(doc, why);
        const wrong = saved.problems?.map((p) => `${p.chart !== doc.name ? p.chart + ": " : p.box ? title(p.box) + ": " : ""}${p.text}`).join("\n");
        if (wrong && !saved.text) throw new Error(wrong);
        if (wrong) { setTold(`${say("Saved. The chart cannot run until other charts are fixed:", "已保存。需先修正其他流程图才能生效：")} ${wrong}`); return; }
        setTold(saved.twice ? `${say("Not saved: another user has changed the same boxes. Your draft has your version of them. Review them and save again:", "尚未保存：其他人也修改了以下内容。已保留你的版本，请检查后再次保存：")} ${saved.twice.map(title).join(", ")}` : say("Saved.", "已保存。"));
      },
    });
  };
  const saveTry = (entries: Entry[]): void => {
    const text = { chart: doc.name, course: entries };
    let name = "";
    ask({
      title: say("Save as test", "保存为测试"), button: say("Save", "保存"),
      children: <label>{say("Name (optional, for several tests of one chart)", "名称（可选，用于区分同一流程图的多个测试）")}<input autocomplete="off" onInput={(e) => { name = e.currentTarget.value.trim(); }} /></label>,
      run: async (why) => {
        const { file } = await post<{ file: string }>(`${place.base}savetry`, { name, try: text, why });
        setTold(`${say("Saved:", "已保存：")} ${file}`);
      },
    });
  };
  const onKey = (e: KeyboardEvent): void => {
    const around = parentOf(chart.root, box.id), sisters = around ? kids(around) : [box], i = sisters.indexOf(box);
    const level: Box[] = [];
    const depths = (b: Box, depth: number): number => { // boxes beside this one on the canvas, in the boxes around, too
      const mine = b === box ? depth : -1;
      return Math.max(mine, ...(doc.folded.has(b.id) ? [] : kids(b)).map((k) => depths(k, depth + 1)));
    };
    const at = depths(chart.root, 0), collect = (b: Box, depth: number): void => { if (depth === at) level.push(b); else if (!doc.folded.has(b.id)) kids(b).forEach((k) => collect(k, depth + 1)); };
    collect(chart.root, 0);
    const beside = (by: number): Box | undefined => sisters[i + by] ?? level[level.indexOf(box) + by];
    const to = (b: Box | undefined): void => { if (b) pick(b.id); };
    const keys: Record<string, () => void> = e.ctrlKey || e.metaKey ? {} : e.altKey ? {
      ArrowUp: () => set(move(chart.root, box.id, "up")), ArrowDown: () => set(move(chart.root, box.id, "down")),
      ArrowLeft: () => set(move(chart.root, box.id, "out")), ArrowRight: () => set(move(chart.root, box.id, "in")),
    } : {
      ArrowRight: () => { if (doc.folded.has(box.id)) fold(); else to(kids(box)[0]); }, ArrowLeft: () => to(around), ArrowDown: () => to(beside(1)), ArrowUp: () => to(beside(-1)),
      Home: () => to(chart.root), Insert: () => setAdding(true), "+": () => setAdding(true), Delete: drop, Backspace: drop, " ": fold,
      Enter: () => { show("box"); queueMicrotask(() => document.querySelector<HTMLElement>(".flow .side :is(input, select, textarea)")?.focus()); }, // after the render
    };
    const act = keys[e.key];
    if (act) { e.preventDefault(); act(); }
  };
  const marks = useMemo((): Marks => {
    const wrong = new Map<string, boolean>();
    for (const p of mine) wrong.set(p.box || chart.root.id, !p.warning || (wrong.get(p.box || chart.root.id) ?? false));
    const running = new Set(tab === "try" ? Object.keys(scene?.boxes ?? {}).filter((id) => scene!.boxes[id] === "running") : tab === "live" ? seen.running : []);
    const { reached } = seen;
    return { running, wrong, ...(tab === "live" && seen.counts ? { counts: seen.counts } : {}), ...(tab === "live" && reached ? { unseen: (id: string) => !reached.has(id) } : {}) };
  }, [mine, tab, scene, seen, chart]);
  const keyed = (e: KeyboardEvent): void => { // wherever the keys are, but in fields
    const typing = (e.target as Element).closest("input, textarea, select, dialog");
    const key = e.key.toLowerCase();
    if ((e.ctrlKey || e.metaKey) && key === "s") { e.preventDefault(); (document.activeElement as HTMLElement | null)?.blur(); void save(); return; }
    if (e.key === "Escape" && typing && !typing.closest("dialog")) { document.querySelector<HTMLElement>(".flow .card.pick")?.focus(); return; }
    if (typing) return;
    if ((e.ctrlKey || e.metaKey) && (key === "z" || key === "y")) {
      e.preventDefault();
      if (key === "y" || e.shiftKey) store.redo(doc); else store.undo(doc);
    } else if ((e.key === "/" && !place.base) || ((e.ctrlKey || e.metaKey) && key === "f")) { // the console has a "/" of its own
      e.preventDefault();
      document.querySelector<HTMLElement>("[data-find]")?.focus();
    }
  };
  const clip = (e: ClipboardEvent, cut: boolean): void => {
    if ((e.target as Element).closest?.("input, textarea") || getSelection()?.toString()) return;
    e.clipboardData?.setData("text/plain", copy());
    e.preventDefault();
    if (cut) drop();
  };
  useLayoutEffect(() => { // with useEffect, a key before the next frame would act on the previous chart
    const onCopy = (e: ClipboardEvent): void => clip(e, false), onCut = (e: ClipboardEvent): void => clip(e, true);
    const onPaste = (e: ClipboardEvent): void => {
      if ((e.target as Element).closest?.("input, textarea, dialog")) return;
      e.preventDefault();
      paste(e.clipboardData?.getData("text/plain") ?? "");
    };
    document.addEventListener("keydown", keyed);
    document.addEventListener("copy", onCopy);
    document.addEventListener("cut", onCut);
    document.addEventListener("paste", onPaste);
    return () => {
      document.removeEventListener("keydown", keyed);
      document.removeEventListener("copy", onCopy);
      document.removeEventListener("cut", onCut);
      document.removeEventListener("paste", onPaste);
    };
  });
  const tool = (sign: string, name: string, keys: string, act: () => void, off = false): JSX.Element => (
    <button type="button" class="plain" title={keys ? `${name}  ${keys}` : name} aria-label={name} disabled={off} onClick={act}>{sign}</button>
  );
  const tabs: [Tab, string][] = [["box", say("Box", "节点")], ["try", say("Simulate", "模拟")], ["live", say("Live", "实时")]];
  if (store.listing!.versions) tabs.push(["versions", say("Versions", "版本")]);
  return (
    <>
      {dialogue}
      {adding && <Add words={words} chart={chart} charts={all} box={box} onAdd={(b, where) => put([b], where)} close={() => setAdding(false)} />}
      <section class="stage">
        <div class="tools" role="toolbar" aria-label={say("Editing", "编辑")}>
          <button type="button" class="main" title="Insert" onClick={() => setAdding(true)}>+ {say("Box", "节点")}</button>
          {tool("↶", say("Undo", "撤销"), "Ctrl+Z", () => store.undo(doc), !doc.past.length)}{tool("↷", say("Redo", "重做"), "Ctrl+Y", () => store.redo(doc), !doc.future.length)}
          {tool("↑", say("Move up", "上移"), "Alt+↑", () => set(move(chart.root, box.id, "up")))}{tool("↓", say("Move down", "下移"), "Alt+↓", () => set(move(chart.root, box.id, "down")))}
          {tool(say("Copy", "复制"), say("Copy", "复制"), "Ctrl+C", () => { void navigator.clipboard?.writeText(copy()).catch(() => undefined); setTold(say("Copied.", "已复制。")); })}
          {tool(say("Paste", "粘贴"), say("Paste", "粘贴"), "Ctrl+V", () => paste(localStorage.getItem("troupe.copied") ?? copied))}
          {tool("✕", say("Delete", "删除"), "Delete", drop, box === chart.root)}{tool(doc.folded.has(box.id) ? "⊞" : "⊟", say("Collapse or expand", "折叠或展开"), say("Space", "空格"), fold, !kids(box).length)}
          <span class="rest" />
          {tool("−", say("Zoom out", "缩小"), "", () => hold.current?.zoom(0.8))}{tool("+", say("Zoom in", "放大"), "", () => hold.current?.zoom(1.25))}{tool("⤢", say("Zoom to fit", "适应窗口"), "", () => hold.current?.fit())}
          {doc.changed && doc.began && tool("⟲", say("Discard draft", "放弃草稿"), "", () => { if (confirm(say("Discard all unsaved changes?", "放弃所有修改？"))) store.drop(doc); })}
          <button type="button" class="save" disabled={(!doc.changed && !stale) || (mayChange && mistakes.length > 0)} title="Ctrl+S" onClick={() => void save()}>{mayChange ? say("Save", "保存") : say("Download", "下载")}</button>
        </div>
        {!mayChange && <p class="note read-only">{store.listing!.dir
          ? say("Saving a chart requires the permission change. You can simulate a draft, and download it.", "保存流程图需要 change 权限。你可以模拟并下载草稿。")
          : say("This server has no folder for charts, so a draft can be simulated and downloaded, but not saved or applied. Start the server with such a folder (flow.Config.Dir).",
            "此服务器没有流程图目录，草稿只能模拟和下载，无法保存或应用。请在启动服务器时指定该目录（flow.Config.Dir）。")}</p>}
        {doc.behind && <p class="note" role="status">{say("Another user has saved this chart in the meantime. Saving merges both changes.", "其他人已保存过此流程图。保存时会与之合并。")}</p>}
        {stale && <p class="note" role="status">{say("A version from another server node has changed the same boxes. Review them and save again:", "从其他服务器应用的版本也修改了这些节点。请检查后再次保存：")} {stale.map(title).join(", ")}</p>}
        {told && <p class="note" role="status">{told}</p>}
        <Canvas root={chart.root} words={words} pick={box.id} onPick={pick} marks={marks} folded={doc.folded} onKey={onKey} hold={hold} />
        {mine.length > 0 && <ul class="problems">{mine.slice(0, 20).map((p: Problem) => (
          <li key={p.box + p.field + p.text}><button type="button" class={p.warning ? "plain" : "plain bad"} onClick={() => { pick(p.box && find(chart.root, p.box) ? p.box : chart.root.id); show("box"); }}>{p.warning ? "△" : "▲"} {p.box && `${title(p.box)}: `}{p.text}</button></li>
        ))}</ul>}
      </section>
      <section class="side">
        <div class="tabs" role="tablist">{tabs.map(([name, text]) => <button key={name} type="button" role="tab" aria-selected={tab === name} onClick={() => show(name)}>{text}</button>)}</div>
        {tab === "box" && <><h2>{words.title(box)}</h2><Fields chart={chart} box={box} charts={all} words={words} wrong={mine} onPick={pick}
          onBox={(b) => set(edit(chart.root, box.id, () => [b]))} onChart={(c) => store.set(doc, c)} /></>}
        {tab === "try" && <Try chart={chart} drafts={store.drafts()} base={place.base} words={words} course={course} setCourse={setCourse} onScene={setScene} title={title} onSave={mayChange && !doc.changed ? saveTry : undefined} />}
        {tab === "live" && <Live key={doc.name} place={place} chart={doc.name} words={words} picked={box.id} title={title} onSeen={setSeen} go={go} />}
        {tab === "versions" && <Versions place={place} ask={ask} mayChange={mayChange} reload={() => store.load(place.base)} />}
      </section>
    </>
  );
}

function Flow({ place }: { place: Place }): JSX.Element {
  const [, again] = useReducer((n: number) => n + 1, 0), [creating, setCreating] = useState(false), [listed, list] = useState(false);
  useEffect(() => {
    const leave = store.subscribe(() => again(0));
    if (!store.listing) void store.load(place.base);
    const timer = setInterval(() => { if (!document.hidden && store.listing) void store.look().catch(() => undefined); }, 3000); // the next look says it
    return () => { leave(); clearInterval(timer); };
  }, []);
  if (!store.listing) return <Trouble why={store.trouble} />;
  const names = store.names(), name = names.includes(place.path) ? place.path : (names[0] ?? ""), doc = store.doc(name), broken = store.listing.charts[name]?.error;
  const go = (to: string, box?: string): void => {
    const next = store.doc(to);
    if (next && box) next.pick = box;
    list(false);
    if (to === name) store.tell(); else place.go(to);
  };
  const selves = [...new Set(store.listing.funcs.map((f) => f.self))].sort();
  return (
    <div class="flow">
      {creating && <Create selves={selves} taken={names} close={() => setCreating(false)} onCreate={(to, self) => { store.create(to, self, { id: anew([{ id: "", steps: [] }], new Set())[0]!.id, steps: [] }); place.go(to); }} />}
      <div class="chosen">
        <select aria-label={say("Chart", "流程图")} value={name} onChange={(e) => place.go(e.currentTarget.value)}>{names.map((n) => <option key={n}>{n}</option>)}</select>
        <button type="button" aria-expanded={listed} onClick={() => list(!listed)}>{say("Search", "搜索")}</button>
      </div>
      <Charts now={name} open={listed} go={go} onCreate={() => setCreating(true)} />
      {doc ? <Editor key={name} place={place} doc={doc} go={go} /> : (
        <section class="stage"><p class="trouble" role="alert">{broken ? `${name}: ${broken}` : say("There are no charts yet.", "还没有流程图。")}</p></section>
      )}
      <Trouble why={store.trouble} />
    </div>
  );
}

const plain = screen(Flow);
let styled: Promise<void> | undefined;

/** The style lies beside this file, and has to be there before boxes are measured. */
export const mount: Mount = (element, place) => {
  let leave: (() => void) | undefined, gone = false;
  styled ??= new Promise((done) => {
    const link = document.createElement("link");
    link.rel = "stylesheet";
    link.href = `${place.base}screen.css`;
    link.onload = link.onerror = () => done();
    document.head.append(link);
  });
  void styled.then(() => { if (!gone) leave = plain(element, place); });
  return () => { gone = true; leave?.(); };
};

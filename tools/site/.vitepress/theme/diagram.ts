// SPDX-License-Identifier: MIT

import mermaidURL from "@mermaid-js/tiny/dist/mermaid.tiny.js?url";
import { useData } from "vitepress";
import { defineComponent, h, onMounted, ref, watch } from "vue";

/** The script at mermaidURL defines this global. It is not bundled, and only pages with a diagram load it. */
declare const mermaid: {
  initialize(config: object): void;
  render(id: string, source: string): Promise<{ svg: string }>;
};

let loading: Promise<unknown> | undefined;
let lastID = 0;

/** Returns the diagram as SVG. Its margins are narrow, so that it stays legible on a phone. */
async function draw(source: string, isDark: boolean): Promise<string> {
  loading ??= new Promise((onload, onerror) => {
    document.head.append(Object.assign(document.createElement("script"), { src: mermaidURL, onload, onerror }));
  });
  await loading;
  mermaid.initialize({
    startOnLoad: false,
    suppressErrorRendering: true,
    theme: isDark ? "dark" : "default",
    fontFamily: "sans-serif",
    flowchart: { nodeSpacing: 24, rankSpacing: 36, padding: 10 },
    sequence: { width: 84, height: 44, actorMargin: 12, diagramMarginX: 4, mirrorActors: false },
  });
  lastID++;
  return (await mermaid.render(`diagram-${lastID}`, source)).svg;
}

/** Shows the diagram's source until it is drawn, and if drawing fails. */
export const Diagram = defineComponent((props: { encoded: string }) => {
  const { isDark } = useData();
  const source = decodeURIComponent(props.encoded);
  const svg = ref("");
  async function update(): Promise<void> {
    svg.value = await draw(source, isDark.value);
  }
  onMounted(update);
  watch(isDark, update);
  return () => (svg.value ? h("figure", { class: "diagram", innerHTML: svg.value }) : h("pre", { class: "diagram" }, source));
}, { props: ["encoded"] });

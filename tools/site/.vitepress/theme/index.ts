// SPDX-License-Identifier: MIT

import { type Theme, useData } from "vitepress";
import DefaultTheme from "vitepress/theme-without-fonts";
import { defineComponent, h } from "vue";
import { Diagram } from "./diagram";
import "./style.css";

// Browsers choose fonts by language. VitePress's own locales would give each language a separate search.
const Layout = defineComponent(() => {
  const { page } = useData();
  return () => h(DefaultTheme.Layout, { lang: page.value.filePath.includes("zh-CN") ? "zh-CN" : "en" });
});

export default {
  extends: DefaultTheme,
  Layout,
  enhanceApp({ app }) {
    app.component("Diagram", Diagram);
  },
} satisfies Theme;

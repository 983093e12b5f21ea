// SPDX-License-Identifier: MIT

import { useEffect, useState } from "preact/hooks";
import { preferred, speak, type Lang } from "./text";

export type Theme = "light" | "dark";

const wanted = (): Theme => {
  const chosen = localStorage.getItem("troupe.theme");
  if (chosen === "light" || chosen === "dark") return chosen;
  return matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
};

/** The theme and the language of a whole page, remembered in this browser for all pages. */
export function useLook(): { theme: Theme; lang: Lang; turn: () => void; translate: () => void } {
  const [theme, setTheme] = useState<Theme>(wanted), [lang, setLang] = useState<Lang>(preferred);
  speak(lang);
  useEffect(() => {
    document.documentElement.dataset.theme = theme;
    document.documentElement.lang = lang;
  }, [theme, lang]);
  return {
    theme,
    lang,
    turn: () => {
      const next = theme === "dark" ? "light" : "dark";
      localStorage.setItem("troupe.theme", next);
      setTheme(next);
    },
    translate: () => {
      const next = lang === "en" ? "zh" : "en";
      localStorage.setItem("troupe.lang", next);
      setLang(next);
    },
  };
}

// SPDX-License-Identifier: MIT

export type Lang = "en" | "zh";

let lang: Lang = "en";

/** Sets the language of this page or screen. What is drawn already has to be drawn again. */
export function speak(to: Lang): void {
  lang = to;
}

export const spoken = (): Lang => lang;

/** What the browser wants, or somebody has chosen. */
export function preferred(): Lang {
  const chosen = localStorage.getItem("troupe.lang");
  return (chosen ?? navigator.language).startsWith("zh") ? "zh" : "en";
}

/** A sentence in the present language. */
export const say = (en: string, zh: string): string => (lang === "zh" ? zh : en);

/** A table of texts; it does not compile while one language lacks a key. */
export function words<K extends string>(en: Record<K, string>, zh: Record<NoInfer<K>, string>): (key: K) => string {
  return (key) => (lang === "zh" ? zh : en)[key];
}

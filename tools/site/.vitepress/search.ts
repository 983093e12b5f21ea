// SPDX-License-Identifier: MIT

// VitePress sends the source of the functions in `miniSearch` to the browser, so they must not use other names of this module.

import type { DefaultTheme } from "vitepress";

/**
 * Splits a text or a query into terms. `orm.Config.FormerKinds` has three terms, and `pool_max_conns` and `C#` are one each.
 * Chinese has no spaces, so each pair of adjacent characters is a term, and so is the last character.
 * A verb such as "back up" also gives its noun, "backup".
 */
function tokenize(text: string, field?: string): string[] {
  const words = text.normalize("NFKC").match(/[Cc]#|[\p{Script=Latin}\d_]+/gu) ?? [];
  const pairs = [...text.matchAll(/(?=(\p{Script=Han}{1,2}))/gu)].map(([, pair = ""]) => pair);
  const verbs = [...text.matchAll(/\b(back|log|roll|set|shut) (up|in|out|back|down)\b/gi)].map(([verb]) => verb.replace(" ", ""));
  const terms = [...verbs, ...words, ...pairs];
  if (field) return terms; // a query has no field
  const filler = /^(a|an|the|how|do|does|i|my|to|of|in|on|for|is|can|what|with|and|如何|怎么)$/i;
  const keywords = terms.filter((term) => !filler.test(term));
  return (keywords.length > 0 ? keywords : terms).slice(0, 40); // a pasted page would block the browser
}

/** Removes English endings, so that "ban a player" finds "Banning players". */
function stem(term: string): string {
  return term.toLowerCase()
    .replace(/(..)ie[sd]$/, "$1y")
    .replace(/(..[^su])s$/, "$1")
    .replace(/(...)(ing|ed|e)$/, "$1")
    .replace(/(..)([bgmnpt])\2$/, "$1$2");
}

/**
 * Guides rank first, and the beginning of a guide before its sections. The reference and the pages for contributors follow.
 * A translation does not repeat the English results.
 */
function weight(url: string, term: string, section?: { titles?: string[] }): number {
  const isChineseTerm = /\p{Script=Han}/u.test(term);
  if (isChineseTerm && url.includes("/zh-CN/#")) return 3; // the sections of the index are long, which lowers their score
  if (url.includes("zh-CN")) return isChineseTerm ? 1 : 0.2;
  if (/CHANGELOG|CONTRIBUTING|\/(contributing|bench|chaos)\/|\/benchmarks/.test(url)) return 0.2;
  if (!/\/docs\/(start|guides|operate|incidents)\/|\/clients\//.test(url)) return 0.6;
  const isBeginning = section?.titles?.length === 0;
  return isBeginning ? 1.8 : 1;
}

/**
 * A section matches if it has any term of the query, and ranks higher with each further term. The last term may be incomplete.
 * A pasted log line or a Chinese phrase has terms that the right section lacks.
 */
export const search: DefaultTheme.LocalSearchOptions = {
  detailedView: true,
  miniSearch: {
    options: { tokenize, processTerm: stem },
    searchOptions: {
      combineWith: "OR",
      prefix: (_term: string, i: number, terms: string[]) => i === terms.length - 1,
      fuzzy: false,
      boostDocument: weight,
    },
  },
  _render(source, env, md) {
    const hasOnlyLinks = /^docs\/(index|README)\.md$/.test(env.relativePath);
    if (hasOnlyLinks) return "";
    // The Chinese index stands in for the untranslated pages, whose links leave its folder.
    const isChineseIndex = /^docs\/zh-CN\/(index|README)\.md$/.test(env.relativePath);
    const omitted = isChineseIndex ? /^ *- \[[^\]]*\]\((?!\.\.\/)[^)]*\).*$/gm : /^## (Next steps|下一步)$.*/ms;
    const html = md.render(source.replace(omitted, ""), env);
    return html.replaceAll(/<span class="lang">.*?<\/span>/g, " "); // the label would join the first word of its code block
  },
};

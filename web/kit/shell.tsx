// SPDX-License-Identifier: MIT

// The page around a screen that is looked at by itself.

import { render, type JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import "./kit.css";
import { decoded } from "./address";
import { get, type About } from "./desk";
import { useLook } from "./look";
import { Trouble, type Mount } from "./screen";
import { say } from "./text";

// The screen lies beside this file.
const { mount } = (await import("./screen.js" as string)) as { mount: Mount };
const titles = await get<{ en: string; zh: string }>("screen.json").catch(() => ({ en: "", zh: "" }));

function Shell(): JSX.Element {
  const { theme, lang, turn, translate } = useLook();
  const [about, setAbout] = useState<About>(), [trouble, setTrouble] = useState<Error>();
  const [path, setPath] = useState(() => decoded(location.hash.slice(2)));
  const main = useRef<HTMLElement>(null);
  useEffect(() => {
    get<About>("../desk.json").then(setAbout, setTrouble);
    const moved = (): void => setPath(decoded(location.hash.slice(2)));
    addEventListener("hashchange", moved);
    return () => removeEventListener("hashchange", moved);
  }, []);
  useEffect(() => {
    if (!about || !main.current) return;
    document.title = `${titles[lang]} · ${about.label || about.node}`;
    return mount(main.current, {
      about, lang, path, base: "",
      actor: (ref) => (about.console ? `../#/actor/${encodeURIComponent(ref)}` : undefined),
      go: (to) => { location.hash = "/" + encodeURIComponent(to); },
    });
  }, [about, lang, path]);
  return (
    <>
      <header class="top">
        <a class="home" href="../">{titles[lang]}{about?.label && <small>{about.label}</small>}</a>
        <span class="rest" />
        <button class="plain" onClick={translate}>{lang === "en" ? "中文" : "English"}</button>
        <button class="plain" aria-label={say("Switch between light and dark theme", "浅色或深色")} onClick={turn}>{theme === "dark" ? "☀" : "☾"}</button>
      </header>
      <Trouble why={trouble} />
      <main ref={main} />
    </>
  );
}

const app = document.getElementById("app");
if (app) render(<Shell />, app);

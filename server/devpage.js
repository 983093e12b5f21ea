// SPDX-License-Identifier: MIT

// Under "troupe dev", this script reloads the page when one of its files has changed, and shows the error of a failed build.

const url = new URL(import.meta.url);
url.searchParams.set("troupe-dev", "wait");
url.searchParams.set("error", "unknown"); // so the first response comes at once

/** @type {(tag: string, style: string, ...children: (Node | string)[]) => HTMLElement} */
function element(tag, style, ...children) {
  const created = document.createElement(tag);
  created.style.cssText = `all: revert; ${style}`; // without the game's styles
  created.append(...children);
  return created;
}

const output = element("pre", "white-space: pre-wrap; overflow-wrap: anywhere; color: #ffab91");
const dismiss = element("button", "padding: 8px 16px; font: inherit", "Close");
const overlay = element(
  "dialog", "box-sizing: border-box; width: 900px; border: 0; border-top: 6px solid #ff5555; color-scheme: dark; font: 16px/1.4 system-ui, sans-serif",
  element("h2", "margin: 0", "The build has failed"),
  element("p", "", "The old server keeps running. This message disappears when you correct the error."), output, dismiss,
);
overlay.ariaLabel = "Build error";
dismiss.onclick = () => overlay.close();

/** @param {{ id: string, output: string }} error is empty after a successful build */
function show(error) {
  url.searchParams.set("error", error.id);
  overlay.close();
  overlay.remove();
  if (!error.id) return;
  output.textContent = error.output;
  document.body.append(overlay);
  overlay.showModal();
}

/** Returns whether the page is outdated. The server holds the request until a change. @returns {Promise<boolean>} */
async function poll() {
  try {
    const response = await fetch(url);
    if (response.status === 200) show(await response.json());
    return response.status === 205;
  } catch {
    return false; // the server is restarting
  }
}

/** A browser has only six connections to a host, so the windows of a page take turns. @type {() => Promise<boolean>} */
const pollInTurn = () => navigator.locks?.request(`troupe-dev ${url.pathname}`, poll).catch(poll) ?? poll();

/** @type {(isOutdated: boolean) => void} */
function watch(isOutdated) {
  if (isOutdated) location.reload();
  else setTimeout(() => pollInTurn().then(watch), 500);
}
poll().then(watch);

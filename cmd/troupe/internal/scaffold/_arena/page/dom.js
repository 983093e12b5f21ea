// SPDX-License-Identifier: MIT

// Helpers for both screens.

import { explain } from "./action.js";

/** @type {(id: string) => HTMLElement} */
export const $ = (id) => document.getElementById(id);

/** Creates an element. Strings stay text, so a player's name cannot inject HTML. @type {(tag: string, className: string, ...children: (Node | string)[]) => HTMLElement} */
export function element(tag, className, ...children) {
  const created = Object.assign(document.createElement(tag), { className });
  created.append(...children);
  return created;
}

let toastTimer = 0;

/** Shows a message for a few seconds. @param {string} text */
export function toast(text) {
  Object.assign($("toast"), { textContent: text, hidden: false });
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => { $("toast").hidden = true; }, 4000);
}

/** Shows the error of a call. @type {(call: Promise<unknown>) => Promise<unknown>} */
export const report = (call) => call.catch((err) => toast(explain(err)));

/** Copies a link to this page, such as #party=CODE. @type {(action: string, value: string) => Promise<void>} */
export async function copyLink(action, value) {
  const link = `${location.origin}${location.pathname}#${action}=${encodeURIComponent(value)}`;
  try {
    await navigator.clipboard.writeText(link);
    toast("Link copied");
  } catch {
    prompt("Copy this link", link); // the clipboard needs HTTPS or localhost
  }
}

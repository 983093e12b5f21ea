// SPDX-License-Identifier: MIT

import { Account } from "@troupe/client";

/** @type {(id: string) => HTMLElement} */
const $ = (id) => document.getElementById(id);

/** This browser's account. Its first login creates a guest. With ?guest in its address, a window has an account of its own. */
export const account = new Account({
  storage: new URLSearchParams(location.search).has("guest") ? sessionStorage : undefined,
  onStorageError: (err) => {
    console.warn(err.message);
    report("", "This browser cannot save your login. Without a registered account, you lose your progress when you leave the page.");
  },
});

/**
 * The providers that this page can sign in with, by name. Each function asks the player to sign in there.
 * See "Sign in with X" in troupe's docs/guides/players/providers.md.
 * @type {Record<string, () => Promise<{ ticket: string, nonce?: string }>>}
 */
export const providers = {};

/** The provider that proves a change, if the account has no password. @type {string | undefined} */
let proofProvider;

/** @type {(notice: string, problem?: string) => void} */
function report(notice, problem = "") {
  $("notice").textContent = notice;
  $("problem").textContent = problem;
  if (notice || problem) $("messages").scrollIntoView?.({ block: "nearest" });
}

/** @type {(err: Error) => void} */
export const showProblem = (err) => report("", err.message);

/**
 * Returns the account, or undefined if the server refuses the token. Never erase that token: it is a
 * guest's only credential, and the server may be running on the wrong database.
 * @returns {Promise<import("@troupe/client").AccountInfo | undefined>}
 */
export function loadAccount() {
  return account.do("info").catch((err) => { if (err.code !== "token") throw err; });
}

/** @type {() => Promise<boolean>} whether the server has the settings for mail */
const canMail = async () => (await fetch("can-mail")).json();

/** @type {(info?: import("@troupe/client").AccountInfo) => Promise<string>} */
async function describeAddress(info) {
  if (!info?.pendingEmail) return info?.email ?? (info?.hasPassword ? "Without an e-mail address, you cannot reset your password." : "");
  return await canMail() ? `To confirm ${info.pendingEmail}, open the link in our mail, or request a new link.`
    : `This server cannot send mail, so ${info.pendingEmail} is not confirmed, and you cannot reset your password.`;
}

/** Shows the settings that the player can change here. @param {import("@troupe/client").AccountInfo} info */
function showSettings(info) {
  proofProvider = info.hasPassword ? undefined : info.providers.find((name) => Object.hasOwn(providers, name));
  for (const setting of $("member").querySelectorAll("details")) setting.hidden = !info.hasPassword && !proofProvider;
  for (const input of $("member").querySelectorAll("[autocomplete=current-password]")) input.hidden = input.disabled = !info.hasPassword;
  $(info.hasPassword ? "addPassword" : "changePassword").hidden = true;
}

/** Shows who is playing. */
export function showAccount() {
  loadAccount().then(async (info) => {
    const member = info !== undefined && !info.guest, refused = !info && account.token !== "";
    $("member").hidden = !member;
    $("guest").hidden = member;
    $("refused").hidden = !refused;
    $("register").hidden = $("email").hidden = refused;
    $("register").type = refused ? "button" : "submit"; // Enter presses the first submit button, even a hidden one
    $("invitation").textContent = info ? "Playing as a guest. Register to keep your progress." : "Sign in";
    $("warning").hidden = !info;
    $("name").textContent = info?.name ?? (info?.providers.length ? `Signed in with ${info.providers.join(", ")}` : "");
    const character = info?.characters[0];
    $("player").textContent = character ? `Player ID: ${character.exactPlayer ?? character.player}` : "";
    if (info) showSettings(info);
    $("address").textContent = await describeAddress(info);
  }).catch(showProblem);
}

/** @type {(action: string) => string | undefined} the token of a link from mail.go, such as #reset=TOKEN */
const linkToken = (action) => new URLSearchParams(location.hash.slice(1)).get(action) ?? undefined;

/** @type {Record<string, string>} */
const notices = {
  forgot: "If that account has a confirmed address, a link is on its way.",
  confirm: "Your address is confirmed.",
  name: "Your name is changed.",
};

/**
 * Performs an action, and returns false if the player has canceled it.
 * @type {(action: string, fields?: Record<string, string>) => Promise<boolean>}
 */
async function perform(action, fields) {
  report("");
  if (["forgot", "email"].includes(action) && !await canMail()) throw new Error("This server cannot send mail. Contact the game's support.");
  const switches = ["signin", "reset", "guest"].includes(action), ticket = linkToken(action);
  if (switches && (await loadAccount())?.guest && !confirm("You are playing as a guest. Switch accounts, and lose the guest's progress?")) return false;
  await account.do(action, { ...fields, ticket });
  if (ticket) {
    history.replaceState(null, "", location.pathname + location.search);
    followLink();
  }
  if (switches || action === "password" || action === "signout") {
    location.reload(); // the session belongs to the previous token
  } else {
    report(notices[action] ?? "");
    showAccount();
  }
  return true;
}

/** @param {string} id */
function openForm(id) {
  $(id).hidden = false;
  $(id).querySelector("input").focus();
}

function followLink() {
  $("reset").hidden = $("confirmation").hidden = true;
  if (linkToken("reset")) openForm("reset");
  if (!linkToken("confirm")) return;
  perform("confirm").catch((err) => {
    if (err.code === "proof") openForm("confirmation"); // this browser is not signed in to that account
    else showProblem(err);
  });
}

/** The value of the button names the action. @type {(form: HTMLFormElement, button: HTMLButtonElement) => Promise<void>} */
async function submit(form, button) {
  const fields = Object.fromEntries(new FormData(form));
  if (proofProvider && form.closest("[name=setting]")) {
    const { ticket, nonce } = await providers[proofProvider](); // the button stays enabled, because the player may never finish
    Object.assign(fields, { proofProvider, proofTicket: ticket, proofNonce: nonce });
  }
  button.disabled = true;
  const done = await perform(button.value, fields).finally(() => { button.disabled = false; });
  if (done) form.reset();
}

$("account").onsubmit = (event) => {
  event.preventDefault();
  submit(event.target, event.submitter).catch(showProblem);
};
globalThis.onhashchange = followLink;
followLink();

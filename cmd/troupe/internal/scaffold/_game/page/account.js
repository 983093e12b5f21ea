// SPDX-License-Identifier: MIT

// The account screen. The value of a form's button names the action that it performs.

import { Account } from "@troupe/client";
import { explain, NO_RESPONSE, once, PlayerError } from "./action.js";
import { describeEnding } from "./ending.js";

/** @typedef {import("@troupe/client").AccountInfo} AccountInfo */

const RECHECK = 10_000; // milliseconds between two checks of a ban or a deletion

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

/** The game sets isEmpty. A guest who has nothing to lose switches accounts without a question. */
export const progress = { isEmpty: () => false };

/** The provider that proves a change, if the account has no password. @type {string | undefined} */
let proofProvider;

/** Why the session has ended. @type {string | undefined} */
let ending;

/** The account that the page shows. @type {AccountInfo | undefined} */
let shown;
let isPinned = false, recheck;

/** @type {(notice: string, problem?: string) => void} */
function report(notice, problem = "") {
  $("notice").textContent = notice;
  $("problem").textContent = problem;
  if (notice || problem) $("messages").scrollIntoView?.({ block: "nearest" });
}

/** Reloads the page, which then reports the message. @type {(notice?: string, problem?: string) => void} */
function reload(notice = "", problem = "") {
  history.replaceState({ notice, problem }, "");
  $("account").inert = true;
  location.reload();
}

/** @type {(err: Error) => void} */
export function showProblem(err) {
  if (err.code === "switched") reload("", "Nothing was changed, because another window has switched the account. This page now shows that account.");
  else report("", explain(err));
}

/**
 * Returns the account, or undefined if the server refuses the token. Never erase that token: it is a
 * guest's only credential, and the server may be running on the wrong database.
 * @returns {Promise<AccountInfo | undefined>}
 */
export function loadAccount() {
  return account.do("info").catch((err) => { if (err.code !== "token") throw err; });
}

/** @type {() => Promise<boolean>} whether the server has the settings for mail */
const canMail = async () => (await fetch("can-mail")).json();

/** Call this with each state of the client. @param {import("@troupe/client").State} event */
export function showSession({ state, why }) {
  if (!["connected", "resumed", "ended"].includes(state)) return;
  if (state === "ended") ending = why;
  if ($("problem").textContent === NO_RESPONSE) report("");
  if (!isPinned) account.pin(); // the page keeps one account until it is reloaded, whatever other windows store
  isPinned = true;
  showAccount(state === "connected");
}

/** Shows who is playing. After a failure, the next connection repeats it. */
async function showAccount(isNewLogin = false) {
  try {
    shown = await loadAccount();
    $("ended").hidden = ending === undefined || !shown;
    showForms(shown);
    $("address").textContent = await describeAddress(shown);
  } catch (err) {
    console.warn(err);
    if (err.code === "switched") {
      if (isNewLogin) return reload("Another window has switched the account."); // the new session belongs to that account
      shown = undefined;
    }
    $("ended").hidden = ending === undefined;
  }
  showEnding();
}

function showEnding() {
  const reason = $("ended").hidden ? "" : describeEnding(ending, shown), isLocked = Boolean(shown?.eraseAt || shown?.ban);
  if ($("reason").textContent !== reason) $("reason").textContent = reason; // a screen reader announces each change
  $("undelete").hidden = !shown?.eraseAt || Boolean(shown.graceOver);
  $("resume").hidden = isLocked;
  clearTimeout(recheck);
  if (isLocked) recheck = setTimeout(showAccount, RECHECK);
}

/** Shows the forms that the player can use. @param {AccountInfo} [info] */
function showForms(info) {
  const { guest, name, email, hasPassword, eraseAt, providers: linked = [], characters = [] } = info ?? {};
  const member = guest === false, refused = !info && account.token !== "";
  const needsName = member && !name && !email && linked.length === 0; // a former guest, after a reset by the support
  proofProvider = hasPassword ? undefined : linked.find((provider) => Object.hasOwn(providers, provider));
  const canProve = hasPassword || proofProvider !== undefined;

  $("refused").hidden = !refused;
  $("guest").hidden = member;
  $("invitation").hidden = !guest;
  $("registration").hidden = refused;
  $("member").hidden = !member;
  $("name").textContent = name ?? (linked.length > 0 ? `Signed in with ${linked.join(", ")}` : "");
  $("player").textContent = characters.length > 0 ? `Player ID: ${characters[0].exactPlayer ?? characters[0].player}` : "";
  $("signout").hidden = needsName;
  $("changeEmail").hidden = $("changeName").hidden = !canProve;
  $("nameTitle").textContent = needsName ? "Choose a name, so that you can sign in again" : "Change your name";
  $("changeName").classList.toggle("prompt", needsName);
  if (needsName && !$("changeName").open) openForm("changeName");
  $("addPassword").hidden = !canProve || hasPassword;
  $("changePassword").hidden = !hasPassword;
  $("forgot").hidden = member && !email && !$("forgot").open;
  $("deletion").hidden = !(guest || canProve) || Boolean(eraseAt);
  for (const input of $("account").querySelectorAll(".proven [autocomplete=current-password]")) input.hidden = input.disabled = !hasPassword;
}

/** @type {(info?: AccountInfo) => Promise<string>} */
async function describeAddress(info) {
  if (!info?.pendingEmail) return info?.email ?? (info?.hasPassword ? "Without an e-mail address, you cannot reset your password." : "");
  return await canMail() ? `To confirm ${info.pendingEmail}, open the link in our mail, or request a new link.`
    : `This server cannot send mail, so ${info.pendingEmail} is not confirmed, and you cannot reset your password.`;
}

/** @type {(action: string) => string | undefined} the token of a link from mail.go, such as #reset=TOKEN */
const linkToken = (action) => new URLSearchParams(location.hash.slice(1)).get(action) ?? undefined;

/** @type {Record<string, string>} */
const notices = {
  register: "Your account is registered.",
  forgot: "If that account has a confirmed address, a link is on its way.",
  confirm: "Your address is confirmed.",
  name: "Your name is saved.",
  password: "Your password is changed, and your other devices are signed out.",
  reset: "Your new password is set.",
  undelete: "Your account will not be deleted.",
};

/** Performs an action, and returns its notice. @type {(action: string, fields: Record<string, string>) => Promise<string | undefined>} */
async function perform(action, fields) {
  if (["forgot", "email"].includes(action) && !await canMail()) throw new PlayerError("This server cannot send mail. Contact the game's support.");
  const ticket = linkToken(action);
  try {
    await account.do(action, { ...fields, ticket });
  } catch (err) {
    if (ticket && err.code === "ticket") throw refuseLink(action);
    const isReplyLost = action === "register" && (await loadAccount())?.hasPassword;
    if (!isReplyLost) throw err;
    if (err.code === "registered") return "Your account is already registered, with the name and password of your first attempt.";
  }
  if (ticket) closeLink();
  return notices[action];
}

/** @type {(action: string) => Promise<boolean>} whether the player accepts what the action loses */
async function acceptsLoss(action) {
  const switches = ["signin", "reset", "guest"].includes(action), isEmpty = ending === undefined && progress.isEmpty();
  if (!switches || isEmpty || !(await loadAccount())?.guest) return true;
  return confirm("You are playing as a guest. Switch accounts, and lose the guest's progress?");
}

/** @type {(form: HTMLFormElement, action: string, proof?: Record<string, string>) => Promise<void>} */
async function submit(form, action, proof) {
  report("");
  const fields = { ...Object.fromEntries(new FormData(form)), ...proof };
  if (!await acceptsLoss(action)) return;
  const notice = await perform(action, fields);
  form.reset();
  const keepsSession = ["forgot", "confirm", "name", "email"].includes(action) || (action === "register" && ending === undefined);
  if (keepsSession) {
    await showAccount();
    report(notice ?? "");
  } else {
    reload(notice);
  }
}

/** Returns the fields of a provider's proof, if the form needs them. @type {(form: HTMLFormElement) => Promise<Record<string, string> | undefined>} */
async function askForProof(form) {
  if (!proofProvider || !form.closest(".proven")) return;
  const { ticket, nonce } = await providers[proofProvider]();
  return { proofProvider, proofTicket: ticket, proofNonce: nonce };
}

/** @param {string} id */
function openForm(id) {
  Object.assign($(id), { hidden: false, open: true }).querySelector("input").focus();
}

function followLink() {
  $("reset").hidden = $("confirmation").hidden = true;
  if (linkToken("reset")) openForm("reset");
  if (!linkToken("confirm")) return;
  submit($("confirmation"), "confirm").catch((err) => {
    if (err.code === "proof") openForm("confirmation"); // this browser is not signed in to that account
    else showProblem(err);
  });
}

function closeLink() {
  history.replaceState(null, "", location.pathname + location.search);
  followLink();
}

/** Leads the player from a used or expired link to a new one. @type {(action: string) => PlayerError} */
function refuseLink(action) {
  closeLink();
  if (action === "reset") openForm("forgot");
  const nextStep = action === "reset" ? "Request a new link here, or from the game's support."
    : "If your address is not confirmed yet, sign in, and request a new link under “Add or change your e-mail address”.";
  return new PlayerError(`This link is used or has expired. ${nextStep}`);
}

$("account").onsubmit = (event) => {
  event.preventDefault();
  const { target: form, submitter: button } = event;
  // The action is not pending during the proof, because the player may never finish that.
  askForProof(form).then((proof) => once(() => submit(form, button.value, proof))(event)).catch(showProblem);
};
// The first click of a double click can bring another form under the pointer.
$("account").onclick = (event) => { if (event.detail > 1 && event.target.matches("button")) event.preventDefault(); };
$("messages").onclick = () => report(""); // on a small screen, a message covers other parts
$("resume").onclick = () => location.reload();
globalThis.onhashchange = followLink;
if (history.state?.notice !== undefined) {
  report(history.state.notice, history.state.problem);
  history.replaceState(null, "");
}
followLink();

// SPDX-License-Identifier: MIT

import { Account } from "@troupe/client";

const $ = (id) => document.getElementById(id);
const showProblem = (err) => { $("problem").textContent = err.message; };

/** This browser's account. Its first login creates a guest. */
export const account = new Account();

function show(info) {
  $("guest").hidden = !info.guest;
  $("member").hidden = info.guest;
  $("name").textContent = info.name ?? "";
  $("problem").textContent = "";
}

/** Shows who is playing. A browser whose token is no longer valid starts again as a guest. */
export function showAccount() {
  account.do("info").then(show, (err) => {
    if (err.code !== "token") return showProblem(err);
    account.token = "";
    $("guest").hidden = false;
    $("member").hidden = true;
  });
}

$("form").onsubmit = (event) => {
  event.preventDefault();
  const action = event.submitter.value; // "register" keeps this player; "signin" switches to another one
  account.do(action, Object.fromEntries(new FormData(event.target))).then(action === "register" ? show : () => location.reload(), showProblem);
};
$("signout").onclick = () => account.do("signout").then(() => location.reload(), showProblem);

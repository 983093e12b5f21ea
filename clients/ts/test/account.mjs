// SPDX-License-Identifier: MIT

// Plays against the server of chaos/systemtest, and prints what it sees.

import { Account, Client } from "../dist/index.js";

const url = process.argv[2], password = 'пароль "密码" \\ 🔑';
const items = new Map(), storage = { getItem: (key) => items.get(key) ?? null, setItem: (key, value) => items.set(key, value) };

async function earn(account) {
  const client = new Client({ login: account.login, callTimeout: 60_000 });
  console.log(`gold ${(await client.call(1, new Uint8Array()))[1]}`);
  client.close();
}

const guest = new Account({ url, storage }), other = new Account({ url, onStorageError: () => undefined });
await earn(guest);
await guest.do("register", { name: "Zoë TS", password });
await earn(new Account({ url, storage }));
await other.do("signin", { name: "zoë ts", password: "not this" }).catch((err) => console.log(err.code));
await other.do("signin", { name: "zoë ts", password });
await earn(other);
await guest.do("signout");
console.log(guest.token === "" ? "signed out" : "still signed in");

await guest.do("signin", { provider: "steam", ticket: "7" });
await guest.do("name", { name: "Bob" }).catch((err) => console.log(err.code));
console.log((await guest.do("name", { name: "Bob", proofProvider: "steam", proofTicket: "7" })).name);
console.log(`devices ${(await guest.do("signin", { provider: "steam", ticket: "7" })).devices.length}`);
await guest.do("signin", { provider: "steam", ticket: "down" }).catch((err) => console.log(`retry ${err.retryAfter / 1000}`));

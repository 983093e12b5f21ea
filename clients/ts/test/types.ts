// SPDX-License-Identifier: MIT

// Uses of the package that must compile. types.test.mjs checks them.

import { Account, type AccountOptions, type AsyncAccountOptions } from "../dist/index.js";

// Browsers.
export const item: string | null | undefined = new Account({ storage: localStorage }).options.storage?.getItem("key");
export const storageOf = (options: AccountOptions): Pick<Storage, "getItem" | "setItem"> | undefined => options.storage;
export const optionsOf = (...args: ConstructorParameters<typeof Account>): AccountOptions | undefined => args[0];
export const inline = new Account({ storage: { getItem: (key) => key, setItem: (key, value) => key + value }, fetch: (url, init) => fetch(url, init) });

// React Native.
declare const AsyncStorage: { getItem(key: string): Promise<string | null>; setItem(key: string, value: string): Promise<void> };
const options: AsyncAccountOptions = { url: "https://game.example", storage: AsyncStorage };
export const accounts: Account[] = [new Account(options), new Account({ storage: AsyncStorage })];

// @ts-expect-error -- A storage returns text.
export const wrong = new Account({ storage: { getItem: () => 1, setItem: () => {} } });

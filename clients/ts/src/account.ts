// SPDX-License-Identifier: MIT

import { RefusedError, type Answer } from "./login.js";

export interface AccountOptions {
  /** The server, such as "https://game.example/". Defaults to the folder of the page. */
  url?: string;
  /** Keeps the device's token. Defaults to localStorage in a browser, and otherwise to memory. */
  storage?: Pick<Storage, "getItem" | "setItem">;
  /** Select a character. The default is the first one. */
  realm?: string;
  player?: number;
  fetch?: typeof fetch;
}

/** The fields of all actions; docs/accounts.md lists those of each action. */
export type AccountRequest = Partial<Record<"name" | "email" | "password" | "newPassword" | "provider" | "ticket" | "nonce" | "realm" | "device", string>>;

/** Times are in the format of RFC 3339. */
export interface AccountInfo {
  id: number;
  name?: string;
  email?: string;
  guest: boolean;
  providers: string[];
  characters: { player: number; realm?: string }[];
  devices: { id: string; used: string }[];
  ban?: { reason: string; until?: string };
  eraseAt?: string;
}

/** The server's refusal of an action. The message is for the player, and code names the cause, such as "taken". */
export class AccountError extends Error {
  constructor(text: string, readonly code: string, readonly status: number) { super(text); this.name = "AccountError"; }
}

/** Account is a device of a player on a server with package account. Its requests run one at a time. */
export class Account {
  private readonly url: string;
  private readonly storage: AccountOptions["storage"];
  private remembered = ""; // if there is no storage, or it fails
  private last: Promise<unknown> = Promise.resolve();

  constructor(readonly options: AccountOptions = {}) {
    this.url = options.url ? options.url.replace(/\/?$/, "/") : "";
    try {
      this.storage = options.storage ?? (typeof document === "undefined" ? undefined : localStorage);
    } catch { /* the browser forbids storage, so the token lasts as long as the page */ }
  }

  /** The token that keeps this device logged in, or "". */
  get token(): string { return this.remembered || (this.storage?.getItem(`troupe.account ${this.url}`) ?? ""); }
  set token(token: string) {
    this.remembered = token;
    try {
      this.storage?.setItem(`troupe.account ${this.url}`, token);
      if (this.storage) this.remembered = ""; // another tab may replace it
    } catch { /* the storage is full */ }
  }

  /** For Options.login. Without a token, it first creates a guest account. */
  readonly login = (): Promise<Answer> => this.inOrder(async () => {
    if (!this.token) {
      await this.act("guest", {}).catch((err: unknown) => {
        throw err instanceof AccountError && err.status < 500 && err.status !== 429 ? new RefusedError(err.message) : err;
      });
    }
    return this.post("login", { realm: this.options.realm, player: this.options.player });
  });

  /** Performs an action such as "signin" or "register", and keeps a new token. A refusal is an AccountError. */
  async do(action: string, request: AccountRequest = {}): Promise<AccountInfo | undefined> {
    return (JSON.parse(await this.inOrder(() => this.act(action, request))) as { account?: AccountInfo }).account;
  }

  /** Returns all data of the account as JSON text. */
  export(): Promise<string> { return this.inOrder(() => this.act("export", {})); }

  private inOrder<T>(run: () => Promise<T>): Promise<T> {
    const result = this.last.then(run);
    this.last = result.catch(() => undefined);
    return result;
  }

  private async act(action: string, request: AccountRequest): Promise<string> {
    const answer = await this.post(`account/${action}`, request);
    const text = await answer.text();
    let body: { token?: string; code?: string; error?: string } | undefined;
    try {
      body = JSON.parse(text) as typeof body;
    } catch { /* the response of a proxy */ }
    if (answer.status !== 200 || !body) throw new AccountError(body?.error ?? `status ${answer.status}`, body?.code ?? "", answer.status);
    if (body.token !== undefined) this.token = body.token;
    return text;
  }

  private post(path: string, body: object): Promise<Answer> {
    const signal = typeof AbortSignal !== "undefined" && "timeout" in AbortSignal ? AbortSignal.timeout(30_000) : undefined;
    return (this.options.fetch ?? fetch)(this.url + path, { method: "POST", body: JSON.stringify({ ...body, token: this.token }), signal });
  }
}

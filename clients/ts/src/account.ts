// SPDX-License-Identifier: MIT

import { guard } from "./callbacks.js";
import { post, readBody, type HttpResponse } from "./http.js";
import { failureText, isRefusal, RefusedError, retryDelay, type Answer } from "./login.js";
import { miniGame, miniGameStorage } from "./minigame.js";
import { Tokens, type AsyncTokenStorage, type TokenStorage } from "./tokens.js";

export interface AccountOptions {
  /** The server, such as "https://game.example/". Defaults to the folder of the page. */
  url?: string;
  /** Keeps the device's tokens, by server. Defaults to localStorage, which browsers can evict, or to a mini game's storage. */
  storage?: TokenStorage;
  /**
   * Called when a token cannot be stored, because the storage is missing, forbidden or full. The game continues
   * with the token in memory, so ask a guest to register. Defaults to a warning on the console.
   */
  onStorageError?: (err: Error) => void;
  /** Select a character. The default is the first one. */
  realm?: string;
  /** A number above 2^53 is refused, because it is rounded. Use the exactPlayer of such a character. */
  player?: number | string;
  /** Sends the requests. Defaults to a mini game's API, or to the global fetch. */
  fetch?: typeof fetch;
}

/** The options with a storage that may return promises. */
export interface AsyncAccountOptions extends Omit<AccountOptions, "storage"> { storage?: AsyncTokenStorage }

/** The fields of all actions; docs/reference/accounts.md lists those of each action. */
export type AccountRequest = Partial<Record<
  | "name" | "email" | "password" | "newPassword" | "provider" | "ticket" | "nonce" | "realm" | "device"
  | "proofProvider" | "proofTicket" | "proofNonce" | "code", string>>;

/** Times are in the format of RFC 3339. */
export interface AccountInfo {
  id: number;
  name?: string;
  email?: string;
  emailConfirmed?: boolean;
  /** Replaces email when the player confirms it. */
  pendingEmail?: string;
  created?: string;
  guest: boolean;
  /** Whether a change of credentials needs the password, rather than a provider's ticket. */
  hasPassword?: boolean;
  providers: string[];
  /** The removed or suspended providers. */
  unlinked?: { id: string; provider: string; at: string }[];
  /** key is the text key of an imported player. exactPlayer has the digits of player, which is rounded above 2^53. */
  characters: { player: number; exactPlayer?: string; realm?: string; key?: string }[];
  devices: { id: string; used: string; provider?: string }[];
  ban?: { reason: string; until?: string };
  eraseAt?: string;
  /** Whether it is too late to cancel the deletion. */
  graceOver?: boolean;
}

/** The refusal of an action. The message is for the player, and code names the cause, such as "taken". */
export class AccountError extends Error {
  /** retryAfter is the time to wait before the next attempt, in milliseconds, or 0 if the server has named none. */
  constructor(text: string, readonly code: string, readonly status: number, readonly retryAfter = 0) { super(text); this.name = "AccountError"; }
}

interface Reply { token?: unknown; account?: AccountInfo; known?: boolean; code?: string; error?: string; retryAfter?: number }

/** The actions whose response can replace the device's token. */
const ISSUING = ["guest", "register", "signin", "password", "reset"];

/** Returns the absolute form of a folder's address, or the address itself if there is no page to resolve it against. */
function resolve(folder: string): string {
  try {
    return new URL(folder || "./", globalThis.document?.baseURI ?? globalThis.location?.href).href;
  } catch {
    return folder;
  }
}

interface Body { token?: string; realm?: string; player?: number | string }

/** Returns the JSON of a request, in which player is an exact number. */
function encode(body: Body): string {
  const player = body.player ?? 0;
  if (typeof player === "number" ? !Number.isSafeInteger(player) : !/^-?(0|[1-9]\d*)$/.test(player)) {
    throw new RefusedError(`player ${player} is not an exact integer; use the character's exactPlayer`);
  }
  return JSON.stringify(body).replace(/"player":"(-?\d+)"/, '"player":$1');
}

/** Parses a response, and adds exactPlayer to its characters. The pattern cannot match in a string, whose quotes are escaped. */
function decode(text: string): Reply | undefined {
  try {
    return JSON.parse(text.replace(/"player":\s*(-?\d+)/g, '"exactPlayer":"$1",$&')) as Reply;
  } catch {
    return undefined; // the response of a proxy, or of the gateway
  }
}

/** Returns the ID of a token's account, which is not secret, or 0. */
function accountOf(token: string): number {
  const id = Number(token.split(".")[0]);
  return Number.isSafeInteger(id) ? id : 0;
}

function isRedirect(answer: HttpResponse): boolean { return answer.type === "opaqueredirect" || (answer.status >= 300 && answer.status < 400); }

declare const process: { versions?: { node?: string } } | undefined;

function defaultStorage(): TokenStorage {
  // The bots in one Node.js process must not share a token.
  const isNode = typeof document === "undefined" && typeof process !== "undefined" && process?.versions?.node !== undefined;
  let problem = "this platform has no localStorage";
  try {
    if (!isNode && typeof localStorage !== "undefined" && localStorage) return localStorage;
  } catch {
    problem = "the browser forbids localStorage";
  }
  const api = miniGame();
  if (api) return miniGameStorage(api);
  return { getItem: () => null, setItem: () => { throw new Error(`${problem}; set AccountOptions.storage`); } };
}

function warn(err: Error): void { console.warn(err.message); }

/** Account is a device of a player on a server with package account. Its requests run one at a time. */
export class Account {
  /** The constructor's argument. The type does not show whether its storage is asynchronous. */
  readonly options: AccountOptions;
  private readonly url: string;
  private readonly server: string;
  private readonly tokens: Tokens;
  private last: Promise<unknown> = Promise.resolve();
  private pinned: number | undefined; // the ID of an account, or 0 for no account

  constructor(options?: AsyncAccountOptions);
  constructor(options?: AccountOptions); // ConstructorParameters gives the last signature
  constructor(options: AsyncAccountOptions = {}) {
    this.options = options as AccountOptions;
    this.url = options.url ? options.url.replace(/\/?$/, "/") : "";
    this.server = resolve(this.url);
    this.tokens = new Tokens(options.storage ?? defaultStorage(), this.server, this.url, (err) => guard(options.onStorageError ?? warn, err));
  }

  /** The token that keeps this device logged in, or "". With an asynchronous storage, use loadToken before the first login. */
  get token(): string { return this.tokens.current; }
  set token(token: string) { this.tokens.current = token; }

  /** Reads the storage, and returns the token. It sends no request. */
  async loadToken(): Promise<string> {
    await this.tokens.load();
    return this.token;
  }

  /**
   * Binds do and export to the account of the present token, or to the account that do switches to. They fail with
   * the code "switched" while the storage has another account, because another tab has signed in or out.
   */
  pin(): void { this.pinned = accountOf(this.token); }

  /**
   * For Options.login. Without a valid token, it returns to a token that the server has refused earlier and
   * accepts again. It creates a guest account only if the device has no token.
   */
  readonly login = (): Promise<Answer> => this.inOrder(async () => {
    if (!this.token) await this.restore();
    if (!this.token) await this.createGuest();
    const attempt = (): Promise<Answer> => this.post("login", { realm: this.options.realm, player: this.options.player, token: this.token });
    let answer = await attempt();
    // A ban has the same status. If the cause cannot be determined, the refusal stands.
    if (answer.status === 403 && await this.refuses(this.token).catch(() => false)) {
      const restored = await this.restore();
      if (restored) answer = await attempt();
    }
    if (answer.status === 200) this.tokens.refused = "";
    return answer;
  }).catch((err: unknown) => {
    throw err instanceof AccountError && isRefusal(err.status) ? new RefusedError(err.message) : err;
  });

  /**
   * Performs an action such as "signin" or "register", and keeps a new token. A refusal is an AccountError.
   * "guest", "signin" and "reset" switch the account, so ask a guest first.
   */
  do(action: string, request: AccountRequest = {}): Promise<AccountInfo | undefined> {
    return this.inOrder(async () => {
      const sent = this.pinnedToken(), { token, account } = await this.act(action, { ...request, token: sent });
      const isIssued = typeof token === "string" && token !== "" && ISSUING.includes(action), isRevoked = token === "" && action === "signout";
      if (isIssued) this.token = token;
      if (isRevoked && this.token === sent) this.token = ""; // unless another tab has a new one
      if ((isIssued || isRevoked) && this.pinned !== undefined) this.pinned = accountOf(token);
      return account;
    });
  }

  /** Returns all data of the account as JSON text. */
  export(): Promise<string> { return this.inOrder(async () => (await this.act("export", { token: this.pinnedToken() })).text); }

  private pinnedToken(): string {
    const token = this.token;
    if (this.pinned === undefined || this.pinned === accountOf(token)) return token;
    throw new AccountError("another window has switched the account; reload this page", "switched", 0);
  }

  private inOrder<T>(run: () => Promise<T>): Promise<T> {
    const result = this.last.then(async () => {
      await this.tokens.load();
      await this.migrate();
      const value = await run();
      await this.tokens.saved;
      return value;
    });
    this.last = result.catch(() => undefined);
    return result;
  }

  /** Adopts the token under the legacy key if it is this server's, and otherwise sets it aside. */
  private async migrate(): Promise<void> {
    if (!this.tokens.inherited) return;
    const token = this.token, namesServer = /^(\/|https?:)/i.test(this.url);
    const own = namesServer || await this.knows(token);
    if (!this.tokens.inherited) return; // another tab was faster
    if (!own) this.tokens.refused = token;
    this.token = own ? token : "";
  }

  /** Switches to the oldest refused token that works again, and returns whether there is one. */
  private async restore(): Promise<boolean> {
    const before = this.token;
    for (const token of this.tokens.aside) {
      if (!await this.knows(token) || await this.refuses(token)) continue;
      if (this.token === before) this.token = token;
      return true;
    }
    return false;
  }

  private async createGuest(): Promise<void> {
    const { token } = await this.act("guest", {});
    await this.tokens.load();
    if (typeof token === "string" && !this.token) this.token = token; // another tab's guest may be playing already
    await this.tokens.saved; // if two guests are written at once, both tabs play the last one
  }

  /** Asks whether the server has a token's account, without sending the secret. */
  private async knows(token: string): Promise<boolean> {
    const { known } = await this.act("known", { player: accountOf(token) });
    if (typeof known !== "boolean") throw new AccountError(`the response of account/known lacks the field "known"`, "", 200);
    return known;
  }

  /** Asks whether a token is invalid on this server. */
  private async refuses(token: string): Promise<boolean> {
    try {
      await this.act("info", { token });
      return false;
    } catch (err) {
      if (err instanceof AccountError && err.code === "token") return true;
      throw err;
    }
  }

  private async act(action: string, request: Body): Promise<Reply & { text: string }> {
    const answer = await this.post(`account/${action}`, request);
    const text = await readBody(answer), reply = decode(text);
    if (answer.status === 200 && reply) return { ...reply, text };
    if (reply?.code === "token" && request.token === this.token) this.tokens.refused = this.token;
    const delay = retryDelay(answer) || 1000 * (reply?.retryAfter ?? 0);
    const why = reply?.error ?? failureText(answer.status, reply === undefined ? text.trim() : "");
    throw new AccountError(why, reply?.code ?? "", answer.status, delay);
  }

  private async post(path: string, body: Body): Promise<Answer> {
    const folder = resolve(this.url) === this.server ? this.url : this.server; // history.pushState moves a relative address
    let answer = await this.send(folder + path, body, "manual");
    const moved = isRedirect(answer) && await this.relocate(path, body.token ?? "");
    if (moved) answer = await this.send(moved, body, "manual");
    if (isRedirect(answer)) throw new AccountError("the server redirects the request; give Account the server's final address", "", answer.status);
    return answer;
  }

  /**
   * Returns the new address of path, or "" if that may be another server; see "Redirects" in docs/reference/accounts.md.
   * Browsers hide the target of a redirect, so a request without secrets follows it first.
   */
  private async relocate(path: string, token: string): Promise<string> {
    const probe = "account/known", answer = await this.send(this.server + probe, { player: accountOf(token) }, "follow");
    const reply = decode(await readBody(answer)); // a proxy's page confirms nothing
    if (!answer.url?.includes(probe)) return "";
    const from = new URL(this.server + probe), to = new URL(answer.url), upgraded = from.protocol === "http:" && to.protocol === "https:";
    if (to.hostname !== from.hostname || (to.protocol !== from.protocol && !upgraded)) return "";
    return (upgraded && to.pathname === from.pathname) || !token || reply?.known === true ? to.href.replace(probe, path) : "";
  }

  private send(address: string, body: Body, redirect: "manual" | "follow"): Promise<HttpResponse> {
    return post(this.options.fetch, address, encode(body), redirect);
  }
}

// SPDX-License-Identifier: MIT

import type { Right } from "../kit/desk";
import type { Place } from "../kit/screen";
import { t } from "./words";

/** profile in account/page.go. */
export interface Account {
  id: number;
  name?: string;
  email?: string;
  emailConfirmed?: boolean;
  pendingEmail?: string;
  created?: string;
  hasPassword: boolean;
  providers: string[];
  unlinked?: { id: string; provider: string; at: string }[];
  players: { ref: string; realm?: string; online?: boolean }[];
  devices: { id: string; used: string }[];
  ban?: { reason: string; until?: string };
  bannedBy?: string;
  bannedWhy?: string;
  eraseAt?: string;
  graceOver?: boolean;
}

export interface Found { kind: string; accounts: Account[]; graceHours: number }

export const titleOf = (a: Account): string => a.name ?? a.email ?? a.pendingEmail ?? (a.providers.join(", ") || t("guest"));

/** canSignIn in account/record.go: the account has a way in besides its devices. */
export const canSignIn = (a: Account): boolean => (a.hasPassword && !!(a.name ?? a.email)) || a.providers.length > 0;

/** The support role may do all actions on accounts. */
export const may = ({ about }: Place, right: Right): boolean => !!about.support || !!about.may?.includes(right);

export function download(name: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

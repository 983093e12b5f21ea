// SPDX-License-Identifier: MIT

// The names of the game's constants, which the pages show beside their numbers.

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { get } from "./desk";

/** constantTree in console/constants.go. */
export interface Constants { values?: Record<string, string>; keys?: Record<string, string>; fields?: Record<string, Constants>; elem?: Constants }

interface KindConstants { documents: Record<string, Constants>; history: Record<string, Constants>; arguments: Record<string, (Constants | null)[]> }

/** One request for each kind, by its address. */
const requests = new Map<string, Promise<KindConstants>>();

/** The constants of an actor's kind, once they have arrived. `link` is the actor's address in the console, if there is one. */
export function useConstants(actor: string, link: string | undefined): KindConstants | undefined {
  const [known, setKnown] = useState<{ address: string; constants: KindConstants }>();
  const address = link === undefined ? "" : `${link.split("#")[0]}api/constants/${encodeURIComponent(actor.split(/[@/]/)[0] ?? "")}`;
  useEffect(() => {
    if (!address) return;
    const request = requests.get(address) ?? get<KindConstants>(address);
    requests.set(address, request);
    // If the request fails, the page still shows the numbers.
    request.then((constants) => setKnown({ address, constants }), () => requests.delete(address));
  }, [address]);
  return known?.address === address ? known.constants : undefined;
}

/** The constants of the value that a path of fields, keys and indexes leads to. */
export const constantsAt = (root: Constants | undefined, path: string[]): Constants | undefined =>
  path.reduce((at, key) => (at?.fields && Object.hasOwn(at.fields, key) ? at.fields[key] : at?.elem), root);

/** The name of a number, or "". */
export const nameIn = (names: Record<string, string> | undefined, value: unknown): string =>
  (names && Object.hasOwn(names, String(value)) ? names[String(value)] ?? "" : "");

/** The names of the constants in a value, at any depth, including those of its keys. */
export function namesIn(value: unknown, constants: Constants | undefined): string[] {
  if (!constants || typeof value !== "object" || value === null) return [nameIn(constants?.values, value)].filter(Boolean);
  return Object.entries(value).flatMap(([key, inner]) => [nameIn(constants.keys, key), ...namesIn(inner, constantsAt(constants, [key]))]).filter(Boolean);
}

/** The names of the constants among the map keys of a path. */
export const keyNames = (root: Constants | undefined, path: string[]): string[] =>
  path.map((key, i) => nameIn(constantsAt(root, path.slice(0, i))?.keys, key)).filter(Boolean);

const MAX_NAMES = 8;

/** Joins the first names, to follow the JSON of their value. */
export const listed = (names: string[]): string => names.slice(0, MAX_NAMES).join(", ") + (names.length > MAX_NAMES ? ", …" : "");

/** The name of a constant, to follow its number. */
export const Constant = ({ name }: { name: string }): JSX.Element | null => (name ? <span class="dim"> ({name})</span> : null);

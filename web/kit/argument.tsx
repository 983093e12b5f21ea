// SPDX-License-Identifier: MIT

import type { JSX } from "preact";

interface Props { secret: boolean | undefined; value: string | undefined; set: (text: string) => void }

/** The input for an argument of a handler. It hides the text of a secret argument. */
export const ArgumentInput = ({ secret, value, set }: Props): JSX.Element => (
  <input {...(secret ? { type: "password" } : { type: "text" })} autocomplete="off" value={value} onInput={(e) => set(e.currentTarget.value)} />
);

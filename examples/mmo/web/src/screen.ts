// SPDX-License-Identifier: MIT

// The type of the screen. style.css uses the same limits.

/** TOUCH is true on a touch screen. */
export const TOUCH = matchMedia("(pointer: coarse)").matches;

/** SMALL is true on a phone, in portrait or landscape. The panels then start collapsed. */
export const SMALL = matchMedia("(max-width: 700px), (max-height: 500px)").matches;

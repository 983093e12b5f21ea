// SPDX-License-Identifier: MIT

import { desktop, phone, shoot } from "./browser.mjs";

/** Takes screenshots at the sizes of a phone and a desktop, and fails if the page scrolls sideways. */
export async function look(page, name) {
  for (const [device, { viewport }] of Object.entries({ phone, desktop })) {
    await page.setViewportSize(viewport);
    await page.waitForFunction(() => document.documentElement.scrollWidth <= innerWidth); // a chart follows the window a frame later
    await shoot(page, `${name}-${device}`);
  }
}

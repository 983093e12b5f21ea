// SPDX-License-Identifier: MIT

import type { Mount } from "./screen";

/** Makes a Mount wait for the screen.css next to the screen, so that the screen can measure its elements. */
export function styled(mount: Mount): Mount {
  let loaded: Promise<void> | undefined;
  return (element, place) => {
    let leave: (() => void) | undefined, gone = false;
    loaded ??= new Promise((done) => {
      const link = document.createElement("link");
      link.rel = "stylesheet";
      link.href = `${place.base}screen.css`;
      link.onload = link.onerror = () => done();
      document.head.append(link);
    });
    void loaded.then(() => { if (!gone) leave = mount(element, place); });
    return () => { gone = true; leave?.(); };
  };
}

// SPDX-License-Identifier: MIT

// Under "troupe dev", this script reloads the page when one of its files has changed.

const url = new URL(import.meta.url);
url.searchParams.set("troupe-dev", "wait");

/** The server holds the request until a change. It fails during a restart. @type {() => Promise<boolean>} */
const hasChanged = () => fetch(url).then((response) => response.status === 205, () => false);

/** @returns {Promise<void>} */
async function watch() {
  // A browser has only six connections to a host, so the windows of a page take turns.
  const changed = await (navigator.locks?.request(`troupe-dev ${url.pathname}`, hasChanged).catch(hasChanged) ?? hasChanged());
  if (changed) location.reload();
  else setTimeout(watch, 500);
}
watch();

// SPDX-License-Identifier: MIT

// A shop outside of the cluster: it hears of purchases, and sends what was bought to its buyer.
//
//	node shop.mjs ADDRESS [FOLDER]
//
// FOLDER has its certificate shop.crt, its key shop.key, and ca.crt.
import { connect, headers } from "nats";

const [servers, folder] = process.argv.slice(2);
const nc = await connect({
  servers,
  tls: folder ? { certFile: `${folder}/shop.crt`, keyFile: `${folder}/shop.key`, caFile: `${folder}/ca.crt` } : undefined,
});
const js = nc.jetstream();
const purchases = await js.consumers.get("game_events", "shop");
const asJSON = headers();
asJSON.set("Content-Type", "application/json");
console.log("open");

for await (const purchase of await purchases.consume()) {
  const { Buyer, Item } = purchase.json();
  const subject = `game.shop.eu1.to.box.${Buyer}.Take`;
  const event = `${purchase.subject} ${purchase.headers.get("Troupe-At")}`; // the same if the event comes again
  await js.publish(subject, JSON.stringify({ text: `item ${Item}` }), {
    msgID: `shop ${subject} ${event}`, // all programs share one set of ids
    headers: asJSON,
  });
  purchase.ack();
}

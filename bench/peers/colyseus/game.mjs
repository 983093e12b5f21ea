// SPDX-License-Identifier: MIT

// The game of the cases game/*, as a Colyseus server. It stores players with plain SQL.
// ../game starts it with PORT, DATABASE_URL and JWT_SECRET.

import { schema, t } from "@colyseus/schema";
import { defineRoom, defineServer, Room } from "colyseus";
import pg from "pg";

import { Arena } from "./arena.mjs";

const SHOP_PRICE = 10;
const TRADE_PRICE = 7;
const TICK_MS = 50; // also the default interval of patches

const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
await db.query(`
  CREATE TABLE IF NOT EXISTS players (
    id bigserial PRIMARY KEY, gold bigint NOT NULL CHECK (gold >= 0), swords bigint NOT NULL CHECK (swords >= 0));
  CREATE TABLE IF NOT EXISTS ledger (
    player bigint NOT NULL, id bigserial, at timestamptz NOT NULL DEFAULT now(),
    gold bigint NOT NULL, swords bigint NOT NULL, reason text NOT NULL, PRIMARY KEY (player, id))`);

const wallet = ({ rows: [row] }) => ({ gold: Number(row.gold), sword: Number(row.swords) });

async function createGuest() {
  const { rows } = await db.query({
    name: "create",
    text: `WITH player AS (INSERT INTO players (gold, swords) VALUES (1000000, 100000) RETURNING *)
      INSERT INTO ledger (player, gold, swords, reason) SELECT id, gold, swords, 'start' FROM player RETURNING player`,
  });
  return { id: Number(rows[0].player), anonymous: true };
}

async function load(id) {
  return wallet(await db.query({ name: "load", text: "SELECT gold, swords FROM players WHERE id = $1", values: [id] }));
}

/** change updates a player and writes the ledger in one statement. */
async function change(connection, { id, gold, swords, reason }) {
  return wallet(await connection.query({
    name: "change",
    text: `WITH entry AS (INSERT INTO ledger (player, gold, swords, reason) VALUES ($1, $2, $3, $4))
      UPDATE players SET gold = gold + $2, swords = swords + $3 WHERE id = $1 RETURNING gold, swords`,
    values: [id, gold, swords, reason],
  }));
}

/** trade returns the buyer's wallet. It locks the lower id first, so that trades cannot deadlock. */
async function trade(buyer, seller) {
  const sides = [
    { id: buyer, gold: -TRADE_PRICE, swords: 1, reason: `trade ${seller}` },
    { id: seller, gold: TRADE_PRICE, swords: -1, reason: `trade ${buyer}` },
  ].toSorted((a, b) => a.id - b.id);
  const connection = await db.connect();
  try {
    await connection.query("BEGIN");
    const first = await change(connection, sides[0]);
    const second = await change(connection, sides[1]);
    await connection.query("COMMIT");
    return sides[0].id === buyer ? first : second;
  } catch (error) {
    await connection.query("ROLLBACK");
    throw error;
  } finally {
    connection.release();
  }
}

/** Every connection belongs to a room. Players outside of a game wait in hubs, which have no state. */
class Hub extends Room {
  maxClients = 100;

  messages = {
    echo: (_client, ping) => ping,
    buy: (client) => change(db, { id: client.auth.id, gold: -SHOP_PRICE, swords: 1, reason: "shop" }),
    trade: (client, seller) => trade(client.auth.id, Number(seller)),
  };

  async onJoin(client) {
    client.send("player", await load(client.auth.id));
  }
}

const Avatar = schema({ x: t.float32(), y: t.float32() }, "Avatar");
const PlazaState = schema({ tick: t.uint32(), players: t.map(Avatar) }, "PlazaState");

/** Plaza is the room of the case game/room. */
class Plaza extends Room {
  maxClients = 10;
  state = new PlazaState({ tick: 0 });

  messages = {
    move: (client, { x, y }) => {
      const avatar = this.state.players.get(client.sessionId);
      avatar.x = x;
      avatar.y = y;
    },
  };

  onCreate() {
    this.setTimestep(() => { this.state.tick++; }, TICK_MS);
  }

  onJoin(client) {
    this.state.players.set(client.sessionId, new Avatar({ x: 0, y: 0 }));
  }

  onLeave(client) {
    this.state.players.delete(client.sessionId);
  }
}

const server = defineServer({
  rooms: {
    hub: defineRoom(Hub),
    plaza: defineRoom(Plaza).filterBy(["number"]),
    arena: defineRoom(Arena).filterBy(["number"]),
  },
  auth: { oauth: false, settings: { onRegisterAnonymously: createGuest } },
});
await server.listen(Number(process.env.PORT), "127.0.0.1");

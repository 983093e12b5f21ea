// SPDX-License-Identifier: MIT

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { quoted } from "../kit/ask";
import { get, post } from "../kit/desk";
import { clock, count, moment, percent, zone } from "../kit/format";
import { None, Panel, Ref, screen, Table, Trouble, useAsk, useWatched, type Place } from "../kit/screen";
import { styled } from "../kit/styled";
import "./rooms.css";
import { t } from "./words";

/** These constants and types follow gate/room/page.go and page_list.go. */
const ROWS = 50, STATES = ["running", "resting", "paused", "ended", "aborted"] as const, STATUSES = ["absent", "present", "gone"] as const;
interface Seat { seat: number; player: string; name: string; status: 0 | 1 | 2; unpaid: boolean; held: boolean; stake: number }
interface Sums { won: string; paid: string }
interface Account extends Sums { kind: string; mode: string }
interface Room { ref: string; mode: string; label: string; state: (typeof STATES)[number]; node?: string; players: number; opened: string; cause?: string; seats: Seat[]; house: Sums; lasting?: boolean }
interface Page { rooms: Room[]; next: string; omitted?: string }
type Query = Record<"text" | "state" | "order" | "after", string>;

/** Busy in console/picture.go. */
interface Busy { ref: string; share: number; rate: number; load: number }

/** The busiest actors, the busiest first, and the nodes that have reported them. */
interface Loads { busy: Busy[]; nodes: string[] }

/** Without the console's response, no node has reported, and the list shows each load as unknown. */
async function readLoads(place: Place): Promise<Loads> {
  type Cluster = { nodes: { name: string; busy: Busy[] }[] };
  const cluster = place.about.console ? await get<Cluster>(`${place.base}../api/cluster?history=0`).catch(() => undefined) : undefined;
  const nodes = cluster?.nodes ?? [];
  return { busy: nodes.flatMap((n) => n.busy).filter((b) => b.load > 0).sort((a, b) => b.load - a.load), nodes: nodes.map((n) => n.name) };
}

function loadText(room: Room, loads: Loads | undefined): string {
  const busy = loads?.busy.find((b) => b.ref === room.ref);
  if (busy) return `${count(busy.rate)}/s · ${percent(busy.share)}`;
  return room.node && !loads?.nodes.includes(room.node) ? t("unknown") : "–";
}

async function findRooms(place: Place, { order, ...filter }: Query): Promise<{ page: Page; loads: Loads }> {
  const loads = await readLoads(place);
  const leading = order === "load" ? loads.busy.slice(0, ROWS).map((b) => b.ref) : [];
  return { loads, page: await post<Page>(`${place.base}list`, { ...filter, ranked: order !== "", busy: leading }) };
}

/** The most players in a row of the list. The room's own page has all. */
const LISTED_PLAYERS = 6;

const Link = ({ to, place }: { to: string; place: Place }): JSX.Element =>
  place.actor(to) ? <a class="ref" href={place.actor(to)}>{to}</a> : <code>{to}</code>;

/** Unlike the kit's Ref, this shows the name that the other players of the room see, if the seat has one. */
const Player = ({ of, place }: { of: Seat; place: Place }): JSX.Element =>
  of.name ? <><bdi class="player">{of.name}</bdi> <Link to={of.player} place={place} /></> : <Ref of={of.player} place={place} />;

const State = ({ of }: { of: Room }): JSX.Element => <span class={of.state === "paused" ? "bad" : ""}>{t(of.state)}</span>;

const hasLeft = (seat: Seat): boolean => STATUSES[seat.status] === "gone";

function statusOf(seat: Seat): string {
  if (seat.held) return t("held");
  return t(seat.unpaid ? "unpaid" : STATUSES[seat.status]);
}

const amount = (value: string | number | bigint): string => BigInt(value).toLocaleString();

/** Reports whether the user may abort a room, or remove its players. */
function mayChange(room: Room, place: Place): boolean {
  const isOver = room.state === "ended" || room.state === "aborted";
  return !isOver && Boolean(place.about.support || place.about.may?.includes("change"));
}

/** The support role cannot delete. For other rooms, an abort does the same. */
const mayDelete = (room: Room, place: Place): boolean => Boolean(room.lasting && place.about.may?.includes("change"));

/** The actions on a room, with their handlers. */
const HANDLERS = { abort: "AbortRoom", delete: "DeleteRoom" } as const;
type Action = keyof typeof HANDLERS;

function noteOf(action: Action, room: Room): string {
  if (action === "delete") return t("deleteNote");
  return t(room.lasting ? "abortLastingNote" : "abortNote");
}

function Row({ room, load, place, act }: { room: Room; load: string; place: Place; act: (action: Action) => void }): JSX.Element {
  const listed = room.seats.toSorted((a, b) => Number(hasLeft(a)) - Number(hasLeft(b))).slice(0, LISTED_PLAYERS);
  return (
    <tr>
      <td><Ref of={room.ref} place={place} /><small><bdi>{room.mode}</bdi></small>{room.label && <small><bdi>{room.label}</bdi></small>}</td>
      <td><State of={room} /><small>{room.node}</small></td>
      <td><ul>
        {listed.map((s, i) => <li key={i}><Player of={s} place={place} /> <small>{statusOf(s)}</small></li>)}
        {room.players > LISTED_PLAYERS && <li>+{room.players - LISTED_PLAYERS}</li>}
      </ul></td>
      <td class="n load">{load}</td>
      <td>{moment(room.opened)}</td>
      <td class="n">
        {mayChange(room, place) && <button class="danger" onClick={() => act("abort")}>{t("abort")}…</button>}
        {mayDelete(room, place) && <> <button class="danger" onClick={() => act("delete")}>{t("delete")}…</button></>}
      </td>
    </tr>
  );
}

function Filter({ query, hasLoad, go }: { query: Query; hasLoad: boolean; go: (to: Query) => void }): JSX.Element {
  const [text, setText] = useState(query.text);
  const find = (e: Event): void => {
    e.preventDefault();
    go({ ...query, text, after: "" });
  };
  return (
    <form class="line" onSubmit={find}>
      <label>{t("text")}<input value={text} autocomplete="off" autocapitalize="none" onInput={(e) => setText(e.currentTarget.value)} /></label>
      <label class="state">{t("state")}<select value={query.state} onChange={(e) => go({ ...query, text, state: e.currentTarget.value, after: "" })}>
        <option value="">{t("all")}</option>{STATES.map((s) => <option key={s} value={s}>{t(s)}</option>)}
      </select></label>
      <label class="state">{t("order")}<select value={query.order} onChange={(e) => go({ ...query, text, order: e.currentTarget.value, after: "" })}>
        <option value="">{t("byKey")}</option>{hasLoad && <option value="load">{t("byLoad")}</option>}<option value="players">{t("byPlayers")}</option>
      </select></label>
      <button>{t("find")}</button>
    </form>
  );
}

/** A game without a rake or prizes of the house has no such panel. */
function House({ place }: { place: Place }): JSX.Element {
  const [accounts, trouble] = useWatched<Account[]>(place, "house", 30_000);
  if (!accounts?.length || trouble) return <Trouble why={trouble} />;
  return (
    <div class="rooms house"><Panel title={t("house")} note={t("houseNote")}>
      <Table head={[t("kind"), t("mode"), t("won"), t("paid"), t("net")]}>
        {accounts.map((a) => <tr key={`${a.kind}:${a.mode}`}>
          <td>{a.kind}</td><td><bdi>{a.mode}</bdi></td>
          <td>{amount(a.won)}</td><td>{amount(a.paid)}</td><td>{amount(BigInt(a.won) - BigInt(a.paid))}</td>
        </tr>)}
      </Table>
    </Panel></div>
  );
}

/** The list does not poll, because a search can read all rooms. */
function List({ place }: { place: Place }): JSX.Element {
  const params = new URLSearchParams(place.path);
  const query = { text: params.get("text") ?? "", state: params.get("state") ?? "", order: params.get("order") ?? "", after: params.get("after") ?? "" };
  const [{ page, loads, trouble }, setResult] = useState<{ page?: Page; loads?: Loads; trouble?: Error }>({});
  const [asked, setAsked] = useState(Date.now), [dialog, ask] = useAsk(place.about);
  useEffect(() => {
    let current = true;
    findRooms(place, query).then((found) => current && setResult(found), (why: Error) => current && setResult({ trouble: why }));
    return () => { current = false; };
  }, [place.path, asked]);
  const go = (to: Query): void => {
    const path = String(new URLSearchParams(to));
    if (path === place.path) setAsked(Date.now());
    else place.go(path);
  };
  const act = (action: Action, room: Room): void => ask({
    title: `${t(action)} ${room.ref}`, button: t(action), danger: true, children: <p>{noteOf(action, room)}</p>,
    command: () => `troupe call ${quoted(room.ref)} ${HANDLERS[action]}`,
    run: async (why) => {
      await post(`${place.base}${action}`, { ref: room.ref, why });
      setAsked(Date.now());
    },
  });
  return (
    <div class="rooms list">
      {dialog}<Filter query={query} hasLoad={place.about.console} go={go} />
      <Trouble why={page?.omitted ? new Error(page.omitted) : trouble} />
      {!page && !trouble && <p class="empty">{t("loading")}</p>}
      {page && <Panel title={t("rooms")} note={`${t("asOf")} ${clock(asked, true)} ${zone()}`}>
        {page.rooms.length > 0 && <Table head={[t("room"), t("state"), t("players"), `#${t("load")}`, t("opened"), ""]}>
          {page.rooms.map((room) => <Row key={room.ref} room={room} load={loadText(room, loads)} place={place} act={(action) => act(action, room)} />)}
        </Table>}
        {page.rooms.length > 0 && <p class="empty">{t("loadNote")}</p>}
        {page.rooms.length === 0 && !page.next && <None unless={page.omitted}>{t("noRooms")}</None>}
        {(page.rooms.length < ROWS || query.order) && page.next && <p class="empty">{t("unfinished")}</p>}
        {(query.after || page.next) && <p class="line pages">
          <button disabled={!query.after} onClick={() => go({ ...query, after: "" })}>{t("first")}</button>
          <button disabled={!page.next} onClick={() => go({ ...query, after: page.next })}>{t("next")}</button>
        </p>}
      </Panel>}
    </div>
  );
}

/** The room on the console's page of a room or a player. The menu of that page has AbortRoom, and a player's Leave. */
function RoomOf({ actor, place }: { actor: string; place: Place }): JSX.Element {
  const [room, trouble] = useWatched<Room | null>(place, `show?${new URLSearchParams({ ref: actor })}`, 3000);
  const [dialog, ask] = useAsk(place.about);
  if (!room || trouble) return <Trouble why={trouble} />;
  const remove = ({ player }: Seat): void => ask({
    title: `${t("remove")} ${player}`, button: t("remove"), danger: true, children: <p>{t("removeNote")}</p>, command: () => `troupe call ${quoted(player)} Leave`,
    run: async (why) => { await post(`${place.base}remove`, { ref: room.ref, player, why }); },
  });
  const hasHouse = room.house.won !== "0" || room.house.paid !== "0", hasStakes = room.seats.some((s) => s.stake > 0);
  const isRoomPage = actor.split("/")[0] === room.ref.split("/")[0], mayRemove = isRoomPage && mayChange(room, place);
  return (
    <div class="rooms">{dialog}<Panel title={t("room")} note={`${t("opened")} ${moment(room.opened)} ${zone()}`}>
      <p><Link to={room.ref} place={place} /> · {room.mode && <><bdi>{room.mode}</bdi> · </>}<State of={room} /></p>
      {room.label && <p><bdi>{room.label}</bdi></p>}
      {hasHouse && <p>{t("house")}: {t("won")} {amount(room.house.won)} · {t("paid")} {amount(room.house.paid)}</p>}
      {room.state === "paused" && <Trouble why={new Error(`${t("pausedNote")} ${room.cause ?? ""}`)} />}
      <Table head={[t("seat"), t("player"), t("state"), ...(hasStakes ? [t("stake")] : []), ""]}>
        {room.seats.map((s, i) => <tr key={i}>
          <td>{s.seat}</td><td><Player of={s} place={place} /></td><td>{statusOf(s)}</td>{hasStakes && <td>{amount(s.stake)}</td>}
          <td class="n">{mayRemove && !hasLeft(s) && <button class="danger" onClick={() => remove(s)}>{t("remove")}…</button>}</td>
        </tr>)}
      </Table>
    </Panel></div>
  );
}

/** The path is "actor/REF", which the console shows on the actor's page, or the list's query. */
function Rooms({ place }: { place: Place }): JSX.Element {
  const [, actor] = /^actor\/(.+)$/s.exec(place.path) ?? [];
  return actor ? <RoomOf actor={actor} place={place} /> : <><List key={place.path} place={place} /><House place={place} /></>;
}

export const mount = styled(screen(Rooms));

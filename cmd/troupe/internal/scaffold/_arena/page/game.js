import { Space, View } from "@troupe/client";
import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
let textCodecWorks;
function hasTextCodec() {
  if (textCodecWorks === void 0) textCodecWorks = probeTextCodec();
  return textCodecWorks;
}
function probeTextCodec() {
  const valid = "\uFEFF\0\xE9\u5251\u{1F3B2}";
  try {
    const bytes = new BinaryWriter().string(valid + String.fromCharCode(55296) + "a").finish();
    const decoded = [new BinaryReader(bytes).string(true), fromUtf8(bytes.subarray(1))];
    return decoded.every((text) => text === valid + "\uFFFDa");
  } catch (_) {
    return false;
  }
}
function openWriter() {
  return new BinaryWriter(hasTextCodec() ? void 0 : (text) => toUtf8(text));
}
function openReader(bytes) {
  return new BinaryReader(bytes, hasTextCodec() ? void 0 : (data) => fromUtf8(data));
}
function toUtf8(text) {
  const valid = text.replace(/[\ud800-\udbff][\udc00-\udfff]|[\ud800-\udfff]/g, (units) => units.length === 2 ? units : "\uFFFD");
  const bytes = encodeURIComponent(valid).match(/%..|./g) || [];
  return Uint8Array.from(bytes, (byte) => byte.length === 1 ? byte.charCodeAt(0) : parseInt(byte.slice(1), 16));
}
function fromUtf8(bytes) {
  return decodeURIComponent(Array.from(bytes, (byte) => (byte < 16 ? "%0" : "%") + byte.toString(16)).join(""));
}
function skip(r, no, type, known) {
  if (known.includes(no)) throw new Error(`field ${no} has wire type ${type}`);
  r.skip(type, no);
}
function finish(r, end, m) {
  if (r.pos !== end) throw new Error("message is truncated");
  return m;
}
class CommandCaller {
  player;
  kind;
  constructor(player, kind) {
    this.player = player;
    this.kind = kind;
  }
  async call(method, args) {
    const bytes = await this.player.call(16382, this.wrap(method, args));
    const r = openReader(bytes);
    let reply = new Uint8Array(0);
    while (r.pos < bytes.length) {
      const [no, type] = r.tag();
      if (no === 1 && type === 2) reply = r.bytes();
      else skip(r, no, type, [1]);
    }
    return finish(r, bytes.length, reply);
  }
  send(method, args) {
    this.player.send(16383, this.wrap(method, args));
  }
  wrap(method, args) {
    const w = openWriter().tag(1, 2).string(this.kind).tag(2, 0).int32(method);
    if (args.length > 0) w.tag(3, 2).bytes(args);
    return w.finish();
  }
}
export class ArenaClient {
  caller;
  constructor(caller) {
    this.caller = new CommandCaller(caller, "arena");
  }
  /** Walk queues one step of the caller's runner. A length of 1 or more is full speed.
   * The server fills in seat, but a client can send any number, x and y. */
  async walk(number, x, y) {
    const reply = await this.caller.call(5, encodeArenaWalkArgs({ number, x, y }));
    decodeArenaWalkReply(reply);
  }
  /** sendWalk sends a one-way message. The server sends no reply and no error. */
  sendWalk(number, x, y) {
    this.caller.send(5, encodeArenaWalkArgs({ number, x, y }));
  }
}
export class PlayerClient {
  caller;
  route;
  constructor(caller, route) {
    this.caller = caller;
    this.route = route;
  }
  /** Rename sets the name that other players see. The directive allows clients to call it. */
  async rename(name) {
    const reply = await this.caller.call(1, encodePlayerRenameArgs({ name }), this.route);
    decodePlayerRenameReply(reply);
  }
  /** sendRename sends a one-way message. The server sends no reply and no error. */
  sendRename(name) {
    this.caller.send(1, encodePlayerRenameArgs({ name }), this.route);
  }
  /** Play joins an open arena at once, together with the player's party. If all are full, it opens another. */
  async play() {
    const reply = await this.caller.call(16, encodePlayerPlayArgs({}), this.route);
    decodePlayerPlayReply(reply);
  }
  /** sendPlay sends a one-way message. The server sends no reply and no error. */
  sendPlay() {
    this.caller.send(16, encodePlayerPlayArgs({}), this.route);
  }
  /** PlayRanked searches for a match, together with the player's party. */
  async playRanked() {
    const reply = await this.caller.call(2, encodePlayerPlayRankedArgs({}), this.route);
    decodePlayerPlayRankedReply(reply);
  }
  /** sendPlayRanked sends a one-way message. The server sends no reply and no error. */
  sendPlayRanked() {
    this.caller.send(2, encodePlayerPlayRankedArgs({}), this.route);
  }
  /** PlayPrivate opens an arena for the player's party, or for the player alone. */
  async playPrivate() {
    const reply = await this.caller.call(3, encodePlayerPlayPrivateArgs({}), this.route);
    decodePlayerPlayPrivateReply(reply);
  }
  /** sendPlayPrivate sends a one-way message. The server sends no reply and no error. */
  sendPlayPrivate() {
    this.caller.send(3, encodePlayerPlayPrivateArgs({}), this.route);
  }
  /** Watch shows the arena with a key. Anyone with the link to a match may watch it. */
  async watch(key) {
    const reply = await this.caller.call(4, encodePlayerWatchArgs({ key }), this.route);
    decodePlayerWatchReply(reply);
  }
  /** sendWatch sends a one-way message. The server sends no reply and no error. */
  sendWatch(key) {
    this.caller.send(4, encodePlayerWatchArgs({ key }), this.route);
  }
  /** Top returns the best five players of the week. */
  async top() {
    const reply = await this.caller.call(5, encodePlayerTopArgs({}), this.route);
    return decodePlayerTopReply(reply).lines;
  }
  /** sendTop sends a one-way message. The server sends no reply and no error. */
  sendTop() {
    this.caller.send(5, encodePlayerTopArgs({}), this.route);
  }
  /** Leave cancels a search, gives a seat up, or stops watching a room. A player who gives a seat up is
   * Gone, and gets its result; in a paused room, only after the pause. A party's search ends for all its members. The player stays in its party.
   * While the client is connected, Leave also cancels a journey. If a match has just been found, Leave fails with matchmaking.ErrMatched. */
  async leave() {
    const reply = await this.caller.call(7, encodePlayerLeaveArgs({}), this.route);
    decodePlayerLeaveReply(reply);
  }
  /** sendLeave sends a one-way message. The server sends no reply and no error. */
  sendLeave() {
    this.caller.send(7, encodePlayerLeaveArgs({}), this.route);
  }
  /** CreateParty creates a party with the player as its leader, and returns its invitation code. For a
   * player who is in a party, it returns the code of that party. The code is also in State.Party.
   * 
   * CreateParty fails with ErrTooManyAttempts. */
  async createParty() {
    const reply = await this.caller.call(10, encodePlayerCreatePartyArgs({}), this.route);
    return decodePlayerCreatePartyReply(reply).code;
  }
  /** sendCreateParty sends a one-way message. The server sends no reply and no error. */
  sendCreateParty() {
    this.caller.send(10, encodePlayerCreatePartyArgs({}), this.route);
  }
  /** JoinParty joins the party of an invitation code, and leaves the previous party. Case, spaces and
   * hyphens in the code do not matter.
   * 
   * JoinParty fails with ErrNoParty, ErrRemovedFromParty, ErrFull or ErrTooManyAttempts, and with ErrNotFree during a search. */
  async joinParty(code) {
    const reply = await this.caller.call(11, encodePlayerJoinPartyArgs({ code }), this.route);
    decodePlayerJoinPartyReply(reply);
  }
  /** sendJoinParty sends a one-way message. The server sends no reply and no error. */
  sendJoinParty(code) {
    this.caller.send(11, encodePlayerJoinPartyArgs({ code }), this.route);
  }
  /** LeaveParty leaves the player's party, if there is one. It ends the party's search, but not a seat. */
  async leaveParty() {
    const reply = await this.caller.call(12, encodePlayerLeavePartyArgs({}), this.route);
    decodePlayerLeavePartyReply(reply);
  }
  /** sendLeaveParty sends a one-way message. The server sends no reply and no error. */
  sendLeaveParty() {
    this.caller.send(12, encodePlayerLeavePartyArgs({}), this.route);
  }
  /** RemoveFromParty removes the member with a PartyMember.ID, for example one who stays absent.
   * That player cannot join this party again.
   * 
   * RemoveFromParty fails with ErrNoParty or ErrNotLeader. */
  async removeFromParty(member) {
    const reply = await this.caller.call(13, encodePlayerRemoveFromPartyArgs({ member }), this.route);
    decodePlayerRemoveFromPartyReply(reply);
  }
  /** sendRemoveFromParty sends a one-way message. The server sends no reply and no error. */
  sendRemoveFromParty(member) {
    this.caller.send(13, encodePlayerRemoveFromPartyArgs({ member }), this.route);
  }
}
export function newStanding() {
  return {
    name: "",
    coins: BigInt(0)
  };
}
function writeStanding(w, m) {
  if (m.name.length > 0) w.tag(1, 2).string(m.name);
  if (m.coins !== BigInt(0)) w.tag(2, 0).int64(m.coins);
  return w;
}
function readStanding(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 10:
        m.name = r.string(true);
        break;
      case 16:
        m.coins = BigInt(r.int64());
        break;
      default:
        skip(r, no, type, [1, 2]);
    }
  }
  return finish(r, end, m);
}
export function encodeStanding(m) {
  return writeStanding(openWriter(), m).finish();
}
export function decodeStanding(bytes) {
  return readStanding(openReader(bytes), bytes.length, newStanding());
}
function writeArenaWalkArgs(w, m) {
  if (m.number !== 0) w.tag(2, 0).int32(m.number);
  if (!Object.is(m.x, 0)) w.tag(3, 5).float(m.x);
  if (!Object.is(m.y, 0)) w.tag(4, 5).float(m.y);
  return w;
}
function readArenaWalkArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 16:
        m.number = r.int32();
        break;
      case 29:
        m.x = r.float();
        break;
      case 37:
        m.y = r.float();
        break;
      default:
        skip(r, no, type, [2, 3, 4]);
    }
  }
  return finish(r, end, m);
}
export function encodeArenaWalkArgs(m) {
  return writeArenaWalkArgs(openWriter(), m).finish();
}
export function decodeArenaWalkArgs(bytes) {
  return readArenaWalkArgs(openReader(bytes), bytes.length, { number: 0, x: 0, y: 0 });
}
function writeArenaWalkReply(w, m) {
  void m;
  return w;
}
function readArenaWalkReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodeArenaWalkReply(m) {
  return writeArenaWalkReply(openWriter(), m).finish();
}
export function decodeArenaWalkReply(bytes) {
  return readArenaWalkReply(openReader(bytes), bytes.length, {});
}
function writePlayerRenameArgs(w, m) {
  if (m.name.length > 0) w.tag(1, 2).string(m.name);
  return w;
}
function readPlayerRenameArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 10:
        m.name = r.string(true);
        break;
      default:
        skip(r, no, type, [1]);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerRenameArgs(m) {
  return writePlayerRenameArgs(openWriter(), m).finish();
}
export function decodePlayerRenameArgs(bytes) {
  return readPlayerRenameArgs(openReader(bytes), bytes.length, { name: "" });
}
function writePlayerRenameReply(w, m) {
  void m;
  return w;
}
function readPlayerRenameReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerRenameReply(m) {
  return writePlayerRenameReply(openWriter(), m).finish();
}
export function decodePlayerRenameReply(bytes) {
  return readPlayerRenameReply(openReader(bytes), bytes.length, {});
}
function writePlayerPlayArgs(w, m) {
  void m;
  return w;
}
function readPlayerPlayArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerPlayArgs(m) {
  return writePlayerPlayArgs(openWriter(), m).finish();
}
export function decodePlayerPlayArgs(bytes) {
  return readPlayerPlayArgs(openReader(bytes), bytes.length, {});
}
function writePlayerPlayReply(w, m) {
  void m;
  return w;
}
function readPlayerPlayReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerPlayReply(m) {
  return writePlayerPlayReply(openWriter(), m).finish();
}
export function decodePlayerPlayReply(bytes) {
  return readPlayerPlayReply(openReader(bytes), bytes.length, {});
}
function writePlayerPlayRankedArgs(w, m) {
  void m;
  return w;
}
function readPlayerPlayRankedArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerPlayRankedArgs(m) {
  return writePlayerPlayRankedArgs(openWriter(), m).finish();
}
export function decodePlayerPlayRankedArgs(bytes) {
  return readPlayerPlayRankedArgs(openReader(bytes), bytes.length, {});
}
function writePlayerPlayRankedReply(w, m) {
  void m;
  return w;
}
function readPlayerPlayRankedReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerPlayRankedReply(m) {
  return writePlayerPlayRankedReply(openWriter(), m).finish();
}
export function decodePlayerPlayRankedReply(bytes) {
  return readPlayerPlayRankedReply(openReader(bytes), bytes.length, {});
}
function writePlayerPlayPrivateArgs(w, m) {
  void m;
  return w;
}
function readPlayerPlayPrivateArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerPlayPrivateArgs(m) {
  return writePlayerPlayPrivateArgs(openWriter(), m).finish();
}
export function decodePlayerPlayPrivateArgs(bytes) {
  return readPlayerPlayPrivateArgs(openReader(bytes), bytes.length, {});
}
function writePlayerPlayPrivateReply(w, m) {
  void m;
  return w;
}
function readPlayerPlayPrivateReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerPlayPrivateReply(m) {
  return writePlayerPlayPrivateReply(openWriter(), m).finish();
}
export function decodePlayerPlayPrivateReply(bytes) {
  return readPlayerPlayPrivateReply(openReader(bytes), bytes.length, {});
}
function writePlayerWatchArgs(w, m) {
  if (m.key.length > 0) w.tag(1, 2).string(m.key);
  return w;
}
function readPlayerWatchArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 10:
        m.key = r.string(true);
        break;
      default:
        skip(r, no, type, [1]);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerWatchArgs(m) {
  return writePlayerWatchArgs(openWriter(), m).finish();
}
export function decodePlayerWatchArgs(bytes) {
  return readPlayerWatchArgs(openReader(bytes), bytes.length, { key: "" });
}
function writePlayerWatchReply(w, m) {
  void m;
  return w;
}
function readPlayerWatchReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerWatchReply(m) {
  return writePlayerWatchReply(openWriter(), m).finish();
}
export function decodePlayerWatchReply(bytes) {
  return readPlayerWatchReply(openReader(bytes), bytes.length, {});
}
function writePlayerTopArgs(w, m) {
  void m;
  return w;
}
function readPlayerTopArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerTopArgs(m) {
  return writePlayerTopArgs(openWriter(), m).finish();
}
export function decodePlayerTopArgs(bytes) {
  return readPlayerTopArgs(openReader(bytes), bytes.length, {});
}
function writePlayerTopReply(w, m) {
  for (const v of m.lines) {
    writeStanding(w.tag(1, 2).fork(), v).join();
  }
  return w;
}
function readPlayerTopReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 10:
        m.lines.push(readStanding(r, r.uint32() + r.pos, newStanding()));
        break;
      default:
        skip(r, no, type, [1]);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerTopReply(m) {
  return writePlayerTopReply(openWriter(), m).finish();
}
export function decodePlayerTopReply(bytes) {
  return readPlayerTopReply(openReader(bytes), bytes.length, { lines: [] });
}
function writePlayerLeaveArgs(w, m) {
  void m;
  return w;
}
function readPlayerLeaveArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerLeaveArgs(m) {
  return writePlayerLeaveArgs(openWriter(), m).finish();
}
export function decodePlayerLeaveArgs(bytes) {
  return readPlayerLeaveArgs(openReader(bytes), bytes.length, {});
}
function writePlayerLeaveReply(w, m) {
  void m;
  return w;
}
function readPlayerLeaveReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerLeaveReply(m) {
  return writePlayerLeaveReply(openWriter(), m).finish();
}
export function decodePlayerLeaveReply(bytes) {
  return readPlayerLeaveReply(openReader(bytes), bytes.length, {});
}
function writePlayerCreatePartyArgs(w, m) {
  void m;
  return w;
}
function readPlayerCreatePartyArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerCreatePartyArgs(m) {
  return writePlayerCreatePartyArgs(openWriter(), m).finish();
}
export function decodePlayerCreatePartyArgs(bytes) {
  return readPlayerCreatePartyArgs(openReader(bytes), bytes.length, {});
}
function writePlayerCreatePartyReply(w, m) {
  if (m.code.length > 0) w.tag(1, 2).string(m.code);
  return w;
}
function readPlayerCreatePartyReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 10:
        m.code = r.string(true);
        break;
      default:
        skip(r, no, type, [1]);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerCreatePartyReply(m) {
  return writePlayerCreatePartyReply(openWriter(), m).finish();
}
export function decodePlayerCreatePartyReply(bytes) {
  return readPlayerCreatePartyReply(openReader(bytes), bytes.length, { code: "" });
}
function writePlayerJoinPartyArgs(w, m) {
  if (m.code.length > 0) w.tag(1, 2).string(m.code);
  return w;
}
function readPlayerJoinPartyArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 10:
        m.code = r.string(true);
        break;
      default:
        skip(r, no, type, [1]);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerJoinPartyArgs(m) {
  return writePlayerJoinPartyArgs(openWriter(), m).finish();
}
export function decodePlayerJoinPartyArgs(bytes) {
  return readPlayerJoinPartyArgs(openReader(bytes), bytes.length, { code: "" });
}
function writePlayerJoinPartyReply(w, m) {
  void m;
  return w;
}
function readPlayerJoinPartyReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerJoinPartyReply(m) {
  return writePlayerJoinPartyReply(openWriter(), m).finish();
}
export function decodePlayerJoinPartyReply(bytes) {
  return readPlayerJoinPartyReply(openReader(bytes), bytes.length, {});
}
function writePlayerLeavePartyArgs(w, m) {
  void m;
  return w;
}
function readPlayerLeavePartyArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerLeavePartyArgs(m) {
  return writePlayerLeavePartyArgs(openWriter(), m).finish();
}
export function decodePlayerLeavePartyArgs(bytes) {
  return readPlayerLeavePartyArgs(openReader(bytes), bytes.length, {});
}
function writePlayerLeavePartyReply(w, m) {
  void m;
  return w;
}
function readPlayerLeavePartyReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerLeavePartyReply(m) {
  return writePlayerLeavePartyReply(openWriter(), m).finish();
}
export function decodePlayerLeavePartyReply(bytes) {
  return readPlayerLeavePartyReply(openReader(bytes), bytes.length, {});
}
function writePlayerRemoveFromPartyArgs(w, m) {
  if (m.member !== 0) w.tag(1, 0).int32(m.member);
  return w;
}
function readPlayerRemoveFromPartyArgs(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      case 8:
        m.member = r.int32();
        break;
      default:
        skip(r, no, type, [1]);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerRemoveFromPartyArgs(m) {
  return writePlayerRemoveFromPartyArgs(openWriter(), m).finish();
}
export function decodePlayerRemoveFromPartyArgs(bytes) {
  return readPlayerRemoveFromPartyArgs(openReader(bytes), bytes.length, { member: 0 });
}
function writePlayerRemoveFromPartyReply(w, m) {
  void m;
  return w;
}
function readPlayerRemoveFromPartyReply(r, end, m) {
  while (r.pos < end) {
    const [no, type] = r.tag();
    switch (no * 8 + type) {
      default:
        skip(r, no, type, []);
    }
  }
  return finish(r, end, m);
}
export function encodePlayerRemoveFromPartyReply(m) {
  return writePlayerRemoveFromPartyReply(openWriter(), m).finish();
}
export function decodePlayerRemoveFromPartyReply(bytes) {
  return readPlayerRemoveFromPartyReply(openReader(bytes), bytes.length, {});
}
export class ArenaDataView extends View {
  constructor() {
    super(2, { struct: [[1, "room", { struct: [[1, "members", { list: { struct: [[1, "name", "string"], [2, "status", "int"], [3, "stake", "int64"]] }, length: 0 }], [2, "mode", "string"], [3, "over", "bool"], [4, "aborted", "bool"], [5, "deadline", "time"], [6, "key", "string"], [7, "access", "int"], [8, "pot", "int64"]] }], [2, "scores", { list: "int", length: 0 }], [3, "coins", { list: { struct: [[1, "x", "float"], [2, "y", "float"]] }, length: 8 }], [4, "countdown", "int"], [5, "seconds", "int"], [8, "endless", "bool"]] });
  }
}
export class PlayerDataView extends View {
  constructor() {
    super(1, { struct: [[1, "at", { struct: [[1, "searching", "bool"], [2, "expired", "bool"], [3, "kind", "string"], [4, "room", "string"], [5, "seat", "int"], [6, "playing", "bool"], [7, "party", { struct: [[1, "code", "string"], [2, "members", { list: { struct: [[1, "id", "int"], [2, "name", "string"], [3, "self", "bool"], [4, "present", "bool"], [5, "busy", "bool"]] }, length: 0 }]] }], [8, "code", "string"], [9, "paused", "bool"], [10, "owed", "int64"]] }], [2, "name", "string"], [3, "gold", "int64"], [4, "rating", "int"], [5, "lastArena", "string"], [6, "lastPrize", { struct: [[1, "gold", "int64"], [2, "rating", "int"], [3, "earlier", "int64"]] }]] });
  }
}
export const RunnerField = { pos: 1, seat: 2, ack: 4, backlog: 8 };
export class RunnerSpace extends Space {
  constructor() {
    super(3, { struct: [[1, "pos", { pack: 2, per: 32 }], [2, "seat", "int"], [3, "ack", "int"], [4, "backlog", "int"]] });
  }
}
export const Access = {
  Locked: 0,
  ByCode: 1,
  ByKey: 2,
  Public: 3
};
export const Seat = {
  Spectator: -1,
  Pot: -2,
  House: -3
};
export const Status = {
  Absent: 0,
  Present: 1,
  Gone: 2
};

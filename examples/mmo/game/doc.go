// SPDX-License-Identifier: MIT

// Package game holds the actors of the example game.
//
//	kind     form       key            persistent state
//	player   virtual    character id   gold, bag, purchases, position
//	line     room       such as 1~2    heroes, monsters and loot of one copy of a zone (a place), or of a dungeon
//	zone     virtual    zone number    none: it forwards an operator's calls to the lines
//	party    virtual    name           the number of its dungeon run
//	mailbox  virtual    character id   mail
//	guild    virtual    name           members
//	names    16 shards  name           the character that owns each name
//	chat     16 shards  channel        none: recent lines are in memory
//	rank     singleton                 the best players
//	vault    singleton                 the secret that signs tokens
//
// These rules keep the data consistent across nodes and crashes:
//
//   - G1: Gold and items change only in the player's own document. A purchase is
//     acknowledged after Save.
//   - G2: A purchase, a sale and a letter carry a request number from the client. A repeated
//     number has no effect, and a repeated purchase returns the first receipt.
//   - G3: Mail is a durable message. Its attachments leave the sender's bag in the same
//     save that stores the message, and the mailbox processes it exactly once. A full
//     mailbox returns the attachments.
//   - G4: Attachments enter the recipient's bag in the same save that marks the mail as
//     claimed. Only then does the mailbox delete the mail.
//   - G5: A name reservation is confirmed after the shard has saved it.
//   - G6: A trade changes both players in one transaction. All other changes of gold and
//     items are also recorded in the Ledger, so an audit can show that trades conserve them.
//   - G7: A hero has a seat in at most one line. That line owns its position and hit points,
//     and returns them in its result. Player.Travel enters the next line only after that result.
//   - G8: A kill or a pickup changes only the line's document. The line then settles the
//     gain, which reaches the player exactly once.
//   - G9: A potion leaves the bag in the same save that adds it to the player's total. The
//     line heals by the part of that total which it has not applied yet.
package game

//go:generate go run github.com/troupe-go/troupe/cmd/troupe gen -ts ../web/src/game.ts -go ../gameclient/game.go

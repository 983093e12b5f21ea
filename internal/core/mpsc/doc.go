// SPDX-License-Identifier: MIT

// Package mpsc provides the multi-producer, single-consumer queues of mailboxes. Messages are
// stored by value.
//
//   - [Queue] is lock-free, and refuses messages above its limit. It consists of segments, which
//     all queues of a node share through a [Pool].
//   - [Ring] is a ring buffer with a lock. At its limit it drops the oldest message.
//
// Both also track whether they have a consumer. A push to an idle queue returns PushedFirst, and
// its caller must start the consumer. The queues have no other wake-up mechanism.
//
// # States
//
// The shared state of a Queue is one word, the tail word. It names the last segment and counts the
// slots that producers have claimed in it. If the word names no segment, the queue is "at rest":
// idle, owned or closed.
//
//	             TryAcquire, PushOrAcquire
//	   +------+ ------------> +-------+
//	   | idle |               | owned | --- TryClose ---+
//	   +------+ <------------ +-------+                 |
//	    |    ^     TryIdle        |                     v
//	    |    |                    | Push            +--------+
//	    |    +---- TryIdle --+    |                 | closed |
//	Push|       (empty)      |    v                 +--------+
//	    |                  +--------+                   ^
//	    +----------------> |  mail  | --- TryClose -----+
//	      PushedFirst      +--------+     (empty)
//	                        |      ^
//	                        +------+  Push into the segment or behind it, Pop
//
// In the states owned and mail there is exactly one consumer, running or scheduled. In the state
// mail the queue may be empty, if the consumer has popped everything and has not called TryIdle
// yet.
//
// # Invariants
//
// A producer first claims a slot by changing the tail word. It then writes the message, and
// publishes the slot by storing the slot's state. A "swap" is a compare-and-swap of the tail word.
//
//	MP1  A producer owns a slot from claiming it until publishing it. Afterward the
//	     consumer owns the slot. The slots of a segment are claimed in order.
//	MP2  The consumer never moves past an unpublished slot. So a segment with a
//	     claimed, unpublished slot is not recycled, and the producer can still find
//	     the segment by the handle that it read from the word.
//	MP3  The consumer leaves a full segment only after its next field is set. Only
//	     the producer that installed the following segment still accesses the full
//	     one, and setting next is that producer's last access.
//	MP4  The consumer puts the queue at rest only by a swap from a word whose claims
//	     have all been popped. A push that claims a slot before the swap makes it
//	     fail. A push after the swap finds the queue at rest, and ends the rest.
//	MP5  Exactly one push ends a rest, because only one swap can replace the word.
//	     That push returns PushedFirst if the queue was idle, and no other push does.
//	     So there is never a second consumer, and never a message without a consumer.
//	MP6  A refused push claims no slot. Near the limit and at rest, the word's index
//	     is beyond the last slot, so the add of the fast path claims nothing.
//	MP7  The base of the last segment plus the claims in it is the total number of
//	     claims, and consumed never exceeds that. The fast path may claim slots only
//	     if the whole segment fits under the limit.
//
// The ABA problem is harmless. The word may change and return to the same value before a swap, but
// the word is the whole state, so the swap is still valid. The only value that a producer reads
// elsewhere is base. It reads base again after the swap, when MP2 and MP3 keep the segment from
// being recycled. The generation in the word makes this case rare.
//
// # Memory order
//
// Ownership passes only through atomic operations:
//
//   - a slot, through its state (MP1);
//   - a full segment, through next (MP3);
//   - a free segment, through the head of the pool's free list;
//   - the consumer's fields, through the tail word. They are written before the swap that puts the
//     queue at rest, and the next consumer starts only after that word was observed.
//
// The stores have release semantics (see storeRelease). Wherever a later load must not be reordered
// before a store, a swap lies between them.
//
// # Sources
//
// Claiming by fetch-and-add in linked segments is from LCRQ (Morrison and Afek, 2013) and its
// relatives. Tagged free lists are from Treiber (1986). Keeping the consumer's state in the tail
// word is specific to this package.
//
// # Measurements
//
// docs/reference/benchmarks/actors.md compares the queue with others. These techniques reduce the time per message:
//
//   - publishing by a plain store instead of XCHG: from 16 to 12 ns (8 bytes, one core);
//   - looking up the segment before the add instead of after it: from 14 to 9 ns;
//   - passing the message by pointer: from 29 to 18 ns (56 bytes);
//   - yielding on PushedAhead: on 2 cores from 60 to 33 ns (56 bytes), and from up to 100 to 10 ns
//     (8 bytes).
//
// These do not help: writing to the slots of a segment in advance, yielding or spinning before the
// consumer goes idle, and scanning more than a few slots ahead.
//
// A push costs one locked instruction, and the transfer of the cache lines of the word and the
// slot. With 8-byte messages, four slots share a cache line. On a busy machine a producer can be
// preempted between claim and publication. The consumer then waits, and the queue may outgrow the
// cache.
package mpsc

// SPDX-License-Identifier: MIT

package game

import "context"

// Quests are charts in content/charts/quest. Their progress is in the character's document, so rewards and
// progress are saved together.

// firstSteps is the quest for new characters.
const firstSteps = "quest/first-steps"

// Deed is a task of the quest firstSteps.
type Deed string

// Deeds.
const (
	Walk    Deed = "walk"
	Slay    Deed = "slay"
	Buy     Deed = "buy"
	Survive Deed = "survive" // the end of the node that the character lived on
)

// Did: the player has done something for the first time since it came to life, or again.
//
//troupe:event 完成
type Did struct{ Deed Deed }

// Task is a line on the player's screen.
type Task struct {
	Deed string
	Text string
	Done bool
}

// offer starts the quest that every character gets, unless it is running.
func (p *Player) offer() {
	const wolves = "quest/wolves"
	if p.quests.Running(wolves) {
		return
	}
	if err := p.quests.Begin(wolves); err != nil {
		p.Logger().Warn("no quest", "error", err)
	}
}

// tellKills passes the stored kills to the quests. It has its own turn, because the rollback of a result
// would not undo the steps of a running quest.
func (p *Player) tellKills(context.Context) {
	for _, monster := range p.Doc.Data.Slain {
		p.quests.Tell(Slain{Monster: MonsterID(monster)})
	}
	p.Doc.Data.Slain = nil
}

// Slew lets a game master count a kill for the player's quests.
//
//troupe:system
func (p *Player) Slew(_ context.Context, monster int32) error {
	p.quests.Tell(Slain{Monster: MonsterID(monster)})
	return nil
}

// notice shows the player a text.
//
//troupe:chart 说
func (p *Player) notice(text string) { p.push(EventNotice, NoticeEvent{Text: text}) }

// pay gives gold, and an item unless it is 0.
//
//troupe:chart 奖励
//troupe:param gold =0 0..100000
func (p *Player) pay(gold int64, item ItemID) {
	d := &p.Doc.Data
	d.book(gold, 0, 0)
	if item != 0 {
		d.book(0, int32(item), 1)
	}
}

// task puts a line on the player's screen.
//
//troupe:chart 任务
func (p *Player) task(deed Deed, text string) {
	p.Doc.Data.Tasks = append(p.Doc.Data.Tasks, Task{Deed: string(deed), Text: text})
}

// tick crosses a line off.
//
//troupe:chart 打勾
func (p *Player) tick(deed Deed) {
	for i := range p.Doc.Data.Tasks {
		if t := &p.Doc.Data.Tasks[i]; t.Deed == string(deed) {
			t.Done = true
		}
	}
}

// clearTasks takes all lines off the screen.
//
//troupe:chart 清空任务
func (p *Player) clearTasks() { p.Doc.Data.Tasks = nil }

// otherNodes: the cluster has others than the one that the player lives on.
//
//troupe:chart 有其他节点
func (p *Player) otherNodes() bool { return len(p.Node().Members()) > 1 }

// Walked reports the deed Walk. The client calls it, because its moves do not pass the player's actor.
//
//troupe:client
func (p *Player) Walked(context.Context) error {
	p.quests.Tell(Did{Walk})
	return nil
}

// SkipTasks ends the quest firstSteps, because the player has closed its list.
//
//troupe:client
func (p *Player) SkipTasks(context.Context) error {
	p.quests.End(firstSteps)
	p.clearTasks()
	return nil
}

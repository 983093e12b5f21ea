// SPDX-License-Identifier: MIT

package remote

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"math"
	"net/url"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/troupe-go/troupe/internal/sleep"
	"github.com/troupe-go/troupe/internal/typed"
)

// command is one of those that talk to a desk.
type command struct {
	usage       string
	summary     string
	least, most int  // words
	reads       bool // it changes nothing, so -f may repeat it
	run         func(ctx context.Context, c *client, o options, out io.Writer) error
}

var commands = map[string]command{
	"top":     {"troupe top [-f]", "show problems, nodes and the busiest actors", 0, 0, true, top},
	"actor":   {"troupe actor player/42|NAME [-f]", "show an actor's node and state", 1, 1, true, actor},
	"call":    {`troupe call player/42 [Grant 100 0 0 -why "ticket 5512"]`, "call a handler, or list the handlers", 1, math.MaxInt, false, call},
	"edit":    {`troupe edit player/42 Gold=500 -why "ticket 5512"`, "change a field of a document", 2, math.MaxInt, false, edit},
	"history": {"troupe history [player/42|NAME] [flags]", "show, export or erase recorded changes", 0, 1, false, history},
	"account": {accountUsage, "find, ban, repair, export or delete an account", 1, 2, false, account},
	"audit":   {"troupe audit [player/42|NAME] [flags]", "show the actions of operators", 0, 1, true, audit},
	"tap":     {"troupe tap player/42", "print the messages that an actor handles", 1, 1, true, tap},
	"faults":  {"troupe faults [-f]", "show recent warnings and errors", 0, 0, true, faults},
	"calls":   {"troupe calls [-f]", "show failed calls and dead letters", 0, 0, true, calls},
	"unsaved": {"troupe unsaved [-f]", "show documents that are not saved yet", 0, 0, true, unsaved},
	"profile": {"troupe profile n3 [cpu|heap|goroutine] > n3.pb.gz", "write a profile for go tool pprof", 1, 2, false, profile},
	"restart": {`troupe restart player/42 -why "..."`, "save and passivate an actor", 1, 1, false, act},
	"move":    {`troupe move player/42 n2 -why "..."`, "move an actor to another node", 2, 2, false, act},
	"block":   {`troupe block player/42 -why "..."`, "ban a player", 1, 1, false, act},
	"drain":   {`troupe drain n3 -why "..."`, "shut a node down gracefully", 1, 1, false, act},
}

// ownFlags has the flags that only one command takes.
var ownFlags = map[string][]ownFlag{"history": historyFlags, "account": accountFlags, "audit": auditFlags, "edit": editFlags}

// check refuses words and flags that the command would ignore or misread.
func (c command) check(o options) error {
	switch {
	case len(o.rest) < c.least:
		return errors.New("usage: " + c.usage)
	case len(o.rest) > c.most:
		return fmt.Errorf("unexpected argument %q; put text with spaces in quotes\nusage: %s", o.rest[c.most], c.usage)
	case o.follow && !c.reads:
		return errors.New("-f would repeat the action every second; use it only with read-only commands")
	}
	return nil
}

// Names returns the commands, in order.
func Names() []string {
	return slices.Sorted(maps.Keys(commands))
}

// Summaries returns one line of help for each command.
func Summaries() string {
	var b strings.Builder
	for _, name := range Names() {
		fmt.Fprintf(&b, "  %-8s %s\n", name, commands[name].summary)
	}
	return b.String()
}

func (c command) help() string {
	follow := ""
	if c.reads {
		follow = "  -f     repeat once a second\n"
	}
	return "usage: " + c.usage + "\n       " + c.summary + `

  -to    the socket path or URL of the admin server; defaults to TROUPE_TO
  -json  print the response as JSON
  -why   the reason, for the audit log
` + follow + "A token for a URL is read from TROUPE_TOKEN.\n"
}

// Run runs the command that args begins with, one of Names, and returns the exit code: 0, 1 for
// a failure, 2 for wrong usage.
func Run(ctx context.Context, program Program, args []string, stdout, stderr io.Writer) int {
	cmd := commands[args[0]]
	cmd.usage = program.Usage(cmd.usage)
	o, err := parse(args[1:], ownFlags[args[0]]...)
	if errors.Is(err, flag.ErrHelp) {
		fmt.Fprint(stderr, cmd.help())
		for _, f := range ownFlags[args[0]] {
			fmt.Fprintf(stderr, "  -%-18s %s\n", f.name+" "+f.example, f.help)
		}
		return 0
	}
	if err == nil {
		err = cmd.check(o)
	}
	var c *client
	if err == nil {
		c, err = dial(cmp.Or(o.to, program.Admin), os.Getenv("TROUPE_TOKEN"))
	}
	if err != nil {
		fmt.Fprintln(stderr, err)
		return 2
	}
	o.rest = append([]string{args[0]}, o.rest...)
	for {
		if o.follow && !o.json {
			fmt.Fprint(stdout, "\x1b[H\x1b[2J")
		}
		err = cmd.run(ctx, c, o, stdout)
		if !o.follow || ctx.Err() != nil {
			break
		}
		if err != nil {
			fmt.Fprintln(stderr, clean(err.Error()))
		}
		if !sleep.Unless(ctx.Done(), time.Second) {
			return 0
		}
	}
	if err != nil {
		fmt.Fprintln(stderr, clean(err.Error()))
		return 1
	}
	return 0
}

// table writes rows with columns that are as wide as they have to be.
func table(out io.Writer, rows [][]string) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i := range row {
			row[i] = clean(row[i])
		}
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	return w.Flush()
}

// raw prints an answer as it came.
func raw(ctx context.Context, c *client, path string, body any, out io.Writer) error {
	var answer json.RawMessage
	err := c.ask(ctx, path, body, &answer)
	fmt.Fprint(out, string(answer))
	return err
}

// span prints nanoseconds.
func span(ns int64) string {
	d := time.Duration(ns)
	if d >= time.Minute {
		return d.Round(time.Second).String()
	}
	return d.Round(time.Millisecond).String()
}

// oneLine joins the lines of an error. A database driver reports each address that it has tried on its own line.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// compareNodes orders names by their trailing number, so that n2 precedes n10.
func compareNodes(a, b string) int {
	const digits = "0123456789"
	byPrefix := cmp.Compare(strings.TrimRight(a, digits), strings.TrimRight(b, digits))
	return cmp.Or(byPrefix, cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
}

// quorum is console.Quorum.
type quorum struct {
	Voters []struct {
		Name, State string
		Leader      bool
	}
	Voting, Needed, Spare int
}

func (q *quorum) String() string {
	var voters []string
	for _, v := range q.Voters {
		if v.Leader {
			v.State = "leader"
		}
		voters = append(voters, v.Name+" "+v.State)
	}
	margin := fmt.Sprintf("The cluster can lose %d voters.", q.Spare)
	switch {
	case q.Spare < 0:
		margin = fmt.Sprintf("Quorum lost: %d voting, %d needed.", q.Voting, q.Needed)
	case q.Spare == 0:
		margin = "The cluster cannot lose a voter."
	case q.Spare == 1:
		margin = "The cluster can lose 1 voter."
	}
	return margin + " Voters: " + strings.Join(voters, ", ") + "."
}

func top(ctx context.Context, c *client, o options, out io.Writer) error {
	const path = "/api/cluster?history=0"
	if o.json {
		return raw(ctx, c, path, nil, out)
	}
	var all struct {
		Name     string
		At       time.Time
		Findings []struct{ What, Why struct{ En string } }
		Silent   []struct{ Node, Why string }
		Quorum   *quorum
		Nodes    []struct {
			Name, Build string
			Started     time.Time
			CPU         float64
			Heap        int64
			Players     int
			Kinds       []struct {
				Active int
				Rate   float64
			}
			Busy []struct {
				Ref               string
				Share, Rate, Load float64
				For, Wait         int64
				Queued            int
				Stuck             bool
			}
		}
	}
	if err := c.ask(ctx, path, nil, &all); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s  %s\n", clean(all.Name), all.At.Local().Format("15:04:05"))
	for _, f := range all.Findings {
		fmt.Fprintf(out, "▲ %s %s\n", clean(oneLine(f.What.En)), clean(oneLine(f.Why.En)))
	}
	if len(all.Findings) == 0 {
		fmt.Fprintln(out, "No problems found.")
	}
	if all.Quorum != nil {
		fmt.Fprintln(out, clean(all.Quorum.String()))
	}
	nodes := [][]string{{"node", "version", "uptime", "cpu", "heap", "players", "actors", "messages"}}
	type row struct {
		isStuck bool
		load    float64
		text    []string
	}
	var busy []row
	for _, n := range all.Nodes {
		active, rate, players, cpu := 0, 0.0, "-", "-"
		for _, k := range n.Kinds {
			active, rate = active+k.Active, rate+k.Rate
		}
		if n.CPU >= 0 {
			cpu = fmt.Sprintf("%.0f%%", 100*n.CPU)
		}
		if n.Players >= 0 {
			players = fmt.Sprint(n.Players)
		}
		nodes = append(nodes, []string{
			n.Name, n.Build, span(int64(all.At.Sub(n.Started))), cpu, fmt.Sprintf("%d MB", n.Heap>>20), players,
			fmt.Sprint(active), fmt.Sprintf("%.0f/s", rate),
		})
		for _, b := range n.Busy {
			state := ""
			switch {
			case b.Stuck:
				state = "stuck for " + span(b.For)
			case b.Wait >= int64(10*time.Millisecond):
				state = "mailbox latency " + span(b.Wait)
			}
			if b.Load >= 0.01 {
				text := []string{b.Ref, n.Name, fmt.Sprintf("%.0f%%", 100*b.Share), fmt.Sprint(b.Queued), fmt.Sprintf("%.0f/s", b.Rate), state}
				busy = append(busy, row{b.Stuck, b.Load, text})
			}
		}
	}
	for _, s := range all.Silent {
		nodes = append(nodes, []string{s.Node, "not responding: " + s.Why})
	}
	slices.SortFunc(nodes[1:], func(a, b []string) int { return compareNodes(a[0], b[0]) })
	fmt.Fprintln(out)
	if err := table(out, nodes); err != nil || len(busy) == 0 {
		return err
	}
	slices.SortStableFunc(busy, func(a, b row) int {
		switch {
		case a.isStuck == b.isStuck:
			return cmp.Compare(b.load, a.load)
		case a.isStuck:
			return -1
		default:
			return 1
		}
	})
	rows := [][]string{{"actor", "node", "busy", "queued", "messages", ""}}
	for _, b := range busy[:min(len(busy), 10)] {
		rows = append(rows, b.text)
	}
	fmt.Fprintln(out)
	return table(out, rows)
}

// methods lists the handlers of a kind, for who does not know what to call.
func methods(ctx context.Context, c *client, ref string, out io.Writer) error {
	kind, _, _ := strings.Cut(ref, "/")
	kind, _, _ = strings.Cut(kind, "@")
	var list []struct {
		Name    string
		Args    []struct{ Name, Type string }
		Support bool
	}
	if err := c.ask(ctx, "/api/methods/"+url.PathEscape(typed.Trim(kind)), nil, &list); err != nil {
		return err
	}
	rows := make([][]string, 0, len(list))
	for _, m := range list {
		args := make([]string, len(m.Args))
		for i, a := range m.Args {
			args[i] = a.Name + " " + a.Type
		}
		text := strings.Join(args, ", ")
		if m.Support {
			text += " (support)"
		}
		rows = append(rows, []string{m.Name, text})
	}
	return table(out, rows)
}

func call(ctx context.Context, c *client, o options, out io.Writer) error {
	if len(o.rest) == 2 {
		return methods(ctx, c, o.rest[1], out)
	}
	body := map[string]any{"ref": o.rest[1], "method": o.rest[2], "args": append([]string{}, o.rest[3:]...), "why": o.why}
	if o.json {
		return raw(ctx, c, "/api/call", body, out)
	}
	var answer struct{ Result json.RawMessage }
	if err := c.ask(ctx, "/api/call", body, &answer); err != nil {
		return err
	}
	if string(answer.Result) != "null" {
		fmt.Fprintln(out, clean(string(answer.Result)))
	}
	return nil
}

func faults(ctx context.Context, c *client, o options, out io.Writer) error {
	if o.json {
		return raw(ctx, c, "/api/faults", nil, out)
	}
	var all struct {
		Faults []struct {
			At         time.Time
			Node, Text string
			Times      int
			About      map[string]string
		}
	}
	if err := c.ask(ctx, "/api/faults", nil, &all); err != nil {
		return err
	}
	rows := [][]string{}
	for _, f := range all.Faults {
		rows = append(rows, []string{f.At.Local().Format("15:04:05"), f.Node, fmt.Sprintf("%dx", f.Times), f.Text, f.About["actor"], f.About["method"], oneLine(f.About["err"]) + f.About["panic"]})
	}
	return table(out, rows)
}

// profile prints a profile for `go tool pprof`.
func profile(ctx context.Context, c *client, o options, out io.Writer) error {
	query := url.Values{"why": {o.why}}
	if len(o.rest) > 2 {
		query.Set("type", typed.Trim(o.rest[2]))
	}
	return raw(ctx, c, "/api/profile/"+url.PathEscape(typed.Trim(o.rest[1]))+"?"+query.Encode(), nil, out)
}

// act is restart, move, block and drain.
func act(ctx context.Context, c *client, o options, out io.Writer) error {
	body := map[string]any{"do": o.rest[0], "why": o.why}
	switch o.rest[0] {
	case "drain":
		body["node"] = o.rest[1]
	case "move":
		body["node"] = o.rest[2]
		fallthrough
	default:
		body["ref"] = o.rest[1]
	}
	if o.json {
		return raw(ctx, c, "/api/act", body, out)
	}
	var answer struct{ Unchanged string }
	if err := c.ask(ctx, "/api/act", body, &answer); err != nil {
		return err
	}
	if answer.Unchanged != "" {
		fmt.Fprintf(out, "Nothing was changed: %s.\n", clean(answer.Unchanged))
	}
	return nil
}

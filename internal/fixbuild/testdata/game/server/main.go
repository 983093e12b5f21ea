// Command server says what the game says: as it is, with the fix that it is given, and without it.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"example.com/game/game"
	"example.com/game/live"
	"example.com/game/probe"
)

func main() {
	held := probe.Hold()
	held.Bark = (&game.Wolf{Name: "red"}).Bark
	fmt.Println(strings.Join(probe.All(held), "\n"))
	if len(os.Args) < 2 {
		return
	}
	for _, file := range os.Args[1:] {
		fix := load(file)
		use(fix)
		fmt.Println("---\n" + strings.Join(probe.All(held), "\n"))
	}
	use(nil)
	fmt.Println("---\n" + strings.Join(probe.All(held), "\n"))
}

func load(file string) *live.Code {
	text, err := os.ReadFile(file + ".json")
	check(err)
	var names []string
	check(json.Unmarshal(text, &names))
	fix, err := live.Load(file, names)
	check(err)
	return fix
}

func use(fix *live.Code) {
	left, err := live.Use(fix, func() func() { return func() {} })
	check(err)
	for left > 0 {
		left, err = live.Settle()
		check(err)
	}
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

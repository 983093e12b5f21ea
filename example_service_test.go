// SPDX-License-Identifier: MIT

package troupe_test

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/troupe-go/troupe"
)

// Dictionary is a dependency. It is not an actor, and is safe for concurrent use.
type Dictionary struct{ words map[string]string }

// Translator looks words up.
type Translator struct {
	troupe.Actor
	dictionary *Dictionary
}

// OnActivate finds the dictionary.
func (t *Translator) OnActivate(context.Context) error {
	var ok bool
	if t.dictionary, ok = troupe.Service[*Dictionary](t); !ok {
		return fmt.Errorf("no dictionary was provided")
	}
	return nil
}

// Translate translates.
func (t *Translator) Translate(_ context.Context, word string) (string, error) {
	return t.dictionary.words[strings.ToLower(word)], nil
}

// Dependency injection: the node creates actors, so they have no constructor arguments. Provide
// registers a value with the node, and Service looks it up by type.
func ExampleProvide() {
	ctx := context.Background()
	node, err := troupe.New(troupe.Config{})
	if err != nil {
		log.Fatal(err)
	}
	troupe.Provide(node, &Dictionary{words: map[string]string{"dragon": "Drache"}})
	if err := node.Register(troupe.Virtual[Translator]("translator")); err != nil {
		log.Fatal(err)
	}
	if err := node.Start(ctx); err != nil {
		log.Fatal(err)
	}
	defer node.Stop(ctx)

	var word string
	err = node.Call(ctx, troupe.ID("translator", 1), "Translate", &word, "Dragon")
	fmt.Println(word, err)
	// Output:
	// Drache <nil>
}

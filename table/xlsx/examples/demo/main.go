// SPDX-License-Identifier: MIT

// Demo serves the tables page of a small game. The browser test and the tests of the troupe command
// use it. It also writes two workbooks to upload: sale.xlsx, and broken.xlsx with mistakes.
//
//	go run ./examples/demo -workbooks DIR -data DIR
//
// GET /client?player=42 returns the client columns that a player gets.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"

	"github.com/xuri/excelize/v2"

	"github.com/troupe-go/troupe"
	"github.com/troupe-go/troupe/server"
	"github.com/troupe-go/troupe/table"
	"github.com/troupe-go/troupe/table/xlsx"
	"github.com/troupe-go/troupe/table/xlsx/examples/demo/content"
)

// Tables are the tables of the game.
type Tables = content.Tables

// Player is the kind of actor that testers belong to.
type Player struct{ troupe.Actor }

// player stands for a Player in a request for its tables.
type player int64

func (p player) Ref() troupe.Ref { return troupe.ID("player", int64(p)) }

func main() {
	dir := flag.String("workbooks", ".", "write the sample workbooks into this `directory`")
	server.Main(server.Config{Name: "demo", Dev: true, Kinds: []troupe.Kind{troupe.Virtual[Player]("player")}, Parts: []server.Part{
		table.Part[Tables](content.Files, table.Workbooks(xlsx.Convert)),
		{Name: "demo", Needs: []string{"tables"}, Setup: func(_ context.Context, s *server.Server) error {
			tables, _ := server.Shared[*table.Set[Tables]](s)
			s.HandleAdmin("GET /client", clientHandler(tables))
			s.Announce("Tables", s.AdminURL()+"/admin/tables/")
			return writeWorkbooks(*dir)
		}},
	}})
}

func clientHandler(tables *table.Set[Tables]) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id, err := strconv.ParseInt(r.FormValue("player"), 10, 64)
		if err != nil {
			http.Error(w, "player must be a number", http.StatusBadRequest)
			return
		}
		_, data := tables.ClientJSON(player(id))
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(data) // fails only if the client has gone
	}
}

func writeWorkbooks(dir string) error {
	return errors.Join(
		writeItems(filepath.Join(dir, "sale.xlsx"), [][]any{
			{"ID", "Name", "Price", "Sale"},
			{1, "Healing Potion", 9, true},
			{2, "Loaf of Bread", 5},
			{4, "Wolf Pelt", 14},
			{5, "<b>屠龙刀</b>", 990},
		}),
		writeItems(filepath.Join(dir, "broken.xlsx"), [][]any{
			{"ID", "Name", "Price", "Wieght"},
			{1, "Healing Potion", 12.5},
			{2, "#N/A", 5},
			{2, "Iron Sword", 120},
		}))
}

func writeItems(path string, rows [][]any) error {
	f := excelize.NewFile()
	err := f.SetSheetName("Sheet1", "Items")
	for i, row := range rows {
		err = errors.Join(err, f.SetSheetRow("Items", fmt.Sprint("A", i+1), &row))
	}
	return errors.Join(err, f.SaveAs(path), f.Close())
}

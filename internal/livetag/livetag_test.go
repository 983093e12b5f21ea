// SPDX-License-Identifier: MIT

package livetag

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestParse(t *testing.T) {
	for _, c := range []struct {
		tag         string
		outer, want Tag
		err         string
	}{
		{tag: "", outer: Tag{Who: Team, Audit: true, Steps: 2, Pack: true}, want: Tag{Who: Team, Audit: true}},
		{tag: "all, step=1/32 ,pack=16", want: Tag{Who: All, Steps: 32, Pack: true}},
		{tag: "step=0.5", outer: Tag{Who: Owner}, want: Tag{Who: Owner, Steps: 2}},
		{tag: "inherit"},
		{tag: "inherit", outer: Tag{Who: Owner, Whole: true}, want: Tag{Who: Owner, Whole: true}},
		{tag: "whole", want: Tag{Whole: true}},
		{tag: "audit", want: Tag{Audit: true}},
		{tag: "team", outer: Tag{Who: All}, want: Tag{Who: Team}},
		{tag: "each", outer: Tag{Who: Owner}, want: Tag{Who: Each}},
		{tag: "-", outer: Tag{Who: Team}, want: Tag{Who: Hidden}},
		{tag: "all", outer: Tag{Who: Owner}, err: "may only narrow"},
		{tag: "team", outer: Tag{Who: Owner}, err: "may only narrow"},
		{tag: "all", outer: Tag{Who: Team}, err: "may only narrow"},
		{tag: "owner", outer: Tag{Who: Team}, err: "may only narrow"},
		{tag: "all,owner", err: "both all and owner"},
		{tag: "onwer", err: `unknown option "onwer"`},
		{tag: "all,", err: `unknown option ""`},
		{tag: "step=1", err: "has no audience"},
		{tag: "all,step=0", err: "step=0 "},
		{tag: "all,step=-1", err: "step=-1 "},
		{tag: "all,step=NaN", err: "step=NaN "},
	} {
		got, err := Parse(c.tag, c.outer)
		if c.err != "" {
			assert.ErrorContains(t, err, c.err, c.tag)
		} else if assert.NoError(t, err, c.tag) {
			assert.Equal(t, c.want, got, c.tag)
		}
	}
}

func TestCheckSyntax(t *testing.T) {
	for _, tag := range []reflect.StructTag{
		``, ` live:"-"  troupe:",secret" `, `json:"k"live:"-"`, `json:"live" x-live:"a\"b" json:"c"`, `gorm: "id" form:delivery`,
	} {
		assert.NoError(t, CheckSyntax(tag))
	}
	for _, tag := range []reflect.StructTag{
		`live: "-"`, `live :"-"`, `live:-`, `live:'-'`, `live="-"`, `live:"-`, `live:"\-"`, `Live:"-"`, `troupe: ",secret"`, `orm: "-"`,
		`json:"k",troupe:",secret"`, `json:"k";live:"-"`, `json:"k"，live:"-"`, "json:\"k\"\tlive:\"-\"", `json:k live:"-"`,
		`json:"k live:"-"`, `troupe:"3" troupe:",secret"`,
	} {
		assert.Error(t, CheckSyntax(tag), tag)
	}
}

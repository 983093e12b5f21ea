// SPDX-License-Identifier: MIT

package gen_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/troupe-go/troupe/cmd/troupe/internal/lock"
	"github.com/troupe-go/troupe/internal/testlevel"
)

func (w workspace) git(args ...string) {
	w.Helper()
	need(w.T, "git")
	cmd := exec.Command("git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
	cmd.Dir, cmd.Env = w.dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		w.Fatalf("git %s: %v\n%s", args, err, out)
	}
}

func (w workspace) commit() {
	w.Helper()
	w.git("init", "-b", "main")
	w.git("add", ".")
	w.git("commit", "-m", "change")
}

func (w workspace) rename(from, to string) {
	w.Helper()
	check(w, os.Rename(filepath.Join(w.dir, from), filepath.Join(w.dir, to)))
}

// release edits the inn, generates and commits.
func (w workspace) release(replacements ...string) {
	w.Helper()
	w.edit(innFile, replacements...)
	w.mustGen("./inn")
	w.commit()
}

func (w workspace) wantNumber(dir, method string, number int) {
	w.Helper()
	if text := w.read(dir + "/" + lock.FileName); !regexp.MustCompile(fmt.Sprintf(`%q: {\s+"number": %d,`, method, number)).MatchString(text) {
		w.Fatalf("%s does not have number %d:\n%s", method, number, text)
	}
}

// revertedInn returns a game whose last commit reverts the method Claim, with number 5, and the other edits.
func revertedInn(t *testing.T, edits ...string) workspace {
	t.Helper()
	w := newInn(t)
	w.commit()
	w.release(append(edits, "// more", clientMethod("Claim"))...)
	w.git("revert", "--no-commit", "HEAD")
	w.commit()
	return w
}

func TestRevertedEntriesKeepTheirMeanings(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	feature := func(name, typ string) []string {
		field := name + " " + typ
		return []string{
			"; Rare", "; Rare; " + name, "tip int32", "tip int32, " + field, "Coins int32", "Coins int32; " + field,
			"` }", "`; " + field + " `live:\"all\"` }", "Giver int", "Giver int; Extra " + typ, "Gold int64", "Gold int64; Extra " + typ,
			`"account"`, `"account", orm.Version(2), orm.Upgrade(1, nil)`,
		}
	}
	w := revertedInn(t, feature("Founder", "int32")...)
	w.edit(innFile, append(feature("Banned", "string"), "// more", clientMethod("Destroy"))...)
	err := w.refused("value 2 would mean Banned, but meant Founder", "./inn")
	for _, want := range []string{"Pay (number 1), parameter 2", "struct Gift: field number 2", "view 1: field number 2", "member Event.Extra", "account: version 2 would", "field Account.Extra"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	w.override(err)
	w.wantNumber("inn", "Destroy", 6)
	w.commit()
	w.mustGen("-check", "./inn")
}

func TestAfterARevert(t *testing.T) {
	long(t)
	t.Parallel()
	base := revertedInn(t, "; Rare", "; Rare; Founder")
	for name, test := range map[string]func(w workspace){
		"the warning's command restores the file": func(w workspace) {
			_, command, _ := strings.Cut(w.mustGen("-check", "./inn"), "\tgit ")
			w.git(shellWords(command)...)
			w.override(w.refused("guest.Claim was removed", "./inn"))
			w.mustGen("-check", "./inn")
		},
		"the feature returns": func(w workspace) {
			w.release("// more", clientMethod("Destroy"), "; Rare", "; Rare; _; Banned")
			w.release("// more", clientMethod("Claim"), "; _", "; Founder")
			w.wantNumber("inn", "Claim", 5)
			w.edit(innFile, "Founder", "Pioneer")
			w.mustGen("-renamed", "Rarity.Founder", "./inn")
		},
		"an older branch is squashed": func(w workspace) {
			w.git("switch", "-c", "feature", "HEAD~2")
			w.release("; Rare", "; Rare; Banned")
			w.git("switch", "main")
			w.git("merge", "--squash", "feature")
			w.commit()
			w.override(w.refused("meant Founder", "-check", "./inn"))
			w.commit()
			w.mustGen("-check", "./inn")
		},
		"a branch of an earlier generator is merged": func(w workspace) {
			w.git("switch", "-c", "feature", "HEAD~2")
			w.release("// more", clientMethod("Destroy"))
			w.replace(innLock, "  \"historyChecked\": true,\n", "")
			w.git("commit", "-a", "--amend", "--no-edit")
			w.git("switch", "main")
			w.git("merge", "--no-edit", "feature")
			_ = w.refused("-renumber guest.Destroy", "-check", "./inn")
		},
		"a branch with a renamed kind is merged": func(w workspace) {
			w.git("switch", "-c", "feature", "HEAD~2")
			w.edit(innFile, "type Guest", "//troupe:kind visitor\ntype Guest", "// more", clientMethod("Destroy"))
			w.mustGen("-accept", "./inn")
			w.commit()
			w.git("merge", "--no-edit", "main")
			_ = w.refused("-renumber visitor.Destroy", "-check", "./inn")
		},
		"many commits follow": func(w workspace) {
			for range 210 {
				w.write(innLock, w.read(innLock)+"\n")
				w.git("commit", "-am", "change")
			}
			w.release("// more", clientMethod("Destroy"))
			w.wantNumber("inn", "Destroy", 6)
		},
		"an older branch is merged": func(w workspace) {
			w.git("switch", "-c", "feature", "HEAD~2")
			w.release("// more", clientMethod("Destroy"))
			w.wantNumber("inn", "Destroy", 5)
			w.git("merge", "--no-edit", "main")
			_ = w.refused("-renumber guest.Destroy", "-check", "./inn")
			w.mustGen("-renumber", "guest.Destroy", "./inn")
			w.wantNumber("inn", "Destroy", 6)
			w.mustGen("-check", "./inn")
		},
		"the package and the kind are renamed": func(w workspace) {
			w.git("mv", "inn", "hotel")
			w.commit()
			w.edit("hotel/inn.go", "type Guest", "//troupe:kind visitor\ntype Guest")
			w.mustGen("-accept", "./hotel")
			w.commit()
			w.edit("hotel/inn.go", "// more", clientMethod("Destroy"))
			w.mustGen("./hotel")
			w.wantNumber("hotel", "Destroy", 6)
		},
		"an older branch is rebased": func(w workspace) {
			w.git("switch", "-c", "feature", "HEAD~2")
			w.release("// more", clientMethod("Destroy"))
			w.git("rebase", "--committer-date-is-author-date", "main")
			_ = w.refused("-renumber guest.Destroy", "-check", "./inn")
		},
		"an earlier generator has reused the number": func(w workspace) {
			w.rename(".git", ".hidden")
			w.edit(innFile, "// more", clientMethod("Destroy"), "; Rare", "; Rare; Banned")
			w.mustGen("./inn")
			w.rename(".hidden", ".git")
			w.commit()
			w.git("commit", "--amend", "--no-edit", "--date=2020-01-01T00:00:00Z")
			w.override(errors.New(w.mustGen("-check", "./inn")))
			w.wantNumber("inn", "Destroy", 5)
			if out := w.mustGen("-check", "./inn"); out != "" {
				w.Errorf("got %q, want no warning", out)
			}
		},
		"the module moves to a folder": func(w workspace) {
			server := workspace{w.T, filepath.Join(w.dir, "my server")}
			check(w, os.Mkdir(server.dir, 0o755))
			w.git("mv", "inn", "go.mod", "go.work", "my server")
			server.edit(innFile, "; Rare", "; Rare; Banned")
			_ = server.refused("meant Founder", "./inn")
			w.commit()
			_ = server.refused("meant Founder", "./inn")
			if runtime.GOOS != "windows" { // where links need a privilege
				linked := workspace{w.T, filepath.Join(w.TempDir(), "link")}
				check(w, os.Symlink(server.dir, linked.dir))
				_ = linked.refused("meant Founder", "./inn")
			}
		},
		"a shallow clone": func(w workspace) {
			w.git("fetch", "--depth=1")
			w.edit(innFile, "// more", clientMethod("Destroy"))
			_, command, _ := strings.Cut(w.mustGen("./inn"), "\tgit ")
			w.git(shellWords(command)...)
			w.override(w.refused("meant Claim", "./inn"))
			w.mustGen("-check", "./inn")
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := workspace{t, t.TempDir()}
			w.git("clone", base.dir, ".")
			test(w)
		})
	}
}

func TestMovedActor(t *testing.T) {
	testlevel.Long(t, "a large matrix")
	t.Parallel()
	const other = "package inn\nimport \"github.com/troupe-go/troupe\"\ntype Cook struct{ troupe.Actor }"
	for name, leave := range map[string]func(w workspace){
		"no actor remains": func(w workspace) { w.write(innFile, "package inn") },
		"another actor remains": func(w workspace) {
			w.write(innFile, other)
			_ = w.refused("generate that package first", "./inn")
		},
		"only the lock file remains": func(w workspace) {
			check(w, os.Remove(filepath.Join(w.dir, innFile)))
			check(w, os.Remove(filepath.Join(w.dir, "inn/inn_troupe.go")))
		},
		"only git has the lock file": func(w workspace) {
			w.commit()
			w.git("rm", "-r", "inn")
		},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "no actor remains" {
				long(t)
			}
			w := newInn(t)
			source := strings.Replace(w.read(innFile), "package inn", "package guest", 1)
			leave(w)
			w.write("guest/guest.go", source)
			w.edit("guest/guest.go", "; Rare", "; Fine; Rare", "Gold", "Silver", "Price int32", "Price string", "Giver", "Sender", "First", "Second", "Mood int32", "Mood string")
			err := w.refused("Rare changed", "./...")
			for _, want := range []string{"was=Gold", "was=First", "field Price", "Giver is missing", "field Mood"} {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want %q", err, want)
				}
			}
			w.write("guest/guest.go", source)
			w.mustGen("./guest")
			w.wantNumber("guest", "Sleep", 4)
			w.mustGen("-check", "./...")
			if remains := lock.Exists(filepath.Join(w.dir, "inn")); remains != (name == "another actor remains") {
				t.Errorf("the old lock file remains: %v", remains)
			}
		})
	}
}

func TestRenamedPackage(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.rename("inn", "hotel")
	w.rename("hotel/inn.go", "hotel/rules.go") // the go command takes the package's name from the first file
	w.edit("hotel/rules.go", "package inn", "package hotel")
	w.write("hotel/doc.go", "package inn")
	_ = w.refused("has package hotel, but", "./...")
	check(t, os.Remove(filepath.Join(w.dir, "hotel/doc.go")))
	w.write("hotel/my_troupe.go", "package hotel\nconst Mine = 1")
	w.write("main.go", "package main\nimport \"example.com/game/hotel\"\nfunc main() { _ = hotel.Mine }")
	w.mustGen("./...")
	w.wantNumber("hotel", "Sleep", 4)
	w.goVet("./...") // only inn_troupe.go is gone
}

func TestActorOfADeletedFolderIsRenamed(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.commit()
	w.write("hotel/inn.go", strings.ReplaceAll(w.read(innFile), "Guest", "Visitor"))
	w.git("rm", "-r", "inn")
	w.override(w.refused(`"visitor" keeps its method numbers`, "./..."))
	w.wantNumber("hotel", "Sleep", 4)
}

func TestRefusalNamesTheDeletedPackage(t *testing.T) {
	long(t)
	t.Parallel()
	const source = `package %s
import ("context"; "github.com/troupe-go/troupe"; "github.com/troupe-go/troupe/orm")
type PlayerData struct{ %s int64 }
type Player struct { troupe.Actor; doc orm.Doc[PlayerData] }
func (p *Player) OnActivate(ctx context.Context) error { return p.doc.Load(ctx, p) }
func (p *Player) Dig(context.Context) error { return nil }
var Kind, Document = troupe.Virtual[Player]("player"), orm.Document[PlayerData]("player")
`
	w := newInn(t)
	w.write("prototype/player.go", fmt.Sprintf(source, "prototype", "Gold"))
	w.mustGen("./prototype")
	w.commit()
	w.git("rm", "-r", "prototype")
	w.write("world/player.go", fmt.Sprintf(source, "world", "Level"))
	const cited = "according to the lock file of package example.com/game/prototype, from which "
	_ = w.refused(cited+"an uncommitted change has deleted", "./world")
	w.commit()
	w.override(w.refused(cited+"commit "+w.read(".git/refs/heads/main")[:7], "./world"))
}

func TestIgnoredConstantFreesItsValue(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.release("; Rare;", "; Rare\nEnd\n")
	w.release("\nEnd", "\nEnd //troupe:ignore")
	w.release("; Rare", "; Rare; Epic")
}

func TestActorIsCopiedAndDeletedLater(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.write("guest/guest.go", w.read(innFile))
	w.mustGen("./guest")
	w.wantNumber("guest", "Sleep", 4)
	w.write(innFile, "package inn")
	w.override(w.refused(`kind "guest" was removed`, "./..."))
	w.goVet("./inn") // the generated file is gone
}

func TestIntendedLossIsNoRevert(t *testing.T) {
	long(t)
	t.Parallel()
	w := newInn(t)
	w.commit()
	for _, edit := range [][]string{{"; Gold int64", "; Silver int64"}, {"; Silver int64", "; Silver int64; Gold string"}} {
		w.edit(innFile, edit...)
		w.override(w.refused("Gold", "./inn"))
		w.git("commit", "-am", "Revert the gold")
		if out := w.mustGen("-check", "./inn"); out != "" {
			t.Errorf("got %q, want no warning", out)
		}
	}
	w.write(innLock, regexp.MustCompile(`(?s)  "historyChecked": true,\n|,\s+"reused": \[.*\]`).ReplaceAllString(w.read(innLock), ""))
	w.git("commit", "-a", "--amend", "-m", "the file of an earlier generator")
	if out := w.mustGen("-check", "./inn"); out != "" {
		t.Errorf("got %q, want no warning", out)
	}
}

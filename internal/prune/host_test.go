package prune_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/prune"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// run runs a script on the lab's machine, with the programs in the project's directory bin.
func (l *lab) run(script sh.Script) string {
	l.Helper()
	cmd := exec.CommandContext(l.Context(), "sh", "-c", string(script))
	cmd.Env = append(os.Environ(), "hrun_state="+l.state, "PATH="+l.project+"/bin:"+os.Getenv("PATH"))
	out, err := cmd.Output()
	l.must(err)
	return string(out)
}

func (l *lab) program(name, body string) {
	l.run("mkdir -p " + sh.Word(l.project+"/bin") + " && cd " + sh.Word(l.project+"/bin") +
		" && printf '#!/bin/sh\\n%s\\n' " + sh.Word(body) + " >" + sh.Word(name) + " && chmod +x " + sh.Word(name))
}

func (l *lab) site() prune.Site {
	l.Helper()
	record, err := hostrecord.Parse(l.run(hostrecord.Read))
	l.must(err)
	return prune.Site{Record: record, Name: "a", Aliases: []string{"a"}}
}

// find returns the leftovers of a run that describes nothing.
func (l *lab) find(book *prune.Book) string {
	l.Helper()
	book.Close()
	found, err := book.Find(l.site(), func(scripts ...sh.Script) (outputs []string, _ error) {
		for _, s := range scripts {
			outputs = append(outputs, l.run(s))
		}
		return outputs, nil
	})
	l.must(err)
	var all []string
	for _, one := range found {
		all = append(all, one.Kind+" "+one.Name+": "+one.Kept)
	}
	return strings.Join(all, "; ")
}

func TestOtherThingsAreOnlyNamed(t *testing.T) {
	l := newLab(t)
	l.program("systemctl", `[ "$4" = app ]`)
	book := prune.NewBook()
	d := book.Of("shop", "a")
	for _, r := range []effect.Resource{
		{Kind: effect.Unit, Name: "app.service"}, {Kind: effect.Unit, Name: "stopped"},
		{Kind: effect.User, Name: "root"}, {Kind: effect.User, Name: "no-such-user"}, {Kind: effect.Package, Name: "no-such-package"},
	} {
		d.Manage("a", r, prune.Maker{}, true)
	}
	d.Manage("a", effect.Resource{Kind: effect.Group, Name: "root"}, prune.Maker{}, false)
	book.Close()
	l.run(book.Store(l.site()))

	book = prune.NewBook()
	book.Of("shop", "a")
	const why = ": only files, links and directories are pruned"
	l.expect("found", l.find(book), "unit app"+why+"; user root"+why)
}

func TestRemovalLooksAgain(t *testing.T) {
	for name, c := range map[string]struct {
		change func(l *lab)
		want   string
	}{
		"unchanged":        {func(*lab) {}, "removed"},
		"a package has it": {func(l *lab) { l.program("dpkg-query", "exit 0") }, "kept: a package owns it"},
		"dpkg cannot tell": {func(l *lab) { l.program("dpkg-query", "exit 2") }, "kept: a package owns it"},
		"apk has it":       {func(l *lab) { l.program("apk", "echo it is owned by app") }, "kept: a package owns it"},
		"its directory is a link": {func(l *lab) {
			l.must(os.Rename(l.root+"/d", l.root+"/e"))
			l.must(os.Symlink("e", l.root+"/d"))
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			name := l.root + "/d/line\nbreak"
			l.must(os.Mkdir(l.root+"/d", 0o755))
			l.must(os.Symlink("target\n", name))
			removal := prune.Removal{Path: name, Left: hostrecord.State{Type: hostrecord.Link, UID: os.Getuid(), GID: os.Getgid(), Target: "target\n"}}
			c.change(l)
			change, err := removal.Plan(l.run(removal.Probe()))
			l.must(err)
			l.run(change.Script())
			got := change.Found
			if _, err := os.Lstat(name); err != nil {
				got += "removed"
			}
			l.expect("result", got, c.want)
		})
	}
}

// The keys and the names of claims are stored on hosts. With others, a later release would not know whose
// claims they are. Only the key of the call depends on where the lab is.
func TestStoredClaims(t *testing.T) {
	l := newLab(t)
	l.tasks(admins + `[bob]}}`)
	l.apply()
	var got string
	for name, text := range l.site().Record.Claims {
		got += name + "\n" + strings.TrimSpace(strings.ReplaceAll(text, l.root, "")) + "\n"
	}
	got = regexp.MustCompile(`( 1,\w+,)\w+`).ReplaceAllString(got, "${1}CALL")
	want, err := os.ReadFile(filepath.Join("testdata", "claims-1.txt"))
	l.must(err)
	l.expect("claims", got, string(want))
}

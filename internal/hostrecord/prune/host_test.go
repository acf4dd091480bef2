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
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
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
	found, err := book.Find(l.site(), prune.Selection{}, func(scripts ...sh.Script) (outputs []string, _ error) {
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
	return strings.ReplaceAll(strings.Join(all, "; "), l.root+"/", "")
}

func TestOtherThingsAreOnlyNamed(t *testing.T) {
	l := newLab(t)
	l.program("systemctl", `[ "$4" = app ]`)
	l.write(l.root+"/.ssh/authorized_keys", "ssh-ed25519 AAAA\n")
	l.program("id", `case $1$3 in -Gnbob) echo bob admins ;; *no-such-user) exit 1 ;; *) echo "$3" ;; esac`)
	l.program("getent", `[ "$3" = bob ] && echo bob:x:5:5::`+l.root+`:`)
	l.program("cat", `printf '# app\n%%admins ALL=(ALL) ALL\n'`)
	book := prune.NewBook(gitrepo.Checkout{})
	d := book.Of("shop", "", "a")
	for _, r := range []effect.Resource{
		{Kind: effect.Unit, Name: "app.service"}, {Kind: effect.Unit, Name: "stopped"},
		{Kind: effect.User, Name: "app"}, {Kind: effect.User, Name: "no-such-user"}, {Kind: effect.Package, Name: "no-such-package"},
	} {
		d.Manage("a", r, prune.Maker{}, true)
	}
	d.Manage("a", effect.Resource{Kind: effect.Group, Name: "root"}, prune.Maker{}, false)
	d.Manage("a", effect.Resource{Kind: effect.User, Name: "bob"}, prune.Maker{}, false)
	d.Manage("a", effect.Resource{Kind: effect.User, Name: "harmless"}, prune.Maker{}, false)
	book.Close()
	l.run(book.Store(l.site(), hostrecord.Run{}, strings.Clone))

	book = prune.NewBook(gitrepo.Checkout{})
	book.Of("shop", "", "a")
	const why = ": only files, links and directories are pruned"
	l.expect("found", l.find(book), "unit app"+why+"; user app"+why+"; user bob"+why+"; the account still has an SSH key and a sudo rule")
}

// abandon has hrun create some files, and returns a book that no longer describes them or the units.
func (l *lab) abandon(files []string, units ...string) *prune.Book {
	book := prune.NewBook(gitrepo.Checkout{})
	d := book.Of("shop", "", "a")
	for _, name := range files {
		l.must(os.MkdirAll(filepath.Dir(l.root+"/"+name), 0o755))
		d.Manage("a", effect.Resource{Kind: effect.Path, Name: l.root + "/" + name}, prune.Maker{}, true)
	}
	for _, name := range units {
		d.Manage("a", effect.Resource{Kind: effect.Unit, Name: name}, prune.Maker{}, false)
	}
	l.tasks(`{FILE({{ item }}), loop: [` + strings.Join(files, ", ") + `]}`)
	l.apply()
	l.must(os.RemoveAll(l.state + "/record-1/claims"))
	book.Close()
	l.run(book.Store(l.site(), hostrecord.Run{}, strings.Clone))
	book = prune.NewBook(gitrepo.Checkout{})
	book.Of("shop", "", "a")
	return book
}

func TestUnitKeepsItsFiles(t *testing.T) {
	l := newLab(t)
	book := l.abandon([]string{"conf", "systemd/system/job.service"}, "app")
	const unitFile = "; file systemd/system/job.service: "
	const withApp = "the unit app of the same recipe stays"
	for systemctl, want := range map[string]string{
		`[ "$2" = is-enabled ] && echo static`: "file conf: " + unitFile,
		`[ "$2 $4" = "is-active app" ]`:        "file conf: " + withApp + unitFile + withApp + "; unit app: only files, links and directories are pruned",
		`[ "$2 $4" = "is-enabled job.timer" ]`: "file conf: systemd/system/job.service of the same recipe stays" +
			unitFile + "the unit job.timer is enabled or running",
	} {
		l.program("systemctl", systemctl)
		l.expect(systemctl, l.find(book), want)
	}
}

func TestPackageManagerIsAskedOnce(t *testing.T) {
	l := newLab(t)
	book := l.abandon([]string{"a", "b"})
	const owned = "file a: ; file b: a package owns it"
	const unknown = "dpkg cannot tell whether a package owns it"
	for _, c := range []struct{ program, body, want string }{
		{"dpkg-query", `echo "app, lib:amd64: $3"; exit 1`, owned},
		{"dpkg-query", "exit 2", "file a: " + unknown + "; file b: " + unknown},
		{"apk", `echo "ERROR: $3: Could not find owner package"; echo "$4 is owned by app-1"`, owned},
		{"pacman", `echo "$3 is owned by app 1"; exit 1`, owned},
	} {
		l.must(os.RemoveAll(l.project + "/bin"))
		l.program(c.program, `echo asked >>"$0.log"; `+c.body)
		l.expect(c.program, l.find(book), c.want)
		l.expect("queries", l.run(sh.Cmd("cat", l.project+"/bin/"+c.program+".log")), "asked\n")
	}
}

func TestRemovalLooksAgain(t *testing.T) {
	for name, c := range map[string]struct {
		change func(l *lab)
		want   string
	}{
		"unchanged":          {func(*lab) {}, "removed"},
		"it leads elsewhere": {func(l *lab) { l.run(sh.Cmd("ln", "-sfn", "other", l.root+"/d/line\nbreak")) }, "kept: it was edited on the host"},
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
	want, err := os.ReadFile(filepath.Join("testdata", "claims-1-places.txt"))
	l.must(err)
	l.expect("claims", got, string(want))
}

func TestClaimsWithoutPlaces(t *testing.T) {
	l := newLab(t)
	l.tasks(admins + `[bob]}}`)
	l.apply()
	sample, err := os.ReadFile(filepath.Join("testdata", "claims-1.txt"))
	l.must(err)
	name, text, _ := strings.Cut(string(sample), "\n")
	l.write(filepath.Join(l.state, "record-1/claims", name), strings.NewReplacer("CALL", "ca11", `"/`, `"`+l.root+"/").Replace(text))
	l.tasks(admins + `[alice]}}`)
	l.apply()
	l.expect("pruned", l.pruned(), "sudoers-bob")
}

package recordscript_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// These tests show that the record has what an undo needs. Package restore tests the decision itself.

type recipeFunc func(*recipes.Play) error

func (f recipeFunc) Build(p *recipes.Play) error { return f(p) }

// undo undoes the last run, and returns the warnings.
func (l *lab) undo(r undo.Recipe) (string, error) {
	r.Run = l.lastLog().ID
	l.options.Run.Undoes = r.Run
	result, err := l.run(false, recipeFunc(func(p *recipes.Play) error {
		r.Hosts = p.Inventory.Hosts()
		return r.Build(p)
	}))
	l.options.Run.Undoes = ""
	return strings.Join(result.Warnings, "\n"), err
}

func (l *lab) mustUndo(r undo.Recipe) (warnings string) {
	l.t.Helper()
	warnings, err := l.undo(r)
	must(l.t, err)
	return warnings
}

func (l *lab) mustRefuse(r undo.Recipe, reason string) {
	l.t.Helper()
	before := l.snapshot()
	_, err := l.undo(r)
	if err == nil || !strings.Contains(err.Error(), reason) || !maps.Equal(before, l.snapshot()) {
		l.t.Fatalf("error %v, want %q and no change", err, reason)
	}
}

// writeDuring has the host add a row to some files whenever it starts a program.
func (l *lab) writeDuring(program, files string) {
	l.sh(fmt.Sprintf(`mkdir ../state.tools && cd ../state.tools && cat >%[1]s <<END
#!/bin/sh
[ ! -d "$record"/000002* ] || (cd %[2]s && echo row | tee -a ../rows %[3]s >/dev/null)
exec $(command -v %[1]s) "\$@"
END
printf '#!/bin/sh\necho $PPID boot\n' >hrun-self && chmod +x *`, program, l.dir, files))
	l.prelude = "hrun_tools=" + l.state + ".tools: PATH=" + l.state + ".tools:$PATH"
}

func TestUndoLeavesWhatAProgramWritesDuringATask(t *testing.T) {
	t.Parallel()
	const commit = "git -C ../app -c user.name=a -c user.email=a@example.com commit -q"
	for name, c := range map[string]struct{ program, task string }{
		"mode":        {"chmod", `file: {path: "{{ dir }}/app/db", mode: "0600"}`},
		"touch":       {"touch", `file: {path: "{{ dir }}/app/db", state: touch, mode: "0600"}`},
		"recursive":   {"chmod", `file: {path: "{{ dir }}/app", mode: o-rx, recurse: true}`},
		"archive":     {"tar", `unarchive: {src: "{{ dir }}/../app.tar", dest: "{{ dir }}", remote_src: true}`},
		"download":    {"tar", `unarchive: {src: "file://{{ dir | dirname }}/app.tar", dest: "{{ dir }}", remote_src: true}`},
		"new target":  {"ln", `file: {src: app/code, dest: "{{ dir }}/current", state: link}`},
		"link":        {"ln", `file: {src: "{{ dir }}/app/db", dest: "{{ dir }}/soft", state: link, mode: "0600"}`},
		"over a link": {"mv", `copy: {content: new, dest: "{{ dir }}/current"}`},
		"checkout":    {"git", `git: {repo: "{{ dir }}/../app", dest: "{{ dir }}/app"}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.NeedPrograms(t, "git", "tar")
			l := newLab(t)
			l.sh(`git init -q --template= ../app; mkdir ../app/test; echo 1 | tee ../app/code ../app/test/db; git -C ../app add .; ` + commit + ` -m 1
git clone -q --template= --no-local "$PWD/../app"; touch app/db; ln -s app/db current
echo 2 >../app/code; mkdir ../app/lib; echo 2 >../app/lib/more; git -C ../app add .; ` + commit + ` -m 2
tar -C .. -cf ../app.tar app/code app/lib/more`)
			l.apply(l.playbook(`  tasks: [{command: "true"}]`))
			l.writeDuring(c.program, "app/db app/journal")
			l.apply(l.playbook("  tasks:\n  - " + c.task))
			l.sh(`[ -s ../rows ]`)
			if strings.HasPrefix(c.task, "file:") {
				l.sh(`[ -z "$(find "$record" -path '*/kept/*')" ]`)
			}
			l.mustUndo(undo.Recipe{})
			l.sh(`set -x; cmp ../rows app/db; cmp ../rows app/journal; grep 1 app/code; [ ! -e app/lib ]; [ $(stat -c %a app/db) = 644 ]`)
		})
	}
}

func TestCheckoutStaysIfItsIndexTellsNothing(t *testing.T) {
	t.Parallel()
	const commit = "git -C ../app -c user.name=a -c user.email=a@example.com commit -qam change"
	for name, prepare := range map[string]string{
		"embedded submodule": "echo path = lib >app/.gitmodules; git init -q --template= app/lib",
		"separate":           `git -C app init -q --template= --separate-git-dir "$PWD/../separate"`,
		"version 4":          "git -C app update-index --index-version 4",
		"split index":        "git -C app update-index --split-index",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.NeedPrograms(t, "git")
			l := newLab(t)
			l.sh(`git init -q --template= ../app; echo 1 >../app/code; git -C ../app add .; ` + commit + `
git clone -q --template= --no-local "$PWD/../app"; touch app/db; echo 2 >../app/code; ` + commit + "; " + prepare)
			l.apply(l.playbook(`  tasks: [{command: "true"}]`))
			l.writeDuring("git", "app/db app/journal")
			l.apply(l.playbook(`  tasks: [{git: {repo: "{{ dir }}/../app", dest: "{{ dir }}/app"}}]`))
			before := l.snapshot()
			warnings := l.mustUndo(undo.Recipe{Force: true})
			if !strings.Contains(warnings, "cannot tell what git has written") || !maps.Equal(before, l.snapshot()) {
				t.Errorf("the checkout has changed, or is not named: %s", warnings)
			}
		})
	}
}

func TestUndoOfACheckoutWithASubmodule(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "git")
	l := newLab(t)
	l.sh(`git() { command git -c user.name=a -c user.email=a@example.com -c protocol.file.allow=always "$@"; }
commit() { git -C $1 add .; git -C $1 commit -qm change; }
cd ..; git init -q --template= lib; git init -q --template= app; echo 1 | tee lib/code lib/tenletters app/code; commit lib
git -C app submodule -q add "$PWD/lib"; commit app; git clone -q --template= --no-local --recursive "$PWD/app" work/app
echo 2 | tee lib/code lib/tenletters lib/more app/code; commit lib; git -C app/lib pull -q; commit app; touch work/app/lib/db`)
	l.apply(l.playbook(`  tasks: [{command: "true"}]`))
	l.writeDuring("git", "app/lib/db app/lib/journal")
	l.apply(l.playbook(`  tasks: [{git: {repo: "{{ dir | dirname }}/app", dest: "{{ dir }}/app"}, environment: {GIT_ALLOW_PROTOCOL: file}}]`))
	l.sh(`grep 2 app/lib/code`)
	l.mustUndo(undo.Recipe{})
	l.sh(`set -x; cmp ../rows app/lib/db; cmp ../rows app/lib/journal; cd app; rm lib/db lib/journal
grep 1 code; grep 1 lib/tenletters; [ -z "$(git status --porcelain 2>&1)" ]`)
}

func TestUndoTakesNoContentOfACommandForTheRuns(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.apply(l.playbook(`  tasks:
  - {copy: {dest: "{{ dir }}/{{ item }}", content: new}, loop: [db, tool]}
  - {shell: "echo row >>{{ dir }}/db; chmod +x {{ dir }}/tool", changed_when: false}
`))
	l.mustRefuse(undo.Recipe{}, "db has changed since")
	l.mustUndo(undo.Recipe{Partial: true})
	l.sh(`grep row db; [ ! -e tool ]`)
}

func TestRecordKeepsOnlyContentFromBeforeTheRun(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`echo old >conf`)
	before := l.snapshot()
	l.apply(l.playbook(`  tasks:
  - file: {path: "{{ dir }}/conf", mode: "0600"}
  - {copy: {dest: "{{ dir }}/{{ item }}", content: sesame}, loop: [conf, pass]}
  - copy: {src: "{{ dir }}/pass", dest: "{{ dir }}/tree/", remote_src: true}
  - meta: reset_connection
  - shell: cat {{ dir }}/pass | tee {{ dir }}/derived >{{ dir }}/tree/key
  - copy: {dest: "{{ dir }}/conf", content: new}
  - {file: {path: "{{ dir }}/{{ item }}", state: absent}, loop: [pass, tree, derived]}
`))
	l.sh(`! grep -r sesame "$record"`)
	l.mustUndo(undo.Recipe{})
	if after := l.snapshot(); !maps.Equal(before, after) {
		t.Errorf("got %v, want %v", after, before)
	}
}

func TestUndoLeavesTheLastCopy(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir old; truncate -s 65M old/db; echo 1 >old/small`)
	l.apply(l.playbook(`  tasks:
  - {file: {src: "{{ dir }}/old/{{ item }}", dest: "{{ dir }}/{{ item }}", state: hard}, loop: [db, small]}
  - file: {path: "{{ dir }}/old", state: absent}
`))
	l.mustRefuse(undo.Recipe{Force: true}, "no copy was kept")
	l.mustUndo(undo.Recipe{Force: true, Partial: true})
	l.sh(`[ -s db ] && [ -s small ]`)
}

func TestUndoReplacesOnlyWhatItHasKept(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.apply(l.playbook(`  tasks: [{copy: {dest: "{{ dir }}/db", content: new}}]`))
	l.sh(`truncate -s 65M db`)
	l.prelude = `stat() { if [ "$1" = -f ]; then echo 70000 1024 0 0; else command stat "$@"; fi; }`
	l.mustRefuse(undo.Recipe{Force: true}, "no room")
	l.prelude = `cp() { false; }`
	l.mustRefuse(undo.Recipe{Force: true}, "a file cannot be copied")
	l.prelude = ""
	l.sh(`rm -r "$record"/000002-*`)
	l.mustUndo(undo.Recipe{Force: true})
	l.sh(`[ ! -e db ] && find "$record" -size +64M | grep .`)
}

func TestRestoredDirectoryHasItsTime(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir -p release/empty; echo 1 >release/code; touch -d @1000 release release/empty`)
	l.apply(l.playbook(`  tasks: [{file: {path: "{{ dir }}/release", state: absent}}]`))
	l.mustUndo(undo.Recipe{})
	l.sh(`[ "$(stat -c %Y release release/empty | uniq)" = 1000 ]`)
}

type script sh.Script

func (s script) Do() sh.Script { return sh.Script(s) }
func (script) Paid() sh.Script { return "" }

func TestNextRunDoesWhatAnUndoHasNotRepeated(t *testing.T) {
	t.Parallel()
	for name, version := range map[string]func(l *lab, v string) recipes.Recipe{
		"recipe": func(l *lab, v string) recipes.Recipe {
			return work(func(h *recipes.Host) {
				h.DoThen(file.Content{Path: l.path("conf"), Body: v, Mode: 0o644}, h.Handler("load", script(sh.Cmd("cp", l.path("conf"), l.path("loaded")))))
			})
		},
		"IfChanged": func(l *lab, v string) recipes.Recipe {
			return work(func(h *recipes.Host) {
				conf := h.Task(file.Content{Path: l.path("conf"), Body: v, Mode: 0o644})
				load := sh.Cmd("cp", l.path("conf"), l.path("loaded"))
				isLoaded := sh.Cmd("grep", "-qs", v, l.path("loaded")) + " || exit 1"
				h.Task(command.Command{Name: "load", Script: load, Unless: isLoaded}).IfChanged(conf)
			})
		},
		"playbook": func(l *lab, v string) recipes.Recipe {
			return l.playbook(`  tasks: [{copy: {dest: "{{ dir }}/conf", content: ` + v + `}, notify: topic, register: conf}]
  handlers:
  - {name: test, listen: topic, command: "true", when: conf is changed, notify: load}
  - {name: load, command: "cp {{ dir }}/conf {{ dir }}/loaded", changed_when: false}
`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			a, b := version(l, "A"), version(l, "B")
			l.apply(a)
			l.apply(b)
			l.mustUndo(undo.Recipe{})
			l.sh(`grep A conf; grep B loaded`)
			l.apply(a)
			l.sh(`grep A loaded; [ -z "$(find ../state/owed -name 'to-*')" ]`)
		})
	}
}

func TestRecipeRefusesAnUndo(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(oldFiles)
	l.apply(recipeFunc(func(p *recipes.Play) error {
		p.RefuseUndo()
		return l.recipe().Build(p)
	}))
	l.mustRefuse(undo.Recipe{Force: true, Partial: true}, "is not to be undone")
}

func TestUndoOfATreeWhoseResultIsNotRecorded(t *testing.T) {
	t.Parallel()
	for _, purge := range []bool{false, true} {
		l := newLab(t)
		l.sh(`mkdir etc; echo old >etc/one`)
		before := l.snapshot()
		l.apply(work(func(h *recipes.Host) {
			h.Do(file.Tree{Path: l.path("etc"), Purge: purge, Entries: []file.Entry{{Name: "one", Body: "1"}, {Name: "lib/two", Body: "2"}}})
		}))
		l.sh(`sed -i '/^done/,$d' "$record"/0*/log; rm "$record"/0*/ends; echo theirs >etc/lib/two`)
		l.mustRefuse(undo.Recipe{}, "interrupted before it could record")
		l.sh(`printf 2 >etc/lib/two`)
		l.mustUndo(undo.Recipe{})
		if after := l.snapshot(); !maps.Equal(before, after) {
			t.Errorf("purge %t: got %v, want %v", purge, after, before)
		}
	}
}

func TestUndoOfACutLogNeedsPartial(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.apply(l.playbook(`  tasks:
  - copy: {dest: "{{ dir }}/first", content: new}
  - meta: reset_connection
  - copy: {dest: "{{ dir }}/second", content: new}
`))
	l.sh(`sed -i '/^end/q' "$record"/0*/log`)
	l.mustRefuse(undo.Recipe{Force: true}, "is cut short")
	l.mustUndo(undo.Recipe{Partial: true})
	l.sh(`[ "$(ls)" = second ]`)
}

func TestCopiesExpireOnceTheRecordIsOff(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh("echo old >f")
	var last work
	for _, age := range []time.Duration{hostrecord.MaxAge + time.Hour, hostrecord.MaxAge - time.Hour} {
		last = func(h *recipes.Host) { h.Do(file.Content{Path: l.path("f"), Body: age.String(), Mode: 0o644}) }
		l.options.Run.Time = time.Now().Add(-age)
		l.apply(last)
	}
	l.variables = "hrun_record=false"
	for _, check := range []bool{true, false} {
		result, err := l.run(check, last)
		must(t, err)
		logs := l.record().Logs
		if trips := result.Hosts["a"].Trips; logs[0].Dropped == check || logs[1].Dropped || trips != 1 {
			t.Errorf("check %t: %d round trips, and %+v", check, trips, logs)
		}
	}
}

// The sample is what build 02efbcd0 has left on a host, and must not change.
func TestUndoFromTheRecordOfAnEarlierBuild(t *testing.T) {
	t.Parallel()
	sample := func(edit string) *lab {
		l := newLab(t)
		must(t, os.CopyFS(l.dir, os.DirFS("testdata/02efbcd0/work")))
		must(t, os.CopyFS(l.state+"/record-1", os.DirFS("testdata/02efbcd0/record-1")))
		l.sh(`chmod 700 "$record"; chmod 600 db
sed -i "s|/srv/site|$PWD|; s/	web	/	a	/; s/	0	0	/	$(id -u)	$(id -g)	/" "$record"/0*/log; sed -i '` + edit + `' "$record"/0*/log`)
		return l
	}
	l := sample("")
	warnings := strings.Split(l.mustUndo(undo.Recipe{}), "\n")
	isAdmission := func(w string) bool { return strings.Contains(w, "does not say which handlers and commands") }
	isDoubt := func(w string) bool { return strings.Contains(w, "live/code stays: its record") }
	if len(warnings) != 4 || !slices.ContainsFunc(warnings, isAdmission) || !slices.ContainsFunc(warnings, isDoubt) {
		t.Errorf("warnings: %q", warnings)
	}
	l.sh(`set -x; [ "$(echo $(cat conf lines gone/file db live/code))" = 'old old old old row new' ]
[ $(stat -c %a db) = 644 ]; [ ! -e release ]`)

	const write = `{copy: {dest: "{{ dir }}/conf", content: "old\n"}, `
	for edit, lines := range map[string]string{
		"/mcmst58/d":               "  tasks: [" + write + "notify: load}]\n  handlers: [{name: load, changed_when: false, " + loadConf + "}]",
		"s/	h	/	-	/":               "  tasks: [" + write + "register: conf}, {" + loadConf + ", when: conf is changed}]",
		"s/reload app/& (item=1)/": "  tasks: [" + write + "notify: topic}]\n  handlers: [{listen: topic, loop: [1], " + loadConf + "}]",
		"": `  tasks: [{file: {path: "{{ dir }}"}, notify: reload app}]
  handlers: [{name: reload app, fail: {}}]
- hosts: all
  gather_facts: false
  tasks: [` + write + "notify: reload app}]\n  handlers: [{name: reload app, " + loadConf + "}]",
	} {
		l := sample(edit)
		l.mustUndo(undo.Recipe{})
		l.apply(l.playbook(lines))
		l.sh(`grep old loaded`)
		l.mustBeInSync(l.playbook(lines))
	}
	l.apply(work(func(h *recipes.Host) {
		h.DoThen(file.Content{Path: l.path("conf"), Body: "old\n", Mode: 0o644}, h.Handler("load", script(sh.Cmd("cp", l.path("conf"), l.path("loaded")))))
	}))
	l.sh(`grep old loaded`)

	sample("/^run/s/site.yml/hapx/").mustRefuse(undo.Recipe{}, "is not to be undone")
	sample("5q").mustRefuse(undo.Recipe{}, "is cut short")
	if warnings := sample("/^done.mcmst56/q").mustUndo(undo.Recipe{}); !strings.Contains(warnings, "lacks its end") {
		t.Errorf("warnings: %s", warnings)
	}
}

func TestUndoOfAMoveLeavesTheLastCopy(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`echo 1 >edited; echo 2 >moved; echo 3 >plain; echo old >edited.new`)
	l.apply(l.playbook(`  tasks:
  - lineinfile: {path: "{{ dir }}/edited", line: more}
  - shell: echo row >>{{ dir }}/edited
  - copy: {src: "{{ dir }}/edited", dest: "{{ dir }}/edited.new", remote_src: true}
  - file: {path: "{{ dir }}/edited", state: absent}
  - {copy: {src: "{{ dir }}/{{ item }}", dest: "{{ dir }}/{{ item }}.new", remote_src: true}, loop: [moved, plain]}
  - copy: {content: sent, dest: "{{ dir }}/staged"}
  - copy: {src: "{{ dir }}/staged", dest: "{{ dir }}/installed", remote_src: true}
  - command: rm {{ dir }}/moved {{ dir }}/staged
  - file: {path: "{{ dir }}/plain", state: absent}
`))
	warnings := l.mustUndo(undo.Recipe{})
	if !strings.Contains(warnings, "moved.new stays, since it is the last copy") || strings.Contains(warnings, "plain") {
		t.Errorf("warnings: %s", warnings)
	}
	l.sh(`grep row edited.new; [ "$(echo *)" = 'edited edited.new moved.new plain' ]`)
}

func TestTemporaryPathsAreNeitherKeptNorRestored(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`echo old >ansible.12345678`)
	l.apply(l.playbook(`  tasks:
  - {tempfile: {path: "{{ dir }}"}, register: f}
  - {tempfile: {path: "{{ dir }}", state: directory}, register: d}
  - shell: echo sesame | tee {{ f.path }} >{{ d.path }}/key; echo 1 >{{ dir }}/made
  - {lineinfile: {path: "{{ item }}", line: sesame, create: true}, loop: ["{{ dir }}/made", "{{ d.path }}/more"]}
  - {file: {path: "{{ item }}", state: absent}, loop: ["{{ f.path }}", "{{ d.path }}", "{{ dir }}/made", "{{ dir }}/ansible.12345678"]}
`))
	l.sh(`! grep -r sesame "$record"/*/kept`)
	l.mustUndo(undo.Recipe{})
	l.sh(`[ "$(ls)" = ansible.12345678 ]`)
}

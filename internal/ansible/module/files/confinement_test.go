package files

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestPullDoesNotWriteThroughAnEarlierLink(t *testing.T) {
	const directory = `mkdir src/x && echo new >src/x/f`
	for _, c := range []struct {
		then, want sh.Script
		option     string
	}{
		{`echo new >src/x`, `[ ! -L to/x ] && [ -f to/x ]`, ""},
		{directory, `[ ! -L to/x ] && [ -f to/x/f ]`, ""},
		{directory, `[ -L to/x ]`, "--ignore-existing"},
	} {
		h := scratchtest.New(t, "dash", Modules(), nil)
		args := scratchtest.Args{"mode": "pull", "src": h.Root + "/src/", "dest": h.Root + "/to", "rsync_opts": c.option}
		for _, s := range []sh.Script{`mkdir src outside && ln -s ../outside src/x && ln -s sums src/y`, "rm src/x && " + c.then} {
			if err := h.Run(`cd "$ROOT" && ` + s).Err(); err != nil {
				t.Fatal(err)
			}
			h.Expect("synchronize", args, nil)
		}
		if r := h.Run(`cd "$ROOT" && ls -A outside && ` + c.want); r.Err() != nil || r.Stdout != "" {
			t.Errorf("%s %s: wrote %q outside, %v", c.then, c.option, r.Stdout, r.Err())
		}
	}
}

// canned is a host whose probes all print the same. It has no control node to write to.
type canned struct {
	module.Host
	printed string
}

func (c canned) Do(...tasks.Task) (module.Outcome, error) {
	return module.Outcome{After: c.printed}, nil
}

func TestListingsStayInsideTheirTree(t *testing.T) {
	record := func(mode, name string) string { return mode + " 0 0 0 0 0 0 0 0 0 0||||root|root|" + name + recordEnd }
	root := record("41ed", ".")
	for records, valid := range map[string]bool{
		root + record("41ed", "./d") + record("81a4", "./d/f"): true,
		root + record("a1ff", "./d") + record("81a4", "./d/f"): false,
		root + record("41ed", "./d") + record("a1ff", "./d"):   false,
		root + record("81a4", "./d/f"):                         false,
		root + record("81a4", "../f"):                          false,
		root + record("41ed", ".."):                            false,
		record("a1ff", "."):                                    false,
	} {
		src := at("", "/src")
		from := doer(canned{printed: hostfile.Sample(src, 0o40755, "", "") + "\n" + records + "sums" + recordEnd}.Do)
		_, _, pulled := mirror{from: from, top: "."}.source(src)
		if _, copied := from.items(src, false); (pulled == nil) != valid || (copied == nil) != valid {
			t.Errorf("%q: %v, %v", records, pulled, copied)
		}
	}
}

func TestTheHostDoesNotNameAFetchedFile(t *testing.T) {
	args, err := fetchModule().Bind(jinja.DictOf("src", "/log", "dest", t.TempDir()+"/", "flat", true))
	if err != nil {
		t.Fatal(err)
	}
	host := canned{printed: hostfile.Sample(at("", "/site.yml"), 0o100644, "", "")}
	if _, err := runFetch(&module.Call{Host: host, Args: args}); err == nil || !strings.Contains(err.Error(), "site.yml") {
		t.Errorf("got %v", err)
	}
}

func TestNamesCannotAddLinesToAProbe(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			if err := h.Run(`cd "$ROOT" && n=$(printf 'a\ndangling') && mkdir "$n" && ln -s "$n" link && echo x >f && touch "f.1$n@00:00:00~"`).Err(); err != nil {
				t.Fatal(err)
			}
			for _, name := range []string{"/link", "/link/below"} {
				task := removal{Path: at(h.Root, name)}
				if _, answered := h.Answer(task); answered || !strings.Contains(h.Run(task.Probe()).Stderr, "newline") {
					t.Errorf("%s, %s: answered %t, %+v", kind, name, answered, h.Run(task.Probe()))
				}
			}
			task := put{Dest: at(h.Root, "/f"), Body: bodyOf("x\n"), Writer: writer{Backup: true}}
			if answer, ok := h.Answer(task); !ok || answer != h.Probe(task) || strings.Contains(answer, "dangling") {
				t.Errorf("%s: answered %t, %q; the probe prints %q", kind, ok, answer, h.Probe(task))
			}
		})
	}
}

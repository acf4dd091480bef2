package playbook_test

import (
	"encoding/hex"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestGoRoleThatCachesAnUnknownPath(t *testing.T) {
	for _, kind := range []string{"typed", "YAML", "variable", "in one call"} {
		t.Run(kind, func(t *testing.T) {
			l := newLab(t, "a")
			path := l.write("built", "old")
			start := func() { // as a new process would
				cached := sync.OnceValue(func() string { return strings.TrimSpace(string(recipes.Must(os.ReadFile(path)))) })
				l.goRole("roles/app", func(h *recipes.Host, state *appState) error {
					s := shipper{Host: h, dir: l.dir}
					switch kind {
					case "typed":
						h.Do(s.build())
						h.Do(s.ship(cached()))
					case "YAML":
						playbook.Task(h, "shell: echo new >{{ playbook_dir }}/built")
						playbook.Task(h, s.shell("echo "+cached()+" >a/app"))
					case "variable":
						state.Conf = cached()
						playbook.Task(h, "shell: echo NEW | tr A-Z a-z >{{ playbook_dir }}/built", state)
						playbook.Task(h, "shell: echo {{ app_conf }} >{{ dir }}/app", state)
					default:
						h.Do(s.build(), s.ship(cached()))
					}
					return nil
				})
			}
			start()
			l.fails("only once", l.play("\nroles: [app]"))
			l.expect(l.read("a/app"), "")
			start()
			l.ships("\nroles: [app]", "new", true)
		})
	}
}

// encodingRole has its path in a variable of the play, and its step does not show the content.
type encodingRole struct {
	vars.Flat
	Dir, Script string
}

var encodedFiles = map[string]string{}

func (r encodingRole) On(h *recipes.Host) error {
	err := vars.Bind(h, &r)
	if err != nil {
		return err
	}
	s := shipper{Host: h, dir: r.Dir}
	h.Do(s.run(sh.Script(r.Script)))
	if _, ok := encodedFiles[r.Dir]; !ok {
		encodedFiles[r.Dir] = hex.EncodeToString(recipes.Must(os.ReadFile(r.Dir + "/built")))
	}
	h.Do(s.write("app", encodedFiles[r.Dir]))
	return nil
}

func TestGoRoleThatCachesAKnownPath(t *testing.T) {
	for play, fails := range map[string]bool{
		"roles: [{role: app, script: printf new | tee bui*}]": true,
		"roles: [{role: app, script: printf old | tee bui*}]": false,
	} {
		t.Run(play, func(t *testing.T) {
			l := newSerialLab(t, "a") // the cache has no lock
			l.write("a/built", "old")
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error { return encodingRole{}.On(h) })
			if fails {
				l.fails("only once", l.play("\n"+play))
			} else {
				l.ships("\n"+play, "6f6c64", false)
			}
		})
	}
}

func TestGoRoleWhoseCacheIsFilledBeforeAnEarlierTask(t *testing.T) {
	l := newSerialLab(t, "a")
	l.write("a/built", "old")
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error { return encodingRole{}.On(h) })
	l.fails("only once", l.play("\npre_tasks: [shell: 'printf new >{{ dir }}/built']\nroles: [{role: app, script: 'true'}]"))
}

func TestGoRoleThatRightlyKeepsItsCache(t *testing.T) {
	for _, kind := range []string{"count", "count in one call", "script in one call", "sum in one call", "count once", "rescue"} {
		t.Run(kind, func(t *testing.T) {
			l := newLab(t, "a", "b")
			path := l.write("count", "100")
			number := sync.OnceValue(func() int { return recipes.Must(strconv.Atoi(string(recipes.Must(os.ReadFile(path))))) })
			l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
				s := shipper{Host: h, dir: l.dir}
				switch kind {
				case "count":
					h.Do(s.write("count", number()+1))
					h.Do(s.ship(number()))
				case "count in one call":
					h.Do(s.write("count", number()+1), s.ship(number()))
				case "script in one call":
					h.Do(s.run(sh.Script(fmt.Sprintf("echo %d >$$; mv $$ count", number()+1))), s.ship(number()))
				case "sum in one call":
					h.Do(s.run(sh.Script(fmt.Sprintf("expr %d + 1 >$$; mv $$ count", number()))), s.ship(number()))
				case "count once":
					playbook.Task(h, fmt.Sprintf("{shell: expr %d + 1 >%s, run_once: true}", number(), path))
					h.Do(s.ship(number()))
				default:
					build := h.Try(func(h *recipes.Host) error { h.Do(s.run("echo 7 >count; false")); return nil })
					build.Rescue(func(h *recipes.Host) error { h.Do(s.ship(number())); return nil })
				}
				return nil
			})
			l.apply(l.play("\nroles: [app]"))
			l.expect(l.read("a/app")+l.read("b/app"), "100100")
		})
	}
}

func TestGoRoleWhoseScriptCountsWithoutItsCache(t *testing.T) {
	l := newLab(t, "a")
	path := l.write("count", "100")
	cached := sync.OnceValue(func() string { return string(recipes.Must(os.ReadFile(path))) })
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		s := shipper{Host: h, dir: l.dir}
		h.Do(s.run("n=$(cat count); expr $n + 1 >count"), s.ship(cached()))
		return nil
	})
	l.fails("only once", l.play("\nroles: [app]"))
}

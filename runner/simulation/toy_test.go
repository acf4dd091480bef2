package simulation

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// toy is the task of a [node]. It works on real hosts and on a [memory].
type toy struct {
	Dir, Kind    string
	Label        int
	Key, Value   string
	Fails, Wrong bool
}

var errFails = errors.New("it fails")

func (t toy) String() string {
	if t.Kind == "run" {
		return fmt.Sprint("run ", t.Label)
	}
	return t.Kind + " " + t.Key
}

func (t toy) Probe() sh.Script {
	if t.Kind == "run" {
		return ":"
	}
	return "read -r v <" + sh.Word(t.Dir+"/"+t.Key) + `; echo "$v"` + t.exit(t.Kind == "read")
}

func (t toy) exit(applies bool) sh.Script {
	if applies && t.Fails {
		return "; exit 1"
	}
	return ""
}

func (t toy) stores() string {
	if t.Wrong {
		return "wrong"
	}
	return t.Value
}

func (t toy) Plan(got string) (c tasks.Change, err error) {
	store := "echo " + sh.Word(t.stores()) + " >" + sh.Word(t.Dir+"/"+t.Key)
	switch {
	case t.Kind == "read":
		c.Output, c.Tentative = got, "it may change"
	case t.Kind == "run":
		c.Always = true
		c.Differ("run", "due", "done", store+"; "+logs(t.Dir, fmt.Sprint(t.Label))+"; echo "+sh.Word(t.Value)+t.exit(true))
	case t.Fails:
		c.Differ("value", strings.TrimSpace(got), t.Value, "exit 1")
	default:
		c.Differ("value", strings.TrimSpace(got), t.Value, store)
	}
	return c, nil
}

func logs(dir, word string) sh.Script { return "echo " + sh.Word(word) + " >>" + sh.Word(dir+"/log") }

type logAction struct{ Dir string }

func (a logAction) Do() sh.Script { return logs(a.Dir, "handler") }
func (logAction) Paid() sh.Script { return "" }

// memory is one simulated host for toys.
type memory struct {
	files   map[string]string
	log     []string
	pending map[sh.Script]bool // by the marker's probe
}

func (*memory) Exists(string) bool                      { return true }
func (*memory) Query(string, sh.Script) (string, error) { return "", errFails }
func (*memory) Rank(string, sh.Script) string           { return "0" }

func (*memory) Assume(_, _ string, c tasks.Change, err error) (tasks.Change, error) { return c, err }

func (m *memory) Probe(t Task) (string, error) {
	switch toy, ok := t.Task.(toy); {
	case !ok && m.pending[t.Task.Probe()]:
		return program.Pending, nil
	case !ok:
		return program.NotPending, nil
	case toy.Kind == "run":
		return "", nil
	case toy.Kind == "read" && toy.Fails:
		return m.files[toy.Key] + "\n", errFails
	default:
		return m.files[toy.Key] + "\n", nil
	}
}

func (m *memory) Notify(_ string, handlers []*recipes.Handler) {
	for _, hd := range handlers {
		m.pending[program.Marker{Name: hd.Name, Action: hd.Action}.Probe()] = true
	}
}

func (m *memory) Apply(t Task, _ tasks.Change, notify []*recipes.Handler) error {
	toy, ok := t.Task.(toy)
	if !ok {
		delete(m.pending, t.Task.Probe())
		if strings.HasPrefix(t.Name, "handler") {
			m.log = append(m.log, "handler")
		}
		return nil
	}
	if toy.Kind == "run" || !toy.Fails {
		m.Notify(t.Host, notify)
		m.files[toy.Key] = toy.stores()
	}
	if toy.Kind == "run" {
		m.log = append(m.log, fmt.Sprint(toy.Label))
	}
	if toy.Fails {
		return errFails
	}
	return nil
}

func (m *memory) Output(t Task) string {
	if toy, ok := t.Task.(toy); ok && toy.Kind == "run" {
		return toy.Value + "\n"
	}
	return ""
}

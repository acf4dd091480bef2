package definition

import (
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/wait"
)

type thing struct {
	Name   string
	hidden int
	By     map[string][]int
	Self   *thing
	Secret sh.Secret
	Client *client
	Part   part
}

type part struct {
	Old   bool
	Added bool `definition:"-"`
}

// client is shared by tasks.
type client struct {
	sync.Mutex
	calls int
}

func (thing) String() string                    { return "thing" }
func (thing) Probe() sh.Script                  { return "" }
func (thing) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

func TestDefinition(t *testing.T) {
	self := &thing{Name: "x"}
	self.Self = self
	by := map[string][]int{"b": {2, 3}, "a": nil, "c": {4}}
	for want, task := range map[string]tasks.Task{
		`thing {}`:                                  thing{Secret: sh.NewSecret("")},
		`thing {Secret: }`:                          thing{Secret: sh.NewSecret("hunter2")},
		`thing {Name:"a \"b\"" hidden:-1 }`:         thing{Name: `a "b"`, hidden: -1},
		`thing {By:["a":[] "b":[2 3 ] "c":[4 ] ] }`: thing{By: by},
		`thing {Name:"x" Self:{Name:"x" Self: } }`:  *self,
		`thing {Name:"x" }`:                         thing{Name: "x", Part: part{Added: true}},
		`thing {Part:{Old:true } }`:                 thing{Part: part{Old: true, Added: true}},
		`thing {Client: }`:                          thing{Client: &client{calls: 3}},
	} {
		if got := definition(task, false); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

type renewal struct {
	tasks.Task
	Path string
	Now  int `digest:"-"`
}

func TestLastingLeavesOutTheClock(t *testing.T) {
	of := func(r renewal) string { text, _ := Lasting(&program.Step{}, r); return text }
	if first := of(renewal{Path: "a", Now: 1}); first != of(renewal{Path: "a", Now: 2}) || first == of(renewal{Path: "b", Now: 1}) {
		t.Errorf("the text is %s", first)
	}
}

type login struct{ URL, Password, User string }

func (login) String() string                    { return "login" }
func (login) Probe() sh.Script                  { return "" }
func (login) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }
func (l login) Secrets() []sh.Secret            { return []sh.Secret{sh.NewSecret(l.Password)} }

func TestArgumentsCountBesidesSecrets(t *testing.T) {
	of := func(l login) string { return BesidesSecrets(&program.Step{}, l) }
	reviewed := of(login{"//first@db", "first", "app"})
	if of(login{"//second@db", "second", "app"}) != reviewed || of(login{"db", "a", "app"}) != of(login{"db", "b", "app"}) {
		t.Error("the password counts")
	}
	if of(login{"//first@db2", "first", "app"}) == reviewed || of(login{"//first@db", "first", "root"}) == reviewed {
		t.Error("another argument does not count")
	}
}

func TestQuotedPasswordMayRotate(t *testing.T) {
	of := func(password string) string {
		health := condition.HTTP{URL: "http://127.0.0.1/", User: "app", Password: sh.NewSecret(password)}
		return BesidesSecrets(&program.Step{}, wait.For(health, 0))
	}
	for _, password := range []string{"a longer one", `it's`, `a"b\c`, `a'b"c%$`} {
		if got, want := of(password), of("hunter22"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

package held_test

import (
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"weak"

	"github.com/hrun-dev/hrun/internal/program/held"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type client struct {
	mu    *sync.Mutex
	Token sh.Secret
}

type login struct {
	User     string
	Password sh.Secret
}

type role struct {
	login
	Keys   map[string]sh.Secret
	Roles  map[string]recipes.Role
	Data   map[string]any
	Client *client

	key    sh.Secret
	logins []*login
	inner  recipes.Role
	tokens map[string]sh.Secret
	counts *[]int
	state  any
	vars   map[string]any
}

func (*role) On(*recipes.Host) error { return nil }

type locked struct {
	Password sh.Secret
	Status   map[string]sh.Secret
	Data     map[string]any

	mu    sync.Mutex
	token sh.Secret
}

type lockedRole struct {
	locked
	account
}

type account struct{ Key sh.Secret }

func (*lockedRole) On(*recipes.Host) error { return nil }

// copiedRole is passed by value, so its lock can guard only what its fields refer to.
type copiedRole struct {
	Data map[string]any

	mu    *sync.Mutex
	admin login
	auth  any
	last  *login
}

func (copiedRole) On(*recipes.Host) error { return nil }

func TestSearch(t *testing.T) {
	r := &role{
		login:  login{"ann", sh.NewSecret("promoted")},
		Keys:   map[string]sh.Secret{"key": sh.NewSecret("data")},
		key:    sh.NewSecret("unexported"),
		logins: []*login{nil, {"bob", sh.NewSecret("listed")}, {"admin", sh.NewSecret("admin")}, {"eve", sh.NewSecret("exempt")}},
		inner:  &lockedRole{locked{Password: sh.NewSecret("wrapped")}, account{sh.NewSecret("beside")}},
	}
	r.Roles = map[string]recipes.Role{"self": r}
	f := held.Of(t.Context())
	f.Exempt("exempt")
	f.Search(r)
	want := []string{"promoted", "data", "unexported", "listed", "wrapped", "beside"}
	if got := f.Secrets(); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSearchLeavesChangingDataAlone(t *testing.T) {
	locked := &lockedRole{locked: locked{Status: map[string]sh.Secret{}, Data: map[string]any{}}}
	state := &login{}
	r := &role{Client: &client{mu: &sync.Mutex{}}, inner: locked, tokens: map[string]sh.Secret{}, counts: new([]int), state: state, vars: map[string]any{}}
	copied := copiedRole{mu: &sync.Mutex{}, last: &login{}, Data: map[string]any{}, auth: &login{}}
	r.Data = map[string]any{"client": r.Client, "locked": locked, "copied": copied}
	change := func() {
		s := sh.NewSecret("changing")
		r.Client.mu.Lock()
		r.Client.Token = s
		r.Client.mu.Unlock()
		locked.mu.Lock()
		locked.token = s
		locked.Status["a"] = s
		locked.Data["a"] = s
		locked.mu.Unlock()
		copied.mu.Lock()
		copied.last.Password = s
		copied.Data["a"] = s
		copied.auth.(*login).Password = s
		copied.mu.Unlock()
		r.tokens["a"] = s
		r.vars["a"] = s
		r.state = state
		*r.counts = append(*r.counts, 1)
		state.Password = s
	}
	change()
	f := held.Of(t.Context())
	var wg sync.WaitGroup
	wg.Go(change)
	f.Search(r)
	wg.Wait()
	if got := f.Secrets(); len(got) > 0 {
		t.Errorf("got %q", got)
	}
}

func TestSearchFinds(t *testing.T) {
	const text = "Zq8vN3xw-77Lk"
	s := sh.NewSecret(text)
	cyclic := map[string]any{"key": s}
	cyclic["self"] = []any{cyclic, &role{Data: cyclic}}
	for name, unit := range map[string]any{
		"map":              &role{Data: map[string]any{"db": map[string]any{"password": s}}},
		"list":             &struct{ Args []any }{[]any{1, nil, []any{&s}}},
		"interface":        &struct{ Auth fmt.Stringer }{s},
		"struct in a map":  &role{Data: map[string]any{"role": &role{key: s}}},
		"cycle":            &role{Data: cyclic},
		"unexported":       struct{ auth any }{login{Password: s}},
		"beside a lock":    copiedRole{admin: login{Password: s}},
		"boxed, and lock":  copiedRole{auth: s},
		"equal to a plain": login{text, s},
	} {
		f := held.Of(t.Context())
		f.Search(unit)
		if got := f.Secrets(); !slices.Equal(got, []string{text}) {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

// table returns nested maps, none of which is large by itself.
func table(width, depth int) any {
	if depth == 0 {
		return "value"
	}
	m := map[string]any{}
	for i := range width {
		m[strconv.Itoa(i)] = table(width, depth-1)
	}
	return m
}

func TestSharedTableIsSearchedOnce(t *testing.T) {
	r := &role{Data: map[string]any{"table": table(10, 4)}}
	f := held.Of(t.Context())
	f.Search(r)
	if n := testing.AllocsPerRun(1, func() { f.Search(r) }); n > 1000 {
		t.Errorf("another search takes %.0f allocations", n)
	}
	r.Data["password"] = sh.NewSecret("first")
	f.Search(r)
	r.Data["password"] = sh.NewSecret("second")
	f.Search(r)
	if got := f.Secrets(); !slices.Equal(got, []string{"first", "second"}) {
		t.Errorf("beside the table, got %q", got)
	}
}

func TestSearchedTableIsNotKept(t *testing.T) {
	list := make([]any, 1000)
	for i := range list {
		list[i] = i
	}
	first := weak.Make(&list[0])
	f := held.Of(t.Context())
	f.Search(list)
	runtime.GC()
	if first.Value() != nil {
		t.Error("the finder keeps the list")
	}
	runtime.KeepAlive(f)
}

// BenchmarkStages searches a role for each of 10,000 stages, which share a table.
func BenchmarkStages(b *testing.B) {
	for _, c := range []struct{ width, depth int }{{0, 1}, {20, 1}, {250, 1}, {10, 5}, {100000, 1}} {
		r := &role{Data: map[string]any{"table": table(c.width, c.depth)}}
		b.Run(fmt.Sprintf("%d^%d", c.width, c.depth), func(b *testing.B) {
			for b.Loop() {
				f := held.Of(b.Context())
				for range 10000 {
					f.Search(r)
				}
			}
		})
	}
}

package held_test

import (
	"slices"
	"sync"
	"testing"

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
}

func (*role) On(*recipes.Host) error { return nil }

type locked struct {
	Password sh.Secret
	Status   map[string]sh.Secret

	mu    sync.Mutex
	token sh.Secret
}

type lockedRole struct {
	locked
	account
}

type account struct{ Key sh.Secret }

func (*lockedRole) On(*recipes.Host) error { return nil }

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
	locked := &lockedRole{locked: locked{Status: map[string]sh.Secret{}}}
	state := &login{}
	r := &role{Data: map[string]any{}, Client: &client{mu: &sync.Mutex{}}, inner: locked, tokens: map[string]sh.Secret{}, counts: new([]int), state: state}
	change := func() {
		s := sh.NewSecret("changing")
		r.Client.mu.Lock()
		r.Client.Token = s
		r.Client.mu.Unlock()
		locked.mu.Lock()
		locked.token = s
		locked.Status["a"] = s
		locked.mu.Unlock()
		r.tokens["a"] = s
		r.Data["a"] = s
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

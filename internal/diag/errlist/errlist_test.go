package errlist

import (
	"errors"
	"fmt"
	"testing"

	"github.com/hashicorp/go-multierror"

	"github.com/hrun-dev/hrun/internal/secret"
)

func TestTakingApart(t *testing.T) {
	a, b := errors.New("a"), errors.New("b")
	list := multierror.Append(a, b)
	for _, c := range []struct {
		name string
		got  []error
		want string
	}{
		{"joined", Elements(errors.Join(a, b)), "[a b]"},
		{"one joined", Elements(errors.Join(a)), "[a]"},
		{"list", Elements(list), "[a b]"},
		{"two causes", Elements(fmt.Errorf("%w\n%w", a, b)), "[]"},
		{"prefix", Prefixed(fmt.Errorf("x: %w", fmt.Errorf("y: %w", list))), "[x: y: a x: y: b]"},
		{"suffix", Prefixed(fmt.Errorf("%w, twice", list)), "[]"},
		{"masked", Prefixed(secret.Reword(list, secret.Placeholder)), "[]"},
		{"no list", Prefixed(a), "[]"},
	} {
		if got := fmt.Sprint(c.got); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

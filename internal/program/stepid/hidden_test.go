package stepid

import (
	"io"
	"log"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"text/template"
)

type holder struct {
	Text    string
	Parts   []any
	ByName  map[string]*holder
	Make    func()
	Ignored func() `digest:"-"`
}

type accessLogger struct{ Format func() string }

type guarded struct{ mu sync.Mutex }

func TestHidesPart(t *testing.T) {
	circular := &holder{}
	circular.Parts = []any{circular, [1]*holder{circular}}
	circular.ByName = map[string]*holder{"self": circular}
	list := []any{"a", func() {}}
	locked := &guarded{}
	locked.mu.Lock()
	defer locked.mu.Unlock()
	for name, c := range map[string]struct {
		value any
		want  bool
	}{
		"nothing":                            {nil, false},
		"a nil pointer":                      {(*holder)(nil), false},
		"plain data":                         {holder{Text: "a", Parts: []any{1, []byte("b"), nil, make(chan int)}}, false},
		"itself":                             {circular, false},
		"a logger":                           {holder{Parts: []any{slog.New(slog.NewTextHandler(io.Discard, nil))}}, false},
		"an older logger":                    {holder{Parts: []any{log.New(io.Discard, "", 0)}}, false},
		"handles":                            {holder{Parts: []any{t.Context(), &sync.Mutex{}, &atomic.Int64{}}}, false},
		"a skipped package":                  {holder{Parts: []any{strings.NewReplacer()}}, false},
		"a type that is named like a logger": {holder{Parts: []any{accessLogger{func() string { return "" }}}}, true},
		"a template":                         {holder{Parts: []any{template.New("page")}}, true},
		"a field left out":                   {holder{Ignored: func() {}}, false},
		"a function":                         {holder{Make: func() {}}, true},
		"a function in a map":                {&holder{ByName: map[string]*holder{"a": {}, "b": {Make: func() {}}}}, true},
		"an iterator":                        {holder{Parts: []any{slices.Values([]string{"a"})}}, true},
		"a shared map":                       {holder{Parts: []any{&sync.Map{}}}, true},
		"a longer slice":                     {holder{Parts: []any{list[:1], list}}, true},
		"a lock":                             {holder{Parts: []any{locked}}, true},
	} {
		got := HidesPart(c.value, func(pkg string) bool { return pkg == "strings" })
		if got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

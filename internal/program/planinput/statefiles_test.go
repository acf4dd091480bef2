package planinput

import (
	"path/filepath"
	"testing"
)

func TestStateInTheProjectDoesNotCount(t *testing.T) {
	for _, tt := range []struct{ variable, dir, written, want string }{
		{"HOME", "src/home", "src/home/.local/state/hrun/history/run", "passed"},
		{"HOME", ".", ".local/state/hrun/history/run", "passed"},
		{"HOME", "src/home", "src/home/source", "refused"},
		{"XDG_STATE_HOME", "src/var/state", "src/var/state/hrun/history/run", "passed"},
		{"XDG_STATE_HOME", "src/var/state", "src/var/source", "refused"},
		{"XDG_STATE_HOME", ".", "hrun/history/run", "passed"},
		{"XDG_STATE_HOME", ".", "src/new", "refused"},
		{"XDG_CACHE_HOME", "..", "src/new", "refused"},
		{"XDG_CACHE_HOME", "src", "src/new", "passed"},
		{"XDG_CACHE_HOME", "src", "src/app", "refused"},
	} {
		t.Run(tt.variable+" "+tt.dir+" "+tt.written, func(t *testing.T) {
			c := newCheckout(t, true)
			t.Setenv(tt.variable, filepath.Join(c.dir, tt.dir))
			c.run("mkdir -p " + filepath.Dir(tt.written) + "; echo new >" + tt.written)
			for _, w := range []LocalWork{c.runsMake(), {Reads: []string{c.dir}}} {
				if got := c.outcome(w); got != tt.want {
					t.Errorf("%+v: %s", w, got)
				}
			}
			if got := c.outcome(LocalWork{Reads: []string{filepath.Join(c.dir, tt.written)}}); got != "refused" {
				t.Errorf("work that names the file: %s", got)
			}
		})
	}
}

func TestHiddenDirectoryInHomeGetsAWarning(t *testing.T) {
	for _, before := range []string{":", "mkdir .app; echo old >.app/conf"} {
		c := newCheckout(t, true)
		t.Setenv("HOME", c.dir)
		c.run(before)
		c.plan(c.extent)
		c.run("mkdir -p .app; echo new >.app/conf")
		if got := c.outcome(c.runsMake()) + " " + c.outcome(LocalWork{Reads: []string{c.dir}}); got != "passed warned" {
			t.Errorf("%s: %s", before, got)
		}
	}
}

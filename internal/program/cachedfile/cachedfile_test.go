package cachedfile

import (
	"crypto/md5"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
)

const missing = "missing"

func write(t *testing.T, path, text string) {
	err := os.RemoveAll(path)
	if text != missing {
		err = os.WriteFile(path, []byte(text), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestJudge(t *testing.T) {
	large := strings.Repeat("\xff", maxText)
	digest := fmt.Sprintf("%x", sha256.Sum256([]byte(large+"1")))
	for name, c := range map[string]struct {
		old, now, step string
		want           Verdict
	}{
		"written again":         {"1\n", "1\n", "1", Current},
		"removed":               {"1\n", missing, "1", Current},
		"never there":           {missing, missing, "", Current},
		"new content":           {"1\n", "2\n", "v=2", Current},
		"old content":           {"1\r\n", "2\r\n", "v=1", Stale},
		"both":                  {"1\n", "2\n", "from 1 to 2", Unknown},
		"within a number":       {"1\n", "2\n", "10", Unknown},
		"old word":              {`{"v": "1.2.3"}`, `{"v": "1.2.4"}`, "app-1.2.3.tgz", Stale},
		"common word":           {"name=app built=false", "name=app built=true", "app debug=false", Unknown},
		"short word":            {"n=1 name=app", "n=2 name=app", "app 1", Unknown},
		"lacks an added line":   {"alice\n", "alice\ncarol\n", "alice\n", Stale},
		"has an added line":     {"alice\n", "alice\ncarol\n", "alice\ncarol\n", Current},
		"has only the old line": {"alice\n", "alice\ncarol\n", "first=alice", Unknown},
		"has a removed line":    {"alice\ncarol\n", "alice\n", "alice\ncarol\n", Stale},
		"old digest":            {large + "1", large + "2", "releases/" + digest[:12], Stale},
		"made by the run":       {missing, "1", "", Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			path := t.TempDir() + "/file"
			cache := Cache{Paths: []string{path}, Complete: true, StagesBefore: 1}
			var w Watch
			for stages, text := range []string{c.old, c.now} {
				write(t, path, text)
				w.Refresh([]Cache{cache}, stages)
			}
			if got, _ := w.Judge(cache, "step", []string{c.step}); got != c.want {
				t.Errorf("got %d, want %d", got, c.want)
			}
			cache.StagesBefore = 0
			if got, _ := w.Judge(cache, "step", []string{c.step}); got != min(c.want, Unknown) {
				t.Errorf("got %d for a read before the stage", got)
			}
		})
	}
}

func TestJudgeWithoutARegularFile(t *testing.T) {
	dir := t.TempDir()
	err := syscall.Mkfifo(dir+"/pipe", 0o600)
	if err != nil {
		t.Fatal(err)
	}
	for _, cache := range []Cache{{}, {Paths: []string{dir}, Complete: true}, {Paths: []string{dir + "/pipe"}, Complete: true}} {
		var w Watch
		w.Refresh([]Cache{cache}, 0)
		if got, _ := w.Judge(cache, "step", nil); got != Unknown {
			t.Errorf("got %d for %q", got, cache.Paths)
		}
	}
}

func TestJudgeAStepThatHidesItsContent(t *testing.T) {
	dir := t.TempDir()
	cache := Cache{Paths: []string{dir + "/built", dir + "/steady"}, Complete: true}
	write(t, dir+"/steady", "constant")
	var w Watch
	for _, text := range []string{"old", "new"} {
		write(t, dir+"/built", text)
		w.Refresh([]Cache{cache}, 0)
		w.NoteBuilt(cache, "built with "+text)
	}
	for step, want := range map[[2]string]Verdict{
		{"built with old", "b2xk"}:          Stale,
		{"built with old", "constant b2xk"}: Stale,
		{"built with new", "bmV3"}:          Unknown,
		{"built with old", "constant"}:      Unknown,
	} {
		if got, _ := w.Judge(cache, step[0], step[1:]); got != want {
			t.Errorf("got %d for %q, want %d", got, step, want)
		}
	}
}

func TestJudgeAFileThatChangesInPart(t *testing.T) {
	for name, c := range map[string]struct {
		old, now, step string
		want           Verdict
	}{
		"unchanged part":   {"shop 1.2.3", "shop 1.2.4", "name=shop", Stale},
		"digest":           {"shop 1", "shop 2", fmt.Sprintf("%x", md5.Sum([]byte("shop 1"))), Stale},
		"new content":      {"shop 1.2.3", "shop 1.2.4", "v=1.2.4", Current},
		"nothing to start": {missing, "shop", "", Stale},
	} {
		t.Run(name, func(t *testing.T) {
			path := t.TempDir() + "/file"
			cache := Cache{Paths: []string{path}, Complete: true}
			var w Watch
			for _, text := range []string{c.old, c.now} {
				write(t, path, text)
				w.Refresh([]Cache{cache}, 0)
				w.NoteBuilt(cache, "step")
			}
			if got, _ := w.Judge(cache, "step", []string{c.step}); got != c.want {
				t.Errorf("got %d, want %d", got, c.want)
			}
		})
	}
}

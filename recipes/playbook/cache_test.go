package playbook_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
)

// shown returns what the debug task "show" has shown in the last run.
func (l *lab) shown() (text string) {
	for _, e := range l.events {
		if e.Kind == report.Task && e.Task == "show" && e.Host == "a" {
			text = e.Found
		}
	}
	return text
}

func TestFactCache(t *testing.T) {
	l := newLab(t, "a", "b")
	config := l.write("ansible.cfg", "[defaults]\nfact_caching = jsonfile\nfact_caching_connection = cache\nfact_caching_prefix = of_\n")
	var sources inventory.Sources
	var err error
	sources.Config, err = sources.ReadConfig(config, func(string) string { return "" })
	if err == nil {
		l.inv, err = sources.Load(filepath.Join(l.dir, "hosts"))
	}
	if err != nil {
		t.Fatal(err)
	}
	const define = "\ntasks:\n- set_fact: {kept: !unsafe '{{ 1 }}', cacheable: true}\n- set_fact: {lost: 2}"
	const show = "\ntasks:\n- {name: show, debug: {msg: \"{{ kept | d('-') }} {{ lost | d('-') }} {{ hostvars.b.kept | d('-') }}\"}}"
	file := filepath.Join(l.dir, "cache/of_a")

	l.check(l.play(define))
	l.expect(l.read("cache/of_a"), "")
	l.apply(l.play(define))
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 {
		t.Fatalf("the file is %v, %v", info, err)
	}
	l.apply(l.play(show))
	l.expect(l.shown(), "{{ 1 }} - {{ 1 }}")

	old := time.Now().Add(-25 * time.Hour)
	if err := os.Chtimes(file, old, old); err != nil {
		t.Fatal(err)
	}
	l.apply(l.play(show))
	l.expect(l.shown(), "- - {{ 1 }}")

	flush := l.play(show)
	flush.FlushCache = true
	l.check(flush)
	l.expect(l.shown()+" "+l.read("cache/of_b"), `- - - {"kept": "{{ 1 }}"}`)
	l.apply(flush)
	l.expect(l.read("cache/of_b"), "")

	l.write("cache/of_a", "[")
	l.apply(l.play(show))
	if !slices.ContainsFunc(l.events, func(e report.Event) bool { return strings.Contains(e.Warning, "cached facts of a are ignored") }) {
		t.Error("a damaged file causes no warning")
	}
	l.apply(l.play(define + "\n- meta: clear_facts"))
	l.expect(l.read("cache/of_a"), "")
}

package interp_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestPlayStartsByGatheringFacts(t *testing.T) {
	forEach(t, "a b", map[string]example{
		"whatever the tags":      {"", "a:Gathering Facts b:Gathering Facts"},
		"despite run_once":       {"run_once: true", "a:Gathering Facts b:Gathering Facts"},
		"unless it says no":      {"gather_facts: false", ""},
		"unless it has own tags": {"tags: db", ""},
	}, func(l *lab, keyword string) string {
		l.filter.Tags = []string{"web"}
		return l.apply(l.plays("[{hosts: all, " + keyword + "}]")).order()
	})
}

func TestSmartGatheringGathersOnce(t *testing.T) {
	l := newLab(t, "a")
	site := l.plays("[{hosts: a, gather_subset: min}, {hosts: a, gather_subset: network, tasks: [debug: {msg: '{{ gather_subset }}'}]}]")
	l.expect(l.apply(site).said("a"), "['network']")
	l.useConfig("[defaults]\ngathering = smart")
	l.expect(l.apply(site).said("a"), "['min']")
}

func TestFactsAreProbedFirstIfTheyNeedNoOtherShell(t *testing.T) {
	forEach(t, "a", map[string]example{
		"login user":    {"", "1"},
		"root":          {"become: true", "1"},
		"another user":  {"become: true, become_user: app", "0"},
		"no facts":      {"gather_facts: false", "0"},
		"other modules": {"vars: {ansible_facts_modules: [rack]}", "0"},
		"a device":      {"vars: {ansible_network_os: ios}", "0"},
	}, func(l *lab, keywords string) string {
		return fmt.Sprint(len(l.flowOf(l.plays("[{hosts: a, " + keywords + "}]")).First("a")))
	})
}

func TestFactCacheKeepsCacheableFactsUntilTheyExpire(t *testing.T) {
	l := newLab(t, "a", "b")
	l.useConfig("[defaults]\nfact_caching = jsonfile\nfact_caching_connection = cache\nfact_caching_prefix = of_\n")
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
	l.expect(l.said("a"), "{{ 1 }} - {{ 1 }}")

	old := time.Now().Add(-25 * time.Hour)
	if err := os.Chtimes(file, old, old); err != nil {
		t.Fatal(err)
	}
	l.apply(l.play(show))
	l.expect(l.said("a"), "- - {{ 1 }}")

	flush := l.play(show)
	flush.FlushCache = true
	l.check(flush)
	l.expect(l.said("a")+" "+l.read("cache/of_b"), `- - - {"kept": "{{ 1 }}"}`)
	l.apply(flush)
	l.expect(l.read("cache/of_b"), "")

	l.write("cache/of_a", "[")
	l.apply(l.play(show))
	l.contains(l.Warnings, "cached facts of a are ignored")
	l.apply(l.play(define + "\n- meta: clear_facts"))
	l.expect(l.read("cache/of_a"), "")
}

package interp_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/hostrecord/prune"
	"github.com/hrun-dev/hrun/internal/localos/gitrepo"
)

// claimsAfter applies playbooks in turn, and returns the names of the files that host a then claims. One that is
// missing may be pruned. One with a "?" may be left out by another run of the same code.
func claimsAfter(l *lab, playbooks ...string) string {
	record := &hostrecord.Record{Claims: map[string]string{}}
	for _, text := range playbooks {
		l.claims = prune.NewBook(gitrepo.Checkout{})
		l.apply(l.plays(strings.ReplaceAll(text, "~", l.dir)))
		l.claims.Close()
		script := l.claims.Store(prune.Site{Record: record, Name: "a"}, hostrecord.Run{}, l.secrets.Text)
		if write := regexp.MustCompile(`(?s)cd claims.*printf %s '(.*)' >.* \.new\$\$ (\w+)`).FindStringSubmatch(string(script)); write != nil {
			record.Claims[write[2]] = write[1]
		}
	}
	names := map[string]bool{}
	for _, text := range record.Claims {
		for _, claim := range regexp.MustCompile(` -(v?).*/(\w+)"`).FindAllStringSubmatch(text, -1) {
			names[claim[2]+strings.Repeat("?", len(claim[1]))] = true
		}
	}
	return strings.Join(slices.Sorted(maps.Keys(names)), " ")
}

// makes returns the module of a task that manages a file.
func makes(name string) string { return "copy: {content: text, dest: '~/" + name + "'}" }

func onA(tasks string) string { return "- hosts: a\n  tasks: [" + tasks + "]\n" }

func TestTaskThatIsLeftOutKeepsItsFile(t *testing.T) {
	forEach(t, "a", map[string]example{
		"removed":           {"ping: ", ""},
		"moved":             {"{name: t, " + makes("y") + "}", "y"},
		"skipped":           {"{name: t, " + makes("x") + ", when: false}", "x"},
		"skipped, renamed":  {"{name: u, " + makes("x") + ", when: false}", "x"},
		"skipped, moved":    {"{name: t, " + makes("y") + ", when: false}", "x"},
		"another skipped":   {"{name: u, " + makes("y") + ", when: false}", ""},
		"another module":    {"{template: {src: t, dest: '~/x'}, when: false}", "x"},
		"not selected":      {"{name: t, " + makes("x") + ", tags: never}", "x"},
		"failed":            {"{name: t, copy: {dest: '~/y'}, ignore_errors: true}", "x"},
		"in a rescue":       {"{block: [ping: ], rescue: [" + makes("x") + "]}", "x"},
		"after a failure":   {"{block: [fail: , " + makes("x") + "], rescue: [ping: ]}", "x"},
		"after the end":     {"meta: end_host, " + makes("x"), "x"},
		"undefined name":    {"{" + makes("{{ nope }}") + ", when: false}", "x"},
		"undefined, apart":  {"{" + makes("sub/{{ nope }}") + ", when: false}", ""},
		"unknown include":   {"{include_tasks: '{{ nope }}', when: false}", "x"},
		"its directory":     {"{file: {path: '~'}, when: false}", ""},
		"all its directory": {"{file: {path: '~', recurse: true}, when: false}", "x"},
	}, func(l *lab, tasks string) string {
		return claimsAfter(l, onA("{name: t, "+makes("x")+"}"), onA(tasks))
	})
}

func TestLoopReleasesAnItemOnlyIfItIsShorterOnPurpose(t *testing.T) {
	each := "{" + makes("{{ item }}") + ", "
	forEach(t, "a", map[string]example{
		"shorter":           {each + "loop: [x]}", "x"},
		"empty":             {each + "loop: []}", ""},
		"empty and skipped": {each + "loop: [], when: false}", "x y"},
		"empty, by item":    {each + "loop: [], when: item == 'x'}", ""},
		"skipped item":      {each + "loop: [x, y], when: item == 'x'}", "x y"},
		"another skipped":   {each + "loop: [x, z], when: item == 'x'}", "x"},
		"broken off":        {each + "loop: [x, y], loop_control: {break_when: true}}", "x y"},
		"empty glob":        {each + "with_fileglob: 'missing/*'}", "x y"},
		"from a result":     {"{ping: {data: x}, register: r}, " + each + "loop: ['{{ r.ping }}']}", "x? y"},
		"lacks variables":   {"{include_vars: missing.yml, ignore_errors: true}, " + each + "loop: [x]}", "x y"},
		"may lack facts":    {"{setup: , failed_when: false}, " + each + "loop: [x]}", "x y"},
		"has facts":         {"setup: , " + each + "loop: [x]}", "x"},
	}, func(l *lab, tasks string) string {
		return claimsAfter(l, onA(each+"loop: [x, y]}"), onA(tasks))
	})
}

func TestPlayThatTheHostDoesNotFinishKeepsItsFiles(t *testing.T) {
	forEach(t, "a b", map[string]example{
		"finished":     {onA("ping: ") + "  name: p", ""},
		"ended early":  {onA("meta: end_play") + "  name: p", "x"},
		"other hosts":  {onA("ping: ") + "- hosts: b\n  name: p", "x"},
		"another play": {onA("ping: ") + "- hosts: b\n  name: q", ""},
		"idle handler": {onA("ping: ") + "  handlers: [{name: h, " + makes("x") + "}]", "x"},
	}, func(l *lab, plays string) string { return claimsAfter(l, onA(makes("x"))+"  name: p", plays) })
}

func TestClaimVariesIfTheNextRunMayNameAnotherFile(t *testing.T) {
	named := makes("{{ v | default(\"x\") }}")
	forEach(t, "a", map[string]example{
		"constant fact":     {onA("set_fact: {v: x}, " + named), "x"},
		"result":            {onA("{ping: , register: r}, " + makes("{{ r.ping }}")), "pong?"},
		"result as content": {onA("{ping: , register: r}, copy: {content: '{{ r.ping }}', dest: '~/x'}"), "x"},
		"never set":         {onA("{set_fact: {v: y}, when: false}, " + named), "x"},
		"set by a result":   {onA("{ping: , register: r}, {set_fact: {v: y}, when: r is changed}, " + named), "x?"},
		"set by a handler":  {onA(named) + "  handlers: [{name: h, set_fact: {v: y}}]", "x?"},
		"added hosts":       {onA("add_host: {name: x, groups: g}, " + makes("{{ groups.g[0] }}")), "x?"},
	}, func(l *lab, plays string) string { return claimsAfter(l, plays) })
}

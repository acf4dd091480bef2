package interp_test

import (
	"cmp"
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
)

// These tests analyze plays for the host h, between g and i, and ask for the variable x at the task P.

const (
	p        = "{name: P, debug: }"
	setX     = "set_fact: {x: set}"
	maybe    = "when: out.rc == 0" // after [unknown]
	fromHost = "set_fact: {x: '{{ inventory_hostname }}'}"
)

// analyze calls visit for each time that h comes to P. Gather may be nil.
func (l *lab) analyze(site playbook.Playbook, gather func(value.Node) (*jinja.Dict, error), visit func(interp.Stop)) *interp.Analysis {
	l.Helper()
	run := interp.New(interp.Options{
		Context: l.Context(), Inventory: l.inv, Warn: l.warn, Conceal: func(string) {},
		Localhost: inventory.Host{Name: "localhost", Connection: inventory.Connection{Kind: inventory.Local}},
	})
	plays, err := run.Playbook(site.Files[0])
	l.must(err)
	analysis := run.NewAnalysis("h", program.Filter{Selects: func(tags []string) bool { return program.Selects(nil, nil, tags) }})
	analysis.Gather = gather
	l.must(analysis.Walk(plays, func(stop interp.Stop) {
		if strings.HasSuffix(stop.Title, "P") {
			visit(stop)
		}
	}))
	return analysis
}

// valueAt returns the value of a variable, "-" if it is undefined, and "?" if only a run can tell.
func valueAt(stop interp.Stop, name string) string {
	v, defined, err := stop.View.Var(name)
	text, unprintable := jinja.String(v)
	switch {
	case errors.As(cmp.Or(err, unprintable), new(jinja.Unknown)):
		return "?"
	case !defined || err != nil:
		return "-"
	}
	return text
}

func analyzedProject(l *lab) {
	for name, text := range (files{
		"set.yml": "[" + setX + "]", "p.yml": "[" + p + "]", "fails.yml": "[fail: , " + setX + "]", "turn.yml": "[" + p + ", " + setX + "]",
		"again.yml":        "[" + p + ", " + setX + ", {include_tasks: again.yml, " + maybe + "}]",
		"os/tasks-one.yml": "[" + setX + "]", "os/tasks-two.yml": "[]", "os/idle-one.yml": "[ping: ]",
		"vars/os-one.yml": "x: one", "vars/os-two.yml": "x: two", "vars/other-one.yml": "z: 1", "made.yml": "x: old",
		"roles/r/vars/main.yml": "x: role", "roles/r/tasks/main.yml": "[debug: ]", "roles/go/role.go": "package role",
		"roles/adds/tasks/main.yml": "[set_fact: {x: '{{ x }}+'}]", "roles/user/meta/main.yml": "dependencies: [adds]",
		"roles/ends/tasks/main.yml": "[{meta: end_role, when: ends}, " + setX + "]",
		"group_vars/web.yml":        "x: web", "library/own": "#!/bin/sh", "page.j2": "page", "templates/page": "page",
	}) {
		l.write(name, text)
	}
	l.setVariables("x: base")
}

// xInPlays, xInPlay and xInTasks are functions for [forEach]. They return the value of x at each visit.
func xInPlays(l *lab, plays string) string {
	analyzedProject(l)
	var all []string
	l.analyze(l.plays(plays), nil, func(stop interp.Stop) { all = append(all, valueAt(stop, "x")) })
	return strings.Join(all, " ")
}

func xInPlay(l *lab, keywords string) string {
	return xInPlays(l, "[{hosts: all, gather_facts: false, "+keywords+"}]")
}

func xInTasks(l *lab, tasks string) string { return xInPlay(l, "tasks: ["+tasks+"]") }

// xAfter is like xInTasks for the tasks before P.
func xAfter(l *lab, tasks string) string { return xInTasks(l, tasks+", "+p) }

func TestAnalysisFollowsDefinitions(t *testing.T) {
	forEach(t, "g h i", map[string]example{
		"set_fact":                {setX, "set"},
		"false condition":         {"{" + setX + ", when: false}", "base"},
		"unknown condition":       {unknown + "{" + setX + ", " + maybe + "}", "?"},
		"not selected":            {"{" + setX + ", tags: never}", "base"},
		"loop":                    {"{set_fact: {x: '{{ x }}{{ item }}{{ n }}'}, loop: [a, b], loop_control: {index_var: n}}", "basea0b1"},
		"unknown loop":            {unknown + "{" + setX + ", loop: '{{ out.stdout_lines }}'}", "?"},
		"break_when":              {"{set_fact: {x: '{{ item }}'}, loop: [a, b], loop_control: {break_when: true}}", "?"},
		"unknown value":           {unknown + "set_fact: {x: '{{ out.rc }}'}", "?"},
		"beside an unknown one":   {unknown + "set_fact: {z: '{{ out.rc }}', x: set}", "set"},
		"unknown name":            {unknown + "set_fact: {'{{ out.stdout }}': 1}", "?"},
		"register":                {"{ping: , register: x, when: false}", "?"},
		"projection":              {"{ping: , register: {x: _task.result}}", "?"},
		"include_vars":            {"include_vars: os-one.yml", "one"},
		"one of some files":       {unknown + "include_vars: 'os-{{ out.stdout }}.yml'", "?"},
		"none of them has it":     {unknown + "include_vars: 'other-{{ out.stdout }}.yml'", "base"},
		"any file":                {unknown + "include_vars: '{{ out.stdout }}r-one.yml'", "?"},
		"a fact is no path":       {"setup: , include_vars: '{{ ansible_system }}r-one.yml'", "base"},
		"first found":             {"setup: , {include_vars: '{{ item }}', with_first_found: [{files: ['other-{{ ansible_system }}.yml'], paths: [vars]}]}", "base"},
		"an unknown module":       {"own: ", "?"},
		"set_fact outranks it":    {setX + ", own: ", "set"},
		"declared facts":          {"package_facts: , set_fact: {x: '{{ packages }}'}", "?"},
		"cleared facts":           {"setup: , meta: clear_facts, set_fact: {x: '{{ ansible_system is defined }}'}", "False"},
		"refresh_inventory":       {"meta: refresh_inventory", "?"},
		"clear_host_errors":       {setX + ", meta: clear_host_errors", "?"},
		"group_by":                {"group_by: {key: web}", "web"},
		"a group in doubt":        {unknown + "{group_by: {key: web}, " + maybe + "}", "?"},
		"one of some groups":      {unknown + "group_by: {key: 'w{{ out.stdout }}'}", "?"},
		"one of other groups":     {unknown + "group_by: {key: 'db{{ out.stdout }}'}", "base"},
		"add_host":                {"add_host: {name: h, x: added}", "added"},
		"add_host of any host":    {unknown + "add_host: {name: '{{ out.stdout }}', x: added}", "?"},
		"add_host of another":     {unknown + "{add_host: {name: g, x: added}, " + maybe + "}", "base"},
		"a template of all":       {`set_fact: "{{ {'x': 'set'} }}"`, "set"},
		"an unknown template":     {unknown + "set_fact: '{{ out.stdout | from_json }}'", "?"},
		"a template of arguments": {`include_vars: {file: os-two.yml}, {include_vars: , args: "{{ {'file': 'os-one.yml'} }}"}`, "one"},
		"a value that fails":      {"set_fact: {x: '{{ typo }}'}", "-"},
		"no items":                {"{" + setX + ", loop: []}", "base"},
		"extended loop":           {"{set_fact: {x: '{{ ansible_loop.length }}'}, loop: [a, b], loop_control: {extended: true}}", "2"},
		"merged with an unknown":  {"{ping: , register: m}, include_vars: {file: os-one.yml, name: m, hash_behaviour: merge}, set_fact: {x: '{{ m }}'}", "?"},
		"a cacheable in doubt":    {unknown + "{set_fact: {z: 1, cacheable: true}, " + maybe + "}, set_fact: {x: '{{ ansible_facts.z }}'}", "?"},
		"a certain cacheable":     {"set_fact: {z: 1, cacheable: true}, set_fact: {x: '{{ ansible_facts.z }}'}", "1"},
		"no undeclared facts":     {"package_facts: , set_fact: {x: '{{ ansible_system is defined }}'}", "False"},
		"facts of hostname":       {"hostname: {name: n}, set_fact: {x: '{{ ansible_hostname }}'}", "?"},
		"perhaps cleared facts":   {unknown + "setup: , {meta: clear_facts, " + maybe + "}, set_fact: {x: '{{ ansible_system }}'}", "?"},
	}, xAfter)
}

func TestAnalysisFollowsIncludes(t *testing.T) {
	forEach(t, "g h i", map[string]example{
		"tasks":                  {"include_tasks: set.yml, " + p, "set"},
		"skipped":                {"{include_tasks: turn.yml, when: false}, " + p, "base"},
		"in doubt":               {unknown + "{include_tasks: set.yml, " + maybe + "}, " + p, "?"},
		"under the same doubt":   {unknown + "{block: [" + setX + ", " + p + "], " + maybe + "}", "set"},
		"conditions come first":  {"{include_tasks: turn.yml, loop: [1, 2], when: x == 'base'}", "base set"},
		"unknown items":          {unknown + "{include_tasks: turn.yml, loop: '{{ out.stdout_lines }}'}", "?"},
		"recursion":              {unknown + "include_tasks: again.yml", "base set ?"}, // the last visit stands for all deeper ones
		"one of some files":      {unknown + "include_tasks: 'os/tasks-{{ out.stdout }}.yml', " + p, "?"},
		"none of them sets it":   {unknown + "include_tasks: 'os/idle-{{ out.stdout }}.yml', " + p, "base"},
		"private role":           {"include_role: {name: r}, " + p, "base"},
		"public role":            {"include_role: {name: r, public: true}, " + p, "role"},
		"public for others":      {"{include_role: {name: r, public: true}, when: inventory_hostname == 'g'}, " + p, "base"},
		"perhaps public":         {unknown + "{include_role: {name: r, public: true}, " + maybe + "}, " + p, "?"},
		"unknown role":           {unknown + setX + ", include_role: {name: '{{ out.stdout }}'}, " + p, "?"},
		"Go role":                {p + ", " + setX + ", import_role: {name: go}, " + p, "? ?"},
		"end_role":               {"{include_role: {name: ends}, vars: {ends: true}}, " + p, "base"},
		"perhaps end_role":       {unknown + "{include_role: {name: ends}, vars: {ends: '{{ out.rc == 0 }}'}}, " + p + ", " + setX + ", " + p, "? set"},
		"end_host":               {p + ", meta: end_host, " + p, "base"},
		"end_play by the first":  {p + ", {meta: end_play, when: inventory_hostname == 'g'}, " + p, "base"},
		"a role repeats":         {"include_role: {name: adds}, include_role: {name: adds}, " + p, "base++"},
		"a missing file":         {"include_tasks: \"{{ 'none' }}.yml\", " + p, "base"},
		"a file yet to be made":  {"{command: make, delegate_to: localhost}, include_tasks: \"{{ 'none' }}.yml\", " + p, "?"},
		"public already":         {unknown + "include_role: {name: r, public: true}, {include_role: {name: r, public: true}, " + maybe + "}, " + p, "role"},
		"end_batch by the first": {p + ", {meta: end_batch, when: inventory_hostname == 'g'}, " + p, "base"},
		"end_host of another":    {"{meta: end_host, when: inventory_hostname == 'g'}, " + p, "base"},
	}, xInTasks)
}

func TestAnalysisAllowsForFailures(t *testing.T) {
	forEach(t, "g h i", map[string]example{
		"after a rescue":       {"{block: [include_tasks: fails.yml], rescue: [debug: ]}, " + p, "?"},
		"in and after always":  {"{block: [import_tasks: fails.yml], always: [" + p + "]}, " + p, "? set"},
		"nested":               {"{block: [{block: [import_tasks: fails.yml], always: [debug: ]}], always: [" + p + "]}", "?"},
		"before the failure":   {"{block: [" + setX + ", fail: ], rescue: [" + p + "]}", "set"},
		"set by the rescue":    {"{block: [ping: ], rescue: [" + setX + "]}, " + p, "?"},
		"ignored failure":      {"{block: [{fail: , ignore_errors: true}, " + setX + "], rescue: [debug: ]}, " + p, "set"},
		"sure to succeed":      {"{block: [debug: {msg: '{{ x }}'}, {fail: , when: false}, " + setX + "], rescue: [debug: ]}, " + p, "set"},
		"set_fact may fail":    {unknown + "{set_fact: {x: set, z: '{{ out.z }}'}, ignore_errors: true}, " + p, "?"},
		"failed_when":          {"{" + setX + ", failed_when: true, ignore_errors: true}, " + p, "?"},
		"a condition may fail": {unknown + "{block: [{debug: , " + maybe + "}, " + setX + "], rescue: [debug: ]}, " + p, "?"},
		"a loop may fail":      {unknown + "{block: [{debug: , loop: '{{ out.z }}'}, " + setX + "], rescue: [debug: ]}, " + p, "?"},
		"until may fail":       {"{block: [{debug: , until: false}, " + setX + "], rescue: [debug: ]}, " + p, "?"},
		"another host fails":   {"{block: [{fail: , when: inventory_hostname == 'g'}, " + setX + "], rescue: [debug: ]}, " + p, "set"},
		"fatally":              {"{block: [{fail: , when: inventory_hostname == 'g', any_errors_fatal: true}, " + setX + "], rescue: [debug: ]}, " + p, "?"},
		"as the leader":        {"{block: [{fail: , when: inventory_hostname == 'g', run_once: true}, " + setX + "], rescue: [debug: ]}, " + p, "?"},
		"in its own include":   {"{block: [{include_tasks: fails.yml, when: inventory_hostname == 'g'}, " + setX + "], rescue: [debug: ]}, " + p, "set"},
		"not ignored":          {unknown + "{set_fact: {x: set, z: '{{ out.z }}'}, ignore_errors: false}, " + p, "set"},
		"perhaps ignored":      {unknown + "{set_fact: {x: set, z: '{{ out.z }}'}, ignore_errors: '{{ out.rc == 0 }}'}, " + p, "?"},
	}, xInTasks)
}

func TestAnalysisAllowsForTheOtherHosts(t *testing.T) {
	const ofG = "set_fact: {x: '{{ hostvars.g.x }}'}"
	const hosts = "set_fact: {x: '{{ ansible_play_hosts | join }}'}"
	forEach(t, "g h i", map[string]example{
		"the first one leads":        {"{" + fromHost + ", run_once: true}", "g"},
		"unless it has failed":       {"ping: , {" + fromHost + ", run_once: true}", "?"},
		"or has left":                {"{meta: end_host, when: inventory_hostname == 'g'}, {" + fromHost + ", run_once: true}", "?"},
		"all would agree":            {"ping: , {set_fact: {x: '{{ x }}!'}, run_once: true}", "base!"},
		"no later one leads":         {`ping: , {set_fact: {x: "{{ inventory_hostname == 'i' }}"}, run_once: true}`, "False"},
		"their inventory":            {ofG, "base"},
		"their definitions":          {fromHost + ", " + ofG, "?"},
		"their results":              {"{ping: , register: x}, " + ofG, "?"},
		"their includes":             {"{include_tasks: set.yml, when: inventory_hostname == 'g'}, " + ofG, "?"},
		"delegated facts":            {"{" + setX + ", delegate_to: h, delegate_facts: true, run_once: true}", "set"},
		"delegated to another":       {"{" + setX + ", delegate_to: g, delegate_facts: true}", "base"},
		"delegated to any":           {unknown + "{" + setX + ", delegate_to: '{{ out.stdout }}', delegate_facts: true}", "?"},
		"their list":                 {"{" + hosts + ", run_once: true}", "ghi"},
		"their list after tasks":     {"ping: , {" + hosts + ", run_once: true}", "?"},
		"their groups":               {"ping: , group_by: {key: db}, set_fact: {x: '{{ groups.db }}'}", "?"},
		"only the task is delegated": {"{" + setX + ", delegate_to: g}", "set"},
		"another may delegate":       {"{" + setX + ", delegate_to: h, delegate_facts: true, when: inventory_hostname == 'g'}", "?"},
		"run_once reaches them":      {"{" + setX + ", run_once: true}, " + ofG, "set"},
		"run_once in doubt":          {unknown + "{" + fromHost + ", run_once: '{{ out.rc == 0 }}'}", "?"},
		"their unknown role":         {unknown + "{include_role: {name: '{{ out.stdout }}'}, when: inventory_hostname == 'g'}", "?"},
		"may define theirs":          {unknown + "{include_role: {name: '{{ out.stdout }}'}, when: inventory_hostname == 'g'}, " + ofG, "?"},
	}, xAfter)
}

func TestAnalysisFollowsThePartsOfAPlay(t *testing.T) {
	const post = ", post_tasks: [" + p + "]"
	const handler = ", handlers: [{name: h, " + setX + "}]"
	const led = ", tasks: [{" + fromHost + ", run_once: true}]" + post
	forEach(t, "g h i", map[string]example{
		"vars_prompt":           {"vars_prompt: [name: x]" + post, "?"},
		"vars_files":            {"vars_files: [vars/os-one.yml]" + post, "one"},
		"one of some":           {"vars_prompt: [name: os], vars_files: ['vars/os-{{ os }}.yml']" + post, "?"},
		"one of others":         {"vars_prompt: [name: os], vars_files: ['vars/other-{{ os }}.yml']" + post, "base"},
		"a role runs once":      {"roles: [adds, user]" + post, "base+"},
		"unless skipped":        {"roles: [{role: user, when: false}, adds]" + post, "base+"},
		"notified handler":      {"tasks: [{ping: , notify: h}, " + p + "]" + handler + post, "base ?"},
		"flush":                 {"tasks: [{ping: , notify: h}, meta: flush_handlers, " + p + ", " + setX + "]" + handler + post, "? set"},
		"flush in doubt":        {"tasks: [" + unknown + "{ping: , notify: h}, {meta: flush_handlers, " + maybe + "}, " + fromHost + "]" + handler + post, "?"},
		"handler of others":     {"tasks: [{ping: , notify: h, when: inventory_hostname == 'g'}]" + handler + post, "base"},
		"handler after all":     {"tasks: [{ping: , notify: P}, " + setX + "], handlers: [" + p + "]", "set"},
		"forced handler":        {"force_handlers: true, tasks: [{ping: , notify: P}, " + setX + "], handlers: [" + p + "]", "?"},
		"no leader if free":     {"strategy: free" + led, "h"},
		"or shuffled":           {"order: shuffle" + led, "?"},
		"or in batches":         {"serial: 2" + led, "?"},
		"others may be ahead":   {"serial: 1, tasks: [{name: P, debug: , vars: {x: '{{ hostvars.g.x }}'}}, " + setX + "]", "?"},
		"a play without tasks":  {"name: P, vars: {x: play}", "play"},
		"it defines theirs":     {"tasks: [{ping: , notify: h, when: inventory_hostname == 'g'}]" + handler + ", post_tasks: [set_fact: {x: '{{ hostvars.g.x }}'}, " + p + "]", "?"},
		"a skip withdraws none": {"tasks: [{ping: , notify: h}, {ping: , notify: h, when: false}]" + handler + post, "?"},
		"unknown handler":       {"tasks: [" + unknown + "{ping: , notify: '{{ out.stdout }}'}]" + handler + post, "?"},
		"another handler":       {"tasks: [{ping: , notify: other}], handlers: [{name: other, ping: }, {name: h, " + setX + "}]" + post, "base"},
		"any vars_files":        {"vars_prompt: [name: os], vars_files: ['none/{{ os }}.json']" + post, "?"},
		"skipped flush":         {"tasks: [{ping: , notify: h}, {meta: flush_handlers, when: false}, " + p + "]" + handler + post, "base ?"},
	}, xInPlay)
}

func TestAnalysisCarriesItsDoubtsToLaterPlays(t *testing.T) {
	const all = "\n- hosts: all\n  tasks: "
	const last = all + "[" + p + "]"
	forEach(t, "g h i", map[string]example{
		"own play":            {all + "[" + setX + "]" + last, "set"},
		"play of another":     {"- hosts: g\n  tasks: [" + setX + ", " + p + "]" + last, "base"},
		"play of a new group": {all + "[" + unknown + "{group_by: {key: db}, " + maybe + "}]\n- hosts: db\n  tasks: [" + setX + "]" + last, "?"},
		"early end":           {all + "[" + unknown + "{meta: end_host, " + maybe + "}, " + setX + ", " + p + "]" + last, "set ?"},
		"failed leader":       {all + "[ping: ]" + all + "[{" + fromHost + ", run_once: true}]" + last, "?"},
		"written vars_files":  {all + "[{command: make, delegate_to: localhost}]" + last + "\n  vars_files: [made.yml]", "?"},
	}, xInPlays)
}

func TestAnalysisTrustsNoFileThatATaskMayWrite(t *testing.T) {
	write := func(name string) string { return "copy: {content: '', dest: '{{ playbook_dir }}/" + name + "'}" }
	const local = ", delegate_to: localhost}, "
	const read = "include_vars: made.yml"
	forEach(t, "h", map[string]example{
		"on its host":           {write("made.yml") + ", " + read, "old"},
		"delegated":             {"{" + write("made.yml") + local + read, "?"},
		"local connection":      {"{" + write("made.yml") + ", connection: local}, " + read, "?"},
		"fetched":               {"fetch: {src: /x, dest: made.yml}, " + read, "?"},
		"its directory":         {"{" + write("") + local + read, "?"},
		"only the directory":    {"{file: {path: '{{ playbook_dir }}', state: directory}" + local + read, "old"},
		"another file":          {"{" + write("made") + local + read, "old"},
		"a package":             {"{apt: {name: x}" + local + read, "old"},
		"a reader":              {"{stat: {path: made.yml}" + local + read, "old"},
		"a command":             {"{command: make" + local + read, "?"},
		"but not tasks":         {"{command: make" + local + "include_tasks: set.yml", "set"},
		"unless it names them":  {"{command: make set.yml" + local + "include_tasks: set.yml", "?"},
		"nor a role's file":     {"{command: make" + local + "include_role: {name: r}, include_vars: '{{ playbook_dir }}/roles/r/vars/main.yml'", "role"},
		"nor a template":        {"{command: make" + local + `set_fact: {x: "{{ lookup('file', 'page.j2') }}"}`, "page"},
		"nor one in templates":  {"{command: make" + local + `set_fact: {x: "{{ lookup('file', 'templates/page') }}"}`, "page"},
		"a local variable":      {"{" + write("made.yml") + ", vars: {ansible_connection: local}}, " + read, "?"},
		"another delegate":      {"{" + write("made.yml") + ", delegate_to: other}, " + read, "old"},
		"an unknown delegate":   {unknown + "{" + write("made.yml") + ", delegate_to: '{{ out.stdout }}'}, " + read, "?"},
		"an unknown connection": {unknown + "{" + write("made.yml") + ", connection: '{{ out.stdout }}'}, " + read, "?"},
		"an unknown path":       {unknown + "{" + write("{{ out.stdout }}") + local + read, "?"},
		"a skipped writer":      {"{" + write("made.yml") + ", when: false" + local + read, "old"},
		"an alias of path":      {"{file: {name: made.yml, state: absent}" + local + read, "?"},
		"a file in a directory": {"{" + write("vars/new.yml") + local + "include_vars: {dir: '{{ playbook_dir }}/vars'}", "?"},
		"a wait":                {"{wait_for: {path: made.yml}" + local + read, "old"},
		"a script":              {"{script: hosts" + local + read, "?"},
		"raw":                   {"{raw: make" + local + read, "?"},
	}, xAfter)
}

func TestAnalysisOfASingleHostFollowsOnlyItsNotifications(t *testing.T) {
	forEach(t, "h", map[string]example{"notified": {"true", "?"}, "skipped": {"false", "base"}}, func(l *lab, when string) string {
		return xInPlay(l, "tasks: [{ping: , notify: h, when: "+when+"}], handlers: [{name: h, "+setX+"}], post_tasks: ["+p+"]")
	})
}

package inventory

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// imagine returns a fixed sequence of inventories, each as files by name, where "hosts" is the
// inventory file or directory. They mix the features of real projects.
func imagine(count int) []map[string]string {
	all := make([]map[string]string, count)
	for i := range all {
		a := author{Rand: rand.New(rand.NewPCG(1, uint64(i))), files: map[string]string{}, said: map[string]int{}}
		dir := "" // of group_vars and host_vars
		switch i % 4 {
		case 0:
			a.files["hosts"] = a.saved(a.ini(), false)
		case 1:
			a.files["hosts"] = a.saved(a.yaml(), true)
		case 2:
			a.files["hosts"] = a.script()
		case 3:
			dir = "hosts/"
			a.directory(dir)
		}
		a.besides(dir)
		all[i] = a.files
	}
	return all
}

// author writes one inventory.
type author struct {
	*rand.Rand
	files map[string]string
	said  map[string]int // how often a kind of variable was written, which numbers its names
}

// The groups: each may hold later ones.
var authored = []string{"site", "eu-west", "web", "db", "cache_1", "idle"}

// directory writes several inventories, of which a later one wins, among files
// that are none.
func (a *author) directory(dir string) {
	for i, name := range []string{"10-static", "20-static.yml", "30-made", "sub/10-more"} {
		last := fmt.Sprintf("\n[last]\nlast of_file=%d\n[last:vars]\ntext_files=%d\n", i, i)
		switch {
		case a.maybe(2):
		case i == 1:
			a.files[dir+name] = a.saved(a.yaml(), true)
		case i == 2:
			a.files[dir+name] = a.script()
		default:
			a.files[dir+name] = a.saved(a.ini()+last, false)
		}
	}
	a.files[dir+"01-first"] = "first\n"
	for _, name := range []string{".hidden", "notes.txt", "old~", "old.bak", "ansible.cfg", "README.md"} {
		a.files[dir+name] = "in_no_inventory\n"
	}
}

// besides writes group_vars and host_vars.
func (a *author) besides(dir string) {
	for _, name := range append([]string{all, ungrouped}, authored...) {
		a.varsFile(dir + "group_vars/" + name)
	}
	for _, name := range []string{"alone", "web01.example.org", "db-b", "10.0.0.1", "nowhere"} {
		a.varsFile(dir + "host_vars/" + name)
	}
}

// one returns one of the texts.
func (a *author) one(of []string) string { return of[a.IntN(len(of))] }

// maybe is true in one of so many cases.
func (a *author) maybe(of int) bool { return a.IntN(of) == 0 }

// The kinds of variables. Each has names of its own, because hrun and Ansible
// differ on purpose in whether inventories or the files beside them win.
const (
	ofHost  = "of_host"  // in an inventory, where one host may have it once
	ofGroup = "of_group" // in an inventory
	iniText = "text"     // of a group in an INI file, where hrun evaluates nothing
	inFile  = "in_file"  // beside an inventory
)

// name returns a new variable name or, occasionally, one that several places share, where the nearest
// to the host must win.
func (a *author) name(kind string) string {
	if kind != ofHost && a.maybe(4) {
		return kind + "_shared"
	}
	a.said[kind]++
	return fmt.Sprintf("%s_%d", kind, a.said[kind])
}

// hostPatterns are the hosts of INI and YAML files.
var hostPatterns = []string{"alone", "web[01:02].example.org", "web01.example.org", "db-[a:b]", "db-b", "10.0.0.[1:5:4]", "gate:2222", "[door]:2022", "[bay[1:2]]:22", "2001:db8::1", "[2001:db8::2]:22", "n[1:2]-[a:a]", "UPPER_case"}

// iniValues are written behind the = of a host.
var iniValues = []string{
	`1`, `1.50`, `-3`, `1e3`, `0x1f`, `0644`, `1_000`, `True`, `false`, `yes`, `None`, `none`, ``, `word`, `a=b`, `'two words'`, `"it's"`, `'a "b"'`, `"'5'"`, `"\"quoted\""`,
	`"['a', 'b']"`, `"{'k': 1, 'l': [True, None]}"`, `"[1, 2"`, `"1, 2"`, `C:\\dir`, `'C:\dir'`, `"a\nb"`, `zürich`, `http://h/?a=b&c=d`, `1.2.3`, `10.0.0.0/8`, `2020-01-01`, `a#b`, `'{{ x }}'`, `'"a" "b"'`, `"()"`, `"(1,)"`,
	`0`, `00`, `1.`, `.5`, `+1`, `"- 1"`, `1e`, `1j`, `'{}'`, `'# no'`,
}

// iniTexts are written behind the = of a group.
var iniTexts = append([]string{
	`two words`, `'quoted' # a note`, `2222 # a note`, `True # a note`, `word # a note`, `[1, 2]`, `['a', 'b'] # a note`, `a b 'c'`, `'open`, `"a" "b"`, `= b`, `x; y`, `#5`, `'' # nothing`, `-o A=b -o "C d"`,
}, iniValues...)

func (a *author) ini() string {
	var out strings.Builder
	hosts := func() {
		for range a.IntN(3) {
			out.WriteString(a.one(hostPatterns))
			for range a.IntN(5) {
				fmt.Fprintf(&out, "%s%s=%s", a.one([]string{" ", "  ", "\t"}), a.name(ofHost), a.one(iniValues))
			}
			out.WriteString(a.one([]string{"", "", " # a note", "   "}) + "\n")
		}
	}
	hosts()
	sections := []func(){}
	for i, group := range authored {
		sections = append(sections, func() { out.WriteString("[" + group + "]" + a.one([]string{"", " ", " # note"}) + "\n"); hosts() })
		if i+1 < len(authored) && a.maybe(2) {
			sections = append(sections, func() {
				fmt.Fprintf(&out, "\n[%s:children]\n%s\n%s # note\n", group, authored[i+1], a.one(authored[i+1:]))
			})
		}
		if a.maybe(2) {
			sections = append(sections, func() {
				fmt.Fprintf(&out, "; of a group\n[%s:vars]\nansible_group_priority=%d\n", group, a.IntN(3))
				for range 1 + a.IntN(4) {
					fmt.Fprintf(&out, "%s%s%s\n", a.name(iniText), a.one([]string{"=", " = ", "= "}), a.one(iniTexts))
				}
			})
		}
	}
	a.Shuffle(len(sections), func(i, j int) { sections[i], sections[j] = sections[j], sections[i] })
	for _, write := range sections {
		write()
	}
	return out.String()
}

// yamlValues are written behind the colon of a key. What follows the first line
// is indented to fit.
var yamlValues = []string{
	`1`, `1.50`, `-3`, `+12`, `1e3`, `1.5e3`, `1.5e+3`, `0x1F`, `0644`, `0o644`, `089`, `0b11`, `1_000`, `1.`, `.5`, `-.5`, `0`, `-0`, `00`, `0.0`, `1__0`, `0_1`, `_1`, `+`, `0x`, `0xg`, `1.2.3`,
	`True`, `yes`, `YES`, `yEs`, `on`, `Off`, `n`, `y`, `NO`, `tRue`, `null`, `Null`, `nULL`, `~`, ``, `None`,
	`word`, `two words`, `zürich`, `a#b`, `a # note`, `http://h:80/?a=b`, `a:b`, `C:\dir`, `-x`, `10.0.0.0/8`, `a,b`, `a]b`, `50%`, `2001:db8::1`,
	`'quoted'`, `'it''s'`, `"a\tb\\n\u00e9\x41\e[0m"`, `"yes"`, `'1'`, `''`, `""`, `" a "`, `!!str 5`, `!!str yes`, `"5"`, `!!int "5"`, `!!float 1.5`, `!!bool "no"`, `2020-01-01`, `"\/"`, `!unsafe "{{ x }}"`, `'{{ x }}'`, `! 12`, `! "12"`, `{'<<': {a: 1}, b: 2}`, `!!null x`,
	"one\n  two\n\n  three", "'one\n  two\n\n  three'", "'printf ''a''\n  '' '' b'", "\"one \\\n  two\n  three\"", "'x\n  '''", "\"a\n\n\n  b\"",
	"|\n  one\n    two\n\n  three", "|-\n  one\n  two\n", "|+\n  one\n\n", ">\n  one\n  two\n\n  three\n    four\n  five", ">-\n  one\n  two", ">+\n  one\n\n\n", "|2\n    two\n  one", "| # note\n  # no note",
	`[1, 'a', b c, yes]`, `{a: 1, b: {c: [d]}}`, `[]`, `{}`, `["a", 'b',]`, "{b: one\n  two, c: 1}", "[a,\n  b]", `{a, b: 1}`, `{"a":1}`, `{? a : 1}`,
	"\n  - 1\n  - a: 1\n    b: 2\n  - - x\n    - y", "\n  k: 1\n  'l': [2]\n  3: three", "\n  ? a.service\n  ? b.service", "\n  ? a\n  : 1", "\n- 1\n- 2",
	"\n  <<: {a: 1, b: 2}\n  b: 3", "\n  <<: {a: 1}\n  <<: {a: 2, b: 2}", "\n  <<: [{a: 1}, {a: 2, b: 2}]\n  c: 3", "\n  x: &x {a: 1}\n  y: *x\n  z: {<<: *x, b: 2}", "\n  b: 1\n  <<: {b: 2, c: 3}",
}

// indented puts all lines but the first behind so many spaces.
func indented(value string, by int) string {
	return strings.ReplaceAll(strings.ReplaceAll(value, "\n", "\n"+strings.Repeat(" ", by)), "\n"+strings.Repeat(" ", by)+"\n", "\n\n")
}

// variables writes some, a key a line.
func (a *author) variables(kind string, count, by int) string {
	var out strings.Builder
	var names []string
	for range count {
		name := a.name(kind)
		if slices.Contains(names, name) {
			continue
		}
		names = append(names, name)
		value := strings.NewReplacer("&x", "&"+name, "*x", "*"+name).Replace(a.one(yamlValues)) // an anchor stands once in a file
		fmt.Fprintf(&out, "%s%s: %s\n", strings.Repeat(" ", by), name, indented(value, by))
	}
	return out.String()
}

func (a *author) yaml() string {
	var out strings.Builder
	out.WriteString(a.one([]string{"", "---\n", "# note\n"}))
	group := func(name string, by int) {
		fmt.Fprintf(&out, "%s%s:\n", strings.Repeat(" ", by), name)
		written := map[string]bool{}
		fmt.Fprintf(&out, "%s  hosts:\n", strings.Repeat(" ", by))
		for range a.IntN(3) {
			host := a.one(append([]string{"a machine (old)"}, hostPatterns...))
			if written[host] {
				continue
			}
			written[host] = true
			fmt.Fprintf(&out, "%s    %q:\n%s", strings.Repeat(" ", by), host, a.variables(ofHost, a.IntN(4), by+6))
		}
		if variables := a.variables(ofGroup, a.IntN(4), by+4); variables != "" {
			fmt.Fprintf(&out, "%s  vars:\n%s", strings.Repeat(" ", by), variables)
		}
	}
	group(all, 0)
	out.WriteString("  children:\n")
	for by, name := range authored[:1+a.IntN(3)] {
		group(name, 4+4*by)
		out.WriteString(strings.Repeat(" ", 4+4*by) + "  children:\n")
	}
	group("db", 16)
	group("cache_1", 0)
	return out.String()
}

func (a *author) script() string {
	hosts := []string{"alone", "web01.example.org", "db-b", "10.0.0.1", "i-0123", "2001:db8::1", "Windows Server (2019)", "db:old", "web [new], 2"}
	values := []any{1, -1.5, 1e30, true, nil, "", "text", "yes", "1", "é \U0001f600 \n\t", []any{1, "a", nil}, map[string]any{"k": map[string]any{"l": 2}}, "{{ x }}", map[string]any{"__ansible_unsafe": "{{ x }}"}}
	variables := func(kind string) map[string]any {
		some := map[string]any{}
		for range a.IntN(4) {
			some[a.name(kind)] = values[a.IntN(len(values))]
		}
		return some
	}
	printed := map[string]any{}
	for i, name := range append([]string{"tag:web", "Ubuntu Linux (64-bit)"}, authored...) {
		members := []string{}
		for range a.IntN(4) {
			members = append(members, a.one(hosts))
		}
		switch {
		case a.maybe(4):
			printed[name] = members
		case i < len(authored):
			printed[name] = map[string]any{"hosts": members, "vars": variables(ofGroup), "children": []string{authored[len(authored)-1]}}
		default:
			printed[name] = map[string]any{"hosts": members}
		}
	}
	printed["all"] = map[string]any{"hosts": []string{"alone", "i-0123", "db-b"}, "vars": variables(ofGroup)}
	printed["a_host"] = map[string]any{"of_a_host": 1}
	hostvars := map[string]any{"in-no-group": map[string]any{"x": 1}}
	for _, host := range hosts {
		hostvars[host] = variables(ofHost)
	}
	one, err := json.Marshal(hostvars["db-b"])
	if err != nil {
		panic(err)
	}
	if !a.maybe(16) { // else the script is asked about each host
		printed["_meta"] = map[string]any{"hostvars": hostvars}
	}
	listed, err := json.MarshalIndent(printed, "", a.one([]string{"", "  "}))
	if err != nil {
		panic(err)
	}
	return fmt.Sprintf("#!/bin/sh\n[ \"$2\" != db-b ] || { cat <<'END'\n%s\nEND\nexit; }\n[ \"$1\" = --list ] || { echo '{}'; exit; }\ncat <<'END'\n%s\nEND\n", one, listed)
}

// connectionLines say how a host is reached, by all names that Ansible knows.
var connectionLines = []string{
	"ansible_host: 192.0.2.1", "ansible_ssh_host: 192.0.2.2", "ansible_port: 2201", `ansible_port: "2203"`, "ansible_ssh_port: 2202", "ansible_user: new", "ansible_ssh_user: old",
	"ansible_password: new", "ansible_ssh_pass: older", "ansible_ssh_password: old", "ansible_private_key_file: /new", "ansible_ssh_private_key_file: /old",
	"ansible_host_key_checking: no", "ansible_host_key_checking: 1", "ansible_host_key_checking: 'F'", "ansible_ssh_host_key_checking: y", "ansible_ssh_host_key_checking: 0",
	"ansible_become_user: new", "ansible_sudo_user: old", "ansible_become_password: new", "ansible_become_pass: older", "ansible_sudo_pass: old",
}

// varsFile writes the variables of a group or a host, or none.
func (a *author) varsFile(path string) {
	if a.maybe(2) {
		return
	}
	text := a.one([]string{"", "---\n", "# note\n"}) + a.variables(inFile, 1+a.IntN(6), 0)
	if a.maybe(3) {
		text += a.one(connectionLines) + "\n"
	}
	switch a.IntN(6) {
	case 0:
		a.files[path+"/10.yml"] = a.saved(text, true)
		a.files[path+"/20"] = a.saved(a.variables(inFile, 3, 0), true)
		a.files[path+"/.hidden.yml"] = "x: 1\n"
	case 1:
		a.files[path+".json"] = `{"` + a.name(inFile) + `": [1e3, "\ud83d\ude00", true, {"a": null}]}`
	case 2:
		a.files[path] = a.saved(text, true)
	case 3:
		a.files[path+".yaml"] = a.saved(text, true)
	default:
		a.files[path+".yml"] = a.saved(text, true)
	}
}

// saved returns the text as one of many editors saves it.
func (a *author) saved(text string, yaml bool) string {
	text = strings.ReplaceAll(text, "\n", a.one([]string{"\n", "\n", "\n", "\n", "\n", "\n", "\r\n", "\r\n", "\r"}))
	if yaml && a.maybe(5) {
		text = "\ufeff" + text
	}
	return text
}

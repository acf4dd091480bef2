package cli_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
)

// A journey takes a value from a source along some routes to the tasks that show it. Sources and routes
// return YAML tasks, and pass an expression for the value to what follows them.
type (
	journey struct {
		project
		id    string // makes the names of its variables and files unique
		value string
		vars  map[string]string // for group_vars, as YAML
	}
	sequel func(expression string) (tasks string)
)

// expand fills in a journey's ID, and the expression that it has come to.
func (j *journey) expand(text, expression string) string {
	return strings.NewReplacer("ID", j.id, "EXPR", expression).Replace(text) + "\n"
}

// define sets a variable of the inventory.
func (j *journey) define(name, yaml string) { j.vars[strings.ReplaceAll(name, "ID", j.id)] = yaml }

// file writes some tasks, and returns the template for their path.
func (j *journey) file(name, tasks string) string {
	j.write("tasks/"+j.id+name+".yml", tasks)
	return "{{ playbook_dir }}/tasks/" + j.id + name + ".yml"
}

// role writes a role, and returns its name.
func (j *journey) role(name, options, tasks string) string {
	j.write("roles/"+name+j.id+"/tasks/main.yml", tasks)
	j.write("roles/"+name+j.id+"/meta/argument_specs.yml", j.expand("argument_specs: {main: {options: {"+options+"}}}", ""))
	return name + j.id
}

const ordinary = "ordinary" // the source that is no secret, and so shows that a route gets its value out

// printable has the sources whose values debug shows, and told finds its messages.
var (
	printable = []string{"name", "key", "generated"}
	told      = regexp.MustCompile(`TOLD [\w+/=-]+`)
)

var journeySources = map[string]func(*journey, sequel) string{
	ordinary: func(j *journey, next sequel) string {
		j.define("plain_ID", j.value)
		return next("plain_" + j.id)
	},
	"vault": func(j *journey, next sequel) string {
		sealed, err := ansiblevault.Encrypt(j.value, "vault password", []byte("salt"), "")
		if err != nil {
			j.Fatal(err)
		}
		j.define("sealed_ID", fmt.Sprintf("!vault %q", sealed))
		return next("sealed_" + j.id)
	},
	"name": func(j *journey, next sequel) string {
		name := j.id + []string{"_password", "_pwd", "_pw", "_access_key", "_token"}[len(j.vars)%5]
		j.define(name, j.value)
		return next(name)
	},
	"key": func(j *journey, next sequel) string {
		j.define("users_ID", "[{name: bob, password: "+j.value+"}]")
		return next("users_" + j.id + "[0].password")
	},
	"generated": func(j *journey, next sequel) string {
		j.write("data/"+j.id, j.value)
		return j.expand(`- set_fact: {drawn_ID: "{{ lookup('password', 'data/ID') }}"}`, "") + next("drawn_"+j.id)
	},
	"register": func(j *journey, next sequel) string {
		j.write("data/"+j.id, j.value)
		const task = `- {command: "cat {{ playbook_dir }}/data/ID", register: made_ID, no_log: true, check_mode: false, changed_when: false}`
		return j.expand(task, "") + next("made_"+j.id+".stdout")
	},
	"register in a loop": func(j *journey, next sequel) string {
		j.write("data/"+j.id, `{"id": "`+j.value+`"}`)
		const task = `- {slurp: {src: "{{ playbook_dir }}/data/{{ item }}"}, loop: [ID], register: read_ID, no_log: true}`
		return j.expand(task, "") + next("(read_"+j.id+".results[0].content | b64decode | from_json).id")
	},
	"set_fact": func(j *journey, next sequel) string {
		return j.expand("- {set_fact: {set_ID: EXPR}, no_log: true}", j.value) + next("set_"+j.id)
	},
	"include_vars": func(j *journey, next sequel) string {
		j.write("data/"+j.id+".yml", j.expand("included_ID: EXPR", j.value))
		return j.expand(`- {include_vars: "{{ playbook_dir }}/data/ID.yml", no_log: true}`, "") + next("included_"+j.id)
	},
	"option": func(j *journey, next sequel) string {
		j.define("license_ID", j.value)
		return j.expand("- include_role: {name: EXPR}", j.role("spec", "license_ID: {no_log: true}", next("license_"+j.id)))
	},
	"suboption": func(j *journey, next sequel) string {
		j.define("sites_ID", "[{seed: "+j.value+"}]")
		const options = "sites_ID: {type: list, elements: dict, options: {seed: {no_log: true}}}"
		return j.expand("- include_role: {name: EXPR}", j.role("spec", options, next("sites_"+j.id+"[0].seed")))
	},
}

var journeyRoutes = map[string]func(j *journey, expression string, next sequel) string{
	"set_fact": func(j *journey, from string, next sequel) string {
		return j.expand(`- set_fact: {copy_ID: "{{ EXPR }}"}`, from) + next("copy_"+j.id)
	},
	"include with a loop": func(j *journey, from string, next sequel) string {
		const task = `- {include_tasks: "%s", loop: [{v: "{{ EXPR }}"}], loop_control: {loop_var: each_ID}}`
		return j.expand(fmt.Sprintf(task, j.file("each", next("each_"+j.id+".v"))), from)
	},
	"role parameter": func(j *journey, from string, next sequel) string {
		const task = `- {include_role: {name: %s}, vars: {given_ID: "{{ EXPR }}"}}`
		return j.expand(fmt.Sprintf(task, j.role("plain", "given_ID: {}", next("given_"+j.id))), from)
	},
	"add_host": func(j *journey, from string, next sequel) string {
		return j.expand(`- add_host: {name: added_ID, v_ID: "{{ EXPR }}"}`, from) + next("hostvars.added_"+j.id+".v_"+j.id)
	},
	"result": func(j *journey, from string, next sequel) string {
		return j.expand(`- {debug: {msg: "TOLD {{ EXPR }}"}, register: echo_ID}`, from) + next("echo_"+j.id+".msg[5:]")
	},
	"filter": func(j *journey, from string, next sequel) string { return next("(" + from + " | upper)") },
}

// otherHost is the route through hostvars, from a play on one host to a play on another.
const otherHost = "hostvars"

const journeyEnd = `
- {name: "Show {{ carried }}", debug: {msg: ["TOLD {{ carried }}", "TOLD {{ carried | b64encode }}"]}}
- {name: Guard, fail: {}, when: carried == ""}
- {name: Assert, assert: {that: item == ""}, loop: ["{{ carried }}"], ignore_errors: true}
- {name: Fail, shell: "echo {{ carried }}; false", ignore_errors: true, when: acts}
- {name: Write, copy: {dest: "{{ playbook_dir }}/out/{{ id }}", content: "{{ carried }}\n", mode: "0644"}, when: acts}
`

// itinerary is a playbook of journeys.
type itinerary struct {
	project
	secrets, shown map[string]string // descriptions, by value
	written        map[string]string // values, by the ID of their journey
}

// newItinerary sends a value from each source along each route, and then along a random one.
func newItinerary(t *testing.T, random *rand.Rand) itinerary {
	it := itinerary{project{t, t.TempDir()}, map[string]string{}, map[string]string{}, map[string]string{}}
	vars, routes := map[string]string{}, slices.Sorted(maps.Keys(journeyRoutes))
	var first, second string
	for _, source := range slices.Sorted(maps.Keys(journeySources)) {
		acting := random.IntN(len(routes) + 1) // tasks on a host take longer
		for i, route := range append(routes, otherHost) {
			j := &journey{it.project, fmt.Sprint("j", len(it.secrets)+len(it.shown)), "", vars}
			for range 14 {
				j.value += string("abcdefghijklmnopqrstuvwxyz"[random.IntN(26)])
			}
			j.value += "-" + j.id + "x"
			then := routes[(i+1+random.IntN(len(routes)-1))%len(routes)]
			end := func(from string) string {
				const task = `- {include_tasks: "{{ playbook_dir }}/end.yml", vars: {carried: "{{ EXPR }}", id: ID, acts: %t}}`
				return j.expand(fmt.Sprintf(task, i == acting), from)
			}
			rest := func(from string) string { return journeyRoutes[then](j, from, end) }
			if route == otherHost {
				first += journeySources[source](j, func(from string) string { return j.expand(`- set_fact: {sent_ID: "{{ EXPR }}"}`, from) })
				second += rest("hostvars.a.sent_" + j.id)
			} else {
				second += journeySources[source](j, func(from string) string { return journeyRoutes[route](j, from, rest) })
			}
			if i == acting {
				it.written[j.id] = j.value
			}
			if about := source + " through " + route + " and " + then; source == ordinary {
				it.shown[j.value] = about
			} else {
				it.secrets[j.value] = about
			}
		}
	}
	var defined strings.Builder
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		defined.WriteString(name + ": " + vars[name] + "\n")
	}
	it.write("group_vars/all.yml", defined.String())
	it.write("first.yml", first)
	it.write("second.yml", second)
	it.write("end.yml", journeyEnd)
	it.writeSite("- {hosts: a, gather_facts: false, tasks: [import_tasks: first.yml]}\n- {hosts: b, gather_facts: false, tasks: [import_tasks: second.yml]}")
	return it
}

// writeSite writes a playbook for the hosts a, b and web-front-1, each of which has its own queue.
func (p project) writeSite(playbook string) {
	hosts := map[string]map[string]string{}
	for _, name := range []string{"a", "b", "web-front-1"} {
		hosts[name] = map[string]string{"ansible_connection": "local", "hrun_queue": name, "hrun_state": p.dir + "/state/" + name}
	}
	listed, _ := json.Marshal(hosts) // of strings
	p.write("hosts.yaml", "all: {hosts: "+string(listed)+"}")
	p.write("site.yml", playbook)
	p.write("extra.yml", "{}")
	p.write("password", "vault password")
	p.write("out/.keep", "")
}

// outputs runs commands that must succeed, and returns what they have printed.
func (p project) outputs(commands string, workers bool) (text string) {
	ctx := p.Context()
	if workers {
		engine := &durabletest.Engine{Work: func(ctx context.Context, _ string) error {
			if status, out := p.run(ctx, commands); status != 0 {
				return errors.New(out)
			}
			return nil
		}}
		defer engine.Wait()
		ctx = engine.Client(ctx)
	}
	for command := range strings.SplitSeq(commands, ";") {
		status, out := p.run(ctx, command)
		if status != 0 {
			p.Fatalf("%s: exit code %d\n%s", command, status, out[max(0, len(out)-4000):])
		}
		text += out
	}
	return text
}

// stored returns all that hrun has kept, on the control node and on the hosts.
func (p project) stored() (text string) {
	for _, top := range []string{"hrun", "state", "saved", "page.html"} {
		_ = filepath.WalkDir(filepath.Join(p.dir, top), func(path string, d fs.DirEntry, err error) error { // each may be missing
			if err == nil && d.Type().IsRegular() {
				text += p.read(strings.TrimPrefix(path, p.dir))
			}
			return nil
		})
	}
	return text
}

func TestSecrecyFollowsTheValue(t *testing.T) {
	const explain = "hrun explain ./site.yml b carried -i ./hosts.yaml --vault-password-file ./password -v"
	seed := soak.Random(t).Uint64()
	for name, c := range map[string]struct {
		commands string
		workers  bool
	}{
		"terminal":       {commands: "HRUN_HISTORY=full hrun apply SITE -vv --diff --report ./page.html; hrun log last -vv --diff"},
		"JSON":           {commands: "hrun apply SITE -vv --diff -o json"},
		"JUnit":          {commands: "hrun apply SITE -vv --diff -o junit"},
		"plan":           {commands: "hrun plan SITE -o ./saved; hrun apply ./saved -o json --vault-password-file ./password"},
		"callback":       {commands: "ansible-playbook SITE -vv --diff"},
		"callback, JSON": {commands: "ANSIBLE_STDOUT_CALLBACK=json ansible-playbook SITE --diff"},
		"workers":        {commands: "hrun apply SITE -vv --diff -o json", workers: true},
		"explain":        {commands: explain + "; " + explain + " -o json"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			it := newItinerary(t, rand.New(rand.NewPCG(seed, 0)))
			output := it.outputs(c.commands, c.workers)
			stored := it.stored()
			text := output + stored
			unasked := told.ReplaceAllString(output, "") + stored
			lower := strings.ToLower(text)
			for value, about := range it.secrets {
				text := text
				if source, _, _ := strings.Cut(about, " through "); slices.Contains(printable, source) && name != "explain" {
					text = unasked
					if !strings.Contains(lower, "told "+value) {
						t.Errorf("%s is not printed", about)
					}
				}
				for _, form := range []string{value, strings.ToUpper(value)} {
					for _, form := range []string{form, base64.RawStdEncoding.EncodeToString([]byte(form))[:20]} {
						if at := strings.Index(text, form); at >= 0 {
							t.Errorf("%s is shown: %s", about, text[max(0, at-200):at+len(form)])
						}
					}
				}
			}
			for value, about := range it.shown {
				needsRun := strings.Contains(about, "result") || strings.Contains(about, "add_host") || strings.Contains(about, otherHost)
				if !strings.Contains(lower, value) && (name != "explain" || !needsRun) {
					t.Errorf("%s is not shown", about)
				}
			}
			for id, value := range it.written {
				if got := it.read("out/" + id); name != "explain" && !strings.EqualFold(got, value+"\n") {
					t.Errorf("the host has %q, want %q", got, value)
				}
			}
		})
	}
}

func TestOrdinaryValuesAreNotMasked(t *testing.T) {
	const words = "changed present postgres production 8080 web-front-1 db.example.org 192.0.2.17 /etc/app/app.conf 1.22.1 deploy-user non-zero return code"
	p := project{t, t.TempDir()}
	p.writeSite(`
- hosts: a
  gather_facts: false
  vars: {db_password: postgres, token_ttl: 86400000, tls_private_key: /etc/app/app.conf, update_password: on_create}
  tasks:
    - {command: "echo {{ item }}", loop: [changed, present, production, 8080, web-front-1, db.example.org, 192.0.2.17, /etc/app/app.conf, 1.22.1], register: r, no_log: true}
    - {copy: {dest: "{{ playbook_dir }}/out/file", content: x}, register: file, no_log: true}
    - {command: "false", register: api_token, ignore_errors: true, no_log: true}
    - {set_fact: {app_user: deploy-user}, no_log: true}
    - {set_fact: {all: "{{ [db_password, token_ttl, tls_private_key, update_password, api_token.rc] }}"}}
    - {include_tasks: each.yml, loop: "{{ r.results[:1] }}"}
    - {command: "echo ` + words + ` {{ playbook_dir }}/out/file 86400000 on_create"}
    - {name: Later, fail: {}, loop: [public], when: item == ""}
`)
	p.write("each.yml", `[{fail: {}, when: item.stdout == ""}]`)
	text := p.outputs("hrun apply SITE -vv", false)
	for _, want := range []string{"command: echo " + words + " " + p.dir + "/out/file 86400000 on_create\n", `item = "public"`, "item.stdout = (hidden by no_log)"} {
		if !strings.Contains(text, want) {
			t.Errorf("the output lacks %q:\n%s", want, text)
		}
	}
}

// A short value is not masked, but conditions and commands hide it by where it has come from.
func TestShortSecretsStayOutOfExplanations(t *testing.T) {
	for _, workers := range []bool{false, true} {
		p := project{t, t.TempDir()}
		p.writeSite(`
- hosts: a
  gather_facts: false
  tasks: [{command: echo Z~1, register: made, no_log: true}]
- hosts: b
  gather_facts: false
  vars: {pin: Z~2, db_pw: Z~xy}
  roles: [app]
  tasks: [{include_tasks: each.yml, loop: [0, 1], vars: {v: "{{ [hostvars.a.made.stdout, db_pw][item] }}"}}]
`)
		const tasks = `[{fail: {}, when: v == ""}, {command: "false {{ v }}", ignore_errors: true}]`
		p.write("each.yml", tasks)
		p.write("roles/app/tasks/main.yml", strings.NewReplacer("v =", "pin =", " v ", " pin ").Replace(tasks))
		p.write("roles/app/meta/argument_specs.yml", "argument_specs: {main: {options: {pin: {no_log: true}}}}")
		text := p.outputs("hrun apply SITE -vv -o json", workers) + p.outputs("hrun explain ./site.yml b pin -i ./hosts.yaml", false) + p.stored()
		if strings.Contains(text, "Z~") || !strings.Contains(text, `"pin":"(hidden by no_log)"`) {
			t.Errorf("with workers: %t\n%s", workers, text)
		}
	}
}

// A run learns secrets that its check has not, from the results of its tasks. That also moves the point at
// which a long label is cut.
func TestPlanHoldsAlthoughItsRunMasksMore(t *testing.T) {
	p := project{t, t.TempDir()}
	p.writeSite(`
- hosts: a
  gather_facts: false
  vars: {seed: first-8d41c7}
  tasks:
    - {command: "echo {{ seed }}", register: made, no_log: true, changed_when: false}
    - {copy: {dest: "{{ playbook_dir }}/out/file", content: "seed {{ item.seed }}\n", mode: "0644"}, loop: [{seed: "{{ seed }}", z: "{{ 'z' * 80 }}"}]}
`)
	p.outputs("hrun plan SITE --check-commands -o ./masked; hrun plan SITE -o ./saved", false)
	text := p.outputs("hrun apply ./saved --diff --vault-password-file ./password", false)
	if strings.Contains(text, "+seed first") || p.read("out/file") != "seed first-8d41c7\n" || strings.Contains(p.read("masked"), "8d41c7") {
		t.Errorf("the host has %q\n%s", p.read("out/file"), text)
	}
}

//go:build linux

package playbook_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// newSeriesLab has hosts that count as remote, so that their files are written as a series. Their shells
// are local all the same. Each has {{ dir }} as its home, reads .profile, and has bin as its toolbox.
func newSeriesLab(t *testing.T, hosts ...string) *lab {
	l := newLab(t, hosts...)
	l.write("hosts", strings.ReplaceAll(l.text("hosts"), " ansible_connection=local", " ansible_host=127.0.0.1"))
	l.load()
	l.options.Dialers = transport.ByKind{inventory.SSH: local.Prefix(func(h inventory.Host) []string {
		const login = `umask 022; [ ! -d ~/bin ] || export hrun_tools=$HOME/bin:; [ ! -f ~/.profile ] || . ~/.profile; exec "$@"`
		return []string{"env", "HOME=" + filepath.Join(l.dir, h.Name), "sh", "-c", login, "sh"}
	})}
	return l
}

func (l *lab) text(name string) string {
	text, _ := os.ReadFile(filepath.Join(l.dir, name))
	return string(text)
}

// program gives a host its own version of a program, which can go on with "real".
func (l *lab) program(host, name, script string) {
	const self = `read -r s </proc/$PPID/stat; set -- ${s##*") "}; echo "$3" $(cat /proc/sys/kernel/random/boot_id)`
	for name, script := range map[string]string{name: script, "hrun-self": self} {
		l.must(os.Chmod(l.write(host+"/bin/"+name, "#!/bin/sh\nreal() { PATH=/usr/bin:/bin; "+name+" \"$@\"; }\n"+script), 0o755))
	}
}

// put returns a task that writes its name to a file in {{ dir }}, with more keywords.
func put(name string, keywords ...string) string {
	return fmt.Sprintf("\n- {name: %[1]s, copy: {content: %[1]s, dest: '{{ dir }}/%[1]s', mode: '0640'}, %s}", name, strings.Join(keywords, ", "))
}

const tell = "\nhandlers: [{name: tell, shell: 'echo told >>{{ dir }}/log'}]"

func TestChangedFilesShareARoundTrip(t *testing.T) {
	t.Parallel()
	var hosts []string
	for i := range soak.Cases(2, 20) {
		hosts = append(hosts, string(rune('a'+i)))
	}
	n := soak.Cases(3, 25)
	body := tell + "\ntasks:\n- file: {path: '{{ dir }}/d', state: directory}"
	for i := range n {
		body += put(fmt.Sprint("d/c", i), "notify: tell", "register: r")
	}
	body += fmt.Sprintf(`
- {template: {src: t.j2, dest: "{{ dir }}/d/t{{ item }}"}, loop: &all "{{ range(%d) | list }}", notify: tell, register: many}
- {command: "false", when: false}
- {lineinfile: {path: "{{ dir }}/d/l{{ item }}", line: x, create: true}, loop: *all}
- {file: {path: "{{ dir }}/d/s{{ item }}", src: /, state: link}, loop: *all}`, n)
	for name, c := range map[string]struct {
		hosts    []string
		strategy string
	}{"alone": {hosts[:1], "linear"}, "linear": {hosts, "linear"}, "free": {hosts, "free"}} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, c.hosts...)
			l.write("t.j2", "{{ item }} of {{ inventory_hostname }}")
			for host, got := range l.apply(l.play("\nstrategy: " + c.strategy + body)).Hosts {
				if got.Changed != 4*n+2 || got.Trips != 4 { // the lock, the probes, the changes, and the handler
					t.Errorf("%s: %+v", host, got.Counts)
				}
				l.expect(l.read(host+"/d/t2")+", "+l.read(host+"/log"), "2 of "+host+", told")
			}
		})
	}
}

func TestEditsOfOneFileTakeOneRoundTripEach(t *testing.T) {
	l := newSeriesLab(t, "a")
	site := l.play("\ntasks: [{lineinfile: {path: '{{ dir }}/log', line: '{{ item }}', backup: true}, loop: [x, y, z]}" +
		", {file: {path: '{{ dir }}/log', mode: '0600'}}, {file: {path: '{{ dir }}/log', state: absent}}]")
	if a := l.apply(site).Hosts["a"]; a.Changed != 5 || a.Trips != 7 {
		t.Errorf("%+v", a.Counts)
	}
}

func TestHostThatIsInSyncHoldsUpNoChain(t *testing.T) {
	l := newSeriesLab(t, "a", "b")
	body := "\ntasks:"
	for i := range 12 {
		name := fmt.Sprint("f", i)
		body += put(name)
		l.must(os.Chmod(l.write("b/"+name, name), 0o640))
	}
	if a := l.apply(l.play(body)).Hosts["a"]; a.Changed != 12 || a.Trips != 5 { // the first file goes alone
		t.Errorf("%+v", a.Counts)
	}
}

func TestEditsInStepNeedNoProbeOfTheirOwn(t *testing.T) {
	l := newSeriesLab(t, "a", "b")
	site := l.play("\nmax_fail_percentage: 0\ntasks:\n- file: {path: '{{ dir }}/d', state: directory}" + put("d/x") + put("y") + put("z"))
	for host, got := range l.apply(site).Hosts {
		if got.Changed != 4 || got.Trips != 6 { // the lock, the probes, and one for each task
			t.Errorf("%s: %+v", host, got.Counts)
		}
	}
}

func TestHostsInStepProbeTheirNextTaskEarly(t *testing.T) {
	l := newSeriesLab(t, "a", "b")
	got := l.apply(l.play(`
max_fail_percentage: 0
tasks:
- {command: "true", delegate_to: localhost}
- {file: {path: "{{ dir }}/d", state: directory}}
- {command: "true"}
- {copy: {content: x, dest: "{{ dir }}/d/{{ item }}"}, loop: [x, y, z]}
- {file: {path: "{{ dir }}/link", src: "{{ dir }}/d/z", state: link}}`))
	for _, host := range []string{"a", "b"} {
		l.expect(l.read(host+"/link"), "x")
		if got.Hosts[host].Trips != 6 { // the lock, and one for each task
			t.Errorf("%s: %+v", host, got.Hosts[host].Counts)
		}
	}
}

func TestTaskProbedEarlySeesTheChangesOfAllHosts(t *testing.T) {
	t.Parallel()
	for name, keyword := range map[string]string{"own": "", "delegated": ", delegate_to: localhost"} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a", "b")
			l.write("a/log", "kept\n")
			l.apply(l.play(`
max_fail_percentage: 0
tasks:
- {shell: "[ {{ inventory_hostname }} = a ] || { sleep 0.3; echo other >{{ hostvars.a.dir }}/log; }"` + keyword + `}
- {lineinfile: {path: "{{ dir }}/log", line: kept, create: true}}`))
			l.expect(l.read("a/log"), "other kept")
		})
	}
}

func TestOutdatedObservationDecidesNothing(t *testing.T) {
	l := newSeriesLab(t, "a", "b")
	l.apply(l.play(tell + `
max_fail_percentage: 0
tasks:
- {file: {path: "{{ dir }}/d", state: directory}}
- {shell: "cd {{ dir }}; printf same >same; chmod 640 same; echo first >lines; touch made"}` + put("same", "notify: tell") + `
- {lineinfile: {path: "{{ dir }}/lines", line: second, create: true}}
- {shell: "echo ran >>{{ dir }}/log", args: {creates: "{{ dir }}/made"}}`))
	for _, host := range []string{"a", "b"} {
		l.expect(l.read(host+"/lines")+", "+l.read(host+"/log"), "first second, ")
	}
}

func TestNoEditFollowsOneThatHasFailed(t *testing.T) {
	t.Parallel()
	const last = "\n- {shell: 'echo ran >>{{ dir }}/log'}"
	for name, c := range map[string]struct{ program, script, task string }{
		"rename":            {"mv", `case $* in *bad*) exit 1 ;; esac; real "$@"`, put("bad")},
		"validator":         {"true", "", "\n- {name: bad, copy: {content: x, dest: '{{ dir }}/bad', validate: 'false %s'}}"},
		"mode in a series":  {"chmod", `case $* in *704*) exit 0 ;; esac; real "$@"`, strings.Replace(put("bad"), "0640", "0704", 1)},
		"owner in a series": {"chown", "", strings.Replace(put("bad"), "mode:", "owner: '4321', mode:", 1)},
		"directory":         {"chmod", `case $* in *bad*) exit 0 ;; esac; real "$@"`, "\n- {name: bad, file: {path: '{{ dir }}/bad', state: directory, mode: '0701'}}"},
		"time":              {"touch", `real "$(for a; do :; done; echo "$a")"`, "\n- {name: bad, file: {path: '{{ dir }}/bad', state: directory, modification_time: '202001010000.00'}}"},
		"missing handler":   {"true", "", "\n- {name: bad, copy: {content: '{{ item }}', dest: '{{ dir }}/{{ item }}'}, loop: [first, x], notify: \"{{ ['bad'] if item == 'first' else [] }}\"}"},
		"earlier item":      {"true", "", "\n- {name: bad, copy: {content: x, dest: '{{ dir }}/{{ item }}'}, loop: [no/such, x]}"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a")
			l.program("a", c.program, c.script)
			l.fails("bad", l.play("\ntasks:"+put("first")+c.task+put("later")+last))
			l.expect(l.read("a/first")+l.read("a/later")+l.read("a/log"), "first")
			if got := l.results(); !strings.HasPrefix(got, "first=changed bad") || strings.Contains(got, "later") {
				t.Error(got)
			}
		})
	}
}

func TestEditSeesWhatTheChainHasDone(t *testing.T) {
	t.Parallel()
	const show = "\n- {template: {src: t.j2, dest: '{{ dir }}/out'}}"
	for name, tasks := range map[string]string{
		"template":      "\n- copy: {content: new, dest: '{{ playbook_dir }}/t.j2'}" + show,
		"included file": "\n- copy: {content: new, dest: '{{ playbook_dir }}/part'}" + show,
		"nearer file":   "\n- copy: {content: new, dest: '{{ playbook_dir }}/templates/t.j2'}" + show,
		"linked file":   "\n- copy: {content: new, dest: '{{ playbook_dir }}/part'}\n- copy: {src: link, dest: '{{ dir }}/out'}",
		"command":       "\n- shell: echo new >{{ playbook_dir }}/part" + show,
		"validator":     "\n- copy: {content: new, dest: '{{ dir }}/x', validate: 'cp %s {{ playbook_dir }}/part'}" + show,
		"result":        "\n- {file: {path: '{{ dir }}/log', owner: '4321'}, register: r, diff: true}\n- {copy: {content: new, dest: '{{ dir }}/out'}}\n- {copy: {content: old, dest: '{{ dir }}/never'}, when: r.diff.after.owner is string}",
		"loop result":   "\n- {copy: {content: x, dest: '{{ dir }}/{{ item }}'}, loop: [x], register: r}\n- copy: {content: \"{{ 'new' if r is changed else 'old' }}\", dest: '{{ dir }}/out'}",
		"same file":     "\n- copy: {content: new, dest: '{{ dir }}/out'}\n- copy: {content: old, dest: '{{ dir }}/out', force: false}",
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(tasks, "owner:") {
				testenv.NeedRoot(t)
			}
			l := newSeriesLab(t, "a")
			l.write("t.j2", "{% include 'part' %}")
			l.write("part", "old")
			l.write("templates/other", "")
			l.must(os.Symlink("part", filepath.Join(l.dir, "link")))
			l.apply(l.play("\ntasks:" + put("first") + tasks))
			l.expect(l.read("a/out")+l.read("a/never"), "new")
		})
	}
}

func TestEditFollowsAChangeOfTheLogin(t *testing.T) {
	t.Parallel()
	const profile = "\n- copy: {content: umask 077, dest: '{{ dir }}/.profile'}"
	for name, c := range map[string]struct{ tasks, files string }{
		"same series": {profile, "y, z"},
		"next series": {profile, "sub/y, sub/z"},
		"last link":   {profile, "sub/z"},
		"later chain": {profile + "\n- meta: noop", "x, y, z"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a")
			l.write("a/sub/other", "")
			l.apply(l.play("\ntasks:" + c.tasks + "\n- {copy: {content: x, dest: '{{ dir }}/{{ item }}'}, loop: [" + c.files + "]}"))
			for file := range strings.SplitSeq(c.files, ", ") {
				info, err := os.Stat(filepath.Join(l.dir, "a", file))
				l.must(err)
				if info.Mode() != 0o600 {
					t.Errorf("%s: %v", file, info.Mode())
				}
			}
		})
	}
}

func TestEditWhoseOutputIsLostCountsAsAChange(t *testing.T) {
	l := newLab(t, "a")
	l.logsIn(`mkdir $dir/once 2>/dev/null && { "$@" | while IFS= read -r line; do
case $line in *"start apply"*) [ -z "$seen" ] || { until [ -d $dir/two ]; do sleep 0.05; done; kill -s KILL 0; }; seen=1 ;; esac
printf '%s\n' "$line"; done; kill 0; }`)
	l.apply(l.play(tell + `
tasks:
- {name: one, file: {path: "{{ dir }}/one", state: directory}}
- {name: two, file: {path: "{{ dir }}/two", state: directory}, notify: tell}`))
	l.expect(l.results(), "one=changed two=changed tell=changed")
}

func TestSeriesThatEndsHalfwayLosesNoChange(t *testing.T) {
	l := newSeriesLab(t, "a")
	l.program("a", "mv", `case $* in *../three*) mkdir ~/once 2>/dev/null && echo other >~/one && exit 1 ;; esac; real "$@"`)
	l.apply(l.play("\ntasks:" + put("one") + put("two", "register: two") + put("three") + put("four", "when: two is changed") + put("never", "when: two is not changed")))
	l.expect(l.read("a/one")+l.read("a/never"), "one")
	l.expect(l.results(), "one=changed two=changed three=changed four=changed")
}

// The shell is killed at each rename in turn, which are those of the files and of the handler's record.
func TestKilledChainLosesNoHandler(t *testing.T) {
	t.Parallel()
	for _, at := range soak.Sample(t, 3, 1, 2, 3, 4, 5) {
		t.Run(fmt.Sprint(at), func(t *testing.T) {
			l := newSeriesLab(t, "a")
			l.program("a", "mv", fmt.Sprintf(`real "$@" || exit; echo >>~/renames; [ "$(wc -l <~/renames)" != %d ] || kill -s KILL 0`, at))
			site := l.play(tell + "\ntasks:" + put("one") + put("two", "notify: tell") + put("three", "notify: tell") +
				"\n- {copy: {content: four, dest: '{{ dir }}/four', validate: 'true %s'}, notify: tell}")
			if _, err := l.client().Apply(l.Context(), site); err == nil {
				t.Fatal("the run has survived")
			}
			l.apply(site)
			l.expect(l.read("a/one")+l.read("a/two")+l.read("a/three")+l.read("a/four")+" "+l.read("a/log"), "onetwothreefour told")
			if left, _ := filepath.Glob(filepath.Join(l.dir, "a", ".hrun.*")); len(left) > 0 {
				t.Errorf("%s is left", left)
			}
		})
	}
}

func TestAccountOfTheStartKnowsOfAnEditBeforeItIsMade(t *testing.T) {
	l := newSeriesLab(t, "a")
	l.program("a", "mv", `real "$@" || exit; case $* in *../two*) kill -s KILL 0 ;; esac`)
	l.fails("a", l.play(tell+"\ntasks:"+put("first", otherAccount)+put("one", otherAccount)+put("two", otherAccount, "notify: tell")))
	l.apply(l.play(tell + "\ntasks: [command: 'true']"))
	l.expect(l.read("a/two")+" "+l.read("a/log"), "two told")
}

// Host b is slow, and cannot write the file "fails".
func TestNoHostPassesATaskThatItCouldTellFrom(t *testing.T) {
	t.Parallel()
	const (
		onA, onB = "when: inventory_hostname == 'a'", "when: inventory_hostname == 'b'"
		look     = "shell: 'cat {{ playbook_dir }}/a/later >{{ playbook_dir }}/a/log || :'"
	)
	fails := func(keywords string) string {
		return "\n- {copy: {content: x, dest: '{{ dir }}/fails'}, " + keywords + "}"
	}
	later, never := put("later"), put("log")
	for name, c := range map[string]struct{ play, tasks, want string }{
		"any_errors_fatal":      {"\nany_errors_fatal: true", fails("") + never, ""},
		"fatal task":            {"", fails("any_errors_fatal: true") + never, ""},
		"later fatal task":      {"", put("first") + fails("any_errors_fatal: true") + never, ""},
		"max_fail_percentage":   {"\nmax_fail_percentage: 0", fails("") + never, ""},
		"limit of the run":      {"", fails("") + never, ""},
		"end of the play":       {"", put("first") + "\n- {meta: end_play}" + never, ""},
		"run_once":              {"", put("first") + "\n- {copy: {content: '{{ inventory_hostname }}', dest: '{{ dir }}/../a/log'}, run_once: true}", "a"},
		"command of another":    {"", put("first") + "\n- {" + look + ", " + onB + "}" + later, ""},
		"validator of another":  {"", put("first") + "\n- {copy: {content: x, dest: '{{ dir }}/x', validate: \"sh -c 'cat {{ dir }}/../a/later >{{ dir }}/../a/log; :' %s\"}, " + onB + "}" + later, ""},
		"rescue of another":     {"", "\n- {block: [{copy: {content: x, dest: '{{ dir }}/fails'}}], rescue: [{" + look + "}]}" + later, ""},
		"later rescue":          {"", put("first") + "\n- {block: [{copy: {content: x, dest: '{{ dir }}/fails'}}], rescue: [{" + look + "}]}" + later, ""},
		"ignored failure":       {"", fails("ignore_errors: true, register: r") + "\n- {copy: {content: b, dest: '{{ playbook_dir }}/a/log'}, when: not r.changed}" + put("log", onA), "log"},
		"later ignored failure": {"", put("first") + fails("ignore_errors: true, register: r") + "\n- {" + look + ", when: r is failed}" + later, ""},
		"hostvars":              {"", put("first", "register: r") + "\n- copy: {content: \"{{ 'set' if hostvars.b.r is defined else 'unset' }}\", dest: '{{ dir }}/log'}", "set"},
		"ansible_play_hosts":    {"", fails("") + "\n- copy: {content: '{{ ansible_play_hosts | join }}', dest: '{{ dir }}/log'}", "a"},
		"shared file":           {"", put("first") + "\n- {copy: {content: b, dest: '{{ playbook_dir }}/a/log'}, " + onB + "}" + put("log", onA), "log"},
		"file at another place": {"", put("first") + "\n- {copy: {content: b, dest: '{{ dir }}/mount/log'}, " + onB + "}" + put("log", onA), "log"},
		"source":                {"", put("first") + "\n- {copy: {content: new, dest: '{{ playbook_dir }}/source'}, " + onB + "}\n- {copy: {src: source, dest: '{{ dir }}/log'}, " + onA + "}", "new"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a", "b")
			l.write("source", "old")
			l.program("b", "mv", `sleep 0.2; case $* in *fails*) exit 1 ;; esac; real "$@"`)
			l.must(os.Symlink("../a", filepath.Join(l.dir, "b/mount")))
			if name == "limit of the run" {
				l.options.MaxFail = recipes.Hosts(0)
			}
			_, _ = l.client().Apply(l.Context(), l.play(c.play+"\ntasks:"+c.tasks+put("last"))) // some of the plays fail
			l.expect(l.read("a/log"), c.want)
			if !strings.Contains(l.results(), "=changed") {
				t.Error("nothing has run")
			}
		})
	}
}

func TestOneForkKeepsTheOrderOfTheHosts(t *testing.T) {
	l := newSeriesLab(t, "a", "b")
	l.options.Forks = 1
	l.apply(l.play("\ntasks:\n- lineinfile: {path: '{{ playbook_dir }}/a/log', line: '{{ inventory_hostname }}'}" + put("x", "when: inventory_hostname == 'a'")))
	l.expect(l.read("a/log"), "a b")
}

// A play with ignore_unreachable chains nothing, so it gives the expected result of a chain.
func TestChainsOfEditsChangeNoResult(t *testing.T) {
	t.Parallel()
	tasks := []string{
		`copy: {content: "N {{ inventory_hostname }}", dest: PATH}`, `copy: {content: N, dest: PATH, force: false}`, `copy: {content: same, dest: PATH, mode: "0640"}`,
		`template: {src: t.j2, dest: PATH, follow: true}`, `copy: {src: source, dest: PATH}`, `copy: {content: N, dest: "{{ playbook_dir }}/w/source"}`,
		`copy: {content: "{{ item }}", dest: "{{ dir }}/{{ item }}"}, loop: [f, g, d/f]`, `copy: {content: N, dest: PATH, validate: "grep -q 1 %s"}`,
		`lineinfile: {path: PATH, line: N}`, `lineinfile: {path: PATH, line: N, create: true}`, `replace: {path: PATH, regexp: "[0-4]", replace: x}`,
		`file: {path: PATH, state: absent}`, `file: {path: PATH, state: touch}`, `file: {path: PATH, mode: g+w}`,
		`file: {path: PATH, state: directory, mode: "0750"}`, `file: {path: "{{ dir }}/d", state: directory}`, `file: {path: PATH, src: g, state: link, force: true}`,
		`shell: "cat {{ dir }}/f >>{{ dir }}/log; echo N >{{ dir }}/h"`, `stat: {path: PATH}`, `set_fact: {word: N}`,
		`shell: "echo N >>{{ playbook_dir }}/w/{{ inventory_hostname }}/g", delegate_to: localhost`,
	}
	paths := []string{`"{{ dir }}/f"`, `"{{ dir }}/g"`, `"{{ dir }}/h"`, `"{{ dir }}/d"`, `"{{ dir }}/d/f"`, `"{{ dir }}/nN"`, `"{{ dir }}/nN"`, `"{{ dir }}/nN"`, `"{{ dir }}/../common"`}
	keywords := []string{"", "", "", ", notify: tell", ", register: r", ", when: r is defined and r is changed", ", when: inventory_hostname == 'b'"}
	var seeds []uint64
	for seed := range uint64(40) {
		seeds = append(seeds, seed)
	}
	for _, seed := range soak.Sample(t, 4, seeds...) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random, hosts := rand.New(rand.NewPCG(seed, 0)), []string{"a", "b"}[:1+seed%2]
			pick := func(from []string) string { return from[random.IntN(len(from))] }
			body := tell + "\nvars: {dir: '{{ playbook_dir }}/w/{{ inventory_hostname }}'}\ntasks:"
			if seed%4 == 3 { // no host goes ahead, so edits are sent on outdated observations
				body = "\nmax_fail_percentage: 0" + body
			}
			for n := range 12 {
				task := strings.NewReplacer("PATH", pick(paths), "src: source", "src: w/source").Replace(pick(tasks) + pick(keywords))
				if strings.Contains(task, "common") || strings.Contains(task, "/w/source") { // only one host, or they would race
					task, _, _ = strings.Cut(task, ", when:")
					task += ", when: inventory_hostname == '" + pick(hosts) + "'"
				}
				body += fmt.Sprintf("\n- {name: t%d, %s}", n, strings.ReplaceAll(task, "N", fmt.Sprint(n)))
			}
			l := newSeriesLab(t, hosts...)
			l.write("t.j2", "{{ word | default('none') }}")
			run := func(keyword string) (state string) {
				l.must(os.RemoveAll(filepath.Join(l.dir, "w")))
				for _, name := range []string{"source", "a/f", "a/g", "b/f", "b/h"} {
					l.write("w/"+name, "0 "+name)
				}
				_, err := l.client().Apply(l.Context(), l.play("\nignore_errors: true"+keyword+body))
				slices.SortStableFunc(l.events, func(a, b report.Event) int { return strings.Compare(a.Host, b.Host) })
				for _, e := range l.events {
					if e.Kind == report.Task {
						state += fmt.Sprintln(e.Host, e.Task, e.Result, e.Steps)
					}
				}
				l.must(err, filepath.Walk(filepath.Join(l.dir, "w"), func(name string, info fs.FileInfo, err error) error {
					name, _ = filepath.Rel(l.dir, name)
					state += fmt.Sprintf("%s %v %q\n", name, info.Mode(), l.text(name))
					return err
				}))
				return state
			}
			if got, want := run(""), run("\nignore_unreachable: true"); got != want {
				t.Errorf("%s\nchained:\n%s\none by one:\n%s", body, got, want)
			}
		})
	}
}

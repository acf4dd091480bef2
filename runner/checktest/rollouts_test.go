//go:build soak

package checktest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
)

// A rollout updates these hosts in batches, and delegates to the balancer.
func webHosts() []string { return []string{"a", "b", "c", "d"} }

const balancer = "lb"

func TestSoakRollouts(t *testing.T) {
	site := func(t *testing.T) site { return machinesSiteOf(t, append(webHosts(), balancer)...) }
	family{generate: rollout, language: playbooks(), site: site, seeds: 300, tags: " -tags soak"}.test(t)
}

// The same playbooks must report what Ansible reports, and leave the same files.
func TestSoakRolloutsWithAnsible(t *testing.T) {
	const root = "{{ shared | dirname }}"
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, "seed"), 0o755))
	first, last := seedsUpTo(t, 50)
	for seed := first; seed <= last; seed++ {
		s := rollout(newDice(uint64(seed)), root)
		start := "cd {{ dir }} && { umask 022; mkdir -p ../control\n" + strings.Join(s.start, "\n") + "\n}; true"
		hosts := append(webHosts(), balancer)
		s.stages = slices.Insert(s.stages, 0, stage{hosts: hosts, steps: []step{{name: "start", action: fmt.Sprintf("raw: %q", start)}}})
		text := fmt.Sprintf("# test: current\n# test: generated\n# test: hosts %s\n-- app.j2 --\n%s-- site.yml --\n%s",
			strings.Join(hosts, " "), appTemplate, playbookSource(root, s))
		write(t, dir, fmt.Sprintf("seed/%d.txtar", seed), text)
	}
	cases := playbooktest.Load(t, dir, func(playbooktest.Case) bool { return true })
	if t.Run("Ansible", func(t *testing.T) { playbooktest.Record(t, cases, true) }) {
		t.Run("hrun", func(t *testing.T) { playbooktest.Replay(t, cases) })
	}
}

// rollouts generates the tasks for which hrun guesses or overlaps work: audits whose replies decide what
// follows, tasks that several hosts delegate to one, and edits while hosts are in step.
type rollouts struct {
	*fileModules
	audit string      // the name of the last one
	next  func() step // what is likely to follow the last task; may be nil
}

func rollout(d dice, root string) scenario {
	s := tree{d}.scenario()
	s.stateOnly, s.unmodeled = false, true
	s.start = slices.DeleteFunc(s.start, func(command string) bool { return strings.Contains(command, "../") })
	for range 3 { // so that hosts differ in their replies, their changes and their failures
		other := pick(d, "rm -f new.conf", ": >db.conf", tree{d}.writeCommand("app.conf"))
		s.start = append(s.start, fmt.Sprintf(`[ "$(basename "$PWD")" != %s ] || { %s; }`, pick(d, webHosts()...), other))
	}
	s.handlers = []step{
		{name: "h01", action: call("lineinfile", "path", "{{ dir }}/app.conf", "line", "reloaded=1", "create", "true")},
		{name: "h02", action: call("shell", "cmd", "echo h02 >>{{ dir }}.log")},
	}
	a := &author{dice: d, tolerant: 60, handlers: s.handlers}
	r := &rollouts{fileModules: &fileModules{tree: tree{d}, author: a, root: root}}
	st := stage{hosts: webHosts()}
	var kinds []func() step
	if d.percent(45) { // replies are only assumed for a host that is alone in its batch
		st.hosts, st.options = st.hosts[:d.between(1, 2)], []option{{"serial", "1"}}
		kinds = []func() step{r.inspect, r.inspect, r.inspect, r.inspect, r.react, r.command, r.edit, r.visit}
	} else {
		st.options = []option{{"serial", pick(d, "2", "2", "3", "[1, 3]", "'50%'", "4")}}
		r.next = r.visit // as if to drain the host
		kinds = []func() step{r.edit, r.edit, r.edit, r.edit, r.visit, r.visit, r.visit, r.command, r.inspect, r.stumble}
	}
	st.options = append(st.options, pick(d,
		option{"max_fail_percentage", "0"}, option{"max_fail_percentage", "34"}, option{"max_fail_percentage", "50"},
		option{"any_errors_fatal", "true"}, option{"force_handlers", "true"},
	))
	a.task = func() step {
		next := r.next
		r.next = nil
		if next != nil && d.percent(75) {
			return next()
		}
		return pick(d, kinds...)()
	}
	st.steps = a.steps(d.between(6, 9), 0)
	s.stages = []stage{st}
	return s
}

// note returns a command that logs the current task, and a word.
func (r *rollouts) note(word string) string {
	return fmt.Sprintf("echo %d %s >>{{ dir }}.log", r.author.count, word)
}

// inspect is an audit. Most find nothing, and the items of a loop mostly find the same.
func (r *rollouts) inspect() (s step) {
	r.audit, r.next = fmt.Sprintf("t%02d", r.author.count), r.react
	path := r.path()
	if r.percent(25) {
		path = r.in("{{ item }}")
		same := r.file()
		s.set("loop", fmt.Sprintf("[%s, %[1]s, %[1]s, %s]", same, r.file()))
	}
	s.action = call("shell", "cmd", fmt.Sprintf(pick(r.dice,
		"test -e %s", "test ! -d %s", "grep -qs port=1 %s", "grep -s port %s", "head -n 1 %s", "grep -s host=2 %s || true",
		"grep -s host %s >&2; true", "find %s -perm 600 -printf private",
	), path))
	s.set("changed_when", "false")
	if r.percent(85) {
		s.set("failed_when", pick(r.dice, "false", r.audit+".rc > 2", r.audit+".rc > 2", r.audit+".stdout == 'port=2'"))
	}
	if r.percent(30) {
		s.set("check_mode", "false")
	}
	return s
}

// react does what the last audit's reply calls for.
func (r *rollouts) react() (s step) {
	if r.audit == "" {
		return r.inspect()
	}
	reply := fmt.Sprintf("((%s | default({})).results | default([%[1]s | default({})]) | last)", r.audit)
	if r.percent(50) {
		reply = r.audit
	}
	parts := []string{reply + ".rc | default(9)", reply + ".stdout | default('') | length", reply + ".stderr | default('') | length"}
	value := pick(r.dice, pick(r.dice, parts...), "("+strings.Join(parts, " + ")+")", "("+strings.Join(parts, " + ")+")")
	switch r.IntN(4) {
	case 0:
		s.action = call("shell", "cmd", r.note("{{ item }}"))
		s.set("loop", fmt.Sprintf(`"{{ %s.stdout_lines | default([]) }}"`, reply))
	case 1:
		s.action = call("copy", "dest", r.path(), "content", "port={{ "+value+" }}\n")
	case 2:
		s.action = call("shell", "cmd", r.note("{{ "+value+" }}"))
	default:
		s = pick(r.dice, r.edit, func() step { return step{action: call("shell", "cmd", r.note("fix"))} })()
		s.set("<<", fmt.Sprintf("{when: %q}", value+pick(r.dice, " == 0", " > 0"))) // unless the author has a condition
	}
	return s
}

func (r *rollouts) edit() step {
	return pick(r.dice, r.copy, r.copy, r.lineInFile, r.lineInFile, r.template, r.entry, r.blockInFile, r.replace)()
}

// stumble fails on some hosts.
func (r *rollouts) stumble() step {
	return step{action: call("shell", "cmd", r.note("try")+"; "+r.unlucky())}
}

func (r *rollouts) unlucky() string {
	return fmt.Sprintf("case {{ inventory_hostname }} in [%s]) exit 1 ;; esac", pick(r.dice, "a", "b", "c", "d", "ab", "bd", "cd"))
}

// visit is a delegated task. Commands may overlap, so most write only the files of their owner. Those
// that sleep keep the other hosts waiting long enough to get shells of their own.
func (r *rollouts) visit() (s step) {
	to := pick(r.dice, balancer, balancer, balancer, balancer, "a", "d")
	mine := r.root + "/" + to + "/{{ inventory_hostname }}.state"
	there := r.root + "/" + balancer + "/" // for shared files: a host of the play would edit its own out of turn
	slow := maybe(r.dice, 60, "sleep 0.1; ")
	r.next = r.edit
	switch r.IntN(10) {
	case 0, 1:
		to = balancer
		s.action = call("lineinfile", "path", there+"app.conf", "create", "true",
			"line", pick(r.dice, "{{ inventory_hostname }}=up", "port={{ inventory_hostname }}"), "regexp", maybe(r.dice, 40, "^port"))
	case 2:
		s.action = call("shell", "cmd", fmt.Sprintf("%secho %d >%s", slow, r.author.count, mine), "creates", mine)
	case 3, 4: // this outdates what the owner has seen of a file, which it then edits
		path := r.path()
		s.action = call("shell", "cmd", slow+"echo drained >>"+path)
		then := pick(r.dice, []string{"line", r.line(), "create", "true"}, []string{"line", "drained", "state", "absent"})
		r.next = func() step { return step{action: call("lineinfile", append([]string{"path", path}, then...)...)} }
	case 5:
		r.audit, r.next = fmt.Sprintf("t%02d", r.author.count), r.react
		s.action = call("shell", "cmd", slow+"cat "+mine+" 2>/dev/null")
		s.set("<<", "{changed_when: false, failed_when: false}")
	case 6:
		s.action = call("shell", "cmd", slow+r.note("try")+"; "+r.unlucky())
	case 7: // hosts must take turns, or an update is lost
		to = balancer
		s.action = call("shell", "cmd", fmt.Sprintf("seen=$(cat %sorder); %secho $seen {{ inventory_hostname }} >%[1]sorder", there, slow))
	default:
		s.action = call("shell", "cmd", fmt.Sprintf("%secho %d %s >>%s", slow, r.author.count, r.author.word(), mine))
	}
	s.set("delegate_to", to)
	if r.percent(10) {
		s.set(pick(r.dice, "run_once", "throttle"), "1")
	}
	return s
}

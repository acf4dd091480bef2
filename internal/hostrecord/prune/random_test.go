package prune_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
)

// randomTask is an entry of a list of tasks. Items is the loop that ITEMS stands for in its text.
type randomTask struct {
	text  string
	items []string
}

// randomPlay makes up tasks of which any can be left out. Several may write the same file, by several
// spellings, but always with the same content.
type randomPlay struct {
	*rand.Rand
	files map[string]string // of the project
}

func (p randomPlay) pick(choices ...string) string { return choices[p.IntN(len(choices))] }

// task returns a task, or a block or an include with one. In a dynamic include, a loop cannot be shortened.
func (p randomPlay) task(n int) randomTask {
	dir := p.pick("etc", "etc", "alias", "new", "new/deep", "etc/sub")
	name := path.Join(dir, p.pick("a", "b", "c", "d"))
	// No task describes the link itself: it is the machine's own, so as a leftover it would keep all others.
	parent := `{file: {path: "{{ r }}/` + strings.Replace(dir, "alias", "etc", 1) + `/", state: directory}}, `
	var t randomTask
	switch p.IntN(7) {
	case 0:
		t.text = `{FILE(` + name + `)}`
	case 1:
		t.text = `{name: "Task ` + strconv.Itoa(p.IntN(3)) + `", template: {src: x.j2, dest: "{{ r }}//` + name + `"}}`
	case 2:
		t.text = `{lineinfile: {path: "{{ r }}/` + name + `.conf", line: x, create: true}}`
	case 3:
		t.text = `{file: {state: link, src: /dev/null, dest: "{{ r }}/` + name + `.link"}}`
	case 4:
		t.text = `{file: {path: "{{ r }}/` + name + `.d/inner", state: directory}}`
	case 5:
		t.text = `{copy: {src: tree/, dest: "{{ r }}/` + name + `.tree/"}}`
	default:
		t.text = `{FILE(` + dir + `/{{ item }}), loop: [ITEMS]}`
		t.items = []string{"a", "b", "e", "f"}[p.IntN(3):]
	}
	list := "[" + parent + t.text + "]"
	if t.items == nil && p.IntN(3) == 0 {
		file := fmt.Sprintf("part%d.yml", n)
		p.files[file] = expand(list)
		t.text = "{" + p.pick("include_tasks", "import_tasks") + ": " + file + "}"
	} else {
		t.text = "{block: " + list + "}"
	}
	return t
}

func text(tasks []randomTask) string {
	var all []string
	for _, t := range tasks {
		all = append(all, strings.ReplaceAll(t.text, "ITEMS", strings.Join(t.items, ", ")))
	}
	return strings.Join(all, ", ")
}

// prepare gives a lab the project's files, and what every machine has.
func (p randomPlay) prepare(l *lab) {
	for name, content := range p.files {
		l.write(name, content)
	}
	l.write(l.root+"/etc/theirs", "theirs")
	l.must(os.Symlink("etc", l.root+"/alias"))
}

// TestRandomRemovals removes tasks and items from a playbook. Pruning must leave exactly what a new machine
// gets from the rest. In every second case, some tasks are skipped instead, and a file is edited; then
// pruning must keep at least what a new machine gets with those tasks, and that file.
func TestRandomRemovals(t *testing.T) {
	t.Parallel()
	seeds := soak.Random(t)
	for i := range soak.Cases(4, 200) {
		p := randomPlay{rand.New(rand.NewPCG(seeds.Uint64(), 0)), map[string]string{"x.j2": "x", "tree/one": "1", "tree/sub/two": "2"}}
		t.Run(strconv.Itoa(i), func(t *testing.T) { p.try(newLab(t), i%2 == 1) })
	}
}

func (p randomPlay) try(l *lab, withDoubts bool) {
	var all, owning, edited []randomTask
	for n := range 4 + p.IntN(6) {
		t := p.task(n)
		all = append(all, t)
		if n == 0 || p.IntN(3) == 0 {
			continue
		}
		if withDoubts && p.IntN(3) == 0 {
			owning = append(owning, t)
			t.text = strings.TrimSuffix(t.text, "}") + p.pick(", when: false}", ", tags: never}")
		} else {
			t.items = slices.DeleteFunc(slices.Clone(t.items), func(string) bool { return p.IntN(3) == 0 })
			owning = append(owning, t)
		}
		edited = append(edited, t)
	}
	l.Logf("before: %s\nafter: %s\nfiles: %v", text(all), text(edited), p.files)

	fresh := labIn(l.T, l.TempDir())
	p.prepare(fresh)
	fresh.tasks(text(owning))
	fresh.apply()
	want := fresh.tree()

	p.prepare(l)
	l.tasks(text(all))
	l.apply()
	if withDoubts {
		p.editByHand(l, want)
	}
	l.tasks(text(edited))
	l.apply(prunes, consents)
	got := l.tree()
	for name, state := range want {
		l.expect(name, got[name], state)
	}
	if !withDoubts {
		if left := missing(got, want); left != "" {
			l.Errorf("left %s: %s", left, l.listed(prunes))
		}
	}
	l.expect("pruned by a second run", l.pruned(), "")
}

// editByHand edits a file that is not wanted, if there is one, and makes it wanted.
func (p randomPlay) editByHand(l *lab, want map[string]string) {
	tree := l.tree()
	maps.DeleteFunc(tree, func(name, state string) bool { return want[name] != "" || !strings.HasPrefix(state, "-") })
	if len(tree) > 0 {
		name := p.pick(slices.Sorted(maps.Keys(tree))...)
		l.write(path.Join(l.root, name), "by hand")
		want[name] = l.tree()[name]
	}
}

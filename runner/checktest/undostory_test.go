package checktest_test

import (
	"fmt"
	"slices"
	"strings"
)

// story is a case of [TestUndoDoesNoHarm]. Its host has these directories:
//
//	conf    files and a link that the playbooks write
//	loaded  what a daemon has read of those; a handler or a conditional command copies them
//	data    the files of other programs, of which the playbooks only set the modes
//	store   an archive of someone else, which each playbook moves to its own place
//	extra   only B has it
//
// A describes all that B changes, so it leads to the same state with or without an undo.
type story struct {
	traits
	a, b              string // playbooks; $DIR is the host's directory
	start, afterwards string // scripts that run before A, and after B
}

type traits struct {
	large     bool // the archive is beyond the limit for copies
	crowded   bool // data is beyond the limit for trees
	edited    bool // another program also writes to what B has written
	fails     bool // B ends before its handlers
	automatic bool // the host undoes B by itself

	force, partial bool // the flags that follow a refusal
}

// isDisturbed reports whether an undo has a reason to refuse, or to leave something.
func (t traits) isDisturbed() bool { return t.large || t.crowded || t.edited }

const daemons = 3

// newStory gives each of the first four seeds one kind of trouble, and mixes them in the others.
func newStory(seed int) story {
	d := newDice(uint64(seed))
	has := func(ownSeed, oneIn int) bool { return seed == ownSeed || seed > 4 && d.IntN(oneIn) == 0 }
	s := story{traits: traits{edited: has(2, 2), large: has(3, 6), automatic: has(4, 3), crowded: has(0, 20), fails: has(0, 5), force: has(2, 2)}}
	s.partial = !s.force || has(0, 2)

	s.start = "mkdir conf loaded data store; : >data/table; : >data/journal; echo theirs: the start >store/old\n"
	if s.large {
		s.start += "truncate -s 65M store/old\n"
	}
	s.start += `printf '\ntheirs: the end\n' >>store/old` + "\n"
	if s.crowded {
		s.start += "seq -f data/%g 2001 | xargs touch\n"
	}

	byCommand := has(0, 3)
	a := []string{moveArchive("new", "old", byCommand), `{file: {path: $DIR/extra, state: absent}}`, `{file: {path: $DIR/data, mode: "go=", recurse: true}}`}
	b := []string{
		moveArchive("old", "new", byCommand),
		`{block: [{file: {path: $DIR/extra, state: directory}}, {copy: {dest: $DIR/extra/made, content: "B\n"}}]}`,
		pick(d, `{file: {path: $DIR/data, mode: g+rX, recurse: true}}`, `{file: {path: "$DIR/data/{{ item }}", mode: "0640"}, loop: [table, journal]}`),
	}
	for n := range daemons {
		a = append(a, configure(n, `copy: {content: "port A\n", mode: "0644"`))
		for range 1 + d.IntN(2) {
			b = append(b, configure(n, pick(d,
				`copy: {content: "port B\n"`, `copy: {content: "port C\n", mode: "0600"`, `copy: {content: "port A\n", mode: "0640"`,
				`lineinfile: {line: more, create: true`, `file: {state: absent`)))
		}
	}
	a = append(a, withCondition(d, "inline", `copy: {content: "A\n"`), withCondition(d, "link", `file: {state: link, force: true, src: A`))
	b = append(b,
		withCondition(d, "inline", pick(d, `copy: {content: "B\n"`, `lineinfile: {line: more`, `file: {state: absent`)),
		withCondition(d, "link", pick(d, `file: {state: link, force: true, src: B`, `file: {state: absent`)))
	b = append(b, `{meta: flush_handlers}`, asTask(d, appendTo("data/journal", 1)))
	d.Shuffle(len(b), func(i, j int) { b[i], b[j] = b[j], b[i] })
	b = append(b, asTask(d, appendTo("data/journal", 2)))
	if s.edited {
		edit := func(n int) string {
			return appendTo(pick(d, "conf/0", "conf/1", "extra/made", "extra/other", "store/new"), n)
		}
		b = slices.Insert(b, len(b)-d.IntN(3), asTask(d, edit(3)))
		s.afterwards = pick(d, "", edit(4))
	}
	if s.fails {
		b = append(b, `{fail: {}}`)
	}
	s.a, s.b = withReloads(a), withReloads(b)
	return s
}

// configure completes the start of a task with the file and the handler of a daemon.
func configure(daemon int, start string) string {
	return fmt.Sprintf("{%s, dest: $DIR/conf/%d}, notify: reload %[2]d}", start, daemon)
}

// withCondition completes the start of a task with a path, and adds a command that loads it if it has changed.
func withCondition(d dice, name, start string) string {
	return fmt.Sprintf(`{block: [{%s, dest: $DIR/conf/%s}, register: r}, {set_fact: {kept: "{{ r }}"}},
      {shell: {cmd: '(readlink conf/%[2]s || cat conf/%[2]s) >loaded/%[2]s; true', chdir: $DIR}, when: %s, changed_when: %s}]}`,
		start, name, pick(d, "r is changed", "kept.changed"), pick(d, "true", "false"))
}

func moveArchive(from, to string, byCommand bool) string {
	from, to = "$DIR/store/"+from, "$DIR/store/"+to
	if byCommand {
		return fmt.Sprintf(`{command: {cmd: mv %s %s, removes: %[1]s}}`, from, to)
	}
	return fmt.Sprintf(`{block: [{stat: {path: %s, get_checksum: false}, register: s},
      {copy: {src: %[1]s, dest: %s, remote_src: true}, when: s.stat.exists}, {file: {path: %[1]s, state: absent}}]}`, from, to)
}

// appendTo returns the script of another program. It does nothing if the file's directory is missing.
func appendTo(file string, n int) string {
	return fmt.Sprintf("echo theirs %d in %s >>./%[2]s || true", n, file)
}

// asTask has a script run in the middle of a play. The task may or may not show which file it writes.
func asTask(d dice, script string) string {
	script = strings.Replace(script, ">>.", pick(d, ">>.", ">>$DIR"), 1)
	return fmt.Sprintf(`{shell: {cmd: %q, chdir: $DIR}, changed_when: %s}`, script, pick(d, "true", "false"))
}

func withReloads(tasks []string) string {
	text := "- hosts: a\n  gather_facts: false\n  tasks:\n  - " + strings.Join(tasks, "\n  - ") + "\n  handlers:\n"
	for n := range daemons {
		text += fmt.Sprintf("  - {name: reload %d, shell: {cmd: 'cat conf/%[1]d >loaded/%[1]d; true', chdir: $DIR}}\n", n)
	}
	return text
}

package prune_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// picks is --prune-path, with consent.
func (l *lab) picks(names ...string) func(*settings) {
	return func(o *settings) {
		o.AllowDestroy = true
		for _, name := range names {
			o.record.PrunePaths = append(o.record.PrunePaths, filepath.Join(l.root, name))
		}
	}
}

// picked applies with picks, and returns the paths that are gone afterwards.
func (l *lab) picked(names ...string) string {
	l.Helper()
	before := l.tree()
	l.apply(l.picks(names...))
	return missing(before, l.tree())
}

// withRemovedRoles returns a lab that has lost two roles. One of them has replaced a file of the host.
func withRemovedRoles(t *testing.T) *lab {
	l := newLab(t)
	l.write(l.root+"/main", "stock")
	l.write("roles/firewall/tasks/main.yml", expand(`[{FILE({{ item }}), loop: [main, rules, sets]}]`))
	l.write("roles/motd/tasks/main.yml", expand(`[{FILE(motd)}]`))
	l.tasks(`{FILE(stays)}, {import_role: {name: firewall}}, {include_role: {name: motd}}`)
	l.apply()
	l.tasks(`{FILE(stays)}`)
	return l
}

func TestRoleStaysTogether(t *testing.T) {
	l := withRemovedRoles(t)
	l.expect("listed", l.listed(), "main (it existed before hrun changed it), motd, rules (main of the same role stays), sets (main of the same role stays)")
	l.expect("picked", l.picked("sets"), "sets")
	l.expect("pruned", l.pruned(), "motd")
	before := l.tree()
	l.apply(prunes, l.picks("main"))
	l.expect("with what has kept it", missing(before, l.tree()), "main, rules")
}

func TestClaimsWithoutRoles(t *testing.T) {
	l := withRemovedRoles(t)
	for name, text := range l.site().Record.Claims {
		older := regexp.MustCompile(`-rp (\w+ \S+),\w+ `).ReplaceAllString(text, "-p $1 ")
		if older == text {
			t.Fatalf("no claim has a role:\n%s", text)
		}
		l.write(filepath.Join(l.state, "record-1/claims", name), older)
	}
	l.expect("pruned", l.pruned(), "motd")
}

func TestPicks(t *testing.T) {
	l := newLab(t)
	l.write("tree/sub/one", "x")
	l.tasks(`{FILE(stays)}, {copy: {src: tree/, dest: "{{ r }}/d/"}}, {FILE(d/edited)}`)
	l.apply()
	l.write(l.root+"/d/edited", "by hand")
	l.write(l.root+"/theirs", "x")
	l.tasks(`{FILE(stays)}`)
	warnings := strings.Join(l.check(l.picks("stays", "theirs", "d")).Warnings, "\n")
	if strings.Count(warnings, "removes nothing") != 2 {
		t.Errorf("the picks that are not leftovers are not named:\n%s", warnings)
	}
	l.expect("by its directory", l.picked("stays", "theirs", "d"), "d/sub, d/sub/one")

	before := l.tree()
	made := l.plan(l.picks("d/edited"))
	l.write(l.root+"/d/edited", "after the review")
	ctx, job := l.job()
	if _, err := job.ApplyPlan(ctx, made); err == nil {
		t.Error("the plan has accepted another edit")
	}
	l.expect("by a stale plan", missing(before, l.tree()), "")
	ctx, job = l.job()
	_, err := job.ApplyPlan(ctx, l.plan(l.picks("d", "d/edited")))
	l.must(err)
	l.expect("by name", missing(before, l.tree()), "d, d/edited")
}

func TestPathOlderThanTheRecord(t *testing.T) {
	l := newLab(t)
	l.write(l.root+"/sudoers-bob", "x")
	l.tasks(admins + `[alice, bob]}}`)
	l.apply()
	l.tasks(admins + `[alice]}}`)
	l.expect("pruned", l.pruned(), "")
	l.expect("listed", l.listed(), "sudoers-bob (it is older than the host record)")
	l.expect("picked", l.picked("sudoers-bob"), "sudoers-bob")
	l.expect("afterwards", l.listed(), "")
}

func TestOnlyPruningNamesRoutineDoubts(t *testing.T) {
	l := newLab(t)
	l.write("once.yml", expand(`[{FILE({{ item }}), loop: [f]}]`))
	l.tasks(`{stat: {path: "{{ r }}/done"}, register: s}, {include_tasks: once.yml, when: not s.stat.exists}, {FILE(done)}`)
	l.apply()
	l.expect("by a check", l.listed(), "")
	l.expect("with pruning", l.listed(prunes), "f (its task may only have been left out)")
}

func TestLoopOverFindingsLeavesNothing(t *testing.T) {
	l := newLab(t)
	l.write(l.root+"/open", "x")
	l.must(os.Chmod(l.root+"/open", 0o666))
	l.tasks(`{command: "find {{ r }} -type f -perm -002", register: c, changed_when: false, check_mode: false},
		{file: {path: "{{ item }}", mode: o-w}, loop: "{{ c.stdout_lines }}"}`)
	l.apply()
	l.expect("listed", l.listed(), "")
}

func TestPathInADoubtfulTreeIsNamed(t *testing.T) {
	l := newLab(t)
	l.must(os.Mkdir(l.root+"/home", 0o755))
	l.tasks(`{FILE(stays)}, {file: {path: "{{ r }}/home{{ lookup('env', 'UNSET') }}", mode: u+r, recurse: true}}, {FILE(home/key)}`)
	l.apply()
	l.tasks(`{FILE(stays)}`)
	l.expect("listed", l.listed(), "home/key (a path that is in doubt may need it)")
}

func TestRemovedTaskDoesNotKeepLaterItems(t *testing.T) {
	l := newLab(t)
	l.write(l.root+"/hosts", "stock")
	l.tasks(`{FILE(hosts)}, ` + admins + `[alice, bob]}}`)
	l.apply()
	l.tasks(admins + `[alice]}}`)
	l.expect("pruned", l.pruned(), "sudoers-bob")
}

func TestRemovedTaskKeepsTheItemsOfItsRole(t *testing.T) {
	l := newLab(t)
	l.write(l.root+"/main", "stock")
	const tasks = "roles/firewall/tasks/main.yml"
	const rules = `{name: rules, FILE({{ item }}), loop: "{{ names }}", vars: {names: `
	l.write(tasks, expand(`[{FILE(main)}, `+rules+`[web, mail]}}]`))
	l.tasks(`{import_role: {name: firewall}}`)
	l.apply()
	l.write(tasks, expand(`[`+rules+`[web]}}]`))
	l.expect("listed", l.listed(), "mail (main of the same role stays), main (it existed before hrun changed it)")
	l.expect("pruned", l.pruned(), "")
	l.expect("picked", l.picked("mail"), "mail")
}

func TestFormsOfReferences(t *testing.T) {
	l := newLab(t)
	l.must(os.Mkdir(l.root+"/sites", 0o755))
	l.write("site.j2", "EnvironmentFile=-{{ r }}/env\ninclude tls.conf;\n#include {{ r }}/more\n# was {{ r }}/old\nuser bob\n")
	const site = `{template: {src: site.j2, dest: "{{ r }}/sites/shop"}}`
	l.tasks(site + `, {FILE({{ item }}), loop: [env, tls.conf, more, old, sites/bob]}`)
	l.apply()
	l.tasks(site)
	l.expect("pruned", l.pruned(), "old, sites/bob")
}

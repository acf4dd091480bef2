package interp_test

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
)

// loginOf describes the shell of a step, and how its scripts get to their user from there.
func loginOf(s sentStep) string {
	text := s.shell.User
	if s.On != nil {
		text += "@" + s.On.Name
	}
	if s.shell.Become.Enabled {
		text += " root's shell"
	}
	if b := s.Login.Become; b.Enabled {
		text += " " + cmp.Or(b.Method, "sudo") + " " + b.Flags + " " + s.User
	}
	text += " " + namesOf(map[string]bool{"(or su)": s.Login.MayUseSu, "(and home)": s.Login.RootHome})
	return strings.Join(strings.Fields(text), " ")
}

func TestTaskRunsInAShellOfItsAccount(t *testing.T) {
	const app = "become: true, become_user: app"
	forEach(t, "a b", map[string]example{
		"login user":             {"{ping: }", "ops"},
		"become_user alone":      {"{ping: , become_user: app}", "ops"},
		"root":                   {"{ping: , become: true}", "ops root's shell (and home)"},
		"root by name":           {"{ping: , become: true, become_user: root, become_flags: -E}", "ops root's shell"},
		"root already":           {"{ping: , become: true, remote_user: root}", "root"},
		"that user already":      {"{ping: , become: true, become_user: ops}", "ops"},
		"back again":             {"{ping: , become: true}, {ping: }", "ops"},
		"another user":           {"{ping: , " + app + "}", "ops sudo -H app"},
		"from the current shell": {"{ping: , become: true}, {ping: , " + app + "}", "ops root's shell sudo -H app"},
		"with su":                {"{ping: , become_method: su, " + app + "}", "ops su app"},
		"root needs no sudo":     {"{ping: , remote_user: root, become_flags: -H -n, " + app + "}", "root sudo -H -n app (or su)"},
		"except for its flags":   {"{ping: , remote_user: root, become_flags: -i, " + app + "}", "root sudo -i app"},
		"a variable wins":        {"{ping: , become: true, vars: {ansible_become: false, ansible_user: me}}", "me"},
		"the delegate's own":     {"{ping: , delegate_to: b, remote_user: '{{ admin }}', become: true, become_user: '{{ admin }}'}", "bob@b sudo -H ann"},
	}, func(l *lab, tasks string) string {
		l.limit = "a"
		l.write("host_vars/b.yml", "admin: bob")
		l.setVariables("admin: ann")
		l.apply(l.play("\nremote_user: ops\ntasks: [" + tasks + "]"))
		return loginOf(l.steps[len(l.steps)-1])
	})
}

func TestPlayTakesItsLockWithItsOwnLogin(t *testing.T) {
	l := newLab(t, "a")
	hosts, err := l.flowOf(l.play("\nremote_user: ops\nport: 2222\nbecome: true")).Roster()
	l.must(err)
	c := hosts[0].Connection
	l.expect(fmt.Sprintf("%s %d %t", c.User, c.Port, c.Become.Enabled), "ops 2222 true")
}

func TestLoginThatHrunCannotUseIsRefused(t *testing.T) {
	newLab(t, "a", "b").failEach(map[string]string{
		`{ping: , become: true, become_method: "{{ 'pbrun' }}", failed_when: false}`: "pbrun",
		`{ping: , become: true, become_user: "{{ '-x' }}"}`:                          "-x",
		`{wait_for_connection: , delegate_to: b}`:                                    "cannot be delegated",
	})
}

func TestDelegateKeepsItsLockButNotAnAddressFromItsName(t *testing.T) {
	l := newLab(t, "a", "b")
	l.limit = "a"
	l.setVariables("{ansible_host: '{{ inventory_hostname }}.invalid', hrun_state: '/{{ inventory_hostname }}'}")
	shell := l.apply(l.tasks("{ping: , delegate_to: b}")).steps[0].shell
	l.expect(shell.Address+" "+shell.State, "a.invalid /b")
	l.contains(l.Warnings, "connects to its own host")
}

func TestModuleSeesTheSettingsOfTheDelegateAndTheVariablesOfItsHost(t *testing.T) {
	l := newLab(t, "a", "b")
	l.write("host_vars/b.yml", "{ansible_x: b, x: b}")
	l.setVariables("{ansible_x: a, x: a}")
	l.useConfig("[defaults]\nasync_dir = /jobs")
	l.modules = map[string]implementation{"ping": func(c *module.Call) (module.Result, error) {
		v, _, err := c.Var(c.String("data"))
		return module.Result{"v": v}, err
	}}
	l.expect(saidBy(l, `{ping: {data: "{{ item }}"}, loop: [x, ansible_x, ansible_async_dir], delegate_to: b, register: r},
  debug: {msg: "{{ r.results | map(attribute='v') | join(' ') }}"}`), "a b /jobs")
}

func TestModuleCanChooseWhereItsStepsRun(t *testing.T) {
	l := newLab(t, "a")
	var route module.Route
	l.modules = map[string]implementation{"ping": func(c *module.Call) (_ module.Result, err error) {
		router := c.Host.(module.Router)
		route, err = router.Route()
		_, localErr := c.DoLocal(pathTask{"/local", isDirectory})
		router.Reroute(true, false)
		_, ownErr := c.Do(pathTask{})
		router.Expose(false, effect.Tree.Of("/there"))
		return nil, errors.Join(err, localErr, ownErr)
	}}
	l.check(l.tasks("{ping: , delegate_to: localhost, remote_user: ops, become: true, become_user: app}"))
	l.expect(fmt.Sprintln(route.Name, route.Delegate, route.DelegateLocal, route.Become, route.BecomeUser, route.Sudo), "a localhost true true app true\n")
	l.expect(loginOf(l.steps[0])+", "+loginOf(l.steps[1])+", "+l.alterations(), "@localhost, ops, tree /there")
}

func TestDelegateWithAnAddressOfItsOwnCausesNoWarning(t *testing.T) {
	forEach(t, "a b", map[string]example{
		"another address":  {"b.invalid", "b.invalid []"},
		"the same address": {"a.invalid", "a.invalid []"},
		"a computed one":   {"{{ inventory_hostname }}.b.invalid", "a.b.invalid []"},
	}, func(l *lab, address string) string {
		l.limit = "a"
		l.write("host_vars/b.yml", "ansible_host: '"+address+"'")
		l.setVariables("ansible_host: a.invalid")
		l.apply(l.tasks("{ping: , delegate_to: b}"))
		return fmt.Sprint(l.steps[0].shell.Address, " ", l.Warnings)
	})
}

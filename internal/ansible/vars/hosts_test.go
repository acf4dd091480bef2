package vars_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
	"github.com/hrun-dev/hrun/inventory"
)

func TestHostsAndGroups(t *testing.T) {
	w := start(t, setup{files: map[string]string{
		"hosts": "192.0.2.1\n[web]\na.test own=1\nb\n[web:vars]\nlevel=web\n", "group_vars/all": "level: all\nme: '{{ inventory_hostname }}'",
		"group_vars/new": "fresh: true\nansible_port: 2200", "group_vars/top": "level: top\nabove: true", "group_vars/os": "level: os\nown: 2", "host_vars/n": "file: true",
	}})
	match := func(pattern, want string) {
		t.Helper()
		got, err := w.Match(pattern)
		is(t, pattern, got, err, want)
	}
	for _, want := range []string{"True", "False"} {
		changed, err := w.AddHost("n", []string{"new", "web"}, jinja.DictOf("data", "{{ x }}"))
		is(t, "add", changed, err, want)
		for _, host := range []string{"b", "a.test", "192.0.2.1"} {
			changed, err = w.GroupBy(host, "os", []string{"top"})
			is(t, "group", changed, err, want)
		}
	}
	changed, err := w.GroupBy("b", "top", []string{"os"})
	is(t, "cycle", changed, err, "error: cannot be a child")
	match("web", "['a.test', 'b', 'n']")
	match("top:!b", "['192.0.2.1', 'a.test']")
	match("ungrouped", "[]")
	match("nosuch,n*", "['n']")
	match("127.0.0.1", "['localhost']")
	if len(w.warnings) != 1 || !strings.Contains(w.warnings[0], "nosuch") {
		t.Errorf("warnings: %q", w.warnings)
	}
	w.Publish("b", vars.State{}.WithFacts(jinja.DictOf("ansible_x", "1")))
	values(t, w.View("a.test", vars.State{}.WithSet("mine", true), vars.Scope{Play: []value.Node{parse("play: 1")}}),
		"[level, own, above, group_names, inventory_hostname_short]", "['os', 1, True, ['os', 'top', 'web'], 'a']",
		"[hostvars.n.fresh, hostvars.n.file, hostvars.n.level, hostvars.n.data, hostvars.n.me]", "[True, True, 'all', '{{ x }}', 'n']",
		"[hostvars.b.ansible_x, hostvars.b.ansible_facts.x, hostvars.b.play is defined, hostvars[inventory_hostname].mine]", "['1', '1', False, True]",
		"[hostvars.localhost.level, hostvars.localhost.group_names, 'localhost' in groups.all, hostvars.zz is defined]", "['all', [], False, False]",
		"hostvars | list", "['192.0.2.1', 'a.test', 'b', 'n']", "hostvars['192.0.2.1'].inventory_hostname_short", "'192.0.2.1'",
		"inventory_dir", "'"+w.dir+"'")
	if _, err := w.AddHost("127.0.0.1", nil, jinja.DictOf("ansible_ssh_port", int64(2222))); err != nil {
		t.Fatal(err)
	}
	if a, n := w.Host("127.0.0.1").Connection, w.Host("n").Connection; a.Kind != inventory.SSH || a.Port != 2222 || n.Port != 2200 {
		t.Errorf("added hosts connect by %+v and %+v", a, n)
	}
}

func TestLogin(t *testing.T) {
	w := start(t, setup{
		files: map[string]string{"hosts": "a\nb ansible_user=inv ansible_become=false\nc ansible_host='{{ later }}' ansible_become_password='{{ nope }}'\n"},
		flags: func(h inventory.Host) inventory.Host {
			h.Connection.User, h.Connection.Become.Enabled = "flag", true
			return h
		},
	})
	no := new(false)
	for _, c := range []struct {
		host, play string
		keywords   vars.LoginKeywords
		want       string
	}{
		{"a", "{}", vars.LoginKeywords{}, "' flag@:0 true root sudo'"},
		{"a", "{}", vars.LoginKeywords{RemoteUser: "kw", Port: 23, Become: no, BecomeUser: "pg", BecomeMethod: "su"}, "' kw@:23 false pg su'"},
		{"a", "{}", vars.LoginKeywords{Connection: "local"}, "'local flag@:0 true root sudo'"},
		{"b", "{}", vars.LoginKeywords{RemoteUser: "kw", Become: new(true)}, "' inv@:0 false root sudo'"},
		{"b", "{ansible_user: '{{ u }}', u: play, ansible_port: '24', ansible_become: yes}", vars.LoginKeywords{Port: 23}, "' play@:24 true root sudo'"},
		{"c", "{later: there}", vars.LoginKeywords{Become: no}, "' flag@there:0 false root sudo'"},
		{"c", "{later: there}", vars.LoginKeywords{}, "error: nope"},
		{"c", "{}", vars.LoginKeywords{Become: no}, "error: later"},
		{"a", "{ansible_password: {command: [id]}}", vars.LoginKeywords{}, "error: only an inventory"},
		{"a", "{ansible_connection: winrm}", vars.LoginKeywords{}, "error: winrm"},
		{"a", "{ansible_ssh_common_args: '{{ nope }}'}", vars.LoginKeywords{}, "error: nope"},
		{"a", "{ansible_ssh_common_args: '{{ nope }}', ansible_podman_host: '{{ nope }}'}", vars.LoginKeywords{Connection: "docker"}, "'docker flag@:0 true root sudo'"},
		{"a", "{ansible_docker_host: '{{ nope }}', ansible_podman_host: '{{ nope }}'}", vars.LoginKeywords{}, "' flag@:0 true root sudo'"},
		{"a", "{ansible_docker_host: '{{ nope }}'}", vars.LoginKeywords{Connection: "docker"}, "error: nope"},
		{"localhost", "{}", vars.LoginKeywords{Connection: "ssh"}, "'local flag@:0 true root sudo'"},
		{"stranger", "{}", vars.LoginKeywords{}, "' flag@:0 true root sudo'"},
	} {
		l, err := w.View(c.host, vars.State{}, vars.Scope{Play: []value.Node{parse(c.play)}}).Login(c.keywords)
		to := l.Host.Connection
		is(t, fmt.Sprint(c), fmt.Sprintf("%s %s@%s:%d %v %s %s", to.Kind, to.User, to.Address, to.Port, l.Become, l.BecomeUser, l.BecomeMethod), err, c.want)
	}
	for range 2 {
		l, err := w.play(vars.State{}, `ansible_password: "{{ lookup('pipe', 'echo x >>asked; echo hunter2') }}"`).Login(vars.LoginKeywords{})
		is(t, "password", string(l.Host.Connection.Password), err, "'hunter2'")
	}
	if asked, _ := os.ReadFile(w.dir + "/asked"); string(asked) != "x\n" || !slices.Contains(w.secrets, "hunter2") {
		t.Errorf("asked %q, concealed %q", asked, w.secrets)
	}
}

func TestBastions(t *testing.T) {
	w := start(t, setup{files: map[string]string{"hosts": "outer\ninner hrun_via=outer\na hrun_via=inner\n[far]\n[far:vars]\nhrun_via=inner\n"}})
	if _, err := w.AddHost("n", []string{"far"}, nil); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][3]string{
		{"a", "ansible_user: u", "['outer', 'inner']"}, {"n", "{}", "['outer', 'inner']"}, {"a", "hrun_via: outer", "['outer']"},
		{"stranger", "hrun_via: inner", "['outer', 'inner']"}, {"a", "hrun_via: nosuch", "error: there is no host"},
	} {
		l, err := w.View(c[0], vars.State{}, vars.Scope{Play: []value.Node{parse(c[1])}}).Login(vars.LoginKeywords{})
		is(t, c[0]+" with "+c[1], l.Host.Connection.Via, err, c[2])
	}
}

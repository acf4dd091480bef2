package inventory

import (
	"slices"
	"strings"
	"testing"
)

// warnings loads the inventory called hosts and returns what it warns of.
func warnings(t *testing.T) []string {
	t.Helper()
	var all []string
	if _, err := (Sources{Warn: func(warning string) { all = append(all, warning) }}).Load("hosts"); err != nil {
		t.Fatal(err)
	}
	return all
}

// If a variable's value differs from Ansible's, there is one warning for all hosts.
func TestWarnOfPrecedence(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts", "[web]\nw[1:3]\nown user=host\n[db]\nd1\n[site:children]\nweb\n[web:vars]\nuser=root\nsame=1\nonly=here\nboth=inline\n[all:vars]\nweaker=inline\n")
	write(t, "group_vars/all.yml", "user: alice\nsame: 1\n")
	write(t, "group_vars/site.yml", "user: bob\nweaker: file\n")
	write(t, "group_vars/web.yml", "both: file\n")
	want := []string{"hosts:9: for Go recipes, user of group web overrides group_vars/site.yml:1, because that group is closer " +
		"to the host; playbooks use the value from group_vars, as Ansible does [ansible-difference]"}
	if got := warnings(t); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if _, err := Load("hosts"); err != nil { // without Warn there are no warnings
		t.Error(err)
	}
}

// Ungrouped hosts never join another group. Ansible even drops them from all.
func TestUngroupedIsNoChild(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts", "alone\n[web]\nw1\n[site:children]\nungrouped\nweb\n[all:children]\nungrouped\n")
	inv, err := Load("hosts")
	if err != nil {
		t.Fatal(err)
	}
	for group, want := range map[string]string{"site": "w1", "ungrouped": "alone", "all": "alone w1"} {
		if hosts, err := inv.Group(group); err != nil || strings.Join(namesOf(hosts), " ") != want {
			t.Errorf("%s: %v, %v, want %s", group, namesOf(hosts), err, want)
		}
	}
	want := []string{`hosts:5: ignoring group "ungrouped" as a child of "site": it only contains hosts without a group [ignored-inventory]`}
	if got := warnings(t); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// With Ansible, a port behind the name of a host counts only if the host was not
// named before.
func TestWarnOfPorts(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "hosts", "[web]\nw1\nw2:22\n[db]\nw1:2222\nw2:22\n")
	want := []string{"hosts:5: w1 gets port 2222; with Ansible, only the first line that names a host can set its port like this [ansible-difference]"}
	if got := warnings(t); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

// Variables beside a playbook are not read, which may lead to another user.
func TestWarnOfVarsInTheWorkingDirectory(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "group_vars/all.yml", "ansible_user: alice\n")
	write(t, "host_vars/other.yml", "x: 1\n")
	write(t, "prod/web", "h\n")
	write(t, "hosts", "h\n")
	var got []string
	from := Sources{Warn: func(warning string) { got = append(got, warning) }}
	for source, want := range map[string][]string{
		"hosts": nil, "./hosts": nil, "h,": nil, "prod": {"group_vars: ignored, because it is not next to the inventory; Ansible would read it and give it precedence [ansible-difference]"},
	} {
		got = nil
		if _, err := from.Load(source); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: warned %q, %v", source, got, err)
		}
	}
}

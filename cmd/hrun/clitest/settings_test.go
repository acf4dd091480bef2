package clitest

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
)

func TestPasswordFilesOfAnsibleConfig(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("ANSIBLE_CONFIG", "ansible.cfg")
	save(t, "ansible.cfg", "[defaults]\nconnection_password_file = login\nbecome_password_file = become\n")
	save(t, "login", "first\n")
	save(t, "become", "#!/bin/sh\necho second\n")
	for args, want := range map[string]string{
		"":                               "firstsecond",
		"-e ansible_become_password=own": "firstown",
		"-e ansible_ssh_pass=own":        "ownsecond",
		"--become-password-file login":   "firstfirst",
	} {
		if got := hrun(t, nil, strings.Fields("apply echo -i h, "+args)...); !strings.Contains(got, echoed(want)) {
			t.Errorf("%s: %s, want %s", args, got, want)
		}
	}
}

func TestClustersNeedOneValue(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("ANSIBLE_CONFIG", os.DevNull)
	const hosts = "[prod]\na\n[staging]\nb\n[%s:children]\nprod\nstaging\n[staging:vars]\n%s=%s\n"
	for _, c := range []struct{ recipe, group, variable, value string }{
		{"hapx", "hapx", "hapx", "{'vip': '192.0.2.9/24'}"},
		{"hapx/verify", "lb", "hapx", "{'vip': '192.0.2.9/24', 'group': 'lb'}"},
		{"hapx@blue", "blue", "hapx_blue", "{'vip': '192.0.2.9/24'}"},
		{"vrrp", "vrrp", "vrrp", "{'vip': '192.0.2.9/24'}"},
		{"vm", "machines", "vm", "{'lab': 'staging'}"},
		{"vm/down", "machines", "vm", "{'lab': 'staging'}"},
		{"busybox", "bastions", "busybox", "{'domain': 'staging.test'}"},
	} {
		for _, fallback := range []string{"", fmt.Sprintf("[all:vars]\n%s={}\n", c.variable)} {
			save(t, "hosts", fmt.Sprintf(hosts, c.group, c.variable, c.value)+fallback)
			for _, limit := range []string{"all", "prod", "staging"} {
				got := hrun(t, nil, "apply", c.recipe, "-i", "hosts", "--list-hosts", "--limit", limit)
				if !strings.HasPrefix(got, "exit 1\n") || !strings.Contains(got, "a (group prod) has") || !strings.Contains(got, "b (group staging) has") {
					t.Errorf("%s for %s, %q: %s", c.recipe, limit, fallback, got)
				}
			}
		}
	}
}

// Names and values may come from the tags of a cloud.
func TestListingsCannotControlTheTerminal(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("ANSIBLE_CONFIG", os.DevNull)
	save(t, "hosts.json", `{"g\u202e": {"hosts": {"h\u202e": {"v\u001b[2J": "\u009b\u202e\u007f", "ansible_us\u001br": 1, "toy": {"dir": "/\u001b[2J", "files": [{"name": "a"}]}}}}}`)
	for _, args := range []string{"inventory", "inventory --list", "inventory --graph", "inventory --host h\u202e", "inventory --host h\u202e --explain", "apply toy --list-tasks", "apply toy --list-hosts"} {
		got := hrun(t, nil, strings.Fields(args+" -i hosts.json")...)
		if !strings.HasPrefix(got, "exit 0\n") || !strings.Contains(got, `\u202e`) || strings.ContainsAny(got, "\x1b\x7f\u009b\u202e") {
			t.Errorf("%s: %q", args, got)
		}
	}
}

func TestNameThatEndsInHrun(t *testing.T) {
	for _, name := range []string{"my-hrun", "corp hrun"} {
		var out bytes.Buffer
		(&cli.Program{Name: name, Args: []string{"apply", "-Z"}, Stderr: &out}).Run(t.Context())
		if !strings.Contains(out.String(), `see "`+name+` apply --help"`) {
			t.Errorf("%s", &out)
		}
	}
}

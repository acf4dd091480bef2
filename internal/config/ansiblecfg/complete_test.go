package ansiblecfg_test

import (
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

func TestEverySettingIsClassified(t *testing.T) { checkSettings(t, "ansible-config") }

type definition struct {
	Ini []struct{ Section, Key string }
	Env []struct{ Name string }
}

// checkSettings requires that hrun knows each way to write a setting, unless that is harmless.
func checkSettings(t *testing.T, program string) {
	text, err := os.ReadFile("testdata/harmless.txt")
	if err != nil {
		t.Fatal(err)
	}
	var harmless []string
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "#") {
			harmless = append(harmless, strings.Fields(line)...)
		}
	}
	handled, all := ansiblecfg.Handled(), listSettings(t, program)
	for _, name := range []string{"ANY_ERRORS_FATAL", "ssh.ssh_args", "sudo.become_flags", "su.become_exe", "sh.async_dir", "host_group_vars.stage"} {
		if len(all[name].Ini) == 0 {
			t.Errorf("%s does not list %s", program, name)
		}
	}
	for name, d := range all {
		if slices.ContainsFunc(harmless, func(pattern string) bool { matches, _ := path.Match(pattern, name); return matches }) {
			continue
		}
		var spellings []string
		for _, ini := range d.Ini {
			spellings = append(spellings, ini.Section+"."+ini.Key)
		}
		for _, env := range d.Env {
			spellings = append(spellings, env.Name)
		}
		for _, spelling := range spellings {
			if !slices.Contains(handled, spelling) {
				t.Errorf("hrun ignores %s (%s): honor it, refuse it, or list it as harmless", spelling, name)
			}
		}
	}
}

// listSettings returns Ansible's settings, and as PLUGIN.NAME those of the plugins that hrun replaces.
func listSettings(t *testing.T, program string) map[string]definition {
	testenv.NeedPrograms(t, program)
	cmd := exec.CommandContext(t.Context(), program, "list", "--type", "all")
	cmd.Dir = t.TempDir()
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + cmd.Dir, "LC_ALL=C.UTF-8", "ANSIBLE_COLLECTIONS_SCAN_SYS_PATH=0"}
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", program, err)
	}
	var listed struct {
		Plugins map[string]map[string]map[string]definition `yaml:"PLUGINS"`
		Own     map[string]definition                       `yaml:",inline"`
	}
	if err := yaml.Unmarshal(out, &listed); err != nil {
		t.Fatal(err)
	}
	for kind, plugins := range map[string][]string{"CONNECTION": {"ssh", "local"}, "BECOME": {"sudo", "su"}, "SHELL": {"sh"}, "VARS": {"host_group_vars"}} {
		for _, plugin := range plugins {
			for name, d := range listed.Plugins[kind][plugin] {
				listed.Own[plugin+"."+name] = d
			}
		}
	}
	return listed.Own
}

package ansibleplaybook

import (
	"context"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/callback"
	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/diag/warning"
)

func (c commandLine) lists() callback.Lists {
	return callback.Lists{Hosts: c.has("list-hosts"), Tasks: c.has("list-tasks"), Tags: c.has("list-tags")}
}

// connects reports whether the playbooks are to run.
func (c commandLine) connects() bool { return c.lists() == callback.Lists{} && !c.has("syntax-check") }

// flags returns the flags of apply. Ansible has no time limit for a task, and no lock that
// fails a run, so a run waits for another.
func (c commandLine) flags() []string {
	args := []string{"--task-timeout=0", "--lock-wait=10m"}
	if !c.connects() {
		args = append(args, "--list-tags")
	}
	for _, o := range options() {
		for _, value := range c.given[o.name()] {
			if unset := value == "" && (o.flag == "extra-vars" || o.flag == "skip-tags"); o.flag != "" && !unset {
				args = append(args, "--"+o.flag+"="+value)
			}
		}
	}
	return args
}

// environment returns getenv with the variables that the options stand for.
func (c commandLine) environment(ctx context.Context, getenv func(string) string) func(string) string {
	set := map[string]string{}
	for _, o := range options() {
		value := c.last(o.name())
		for name := range strings.FieldsSeq(o.variables) {
			if c.has(o.name()) {
				set["ANSIBLE_"+name], value = value, ""
			}
		}
	}
	if c.has("module-path") {
		config := ansiblecfg.Reader{Context: ctx, Getenv: getenv}
		found, _, _ := config.Named(config.Find(), "DEFAULT_MODULE_PATH") // the run reports an invalid file
		configured, _ := found.([]string)
		set["ANSIBLE_LIBRARY"] = strings.Join(slices.Concat(c.given["module-path"], configured), ":")
	}
	return func(name string) string {
		if value, ok := set[name]; ok {
			return value
		}
		return getenv(name)
	}
}

// login returns the arguments for callback plugins that are no flags of apply.
func (c commandLine) login() callback.Arguments {
	return callback.Arguments{
		Connection: c.last("connection"), User: c.last("user"),
		Become: c.has("become"), BecomeMethod: c.last("become-method"), BecomeUser: c.last("become-user"),
	}
}

// warnings names the options that have no effect.
func (c commandLine) warnings() (all []string) {
	for _, program := range []string{"sftp", "scp"} {
		if c.last(program+"-extra-args") != "" {
			all = append(all, warning.IgnoredSetting.Label("--"+program+"-extra-args has no effect, since hrun does not run "+program))
		}
	}
	return all
}

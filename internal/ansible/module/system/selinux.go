package system

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/selinux"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func seboolean(c *module.Call) (module.Result, error) {
	c.Require("name", "state")
	b := boolean{selinux.Boolean{Name: c.String("name"), On: c.Bool("state", false)}, c.Bool("persistent", false), c.Bool("ignore_selinux_state", false)}
	_, err := c.Do(b)
	return module.Result{"name": b.Name, "state": b.On, "persistent": b.Persistent}, err
}

// boolean is a [selinux.Boolean] that may leave the value at boot alone.
type boolean struct {
	selinux.Boolean
	Persistent bool
	Offline    bool // SELinux may be disabled
}

func (b boolean) Sample() (before, after string) { return b.Boolean.Sample() }

func (b boolean) Plan(got string) (tasks.Change, error) {
	switch {
	case b.Persistent:
	case b.Offline && got == "disabled\n":
		return tasks.Change{}, nil
	default:
		got += "boot " + digit(b.On) + "\n"
	}
	return b.Boolean.Plan(got)
}

var policyName = lazyregexp.New(`^[\w.-]*$`)

func selinuxMode(c *module.Call) (module.Result, error) {
	c.Require("state")
	m := mode{
		State: c.Choice("state", "", "enforcing", "permissive", "disabled"), Policy: c.String("policy"),
		File: cmp.Or(c.String("configfile"), "/etc/selinux/config"), Kernel: c.Bool("update_kernel_param", false),
	}
	switch {
	case m.Policy == "" && m.State != "disabled":
		c.Invalid("policy is required unless state is disabled")
	case !policyName().MatchString(m.Policy):
		c.Invalid("%q is not the name of a policy", m.Policy)
	}
	o, err := c.Do(m)
	if err != nil {
		return nil, err
	}
	running, _, rest := m.read(o.Before)
	f, _, err := hostfile.Parse(rest)
	var said []string
	if was := configured(f.Text, "SELINUX"); was != m.State {
		said = append(said, fmt.Sprintf("the configured state was %s and is now %s", was, m.State))
	}
	reboot := (running == "disabled") != (m.State == "disabled")
	if reboot {
		c.Warn("SELinux will be " + m.State + " only after a reboot")
	}
	return module.Result{
		"state": m.State, "policy": cmp.Or(m.Policy, configured(f.Text, "SELINUXTYPE")), "configfile": m.File,
		"reboot_required": reboot, "msg": strings.Join(said, ", "),
	}, err
}

// configured returns the first value of a key in selinux_config(5).
func configured(text, key string) string {
	for _, line := range textfile.Lines(text) {
		if value, ok := strings.CutPrefix(line, key+"="); ok {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// mode is the task that sets SELinux's mode, now as far as that is possible, and at boot.
type mode struct {
	State, Policy, File string
	Kernel              bool // also manage the boot parameter selinux=0, if there is grubby(8)

	root string // empty means /
}

func (m mode) String() string { return "SELinux mode" }

func (m mode) file() textfile.Edit { return textfile.Edit{Path: m.File, Editor: m, Required: true} }

func (m mode) Edit(text string) (string, error) {
	for _, pair := range [][2]string{{"SELINUXTYPE", m.Policy}, {"SELINUX", m.State}} {
		key, value := pair[0], pair[1]
		line := regexp.MustCompile(`(?m)^` + key + `=.*$`)
		switch {
		case value == "" || configured(text, key) == value:
		case line.MatchString(text):
			text = line.ReplaceAllLiteralString(text, key+"="+value)
		default:
			text = textfile.Join(append(textfile.Lines(text), key+"="+value))
		}
	}
	return text, nil
}

// Probe prints a line with the running mode and some findings, and then the file.
func (m mode) Probe() sh.Script {
	s := "root=" + sh.Word(m.root) + ` mode=disabled
if [ -e "$root/sys/fs/selinux/enforce" ] && ! grep -q ' /sys/fs/selinux selinuxfs ro' /proc/mounts; then
	case $(cat "$root/sys/fs/selinux/enforce") in 1) mode=enforcing ;; 0) mode=permissive ;; *) exit 1 ;; esac
fi
[ -e "$root"` + sh.Word("/etc/selinux/"+m.Policy+"/policy") + ` ] || mode="$mode nopolicy"
`
	if m.Kernel {
		s += `if entries=$(grubby --info=ALL 2>/dev/null); then
	mode="$mode $(printf '%s\n' "$entries" | awk '/^args=/ { printf (/[" ]selinux=0([" ]|$)/ ? "off " : "on ") }')"
fi
`
	}
	return s + `echo "$mode"` + "\n" + m.file().Probe()
}

func (mode) read(got string) (running, findings, rest string) {
	first, rest, _ := strings.Cut(got, "\n")
	running, findings, _ = strings.Cut(first, " ")
	return running, " " + findings + " ", rest
}

func (m mode) Plan(got string) (tasks.Change, error) {
	running, findings, rest := m.read(got)
	c, err := m.file().Plan(rest)
	if f, _, _ := hostfile.Parse(rest); err == nil && m.Policy != "" && m.Policy != configured(f.Text, "SELINUXTYPE") && strings.Contains(findings, " nopolicy ") {
		err = fmt.Errorf("policy %s is not installed: /etc/selinux has no directory for it", m.Policy)
	}
	if running != "disabled" {
		c.Differ("mode", running, strings.Replace(m.State, "disabled", "permissive", 1), sh.Cmd("setenforce", digit(m.State == "enforcing")))
	}
	switch {
	case m.State == "disabled" && strings.Contains(findings, " on "):
		c.Differ("boot parameter", "absent", "selinux=0", "grubby --update-kernel=ALL --args selinux=0")
	case m.State != "disabled" && strings.Contains(findings, " off "):
		c.Differ("boot parameter", "selinux=0", "absent", "grubby --update-kernel=ALL --remove-args selinux=0")
	}
	return c, err
}

// Sample simulates a host that has booted without SELinux.
func (m mode) Sample() (before, after string) {
	_, after = m.file().Sample()
	status, _, _ := strings.Cut(after, "\ntext\n")
	return "disabled\n" + status + "\ntext\n", "disabled\n" + after
}

func digit(on bool) string {
	if on {
		return "1"
	}
	return "0"
}

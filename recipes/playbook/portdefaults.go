package playbook

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/interp"
	ansible "github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A typed task of a port stands for the call of a module. It takes the mode, owner, group and chdir of
// the play's module_defaults. Any other default for that module fails the role, since a field cannot
// tell a value that the call has given from one that it has left out.

// origins returns the modules that the converter may have written a task or an action for, by its type.
func origins() map[string]string {
	const packages = "package apt dnf apk zypper pacman"
	const services = "service systemd"
	return map[string]string{
		"file.Absent": "file", "file.Attributes": "file", "file.Directory": "file", "file.Link": "file", "file.Permissions": "file",
		"command.Run": "file", "expect.That": "file", "file.Stat": "stat", "file.FromURL": "get_url",
		"file.EditLine": "lineinfile", "file.EditBlock": "blockinfile", "file.EditText": "replace", "file.EditINI": "ini_file",
		"packages.Request": packages, "packages.Refresh": packages, "service.Service": services, "service.Action": services,
		"service.DaemonReload": services, "wait.Until": "wait_for", "user.Account": "user", "user.Group": "group",
		"openssh.Authorization": "authorized_key", "apt.Entry": "apt_repository", "apt.TrustedKey": "apt_key",
		"repository.RPMKey": "rpm_key", "repository.Entry": "yum_repository", "debconf.Selection": "debconf", "sysctl.Entry": "sysctl",
		"kernel.Loaded": "modprobe", "cron.Entry": "cron", "timezone.Zone": "timezone", "locale.Generated": "locale_gen",
		"alternatives.Choice": "alternatives", "selinux.Boolean": "seboolean",
	}
}

// modulesOf returns the modules that a task or an action may stand for.
func (p *port) modulesOf(work any) []string {
	switch t := work.(type) {
	case file.Content:
		if p.rendered[t.Body] {
			return []string{"template"}
		} else if t.IfAbsent && t.Body == "" {
			return []string{"copy", "file"}
		}
		return []string{"copy"}
	case command.Exec:
		if t.Shell != "" {
			return []string{"shell"}
		}
		return []string{"command"}
	}
	return strings.Fields(origins()[fmt.Sprintf("%T", work)])
}

// applyDefaults changes the tasks of some steps as the play says, or returns why it cannot.
func (p *port) applyDefaults(a interp.Arrival, steps []*program.Step) error {
	var faults []error
	for s := range program.Walk(steps...) {
		var work any = s.Task
		if s.Marker != nil {
			_, work = program.UserOf(s.Marker.Action)
		}
		if err := p.applyTo(s, work, a); err != nil {
			faults = append(faults, p.role.placeOf(s).Errorf("%s: %w", s.Title, err))
		}
	}
	return errors.Join(faults...)
}

func (p *port) applyTo(s *program.Step, work any, a interp.Arrival) error {
	modules := p.modulesOf(work)
	for _, module := range modules {
		if err := checkSetting(module, a); err != nil {
			return err
		}
		if a.Defaults == nil {
			continue
		}
		defaults, err := a.Defaults(module)
		if err != nil {
			return err
		}
		for name, v := range defaults.All {
			if v == nil || v == (jinja.Omit{}) {
				continue
			}
			changed, ok := withDefault(s.Task, fmt.Sprint(name), v)
			if !ok || len(modules) > 1 || s.Marker != nil {
				return fmt.Errorf("module_defaults sets %s for %s, which a typed task cannot take; convert the role again with --playbook, "+
					"or write this task with playbook.Task", name, module)
			}
			s.Task = changed
		}
	}
	return nil
}

// checkSetting returns an error if a variable changes what a module does, since no typed task reads those.
func checkSetting(module string, a interp.Arrival) error {
	name, usual := "ansible_shell_executable", "/bin/sh"
	if module == "package" {
		name, usual = "ansible_package_use", "auto"
	} else if module != "shell" {
		return nil
	}
	n, isSet, _ := a.View(ansible.Ranked{}).Declaration(name) // what is not known yet is checked when the host gets here
	if !isSet || n.Text == usual {
		return nil
	}
	return fmt.Errorf("%s is set, which a typed task ignores; write this task with playbook.Task", name)
}

// withDefault returns a task with an argument of its module, unless it has its own. It reports false
// if it cannot tell.
func withDefault(t tasks.Task, name string, v any) (_ tasks.Task, ok bool) {
	isAttribute := name == "mode" || name == "owner" || name == "group"
	switch t := t.(type) {
	case file.Absent:
		return t, isAttribute
	case command.Exec:
		dir, isText := v.(string)
		t.Directory = cmp.Or(t.Directory, dir)
		return t, isText && name == "chdir"
	case file.Permissions:
		if name == "mode" && t.Symbolic != "" {
			return t, true
		}
	}
	changed := reflect.New(reflect.TypeOf(t)).Elem()
	changed.Set(reflect.ValueOf(t))
	if !isAttribute || !changed.FieldByName("Mode").IsValid() || !changed.FieldByName("Owner").IsValid() {
		return t, false
	}
	if name == "mode" {
		ok = setMode(changed.FieldByName("Mode").Addr().Interface().(*fs.FileMode), v)
	} else {
		ok = setOwner(changed.FieldByName("Owner").Addr().Interface().(*string), name, v)
	}
	return changed.Interface().(tasks.Task), ok
}

func setMode(mode *fs.FileMode, v any) (ok bool) {
	if *mode != 0 && *mode != file.KeepMode {
		return true
	}
	bits, isNumber := v.(int64)
	if !isNumber {
		bits, _ = strconv.ParseInt(fmt.Sprint(v), 8, 0) // a symbolic mode is 0
	}
	*mode = fs.FileMode(bits)
	return bits > 0 && bits <= 0o7777
}

// setOwner sets one part of "USER:GROUP", in which a dash stands for the present one.
func setOwner(owner *string, part string, v any) (ok bool) {
	name, isText := v.(string)
	if id, isNumber := v.(int64); isNumber {
		name, isText = strconv.FormatInt(id, 10), true
	}
	user, group, _ := strings.Cut(cmp.Or(*owner, "-:-"), ":")
	if part == "owner" && user == "-" {
		user = name
	} else if part == "group" && group == "-" {
		group = name
	}
	*owner = user + ":" + group
	return isText && name != "" && !strings.ContainsAny(name, ": \t\n")
}

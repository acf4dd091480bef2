package systemd

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// directory is where the administrator's unit files are, systemd.unit(5).
const directory = "/etc/systemd/system"

var nameForm = lazyregexp.New(`^[A-Za-z0-9:_.\\@-]+$`)

// checkName validates a unit file name.
func checkName(name string) error {
	if len(name) > 255 || !nameForm().MatchString(name) || name[0] == '-' || strings.HasPrefix(name, ".") || full(name) != name || path.Ext(name) == name {
		return fmt.Errorf("%q is not a full unit name, such as backup.service", name)
	}
	return nil
}

// look returns a script that prints "stale" if systemd has loaded outdated unit
// files, or a file other than the optional path, and "read" otherwise. For a
// template it checks the loaded instances; other units are read on demand.
//
// systemd always reports a masked unit with drop-ins as stale. The look for a
// drop-in ignores that, since unmasking reloads them. It passes a further test in
// dropIn, which reads the properties in $shown and may set $stale.
func look(unit, path string, dropIn sh.Script) sh.Script {
	if before, after, ok := strings.Cut(unit, "@."); ok {
		unit = before + "@*." + after // a pattern, in which a backslash is literal
	}
	fragment := sh.Script("FragmentPath=*) ;;\n")
	if path != "" {
		fragment = "FragmentPath=|FragmentPath=" + sh.Word(path) + ") ;;\n\tFragmentPath=*) stale=stale ;;\n"
	}
	properties, reload := "FragmentPath,NeedDaemonReload", sh.Script("NeedDaemonReload=yes) stale=stale ;;")
	if dropIn != "" {
		properties = "LoadState,DropInPaths," + properties // systemctl prints LoadState first
		reload = "LoadState=*) load=${line#*=} ;;\n\tNeedDaemonReload=yes) [ \"$load\" = masked ] || stale=stale ;;"
	}
	return "shown=$(" + sh.Cmd("systemctl", "show", "-p", properties, unit) + `) ` + orElsewhere + `
stale=read load=
for line in $shown; do
	case $line in
	` + reload + "\n\t" + fragment + `	esac
done
` + dropIn + "echo $stale"
}

// reread parses the output of look and returns the rest of got.
func reread(got string) (stale bool, rest string, err error) {
	head, rest, _ := strings.Cut(got, "\n")
	switch head {
	case "stale", "read":
		return head == "stale", rest, nil
	}
	if err := judgeInit(head); err != nil {
		return false, "", err
	}
	return false, "", fmt.Errorf("probe printed %q, want stale or read", head)
}

// reload adds a daemon-reload step if unit files have changed or will change.
// It needs no handler: after a crash, the next probe finds systemd stale.
func reload(c *tasks.Change, stale bool) {
	was := "will have changed"
	switch {
	case stale:
		was = "changed since systemd read them"
	case c.Empty():
		return
	}
	c.Add(tasks.Step{
		Field: "unit files", Was: was, Want: "read", Do: sh.Cmd("systemctl", "daemon-reload"),
		Summary: tasks.Summary{Planned: "would reload systemd", Done: "systemd reloaded", Complete: true},
	})
}

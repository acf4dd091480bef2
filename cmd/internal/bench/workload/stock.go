package workload

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Stock is many things of one kind on a host, and tasks that concern all of them.
type Stock struct {
	Files map[string]string // what to append to the file at each absolute path
	Tasks []string          // in YAML, one line each; with the files, they change nothing
}

// Write adds the files below a host's root directory. New ones are executable.
func (s Stock) Write(root string) error {
	for name, text := range s.Files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o755)
		if err != nil {
			return err
		}
		_, err = f.WriteString(text)
		err = errors.Join(err, f.Close())
		if err != nil {
			return err
		}
	}
	return nil
}

// names returns the names with the numbers from 1 to n, with commas between them.
func names(n int, prefix string) string {
	return strings.TrimSuffix(Numbered(n, prefix+"%d,"), ",")
}

// Users returns n users, who are all in one group.
func Users(n int) Stock {
	return Stock{
		Files: map[string]string{
			"/etc/passwd": Numbered(n, "member%d:x:2%05[1]d:29999::/nonexistent:/bin/sh\n"),
			"/etc/shadow": Numbered(n, "member%d:!:20000::::::\n"),
			"/etc/group":  "primary:x:29999:\nteam:x:29998:" + names(n, "member") + "\n",
		},
		Tasks: []string{"{user: {name: '{{ item }}', groups: team, create_home: false}, loop: [" + names(n, "member") + "]}"},
	}
}

// Packages returns n installed packages. One task names them all, and a loop each.
func Packages(n int) Stock {
	const entry = "Package: stock%d\nStatus: install ok installed\nMaintainer: nobody\nArchitecture: all\nVersion: 1.0-1\nDescription: nothing\n\n"
	all := "[" + names(n, "stock") + "]"
	return Stock{
		Files: map[string]string{"/var/lib/dpkg/status": Numbered(n, entry)},
		Tasks: []string{"apt: {name: " + all + "}", "{apt: {name: '{{ item }}'}, loop: " + all + "}"},
	}
}

// systemctl stands in for the real one, since a sandbox has no systemd. All units are running and enabled.
const systemctl = `#!/usr/bin/awk -f
BEGIN {
	if (ARGV[1] != "show" && ARGV[1] != "is-enabled") exit 1
	n = split(ARGV[3], properties, ",")
	state["LoadState"] = "loaded"; state["ActiveState"] = "active"; state["UnitFileState"] = "enabled"; state["NeedDaemonReload"] = "no"
	for (i = 2; i < ARGC; i++) {
		if (ARGV[i] !~ /\.service$/) continue
		if (ARGV[1] == "is-enabled") { print "enabled"; continue }
		if (shown++) print ""
		state["Id"] = state["Names"] = ARGV[i]
		for (k = n; k > 0; k--) print properties[k] "=" (properties[k] in state ? state[properties[k]] : "some ordinary value")
	}
}
`

// Units returns n services.
func Units(n int) Stock {
	return Stock{
		Files: map[string]string{"/usr/local/bin/systemctl": systemctl, "/run/systemd/system/.keep": ""},
		Tasks: []string{"{systemd: {name: '{{ item }}', state: started, enabled: true}, loop: [" + names(n, "stock") + "]}"},
	}
}

// LoginFiles returns n scripts in /etc/profile.d. Before each of the tasks, hrun tests whether one has changed.
func LoginFiles(n int) Stock {
	s := Stock{Files: map[string]string{}, Tasks: []string{
		fmt.Sprintf("{command: test -e /etc/profile.d/stock%d.sh, changed_when: false}", n),
		"{command: touch /etc/group, changed_when: false, loop: [" + names(10, "") + "]}",
	}}
	for i := range n {
		s.Files[fmt.Sprintf("/etc/profile.d/stock%d.sh", i+1)] = ":\n"
	}
	return s
}

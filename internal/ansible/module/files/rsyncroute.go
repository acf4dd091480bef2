package files

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/config/connkind"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// rsyncRoute says where rsync runs, and how it reaches the other end.
type rsyncRoute int

const (
	withinHost rsyncRoute = iota // both paths are on the host
	overHrun                     // it runs on the control node, and uses hrun's connection
	overSSH                      // it runs on the control node or a delegate, and starts ssh itself
)

// synchronization is one call of synchronize.
type synchronization struct {
	rsyncCommand
	c      *module.Call
	router module.Router
	route  rsyncRoute
	do     doer
	pull   bool

	delegated bool   // rsync runs on a delegate, or on the host in place of the control node
	onHost    string // the path there
	atOrigin  string // the path where rsync runs
}

// locate decides the route, and completes the command for it.
func (s *synchronization) locate(src, dest string) error {
	r, err := s.router.Route()
	if err != nil {
		return err
	}
	s.atOrigin, s.onHost = src, dest
	if s.pull {
		s.atOrigin, s.onHost = dest, src
	}
	s.atOrigin, err = s.absolute(s.atOrigin)
	if err != nil {
		return err
	}
	conn, address := r.Connection, cmp.Or(r.Connection.Address, r.Name)
	local, container := conn.Kind == inventory.Local, connkind.Of(conn.Kind).Container
	loopback := slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, address)
	itself := r.Delegate == r.Name || r.Delegate == address
	elsewhere := r.Delegate != "" && !itself && !r.DelegateLocal
	port := s.c.Int("dest_port", 0)
	otherLogin := !container && (port != 0 && port != cmp.Or(conn.Port, 22) || !s.c.Bool("set_remote_user", true))
	s.do, s.delegated = s.c.Do, elsewhere || itself && !local
	var remote string
	switch {
	case itself || local && (r.Delegate == "" || r.DelegateLocal && loopback):
		s.route = withinHost
		s.onHost, err = s.absolute(s.onHost)
		if err != nil {
			return err
		}
		remote = s.onHost
		if strings.Contains(src+dest, ":") {
			s.shell = s.ssh("ssh", conn.Port, "")
		}
	case elsewhere || local || otherLogin || s.ownShell() || strings.Contains(s.onHost, ":"):
		s.route, remote = overSSH, s.target(conn.User, address)
		err = s.useSSH(r, elsewhere)
	default:
		s.route, s.paired, remote = overHrun, true, "host:"+fromLogin(s.onHost)
		if !strings.ContainsAny(address, ":/") {
			remote = address + ":" + fromLogin(s.onHost)
		}
		// Over SSH, Ansible becomes another user only by putting sudo into an empty rsync_path.
		s.router.Reroute(true, container || r.Sudo && s.serverCommand() == "")
		s.directory, err = localPath(s.c, ".")
	}
	s.src, s.dest = s.atOrigin, remote
	if s.pull {
		s.src, s.dest = remote, s.atOrigin
	}
	for i := 0; i < len(s.linkDest) && err == nil; i++ {
		s.linkDest[i], err = localPath(s.c, s.linkDest[i])
	}
	return err
}

// fromLogin returns a path below ~ as a relative one. That stays the login user's home after become.
func fromLogin(name string) string {
	if name == "~" || strings.HasPrefix(name, "~/") {
		return "." + name[1:]
	}
	return name
}

// absolute completes a path as Ansible does, on the control node wherever rsync runs. What does not
// exist is taken to be beside the playbook.
func (s *synchronization) absolute(name string) (string, error) {
	if strings.Contains(name, ":") {
		return name, nil
	}
	found, err := s.c.Find("files", name) // in a check, it waits for planned changes
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
		return "", err
	}
	if strings.HasPrefix(name, "/") {
		return name, nil
	}
	if err != nil {
		found, err = localPath(s.c, name)
	}
	if strings.HasSuffix(name, "/") && found != "/" {
		found += "/"
	}
	return found, err
}

// target returns the path on the host as an argument for rsync.
func (s *synchronization) target(user, address string) string {
	if user != "" && s.c.Bool("set_remote_user", true) {
		user += "@"
	} else {
		user = ""
	}
	switch {
	case strings.HasPrefix(s.onHost, "rsync://"):
		return s.onHost
	case strings.Contains(address, ":"):
		return "[" + user + address + "]:" + s.onHost
	case !strings.Contains(s.onHost, ":"):
		return user + address + ":" + s.onHost
	case !strings.Contains(s.onHost, "@"):
		return user + s.onHost
	}
	return s.onHost
}

// useSSH prepares a run in which rsync makes its own connection, as in Ansible.
func (s *synchronization) useSSH(r module.Route, elsewhere bool) error {
	s.do = s.c.DoLocal
	if elsewhere {
		s.do = s.c.Do
		s.router.Reroute(false, false)
	}
	if r.Become && r.Sudo && s.server == "" {
		s.server = "sudo -u " + cmp.Or(r.BecomeUser, "root") + " rsync"
	}
	if s.ownShell() || strings.HasPrefix(s.onHost, "rsync://") {
		return nil
	}
	if r.Connection.Password != "" || s.c.Bool("use_ssh_args", false) {
		return module.Unsupportedf("rsync has to start ssh itself here, and hrun passes it neither a password nor ssh_args")
	}
	key, err := textVar(s.c, "ansible_ssh_private_key_file", "ansible_private_key_file")
	if err != nil {
		return err
	}
	program, err := sshProgram(r.Connection.SSHProgram, elsewhere)
	s.shell = s.ssh(program, r.Connection.Port, key)
	return err
}

// sshProgram returns the program that rsync starts. The configured one is on the control node. As for
// a login, it is ignored if it has arguments or is an ssh that is not installed.
func sshProgram(configured string, elsewhere bool) (string, error) {
	if configured == "" || elsewhere {
		return "ssh", nil
	}
	_, err := exec.LookPath(configured)
	switch {
	case err != nil && (strings.ContainsAny(configured, " \t") || filepath.Base(configured) == "ssh"):
		return "ssh", nil
	case strings.Contains(configured, "/"): // rsync may run in another directory
		return filepath.Abs(configured)
	}
	return configured, nil
}

// ssh returns the remote shell, given the settings of the inventory.
func (s *synchronization) ssh(program string, port int, key string) string {
	if s.ownShell() {
		return ""
	}
	var args []string
	if !s.c.Bool("ssh_connection_multiplexing", false) {
		args = append(args, "-S", "none")
	}
	key = cmp.Or(s.c.String("private_key"), key)
	if key != "" {
		args = append(args, "-i", key)
	}
	port = cmp.Or(s.c.Int("dest_port", 0), port)
	if port != 0 {
		args = append(args, "-o", "Port="+strconv.Itoa(port))
	}
	if !s.c.Bool("verify_host", false) {
		args = append(args, "-o", "StrictHostKeyChecking=no", "-o", "UserKnownHostsFile=/dev/null")
	}
	return string(sh.Cmd(program, args...))
}

// textVar returns the first of the variables that is set, or "".
func textVar(c *module.Call, names ...string) (string, error) {
	for _, name := range names {
		v, defined, err := c.Var(name)
		if err != nil {
			return "", err
		}
		if defined && v != nil {
			return fmt.Sprint(v), nil
		}
	}
	return "", nil
}

// lacksRsync reports whether an end has no rsync, and hrun can copy the files in its place.
func (s *synchronization) lacksRsync() (bool, error) {
	if s.route == overSSH || s.delegated || s.program != "rsync" || cmp.Or(s.serverCommand(), "rsync") != "rsync" {
		return false, nil
	}
	if _, err := exec.LookPath(s.program); err != nil && s.paired {
		return true, nil
	}
	o, err := s.c.Do(installed{reading{Name: "look for rsync", Script: login.Environment + "! command -v rsync >/dev/null || echo rsync"}})
	return o.After == "", err
}

package registry_test

import (
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
)

type arguments = map[string]any

const (
	relative = "some/relative.tar"
	hostKey  = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"
)

// validCalls has arguments with which a module reaches its paths, by module or by MODULE.PARAMETER.
var validCalls = map[string]arguments{
	"apt_key.keyring":       {"file": "/key"},
	"assemble.src":          {"dest": "/to"},
	"assemble.dest":         {"src": "from", "remote_src": false},
	"authorized_key":        {"user": "root", "key": hostKey},
	"blockinfile":           {"block": "x"},
	"command":               {"cmd": "true"},
	"copy":                  {"src": "/from", "dest": "/to", "remote_src": true},
	"dnf":                   {"name": "x", "download_only": true},
	"fetch":                 {"src": "/from", "dest": "/to"},
	"file":                  {"path": "/to", "src": "/from", "state": "hard"},
	"get_url":               {"url": "https://example.org/", "dest": "/to", "client_cert": "/cert"},
	"git":                   {"repo": "git@example.org:r", "dest": "/to"},
	"ini_file":              {"option": "o", "value": "v"},
	"known_hosts":           {"name": "h", "key": "h " + hostKey},
	"lineinfile":            {"line": "x"},
	"mount.src":             {"path": "/mnt", "fstype": "none", "opts": "bind", "state": "mounted"},
	"package":               {"use": "dnf", "name": "x", "download_only": true},
	"package.deb":           {"use": "apt"},
	"mount":                 {"path": "/mnt", "src": "/dev/x", "fstype": "ext4", "state": "mounted"},
	"mysql_db":              {"name": "d", "state": "dump", "target": "/dump"},
	"mysql_user":            {"name": "u"},
	"npm":                   {"name": "x", "path": "/app"},
	"pam_limits":            {"domain": "u", "limit_type": "soft", "limit_item": "nofile", "value": "1"},
	"pamd":                  {"name": "su", "type": "auth", "control": "required", "module_path": "x.so", "state": "absent"},
	"pip":                   {"name": "x"},
	"pip.requirements":      {},
	"postgresql_db":         {"name": "d"},
	"postgresql_db.target":  {"name": "d", "state": "dump"},
	"postgresql_ext":        {"name": "e", "db": "d"},
	"postgresql_membership": {"groups": "g", "target_roles": "r"},
	"postgresql_privs":      {"db": "d", "roles": "r", "privs": "ALL", "objs": "t"},
	"postgresql_query":      {"query": "select 1"},
	"postgresql_schema":     {"name": "s"},
	"postgresql_user":       {"name": "u"},
	"replace":               {"regexp": "x"},
	"selinux":               {"state": "disabled"},
	"shell":                 {"cmd": "true"},
	"sysctl":                {"name": "a.b", "value": "1"},
	"template":              {"src": "t", "dest": "/to"},
	"unarchive":             {"src": "/a.tar", "dest": "/to", "remote_src": true},
	"uri":                   {"url": "https://example.org/", "method": "POST", "remote_src": true, "client_cert": "/cert"},
	"user":                  {"name": "u"},
	"yum_repository":        {"name": "r", "description": "r", "baseurl": "file:///r"},
}

// pathsInText are parameters that name a file on the host, although Ansible does not declare that.
var pathsInText = strings.Fields(`dnf.conf_file dnf.download_dir dnf.installroot find.paths git.reference mount.fstab pam_limits.dest
	pip.requirements postgresql_db.ca_cert rpm_key.key selinux.configfile user.skeleton`)

// beyondSamples lists the paths that a module uses only after real answers.
// TestRelativePathsStartFromThePlaybook in recipes/playbook has them.
var beyondSamples = []string{"synchronize.dest", "unarchive.dest", "wait_for.path"}

// otherRules lists the paths that do not start from the login directory in Ansible either.
var otherRules = map[string]string{
	"alternatives.link":        "update-alternatives refuses a relative one",
	"alternatives.path":        "update-alternatives refuses a relative one",
	"cron.cron_file":           "it starts from /etc/cron.d",
	"fetch.dest":               "it is on the control node",
	"postgresql_db.tablespace": "it is the name of a tablespace",
	"script.chdir":             "a relative one is refused",
	"pip.virtualenv_command":   "it is a command line, run like executable",
	"synchronize.private_key":  "it is for the ssh that rsync starts",
	"synchronize.src":          "it is on the control node",
	"template.src":             "it is on the control node",
	"user.home":                "useradd refuses a relative one",
	"user.shell":               "it is only stored",
	"user.ssh_key_file":        "it starts from the user's home",
}

// scriptRecorder is a host that collects the scripts of a call, and answers probes with samples.
type scriptRecorder struct {
	module.Host
	args    *module.Args
	scripts []string
}

func (r *scriptRecorder) Do(all ...tasks.Task) (o module.Outcome, err error) {
	for _, task := range all {
		if v, ok := task.(interface{ Validate() error }); ok {
			err = v.Validate()
		}
		if err := errors.Join(err, r.args.Err()); err != nil {
			return o, err
		}
		o = module.Outcome{}
		if s, ok := task.(tasks.Sampler); ok {
			o.Before, o.After = s.Sample()
		}
		o.Change, _ = task.Plan(o.Before) // the scripts count even if the sample lacks something
		r.scripts = append(r.scripts, string(task.Probe()), string(o.Change.Script()))
	}
	return o, nil
}

func (r *scriptRecorder) DoLocal(...tasks.Task) (module.Outcome, error) {
	return module.Outcome{}, fs.ErrInvalid
}
func (*scriptRecorder) Find(_, _ string) (string, error)              { return ".", nil }
func (*scriptRecorder) Read(string) ([]byte, bool, error)             { return nil, false, nil }
func (*scriptRecorder) Render(string, map[string]any) (string, error) { return "", nil }
func (*scriptRecorder) Var(string) (any, bool, error)                 { return nil, false, nil }
func (*scriptRecorder) Sleep(time.Duration) error                     { return fs.ErrInvalid }
func (*scriptRecorder) Conceal(string)                                {}
func (*scriptRecorder) Warn(string)                                   {}

// Scripts start in /. So one that has a relative path must first change to the login directory,
// unless the module has had the path completed.
func TestRelativePathsStartFromTheLoginDirectory(t *testing.T) {
	for _, m := range registry.Modules() {
		for _, p := range m.Params {
			name := m.Names[0] + "." + p.Name
			isPath := p.Type == module.Path || slices.Contains(pathsInText, name)
			if !isPath || p.NoEffect || otherRules[name] != "" || slices.Contains(beyondSamples, name) {
				continue
			}
			given, own := validCalls[name]
			if !own {
				given = validCalls[m.Names[0]]
			}
			all := arguments{}
			maps.Copy(all, given)
			all[p.Name] = relative
			args, err := m.Bind(jinja.FromGo(all).(*jinja.Dict))
			if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			r := &scriptRecorder{args: args}
			_, err = m.Run(&module.Call{Host: r, Args: args, Direct: true})
			used := false
			for _, script := range r.scripts {
				used = used || strings.Contains(script, relative)
				if strings.Contains(strings.ReplaceAll(script, "/"+relative, ""), relative) && !strings.Contains(script, string(login.Directory)) {
					t.Errorf("%s: a script takes the path from /", name)
					break
				}
			}
			if !used && !module.IsUnsupported(err) {
				t.Errorf("%s: no script has the path; add the call to validCalls (%v)", name, err)
			}
		}
	}
}

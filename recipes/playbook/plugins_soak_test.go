//go:build soak

package playbook_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
)

func TestSoakPluginsInEachRelease(t *testing.T) {
	current, err := playbooktest.InstallCurrent()
	if err != nil {
		t.Fatal(err)
	}
	for release, bin := range map[string]string{"2.14": "/usr/bin", "current": filepath.Join(current, "bin")} {
		for name, test := range map[string]func(*lab){
			"kinds": pluginsOfEveryKind, "check": checkOfBridgedModules, "deaths": deathsOfTheBridge, "background": bridgedJob,
			"untrusted": untrustedValues, "limit": limitOfTheRun, "interrupt": interruptedPlugin, "rare": rareRoutes,
			"imports": importsOfAModule, "lazy": lazyArguments,
			"fresh": forksAreFresh, "login": forksSeeTheLogin, "installed": forksSeeWhatIsInstalled, "ends": forksEndLikeProcesses,
			"daemons": daemonsOutliveTheResident, "replaced": residentsAreReplaced, "checks": checksUseAResident,
			"utils": ownModuleUtilsAreNotShared, "private": residentsArePrivate, "users": otherUsersHaveNoResident,
			"name": forksSeeTheHostName, "actions": actionPluginsStartAfresh,
		} {
			t.Run(release+"/"+name, func(t *testing.T) {
				t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
				test(newSerialLab(t, "a"))
			})
		}
	}
}

func bridgedJob(l *lab) {
	l.withPlugins()
	l.apply(l.play(`
vars: {ansible_async_dir: "{{ dir }}/jobs"}
tasks:
- {note: {path: "{{ dir }}/note", text: late}, async: 600, poll: 0, register: job}
- {async_status: {jid: "{{ job.ansible_job_id }}"}, register: job, until: job is finished, retries: 600, delay: 1}
- assert: {that: job.text == 'late'}`))
}

func limitOfTheRun(l *lab) {
	l.withPlugins()
	l.write("filter_plugins/slow.py", "import time\nclass FilterModule:\n    def filters(self):\n        return {'doze': time.sleep}\n")
	l.options.TaskTimeout = time.Second
	for _, task := range []string{"stumble: {hang: true}", "debug: {msg: '{{ 3600 | doze }}'}"} {
		l.fails("timed out after 1s", l.play("\ntasks:\n- "+task))
	}
	l.hasEnded(strings.Fields(l.read("a/pids")))
}

func interruptedPlugin(l *lab) {
	l.withPlugins()
	ctx, cancel := context.WithCancel(l.Context())
	defer cancel()
	go func() {
		for l.read("a/pids") == "" && ctx.Err() == nil {
			time.Sleep(10 * time.Millisecond)
		}
		cancel()
	}()
	if _, err := l.client().Apply(ctx, l.play("\ntasks: [stumble: {hang: true}]")); !errors.Is(err, context.Canceled) {
		l.Fatalf("the error is %v", err)
	}
	l.hasEnded(strings.Fields(l.read("a/pids")))
}

// rareRoutes has a large transfer, and what hrun implements only in part.
func rareRoutes(l *lab) {
	l.withPlugins()
	parcel := strings.Repeat("0123456789", 40_000)
	l.write("files/large", parcel)
	l.write("collections/ansible_collections/community/general/plugins/modules/ini_file.py", `DOCUMENTATION = """
options:
  flavor:
    type: str
"""
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"flavor": {}})
module.exit_json(flavor=module.params["flavor"])
`)
	l.apply(l.play(`
vars: {noted: x}
tasks:
- courier: {src: large, back: "{{ dir }}/back", text: x}
- {community.general.ini_file: {flavor: sweet}, register: ini}
- assert: {that: [ini.flavor == 'sweet', "lookup('config', 'COLOR_OK') == 'green'"]}`))
	if l.read("a/back") != parcel {
		l.Error("the file has come back changed")
	}
}

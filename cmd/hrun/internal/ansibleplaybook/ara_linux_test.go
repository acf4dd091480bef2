//go:build soak

package ansibleplaybook_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/cmd/internal/install/unpack"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// araReport prints what ARA's API has on the only playbook. Of its files, hrun does not list those of the inventory.
const araReport = `import json
from ara.clients.offline import AraOfflineClient
get = AraOfflineClient().get
playbook = get("/api/v1/playbooks/1")
lines = ["playbook %s %s" % (playbook["path"], playbook["status"])]
lines += ["file %(path)s" % f for f in get("/api/v1/files")["results"] if "/project/" in f["path"]]
lines += ["play %(name)s %(status)s" % p for p in get("/api/v1/plays")["results"]]
lines += ["task %(name)s %(action)s %(path)s:%(lineno)s %(handler)s %(status)s" % t for t in get("/api/v1/tasks", limit=1000)["results"]]
lines += ["host %(name)s %(ok)s %(changed)s %(failed)s %(skipped)s %(unreachable)s" % h for h in get("/api/v1/hosts")["results"]]
for listed in get("/api/v1/results", limit=1000)["results"]:
    r = get("/api/v1/results/%d" % listed["id"])
    lines.append("result %s %s %s %s %s" % (r["task"]["name"], r["host"]["name"], r["status"], r["changed"], r["content"].get("stdout")))
with open("recorded.json", "w") as file:
    json.dump(lines, file)
`

// Debian's ARA is as old as its ansible-core, so that is the one to compare with.
func TestSoakRunnerARA(t *testing.T) {
	ara, err := unpack.ARA()
	if err != nil {
		t.Fatal(err)
	}
	settings := fmt.Sprintf("export PYTHONPATH=%s ANSIBLE_CALLBACK_PLUGINS=%[1]s/ara/plugins/callback ARA_TIME_ZONE=UTC PATH=$PWD/bin:/usr/bin:$PATH; ",
		sh.Word(ara.Dir))
	for _, name := range []string{"loops", "failures"} { // that release counts includes differently
		t.Run(name, func(t *testing.T) {
			var recorded []string
			for _, program := range []string{"/usr/bin/ansible-playbook", "ansible-playbook"} {
				p := newSerialProject(t).withJob()
				p.write("report.py", araReport)
				if out := p.expect(settings+program+" -i inventory project/"+name+".yml", jobs[name]); strings.Contains(out, "ara_default") {
					t.Errorf("%s reports a problem with ARA:\n%s", program, out)
				}
				p.expect(settings+"python3 report.py", 0)
				var lines []string
				p.must(json.Unmarshal([]byte(strings.ReplaceAll(p.read("recorded.json"), p.dir, "DIR")), &lines))
				slices.Sort(lines)
				recorded = append(recorded, fmt.Sprintln(strings.Join(lines, "\n")))
			}
			if diff := udiff.Unified("Ansible", "hrun", recorded[0], recorded[1]); diff != "" || !strings.Contains(recorded[1], "\nresult ") {
				t.Errorf("ARA has recorded something else:\n%s", diff)
			}
		})
	}
}

func TestSoakRunnerARAPlugins(t *testing.T) {
	p := newPluginProject(t, "ara_record: {key: revision, value: abc}", "{ara_playbook: {}, register: run}",
		`debug: {msg: "{{ run.playbook.id }} has {{ lookup('ara_api', '/api/v1/records/%d' % run.playbook.id).value }}"}`)
	ara, err := unpack.ARA()
	p.must(err)
	line := fmt.Sprintf("PYTHONPATH=%s ARA_TIME_ZONE=UTC PATH=$PWD/bin:/usr/bin:$PATH ansible-playbook -i one site.yml", sh.Word(ara.Dir))
	p.write("ansible.cfg", fmt.Sprintf("[defaults]\ncallback_plugins = %s/callback\naction_plugins = %[1]s/action\nlookup_plugins = %[1]s/lookup\n", ara.Dir+"/ara/plugins"))
	p.expect(line, 0, "1 has abc")
	p.expect(line, 0, "2 has abc")
	p.expect("HRUN_IGNORE_SETTINGS=callback_plugins "+line, 2, "needs ARA's callback")
}

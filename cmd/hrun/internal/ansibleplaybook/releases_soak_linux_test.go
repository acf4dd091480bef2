//go:build soak

package ansibleplaybook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/cmd/internal/install/unpack"
	"github.com/hrun-dev/hrun/internal/config/ansiblecore"
)

// installNewest returns the bin directory of Debian unstable's ansible-core. It runs in the Python of the
// current release, since this machine's is too old.
func installNewest(t *testing.T) string {
	p := project{T: t, dir: t.TempDir()}
	packages, err := unpack.NewestAnsible()
	p.must(err)
	site := p.path("lib/python3/site-packages")
	p.must(os.MkdirAll(site, 0o755))
	p.must(os.Symlink(packages.Dir+"/ansible", site+"/ansible"))
	p.script("bin/python3", "PYTHONPATH=${PYTHONPATH:+$PYTHONPATH:}"+site+" exec "+install(t, "HRUN_ANSIBLE", "ansible")+`/python3 "$@"`)
	for _, name := range []string{"playbook", "inventory"} {
		p.write("bin/ansible-"+name, "#!"+p.path("bin/python3")+"\nfrom ansible.cli."+name+" import main\nif __name__ == '__main__': main()\n")
		p.must(os.Chmod(p.path("bin/ansible-"+name), 0o755))
	}
	return p.path("bin")
}

// TestSoakReleases tries the oldest and the newest ansible-core, or those whose bin directories
// HRUN_ANSIBLE_RELEASES lists.
func TestSoakReleases(t *testing.T) {
	bins := filepath.SplitList(os.Getenv("HRUN_ANSIBLE_RELEASES"))
	if len(bins) == 0 {
		bins = []string{"/usr/bin", installNewest(t)}
	}
	for _, bin := range bins {
		core, err := ansiblecore.Find(t.Context(), bin)
		if err != nil {
			t.Fatalf("%s: %v", bin, err)
		}
		r := release{bin: bin, version: core.Release()}
		t.Run(string(r.version), func(t *testing.T) {
			if r.version.IsUntested() {
				t.Error("if the subtests pass, raise ansiblecore.Newest, and add the release to the manual")
			}
			t.Run("plugins", r.runsAllKindsOfPlugins)
			t.Run("templates", func(t *testing.T) { evaluateInACallback(withCallbacks(t), r.path()+"ansible-playbook") })
			for name := range called {
				t.Run("calls "+name, func(t *testing.T) { r.makesTheSameCalls(t, name) })
			}
			for name := range jobs {
				t.Run("runner "+name, func(t *testing.T) { r.runsAJob(t, name) })
			}
			if !r.version.Before(ansiblecore.Newest) {
				t.Run("filters", r.hasFiltersForSecrets)
				t.Run("successor", r.hasASuccessor)
			}
		})
	}
}

type release struct {
	bin     string
	version ansiblecore.Release
}

// path returns the start of a command line in which hrun uses the release.
func (r release) path() string { return "PATH=$PWD/bin:" + r.bin + ":$PATH " }

func (r release) runsAllKindsOfPlugins(t *testing.T) {
	p := withCallbacks(t)
	p.must(os.CopyFS(p.path("release"), os.DirFS("testdata/release")))
	p.write("release/group_vars/all.yml", p.read("group_vars/all.yml"))
	const words = "of-action of-filter of-lookup of-vars of-inventory of-test of-callback"
	secrets := []string{"of-module", "of-job"}
	if !r.version.Before("2.22") {
		secrets = append(secrets, strings.Fields(words+" of-failure")...)
	}
	settings := r.path() + "PYTHONPATH=$PWD/release HRUN_PUBLIC_VARS_PLUGINS=hiding ANSIBLE_CALLBACKS_ENABLED=junit JUNIT_OUTPUT_DIR=reports "
	settings += "HRUN_INVENTORY_TIMEOUT=0 HRUN_CALLBACK_TIMEOUT=0 " // Python may have to compile all of Ansible
	for _, command := range []string{"ANSIBLE_STDOUT_CALLBACK=minimal ansible-playbook -v", "hrun apply -vv --output json --report reports/run.html"} {
		out := p.expect(settings+command+" --diff -i release/hosts.yml release/site.yml", 0, "refused ")
		p.lacks(out, "[ignored-plugin]", "Callback dispatch", "Failure using method")
		p.lacks(out+p.expect("cat reports/* && hrun log last -vv", 0, "<testcase"), secrets...)
		p.lines("release/out", words)
	}
}

func (r release) makesTheSameCalls(t *testing.T, name string) {
	p := newProject(t)
	p.must(os.CopyFS(p.path("calls"), os.DirFS("testdata/calls")))
	p.write("calls/group_vars/all.yml", p.read("group_vars/all.yml"))
	calls := func(program string) string {
		_, _, status := p.run("export " + r.path() + "&& rm -rf copy && cp -R calls copy && cd copy && " + program + " " + called[name])
		return fmt.Sprintf("%sexit code %d\n", p.read("copy/calls.txt"), status)
	}
	want, got := calls(r.bin+"/ansible-playbook"), calls("ansible-playbook")
	if r.version.Before("2.17") { // see [project.compareCalls]
		want = strings.Replace(want, "a {'ok': 16,", "a {'ok': 17,", 1)
	}
	if r.version == "2.21.0" { // it alone does not report a meta task that is skipped
		got = regexp.MustCompile(`.* skipped #\d+ meta .*\n`).ReplaceAllString(got, "")
	}
	if diff := udiff.Unified("Ansible", "hrun", want, got); diff != "" || !strings.Contains(got, "\nstats ") {
		t.Errorf("the calls differ, or are incomplete:\n%s", diff)
	}
}

func (r release) runsAJob(t *testing.T, name string) {
	p := newJob(t)
	p.useRunner(r.bin)
	p.lacks(p.expect(runJob+name+".yml", jobs[name], "PLAY RECAP"), "Warning:", "allback")
	recording, err := os.ReadFile("testdata/recorded/events-" + name + ".txt")
	p.must(err)
	want, got := string(recording), p.describe(p.events(jobEvents))
	if !r.version.Before("2.21") { // it has other flags in the items of loops, and counts attempts differently
		differing := regexp.MustCompile(`,"(failed|skipped)":\w+|,"changed":false|"attempts":\d+`)
		want, got = differing.ReplaceAllString(want, ""), differing.ReplaceAllString(got, "")
	}
	if diff := udiff.Unified("recorded", "reported", want, got); diff != "" {
		t.Errorf("the events differ:\n%s", diff)
	}
}

func (r release) hasFiltersForSecrets(t *testing.T) {
	p := newPluginProject(t, `debug: {msg: "{{ 'MARMALADE' | lower | register_secret }} {{ 'TANGERINE' | lower }}"}`,
		`copy: {dest: "{{ playbook_dir }}/out", content: "{{ 'A MARMALADE TANGERINE' | lower | mask_secrets('-') }}"}`)
	p.recorder()
	p.write("listed", "{version: 1, secrets: [tangerine]}")
	p.expect(r.path()+"_ANSIBLE_SECRETS_INPUT_FILES=listed hrun apply -i one site.yml", 0, "(secret) (secret)")
	p.lines("out", "a - -")
	p.lacks(p.expect("export "+r.path()+"_ANSIBLE_SECRETS_INPUT_FILES=listed && hrun plan -i one site.yml -o saved && hrun apply saved", 0), "marmalade", "tangerine")
}

// hasASuccessor imitates a later release, and then one whose modules report their secrets in another way.
func (r release) hasASuccessor(t *testing.T) {
	p := newPluginProject(t, "{greet: {}, vars: {ansible_python_interpreter: /usr/bin/python3}}")
	p.write("library/greet.py", "#!/usr/bin/python\nfrom ansible.module_utils.basic import AnsibleModule\nAnsibleModule({}).exit_json()\n")
	line := p.withAlteredAnsible(r.bin, "release.py", "") + "hrun apply -i one site.yml"
	const dir = " altered/lib/python3/site-packages/ansible/"
	p.expect("sed -i s/"+string(r.version)+"/2.99.0/"+dir+"release.py", 0)
	if out := p.expect(line, 0); strings.Count(out, "ansible-core 2.99.0 is newer") != 1 {
		t.Errorf("there is not one warning:\n%s", out)
	}
	p.expect("rm made && sed -i s/_ansible_new_secrets/_ansible_other/"+dir+"module_utils/basic.py", 0)
	p.expect(line, 1, "the secrets of modules would not be masked")
	p.lines("made", "")
}

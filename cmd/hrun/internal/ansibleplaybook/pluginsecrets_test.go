package ansibleplaybook_test

import (
	"os"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
)

// lookupModule returns a plugin, given an expression for its value.
func lookupModule(expression string) string {
	return "from ansible.plugins.lookup import LookupBase\nclass LookupModule(LookupBase):\n    def run(self, terms, variables=None): return [" + expression + "]\n"
}

func TestWhatTheSopsLookupDecryptsIsMasked(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t,
		`set_fact: {site: "{{ lookup('community.sops.sops', 'yaml') | from_yaml }}", more: "{{ query('community.sops.sops', 'env') }}"}`,
		`debug: {msg: "{{ site }} {{ more[0].split('=')[1] }}"}`,
		`copy: {dest: "{{ playbook_dir }}/out", content: "{{ site.word }}"}`)
	p.write("collections/ansible_collections/community/sops/plugins/lookup/sops.py", lookupModule("open(terms[0]).read()"))
	p.write("yaml", "word: marmalade\npins: [7305]\ntls: true\n")
	p.write("env", "WORD=tangerine\n")
	out := p.expect("hrun plan -i one site.yml -o saved && hrun apply saved --diff", 0, "'word': '(secret)'", "'tls': True")
	p.lacks(out+p.read("saved"), "marmalade", "[7305]", "tangerine")
	p.lines("out", "marmalade")
}

func TestTheNewSecretsOfAResultAreMasked(t *testing.T) {
	p := newPluginProject(t, "{enroll: {}, register: now}",
		`{async_status: {jid: "1"}, register: later, vars: {ansible_async_dir: "{{ playbook_dir }}/jobs"}}`, `debug: {msg: "{{ now }} {{ later }}"}`)
	p.write("library/enroll", "#!/bin/sh\n# WANT_JSON\n"+`echo '{"msg": "now marmalade", "_ansible_new_secrets": ["marmalade"]}'`)
	p.write("jobs/1", `{"msg": "later tangerine", "_ansible_new_secrets": ["tangerine"]}`)
	p.lacks(p.expect("hrun apply -i one site.yml -vvv", 0, "now (secret)", "later (secret)"), "marmalade", "tangerine")
}

func TestADynamicInventoryUsesPluginsOnlyIfTrusted(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newPluginProject(t, `debug: {msg: "{{ stored }} {{ piped }} {{ raw }}"}`)
	p.write("lookup_plugins/store.py", lookupModule("'found'"))
	p.write("script", `#!/bin/sh
cat <<'END'
{"all": {"hosts": ["a"], "vars": {"stored": "{{ lookup('store') }}", "piped": "{{ lookup('pipe', 'echo ran') }}",
  "raw": {"__ansible_unsafe": "{{ 6 * 7 }}"}}}, "_meta": {"hostvars": {}}}
END`)
	p.must(os.Chmod(p.path("script"), 0o755))
	const line, setting = " ansible-playbook -i script -c local site.yml", "HRUN_TRUST_DYNAMIC_INVENTORY=1"
	p.expect(line, 2, "may not use the lookup store", setting)
	p.expect(setting+line, 0, "found ran {{ 6 * 7 }}")
	p.write("ansible.cfg", "[hrun]\ntrust_dynamic_inventory = true\n")
	p.expect(line, 0, "found ran")
}

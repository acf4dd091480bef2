package lacking

import "testing"

func TestInterference(t *testing.T) {
	const alters = "it changes a play or its variables"
	for source, want := range map[string]string{
		"import os, json as j\nfrom ansible.plugins import x":     "",
		"# sys.exit(1)\n\"\"\"exit(2)\nimport corp\n\"\"\"":       "",
		"raise AnsibleError('Ansible only warns of this')":        "",
		"self.play = play\nif task.name == 'a': name = play.name": "",
		"self.task.name = os.environ['USER']":                     "",
		"sys.exit(1)":                                             "it uses exit",
		"os._exit (1)":                                            "it uses _exit",
		"os.kill(os.getpid(), 15)":                                "it uses kill",
		"raise SystemExit":                                        "it uses SystemExit",
		"class Frozen(BaseException): pass":                       "it uses BaseException",
		"manager.extra_vars['stage'] = 'test'":                    alters,
		"play.tasks = []":                                         alters,
		"task.when.append('false')":                               alters,
		"import os, prometheus_client":                            "",
		"from sys import exit as stop":                            "it uses import exit",
	} {
		if got := interference("own", source); got != want {
			t.Errorf("%q: got %q, want %q", source, got, want)
		}
	}
}

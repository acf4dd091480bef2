package ansiblecfg

import (
	"os"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		"\ufeff[defaults]\r\nforks = 3\r\n":           "",
		"[defaults] # caf\r  forks: 3\r  timeout=1":   "",
		"# caf\xe9\n[defaults]\nforks=3\ninventory=,": "",
		"forks = 3":                              "ansible.cfg:1: a section header",
		"[defaults]\nforks":                      "ansible.cfg:2: expected [section] or key = value",
		"[defaults]\nforks = many":               `ansible.cfg:2: forks: "many" is not a positive integer`,
		"[defaults]\nforks = 1\nforks = 2":       "ansible.cfg:3: forks is already set on line 2",
		"[defaults]\nhost_key_checking = Ture":   `ansible.cfg:2: host_key_checking: "Ture" is neither`,
		"[defaults]\nhost_key_checking = on # a": "ansible.cfg:2: host_key_checking: a comment",
	} {
		if err := os.WriteFile(configName, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := Reader{Context: t.Context(), Getenv: func(string) string { return "" }}.Read(configName)
		if want == "" && (err != nil || c.Forks != 3 || c.Inventory != nil) || want != "" && (err == nil || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%q: %+v, %v; want %s", text, c, err, want)
		}
	}
}

package varsplugins

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWhichFilesNeedSops(t *testing.T) {
	const encrypted = "word: ENC[AES256_GCM,data:AAAA,type:str]"
	for file, c := range map[string]struct {
		text   string
		counts bool
	}{
		"group_vars/web.sops.yml":        {"", true},
		"group_vars/web/a/b.sops.json":   {"", true},
		"group_vars/web.enc.yml":         {encrypted, true},
		"group_vars/web.yml":             {"word: plain", false},
		"group_vars/web/.sops.yaml":      {"creation_rules: []", false},
		"group_vars/webservers.sops.yml": {encrypted, false},
		"host_vars/web.sops.yml":         {encrypted, false},
	} {
		q := Question{Dir: t.TempDir(), Groups: []string{"parent", "web"}}
		path := filepath.Join(q.Dir, file)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(c.text), 0o600))
		if err != nil {
			t.Fatal(err)
		}
		if got := q.sopsFile(); (got == path) != c.counts {
			t.Errorf("%s: found %q", file, got)
		}
	}
}

func TestARefusalNamesPlayDirsIfThereAreNone(t *testing.T) {
	for _, playbooks := range [][]string{nil, {"/project"}} {
		s := New(Options{Playbooks: playbooks, Warn: func(string) {}})
		s.noteMissing([]string{"acme.ops.cmdb"})
		err := s.refuseMissing(Question{})
		if err == nil || strings.Contains(err.Error(), "PlayDirs") != (playbooks == nil) {
			t.Errorf("with the playbooks %q: %v", playbooks, err)
		}
	}
}

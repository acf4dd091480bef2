package seal

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestKeyFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "key")
	if err := Generate(path); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 || Generate(path) == nil {
		t.Errorf("the file is %v, or was overwritten: %v", info, err)
	}
	key, err := Load(path)
	if err != nil {
		t.Fatal(err)
	}
	data, _ := os.ReadFile(path)
	line := strings.TrimSpace(string(data))
	for text, valid := range map[string]bool{
		line: true, "\ufeff" + line + " \r\n\r\n": true,
		"": false, line[:len(line)-1]: false, line + "\n" + line: false, line[len(keyPrefix):]: false,
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		same, err := Load(path)
		if err == nil {
			_, err = same.Open("label", key.Seal("label", nil))
		}
		if (err == nil) != valid {
			t.Errorf("%q: %v", text, err)
		}
	}

	sealed := key.Seal("label", []byte("text"))
	if text, err := key.Open("label", sealed); string(text) != "text" {
		t.Errorf("opened %q: %v", text, err)
	}
	if _, err := key.Open("other", sealed); err != ErrKey {
		t.Errorf("with another label: %v", err)
	}
	for i := range sealed {
		_, short := key.Open("label", sealed[:i])
		sealed[i]++
		if _, altered := key.Open("label", sealed); short == nil || altered == nil {
			t.Errorf("byte %d does not matter", i)
		}
		sealed[i]--
	}
}

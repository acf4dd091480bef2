package ansiblevault

import (
	"strings"
	"testing"
)

func TestDecryptDamagedVault(t *testing.T) {
	for text, want := range map[string]string{
		"$ANSIBLE_VAULT;1.0;AES\n61":          "only 1.1 and 1.2",
		"$ANSIBLE_VAULT;1.1;AES256\nnot hex":  "corrupt",
		"$ANSIBLE_VAULT;1.1;AES256\n6161":     "corrupt",
		"$ANSIBLE_VAULT;1.1;AES256":           "corrupt",
		"$ANSIBLE_VAULT;1.1;AES256\n360a360a": "corrupt",
	} {
		if _, err := Decrypt(text, []string{"x"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

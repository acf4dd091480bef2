package vars_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
)

func TestVaultValuesAsWritten(t *testing.T) {
	foreign, err := ansiblevault.Encrypt("for-others", "other key", []byte("salt"), "")
	if err != nil {
		t.Fatal(err)
	}
	w := start(t, setup{})
	v := w.play(vars.State{}, fmt.Sprintf("{pw: !vault %q, alias: '{{ pw }}', twin: s3cret, foreign: !vault %q, db: {pw: !vault %[2]q, user: ann}, longer: 'x{{ foreign }}'}", encrypted("s3cret"), foreign))
	values(t, v,
		"[pw is vault_encrypted, alias is vault_encrypted, twin is vault_encrypted, 'x' is vault_encrypted]", "[True, True, False, False]",
		"[foreign is vault_encrypted, db.pw is vault_encrypted, db['user'] is vault_encrypted]", "[True, True, False]",
		"[pw, db.user] | select('vault_encrypted') | length", "1",
		"[foreign | unvault('other key'), db['pw'] | unvault('other key')]", "['for-others', 'for-others']",
		"longer | unvault('other key')", "error: foreign",
		"nope is vault_encrypted", "error: 'nope' is undefined")
	if !slices.Contains(w.secrets, "for-others") {
		t.Errorf("concealed only %q", w.secrets)
	}
}

package secret

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestEvidenceSecrets(t *testing.T) {
	for _, c := range []struct {
		evidence Evidence
		text     string
		want     []string
	}{
		{NoEvidence, "made-8d41c7", nil},
		{Incidental, "mysql -pS3cretPassw0rd --batch", []string{"-pS3cretPassw0rd"}},
		{Incidental, "All items completed", nil},
		{Incidental, "/tmp/build.8d41c7", nil},
		{Incidental, "2026-01-02T03:04:05Z", nil},
		{Unlogged, "hunter2\n", []string{"hunter2"}},
		{Unlogged, "correct horse", []string{"correct horse"}},
		{Unlogged, "Root token s8d41c7", []string{"Root token s8d41c7", "s8d41c7"}},
		{Unlogged, "/8d41c7+AbC", []string{"/8d41c7+AbC"}},
		{Unlogged, "https://hooks.example.org/t0k3n1", []string{"https://hooks.example.org/t0k3n1"}},
		{Unlogged, "[client]\nuser = deploy-user\nenabled: true\npassword = 314159\nseed: one-two", []string{"[client]", "314159", "one-two"}},
		{Unlogged, "-----BEGIN KEY-----\nAbCdEfGh==\n-----END KEY-----", []string{"AbCdEfGh=="}},
		{Named, "my.own.phrase", []string{"my.own.phrase"}},
		{Named, "postgres", nil},
		{Named, "/etc/ssl/private/site.key", nil},
		{Named, "https://login.example.org/token", nil},
	} {
		if got := c.evidence.Secrets(c.text); !slices.Equal(got, c.want) {
			t.Errorf("%d, %q: got %q, want %q", c.evidence, c.text, got, c.want)
		}
	}
	for text := range strings.FieldsSeq("yes web01 changed Installed production 1048576 1.22.1 192.0.2.1 2001:db8::1 192.0.2.0/24 db.example.org ~/.ssh/id ------") {
		if got := Unlogged.Secrets(text); got != nil {
			t.Errorf("%q is taken for a secret", got)
		}
	}
}

func TestInferredSecretsAreNotCertain(t *testing.T) {
	var job Set
	s := Set{Outer: &job}
	s.Add("vaulted")
	s.Infer("user:vaulted@8d41c7")
	const text = "user:vaulted@8d41c7 vaulted"
	if got := job.Text(text); got != "(secret) (secret)" {
		t.Errorf("shown as %q", got)
	}
	if got := s.Certain().Text(text); got != "user:(secret)@8d41c7 (secret)" || len(s.All()) != 1 {
		t.Errorf("a digest has %q, and the set lists %q", got, s.All())
	}
}

func TestIndex(t *testing.T) {
	var x Index
	for i := range 1000 {
		x.Add(fmt.Sprintf("token-%d;", i))
		want := []string{"token-0;", "token-7;", "token-70;"}
		want = slices.DeleteFunc(want, func(text string) bool { return !slices.Contains(x.All(), text) })
		if got := x.Within("token-70; token-7;token-0; token-7; token-8"); !slices.Equal(got, want) {
			t.Fatalf("among %d: got %q, want %q", i+1, got, want)
		}
	}
}

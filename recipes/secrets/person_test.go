package secrets_test

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	"filippo.io/age/armor"
	"filippo.io/age/plugin"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// TestMain makes this program a plugin of age if it is called like one. Its identity
// is an ordinary one, which it gives away only to who knows the PIN.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) != "age-plugin-toy" {
		os.Exit(m.Run())
	}
	p, err := plugin.New("toy")
	if err != nil {
		panic(err)
	}
	//lint:ignore SA1019 stores have such keys
	p.HandleRecipient(func(data []byte) (age.Recipient, error) { return age.ParseX25519Recipient(string(data)) })
	p.HandleIdentity(func(data []byte) (age.Identity, error) {
		if pin, err := p.RequestValue("PIN", true); err != nil || pin != "1234" {
			return nil, errors.New("wrong PIN")
		}
		return age.ParseX25519Identity(string(data))
	})
	os.Exit(p.Main())
}

// asked returns a prompt with a fixed answer, and counts the questions.
func asked(answer string, questions *[]string) *secrets.Person {
	return &secrets.Person{
		Ask: func(question string) (string, error) {
			*questions = append(*questions, question)
			return answer, nil
		},
		Tell: func(string) {},
	}
}

// withPassphrase encrypts a file like "age -p", with a lower work factor.
func withPassphrase(t *testing.T, text []byte, armored bool) []byte {
	t.Helper()
	to, err := age.NewScryptRecipient("hunter22")
	if err != nil {
		t.Fatal(err)
	}
	to.SetWorkFactor(1)
	var out bytes.Buffer
	w, err := age.Encrypt(&out, to)
	if err != nil {
		t.Fatal(err)
	}
	_, err = w.Write(text)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	if !armored {
		return out.Bytes()
	}
	var wrapped bytes.Buffer
	a := armor.NewWriter(&wrapped)
	_, err = a.Write(out.Bytes())
	if err := errors.Join(err, a.Close()); err != nil {
		t.Fatal(err)
	}
	return wrapped.Bytes()
}

func TestIdentitiesWithAPassphrase(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keygen")
	dir, clear := sealed(t)
	key := filepath.Join(t.TempDir(), "key")
	if out, err := exec.Command("ssh-keygen", "-q", "-t", "ed25519", "-a", "1", "-N", "hunter22", "-f", key).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	public, publicErr := os.ReadFile(key + ".pub")
	private, privateErr := os.ReadFile(key)
	if err := errors.Join(publicErr, privateErr); err != nil {
		t.Fatal(err)
	}
	if err := open(dir, clear).AddRecipients(strings.TrimSpace(string(public))); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"one", "two"} {
		if err := open(dir, clear).Set(name, sh.NewSecret("value")); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(clear)
	if err != nil {
		t.Fatal(err)
	}
	for name, body := range map[string][]byte{
		"age": withPassphrase(t, text, false), "armored": withPassphrase(t, text, true), "ssh": private,
	} {
		file := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, body, 0o600); err != nil {
			t.Fatal(err)
		}
		var questions []string
		person := asked("hunter22", &questions)
		for _, secret := range []string{"one", "two"} {
			store := open(dir, file)
			store.Person = person
			if locked := store.Locked(); locked != (secret == "one") {
				t.Errorf("%s: before %q is read it is locked: %v", name, secret, locked)
			}
			if got, err := store.Get(secret); err != nil || got.Reveal() != "value" {
				t.Errorf("%s: %d bytes, %v", name, got.Len(), err)
			}
		}
		if len(questions) != 1 || questions[0] != "passphrase of "+file {
			t.Errorf("%s: asked %q", name, questions)
		}
		store := open(dir, file)
		if _, err := store.Get("one"); !errors.Is(err, secrets.ErrNoIdentity) || !strings.Contains(err.Error(), "passphrase, and there is no way to prompt for it") {
			t.Errorf("%s: without a person: %v", name, err)
		}
		store.Person = asked("hunter23", &questions)
		if _, err := store.Get("one"); !errors.Is(err, secrets.ErrNoIdentity) || !strings.Contains(err.Error(), "wrong passphrase for "+file) {
			t.Errorf("%s: another passphrase: %v", name, err)
		}
	}
}

func TestPlugins(t *testing.T) {
	bin := t.TempDir()
	if err := os.Symlink(os.Args[0], filepath.Join(bin, "age-plugin-toy")); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	//lint:ignore SA1019 stores have such keys
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	dir, file := secrets.Beside(t.TempDir()), filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(file, []byte("# of the toy\n"+plugin.EncodeIdentity("toy", []byte(key.String()))+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var questions []string
	store := open(dir, file)
	store.Person = asked("1234", &questions)
	if err := store.SetRecipients([]string{plugin.EncodeRecipient("toy", []byte(key.Recipient().String()))}); err != nil {
		t.Fatal(err)
	}
	if err := store.Set("key", sh.NewSecret("value")); err != nil {
		t.Fatal(err)
	}
	if got, err := store.Get("key"); err != nil || got.Reveal() != "value" || !store.Locked() {
		t.Errorf("%d bytes, %v", got.Len(), err)
	}
	if len(questions) != 1 || questions[0] != "age-plugin-toy: PIN" {
		t.Errorf("asked %q", questions)
	}
	if _, err := open(dir, file).Get("key"); !errors.Is(err, secrets.ErrNoIdentity) || !strings.Contains(err.Error(), "plugin") {
		t.Errorf("without a person: %v", err)
	}
	if err := store.SetRecipients([]string{plugin.EncodeRecipient("none", []byte("x"))}); err == nil || !strings.Contains(err.Error(), `"none" plugin not found`) {
		t.Errorf("a plugin that is not there: %v", err)
	}
}

// An identity in the environment would be inherited by every program; a path may be.
func TestTakeIdentity(t *testing.T) {
	for given, left := range map[string]string{
		"/keys/mine": "/keys/mine", "AGE-SECRET-KEY-1X": "", "# mine\nAGE-SECRET-KEY-1X\n": "", "-----BEGIN OPENSSH PRIVATE KEY-----\nX": "",
	} {
		t.Setenv(secrets.IdentityVariable, given)
		if got := secrets.TakeIdentity(); got != given || os.Getenv(secrets.IdentityVariable) != left {
			t.Errorf("%q: took %q and left %q", given, got, os.Getenv(secrets.IdentityVariable))
		}
		known := open(t.TempDir(), given).Known()
		if masked := len(known) == 1 && known[0].Reveal() == given; masked != (left == "") {
			t.Errorf("%q: known to be secret: %v", given, masked)
		}
	}
}

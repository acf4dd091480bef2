package mask

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// The run knows new-horse and other-key, and neither old-horse nor old-key.
func TestFormerSecretIsMasked(t *testing.T) {
	for _, c := range []struct{ name, was, want, shown string }{
		{"a line", "user=app\npassword=old-horse\nport=1\n", "user=app\npassword=new-horse\nport=1\n", "user=app\npassword=(another secret)\nport=1\n"},
		{"quoted, with more behind", "db: \"app:old-horse@db\"\n", "db: \"app:new-horse@db\"\n", "db: \"app:(another secret)@db\"\n"},
		{"other text behind", "db=app:old-horse@db1\n", "db=app:new-horse@db2\n", "db=app:(another secret)\n"},
		{"no line feed at the end", "password=old-horse", "password=new-horse", "password=(another secret)"},
		{"nothing but the secret", "old-horse", "new-horse", "(another secret)"},
		{"two in a line", "a=old-horse b=old-key c\n", "a=new-horse b=other-key c\n", "a=(another secret) c\n"},
		{"one of two in a line", "a=new-horse b=old-key c\n", "a=new-horse b=other-key c\n", "a=(secret) b=(another secret) c\n"},
		{"both in a line stay", "a=new-horse b=other-key c\n", "a=new-horse b=other-key d\n", "a=(secret) b=(secret) c\n"},
		{"a known one for a known one", "password=other-key\nkey=new-horse\n", "password=new-horse\nkey=new-horse\n", "password=(another secret)\nkey=(secret)\n"},
		{"moved", "password=old-horse\nuser=app\nport=1\n", "user=app\nport=1\npassword=new-horse\n", "password=(another secret)\nuser=app\nport=1\n"},
		{"other blanks", "password = old-horse\nuser = app\n", "password=new-horse\nuser=app\n", "(another secret)\nuser = app\n"},
		{"another name", "pass old-horse\nsecret old-key\nuser app\n\n", "password new-horse\nuser app2\n", "(another secret)\nuser app\n\n"},
		{"a key of several lines", "-----BEGIN KEY-----\nold-key-1\nold-key-2\n-----END KEY-----\n", "-----BEGIN KEY-----\nother-key\n-----END KEY-----\n", "-----BEGIN KEY-----\n(another secret)\n-----END KEY-----\n"},
		{"JSON in one line", `{"user":"app","password":"old-horse","port":1}`, `{"user":"app","password":"new-horse","port":1}`, `{"user":"app","password":"(another secret)","port":1}`},
		{"no secret before", "user=app\npassword=\n", "user=app\npassword=new-horse\n", "user=app\npassword=\n"},
		{"an added line", "user=app\n", "user=app\npassword=new-horse\n", "user=app\n"},
		{"absent", "absent", "new-horse", "absent"},
		{"no secret is wanted", "user=app\npassword=x\n", "user=app2\npassword=x\n", "user=app\npassword=x\n"},
	} {
		m := maskOf("new-horse", "other-key")
		was, want := m.Sides(c.was, c.want)
		if was != c.shown {
			t.Errorf("%s: shows %q, want %q", c.name, was, c.shown)
		}
		if want != m.Text(c.want) || strings.Contains(want, "horse") {
			t.Errorf("%s: shows that %q is wanted", c.name, want)
		}
		if again, _ := m.Sides(was, want); again != was {
			t.Errorf("%s: masked once more it is %q", c.name, again)
		}
		if was == want {
			t.Errorf("%s: both sides are %q", c.name, was)
		}

		change := tasks.Change{Steps: []tasks.Step{{Field: "content", Was: c.was, Want: c.want}}}
		e := report.Event{Steps: []report.Step{{Field: "content", Was: c.was, Want: c.want}}}
		m.Event(&e)
		texts := []string{e.Steps[0].Was, e.Steps[0].Diff(), m.Error(&fault.DriftError{Left: change}).Error(), m.Error(&fault.TaskError{Err: &fault.DifferentError{Change: change}}).Error()}
		for _, text := range texts {
			if strings.Contains(text, "old-") {
				t.Errorf("%s: %q has the former secret", c.name, text)
			}
		}
	}
}

// The run does not know a removed password, but must still mask it.
func TestRemovedPasswordIsMasked(t *testing.T) {
	for _, c := range []struct{ was, want, shown string }{
		{"user = app\npassword = old-horse\n", "user = app\n", "user = app\npassword = (another secret)\n"},
		{"password = old-horse\nport = 1\n", "password = \nport = 1\n", "password = (another secret)\nport = 1\n"},
		{"export DB_PASSWORD='old-horse'\n", "", "export DB_PASSWORD='(another secret)'\n"},
		{"{\"user\": \"app\", \"api_token\": \"old-horse\", \"port\": 1}", "{\"user\": \"app\"}", "{\"user\": \"app\", \"api_token\": \"(another secret)\", \"port\": 1}"},
		{"requirepass old-horse\n", "port 1\n", "requirepass (another secret)\n"},
		{"url: postgres://app:old-horse@db/app\n", "url: postgres://db/app\n", "url: postgres://app:(another secret)@db/app\n"},
		{"a:\n  password: old-horse\nb:\n  password: old-key\n", "a:\n  password: new-horse\n", "a:\n  password: (another secret)\nb:\n  password: (another secret)\n"},

		{"url: https://username:12345@db/app\nredis://:old-horse@cache\n", "", "url: https://username:(another secret)@db/app\nredis://:(another secret)@cache\n"},
		{"machine h login me password old-horse\n", "", "machine h login me password (another secret)\n"},
		{"password = $6$salt$hash\nuserPassword: {SSHA}hash\ntoken = /aB3xyz=\npass=old,ho}r\"se\n", "", "password = (another secret)\nuserPassword: (another secret)\ntoken = (another secret)\npass=(another secret)\n"},

		// What is not a secret, or not one to the recipe, stays readable.
		{"password_encryption = scram-sha-256\npassword = $DB_PASSWORD\npassword = ${PW}\npassword = <yours>\npassword: {env: PW}\n", "", "password_encryption = scram-sha-256\npassword = $DB_PASSWORD\npassword = ${PW}\npassword = <yours>\npassword: {env: PW}\n"},
		{"PasswordAuthentication yes\nPermitEmptyPasswords no\n", "PasswordAuthentication no\n", "PasswordAuthentication yes\nPermitEmptyPasswords no\n"},
		{"password = plain-old\n", "password = plain-new\n", "password = plain-old\n"},
		{"password_file = x/y\ntoken_ttl = 3600s\nsecret = /run/key\n", "a = 1\n", "password_file = x/y\ntoken_ttl = 3600s\nsecret = /run/key\n"},
		{"password required pam_unix.so obscure\n", "", "password required pam_unix.so obscure\n"},
		{"password = old-horse\nport = 1\n", "password = old-horse\nport = 2\n", "password = old-horse\nport = 1\n"},
	} {
		m := maskOf("new-horse")
		was, want := m.Sides(c.was, c.want)
		if was != c.shown {
			t.Errorf("%q: shows %q, want %q", c.was, was, c.shown)
		}
		if again, _ := m.Sides(was, want); again != was {
			t.Errorf("%q: masked once more it is %q", c.was, again)
		}
	}
}

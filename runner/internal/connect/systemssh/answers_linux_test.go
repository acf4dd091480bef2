package systemssh

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/ssh"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// asking returns a host that refuses every answer to a question, or to ssh's own for a password.
func asking(t *testing.T, question string, got func(answer string)) inventory.Host {
	key, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	must(t, err)
	config := &ssh.ServerConfig{}
	config.AddHostKey(key)
	if question == "" {
		config.PasswordCallback = func(_ ssh.ConnMetadata, password []byte) (*ssh.Permissions, error) {
			got(string(password))
			return nil, io.EOF
		}
	} else {
		config.KeyboardInteractiveCallback = func(_ ssh.ConnMetadata, ask ssh.KeyboardInteractiveChallenge) (*ssh.Permissions, error) {
			if answers, err := ask("", "", []string{question}, []bool{false}); err == nil {
				got(answers[0])
			}
			return nil, io.EOF
		}
	}
	h := serve(t, func(c *net.TCPConn) { _, _, _, _ = ssh.NewServerConn(c, config) })
	h.Connection.TrustNew = true
	return h
}

func inAnyProcess(text string) bool {
	arguments, _ := filepath.Glob("/proc/[0-9]*/cmdline")
	environments, _ := filepath.Glob("/proc/[0-9]*/environ")
	for _, file := range append(arguments, environments...) {
		if content, _ := os.ReadFile(file); bytes.Contains(content, []byte(text)) {
			return true
		}
	}
	return false
}

func TestPasswordGoesOnceToItsOwnHostAndToNoProcessList(t *testing.T) {
	t.Setenv("SSH_ASKPASS", "")
	password := ` %s\n'$` + rand.Text()
	typist := &User{Ask: func(context.Context, string, bool) (string, error) { return "123456", nil }}
	for name, c := range map[string]struct {
		question string
		user     *User
		bastion  bool // the password is that of a host behind the one that asks
		want     string
	}{
		"a password":            {want: password},
		"PAM's prompt for it":   {question: "Password: ", want: password},
		"a code":                {question: "One-time password: ", user: typist, want: strings.Repeat("123456", 3)},
		"a code without a user": {question: "Code: "},
		"a bastion":             {bastion: true},
	} {
		t.Run(name, func(t *testing.T) {
			answers := make(chan string, 10)
			h := asking(t, c.question, func(answer string) {
				answers <- answer
				if answer == "" || inAnyProcess(password) {
					t.Errorf("the answer %q is empty, or in a process list", answer)
				}
			})
			d := newDialer(h)
			d.User = c.user
			if c.bastion {
				h.Connection.Via = []string{h.Name}
				h.Connection.HostKeyAlias = "behind"
				h.Name = "behind"
			}
			h.Connection.Password = inventory.Password(password)
			_, err := d.Dial(t.Context(), h)
			got := ""
			for len(answers) > 0 {
				got += <-answers
			}
			if got != c.want || !errors.Is(err, transport.ErrLoginRefused) {
				t.Errorf("the host got %q, want %q; the error is %v", got, c.want, err)
			}
		})
	}
}

func TestTimeoutWaitsForTheUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &login{dialer: newDialer(), askpass: &askpass{}}
		l.askpass.open.Add(1)
		time.AfterFunc(5*time.Minute, func() { l.askpass.open.Add(-1) })
		began := time.Now()
		ctx, cancel := l.limit(t.Context())
		defer cancel()
		<-ctx.Done()
		if took := time.Since(began).Round(time.Second); took != 6*time.Minute || !errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
			t.Errorf("%v after %s", context.Cause(ctx), took)
		}
	})
}

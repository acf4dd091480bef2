package sshkeys

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hosttask/keyfile"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestKeypairWithPassphrase(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keygen")
	h := scratchtest.New(t, "dash", Modules(), nil)
	args := scratchtest.Args{"path": h.Root + "/key", "type": "ed25519", "passphrase": "open sesame", "mode": "0640"}
	first := h.Expect("openssh_keypair", args, module.Result{"changed": true})
	h.Expect("openssh_keypair", args, module.Result{"changed": false, "public_key": first["public_key"]})
	delete(args, "passphrase")
	h.Expect("openssh_keypair", args, module.Result{"failed": true})
}

func TestExclusiveNeedsAKey(t *testing.T) {
	for _, text := range []string{"", " \n", "# no keys\n"} {
		if got, err := (keyfile.List{Text: text, Exclusive: true}).Edit("ssh-rsa AAAA1 ann\n"); err == nil {
			t.Errorf("%q leaves %q, want an error", text, got)
		}
	}
}

// mv(1) kills the script, so that nothing cleans up, before or after one of its renames.
func TestTheNextRunFinishesAKeypair(t *testing.T) {
	testenv.NeedRoot(t)
	testenv.NeedPrograms(t, "ssh-keygen")
	for _, crash := range []string{"before key.pub", "after key.pub", "after key"} {
		h := scratchtest.New(t, "dash", Modules(), map[string]string{"mv": `read -r crash <"$ROOT/crash"
[ "$crash" != "before $2" ] || { kill -9 $PPID; exit 1; }
[ "$(stat -c %d "$2")" = "$(stat -c %d "$ROOT")" ] && /bin/mv "$@" || exit
[ "$crash" != "after $2" ] || kill -9 $PPID`})
		h.Run(`cd "$ROOT" && mkdir d && ssh-keygen -q -t ecdsa -N '' -f d/id && chown 1:2 d/* && chmod 640 d/id && ` + sh.Cmd("echo", crash) + " >crash")
		args := scratchtest.Args{"path": h.Root + "/d/id", "type": "ed25519"}
		h.Expect("openssh_keypair", args, module.Result{"failed": true})
		h.Run(`echo never >"$ROOT/crash"`)
		key := h.Expect("openssh_keypair", args, module.Result{"type": "ed25519"})["public_key"]
		want := fmt.Sprintf("1:2 640\n1:2 644\n%s\n", key)
		if r := h.Run(`cd "$ROOT" && find d -type f | sort | xargs stat -c '%u:%g %a' && cut -d' ' -f1,2 d/id.pub`); r.Stdout != want {
			t.Errorf("%s: got %q, want %q", crash, r.Stdout, want)
		}
	}
}

func TestHalfOfAnInterruptedPairIsNoKey(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keygen")
	h := scratchtest.New(t, "dash", nil, map[string]string{"mv": `[ "$2" != key ] && /bin/mv "$@"`})
	const paths = `owner= key=$ROOT/id public=$ROOT/id.pub; `
	h.Run(paths + keyfile.Generator{Type: "ed25519", Comment: "x"}.Script())
	if r := h.Run(paths + `[ -s "$public" ] && ! ` + keyfile.HasKey + ` && rmdir "$ROOT"/.id* && ` + keyfile.HasKey); r.Err() != nil {
		t.Error(r.Err())
	}
}

func TestKnownHostsRefusesTheKeyOfAnotherHost(t *testing.T) {
	h := scratchtest.New(t, "dash", Modules(), nil)
	h.Expect("known_hosts", scratchtest.Args{"name": "a", "key": "b ssh-rsa AAAA", "path": "known"}, module.Result{"failed": true, "rc": 1})
}

func TestCredentialsOfAKeyURLStayOutOfArguments(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "hunter2" {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		fmt.Fprintln(w, "ssh-rsa AAAA ann")
	}))
	defer server.Close()
	h := scratchtest.New(t, "dash", Modules(), map[string]string{"curl": `echo "$*" >>"$ROOT/arguments"; exec /usr/bin/curl "$@"`})
	args := scratchtest.Args{"user": "root", "path": h.Root + "/keys", "manage_dir": false, "key": strings.Replace(server.URL, "//", "//ann:hunter2@", 1)}
	h.Expect("authorized_key", args, module.Result{"changed": true})
	args["key"] = strings.Replace(server.URL, "//", "//ann:hunter3@", 1)
	if _, err := h.Module("authorized_key", args); err == nil || strings.Contains(err.Error(), "hunter") {
		t.Errorf("with the wrong password: %v", err)
	}
	if r := h.Run(`cd "$ROOT" && cat keys arguments`); r.Err() != nil || !strings.HasPrefix(r.Stdout, "ssh-rsa AAAA ann\n") || strings.Contains(r.Stdout, "hunter") {
		t.Errorf("got %+v", r)
	}
}

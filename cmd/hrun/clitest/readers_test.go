package clitest

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/haproxy"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// echo is a recipe that fails with a digest of the text that it was given, since that may be masked.
type echo struct{ Text, Proxy string }

func (e echo) Build(p *recipes.Play) error {
	c := p.Inventory.Hosts()[0].Connection
	proxy, err := haproxy.Proxy{File: e.Proxy}.Load(p.Inventory)
	if err != nil {
		return err
	}
	return errors.New(echoed(e.Text + string(c.Password) + string(c.Become.Password) + strings.TrimSpace(proxy.Config)))
}

func echoed(text string) string { return fmt.Sprintf("<%x>", sha256.Sum256([]byte(text))) }

// hrun runs a command line, and returns its exit status and both its outputs.
func hrun(t *testing.T, stdin []byte, args ...string) string {
	var out bytes.Buffer
	p := cli.Program{Args: args, Stdin: bytes.NewReader(stdin), Stdout: &out, Stderr: &out,
		Recipes: append(builtin.Recipes(), cli.Of("echo", "", echo{}), cli.Of("toy", "", defaults))}
	status := p.Run(t.Context())
	return fmt.Sprintf("exit %d\n%s", status, &out)
}

func save(t *testing.T, name, text string) {
	t.Helper()
	mode := os.FileMode(0o600)
	if strings.HasPrefix(text, "#!") {
		mode = 0o700
	}
	if err := os.WriteFile(name, []byte(text), mode); err != nil {
		t.Fatal(err)
	}
}

func contentOf(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// savedAs lists the ways in which editors and shells save text.
func savedAs(text string) map[string]string {
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	wide := func(order binary.AppendByteOrder, text string) string {
		var data []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
			data = order.AppendUint16(data, unit)
		}
		return string(data)
	}
	return map[string]string{
		"UTF-8 with a mark": "\ufeff" + text, "CRLF": windows,
		"UTF-16LE with CRLF": wide(binary.LittleEndian, windows), "UTF-16BE": wide(binary.BigEndian, text),
	}
}

const encrypted = `$ANSIBLE_VAULT;1.1;AES256
35363166666164343531316163356537336238363137643862363732613866393362363634663032
3364343537373564303035373066383966636335396638630a343266386465383731613436636435
64353638383264396465363161326639333863356461333966333363666465343830346133383561
3733393063323063340a393563316463623963343166656662353338306138613939623863623438
63613934313830633463653761343039376139316666643162363764346539326338
`

// Every file of text on the control node means the same, however it was saved.
func TestReadersOfText(t *testing.T) {
	testenv.NeedPrograms(t, "ssh-keygen")
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("HOME", dir)
	t.Setenv("SSH_AUTH_SOCK", "")
	t.Setenv("ANSIBLE_CONFIG", dir+"/ansible.cfg")
	t.Setenv(secrets.IdentityVariable, dir+"/age.key")
	ca, err := sshca.Kept(secrets.New(secrets.Beside(dir), false), "ssh-ca")
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("sh", "-c", "ssh-keygen -q -t ed25519 -N '' -f key && mkdir -m 700 group_vars out sealed").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	port := listen(t, ca.PublicKey())
	login := fmt.Sprintf("Host node\nHostName 127.0.0.1\nPort %d\nIdentityFile %s/key\nUserKnownHostsFile %[2]s/known_hosts\n", port, dir)
	for name, text := range map[string]string{
		"ansible.cfg": "", "login": login, "vault.yml": encrypted, "pw": "pw\n", "text": "", "script": "#!/bin/sh\ncat text\n",
		"including": "Include " + dir + "/text\n", "revoking": login + "RevokedHostKeys text\n",
		"asking":       "UserKnownHostsFile none\nKnownHostsCommand /bin/cat text\n" + login,
		"local.yaml":   "all: {hosts: {h: {ansible_connection: local, hrun_state: " + dir + "/state, toy: {dir: " + dir + "}}}}",
		"hapx.yaml":    "hapx: {hosts: {a: {hrun_address: 192.0.2.1/24}, b: {hrun_address: 192.0.2.2/24}}, vars: {hapx: {vip: 192.0.2.9/24, ssh_ca: text}}}",
		"sealed/hosts": "h\n",
	} {
		save(t, name, text)
	}
	must := func(stdin string, args string) string {
		out, ok := strings.CutPrefix(hrun(t, []byte(stdin), strings.Fields(args)...), "exit 0\n")
		if !ok {
			t.Fatalf("%s: %s", args, out)
		}
		return out
	}
	lineWith := func(text, start string) string {
		line, _, _ := strings.Cut(text[strings.Index(text, start):], "\n")
		return line + "\n"
	}
	save(t, "key-cert.pub", lineWith(must("", "certificate key.pub -i h, -e hrun_ssh_ca=ssh-ca"), "ssh-ed25519-cert"))
	must("", "exec all -i node, -F login -- true")
	must("", "plan toy -i local.yaml -o plan")
	recipient := lineWith(must("", "secret keygen"), "age1")
	must("", "secret recipients add -i sealed/hosts "+recipient)
	must("word", "secret set word -i sealed/hosts")
	known := contentOf(t, "known_hosts")

	const strict = "exec all -i node, --host-key-checking strict -F "
	for _, c := range []struct{ reader, file, text, args, want string }{
		{"INI inventory", "text", "[web]\nw1\n", "inventory web -i text", "exit 0\nw1\n"},
		{"YAML inventory", "text", "web:\n  hosts: {w1: }\n", "inventory web -i text", "exit 0\nw1\n"},
		{"inventory script", "text", "{\"web\": [\"w1\"],\n\"_meta\": {\"hostvars\": {}}}\n", "inventory web -i script", "exit 0\nw1\n"},
		{"group_vars", "group_vars/all", "echo:\n  text: é\n", "apply echo -i h,", echoed("é")},
		{"-e @FILE", "text", "echo:\n  text: é\n", "apply echo -i h, -e @text", echoed("é")},
		{"limit file", "text", "b\nc\n", "inventory @text -i a,b,c", "exit 0\nb\nc\n"},
		{"ansible.cfg", "ansible.cfg", "[defaults]\ninventory = local.yaml\n", "inventory", "exit 0\nh\n"},
		{"vault", "vault.yml", encrypted, "inventory -i h, --host h --show-secrets -e @vault.yml --vault-password-file pw", "hunter22"},
		{"vault password", "pw", "pw\n", "inventory -i h, --host h --show-secrets -e @vault.yml --vault-password-file pw", "hunter22"},
		{"become password", "text", "\n pä55 \n", "apply echo -i h, --become-password-file text", echoed("pä55")},
		{"become password program", "text", "pä55 \n", "apply echo -i h, --become-password-file script", echoed("pä55 ")},
		{"piped password", "text", "pä55\n", "apply echo -i h, -K", echoed("pä55")},
		{"file source", "text", "pä55\n", `apply echo -i h, -e {"echo.text":{"file":"text"}}`, echoed("pä55")},
		{"command source", "text", "pä55\n", `apply echo -i h, -e {"echo.text":{"command":["./script"]}}`, echoed("pä55")},
		{"file lookup", "text", "pä55\n", `apply echo -i h, -e echo.text={{lookup('file','text')}}`, echoed("pä55")},
		{"pipe lookup", "text", "pä55\n", `apply echo -i h, -e echo.text={{lookup('pipe','./script')}}`, echoed("pä55")},
		{"haproxy.cfg", "text", "global\n", "apply echo -i h, -e echo.proxy=text", echoed("global")},
		{"CA file", "text", contentOf(t, "key.pub"), "apply hapx -i hapx.yaml --list-hosts", "exit 0\n"},
		{"key to certify", "text", contentOf(t, "key.pub"), "certificate text -i h, -e hrun_ssh_ca=ssh-ca", "exit 0\n"},
		{"plan", "plan", contentOf(t, "plan"), "apply plan", "exit 0\nplan"},
		{"age identity", "age.key", contentOf(t, "age.key"), "secret get word -i sealed/hosts", "exit 0\nword"},
		{"recipients", "sealed/.hrun/recipients", recipient, "secret recipients -i sealed/hosts", "exit 0\n" + recipient},
		{"ssh config", "text", "Host other\nPort 1\n" + login, strict + "text -- true", "exit 0\nnode  rc=0"},
		{"included ssh config", "text", "Host other\nPort 1\n" + login, strict + "including -- true", "exit 0\nnode  rc=0"},
		{"known_hosts", "known_hosts", known, strict + "login -- true", "exit 0\nnode  rc=0"},
		{"KnownHostsCommand", "text", known, strict + "asking -- true", "exit 0\nnode  rc=0"},
		{"RevokedHostKeys", "text", lineWith(known, "ssh-ed25519"), strict + "revoking -- true", "the host key is revoked"},
		{"private key", "key", contentOf(t, "key"), strict + "login -- true", "exit 0\nnode  rc=0"},
		{"certificate", "key-cert.pub", contentOf(t, "key-cert.pub"), strict + "login -- true", "exit 0\nnode  rc=0"},
	} {
		before, _ := os.ReadFile(c.file)
		for form, text := range savedAs(c.text) {
			save(t, c.file, text)
			if got := hrun(t, []byte(text), strings.Fields(c.args)...); !strings.Contains(got, c.want) {
				t.Errorf("%s as %s: %s\nwant %s", c.reader, form, got, c.want)
			}
		}
		save(t, c.file, string(before))
	}

	// A line of UTF-8 would spoil a known_hosts file in UTF-16.
	wide := savedAs("# none\n")["UTF-16BE"]
	save(t, "known_hosts", wide)
	if got := hrun(t, nil, strings.Fields("exec all -i node, -F login -- true")...); !strings.Contains(got, "is UTF-16") || contentOf(t, "known_hosts") != wide {
		t.Errorf("first contact: %s", got)
	}
}

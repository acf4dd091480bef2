//go:build soak && linux

package ansibleplaybook_test

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base32"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// installSops returns the directory of sops. No package has it, so it is built from its Go module.
func installSops(t *testing.T) string {
	if dir := os.Getenv("HRUN_SOPS"); dir != "" {
		return dir + "/bin"
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(cache, "hrun-sops", "bin")
	if _, err := os.Stat(dir + "/sops"); err == nil {
		return dir
	}
	cmd := exec.CommandContext(t.Context(), "go", "install", "-gcflags=all=-N -l -dwarf=false", "github.com/getsops/sops/v3/cmd/sops@v3.9.0")
	cmd.Env = append(os.Environ(), "GOBIN="+dir, "GOFLAGS=", "CGO_ENABLED=0")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("set HRUN_SOPS to a directory with bin/sops: %v\n%s", err, out)
	}
	return dir
}

// newAgeKey returns an identity for age, and its recipient.
func newAgeKey(p project) (identity, recipient string) {
	key, err := ecdh.X25519().GenerateKey(rand.Reader)
	p.must(err)
	return strings.ToUpper(bech32("age-secret-key-", key.Bytes())), bech32("age", key.PublicKey().Bytes())
}

// bech32 is the encoding of BIP 173.
func bech32(prefix string, data []byte) string {
	const alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
	text := base32.NewEncoding(alphabet).WithPadding(base32.NoPadding).EncodeToString(data)
	sum := 1
	add := func(digit int) {
		top := sum >> 25
		sum = sum&0x1ffffff<<5 ^ digit
		for i, generator := range []int{0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3} {
			sum ^= generator * (top >> i & 1)
		}
	}
	for _, c := range prefix + "\x00" {
		add(int(c) >> 5)
	}
	for _, c := range prefix {
		add(int(c) & 31)
	}
	for _, c := range text + "qqqqqq" {
		add(strings.IndexRune(alphabet, c))
	}
	for shift := 25; shift >= 0; shift -= 5 {
		text += string(alphabet[(sum^1)>>shift&31])
	}
	return prefix + "1" + text
}

func TestSoakSops(t *testing.T) {
	current, sops := install(t, "HRUN_ANSIBLE", "ansible"), installSops(t)
	for release, bin := range map[string]string{"current": current, "2.14": "/usr/bin"} {
		t.Run(release, func(t *testing.T) {
			p := newPluginProject(t,
				"{command: echo a, register: said}",
				`copy: {dest: "{{ playbook_dir }}/out", content: "{{ [word, site.phrase, site.pin, site.replicas, site.tls, url, plain, braces, said.stdout] | join('|') }}"}`,
				`debug: {msg: "{{ word }} {{ site }} {{ url }} {{ plain }}"}`)
			identity, recipient := newAgeKey(p)
			p.write("key.txt", identity+"\n")
			p.write("ansible.cfg", "[defaults]\nvars_plugins_enabled = host_group_vars,community.sops.sops\n")
			p.write("one", "[web]\na ansible_connection=local\n[parent:children]\nweb\n")
			p.write("group_vars/web.yml", "{word: nearer, plain: harbour}")
			p.write("group_vars/parent.sops.yml", "word: marmalade\nsite: {phrase: correct horse, pin: 730519462, replicas: 1, tls: true}\n")
			p.write("host_vars/a/secret.sops.yaml", "url: 'db://{{ inventory_hostname }}:{{ word }}'\nbraces: \"{{ '{{ 6 * 7 }}' }}\"\n")
			collections, err := filepath.Glob(current + "/../lib/python3*/site-packages")
			p.must(err)
			env := "export ANSIBLE_COLLECTIONS_PATH=" + collections[0] + " SOPS_AGE_KEY_FILE=$PWD/key.txt PATH=$PWD/bin:" + sops + ":" + bin + ":$PATH; "
			encrypt := "sops --encrypt --in-place --age " + recipient
			p.expect(env+encrypt+" group_vars/parent.sops.yml && "+encrypt+" host_vars/a/secret.sops.yaml", 0)

			const want = "marmalade|correct horse|730519462|1|True|db://a:marmalade|harbour|{{ 6 * 7 }}|a"
			secrets := []string{"marmalade", "correct horse", "730519462"}
			written := func(by string) {
				if got := p.read("out"); got != want {
					t.Errorf("%s writes %q, want %q", by, got, want)
				}
				p.must(os.Remove(p.path("out")))
			}
			if release == "current" {
				p.expect(env+bin+"/ansible-playbook -i one site.yml", 0, "marmalade")
				written("Ansible")
			}
			p.lacks(p.expect(env+"ansible-playbook -i one site.yml --diff", 0, "'replicas': 1", "'tls': True", "harbour"), secrets...)
			written("hrun")
			p.lacks(p.expect(env+"hrun inventory -i one --list && hrun explain site.yml a url -i one", 0), secrets...)

			p.write("constructed.yml", "{plugin: constructed, use_vars_plugins: true, groups: {served: word is defined}}")
			p.lacks(p.expect(env+"hrun inventory -i one -i constructed.yml --host a --explain", 0, "community/sops"), secrets...)

			p.lacks(p.expect(env+"hrun plan site.yml -i one -o plan.json; test -s plan.json", 0)+p.read("plan.json"), secrets...)
			p.lacks(p.expect(env+"hrun apply plan.json", 0), secrets...)
			written("the plan")
			p.expect(env+`sops --set '["word"] "tangerine"' group_vars/parent.sops.yml && ! hrun apply plan.json -i one && test ! -e out`, 0, "word")

			other, _ := newAgeKey(p)
			p.write("key.txt", other+"\n")
			p.expect(env+"ansible-playbook -i one site.yml", 1, "the vars plugin community.sops.sops has failed for parent, web")
		})
	}
}

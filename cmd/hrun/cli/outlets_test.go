package cli_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
)

const outletPlaybook = `- hosts: all
  gather_facts: false
  vars:
    out: "{{ playbook_dir }}/out"
    document: !vault %q
    pairs: !vault %q
  tasks:
    - copy: {src: key.pem, dest: "{{ out }}/key", mode: "0600"}
    - copy: {dest: "{{ out }}/short", content: PLAIN-1}
    - copy: {src: tree/, dest: "{{ out }}/tree"}
    - lineinfile: {path: "{{ out }}/lines", line: PLAIN-3, create: true}
    - ini_file: {path: "{{ out }}/ini", section: db, option: password, value: GUESSED-1}
    - copy: {dest: "{{ out }}/extra", content: "{{ db_password }}\n"}
    - copy: {dest: "{{ out }}/terse", content: NEVER-1}
      diff: false
    - debug: {msg: "{{ (document | from_yaml).list[0].deep }} {{ (document | from_yaml).pin }}"}
    - copy: {dest: "{{ out }}/pairs", content: "{{ pairs | regex_findall('(\\w+)=(\\S+)') | map('last') | join }}\n"}
    - debug: {msg: "{{ pairs | ternary({'a': ['public choice']}, {}) }}"}
    - debug: {msg: "{{ lookup('file', 'NEVER-5', errors='warn') }}"}
      no_log: true
`

// project is a playbook whose files and variables have a marker for each degree of secrecy: PLAIN
// is ordinary content, GUESSED looks like a secret, and NEVER is one.
type project struct {
	*testing.T
	dir string
}

func newProject(t *testing.T) project {
	p := project{t, t.TempDir()}
	vault := func(text string) string {
		sealed, err := ansiblevault.Encrypt(text, "vault password", []byte("salt"), "")
		if err != nil {
			t.Fatal(err)
		}
		return sealed
	}
	p.write("site.yml", fmt.Sprintf(outletPlaybook, vault("{list: [{deep: NEVER-2}], pin: 90817263}"), vault("key=NEVER-3")))
	p.write("hosts.yaml", "all: {hosts: {web: {ansible_connection: local, hrun_state: "+strconv.Quote(p.dir+"/state")+"}}}")
	p.write("password", "vault password")
	p.write("extra.yml", "db_password: NEVER-7")
	p.write("tree/leaf", "PLAIN-2")
	p.write("out/short", "old")
	p.write("out/terse", "old")
	if err := os.Chmod(filepath.Join(p.dir, "out/short"), 0o644); err != nil { // a plan leaves out private files
		t.Fatal(err)
	}
	p.writeKey("NEVER-4")
	return p
}

func (p project) write(name, text string) {
	path := filepath.Join(p.dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		p.Fatal(err)
	}
}

func (p project) writeKey(body string) {
	p.write("key.pem", "-----BEGIN PRIVATE KEY-----\n"+body+"\n-----END PRIVATE KEY-----\n")
}

// read returns all files that match a pattern, uncompressed.
func (p project) read(pattern string) (text string) {
	files, _ := filepath.Glob(filepath.Join(p.dir, pattern))
	for _, file := range files {
		data, _ := os.ReadFile(file)
		if r, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
			data, _ = io.ReadAll(r)
		}
		text += string(data)
	}
	return text
}

// run runs a command line, in which SITE stands for the playbook with its inventory and variables.
func (p project) run(ctx context.Context, line string) (status int, output string) {
	line = strings.Replace(line, "SITE", "./site.yml -i ./hosts.yaml -e @./extra.yml --vault-password-file ./password", 1)
	words := strings.Fields(strings.ReplaceAll(line, "./", p.dir+"/"))
	env := map[string]string{"HOME": p.dir, "XDG_STATE_HOME": p.dir}
	for ; strings.Contains(words[0], "="); words = words[1:] {
		name, value, _ := strings.Cut(words[0], "=")
		env[name] = value
	}
	var stdout, stderr strings.Builder
	getenv := func(name string) string { return env[name] }
	program := cli.Program{Name: words[0], Args: words[1:], Stdout: &stdout, Stderr: &stderr, Getenv: getenv}
	return program.Run(ctx), stdout.String() + stderr.String()
}

func TestOutlets(t *testing.T) {
	const records, callback = "hrun/history/*", "ANSIBLE_STDOUT_CALLBACK=json "
	for name, c := range map[string]struct {
		command, file  string // without a file, the outlet is what the last command prints
		workers        bool
		plain, guessed bool
	}{
		"terminal":             {command: "hrun apply SITE -v"},
		"terminal, diff":       {command: "hrun apply SITE --diff", plain: true, guessed: true},
		"JSON":                 {command: "hrun apply SITE -o json"},
		"JSON, check":          {command: "hrun apply SITE -o json --check"},
		"JSON, diff":           {command: "hrun apply SITE -o json --diff", plain: true},
		"JSON, workers":        {command: "hrun apply SITE -o json", workers: true},
		"JSON, workers, diff":  {command: "hrun apply SITE -o json --diff", workers: true, plain: true},
		"JUnit":                {command: "hrun apply SITE -o junit"},
		"plan":                 {command: "hrun plan SITE -o ./saved", file: "saved", plain: true},
		"plan, JSON":           {command: "hrun plan SITE --output json", plain: true},
		"plan, shown":          {command: "hrun plan SITE -o ./saved; hrun log ./saved -o json", plain: true},
		"plan, applied":        {command: "hrun plan SITE -o ./saved; hrun apply ./saved -o json --vault-password-file ./password"},
		"history":              {command: "hrun apply SITE", file: records},
		"history, diff":        {command: "hrun apply SITE --diff", file: records, plain: true},
		"history, full":        {command: "HRUN_HISTORY=full hrun apply SITE", file: records, plain: true},
		"page":                 {command: "hrun apply SITE --report ./page.html", file: "page.html", plain: true},
		"callback":             {command: "ansible-playbook SITE -v"},
		"callback, diff":       {command: "ansible-playbook SITE -v --diff", plain: true, guessed: true},
		"callback, JSON":       {command: callback + "ansible-playbook SITE"},
		"callback, JSON, diff": {command: callback + "ansible-playbook SITE --diff", plain: true, guessed: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, ctx, text := newProject(t), t.Context(), ""
			if c.workers {
				engine := &durabletest.Engine{Work: func(ctx context.Context, _ string) error {
					if status, out := p.run(ctx, c.command); status != 0 {
						return errors.New(out)
					}
					return nil
				}}
				t.Cleanup(engine.Wait)
				ctx = engine.Client(ctx)
			}
			for command := range strings.SplitSeq(c.command, ";") {
				var status int
				status, text = p.run(ctx, command)
				if status != 0 {
					t.Fatalf("%s: exit code %d\n%s", command, status, text)
				}
			}
			if c.file != "" {
				text = p.read(c.file)
			}
			for marker, want := range map[string]bool{
				"copy": true, "PLAIN-1": c.plain, "PLAIN-2": c.plain, "PLAIN-3": c.plain, "GUESSED-1": c.guessed,
				"NEVER": false, "90817263": false,
			} {
				if strings.Contains(text, marker) != want {
					t.Errorf("%s is shown: %t, want %t", marker, !want, want)
				}
			}
			if c.file == "" && strings.Contains(c.command, "apply") && !strings.Contains(text, "public choice") {
				t.Error("an argument of a filter is masked")
			}
			if t.Failed() {
				t.Log(text)
			}
		})
	}
}

func TestPlanOmitsAVariableThatLooksSecret(t *testing.T) {
	p := newProject(t)
	const variable = " -e database=postgres://app:GUESSED-5@db"
	if status, out := p.run(t.Context(), "hrun plan SITE -o ./saved"+variable); status != 0 || strings.Contains(p.read("saved"), "GUESSED") {
		t.Fatalf("exit code %d\n%s%s", status, out, p.read("saved"))
	}
	if status, out := p.run(t.Context(), "hrun apply ./saved --vault-password-file ./password"+variable); status != 0 {
		t.Errorf("exit code %d\n%s", status, out)
	}
}

func TestPlanDetectsDriftInWhatItHides(t *testing.T) {
	for name, drift := range map[string]func(project){
		"a private key":           func(p project) { p.writeKey("NEVER-6") },
		"a password on the host":  func(p project) { p.write("out/ini", "[db]\npassword = GUESSED-4\n") },
		"a task with diff: false": func(p project) { p.write("out/terse", "edited") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t)
			p.write("out/ini", "[db]\npassword = GUESSED-3\n")
			if status, out := p.run(t.Context(), "hrun plan SITE -o ./saved"); status != 0 {
				t.Fatal(out)
			}
			drift(p)
			status, out := p.run(t.Context(), "hrun apply ./saved --vault-password-file ./password")
			if status != 3 || p.read("out/key") != "" || strings.Contains(out, "NEVER") || strings.Contains(out, "GUESSED") {
				t.Errorf("exit code %d, want 3 without changes or secrets\n%s", status, out)
			}
		})
	}
}

// Package editingtest runs every task that edits part of a text file on the same
// kinds of file, as people and their editors save them.
package editingtest

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/hosts"
	"github.com/hrun-dev/hrun/tasks/locale"
	"github.com/hrun-dev/hrun/tasks/mount"
	"github.com/hrun-dev/hrun/tasks/openssh"
	"github.com/hrun-dev/hrun/tasks/repository"
	"github.com/hrun-dev/hrun/tasks/sysctl"
)

const (
	bom   = "\ufeff"
	other = "# somebody else's line"

	// Keys that nobody has the other half of.
	oldKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDfT4Kb0ssukoRSgI5OmcqWj4KJx6Y+u2Lz/dyH+mTKf"
	newKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPJ9I7iUiKl2VrUsryXIEHCf5vnt8xbfw7vMmJR90NAt"

	plain = "file 644 0:0 root:root\ntext\n"
	home  = "home 755\ndirectory own 700\nfile own 600\ntext\n"
)

// editor is a task that replaces the lines wrong with the lines right.
type editor struct {
	task         tasks.Task
	probe        string // what its probe prints before the text
	wrong, right string

	fields   bool // any blanks may separate or precede the fields
	comments bool // a line may end in a comment
	strict   bool // the file's reader does not skip a byte-order mark
	shell    bool // a shell reads the file, so new lines must not end in CR
}

func editors() map[string]editor {
	return map[string]editor{
		"line":     {task: file.Line{Path: "/f", Line: "a=2", Match: "^a="}, probe: plain, wrong: "a=1", right: "a=2"},
		"block":    {task: file.Block{Path: "/f", Name: "b", Body: "2"}, probe: plain, wrong: "# BEGIN hrun b\n1\n# END hrun b", right: "# BEGIN hrun b\n2\n# END hrun b", fields: true},
		"settings": {task: file.Settings{Path: "/f", Separator: " = ", Settings: []file.Setting{{Key: "a", Value: "2"}}}, probe: plain, wrong: "a = 1", right: "a = 2", fields: true, comments: true},
		"words":    {task: file.Settings{Path: "/f", Separator: " ", Settings: []file.Setting{{Key: "Port", Value: "2"}}}, probe: plain, wrong: "Port 1", right: "Port 2", fields: true, comments: true},
		"apk":      {task: repository.APK{URL: "https://example.org/a"}, probe: plain, wrong: "@edge https://example.org/a", right: "https://example.org/a"},
		"hosts": {task: hosts.Entry{Address: netip.MustParseAddr("192.0.2.1"), Names: []string{"new"}}, probe: plain,
			wrong: "192.0.2.1 old", right: "192.0.2.1 new", fields: true, comments: true, strict: true},
		"fstab": {task: mount.Mount{Path: "/m", Source: "none", Type: "tmpfs", State: mount.Present}, probe: "source\nplace directory\n" + plain,
			wrong: "none /m tmpfs ro 0 0", right: "none /m tmpfs defaults 0 0", fields: true, comments: true, strict: true},
		"sysctl": {task: sysctl.Value{Key: "a.b", Value: "2 3"}, probe: "live 2 3\n" + plain, wrong: "a.b = 1 3", right: "a.b = 2 3", fields: true, strict: true},
		"locale": {task: locale.System{Lang: "C.UTF-8"}, probe: "/etc/locale.conf\n" + plain, wrong: "LANG=C", right: "LANG=C.UTF-8", fields: true, comments: true, strict: true, shell: true},
		"locale.gen": {task: locale.Generated{Names: []string{"de_DE.UTF-8"}}, probe: "de_DE.UTF-8 there UTF-8\ntool\n" + plain,
			wrong: "# de_DE.UTF-8 UTF-8", right: "de_DE.UTF-8 UTF-8", fields: true, strict: true, shell: true},
		"authorized_keys": {task: openssh.AuthorizedKeys{User: "ann", Keys: []string{"no-pty " + newKey}}, probe: home,
			wrong: newKey + " laptop", right: "no-pty " + newKey + " laptop", fields: true, strict: true},
		"revoked key": {task: openssh.AuthorizedKeys{User: "ann", Absent: []string{oldKey}}, probe: home, wrong: "no-pty " + oldKey + " laptop", fields: true, strict: true},
		"known_hosts": {task: openssh.KnownHost{Names: []string{"db"}, Keys: []string{newKey}}, probe: plain,
			wrong: "db " + oldKey + " old", right: "db " + newKey, fields: true, strict: true},
		"host authority": {task: openssh.KnownHost{Names: []string{"*.lab"}, Keys: []string{newKey}, Authority: true, User: "ann"}, probe: home,
			wrong: "@cert-authority *.lab " + oldKey, right: "@cert-authority *.lab " + newKey, fields: true, strict: true},
	}
}

// edit returns the text after the task, and checks that a second run keeps it.
func (e editor) edit(t *testing.T, text string) string {
	t.Helper()
	for run := range 2 {
		c, err := e.task.Plan(e.probe + text)
		switch {
		case err != nil:
			t.Fatalf("%q: %v", text, err)
		case c.Empty():
		case run > 0 || len(c.Steps) != 1:
			t.Fatalf("run %d changes %q to %q in %d steps", run+1, text, c.Steps[0].Want, len(c.Steps))
		default:
			text = c.Steps[0].Want
		}
	}
	return text
}

func (e editor) expect(t *testing.T, was, want string) {
	t.Helper()
	if got := e.edit(t, was); got != want {
		t.Errorf("%q becomes %q, want %q", was, got, want)
	}
}

// lines ends each part that is not empty with a newline.
func lines(parts ...string) (text string) {
	for _, p := range parts {
		if p != "" {
			text += p + "\n"
		}
	}
	return text
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	crlf := strings.NewReplacer("\n", "\r\n").Replace
	for name, e := range editors() {
		t.Run(name, func(t *testing.T) {
			e.expect(t, lines(other, e.wrong), lines(other, e.right))

			// No final newline.
			torn := strings.TrimSuffix(lines(other, e.right), "\n")
			e.expect(t, torn, torn)
			e.expect(t, other+"\n"+e.wrong, lines(other, e.right))
			if got := e.edit(t, other); e.right != "" && !strings.HasPrefix(got, other+"\n") {
				t.Errorf("the last line becomes %q", got)
			}

			// CRLF.
			e.expect(t, crlf(lines(other, e.right)), crlf(lines(other, e.right)))
			if e.shell {
				e.expect(t, crlf(lines(other, e.wrong)), crlf(lines(other))+lines(e.right))
			} else {
				e.expect(t, crlf(lines(other, e.wrong)), crlf(lines(other, e.right)))
				e.expect(t, crlf(lines(other)), crlf(e.edit(t, lines(other))))
			}

			// A byte-order mark, before another line and before the task's.
			e.expect(t, bom+lines(other, e.wrong), bom+lines(other, e.right))
			kept := bom
			if e.strict {
				kept = ""
			}
			e.expect(t, bom+lines(e.wrong), kept+lines(e.right))
			e.expect(t, bom+lines(e.right, other), map[bool]string{true: bom, false: kept}[e.right == ""]+lines(e.right, other))

			if e.comments {
				e.expect(t, lines(e.wrong+"\t# it's why"), lines(e.right+"\t# it's why"))
			}
			if e.fields {
				e.checkBlanks(t)
			}
		})
	}
}

func (e editor) checkBlanks(t *testing.T) {
	t.Helper()
	words := func(s string) string { return strings.Join(strings.Fields(s), " ") }
	for _, blank := range []string{"\t", "  ", " \t "} {
		for _, around := range []string{"", blank} {
			spread := func(s string) (text string) {
				for line := range strings.Lines(strings.ReplaceAll(s, " ", blank)) {
					text += around + strings.TrimSuffix(line, "\n")
					if strings.Contains(line, blank) { // not the body of a block
						text += around
					}
					text += "\n"
				}
				return text
			}
			e.expect(t, spread(e.right), spread(e.right))
			if got := e.edit(t, spread(e.wrong)); words(got) != words(e.right) {
				t.Errorf("%q becomes %q, want the words of %q", spread(e.wrong), got, e.right)
			}
		}
	}
}

func TestSyntaxOfEachFile(t *testing.T) {
	settings := func(s file.Settings, w ...file.Setting) editor {
		if s.Path == "" {
			s.Path = "/f"
		}
		s.Settings = w
		return editor{task: s, probe: plain}
	}
	set := func(key, value string) editor { return settings(file.Settings{}, file.Setting{Key: key, Value: value}) }
	sshd := file.Settings{Separator: " ", Heading: "^match[[:space:]]", IgnoreCase: true}
	block := func(b file.Block) editor { b.Path, b.Name = "/f", "b"; return editor{task: b, probe: plain} }
	web := editor{task: hosts.Entry{Address: netip.MustParseAddr("192.0.2.1"), Names: []string{"web"}, Exclusive: true, KeepFQDN: true}, probe: plain}
	known := editor{task: openssh.KnownHost{Names: []string{"[db]:22", "db", "[db]:2222"}, Keys: []string{newKey}}, probe: plain}
	const rsa = " AAAAB3NzaC1yc2EAAAADAQAB"
	for name, c := range map[string]struct {
		editor
		was, want string
	}{
		"section after a mark":    {settings(file.Settings{}, file.Setting{Section: "main", Key: "port", Value: "2"}), bom + "[main]\nport=1\n", bom + "[main]\nport=2\n"},
		"heading with two spaces": {settings(sshd, file.Setting{Section: "Match User b", Key: "X", Value: "2"}), "Match  User\tb # why\n  X 1\n", "Match  User\tb # why\n  X 2\n"},
		"key with two spaces":     {set("read only", "no"), "read  only = yes\n", "read  only = no\n"},
		"export goes":             {settings(file.Settings{}, file.Setting{Key: "A", Absent: true}), "export\tA=1\nexport AB=1\n", "export AB=1\n"},
		"export stays":            {set("A", "2"), "export A=1 # why\nA=2\n", "export A=2 # why\n"},
		"export in the key":       {set("export A", "2"), "export A=1\n", "export A=2\n"},
		"export of a locale":      {editors()["locale"], "export LANG=C\n", "export LANG=C.UTF-8\n"},
		"semicolon comment":       {set("a", "2"), "a = 1 ; why\n", "a = 2 ; why\n"},
		"semicolon in a command":  {settings(sshd, file.Setting{Key: "ForceCommand", Value: "a"}), "ForceCommand a ; b\n", "ForceCommand a\n"},
		"hash in quotes":          {set("a", "2"), "a = 'x # it''s' # why\n", "a = 2 # why\n"},
		"hash in a word":          {set("a", "x"), "a=x#y\n", "a=x\n"},
		"hash starts the value":   {set("a", "#000"), "a = #fff # why\n", "a = #000 # why\n"},
		"value with a comment":    {set("a", "1 # new"), "a = 1 # old\n", "a = 1 # new\n"},
		"comment after no value":  {settings(file.Settings{Separator: " = "}, file.Setting{Key: "a", Value: "1"}), "a = # why\n", "a = 1 # why\n"},
		"value is cleared":        {set("a", ""), "a = 1 #why\n", "a = # why\n"},
		"comment after a flag":    {settings(file.Settings{}, file.Setting{Key: "skip", Absent: true}), "skip # a=b\n", ""},
		"uncommented":             {settings(file.Settings{Uncomment: true, Separator: " = "}, file.Setting{Key: "a", Value: "2"}), "#a = 1\t# why\n", "a = 2\t# why\n"},
		"no trailing comments":    {settings(file.Settings{NoTrailingComments: true}, file.Setting{Key: "a", Value: "1"}), "a=1 # b\n", "a=1\n"},
		"none in systemd's files": {settings(file.Settings{Path: "/etc/systemd/a.conf"}, file.Setting{Key: "a", Value: "1"}), "a=1 # b\n", "a=1\n"},
		"none in sysctl's files":  {editors()["sysctl"], "a.b = 2 3 # why\n", "# why\na.b = 2 3\n"},
		"indented block":          {block(file.Block{Body: "a {\n\n b }"}), "{\n  # BEGIN hrun b\n  1\n  # END hrun b\n}\n", "{\n  # BEGIN hrun b\n  a {\n\n   b }\n  # END hrun b\n}\n"},
		"indented body":           {block(file.Block{Body: "  b: 2"}), "a:\n  # BEGIN hrun b\n  b: 1\n  # END hrun b\n", "a:\n  # BEGIN hrun b\n  b: 2\n  # END hrun b\n"},
		"indented block goes":     {block(file.Block{Absent: true}), "a\n\t# BEGIN hrun b \n1\n# END hrun b \n", "a\n"},
		"host name in capitals":   {web, "127.0.1.1 WEB.Example.org WEB\n", "192.0.2.1 WEB.Example.org web\n"},
		"known host in capitals":  {known, "DB,web " + oldKey + "\n", "web " + oldKey + "\ndb,[db]:2222 " + newKey + "\n"},
		"revocation stays":        {known, "@revoked\tdb " + oldKey + "\n", "@revoked\tdb " + oldKey + "\ndb,[db]:2222 " + newKey + "\n"},
		"other name of RSA":       {editor{task: openssh.AuthorizedKeys{User: "ann@corp.example", Absent: []string{"ssh-rsa" + rsa}}, probe: home}, "rsa-sha2-512" + rsa + "\n", ""},
		"key that also signs":     {editor{task: openssh.AuthorizedKeys{User: "ann", Keys: []string{newKey, "cert-authority " + newKey}}, probe: home}, "", newKey + "\ncert-authority " + newKey + "\n"},
	} {
		t.Run(name, func(t *testing.T) { c.expect(t, c.was, c.want) })
	}
}

func TestWhatCannotBeEditedIsNamed(t *testing.T) {
	task := file.Settings{Path: "/f", Settings: []file.Setting{{Key: "B", Absent: true}}}
	for text, want := range map[string]string{
		"\nexport A='1 2' B=2\n": "line 2",
		"\xff\xfeB\x00":          "UTF-16",
	} {
		if _, err := task.Plan(plain + text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error is %v, want one with %q", text, err, want)
		}
	}
}

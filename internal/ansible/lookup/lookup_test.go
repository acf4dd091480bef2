package lookup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// task is a Context for a playbook in one directory.
type task struct {
	dir       string
	check     bool
	refusal   error
	concealed []string
	vars      map[string]any
}

func (t *task) Find(kind, name string) (string, error) {
	if filepath.IsAbs(name) {
		return name, t.refusal
	}
	for _, path := range []string{filepath.Join(t.dir, kind, name), filepath.Join(t.dir, name)} {
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
	}
	return "", fs.ErrNotExist
}

func (*task) Verify(_, _ string) error { return nil }

func (t *task) Read(path string) ([]byte, bool, error) {
	content, err := os.ReadFile(path)
	return content, strings.HasSuffix(path, ".vault"), err
}

func (t *task) ReadSecret(path string) ([]byte, bool, error) { return t.Read(path) }
func (*task) ControlNode() controlnode.Reader                { return controlnode.Reader{} }

func (t *task) Render(path string, options map[string]any, vars *jinja.Dict) (any, error) {
	x, _ := vars.Lookup("x")
	return fmt.Sprint(filepath.Base(path), options, x), nil
}

func (t *task) Var(name string) (any, bool, error) {
	if v, ok := t.vars[name]; ok {
		return v, true, nil
	}
	return int64(8080), name == "port", nil
}

func (t *task) VarNames(string) []string               { return []string{"port", "ports"} }
func (t *task) Hosts(pattern string) ([]string, error) { return []string{"<" + pattern + ">"}, nil }
func (t *task) Dir() string                            { return t.dir }
func (t *task) Generated(s, _ string)                  { t.Conceal(s) }
func (t *task) Conceal(s string)                       { t.concealed = append(t.concealed, s) }
func (t *task) Context() context.Context               { return context.Background() }
func (t *task) Acted()                                 {}
func (t *task) Creatable() error                       { return nil }
func (t *task) Check() bool                            { return t.check }

// print returns the value of an expression as Python prints it, or "error".
func (t *task) print(expression string) (string, error) {
	env := jinja.Environment{Variables: &jinja.Dict{}, Query: func(plugin string, terms []any, options *jinja.Dict) ([]any, error) {
		return Run(t, plugin, terms, options)
	}}
	parsed, err := jinja.ParseExpression(expression, jinja.Syntax{IsFile: true})
	if err != nil {
		return "", err
	}
	v, err := env.Value(parsed)
	if err != nil {
		return "error", err
	}
	return jinja.String(v)
}

// one returns the only result of a lookup for one term.
func (t *task) one(plugin, term string, options ...any) (string, error) {
	found, err := Run(t, plugin, []any{term}, jinja.DictOf(options...))
	return strings.Trim(fmt.Sprint(found), "[]"), err
}

// The table has the results of ansible-core 2.20.
func TestSameAsAnsible(t *testing.T) {
	table, err := os.ReadFile("testdata/lookups.txt")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir("testdata/play")
	t.Setenv("TZ", "UTC")
	for line := range strings.Lines(string(table)) {
		if expression, want, ok := strings.Cut(strings.TrimSpace(line), "  =>  "); ok {
			if got, err := (&task{dir: "."}).print(expression); got != want {
				t.Errorf("%s: %s, %v; want %s", expression, got, err, want)
			}
		}
	}
}

func TestFirstFoundSkipsWhatIsUndefined(t *testing.T) {
	if got, err := (&task{dir: "testdata/play"}).print("query('first_found', [nope, {'files': [nope, 'a.txt']}])"); got != "['testdata/play/files/a.txt']" {
		t.Error(got, err)
	}
}

func TestWhatThePluginsAskFor(t *testing.T) {
	c := &task{dir: "testdata/play"}
	for _, test := range []struct {
		plugin, term, want string
		options            []any
	}{
		{"template", "b.txt", "b.txtmap[src:b.txt trim_blocks:false] 1", []any{"trim_blocks", false, "template_vars", jinja.DictOf("x", int64(1))}},
		{"inventory_hostnames", "all:!web", "<all:!web>", nil},
		{"first_found", "v.yml", "testdata/play/vars/v.yml", []any{"subdir", Subdir("include_vars")}},
	} {
		if got, err := c.one(test.plugin, test.term, test.options...); got != test.want {
			t.Errorf("%s: %s, %v; want %s", test.plugin, got, err, test.want)
		}
	}
}

func TestConfinement(t *testing.T) {
	c := &task{dir: t.TempDir(), refusal: errors.New("confined")}
	for _, name := range strings.Fields("config env file unvault template fileglob filetree first_found ini csvfile pipe lines url password") {
		if _, err := c.one(name, "true"); !errors.Is(err, c.refusal) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOnlyHarmlessPluginsArePure(t *testing.T) {
	if got := slices.DeleteFunc(Names(), Pure); !slices.Equal(got, []string{"lines", "password", "pipe", "random_choice", "url"}) || Pure("ansible.builtin.pipe") {
		t.Error(got)
	}
}

func TestSecretsAreConcealed(t *testing.T) {
	c := &task{dir: t.TempDir()}
	t.Setenv("DB_PASSWORD", "from-env")
	if err := os.WriteFile(filepath.Join(c.dir, "a.vault"), []byte("k=from-vault\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, call := range [][2]string{{"env", "PATH"}, {"env", "DB_PASSWORD"}, {"file", "a.vault"}, {"ini", "k type=properties file=a.vault"}, {"password", "/dev/null length=8 seed=a"}} {
		if _, err := c.one(call[0], call[1]); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"from-env", "k=from-vault", "from-vault", "I:iwmXaK"}; !slices.Equal(c.concealed, want) {
		t.Errorf("%q, want %q", c.concealed, want)
	}
}

func TestAllHostsGetTheSamePassword(t *testing.T) {
	dir := t.TempDir()
	for _, term := range []string{"new/db chars=digits", "new/db encrypt=md5_crypt"} {
		got := make([]string, 30)
		var hosts sync.WaitGroup
		for i := range got {
			hosts.Go(func() { got[i], _ = (&task{dir: dir}).one("password", term) })
		}
		hosts.Wait()
		content, _ := os.ReadFile(filepath.Join(dir, "new/db"))
		password, salt, salted := strings.Cut(strings.TrimSpace(string(content)), " salt=")
		if len(slices.Compact(got)) != 1 || len(password) != 20 || !salted && got[0] != password || salted && !strings.HasPrefix(got[0], "$1$"+salt+"$") {
			t.Errorf("%s: %q, but the file has %q", term, got, content)
		}
	}
	files, _ := os.ReadDir(filepath.Join(dir, "new"))
	if info, _ := files[0].Info(); len(files) != 1 || info.Mode() != 0o600 {
		t.Error(files, info.Mode())
	}
}

func TestCheckWritesNoPassword(t *testing.T) {
	c := &task{dir: t.TempDir(), check: true}
	if _, err := c.one("password", "new/db"); !errors.As(err, new(jinja.Unknown)) {
		t.Error(err)
	}
	if files, _ := os.ReadDir(c.dir); len(files) > 0 {
		t.Error(files)
	}
	want, _ := (&task{dir: c.dir}).one("password", "db chars=digits")
	if _, err := c.one("password", "db encrypt=md5_crypt"); !errors.As(err, new(jinja.Unknown)) {
		t.Error(err)
	}
	got, err := c.one("password", "db")
	if content, _ := os.ReadFile(filepath.Join(c.dir, "db")); got != want || string(content) != want+"\n" {
		t.Errorf("%s, %v, and the file has %q; want %s", got, err, content, want)
	}
}

func TestURL(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch name, password, _ := r.BasicAuth(); r.URL.Path {
		case "/moved":
			http.Redirect(w, r, "/", http.StatusFound)
		case "/":
			fmt.Fprintf(w, "%s:%s\n<%s>\n", name, password, r.Header.Get("X-A"))
		default:
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	headers := jinja.DictOf("X-A", "a")
	for _, test := range []struct {
		path, want string
		options    []any
	}{
		{"/moved", "ann:pw <a>", []any{"username", "ann", "password", "pw", "headers", headers}},
		{"/moved", ":\n<>\n", []any{"split_lines", false, "headers", headers, "unredirected_headers", []any{"x-a"}}},
		{"/moved", "302 Found", []any{"follow_redirects", "none"}},
		{"/nope", "404 Not Found", nil},
		{"/", "unknown authority", []any{"validate_certs", true}},
	} {
		got, err := (&task{}).one("url", server.URL+test.path, append([]any{"validate_certs", false, "use_proxy", false, "timeout", int64(600)}, test.options...)...)
		if got != test.want && (err == nil || !strings.HasSuffix(err.Error(), test.want)) {
			t.Errorf("%s %v: %q, %v; want %q", test.path, test.options, got, err, test.want)
		}
	}
}

func TestAnEncryptedTemplateIsConcealed(t *testing.T) {
	for name, secret := range map[string]bool{"t.vault": true, "t.j2": false} {
		c := &task{dir: t.TempDir()}
		if err := os.WriteFile(filepath.Join(c.dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := c.one("template", name); err != nil || slices.Contains(c.concealed, got) != secret {
			t.Errorf("%s: got %q, %v; concealed %q", name, got, err, c.concealed)
		}
	}
}

func TestURLOptionsFromVariables(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.UserAgent()) }))
	defer server.Close()
	c := &task{vars: map[string]any{"ansible_lookup_url_agent": "variable", "ansible_lookup_url_timeout": int64(600)}}
	for want, option := range map[string]any{"variable": nil, "option": "option"} {
		if got, err := c.one("url", server.URL, "use_proxy", false, "http_agent", option); got != want {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
}

func TestConfig(t *testing.T) {
	dir := t.TempDir()
	c := &task{vars: map[string]any{"ansible_config_file": dir + "/ansible.cfg"}}
	if err := os.WriteFile(dir+"/ansible.cfg", []byte("[defaults]\nforks = 7\ntimeout = 1\nroles_path = a:/b\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("ANSIBLE_TIMEOUT", "30")
	t.Setenv("ANSIBLE_HOME", "/h")
	for _, name := range strings.Fields("COLLECTIONS_PATH FORKS ROLES_PATH BECOME REMOTE_USER") {
		t.Setenv("ANSIBLE_"+name, "")
	}
	got, err := c.print("q('config', 'DEFAULT_FORKS', 'DEFAULT_TIMEOUT', 'DEFAULT_ROLES_PATH', 'DEFAULT_BECOME', 'DEFAULT_REMOTE_USER', 'COLLECTIONS_PATHS')")
	if want := "[7, 30, ['" + dir + "/a', '/b'], False, None, ['/h/collections', '/usr/share/ansible/collections']]"; got != want {
		t.Errorf("%s, %v; want %s", got, err, want)
	}
	if _, err := c.one("config", "COLOR_OK", "on_missing", "skip"); !errors.Is(err, ErrUnknownSetting) {
		t.Error(err)
	}
}

func TestInvalidInput(t *testing.T) {
	c, laughs := &task{dir: t.TempDir()}, "[s]\nk0 = ha\n"
	for i := range 9 {
		laughs += fmt.Sprintf("k%d = %s\n", i+1, strings.Repeat(fmt.Sprintf("%%(k%d)s", i), 20))
	}
	for name, content := range map[string]string{"ansible.ini": strings.Replace(laughs, "ha", strings.Repeat("ha", 500), 1), "twice.ini": "[s]\na = 1\nA = 2\n"} {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for arguments, want := range map[string]string{
		"'ini', 'k9 section=s'":               "too long",
		"'ini', 'k0 sectoin=s'":               "sectoin is not a valid option",
		"'ini', 'section=s'":                  "the key to look for is missing",
		"'ini', 'k0 section=t'":               `No section is named "t"`,
		"'ini', 'a section=s file=twice.ini'": "line 3: Duplicate option",
		"'csvfile', col=2":                    "the key to look for is missing",
		"'vars', 7":                           "not 'int'",
		"'varnames', false":                   "not 'bool'",
		"'first_found', [1.5, 'ansible.ini']": "not 'float'",
		"'sequence', 'end=3 step=2'":          "with_sequence: step",
		"'sequence', 'end=x'":                 "end has an invalid value",
		"'sequence', 'start=-9000000000000000000 end=9000000000000000000'": "more than",
		"'sequence', 'count=99 format=%2000000d'":                          "too much data",
		"'subelements', [{'1': []}], 1":                                    "then the name of a key",
		"'dict', [1]":                                                      "expects a dictionary",
		"'subelements', [{'a': 1}], 'a'":                                   "is not a list",
		"'subelements', [{'a': 1}], 'a.b'":                                 "under a is not a dictionary",
		"'config', 'DEFAULT_FORKS', on_missing='no'":                       "on_missing takes",
	} {
		if got, err := c.print("q(" + arguments + ")"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %.80s, %v; want %s", arguments, got, err, want)
		}
	}
	if got, err := c.one("ini", `nope section=s default="a file=b c=d"`); got != "a file=b c=d" {
		t.Errorf("a value in quotes: %q, %v", got, err)
	}
}

package filetrace

import (
	"fmt"
	"strings"
	"testing"
)

const aroundCode = `package app

import ("bytes"; "cmp"; "embed"; "encoding"; "fmt"; "io/fs"; "log/slog"; "slices"; "strings"; "sync"; "github.com/hrun-dev/hrun/files"; "github.com/hrun-dev/hrun/recipes")

var (
	embedded embed.FS
	either   fs.FS
	assets   fs.FS = embedded
)

func put(m map[string]string, text string) { m["key"] = text }

func (l *lines) WriteString(text []byte) {}

func setBody(c *Config, text []byte) { c.Body = text }

func show(m map[string]string, text string) { fmt.Println(m, text) }

func (a *App) add(p *recipes.Play, h *recipes.Host) error {
	raw, _ := os.ReadFile("conf")
	%s
	h.Do(v) }`

// reachesV reports whether some statements give the variable v a value from a file.
func reachesV(t *testing.T, code string, reads Reads) bool {
	found := Calls(map[string][]byte{"app.go": fmt.Appendf(nil, aroundCode, "h.Do(raw); "+code)}, reads)
	if len(found) == 0 {
		t.Errorf("invalid Go: %s", code)
	}
	return found[Call{File: "app.go", Line: strings.Count(aroundCode, "\n") + 1}]
}

func TestIndirectValues(t *testing.T) {
	for _, code := range []string{
		`var v bytes.Buffer; v.Write(raw)`,
		`a.out.Write(raw); v := a.out.String()`,
		`v := sha256.New(); recipes.Must(io.Copy(v, bytes.NewReader(raw)))`,
		`v := new(Config); if err := json.Unmarshal(raw, v); err != nil { return err }`,
		`v := &strings.Builder{}; p.AddError(a.Template.Execute(v, raw))`,
		`f, _ := os.Open("conf"); var v [8]byte; n, _ := f.Read(v[:])`,
		`var v bytes.Buffer; _, writeErr := v.Write(raw)`,
		`v := new(bytes.Buffer); lib.Execute(ctx, v, raw)`,
		`v := make([]byte, 8); copy(v, raw)`,
		`v := map[string]string{}; put(v, string(raw))`,
		`var v file.Content; v.Body = string(raw)`,
		`v := &Config{}; setBody(v, raw)`,
		`var v strings.Builder; v.WriteString(string(raw))`,
		`v := new(string); *v = string(raw)`,
		`var v string; alias := &v; *alias = string(raw)`,
		`v := map[string]string{}; alias := v; alias["key"] = string(raw)`,
		`var v Config; alias := &v; alias.Body = raw`,
		`var v bytes.Buffer; w := tar.NewWriter(gzip.NewWriter(&v)); w.Write(raw)`,
		`v := new(bytes.Buffer); zipped := gzip.NewWriter(v); w := tar.NewWriter(zipped); w.Write(raw)`,
		`c := make(chan []byte, 1); c <- raw; v := <-c`,
		`var _, v, _ = bytes.Cut(raw, nil)`,
		`v := "stable"; if len(raw) > 0 { v = "beta" }`,
		`v := "stable"; switch string(raw) { case "b": v = "beta" }`,
		`v := 0; for range bytes.Lines(raw) { v++ }`,
		`var v string; lines.Each(raw, func(line string) { v += line })`,
	} {
		if !reachesV(t, code, Named) {
			t.Errorf("missed: %s", code)
		}
	}
}

func TestIndirectValuesFromUnknownCode(t *testing.T) {
	for _, code := range []string{
		`v := cmp.Or(a.Store, fallback).Get("conf")`,
		`v := slices.Clone(a.Stores)[0].Get("conf")`,
		`var m encoding.TextMarshaler = a.Store; v, _ := m.MarshalText()`,
		`v, _ := fs.ReadFile(either, "conf")`,
		`v := &Config{}; lib.MustLoad("conf", v)`,
		`v := &Config{}; found, _ := v.Load("conf")`,
		`v := &Config{}; v.Add("conf")`,
		`defaults := func() *Config { return &Config{} }; v := defaults(); lib.Fill("conf", v)`,
		`v := &Config{}; lib.Populate(v)`,
		`v := &Config{}; meta, err := lib.DecodeFile("conf", v)`,
		`p.AddError(a.Config.FromFile("conf")); v := a.Config.Version`,
		`p.AddError(a.Config.Reload()); v := a.Config.Version`,
		`var v string; a.Store.Each(func(line string) { v += line })`,
	} {
		if reachesV(t, code, Named) || !reachesV(t, code, Possible) {
			t.Errorf("does not depend on a read: %s", code)
		}
	}
}

func TestValuesBesideAFile(t *testing.T) {
	for _, code := range []string{
		`v, _ := fs.ReadFile(embedded, "conf")`,
		`v, _ := fs.ReadFile(assets, "conf")`,
		`v := []string{}; fmt.Fprintln(os.Stderr, v, len(raw))`,
		`v := map[string]string{}; p.AddError(lib.Parse(raw).Execute(&out, v))`,
		`var v *os.File; fmt.Fprint(v, len(raw))`,
		`var v time.Duration; lib.Send(raw, v)`,
		`v := http.Header{}; v.Set("a", "b")`,
		`v := &Config{}; p.AddError(v.Validate()); p.AddError(lib.Validate(v))`,
		`v := []string{}; _, ok := slices.BinarySearch(v, string(raw))`,
		`v := "path"; os.Chmod(v, mode(raw))`,
		`v := map[string]string{}; text, err := files.RenderFile("conf", v)`,
		`v := map[string]string{}; show(v, string(raw))`,
		`v := []Host{}; p.Stage("name", v, role(raw))`,
		`v := slog.Default(); v.Info("read", "size", len(raw))`,
		`v := wrapper{h}; v.Do(raw)`,
		`var v sync.Once; v.Do(func() { use(raw) })`,
		`var v strings.Builder; v.WriteString("text")`,
		`a.mu.Lock(); v := &a.mu`,
		`c := &Config{}; setBody(c, raw); v := c.Name`,
		`a.Cluster.Add(p); v := a.Cluster.Name`,
		`v := "text"; longer := v; longer += string(raw)`,
		`v := Config{}; copied := v; copied.Body = raw`,
		`w := json.NewEncoder(os.Stdout); w.Encode(raw); v := a.Stdout`,
		`a.body = raw; v := a.Name`,
		`if len(raw) > 0 { v := "constant" }`,
	} {
		if reachesV(t, code, Possible) {
			t.Errorf("counts as a file: %s", code)
		}
	}
}

package files

import (
	"errors"
	"math/big"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestTemplateThatPrintsSecretIsRefused(t *testing.T) {
	secret := sh.NewSecret("hunter22")
	data := struct {
		User      string
		Password  sh.Secret
		Pointer   *sh.Secret
		All       map[string]sh.Secret
		Connected inventory.Password
		Text      string
	}{"app", secret, &secret, map[string]sh.Secret{"db": secret}, "hunter22", "it reads (secret)"}
	render := func(body string) (string, error) {
		return RenderFS(fstest.MapFS{"app.conf": {Data: []byte(body)}, "part": {Data: []byte("\n {{.}}")}}, "app.conf", data, "part")
	}
	for body, want := range map[string]TemplateError{
		"user={{.User}}\npassword={{$.Password}}\n":                          {File: "app.conf", Line: 2, Column: 13, At: "$.Password"},
		`{{printf "%s" .Password}}`:                                          {File: "app.conf", Line: 1, Column: 3, At: `printf "%s" .Password`},
		`{{.Password | printf "%q"}}`:                                        {File: "app.conf", Line: 1, Column: 15, At: `printf "%q"`},
		"{{urlquery .Password}}":                                             {File: "app.conf", Line: 1, Column: 3, At: "urlquery .Password"},
		"{{print .Password | urlquery}}":                                     {File: "app.conf", Line: 1, Column: 3, At: "print .Password"},
		"{{.Pointer}}":                                                       {File: "app.conf", Line: 1, Column: 3, At: ".Pointer"},
		"{{if .User}}{{range .All}}{{html .}}{{end}}{{end}}":                 {File: "app.conf", Line: 1, Column: 29, At: "html ."},
		"{{if not .User}}a{{else}}{{with .All}}{{.}}{{end}}{{end}}":          {File: "app.conf", Line: 1, Column: 41, At: "."},
		"{{$p := .Password}}{{$p}}":                                          {File: "app.conf", Line: 1, Column: 22, At: "$p"},
		`{{template "part" .Password}}`:                                      {File: "part", Line: 2, Column: 4, At: "."},
		"{{.Connected}}":                                                     {File: "app.conf", Line: 1, Column: 3, At: ".Connected"},
		"# it reads (secret) in logs\n{{.User}}:{{.Password}}\n{{.Nothing}}": {File: "app.conf", Line: 2, Column: 13, At: ".Password"},
	} {
		text, err := render(body)
		var got *TemplateError
		if !errors.As(err, &got) || text != "" {
			t.Errorf("%s: rendered %q, %v", body, text, err)
			continue
		}
		if got.File != want.File || got.Line != want.Line || got.Column != want.Column || got.At != want.At {
			t.Errorf("%s: %+v, want %+v", body, got, want)
		}
		if !strings.Contains(err.Error(), "call its Reveal method") {
			t.Errorf("%s: error is %v", body, err)
		}
	}

	const right = "# Logs have (secret) in its place.\n{{.User}}:{{.Password.Reveal}} {{.Connected | printf \"%.0s\"}}{{.Text}} {{print .Text}}{{\"(secret)\"}}\n"
	if text, err := render(right); err != nil || text != "# Logs have (secret) in its place.\napp:hunter22 it reads (secret) it reads (secret)(secret)\n" {
		t.Errorf("rendered %q, %v", text, err)
	}
}

// optional prints its nil as an empty text.
type optional struct{}

func (*optional) String() string { return "" }

func TestTemplateThatPrintsNilIsRefused(t *testing.T) {
	data := map[string]any{
		"Port": (*int)(nil), "Null": nil, "Map": map[string]any{}, "Mixed": []any{"a", nil}, "IP": net.ParseIP("no address"),
		"URL": (*url.URL)(nil), "Optional": (*optional)(nil), "List": []string(nil), "Text": "<nil>", "NoIP": net.IP{},
	}
	render := func(body string) (string, error) {
		return RenderFS(fstest.MapFS{"app.conf": {Data: []byte("#\n" + body)}}, "app.conf", data)
	}
	for _, action := range []string{
		".Port", ".Null", ".IP", ".URL", `index .Map "missing"`, `printf "%d" .Port`, `printf "%s" .Null`, "print .Port",
		"html .Null", `printf "%v" .Port | urlquery`, ".Port | js", "urlquery .Port", ".NoIP", ".Port | quote | upper", `join "," .Mixed`,
	} {
		text, err := render("port={{" + action + "}}")
		got, ok := errors.AsType[*TemplateError](err)
		if !ok || text != "" || got.Line != 2 || got.At != action || !strings.Contains(err.Error(), "is nil") {
			t.Errorf("%s: rendered %q, %v", action, text, err)
		}
	}
	for body, want := range map[string]string{
		`{{with .Port}}{{.}}{{end}}{{.Null | default 80}}`:      "80",
		`{{.Optional}}{{.List}} {{.Text}} {{toJson .Port}}`:     "[] <nil> null",
		`{{if eq (print .Port) "<nil>"}}unset{{end}} {{.Text}}`: "unset <nil>",
		`{{if eq (printf "%d" .Port) "0"}}80{{end}}`:            "80",
		`{{printf "%T" .Port}} {{printf "%[1]s" "a" .Port}}`:    "*int a",
		`{{print .Port | replace "<nil>" "80"}}`:                "80",
	} {
		text, err := render(body)
		if err != nil || text != "#\n"+want {
			t.Errorf("%s: rendered %q, %v", body, text, err)
		}
	}
}

// counter prints the number of times that it has been printed.
type counter struct{ n int }

func (c *counter) String() string {
	c.n++
	return strconv.Itoa(c.n)
}

type broken struct{}

func (broken) String() string { panic("no text") }

type server struct {
	Name string
	Port *int
}

func (server) Bracket(text string) string { return "[" + text + "]" }

func renderValues(body string) (string, error) {
	return RenderFS(fstest.MapFS{"t": {Data: []byte(body)}, "part": {Data: []byte("{{.}}")}}, "t", map[string]any{
		"Port": (*int)(nil), "Null": nil, "Mixed": []any{"a", nil}, "Map": map[string]any{"k": nil}, "Server": &server{Name: "a"},
		"IPs": []net.IP{nil}, "Network": &net.IPNet{}, "Nested": [][]any{{nil}}, "Unset": []*int{nil},
		"Ports": []*int{new(80)}, "Servers": []*server{{}}, "Timeout": new(time.Second), "Func": func() {}, "Channel": make(chan int),
		"Private": struct{ key sh.Secret }{sh.NewSecret("hunter22")}, "Passwords": []inventory.Password{"hunter22"}, "Broken": broken{},
		"Texts": []string{"<nil>", "0xc000012345", "%!s(int=1)"}, "Text": "<nil>", "Zero": "0", "Empty": []any{[]int(nil), map[int]int(nil)},
		"URLs": []*url.URL{{Host: "a"}}, "Optional": []*optional{nil}, "Big": []*big.Int{big.NewInt(7)}, "Pair": &[]int{1, 2},
		"Counted": &struct{ Counter counter }{}, "Bytes": []byte("%!s(int=1)"),
	}, "part")
}

func TestTemplateThatPrintsNoValueIsRefused(t *testing.T) {
	for problem, bodies := range map[string][]string{
		isNil: {
			"{{.Mixed}}", "{{.Map}}", "{{.Server}}", "{{.IPs}}", "{{.Network}}", `{{join "," .Nested}}`, `{{printf "%d" .Unset}}`,
			"{{urlquery .Mixed}}", "{{quote .Map}}", `{{printf "%T %v" 1 .Port}}`, `{{printf "%[2]d" 1 .Port}}`,
			"{{$x := .Port}}{{$x}}", "{{$x := .Null}}{{$x}}", "{{$x := print .Port}}{{$x}}", `{{$x := printf "%d" .Port}}{{$x}}`,
			`{{$x := ""}}{{if true}}{{$x = html .Null}}{{end}}{{$x | upper | trim | nindent 2 | replace "a" "b" | toJson}}`,
			`{{with print .Port}}{{printf "port=%s" . | js}}{{end}}`, `{{template "part" quote .Port}}`,
			"{{print .Port | .Server.Bracket}}", "{{slice (print .Mixed) 1}}",
		},
		isAddress: {
			"{{.Ports}}", "{{.Servers}}", "{{.Private}}", "{{.Func}}", "{{print .Func}}", "{{quote .Channel}}",
			`{{printf "%d" .Timeout}}`, `{{printf "%x" .Ports}}`, `{{printf "%#v" .Ports}}`, "{{$x := print .Ports}}{{$x}}",
		},
		isMisformatted: {
			`{{printf "%s" 80}}`, `{{printf "%d" .Texts}}`, `{{printf "%s:%s" "a"}}`, `{{printf "a" 1}}`, `{{printf "100%"}}`,
			`{{$x := printf "%d" "a"}}{{urlquery $x}}`,
		},
		hasPanicked: {"{{.Broken}}"},
		isSecret:    {`{{join "," .Passwords}}`},
	} {
		for _, body := range bodies {
			text, err := renderValues(body)
			if err == nil || !strings.HasSuffix(err.Error(), problem) {
				t.Errorf("%s: rendered %q, %v", body, text, err)
			}
		}
	}
}

func TestTemplatePrintsWhatOnlyLooksWrong(t *testing.T) {
	for body, want := range map[string]string{
		`{{.Texts}} {{printf "%s" .Texts}}`:                                 "[<nil> 0xc000012345 %!s(int=1)] [<nil> 0xc000012345 %!s(int=1)]",
		`{{printf "%s" .Bytes}}`:                                            "%!s(int=1)",
		`{{.Empty}} {{.URLs}} {{.Optional}} {{printf "%d" .Big}}`:           "[[] map[]] [//a] [] [7]",
		`{{.Pair}} {{print .Pair}} {{html .Pair}}`:                          "[1 2] &[1 2] [1 2]",
		`{{printf "%#v" .Unset}} {{toJson .Mixed}}`:                         `[]*int{(*int)(nil)} ["a",null]`,
		`{{printf "%%!s(%*d)" 2 1}} {{printf "%T" .Func}}`:                  "%!s( 1) func()",
		`{{$x := print .Port}}{{$y := lower .Text}}{{$y}} {{len $x}}`:       "<nil> 5",
		`{{$x := printf "%d" .Port}}{{.Zero}} {{print 0}}`:                  "0 0",
		`{{$x := print .Mixed}}{{replace " <nil>" "" $x}} {{slice $x 0 2}}`: "[a] [a",
		`{{$x := print .Port}}{{$x = "a"}}{{$x}}`:                           "a",
		`{{.Counted.Counter}} {{.Counted.Counter}} {{.Text}}`:               "1 2 <nil>",
	} {
		text, err := renderValues(body)
		if err != nil || text != want {
			t.Errorf("%s: rendered %q, %v", body, text, err)
		}
	}
}

func TestBuiltInTemplateIsWatched(t *testing.T) {
	text, err := Render("kubeadm.yaml", map[string]any{"Version": []*int{new(1)}, "Endpoint": "a"})
	if err == nil {
		t.Errorf("rendered %q", text)
	}
}

func BenchmarkListOfStringers(b *testing.B) {
	source := fstest.MapFS{"t": {Data: []byte("{{.}}")}}
	addresses := slices.Repeat([]net.IP{net.IPv4(192, 0, 2, 1)}, 10000)
	for b.Loop() {
		_, err := RenderFS(source, "t", addresses)
		if err != nil {
			b.Fatal(err)
		}
	}
}

package files

import (
	"errors"
	"net"
	"net/url"
	"strings"
	"testing"
	"testing/fstest"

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
		"# it reads (secret) in logs\n{{.User}}:{{.Password}}\n{{.Nothing}}": {File: "app.conf", Line: 3, Column: 3, At: ".Nothing"},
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
		if want.At != ".Nothing" && !strings.Contains(err.Error(), "call its Reveal method") {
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

package files_test

import (
	"net/url"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func renderWithSamples(source string) (string, error) {
	secret := sh.NewSecret("hunter22")
	return files.RenderFS(fstest.MapFS{"t": {Data: []byte(source)}}, "t", map[string]any{
		"Empty": "", "Off": new(false), "Unset": (*bool)(nil), "Ports": []int{80, 443},
		"Map":    map[string]any{"a": "<b>", "c": map[string]string{"d": "no"}},
		"Secret": secret, "Nested": []*struct{ Password sh.Secret }{{secret}},
	})
}

func TestFunctions(t *testing.T) {
	for source, want := range map[string]string{
		`{{.Empty | default "x"}} {{"y" | default "x"}}`:             "x y",
		`{{.Off | default true}} {{.Unset | default true}}`:          "false true",
		`{{index .Map "none" | default 7}}`:                          "7",
		`{{.Ports | join ", "}}`:                                     "80, 443",
		`{{"a\n\nb\n" | indent 2}}`:                                  "  a\n\n  b\n",
		`{{toJson .Map}}`:                                            `{"a":"<b>","c":{"d":"no"}}`,
		`k:{{toYaml .Map | nindent 2}}`:                              "k:\n  a: <b>\n  c:\n    d: \"no\"",
		`{{" a-B " | trim | replace "-" "_" | upper}} {{lower "C"}}`: "A_B c",
		`{{.Secret.Reveal | quote}}`:                                 `"hunter22"`,
	} {
		if got, err := renderWithSamples(source); got != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", source, got, err, want)
		}
	}
}

func TestFunctionsRefuseSecrets(t *testing.T) {
	for _, call := range []string{`toJson .Secret`, `toJson .Nested`, `toYaml .Nested`, `join "," .Nested`, `quote .Secret`, `default "x" .Secret`, `print .Secret | upper`} {
		if got, err := renderWithSamples("{{" + call + "}}"); err == nil || !strings.Contains(err.Error(), "Reveal") {
			t.Errorf("%s: %q, %v", call, got, err)
		}
	}
}

func TestFunctionsFollowPointers(t *testing.T) {
	data := map[string]any{
		"S": new("hi"), "I": new(5), "Deep": new(new(false)), "Time": new(time.Second), "URL": &url.URL{Scheme: "http", Host: "a"},
		"List": []*int{new(1), new(2)}, "Mixed": []any{new("a"), 1}, "Optional": &[]string{"a", "b"},
		"Mask": new("(secret)"), "Unset": (*string)(nil), "Map": map[string]any{"n": nil},
	}
	for source, want := range map[string]string{
		`{{.S | quote}} {{.I | quote}} {{.Deep | quote}}`:               `"hi" "5" "false"`,
		`{{.Time | quote}} {{.URL | quote}}`:                            `"1s" "http://a"`,
		`{{join "," .List}} {{join "," .Mixed}} {{join "," .Optional}}`: "1,2 a,1 a,b",
		`{{print .S .I}} {{printf "%s:%03d %%p" .S .I}} {{println .I}}`: "hi5 hi:005 %p 5\n",
		`{{printf "%T" .S}}`: "*string",
		`{{upper .S}} {{trim .S}} {{replace "h" "" .S}}{{indent 1 .S}}`: "HI hi i hi",
		`{{toJson .List}} {{toYaml .S}} {{html .S}} {{default 1 .I}}`:   "[1,2] hi hi 5",
		`{{.Mask}} {{quote .Mask}} {{print .Mask}}`:                     `(secret) "(secret)" (secret)`,
		`{{.Unset | default "x" | quote}} {{.Map.n | default "y"}}`:     `"x" y`,
	} {
		if got, err := files.RenderFS(fstest.MapFS{"t": {Data: []byte(source)}}, "t", data); got != want || err != nil {
			t.Errorf("%s: %q, %v; want %q", source, got, err, want)
		}
	}
}

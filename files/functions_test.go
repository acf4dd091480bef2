package files_test

import (
	"strings"
	"testing"
	"testing/fstest"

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

package secret

import (
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"html"
	htmltemplate "html/template"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"text/template"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func inside(quoted string) string { return quoted[1 : len(quoted)-1] }

func inJSON(s string) string {
	text, _ := json.Marshal(s)
	return inside(string(text))
}

func swapping(pairs ...string) func(string) string { return strings.NewReplacer(pairs...).Replace }

func encoders() map[string]func(string) string {
	return map[string]func(string) string{
		"none":           func(s string) string { return s },
		"URL password":   func(s string) string { return url.UserPassword("", s).String()[1:] },
		"URL query":      url.QueryEscape,
		"URL path":       url.PathEscape,
		"JSON":           inJSON,
		"JSON of PHP":    func(s string) string { return strings.ReplaceAll(inJSON(s), "/", `\/`) },
		"JSON of Python": swapping(`\`, `\\`, `"`, `\"`, "\t", `\t`, "ü", `\u00fc`, "🔑", `\ud83d\udd11`),
		"Go":             func(s string) string { return inside(strconv.QuoteToASCII(s)) },
		"JavaScript":     template.JSEscapeString,
		"regexp":         regexp.QuoteMeta,
		"HTML":           html.EscapeString,
		"html/template": func(s string) string {
			var out strings.Builder
			_ = htmltemplate.Must(htmltemplate.New("").Parse("{{.}}")).Execute(&out, s)
			return out.String()
		},
		"XML": func(s string) string {
			var out strings.Builder
			_ = xml.EscapeText(&out, []byte(s))
			return out.String()
		},
		"sh":            swapping("'", `'\''`),
		"shlex":         swapping("'", `'"'"'`),
		"double quotes": swapping(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`"),
		"YAML and SQL":  swapping("'", "''"),
		"CSV":           swapping(`"`, `""`),
		"crontab":       swapping("%", `\%`),
		"sudoers":       swapping(`\`, `\\`, ",", `\,`, ":", `\:`, "=", `\=`, "#", `\#`),
		"systemd":       swapping("%", "%%", "$", "$$", " ", `\x20`),
		"fstab":         swapping(`\`, `\134`, " ", `\040`, "\t", `\011`),
	}
}

func awkwardPasswords() []string {
	return []string{
		"Tr0ub&dor@home", "ab%cdefgh=", "it's #1: ok+fine", "k3Jd+9sL/xQ2mZp8Vw==",
		`"quoted\'`, `%41&amp;\n$$`, "<ü\t🔑>`{x}", `\\\\\\\\''''`,
	}
}

func TestSecretsAreMaskedHoweverTheyAreEscaped(t *testing.T) {
	t.Parallel()
	all, random := encoders(), soak.Random(t)
	for _, password := range awkwardPasswords() {
		m := maskOf(password)
		check := func(text string, by ...string) {
			if got := m.Text("key " + text + " end"); got != "key (secret) end" {
				t.Errorf("%q through %q is %q, and shown as %q", password, by, text, got)
			}
		}
		for a, first := range all {
			for b, second := range all {
				check(second(first(password)), a, b)
				for c, third := range all {
					if soak.Cases(random.IntN(20), 0) == 0 {
						check(third(second(first(password))), a, b, c)
					}
				}
			}
		}
	}
}

func TestEscapesAndBase64Combine(t *testing.T) {
	t.Parallel()
	encode := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	for _, password := range awkwardPasswords() {
		m := maskOf(password)
		for _, name := range []string{"JSON", "URL password", "URL query", "HTML", "sh", "YAML and SQL"} {
			escape := encoders()[name]
			for _, before := range []string{"", "a", "ab"} {
				// Only the characters that also depend on the neighbors are left.
				if got := m.Text(encode(before + escape(password) + ".")); len(got) > len(sh.Masked)+8 || !strings.Contains(got, sh.Masked) {
					t.Errorf("base64 of %s of %q is shown as %q", name, password, got)
				}
			}
			if got := m.Text(escape(strings.TrimRight(encode(password), "="))); got != sh.Masked {
				t.Errorf("%s of base64 of %q is shown as %q", name, password, got)
			}
		}
	}
}

func TestSimilarTextIsNotMasked(t *testing.T) {
	t.Parallel()
	m := maskOf("pass@word", "secret")
	for _, text := range []string{"pass-word", "password", "pass%41word", `pass\#word`, "pass@@word", "pass&lt;word", "pass%", `pass\`, "pass&", sh.Masked, former} {
		if got := m.Text(text); got != text {
			t.Errorf("%q is shown as %q", text, got)
		}
	}
}

func TestFoldedSecretIsMasked(t *testing.T) {
	t.Parallel()
	if got := maskOf("correct horse battery").Text("key: correct horse\n    battery\n"); got != "key: (secret)\n" {
		t.Error(got)
	}
}

func BenchmarkText(b *testing.B) {
	var log strings.Builder
	for i := range 10000 {
		fmt.Fprintf(&log, "{\"n\": %d, \"msg\": \"Get:%[1]d http://deb.example/pool/lib%%2b%[1]d 100%%\\n\"}\n", i*7919)
	}
	m := maskOf(awkwardPasswords()[:5]...)
	for name, text := range map[string]string{
		"prose": strings.Repeat("Setting up libexample1 (1.2.3-4) ...\n", 10000), "JSON": log.String(), "backslashes": strings.Repeat(`\`, 100000),
	} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(text)))
			for b.Loop() {
				m.Text(text)
			}
		})
	}
}

func maskOf(secrets ...string) *Set {
	s := &Set{}
	s.Add(secrets...)
	return s
}

package secret

import (
	"regexp"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/samelines"
)

// settingPatterns returns how files set a password, given patterns for its name: password = x, "token": "x",
// --password=x; requirepass x alone in a line; login me password x, as in .netrc;
// and https://me:x@host.
func settingPatterns(assigned, alone string) []*regexp.Regexp {
	return []*regexp.Regexp{
		regexp.MustCompile(`(?i)(` + assigned + `)["']?[ \t]*[:=][ \t]*("[^"\n]*"|'[^'\n]*'|(?:[^\s,;}"']|[,;}"'][^\s,;}"'])+)`),
		regexp.MustCompile(`(?im)^[ \t]*(` + alone + `)[ \t]+([^\s=:]\S*)[ \t]*$`),
		regexp.MustCompile(`(?i)\blogin[ \t]+\S+[ \t]+(password)[ \t]+(\S+)`),
		regexp.MustCompile(`(://[^\s:/@]*):([^\s/@]+)@`),
	}
}

var (
	shownSettings = settingPatterns(namePattern(), namePattern())

	// The digests of saved plans depend on digestedSettings, so these names must not change.
	digestedSettings = settingPatterns(
		`[\w.-]*(?:password|passwd|passphrase|secret|token|credential|api_?key|auth_?key|private_?key)[\w.-]*|[\w.-]*pass`,
		`[\w.-]*(?:password|passwd|pass|secret|token)`,
	)

	// notSecret matches values that describe a password's use or location, and
	// notSecretKey matches the names of such settings. Neither applies to passwords in
	// URLs.
	notSecret    = lazyregexp.New(`(?i)^(.{0,3}|true|false|none|null|required|optional|[0-9]{1,6}[a-z]*|(/[\w.-]+){2,}/?|~/.*|\$\w+|\$[{(].*|%[{(].*|<.*>|\{(\{|%|\w+:).*|https?:.*)$`)
	notSecretKey = lazyregexp.New(`(?i)(file|path|dir|name|url|public_?key|encryption|policy|type)$`)
)

// withoutRemoved hides passwords that appear only in the old text. The run does not
// know them, and they may still be in use elsewhere. Both texts are already masked.
func (m Masker) withoutRemoved(was, want string) string {
	settings := digestedSettings
	if m.inferred {
		settings = shownSettings
	}
	head := samelines.Head(was, want)
	end := len(was) - samelines.Tail(was[head:], want[head:])
	if head == end {
		return was
	}
	stays := make(map[string]bool)
	for line := range strings.Lines(was[head:end]) {
		stays[strings.TrimSpace(line)] = false
	}
	for line := range strings.Lines(want) {
		if _, asked := stays[strings.TrimSpace(line)]; asked {
			stays[strings.TrimSpace(line)] = true
		}
	}
	open := sync.OnceValue(func() map[string]bool { return setOpenly(want, settings) }) // few texts have a password
	var out strings.Builder
	for line := range strings.Lines(was[head:end]) {
		if !stays[strings.TrimSpace(line)] {
			for _, s := range settings {
				line = hideValues(line, s, open)
			}
		}
		out.WriteString(line)
	}
	return was[:head] + out.String() + was[end:]
}

// setOpenly returns what a text sets to passwords that are not masked.
func setOpenly(text string, settings []*regexp.Regexp) map[string]bool {
	open := map[string]bool{}
	for _, s := range settings {
		for _, found := range s.FindAllStringSubmatch(text, -1) {
			key, value := strings.ToLower(found[1]), strings.Trim(found[2], `"'`)
			open[key] = open[key] || value != "" && !strings.Contains(value, Placeholder)
		}
	}
	return open
}

// hideValues hides the passwords that a line sets, but for those that are set
// openly in the wanted text, too.
func hideValues(line string, setting *regexp.Regexp, open func() map[string]bool) string {
	var out strings.Builder
	at := 0
	for _, found := range setting.FindAllStringSubmatchIndex(line, -1) {
		key, from, to := line[found[2]:found[3]], found[4], found[5]
		if quote := line[from]; to-from > 1 && (quote == '"' || quote == '\'') && line[to-1] == quote {
			from, to = from+1, to-1
		}
		value := line[from:to]
		readable := open()[strings.ToLower(key)] || !strings.HasPrefix(key, "://") && (notSecret().MatchString(value) || notSecretKey().MatchString(key))
		if readable || strings.Contains(value, Placeholder) || strings.HasPrefix(line[from:], former) {
			continue
		}
		out.WriteString(line[at:from] + former)
		at = to
	}
	return out.String() + line[at:]
}

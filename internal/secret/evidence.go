package secret

import (
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Evidence is the reason to take a value for a secret, although it is not encrypted. A secret is masked
// wherever its text appears, so the weaker the reason, the more it must differ from ordinary text.
type Evidence int

// The reasons, the weakest first.
const (
	NoEvidence Evidence = iota
	Incidental          // it is in a result with no_log, but is not what the task is for: a message, a name or an item
	Unlogged            // a task with no_log has printed, fetched or set it
	Named               // its name suggests a secret, or it is an option with no_log
)

// Distinct is the length from which a secret in a longer text is not a coincidence.
const Distinct = 6

// maxParts is how many secrets one text can have, so that a large dump does not slow down all output.
const maxParts = 5000

var (
	// settingLine matches a line of a configuration file, but neither a URL nor the padding of base64.
	settingLine = lazyregexp.New(`^[-#\s]*["']?([\w.-]+)["']?\s*[:=]\s*["']?((?:[^=/"'\s]|/[^/]).*?)["']?[,;]?$`)

	word     = lazyregexp.New(`^(?:\p{Lu}?\p{Ll}+|\p{Lu}+)[.!:]?$`)
	integer  = lazyregexp.New(`^\d+$`)
	figures  = lazyregexp.New(`^v?\d+(?:[-.:/+ TZ]+\d+)+Z?$`) // a version, a date or a time
	filePath = lazyregexp.New(`^(?:~|\.\.?)?/(?:[a-z.][a-z0-9_.-]*|Users|Library)(?:/[\w.@~-]*)*$`)
	address  = lazyregexp.New(`^(?:[a-z]+://[\w.-]+(?::\d+)?(?:/[\w./-]*)?|(?:[a-z0-9-]+\.)+[a-z]{2,}(?::\d+)?)$`)

	// random matches letters and digits that alternate, or a long number after a letter.
	random = lazyregexp.New(`(?i)[a-z]\d+[a-z]+\d|\d[a-z]+\d+[a-z]|[a-z]{2}\d+[a-z]{3}|[a-z][-_]?\d{6}`)
)

// Secrets returns the parts of a text that are to be masked: its lines, and the words that look random.
// It omits what would also hide ordinary output, such as a short word, a path or an address.
func (e Evidence) Secrets(text string) []string { return e.secrets(text, false) }

// SecretsOfFile is like Secrets, but a single line may be a setting too.
func (e Evidence) SecretsOfFile(content string) []string { return e.secrets(content, true) }

func (e Evidence) secrets(text string, isFile bool) (found []string) {
	if e == NoEvidence || len(text) < Distinct {
		return nil
	}
	all := lines(strings.TrimSpace(text))
	for _, line := range all {
		own := e
		if isFile || len(all) > 1 { // most settings of a file are ordinary
			own, line = e.ofLine(line)
		}
		whole := own > Incidental && !own.isOrdinary(line)
		if whole {
			found = append(found, line)
		}
		for part := range strings.FieldsFuncSeq(line, separates) {
			if (part != line || !whole) && isRandom(part) {
				found = append(found, part)
			}
			if len(found) >= maxParts {
				return found
			}
		}
	}
	return found
}

// ofLine returns the value of a line that is a setting, or else the line, and the evidence for that.
func (e Evidence) ofLine(line string) (Evidence, string) {
	parts := settingLine().FindStringSubmatch(line)
	switch {
	case parts == nil || isRandom(parts[1]):
		return e, line
	case IsName(parts[1]):
		return Named, parts[2]
	}
	return e.Below(parts[1]), parts[2]
}

// Below returns the evidence for the value of a key that is not itself named like a secret.
func (e Evidence) Below(key string) Evidence {
	last := key
	if e == Unlogged { // among passwords, admin_user may be whose password it is
		last = key[strings.LastIndexAny(key, "_-")+1:]
	}
	switch {
	case e == NoEvidence:
	case slices.Contains(describing, last):
		return Incidental
	case e == Incidental && slices.Contains(carrying, key):
		return Unlogged
	}
	return e
}

// The keys whose values describe something, and those that have the data of a result.
var (
	describing = strings.Fields("name user username owner group groups host hostname namespace region state status type kind mode version " +
		"path dest src dir file shell comment description")
	carrying = strings.Fields("stdout content json value values data result query_result user_input host_vars")
)

func separates(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune("\"'`,;=()[]{}<>", r) }

func isRandom(part string) bool {
	return len(part) >= Distinct && random().MatchString(part) && !isLocation(part) && !figures().MatchString(part)
}

// isLocation reports whether a text is a path or an IP address.
func isLocation(text string) bool {
	ip, _, _ := strings.Cut(text, "/")
	_, err := netip.ParseAddr(ip)
	return err == nil || filePath().MatchString(text)
}

func (e Evidence) isOrdinary(line string) bool {
	letters, digits := 12, 8 // from which a word or a number is unusual
	if e == Named {
		letters, digits = 10, Distinct
	}
	switch {
	case len(line) < Distinct || !strings.ContainsFunc(line, isAlphanumeric):
		return true
	case word().MatchString(line):
		return len(line) < letters
	case integer().MatchString(line):
		return len(line) < digits
	case figures().MatchString(line):
		return e != Named
	case address().MatchString(line): // a password may have dots, and a URL may hold a token
		return (e != Named || strings.Contains(line, "://")) && !random().MatchString(line)
	}
	return isLocation(line) || line == Placeholder || line == "NOT_LOGGING_PASSWORD" || line == "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"
}

func isAlphanumeric(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

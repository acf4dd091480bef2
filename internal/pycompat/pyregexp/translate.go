package pyregexp

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const controlLetters, controls = "abfnrtv", "\a\b\f\n\r\t\v"

var (
	repetition = lazyregexp.New(`^(\d*)(,\d*)?\}`)
	flagGroup  = lazyregexp.New(`^([aiLmsux]*)(?:-([imsx]+))?([:)])`)
	identifier = lazyregexp.New(`^[\pL_][\pL\pN_]*$`)
)

// asciiClasses are the contents of a character class for each escape, under the flag ASCII.
var asciiClasses = map[byte]string{
	'd': `0-9`, 'D': `\x00-/:-\x{10ffff}`,
	's': `\t-\r `, 'S': `\x00-\x08\x0e-\x1f!-\x{10ffff}`,
	'w': `0-9A-Z_a-z`, 'W': `\x00-/:-@\x5b-\x5e\x60\x7b-\x{10ffff}`,
}

// translator rewrites Python's syntax as the engine's, which is that of .NET. It escapes
// all literal punctuation and drops the names of groups, so that nothing can take on a
// meaning that it does not have in Python.
type translator struct {
	rest   string
	out    strings.Builder
	global Flags
	open   []Flags // in effect inside each open group
	groups int
	names  map[string]int
	err    error
}

func invalid(why string) error { return fmt.Errorf("the regular expression is invalid: %s", why) }

func (t *translator) fail(why string) {
	t.rest = ""
	if t.err == nil {
		t.err = invalid(why)
	}
}

func (t *translator) flags() Flags {
	if len(t.open) == 0 {
		return t.global
	}
	return t.open[len(t.open)-1]
}

func (t *translator) take(prefix string) (found bool) {
	t.rest, found = strings.CutPrefix(t.rest, prefix)
	return found
}

func (t *translator) next() rune {
	c, size := utf8.DecodeRuneInString(t.rest)
	t.rest = t.rest[size:]
	return c
}

func (t *translator) until(end string) string {
	before, after, found := strings.Cut(t.rest, end)
	t.rest = after
	if !found {
		t.fail("a " + end + " is missing")
	}
	return before
}

func (t *translator) translate() (string, error) {
	for t.rest != "" {
		switch c, verbose := t.next(), t.flags()&Verbose != 0; {
		case verbose && strings.ContainsRune(" \t\n\r\v\f", c):
		case verbose && c == '#':
			_, t.rest, _ = strings.Cut(t.rest, "\n")
		case c == '\\':
			t.escape()
		case c == '[':
			t.class()
		case c == '(':
			t.group()
		case c == ')' && len(t.open) == 0:
			t.fail("a ( is missing")
		case c == ')':
			t.open = t.open[:len(t.open)-1]
			t.out.WriteRune(c)
		case c == '{':
			t.brace()
		case strings.ContainsRune(".^$*+?|", c):
			t.out.WriteRune(c)
		default:
			t.out.WriteString(literal(c))
		}
	}
	if len(t.open) > 0 {
		t.fail("a ) is missing")
	}
	return "(?" + letters(t.global) + ":" + t.out.String() + ")", t.err
}

func literal(c rune) string {
	if unicode.IsLetter(c) || unicode.IsDigit(c) {
		return string(c)
	}
	return fmt.Sprintf(`\x{%x}`, c)
}

// letters returns the flags that the engine applies, as it spells them.
func letters(flags Flags) string {
	on, off := "", ""
	for i, letter := range "ims" {
		if flags&(1<<i) != 0 {
			on += string(letter)
		} else {
			off += string(letter)
		}
	}
	return strings.TrimSuffix(on+"-"+off, "-")
}

func parseFlags(letters string) (flags Flags) {
	for i, letter := range "imsxa" {
		if strings.ContainsRune(letters, letter) {
			flags |= 1 << i
		}
	}
	return flags
}

func (t *translator) brace() {
	m := repetition().FindStringSubmatch(t.rest)
	if m == nil || m[0] == "}" {
		t.out.WriteString(literal('{'))
		return
	}
	t.take(m[0])
	t.out.WriteString("{0" + m[0])
}

func (t *translator) group() {
	flags, opening := t.flags(), "("
	switch {
	case !t.take("?"):
		t.groups++
	case t.take("P<"):
		name := t.until(">")
		if t.names[name] != 0 || !identifier().MatchString(name) {
			t.fail("the name of a group is invalid or used twice")
		}
		t.groups++
		t.names[name] = t.groups
	case t.take("P="):
		t.reference(t.names[t.until(")")])
		return
	case t.take("#"):
		t.until(")")
		return
	case t.take("("):
		name := t.until(")")
		number, err := strconv.Atoi(name)
		if err != nil {
			number = t.names[name]
		}
		if number < 1 {
			t.fail("a condition refers to an unknown group")
		}
		opening = fmt.Sprintf("(?(%d)", number)
	default:
		opening, flags = t.extension()
		if opening == "" {
			return
		}
	}
	t.open = append(t.open, flags)
	t.out.WriteString(opening)
}

// extension reads what follows "(?". It returns no opening for global flags.
func (t *translator) extension() (opening string, inside Flags) {
	for _, kind := range []string{":", "=", "!", "<=", "<!", ">"} {
		if t.take(kind) {
			return "(?" + kind, t.flags()
		}
	}
	m := flagGroup().FindStringSubmatch(t.rest)
	switch {
	case m == nil || m[3] == ")" && (m[1] == "" || m[2] != ""):
		t.fail("(? starts an unknown kind of group; a named one is (?P<name>...)")
	case t.take(m[0]) && m[3] == ")": // before Python 3.11, they could stand anywhere
		t.global |= parseFlags(m[1])
	default:
		inside = t.flags()&^parseFlags(m[2]) | parseFlags(m[1])
		opening = "(?" + letters(inside) + ":"
	}
	return opening, inside
}

func (t *translator) reference(group int) {
	if group < 1 || group > t.groups {
		t.fail("it refers to an unknown group")
	}
	fmt.Fprintf(&t.out, `\k<%d>`, group)
}

func (t *translator) escape() {
	const word = `[0-9A-Z_a-z]`
	ascii := t.flags()&ASCII != 0
	switch set := t.set(); {
	case set != "":
		t.out.WriteString("[" + set + "]")
	case t.take("Z"), t.take("z"):
		t.out.WriteString(`\z`)
	case ascii && t.take("b"):
		t.out.WriteString(`(?:(?<=` + word + `)(?!` + word + `)|(?<!` + word + `)(?=` + word + `))`)
	case ascii && t.take("B"):
		t.out.WriteString(`(?:(?<=` + word + `)(?=` + word + `)|(?<!` + word + `)(?!` + word + `))`)
	case t.rest != "" && strings.Contains("AbB", t.rest[:1]):
		t.out.WriteString(`\` + string(t.next()))
	case t.rest != "" && isDigit(t.rest[0]):
		number, isOctal, size := numericEscape(t.rest)
		t.rest = t.rest[size:]
		if isOctal {
			t.out.WriteString(literal(rune(number)))
		} else {
			t.reference(number)
		}
	default:
		t.out.WriteString(literal(t.escapedCharacter()))
	}
}

// set reads the letter of an escape such as \d, and returns it as part of a class, or "".
func (t *translator) set() string {
	if t.rest == "" || asciiClasses[t.rest[0]] == "" {
		return ""
	}
	letter := byte(t.next())
	switch {
	case t.flags()&ASCII != 0:
		return asciiClasses[letter]
	case letter == 'w':
		return `\p{L}\p{N}_`
	case letter == 's':
		return `\s\x1c-\x1f`
	}
	return `\` + string(letter)
}

func (t *translator) escapedCharacter() rune {
	if t.rest == "" {
		t.fail("it ends with a backslash")
		return 0
	}
	if size := min(3, len(t.rest)-len(strings.TrimLeft(t.rest, "01234567"))); size > 0 {
		return t.code(size, 8)
	}
	c := t.next()
	if i := strings.IndexRune(controlLetters, c); i >= 0 {
		return rune(controls[i])
	}
	if i := strings.IndexRune("xuU", c); i >= 0 {
		return t.code(2<<i, 16)
	}
	if c < utf8.RuneSelf && (isLetter(byte(c)) || isDigit(byte(c))) {
		t.fail("it has an unknown escape; write a backslash twice")
	}
	return c
}

func (t *translator) code(digits, base int) rune {
	c, err := strconv.ParseUint(t.rest[:min(digits, len(t.rest))], base, 32)
	if err != nil || digits > len(t.rest) || c > unicode.MaxRune {
		t.fail("the code of a character is invalid")
		return 0
	}
	t.rest = t.rest[digits:]
	return rune(c)
}

func (t *translator) class() {
	t.out.WriteString("[")
	if t.take("^") {
		t.out.WriteString("^")
	}
	for first := true; first || !t.take("]"); first = false {
		if t.rest == "" {
			t.fail("a ] is missing")
			return
		}
		low, single := t.member()
		t.out.WriteString(low)
		if !strings.HasPrefix(t.rest, "-]") && t.take("-") {
			high, alsoSingle := t.member()
			if !single || !alsoSingle {
				t.fail("a range needs a character at each end")
			}
			t.out.WriteString("-" + high)
		}
	}
	t.out.WriteString("]")
}

func (t *translator) member() (translated string, single bool) {
	if !t.take(`\`) {
		return literal(t.next()), true
	}
	if set := t.set(); set != "" {
		return set, false
	}
	return literal(t.escapedCharacter()), true
}

// numericEscape reads the digits after a backslash: a character in octal, or a group.
func numericEscape(s string) (number int, isOctal bool, size int) {
	base := 8
	size = min(3, len(s)-len(strings.TrimLeft(s, "01234567")))
	if s[0] != '0' && size < 3 {
		base, size = 10, min(2, len(s)-len(strings.TrimLeft(s, "0123456789")))
	}
	n, _ := strconv.ParseInt(s[:size], base, 0)
	return int(n), base == 8, size
}

func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }

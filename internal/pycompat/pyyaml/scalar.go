package pyyaml

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

const breaks = "\n\r\u0085\u2028\u2029"

var (
	indicatorInBlock = lazyregexp.New("^(---|\\.\\.\\.|[#,\\[\\]{}&*!|>'\"%@` ]|[-?]( |$))|:( |$)| #| $")
	spaceThenBreak   = lazyregexp.New(" [" + breaks + "]")
	breakThenSpace   = lazyregexp.New("[" + breaks + "] ")
)

func isBreak(c rune) bool { return strings.ContainsRune(breaks, c) }

// needsEscape is true beyond U+FFFF too, which libyaml does not take as printable.
func (w *writer) needsEscape(c rune) bool {
	return c != '\n' && (c < ' ' || c > '~' && (w.ASCII || c < 0xa0 || c == 0xfeff || c > 0xfffd))
}

// isAmbiguous reports whether text would be read as something else without quotes.
func isAmbiguous(s string) bool {
	v, _ := resolve(s)
	return v != s || s == "=" || s == "<<" || timestamp().MatchString(s)
}

// style returns the requested style, or the next that can hold the text. Empty means plain.
func (w *writer) style(s string, isText bool, as role) string {
	multiline := strings.ContainsFunc(s, isBreak)
	switch {
	case w.Style == `"` || strings.ContainsFunc(s, w.needsEscape) || spaceThenBreak().MatchString(s):
		return `"`
	case w.Style == "|" || w.Style == ">":
		if s == "" || strings.HasSuffix(s, " ") || w.inFlow || as == asSimpleKey {
			return `"`
		}
		return w.Style
	case w.Blocks && multiline && !strings.HasSuffix(s, " ") && !w.inFlow && as != asSimpleKey:
		return "|"
	case breakThenSpace().MatchString(s):
		return `"`
	case w.Style == "'" || multiline || isText && isAmbiguous(s) || indicatorInBlock().MatchString(s) || w.inFlow && strings.ContainsAny(s, ",?[]{}:"):
		return "'"
	}
	return ""
}

func (w *writer) scalar(v any, as role) {
	_, isText := v.(string)
	s := spell(v)
	style := w.style(s, isText, as)
	if _, encrypted := v.(Vault); encrypted {
		w.indicator("!vault", true)
		if w.inFlow || as == asSimpleKey || s == "" {
			style = `"`
		} else {
			style = "|"
		}
	} else if style != "" && !isText {
		w.indicator("!", true)
	}
	w.indicator(style, true)
	switch style {
	case "|", ">":
		w.block(s, style == ">")
	case `"`:
		w.doubleQuoted([]rune(s), as != asSimpleKey)
	default:
		w.unescaped([]rune(s), style, as != asSimpleKey)
	}
}

// unescaped writes a plain or single-quoted scalar.
func (w *writer) unescaped(text []rune, quote string, mayFold bool) {
	for i, c := range text {
		afterBreak := i > 0 && isBreak(text[i-1])
		switch {
		case c == ' ' && mayFold && w.column > w.Width && i > 0 && i < len(text)-1 && text[i-1] != ' ' && text[i+1] != ' ':
			w.startLine()
		case isBreak(c):
			if c == '\n' && !afterBreak {
				w.lineBreak(c)
			}
			w.lineBreak(c)
		default:
			if afterBreak {
				w.startLine()
			}
			w.write(string(c))
			if c == '\'' {
				w.write(quote)
			}
		}
	}
	if len(text) > 0 && isBreak(text[len(text)-1]) {
		w.startLine()
	}
	w.write(quote)
}

var shortEscapes = map[rune]string{
	0: "0", '\a': "a", '\b': "b", '\t': "t", '\n': "n", '\v': "v", '\f': "f", '\r': "r", 0x1b: "e",
	'"': `"`, '\\': `\`, 0x85: "N", 0xa0: "_", 0x2028: "L", 0x2029: "P",
}

func (w *writer) doubleQuoted(text []rune, mayFold bool) {
	for i, c := range text {
		switch {
		case c == ' ' && mayFold && w.column > w.Width && i > 0 && i < len(text)-1 && text[i-1] != ' ':
			w.startLine()
			if text[i+1] == ' ' {
				w.write(`\`)
			}
		case !w.needsEscape(c) && !isBreak(c) && c != '"' && c != '\\':
			w.write(string(c))
		case shortEscapes[c] != "":
			w.write(`\` + shortEscapes[c])
		case c <= 0xff:
			w.write(fmt.Sprintf(`\x%02X`, c))
		case c <= 0xffff:
			w.write(fmt.Sprintf(`\u%04X`, c))
		default:
			w.write(fmt.Sprintf(`\U%08X`, c))
		}
	}
	w.write(`"`)
}

// block writes a literal or folded scalar.
func (w *writer) block(s string, folded bool) {
	text := []rune(s)
	if text[0] == ' ' || isBreak(text[0]) {
		w.write(strconv.Itoa(w.Indent))
	}
	final := len(text) - utf8.RuneCountInString(strings.TrimRight(s, breaks))
	w.openEnded = final > 1 || final == len(text)
	if w.openEnded {
		w.write("+")
	} else if final == 0 {
		w.write("-")
	}
	w.lineBreak('\n')
	lineStart, indented := true, true
	for i, c := range text {
		if isBreak(c) {
			if folded && c == '\n' && !lineStart && !indented {
				if next := strings.TrimLeft(string(text[i:]), breaks); next != "" && next[0] != ' ' {
					w.lineBreak(c)
				}
			}
			w.lineBreak(c)
			lineStart = true
			continue
		}
		if lineStart {
			w.startLine()
			indented = c == ' '
		}
		if folded && !lineStart && c == ' ' && text[i+1] != ' ' && w.column > w.Width {
			w.startLine()
		} else {
			w.write(string(c))
		}
		lineStart = false
	}
}

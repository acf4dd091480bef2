package files

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// flaw is a text that package fmt has written instead of a value. The same text may also be ordinary data, so
// a flaw is found in the value, not in the output.
type flaw struct{ problem, mark string }

const (
	isSecret       = "the value is a secret and would be written as " + secret.Placeholder + ": call its Reveal method"
	isNil          = "the value is nil or contains nil: set it, or guard it with if, with or default"
	isAddress      = "a pointer, a function or a channel would be written as its address: use range, join or a field"
	isMisformatted = "the format of printf does not fit its values"
	hasPanicked    = "the method that prints the value has panicked"
)

// What fmt and text/template print for nil, and fmt for a panic.
const (
	nilText     = "<nil>"
	noValueText = "<no value>"
	panicText   = "(PANIC="
)

// shownIn returns the flaws whose marks are in a text, in upper or lower case.
func shownIn(text string, flaws []flaw) (shown []flaw) {
	if len(flaws) == 0 {
		return nil
	}
	text = strings.ToLower(text)
	for _, f := range flaws {
		if strings.Contains(text, strings.ToLower(f.mark)) {
			shown = append(shown, f)
		}
	}
	return shown
}

// printing is how fmt has printed a value.
type printing struct {
	text     string // the result, which may have other values too
	verb     rune
	goSyntax bool // the verb is %#v
}

// flaws returns one flaw for each problem of a value. It goes through the parts that fmt prints.
func (p printing) flaws(value any) (all []flaw) {
	if value == nil {
		return []flaw{{isNil, nilText}}
	}
	suspected := sync.OnceValue(func() []flaw { // once, since a list may have thousands of items
		return shownIn(p.text, []flaw{{isSecret, secret.Placeholder}, {isNil, nilText}, {hasPanicked, panicText}})
	})
	outermost := true
	secret.Walk(value, func(part secret.Part) bool {
		v := part.Value
		followsPointer := outermost
		outermost = false
		switch kind := v.Kind(); {
		case kind == reflect.Interface && v.IsNil():
			all = append(all, flaw{isNil, nilText})
		case kind == reflect.Interface:
			return true
		case v.CanInterface() && p.callsMethod(v.Interface()):
			all = append(all, flawsOfMethod(v, suspected())...)
		case kind == reflect.Pointer && followsPointer && isComposite(v.Elem()):
			return true
		case kind == reflect.Pointer, kind == reflect.Func, kind == reflect.Chan, kind == reflect.UnsafePointer:
			all = append(all, p.flawOfPointer(v.Pointer()))
		default:
			return true
		}
		return false
	})
	slices.SortFunc(all, func(a, b flaw) int { return strings.Compare(a.problem, b.problem) }) // a map has no order
	return slices.CompactFunc(all, func(a, b flaw) bool { return a.problem == b.problem })
}

// callsMethod reports whether fmt lets a value print itself.
func (p printing) callsMethod(value any) bool {
	_, formats := value.(fmt.Formatter)
	if formats {
		return true
	}
	if p.goSyntax {
		_, ok := value.(fmt.GoStringer)
		return ok
	}
	return isStringer(reflect.TypeOf(value)) && strings.ContainsRune("vsqxX", p.verb)
}

// flawsOfMethod returns those of the suspected flaws that a value's method has printed. It calls that again only
// if there are any, since a method may have effects.
func flawsOfMethod(v reflect.Value, suspected []flaw) []flaw {
	if len(suspected) == 0 {
		return nil
	}
	own := fmt.Sprint(v.Interface())
	return slices.DeleteFunc(slices.Clone(suspected), func(f flaw) bool {
		isData := v.Kind() == reflect.String && strings.Contains(v.String(), f.mark)
		return isData || !strings.Contains(own, f.mark) || f.problem == isNil && own != nilText
	})
}

func (p printing) flawOfPointer(address uintptr) flaw {
	f := flaw{isAddress, fmt.Sprintf("%#x", address)}
	if address == 0 {
		f = flaw{isNil, nilText}
	}
	if strings.ContainsRune("bdoxX", p.verb) {
		f.mark = fmt.Sprintf("%"+string(p.verb), address)
	}
	return f
}

// operand stands in for a value of printf, to learn whether and how the format prints it.
type operand func(f fmt.State, verb rune)

func (o operand) Format(f fmt.State, verb rune) { o(f, verb) }

// formatError matches the start of what fmt writes for a wrong verb, and for too few or too many values.
var formatError = lazyregexp.New(`(?s)%!.?\(`)

// flawsOfPrintf returns those of the text that a format has made from some values.
func flawsOfPrintf(text, format string, values []any) (all []flaw) {
	standIns := make([]any, len(values))
	for i, value := range values {
		standIns[i] = operand(func(f fmt.State, verb rune) {
			all = append(all, printing{text, verb, verb == 'v' && f.Flag('#')}.flaws(value)...)
		})
	}
	_ = fmt.Sprintf(format, standIns...)
	for _, mark := range formatError().FindAllString(text, -1) {
		isData := strings.Contains(format, mark) || slices.ContainsFunc(values, func(v any) bool { return hasText(v, mark) })
		if !isData {
			return append(all, flaw{isMisformatted, mark})
		}
	}
	return all
}

// hasText reports whether a value has a text, as a string or as bytes.
func hasText(value any, text string) bool {
	v := reflect.ValueOf(value)
	if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
		value = string(v.Bytes())
	}
	return strings.Contains(fmt.Sprint(value), text)
}

package files

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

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
	for _, f := range flaws {
		if strings.Contains(strings.ToLower(text), strings.ToLower(f.mark)) {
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
			all = append(all, p.flawsOfMethod(v)...)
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

// flawsOfMethod calls the method again only if the result has a mark, since a method may have effects.
func (p printing) flawsOfMethod(v reflect.Value) []flaw {
	suspected := shownIn(p.text, []flaw{{isSecret, secret.Placeholder}, {isNil, nilText}, {hasPanicked, panicText}})
	if len(suspected) == 0 {
		return nil
	}
	own := fmt.Sprint(v.Interface())
	return slices.DeleteFunc(suspected, func(f flaw) bool {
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
		if !strings.Contains(format+fmt.Sprint(values...), mark) {
			return append(all, flaw{isMisformatted, mark})
		}
	}
	return all
}

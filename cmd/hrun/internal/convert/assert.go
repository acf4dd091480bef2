package convert

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/expr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
	"github.com/hrun-dev/hrun/internal/value"
)

// check writes a call of assert or fail as a return of an error.
func (u *unit) check(c context, args value.Layer) (statement, error) {
	var failed expr.Value
	message := textOf("failed as requested")
	if that, ok := args.Get("that"); ok {
		var holds expr.Value
		var texts []string
		for _, n := range itemsOf(that) {
			t := u.translator(c).Assuming(holds)
			if !c.try { // the role fails unless all hold, so none is conditional
				t.Asserting, t.Depth = true, c.depth
			}
			v, err := u.condition(c, t, n, true)
			if err != nil {
				return statement{}, err
			}
			holds = expr.And(holds, v)
			if v.Const != true {
				texts = append(texts, strings.Join(strings.Fields(n.Text), " "))
			} else if !strings.HasSuffix(strings.TrimSpace(n.Text), " defined") {
				u.differsOnce(n.Place, `Go's types replace the assertions of types, and also accept null, and "8" for 8`)
			}
		}
		failed, message = expr.Not(holds), value.Node{Kind: value.Verbatim, Text: "assertion failed: " + strings.Join(texts, " and ")}
	} else if c.task.Module == "assert" {
		return statement{}, errors.New("it has no conditions")
	}
	for _, e := range args {
		switch e.Key {
		case "msg", "fail_msg":
			message = e.Value
		case "that", "quiet", "success_msg":
		default:
			return statement{}, fmt.Errorf("the argument %s has no equivalent", e.Key)
		}
	}
	return u.guarded(c, failed, func(c context) (s statement, err error) {
		e := gocode.String(message.Text)
		if message.Kind != value.Verbatim {
			e, err = u.value(c, message, shape.New(shape.Text), true)
		}
		if c.try {
			u.helpers["failHere"] = failHere
			return statement{body: "failHere(h, " + newError(e) + ")\n"}, err
		}
		return statement{body: u.failure(e), ends: true}, err
	})
}

const failHere = `// failHere fails the host when the run gets here, so that the block around it can react.
func failHere(h *recipes.Host, err error) {
	h.After(recipes.Step{}, func(*recipes.Host, recipes.Result) error { return err })
}`

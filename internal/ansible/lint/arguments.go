package lint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/ansible/walk"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value"
)

// arguments checks a call of one of hrun's own modules.
func (k *check) arguments(v walk.Visit, m module.Module, certain bool) {
	for _, args := range v.Args {
		for _, e := range args.Pairs {
			k.survey.argument(v, m, e.Key)
			if err := k.nameError(v.Task, m, e.Key); err != nil {
				k.record(finding(e.Place, "", err.Error(), err), certain && !k.Listing && !e.Value.IsTemplate()) // a template may give omit
			}
		}
	}
	if k.Constant == nil {
		return
	}
	call := constants{module: m, evaluate: k.Constant, given: &jinja.Dict{}}
	call.addDefaults(v)
	for _, args := range v.Args {
		call.add(args, true)
	}
	err := call.fault()
	if err != nil && (v.Hidden || v.Place.Sealed) {
		err = hidden(err)
	}
	if module.IsUnsupported(err) && m.Run != nil {
		k.survey.module(v, v.Action, "for some arguments")
	}
	switch {
	case module.IsUnsupported(err) && k.lacksOriginal(v.Task):
		err = nil
	case module.IsUnsupported(err) && m.Run != nil && k.Bridge != nil:
		err = k.Bridge.TakesOver(v.Action, v.Collections, err)
	case !module.IsUnsupported(err) && len(v.FailedWhen) > 0: // which may excuse it
		err = nil
	}
	if err != nil {
		text := m.Names[0] + ": " + call.mask(strings.ReplaceAll(err.Error(), "\n", "; "))
		k.record(finding(v.Place, "", text, err), certain && !k.Listing)
	}
}

// nameError returns why neither hrun's module nor Ansible's takes an argument, or nil.
func (k *check) nameError(t *project.Task, m module.Module, name string) error {
	if jinja.IsTemplate(name) {
		return nil
	}
	switch err := m.Accepts(name); {
	case err == nil || k.Bridge == nil || m.Run == nil:
		return err
	case k.Bridge.Documents(t.Action, t.Collections, name) || k.lacksOriginal(t):
		return nil
	default:
		return k.Bridge.Advise(k.Bridge.Recipient(t.Action, name), t.Collections, err)
	}
}

// hidden replaces an error that may quote an argument.
func hidden(err error) error {
	if module.IsUnsupported(err) {
		return module.Unsupportedf("hrun does not implement one of the arguments, which are hidden")
	}
	return errors.New("the arguments are invalid, and the reason is hidden with them")
}

// constants is what is known of a call's arguments before the run.
type constants struct {
	module   module.Module
	evaluate func(value.Node) (any, error)

	given   *jinja.Dict
	unknown []string // as for [module.Module.BindPart]
}

// addDefaults adds the entries of module_defaults that may apply to a call. Only the innermost one
// with the name that the task uses is certain to.
func (c *constants) addDefaults(v walk.Visit) {
	var own *value.Node
	for _, all := range v.Inherited.ModuleDefaults {
		if all.Kind != value.Mapping {
			c.forget(module.Any)
			own = nil
		}
		for _, e := range all.Pairs {
			switch name := project.ShortName(e.Key); {
			case name == v.Module:
				own = &e.Value
			case strings.HasPrefix(e.Key, "group/") || jinja.IsTemplate(e.Key) || slices.Contains(c.module.Names, name):
				c.add(e.Value, false)
			}
		}
	}
	if own != nil {
		c.add(*own, true)
	}
}

// add lays a mapping of arguments, or a template of one, over the earlier ones.
func (c *constants) add(args value.Node, applies bool) {
	if args.Kind != value.Mapping && args.Kind != value.Null {
		c.forget(module.Any)
	}
	for _, e := range args.Pairs {
		switch {
		case jinja.IsTemplate(e.Key):
			c.forget(module.Any)
		case c.module.Accepts(e.Key) != nil: // Ansible's module decides what else it needs
			c.unknown = append(c.unknown, module.Any)
		case !applies || !isConstant(e.Value):
			c.forget(e.Key)
		default:
			c.set(e.Key, e.Value)
		}
	}
}

func (c *constants) set(name string, n value.Node) {
	v, err := c.evaluate(n)
	if err != nil {
		c.forget(name)
		return
	}
	c.given.Set(name, v)
	c.unknown = slices.DeleteFunc(c.unknown, func(other string) bool { return other == name })
}

func (c *constants) forget(name string) {
	if name == module.Any {
		c.given = &jinja.Dict{}
	}
	c.given.Delete(name)
	c.unknown = append(c.unknown, name)
}

func isConstant(n value.Node) bool {
	if _, encrypted := n.Ciphertext(); encrypted || n.IsTemplate() || n.Secret {
		return false
	}
	return !slices.ContainsFunc(n.Items, func(item value.Node) bool { return !isConstant(item) }) &&
		!slices.ContainsFunc(n.Pairs, func(e value.Entry) bool { return jinja.IsTemplate(e.Key) || !isConstant(e.Value) })
}

// fault returns the error that the call has whatever its unknown arguments are, or nil.
func (c *constants) fault() error {
	args, err := c.module.BindPart(c.given, c.unknown)
	switch {
	case err != nil:
		return err
	case len(c.unknown) > 0:
		return args.Err()
	}
	return c.module.Rehearse(args)
}

// mask removes the secret arguments from a text. The run conceals them only once it reaches the call.
func (c *constants) mask(text string) string {
	for name, v := range c.given.All {
		if p, _ := c.module.Param(fmt.Sprint(name)); p.Secret && v != nil && v != "" {
			text = strings.ReplaceAll(text, fmt.Sprint(v), secret.Placeholder)
		}
	}
	return text
}

package vars

import "github.com/hrun-dev/hrun/internal/jinja"

// Origins returns what makes a line of the text that [View.Render] returns.
func (v *View) Origins(path string, options map[string]any, line int) (all []jinja.Origin, err error) {
	_, err = v.templateFile(path, options, func(env jinja.Environment, t *jinja.Template) (any, error) {
		var failed error
		all, failed = env.Origins(t, line)
		return nil, failed
	})
	return all, err
}

package interp

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/argspec"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/secret"
)

// validateArguments is the action validate_argument_spec, which checks variables against the spec of a role.
func validateArguments(c *call, args *module.Args, _ *jinja.Dict) (module.Result, error) {
	args.Require("argument_spec")
	spec := args.Dict("argument_spec")
	given := &jinja.Dict{}
	argspec.SuspectVariables(c.run.vars, spec)
	for name := range spec.All {
		v, defined, err := c.view.Var(fmt.Sprint(name))
		if err != nil {
			return nil, invalidError{err}
		}
		if defined {
			given.Set(name, v)
		}
	}
	given = withLocals(given, args.Dict("provided_arguments"))
	argspec.InferSecrets(c.run.vars, spec, given)
	faults := argspec.Check(spec, given)
	result := module.Result{"validate_args_context": orElse(args.Value("validate_args_context"), &jinja.Dict{})}
	if len(faults) == 0 {
		result["msg"] = "The arg spec validation passed"
		return result, nil
	}
	result["argument_errors"] = faults
	result["argument_spec_data"] = spec
	return result, errors.New("invalid arguments: " + strings.Join(faults, "; "))
}

// analyzeOptions is what [validateArguments] does about secrets, for an [Analysis].
func analyzeOptions(c *call) {
	arguments, _ := c.knownArguments() // a run reports the error
	spec := dictAt(arguments, "argument_spec")
	given := &jinja.Dict{}
	argspec.SuspectVariables(c.run.vars, spec)
	for name, rules := range spec.All {
		if rule, _ := rules.(*jinja.Dict); argspec.HasSecret(rule) {
			v, _, err := c.view.Var(fmt.Sprint(name))
			if err != nil { // the secret may be anywhere in the values that it may have
				c.run.vars.Suspect(fmt.Sprint(name), secret.Named)
			}
			given.Set(name, v)
		}
	}
	argspec.InferSecrets(c.run.vars, spec, withLocals(given, dictAt(arguments, "provided_arguments")))
}

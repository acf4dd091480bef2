// Package filecall has what the modules share that work on files: their common arguments, and the
// reading of outcomes.
package filecall

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var flags = lazyregexp.New(`^[-+=][A-Za-z]*$`)

// Read returns the common arguments. Errors are recorded in args.
func Read(args *module.Args) fileattr.Attributes {
	a := ReadWithoutMode(args)
	a.Mode = ReadMode(args, "mode")
	return a
}

// ReadWithoutMode is [Read] for a module that has further values for mode, such as "preserve".
func ReadWithoutMode(args *module.Args) fileattr.Attributes {
	a := fileattr.Attributes{
		Owner: args.String("owner"), Group: args.String("group"), Flags: args.String("attributes"),
		Context: [4]string{args.String("seuser"), args.String("serole"), args.String("setype"), args.String("selevel")},
	}
	if a.Flags != "" && !strings.ContainsAny(a.Flags[:1], "+-=") {
		a.Flags = "=" + a.Flags
	}
	if a.Flags != "" && !flags().MatchString(a.Flags) {
		args.Invalid("attributes must be letters as for chattr, such as +i, not %q", args.String("attributes"))
	}
	if strings.ContainsAny(a.Owner+a.Group, ":\n") {
		args.Invalid("owner and group must each be one name or number, not %q and %q", a.Owner, a.Group)
	}
	return a
}

// ReadMode returns an argument that is a mode. Errors are recorded in args.
func ReadMode(args *module.Args, name string) fileattr.Mode {
	if !args.Has(name) {
		return ""
	}
	_, text := args.Value(name).(string)
	m, err := fileattr.ParseMode(args.String(name), !text)
	if err != nil {
		args.Invalid("%w", err)
	}
	return m
}

// Absolute returns a path argument as a look would take it, for a task that needs an absolute path.
// It asks the host only if the path is relative or has something to expand. "" stays empty.
func Absolute(c *module.Call, name string) (string, error) {
	if name == "" || path.IsAbs(name) && !hostfile.HasVariable(name) {
		return name, nil
	}
	o, err := c.Do(hostfile.Expansion{Name: name})
	return o.Before, err
}

// Completing returns the modules such that they get the arguments marked [module.Param.Full] as
// absolute paths.
func Completing(modules []module.Module) []module.Module {
	for i, m := range modules {
		modules[i].Run = func(c *module.Call) (module.Result, error) {
			for _, p := range m.Params {
				if !p.Full || !c.Has(p.Name) || strings.Contains(c.String(p.Name), "://") { // dnf takes a URL as conf_file
					continue
				}
				full, err := Absolute(c, c.String(p.Name))
				if err != nil {
					return nil, err
				}
				c.Replace(p.Name, full)
			}
			return m.Run(c)
		}
	}
	return modules
}

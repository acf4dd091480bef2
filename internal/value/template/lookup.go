package template

import (
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/internal/value/source"
)

// lookup reads from the control node for a template. The output of commands is secret, as
// are files other than public keys. Environment variables such as HOME are only secret if
// their name, or that of the template's variable, suggests it.
func (r *Rendering) lookup(plugin, term string) (value string, err error) {
	from, hidden := r.resolver, true
	switch {
	case from.Confined:
		return "", source.ErrConfined
	case plugin == "env":
		var set bool
		value, set = os.LookupEnv(term)
		if !set {
			return "", fs.ErrNotExist
		}
		hidden = secret.IsCoreName(term) || secret.IsCoreName(r.name)
	case plugin == "file":
		value, err = from.LookUpFile(term)
		hidden = filepath.Ext(term) != ".pub"
	case from.Distrusts(r.at):
		return "", source.Untrusted("run commands")
	default:
		value, err = from.LookUpPipe(term)
	}
	if err != nil && r.secret && !r.public[term] {
		return "", secret.Reword(err, "it failed (details are not shown because they may be secret)")
	}
	if hidden && value != "" {
		r.secret = true
		from.Secrets.Add(value)
	}
	return value, err
}

package lookup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/program/planinput"
)

// ErrUnknownSetting is the error of the config lookup for what only Ansible itself can answer.
var ErrUnknownSetting = unmet.Errorf("hrun does not know this setting")

func config(c Context, name string, o *options) ([]any, error) {
	if !slices.Contains([]string{"error", "warn", "skip"}, o.text("on_missing", "error")) {
		return nil, errors.New("on_missing takes error, warn or skip")
	}
	if o.given["plugin_type"] != nil || o.given["plugin_name"] != nil || o.flag("show_origin", false) {
		return nil, fmt.Errorf("%s of a plugin, or with its origin: %w", name, ErrUnknownSetting)
	}
	file, _, err := c.Var("ansible_config_file")
	if err != nil {
		return nil, err
	}
	path, _ := file.(string)
	var refused error
	if path != "" {
		refused = c.ControlNode().Admit(path, planinput.Content)
	}
	getenv := func(name string) string {
		text, _, err := c.ControlNode().LookupEnv(name)
		refused = cmp.Or(refused, err)
		return text
	}
	v, known, err := ansiblecfg.Reader{Context: c.Context(), Getenv: getenv}.Named(path, name)
	if refused != nil {
		return nil, refused
	}
	if !known { // on_missing does not apply, since Ansible may have it
		return nil, fmt.Errorf("%s: %w", name, ErrUnknownSetting)
	}
	return []any{jinja.FromGo(v)}, err
}

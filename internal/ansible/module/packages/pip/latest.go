package pip

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/tasks"
)

// onlyUpgrades reports whether pip has to run only because the index may have later versions.
func (r request) onlyUpgrades(got string, c tasks.Change) bool {
	_, _, decided := r.wanted(got)
	return r.State == "latest" && decided && strings.HasPrefix(got, readable) && !c.Empty() && c.Steps[0].Operation() == tasks.Run
}

// upToDate asks the index, so that a check does not report an upgrade that would find nothing to
// do. It is false if pip cannot tell, as before version 22.2.
func (r request) upToDate(c *module.Call) bool {
	script := r.Environment.prepare(readable) + `"$@"` + installer.Words(r.arguments()) +
		" --dry-run --no-cache-dir --disable-pip-version-check --retries 0"
	o, err := c.Do(installer.Read{Title: "pip upgrades", Script: installer.Attempt("export PYTHONDONTWRITEBYTECODE=1\n" + script)})
	out, failure := installer.Attempted(o.Before)
	return err == nil && failure == nil && strings.Contains(out, "already satisfied") && !strings.Contains(out, "Would install")
}

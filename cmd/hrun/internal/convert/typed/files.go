package typed

import "github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"

func fileRules() map[string]Rule { return map[string]Rule{"file": fileRule} }

func fileRule(c *Call) Work {
	if state := c.Choice("state", "file"); state != "absent" {
		return c.Refuse("no task is equivalent to state=%s", state)
	}
	return Work{Tasks: []gocode.Expr{gocode.Struct("file.Absent", gocode.F("Path", c.Text("path")), gocode.F("Recursive", gocode.Bool(true)))}}
}

package apt

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/debconfdb"
	"github.com/hrun-dev/hrun/internal/jinja"
)

func debconf(c *module.Call) (module.Result, error) {
	c.Require("name")
	a := debconfdb.Answer{
		Package: c.String("name"), Question: c.String("question"), Value: c.String("value"), Unseen: c.Bool("unseen", false),
		Type: c.Choice("vtype", "", "boolean", "error", "multiselect", "note", "password", "seen", "select", "string", "text", "title"),
	}
	if c.Has("question") || c.Has("vtype") || c.Has("value") {
		c.Require("question", "vtype", "value")
	}
	switch _, list := c.Value("value").([]any); {
	case a.Type == "multiselect" && list:
		for _, item := range c.List("value") {
			switch item.(type) {
			case string, jinja.Text:
			default:
				c.Invalid("the multiselect choice %v is not text; put it in quotes", item)
			}
		}
		a.Value, a.Unordered = strings.Join(c.Strings("value"), ", "), true
	case a.Type == "password":
		c.Conceal(a.Value)
	}
	a, fits := a.Normal()
	if !fits {
		c.Unsupported("hrun needs one word each for name and question, and one line for value")
	}
	o, err := c.Do(a)
	if err != nil {
		return nil, err
	}
	previous := debconfdb.Values(o.Before)
	if !o.Changed {
		return module.Result{"msg": "", "current": previous}, nil
	}
	if previous[a.Question] == nil {
		previous[a.Question] = ""
	}
	return module.Result{"msg": "", "current": map[string]any{a.Question: a.Value}, "previous": previous}, nil
}

package files

import (
	"path/filepath"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
)

func syntaxParams() []string {
	return []string{
		"block_start_string", "block_end_string", "variable_start_string", "variable_end_string", "comment_start_string", "comment_end_string",
	}
}

func runTemplate(c *module.Call) (module.Result, error) {
	p, encoding := putOf(c), encodingArg(c, "output_encoding")
	options := map[string]any{"trim_blocks": c.Bool("trim_blocks", true), "lstrip_blocks": c.Bool("lstrip_blocks", false)}
	options["src"], options["dest"] = c.String("src"), c.String("dest")
	for _, name := range syntaxParams() {
		if c.Has(name) {
			options[name] = c.String(name)
		}
	}
	if c.Has("newline_sequence") {
		newline := strings.NewReplacer(`\n`, "\n", `\r`, "\r").Replace(c.String("newline_sequence"))
		options["newline_sequence"] = newline
		if newline != "\n" && newline != "\r" && newline != "\r\n" {
			c.Invalid(`newline_sequence must be \n, \r or \r\n, not %q`, newline)
		}
	}
	if c.Bool("remote_src", false) {
		c.Unsupported("a template is read on the control node: remove remote_src")
	}
	switch {
	case c.Err() != nil:
		return nil, c.Err()
	case !c.Has("src") || !c.Has("dest"):
		return failed(failf("src and dest are required"))
	}
	found, err := c.Find("templates", c.String("src"))
	if err != nil {
		return nil, err
	}
	info, err := p.statSource(c, found)
	if err != nil {
		return nil, err
	}
	_, decrypted, err := c.Read(found)
	if err != nil {
		return nil, err
	}
	text, err := c.Render(found, options)
	if err != nil {
		if c.Expect != nil {
			c.Expect(p.named(filepath.Base(found)).preserving(info).Similar())
		}
		return nil, err
	}
	if text, err = encoding.encode(text); err != nil {
		return nil, err
	}
	p.Body = bodyOf(text)
	p.Body.Secret = decrypted
	c.Sole = true
	return doPut(c, p.named(filepath.Base(found)).preserving(info), found)
}

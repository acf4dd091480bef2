package playbook

import (
	"io/fs"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// typedCopy returns a task that leaves a file as a call of copy does, or nil unless it understands all arguments.
func typedCopy(args *jinja.Dict) tasks.Task {
	c := file.Content{Mode: file.KeepMode}
	hasContent := false
	for key, v := range args.All {
		text, isText := v.(string)
		switch {
		case key == "dest":
			c.Path = text
		case key == "content":
			c.Body, hasContent = text, isText
		case key == "mode":
			bits, _ := v.(int64)
			if isText {
				bits, _ = strconv.ParseInt(text, 8, 64) // 0 if it is symbolic
			}
			if bits <= 0 || bits > int64(fs.ModePerm) {
				return nil
			}
			c.Mode = fs.FileMode(bits)
		default:
			return nil
		}
	}
	if !hasContent || c.Path != path.Clean(c.Path) || strings.Contains(c.Path, "$") { // the host expands variables
		return nil
	}
	return c
}

package network

import (
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
)

// finish gives the file that a response names its attributes, describes it in the result,
// and reports whether it has changed in any way.
func finish(c *module.Call, d transfer.Destination, r web.Response, result module.Result) (changed bool, err error) {
	// The name may come from the server, so it must not be expanded.
	file := hostfile.Path{Name: "/", Below: strings.TrimPrefix(r.Fields["dest"], "/")}
	o, err := c.Do(fileattr.Set{Path: file, Attributes: d.Attributes})
	describeSize(result, r)
	filecall.Describe(result, o)
	return o.Changed || r.Fields["new"] != r.Fields["old"], err
}

// describeSize adds the size of a response to a result. A look withholds that of a large new file.
func describeSize(result module.Result, r web.Response) {
	if size, err := strconv.Atoi(r.Fields["size"]); err == nil {
		result["size"] = size
	}
}

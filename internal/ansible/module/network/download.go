package network

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
)

func getURL(c *module.Call) (module.Result, error) {
	c.Require("dest", "url")
	d := transfer.Download{
		Request: readRequest(c, 10), Force: c.Bool("force", false), Temporary: c.String("tmp_dest"),
		Into: transfer.Destination{Path: c.String("dest"), Attributes: filecall.Read(c.Args), Backup: c.Bool("backup", false)},
	}
	list, err := d.Expect(c.String("checksum"))
	switch {
	case module.IsUnsupported(err):
		c.Unsupported("%w", err)
	case err != nil:
		c.Invalid("%w", err)
	case list != "":
		d.List = requestTo(c, d.Request, list)
	}
	d.Direct = c.Direct
	start := time.Now()
	o, err := c.Do(d)
	result := module.Result{"url": d.Request.URL, "dest": d.Into.Path}
	if err != nil {
		result["changed"] = false
		return result, err
	}
	verdict, look, _ := strings.Cut(o.Before, "\n")
	if o.Planned && c.DryRun && (verdict == transfer.Due || verdict == transfer.Unsure) && strings.HasPrefix(d.Request.URL, "http") {
		return result, askHead(c, d, result)
	}
	if o.Planned {
		return result, nil
	}
	result["elapsed"], result["checksum_src"], result["checksum_dest"] = int(time.Since(start)/time.Second), nil, nil
	if verdict != transfer.Due && verdict != transfer.Unsure {
		if o.Changed {
			look = strings.TrimPrefix(filecall.After(o), verdict+"\n")
		}
		return kept(result, verdict, look, o.Changed)
	}
	r, err := web.ParseResponse(o.Stdout)
	result["changed"], result["status_code"], result["msg"] = false, r.Code, r.Message()
	fail := func(message string) (module.Result, error) {
		result["msg"] = message
		return result, errors.New(message)
	}
	switch {
	case err != nil:
		return fail(err.Error())
	case r.Fields[transfer.Matches] != "":
		delete(result, "status_code")
		result["msg"] = "file already exists"
	case r.Fields["unlisted"] != "":
		return fail(fmt.Sprintf("%s lists no checksum for %s", d.List.Shown(), d.Request.FileName()))
	case r.Fields["wanted"] != "":
		return fail(fmt.Sprintf("the download from %s did not match its checksum: expected %s, got %s", d.Request.Shown(), r.Fields["wanted"], r.Fields["got"]))
	case r.Code == -1:
		return fail(r.Message())
	case r.Fields["dest"] == "":
		result["response"], result["msg"] = r.Message(), "Request failed"
		return result, errors.New("Request failed: " + r.Message())
	}
	for key, field := range map[string]string{"dest": "dest", "src": "src", "checksum_src": "new", "checksum_dest": "old", "md5sum": "md5", "backup_file": "backup"} {
		if r.Fields[field] != "" {
			result[key] = r.Fields[field]
		}
	}
	if f, _, err := hostfile.Parse(look); err == nil && d.Into.Leaves(f, r) {
		describeSize(result, r)
		f.Final.Describe(result)
		return result, nil
	}
	result["changed"], err = finish(c, d.Into, r, result)
	return result, err
}

// askHead completes the result of a download with check_mode: true, which tests that the
// server has the file.
func askHead(c *module.Call, d transfer.Download, result module.Result) error {
	o, err := c.Do(module.Request{Name: "HEAD " + d.Request.Shown(), Script: d.Head() + "report"})
	if err != nil {
		return err
	}
	r, err := web.ParseResponse(o.Before)
	result["status_code"], result["msg"] = r.Code, r.Message()
	if err == nil && r.Code != 200 {
		result["changed"], err = false, errors.New(r.Message())
	}
	return err
}

// kept completes the result for a file whose content was right.
func kept(result module.Result, verdict, look string, changed bool) (module.Result, error) {
	f, _, err := hostfile.Parse(look)
	if err != nil {
		return result, err
	}
	f.Final.Describe(result)
	result["dest"], result["msg"] = f.Path, "file already exists"
	switch fields := strings.Fields(verdict); {
	case verdict == transfer.Unmodified:
		result["status_code"], result["msg"] = 304, "HTTP Error 304: Not Modified"
	case fields[0] == transfer.Same && len(fields) == 3:
		maps.Copy(result, module.Result{
			"status_code": 200, "msg": fmt.Sprintf("OK (%d bytes)", f.Final.Size),
			"checksum_src": fields[1], "checksum_dest": fields[1], "md5sum": fields[2],
		})
	case changed:
		result["msg"] = "file already exists; only its attributes changed"
	}
	return result, nil
}

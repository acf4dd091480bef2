package apt

import (
	"cmp"
	"io/fs"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/pgpkey"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// deb822Fields are the parameters that become fields, in the order of the file.
const deb822Fields = "allow_downgrade_to_insecure allow_insecure allow_weak architectures by_hash check_date check_valid_until components " +
	"date_max_future enabled inrelease_path languages name pdiffs signed_by suites targets trusted types uris"

const keyrings = "/etc/apt/keyrings"

var (
	spaces  = lazyregexp.New(`[_\s]+`)
	notSlug = lazyregexp.New(`[^a-z0-9-]`)
	initial = lazyregexp.New(`\b[a-z]`)
)

func deb822Repository(c *module.Call) (module.Result, error) {
	c.Require("name")
	c.Bool("install_python_debian", false)
	slug := notSlug().ReplaceAllString(spaces().ReplaceAllString(strings.ToLower(c.String("name")), "-"), "")
	dest, key := aptget.SourcesDirectory+slug+".sources", keyrings+"/"+slug
	mode := cmp.Or(filecall.ReadMode(c.Args, "mode"), "644").Apply(0o644, false)
	result := module.Result{"dest": dest, "key_filename": nil, "repo": nil}
	if c.Choice("state", aptget.Present, aptget.Absent) == aptget.Absent {
		_, err := c.Do(file.Absent{Path: dest}, file.Absent{Path: key + ".asc"}, file.Absent{Path: key + ".gpg"})
		return result, err
	}

	var all []tasks.Task
	signedBy := c.String("signed_by")
	if installer.IsURL(signedBy) && !strings.Contains(signedBy, "\n") {
		o, err := c.Do(download{signedBy})
		if err != nil {
			return nil, err
		}
		content, _ := installer.ContentOf(signedBy, o.Before) // Plan has checked it
		signedBy = key + ".gpg"
		if pgpkey.Armored(content) {
			signedBy = key + ".asc"
		}
		result["key_filename"] = signedBy
		all = append(all, file.Directory{Path: keyrings}, file.Content{Path: signedBy, Body: string(content)})
	}
	text := paragraph(c, signedBy)
	result["repo"], result["mode"], result["size"], result["state"] = text, "0"+strconv.FormatUint(uint64(mode), 8), len(text), "file"
	_, err := c.Do(append(all, file.Content{Path: dest, Body: text, Mode: fs.FileMode(mode)})...)
	return result, err
}

// paragraph returns the content of the file.
func paragraph(c *module.Call, signedBy string) (text string) {
	for param := range strings.FieldsSeq(deb822Fields) {
		if !c.Has(param) && param != "types" {
			continue
		}
		field, value := initial().ReplaceAllStringFunc(strings.ReplaceAll(param, "_", "-"), strings.ToUpper), ""
		switch param {
		case "name":
			field, value = "X-Repolib-Name", c.String(param)
		case "inrelease_path":
			value = c.String(param)
		case "date_max_future":
			value = strconv.Itoa(c.Int(param, 0))
		case "signed_by":
			value = signedBy
		case "types":
			for _, kind := range c.Strings(param) {
				if kind != "deb" && kind != "deb-src" {
					c.Invalid("types takes deb and deb-src, not %s", kind)
				}
			}
			value = cmp.Or(strings.Join(c.Strings(param), " "), "deb")
		case "uris":
			field = "URIs"
			fallthrough
		case "architectures", "components", "languages", "suites", "targets":
			value = strings.Join(c.Strings(param), " ")
		default:
			value = "no"
			if c.Bool(param, false) {
				value = "yes"
			}
		}
		text += field + ":"
		if lines := strings.Split(strings.TrimSpace(value), "\n"); len(lines) > 1 {
			for _, line := range lines {
				text += "\n    " + cmp.Or(strings.TrimSpace(line), ".")
			}
		} else if lines[0] != "" {
			text += " " + lines[0]
		}
		text += "\n"
	}
	return text
}

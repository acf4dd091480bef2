// Package dnf has the modules for the package managers of Fedora and Red Hat, their
// repositories and keys.
package dnf

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/installer"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
)

const (
	present = "present"
	absent  = "absent"
	latest  = "latest"
)

var comparison = lazyregexp.New(`^([^\s<>=]+)\s*([<>]=?|=)\s*(\S+)$`)

func dnf(c *module.Call) (module.Result, error) {
	c.Exclusive("best", "nobest")
	c.Choice("use_backend", "auto", "yum", "yum4", "dnf", "dnf4", "dnf5")
	t := transaction{
		Root: strings.TrimSuffix(c.String("installroot"), "/"), Options: readOptions(c), LockTimeout: c.Int("lock_timeout", 30),
		Refresh: c.Bool("update_cache", false), UpdateOnly: c.Bool("update_only", false), Autoremove: c.Bool("autoremove", false),
		Downgrade: c.Bool("allow_downgrade", false), Verify: c.Bool("validate_certs", true),
		DownloadOnly: c.Bool("download_only", false), Directory: c.String("download_dir"),
	}
	for _, flag := range []string{"security", "bugfix"} {
		if c.Bool(flag, false) {
			t.Filters = append(t.Filters, "--"+flag)
		}
	}
	for _, flag := range []string{"allowerasing", "skip_broken"} {
		if c.Bool(flag, false) {
			t.Solving = append(t.Solving, "--"+strings.ReplaceAll(flag, "_", "-"))
		}
	}
	switch state := c.Choice("state", "", present, "installed", absent, "removed", latest); {
	case state == absent || state == "removed" || state == "" && t.Autoremove:
		t.State = absent
	case state == latest:
		t.State = latest
	default:
		t.State = present
	}
	if t.DownloadOnly && (t.State == absent || t.Autoremove) {
		c.Invalid("download_only cannot be combined with state: absent or autoremove, which remove packages")
	}
	for _, name := range list(c, "name") {
		if m := comparison().FindStringSubmatch(name); m != nil {
			name = strings.Join(m[1:], " ")
		} else if name[0] == '-' || strings.ContainsAny(name, " \t\n") && name[0] != '@' && !isFile(name) {
			c.Invalid("%q is not a package: give several as a list, or with commas between them", name)
		}
		t.Specs = append(t.Specs, name)
	}

	o, err := installer.WithCopies(c, t.Specs, ".rpm", t.Verify, func(copies installer.Copies) (module.Outcome, error) {
		t.Copies = copies
		return c.Do(t)
	})
	if o.Status > 0 {
		failures := []string{}
		for _, m := range noMatch().FindAllStringSubmatch(o.Stdout+o.Stderr, -1) {
			failures = append(failures, "No package "+m[1]+" available.")
		}
		result := module.Result{"changed": false, "rc": 1, "results": []string{}, "failures": failures}
		if len(failures) > 0 {
			result["msg"] = "some packages cannot be installed; failures lists them"
		}
		return result, err
	}
	if err != nil && c.Direct { // a download does not count
		return module.Result{"changed": false}, err
	}
	if err != nil || o.Planned && !t.onlyRefreshes() { // which changes no package
		return nil, err
	}
	results, message := append([]string{}, reported().FindAllString(o.Stdout, -1)...), ""
	if len(results) == 0 {
		message = "Nothing to do"
	}
	return module.Result{"changed": len(results) > 0, "rc": 0, "results": results, "msg": message}, nil
}

var (
	noMatch  = lazyregexp.New(`(?m)^No match for argument: (.*)$`)
	reported = lazyregexp.New(`(?m)^(Installed|Removed|Downloaded): \S+$`)
)

// list returns a list argument, whose items may be lists with commas again.
func list(c *module.Call, param string) (items []string) {
	for _, item := range installer.Names(c, param) {
		for part := range strings.SplitSeq(item, ",") {
			items = append(items, strings.TrimSpace(part))
		}
	}
	return slices.DeleteFunc(items, func(item string) bool { return item == "" })
}

// readOptions returns the options that precede dnf's command.
func readOptions(c *module.Call) (options []string) {
	for _, o := range [][2]string{
		{"disablerepo", "--disablerepo="}, {"enablerepo", "--enablerepo="}, {"exclude", "--exclude="},
		{"disable_plugin", "--disableplugin="}, {"enable_plugin", "--enableplugin="}, {"disable_excludes", "--setopt=disable_excludes="},
		{"conf_file", "--config="}, {"releasever", "--releasever="},
	} {
		for _, item := range list(c, o[0]) {
			options = append(options, o[1]+item)
		}
	}
	add := func(wanted bool, option string) {
		if wanted {
			options = append(options, option)
		}
	}
	add(c.Bool("disable_gpg_check", false), "--nogpgcheck")
	add(c.Bool("cacheonly", false), "--cacheonly")
	add(!c.Bool("install_weak_deps", true), "--setopt=install_weak_deps=False")
	add(!c.Bool("sslverify", true), "--setopt=*.sslverify=False")
	add(c.Bool("best", false) || !c.Bool("nobest", true), "--setopt=best=True")
	add(!c.Bool("best", true) || c.Bool("nobest", false), "--setopt=best=False")
	return options
}

// Package dnf has the modules for the package managers of Fedora and Red Hat, their
// repositories and keys.
package dnf

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/pkgcall"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/yum"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

func dnf(c *module.Call) (module.Result, error) {
	c.Exclusive("best", "nobest")
	t := yum.Transaction{
		Root: strings.TrimSuffix(c.String("installroot"), "/"), Options: readOptions(c), LockTimeout: c.Int("lock_timeout", 30),
		Refresh: c.Bool("update_cache", false), UpdateOnly: c.Bool("update_only", false), Autoremove: c.Bool("autoremove", false),
		Downgrade: c.Bool("allow_downgrade", false), Verify: c.Bool("validate_certs", true),
		DownloadOnly: c.Bool("download_only", false), Directory: c.String("download_dir"), Erase: c.Bool("allowerasing", false),
		Settings: readSettings(c), Version: version(c),
	}
	for _, flag := range []string{"security", "bugfix"} {
		if c.Bool(flag, false) {
			t.Filters = append(t.Filters, "--"+flag)
		}
	}
	switch state := c.Choice("state", "", yum.Present, "installed", yum.Absent, "removed", yum.Latest); {
	case state == yum.Absent || state == "removed" || state == "" && t.Autoremove:
		t.State = yum.Absent
	case state == yum.Latest:
		t.State = yum.Latest
	default:
		t.State = yum.Present
	}
	if t.DownloadOnly && (t.State == yum.Absent || t.Autoremove) {
		c.Unsupported("in hrun, download_only cannot be combined with state: absent or autoremove, which remove packages")
	}
	if t.Autoremove && t.State != yum.Absent {
		c.Invalid("autoremove goes alone, or with state: absent")
	}
	for _, name := range list(c, "name") {
		if yum.IsFile(name) && t.State == yum.Absent {
			c.Unsupported("hrun removes a package only by its name, and not by a file or a URL")
		}
		name, err := yum.ParseSpec(name)
		if err != nil {
			c.Invalid("%w", err)
		}
		t.Specs = append(t.Specs, name)
	}
	if err := leaveToAnsible(c, t); err != nil {
		return nil, err
	}

	o, err := pkgcall.WithCopies(c, t.Specs, ".rpm", t.Verify, func(copies installer.Copies) (module.Outcome, error) {
		t.Copies = copies
		return c.Do(t)
	})
	if o.Status > 0 {
		failures := []string{}
		for _, m := range noMatch().FindAllStringSubmatch(o.Stdout+o.Stderr, -1) {
			failures = append(failures, "No package "+m[1]+" available.")
		}
		result := module.Result{"changed": false, "rc": 1, "results": []string{}, "failures": failures, "msg": complaint(o.Stderr, err)}
		if len(failures) > 0 {
			result["msg"] = "some packages cannot be installed; failures lists them"
		}
		return result, err
	}
	if err != nil && c.Direct { // a download does not count
		return module.Result{"changed": false}, err
	}
	if err != nil || o.Planned && !t.OnlyRefreshes() { // which changes no package
		return nil, err
	}
	packages := reported().FindAllString(o.Stdout, -1)
	changed, message := packages != nil || strings.Contains(o.Stdout, ": module "), ""
	if t.OnlyRefreshes() {
		message = "Cache updated"
	} else if !changed {
		message = "Nothing to do"
	}
	results := append(append([]string{}, t.Remarks(o.Before, o.Stdout)...), packages...)
	return module.Result{"changed": changed, "rc": 0, "results": results, "msg": message}, nil
}

// version returns the major version of dnf that the call asks for, or 0 for the host's usual one.
func version(c *module.Call) int {
	switch backend := c.String("use_backend"); {
	case c.Name == "dnf5" || backend == "dnf5":
		return 5
	case backend == "yum4" || backend == "dnf4" || backend == "dnf":
		return 4
	}
	return 0
}

// leaveToAnsible returns an error if the host has dnf 5, and its command would not do what Ansible's
// module does. That also knows groups by their names, and fails for an excluded package that is installed.
func leaveToAnsible(c *module.Call, t yum.Transaction) error {
	i := slices.IndexFunc(t.Specs, func(spec string) bool {
		return yum.IsGroup(spec) || slices.ContainsFunc(list(c, "exclude"), func(pattern string) bool {
			excluded, _ := path.Match(pattern, spec)
			return excluded && !t.UpgradesAll()
		})
	})
	if i < 0 {
		return nil
	}
	o, err := c.Do(installer.Read{Title: "version of dnf", Script: t.FindDNF() + "! dnf5 || echo 5"})
	if err == nil && o.Before != "" {
		return module.Unsupportedf("with dnf 5, hrun takes no group or excluded package, such as %s", t.Specs[i])
	}
	return err
}

// complaint returns dnf's error without the advice that follows it, which is about its command line.
func complaint(stderr string, err error) string {
	if at := errorStart().FindStringIndex(stderr); at != nil {
		stderr = stderr[at[0]:]
	}
	if at := advice().FindStringIndex(stderr); at != nil {
		stderr = stderr[:at[0]]
	}
	return cmp.Or(strings.TrimSpace(stderr), err.Error())
}

var (
	noMatch  = lazyregexp.New(`(?m)^No match for argument: (.*)$`)
	reported = lazyregexp.New(`(?m)^(Installed|Removed|Downloaded): \S+$`)

	errorStart = lazyregexp.New(`(?m)^(Package .* is not signed|Public key for |Error:|Failed to resolve|Transaction failed)`)
	advice     = lazyregexp.New(`(?m)^(\(try to add |You can try to add )`)
)

// list returns a list argument, whose items may be lists with commas again.
func list(c *module.Call, param string) (items []string) {
	for _, item := range pkgcall.Names(c, param) {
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
		{"disable_excludes", "--setopt=disable_excludes="}, {"conf_file", "--config="}, {"releasever", "--releasever="},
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
	add(c.Bool("best", false) || !c.Bool("nobest", true), "--setopt=best=True")
	add(!c.Bool("best", true) || c.Bool("nobest", false), "--setopt=best=False")
	return options
}

func readSettings(c *module.Call) yum.Settings {
	return yum.Settings{
		Signatures: !c.Bool("disable_gpg_check", false), Certificates: c.Bool("sslverify", true),
		WeakDependencies: c.Bool("install_weak_deps", true), SkipBroken: c.Bool("skip_broken", false),
	}
}

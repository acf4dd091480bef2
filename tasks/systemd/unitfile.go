package systemd

import (
	"errors"
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// UnitFile writes a unit file to /etc/systemd/system (mode 0644, owned by root)
// and reloads systemd. It takes precedence over a packaged unit of the same
// name; to override only a few settings, use [DropIn].
//
// If systemd-analyze(1) is installed, it must accept the new file without
// warnings, even about ignored settings. Commands that are not installed yet
// are allowed, and so is User=nobody.
//
// The task does not enable, start or restart the unit; see [Unit] and
// [Restart]. The file replaces a mask, which is a link at the same path.
type UnitFile struct {
	Name string // in full, such as backup.service, or backup@.service for a template
	Body string `unit:"text"` // every user of the host can read it, so hrun warns if it contains a secret

	// Unverified skips systemd-analyze, for example for settings that need a
	// newer systemd.
	Unverified bool

	// Absent removes the file; Body must be empty. It does not stop or disable
	// the unit, so put [Off] before it.
	Absent bool

	directory string    // empty means /etc/systemd/system
	ofTimer   timerFile `definition:"-"`
}

var (
	_ tasks.Task    = UnitFile{}
	_ tasks.Sampler = UnitFile{}
)

// Validate checks that Name has a unit type suffix, and that exactly one of
// Body and Absent is set.
func (f UnitFile) Validate() error {
	var err error
	if (f.Body == "") != f.Absent {
		err = errors.New("set either Body or Absent")
	}
	return errors.Join(checkName(f.Name), err)
}

// String returns "unit file NAME".
func (f UnitFile) String() string { return "unit file " + f.Name }

func (f UnitFile) path() string {
	if f.directory == "" {
		f.directory = directory
	}
	return path.Join(f.directory, f.Name)
}

// file returns the underlying file task.
func (f UnitFile) file() file.Part {
	content := file.Content{Path: f.path(), Body: f.Body, Owner: "root:root"}
	if !f.Unverified {
		content.Verify = verify(f.Name)
	}
	return content.Unless(f.Absent)
}

// Probe prints whether systemd needs a reload, and the state of the file.
func (f UnitFile) Probe() sh.Script {
	at := f.path()
	if f.Absent {
		at = "" // any remaining unit file is fine
	}
	return f.lookAsTimerFile() + sh.Lines(sh.Group(look(f.Name, at, "")), sh.Group(f.file().Probe()))
}

// Plan compares the file and reloads systemd if needed.
func (f UnitFile) Plan(got string) (c tasks.Change, err error) {
	if err := f.Validate(); err != nil {
		return c, err
	}
	finding, daemon, got := cutTimerFinding(got)
	if f.Absent && (finding == shipped || finding == replaces) { // the file is not the timer's service
		return c, nil
	}
	if finding == shipped {
		return c, &tasks.FinalError{Err: fmt.Errorf("%s is the unit of a shipped service; give the timer another Name", f.Name)}
	}
	err = f.refuseDaemon(finding, daemon)
	if err != nil && !f.Absent {
		return c, err
	}
	stale, rest, err := reread(got)
	if err != nil {
		return c, fmt.Errorf("unit file %s: %w", f.Name, err)
	}
	if c, err = f.file().Plan(rest); err != nil {
		return c, err
	}
	writable.Need(&c, f.path())
	missesSchedule := finding == outdated || finding == elapsed && !c.Empty()
	reload(&c, stale)
	if missesSchedule {
		c.Differ("state", "elapsed", "restarted", restartTimer(f.Name))
	}
	if f.ofTimer == commandFile {
		f.warnOfJob(&c, finding)
	}
	return c, nil
}

// Sample simulates a host without the file.
func (f UnitFile) Sample() (before, after string) {
	before, after = f.file().Sample()
	return "read\n" + before, "read\n" + after
}

package ansiblecfg

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// Output holds the settings that count only when hrun is called as ansible-playbook.
type Output struct {
	JSON, YAML bool // the whole run is one document; results are shown as YAML
	Indent     int  // of that document
	Verbosity  int

	LogPath string // absolute; empty means no log

	HideOK, HideSkipped, FailedToStderr bool
	CustomStats, CheckMarkers           bool
	NoColor, ForceColor                 bool

	NeedsInventory      bool // it is an error if none exists
	NeedsAllInventories bool
}

// ReadOutput reads those settings from an ansible.cfg, unless file is empty, and from the
// environment. It warns of the ones that ask for other output.
func (r Reader) ReadOutput(file string) (Output, error) {
	written, err := Reader{Context: r.Context}.readConfigFile(file) // Read has the warnings about the file
	if err != nil {
		return Output{}, err
	}
	c := Output{Indent: 4}
	for _, o := range c.options() {
		if n, key, ok := o.find(written, r.Getenv); ok {
			if invalid := o.set(n); invalid != nil {
				err = errors.Join(err, n.Place.Errorf("%s: %w", key, invalid))
			}
		}
	}
	r.warnOfIgnored(written, ignoredInOutput())
	return c, err
}

func ignoredInOutput() []ignoredSetting {
	return []ignoredSetting{
		{"defaults", "retry_files_enabled", "RETRY_FILES_ENABLED", "run the playbook again, or use --limit", is(true), none},
		{"defaults", "display_args_to_stdout", "DISPLAY_ARGS_TO_STDOUT", "hrun does not print a task's arguments", is(true), none},
	}
}

func (c *Output) options() []option {
	opposite := func(n value.Node) (bool, error) {
		b, err := configBool(n)
		return !b, err
	}
	return []option{
		{"defaults", "stdout_callback", "STDOUT_CALLBACK", func(n value.Node) error {
			c.JSON = IsNativeOutput(n.Text) && callbackName(n) == "json"
			c.YAML = IsNativeOutput(n.Text) && callbackName(n) == "yaml"
			return nil
		}},
		{"defaults", "callback_result_format", "CALLBACK_RESULT_FORMAT", func(n value.Node) error {
			c.YAML = c.YAML || n.Text == "yaml"
			if n.Text != "yaml" && n.Text != "json" {
				return fmt.Errorf("%q is neither json nor yaml", n.Text)
			}
			return nil
		}},
		{"defaults", "log_path", "LOG_PATH", func(n value.Node) (err error) {
			if n.Text != "" {
				c.LogPath, err = configPath(n)
			}
			return err
		}},
		{"defaults", "json_indent", "JSON_INDENT", store(&c.Indent, configLevel)},
		{"defaults", "verbosity", "VERBOSITY", store(&c.Verbosity, configLevel)},
		{"defaults", "display_ok_hosts", "DISPLAY_OK_HOSTS", store(&c.HideOK, opposite)},
		{"defaults", "display_skipped_hosts", "DISPLAY_SKIPPED_HOSTS", store(&c.HideSkipped, opposite)},
		{"defaults", "display_failed_stderr", "DISPLAY_FAILED_STDERR", store(&c.FailedToStderr, configBool)},
		{"defaults", "show_custom_stats", "SHOW_CUSTOM_STATS", store(&c.CustomStats, configBool)},
		{"defaults", "check_mode_markers", "CHECK_MODE_MARKERS", store(&c.CheckMarkers, configBool)},
		{"defaults", "nocolor", "NOCOLOR", store(&c.NoColor, configBool)},
		{"defaults", "force_color", "FORCE_COLOR", store(&c.ForceColor, configBool)},
		{"inventory", "unparsed_is_failed", "INVENTORY_UNPARSED_FAILED", store(&c.NeedsInventory, configBool)},
		{"inventory", "any_unparsed_is_failed", "INVENTORY_ANY_UNPARSED_IS_FAILED", store(&c.NeedsAllInventories, configBool)},
	}
}

func callbackName(n value.Node) string { return n.Text[strings.LastIndexByte(n.Text, '.')+1:] }

// configLevel reads a small number, which may be 0.
func configLevel(n value.Node) (int, error) {
	level, err := strconv.ParseUint(n.Text, 10, 8)
	if err != nil {
		return 0, fmt.Errorf("%q is not a number from 0 to 255", n.Text)
	}
	return int(level), nil
}

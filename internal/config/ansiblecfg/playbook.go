package ansiblecfg

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// Playbook holds the settings that concern only playbooks, so that a fault in one does not
// stop a recipe. The zero value has Ansible's defaults.
type Playbook struct {
	RolesPath, CollectionsPath []string
	Keywords                   value.Layer // for the plays that do not have them
	Managed                    string      // the format of ansible_managed; empty means the default
	NoInjectedFacts            bool        // facts are only in ansible_facts
	MaskPrinted                bool        // debug and set_stats show no secret of any kind
	LegacyValues               bool        // templates have the values of Ansible 2.18
	AnsibleVersion             string      // that hrun claims to be, as three numbers; empty means that of its values
	JobTokens                  []string    // the environment variables that may differ from a saved plan
	SmartGathering             bool        // a host that has facts does not gather them again
	MissingHandlersWarn        bool        // notifying one is not an error
	PrivateRoleVars            *bool       // nil if it is not set, which include_role tells from false
	FactCache                  FactCache
	FactModules                []string            // that gather facts; empty means setup
	PluginPaths                map[string][]string // by the name of the setting, such as library
	Plugins                    Plugins             `definition:"-"`
	Vars                       VarsPlugins         `definition:"-"`
	Tags, SkipTags             []string            // besides those of the command line
	BecomeSameUser             bool                // the become method also runs for the login user
	Profile                    bool                // a callback asks for the slowest tasks
	UniqueKeys                 bool                // a duplicate key in YAML is an error
	PatternsMustMatch          bool                // a part of a play's hosts that names nothing is an error
	Variables                  map[string]string   // what modules use if a variable such as ansible_async_dir is not set

	Warnings []string  // about settings that have no effect
	Lacking  []Lacking // those of them that stop a playbook where they matter
	Err      error     // about settings that are invalid

	waived []string // settings that are ignored, and not refused
}

// FactCache says where facts are kept between runs.
type FactCache struct {
	Enabled     bool
	Dir, Prefix string
	Timeout     time.Duration // 0 means that they never expire
}

func (p *Playbook) options() []option {
	return []option{
		{"defaults:collections_paths defaults", "collections_path", "COLLECTIONS_PATHS COLLECTIONS_PATH", store(&p.CollectionsPath, configPaths(":"))},
		p.pluginPath("library"), p.pluginPath("action_plugins"), p.pluginPath("filter_plugins"), p.pluginPath("test_plugins"), p.pluginPath("lookup_plugins"),
		{"defaults", "force_handlers", "FORCE_HANDLERS", asKeyword(p, "force_handlers", configBool)},
		{"defaults", "gathering", "GATHERING", func(n value.Node) error {
			p.SmartGathering = n.Text == "smart"
			return asKeyword(p, "gather_facts", configGathering)(n)
		}},
		{"defaults", "fact_caching", "CACHE_PLUGIN", func(n value.Node) error { p.FactCache.Enabled = builtin(n.Text) == "jsonfile"; return nil }},
		{"defaults", "fact_caching_connection", "CACHE_PLUGIN_CONNECTION", func(n value.Node) (err error) {
			if p.FactCache.Enabled { // for other plugins, it is not a path
				p.FactCache.Dir, err = configPath(n)
			}
			return err
		}},
		{"defaults", "facts_modules", "FACTS_MODULES", func(n value.Node) error { p.FactModules = configList(n.Text); return nil }},
		{"defaults", "fact_caching_prefix", "CACHE_PLUGIN_PREFIX", store(&p.FactCache.Prefix, configText)},
		{"defaults", "fact_caching_timeout", "CACHE_PLUGIN_TIMEOUT", store(&p.FactCache.Timeout, configSeconds)},
		{"defaults", "error_on_missing_handler", "ERROR_ON_MISSING_HANDLER", func(n value.Node) error {
			fatal, err := configBool(n)
			p.MissingHandlersWarn = !fatal
			return err
		}},
		{"defaults", "private_role_vars", "PRIVATE_ROLE_VARS", func(n value.Node) error {
			private, err := configBool(n)
			p.PrivateRoleVars = &private
			return err
		}},
		{"defaults", "strategy", "STRATEGY", asKeyword(p, "strategy", configStrategy)},
		{"defaults", "no_log", "NO_LOG", asKeyword(p, "no_log", configBool)},
		{"defaults", "task_timeout", "TASK_TIMEOUT", asKeyword(p, "timeout", configText)},
		{"defaults", "ansible_managed", "", func(n value.Node) error { p.Managed = n.Text; return nil }},
		{"defaults", "inject_facts_as_vars", "INJECT_FACT_VARS", func(n value.Node) error {
			inject, err := configBool(n)
			p.NoInjectedFacts = !inject
			return err
		}},
		{"defaults", "any_errors_fatal", "ANY_ERRORS_FATAL", asKeyword(p, "any_errors_fatal", configBool)},
		{"tags", "run", "RUN_TAGS", store(&p.Tags, configNames)},
		{"tags", "skip", "SKIP_TAGS", store(&p.SkipTags, configNames)},
		{"privilege_escalation", "become_allow_same_user", "BECOME_ALLOW_SAME_USER", store(&p.BecomeSameUser, configBool)},
		{"defaults", "duplicate_dict_key", "DUPLICATE_YAML_DICT_KEY", store(&p.UniqueKeys, configStrict("warn"))},
		{"inventory", "host_pattern_mismatch", "HOST_PATTERN_MISMATCH", store(&p.PatternsMustMatch, configStrict("warning"))},
		{"defaults", "executable", "EXECUTABLE", p.variable("ansible_shell_executable", configProgram)},
		{"defaults", "interpreter_python", "PYTHON_INTERPRETER", p.variable("ansible_python_interpreter", configPython)},
		{"defaults", "async_dir", "ASYNC_DIR", p.variable("ansible_async_dir", configText)},
		{"defaults", "home", "HOME", p.setHome},
		{"hrun", "ignore_settings", "HRUN_IGNORE_SETTINGS", store(&p.waived, configNames)},
		{"hrun", "mask_printed", "HRUN_MASK_PRINTED", store(&p.MaskPrinted, configBool)},
		{"hrun", "job_tokens", "HRUN_JOB_TOKENS", store(&p.JobTokens, configNames)},
		{"hrun", "legacy_values", "HRUN_LEGACY_VALUES", store(&p.LegacyValues, configBool)},
		{"hrun", "ansible_version", "HRUN_ANSIBLE_VERSION", store(&p.AnsibleVersion, configRelease)},
	}
}

func (p *Playbook) pluginPath(key string) option {
	return option{"defaults", key, strings.ToUpper(key), func(n value.Node) (err error) {
		if p.PluginPaths == nil {
			p.PluginPaths = map[string][]string{}
		}
		p.PluginPaths[key], err = configPaths(":")(n)
		return err
	}}
}

// variable returns the setter of a variable's default, which it sets if parse returns a text.
func (p *Playbook) variable(name string, parse func(value.Node) (string, error)) func(value.Node) error {
	return func(n value.Node) error {
		text, err := parse(n)
		if p.Variables == nil {
			p.Variables = map[string]string{}
		}
		if text != "" {
			p.Variables[name] = text
		}
		return err
	}
}

// setHome moves the default directories of roles, collections and plugins. It follows their own settings.
func (p *Playbook) setHome(n value.Node) error {
	if n.Place.Line == 0 { // ANSIBLE_HOME, which the defaults follow anyway, may differ between workers
		return nil
	}
	home, err := configPath(n)
	shared := func(dir string) []string {
		return []string{filepath.Join(home, dir), filepath.Join("/usr/share/ansible", dir)}
	}
	if len(p.RolesPath) == 0 {
		p.RolesPath = append(shared("roles"), "/etc/ansible/roles")
	}
	if len(p.CollectionsPath) == 0 {
		p.CollectionsPath = shared("collections")
	}
	if p.PluginPaths == nil {
		p.PluginPaths = map[string][]string{}
	}
	for key, dir := range map[string]string{"library": "modules", "action_plugins": "action", "filter_plugins": "filter", "test_plugins": "test", "lookup_plugins": "lookup"} {
		if len(p.PluginPaths[key]) == 0 {
			p.PluginPaths[key] = shared("plugins/" + dir)
		}
	}
	for _, kind := range discoveredKinds() { // their own settings are read later
		p.Plugins.setPath(kind+"_plugins", shared("plugins/"+kind))
	}
	return err
}

func (r Reader) readPlaybook(c *Config, written map[configKey]value.Node) {
	p := &c.Defaults.Playbook
	p.RolesPath, p.FactCache.Timeout = c.RolesPath, 24*time.Hour
	for _, o := range p.options() {
		if n, key, ok := o.find(written, r.Getenv); ok {
			if o.key != "fact_caching_connection" || p.FactCache.Enabled { // that of a database may hold a password
				c.Settings = append(c.Settings, Setting{o.key, n.Text, n.Place.String()})
			}
			if err := o.set(n); err != nil {
				p.Err = errors.Join(p.Err, n.Place.Errorf("%s: %w", key, err))
			}
		}
	}
	if p.FactCache.Enabled && p.FactCache.Dir == "" {
		p.Err = errors.Join(p.Err, errors.New("fact_caching = jsonfile needs a directory in fact_caching_connection"))
	}
	r.readPlugins(p, written)
	r.readVarsPlugins(c, written)
	p.Lacking = r.findLacking(c, written)
	r.Warn = func(warning string) { p.Warnings = append(p.Warnings, warning) }
	r.warnOfIgnored(written, ignoredByPlaybooks())
	r.readCallbacks(p, written)
}

// asKeyword returns the setter of a play keyword's default.
func asKeyword[T any](p *Playbook, keyword string, parse func(value.Node) (T, error)) func(value.Node) error {
	return func(n value.Node) error {
		val, err := parse(n)
		if err != nil {
			return err
		}
		parsed, err := value.FromGo(val)
		p.Keywords.Set(keyword, parsed.At(n.Place))
		return err
	}
}

func configNames(n value.Node) ([]string, error) {
	_, err := configText(n)
	return configList(strings.Trim(n.Text, "[]")), err
}

// configStrict returns a parser that reports whether something is an error, and not a warning or ignored.
func configStrict(warn string) func(value.Node) (bool, error) {
	return func(n value.Node) (bool, error) {
		if !slices.Contains([]string{"error", warn, "ignore"}, n.Text) {
			return false, fmt.Errorf("%q is not error, %s or ignore", n.Text, warn)
		}
		return n.Text == "error", nil
	}
}

// configProgram leaves out a program with arguments, which hrun lacks.
func configProgram(n value.Node) (string, error) {
	if hasArguments(n) {
		return "", nil
	}
	return n.Text, nil
}

// configPython leaves out the values that ask for discovery.
func configPython(n value.Node) (string, error) {
	if strings.HasPrefix(n.Text, "auto") {
		return "", nil
	}
	return withoutComment(n.Text), nil
}

// configGathering reports whether plays gather facts.
func configGathering(n value.Node) (bool, error) {
	if n.Text != "implicit" && n.Text != "smart" && n.Text != "explicit" {
		return false, fmt.Errorf("%q is not implicit, explicit or smart", n.Text)
	}
	return n.Text != "explicit", nil
}

var release = lazyregexp.New(`^\d{1,9}\.\d{1,9}(\.\d{1,9})?$`)

// configRelease returns the three numbers of a release.
func configRelease(n value.Node) (string, error) {
	switch m := release().FindStringSubmatch(n.Text); {
	case m == nil:
		return "", fmt.Errorf("%q is not a release of ansible-core, such as 2.18.6", n.Text)
	case m[1] == "":
		return n.Text + ".0", nil
	}
	return n.Text, nil
}

// configStrategy drops Mitogen, which only makes a strategy faster.
func configStrategy(n value.Node) (string, error) {
	name, err := configText(n)
	return strings.TrimPrefix(name, "mitogen_"), err
}

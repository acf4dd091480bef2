package files

import (
	"errors"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
)

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{
		fileModule(), copyModule(), templateModule(), lineModule(), blockModule(), replaceModule(), iniModule(),
		statModule(), slurpModule(), findModule(), tempfileModule(), fetchModule(), unarchiveModule(),
		synchronizeModule(), assembleModule(),
	}
}

func fileModule() module.Module {
	return module.Module{
		Names: []string{"file"}, Run: runFile,
		Params: filecall.PathParams([]module.Param{
			{Name: "path", Aliases: []string{"dest", "name"}, Type: module.Path, Required: true},
			{Name: "state", Choices: []string{"absent", "directory", "file", "hard", "link", "touch"}},
			{Name: "src", Type: module.Path},
			{Name: "force", Type: module.Boolean, Default: false},
			{Name: "follow", Type: module.Boolean, Default: true},
			{Name: "recurse", Type: module.Boolean, Default: false},
			{Name: "modification_time"},
			{Name: "modification_time_format", Default: "%Y%m%d%H%M.%S"},
			{Name: "access_time"},
			{Name: "access_time_format", Default: "%Y%m%d%H%M.%S"},
		}),
	}
}

func copyModule() module.Module {
	return module.Module{
		Names: []string{"copy"}, Run: runCopy, Dest: "dest", Missing: "dest is required",
		Sources: srcIn("files"), ExpandsHome: destUnlessRemote(false),
		Params: filecall.Params([]module.Param{
			{Name: "src", Type: module.Path},
			{Name: "content", Type: module.Raw},
			{Name: "dest", Type: module.Path, Required: true},
			{Name: "backup", Type: module.Boolean, Default: false},
			{Name: "force", Aliases: []string{"thirsty"}, Type: module.Boolean, Default: true},
			{Name: "validate"},
			{Name: "directory_mode", Type: module.Raw},
			{Name: "remote_src", Type: module.Boolean, Default: false},
			{Name: "follow", Type: module.Boolean, Default: false},
			{Name: "local_follow", Type: module.Boolean},
			{Name: "checksum"},
			{Name: "decrypt", Type: module.Boolean, Default: true, Lenient: true},
		}),
		Rules: []module.Rule{{Text: "Give either src or content.", Params: []string{"src", "content"}, Check: func(a *module.Args) error {
			switch src := a.String("src"); { // an empty one counts as none
			case src == "" && !a.Has("content"):
				return errors.New("src or content is required")
			case src != "" && a.Has("content"):
				return errors.New("content and src are mutually exclusive: give only one")
			}
			return nil
		}}, {Text: "decrypt is only for a local src.", Params: []string{"remote_src", "decrypt"}, Check: func(a *module.Args) error {
			if remote, _ := module.Bool(a.Value("remote_src")); remote && a.Has("decrypt") {
				return errors.New("decrypt cannot be combined with remote_src")
			}
			return nil
		}}},
	}
}

func templateModule() module.Module {
	return module.Module{
		Names: []string{"template"}, Run: runTemplate, Dest: "dest", Missing: "src and dest are required",
		Sources: srcIn("templates"), ExpandsHome: inAnyCall("dest"),
		Params: filecall.Params([]module.Param{
			{Name: "block_start_string"},
			{Name: "block_end_string"},
			{Name: "variable_start_string"},
			{Name: "variable_end_string"},
			{Name: "comment_start_string"},
			{Name: "comment_end_string"},
			{Name: "src", Type: module.Path, Required: true},
			{Name: "dest", Type: module.Path, Required: true},
			{Name: "backup", Type: module.Boolean, Default: false},
			{Name: "force", Aliases: []string{"thirsty"}, Type: module.Boolean, Default: true},
			{Name: "validate"},
			{Name: "directory_mode", Type: module.Raw},
			{Name: "follow", Type: module.Boolean, Default: false, Lenient: true},
			{Name: "decrypt", Type: module.Boolean, NoEffect: true},
			{Name: "remote_src", Type: module.Boolean, Default: false},
			{Name: "trim_blocks", Type: module.Boolean, Default: true, Lenient: true},
			{Name: "lstrip_blocks", Type: module.Boolean, Default: false, Lenient: true},
			{Name: "newline_sequence"},
			{Name: "output_encoding"},
		}),
	}
}

func lineModule() module.Module {
	return module.Module{
		Names: []string{"lineinfile"}, Run: runLine,
		Params: editorParams([]module.Param{
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "line", Aliases: []string{"value"}},
			{Name: "regexp", Aliases: []string{"regex"}},
			{Name: "search_string"},
			{Name: "insertafter"},
			{Name: "insertbefore"},
			{Name: "backrefs", Type: module.Boolean, Default: false},
			{Name: "firstmatch", Type: module.Boolean, Default: false},
			{Name: "create", Type: module.Boolean, Default: false},
		}),
		Rules: []module.Rule{
			module.Exclusive("insertbefore", "insertafter"),
			module.Exclusive("regexp", "search_string"),
			module.Exclusive("backrefs", "search_string"),
		},
	}
}

func blockModule() module.Module {
	return module.Module{
		Names: []string{"blockinfile"}, Run: runBlock,
		Params: editorParams([]module.Param{
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "block", Aliases: []string{"content"}},
			{Name: "marker", Default: "# {mark} ANSIBLE MANAGED BLOCK"},
			{Name: "marker_begin", Default: "BEGIN"},
			{Name: "marker_end", Default: "END"},
			{Name: "insertafter"},
			{Name: "insertbefore"},
			{Name: "create", Type: module.Boolean, Default: false},
			{Name: "append_newline", Type: module.Boolean, Default: false},
			{Name: "prepend_newline", Type: module.Boolean, Default: false},
		}),
		Rules: []module.Rule{module.Exclusive("insertbefore", "insertafter")},
	}
}

func replaceModule() module.Module {
	return module.Module{
		Names: []string{"replace"}, Run: runReplace,
		Params: editorParams([]module.Param{
			{Name: "regexp", Required: true},
			{Name: "replace"},
			{Name: "after"},
			{Name: "before"},
		}),
	}
}

func iniModule() module.Module {
	return module.Module{
		Names: []string{"ini_file"}, Run: runINI,
		Params: filecall.Params([]module.Param{
			{Name: "path", Aliases: []string{"dest"}, Type: module.Path, Required: true},
			{Name: "section"},
			{Name: "section_has_values", Type: module.List, Items: module.Mapping},
			{Name: "option"},
			{Name: "value"},
			{Name: "values", Type: module.List},
			{Name: "backup", Type: module.Boolean, Default: false},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "exclusive", Type: module.Boolean, Default: true},
			{Name: "no_extra_spaces", Type: module.Boolean, Default: false},
			{Name: "ignore_spaces", Type: module.Boolean, Default: false},
			{Name: "allow_no_value", Type: module.Boolean, Default: false},
			{Name: "modify_inactive_option", Type: module.Boolean, Default: true},
			{Name: "create", Type: module.Boolean, Default: true},
			{Name: "follow", Type: module.Boolean, Default: false},
		}),
		Rules: []module.Rule{module.Exclusive("value", "values")},
	}
}

func statModule() module.Module {
	return module.Module{
		Names: []string{"stat"}, Run: runStat, Reports: true,
		Params: []module.Param{
			{Name: "path", Aliases: []string{"dest", "name"}, Type: module.Path, Required: true},
			{Name: "follow", Type: module.Boolean, Default: false},
			{Name: "get_checksum", Type: module.Boolean, Default: true},
			{
				Name: "checksum_algorithm", Aliases: []string{"checksum", "checksum_algo"}, Default: "sha1",
				Choices: []string{"sha1", "md5", "sha224", "sha256", "sha384", "sha512"},
			},
			{Name: "get_md5", Type: module.Boolean, Default: false},
			{Name: "get_mime", Aliases: []string{"mime", "mime_type", "mime-type"}, Type: module.Boolean, Default: true},
			{Name: "get_attributes", Aliases: []string{"attr", "attributes"}, Type: module.Boolean, Default: true},
			{Name: "get_selinux_context", Type: module.Boolean, Default: false},
		},
	}
}

func slurpModule() module.Module {
	return module.Module{
		Names: []string{"slurp"}, Run: runSlurp, Reports: true,
		Params: []module.Param{
			{Name: "src", Aliases: []string{"path"}, Type: module.Path, Required: true},
		},
	}
}

func findModule() module.Module {
	return module.Module{
		Names: []string{"find"}, Run: runFind, Reports: true,
		Params: []module.Param{
			{Name: "paths", Aliases: []string{"name", "path"}, Type: module.List, Required: true},
			{Name: "patterns", Aliases: []string{"pattern"}, Type: module.List},
			{Name: "excludes", Aliases: []string{"exclude"}, Type: module.List},
			{Name: "use_regex", Type: module.Boolean, Default: false},
			{Name: "contains"},
			{Name: "read_whole_file", Type: module.Boolean, Default: false},
			{Name: "encoding"},
			{Name: "file_type", Default: "file", Choices: []string{"file", "any", "directory", "link"}},
			{Name: "age"},
			{Name: "age_stamp", Default: "mtime", Choices: []string{"mtime", "atime", "ctime"}},
			{Name: "size"},
			{Name: "recurse", Type: module.Boolean, Default: false},
			{Name: "depth", Type: module.Integer},
			{Name: "hidden", Type: module.Boolean, Default: false},
			{Name: "follow", Type: module.Boolean, Default: false},
			{Name: "mode", Type: module.Raw},
			{Name: "exact_mode", Type: module.Boolean, Default: true},
			{Name: "limit", Type: module.Integer},
			{Name: "get_checksum", Type: module.Boolean, Default: false},
			{
				Name: "checksum_algorithm", Aliases: []string{"checksum", "checksum_algo"}, Default: "sha1",
				Choices: []string{"sha1", "md5", "sha224", "sha256", "sha384", "sha512"},
			},
		},
	}
}

func tempfileModule() module.Module {
	return module.Module{
		Names: []string{"tempfile"}, Run: runTempfile,
		Params: []module.Param{
			{Name: "state", Default: "file", Choices: []string{"file", "directory"}},
			{Name: "path", Type: module.Path},
			{Name: "prefix", Default: "ansible."},
			{Name: "suffix"},
		},
	}
}

func fetchModule() module.Module {
	return module.Module{
		Names: []string{"fetch"}, Run: runFetch, Missing: "src and dest are required",
		WritesLocally: true, SkipsDryRun: true, ExpandsHome: inAnyCall("src"),
		Params: []module.Param{
			{Name: "src", Type: module.Path, Required: true},
			{Name: "dest", Type: module.Path, Required: true},
			{Name: "flat", Type: module.Boolean, Default: false, Lenient: true},
			{Name: "fail_on_missing", Type: module.Boolean, Default: true, Lenient: true},
			{Name: "validate_checksum", Type: module.Boolean, Default: true, Lenient: true},
			{Name: module.Any, NoEffect: true},
		},
	}
}

func unarchiveModule() module.Module {
	return module.Module{
		Names: []string{"unarchive"}, Run: runUnarchive, Dest: "dest", Missing: "both src and dest are required",
		Sources: srcIn("files"), ExpandsHome: inAnyCall("dest", "creates"),
		Lacks: []string{"extract_results.cmd", "extract_results.out", "extract_results.err"},
		Params: []module.Param{
			{Name: "src", Type: module.Path, Required: true},
			{Name: "dest", Type: module.Path, Required: true},
			{Name: "remote_src", Type: module.Boolean},
			{Name: "copy", Type: module.Boolean, Default: true},
			{Name: "creates", Type: module.Path},
			{Name: "list_files", Type: module.Boolean, Default: false},
			{Name: "include", Type: module.List},
			{Name: "exclude", Type: module.List},
			{Name: "extra_opts", Type: module.List},
			{Name: "keep_newer", Type: module.Boolean, Default: false},
			{Name: "validate_certs", Type: module.Boolean, Default: true},
			{Name: "decrypt", Type: module.Boolean, Default: true},
			{Name: "io_buffer_size", Type: module.Integer, NoEffect: true},
			{Name: "mode", Type: module.Raw},
			{Name: "owner"},
			{Name: "group"},
			{Name: "unsafe_writes", Type: module.Boolean, NoEffect: true},
		},
		Rules: []module.Rule{
			module.Exclusive("include", "exclude"),
			module.Exclusive("copy", "remote_src"),
		},
	}
}

func synchronizeModule() module.Module {
	return module.Module{
		Names: []string{"synchronize"}, Run: runSynchronize, Dest: "dest",
		Sources: srcIn("files"), WritesLocally: true,
		Params: []module.Param{
			{Name: "src", Type: module.Path, Required: true},
			{Name: "dest", Type: module.Path, Required: true},
			{Name: "mode", Default: "push", Choices: []string{"push", "pull"}},
			{Name: "archive", Type: module.Boolean, Default: true},
			{Name: "recursive", Type: module.Boolean},
			{Name: "dirs", Type: module.Boolean, Default: false},
			{Name: "links", Type: module.Boolean},
			{Name: "copy_links", Type: module.Boolean, Default: false},
			{Name: "perms", Type: module.Boolean},
			{Name: "times", Type: module.Boolean},
			{Name: "owner", Type: module.Boolean},
			{Name: "group", Type: module.Boolean},
			{Name: "delete", Type: module.Boolean, Default: false},
			{Name: "existing_only", Type: module.Boolean, Default: false},
			{Name: "rsync_opts", Type: module.List},
			{Name: "rsync_path"},
			{Name: "checksum", Type: module.Boolean, Default: false},
			{Name: "compress", Type: module.Boolean, Default: true},
			{Name: "partial", Type: module.Boolean, Default: false},
			{Name: "delay_updates", Type: module.Boolean, Default: true},
			{Name: "rsync_timeout", Type: module.Integer, Default: 0},
			{Name: "link_dest", Type: module.List},
			{Name: "dest_port", Type: module.Integer},
			{Name: "private_key", Type: module.Path},
			{Name: "use_ssh_args", Type: module.Boolean, Default: false},
			{Name: "ssh_connection_multiplexing", Type: module.Boolean, Default: false},
			{Name: "set_remote_user", Type: module.Boolean, Default: true},
			{Name: "verify_host", Type: module.Boolean, Default: false},
		},
	}
}

func assembleModule() module.Module {
	return module.Module{
		Names: []string{"assemble"}, Run: runAssemble, Dest: "dest", Missing: "src and dest are required",
		Sources: srcIn("files"), ExpandsHome: destUnlessRemote(true),
		Params: filecall.Params([]module.Param{
			{Name: "src", Type: module.Path, Required: true},
			{Name: "dest", Type: module.Path, Required: true},
			{Name: "delimiter"},
			{Name: "regexp"},
			{Name: "ignore_hidden", Type: module.Boolean, Default: false},
			{Name: "remote_src", Type: module.Boolean, Default: true},
			{Name: "backup", Type: module.Boolean, Default: false},
			{Name: "validate"},
			{Name: "decrypt", Type: module.Boolean, Default: true},
		}),
	}
}

// editorParams adds the parameters that the editors share to a module's own.
func editorParams(own []module.Param) []module.Param {
	return filecall.Params(append(own, []module.Param{
		{Name: "path", Aliases: []string{"dest", "destfile", "name"}, Type: module.Path, Required: true},
		{Name: "backup", Type: module.Boolean, Default: false},
		{Name: "validate"},
		{Name: "encoding"},
	}...))
}

// sectionCondition declares an item of the parameter section_has_values of ini_file.
func sectionCondition() module.Module {
	return module.Module{
		Names:  []string{"section_has_values"},
		Params: []module.Param{{Name: "option", Required: true}, {Name: "value"}, {Name: "values", Type: module.List}},
		Rules:  []module.Rule{module.Exclusive("value", "values")},
	}
}

func srcIn(dir string) module.Sources { return module.Sources{Dir: dir, Params: []string{"src"}} }

func inAnyCall(params ...string) func(*module.Args) []string {
	return func(*module.Args) []string { return params }
}

// destUnlessRemote names dest, except in a call with remote_src, which has that default.
func destUnlessRemote(fallback bool) func(*module.Args) []string {
	return func(a *module.Args) []string {
		if a.Bool("remote_src", fallback) {
			return nil
		}
		return []string{"dest"}
	}
}

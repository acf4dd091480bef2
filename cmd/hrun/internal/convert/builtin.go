package convert

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/shape"
)

// factKind returns the kind of a fact that every host has and that a role does not change, or Unknown.
func factKind(name string) shape.Kind {
	const texts = `os_family distribution distribution_major_version distribution_version distribution_release architecture machine system
		kernel pkg_mgr service_mgr virtualization_type virtualization_role hostname fqdn nodename domain`
	short, isFact := strings.CutPrefix(name, "ansible_")
	switch {
	case isFact && slices.Contains(strings.Fields(texts), short):
		return shape.Text
	case isFact && (short == "processor_vcpus" || short == "memtotal_mb"):
		return shape.Int
	case name == "group_names":
		return shape.List
	}
	return shape.Unknown
}

// optionalFact returns the type of a fact or a setting that a host may lack, or that can change, or else nil.
func optionalFact(name string) *shape.Type {
	short, isFact := strings.CutPrefix(name, "ansible_")
	is := func(names string) bool { return isFact && slices.Contains(strings.Fields(names), short) }
	switch {
	case is("connection user distribution_file_variety distribution_minor_version python_version user_dir user_id userspace_architecture userspace_bits"):
		return shape.New(shape.Text)
	case is("processor_cores processor_count swaptotal_mb user_gid user_uid"):
		return shape.New(shape.Int)
	case is("all_ipv4_addresses all_ipv6_addresses interfaces"):
		return shape.ListOf(shape.New(shape.Text))
	}
	keys := map[string]string{
		"apparmor": "status", "selinux": "status mode type", "lsb": "id codename release major_release", "env": "HOME PATH USER", "version": "full",
		"default_ipv4": "address interface gateway netmask network", "default_ipv6": "address interface gateway",
	}[short]
	if !isFact || keys == "" {
		return nil
	}
	t := shape.New(shape.Struct)
	for key := range strings.FieldsSeq(keys) {
		slot := t.Key(key)
		slot.Type.Kind, slot.Tested = shape.Text, true
	}
	return t
}

// isMagic reports whether Ansible, and not the user, gives a variable its value.
func isMagic(name string) bool {
	const magic = "groups hostvars vars role_path role_name role_names playbook_dir play_hosts environment omit item"
	return strings.HasPrefix(name, "ansible_") || strings.HasPrefix(name, "inventory_") || slices.Contains(strings.Fields(magic), name)
}

// isRunState reports whether one of Ansible's variables tells about the run, which a build cannot see.
func isRunState(name string) bool {
	return slices.Contains(strings.Fields("play_hosts ansible_check_mode ansible_diff_mode ansible_run_tags ansible_skip_tags ansible_verbosity"), name) ||
		slices.ContainsFunc(strings.Fields("play_ failed_ loop role_ parent_"), func(start string) bool { return strings.HasPrefix(name, "ansible_"+start) })
}

// isSetting reports whether a variable may change where or as whom a task runs.
func isSetting(name string) bool {
	short, ok := strings.CutPrefix(name, "ansible_")
	return ok && short != "ssh_pipelining" && slices.ContainsFunc(strings.Fields("become sudo su_ connection host port user password ssh_ private_key shell_"), func(start string) bool {
		return strings.HasPrefix(short, start)
	})
}

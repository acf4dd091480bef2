// Package firewalls has the modules ufw, firewalld and iptables.
package firewalls

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{ufwModule(), firewalldModule(), iptablesModule()}
}

func ufwModule() module.Module {
	return module.Module{
		Names: []string{"ufw"}, Run: runUFW,
		Params: []module.Param{
			{Name: "state", Choices: []string{"enabled", "disabled", "reloaded", "reset"}},
			{Name: "default", Aliases: []string{"policy"}, Choices: []string{"allow", "deny", "reject"}},
			{Name: "logging", Choices: []string{"on", "off", "low", "medium", "high", "full"}},
			{Name: "direction", Choices: []string{"in", "incoming", "out", "outgoing", "routed"}},
			{Name: "rule", Choices: []string{"allow", "deny", "reject", "limit"}},
			{Name: "delete", Type: module.Boolean, Default: false},
			{Name: "route", Type: module.Boolean, Default: false},
			{Name: "insert", Type: module.Integer},
			{
				Name: "insert_relative_to", Default: "zero",
				Choices: []string{"zero", "first-ipv4", "last-ipv4", "first-ipv6", "last-ipv6"},
			},
			{Name: "interface", Aliases: []string{"if"}},
			{Name: "interface_in", Aliases: []string{"if_in"}},
			{Name: "interface_out", Aliases: []string{"if_out"}},
			{Name: "log", Type: module.Boolean, Default: false},
			{Name: "from_ip", Aliases: []string{"from", "src"}},
			{Name: "from_port"},
			{Name: "to_ip", Aliases: []string{"dest", "to"}},
			{Name: "to_port", Aliases: []string{"port"}},
			{
				Name: "proto", Aliases: []string{"protocol"},
				Choices: []string{"ah", "any", "esp", "ipv6", "tcp", "udp", "gre", "igmp", "vrrp"},
			},
			{Name: "name", Aliases: []string{"app"}},
			{Name: "comment"},
		},
		Rules: []module.Rule{
			module.Exclusive("name", "proto", "logging"),
			module.Exclusive("direction", "interface_in"),
			module.Exclusive("direction", "interface_out"),
			module.OneOf("state", "default", "rule", "logging"),
			module.RequiredBy("interface", "direction"),
		},
	}
}

func firewalldModule() module.Module {
	return module.Module{
		Names: []string{"firewalld"}, Run: runFirewalld,
		Params: []module.Param{
			{Name: "state", Required: true, Choices: []string{"enabled", "disabled", "present", "absent"}},
			{Name: "zone"},
			{Name: "permanent", Type: module.Boolean, Default: false},
			{Name: "immediate", Type: module.Boolean, Default: false},
			{Name: "offline", Type: module.Boolean, Default: false},
			{Name: "timeout", Type: module.Integer, Default: 0},
			{Name: "service"},
			{Name: "port"},
			{Name: "protocol"},
			{Name: "source"},
			{Name: "interface"},
			{Name: "rich_rule"},
			{Name: "icmp_block"},
			{Name: "port_forward", Type: module.List, Items: module.Mapping},
			{Name: "masquerade", Type: module.Boolean},
			{Name: "forward", Type: module.Boolean},
			{Name: "icmp_block_inversion", Type: module.Boolean},
			{Name: "target", Choices: []string{"default", "ACCEPT", "DROP", "%%REJECT%%"}},
		},
		Rules: []module.Rule{
			module.Exclusive(
				"icmp_block", "icmp_block_inversion", "service", "protocol", "port", "port_forward", "rich_rule", "interface",
				"forward", "masquerade", "source", "target",
			),
			module.RequiredBy("interface", "zone"),
			module.RequiredBy("target", "zone"),
		},
	}
}

func iptablesModule() module.Module {
	return module.Module{
		Names: []string{"iptables"}, Run: runIptables,
		Params: []module.Param{
			{Name: "table", Default: "filter", Choices: []string{"filter", "nat", "mangle", "raw", "security"}},
			{Name: "chain"},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "action", Default: "append", Choices: []string{"append", "insert"}},
			{Name: "rule_num"},
			{Name: "ip_version", Default: "ipv4", Choices: []string{"ipv4", "ipv6", "both"}},
			{Name: "flush", Type: module.Boolean, Default: false},
			{Name: "policy", Choices: []string{"ACCEPT", "DROP", "QUEUE", "RETURN"}},
			{Name: "chain_management", Type: module.Boolean, Default: false},
			{Name: "wait"},
			{Name: "numeric", Type: module.Boolean, Default: false},
			{Name: "protocol"},
			{Name: "source"},
			{Name: "destination"},
			{Name: "match", Type: module.List},
			{Name: "tcp_flags", Type: module.Mapping, Keys: []string{"flags", "flags_set"}},
			{Name: "jump"},
			{Name: "gateway"},
			{Name: "log_prefix"},
			{
				Name: "log_level",
				Choices: []string{
					"0", "1", "2", "3", "4", "5", "6", "7", "emerg", "alert", "crit", "error", "warning", "notice", "info", "debug",
				},
			},
			{Name: "to_destination"},
			{Name: "destination_ports", Type: module.List},
			{Name: "to_source"},
			{Name: "goto"},
			{Name: "in_interface"},
			{Name: "out_interface"},
			{Name: "fragment"},
			{Name: "set_counters"},
			{Name: "source_port"},
			{Name: "destination_port"},
			{Name: "to_ports"},
			{Name: "set_dscp_mark"},
			{Name: "set_dscp_mark_class"},
			{Name: "syn", Default: "ignore", Choices: []string{"ignore", "match", "negate"}},
			{Name: "ctstate", Type: module.List},
			{Name: "src_range"},
			{Name: "dst_range"},
			{Name: "match_set"},
			{Name: "match_set_flags", Choices: []string{"src", "dst", "src,dst", "dst,src", "src,src", "dst,dst"}},
			{Name: "limit"},
			{Name: "limit_burst"},
			{Name: "uid_owner"},
			{Name: "gid_owner"},
			{Name: "reject_with"},
			{Name: "icmp_type"},
			{Name: "comment"},
		},
		Rules: []module.Rule{
			module.Exclusive("set_dscp_mark", "set_dscp_mark_class"),
			module.Exclusive("flush", "policy"),
			module.RequiredBy("set_dscp_mark", "jump"),
			module.RequiredBy("set_dscp_mark_class", "jump"),
			module.RequiredIf("jump", "TEE", "gateway"),
			module.RequiredIf("jump", "tee", "gateway"),
			module.RequiredIf("flush", false, "chain"),
		},
	}
}

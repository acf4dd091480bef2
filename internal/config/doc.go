// Package config groups what the inventory shares with playbooks and connections: ansible.cfg,
// ssh_config, host names, and the installed ansible-core with its vars plugins.
//
// These packages may import value and what is below it, but not the inventory, tasks or playbooks.
package config

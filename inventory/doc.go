// Package inventory describes hosts: their groups, connections and variables. It reads
// Ansible's INI and YAML inventories, including group_vars and host_vars. Start with
// [Load], or with [New] for hosts that a program defines.
//
// Where a variable is set more than once, the last of these wins:
//  1. the group "all": the inventory, its group_vars, then those in [Sources.PlayDirs]
//  2. the other groups, parents first: the inventory, then its group_vars
//  3. the same groups in the group_vars of [Sources.PlayDirs], so that a parent group
//     there overrides a child group in the inventory
//  4. the host: the inventory, then host_vars in the same order
//  5. extra variables; see [Inventory.WithExtra]
//
// It deliberately differs from Ansible in these ways:
//   - The group_vars of an inventory do not override a closer group in the inventory
//     itself: group_vars/all does not override [web:vars]. For playbooks, it does.
//   - Values under [group:vars] are strings, as Ansible documents. Only enclosing
//     quotes and a comment after a Python literal are removed.
//   - Problems that Ansible only warns about are errors, such as an unknown group
//     key, or conflicting definitions of a host in one file.
//   - YAML dates and times remain strings.
//   - Templates cannot use facts, and only the common filters, tests and lookups.
//     Anything else is an error when the value is used.
//   - There is no implicit localhost.
//
// [Sources.Warn] is called if the first difference affects a value.
package inventory

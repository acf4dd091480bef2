// Package ansible groups the packages that run playbooks. Its tests compare them with
// recordings of the real Ansible; see package playbooktest.
//
// A module belongs in module, a lookup in lookup, and a keyword in project and interp. Filters and
// tests are in internal/jinja. These packages may import program, tasks and the inventory, but neither
// recipes nor the runner.
package ansible

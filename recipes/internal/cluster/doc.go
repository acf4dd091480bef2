// Package cluster groups the roles and tasks from which hapx, vrrp and their daemons' recipes are
// built, and which are not exported. These packages may import tasks and recipes, but not the runner.
package cluster

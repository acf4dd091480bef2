// Package script groups the pieces of shell script that several tasks, modules or the engine send to
// hosts. These packages build text, and run nothing. They may import tasks/sh, but no task.
//
// A whole task that a module and a built-in task share belongs in internal/hosttask.
package script

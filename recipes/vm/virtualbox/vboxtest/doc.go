// Package vboxtest is a stand-in for VBoxManage, for tests of the provider's scripts.
// It accepts the command lines that the provider uses, and exits with status 2 for
// any other. It keeps its machines in a directory and boots none: [Guest] says what a
// guest would do. It prints only what the provider reads, in the formats of VirtualBox
// 6.1 and 7. A release test compares its answers with those of the real program.
//
// It runs as a program, which [Run] builds, and which a script of [New] or
// [Command] starts.
//
// Unsupported: This package exists for hrun's own tests. Programs that import it
// keep working, but new ones should not use it.
package vboxtest
